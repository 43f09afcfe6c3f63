/**
 * Two conflict-free replicated data types (CRDTs). Each has a merge that is
 * commutative, associative and idempotent, so replicas that have received the
 * same updates are equal, in whatever order and however often those arrived.
 *
 * A `writer` is a name that only one replica uses, always on its latest state.
 * It can be any string, even `constructor` or `__proto__`.
 *
 * All states are plain data, and no function modifies its arguments.
 */
import { counterOf, covers, type Dot, formatDot } from '#eventual-consistency/dot'
import { merge, type VectorTime } from '#message-passing/vector-clock'

/** A PN-counter: how much each writer has added and subtracted in total. */
export interface Counter {
  readonly added: VectorTime
  readonly subtracted: VectorTime
}

/** A counter whose value is 0. */
export const ZERO: Counter = { added: {}, subtracted: {} }

/**
 * Adds an integer to a counter. `amount` may be negative or 0.
 *
 * @exercise 12.3a The value changes by `amount`, and no merge can undo that.
 */
export function increment(counter: Counter, writer: string, amount: number): Counter {
  const grow = (totals: VectorTime) => ({ ...totals, [writer]: counterOf(totals, writer) + Math.abs(amount) })
  return amount < 0 ? { ...counter, subtracted: grow(counter.subtracted) } : { ...counter, added: grow(counter.added) }
}

/**
 * Returns a counter's value, which may be negative.
 *
 * @exercise 12.3a The value is the sum of all known increments.
 */
export function counterValue({ added, subtracted }: Counter): number {
  const sum = (totals: VectorTime) => Object.values(totals).reduce((total, each) => total + each, 0)
  return sum(added) - sum(subtracted)
}

/**
 * Merges two replicas of a counter. If both were at 5, and then one added 2 and
 * the other subtracted 1, the result is 6.
 *
 * @exercise 12.3a Every increment that either side knows counts exactly once.
 */
export function mergeCounters(left: Counter, right: Counter): Counter {
  return { added: merge(left.added, right.added), subtracted: merge(left.subtracted, right.subtracted) }
}

/** One addition of an element to a set. */
export interface Addition {
  readonly element: string
  readonly dot: Dot
}

/**
 * An observed-remove set (OR-set). If an element is added and removed
 * concurrently, the add wins.
 */
export interface ObservedRemoveSet {
  /** Covers every known addition, including those that were removed. */
  readonly seen: VectorTime
  /** The additions still in effect: at most one per element and writer. */
  readonly additions: readonly Addition[]
}

/** A set to which nothing was ever added. */
export const EMPTY_SET: ObservedRemoveSet = { seen: {}, additions: [] }

/** Returns the elements of a set, sorted. */
export function elementsOf({ additions }: ObservedRemoveSet): readonly string[] {
  return [...new Set(additions.map(({ element }) => element))].sort()
}

/**
 * Adds an element. Adding one that is already in the set is a new addition too.
 *
 * @exercise 12.3b The element is in the set, and survives every remove that has
 * not observed this addition.
 */
export function addElement(set: ObservedRemoveSet, writer: string, element: string): ObservedRemoveSet {
  const dot = { writer, counter: counterOf(set.seen, writer) + 1 }
  const others = set.additions.filter((addition) => addition.element !== element)
  return { seen: { ...set.seen, [writer]: dot.counter }, additions: [...others, { element, dot }] }
}

/**
 * Removes an element, if it is in the set. It can be added again later.
 *
 * @exercise 12.3b Every addition of the element that this replica has observed
 * is undone for good, and no other.
 */
export function removeElement(set: ObservedRemoveSet, element: string): ObservedRemoveSet {
  return { seen: set.seen, additions: set.additions.filter((each) => each.element !== element) }
}

/**
 * Merges two replicas of a set. For example, suppose both replicas contained
 * wine. If one replica then removed the wine and the other added a poster, the
 * result has only the poster. No addition appears twice in the result.
 *
 * @exercise 12.3c The result reflects every add and remove that either replica
 * has received.
 */
export function mergeSets(left: ObservedRemoveSet, right: ObservedRemoveSet): ObservedRemoveSet {
  const onRight = new Set(right.additions.map(({ dot }) => formatDot(dot)))
  const fromLeft = left.additions.filter(({ dot }) => onRight.has(formatDot(dot)) || !covers(right.seen, dot))
  const fromRight = right.additions.filter(({ dot }) => !covers(left.seen, dot))
  return { seen: merge(left.seen, right.seen), additions: [...fromLeft, ...fromRight] }
}
