/**
 * A cluster loses all of its disks, and a new cluster takes over its addresses, with or without a backup. The clients
 * don't know, and keep using their old sessions and revisions.
 */
import { beforeEach, expect, test } from 'vitest'
import { clientNetwork } from '#key-value-service/checker/client-network'
import { KeyValueClient } from '#key-value-service/client/client'
import { openWatch } from '#key-value-service/http/watch-api'
import type { LogOperation } from '#key-value-service/operation'
import type { Outcome } from '#key-value-service/service'
import { Watches } from '#key-value-service/watch/watches'
import { constant } from '#message-passing/distributions'
import { Simulation } from '#message-passing/simulation'
import { VirtualClock } from '#message-passing/virtual-clock'
import { SEGMENT_OPTIONS, type Segment } from '#networking/transport/segment'
import { SimulatedService } from '../../../07-key-value-service/fixtures/simulated-service.ts'
import { fromText } from '../../../07-key-value-service/fixtures/store-bytes.ts'

const SERVERS = ['a', 'b', 'c']
const price = fromText('price')
/** A realistic wall-clock time, in ms since 1970. */
const TODAY_MS = Date.UTC(2026, 0, 1)

let world: Simulation<Segment>
let service: SimulatedService

async function startCluster(logBytesMin?: number): Promise<void> {
  world = new Simulation<Segment>({ seed: 2, ...SEGMENT_OPTIONS, link: { latencyMs: constant(2) } })
  service = new SimulatedService(world, SERVERS, logBytesMin)
  service.adapt = (options) => ({ ...options, wallClockMs: () => TODAY_MS + options.wallClockMs() })
  await world.run(1_000)
}

beforeEach(() => startCluster())

/** Starts a client on its own host, which keeps running whatever happens to the servers. */
async function client(name: string): Promise<KeyValueClient> {
  const ask = clientNetwork(world, service, 0)
  return new Promise((resolve) => {
    world.host(name, async ({ clock, random }) => {
      resolve(new KeyValueClient({ clock, random, nodes: SERVERS, ask }))
      await new Promise(() => {})
    })
    void world.run(world.nowMs + 1)
  })
}

/** Runs the simulation until the promise settles. Returns its value, or the code of its error. */
async function resultOf<T>(promise: Promise<T>): Promise<T | string> {
  let result: { readonly value: T | string } | undefined
  promise.then(
    (value) => {
      result = { value }
    },
    (error) => {
      result = { value: String(error.code) }
    },
  )
  while (result === undefined) await world.run(world.nowMs + 5)
  return result.value
}

const leader = () => service.running.find(({ status }) => status.role === 'leader')

async function ask(update: LogOperation): Promise<Outcome> {
  const outcome = await resultOf(new Promise<Outcome>((resolve) => leader()?.update(update, resolve)))
  return typeof outcome === 'string' ? expect.fail(outcome) : outcome
}

const set = (key: string, value: string) =>
  ({
    kind: 'set',
    key: fromText(key),
    value: fromText(value),
    condition: undefined,
    expiresAfterMs: undefined,
  }) as const

async function loseAll(): Promise<void> {
  for (const id of SERVERS) world.crash(id)
  for (const id of SERVERS) service.replaceDisk(id)
  for (const id of SERVERS) world.restart(id)
  await world.run(world.nowMs + 2_000)
}

/** Restores a backup with a price and the revision `above`. Returns the revision of the first change. */
async function restore(above: number): Promise<number> {
  const begun = await ask({ kind: 'beginAnew', above })
  expect(begun.kind).toBe('number')
  const answer = await ask({ kind: 'transaction', guards: [], steps: [set('price', '10')], otherwise: [] })
  return answer.kind === 'transaction' ? answer.revision : expect.fail(answer.kind)
}

test.each([true, false])(
  'a client never receives the response to another client’s command (backup restored: %s)',
  async (isRestored) => {
    const [ada, ben] = [await client('Ada'), await client('Ben')]
    await resultOf(ada.set(price, fromText('10')))
    await resultOf(ben.set(fromText('stock'), fromText('3')))
    await loseAll()
    if (isRestored) await restore(3)
    for (const stock of ['2', '1', '0']) await resultOf(ben.set(fromText('stock'), fromText(stock)))
    const revision = await resultOf(ada.set(price, fromText('99')))
    const found = await resultOf(ada.get(price))
    expect(found).toEqual({ value: fromText('99'), revision })
  },
)

