import { expect, test } from 'vitest'
import { VirtualClock } from '#message-passing/virtual-clock'
import { demo } from '../../../chapters/09-streams-and-shards/demo.ts'
import { editedScene } from '../../harness/edited-demo.ts'
import { outputOf } from '../../harness/program.ts'

/** The demo simulates a whole cluster for eight seconds. */
const TIMEOUT_MS = 60_000

test(
  'the demo prints the output that the chapter’s first page shows, and terminates',
  async () => {
    const output = await outputOf(({ clock, print }) => demo({ clock, print, seed: 1, options: {} }))
    await expect(output).toMatchFileSnapshot('../golden/demo.txt')
  },
  TIMEOUT_MS,
)

test('duplicate orders are billed once with another seed too', {
  tags: 'exhaustive',
  timeout: TIMEOUT_MS,
}, async () => {
  const options = { partitions: '1', twice: '100' }
  const output = await outputOf(({ clock, print }) => demo({ clock, print, seed: 2, options }))
  expect(output).toMatch(/(\d+) of \1 orders are billed\n.* \1 orders were written twice, and each was billed once/)
})

test.each([{ partitions: '0' }, { twice: '101' }, { engine: 'kafka' }])(
  'the demo rejects %o and reports the value',
  async (options) => {
    const print = () => expect.fail('the demo started despite the invalid option')
    const value = Object.values(options)[0]
    await expect(demo({ clock: new VirtualClock(), print, seed: 1, options })).rejects.toThrow(`not ${value}`)
  },
)

test('after the suggested edit of the demo, a retry with a new ID is billed again', {
  tags: 'exhaustive',
}, async () => {
  const scene = await editedScene('09-streams-and-shards')
  expect(scene).toMatch(/some bills are wrong/)
  await expect(scene).toMatchFileSnapshot('../golden/demo-edited.txt')
})
