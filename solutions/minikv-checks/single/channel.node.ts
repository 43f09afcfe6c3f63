/** Step 1b: the channel. Its calls may take effect in any microtask, so most promises are checked once those have run. */
import { inspect } from 'node:util'
import { sublists } from '#message-passing/simulation/explore'
import { type Check, inCheckpoints, simulated } from '#minikv-checks/harness/check'
import type { Lab } from '#minikv-checks/harness/lab.node'

interface Channel {
  trySend(message: unknown): unknown
  send(message: unknown): unknown
  receive(): unknown
}

/** `tick` lets one microtask run, and `settle` all of them. */
type Action = 'trySend' | 'send' | 'receive' | 'tick' | 'settle'

interface Plan {
  readonly capacity: number
  readonly actions: readonly Action[]
}

const ODD_VALUES: readonly unknown[] = [undefined, 0, null, '', false, [1, 2], []]
const RANDOM_ACTIONS: readonly Action[] = [
  'trySend',
  'trySend',
  'send',
  'send',
  'send',
  'receive',
  'receive',
  'tick',
  'settle',
  'settle',
]
const FOREIGN = 'a message for another channel'
const BOUNDED = 'a channel holds up to its capacity, and no more'
const FIFO = 'every accepted message is received once, in the order of sending'
const TAKES_ALL = 'receive waits for a message, and then takes all in the buffer'

class Trial {
  readonly #lab: Lab
  readonly #channel: Channel
  readonly #capacity: number
  readonly #values: readonly unknown[]
  /** The messages of `send` and of successful `trySend`s that have not been received, in the order of the calls. */
  readonly #outstanding: unknown[] = []
  readonly #batches: (readonly [batch: readonly unknown[], length: number])[] = []
  #calls = 0
  #waitingSenders = 0
  #isReceiving = false
  #isSettled = true

  constructor(lab: Lab, channel: Channel, capacity: number, values: readonly unknown[]) {
    this.#lab = lab
    this.#channel = channel
    this.#capacity = capacity
    this.#values = values
  }

