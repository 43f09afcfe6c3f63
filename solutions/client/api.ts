/**
 * The public types of the client package. This file imports nothing, so an application needs no other type
 * declarations.
 */

/** A key or a value. A string is encoded as UTF-8. */
export type Data = string | Uint8Array

/** A key with its value. */
export interface Entry {
  /** The key, decoded as UTF-8. `keyBytes` has the exact bytes. */
  readonly key: string
  readonly keyBytes: Uint8Array
  /** The value, decoded as UTF-8. `bytes` has the exact bytes. */
  readonly value: string
  readonly bytes: Uint8Array
  /** The revision of the key's last change. */
  readonly revision: number
  /**
   * `'hash'` or `'stream'` if the key holds one, and absent for a string. The value is then only a summary: the number
   * of the hash's fields, or the stream's last ID.
   */
  readonly type?: string
}

/** The headers of an HTTP request: a record, as in `node:http`, or the `Headers` of `fetch`. */
export type IncomingHeaders =
  Readonly<Record<string, string | readonly string[] | undefined>> | { get(name: string): string | null }

/** The options that every call accepts. */
export interface CallOptions {
  /** Ends the call, which then rejects with the code `ABORTED`. A write may still take effect. */
  readonly signal?: AbortSignal | undefined
  /** The headers of the request being served. The client forwards only `traceparent`, `tracestate` and `baggage`. */
  readonly headers?: IncomingHeaders | undefined
}

/** The options of `get` and `getMany`. */
export interface GetOptions extends CallOptions {
  /**
   * The maximum age of the value that the read may return. Accepting a stale value lets any node respond. The age is
   * rounded down to whole seconds.
   */
  readonly maxAgeMs?: number | undefined
}

/** The options of `delete`. */
export interface DeleteOptions extends CallOptions {
  /**
   * Writes only if the key's last change has this revision. 0 means that the key must not exist. The value `undefined` is
   * rejected, so write `entry?.revision ?? 0`.
   */
  readonly ifRevision?: number
}

/** The options of `set`. */
export interface SetOptions extends DeleteOptions {
  /** The key's time to live. Without it, the key never expires. */
  readonly ttlMs?: number | undefined
  /** Lets the write use the limited headroom of a full store. It is meant for writes that lead to a deletion. */
  readonly useHeadroom?: boolean | undefined
}

/** The options of `scan`. */
export interface ScanOptions extends CallOptions {
  /** The key at which the scan starts. */
  readonly from?: Data | undefined
}

/** The options of `list`. */
export interface ListOptions extends CallOptions {
  /** The maximum number of entries (default: all). */
  readonly limit?: number | undefined
  /** The key at which the listing starts. To get the next page, pass the `next` field of the previous result. */
  readonly from?: Data | undefined
}

/** The result of `list`. */
export interface Listing {
  /** The entries, in byte order of their keys. */
  readonly entries: readonly Entry[]
  /** A watch that starts after this revision misses no change. The revision is 0 if the listing spans shards. */
  readonly revision: number
  /** The first key that `limit` excluded, if there is one. */
  readonly next: Uint8Array | undefined
}

/** A condition of a transaction. The revision of a missing key is 0. */
export type Guard =
  | { readonly key: Data; readonly revision: number }
  | { readonly key: Data; readonly exists: boolean }
  | { readonly key: Data; readonly value: Data }

/** One operation of a transaction. */
export type Step =
  | { readonly kind: 'get'; readonly key: Data }
  | { readonly kind: 'set'; readonly key: Data; readonly value: Data; readonly ttlMs?: number | undefined }
  | { readonly kind: 'delete'; readonly key: Data }
  | { readonly kind: 'increment'; readonly key: Data; readonly by?: number | bigint | undefined }
  | { readonly kind: 'append'; readonly key: Data; readonly value: Data }
  | { readonly kind: 'expire'; readonly key: Data; readonly atMs: number }

/** A transaction runs `steps` atomically if every guard holds. If a guard fails, it runs `otherwise` instead. */
export interface Transaction {
  readonly guards?: readonly Guard[]
  readonly steps: readonly Step[]
  readonly otherwise?: readonly Step[] | undefined
}

/** The result of one step. */
export interface StepResult {
  /** For `get`: the entry, if the key exists. */
  readonly entry?: Entry
  /** For `increment`: the new value. For `append`: the new length. For `delete` and `expire`: 1 if the key existed. */
  readonly number?: bigint
  /** Why this step failed, such as `not an integer` or `wrong type`. The other steps still took effect. */
  readonly error?: string
}

/** The result of `transaction`. */
export interface TransactionResult {
  /** Whether every guard held. */
  readonly succeeded: boolean
  /** The revision after the transaction. Any keys that the transaction changed have this revision. */
  readonly revision: number
  /** One result for each of `steps` or, if a guard failed, for each of `otherwise`. */
  readonly results: readonly StepResult[]
}

