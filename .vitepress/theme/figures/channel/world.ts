/**
 * The tasks behind the channel figure: producers create and send messages, and consumers receive and process them. Each
 * task records its own events.
 */
import { Channel, ChannelClosed, CLOSED } from '#message-passing/channel'
import { type Clock, sleep } from '#message-passing/clock'
import { type AbortReason, type Action, type ChannelEvent, producerName, type Setup, TASKS_MAX } from './events.ts'
import { jitter } from './jitter.ts'
import { findViolation } from './rules.ts'

interface Message {
  readonly id: number
}

/** A producer or a consumer. Aborting `wait` interrupts its current wait. */
interface Task {
  readonly index: number
  present: boolean
  turns: number
  inChannel: boolean
  wait: AbortController
}

export class World {
  readonly #clock: Clock
  readonly #seed: number
  readonly #channel: Channel<Message>
  readonly #producers: Task[] = []
  readonly #consumers: Task[] = []
  readonly #made: number[] = new Array(TASKS_MAX).fill(0)
  #events: ChannelEvent[] = []
  #produceMs: number
  #consumeMs: number
  #sends = 0
  #underway = 0
  #lastReceivedId = 0
  #problem: string | undefined

  constructor(setup: Setup, clock: Clock) {
    this.#clock = clock
    this.#seed = setup.seed
    this.#channel = new Channel(setup.capacity)
    this.#produceMs = setup.produceMs
    this.#consumeMs = setup.consumeMs
    this.apply({ kind: 'consumers', count: setup.consumers })
    this.apply({ kind: 'producers', count: setup.producers })
  }

  apply(action: Action): void {
    switch (action.kind) {
      case 'producers':
        return this.#resize(this.#producers, action.count, (task) => this.#produce(task))
      case 'consumers':
        return this.#resize(this.#consumers, action.count, (task) => this.#consume(task))
      case 'produce':
        this.#produceMs = action.everyMs
        return this.#interrupt(this.#producers)
      case 'consume':
        this.#consumeMs = action.everyMs
        return this.#interrupt(this.#consumers)
      case 'close':
        return this.#close()
      case 'cancel-send':
        return cancelWait(this.#producers[action.producer])
      case 'cancel-receive':
        return cancelWait(this.#consumers[action.consumer])
    }
  }

  takeEvents(): readonly ChannelEvent[] {
    const events = this.#events
    this.#events = []
    return events
  }

  /** Describes the first error or violated invariant. Call it only after all promises have settled. */
  problem(): string | undefined {
    if (this.#problem !== undefined) return this.#problem
    const rule = findViolation({
      capacity: this.#channel.capacity,
      size: this.#channel.size,
      closed: this.#channel.closed,
      underway: this.#underway,
      sendersWaiting: this.#producers.filter((task) => task.inChannel).length,
      receiversWaiting: this.#consumers.filter((task) => task.inChannel).length,
    })
    return rule === undefined ? undefined : `A channel invariant is violated: ${rule}.`
  }

  /** Stops every task, so that none outlives the run. */
  end(): void {
    for (const task of [...this.#producers, ...this.#consumers]) dismiss(task)
  }

  #resize(tasks: Task[], count: number, live: (task: Task) => Promise<void>): void {
    while (tasks.length > count) {
      const leaving = tasks.pop()
      if (leaving !== undefined) dismiss(leaving)
    }
    while (tasks.length < count) {
      const task = { index: tasks.length, present: true, turns: 0, inChannel: false, wait: new AbortController() }
      tasks.push(task)
      live(task).catch((error: unknown) => {
        this.#problem ??= errorMessageOf(error)
      })
    }
  }

  /** Wakes the busy tasks, so that they pick up the new speed. */
  #interrupt(tasks: readonly Task[]): void {
    for (const task of tasks) if (!task.inChannel) task.wait.abort()
  }

  #close(): void {
    if (this.#channel.closed) return
    this.#events.push({ what: 'closed', atMs: this.#clock.now() })
    try {
      this.#channel.close()
    } catch (error) {
      this.#problem ??= errorMessageOf(error)
    }
  }

  async #produce(task: Task): Promise<void> {
    const producer = task.index
    for (let open = true; open && task.present;) {
      await this.#spend(task, () => this.#produceMs, 'making')
      if (task.present) open = await this.#send(task)
    }
    this.#events.push({ what: 'producer-left', atMs: this.#clock.now(), producer, sentAway: !task.present })
  }

  /** Sends one message. Returns whether the producer may continue. */
  async #send(task: Task): Promise<boolean> {
    const producer = task.index
    const id = ++this.#sends
    this.#made[producer] = (this.#made[producer] ?? 0) + 1
    const label = `${producerName(producer)}${this.#made[producer]}`
    this.#events.push({ what: 'sending', atMs: this.#clock.now(), producer, id, label })
    try {
      await this.#inChannel(task, (signal) => this.#channel.send({ id }, signal))
    } catch (error) {
      const why = this.#abortReason(task, error)
      this.#events.push({ what: 'unsent', atMs: this.#clock.now(), producer, id, why })
      return why === 'cancelled'
    }
    this.#underway++
    this.#events.push({ what: 'sent', atMs: this.#clock.now(), producer, id })
    return true
  }

  async #consume(task: Task): Promise<void> {
    const consumer = task.index
    for (let open = true; open && task.present;) {
      open = await this.#receive(task)
      if (open && task.present) await this.#spend(task, () => this.#consumeMs, 'working')
    }
    this.#events.push({ what: 'consumer-left', atMs: this.#clock.now(), consumer, sentAway: !task.present })
  }