  trySend(): void {
    const [message, held] = [this.#nextMessage(), this.#outstanding.length]
    const result = this.#channel.trySend(message)
    this.#lab.note(`trySend(${inspect(message)}) → ${inspect(result)}`)
    const hasRoom = held < this.#capacity
    if (result !== hasRoom && (hasRoom || this.#isSettled || typeof result !== 'boolean'))
      this.#lab.fail(BOUNDED, `trySend returned ${inspect(result)} when ${this.#holding(held)}.`)
    if (result === true) this.#outstanding.push(message)
    this.#isSettled = false
  }

  send(): void {
    const message = this.#nextMessage()
    this.#lab.note(`send(${inspect(message)})`)
    this.#outstanding.push(message)
    this.#waitingSenders++
    this.#isSettled = false
    void Promise.resolve(this.#channel.send(message)).then(() => {
      this.#waitingSenders--
      this.#lab.note(`send(${inspect(message)}) resolves`)
    })
  }

  receive(): void {
    if (this.#isReceiving) return
    const least = this.#isSettled ? Math.max(1, Math.min(this.#capacity, this.#outstanding.length)) : 1
    this.#lab.note('receive()')
    this.#isReceiving = true
    this.#isSettled = false
    void Promise.resolve(this.#channel.receive()).then((batch) => {
      const shown = inspect(batch, { breakLength: Infinity })
      this.#isReceiving = false
      this.#lab.note(`receive() resolves with ${shown}`)
      if (!Array.isArray(batch) || batch.length < least)
        return this.#lab.fail(TAKES_ALL, `receive returned ${shown}, but should return an array of at least ${least}.`)
      if (batch.includes(FOREIGN))
        this.#lab.fail(
          'each channel has its own messages',
          'receive returned a message that was sent to a second channel. Keep the buffer in a field of each instance.',
        )
      const expected = this.#outstanding.splice(0, batch.length)
      if (expected.length < batch.length || expected.some((message, index) => message !== batch[index]))
        this.#lab.fail(FIFO, `receive returned ${shown}, but the next messages were ${inspect(expected)}.`)
      if (batch.length > this.#capacity)
        this.#lab.fail(BOUNDED, `receive returned ${shown}, and the capacity is ${this.#capacity}.`)
      this.#batches.push([batch, batch.length])
    })
  }

  tick(): void {}

  /** No simulated time passes, so a channel that needs a timer fails. */
  async settle(): Promise<void> {
    await this.#lab.sleep(0)
    this.#isSettled = true
    const held = this.#outstanding.length - this.#waitingSenders
    if (this.#isReceiving && this.#outstanding.length > 0)
      this.#lab.fail(TAKES_ALL, `receive is still waiting, although ${inspect(this.#outstanding[0])} was sent.`)
    if (held > this.#capacity)
      this.#lab.fail(
        BOUNDED,
        `It accepted ${held} messages that are not received yet, and its capacity is ${this.#capacity}.`,
      )
    if (this.#waitingSenders > 0 && held < this.#capacity)
      this.#lab.fail(
        'send resolves once there is room',
        `A send is still waiting, although ${this.#holding(Math.max(0, held))}.`,
      )
    if (this.#batches.some(([batch, length]) => batch.length !== length))
      this.#lab.fail(FIFO, 'The channel changed an array after receive had returned it.')
  }

  async drain(): Promise<void> {
    for (await this.settle(); this.#outstanding.length > 0; await this.settle()) this.receive()
  }

  #nextMessage(): unknown {
    return this.#calls++ < this.#values.length ? this.#values[this.#calls - 1] : this.#calls
  }

  #holding(count: number): string {
    return `the channel held ${count} of ${this.#capacity} messages`
  }
}

async function run(lab: Lab, { capacity, actions }: Plan, values: readonly unknown[] = []): Promise<void> {
  const { host } = await lab.program().start([])
  const exported = () => Object(host.copies.get(process)).minikvExports
  await lab.until(() => exported() !== undefined, 1_000)
  const Class = exported()?.Channel
  if (typeof Class !== 'function') lab.fail('channel.ts exports the class Channel', 'It has no such export.')
  lab.note(`new Channel(${capacity})`)
  const trial = new Trial(lab, new Class(capacity), capacity, values)
  void new Class(capacity + 1).send(FOREIGN)
  for (const action of actions) {
    const pending = trial[action]()
    if (action === 'tick' || action === 'settle') await pending
  }
  await trial.drain()
}

function* smaller(plan: Plan): Generator<Plan> {
  for (const actions of sublists(plan.actions)) yield { ...plan, actions }
  if (plan.capacity > 1) yield { ...plan, capacity: plan.capacity - 1 }
}

function scripted(name: string, capacity: number, actions: readonly Action[], values?: readonly unknown[]): Check {
  const plan = () => ({ capacity, actions })
  return simulated<Plan>({
    name,
    entry: 'channel.ts',
    isExhaustive: true,
    plan,
    smaller,
    run: (lab, each) => run(lab, each, values),
  })
}

/** The checks of step 1b. */
export const CHANNEL_CHECKS: readonly Check[] = inCheckpoints(
  [
    scripted('receive takes all messages that were sent, in order', 3, ['send', 'send', 'send']),
    scripted('receive waits for a send', 2, ['receive', 'settle', 'send', 'settle', 'receive', 'settle', 'send']),
    scripted(
      'any value can be a message',
      ODD_VALUES.length,
      ['receive', ...ODD_VALUES.map((): Action => 'send')],
      ODD_VALUES,
    ),
  ],
  [
    scripted('send waits while the channel is full', 2, ['send', 'send', 'send']),
    scripted('trySend and send share one buffer', 3, ['trySend', 'send', 'trySend']),
    scripted('trySend wakes the receiver', 2, ['receive', 'settle', 'trySend', 'settle', 'receive', 'settle', 'send']),
    scripted('trySend refuses a message when the channel is full', 2, [
      'trySend',
      'trySend',
      'settle',
      'trySend',
      'receive',
      'settle',
      'trySend',
    ]),
    scripted('send waits for room, and nobody overtakes it', 2, [
      'send',
      'send',
      'send',
      'send',
      'send',
      'settle',
      'receive',
      'trySend',
      'send',
    ]),
    scripted('any value can wait for room', 2, ['receive', ...ODD_VALUES.map((): Action => 'send')], ODD_VALUES),
    simulated<Plan>({
      name: 'any mix of calls keeps the order and the bound',
      entry: 'channel.ts',
      seeds: 20,
      shrinkRunsMax: 200,
      plan: (random) => ({
        capacity: random.integer(1, 4),
        actions: Array.from({ length: 60 }, () => RANDOM_ACTIONS[random.integer(0, RANDOM_ACTIONS.length)] ?? 'tick'),
      }),
      run: (lab, plan) => run(lab, plan),
      smaller,
    }),
  ],
)
