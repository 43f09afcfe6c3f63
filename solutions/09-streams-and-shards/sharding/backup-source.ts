/** What a node does with its own shards for a backup, whichever node coordinates it (see `backup`). */
import type { Revision } from '#key-value-service/operation'
import type { Replica } from '#key-value-service/replica/replica'
import type { Outcome } from '#key-value-service/service'
import { contract, type Handlers, type Remote, serverStream, unary } from '#networking/rpc/contract'
import { Refusal } from '#networking/rpc/status'
import { bool, bytes, string, struct, u53 } from '#serialization/schema'
import type { NodeId } from '#streams-and-shards/move'
import { nodeOf } from '#streams-and-shards/sharding/shard-map'

const shard = struct({ shard: u53 })
const capture = struct({ id: u53 })

/** `BackupSource` as an RPC service. Releases before 0.3.0 have only the first two methods. */
export const BackupService = contract({
  revision: unary(shard, u53),
  state: serverStream(shard, bytes),
  leader: unary(shard, string),
  /** Sends one item, and stays open. The capture is released when the call ends, so it can't outlive its coordinator. */
  pause: serverStream(shard, struct({ id: u53, revision: u53 })),
  resume: unary(capture, bool),
  chunks: serverStream(capture, bytes),
})

/** A snapshot of one shard. */
export interface ShardSnapshot {
  readonly revision: Revision
  chunks(): Iterable<Uint8Array> | AsyncIterable<Uint8Array>
}

/** The snapshot of a shard whose writes are paused. For `resume`, see `PausedState`. */
export interface PausedShard extends ShardSnapshot {
  resume(): Promise<boolean>
}

/** The shards of one node. Every method rejects with an `RpcError` if it fails. */
export interface BackupSource {
  /** Returns the node that leads the shard, once that leader has confirmed a read. */
  leaderOf(shard: number): Promise<NodeId>
  /** Pauses and captures a shard that the node leads. The signal ends the pause and releases the capture. */
  pause(shard: number, signal: AbortSignal): Promise<PausedShard>
  /** Returns a snapshot that includes every earlier write, but that is captured only when its chunks are read. */
  lazySnapshot(shard: number): Promise<ShardSnapshot>
}

/** Returns the source for this node's replicas. */
export function localSource(replicaOf: (shard: number) => Replica | undefined): BackupSource {
  const find = (shard: number) => replicaOf(shard) ?? refuse(shard, 'it has moved')
  const readRevision = async (shard: number) => {
    const query = { kind: 'entry', key: new Uint8Array(0) } as const
    const outcome = await new Promise<Outcome>((resolve) => find(shard).read(query, resolve))
    if (outcome.kind === 'entry') return outcome.revision
    return refuse(shard, 'reason' in outcome ? outcome.reason : outcome.kind)
  }
  return {
    async leaderOf(shard) {
      await readRevision(shard)
      return nodeOf(find(shard).status.leader ?? refuse(shard, 'it has no leader'))
    },
    async pause(shard, signal) {
      const paused = await find(shard).writePause.capture()
      if (typeof paused === 'string') return refuse(shard, paused)
      const release = () => {
        paused.cancel()
        for (const _ of paused.chunks) break // a generator cleans up only if it has started
      }
      if (signal.aborted) release()
      else signal.addEventListener('abort', release)
      function* chunks(all: Iterable<Uint8Array>) {
        yield* all
        if (signal.aborted) refuse(shard, 'its snapshot was released')
      }
      return { revision: paused.revision, resume: paused.resume, chunks: () => chunks(paused.chunks) }
    },
    lazySnapshot: async (shard) => ({
      revision: await readRevision(shard),
      chunks: () => find(shard).capture() ?? refuse(shard, 'too many backups are in progress'),
    }),
  }
}

/** Serves a source to the other nodes. */
export function handlersFor(source: BackupSource): Handlers<typeof BackupService> {
  const captures = new Map<number, PausedShard>()
  let lastId = 0
  const find = (id: number) => {
    const found = captures.get(id)
    if (found === undefined) throw new Refusal('NOT_FOUND', `the snapshot ${id} was released`)
    return found
  }
  return {
    revision: async ({ shard }) => (await source.lazySnapshot(shard)).revision,
    async *state({ shard }) {
      yield* (await source.lazySnapshot(shard)).chunks()
    },
    leader: ({ shard }) => source.leaderOf(shard),
    async *pause({ shard }, { signal }) {
      const ended = new Promise((resolve) => signal.addEventListener('abort', resolve))
      const [id, paused] = [++lastId, await source.pause(shard, signal)]
      captures.set(id, paused)
      try {
        yield { id, revision: paused.revision }
        await ended
      } finally {
        captures.delete(id)
      }
    },
    resume: ({ id }) => find(id).resume(),
    chunks: ({ id }) => find(id).chunks(),
  }
}

/** Returns the source for another node's replicas. It sends chunks only as fast as they are read. */
export function remoteSource(call: Remote<typeof BackupService>): BackupSource {
  const unlimited = { timeoutMs: Infinity }
  return {
    leaderOf: (shard) => call.leader({ shard }),
    async pause(shard, signal) {
      const items = call.pause({ shard }, { ...unlimited, signal })[Symbol.asyncIterator]()
      const first = await items.next()
      if (first.done) return refuse(shard, 'its node sent no snapshot')
      const { id, revision } = first.value
      return { revision, resume: () => call.resume({ id }), chunks: () => call.chunks({ id }, unlimited) }
    },
    lazySnapshot: async (shard) => ({
      revision: await call.revision({ shard }),
      chunks: () => call.state({ shard }, unlimited),
    }),
  }
}

/** Throws the error for a shard that cannot be backed up now. */
export function refuse(shard: number, reason: string): never {
  throw new Refusal('UNAVAILABLE', `cannot back up shard ${shard}: ${reason}`)
}
