import { describe, expect, test } from 'vitest'
import { BATCH_BYTES } from '#key-value-service/watch-cursor'
import { updateBytes } from '#key-value-service/watch-history'
import { addAll, formatNotifications, textBytes, update } from './fixtures/change-builders.ts'
import { RecordedHistory, watching } from './fixtures/recorded-history.ts'

describe('a watcher', () => {
  test('receives each change once, in revision order', () => {
    const history = new RecordedHistory(0)
    const cursor = watching(history)
    expect(
      formatNotifications(cursor.next()),
      'a watcher that has missed nothing must get an empty batch: only a revision below the last discarded one is compacted',
    ).toBe('nothing | up to 0')
    addAll(history, 'a', 'b')
    expect(
      formatNotifications(cursor.next()),
      'a batch must have the updates after the watcher’s revision, starting with revision + 1, and the revision of the last one',
    ).toBe('1: a, 2: b | up to 2')
    expect(formatNotifications(cursor.next()), 'each batch must continue where the previous one ended').toBe(
      'nothing | up to 2',
    )
    addAll(history, 'a')
    expect(
      formatNotifications(cursor.next()),
      'a batch must have the updates after the watcher’s revision, starting with revision + 1, and the revision of the last one',
    ).toBe('3: a | up to 3')
  })

  test('receives all changes of one update together', () => {
    const history = new RecordedHistory(0)
    addAll(history, 'ab', 'c')
    const expected = '1: a b, 2: c | up to 2'
    expect(
      formatNotifications(watching(history).next()),
      'all watched changes of one update must stay together, as one entry of the batch',
    ).toBe(expected)
  })

  test('receives only changes to its own keys, and no empty updates', () => {
    const history = new RecordedHistory(0)
    addAll(history, 'ab', 'b', 'ca', 'b')
    const batch = watching(history, 'a').next()
    expect(
      formatNotifications(batch),
      'a batch must have only watched changes and no empty updates, but its revision must be that of the last update examined',
    ).toBe('1: a, 3: a | up to 4')
  })

  test('receives only keys that start with its whole prefix', () => {
    const history = new RecordedHistory(0)
    const keys = ['user:', 'user:1', 'use', 'other:user:1'].map((key) => ({
      key: textBytes(key),
      value: undefined,
      created: 0,
    }))
    history.add({ revision: 1, changes: keys })
    expect(
      formatNotifications(watching(history, 'user:').next()),
      'a change is watched only if its key starts with the whole prefix',
    ).toBe('1: user: user:1 | up to 1')
  })

  test('advances past changes to other keys, so compaction does not overtake it while its keys are idle', () => {
    const history = new RecordedHistory(0, 3 * updateBytes(update(1, 'b')))
    const cursor = watching(history, 'a')
    for (let round = 0; round < 5; round++) {
      addAll(history, 'b', 'b')
      const expected = `nothing | up to ${history.revision}`
      expect(
        formatNotifications(cursor.next()),
        'a watcher that keeps up must not be compacted: its cursor advances past unwatched updates, and the history counts only the bytes that it retains',
      ).toBe(expected)
    }
  })

  test('resumes after its last batch, even on another node', () => {
    const [here, there] = [new RecordedHistory(0), new RecordedHistory(0)]
    for (const history of [here, there]) addAll(history, 'a', 'b', 'a')
    const first = watching(here, 'a').next()
    addAll(there, 'a')
    const after = first === 'compacted' ? 0 : first.revision
    expect(
      formatNotifications(watching(there, 'a', after).next()),
      'a batch must have the updates after the watcher’s revision, starting with revision + 1, and the revision of the last one',
    ).toBe('4: a | up to 4')
  })

  test('waits on a lagging node, and receives no change twice', () => {
    const history = new RecordedHistory(0)
    addAll(history, 'a', 'a')
    const cursor = watching(history, '', 4)
    expect(
      formatNotifications(cursor.next()),
      'a watcher that is ahead of this node must get an empty batch, and keep its own revision',
    ).toBe('nothing | up to 4')
    addAll(history, 'a', 'a', 'b')
    expect(
      formatNotifications(cursor.next()),
      'a batch must have the updates after the watcher’s revision, starting with revision + 1, and the revision of the last one',
    ).toBe('5: b | up to 5')
  })

  test('that has missed a compacted change gets `compacted` on every call', () => {
    const history = new RecordedHistory(0, 2 * updateBytes(update(1, 'a')))
    const cursor = watching(history)
    addAll(history, 'a', 'a', 'a')
    expect(
      formatNotifications(cursor.next()),
      'a full history must discard its oldest updates, and a watcher that needs one of them must get compacted',
    ).toBe('compacted')
    expect(
      formatNotifications(cursor.next()),
      'reporting compacted must not move the cursor, because the watcher still lacks those changes',
    ).toBe('compacted')
    addAll(history, 'a')
    expect(
      formatNotifications(cursor.next()),
      'reporting compacted must not move the cursor, because the watcher still lacks those changes',
    ).toBe('compacted')
  })

  test('receives batches of bounded size that never split an update', () => {
    const history = new RecordedHistory(0)
    const third = BATCH_BYTES / 3
    for (let revision = 1; revision <= 5; revision++) history.add(update(revision, 'ab', third / 2))
    const cursor = watching(history)
    expect(
      formatNotifications(cursor.next()),
      'a batch must end with the update that brings it to BATCH_BYTES, and have that update’s revision',
    ).toBe('1: a b, 2: a b, 3: a b | up to 3')
    expect(formatNotifications(cursor.next()), 'each batch must continue where the previous one ended').toBe(
      '4: a b, 5: a b | up to 5',
    )
  })

  test('scans a long history in several batches, even if no watched key changed', () => {
    const history = new RecordedHistory(0)
    for (let revision = 1; revision <= 5; revision++) history.add(update(revision, 'b', BATCH_BYTES / 2))
    const cursor = watching(history, 'a')
    const seen = [cursor.next(), cursor.next(), cursor.next()].map(formatNotifications)
    expect(seen, 'unwatched updates count towards BATCH_BYTES too').toEqual([
      'nothing | up to 2',
      'nothing | up to 4',
      'nothing | up to 5',
    ])
  })
})
