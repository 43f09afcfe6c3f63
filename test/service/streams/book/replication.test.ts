/** Tests streams in a simulated cluster: replication, restarts and rolling upgrades. */
import { beforeEach, expect, test } from 'vitest'
import { ANSWER_MS, SimulatedService } from '#key-value-service/checker/simulated-service'
import type { Answer, LogOperation, Query } from '#key-value-service/operation'
import { respApi } from '#key-value-service/redis/connection'
import type { Outcome } from '#key-value-service/service'
import { Store } from '#key-value-service/store'
import { constant } from '#message-passing/distributions'
import { Simulation } from '#message-passing/simulation'
import { VirtualClock } from '#message-passing/virtual-clock'
import { SEGMENT_OPTIONS, type Segment } from '#networking/transport/segment'
import { BEFORE_ALL, compareIds } from '#streams-and-shards/stream/id'
import { appendTo, entriesAfter, entriesIn, idIn } from '#streams-and-shards/stream/operations'
import { stream } from '#streams-and-shards/stream/value'
import { BlockedClients } from '#streams-and-shards/stream-commands/blocked-clients'
import { streamCommands } from '#streams-and-shards/stream-commands/extension'
import { fromText, inText } from '../../../07-key-value-service/fixtures/store-bytes.ts'
import { ofRelease } from '../../simulation/older-release.ts'

const SERVERS = ['a', 'b', 'c']
const orders = fromText('orders')

let world: Simulation<Segment>
let service: SimulatedService

function begin(logBytesMin?: number): void {
  world = new Simulation<Segment>({ seed: 1, ...SEGMENT_OPTIONS, link: { latencyMs: constant(2) } })
  service = new SimulatedService(world, SERVERS, logBytesMin)
  service.types = { stream }
}

beforeEach(() => begin())

function pass(ms: number): Promise<void> {
  return world.run(world.nowMs + ms)
}

async function ask(id: string, operation: LogOperation | Query): Promise<Outcome> {
  let seen: Outcome = { kind: 'perhaps done', reason: 'no answer' }
  const settle = (outcome: Outcome) => {
    seen = outcome
  }
  if (operation.kind === 'look') service.node(id)?.read(operation, settle)
  else service.node(id)?.update(operation as LogOperation, settle) // the tests send no other queries
  await pass(ANSWER_MS + 200)
  return seen
}

/** Returns the seats in a node's stream of orders. */
async function seatsAt(id: string): Promise<string> {
  const found = entriesIn(await ask(id, entriesAfter(orders, BEFORE_ALL, 1_000)))
  return found?.entries.map(({ fields }) => fields.seat).join(' ') ?? 'no answer'
}

const order = (seat: number) => appendTo(orders, { seat: String(seat) })

test('a stream is replicated to all nodes, and survives a full restart from the log and from a snapshot', async () => {
  for (const logBytesMin of [undefined, 2_000]) {
    begin(logBytesMin)
    await pass(1_000)
    for (let seat = 1; seat <= 60; seat++) service.node('a')?.update(order(seat), () => {})
    await pass(1_000)
    const all = Array.from({ length: 60 }, (_, place) => place + 1).join(' ')
    for (const id of SERVERS) expect(await seatsAt(id), id).toBe(all)
    for (const id of SERVERS) world.crash(id)
    for (const id of SERVERS) world.restart(id)
    await pass(3_000)
    expect(service.snapshotsFound > 0).toBe(logBytesMin !== undefined)
    for (const id of SERVERS) expect(await seatsAt(id), `${id}, after a restart`).toBe(all)
  }
})

test('IDs keep increasing under a leader whose clock is an hour behind', async () => {
  const { adapt } = service
  service.adapt = (options) => {
    const behindMs = options.id === 'b' ? 3_600_000 : 0
    return adapt({ ...options, wallClockMs: () => 10_000_000 + options.wallClockMs() - behindMs })
  }
  await pass(1_000)
  let last = BEFORE_ALL
  for (const leader of ['a', 'b', 'c', 'b']) {
    const leading = service.running.find(({ status }) => status.role === 'leader')
    if (leading?.status.id !== leader) void leading?.handOver(leader)
    await pass(1_000)
    expect(service.node(leader)?.status.role).toBe('leader')
    const id = idIn(await ask('c', order(1)))
    expect(
      id !== undefined && compareIds(id, last) > 0,
      `${id?.ms} must come after ${last.ms} under the leader ${leader}`,
    ).toBe(true)
    last = id ?? last
  }
})

