/** Which rule the playground blames when a follower commits an entry that conflicts with its leader's. */
import { expect, test } from 'vitest'
import { LESSONS } from '#minikv-checks/harness/lessons'
import { readState, type Snapshot } from '#minikv-checks/inspection/node-state'
import { keptConflictOf } from '#minikv-checks/playground/kept-conflict'

const WRONG_COMMIT = { rule: '', seen: '', lesson: LESSONS.followerCommit, node: 'c', atMs: 1, position: 1 }
const LEADER = { role: 'leader', term: 2, log: [1, 2] }
const FOLLOWER = { role: 'follower', term: 2, log: [1, 1, 1], commitIndex: 2 }

function conflictAfter(...later: readonly (readonly [node: string, published: object])[]) {
  const history = [['b', LEADER] as const, ['c', FOLLOWER] as const, ...later].map(
    ([node, published], at): Snapshot => {
      return { node, atMs: at, position: at, state: readState(published, ['a', 'b', 'c']), isStart: false }
    },
  )
  return keptConflictOf(WRONG_COMMIT, history)
}

test('a follower that confirms an entry and keeps its own breaks the rule about conflicts', () => {
  expect(conflictAfter(['b', { ...LEADER, matchIndex: { c: 2 } }])?.broken).toMatchObject({
    node: 'c',
    lesson: LESSONS.keepEntries,
    seen: expect.stringContaining('c never replaces its entry 2 of term 1'),
  })
})

test('a follower that replaces the entry later has only committed too early', () => {
  const repaired = { ...FOLLOWER, log: [1, 2] }
  expect(conflictAfter(['c', repaired], ['b', { ...LEADER, matchIndex: { c: 2 } }])).toBeUndefined()
})

test.each([{ c: 1 }, undefined])(
  'with the match indexes %j, an entry that stays proves no rule broken',
  (matchIndex) => {
    expect(conflictAfter(['b', { ...LEADER, matchIndex }])).toEqual({ seen: expect.any(String), broken: undefined })
  },
)
