/**
 * The clients of the simulated service and their actions. Connections break, and each client retries in its session.
 */

import { clientNetwork } from '#key-value-service/checker/client-network'
import { KeyValueClient } from '#key-value-service/client/client'
import { BODY_BYTES_MAX } from '#key-value-service/http/api'
import type { Outcome } from '#key-value-service/service'
import type { Random } from '#message-passing/random'
import { RpcError } from '#networking/rpc/status'
import { fromText } from '../../07-key-value-service/fixtures/store-bytes.ts'
import { nameOf, valueNamed } from './names.ts'
import { type Acts, pick, type ServiceSimulation } from './world.ts'

const NAMES = ['ada', 'ben', 'eve']
const KEYS = 3
const LOCKS = 2
/** Every non-empty value is long enough for its name. */
const SHORT_BYTES_MIN = 10
const SHORT_BYTES_MAX = 200
const LARGE_BYTES_MAX = BODY_BYTES_MAX
/** The number of concurrent large writes. Together they can exceed the size of one AppendEntries message. */
const AT_ONCE_MAX = 3
const LOCK_MS_MAX = 1_500

/** The factor by which a node's clock may run slow. */
const DRIFT = 1.2

/** The probability that a connection breaks before the request arrives, and again before the response does. */
const BROKEN = 0.05

export const CLIENT_ACTIONS: Acts = {
  'a write': [30, ({ clients }, random) => clients.write(random)],
  'an empty write': [3, ({ clients }, random) => clients.write(random, 0)],
  'large writes at once': [1, ({ clients }, random) => clients.writeMuch(random)],
  'a write on condition': [10, ({ clients }, random) => clients.swap(random)],
  'a deletion': [5, ({ clients }, random) => clients.delete(random)],
  'a read': [30, ({ clients }, random) => clients.read(random)],
  'a read that may be old': [10, ({ clients }, random) => clients.read(random, 1_000)],
  'a page of keys': [10, (world, random) => readPages(world, random)],
  'a lock': [10, (world, random) => lock(world, random)],
}

interface Client {
  readonly name: string
  readonly client: KeyValueClient
}

export class Clients {
  readonly #world: ServiceSimulation
  readonly #clients: Client[] = []

  constructor(world: ServiceSimulation) {
    this.#world = world
    const { simulation, nodes } = world
    const ask = clientNetwork(simulation, world, BROKEN)
    for (const name of NAMES) {
      simulation.host(name, async ({ clock, random }) => {
        this.#clients.push({ name, client: new KeyValueClient({ clock, random, nodes, ask }) })
        await new Promise(() => {})
      })
    }
  }

  write(random: Random, length = random.integer(SHORT_BYTES_MIN, SHORT_BYTES_MAX)): Promise<void> {
    return this.#write(random, length, async () => undefined)
  }

  /** Writes several large values to random keys. */
  async writeMuch(random: Random): Promise<void> {
    const lengths = Array.from({ length: random.integer(1, AT_ONCE_MAX + 1) }, () => random.integer(1, LARGE_BYTES_MAX))
    await Promise.all(lengths.map((length) => this.write(random, length)))
  }

