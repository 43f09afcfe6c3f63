/**
 * Clusters whose nodes run different releases. Each node announces its command version. A test fails if a node receives
 * an entry that is newer than its version, because a real node would stop there.
 */

import { expect, test } from 'vitest'
import { formatPeerMessage } from '#key-value-service/checker/format'
import { ANSWER_MS, SimulatedService } from '#key-value-service/checker/simulated-service'
import type { Answer, LogOperation, Update } from '#key-value-service/operation'
import type { Replica } from '#key-value-service/replica/replica'
import { versionOf } from '#key-value-service/replica/version-gate'
import type { Outcome } from '#key-value-service/service'
import { Store } from '#key-value-service/store'
import { constant, exponential } from '#message-passing/distributions'
import { Simulation } from '#message-passing/simulation'
import { SEGMENT_OPTIONS, type Segment } from '#networking/transport/segment'
import { fromText } from '../../../07-key-value-service/fixtures/store-bytes.ts'
import { simulated } from '../../../harness/simulated.ts'
import { versionIn } from '../../simulation/older-release.ts'

const SEEDS = 5 * Number(process.env.SEEDS ?? 1)
const NODES = ['a', 'b', 'c']
const key = fromText('k')
const addDecimal: Update = { kind: 'addDecimal', key, by: fromText('0.1') }
const transaction: Update = { kind: 'transaction', guards: [], steps: [{ kind: 'size' }], otherwise: [] }
const newTransaction: Update = { kind: 'transaction', guards: [], steps: [], otherwise: [addDecimal] }

const OLDER = /^this command requires support from all members, but [abcd] runs an older release$/
const NOT_CONNECTED = /^this command requires support from all members, but [abcd] has not connected yet$/

class MixedCluster {
  readonly world: Simulation<Segment>
  readonly service: SimulatedService
  readonly versions: Map<string, number>
  /** The number of entries with several commands that the nodes have saved, in total. */
  sharedCount = 0

  constructor(versions: readonly number[], logBytesMin?: number, world?: Simulation<Segment>) {
    this.world = world ?? new Simulation<Segment>({ seed: 1, ...SEGMENT_OPTIONS, link: { latencyMs: constant(2) } })
    this.versions = new Map(versions.map((version, at) => [NODES[at] ?? '', version]))
    this.service = new SimulatedService(this.world, NODES, logBytesMin)
    this.service.adapt = (options) => {
      const version = this.versions.get(options.id) ?? 0
      const { storage } = options
      const save: typeof storage.save = (changed, done) => {
        for (const { command } of changed.entries ?? []) {
          if (command === undefined) continue
          const needed = versionIn(command)
          if (needed === 5) this.sharedCount += 1
          expect(needed, `the version of a command that ${options.id} received`).toBeLessThanOrEqual(version)
        }
        storage.save(changed, done)
      }
      return { ...options, version, storage: { saved: storage.saved, save } }
    }
  }

  pass(ms = 1_000): Promise<void> {
    return this.world.run(this.world.nowMs + ms)
  }

  node(id: string): Replica {
    const node = this.service.node(id)
    if (node === undefined) throw new Error(`${id} is down`)
    return node
  }

  /** Sends an update to a node. Returns the kind of the outcome, or the reason if the update failed. */
  async ask(id: string, update: LogOperation): Promise<string> {
    let result: Outcome | undefined
    this.node(id).update(update, (outcome) => {
      result = outcome
    })
    await this.pass(ANSWER_MS + 200)
    return result === undefined ? 'nothing' : 'reason' in result ? result.reason : result.kind
  }

  async upgrade(id: string, version: number): Promise<void> {
    this.world.crash(id)
    await this.pass()
    this.versions.set(id, version)
    this.world.restart(id)
    await this.pass()
  }
}

