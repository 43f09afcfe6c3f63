/** A store that loads a snapshot must equal the store that applied the same updates one by one. */
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import type { Update } from '#key-value-service/operation'
import { KEY_BYTES_MAX, Store, type StoreEntry } from '#key-value-service/store'
import { toBinaryString } from '#key-value-service/store/binary-string'
import { PackedKeys } from '#key-value-service/store/packed-keys'
import { restore, snapshotChunks } from '#key-value-service/store/snapshot'
import { usedBytesOf } from '#key-value-service/store/usage'
import type { ValueType, ValueTypes } from '#key-value-service/store/value-type'
import { fromText } from '../../../07-key-value-service/fixtures/store-bytes.ts'
import { checkProperty } from '../../../harness/property.ts'

/** A list of the changes that it has received. */
const list: ValueType<string[]> = {
  change: (value = [], change) => ({
    answer: { kind: 'done' },
    value: [...value, toBinaryString(change)],
    isOther: true,
  }),
  look: () => ({ kind: 'absent' }),
  summary: ({ length }) => fromText(`${length} items`),
  capture: (value) => value.map(fromText),
  sizeOf: (value) => value.join('').length,
}
const TYPES: ValueTypes = { list: list as ValueType } // the store passes a type only its own values

/** Every store starts with this many keys, so that a capture takes several batches. */
const KEYS = 300

const key = fc
  .oneof(
    { arbitrary: fc.nat(KEYS + 50).map((number) => `k${number}`), weight: 6 },
    {
      arbitrary: fc.constantFrom('', '\x00', '\xff\xff', 'k'.repeat(300), 'k2'.padEnd(KEY_BYTES_MAX, '\xe9')),
      weight: 1,
    },
  )
  .map(fromText)
const value = fc
  .tuple(fc.constantFrom(0, 1, 100, 256, 257, 510, 511, 70_000), fc.nat(255))
  .map(([length, byte]) => new Uint8Array(length).fill(byte))
const write = fc.oneof(
  fc.record({ kind: fc.constant('set' as const), key, value }),
  fc.record({ kind: fc.constant('set' as const), key, value, expiresAfterMs: fc.integer({ min: 1, max: 60 }) }),
  fc.record({ kind: fc.constant('append' as const), key, value }),
  fc.record({ kind: fc.constant('delete' as const), keys: fc.array(key, { minLength: 1 }) }),
)
const read = key.map(
  (key) => ({ kind: 'transaction', guards: [], steps: [{ kind: 'get', key }], otherwise: [] }) as const,
)
const update: fc.Arbitrary<Update> = fc.oneof(
  { arbitrary: write, weight: 20 },
  fc.record({ kind: fc.constant('other' as const), key, type: fc.constant('list'), change: fc.uint8Array() }),
  fc.record({
    kind: fc.constant('inSession' as const),
    session: fc.constant(1),
    serial: fc.nat(5),
    firstOpen: fc.constant(0),
    write: fc.oneof(write, read),
  }),
)
const updates = fc.array(update, { maxLength: 40, size: 'max' })

function storeAfter(hasSession: boolean, updates: readonly Update[]): Store {
  const store = new Store(TYPES)
  if (hasSession) store.apply(0, { kind: 'openSession' })
  for (let n = 0; n < KEYS; n++) store.apply(0, { kind: 'set', key: fromText(`k${n}`), value: fromText(`${n}`) })
  applyAll(store, updates)
  return store
}

/** Applies one update per millisecond. */
function applyAll(store: Store, updates: readonly Update[]): void {
  for (const update of updates) store.apply(store.nowMs + 1, update)
}

/** Formats an entry as one string, because comparing byte arrays is slow. */
function formatEntry({ key, value, expiresAtMs, created, modified, type, changes = [] }: StoreEntry): string {
  return [...[key, value, ...changes].map(toBinaryString), expiresAtMs, created, modified, type].join(' ')
}

function stateOf(store: Store): object {
  const { nowMs, revision, size, expiring, nextExpiryMs } = store
  const [entries, sessions] = [store.entries().map(formatEntry), store.sessions.capture()]
  return { nowMs, revision, size, expiring, nextExpiryMs, usedBytes: usedBytesOf(store), entries, sessions }
}

