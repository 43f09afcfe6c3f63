import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import type { Update } from '#key-value-service/operation'
import { Store, type StoreEntry } from '#key-value-service/store'
import { fromText } from '../../07-key-value-service/fixtures/store-bytes.ts'
import { checkProperty } from '../../harness/property.ts'

const key = fc.constantFrom('a', 'b', 'c', 'd').map(fromText)
const value = fc.constantFrom('1', '2', 'text').map(fromText)
const update: fc.Arbitrary<Update> = fc.oneof(
  fc.record({ kind: fc.constant('set'), key, value }),
  fc.record({ kind: fc.constant('set'), key, value, expiresAfterMs: fc.constantFrom(1, 5) }),
  fc.record({ kind: fc.constant('delete'), keys: fc.array(key, { maxLength: 2 }) }),
  fc.record({ kind: fc.constant('increment'), key, by: fc.constant(1n) }),
  fc.record({ kind: fc.constant('append'), key, value }),
)
const cases = fc.record({
  before: fc.array(update, { maxLength: 8 }),
  /** The groups of updates. Before each group, a new capture starts, and one entry of every capture is read. */
  during: fc.array(fc.array(update, { maxLength: 3 }), { maxLength: 6 }),
})

/** A capture in progress, and the entries that it must yield. */
class Reading {
  readonly #expected: readonly unknown[]
  readonly #at: readonly [number, number]
  readonly #captured: Iterator<StoreEntry>
  readonly #entries: StoreEntry[] = []

  constructor(store: Store) {
    this.#expected = store.entries()
    this.#at = [store.nowMs, store.revision]
    this.#captured = store.capture()[Symbol.iterator]()
  }

  /** Reads one entry, and returns whether there was one. */
  readOne(): boolean {
    const next = this.#captured.next()
    if (!next.done) this.#entries.push(next.value)
    return !next.done
  }

  finish(): void {
    while (this.readOne()) {}
    const copy = new Store()
    copy.add(...this.#at, this.#entries)
    expect(copy.entries()).toEqual(this.#expected)
    expect(this.#entries).toHaveLength(this.#expected.length)
  }
}

test('a capture yields the state at its start, despite later updates and concurrent captures', () =>
  checkProperty(cases, 150, async ({ before, during }, log) => {
    const store = new Store()
    store.apply(0, { kind: 'countRevisions' })
    let atMs = 1_000
    const apply = (each: Update) => {
      atMs += 1
      log.record(`at ${atMs}: ${fc.stringify(each)}`)
      store.apply(atMs, each)
    }
    for (const each of before) apply(each)
    const readings: Reading[] = []
    for (const updates of during) {
      log.record('capture')
      readings.push(new Reading(store))
      for (const reading of readings) reading.readOne()
      for (const each of updates) apply(each)
    }
    for (const reading of readings) reading.finish()
  }))
