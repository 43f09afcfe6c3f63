import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import type { Changes } from '#key-value-service/store/change-feed'
import { type Batch, Cursor } from '#key-value-service/watch-cursor'
import { History, updateBytes } from '#key-value-service/watch-history'
import { type CaseLog, checkProperty } from '../harness/property.ts'
import { formatNotifications, formatUpdates, textBytes, update } from './fixtures/change-builders.ts'

type Step =
  /** An update changes these keys. */
  | { readonly kind: 'write'; readonly keys: string }
  /** A node applies `count` more updates. */
  | { readonly kind: 'apply'; readonly node: number; readonly count: number }
  /** A node sends the watcher its next batch. */
  | { readonly kind: 'send' }
  /** The oldest batch in flight arrives. */
  | { readonly kind: 'arrive' }
  /** The connection breaks, and the batches in flight are lost. The watcher resumes at another node. */
  | { readonly kind: 'move'; readonly node: number }

const step: fc.Arbitrary<Step> = fc.oneof(
  { weight: 6, arbitrary: fc.record({ kind: fc.constant('write'), keys: fc.constantFrom('a', 'b', 'ab', 'c', 'bc') }) },
  {
    weight: 6,
    arbitrary: fc.record({ kind: fc.constant('apply'), node: fc.nat(2), count: fc.integer({ min: 1, max: 4 }) }),
  },
  { weight: 5, arbitrary: fc.record({ kind: fc.constant('send') }) },
  { weight: 4, arbitrary: fc.record({ kind: fc.constant('arrive') }) },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant('move'), node: fc.nat(2) }) },
)

test('a watcher receives every change once and in order, despite lagging nodes and broken connections', () =>
  checkProperty(fc.array(step, { maxLength: 60, size: 'max' }), 200, async (steps, log) => {
    const scenario = new Scenario(log)
    for (const each of steps) scenario.act(each)
    scenario.end()
  }))

/** One watcher of key a, and three nodes that apply the same updates, each at its own pace. */
class Scenario {
  readonly #log: CaseLog
  readonly #updates: Changes[] = []
  /** The last node retains about three updates, and the others retain all. */
  readonly #nodes = [new History(0), new History(0), new History(0, 3 * updateBytes(update(1, 'a')))]
  #node = 0
  #cursor: Cursor
  #sent: (Batch | 'compacted')[] = []
  /** The watcher has received all changes up to this revision. */
  #seen = 0

  constructor(log: CaseLog) {
    this.#log = log
    this.#cursor = this.#opened()
  }

  act(step: Step): void {
    switch (step.kind) {
      case 'write':
        this.#updates.push(update(this.#updates.length + 1, step.keys))
        return this.#log.record(`revision ${this.#updates.length} changes ${[...step.keys].join(' and ')}`)
      case 'apply':
        return this.#apply(step.node, step.count)
      case 'send':
        return this.#send()
      case 'arrive':
        return this.#arrive()
      case 'move':
        this.#node = step.node
        this.#log.record(
          `the connection breaks; the watcher resumes at node ${step.node}, after revision ${this.#seen}`,
        )
        this.#cursor = this.#opened()
    }
  }

  #opened(): Cursor {
    this.#sent = []
    return new Cursor(this.#nodes[this.#node] as History, textBytes('a'), this.#seen) // there are three
  }

  #apply(node: number, count: number): void {
    const history = this.#nodes[node] as History // there are three
    for (const each of this.#updates.slice(history.revision, history.revision + count)) history.add(each)
    this.#log.record(`node ${node} is at revision ${history.revision}`)
  }

  #send(): void {
    const batch = this.#cursor.next()
    this.#log.record(`node ${this.#node} sends: ${formatNotifications(batch)}`)
    this.#sent.push(batch)
  }

  #arrive(): void {
    const batch = this.#sent.shift()
    if (batch === undefined) return
    this.#log.record(`the watcher receives: ${formatNotifications(batch)}`)
    if (batch === 'compacted') return this.#resynchronize()
    const expected = this.#expected(batch.revision)
    const rule = `the batch must hold the changes to a after revision ${this.#seen}, up to ${batch.revision}`
    expect(formatUpdates(batch.updates), rule).toBe(formatUpdates(expected))
    expect(batch.revision, 'a watcher’s revision must never decrease').toBeGreaterThanOrEqual(this.#seen)
    this.#seen = batch.revision
  }

  #expected(revision: number): readonly Changes[] {
    const all = this.#updates.slice(this.#seen, revision).map(({ revision, changes }) => ({
      revision,
      changes: changes.filter(({ key }) => key[0] === 0x61),
    }))
    return all.filter(({ changes }) => changes.length > 0)
  }

  /** The watcher rereads all keys, and resumes after the revision of that read. */
  #resynchronize(): void {
    const history = this.#nodes[this.#node] as History // there are three
    expect(this.#seen, `node ${this.#node} reported compaction, but still has the next revision`).toBeLessThan(
      history.compacted,
    )
    this.#seen = history.revision
    this.#log.record(`the watcher reads all keys, at revision ${this.#seen}`)
    this.#cursor = this.#opened()
  }

  /** Brings all nodes up to date. The watcher must then receive every change. */
  end(): void {
    for (const node of [0, 1, 2]) this.#apply(node, this.#updates.length)
    for (let rounds = 0; rounds < 3 || this.#sent.length > 0; rounds++) {
      this.#send()
      while (this.#sent.length > 0) this.#arrive()
    }
    expect(this.#seen, 'the watcher must reach the last revision').toBe(this.#updates.length)
  }
}
