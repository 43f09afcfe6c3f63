/**
 * The provided part of the store. It dispatches each update, and handles size limits, sessions, typed values, snapshots
 * and old command versions. `Store` adds the rules for time, conditions and transactions.
 */
import {
  type Answer,
  type Change,
  type Guard,
  type Query,
  type Revision,
  refused,
  type StepAnswer,
  type StoreEntry,
  type Transaction,
  type TransactionAnswer,
  type Update,
} from '#key-value-service/operation'
import { Sessions } from '#key-value-service/session'
import { appended, type StoredValue, toBinaryString } from '#key-value-service/store/binary-string'
import type { OnChanges } from '#key-value-service/store/change-feed'
import { sumOf } from '#key-value-service/store/decimal'
import { type KeyRecord, StoreKeys } from '#key-value-service/store/keys'
import { allEntries, executeQuery } from '#key-value-service/store/query'
import { allows, untilMsOf } from '#key-value-service/store/ttl'
import type { ValueTypes } from '#key-value-service/store/value-type'
import { isValueGuard, refuseGuard, refuseTypedEntries, TYPE_CHECK_VERSION } from '#key-value-service/store/wrong-type'

export type { StoreEntry }

/**
 * The maximum value size: 4 MiB. Like everything that affects a result, it is
 * part of the log format: a release with a different limit would compute a
 * different state from the same entries.
 */
export const VALUE_BYTES_MAX = 4 * 1_024 * 1_024

/**
 * The maximum size of a key that can be written. V8 hashes longer strings by
 * their length alone. To look up a longer key, a `Map` would therefore have to
 * scan all keys of the same length.
 */
export const KEY_BYTES_MAX = 16_383

/** The change of one kind. */
export type ChangeOf<K extends Change['kind']> = Extract<Change, { readonly kind: K }>

/** The operations that `Store` implements and documents. Readers' solutions call them by their private names. */
export interface StoreCore {
  now(): number
  restoreTime(nowMs: number): void
  advance(atMs: number): void
  transact(transaction: Transaction): TransactionAnswer
  set(change: ChangeOf<'set'>): StepAnswer
  increment(change: ChangeOf<'increment'>): StepAnswer
  replace(change: ChangeOf<'replace'>): StepAnswer
  holdAll(guards: readonly Guard[]): boolean
  take(key: string): KeyRecord | undefined
  write(key: string, kept: KeyRecord | undefined, value: StoredValue, untilMs: number | undefined): void
  delete(key: string): boolean
}

/** The store's public interface. */
export abstract class StoreBase {
  protected abstract readonly core: StoreCore
  protected readonly storedKeys: StoreKeys
  readonly sessions: Sessions = new Sessions()
  /** The highest command version that all members support, per the log. */
  commandVersion = 1

  /** The supported value types other than plain bytes. */
  readonly types: ValueTypes

  constructor(types: ValueTypes = {}) {
    this.types = types
    this.storedKeys = new StoreKeys(types)
  }

  /**
   * The store's time: the highest timestamp of any applied update. It never
   * goes backwards, although leaders' clocks differ.
   */
  get nowMs(): number {
    return this.core.now()
  }

  /**
   * The revision of the last change. It is 0 until revisions are enabled. The
   * first update that needs revisions enables them.
   */
  get revision(): Revision {
    return this.storedKeys.revision
  }

  /**
   * The number of keys in memory, including expired keys that later updates
   * will remove.
   */
  get size(): number {
    return this.storedKeys.size
  }

  /** The number of keys in memory that have an expiration time. */
  get expiring(): number {
    return this.storedKeys.expiring
  }

  /** Whether any key holds a typed value instead of plain bytes. */
  get hasOthers(): boolean {
    return this.storedKeys.hasOthers
  }

  /** The earliest expiration time of any key in memory. */
  get nextExpiryMs(): number | undefined {
    return this.storedKeys.nextExpiry?.atMs
  }

  /** Receives all changes once revisions are enabled. */
  set onChanges(onChanges: OnChanges | undefined) {
    this.storedKeys.onChanges = onChanges
  }

  /**
   * Applies an update that the leader timestamped with `atMs`. Keeps no
   * reference to the update's bytes.
   */
  apply(atMs: number, update: Update): Answer {
    this.core.advance(atMs)
    const answer = this.#update(update)
    this.storedKeys.endUpdate()
    return answer
  }

  /**
   * Executes a read-only query. Do not modify the bytes in the result: the
   * store may still use them.
   */
  query(query: Query): StepAnswer {
    return executeQuery(query, this.storedKeys, this.nowMs)
  }

  /**
   * Returns all current entries, in any order. They can be read later, while
   * updates continue, and must be read to the end.
   */
  capture(): Iterable<StoreEntry> {
    return this.storedKeys.capture()
  }

  /**
   * Returns the whole state except `nowMs` and `revision`, in byte order of the
   * keys. Equal stores have equal entries.
   */
  entries(): readonly StoreEntry[] {
    return allEntries(this.storedKeys, this.nowMs)
  }

  /**
   * Loads some of another store's entries. `nowMs` and `revision` are that
   * store's time and revision. This store must not contain data of its own.
   */
  add(nowMs: number, revision: Revision, entries: readonly StoreEntry[]): void {
    this.core.restoreTime(nowMs)
    this.storedKeys.restore(revision, entries, nowMs)
  }

