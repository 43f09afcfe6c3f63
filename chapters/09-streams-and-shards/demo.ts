/**
 * Chapter 9 demo. Workers bill the orders of a box office. One worker crashes, another joins, and the data moves to
 * another machine. In the end, every order has been billed exactly once.
 */
import { SimulatedService } from '#key-value-service/checker/simulated-service'
import { sleep } from '#message-passing/clock'
import { exponential } from '#message-passing/distributions'
import { Simulation } from '#message-passing/simulation'
import type { Host } from '#message-passing/simulation/host'
import { SEGMENT_OPTIONS, type Segment } from '#networking/transport/segment'
import { json } from '#serialization/json/json'
import { string, struct, u53, union } from '#serialization/schema'
import type { EventLog } from '#streams-and-shards/events/event-log'
import type * as JetStream from '#streams-and-shards/events/jetstream-log.node'
import { StreamLog } from '#streams-and-shards/events/stream-log'
import type { Step } from '#streams-and-shards/move'
import { MovingService } from '#streams-and-shards/simulated/moving-service'
import { stream } from '#streams-and-shards/stream/value'
import { partitionOf } from '#streams-and-shards/workers/group-partition'
import { GroupWorker } from '#streams-and-shards/workers/group-worker'
import { type KvOperations, type RetryingClient, retryingClient } from '#streams-and-shards/workers/retrying-client'
import { TypedEvents } from '#streams-and-shards/workers/typed-events'
import { runIfMain } from '../commands/run-if-main.ts'
import { BadFlag, type DemoContext, heading, numberWithin } from '../demo-context.ts'
import { legend, printEvent, SceneStuck, suggest } from '../demo-scenes.ts'

/** The demo's command-line flags, with their defaults. */
export const flags = {
  partitions: 'the number of partitions, from 1 to 16 (default: 6)',
  engine: "where the orders are stored: ours for the service's streams, or nats for NATS JetStream (default: ours)",
  server: 'the address of the NATS server (default: 127.0.0.1:4222)',
  twice: 'the percentage of orders that the box office writes twice, from 0 to 100 (default: 20)',
} as const

/** The module that is loaded for `--engine nats`. */
export const outside = '#streams-and-shards/events/jetstream-log.node'

const STEP_MS = 20
const LEASE_MS = 1_000
/** A partition assignment is printed once it has been stable for this long. */
const STABLE_MS = 60
const COLUMN = 24
/** The rate at which the box office produces orders. */
const ORDERS_A_SECOND = 20
const CUSTOMERS = ['ada', 'ben', 'cleo', 'dan', 'eve', 'finn', 'gus', 'hana', 'ida', 'jon', 'kai', 'lea']

/** Runs the sections of the demo in order. */
export async function demo(context: DemoContext): Promise<void> {
  const partitions = numberWithin(context.options, 'partitions', { usual: 6, least: 1, most: 16 })
  const twice = numberWithin(context.options, 'twice', { usual: 20, least: 0, most: 100 }) / 100
  const jetStream = await openJetStream(context)
  try {
    await play(context, new Office(context, jetStream, partitions, twice), partitions)
  } finally {
    await jetStream?.destroy()
  }
}

/** Opens a temporary JetStream log if the flags ask for one. */
async function openJetStream(context: DemoContext): Promise<JetStream.JetStreamLog | undefined> {
  const { options, print } = context
  const { engine = 'ours', server = '127.0.0.1:4222' } = options
  if (engine === 'ours') return undefined
  if (engine !== 'nats') throw new BadFlag(`--engine must be ours or nats, not ${engine === true ? 'nothing' : engine}`)
  if (server === true) throw new BadFlag('--server requires an address, such as 127.0.0.1:4222')
  if (context.outside === undefined)
    throw new BadFlag('--engine nats needs network access, which is not available here')
  const { JetStreamLog, NoJetStream } = (await context.outside()) as typeof JetStream // see `outside`
  try {
    const log = await JetStreamLog.temporary(server)
    print(`The orders are in NATS JetStream, at ${server}`)
    return log
  } catch (error) {
    if (!(error instanceof NoJetStream)) throw error
    throw new BadFlag(`${error.message}. Start one with \`nats-server -js\`, or specify another with --server`)
  }
}

