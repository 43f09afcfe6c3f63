/** Checks with chapter 7's linearizability checker what the clients of two nodes see while etcd's leader is killed. */
// @module-tag exhaustive
import { expect, test } from 'vitest'
import { type Completion, History } from '#key-value-service/checker/history'
import type { KeyInput, KeyOutput } from '#key-value-service/checker/history-model'
import type { Service } from '#key-value-service/service'
import { RealClock } from '#message-passing/clock.node'
import { Random } from '#message-passing/random'
import { EtcdNode } from '#production/etcd/etcd-node.node'
import { expectLinearizable, randomOperation } from '../../../07-key-value-service/fixtures/service-clients.ts'
import { askNode } from '../../../07-key-value-service/fixtures/service-history.ts'
import { EtcdServers, NO_ETCD } from '../etcd-server.ts'

const CLIENTS = 8
const KEYS = 3

/** The number of operations before the leader is killed, and again after it. */
const OPERATIONS = 150

/** Clients that each send one request at a time until they are stopped. */
class Clients {
  readonly history = new History<KeyInput, KeyOutput>()
  readonly #acting: readonly Promise<void>[]
  #ended = 0
  #awaited: { readonly count: number; resolve(): void } | undefined
  #isStopped = false

  constructor(services: readonly Service[]) {
    this.#acting = services.map((service, place) => this.#act(place, service))
  }

  /** Resolves when `count` more operations have ended. */
  more(count: number): Promise<void> {
    return new Promise((resolve) => {
      this.#awaited = { count: this.#ended + count, resolve }
    })
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    await Promise.all(this.#acting)
  }

  async #act(place: number, service: Service): Promise<void> {
    const random = new Random(place)
    for (let count = 0; !this.#isStopped; count++) {
      const input = randomOperation(random, `k${random.integer(0, KEYS)}`, count * CLIENTS + place)
      // Each operation gets a new client name, because the outcome of the previous one may still be unknown.
      const end = this.history.begin(`${place}/${count}`, input)
      end(await new Promise<Completion<KeyOutput>>((resolve) => askNode(service, input, resolve)))
      this.#ended += 1
      if (this.#ended === this.#awaited?.count) this.#awaited.resolve()
    }
  }
}

test('the history of two nodes’ clients is linearizable while etcd’s leader is killed', async (context) => {
  await using servers = await EtcdServers.start(3)
  if (servers === undefined) return context.skip(NO_ETCD)
  const { addresses } = servers
  const clock = new RealClock()
  const nodes = ['a', 'b'].map((id, place) => {
    const own = [...addresses.slice(place), ...addresses.slice(0, place)]
    return new EtcdNode({ id, members: ['a', 'b'], cluster: 'blue', clock, log() {}, addresses: own })
  })
  const backends = await Promise.all(nodes.map((node) => node.open()))
  const [a, b] = backends.map(({ service }) => service)
  if (a === undefined || b === undefined) return expect.fail('expected two nodes')
  const clients = new Clients(Array.from({ length: CLIENTS }, (_, place) => (place % 2 === 0 ? a : b)))
  await clients.more(OPERATIONS)
  await servers.kill(await servers.leader())
  await clients.more(OPERATIONS)
  await clients.stop()
  await Promise.all(backends.map((backend) => backend.stop()))
  expectLinearizable(clients.history)
}, 30_000)
