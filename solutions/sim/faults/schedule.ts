/** Starts each of a run's random faults when its trigger occurs. */
import { type Fault, messageKey, type Phase, type Topology } from '#sim/faults/fault'
import type { FaultInjector } from '#sim/faults/injector'
import type { Wire } from '#sim/network/pipe'
import type { SentMessage } from '#sim/tcp'

/** A fault that follows a delivery comes this much later, so that the receiver has handled the message. */
const HANDLING_MS = 0.000_1

export class FaultSchedule {
  readonly #world: Wire
  readonly #injector: FaultInjector
  readonly #topology: Topology
  /** The faults that have not started. */
  readonly #pending: Set<Fault>
  /** How many messages were sent, by `messageKey`. */
  readonly #counts = new Map<string, number>()
  /** The faults that wait for further messages of their host. */
  readonly #countdowns = new Map<Fault, { readonly host: string; left: number }>()
  readonly #stage: { readonly isHarsh: boolean; isStartUp: boolean }
  #clientsStartMs = 0

  constructor(world: Wire, injector: FaultInjector, topology: Topology, faults: readonly Fault[], isHarsh: boolean) {
    this.#stage = { isHarsh, isStartUp: true }
    this.#world = world
    this.#injector = injector
    this.#topology = topology
    this.#pending = new Set(faults)
  }

  /** Whether no fault is left to start. */
  get isDone(): boolean {
    return this.#pending.size === 0
  }

  /** Drops the faults that have not started. */
  stop(): void {
    this.#pending.clear()
  }

  onPhase(event: Phase): void {
    this.#stage.isStartUp = event === 'servers start'
    if (event === 'clients start') this.#clientsStartMs = this.#world.nowMs
    for (const fault of this.#pending)
      if (fault.trigger.event === event) this.#start(fault, this.#world.nowMs, fault.trigger.host)
  }

  onMessage(message: SentMessage): void {
    const key = this.isDone ? undefined : messageKey(message.type, message.flow, this.#topology, this.#stage)
    if (key === undefined) return
    this.#countDown(message)
    const count = (this.#counts.get(key) ?? 0) + 1
    this.#counts.set(key, count)
    for (const fault of this.#pending) {
      const { trigger } = fault
      if (!('message' in trigger) || trigger.message !== key || trigger.nth !== count) continue
      const atMs = trigger.event === 'sent' ? this.#world.nowMs : message.socket.pipe.lastArrivalMs + HANDLING_MS
      this.#start(fault, atMs, message.flow[trigger.party], message)
    }
  }

  #countDown(message: SentMessage): void {
    const { from, to, requests } = message.flow
    for (const [fault, countdown] of this.#countdowns) {
      const { host } = countdown
      const counts = (host === from || host === to) && (fault.kind !== 'lost-reply' || requests !== undefined)
      if (counts && --countdown.left === 0) this.#world.at(this.#world.nowMs, () => this.#inject(fault, host, message))
    }
  }

  #start(fault: Fault, triggerMs: number, host: string, message?: SentMessage): void {
    this.#world.at(triggerMs + fault.afterMs, () => {
      if (fault.afterMessages === undefined) this.#inject(fault, host, message)
      else this.#countdowns.set(fault, { host, left: fault.afterMessages })
    })
  }

  #inject(fault: Fault, host: string, message: SentMessage | undefined): void {
    const isInTime = this.#world.nowMs - this.#clientsStartMs <= (fault.withinMs ?? Infinity)
    if (this.#pending.delete(fault) && isInTime) this.#injector.inject(fault, host, this.#topology, message)
  }
}
