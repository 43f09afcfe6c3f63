/** Implements the gateway's `Etcd` interface over gRPC, for the keys of one cluster. */
import { createHash } from 'node:crypto'
import type { Revision, StoreEntry } from '#key-value-service/operation'
import { toBinaryString } from '#key-value-service/store/binary-string'
import { errorMessage } from '#message-passing/error-message'
import type { EtcdClient } from '#production/etcd/client.node'
import type { Etcd, Page, Range, Read, ReadRequest, Transaction } from '#production/etcd/etcd'
import { EtcdFailure } from '#production/etcd/failure'
import { isOwnLease, Leases } from '#production/etcd/leases'
import type { KeyValue, Operation, RangeRequest, TxnRequest } from '#production/etcd/messages'
import { grantLease, range, readTxn, status, writeTxn } from '#production/etcd/methods.node'
import type { Committed } from '#production/etcd/read-set'
import type { RevisionOffset } from '#production/etcd/revision-offset'
import { decodeEntry, storedValue } from '#production/etcd/value-codec'
import { includesLeaseInKeysOnly } from '#production/etcd/versions'

/** The most ranges in one request: etcd's `--max-txn-ops`. */
const RANGES_MAX = 128
/** The maximum total size of the keys in one read request. It is safely below etcd's `--max-request-bytes`. */
const REQUEST_BYTES_MAX = 1_000_000

/**
 * Values that are needed only for their expiry times are read in batches. This is the number of keys in the first
 * batch. Later batches are sized so that each response has about `BATCH_BYTES` bytes.
 */
const FIRST_BATCH_KEYS = 8
const BATCH_BYTES = 8 * 1_024 * 1_024

/**
 * If a key's lease ends this close to now, the key's exact expiry time is read from its value. The lease gives that
 * time only to the second, which is too coarse here: callers compare it with a time that they took before or after the
 * read.
 */
const NEAR_EXPIRY_MS = 3_000

/** Keys as etcd returned them, at one of etcd's own revisions. */
interface RawRead {
  readonly revision: Revision
  readonly kvs: readonly KeyValue[]
  /** The etcd members that responded. */
  readonly members: ReadonlySet<bigint | undefined>
}

const NONE = new Uint8Array(0)
const WITHOUT_LEASE = 0n

export class EtcdGrpcStore implements Etcd {
  readonly #client: EtcdClient
  readonly #prefix: Uint8Array
  readonly #leases: Leases
  readonly #nowMs: () => number
  readonly #numbering: RevisionOffset

  /** `prefix` is prepended to every key in etcd. */
  constructor(client: EtcdClient, prefix: Uint8Array, numbering: RevisionOffset, nowMs: () => number) {
    this.#client = client
    this.#prefix = prefix
    this.#numbering = numbering
    this.#nowMs = nowMs
    const offset = createHash('sha256').update(prefix).digest().readBigUInt64BE()
    this.#leases = new Leases(offset, async (lease) => void (await client.call(grantLease, lease)))
  }