async function play(context: DemoContext, office: Office, partitions: number): Promise<void> {
  heading(context, `1. Two workers bill the orders of ${partitions} partitions`)
  legend(
    context,
    'The orders are divided by customer into partitions, which are numbered from 0.',
    'A row lists the partitions that each worker owns. A worker owns a partition through a lease,',
    'which expires unless the worker renews it.',
  )
  office.start('worker 1')
  office.start('worker 2')
  await office.play(2_000)
  heading(context, '2. Worker 2 dies, and its partitions have no owner until its leases expire')
  office.world.crash('worker 2')
  await office.play(2_500)
  heading(context, '3. Worker 3 joins and waits until worker 1 has finished')
  office.forget('worker 2')
  office.start('worker 3')
  await office.play(2_000)
  heading(context, '4. The bills move from machine a to machine d')
  await office.move(['b', 'c', 'd'])
  heading(context, '5. Is every bill correct?')
  await office.end()
  suggest(context, '09-streams-and-shards', {
    'npm run chapter 9 -- --twice 100': 'write every order twice',
  })
}

const orders = new TypedEvents(
  json(
    union('kind', {
      bought: struct({ customer: string, price: u53 }),
      returned: struct({ customer: string, price: u53 }),
    }),
  ),
)

/** The event handler. A customer's bill holds the total and the number of orders. */
const bill = orders.decide({
  bought: async ({ customer, price }, lookAt) => billed(customer, await lookAt(customer), price),
  returned: async ({ customer, price }, lookAt) => billed(customer, await lookAt(customer), -price),
})

function billed(customer: string, before: string | undefined, price: number) {
  const [sum = 0, count = 0] = before?.split(' ').map(Number) ?? []
  return { writes: new Map([[customer, `${sum + price} ${count + 1}`]]), events: [] }
}

/** Simulates the box office, its workers and the service that stores the bills, and prints notable events. */
class Office {
  readonly world: Simulation<Segment>
  readonly #context: DemoContext
  readonly #jetStream: EventLog | undefined
  readonly #partitions: number
  readonly #service: SimulatedService
  readonly #moving: MovingService
  readonly #workers = new Map<string, GroupWorker>()
  /** The expected total and order count for each customer. */
  readonly #due = new Map<string, { sum: number; count: number }>()
  /** The bills as stored in the service. */
  readonly #bills = new Map<string, string>()
  #revision = 0
  #ordered = 0
  #duplicates = 0
  #isOpen = true
  /** The assignment that was last printed, the current one, and when the current one began. */
  #printed = ''
  #assignment = ''
  #assignedAtMs = 0

