/**
 * What a tactic can do to a run: wait for a message, inject faults, and time the clients' requests. The adversary keeps
 * every tactic within the level's fault model.
 *
 * Its faults and requests are recorded as plain ones, so the run repeats and shrinks without it. Events at one instant
 * happen in the order in which they were scheduled, and that order differs in a repetition. So the adversary acts only
 * at instants of its own, a random fraction of a millisecond after what it has seen.
 */
import { type Observation, Observer } from '#challenges/adversary/observer'
import type { Cluster } from '#challenges/harness/cluster'
import type { Fault, FaultInjector, ScheduledFault } from '#challenges/harness/faults'
import { FAULTY_SHARE } from '#challenges/harness/plan'
import type { RunSettings } from '#challenges/harness/settings'
import type { Random } from '#message-passing/random'
import { type FaultKind, targetOf } from '#message-passing/simulation/fault'

/** The parts of a run that the adversary controls. */
export interface Controls {
  readonly cluster: Cluster
  readonly injector: FaultInjector
  /** Has a client send a request to a node. */
  request(node: string, atMs: number): void
  /** The nodes whose planned requests are dropped. */
  readonly silenced: Set<string>
}

type Untimed<T = Fault> = T extends unknown ? Omit<T, 'atMs' | 'untilMs'> : never

/** No fault starts this shortly before all faults must have ended. */
const LAST_MS = 10
const INSTANT_MS = 0.001

/** The adversary of one run. */
export class Adversary {
  readonly random: Random
  readonly nodes: readonly string[]
  readonly #controls: Controls
  readonly #settings: RunSettings
  readonly #observer: Observer
  readonly #endMs: number
  readonly #waiting = new Set<(seen: Observation) => void>()
  #lastActionMs = 0