/** The options of `watch`. */
export interface WatchOptions {
  /** The watch delivers the changes after this revision. By default, it delivers those made after it has connected. */
  readonly after?: number | undefined
  /** Ends the watch. */
  readonly signal?: AbortSignal | undefined
  /** How long to retry while no node accepts the watch (default: 30,000). `Infinity` retries forever. */
  readonly retryMs?: number | undefined
}

/** The changes of one revision, which took effect atomically. */
export interface WatchEvent {
  readonly revision: number
  readonly changes: readonly KeyChange[]
}

/** A change to one key. */
export interface KeyChange {
  readonly key: string
  readonly keyBytes: Uint8Array
  /** The new value, or `undefined` if the key was deleted or has expired. */
  readonly value: string | undefined
  readonly bytes: Uint8Array | undefined
  /** As in `Entry`: the type, if the key now holds a hash or a stream. */
  readonly type?: string
}

/**
 * A connection to a cluster. Its methods can be called concurrently. A call that fails rejects with a `QuorumError`.
 */
export interface Client {
  /** Returns a key's entry, or `undefined` if the key doesn't exist. */
  get(key: Data, options?: GetOptions): Promise<Entry | undefined>
  /** Returns what `get` returns for each key, in the same order. The reads are concurrent, and not a snapshot. */
  getMany(keys: readonly Data[], options?: GetOptions): Promise<(Entry | undefined)[]>
  /** Sets a key. Returns its new revision, or `undefined` if `ifRevision` doesn't match. */
  set(key: Data, value: Data, options?: SetOptions): Promise<number | undefined>
  /** Deletes a key. Returns `false` if the key doesn't exist, or if `ifRevision` doesn't match. */
  delete(key: Data, options?: DeleteOptions): Promise<boolean>
  /** Adds to an integer, and returns the sum. A missing key counts as 0. */
  increment(key: Data, by?: number | bigint, options?: CallOptions): Promise<bigint>
  /** Returns the keys that start with `prefix`. The client reads them in pages, so a long listing is not a snapshot. */
  list(prefix: Data, options?: ListOptions): Promise<Listing>
  /** Yields the entries that `list` returns, but holds only one page in memory. */
  scan(prefix: Data, options?: ScanOptions): AsyncGenerator<Entry, void>
  /** Runs a transaction. In a cluster with shards, all of its keys must have the same hash tag. */
  transaction(transaction: Transaction, options?: CallOptions): Promise<TransactionResult>
  /** Watches the keys that start with `prefix`. Yields each change exactly once and in order, even if nodes fail. */
  watch(prefix: Data, options?: WatchOptions): AsyncGenerator<WatchEvent, void>
  /**
   * Runs several calls that `close` must not interrupt. `close` aborts `closing` and waits for `work`, whose `client`
   * stays usable until then. `work` must therefore not await `close`.
   */
  keepOpen<T>(work: (client: Client, closing: AbortSignal) => Promise<T>): Promise<T>
  /** Ends all watches, waits for the calls in flight, and closes the session and the connections. */
  close(): Promise<void>
}

/** What transactions, locks and sagas need from a client. Use it as the type of your own wrapper or mock. */
export interface BasicClient
  extends Omit<Client, 'getMany' | 'scan' | 'keepOpen'>,
    Partial<Pick<Client, 'getMany' | 'scan' | 'keepOpen'>> {}

/** Certificates and keys in PEM format. These are the contents of the files, not their paths. */
export interface TlsOptions {
  /** The CA that issued the nodes' certificates. */
  readonly ca: Data
  /** The client's certificate, for nodes that require one. */
  readonly cert?: Data | undefined
  /** The private key of `cert`. */
  readonly key?: Data | undefined
}

/** The options of `connect`. */
export interface ConnectOptions {
  /** The nodes' HTTP addresses, such as `10.0.0.1:8380`. List all nodes: the client uses no others. */
  readonly nodes?: readonly string[] | undefined
  /**
   * The path of a credentials folder, like the one that you pass to `kv --as`. The folder provides the defaults for
   * `nodes`, `token` and `tls`.
   */
  readonly credentials?: string | undefined
  /** The user's token, for a cluster that requires authentication. `undefined` means no token, not the folder's. */
  readonly token?: string | undefined
  /** Enables TLS. */
  readonly tls?: TlsOptions | undefined
  /** The timeout for one call, including all retries (default: 10,000). */
  readonly timeoutMs?: number | undefined
  /** Ends the attempt to connect. It has no effect on a client that has connected. */
  readonly signal?: AbortSignal | undefined
}
