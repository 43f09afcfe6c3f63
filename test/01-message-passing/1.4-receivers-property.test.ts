import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { Broadcast, type Delivery } from '#message-passing/broadcast'
import { CLOSED } from '#message-passing/channel'
import type { Receiver } from '#message-passing/receiver'
import { Watch } from '#message-passing/watch'
import { type Observed, observe, settle } from '../harness/observe.ts'
import { type CaseLog, checkProperty, letter } from '../harness/property.ts'
import { expectResults, received } from './fixtures/describe-receive.ts'

type Action =
  | { readonly kind: 'publish' }
  | { readonly kind: 'begin' }
  /** Starts a receive on the receiver with this index. */
  | { readonly kind: 'receive'; readonly receiver: number }
  /** Aborts an earlier receive: 0 is the latest, 1 the one before it, and so on. */
  | { readonly kind: 'abort'; readonly receive: number }

const action: fc.Arbitrary<Action> = fc.oneof(
  { weight: 3, arbitrary: fc.record({ kind: fc.constant('publish') }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('begin') }) },
  { weight: 4, arbitrary: fc.record({ kind: fc.constant('receive'), receiver: fc.nat(2) }) },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant('abort'), receive: fc.nat(2) }) },
)
interface Step {
  readonly action: Action
  /** Whether the next step runs in the same turn, before any promise settles. */
  readonly sameTurn: boolean
}

const sameTurn = fc.boolean()
const steps: fc.Arbitrary<readonly Step[]> = fc.array(fc.record({ action, sameTurn }), { maxLength: 25, size: 'max' })

/** A common interface to a broadcast and a watch. Message n is the n-th letter. */
interface Source {
  /** The name of the publishing method, for the log. */
  readonly publishing: string
  publish(message: number): void
  begin(): Receiver<unknown>
  close(): void
}

test('in any sequence of publishes, receives and aborts, a subscriber receives or misses each message, in order', () =>
  checkProperty(fc.tuple(fc.integer({ min: 1, max: 4 }), steps), 200, async ([capacity, steps], log) => {
    log.record(`a broadcast of capacity ${capacity}`)
    const broadcast = new Broadcast<string>(capacity)
    const source: Source = {
      publishing: 'publish',
      publish: (message) => broadcast.publish(letter(message)),
      begin: () => broadcast.subscribe(),
      close: () => broadcast.close(),
    }
    const model = new Model(capacity, (published) => published)
    const actual = await new Driver(source, model, log).run(steps)
    const expected = model.expected.map((one) => one.map(({ value, missed }) => ({ value: letter(value), missed })))
    compare(actual, expected)
  }))

test('in any sequence of sets, receives and aborts, a watcher receives the latest value once', () =>
  checkProperty(steps, 200, async (steps, log) => {
    log.record('a watch whose value is a')
    const watch = new Watch('a')
    const source: Source = {
      publishing: 'set',
      publish: (message) => watch.set(letter(message)),
      begin: () => watch.watcher(),
      close: () => watch.close(),
    }
    // A watch behaves like a broadcast of capacity 1 whose receivers start at the retained message.
    const model = new Model(1, (published) => published - 1)
    model.publish()
    const actual = await new Driver(source, model, log).run(steps)
    compare(
      actual,
      model.expected.map((deliveries) => deliveries.map(({ value }) => letter(value))),
    )
  }))

/** Fails at the first receiver whose messages differ from the model's. */
function compare(actual: readonly (readonly unknown[])[], expected: readonly (readonly unknown[])[]): void {
  for (const [index, one] of expected.entries()) {
    const rule = `receiver ${index + 1} received the wrong messages`
    expectResults((actual[index] ?? []).map(received), one.map(received), rule)
  }
}

interface Receive {
  readonly receiver: number
  readonly controller: AbortController
  readonly seen: Observed<unknown>
}

/** Applies steps to both the source and the model. */
class Driver {
  readonly #source: Source
  readonly #model: Model
  readonly #log: CaseLog
  readonly #receivers: Receiver<unknown>[] = []
  readonly #receives: Receive[] = []