test('a client that was waiting for a response gets an unknown outcome', async () => {
  const ada = await client('Ada')
  await resultOf(ada.set(price, fromText('10')))
  const change = ada.set(price, fromText('11'))
  await world.run(world.nowMs + 5) // the write has arrived, and its response is in flight
  await loseAll()
  await restore(3)
  expect(await resultOf(change)).toBe('UNKNOWN')
  expect(await resultOf(ada.set(price, fromText('12'))), 'the next write opens a new session').toBeGreaterThan(3)
})

test('a revision is never reused for another value, whichever backup is restored and however often', async () => {
  const ada = await client('Ada')
  let last = Number(await resultOf(ada.set(price, fromText('11'))))
  for (const above of [last, 1, 1]) {
    await loseAll()
    const first = await restore(above)
    expect(first).toBeGreaterThan(last)
    expect(
      await resultOf(ada.set(price, fromText('12'), { ifRevision: last })),
      'a write that expects a lost revision',
    ).toBe(undefined)
    last = Number(await resultOf(ada.set(price, fromText('13'), { ifRevision: first })))
    expect(last).toBeGreaterThan(first)
  }
})

test('a restore succeeds only in an empty cluster', async () => {
  await ask(set('price', '10'))
  expect(await ask({ kind: 'beginAnew', above: 5 })).toEqual({ kind: 'absent' })
  await ask({ kind: 'expire', key: price, lifetime: { kind: 'lasting', ms: 100 }, only: [] })
  await world.run(world.nowMs + 200)
  expect(await ask({ kind: 'beginAnew', above: 5 }), 'its only key has expired').toMatchObject({ kind: 'number' })
})

test('a watch from the lost cluster cannot resume, with or without a backup', async () => {
  const clock = new VirtualClock()
  let watches = new Watches({ clock, revision: 0, hasLeader: () => true })
  /** Returns the first messages for a watcher that resumes after revision 500. */
  const resumeWatch = async () => {
    const received: string[] = []
    const node = leader() ?? expect.fail('there is no leader')
    const listener = {
      send: (message: string) => received.push(message) > 0,
      end: (reason: string) => received.push(reason),
    }
    openWatch(node, watches, { prefix: price, after: 500 }, listener)
    await world.run(world.nowMs + 100)
    await clock.advance(0)
    return received
  }
  await loseAll()
  const id = leader()?.status.id
  watches = new Watches({ clock, revision: 0, hasLeader: () => true })
  service.onChanges = (from, changes) => {
    if (from === id) watches.record(changes)
  }
  expect(await resumeWatch()).toEqual(['ahead'])
  await restore(501)
  expect(await resumeWatch()).toEqual(['compacted'])
})

test.each([
  ['the log', undefined],
  ['a snapshot', 300],
])('servers that restart from %s continue the revisions and session IDs', async (_, logBytesMin) => {
  await startCluster(logBytesMin)
  const last = await restore(3)
  const session = await ask({ kind: 'openSession' })
  for (let count = 0; count < 20; count++) await ask(set(`other ${count}`, 'a value that makes the log longer'))
  for (const id of SERVERS) world.crash(id)
  for (const id of SERVERS) world.restart(id)
  await world.run(world.nowMs + 2_000)
  expect(service.snapshotsFound > 0).toBe(logBytesMin !== undefined)
  const next = await ask({ kind: 'transaction', guards: [], steps: [set('price', '11')], otherwise: [] })
  expect(next).toMatchObject({ revision: last + 21 })
  const number = session.kind === 'number' ? Number(session.number) : 0
  expect(await ask({ kind: 'openSession' })).toEqual({ kind: 'number', number: number + 1 })
})

test('a restored cluster counts from the time in ms multiplied by 1,000, or from far above a later backup', async () => {
  const startMs = TODAY_MS + world.nowMs
  expect((await restore(3)) / 1_000).toSatisfy((atMs: number) => startMs <= atMs && atMs <= TODAY_MS + world.nowMs)
  await ask({ kind: 'delete', keys: [price] })
  expect(await restore(2e15)).toBeGreaterThan(2e15 + 1e9)
})
