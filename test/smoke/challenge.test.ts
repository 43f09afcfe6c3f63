/** Runs one challenge on a correct and on a wrong solution. */
import { expect, test } from 'vitest'
import { runLevel } from '#challenges/harness/level'
import { uniqueIds } from '#challenges/levels/unique-ids'
import { program, solutionOf } from '../challenges/solutions.ts'

const counter = (id: string) => solutionOf(program(`let count = 0; node.on('generate', () => ({ id: ${id} }))`))

async function failureWith(id: string) {
  return (await runLevel(uniqueIds, 1, await counter(id), { seed: 1 })).failure?.text
}

test('a counter passes the first level of unique-ids only together with the ID of its node', async () => {
  expect(await failureWith('[node.id, count++].join()')).toBeUndefined()
  expect(await failureWith('count++')).toMatch(/and so did n\d/)
}, 60_000)

test.each([
  ['count++', '--seed 1'],
  ['[node.id, count++].join()', '--search 1'],
])('a level with a search reports the failure of %s, which %s repeats', async (id, selector) => {
  // The only seed has no faults, so only the search restarts a node, which resets its counter.
  const adversary = { afterSeed: 1, tactics: [], hasSearch: true }
  const levels = [{ title: 'restarts', seeds: 1, durationMs: 2_000, faults: { crash: 1 }, adversary }]
  const { failure } = await runLevel({ ...uniqueIds, levels }, 1, await counter(id), { shrinks: false })
  expect(failure?.command).toContain(`--level 1 ${selector}`)
})
