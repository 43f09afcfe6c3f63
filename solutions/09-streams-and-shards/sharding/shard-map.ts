/**
 * The shard map: the current and desired placement of each shard. It is stored as one key in the cluster-wide Raft
 * group, which every node replicates, so all nodes see each change. Writes use compare-and-swap on the key's revision.
 */
import type { Revision, StoreEntry } from '#key-value-service/operation'
import type { Service } from '#key-value-service/service'
import type { ServerId } from '#raft/core/messages'
import { explain } from '#serialization/codec/decoded'
import { json } from '#serialization/json/json'
import { type Infer, list, string, struct } from '#serialization/schema'
import type { NodeId } from '#streams-and-shards/move'
import { balanceLeaders } from '#streams-and-shards/sharding/leader-balance'
import { spread } from '#streams-and-shards/spread'

const ShardPlacement = struct({
  /** The nodes that should hold the shard. The first is the preferred leader. */
  wanted: list(string),
  /** The voting replicas. */
  replicas: list(string),
  /** The voting replicas that redirect their clients and are about to be removed. */
  leaving: list(string),
})
/** The placement of one shard. */
export type ShardPlace = Infer<typeof ShardPlacement>

const Placements = struct({
  shards: list(ShardPlacement),
  /** Nodes that are being removed from the cluster and get no more shards. */
  leavingNodes: list(string),
})
/** The contents of the shard map. */
export type Places = Infer<typeof Placements>

const codec = json(Placements)
const KEY = new TextEncoder().encode('shards')

/** Returns a replica ID: `a.1` is the shard's first replica on node a. IDs are never reused. */
export function replicaOn(node: NodeId, count = 1): ServerId {
  return `${node}.${count}`
}

/** Returns the node that holds a replica. */
export function nodeOf(replica: ServerId): NodeId {
  return replica.slice(0, replica.lastIndexOf('.'))
}

/** Returns the initial map for a cluster of these nodes, with each shard on `copies` of them. */
export function initialPlacement(shardCount: number, founders: readonly NodeId[], copies: number): Places {
  const placement = balanceLeaders(spread(shardCount, founders, copies))
  const shards = placement.map((wanted) => ({ wanted, replicas: wanted.map((node) => replicaOn(node)), leaving: [] }))
  return { shards, leavingNodes: [] }
}

export class ShardMap {
  places: Places = { shards: [], leavingNodes: [] }
  readonly #store: () => Pick<Service, 'read' | 'update'>
  readonly #onChange: () => void
  /** The revision of the map's key, or 0 until the map has been read. */
  #revision: Revision = 0

  constructor(store: () => Pick<Service, 'read' | 'update'>, onChange: () => void) {
    this.#store = store
    this.#onChange = onChange
  }

  get isKnown(): boolean {
    return this.#revision > 0
  }

  /**
   * Resolves when the shard map is known. If the cluster has no map yet, writes the map that `first` returns. If
   * another node writes a map sooner, that map is kept.
   */
  async initialize(first: () => Places): Promise<void> {
    while (!this.isKnown) if (await this.refresh(0)) if (!this.isKnown) await this.write(first())
  }

  /** Reads the map, accepting a copy up to `ageMsMax` old. Resolves with whether the read succeeded. */
  refresh(ageMsMax: number): Promise<boolean> {
    return new Promise((resolve) => {
      this.#store().read(
        { kind: 'entry', key: KEY },
        (outcome) => {
          if (outcome.kind === 'entry' && outcome.entry !== undefined) this.#accept(outcome.entry)
          resolve(outcome.kind === 'entry')
        },
        ageMsMax,
      )
    })
  }

  #accept({ value, modified }: Pick<StoreEntry, 'value' | 'modified'>): void {
    if (modified <= this.#revision) return
    const decoded = codec.decode(value)
    if (!decoded.ok) throw new Error(`cannot decode the shard map: ${explain(decoded.error)}`)
    this.#revision = modified
    this.places = decoded.value
    this.#onChange()
  }

  /** Replaces the map. Resolves with whether that succeeded; it fails if another writer has changed the map. */
  async write(places: Places): Promise<boolean> {
    return (await this.tryWrite(places)) === 'done'
  }

  /** Like `write`, but also tells a write that had no effect from one that was not confirmed. */
  tryWrite(places: Places): Promise<'done' | 'not done' | 'perhaps done'> {
    const set = { kind: 'set', key: KEY, value: codec.encode(places), expiresAfterMs: undefined } as const
    const condition = { kind: 'unchanged', revision: this.#revision } as const
    return new Promise((resolve) => {
      this.#store().update({ ...set, condition }, async ({ kind }) => {
        if (kind === 'done') resolve((await this.refresh(0)) ? 'done' : 'perhaps done')
        else resolve(kind === 'perhaps done' ? kind : 'not done')
      })
    })
  }

  /** Like `write`, but changes only one shard. */
  writeShard(shard: number, change: Partial<ShardPlace>): Promise<boolean> {
    const shards = this.places.shards.map((place, at) => (at === shard ? { ...place, ...change } : place))
    return this.write({ ...this.places, shards })
  }
}