test('during a rolling upgrade, a new command is rejected until the last node supports it', async () => {
  const cluster = new MixedCluster([2, 2, 2])
  await cluster.pass()
  for (const id of NODES) {
    await cluster.upgrade(id, 3)
    const expected = id === 'c' ? /^value$/ : OLDER
    expect(await cluster.ask(id, addDecimal)).toMatch(expected)
    expect(await cluster.ask(id, newTransaction)).toMatch(id === 'c' ? /^transaction$/ : OLDER)
    expect(await cluster.ask(id, transaction), 'commands that all nodes support still work').toBe('transaction')
  }
})

test(
  'despite faults during an upgrade, no older node receives a new command, and all nodes accept it afterwards',
  { tags: 'exhaustive', timeout: 60_000 },
  () =>
    simulated<Segment>(
      {
        hosts: 3,
        durationMs: 4_000,
        seeds: SEEDS,
        twiceEvery: 10,
        shrinkRunsMax: 5,
        copy: (segment) => segment, // segments are never modified
        inWords: formatPeerMessage,
        link: { latencyMs: exponential(2) },
        faults: { crash: 4, partition: 3, loss: 1, pause: 1 },
      },
      async (world, hosts) => {
        const cluster = new MixedCluster([2, 2, 2], 500, world)
        const random = world.random.fork('upgrade')
        for (let atMs = 200; atMs < 4_000; atMs += 20) {
          const id = hosts[random.integer(0, hosts.length)] ?? ''
          const update = random.chance(0.5) ? addDecimal : newTransaction
          // An older release has no such command, so clients send it only to upgraded nodes.
          world.at(atMs, () => cluster.versions.get(id) === 3 && cluster.service.node(id)?.update(update, () => {}))
        }
        for (const [index, id] of hosts.entries()) {
          world.at(1_000 * (index + 1) - random.integer(0, 900), () => {
            if (world.isUp(id)) world.crash(id)
            cluster.versions.set(id, 3)
            world.restart(id)
          })
        }
        await world.run(4_000)
        for (const id of hosts) if (!world.isUp(id)) world.restart(id)
        await world.run(6_000)
        for (const id of hosts) expect(await cluster.ask(id, addDecimal), id).toBe('value')
      },
    ),
)

test('commands share log entries once all members support that, also after a leader change', async () => {
  const cluster = new MixedCluster([4, 4, 4])
  const puts = async () => {
    for (const id of NODES) {
      for (let n = 0; n < 10; n++) cluster.node(id).update({ kind: 'set', key, value: key }, () => {})
      await cluster.pass(100)
    }
    const before = cluster.sharedCount
    for (let n = 0; n < 10; n++) cluster.node('a').update({ kind: 'set', key, value: key }, () => {})
    await cluster.pass(100)
    return cluster.sharedCount > before
  }
  await cluster.pass()
  for (const id of NODES) {
    expect(await puts(), `before ${id} is upgraded`).toBe(false)
    await cluster.upgrade(id, 5)
  }
  expect(await puts()).toBe(true)
  for (const id of NODES) {
    await cluster.upgrade(id, 5)
    expect(await puts()).toBe(true)
  }
})

test('with an older member, session IDs continue as before, and a restore is rejected until the upgrade', async () => {
  const cluster = new MixedCluster([6, 6, 5])
  await cluster.pass()
  const open = async () => {
    let number = 0
    cluster.node('a').update({ kind: 'openSession' }, (outcome) => {
      if (outcome.kind === 'number') number = Number(outcome.number)
    })
    await cluster.pass(100)
    return number
  }
  expect([await open(), await open()]).toEqual([1, 2])
  expect(await cluster.ask('a', { kind: 'beginAnew', above: 5 })).toMatch(OLDER)
  await cluster.upgrade('c', 6)
  expect(await open(), 'session IDs continue').toBe(3)
  expect(await cluster.ask('a', { kind: 'beginAnew', above: 5 })).toBe('number')
  expect(await open(), 'clients must see a different cluster after a restore').toBeGreaterThan(1_000)
})

test('a member that is down is assumed to run an older release until it has connected', async () => {
  const cluster = new MixedCluster([3, 3, 2])
  await cluster.pass(0)
  cluster.world.crash('c')
  await cluster.pass()
  expect(await cluster.ask('a', addDecimal)).toMatch(NOT_CONNECTED)
  cluster.versions.set('c', 3)
  cluster.world.restart('c')
  await cluster.pass()
  cluster.world.crash('c')
  await cluster.pass()
  expect(await cluster.ask('a', addDecimal)).toBe('value')
})

