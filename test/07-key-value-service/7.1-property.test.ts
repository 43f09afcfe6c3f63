import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import type { Change, Query } from '#key-value-service/operation'
import { Store } from '#key-value-service/store'
import type { Changes } from '#key-value-service/store/change-feed'
import { checkProperty } from '../harness/property.ts'
import { formatValue, fromText, inText } from './fixtures/store-bytes.ts'
import { ModelStore } from './fixtures/store-model.ts'

const key = fc.constantFrom('', 'a', 'ab', 'b', '\xff').map(fromText)
const keys = fc.array(key, { maxLength: 3 })
const value = fc.constantFrom('', '0', '-1', '07', '9223372036854775807', 'text', '\x00\xff').map(fromText)
const condition = fc.oneof(
  fc.constantFrom({ kind: 'absent' } as const, { kind: 'present' } as const),
  value.map((value) => ({ kind: 'equal', value }) as const),
  fc.nat(12).map((revision) => ({ kind: 'unchanged', revision }) as const),
)
const durationMs = fc.constantFrom(0, 1, 5, 20, Number.MAX_SAFE_INTEGER)
const lifetime = fc.oneof(
  fc.constant({ kind: 'forever' } as const),
  durationMs.map((ms) => ({ kind: 'lasting', ms }) as const),
  fc.constantFrom(0, 1_000, 1_010, 1_100).map((atMs) => ({ kind: 'until', atMs }) as const),
)
const only = fc.array(fc.constantFrom('staying' as const, 'expiring', 'later', 'earlier'), { maxLength: 2 })

const changes: readonly fc.Arbitrary<Change>[] = [
  fc.constant({ kind: 'nothing' } as const),
  fc.record(
    { kind: fc.constant('set'), key, value, condition, expiresAfterMs: durationMs },
    { requiredKeys: ['kind', 'key', 'value'] },
  ),
  fc.record({ kind: fc.constant('delete'), keys }),
  fc.record({ kind: fc.constant('increment'), key, by: fc.constantFrom(0n, 1n, -1n, 2n ** 63n - 1n, -(2n ** 63n)) }),
  fc.record({ kind: fc.constant('append'), key, value }),
  fc.record({ kind: fc.constant('replace'), key, value }),
  fc.record({ kind: fc.constant('expire'), key, lifetime, only }),
]
const page = { prefix: key, from: key, limit: fc.nat(3) }
const queries: readonly fc.Arbitrary<Query>[] = [
  fc.record({ kind: fc.constant('get'), key }),
  fc.record({ kind: fc.constant('exists'), keys }),
  fc.record({ kind: fc.constant('keys'), ...page }, { requiredKeys: ['kind', 'prefix'] }),
  fc.record({ kind: fc.constant('timeToLive'), key }),
  fc.record({ kind: fc.constant('values'), keys }),
  fc.record({ kind: fc.constant('revisions'), keys }),
  fc.record({ kind: fc.constant('entry'), key }),
  fc.record({ kind: fc.constant('range'), ...page }, { requiredKeys: ['kind', 'prefix', 'limit'] }),
  fc.record({ kind: fc.constant('size') }),
]
const query = fc.oneof(...queries)
const guards = fc.array(fc.record({ key, condition }), { maxLength: 2 })
const steps = fc.array(fc.oneof(...changes, ...queries), { maxLength: 4 })
const transaction = { guards, steps, otherwise: steps }
const update: fc.Arbitrary<Parameters<ModelStore['apply']>[1]> = fc.oneof(
  ...changes,
  ...changes,
  fc.constant({ kind: 'countRevisions' } as const),
  fc.record({ kind: fc.constant('transaction'), ...transaction }),
  fc.record({
    kind: fc.constant('batch'),
    guards,
    transactions: fc.array(fc.record(transaction), { maxLength: 2 }),
  }),
)
/** Leaders' clocks differ: most timestamps advance a little, and some jump far forwards or backwards. */
const stepMs = fc.constantFrom(0, 0, 1, 2, 5, 50, -1, -50)
const entries = fc.array(fc.record({ stepMs, update, queries: fc.array(query, { maxLength: 3 }) }), { maxLength: 40 })

/** Prints both values in full if they differ. The message of `toEqual` omits deeply nested parts. */
function expectSame(what: string, actual: unknown, expected: unknown): void {
  try {
    expect(actual).toEqual(expected)
  } catch (cause) {
    throw new Error(`${what} is ${formatValue(actual)}, but should be ${formatValue(expected)}`, { cause })
  }
}

test('for any sequence of updates, the store has the same results and state as a simple model', () =>
  checkProperty(entries, 200, async (entries, log) => {
    const [store, model] = [new Store(), new ModelStore()]
    let atMs = 1_000
    for (const { stepMs, update, queries } of entries) {
      atMs += stepMs
      log.record(`at ${atMs}: ${formatValue(update)}`)
      expectSame('the result', store.apply(atMs, update), model.apply(atMs, update))
      expectSame('the revision', store.revision, model.revision)
      expectSame('the state', store.entries(), model.entries())
      for (const query of queries) {
        log.record(`query ${formatValue(query)}`)
        expectSame('the result', store.query(query), model.query(query))
      }
    }
  }))

test('a replica built from the change feed always matches the store', () =>
  checkProperty(entries, 200, async (entries, log) => {
    const store = new Store()
    store.apply(0, { kind: 'countRevisions' })
    const values = new Map<string, string>()
    let revision = store.revision
    store.onChanges = (changes: Changes) => {
      log.record(`changes ${formatValue(changes)}`)
      expect(changes.revision, 'the revision in the change feed must rise by 1').toBe(revision + 1)
      revision = changes.revision
      expect(
        new Set(changes.changes.map(({ key }) => inText(key))).size,
        'the number of distinct keys (an update reports each key once)',
      ).toBe(changes.changes.length)
      for (const { key, value } of changes.changes) {
        if (value === undefined)
          expect(values.delete(inText(key)), `the feed deletes "${inText(key)}", so that key must have existed`).toBe(
            true,
          )
        else values.set(inText(key), inText(value))
      }
    }
    let atMs = 1_000
    for (const { stepMs, update } of entries) {
      atMs += stepMs
      log.record(`at ${atMs}: ${formatValue(update)}`)
      store.apply(atMs, update)
      expect(revision, 'the last revision in the change feed must be the store’s').toBe(store.revision)
      const all = store.entries().map(({ key, value }) => [inText(key), inText(value)] as const)
      expectSame('the replica', [...values].toSorted(), all.toSorted())
    }
  }))

test('queries do not change the state: a store that was queried matches one that was not', () =>
  checkProperty(entries, 100, async (entries, log) => {
    const [queried, untouched] = [new Store(), new Store()]
    let atMs = 1_000
    for (const { stepMs, update, queries } of entries) {
      atMs += stepMs
      log.record(`at ${atMs}: ${formatValue(update)}, then ${formatValue(queries)}`)
      expectSame('the result', queried.apply(atMs, update), untouched.apply(atMs, update))
      for (const query of queries) queried.query(query)
    }
    expectSame('the time of the queried store', queried.nowMs, untouched.nowMs)
    expectSame('the size of the queried store', queried.size, untouched.size)
    expectSame('the state of the queried store', queried.entries(), untouched.entries())
  }))
