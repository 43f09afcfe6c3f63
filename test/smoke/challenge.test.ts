/** Runs one challenge on a correct and on a wrong solution. */
import { expect, test } from 'vitest'
import { runLevel } from '#challenges/harness/level'
import { uniqueIds } from '#challenges/levels/unique-ids'
import { program, solutionOf } from '../challenges/solutions.ts'

async function failureWith(id: string) {
  const solution = await solutionOf(program(`let count = 0; node.on('generate', () => ({ id: ${id} }))`))
  return (await runLevel(uniqueIds, 1, solution, { seed: 1 })).failure?.text
}

test('a counter passes the first level of unique-ids only together with the ID of its node', async () => {
  expect(await failureWith('[node.id, count++].join()')).toBeUndefined()
  expect(await failureWith('count++')).toMatch(/and so did n\d/)
}, 60_000)