  /**
   * Reads keys and ranges at one revision. If the caller wants only the revision, this method reads a key that never
   * exists. An empty transaction could return a stale revision, because an etcd server serves it from its local state
   * without consulting the other members (see `IsTxnSerializable` in etcd).
   */
  async read({ keys, ranges = [] }: ReadRequest, at: Revision = 0): Promise<Read> {
    const wanted = [...keys.map((key) => this.#request({ from: key })), ...ranges.map((page) => this.#request(page))]
    const requests = wanted.length > 0 ? wanted : [this.#request({ from: NONE })]
    const read = await this.#readAll(requests, this.#numbering.toEtcdRevision(at))
    const isKeysOnly = ranges.some((page) => page.isKeysOnly)
    const entries = isKeysOnly ? await this.#withExpiryTimes(read) : read.kvs.map((kv) => this.#decodeEntry(kv))
    return { revision: this.#numbering.toClientRevision(read.revision), entries }
  }

  async count(counted: Range): Promise<number> {
    const { count } = await this.#client.call(range, { ...this.#request(counted), countOnly: true })
    return count
  }

  async commit(transaction: Transaction): Promise<Committed> {
    const expiryTimesMs = transaction.puts.flatMap(({ expiresAtMs }) =>
      expiresAtMs === undefined ? [] : [expiresAtMs],
    )
    for (let isLast = false; ; isLast = true) {
      try {
        await this.#leases.begin(expiryTimesMs, this.#nowMs())
      } catch (error) {
        return { kind: 'not done', reason: errorMessage(error) }
      }
      try {
        const { succeeded, header } = await this.#client.call(writeTxn, this.#asTxn(transaction))
        if (!succeeded) return { kind: 'conflict' }
        return { kind: 'done', revision: this.#numbering.toClientRevision(header?.revision ?? 0) }
      } catch (error) {
        const isLeaseMissing = error instanceof EtcdFailure && error.isMissingLease
        if (isLeaseMissing) this.#leases.forget()
        if (isLeaseMissing && !isLast) continue
        const mayHaveHappened = !(error instanceof EtcdFailure) || error.mayHaveHappened
        return { kind: mayHaveHappened ? 'perhaps done' : 'not done', reason: errorMessage(error) }
      }
    }
  }

  /**
   * Reads all the ranges at revision `at` (0 for the latest). Splits the read into several requests if etcd's limits
   * require that.
   */
  async #readAll(wanted: readonly RangeRequest[], at: Revision): Promise<RawRead> {
    const kvs: KeyValue[] = []
    const members = new Set<bigint | undefined>()
    let revision = at
    for (const batch of batchesOf(wanted)) {
      const success = batch.map((request): Operation => ({ kind: 'range', ...request, revision }))
      const { header, responses } = await this.#client.call(readTxn, { compare: [], success })
      if (revision === 0) revision = header?.revision ?? 0
      members.add(header?.memberId)
      for (const response of responses) if (response.kind === 'range') kvs.push(...response.kvs)
    }
    return { revision, kvs, members }
  }

  /**
   * Adds expiry times to the result of a keys-only read. A key's expiry time is normally derived from its lease. The
   * time is read from the key's value instead if the response might omit leases, or if the lease's end is close to the
   * current time.
   */
  async #withExpiryTimes(read: RawRead): Promise<readonly StoreEntry[]> {
    const listed = read.kvs.filter(({ value }) => value.length === 0)
    const hasLeases = listed.length === 0 || (await this.#includesLeases(read))
    const nowMs = this.#nowMs()
    const endMsOf = ({ lease }: KeyValue) => (isOwnLease(lease) ? this.#leases.endMsOf(lease) : undefined)
    const unsure = listed.filter((kv) => !hasLeases || Math.abs((endMsOf(kv) ?? Infinity) - nowMs) <= NEAR_EXPIRY_MS)
    const exact = await this.#readExpiryTimes(unsure, read.revision)
    return read.kvs.map((kv) => {
      const entry = this.#decodeEntry(kv)
      const expiresAtMs = entry.expiresAtMs ?? exact.get(toBinaryString(kv.key)) ?? endMsOf(kv)
      return expiresAtMs === undefined ? entry : { ...entry, expiresAtMs }
    })
  }

  /**
   * Whether the etcd member that served this read is known to include leases in keys-only responses. The answer depends
   * on the member, because members can run different releases during an upgrade.
   */
  async #includesLeases({ members }: RawRead): Promise<boolean> {
    const server = await this.#client.call(status, {}).catch(() => undefined) // some releases allow this for root only
    if (server === undefined || !includesLeaseInKeysOnly(server.version)) return false
    return members.size === 1 && members.has(server.header?.memberId)
  }

  /** The exact expiry times of these keys, by key. Values are discarded batch by batch. */
  async #readExpiryTimes(kvs: readonly KeyValue[], revision: Revision): Promise<Map<string, number | undefined>> {
    const times = new Map<string, number | undefined>()
    for (let from = 0, count = FIRST_BATCH_KEYS; from < kvs.length;) {
      const keys = kvs.slice(from, from + count).map(({ key }) => key.subarray(this.#prefix.length))
      const requests = keys.map((key) => this.#request({ from: key }))
      const read = await this.#readAll(requests, revision)
      for (const kv of read.kvs) times.set(toBinaryString(kv.key), this.#decodeEntry(kv).expiresAtMs)
      const longest = Math.max(1, ...read.kvs.map(({ value }) => value.length))
      from += count
      count = Math.min(RANGES_MAX, Math.ceil(BATCH_BYTES / longest))
    }
    return times
  }

  #decodeEntry(kv: KeyValue): StoreEntry {
    return decodeEntry(kv, this.#prefix.length, this.#numbering)
  }

  #request({ from, end, limit = 0, isKeysOnly = false }: Partial<Page> & Pick<Page, 'from'>): RangeRequest {
    const rangeEnd = end === undefined ? NONE : this.#prefixed(end)
    return { key: this.#prefixed(from), rangeEnd, limit, revision: 0, keysOnly: isKeysOnly, countOnly: false }
  }

  #asTxn({ compare, ranges, puts, deletes }: Transaction): TxnRequest {
    const numbering = this.#numbering
    return {
      compare: [
        ...compare.map(({ key, revision }) => ({
          ...({ result: 'equal', target: 'mod' } as const),
          ...{ key: this.#prefixed(key), rangeEnd: NONE, modRevision: numbering.toEtcdRevision(revision) },
        })),
        ...ranges.map(({ from, end, since }) => ({
          ...({ result: 'less', target: 'mod' } as const),
          ...{
            key: this.#prefixed(from),
            rangeEnd: this.#prefixed(end),
            modRevision: numbering.toEtcdRevision(since) + 1,
          },
        })),
      ],
      success: [
        ...puts.map(
          (put): Operation => ({
            kind: 'put',
            key: this.#prefixed(put.key),
            value: storedValue(put),
            lease: put.expiresAtMs === undefined ? WITHOUT_LEASE : this.#leases.idFor(put.expiresAtMs),
          }),
        ),
        ...deletes.map((key): Operation => ({ kind: 'delete', key: this.#prefixed(key), rangeEnd: NONE })),
      ],
    }
  }

  #prefixed(key: Uint8Array): Uint8Array {
    const prefixed = new Uint8Array(this.#prefix.length + key.length)
    prefixed.set(this.#prefix)
    prefixed.set(key, this.#prefix.length)
    return prefixed
  }
}

/** Splits the ranges into batches that are each small enough for one etcd request. */
function* batchesOf(ranges: readonly RangeRequest[]): Generator<readonly RangeRequest[], void> {
  let batch: RangeRequest[] = []
  let bytes = 0
  for (const request of ranges) {
    const size = request.key.length + request.rangeEnd.length
    if (batch.length === RANGES_MAX || (batch.length > 0 && bytes + size > REQUEST_BYTES_MAX)) {
      yield batch
      batch = []
      bytes = 0
    }
    batch.push(request)
    bytes += size
  }
  yield batch
}