  #update(update: Update): Answer {
    switch (update.kind) {
      case 'countRevisions':
        this.storedKeys.countRevisions()
        return { kind: 'done' }
      case 'transaction':
        this.storedKeys.countRevisions()
        return this.#transact(update)
      case 'batch':
        this.storedKeys.countRevisions()
        if (this.#comparesTyped(update.guards)) return refused('wrong type')
        if (!this.core.holdAll(update.guards)) return { kind: 'absent' }
        return { kind: 'batch', answers: update.transactions.map((each) => this.#transact(each)) }
      case 'openSession':
        this.storedKeys.countRevisions()
        return this.sessions.open(this.nowMs)
      case 'inSession':
        return this.sessions.perform(this.nowMs, update, () => {
          const answer = this.#update(update.write)
          return this.#checksTypes ? refuseTypedEntries(answer) : answer
        })
      case 'closeSession':
        return this.sessions.close(update.session)
      case 'allow':
        this.commandVersion = Math.max(this.commandVersion, update.version)
        return { kind: 'done' }
      default:
        if (update.kind === 'other' || (update.kind === 'set' && update.condition?.kind === 'unchanged'))
          this.storedKeys.countRevisions()
        return this.dispatchChange(update)
    }
  }

  #transact(transaction: Transaction): TransactionAnswer {
    if (this.#comparesTyped(transaction.guards)) return refuseGuard(transaction, this.revision)
    return this.core.transact(this.#stopAtWrongType(transaction))
  }

  /** Applies a change, unless it exceeds a limit or its key has the wrong type. */
  protected dispatchChange(change: Change): StepAnswer {
    if ('key' in change && change.key.length > KEY_BYTES_MAX) return refused('too long')
    if (this.storedKeys.hasOthers && this.#lacksBytes(change)) return refused('wrong type')
    switch (change.kind) {
      case 'nothing':
        return { kind: 'done' }
      case 'set':
        return change.value.length > VALUE_BYTES_MAX ? refused('too long') : this.core.set(change)
      case 'delete':
        return { kind: 'number', number: change.keys.filter((key) => this.core.delete(toBinaryString(key))).length }
      case 'increment':
        return this.core.increment(change)
      case 'append':
        return this.#append(change)
      case 'replace':
        return change.value.length > VALUE_BYTES_MAX ? refused('too long') : this.core.replace(change)
      case 'expire':
        return this.#expire(change)
      case 'addDecimal': {
        const sum = sumOf(this.query({ kind: 'get', key: change.key }), change.by)
        if (sum.kind === 'value') this.core.replace({ kind: 'replace', key: change.key, value: sum.value })
        return sum
      }
      case 'other': {
        const key = toBinaryString(change.key)
        return this.storedKeys.changeOther(key, this.core.take(key), change, this.nowMs, !this.#followsVersion7)
      }
    }
  }

  /** Whether the change needs plain bytes, but its key holds a typed value. */
  #lacksBytes(change: Change): boolean {
    if (change.kind === 'set')
      return change.condition?.kind === 'equal' && this.#checksTypes && this.#isTyped(change.key)
    if (change.kind !== 'increment' && change.kind !== 'append' && change.kind !== 'addDecimal') return false
    return this.#isTyped(change.key)
  }

  /**
   * Whether a guard compares a typed value with plain bytes, and all other
   * guards hold. If one of those fails, such as the guard on a user's
   * permissions, the result must not reveal the key's type.
   */
  #comparesTyped(guards: readonly Guard[]): boolean {
    if (!this.#checksTypes || !this.storedKeys.hasOthers) return false
    const others = guards.filter((guard) => !isValueGuard(guard) || !this.#isTyped(guard.key))
    return others.length < guards.length && this.core.holdAll(others)
  }

  #isTyped(bytes: Uint8Array): boolean {
    const key = toBinaryString(bytes)
    return this.storedKeys.isOther(key) && this.core.take(key) !== undefined
  }

  /**
   * Whether the rules of `store/wrong-type` apply. Entries of earlier command
   * versions must replay without them.
   */
  get #checksTypes(): boolean {
    return this.commandVersion >= TYPE_CHECK_VERSION
  }

  /**
   * Drops the remaining steps if the first step is a `get` of a typed value.
   * This stops commands such as `GETDEL` from modifying a stream.
   */
  #stopAtWrongType(transaction: Transaction): Transaction {
    const [first] = transaction.steps
    if (!this.storedKeys.hasOthers || first?.kind !== 'get') return transaction
    if (this.query(first).kind !== 'refused') return transaction
    return this.#followsVersion7 ? { guards: [], steps: [first], otherwise: [] } : { ...transaction, steps: [first] }
  }

  /**
   * Whether the store must behave as in command version 7, which introduced
   * typed values. In that version, `#stopAtWrongType` also dropped the guards,
   * and a value type could not delete its key. Entries of that version must
   * replay with the same results.
   */
  get #followsVersion7(): boolean {
    return this.commandVersion === 7
  }

  #append({ key: bytes, value: tail }: ChangeOf<'append'>): StepAnswer {
    const key = toBinaryString(bytes)
    const kept = this.core.take(key)
    const head = kept?.value ?? ''
    const length = head.length + tail.length
    if (length > VALUE_BYTES_MAX) return refused('too long')
    this.core.write(key, kept, appended(head, tail), kept?.expiry?.atMs)
    return { kind: 'number', number: length }
  }

  #expire({ key: bytes, lifetime, only }: ChangeOf<'expire'>): StepAnswer {
    const key = toBinaryString(bytes)
    const kept = this.core.take(key)
    const untilMs = untilMsOf(lifetime, this.nowMs)
    const isAllowed = kept !== undefined && only.every((condition) => allows(condition, kept.expiry?.atMs, untilMs))
    if (!isAllowed) return { kind: 'number', number: 0 }
    this.core.write(key, kept, kept.value, untilMs)
    return { kind: 'number', number: 1 }
  }
}
