// @module-tag exhaustive
import { test } from 'vitest'
import { sleep } from '#message-passing/clock'
import type { Host } from '#message-passing/simulation/host'
import type { CheckResult } from '#message-passing/simulation/invariants'
import { StreamLog } from '#streams-and-shards/events/stream-log'
import { stream } from '#streams-and-shards/stream/value'
import type { EventHandler } from '#streams-and-shards/workers/effect'
import { groupPartition, partitionOf, stateKey } from '#streams-and-shards/workers/group-partition'
import { GroupWorker } from '#streams-and-shards/workers/group-worker'
import { retryingClient } from '#streams-and-shards/workers/retrying-client'
import { isPrefixBill } from '../../../09-streams-and-shards/fixtures/billing.ts'
import { FlakyStore } from '../../../09-streams-and-shards/fixtures/flaky-store.ts'
import { simulated } from '../../../harness/simulated.ts'

const SEEDS = Number(process.env.SEEDS ?? 10)
const PARTITIONS = 3
const LEASE_MS = 1_000
const END_MS = 20_000
const CALM_FROM_MS = 8_000
const ORDERS = 12
/** The customers of each till. */
const TILLS = { 'till 1': ['ada', 'ben', 'cleo'], 'till 2': ['dan', 'eve', 'finn'] }

const encoder = new TextEncoder()
const decoder = new TextDecoder()

/** Adds `ada 7` to ada's bill, and sends `ada 7 receipt` to another partition, which files it. */
const decide: EventHandler = async ({ event }, lookAt) => {
  const [customer = '', number = '', kind = 'bill'] = decoder.decode(event).split(' ')
  const name = `${kind} of ${customer}`
  const before = await lookAt(name)
  const receipt = { partition: elsewhere(customer), event: encoder.encode(`${customer} ${number} receipt`) }
  return {
    writes: new Map([[name, before === undefined ? number : `${before} ${number}`]]),
    events: kind === 'bill' ? [receipt] : [],
  }
}

/** Returns the partition that files a customer's receipts. */
function elsewhere(customer: string): number {
  return (partitionOf(customer, PARTITIONS) + 1) % PARTITIONS
}

/** Verifies the bills and receipts whenever the store has changed. */
class Books {
  readonly #store: FlakyStore<unknown>
  /** Each customer's order numbers, in order. */
  readonly ordered = new Map<string, number[]>()
  #revision = -1
  isRight: CheckResult = true
  isDone: CheckResult = 'nothing was ordered'

  constructor(store: FlakyStore<unknown>) {
    this.#store = store
  }

  verify(): void {
    const { revision } = this.#store.store
    if (revision === this.#revision) return
    this.#revision = revision
    this.isDone = true
    for (const customer of this.ordered.keys()) {
      this.#compare('bill', customer, partitionOf(customer, PARTITIONS))
      this.#compare('receipt', customer, elsewhere(customer))
    }
  }

  #compare(kind: string, customer: string, partition: number): void {
    const name = `${kind} of ${customer}`
    const found = this.#store.text(stateKey(groupPartition('billing', partition, PARTITIONS), name))
    const right = this.ordered.get(customer)?.join(' ') ?? ''
    if (found !== right) this.isDone = `the ${name} has ${found}, but the orders were ${right}`
    const finding = found === undefined || isPrefixBill(found, right)
    if (finding !== true) this.isRight = `${name}: ${finding}`
  }
}

test(
  'a group bills each order and files each receipt once and in order, despite lost workers, responses and leases',
  () =>
    simulated(
      {
        hosts: [2, 3],
        durationMs: END_MS,
        calmMs: END_MS - CALM_FROM_MS,
        seeds: SEEDS,
        twiceEvery: SEEDS,
        shrinkRunsMax: 20,
        faults: { crash: 4, pause: 4 },
      },
      (simulation, hosts) => {
        const storeFaults = { loss: 0.02, delayMsMax: 1_000, calmFromMs: CALM_FROM_MS }
        const store = new FlakyStore(simulation, storeFaults, { stream })
        const books = new Books(store)
        const reach = (host: Host<unknown>) => {
          const client = store.clientFor(host)
          const keys = retryingClient(host.clock, () => client)
          return { clock: host.clock, keys, log: new StreamLog(keys, 'orders', PARTITIONS) }
        }
        for (const [till, customers] of Object.entries(TILLS)) {
          simulation.host(till, async (host) => {
            const { log, clock } = reach(host)
            for (let serial = 1; serial <= ORDERS; serial++) {
              const customer = customers[host.random.integer(0, customers.length)] ?? ''
              books.ordered.set(customer, [...(books.ordered.get(customer) ?? []), serial])
              const event = encoder.encode(`${customer} ${serial}`)
              await log.append(partitionOf(customer, PARTITIONS), { sender: till, serial }, event)
              await sleep(clock, host.random.integer(0, 500))
            }
          })
        }
        let starts = 0
        for (const host of hosts) {
          simulation.host(host, (host) => {
            starts += 1
            const worker = new GroupWorker({
              ...{ ...reach(host), decide, leaseMs: LEASE_MS, partitionCount: PARTITIONS, group: 'billing' },
              ...{ name: `${host.name}-${starts}`, keyOf: (event) => decoder.decode(event).split(' ')[0] ?? '' },
              onFailure: ({ error }) => host.note(`${error}`),
            })
            return worker.run(new AbortController().signal)
          })
        }
        simulation.rules.always('each order is billed once, and has one receipt', () => {
          books.verify()
          return books.isRight
        })
        const last = 'every order is billed once the faults stop'
        simulation.rules.eventually(last, END_MS, () =>
          simulation.nowMs > CALM_FROM_MS ? books.isDone : 'the faults have not stopped yet',
        )
      },
    ),
  180_000,
)
