import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { Channel, EMPTY } from '#message-passing/channel'
import { after } from '#message-passing/clock'
import { type Operation, perform } from '#message-passing/operation'
import { select } from '#message-passing/select'
import { VirtualClock } from '#message-passing/virtual-clock'
import { type Observed, observe, settle } from '../harness/observe.ts'
import { type CaseLog, checkProperty, letter, listed } from '../harness/property.ts'

interface ChannelOperation {
  readonly kind: 'send' | 'receive'
  readonly at: 'A' | 'B'
}

type Action =
  | { readonly kind: 'alone'; readonly act: ChannelOperation }
  | { readonly kind: 'select'; readonly acts: readonly ChannelOperation[]; readonly timeoutMs: number | undefined }
  /** Aborts an earlier wait: 0 is the latest, 1 the one before it, and so on. */
  | { readonly kind: 'abort'; readonly wait: number }
  | { readonly kind: 'advance' }

interface Step {
  readonly action: Action
  /** Whether promises settle before the next step. If not, that step runs in the same turn. */
  readonly settles: boolean
}

const act: fc.Arbitrary<ChannelOperation> = fc.record({
  kind: fc.constantFrom('send', 'receive'),
  at: fc.constantFrom('A', 'B'),
})
const acts = fc.array(act, { minLength: 1, maxLength: 4 })
const timeoutMs = fc.option(fc.nat(3), { nil: undefined })
const action: fc.Arbitrary<Action> = fc.oneof(
  { weight: 3, arbitrary: fc.record({ kind: fc.constant('alone'), act }) },
  { weight: 5, arbitrary: fc.record({ kind: fc.constant('select'), acts, timeoutMs }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('abort'), wait: fc.nat(4) }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('advance') }) },
)
const settles = fc.boolean().map((sameTurn) => !sameTurn) // shrinks towards settling
const steps: fc.Arbitrary<readonly Step[]> = fc.array(fc.record({ action, settles }), { maxLength: 25, size: 'max' })

test('in any sequence of selects, aborts and timeouts, each sent message arrives once, in order', () =>
  checkProperty(fc.tuple(fc.nat(2), fc.nat(2), steps), 150, async ([capacityA, capacityB, steps], log) => {
    log.record(`channel A has capacity ${capacityA}, channel B ${capacityB}`)
    const driver = new Driver({ A: new Channel(capacityA), B: new Channel(capacityB) }, log)
    for (const { action, settles } of steps) {
      driver.act(action) // no `await` here: most bugs appear only when several steps share a turn
      if (action.kind === 'advance' || settles) await driver.settle()
      else log.goOnInTheSameTurn()
    }
    await driver.end()
  }))

interface Wait {
  /** `select 1`, or `wait 1` for an operation that is performed without a select. */
  readonly name: string
  /** The operations of this wait, by name. */
  readonly acts: Readonly<Record<string, ChannelOperation & { readonly message?: string }>>
  readonly controller: AbortController
  readonly seen: Observed<Chosen>
  logged: boolean
}

interface Chosen {
  readonly name: string
  readonly value: unknown
}

/** Applies steps to two channels and a clock, and records the sent and received messages. */
class Driver {
  readonly #channels: Readonly<Record<ChannelOperation['at'], Channel<string>>>
  readonly #log: CaseLog
  readonly #clock = new VirtualClock()
  readonly #waits: Wait[] = []
  #messages = 0
  #advanced: Promise<void> | undefined

  constructor(channels: Readonly<Record<ChannelOperation['at'], Channel<string>>>, log: CaseLog) {
    this.#channels = channels
    this.#log = log
  }

  act(action: Action): void {
    if (action.kind === 'alone') this.#begin([action.act], undefined, false)
    else if (action.kind === 'select') this.#begin(action.acts, action.timeoutMs, true)
    else if (action.kind === 'abort') this.#abort(this.#waits.at(-1 - action.wait))
    else this.#advance()
  }