  constructor(source: Source, model: Model, log: CaseLog) {
    this.#source = source
    this.#model = model
    this.#log = log
  }

  /** Runs the steps, then closes and drains the source. Returns each receiver's results, in call order. */
  async run(steps: readonly Step[]): Promise<unknown[][]> {
    this.#act({ kind: 'begin' })
    for (const { action, sameTurn } of steps) {
      this.#act(action)
      if (sameTurn) this.#log.goOnInTheSameTurn()
      else await settle()
    }
    this.#source.close()
    this.#model.close()
    this.#log.record('close, and drain every receiver')
    for (const index of this.#receivers.keys()) for (let n = 0; n < this.#model.capacity + 1; n++) this.#receive(index)
    await settle()
    const waiting = this.#receives.find(({ seen }) => seen.state === 'waiting')
    if (waiting !== undefined) expect.fail(`receiver ${waiting.receiver + 1} is still waiting after the close`)
    return this.#receivers.map((_, index) => this.#receivedBy(index))
  }

  #act(action: Action): void {
    if (action.kind === 'publish') {
      const message = this.#model.publish()
      this.#source.publish(message)
      this.#log.record(`${this.#source.publishing} ${letter(message)}`)
    } else if (action.kind === 'begin') {
      this.#model.begin()
      this.#log.record(`receiver ${this.#receivers.push(this.#source.begin())} is created`)
    } else if (action.kind === 'receive') {
      const index = action.receiver % this.#receivers.length
      const number = this.#receive(index)
      this.#log.record(`receiver ${index + 1} receives (receive ${number})`)
    } else this.#abort(this.#receives.length - 1 - action.receive)
  }

  /** Starts a receive and returns its 1-based number. */
  #receive(receiver: number): number {
    const controller = new AbortController()
    this.#model.receive(receiver, this.#receives.length)
    const receive = this.#receivers[receiver]?.receive(controller.signal) ?? expect.fail('no such receiver')
    return this.#receives.push({ receiver, controller, seen: observe(receive) })
  }

  #abort(index: number): void {
    const receive = this.#receives[index]
    if (receive === undefined) return
    receive.controller.abort('enough')
    this.#model.cancel(index)
    this.#log.record(`abort receive ${index + 1}`)
  }

  #receivedBy(index: number): unknown[] {
    const values = this.#receives.filter(({ receiver }) => receiver === index).map(({ seen }) => seen.value)
    return values.filter((value) => value !== undefined && value !== CLOSED)
  }
}

/** Computes the expected deliveries from message numbers alone. */
class Model {
  readonly capacity: number
  /** The expected deliveries, per receiver. */
  readonly expected: Delivery<number>[][] = []
  readonly #firstOf: (published: number) => number
  readonly #next: number[] = []
  /** The pending receives, per receiver. */
  #waiting: number[][] = []
  #published = 0

  /** `firstOf` returns a new receiver's first message number, given how many messages have been published. */
  constructor(capacity: number, firstOf: (published: number) => number) {
    this.capacity = capacity
    this.#firstOf = firstOf
  }

  begin(): void {
    this.expected.push([])
    this.#next.push(this.#firstOf(this.#published))
    this.#waiting.push([])
  }

  /** Returns the message to publish, which is its own number. */
  publish(): number {
    const message = this.#published++
    for (const [index, waiting] of this.#waiting.entries()) if (waiting.shift() !== undefined) this.#deliver(index)
    return message
  }

  receive(index: number, receive: number): void {
    if (this.#next[index] === this.#published) this.#waiting[index]?.push(receive)
    else this.#deliver(index)
  }

  cancel(receive: number): void {
    this.#waiting = this.#waiting.map((waiting) => waiting.filter((other) => other !== receive))
  }

  close(): void {
    this.#waiting = this.#waiting.map(() => [])
  }

  #deliver(index: number): void {
    const next = this.#next[index] ?? 0
    const value = Math.max(next, this.#published - this.capacity)
    this.expected[index]?.push({ value, missed: value - next })
    this.#next[index] = value + 1
  }
}
