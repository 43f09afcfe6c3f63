/**
 * The typed values of a store (those that are not plain bytes), by key. A key with a typed value behaves like any other
 * key: it is sorted, can expire and has revisions. Where other keys store their value's bytes, this key stores a
 * summary of the value (see `ValueType.summary`).
 *
 * A typed value is one object instead of many hidden keys. Deleting a stream of a million entries therefore takes one
 * step, and listings, counts and watches need not filter out any keys.
 */
import { type Change, refused, type StepAnswer } from '#key-value-service/operation'
import { toBinaryString } from '#key-value-service/store/binary-string'
import { lengthInBytes } from '#key-value-service/store/session-answers'
import { budgetOf, type UpdateBudget } from '#key-value-service/store/update-budget'
import { TYPED_VALUE_OVERHEAD_BYTES } from '#key-value-service/store/usage'
import {
  COPY_BYTES_MAX,
  COPY_QUESTION,
  findType,
  type ValueType,
  type ValueTypes,
} from '#key-value-service/store/value-type'

/** The bytes of a change and its answer that count as one unit of work, if the type reports no work. */
const BYTES_PER_WORK = 32

interface Other {
  readonly name: string
  /**
   * The value's type, or `undefined` if this program does not know the type. In that case, `value` holds the list of
   * changes that rebuild the value.
   */
  readonly type: ValueType | undefined
  value: unknown
  /** The bytes that the value counts against the storage quota. */
  bytes: number
  /** The result of `ValueType.bookkeepingOf`. */
  bookkeepingBytes: number
}

/** The result of changing a typed value. */
export interface TypedChange {
  readonly answer: StepAnswer
  /** The key's new summary. Absent if the summary stays the same. */
  readonly summary?: Uint8Array
  /** Whether the type asks the store to delete the key. */
  readonly deletesKey?: boolean
}

export class TypedValues {
  readonly #types: ValueTypes
  readonly #values = new Map<string, Other>()
  #bytes = 0
  #bookkeepingBytes = 0

  constructor(types: ValueTypes) {
    this.#types = types
  }

  /** The number of typed values. */
  get size(): number {
    return this.#values.size
  }

  /** The total size of all typed values, in bytes, as counted against the storage quota. */
  get bytes(): number {
    return this.#bytes
  }

  /** The total of `ValueType.bookkeepingOf`. */
  get bookkeepingBytes(): number {
    return this.#bookkeepingBytes
  }

  /** Returns the size of a key's typed value, including its bookkeeping, or 0 if the key has none. */
  bytesOf(key: string): number {
    const other = this.#values.get(key)
    return other === undefined ? 0 : other.bytes + other.bookkeepingBytes
  }

  /** Returns the type name of a key's value, or `undefined` if the key has no typed value. */
  typeOf(key: string): string | undefined {
    return this.#values.get(key)?.name
  }

  /** Drops the typed value of a key that was deleted or overwritten with plain bytes. */
  delete(key: string): void {
    const other = this.#values.get(key)
    if (other === undefined) return
    this.#bytes -= other.bytes
    this.#bookkeepingBytes -= other.bookkeepingBytes
    this.#values.delete(key)
  }

