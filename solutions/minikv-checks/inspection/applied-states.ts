/**
 * Compares what the nodes have built by applying their logs, if they publish `appliedState`.
 *
 * A key or a request's ID that a snapshot has lost shows here at once. A client would see it only by asking that very node
 * for that key, or by a retry of that very request.
 */
import { LESSONS } from '#minikv-checks/harness/lessons'
import { termAt } from '#minikv-checks/inspection/log-terms'
import type { NodeState } from '#minikv-checks/inspection/node-state'
import type { Suspicion } from '#minikv-checks/inspection/observations'
import { showValue } from '#minikv-checks/inspection/show-value'

/** On average, a publication may copy this many values. So a large store is compared less often than a small one. */
const VALUES_PER_PUBLICATION = 20
/** A larger or deeper state, such as a circular one, is not compared. */
const VALUES_MAX = 200_000
const DEPTH_MAX = 8

/** A primitive value, or the contents of a collection by their keys. */
type Copy = string | number | bigint | boolean | null | undefined | Map<string, Copy>

/** A node's `appliedState` when its `appliedIndex` was `index`. */
export interface AppliedState {
  readonly index: number
  readonly copy: Copy
}

/** What has been copied from one process. */
interface Budget {
  readonly process: object
  values: number
  index: number
  logStart: number | undefined
}

export class AppliedStates {
  readonly #budgets = new Map<string, Budget>()
  /** The first copy for each entry, by its index and term. */
  readonly #first = new Map<string, { readonly node: string; readonly atMs: number; readonly copy: Copy }>()

  /** Call it during each publication, before the program continues. Returns a copy, if one is due. */
  sample(node: string, process: object, published: unknown, { logStart }: NodeState): AppliedState | undefined {
    const { appliedIndex: index, appliedState } = Object(published)
    if (typeof appliedState !== 'object' || appliedState === null || !Number.isSafeInteger(index)) return undefined
    const known = this.#budgets.get(node)
    const budget = known?.process === process ? known : { process, values: 0, index: 0, logStart: undefined }
    this.#budgets.set(node, budget)
    budget.values += VALUES_PER_PUBLICATION
    // A snapshot has just cost the program as much as the copy will.
    const isDue = budget.logStart !== logStart?.index || (budget.values > 0 && budget.index !== index)
    if (!isDue) return undefined
    const copier = new Copier()
    const copy = copier.copy(appliedState, 0)
    Object.assign(budget, { values: budget.values - copier.values, index, logStart: logStart?.index })
    return copier.isComplete && index > 0 ? { index, copy } : undefined
  }

  /** Compares a sample with the first one for the same entry. */
  compare(node: string, atMs: number, { index, copy }: AppliedState, { log = [] }: NodeState): Suspicion | undefined {
    const entry = `${index} ${termAt(log, index)}`
    const first = this.#first.get(entry) ?? { node, atMs, copy }
    this.#first.set(entry, first)
    const difference = differenceOf(copy, first.copy)
    if (difference === undefined) return undefined
    const { path, one, other } = difference
    const then = `${first.node === node ? 'it was' : `at ${first.node} it was`} ${show(other)} at ${Math.round(first.atMs)} ms`
    return {
      rule: 'the same entries build the same state on every node',
      seen: `After entry ${index}, ${node}'s appliedState${path} is ${show(one)}, but ${then}. A snapshot must hold all of this state as of its own index, and loading one must replace all of it.`,
      lesson: LESSONS.snapshotIds,
    }
  }
}

/** Makes one deep copy. Strings are shared, so its cost depends on the number of values, and not on their size. */
class Copier {
  values = 0
  isComplete = true

  copy(value: unknown, depth: number): Copy {
    this.isComplete &&= ++this.values <= VALUES_MAX && depth <= DEPTH_MAX
    if (!this.isComplete || typeof value === 'function' || typeof value === 'symbol') return undefined
    if (typeof value !== 'object' || value === null) return value as Copy // all other types are primitive
    if (value instanceof Uint8Array) return new TextDecoder('latin1').decode(value)
    const copy = new Map<string, Copy>()
    for (const [key, item] of value instanceof Map || value instanceof Set ? value.entries() : Object.entries(value)) {
      // An object as a key has no name by which another node's could be found.
      this.isComplete &&= typeof key !== 'object'
      if (this.isComplete) copy.set(String(key), this.copy(item, depth + 1))
    }
    return copy
  }
}

/** `path` leads to the first values that differ, as in `.keys.x`. */
function differenceOf(one: Copy, other: Copy): { path: string; one: Copy; other: Copy } | undefined {
  if (Object.is(one, other)) return undefined
  if (!(one instanceof Map && other instanceof Map)) return { path: '', one, other }
  for (const [key, item] of one) {
    const difference = differenceOf(item, other.get(key))
    if (difference !== undefined) return { ...difference, path: `.${showValue(key)}${difference.path}` }
  }
  for (const [key, item] of other)
    if (item !== undefined && !one.has(key)) return { path: `.${showValue(key)}`, one: undefined, other: item }
  return undefined
}

function show(copy: Copy): string {
  if (copy === undefined) return 'missing'
  return typeof copy === 'string' ? `"${showValue(copy)}"` : showValue(copy)
}