test('a consumer’s idle time advances while there are no writes', async () => {
  await pass(1_000)
  const node = service.node('a')
  if (node === undefined) throw new Error('a is not running')
  let received = ''
  const write = (bytes: Uint8Array) => {
    received += inText(bytes)
    return true
  }
  const none = () => {}
  const surroundings = {
    clock: new VirtualClock(),
    memoryBytes: () => 0,
    commands: streamCommands(new BlockedClients()),
  }
  const client = respApi(
    node,
    surroundings,
  )({ remote: 'ada', unsentBytes: 0, write, end: none, abort: none, pause: none, resume: none })
  const say = async (line: string) => {
    received = ''
    client.onBytes(fromText(`${line}\r\n`))
    await pass(500)
    return received
  }
  await say('XADD a 1 f v')
  await say('XGROUP CREATE a g 0')
  expect(await say('XREADGROUP GROUP g ada STREAMS a >')).toContain('1-0')
  const { commitIndex } = node.status
  for (const line of ['XREAD STREAMS a 0', 'XRANGE a - +']) expect(await say(line)).toContain('1-0')
  expect(node.status.commitIndex, 'reads of entries cost no log entry').toBe(commitIndex)
  await pass(10_000)
  expect(await say('XPENDING a g IDLE 9000 - + 10')).toContain('ada')
  await pass(10_000)
  expect(await say('XINFO CONSUMERS a g')).toMatch(/idle\r\n:2\d{4}\r\n/)
})

test('during a rolling upgrade, stream commands are rejected until every node supports them', async () => {
  const releases = new Map(SERVERS.map((id) => [id, 6]))
  service.adapt = (options) => ofRelease(releases.get(options.id) ?? 0, options)
  await pass(1_000)
  for (const id of SERVERS) {
    world.crash(id)
    await pass(1_000)
    releases.set(id, 7)
    world.restart(id)
    await pass(1_000)
    const answer = await ask(id, order(1))
    expect('reason' in answer ? answer.reason : answer.kind).toMatch(id === 'c' ? /^value$/ : /runs an older release$/)
    const kept = await ask(id, { kind: 'set', key: fromText('k'), value: orders })
    expect(kept.kind, 'commands that all nodes support keep working').toBe('done')
  }
})

/** A reader's store that was written before value types existed. */
class OlderStore extends Store {
  override readonly types = undefined as unknown as Store['types'] // the old store lacks this property

  override apply(atMs: number, update: Parameters<Store['apply']>[1]): Answer {
    if (update.kind === 'other') throw new TypeError('unknown update kind')
    return super.apply(atMs, update)
  }
}

test('a reader’s store that predates streams rejects new stream commands, and loses no existing stream', async () => {
  begin(2_000)
  await pass(1_000)
  for (let seat = 1; seat <= 5; seat++) await ask('a', order(seat))
  const { adapt } = service
  service.adapt = (options) => adapt({ ...options, store: new OlderStore() })
  for (const id of SERVERS) world.crash(id)
  for (const id of SERVERS) world.restart(id)
  await pass(3_000)
  expect(await ask('a', order(6))).toEqual({
    kind: 'not done',
    reason: 'the store on this node does not support this command',
  })
  const value = fromText('x'.repeat(500))
  for (let n = 0; n < 20; n++) service.node('a')?.update({ kind: 'set', key: value, value }, () => {})
  await pass(1_000)
  expect((await ask('a', { kind: 'increment', key: fromText('n'), by: 1n })).kind, 'the node keeps serving').toBe(
    'number',
  )
  service.adapt = adapt
  for (const id of SERVERS) world.crash(id)
  for (const id of SERVERS) world.restart(id)
  await pass(3_000)
  expect(await seatsAt('b'), 'the log was not compacted, although it exceeded its limit').toBe('1 2 3 4 5')
})