  /** Returns a function that puts this key's current value under another key, or `undefined` if it is not typed. */
  moverOf(key: string): ((to: string) => void) | undefined {
    const other = this.#values.get(key)
    return other && ((to) => this.#add(to, other.name, other.type, other.value))
  }

  /** Applies a change to a key. `exists` says whether the store has the key. For `roomBytes`, see `ValueType`. */
  change(
    key: string,
    exists: boolean,
    step: Extract<Change, { readonly kind: 'other' }>,
    nowMs: number,
    roomBytes: number,
  ): TypedChange {
    const { type: name, change } = step
    const budget = budgetOf(step)
    const other = this.#values.get(key)
    if (exists && other?.name !== name) return { answer: refused('wrong type') }
    const type = findType(this.#types, name)
    if (type === undefined) return { answer: refused('unknown type') }
    if (budget?.allowsCostlyChange === false && (type.mayBeCostly?.(change) ?? true))
      return { answer: refused('too much work') }
    const { answer, value, isOther, work } = type.change(other?.value, change, nowMs, roomBytes)
    if (budget !== undefined) budget.changeWork += work ?? (change.length + lengthInBytes(answer)) / BYTES_PER_WORK
    if (other !== undefined) {
      if (value !== undefined) other.value = value
      this.#measure(other)
    } else if (value !== undefined) this.#add(key, name, type, value)
    if (value === undefined) return { answer, deletesKey: isOther }
    return isOther || !exists ? { answer, summary: type.summary(value) } : { answer }
  }

  /** Runs a query on the values of `keys`. In `keys`, `undefined` stands for a key that doesn't exist. */
  query(
    keys: readonly (string | undefined)[],
    name: string,
    question: Uint8Array,
    nowMs: number,
    budget?: UpdateBudget,
  ): StepAnswer {
    const type = findType(this.#types, name)
    if (type === undefined) return refused('unknown type')
    const others = keys.map((key) => (key === undefined ? undefined : this.#values.get(key)))
    if (others.some((other, index) => keys[index] !== undefined && other?.name !== name)) return refused('wrong type')
    const values = others.map((other) => other?.value)
    if (isCopyQuestion(question)) return copyOf(type, values[0])
    return type.look(values, question, nowMs, (work) => {
      if (budget !== undefined) budget.queryWork += work
    })
  }

  /** Returns the changes that rebuild a key's current value. The caller can iterate over the result later. */
  capture(key: string): Iterable<Uint8Array> {
    const { type, value } = this.#values.get(key) ?? {}
    // If the type is unknown, `restore` has already stored the value as a list of changes.
    return type === undefined ? ((value ?? []) as readonly Uint8Array[]) : type.capture(value)
  }

  /** Rebuilds a value from the result of `capture`. */
  restore(key: string, name: string, changes: Iterable<Uint8Array>, nowMs: number): void {
    const type = findType(this.#types, name)
    let value: unknown
    if (type === undefined) value = Array.from(changes, (change) => new Uint8Array(change))
    else for (const change of changes) value = type.change(value, change, nowMs).value
    if (value !== undefined) this.#add(key, name, type, value)
  }

  /** Recomputes the size of a value that is new or has changed. */
  #measure(other: Other): void {
    const { type, value } = other
    // `restore` keeps a value of an unknown type as its list of changes
    const valueBytes = type === undefined ? lengthOfAll(value as readonly Uint8Array[]) : (type.sizeOf?.(value) ?? 0)
    const bytes = TYPED_VALUE_OVERHEAD_BYTES + valueBytes
    this.#bytes += bytes - other.bytes
    other.bytes = bytes
    const bookkeepingBytes = type?.bookkeepingOf?.(value) ?? 0
    this.#bookkeepingBytes += bookkeepingBytes - other.bookkeepingBytes
    other.bookkeepingBytes = bookkeepingBytes
  }

  #add(key: string, name: string, type: ValueType | undefined, value: unknown): void {
    const other = { name, type, value, bytes: 0, bookkeepingBytes: 0 }
    this.#values.set(key, other)
    this.#measure(other)
  }
}

/** Whether the `question` of a `look` query is `COPY_QUESTION`. */
export function isCopyQuestion(question: Uint8Array): boolean {
  return question.length === COPY_QUESTION.length && toBinaryString(question) === COPY_QUESTION
}

/** Answers `COPY_QUESTION`. */
function copyOf(type: ValueType, value: unknown): StepAnswer {
  if (value === undefined) return refused('wrong type')
  if (!type.isCopyable) return { kind: 'absent' }
  const values: Uint8Array[] = []
  let bytes = 0
  for (const change of type.capture(value)) {
    bytes += change.length
    if (bytes > COPY_BYTES_MAX) return { kind: 'absent' }
    values.push(change)
  }
  return { kind: 'values', values }
}

function lengthOfAll(changes: readonly Uint8Array[]): number {
  return changes.reduce((bytes, change) => bytes + change.length, 0)
}
