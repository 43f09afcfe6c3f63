/** Compares exercise 11.3 with a model, for every state of a record and any failure of the store. */
import { describe, test } from 'vitest'
import { CommitUnknown, WriteConflict } from '#transactions/errors'
import { commitLock, Records } from '#transactions/records'
import { commitPrimary, prewrite } from '#transactions/two-phase-commit'
import { expectFor } from '../harness/input.ts'
import { checkProperty } from '../harness/property.ts'
import { combinations, failingAt, hasCommitted15, lockOf, outcomeOf, recordsAround15 } from './fixtures/builders.ts'
import { checkCommit, commitCases } from './fixtures/commit-model.ts'
import { formatRecord } from './fixtures/notation.ts'
import { worldWith } from './fixtures/three-keys.ts'

describe('for every state of a record', () => {
  const decision = { startTs: 15, commitTs: 18, secondaries: ['b'] }

  test('a prewrite locks it, leaves it alone or conflicts', async () => {
    for (const [record, value] of combinations(recordsAround15(), ['v15', null])) {
      const lock = { ...lockOf(15), value }
      const outcome = await outcomeOf((async () => prewrite('b', record, lock))(), WriteConflict)
      const message = `transaction 15 prewrites ${value} to ${formatRecord(record)}`
      const isUnseen = record.history.versions.some(({ commitTs }) => commitTs > 15)
      if (record.lock?.startTs === 15)
        expectFor(outcome, message, 'the lock’s holder can repeat its prewrite').toEqual(record)
      else if (record.lock || record.fenceTs >= 15 || isUnseen)
        expectFor(outcome, message, 'another lock, a fence or an unseen version conflicts').toMatchObject({ key: 'b' })
      else expectFor(outcome, message, 'a prewrite only adds the lock').toEqual({ ...record, lock })
    }
  })

  test('the commit point reports what the record shows after a failed request', async () => {
    for (const [record, secondaries] of combinations(recordsAround15(), [[], ['b']])) {
      const isLocked = record.lock?.startTs === 15
      if (isLocked && record.history.versions.some(({ commitTs }) => commitTs > 15)) continue
      const world = await worldWith('p', record)
      const records = new Records(failingAt(world.store, 1, 'request').store)
      const outcome = await outcomeOf(
        world.finish(commitPrimary(records, 'p', { ...decision, secondaries })),
        CommitUnknown,
      )
      const message = `transaction 15 commits at 18, and its primary is ${formatRecord(record)} (the first request is lost)`
      const expected = isLocked || hasCommitted15(record) || (record.history.horizonTs > 18 && 'CommitUnknown')
      expectFor(outcome instanceof Error ? outcome.name : outcome, message).toBe(expected)
      const stored = await world.records.read('p')
      const decisions = isLocked && secondaries.length > 0 ? [...record.decisions, decision] : record.decisions
      expectFor(
        { ...stored, decisions: stored.decisions.toSorted((left, right) => left.startTs - right.startTs) },
        `the stored record after ${message}`,
      ).toEqual({ ...commitLock(record, 15, 18), decisions })
    }
  })
})

test('a transaction changes all records or none, whichever request fails', () =>
  checkProperty(commitCases, 300, checkCommit))
