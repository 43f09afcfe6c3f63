/**
 * A simulated cluster. Each server has its own host and disk, and the invariants are checked after every step and every
 * message sent.
 */
import type { Clock } from '#message-passing/clock'
import type { Random } from '#message-passing/random'
import type { Simulation } from '#message-passing/simulation'
import type { Host } from '#message-passing/simulation/host'
import { RuleBroken } from '#message-passing/simulation/invariants'
import type { MembersChange, ObservedMembers } from '#raft/core/configuration'
import type { Effect } from '#raft/core/effects'
import type { Entry, Message, ServerId } from '#raft/core/messages'
import type { RaftState } from '#raft/core/state'
import type { RaftOptions } from '#raft/core/step-context'
import type { Saved, Storage } from '#raft/disk/storage'
import { Driver, type Outcome } from '#raft/driver/driver'
import { watchDisk } from '#raft/simulated/disk-summary'
import { InvariantBroken, Invariants } from '#raft/simulated/invariants'
import { Replica } from '#raft/simulated/replica'
import { SimulatedSnapshots } from '#raft/simulated/snapshots'
import { summarizeState } from '#raft/simulated/state-summary'
import { SimulatedStorage } from '#raft/simulated/storage'
import { WaitingReads } from '#raft/waiting-reads'

/** A server's disk. It survives crashes, and the server opens it on each start. */
export interface ServerDisk {
  /** The state known to be durable. */
  readonly saved: Saved | undefined
  /**
   * Opens the disk with the state that survived the last crash. If the disk fails, it calls `onFatal`, and the server
   * must then stop.
   */
  open(clock: Clock, random: Random, latencyMs: number, onFatal: () => void): Storage | Promise<Storage>
}

export interface ClusterOptions extends Partial<RaftOptions> {
  /** Creates each server's disk. Default: a `SimulatedStorage`, which is fast. */
  readonly newDisk?: (id: ServerId) => ServerDisk
  /** The number of entries after which a server takes a snapshot and compacts its log. Default: never. */
  readonly snapshotEvery?: number
  /** The duration of a sync. */
  readonly syncMs?: number
}

/** A running server and its state machine, recreated on each start. */
interface Running {
  readonly driver: Driver
  readonly replica: Replica
  readonly reads: WaitingReads
}

export class Cluster {
  /** The initial members of the cluster. */
  readonly members: readonly ServerId[]
  readonly simulation: Simulation<Message>
  readonly invariants: Invariants
  /** How many messages, entries and command bytes have been sent since the last `resetCounts`. */
  sent = { messages: 0, entries: 0, commandBytes: 0 }
  /** Called for each message sent. */
  onSend: ((from: ServerId, to: ServerId, message: Message) => void) | undefined
  /** Called after each step of a server. */
  onStep: ((state: RaftState) => void) | undefined
  readonly #options: ClusterOptions
  readonly #disks = new Map<ServerId, ServerDisk>()
  readonly #snapshots = new Map<ServerId, SimulatedSnapshots>()
  readonly #running = new Map<ServerId, Running>()
  /** The servers that are up but still recovering from disk. */
  readonly #opening = new Set<ServerId>()

  readonly #servers: Set<ServerId>

  /** Adds the servers to the simulation. They start the next time the simulation runs. */
  constructor(simulation: Simulation<Message>, members: readonly ServerId[], options: ClusterOptions = {}) {
    this.simulation = simulation
    this.members = members
    this.#servers = new Set(members)
    this.#options = options
    this.invariants = new Invariants((id) => this.#disks.get(id)?.saved)
    for (const id of members) this.#add(id)
  }

  #add(id: ServerId): void {
    const { newDisk, syncMs = 1, snapshotEvery } = this.#options
    const disk = newDisk?.(id) ?? new SimulatedStorage()
    this.#disks.set(id, disk)
    this.#snapshots.set(
      id,
      new SimulatedSnapshots(() => this.#running.get(id)?.driver.state.start ?? disk.saved?.start),
    )
    this.simulation.host(id, (host) => {
      const storage = disk.open(host.clock, host.random, syncMs, () => this.#stop(id))
      if (storage instanceof Promise) {
        this.#opening.add(id)
        return this.#startLater(id, host, storage)
      }
      this.#start(id, host, storage)
      // Snapshot I/O uses promises, and the simulation lets promises settle only while a host's program is still
      // pending. So if snapshots are enabled, return a promise that never resolves, which keeps the program pending.
      return snapshotEvery === undefined ? undefined : new Promise(() => {})
    })
  }

  /**
   * Runs a server whose disk opens asynchronously. The returned promise never resolves. It rejects if the server
   * violates an invariant while it handles a completed save.
   */
  async #startLater(id: ServerId, host: Host<Message>, opening: Promise<Storage>): Promise<void> {
    const storage = await this.#checkAsync(opening)
    this.#opening.delete(id)
    await new Promise<void>((_, reject) => {
      const save: Storage['save'] = (changed, done) =>
        storage.save(changed, () => {
          try {
            done()
          } catch (error) {
            reject(error)
          }
        })
      this.#start(id, host, { saved: storage.saved, save })
    })
  }

