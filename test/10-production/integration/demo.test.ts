import { expect, test } from 'vitest'
import { VirtualClock } from '#message-passing/virtual-clock'
import { demo } from '../../../chapters/10-production/demo.ts'
import { editedScene } from '../../harness/edited-demo.ts'
import { outputOf } from '../../harness/program.ts'

/** The demo simulates a whole cluster for several seconds. */
const TIMEOUT_MS = 60_000

test(
  'the demo prints the output that the chapter’s first page shows, and terminates',
  async () => {
    const output = await outputOf(({ clock, print }) => demo({ clock, print, seed: 1, options: {} }))
    await expect(output).toMatchFileSnapshot('../golden/demo.txt')
  },
  TIMEOUT_MS,
)

test('no customer gets an error, and every ticket is counted, with another seed too', {
  tags: 'exhaustive',
  timeout: TIMEOUT_MS,
}, async () => {
  const output = await outputOf(({ clock, print }) => demo({ clock, print, seed: 2, options: { customers: '30' } }))
  expect(output).toMatch(/ (\d+) tickets sold, with 0 errors; .*\n.*the stored count is \1\n/)
  expect(output).toContain('release 2')
  expect(output).toContain('a closes the connection')
})

test('replacing the CA in one step stops the rollout at the first node, without customer errors', {
  tags: 'exhaustive',
  timeout: TIMEOUT_MS,
}, async () => {
  const output = await outputOf(({ clock, print }) => demo({ clock, print, seed: 1, options: { steps: '1' } }))
  expect(output).toMatch(/the rollout stops: . has trust in the new CA/)
  expect(output).toContain('with 0 errors')
  expect(output).not.toContain('release 2')
})

test.each([{ customers: '0' }, { steps: '2' }])('the demo rejects %o and reports the value', async (options) => {
  const print = () => expect.fail('the demo started despite the invalid option')
  const value = Object.values(options)[0]
  await expect(demo({ clock: new VirtualClock(), print, seed: 1, options })).rejects.toThrow(
    new RegExp(`(not|got) "?${value}`),
  )
})

test('after the suggested edit of the demo, a node accepts the old certificate', { tags: 'exhaustive' }, async () => {
  const scene = await editedScene('10-production')
  expect(scene).toMatch(/a accepts the connection/)
  await expect(scene).toMatchFileSnapshot('../golden/demo-edited.txt')
})
