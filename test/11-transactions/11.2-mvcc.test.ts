import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { SnapshotTooOld } from '#transactions/errors'
import { append, type History, hasConflict, prune, readAt, type Version } from '#transactions/mvcc'
import { expectFor } from '../harness/input.ts'
import { checkProperty } from '../harness/property.ts'
import { combinations, historyOf } from './fixtures/builders.ts'
import { formatHistory } from './fixtures/notation.ts'

const only = (value: string | null): History => ({ versions: [{ startTs: 3, commitTs: 4, value }], horizonTs: 0 })

function expectRead(history: History, snapshotTs: number, value: string | undefined): void {
  expectFor(
    readAt(history, snapshotTs),
    `snapshot ${snapshotTs} of ${formatHistory(history)}`,
    'a snapshot sees the newest version committed at or before it',
  ).toBe(value)
}

function expectConflict(history: History, startTs: number, isConflict: boolean): void {
  const why = `its snapshot ${isConflict ? 'misses a' : 'includes every'} version`
  expectFor(
    hasConflict(history, startTs),
    `whether transaction ${startTs} conflicts with ${formatHistory(history)} (${why})`,
  ).toBe(isConflict)
}

function expectPruned(history: History, horizonTs: number, expected: History): void {
  const input = `${formatHistory(history)}, pruned at ${horizonTs}, which must become ${formatHistory(expected)}`
  expectFor(
    prune(history, horizonTs),
    input,
    'pruning keeps what is visible from the horizon on, and never moves the horizon back',
  ).toEqual(expected)
}

function expectAppended(history: History, version: Version, versionsMax: number, expected: History): void {
  const input = `${version.value}@${version.commitTs} appended to ${formatHistory(history)}, keeping ${versionsMax}`
  expectFor(
    append(history, version, versionsMax),
    `${input}, which must give ${formatHistory(expected)}`,
    'an append prunes only the versions beyond the limit',
  ).toEqual(expected)
}

describe('a snapshot', () => {
  test('sees the newest version that was committed at or before its timestamp', () => {
    const history = historyOf([4, 9, 10])
    expectRead(history, 3, undefined)
    for (const snapshotTs of [4, 8]) expectRead(history, snapshotTs, 'v4')
    expectRead(history, 9, 'v9')
    for (const snapshotTs of [10, 100]) expectRead(history, snapshotTs, 'v10')
    expectRead(historyOf([]), 5, undefined)
  })

  test('sees a deleted key as missing, and an empty string as a value', () => {
    const deleted = { versions: [...historyOf([2]).versions, ...only(null).versions], horizonTs: 0 }
    expectRead(deleted, 3, 'v2')
    expectRead(deleted, 4, undefined)
    expectRead(only(''), 4, '')
  })

  test('before the horizon fails instead of returning a wrong value', () => {
    const history = historyOf([4, 9], 6)
    expectRead(history, 6, 'v4')
    for (const ts of [5, 3])
      expectFor(() => readAt(history, ts), `snapshot ${ts} of ${formatHistory(history)}`).toThrow(SnapshotTooOld)
  })
})

describe('a write', () => {
  test('conflicts exactly with the versions that its snapshot does not include', () => {
    for (const startTs of [3, 8]) expectConflict(historyOf([4, 9]), startTs, true)
    for (const startTs of [9, 10]) expectConflict(historyOf([4, 9]), startTs, false)
    expectConflict(historyOf([]), 1, false)
  })

  test('from before the horizon conflicts only if the key has a newer version', () => {
    expectConflict(historyOf([4], 9), 6, false)
    expectConflict(historyOf([8], 9), 6, true)
  })

  test('conflicts with a concurrent delete', () => {
    expectConflict(only(null), 3, true)
  })
})

describe('pruning', () => {
  test('keeps the version that is visible at the horizon, and all later ones', () => {
    expectPruned(historyOf([2, 4, 9]), 6, historyOf([4, 9], 6))
    expectPruned(historyOf([2, 4, 9]), 9, historyOf([9], 9))
    expectPruned(historyOf([2, 4, 9]), 50, historyOf([9], 50))
    expectPruned(historyOf([4, 9]), 3, historyOf([4, 9], 3))
    expectFor(
      prune(only(null), 7).versions,
      'the versions of [null@4], pruned at 7',
      'a tombstone is kept',
    ).toHaveLength(1)
  })

  test('never moves the horizon back', () => {
    expectPruned(historyOf([4, 9], 6), 2, historyOf([4, 9], 6))
  })

  test('starts only when an appended version exceeds the limit', () => {
    const version = { startTs: 11, commitTs: 12, value: 'v12' }
    expectAppended(historyOf([4, 9]), version, 3, historyOf([4, 9, 12]))
    expectAppended(historyOf([4, 9], 6), version, 3, historyOf([4, 9, 12], 6))
    expectAppended(historyOf([4, 9]), version, 2, historyOf([9, 12], 9))
    expectAppended(historyOf([2, 4, 9]), version, 1, historyOf([12], 12))
  })
})

