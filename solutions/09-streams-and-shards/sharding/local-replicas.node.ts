/**
 * The shard replicas in one process. Each replica has its own subdirectory of the node's directory, with its own log,
 * store and sessions. Two nodes have a single connection between them, which all shards share.
 */
import { readdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { planMemory } from '#key-value-service/config/max-memory.node'
import { AdmissionController } from '#key-value-service/limits/admission-control'
import type { BackendContext, NodeContext } from '#key-value-service/node/extension'
import { type OpenReplica, openReplica } from '#key-value-service/node/open-replica.node'
import type { NodeLiveness } from '#key-value-service/peers/node-liveness'
import {
  type DataDirectory,
  isInitialized,
  isRemoved,
  openDataDirectory,
  readIdentity,
} from '#key-value-service/process/data-directory.node'
import { DirectoryRefused } from '#key-value-service/process/data-directory-errors'
import { errorMessage } from '#message-passing/error-message'
import type { ServerId } from '#raft/core/messages'
import { NodeFolders } from '#raft/disk/folders.node'
import { keepLatest } from '#raft/disk/generation-folder'
import {
  addressOfReplica,
  type LocalShard,
  type LocalShards,
  type ShardReplica,
} from '#streams-and-shards/sharding/local-shards'
import { describeReplica, describeShardEvent, withNodeNames } from '#streams-and-shards/sharding/replica-names'
import { nodeOf } from '#streams-and-shards/sharding/shard-map'

/** The subdirectory of the node's directory that contains one directory per shard. */
const FOLDER = 'shards'

/** A replica's request budget. Each request also counts against the budget of the whole process. */
class ChildBudget extends AdmissionController {
  readonly #parent: AdmissionController

  constructor(parent: AdmissionController) {
    super(Infinity)
    this.#parent = parent
  }

  override acquire(bytes: number): void {
    super.acquire(bytes)
    this.#parent.acquire(bytes)
  }

  override release(bytes: number): void {
    super.release(bytes)
    this.#parent.release(bytes)
  }
}

/** Returns the hooks and value types that higher layers supply to every replica in the process. */
export type ReplicaHooks = () => Pick<BackendContext, 'valueTypes' | 'hooks'>

/** Manages the local replicas. Each shard's directory is named after the shard's number. */
export class LocalReplicas implements LocalShards {
  readonly room = new AdmissionController()
  readonly #node: NodeContext
  readonly #liveness: NodeLiveness
  readonly #forReplica: ReplicaHooks
  readonly #onLog: () => void
  readonly #running = new Map<number, LocalShard & OpenReplica>()
  /** Replicas that are waiting to be added to their groups. */
  readonly #joining = new Map<number, ServerId>()
  /** The shards whose directories this process holds. They share the node's `--max-memory` equally. */
  readonly #held = new Set<number>()
  readonly maxMemoryBytes: number
  readonly #preferredBytes: number

  /** `onLog` is called when a replica reports an event, after which its role or membership may have changed. */
  constructor(node: NodeContext, liveness: NodeLiveness, forReplica: ReplicaHooks, onLog: () => void) {
    this.#node = node
    this.#liveness = liveness
    this.#forReplica = forReplica
    this.#onLog = onLog
    const plan = planMemory(node.options)
    this.maxMemoryBytes = plan.maxMemoryBytes
    this.#preferredBytes = plan.preferredBytes
  }

  /** The running replicas, by shard. */
  get all(): ReadonlyMap<number, LocalShard & OpenReplica> {
    return this.#running
  }

  /** Returns the replicas that have a directory here, by shard. The value is `undefined` for a removed replica. */
  async scanDirectories(): Promise<ReadonlyMap<number, ShardReplica | undefined>> {
    const found = new Map<number, ShardReplica | undefined>()
    for (const shard of await listShards(this.#node.options.directory)) {
      const identity = await readIdentity(this.#pathOf(shard))
      if (await isRemoved(this.#pathOf(shard))) found.set(shard, undefined)
      else if (identity !== undefined) found.set(shard, { shard, id: identity.id, founders: identity.members })
    }
    return found
  }

  /**
   * Returns whether any of the shards has started before. A node creates the directories of all its initial replicas
   * before it starts any of them. So if one shard has started, all of those directories were created.
   */
  async hasAnyStarted(shards: Iterable<number>): Promise<boolean> {
    for (const shard of shards) if (await isInitialized(this.#pathOf(shard))) return true
    return false
  }

  /** Creates or validates a replica's directory, and locks it. */
  async hold({ shard, id, founders }: ShardReplica, mustExist: boolean): Promise<DataDirectory> {
    const path = this.#pathOf(shard)
    if (await isRemoved(path)) await rm(path, { recursive: true, force: true }) // left by a removed replica
    const cluster = `${this.#node.options.cluster}/${shard}`
    const directory = await openDataDirectory(path, { cluster, id, members: founders, mustExist, isNested: true })
    this.#held.add(shard)
    this.#announceShares()
    return directory
  }

  #announceShares(): void {
    for (const { replica } of this.#running.values()) replica.announceCapabilities()
  }

  /**
   * Starts initial replicas, or restarts existing ones. Waits until every replica in `wanted` has its directory before
   * it starts any of them.
   */
  async startAll(wanted: readonly ShardReplica[], mustExist: boolean): Promise<void> {
    const held = await Promise.all(wanted.map(async (each) => [each, await this.hold(each, mustExist)] as const))
    await Promise.all(held.map(([each, directory]) => this.start(each, directory)))
  }

  /** Starts a replica and resolves when it participates in its shard. `voters` are the known current members. */
  async start(
    { shard, id, founders }: ShardReplica,
    directory: DataDirectory,
    voters: readonly ServerId[] = [],
  ): Promise<void> {
    const { clock, others, options, atTurnEnd, log, fail, onSameDisk: sharingDisk } = this.#node
    const { path, storageIdentity } = directory
    const { valueTypes, hooks } = this.#forReplica()
    const { watchShard, unwatchShard, onChanges } = hooks
    const folders = new NodeFolders(path)
    let hasLeft = false // once it is removed, errors from its last writes are irrelevant
    const onFatal = (error: unknown) => hasLeft || fail(error, path)
    const known = new Map([...founders, ...voters, id].map((each) => [each, addressOfReplica(each, shard)]))
    const replicas = () => {
      const { members = [], learners = [], retired = [] } = this.#running.get(shard)?.replica.status ?? {}
      return [...known.keys(), ...members, ...learners, ...retired]
    }
    const opened = await openReplica({
      ...{ id, founders, storageIdentity, clock, atTurnEnd, onFatal },
      cluster: `${options.cluster}/${shard}`,
      members: known,
      transport: others.transport,
      liveness: this.#liveness,
      batchesProposals: true,
      folders: sharingDisk(folders),
      room: new ChildBudget(this.room),
      leases: options.leases,
      logBytesMin: options.logBytesMin,
      maxMemoryBytes: () => Math.floor(this.maxMemoryBytes / Math.max(1, this.#held.size)),
      preferredBytes: () => Math.floor(this.#preferredBytes / Math.max(1, this.#held.size)),
      isWatched: options.http !== undefined,
      types: valueTypes,
      ...(onChanges && { onChanges }),
      ...(watchShard && { onStep: watchShard({ shard, nodeOf }) }),
      describeMember: (member) => describeReplica(shard, member),
      onLog: (message, details) => {
        log(describeShardEvent(shard, message, replicas()), details)
        this.#onLog()
      },
      onIdentityMismatch: (reason) =>
        onFatal(new DirectoryRefused('STRANGER', path, withNodeNames(reason, replicas()))),
      onRemoved: () => {
        if (hasLeft) return
        hasLeft = true
        unwatchShard?.(shard)
        this.#leave(shard, directory)
          .then(() => folders.close())
          .then(() => clear(path))
          .catch((error) => fail(error, path))
      },
    })
    this.#running.set(shard, { ...opened, shard, id, founders })
    await opened.replica.start()
    this.#onLog()
  }

  /** Starts a replica that will join its shard. Resolves with the reason if it cannot be started. */
  async join(wanted: ShardReplica, voters: readonly ServerId[]): Promise<string | undefined> {
    const { shard, id } = wanted
    const present = this.#joining.get(shard) ?? this.#running.get(shard)?.id
    if (present !== undefined) return present === id ? undefined : `${describeReplica(shard, present)} has not left yet`
    this.#joining.set(shard, id)
    const end = () => this.#joining.get(shard) === id && this.#joining.delete(shard)
    try {
      const directory = await this.hold(wanted, false)
      this.start(wanted, directory, voters)
        .catch((error) => this.#node.fail(error, directory.path))
        .finally(end)
      return undefined
    } catch (error) {
      end()
      return errorMessage(error)
    }
  }

  /** Shuts down a replica that its group has removed. Its data is no longer needed. */
  async #leave(shard: number, directory: DataDirectory): Promise<void> {
    const running = this.#running.get(shard)
    this.#running.delete(shard)
    this.#joining.delete(shard)
    this.#held.delete(shard)
    this.#announceShares()
    this.#onLog()
    running?.watches.stop()
    // This node will see no more changes to the shard's keys. Wake the blocked clients, so that they retry and are
    // redirected.
    this.#forReplica().hooks.onChanges?.({ revision: 0, changes: [], isAnew: true })
    await directory.markRemoved()
    await running?.replica.stop()
    this.#node.log(`shard ${shard} has left ${this.#node.options.id}`)
  }

  #pathOf(shard: number): string {
    return join(this.#node.options.directory, FOLDER, String(shard))
  }
}

/** Returns the shards that have a directory under the node's directory. */
async function listShards(directory: string): Promise<readonly number[]> {
  const names = await readdir(join(directory, FOLDER)).catch(() => [])
  return names.filter((each) => /^\d+$/.test(each)).map(Number)
}

/**
 * For each of the node's shards, keeps the log that the shard will load at startup and deletes the shard's other logs.
 * Call this function before opening any shard. If a newer release has written to a shard's directory, rejects with
 * `DirectoryRefused` and leaves that directory unchanged.
 */
export async function keepLatestLogs(directory: string): Promise<void> {
  for (const shard of await listShards(directory)) {
    const path = join(directory, FOLDER, String(shard))
    if ((await readIdentity(path)) !== undefined) await keepLatest(new NodeFolders(path))
  }
}

/**
 * Deletes the logs of a removed replica. The removal marker stays, because without it the replica would appear to have
 * lost its data.
 */
async function clear(path: string): Promise<void> {
  const logs = (await readdir(path)).filter((name) => /^log(-\d+)?$/.test(name))
  await Promise.all(logs.map((name) => rm(join(path, name), { recursive: true, force: true })))
}
