/** Maelstrom's four services, which nodes can use as building blocks. They never crash. */
import { canonicalJson, formatValue } from '#challenges/harness/workload'
import { ErrorCode, type Fields, type Node, type NodeProgram, RpcError } from '#challenges/node'

/** What a request does to a key: the reply's fields, and the value to store, if any. */
interface Effect {
  readonly reply: Fields
  readonly stored?: unknown
}

const KEY_VALUE_TYPES = ['read', 'write', 'cas'] as const
/** How many updates `seq-kv` may be behind. */
const STALE_UPDATES_MAX = 32
const LWW_REPLICAS = 5
const LWW_GOSSIP_MS = 100
const LWW_SKEW_MS_MAX = 20

/** The services, by ID. */
export const SERVICES: Readonly<Record<string, NodeProgram>> = {
  'lin-kv': linearizableStore,
  'seq-kv': sequentialStore,
  'lww-kv': lastWriteWinsStore,
  'lin-tso': (node) => {
    let next = 0
    node.on('ts', () => ({ ts: next++ }))
  },
}

/** Applies a request to a key's `current` value, which is undefined if the key is missing. Throws an `RpcError`. */
function effectOf(request: Fields, current: unknown): Effect {
  const { type, key, from, to, value } = request
  const missing = (type === 'write' ? ['key', 'value'] : type === 'cas' ? ['key', 'to'] : ['key']).find(
    (field) => request[field] === undefined,
  )
  if (missing !== undefined) throw new RpcError(ErrorCode.malformedRequest, `${type} needs the field "${missing}"`)
  if (type === 'write') return { reply: {}, stored: value }
  if (current === undefined) {
    if (type === 'cas' && request.create_if_not_exists === true) return { reply: {}, stored: to }
    throw new RpcError(ErrorCode.keyDoesNotExist, `key ${formatValue(key)} does not exist`)
  }
  if (type === 'read') return { reply: { value: current } }
  if (canonicalJson(current) === canonicalJson(from)) return { reply: {}, stored: to }
  throw new RpcError(ErrorCode.preconditionFailed, `expected ${formatValue(from)}, but found ${formatValue(current)}`)
}

function serveKeys(node: Node, serve: (key: string, request: Fields, from: string) => Fields): void {
  for (const type of KEY_VALUE_TYPES) node.on(type, (request, from) => serve(canonicalJson(request.key), request, from))
}

/** Returns an `inspect` that shows each version only once, so that a replay doesn't copy the whole store for a read. */
function whenChanged(version: () => number, state: () => unknown): () => unknown {
  let shown: number | undefined
  return () => {
    if (shown === version()) return undefined
    shown = version()
    return state()
  }
}

/** The `lin-kv` service. `onWrite` lets a checker follow its changes. */
export function linearizableStore(node: Node, onWrite?: (key: unknown, value: unknown) => void): void {
  const values = new Map<string, unknown>()
  let writes = 0
  node.inspect = whenChanged(
    () => writes,
    () => values,
  )
  serveKeys(node, (key, request) => {
    const { reply, stored } = effectOf(request, values.get(key))
    if (stored === undefined) return reply
    values.set(key, stored)
    writes += 1
    onWrite?.(request.key, stored)
    return reply
  })
}

/**
 * A request may run against any recent state that isn't older than the last one that its sender saw, provided that it
 * leaves that state unchanged. Otherwise it runs against the latest state.
 */
function sequentialStore(node: Node): void {
  const versions = new Map<string, { readonly index: number; readonly value: unknown }[]>()
  const seen = new Map<string, number>()
  let latest = 0
  const valueAt = (key: string, at: number): unknown => versions.get(key)?.findLast(({ index }) => index <= at)?.value
  node.inspect = whenChanged(
    () => latest,
    () => new Map([...versions].map(([key, all]) => [key, all.at(-1)?.value])),
  )
  serveKeys(node, (key, request, from) => {
    const at = node.random.integer(Math.max(seen.get(from) ?? 0, latest - STALE_UPDATES_MAX), latest + 1)
    seen.set(from, at)
    const past = valueAt(key, at)
    const stale = effectOf(request, past)
    if (stale.stored === undefined || (past !== undefined && canonicalJson(stale.stored) === canonicalJson(past)))
      return stale.reply
    seen.set(from, latest)
    const { reply, stored } = effectOf(request, valueAt(key, latest))
    latest += 1
    seen.set(from, latest)
    versions.set(key, [...(versions.get(key) ?? []).slice(-STALE_UPDATES_MAX), { index: latest, value: stored }])
    return reply
  })
}

/** Each request goes to a random replica. Replicas exchange their values, and the higher timestamp wins. */
function lastWriteWinsStore(node: Node): void {
  type Replica = Map<string, { readonly timestampMs: number; readonly value: unknown }>
  const replicas = Array.from({ length: LWW_REPLICAS }, (): Replica => new Map())
  const anyReplica = (): Replica => replicas[node.random.integer(0, LWW_REPLICAS)] ?? new Map()
  serveKeys(node, (key, request) => {
    const replica = anyReplica()
    const { reply, stored } = effectOf(request, replica.get(key)?.value)
    const timestampMs = node.clock.now() + node.random.uniform() * LWW_SKEW_MS_MAX
    if (stored !== undefined) replica.set(key, { timestampMs, value: stored })
    return reply
  })
  node.every(LWW_GOSSIP_MS, () => {
    for (const replica of replicas) {
      for (const [key, version] of anyReplica()) {
        if (version.timestampMs > (replica.get(key)?.timestampMs ?? -1)) replica.set(key, version)
      }
    }
  })
}