  /** Receives one message. Returns whether the consumer may continue. */
  async #receive(task: Task): Promise<boolean> {
    const consumer = task.index
    this.#events.push({ what: 'receiving', atMs: this.#clock.now(), consumer })
    let received: Message | typeof CLOSED
    try {
      received = await this.#inChannel(task, (signal) => this.#channel.receive(signal))
    } catch (error) {
      const why = this.#abortReason(task, error)
      this.#events.push({ what: 'empty-handed', atMs: this.#clock.now(), consumer, why })
      return why === 'cancelled'
    }
    if (received === CLOSED) {
      this.#events.push({ what: 'empty-handed', atMs: this.#clock.now(), consumer, why: 'closed' })
      return false
    }
    this.#accept(received, consumer)
    return true
  }

  #accept(message: Message, consumer: number): void {
    if (!(message?.id > this.#lastReceivedId)) {
      throw new Error(
        `message number ${message?.id} was received after number ${this.#lastReceivedId}, which violates FIFO order`,
      )
    }
    this.#lastReceivedId = message.id
    this.#underway--
    this.#events.push({ what: 'received', atMs: this.#clock.now(), consumer, id: message.id })
  }

  async #inChannel<T>(task: Task, wait: (signal: AbortSignal) => Promise<T>): Promise<T> {
    task.wait = new AbortController()
    task.inChannel = true
    try {
      return await wait(task.wait.signal)
    } finally {
      task.inChannel = false
    }
  }

  #abortReason(task: Task, error: unknown): AbortReason {
    if (task.wait.signal.aborted && error === task.wait.signal.reason) return 'cancelled'
    if (error instanceof ChannelClosed) return 'closed'
    throw error
  }

  /** Simulates a task's work. If the speed changes, the new duration is measured from the start of the work. */
  async #spend(task: Task, paceMs: () => number, what: 'making' | 'working'): Promise<void> {
    const share = jitter(this.#seed, what === 'making' ? task.index : task.index + TASKS_MAX, ++task.turns)
    const beganMs = this.#clock.now()
    while (task.present) {
      const untilMs = beganMs + Math.round(paceMs() * share)
      this.#events.push(
        what === 'making'
          ? { what, atMs: this.#clock.now(), producer: task.index, untilMs }
          : { what, atMs: this.#clock.now(), consumer: task.index, untilMs },
      )
      if (untilMs <= this.#clock.now()) return
      task.wait = new AbortController()
      const { signal } = task.wait
      const slept = await sleep(this.#clock, untilMs - this.#clock.now(), signal).then(
        () => true,
        () => false,
      )
      if (slept) return
    }
  }
}

function cancelWait(task: Task | undefined): void {
  if (task?.inChannel) task.wait.abort()
}

function dismiss(task: Task): void {
  task.present = false
  task.wait.abort()
}

export function errorMessageOf(error: unknown): string {
  return error instanceof Error ? error.message : `A value that is not an Error was thrown: ${String(error)}`
}
