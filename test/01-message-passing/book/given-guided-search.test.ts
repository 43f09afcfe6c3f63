/** Tests the search that learns from its runs, and the features that it gets from messages. */
import { expect, test } from 'vitest'
import { guidedSearch, type Point } from '#message-passing/simulation/guided-search'
import { MessageFeatures } from '#message-passing/simulation/message-features'

/** A run draws five digits, and fails if all are 7. Each 7 in a row is a new feature. */
function searchDigits(prefixShare: number, cost = 0) {
  return guidedSearch<readonly number[], boolean, Point>({
    seed: 1,
    runsMax: 1_000,
    prefixShare,
    async run({ prefix, random, observe }) {
      const plan = prefix?.plan.slice(0, prefix.point.atMs) ?? []
      while (plan.length < 5) {
        plan.push(random.integer(0, 10))
        if (plan.every((digit) => digit === 7)) observe(`${plan.length} in a row`, { atMs: plan.length })
      }
      return { plan, outcome: plan.every((digit) => digit === 7) }
    },
    violation: (hasFailed) => (hasFailed ? 'some digit is not 7' : undefined),
    cost: () => cost,
  })
}

test('a search reaches a failure step by step that fresh runs miss, and does so in the same way each time', async () => {
  const result = await searchDigits(0.7)
  expect(result.found?.plan).toEqual([7, 7, 7, 7, 7])
  expect(await searchDigits(0.7)).toEqual(result)
  expect(await searchDigits(0)).toEqual({ runs: 1_000, found: undefined })
})

test('a search stops when the costs of its runs add up to 1', async () => {
  expect(await searchDigits(0, 0.25)).toEqual({ runs: 4, found: undefined })
})

test("a message's features ignore its node and its data, but reveal a stale number and a new word", () => {
  const after = (node: string, message: object) => {
    const features = new MessageFeatures()
    features.of({ node, peer: 'c', isSent: false }, { type: 'append', term: 5 })
    return features.of({ node, peer: 'c', isSent: false }, { type: 'append', ...message })
  }
  const usual = after('a', { term: 6, id: 'x1' })
  expect(after('b', { term: 9, id: 'y2' })).toEqual(usual)
  expect(after('a', { term: 4, id: 'x1' })).not.toEqual(usual)
  expect(after('a', { term: 6, id: 'aborted' })).not.toEqual(usual)
})