/** Overwrites each piece once the store has loaded it, so that a store that kept a view of the piece is caught. */
async function* overwritten(pieces: Iterable<Uint8Array>): AsyncGenerator<Uint8Array, void> {
  for (const piece of pieces) {
    const copy = piece.slice()
    yield copy
    copy.fill(0xaa)
  }
}

/** Makes the store apply `during` after a capture has yielded `count` entries. */
function interrupt(store: Store, count: number, during: readonly Update[]): void {
  const captured = store.capture()
  store.capture = function* () {
    let yielded = 0
    for (const entry of captured) {
      if (yielded++ === count) applyAll(store, during)
      yield entry
    }
  }
}

test('a loaded store equals one that applied the updates, even if the snapshot was taken during later updates', {
  tags: 'exhaustive',
}, () => {
  const cases = fc.record({ hasSession: fc.boolean(), before: updates, during: updates, count: fc.nat(KEYS) })
  return checkProperty(cases, 60, async ({ hasSession, before, during, count }, log) => {
    log.record(`${before.length} updates, and ${during.length} more once ${count} keys are captured`)
    const [source, expected, loaded] = [
      storeAfter(hasSession, before),
      storeAfter(hasSession, before),
      new Store(TYPES),
    ]
    interrupt(source, count, during)
    await restore(loaded, overwritten(snapshotChunks(source)))
    expect(stateOf(loaded)).toEqual(stateOf(expected))
    log.record('both stores apply the later updates')
    for (const store of [loaded, expected]) applyAll(store, during)
    expect(stateOf(loaded)).toEqual(stateOf(expected))
  })
})

test('a snapshot whose keys are in any order, as earlier releases wrote them, loads to the same state', () =>
  checkProperty(fc.tuple(updates, fc.nat(0xffff)), 30, async ([before, mask]) => {
    const [source, loaded] = [storeAfter(true, before), new Store(TYPES)]
    const placed = [...source.capture()].map((entry, place) => ({ entry, place: ((place ^ mask) * 7_919) % 1_009 }))
    source.capture = () => placed.toSorted((one, other) => one.place - other.place).map(({ entry }) => entry)
    await restore(loaded, overwritten(snapshotChunks(source)))
    expect(stateOf(loaded)).toEqual(stateOf(source))
  }))

test('a capture yields the keys in byte order, which lets a store load them without searching', () => {
  const keys = Array.from(storeAfter(false, []).capture(), ({ key }) => toBinaryString(key))
  expect(keys).toEqual(Array.from({ length: KEYS }, (_, n) => `k${n}`).sort())
})

test('a piece that is cut off anywhere is rejected', async () => {
  const store = new Store()
  store.apply(300, { kind: 'countRevisions' })
  store.apply(300, { kind: 'set', key: fromText('key'), value: fromText('value'), expiresAfterMs: 500 })
  const [format = new Uint8Array(), entries = new Uint8Array()] = snapshotChunks(store)
  for (let length = 2; length < entries.length; length++) {
    const loading = restore(new Store(), overwritten([format, entries.subarray(0, length)]))
    await expect(loading).rejects.toThrow('malformed snapshot piece')
  }
})

test.each([0, 5, 1_024, 2_500])('entries keep their fields when revisions start at entry %i', (first) => {
  const keys = new PackedKeys()
  const numbers = Array.from({ length: 3_000 }, (_, n) => n)
  const revisionOf = (n: number) => (n < first ? 0 : 2 ** 40 + n)
  for (const n of numbers) keys.entries.setRevisions(keys.add(`k${n}`, `${n}`, n), revisionOf(n), 2 * revisionOf(n))
  const { entries } = keys
  const found = numbers.map((n) => keys.find(`k${n}`))
  expect(
    found.map((at) => [keys.valueOf(at), entries.bornOf(at), entries.createdOf(at), entries.modifiedOf(at)]),
  ).toEqual(numbers.map((n) => [`${n}`, n, revisionOf(n), 2 * revisionOf(n)]))
})