  #start(id: ServerId, host: Host<Message>, storage: Storage): void {
    const { newDisk, syncMs, snapshotEvery = Infinity, ...options } = this.#options
    this.#running.delete(id) // drop the state from before the restart
    const replica = new Replica(this.#snapshots.get(id) ?? new SimulatedSnapshots(() => storage.saved?.start))
    const reads = new WaitingReads(replica.entries.length)
    const checkSnapshot = () => this.#check(() => this.invariants.observeSnapshot(id, replica.entries))
    checkSnapshot()
    let isStart = true
    const diskChanges = watchDisk(() => this.#disks.get(id)?.saved)
    const driver = new Driver({
      ...options,
      id,
      members: this.members,
      clock: host.clock,
      random: host.random,
      storage,
      send: (to, message) => {
        this.#check(() => this.invariants.observeSend(id, to, message))
        this.#count(message)
        this.onSend?.(id, to, message)
        host.send(to, message)
      },
      apply: (index, entry) => {
        replica.apply(entry)
        reads.noteApplied(index)
      },
      snapshots: {
        storage: replica.snapshots,
        membersIn: (snapshot) => replica.membersIn(snapshot),
        prepare: async (snapshot) => {
          const adopt = await replica.prepare(snapshot)
          return () => {
            adopt()
            checkSnapshot()
            reads.noteApplied(snapshot.start.index)
          }
        },
        onFatal: (error) => {
          throw error
        },
      },
      onStep: (state: RaftState, effects: readonly Effect[]) => {
        // Record the state first, so that the trace of a violation ends with the state that caused it.
        const { trace, nowMs: atMs } = this.simulation
        if (trace !== undefined && this.simulation.isUp(id)) {
          const disk = diskChanges(effects)
          trace.record({
            atMs,
            kind: 'state',
            host: id,
            state: summarizeState(state),
            ...(disk.length > 0 && { disk }),
          })
        }
        this.#check(() => this.invariants.observe(state, effects, isStart))
        isStart = false
        void replica.takeAfter(snapshotEvery, state.start, (index) => driver.compact(index))
        this.onStep?.(state)
      },
    })
    this.#running.set(id, { driver, replica, reads })
    host.onMessage((from, message) => driver.receive(from, message))
  }

  /**
   * Crashes a server whose disk has failed. The crash happens after all other events that are scheduled for the current
   * time.
   */
  #stop(id: ServerId): void {
    this.simulation.at(this.simulation.nowMs, () => {
      if (this.simulation.isUp(id)) this.simulation.crash(id)
    })
  }

  /** Returns a server's state, or its last state if it is down. */
  state(id: ServerId): RaftState {
    return this.#server(id).driver.state
  }

  /** Returns the entries that make up a server's state: those in its snapshot, then those applied since. */
  applied(id: ServerId): readonly Entry[] {
    return this.#server(id).replica.entries
  }

  /** Returns whether a server is up and has finished recovery. */
  isServing(id: ServerId): boolean {
    return this.simulation.isUp(id) && !this.#opening.has(id)
  }

  /** Returns the running servers that believe they are the leader, latest term first. */
  leaders(among: readonly ServerId[] = [...this.#servers]): readonly ServerId[] {
    const leading = among.filter((id) => this.isServing(id) && this.state(id).role.kind === 'leader')
    return [...leading].sort((a, b) => this.state(b).term - this.state(a).term)
  }

  /** Proposes a command to a server. */
  propose(id: ServerId, command: Uint8Array, settle: (outcome: Outcome) => void = () => {}): void {
    this.#server(id).driver.propose(command, settle)
  }

  /**
   * Reads a server's state with ReadIndex. `onRead` receives the applied entries once `leader` has confirmed its
   * leadership and the server has applied the read index. There is no guarantee that `onRead` is ever called.
   */
  read(id: ServerId, leader: ServerId, onRead: (entries: readonly Entry[]) => void): void {
    const { replica, reads } = this.#server(id)
    this.#server(leader).driver.confirm((index) => reads.wait(index, () => onRead(replica.entries)))
  }

  /** Makes a server start an election now. */
  campaign(id: ServerId): void {
    this.#server(id).driver.campaign()
  }

  /** Starts a server with an empty disk. Use `change` to make it a member. */
  addServer(id: ServerId): void {
    this.#servers.add(id)
    this.#add(id)
  }

  /** Proposes a membership change to a server. If `seen` is given, the membership must still match `seen`. */
  change(
    id: ServerId,
    change: MembersChange,
    settle: (outcome: Outcome) => void = () => {},
    seen?: ObservedMembers,
  ): void {
    this.#server(id).driver.change(change, settle, seen)
  }

  /** Transfers leadership from one server to another. */
  handOver(from: ServerId, to: ServerId): void {
    this.#server(from).driver.handOver(to)
  }

  resetCounts(): void {
    this.sent = { messages: 0, entries: 0, commandBytes: 0 }
  }

  #check(operation: () => void): void {
    try {
      operation()
    } catch (error) {
      throw this.#toRuleBroken(error)
    }
  }

  async #checkAsync<T>(operation: Promise<T>): Promise<T> {
    try {
      return await operation
    } catch (error) {
      throw this.#toRuleBroken(error)
    }
  }

  /**
   * Converts an `InvariantBroken` into the simulation's `RuleBroken`, with the current time, and records it in the
   * trace.
   */
  #toRuleBroken(error: unknown): unknown {
    if (!(error instanceof InvariantBroken)) return error
    const { rule, seen } = error
    const atMs = this.simulation.nowMs
    this.simulation.trace?.record({ atMs, kind: 'broken', rule, seen })
    return new RuleBroken(rule, seen, atMs)
  }

  #count(message: Message): void {
    this.sent.messages += 1
    if (message.kind !== 'append') return
    this.sent.entries += message.entries.length
    for (const { command } of message.entries) this.sent.commandBytes += command?.length ?? 0
  }

  #server(id: ServerId): Running {
    const running = this.#running.get(id)
    if (running === undefined) throw new RangeError(`${id} has not been started`)
    return running
  }
}