  constructor(controls: Controls, settings: RunSettings, random: Random) {
    const { cluster } = controls
    this.random = random
    this.nodes = cluster.nodes
    this.#controls = controls
    this.#settings = settings
    this.#observer = new Observer(cluster.nodes, cluster.services)
    this.#endMs = settings.durationMs * FAULTY_SHARE
    cluster.onSend = (from, to, body, hasUnsyncedWrites) => {
      if (!this.isActive || from === to || !this.nodes.includes(from) || /^(?:init|topology)_ok$/.test(body.type))
        return
      const seen = this.#observer.observe(this.nowMs, from, to, body, hasUnsyncedWrites)
      for (const offer of this.#waiting) offer(seen)
    }
  }

  get nowMs(): number {
    return this.#controls.cluster.simulation.nowMs
  }

  /** The time until all faults must have ended. */
  get remainingMs(): number {
    return this.#endMs - this.nowMs
  }

  /** The level's requests per second. */
  get rate(): number {
    return this.#settings.rate
  }

  get isActive(): boolean {
    return this.remainingMs > LAST_MS
  }

  /** The busiest sender, or any node if the nodes send nothing. */
  get leader(): string {
    return this.#observer.busiest ?? this.pick(this.nodes)
  }

  /** Whether the level has this kind of fault. To hold a link's messages is to delay them. */
  allows(kind: FaultKind): boolean {
    const { faults } = this.#settings
    const planned = kind === 'hold' ? 'delay' : kind
    return Boolean(faults[planned] || (faults['restart storm'] && ['crash', 'partition', 'delay'].includes(planned)))
  }

  /** Returns the faults of these kinds that have started and not ended. */
  active(...kinds: readonly FaultKind[]): ScheduledFault[] {
    return this.#controls.injector.active.filter(({ fault }) => kinds.includes(fault.kind))
  }

  pick<const T>(choices: readonly T[]): T {
    return choices[this.random.integer(0, choices.length)] as T // the index is in range
  }

  /** Returns the nodes other than `excluded`, in random order. */
  others(...excluded: readonly string[]): string[] {
    const order: string[] = []
    for (const node of this.nodes)
      if (!excluded.includes(node)) order.splice(this.random.integer(0, order.length + 1), 0, node)
    return order
  }

  /** Returns a time from 1 ms to `mostMs`. Short times are the more likely, because most races are short. */
  upTo(mostMs: number): number {
    const share = this.random.uniform()
    return 1 + Math.floor(mostMs * share * share * share)
  }

  sleep(delayMs: number): Promise<void> {
    return new Promise((wake) => this.#controls.cluster.simulation.at(this.nowMs + delayMs, wake))
  }

  /** Returns the next message that matches, or undefined after the timeout. */
  next(matches: (seen: Observation) => boolean, timeoutMs: number): Promise<Observation | undefined> {
    return new Promise((resolve) => {
      const finish = (seen?: Observation): void => {
        this.#waiting.delete(offer)
        resolve(seen)
      }
      const offer = (seen: Observation): void => (matches(seen) ? finish(seen) : undefined)
      this.#waiting.add(offer)
      this.#controls.cluster.simulation.at(this.nowMs + timeoutMs, () => finish())
    })
  }

  /** Starts a fault now. Returns undefined if the level doesn't allow it, or if another fault has its target. */
  inject(details: Untimed, lengthMs: number): ScheduledFault | undefined {
    const atMs = this.#instant()
    return this.#schedule({ ...details, atMs, untilMs: this.#endOf(atMs, lengthMs) })
  }

  /** Stalls a node's disk now. The node crashes after `stallMs`, or when the returned function is called. */
  stall(host: string, stallMs: number, downMs: number): (() => void) | undefined {
    const stallAtMs = this.#instant()
    const atMs = Math.min(stallAtMs + stallMs, this.#endMs - LAST_MS / 2 - this.random.uniform())
    const crash = this.#schedule({ kind: 'crash', host, stallAtMs, atMs, untilMs: this.#endOf(atMs, downMs) })
    if (crash === undefined) return undefined
    return () => {
      const soonerMs = this.#instant()
      if (soonerMs < crash.fault.atMs) crash.move({ atMs: soonerMs, untilMs: this.#endOf(soonerMs, downMs) })
    }
  }

  /** Ends faults now. */
  heal(faults: readonly (ScheduledFault | undefined)[]): void {
    for (const scheduled of faults) {
      const untilMs = this.#instant()
      if (scheduled !== undefined && untilMs < scheduled.fault.untilMs) scheduled.move({ untilMs })
    }
  }

  /** Has clients send `count` more requests to a node, after `delayMs`. */
  probe(node: string, count: number, delayMs = 0): void {
    for (let sent = 0; sent < count && delayMs < this.remainingMs; sent++)
      this.#controls.request(node, this.#instant() + delayMs)
  }

  /** Drops the remaining planned requests to these nodes, because a later request can repair what a fault broke. */
  silence(nodes: readonly string[]): void {
    for (const node of nodes) this.#controls.silenced.add(node)
  }

  #instant(): number {
    this.#lastActionMs = Math.max(this.#lastActionMs, this.nowMs) + INSTANT_MS * (1 + this.random.uniform())
    return this.#lastActionMs
  }

  #endOf(atMs: number, lengthMs: number): number {
    const jitterMs = INSTANT_MS * this.random.uniform()
    return Math.max(atMs, Math.min(atMs + lengthMs, this.#endMs) - jitterMs)
  }

  #schedule(fault: Fault): ScheduledFault | undefined {
    if (!this.isActive || !this.allows(fault.kind)) return undefined
    const { injector } = this.#controls
    const target = targetOf(fault)
    // A hold on top of a delay would exceed the longest delay that the pages promise.
    const rivals = injector.faults.filter(
      (other) =>
        (targetOf(other) === target && !areDisjoint(fault, other)) || (fault.kind === 'hold' && other.kind === 'delay'),
    )
    const { faults, adversary } = this.#settings
    const most = fault.kind === 'jump' ? faults.jump : fault.kind === 'crash' ? adversary?.restartsMax : undefined
    const isBusy = rivals.some(({ untilMs }) => untilMs >= (fault.stallAtMs ?? fault.atMs))
    return isBusy || rivals.length >= (most ?? Infinity) ? undefined : injector.schedule(fault)
  }
}

/** Whether both faults are partitions that share no link, so that one can heal without the other. */
function areDisjoint(one: Fault, other: Fault): boolean {
  if (!('some' in one && 'some' in other)) return false
  const meets = (left: readonly string[], right: readonly string[]): boolean =>
    left.some((node) => right.includes(node))
  const joins = (some: readonly string[], others: readonly string[]): boolean =>
    meets(one.some, some) && meets(one.others, others)
  return !joins(other.some, other.others) && !joins(other.others, other.some)
}
