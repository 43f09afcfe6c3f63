import { expect, test } from 'vitest'
import { formatPeerMessage } from '#key-value-service/checker/format'
import type { Outcome } from '#key-value-service/service'
import { exponential } from '#message-passing/distributions'
import { Simulation } from '#message-passing/simulation'
import { SEGMENT_OPTIONS, type Segment } from '#networking/transport/segment'
import type { MembersChange } from '#raft/core/configuration'
import { SimulatedService } from '../../../07-key-value-service/fixtures/simulated-service.ts'
import { simulated } from '../../../harness/simulated.ts'
import { AppendHistory, finalValue } from '../../simulation/append-history.ts'

test.each(['', 'a b', 'a=b', 'a,b'])(
  'a server named "%s" cannot join, because no node could be started with that name',
  async (id) => {
    const simulation = new Simulation<Segment>({ seed: 1, ...SEGMENT_OPTIONS })
    const service = new SimulatedService(simulation, ['a'])
    await simulation.run(1_000)
    const join = () => service.node('a')?.changeMembers({ kind: 'add', id, address: 'd:7000' }, () => {})
    expect(join).toThrow(`invalid server name ${JSON.stringify(id)}`)
  },
)

test('members that joined later reconnect after all restart on new ports, and after one is killed', async () => {
  const simulation = new Simulation<Segment>({ seed: 1, ...SEGMENT_OPTIONS })
  const service = new SimulatedService(simulation, ['a'])
  const settled: string[] = []
  const change = async (membersChange: MembersChange) => {
    const leader = service.running.find(({ status }) => status.role === 'leader')
    leader?.changeMembers(membersChange, ({ kind }) => settled.push(kind))
    await simulation.run(simulation.nowMs + 2_000)
  }
  await simulation.run(1_000)
  for (const id of ['b', 'c']) {
    service.join(id)
    await change({ kind: 'add', id, address: `${id}:7000` })
  }
  await change({ kind: 'remove', id: 'a' })
  expect(settled).toEqual(['done', 'done', 'done'])

  for (const id of ['a', 'b', 'c']) simulation.crash(id)
  const members = new Map(['b', 'c'].map((id) => [id, { host: id, port: 7_100 }]))
  service.adapt = (options) => ({ ...options, members })
  const canWrite = async () => {
    service.node('c')?.update({ kind: 'nothing' }, ({ kind }) => settled.push(kind))
    await simulation.run(simulation.nowMs + 3_000)
    return settled.at(-1)
  }
  for (const id of ['b', 'c']) simulation.restart(id)
  await simulation.run(simulation.nowMs + 2_000)
  expect(await canWrite()).toBe('done')
  simulation.crash('b')
  simulation.restart('b')
  await simulation.run(simulation.nowMs + 2_000)
  expect(await canWrite()).toBe('done')
})

const world = {
  hosts: 3,
  durationMs: 1,
  seeds: Number(process.env.SEEDS ?? 1),
  twiceEvery: 10,
  shrinkRunsMax: 0,
  copy: (segment: Segment) => segment, // segments are never modified
  inWords: formatPeerMessage,
  link: { latencyMs: exponential(2) },
}

test.each([
  ['from the log', undefined],
  ['from a snapshot, because the log was compacted', 500],
])(
  'while clients read and write, a server joins with an empty disk and catches up %s, and the leader leaves',
  { tags: 'exhaustive', timeout: 60_000 },
  (_, logBytesMin) =>
    simulated<Segment>(world, async (simulation, hosts) => {
      const service = new SimulatedService(simulation, hosts, logBytesMin)
      const history = new AppendHistory()
      await simulation.run(1_000)
      const nodes = () => service.running.filter(({ status }) => status.members.includes(status.id))
      const leader = () => nodes().find(({ status }) => status.role === 'leader')
      let n = 0
      const sendNext = () => {
        const node = nodes()[n++ % nodes().length]
        if (node !== undefined && n % 3 === 0) history.read(node)
        else if (node !== undefined) history.append(node)
        if (simulation.nowMs < 5_000) simulation.at(simulation.nowMs + 10, sendNext)
      }
      sendNext()
      await simulation.run(2_000)
      const outcomes: Outcome[] = []
      service.join('d')
      leader()?.changeMembers({ kind: 'add', id: 'd', address: 'd:7000' }, (outcome) => outcomes.push(outcome))
      await simulation.run(3_000)
      expect(leader()?.status.members, 'd has a vote').toEqual([...hosts, 'd'])
      const knownHttpMembers = (id: string) => [...(service.httpMembers.get(id)?.keys() ?? [])].sort()
      for (const id of [...hosts, 'd'])
        expect(knownHttpMembers(id), `${id} knows all HTTP addresses`).toEqual([...hosts, 'd'])
      const first = leader()
      first?.changeMembers({ kind: 'remove', id: first.status.id }, (outcome) => outcomes.push(outcome))
      await simulation.run(7_000)
      expect(outcomes.map(({ kind }) => kind)).toEqual(['done', 'done'])
      expect(leader()?.status.members, 'the others continue without the old leader').toEqual(
        [...hosts, 'd'].filter((id) => id !== first?.status.id),
      )
      for (const { status } of nodes()) expect(knownHttpMembers(status.id)).not.toContain(first?.status.id)
      expect(service.removed, 'the old leader was notified').toEqual([first?.status.id])
      const finals = nodes().map(finalValue)
      await simulation.run(8_000)
      const [final = '', ...others] = await Promise.all(finals)
      for (const other of others) expect(other, 'all members have the same value').toBe(final)
      expect(history.faults(final)).toEqual([])
    }),
)
