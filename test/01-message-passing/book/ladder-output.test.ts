import { expect, test } from 'vitest'
import { VirtualClock } from '#message-passing/virtual-clock'
import { playRung, rungNames } from '../../../chapters/01-message-passing/ladder/play.ts'
import { outputOf } from '../../harness/program.ts'

test.each([
  ['echo', 'ladder-echo'],
  ['ids', 'ladder-ids'],
  ['broadcast', 'ladder-broadcast'],
  ['counter', 'ladder-counter'],
])('the %s example prints its golden output', async (name, golden) => {
  const output = await outputOf(({ clock, print }) => playRung({ clock, print, seed: 1, options: {} }, name))
  expect(output.split('\n').filter((line) => line.length > 85)).toEqual([])
  await expect(output).toMatchFileSnapshot(`../golden/${golden}.txt`)
})

test('an unknown program is rejected with the list of valid names', async () => {
  const context = { clock: new VirtualClock(), print: () => {}, seed: 1, options: {} }
  const expected = `unknown program "raft"; valid names: ${rungNames.join(', ')}`
  await expect(playRung(context, 'raft')).rejects.toThrow(expected)
})
