import { expect, test } from 'vitest'
import { REMOVALS_MAX } from '#key-value-service/store'
import { RecordedFixture } from './fixtures/recorded-fixture.ts'
import { fromText } from './fixtures/store-bytes.ts'
import { countRevisions, increment, nothing, set, transaction } from './fixtures/store-fixture.ts'

const soon = { expiresAfterMs: 10 }

test('the store’s time is the highest timestamp in the log, and never goes back', () => {
  const fixture = new RecordedFixture()
  const times = [1_000, 3_000, 2_000, 4_000].map((atMs) => fixture.at(atMs, nothing).store.nowMs)
  expect(
    times,
    'the store’s time must be the highest timestamp of any update so far, so that it never goes back',
  ).toEqual([1_000, 3_000, 3_000, 4_000])
})

test('a key is removed from memory at its expiration time, and not before', () => {
  const key = fromText('a')
  const fixture = new RecordedFixture().at(1_000, { kind: 'append', key, value: fromText('1') })
  fixture.at(1_000, { kind: 'expire', key, lifetime: { kind: 'lasting', ms: 10 }, only: [] })
  const sizes = [1_009, 1_010].map((atMs) => fixture.at(atMs, nothing).store.size)
  expect(
    sizes,
    'an update must first advance the time, and then remove keys that expire at or before it (keys in memory at 1,009 and 1,010)',
  ).toEqual([1, 0])
})

test('a key exists until the millisecond before its expiration time', () => {
  const fixture = new RecordedFixture().at(1_000, set('a', '1', soon))
  fixture.at(1_009, nothing)
  expect(
    [fixture.get('a'), fixture.timeToLive('a')],
    'a key must expire exactly its TTL after the store’s time at the set',
  ).toEqual(['"1"', '1'])
  fixture.at(1_010, nothing)
  expect(fixture.get('a'), 'a key must expire exactly its TTL after the store’s time at the set').toBe('absent')
  fixture.at(1_010, set('b', '1', { expiresAfterMs: 0 }))
  expect(fixture.get('b'), 'a TTL of 0 ms is a TTL too, so the key must expire at once').toBe('absent')
})

test('the store takes its time from the log, not from the replica’s clock', () => {
  const fixture = new RecordedFixture().at(1_000, set('a', '1', soon), nothing)
  expect(
    fixture.store.nowMs,
    'the store’s time must be the highest timestamp of any update so far, so that it never goes back',
  ).toBe(1_000)
  expect(fixture.get('a'), 'a key must expire exactly its TTL after the store’s time at the set').toBe('"1"')
})

test('if a new leader’s clock is behind, the store’s time pauses and expired keys stay expired', () => {
  const fixture = new RecordedFixture()
    .at(1_000, set('a', '1', soon))
    .at(1_010, nothing)
    .at(500, nothing)
  expect(
    fixture.store.nowMs,
    'the store’s time must be the highest timestamp of any update so far, so that it never goes back',
  ).toBe(1_010)
  expect(fixture.get('a'), 'an expired key must stay expired when a later timestamp is lower').toBe('absent')
})

test('a key that is set while the leader’s clock is behind gets its full TTL', () => {
  const fixture = new RecordedFixture().at(1_000, nothing).at(500, set('a', '1', soon))
  expect(fixture.timeToLive('a'), 'a TTL must count from the store’s time, and not from the update’s timestamp').toBe(
    '10',
  )
})

test('keys that expire together are invisible at once, but are removed from memory gradually', () => {
  const names = Array.from({ length: 3 * REMOVALS_MAX }, (_, index) => `key ${index}`)
  const fixture = new RecordedFixture().at(1_000, ...names.map((name) => set(name, '1', soon))).at(1_010, nothing)
  expect(fixture.state, 'all of them have expired').toBe('')
  expect(
    fixture.store.size,
    `one update must remove exactly REMOVALS_MAX (${REMOVALS_MAX}) expired keys if there are more (the keys left of 300)`,
  ).toBe(2 * REMOVALS_MAX)
  fixture.at(1_010, nothing, nothing)
  expect(fixture.store.size, 'every update must remove expired keys, even if no time has passed (the keys left)').toBe(
    0,
  )
})

test('a write treats an expired key as missing, even if it is still in memory', () => {
  const names = Array.from({ length: 2 * REMOVALS_MAX }, (_, index) => `key ${index}`)
  const fixture = new RecordedFixture().at(1_000, ...names.map((name) => set(name, '7', soon)))
  const writes = names.map((name, index) =>
    index % 2 === 0 ? set(name, 'new', { condition: { kind: 'absent' } }) : increment(name),
  )
  fixture.at(1_010, transaction(writes))
  const answers = writes.map((_, index) => (index % 2 === 0 ? 'done' : '1'))
  expect(fixture.lastAnswer, 'look up keys with `#take`, because `#keys.find` also returns expired keys').toBe(
    `[${answers.join(', ')}]`,
  )
})

test('the change feed reports an expired key as deleted', () => {
  const fixture = new RecordedFixture().at(1_000, countRevisions, set('a', '1', soon))
  const received: (Uint8Array | undefined)[] = []
  fixture.store.onChanges = ({ changes }) => received.push(...changes.map(({ value }) => value))
  fixture.at(1_010, nothing)
  expect(
    received,
    'an expired key must be removed with `#take`, which reports it as one change without a value',
  ).toEqual([undefined])
})