  /** Aborts every wait, drains the channels, and compares the sent messages with the received ones. */
  async end(): Promise<void> {
    for (const { controller } of this.#waits) controller.abort('the end')
    this.#log.record('abort all remaining waits')
    await this.settle()
    for (const at of ['A', 'B'] as const) {
      const channel = this.#channels[at]
      const left = Array.from({ length: channel.size }, () => String(channel.tryReceive()))
      const [sent, arrived] = [listed(this.#done('send', at)), listed([...this.#done('receive', at), ...left])]
      if (sent !== arrived)
        expect.fail(`channel ${at} did not deliver what was sent\n  sent:    ${sent}\n  arrived: ${arrived}`)
      if (channel.tryReceive() !== EMPTY) expect.fail(`all waits have ended, but channel ${at} still has a sender`)
      if (channel.trySend('one more') && channel.tryReceive() !== 'one more')
        expect.fail(`all waits have ended, but channel ${at} still has a receiver`)
    }
    if (this.#clock.pending > 0) expect.fail(`all waits have ended, but timers are still set: ${this.#clock.pending}`)
  }

  /** Returns the messages sent or received on a channel, in the order in which their waits started. */
  #done(kind: ChannelOperation['kind'], at: ChannelOperation['at']): readonly unknown[] {
    return this.#waits.flatMap(({ acts, seen }) => {
      const act = seen.value && acts[seen.value.name]
      if (act === undefined || act.kind !== kind || act.at !== at) return []
      return [kind === 'send' ? act.message : seen.value?.value]
    })
  }

  #begin(acts: readonly ChannelOperation[], timeoutMs: number | undefined, inSelect: boolean): void {
    const controller = new AbortController()
    const operations: Record<string, Operation<unknown>> = {}
    const named: Record<string, ChannelOperation & { readonly message?: string }> = {}
    for (const { kind, at } of acts) {
      const message = letter(this.#messages)
      const isSend = kind === 'send'
      const what = isSend ? `send ${message} to ${at}` : `receive from ${at}`
      let name = what
      while (name in named) name += ', again'
      if (isSend) this.#messages++
      named[name] = isSend ? { kind, at, message } : { kind, at }
      operations[name] = isSend ? this.#channels[at].sending(message) : this.#channels[at].receiving()
    }
    if (timeoutMs !== undefined) operations[`${timeoutMs} ms pass`] = after(this.#clock, timeoutMs)
    const [[only, operation]] = Object.entries(operations) as [[string, Operation<unknown>]] // there is at least one
    const { signal } = controller
    const seen = observe<Chosen>(
      inSelect ? select(operations, signal) : perform(operation, signal).then((value) => ({ name: only, value })),
    )
    const name = `${inSelect ? 'select' : 'wait'} ${this.#waits.length + 1}`
    this.#log.record(`${name}: ${Object.keys(operations).join(', or ')}`)
    this.#waits.push({ name, acts: named, controller, seen, logged: false })
  }

  #abort(wait: Wait | undefined): void {
    if (wait === undefined) return
    wait.controller.abort(`${wait.name} was aborted`)
    this.#log.record(`abort ${wait.name}`)
  }

  #advance(): void {
    this.#log.record('1 ms passes')
    this.#advanced = this.#clock.advance(1)
  }

  /** Lets promises settle and logs the results. Fails on an unexpected rejection or an aborted wait that is pending. */
  async settle(): Promise<void> {
    await this.#advanced
    await settle()
    for (const wait of this.#waits) {
      const { name, seen, controller } = wait
      if (seen.state === 'failed' && !(controller.signal.aborted && seen.error === controller.signal.reason))
        throw seen.error
      if (seen.state === 'waiting' && controller.signal.aborted)
        expect.fail(`${name} was aborted, but is still waiting`)
      if (seen.value === undefined || wait.logged) continue
      wait.logged = true
      const received = typeof seen.value.value === 'string' ? `: ${seen.value.value}` : ''
      this.#log.record(`${name} completed: ${seen.value.name}${received}`)
    }
  }
}
