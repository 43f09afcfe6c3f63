/**
 * A simulated cluster of the whole service. Each server has a log on a simulated disk, and connections to its peers.
 */

import type { DirectoryId, StorageIdentity } from '#key-value-service/peers/storage-identity'
import { bootstrapOrJoin } from '#key-value-service/replica/bootstrap'
import { isDiskFull } from '#key-value-service/replica/full-disk'
import { Replica, type ReplicaOptions } from '#key-value-service/replica/replica'
import { loadStore } from '#key-value-service/replica/snapshots'
import type { Changes } from '#key-value-service/store/change-feed'
import type { ValueTypes } from '#key-value-service/store/value-type'
import { sleep } from '#message-passing/clock'
import type { Simulation } from '#message-passing/simulation'
import type { Host } from '#message-passing/simulation/host'
import type { Address } from '#networking/transport'
import type { Segment } from '#networking/transport/segment'
import { SimulatedTransport } from '#networking/transport/simulated'
import type { ServerId } from '#raft/core/messages'
import { CompactingStorage } from '#raft/disk/compacting-storage'
import type { Folders } from '#raft/disk/generation-folder'
import { SyncFailed, syncsTaking } from '#raft/simulated/disk'
import { SimulatedFolders } from '#raft/simulated/folders'
import { SimulatedWal } from '#raft/simulated/wal'

const PORT = 7_000
const HTTP_PORT = 8_000
/** The timeout for client requests. */
export const ANSWER_MS = 1_000

type OnDisk = Pick<ReplicaOptions, 'storage' | 'snapshots' | 'store'>
type Open = (host: Host<Segment>) => Promise<OnDisk>

/** The state of a server that survives a crash. */
export interface SimulatedDirectory {
  readonly name: DirectoryId
  readonly open: Open
  directories: StorageIdentity['directories']
}

/** How long it takes to persist the list of the members' directories, in the simulation. */
const WRITE_MS = 1

export class SimulatedService {
  readonly members: readonly ServerId[]
  readonly #simulation: Simulation<Segment>
  readonly #nodes = new Map<ServerId, Replica>()
  /** The data directory that each server opens when it starts. */
  readonly directories = new Map<ServerId, SimulatedDirectory>()
  readonly #newDisk: () => Open
  #directoryCount = 0
  /** Receives the changes of each server's store. */
  onChanges: ((id: ServerId, changes: Changes) => void) | undefined
  /** The value types that the stores support besides plain bytes. */
  types: ValueTypes = {}
  /** Modifies a server's options at each start, for example to simulate an older release. */
  adapt = (options: ReplicaOptions): ReplicaOptions => options
  /** Wraps a server's disk at each start, for example to simulate a full disk. */
  adaptDisk = async (_: ServerId, folders: Folders): Promise<Folders> => folders
  /** Whether a restarting server lost power. If not, only its process died, and the disk kept all writes. */
  hadPowerCut = (_: ServerId): boolean => true
  /** The servers that were notified of their removal. */
  readonly removed: ServerId[] = []
  /** The servers whose data directory was rejected, with the reason. They have stopped, and stop again if restarted. */
  readonly strangers = new Map<ServerId, string>()
  /** The folders on each server's disk, if log compaction is enabled. */
  readonly folders = new Map<ServerId, SimulatedFolders>()
  /** For each server, the HTTP addresses that it knows. At startup it knows only its own. */
  readonly httpMembers = new Map<ServerId, Map<ServerId, Address>>()
  /** How many times a server has started from a snapshot. */
  snapshotsFound = 0

  /** With `logBytesMin`, the log is compacted when it reaches that size. */
  constructor(simulation: Simulation<Segment>, members: readonly ServerId[], logBytesMin?: number) {
    this.#simulation = simulation
    this.members = members
    this.#newDisk = () =>
      logBytesMin === undefined ? this.#onLog(new SimulatedWal()) : this.#withCompaction(logBytesMin)
    for (const id of members) this.join(id)
    const own = [...this.directories]
    for (const [, directory] of own) directory.directories = new Map(own.map(([id, { name }]) => [id, name]))
  }

