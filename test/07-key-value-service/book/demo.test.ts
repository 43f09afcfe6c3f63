import { expect, test } from 'vitest'
import { VirtualClock } from '#message-passing/virtual-clock'
import { demo } from '../../../chapters/07-key-value-service/demo.ts'
import { editedScene } from '../../harness/edited-demo.ts'
import { outputOf } from '../../harness/program.ts'

const runDemo = (seed: number, options: Readonly<Record<string, string>> = {}) =>
  outputOf(({ clock, print }) => demo({ clock, print, seed, options }))

test('the demo prints the output that the opening page shows, and finishes', async () => {
  await expect(await runDemo(1)).toMatchFileSnapshot('../golden/demo.txt')
}, 60_000)

test('the demo’s history is linearizable with one client and unreliable connections too', {
  tags: 'exhaustive',
  timeout: 60_000,
}, async () => {
  expect(await runDemo(2, { clients: '1', broken: '30' })).toContain('is linearizable')
})

test.each([{ clients: '0' }, { broken: '31' }])('the demo rejects %o, and names the value', async (options) => {
  const print = () => expect.fail('the demo started')
  const wrong = Object.values(options)[0] ?? ''
  await expect(demo({ clock: new VirtualClock(), print, seed: 1, options })).rejects.toThrow(`not ${wrong}`)
})

test('after the suggested edit of the demo, a read followed by a write loses visits', {
  tags: 'exhaustive',
}, async () => {
  const scene = await editedScene('07-key-value-service')
  expect(scene).toMatch(/not linearizable/)
  await expect(scene).toMatchFileSnapshot('../golden/demo-edited.txt')
})