  /** Reads a key, and writes it only if its revision is unchanged. */
  swap(random: Random): Promise<void> {
    return this.#write(
      random,
      SHORT_BYTES_MIN,
      async ({ client }, key) => (await client.get(fromText(key)))?.revision ?? 0,
    )
  }

  #write(
    random: Random,
    length: number,
    condition: (client: Client, key: string) => Promise<number | undefined>,
  ): Promise<void> {
    const { model } = this.#world
    return this.#run(random, async (caller, key) => {
      const ifRevision = await condition(caller, key)
      const value = length === 0 ? '' : `${this.#world.next()}`
      const bytes = length === 0 ? new Uint8Array(0) : valueNamed(value, length)
      const since = model.told()
      const { name, client } = caller
      const write = client.set(fromText(key), bytes, ifRevision === undefined ? {} : { ifRevision })
      const onlyIf = ifRevision === undefined ? '' : `, if its revision is ${ifRevision}`
      this.#world.note(name, `writes ${value || 'nothing'} (${length} bytes) to ${key}${onlyIf}`)
      try {
        const revision = await write
        if (revision === undefined)
          model.sees(name, key, `no tag ${ifRevision}`, since, ({ tag }) => tag !== ifRevision)
        else model.done(name, key, value, revision, since, ifRevision)
      } catch (error) {
        if (value !== '' && error instanceof RpcError && !error.mayHaveHappened) model.notDone(name, value)
        throw error
      }
    })
  }

  delete(random: Random): Promise<void> {
    const { model } = this.#world
    return this.#run(random, async ({ name, client }, key) => {
      const since = model.told()
      this.#world.note(name, `deletes ${key}`)
      await client.delete(fromText(key))
      // Whether or not the key existed, it must have been absent at some moment.
      model.sees(name, key, 'nothing', since, ({ value }) => value === undefined)
    })
  }

  read(random: Random, ageMsMax = 0): Promise<void> {
    const { model } = this.#world
    return this.#run(random, async ({ name, client }, key) => {
      const since = model.told(DRIFT * ageMsMax)
      const found = await client.get(fromText(key), { ageMsMax })
      const value = found && nameOf(found.value)
      this.#world.note(name, `reads ${value ?? 'nothing'} in ${key}${ageMsMax > 0 ? ', which may be stale' : ''}`)
      model.sees(name, key, value ?? 'nothing', since, (state) => state.value === value)
      if (found !== undefined) model.tell(found.revision)
    })
  }

  /** Runs an operation with a random client and key. The operation may fail with an `RpcError`. */
  #run(random: Random, work: (client: Client, key: string) => Promise<void>): Promise<void> {
    const client = pick(random, this.#clients)
    if (client === undefined) throw new Error('the clients have not started')
    const key = `k${random.integer(0, KEYS)}`
    return this.#world.during(`the operation of ${client.name} on ${key}`, () =>
      work(client, key).catch((error) => {
        if (!(error instanceof RpcError)) throw error
      }),
    )
  }
}

/** Reads all keys page by page, either through the log or with ReadIndex. */
async function readPages(world: ServiceSimulation, random: Random): Promise<void> {
  const { model } = world
  const id = pick(random, world.nodes) ?? ''
  const method = random.chance(0.5) ? 'query' : 'read'
  for (let from: string | undefined = 'k'; from !== undefined;) {
    const since = model.told()
    const query = { kind: 'range', prefix: fromText('k'), from: fromText(from), limit: 1_000 } as const
    const outcome: Outcome | undefined = await world.ask<Outcome>(world.node(id), (node, settle) =>
      node[method](query, settle),
    )
    if (outcome?.kind !== 'range') return
    const first = from
    const next: string | undefined = outcome.next && nameOf(outcome.next)
    const isOnPage = (key: string) => key.startsWith('k') && key >= first && (next === undefined || key < next)
    const page = new Map(outcome.entries.map(({ key, value }) => [nameOf(key), nameOf(value)]))
    world.note(id, `returns all keys from ${first} to ${next ?? 'the last'} at revision ${outcome.revision}`)
    model.page(`a client of ${id}`, isOnPage, page, outcome.revision, since)
    from = next
  }
}

/** Acquires a lock with a TTL, if it is free. */
async function lock(world: ServiceSimulation, random: Random): Promise<void> {
  const id = pick(random, world.nodes) ?? ''
  const key = `lock${random.integer(0, LOCKS)}`
  const value = `${world.next()}`
  const expiresAfterMs = random.integer(1, LOCK_MS_MAX)
  if (!world.operators.isUpgraded) world.model.lock(value, expiresAfterMs) // an older release trusts the wall clock
  world.note(id, `receives a request to set ${key} to ${value} for ${expiresAfterMs} ms`)
  const set = {
    kind: 'set',
    key: fromText(key),
    value: valueNamed(value, 0),
    condition: { kind: 'absent' },
    expiresAfterMs,
  } as const
  const step = { kind: 'transaction', guards: [], steps: [set], otherwise: [] } as const
  const outcome = await world.ask<Outcome>(world.node(id), (node, settle) => node.update(step, settle))
  if (outcome?.kind === 'not done') world.model.notDone(`a client of ${id}`, value)
}
