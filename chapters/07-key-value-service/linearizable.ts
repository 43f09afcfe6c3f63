// Exercise 7.3 is optional. The chapter's own task is in chapters/minikv/: see docs/07-key-value-service/minikv.md.
// Read docs/07-key-value-service/7.3-linearizable.md, fill in each `unimplemented` body, and run `npm run check 7.3`.
// Stub 5fd1d325: `npm run reset` uses this hash to detect whether you have edited the file.

/**
 * Searches for an order of operations that explains all of their results. A
 * history that has such an order is linearizable.
 *
 * The search places one operation after another, and backtracks when none fits
 * (Jeannette Wing and Chun Gong, "Testing and Verifying Concurrent Objects",
 * 1993). No position is searched twice (Gavin Lowe, "Testing for
 * linearizability", 2017). An unanswered operation might not have taken effect,
 * so the order need not include it. The search tries an unanswered operation
 * only as a step towards placing an answered operation.
 */

import type { Operation } from '#key-value-service/checker/history'
import { type OperationSet, placed, SearchHints, withOperation } from '#key-value-service/checker/search-hints'
import type { Model } from '#key-value-service/checker/specification'
import { unimplemented } from '#unimplemented'

/**
 * A node of the search: the operations placed so far, and the state that they
 * produce.
 */
export interface Position<S, I, O> extends OperationSet {
  readonly state: S
  /** The state as a string, from the model's `textOf`. */
  readonly text: string
  /** The indexes of the unanswered operations that have been placed. */
  readonly happened: readonly number[]
  /** The most recently placed operation, and the position before it. */
  readonly last?: { readonly operation: Operation<I, O>; readonly before: Position<S, I, O> }
}

/**
 * Returns the numbers of the answered operations that may be placed next, in
 * call order. An operation that was answered before another one was called must
 * precede it.
 *
 *     0  |-----------------|
 *     1     |-----|                    0, 1 and 2 may come next. 3 may not:
 *     2        |--------------|        1 was answered before 3 was called
 *     3              |--|
 *
 * `answered` is in call order, and may have 10,000 operations. The search calls
 * this function at every step, so it must not scan them all.
 *
 * @exercise 7.3a Find the operations that no unplaced operation must precede.
 */
export function mayComeNext(answered: readonly Operation[], { first, ahead }: OperationSet): readonly number[] {
  throw unimplemented('7.3a', 'Find the operations that no unplaced operation must precede.')
}

/** Searches for a linearization of one partition of a history. */
export class OrderSearch<S, I, O> {
  readonly #model: Model<S, I, O>
  /**
   * This list and `#unanswered` are both in call order. An operation's number
   * is its index in its list.
   */
  readonly #answered: readonly Operation<I, O>[]
  readonly #unanswered: readonly Operation<I, O>[]
  readonly #clues: SearchHints
  /**
   * The `happened` lists of the visited positions, keyed by a position's other
   * identifying fields: `first`, `ahead` and `text`.
   */
  readonly #searched = new Map<string, (readonly number[])[]>()
  #furthest: Position<S, I, O>

  constructor(model: Model<S, I, O>, operations: readonly Operation<I, O>[]) {
    const sorted = operations.toSorted((one, other) => one.calledAt - other.calledAt)
    this.#model = model
    this.#answered = sorted.filter(({ answeredAt }) => answeredAt < Infinity)
    this.#unanswered = sorted.filter(({ answeredAt }) => answeredAt === Infinity)
    this.#clues = new SearchHints(model, this.#answered, this.#unanswered)
    const state = model.initial
    this.#furthest = { state, text: model.textOf(state), first: 0, ahead: [], happened: [] }
  }

  /** Whether there is a linearization that includes all answered operations. */
  findOrder(): boolean {
    return this.#findFrom(this.#withIdle(this.#furthest))
  }

