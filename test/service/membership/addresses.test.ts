/** The members' addresses when a node is replaced or has moved. */
import { expect, test } from 'vitest'
import { SimulatedService } from '#key-value-service/checker/simulated-service'
import { Simulation } from '#message-passing/simulation'
import { SEGMENT_OPTIONS, type Segment } from '#networking/transport/segment'
import type { MembersChange } from '#raft/core/configuration'
import { ConfiguredCluster, NODES } from '../configured-cluster.ts'

function change(cluster: ConfiguredCluster, membersChange: MembersChange) {
  return cluster.outcomeOf((settle) => cluster.leader.changeMembers(membersChange, settle))
}

test('a failed node must be removed before another is, and before a new node with a new name takes its address', async () => {
  const cluster = await ConfiguredCluster.start([])
  const [failed = '', other = ''] = NODES.filter((id) => id !== cluster.leader.status.id)
  const add = (id: string) => change(cluster, { kind: 'add', id, address: `${failed}:7000` })
  cluster.world.crash(failed)
  await cluster.pass(1_000)
  const reason = expect.stringContaining(`start or remove ${failed} first`)
  expect(await change(cluster, { kind: 'remove', id: other })).toEqual({ kind: 'not done', reason })
  await expect(add('d')).rejects.toThrow(`is the address of ${failed}`)
  expect(await change(cluster, { kind: 'remove', id: failed })).toEqual({ kind: 'done' })
  expect([await add(failed), await add('d')]).toMatchObject([{ kind: 'not done' }, { kind: 'done' }])
})

test('a node that is refused by another member at a peer’s outdated address tries the peer’s next address', async () => {
  const world = new Simulation<Segment>({ seed: 1, ...SEGMENT_OPTIONS })
  const service = new SimulatedService(world, ['c'])
  const pass = (ms: number) => world.run(world.nowMs + ms)
  const events: string[] = []
  service.adapt = (options) => ({
    ...options,
    ...(options.id === 'e' && { members: new Map([...options.members, ['d', { host: 'c', port: 7_000 }]]) }),
    onLog: (text) => events.push(text),
  })
  await pass(500)
  for (const id of ['d', 'e']) {
    service.join(id)
    service.node('c')?.changeMembers({ kind: 'add', id, address: `${id}:7000` }, () => {})
    await pass(2_000)
  }
  expect(events.join()).toContain('it expected to reach d, but this is c')
  world.crash('c')
  await pass(1_000)
  expect(service.running.map(({ status }) => status.role).sort()).toEqual(['follower', 'leader'])
})