test('a bounded history agrees with one that keeps every version', () => {
  const writes = fc.array(fc.tuple(fc.integer({ min: 1, max: 9 }), fc.constantFrom(null, '', 'a', 'b')), {
    maxLength: 20,
  })
  return checkProperty(fc.tuple(writes, fc.constantFrom(1, 2, 8)), 60, async ([steps, versionsMax], log) => {
    const all: Version[] = []
    let history = historyOf([])
    let commitTs = 0
    for (const [gap, value] of steps) {
      const version = { startTs: commitTs, commitTs: commitTs + gap, value }
      commitTs = version.commitTs
      log.record(`append ${JSON.stringify(value)} at ${commitTs}, keeping ${versionsMax}`)
      all.push(version)
      history = append(history, version, versionsMax)
    }
    expect(history.versions, 'the history must keep exactly the newest `versionsMax` versions').toEqual(
      all.slice(-versionsMax),
    )
    expect(history.horizonTs, 'the horizon must be at the oldest kept version, or 0 if none was pruned').toBe(
      all.length > versionsMax ? history.versions[0]?.commitTs : 0,
    )
    const snapshots = Array.from({ length: commitTs + 2 }, (_, ts) => ts)
    const readable = snapshots.slice(history.horizonTs)
    for (const ts of readable) {
      const value = all.filter((each) => each.commitTs <= ts).pop()?.value ?? undefined
      if (readAt(history, ts) !== value) expectRead(history, ts, value)
    }
    for (const ts of snapshots)
      if (hasConflict(history, ts) !== ts < commitTs) expectConflict(history, ts, ts < commitTs)
  })
})

describe('for every small history', () => {
  const TIMESTAMPS = [0, 1, 2, 3, 8, 9, 10, 11, 12, 13]
  const visibleAt = (versions: readonly Version[], ts: number) => versions.filter((each) => each.commitTs <= ts).pop()
  const pruned = (versions: readonly Version[], horizonTs: number): History => {
    const kept = versions.filter((each) => each.commitTs > horizonTs || each === visibleAt(versions, horizonTs))
    return Object.freeze({ versions: Object.freeze(kept), horizonTs })
  }
  const valuesAt = (commitTs: number, values: readonly (string | null)[]) => [
    [],
    ...values.map((value) => [Object.freeze({ startTs: Math.max(commitTs - 3, 1), commitTs, value })]),
  ]
  const histories = combinations(
    valuesAt(2, ['a', null]),
    valuesAt(9, ['a', '', null]),
    valuesAt(12, ['a', null]),
    [0, 2, 8, 10, 13],
  ).map(([first, second, third, horizonTs]) => pruned([...first, ...second, ...third], horizonTs))

  test('`readAt` returns the visible value, or throws before the horizon', () => {
    for (const [history, ts] of combinations(histories, TIMESTAMPS)) {
      const message = `snapshot ${ts} of ${formatHistory(history)}`
      if (ts >= history.horizonTs)
        expectFor(readAt(history, ts), message).toBe(visibleAt(history.versions, ts)?.value ?? undefined)
      else expectFor(() => readAt(history, ts), message).toThrow(new SnapshotTooOld(ts, history.horizonTs))
    }
  })

  test('`hasConflict` finds exactly the commits after `startTs`', () => {
    for (const history of histories) {
      const conflicting = TIMESTAMPS.filter((ts) => hasConflict(history, ts))
      const expected = TIMESTAMPS.filter((ts) => history.versions.some(({ commitTs }) => commitTs > ts))
      expectFor(conflicting, `the timestamps that conflict with ${formatHistory(history)}`).toEqual(expected)
    }
  })

  test('`prune` keeps exactly the versions that can still be seen', () => {
    for (const [history, ts] of combinations(histories, TIMESTAMPS)) {
      expectPruned(history, ts, pruned(history.versions, Math.max(ts, history.horizonTs)))
    }
  })

  test('`append` advances the horizon as little as possible', () => {
    for (const [history, value, versionsMax] of combinations(histories, ['a', null], [1, 2, 3, 4])) {
      const version = Object.freeze({ startTs: 14, commitTs: 20, value })
      const versions = [...history.versions, version].slice(-versionsMax)
      const horizonTs = history.versions.length < versionsMax ? history.horizonTs : (versions[0]?.commitTs ?? 0)
      expectAppended(history, version, versionsMax, { versions, horizonTs })
    }
  })
})