test.each([
  ['from the log', undefined],
  ['from a snapshot', 300],
])('an enabled command version survives restarts %s, even if one member stays down', async (_, logBytesMin) => {
  const cluster = new MixedCluster([3, 3, 3], logBytesMin)
  await cluster.pass()
  expect(await cluster.ask('a', addDecimal)).toBe('value')
  for (let n = 0; n < 20; n++) cluster.node('a').update({ kind: 'set', key, value: fromText('1'.repeat(20)) }, () => {})
  await cluster.pass()
  for (const id of NODES) cluster.world.crash(id)
  for (const id of ['a', 'b']) cluster.world.restart(id)
  await cluster.pass(2_000)
  expect(cluster.service.snapshotsFound > 0).toBe(logBytesMin !== undefined)
  expect(await cluster.ask('b', addDecimal)).toBe('value')
})

test('with a member of the first release, transactions, revisions and membership changes are rejected too', async () => {
  const cluster = new MixedCluster([2, 2, 1])
  await cluster.pass()
  expect(await cluster.ask('a', transaction)).toMatch(OLDER)
  expect(await cluster.ask('a', { kind: 'replace', key, value: key })).toMatch(OLDER)
  expect(await cluster.ask('a', { kind: 'set', key, value: key })).toBe('done')
  const outcomes: Outcome[] = []
  const settle = (outcome: Outcome) => void outcomes.push(outcome)
  cluster.node('a').read({ kind: 'entry', key }, settle)
  cluster.node('a').changeMembers({ kind: 'remove', id: 'c' }, settle)
  await cluster.pass(100)
  expect(outcomes.map((outcome) => ('reason' in outcome ? outcome.reason : outcome))).toEqual([
    expect.stringMatching(OLDER),
    expect.stringMatching(OLDER),
  ])
  await cluster.upgrade('c', 3)
  expect(await cluster.ask('a', transaction)).toBe('transaction')
})

test('a server of an older release can join, unless it cannot read the log', async () => {
  const cluster = new MixedCluster([3, 3, 3])
  await cluster.pass()
  for (const id of ['d', 'e']) cluster.versions.set(id, 2)
  for (const id of ['d', 'e']) cluster.service.join(id)
  await cluster.pass()
  const leader = cluster.service.running.find(({ status }) => status.role === 'leader')
  const outcomes: Outcome[] = []
  leader?.changeMembers({ kind: 'add', id: 'd', address: 'd:7000' }, (outcome) => outcomes.push(outcome))
  await cluster.pass()
  expect(await cluster.ask('a', addDecimal)).toMatch(OLDER)
  await cluster.upgrade('d', 3)
  expect(await cluster.ask('a', addDecimal)).toBe('value')
  leader?.changeMembers({ kind: 'add', id: 'e', address: 'e:7000' }, (outcome) => outcomes.push(outcome))
  await cluster.pass()
  expect(outcomes).toEqual([
    { kind: 'done' },
    { kind: 'not done', reason: 'e runs an older release that cannot read the log; upgrade it first' },
  ])
})

/** A store that a reader wrote before these commands existed. */
class OlderStore extends Store {
  override apply(atMs: number, update: Update): Answer {
    const isKnown = versionOf(update) < 3
    return isKnown ? super.apply(atMs, update) : (undefined as unknown as Answer) // the result of a `switch` without a match
  }
}

test('if a reader’s store predates a command, the client gets an error and the node keeps running', async () => {
  const cluster = new MixedCluster([3, 3, 3])
  const { adapt } = cluster.service
  cluster.service.adapt = (options) => adapt({ ...options, store: new OlderStore() })
  await cluster.pass()
  expect(await cluster.ask('a', addDecimal)).toBe('the store on this node does not support this command')
  expect(await cluster.ask('a', transaction)).toBe('transaction')
})
