/**
 * A service that builds what developers push. Pushes reach four machines through a channel, which models a queue in a
 * database: the longer the queue, the longer each dequeue takes.
 */
import { Channel, CLOSED, EMPTY } from '#message-passing/channel'
import { sleep } from '#message-passing/clock'
import { VirtualClock } from '#message-passing/virtual-clock'

/** The queue's policy: it is unbounded, or when it is full the sender waits, or the push is rejected. */
export type Limit = 'none' | 'wait' | 'refuse'

export interface MachineSummary {
  /** Whether the machine is waiting for a push, querying the database for one, or building. */
  readonly is: 'idle' | 'fetching' | 'building'
  /** How long its current build waited. */
  readonly waitedMs: number
}

export interface ServicePicture {
  readonly limit: Limit
  /** How long each push has waited so far, oldest first. `held` is at the sender, and `queued` in the queue. */
  readonly held: readonly number[]
  readonly queued: readonly number[]
  readonly machines: readonly MachineSummary[]
  readonly refused: number
  readonly discarded: number
  /** Whether all the pushes of a rush have been sent. */
  readonly hadRush: boolean
}

interface Push {
  readonly atMs: number
  place: 'sender' | 'queue' | 'machine'
}

interface Machine {
  is: MachineSummary['is']
  waitedMs: number
}

export const ROOM = 8
/** A bound on the simulation: no more pushes are generated while this many are waiting. */
const WAITING_MAX = 120
const MACHINES = 4
const BUILD_MS = 1_000
const PUSH_EVERY_MS = 500
const RUSH = 48
const RUSH_EVERY_MS = 40
/** At this queue length, a dequeue takes as long as a build. */
const CROWD = 30
const LOOK_MS = 50
const SEEN_MS = 200

export class Service {
  readonly #limit: Limit
  readonly #clock = new VirtualClock()
  readonly #channel: Channel<Push>
  readonly #machines: Machine[] = []
  /** The pushes that haven't reached a machine yet. */
  readonly #waiting = new Set<Push>()
  #refused = 0
  #discarded = 0
  #hadRush = false
  #failure: unknown

  constructor(limit: Limit) {
    this.#limit = limit
    this.#channel = new Channel(limit === 'none' ? Number.MAX_SAFE_INTEGER : ROOM)
    for (let machine = 0; machine < MACHINES; machine++) this.#begin(this.#work())
    this.#begin(this.#pushOnAndOn())
  }

  /** Sends an hour's backlog of pushes in a burst. */
  rush(): void {
    this.#hadRush = false
    this.#begin(
      this.#push(RUSH, RUSH_EVERY_MS).then(() => {
        this.#hadRush = true
      }),
    )
  }

  /** Discards everything in the queue. */
  clear(): void {
    for (let left = this.#channel.size; left > 0; left--) {
      const push = this.#channel.tryReceive()
      if (push === EMPTY || push === CLOSED) return
      this.#waiting.delete(push)
      this.#discarded += 1
    }
  }

  async pass(durationMs: number): Promise<void> {
    await this.#clock.advance(durationMs)
    if (this.#failure !== undefined) throw this.#failure
  }

  get picture(): ServicePicture {
    const at = (place: Push['place']) =>
      [...this.#waiting].filter((push) => push.place === place).map(({ atMs }) => this.#clock.now() - atMs)
    return {
      limit: this.#limit,
      held: at('sender'),
      queued: at('queue'),
      machines: this.#machines.map((machine) => ({ ...machine })),
      refused: this.#refused,
      discarded: this.#discarded,
      hadRush: this.#hadRush,
    }
  }

  #begin(task: Promise<void>): void {
    task.catch((error: unknown) => {
      this.#failure ??= error
    })
  }

  async #pushOnAndOn(): Promise<void> {
    await this.#push(Number.POSITIVE_INFINITY, PUSH_EVERY_MS)
  }

  async #push(times: number, everyMs: number): Promise<void> {
    for (let time = 0; time < times; time++) {
      if (this.#waiting.size < WAITING_MAX) this.#begin(this.#send({ atMs: this.#clock.now(), place: 'sender' }))
      await sleep(this.#clock, everyMs)
    }
  }

  async #send(push: Push): Promise<void> {
    this.#waiting.add(push)
    if (this.#limit === 'wait') await this.#channel.send(push)
    else if (!this.#channel.trySend(push)) {
      this.#waiting.delete(push)
      this.#refused += 1
      return
    }
    if (push.place === 'sender') push.place = 'queue'
  }

  /** Simulates the dequeue query, which slows down as the queue grows. A short query isn't displayed. */
  async #fetch(machine: Machine): Promise<void> {
    const beganMs = this.#clock.now()
    for (let found = 0; found < 1 && this.#channel.size > 0;) {
      await sleep(this.#clock, LOOK_MS)
      found += LOOK_MS / (BUILD_MS * (this.#channel.size / CROWD) ** 2)
      if (this.#clock.now() - beganMs > SEEN_MS) machine.is = 'fetching'
    }
  }

  async #work(): Promise<void> {
    const machine: Machine = { is: 'idle', waitedMs: 0 }
    this.#machines.push(machine)
    while (true) {
      if (this.#channel.size === 0) machine.is = 'idle'
      const push = await this.#channel.receive()
      if (push === CLOSED) return
      push.place = 'machine'
      this.#waiting.delete(push)
      await this.#fetch(machine)
      machine.is = 'building'
      machine.waitedMs = this.#clock.now() - push.atMs
      await sleep(this.#clock, BUILD_MS)
    }
  }
}