  constructor(context: DemoContext, jetStream: EventLog | undefined, partitions: number, twice: number) {
    this.#context = context
    this.#jetStream = jetStream
    this.#partitions = partitions
    this.world = new Simulation({ seed: context.seed, ...SEGMENT_OPTIONS, link: { latencyMs: exponential(2) } })
    this.#service = new SimulatedService(this.world, ['a', 'b', 'c'])
    this.#service.adapt = (options) => ({ ...options, types: { stream } })
    this.#moving = new MovingService(this.#service)
    this.#service.onChanges = (_, { revision, changes }) => {
      if (revision <= this.#revision) return // already reported by another node
      this.#revision = revision
      for (const { key, value } of changes) {
        const [, customer] = /^billing\{\d+\}:(.+)$/.exec(new TextDecoder().decode(key)) ?? []
        if (customer !== undefined && value !== undefined) this.#bills.set(customer, new TextDecoder().decode(value))
      }
    }
    this.world.host('box office', (host) => this.#sell(host, twice))
  }

  /** Returns clients of the service and of the log for a program on this host. */
  #clientsOn(host: Host<Segment>): { readonly keys: RetryingClient; readonly log: EventLog } {
    const keys = retryingClient(host.clock, () => {
      const { serving } = this.#moving
      return viaHost(host, serving[Math.floor(host.random.uniform() * serving.length)])
    })
    return { keys, log: this.#jetStream ?? new StreamLog(keys, 'orders', this.#partitions) }
  }

  async #sell(host: Host<Segment>, twice: number): Promise<void> {
    const { clock, random } = host
    const { log } = this.#clientsOn(host)
    while (this.#isOpen) {
      await sleep(clock, 1_000 / ORDERS_A_SECOND)
      const customer = CUSTOMERS[random.integer(0, CUSTOMERS.length)] ?? ''
      const price = 10 * random.integer(2, 9)
      const { sum, count } = this.#due.get(customer) ?? { sum: 0, count: 0 }
      const isReturn = sum >= price && random.chance(0.2)
      this.#due.set(customer, { sum: sum + (isReturn ? -price : price), count: count + 1 })
      this.#ordered += 1
      const id = { sender: 'box office', serial: this.#ordered }
      const event = orders.encode({ kind: isReturn ? 'returned' : 'bought', customer, price })
      const partition = partitionOf(customer, this.#partitions)
      await log.append(partition, id, event)
      if (!random.chance(twice)) continue
      this.#duplicates += 1
      await log.append(partition, id, event) // a retry after a lost acknowledgement
    }
  }

  start(name: string): void {
    this.world.host(name, async (host) => {
      const worker = new GroupWorker({
        ...{ clock: host.clock, ...this.#clientsOn(host) },
        ...{ decide: bill, keyOf: (event) => orders.decode(event).customer, group: 'billing', name },
        ...{ partitionCount: this.#partitions, leaseMs: LEASE_MS },
        onFailure: ({ error }) => this.say(`${name}: ${error}`),
      })
      this.#workers.set(name, worker)
      await worker.run(new AbortController().signal)
    })
  }

  /** Removes a crashed worker from the output. */
  forget(name: string): void {
    this.#workers.delete(name)
  }

  say(text: string): void {
    printEvent(this.#context, this.world.nowMs, text)
  }

  get #billed(): number {
    return [...this.#bills.values()].reduce((count, text) => count + Number(text.split(' ')[1]), 0)
  }

  /** Advances the simulation and prints the partition assignment whenever it changes. */
  async play(ms: number, isOver: () => boolean = () => false): Promise<void> {
    for (const endMs = this.world.nowMs + ms; this.world.nowMs < endMs && !isOver();) {
      await this.world.run(this.world.nowMs + STEP_MS)
      await sleep(this.#context.clock, STEP_MS)
      this.#printAssignment()
    }
    this.say(`${this.#billed} of ${this.#ordered} orders are billed`)
  }

  #printAssignment(): void {
    const assignment = Array.from(this.#workers, ([name, { partitions }]) => {
      const what = this.world.isUp(name) ? partitions.join(' ') || 'nothing' : 'died'
      return `${name}: ${what}  `.padEnd(COLUMN)
    }).join('')
    if (assignment !== this.#assignment) this.#assignedAtMs = this.world.nowMs
    this.#assignment = assignment
    if (assignment === this.#printed || this.world.nowMs < this.#assignedAtMs + STABLE_MS) return
    this.#printed = assignment
    this.say(`${assignment}orders waiting: ${this.#ordered - this.#billed}`)
  }

  /** Moves the shard that holds the bills, one step at a time. */
  async move(nodes: readonly string[]): Promise<void> {
    let printed = ''
    let isMoved = false
    await this.play(10_000, () => {
      const step = this.#moving.step(nodes)
      isMoved = step === undefined
      if (step === undefined) return true
      const text = describeStep(step)
      if (text !== printed && text !== '') this.say(text)
      printed = text
      return false
    })
    if (!isMoved) throw new SceneStuck(`it waited 10 simulated seconds for the bills to move to ${nodes.join(', ')}`)
  }

  /** Closes the box office, waits for the workers to finish, and checks every bill. */
  async end(): Promise<void> {
    this.#isOpen = false
    await this.play(10_000, () => this.#billed >= this.#ordered)
    const isRight = [...this.#due].every(
      ([customer, { sum, count }]) => this.#bills.get(customer) === `${sum} ${count}`,
    )
    this.say(
      `${this.#duplicates} orders were written twice, and ${isRight ? 'each was billed once' : 'some bills are wrong'}`,
    )
  }
}

function describeStep(step: Step): string {
  switch (step.kind) {
    case 'add':
      return `machine ${step.node} gets a replica`
    case 'hand over':
      return `replica ${step.to} becomes the leader`
    case 'drain':
      return `machine ${step.id} redirects its clients to the others`
    case 'serve':
      return `machine ${step.id} accepts clients again`
    case 'remove':
      return `machine ${step.id} is drained and leaves`
    case 'wait':
      return ''
  }
}

/** Wraps a node so that its responses reach the host only while the host is up. */
function viaHost({ clock }: Host<Segment>, node: KvOperations | undefined): KvOperations | undefined {
  return (
    node && {
      update: (update, settle) => node.update(update, (outcome) => void clock.schedule(1, () => settle(outcome))),
      query: (query, settle) => node.query(query, (outcome) => void clock.schedule(1, () => settle(outcome))),
    }
  )
}

runIfMain(9, import.meta.url)