  /**
   * Starts a server with an empty disk. A server that is not a member waits until the cluster adds it. The server's
   * configuration lists all servers that joined earlier, as a real node's command line would.
   */
  join(id: ServerId): void {
    this.replaceDisk(id)
    const others = [...this.directories.keys()]
    this.#simulation.host(id, async (host) => {
      this.#nodes.delete(host.name)
      const directory = this.directories.get(id)
      if (directory !== undefined)
        await this.#run(host, others, await directory.open(host), identityOf(directory, host))
    })
  }

  /** All running servers. */
  get running(): readonly Replica[] {
    return [...this.#nodes.keys()].flatMap((id) => this.node(id) ?? [])
  }

  /**
   * Gives a stopped server an empty disk. Peers identify a member by its data directory. So if the server was a member
   * and restarts with the same ID but the new disk, its peers reject it.
   */
  replaceDisk(id: ServerId): void {
    this.#directoryCount += 1
    this.directories.set(id, { name: `disk ${this.#directoryCount}`, open: this.#newDisk(), directories: new Map() })
  }

  #onLog(disk: SimulatedWal): Open {
    return async (host) => ({ storage: await disk.open(host.clock, host.random, 1, this.#stop(host)) })
  }

  #withCompaction(logBytesMin: number): Open {
    const folders = new SimulatedFolders()
    return async (host) => {
      this.folders.set(host.name, folders)
      if (this.hadPowerCut(host.name)) folders.crash((count) => host.random.integer(0, count))
      const onFatal = this.#stop(host)
      const opened = this.adaptDisk(host.name, folders.open(syncsTaking(host.clock, 1)))
      const storage = await opened
        .then((disk) => CompactingStorage.open(disk, { onFatal }))
        .catch((error) => {
          if (!(error instanceof SyncFailed || isDiskFull(error))) throw error
          onFatal()
          return new Promise<never>(() => {})
        })
      this.snapshotsFound += storage.latest === undefined ? 0 : 1
      const store = await loadStore(storage.latest, this.types)
      return { storage, store, snapshots: { storage, logBytesMin, onFatal } }
    }
  }

  #stop({ name }: Host<Segment>): (error?: unknown) => void {
    return () => this.#simulation.crash(name)
  }

  async #run(
    host: Host<Segment>,
    others: readonly ServerId[],
    disk: OnDisk,
    storageIdentity: StorageIdentity,
  ): Promise<void> {
    const httpMembers = new Map([[host.name, { host: host.name, port: HTTP_PORT }]])
    this.httpMembers.set(host.name, httpMembers)
    const options = this.adapt({
      ...disk,
      types: this.types,
      storageIdentity: storageIdentity,
      httpMembers,
      id: host.name,
      cluster: 'words',
      members: new Map([...new Set([...this.members, ...others])].map((id) => [id, { host: id, port: PORT }])),
      founders: this.members,
      onRemoved: () => {
        if (!this.removed.includes(host.name)) this.removed.push(host.name)
      },
      onIdentityMismatch: (reason) => {
        this.strangers.set(host.name, reason)
        if (this.#simulation.isUp(host.name)) this.#simulation.crash(host.name)
      },
      clock: host.clock,
      random: host.random,
      transport: new SimulatedTransport(host),
      wallClockMs: () => host.wallClockMs(),
      requestTimeoutMs: ANSWER_MS,
      onChanges: (changes) => this.onChanges?.(host.name, changes),
      atTurnEnd: (task) => void host.clock.schedule(0, task),
    })
    await bootstrapOrJoin(options)
    const node = new Replica(options)
    await node.start()
    this.#nodes.set(host.name, node)
    await new Promise(() => {}) // runs until the host crashes
  }

  /** Returns the server, if it is running and has loaded its data. */
  node(id: ServerId): Replica | undefined {
    return this.#simulation.isUp(id) ? this.#nodes.get(id) : undefined
  }
}

function identityOf(directory: SimulatedDirectory, { clock }: Host<Segment>): StorageIdentity {
  const storageIdentity = {
    directory: directory.name,
    directories: directory.directories,
    write: async (directories: StorageIdentity['directories']) => {
      storageIdentity.directories = directories
      await sleep(clock, WRITE_MS)
      directory.directories = directories
    },
  }
  return storageIdentity
}
