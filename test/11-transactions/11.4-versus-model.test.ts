/** Compares exercise 11.4 with the page's table, for every state of the primary. */
import { describe, test } from 'vitest'
import { commitLock, type KeyRecord, removeLock } from '#transactions/records'
import { POLL_MS, resolveLock, rollBack, statusOf } from '#transactions/recovery'
import { expectFor } from '../harness/input.ts'
import { hasCommitted15, historyOf, recordsAround15, recordWith, World } from './fixtures/builders.ts'
import { formatRecord } from './fixtures/notation.ts'

const DECISION = { startTs: 5, commitTs: 6, secondaries: ['b'] }

describe('for every state of the primary', () => {
  const kindOf = (record: KeyRecord) => {
    if (hasCommitted15(record)) return 'committed'
    return record.lock?.startTs !== 15 && record.fenceTs >= 15 ? 'rolled back' : 'pending'
  }
  const rolledBack = (record: KeyRecord) =>
    kindOf(record) === 'pending' ? { ...removeLock(record, 15), fenceTs: Math.max(record.fenceTs, 15) } : record

  test('`statusOf` follows the table', () => {
    for (const record of recordsAround15()) {
      const kind = kindOf(record)
      const message = `the status of transaction 15, whose primary has ${formatRecord(record)}`
      expectFor(statusOf(record, 15), message).toEqual(kind === 'committed' ? { kind, commitTs: 18 } : { kind })
    }
  })

  test('`rollBack` changes only the lock and the fence of a pending transaction', () => {
    for (const record of recordsAround15())
      expectFor(rollBack(record, 15), `transaction 15’s rollback of ${formatRecord(record)}`).toEqual(
        rolledBack(record),
      )
  })

  test('`resolveLock` applies the outcome, and changes nothing else', async () => {
    for (const [index, primary] of recordsAround15().entries()) {
      const world = await World.create()
      const { clock, records } = world
      const lock = { startTs: 15, primary: 'p', value: [null, '', 'new'][index % 3] ?? null }
      const lockTimeoutMs = [0, 25, 0, 5, 40][index % 5] ?? 0
      const secondary = recordWith({ lock, history: historyOf([4]), decisions: [DECISION], fenceTs: 16 })
      await records.update('p', () => primary)
      await records.update('b', () => secondary)
      const startMs = clock.now()
      const work = resolveLock({ records, clock, lockTimeoutMs }, 'b', lock).then(() => clock.now() - startMs)
      const waitedMs = await world.finish(work)
      const story = `transaction 15, a timeout of ${lockTimeoutMs} ms, and the primary ${formatRecord(primary)}`
      const [minMs, maxMs] = kindOf(primary) === 'pending' ? [lockTimeoutMs, lockTimeoutMs + POLL_MS] : [0, 0]
      expectFor(
        waitedMs,
        `the wait with ${story}`,
        'a pending transaction gets its whole timeout',
      ).toBeGreaterThanOrEqual(minMs)
      expectFor(
        waitedMs,
        `the wait with ${story}`,
        'the wait ends with the outcome or the timeout',
      ).toBeLessThanOrEqual(maxMs)
      expectFor([await records.read('p'), await records.read('b')], `both records, with ${story}`).toEqual([
        rolledBack(primary),
        kindOf(primary) === 'committed' ? commitLock(secondary, 15, 18) : removeLock(secondary, 15),
      ])
    }
  })
})
