import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { Channel, ChannelClosed, CLOSED, EMPTY } from '#message-passing/channel'
import { type Observed, observe, settle } from '../harness/observe.ts'
import { type CaseLog, checkProperty, letter, listed } from '../harness/property.ts'

type Action =
  | { readonly kind: 'send' | 'receive' | 'trySend' | 'tryReceive' | 'close' }
  /** Aborts an earlier wait: 0 is the latest, 1 the one before it, and so on. */
  | { readonly kind: 'abort'; readonly wait: number }

interface Step {
  readonly action: Action
  /** Whether promises settle before the next step. If not, that step runs in the same turn. */
  readonly settles: boolean
}

const waits = fc.record({ kind: fc.constantFrom('send', 'receive') })
const tries = fc.record({ kind: fc.constantFrom('trySend', 'tryReceive') })
const abort = fc.record({ kind: fc.constant('abort'), wait: fc.nat(2) })
const close = fc.record({ kind: fc.constant('close') })
const action: fc.Arbitrary<Action> = fc.oneof(
  { weight: 12, arbitrary: waits },
  { weight: 6, arbitrary: tries },
  { weight: 8, arbitrary: abort },
  { weight: 1, arbitrary: close },
)
const settles = fc.boolean().map((sameTurn) => !sameTurn) // shrinks towards settling
const steps: fc.Arbitrary<readonly Step[]> = fc.array(fc.record({ action, settles }), { maxLength: 25, size: 'max' })

test('in any sequence of sends, receives, aborts and closes, each message arrives once, in order, and no wait is stuck', () =>
  checkProperty(fc.tuple(fc.nat(3), steps), 300, async ([capacity, steps], log) => {
    log.record(`a channel of capacity ${capacity}`)
    const driver = new Driver(new Channel<string>(capacity), log)
    for (const { action, settles } of steps) {
      driver.act(action)
      if (settles) await driver.settle()
      else log.goOnInTheSameTurn()
    }
    await driver.end()
    if (listed(driver.arrived) !== listed(driver.sent)) {
      expect.fail(
        `exactly the messages whose send succeeded must arrive, once each and in order\n  sent:    ${listed(driver.sent)}\n  arrived: ${listed(driver.arrived)}`,
      )
    }
  }))

interface Wait {
  readonly kind: 'send' | 'receive'
  /** For example, `the send of b` or `receive 2`. */
  readonly name: string
  readonly controller: AbortController
  readonly seen: Observed<unknown>
}

/** Applies steps to a channel, and records the sent and received messages in step order. */
class Driver {
  readonly #channel: Channel<string>
  readonly #log: CaseLog
  readonly #waits: Wait[] = []
  /** Returns the message that each send delivered, if any. */
  readonly #sends: (() => string | undefined)[] = []
  /** Returns the result of each receive, once it has completed. */
  readonly #receipts: (() => unknown)[] = []

  constructor(channel: Channel<string>, log: CaseLog) {
    this.#channel = channel
    this.#log = log
  }

  get sent(): readonly string[] {
    return this.#sends.map((result) => result()).filter((message) => message !== undefined)
  }

  get arrived(): readonly unknown[] {
    const messages = this.#receipts.map((result) => result())
    return messages.filter((message) => message !== undefined && message !== CLOSED && message !== EMPTY)
  }

  act(action: Action): void {
    if (action.kind === 'abort') this.#abort(this.#waits.at(-1 - action.wait))
    else if (action.kind === 'send') this.#send()
    else if (action.kind === 'receive') this.#receive()
    else if (action.kind === 'trySend') this.#trySend()
    else if (action.kind === 'tryReceive') this.#tryReceive()
    else this.#close()
    if (this.#channel.size > this.#channel.capacity)
      expect.fail('the buffer must never hold more messages than its capacity')
  }

  /** Closes the channel and drains it. */
  async end(): Promise<void> {
    this.#close()
    for (let left = this.#channel.size; left > 0; left--) this.#tryReceive()
    await this.settle()
  }

  #send(): void {
    const message = letter(this.#sends.length)
    const wait = this.#begin('send', `the send of ${message}`, (signal) => this.#channel.send(message, signal))
    this.#log.record(`send ${message}`)
    this.#sends.push(() => (wait.seen.state === 'done' ? message : undefined))
  }

  #receive(): void {
    const name = `receive ${this.#waits.filter(({ kind }) => kind === 'receive').length + 1}`
    const wait = this.#begin('receive', name, (signal) => this.#channel.receive(signal))
    this.#log.record(name)
    this.#receipts.push(() => wait.seen.value)
  }

  #trySend(): void {
    const { closed } = this.#channel
    const message = letter(this.#sends.length)
    let sent = false
    try {
      sent = this.#channel.trySend(message)
      this.#log.record(`trySend ${message}: ${sent}`)
    } catch (error) {
      if (!closed || !(error instanceof ChannelClosed)) throw error
      this.#log.record(`trySend ${message}: throws ChannelClosed`)
    }
    this.#sends.push(() => (sent ? message : undefined))
    if (!sent && !closed && this.#channel.size < this.#channel.capacity) {
      expect.fail('trySend returned false although the buffer has room')
    }
  }

  #tryReceive(): void {
    const received = this.#channel.tryReceive()
    this.#log.record(`tryReceive: ${String(received)}`)
    this.#receipts.push(() => received)
  }

  #abort(wait: Wait | undefined): void {
    if (wait === undefined) return
    wait.controller.abort(`${wait.name} was aborted`)
    this.#log.record(`abort ${wait.name}`)
  }

  #close(): void {
    this.#channel.close()
    this.#log.record('close')
  }

  #begin(kind: Wait['kind'], name: string, start: (signal: AbortSignal) => Promise<unknown>): Wait {
    const controller = new AbortController()
    const wait: Wait = { kind, name, controller, seen: observe(start(controller.signal)) }
    this.#waits.push(wait)
    return wait
  }

  /** Lets promises settle, then fails if a wait has failed or is still pending without a valid reason. */
  async settle(): Promise<void> {
    await settle()
    const violation = this.#waits.map((wait) => this.#violationBy(wait)).find((each) => each !== undefined)
    if (violation !== undefined) expect.fail(violation)
    const waiting = this.#waits.filter(({ seen }) => seen.state === 'waiting')
    const [sender, receiver] = (['send', 'receive'] as const).map((kind) => waiting.find((wait) => wait.kind === kind))
    if (sender !== undefined && receiver !== undefined)
      expect.fail(`${sender.name} and ${receiver.name} are both waiting`)
  }

  #violationBy({ kind, name, controller: { signal }, seen }: Wait): string | undefined {
    const { size, capacity, closed } = this.#channel
    if (seen.state === 'failed') {
      const failedByClose = kind === 'send' && closed && seen.error instanceof ChannelClosed
      if (failedByClose || (signal.aborted && seen.error === signal.reason)) return undefined
      throw new Error(`${name} failed, but not because of an abort or a close: ${String(seen.error)}`, {
        cause: seen.error,
      })
    }
    if (seen.state !== 'waiting') return undefined
    if (signal.aborted) return `${name} was aborted, but is still waiting`
    if (closed) return `${name} is still waiting on a closed channel`
    if (kind === 'send' && size < capacity) return `${name} is still waiting although the buffer has room`
    if (kind === 'receive' && size > 0) return `${name} is still waiting although the buffer has a message`
    return undefined
  }
}