  /**
   * Yields the positions reachable from this one, each with at least one more
   * answered operation placed. Any number of unanswered operations may take
   * effect before that operation. Positions that need the fewest unanswered
   * operations come first.
   *
   * @exercise 7.3b Decide in which order to try the possible next steps.
   */
  *#behind(position: Position<S, I, O>): Generator<Position<S, I, O>, undefined> {
    throw unimplemented('7.3b', 'Decide in which order to try the possible next steps.')
  }

  /**
   * Whether a position must be searched. A position can be skipped if every way
   * to continue from it was also possible from a position that the search has
   * already visited.
   *
   * @exercise 7.3c Search no position twice, and skip none that can lead
   * further.
   */
  #isNew({ text, first, ahead, happened }: Position<S, I, O>): boolean {
    throw unimplemented('7.3c', 'Search no position twice, and skip none that can lead further.')
  }

  /**
   * Whether the linearization can be completed from `start`, so that every
   * answered operation is placed. A history may have 10,000 operations.
   *
   * @exercise 7.3d Advance where an operation fits, and backtrack where none
   * does.
   */
  #findFrom(start: Position<S, I, O>): boolean {
    throw unimplemented('7.3d', 'Advance where an operation fits, and backtrack where none does.')
  }

  /**
   * Returns the position after an answered operation, if the operation's result
   * is valid in the position `before`. Any read-only operations that are valid
   * right afterwards are placed too.
   */
  #place(before: Position<S, I, O>, number: number): Position<S, I, O> | undefined {
    const next = this.#step(before, this.#answered[number], withOperation(before, number))
    return next && this.#withIdle(next)
  }

  /**
   * Returns the positions after each unanswered operation that may come next.
   */
  #behindUnanswered(before: Position<S, I, O>, numbers: readonly number[]): readonly Position<S, I, O>[] {
    const until = Math.min(...numbers.map((number) => this.#answered[number]?.answeredAt ?? Infinity))
    return this.#unanswered.flatMap((operation, number) => {
      const { happened } = before
      if (operation.calledAt > until || !this.#clues.isNextOfItsKind(number, happened)) return []
      return this.#step(before, operation, { happened: [...happened, number] }) ?? []
    })
  }

  /**
   * Places operations that change nothing, such as reads and failed swaps, as
   * soon as they fit. That is safe, because they cannot affect any other
   * operation.
   */
  #withIdle(position: Position<S, I, O>): Position<S, I, O> {
    let latest = position
    for (let next = this.#idleBehind(latest); next !== undefined; next = this.#idleBehind(latest)) latest = next
    return latest
  }

  #idleBehind(before: Position<S, I, O>): Position<S, I, O> | undefined {
    for (const number of mayComeNext(this.#answered, before)) {
      if (!this.#clues.changesNothing(number)) continue
      const next = this.#step(before, this.#answered[number], withOperation(before, number))
      if (next !== undefined) return next
    }
    return undefined
  }

  #step(
    before: Position<S, I, O>,
    operation: Operation<I, O> | undefined,
    places: Partial<Position<S, I, O>>,
  ): Position<S, I, O> | undefined {
    if (operation === undefined) return undefined
    const stepped = this.#model.step(before.state, operation.input, operation.output)
    if (stepped === undefined) return undefined
    const { state } = stepped
    const position = { ...before, ...places, state, text: this.#model.textOf(state), last: { operation, before } }
    if (placed(position) > placed(this.#furthest)) this.#furthest = position
    return position.text !== before.text && this.#clues.isMissed(before.text, position) ? undefined : position
  }

  /**
   * The longest valid sequence of operations found so far, and the candidates
   * for the next operation.
   */
  get furthest(): { readonly order: readonly Operation<I, O>[]; readonly stuck: readonly Operation<I, O>[] } {
    const order: Operation<I, O>[] = []
    for (let { last } = this.#furthest; last !== undefined; last = last.before.last) order.push(last.operation)
    const stuck = mayComeNext(this.#answered, this.#furthest).flatMap((number) => this.#answered[number] ?? [])
    return { order: order.reverse(), stuck }
  }
}
