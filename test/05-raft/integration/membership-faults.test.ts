/** Clusters with constant single-server and joint membership changes, under all kinds of faults. */
// @module-tag exhaustive
import { expect, test } from 'vitest'
import { exponential } from '#message-passing/distributions'
import type { Simulation } from '#message-passing/simulation'
import { type MembersChange, serversIn } from '#raft/core/configuration'
import { formatMessageShort } from '#raft/core/format'
import { absoluteIndex } from '#raft/core/log-offset'
import type { Message, ServerId } from '#raft/core/messages'
import { Cluster } from '#raft/simulated/cluster'
import { simulated } from '../../harness/simulated.ts'

const SEEDS = 10 * Number(process.env.SEEDS ?? 1)
const DURATION_MS = 3_000
/** Time for a pending change to finish, and for new servers to catch up. */
const RECOVERY_MS = 3_000
const JOINING: readonly ServerId[] = ['u', 'v', 'w', 'x', 'y', 'z']

const world = {
  hosts: [2, 5] as const,
  durationMs: DURATION_MS,
  seeds: SEEDS,
  twiceEvery: 10,
  shrinkRunsMax: 30,
  copy: (message: Message) => message, // no server modifies a message
  inWords: formatMessageShort,
  link: { latencyMs: exponential(5) },
  faults: { crash: 4, pause: 2, partition: 3, 'one-way partition': 1, loss: 2, duplication: 2, delay: 2, drift: 1 },
}

/** Returns a random membership change. Many are invalid, or arrive while another change is in progress. */
function randomChange(cluster: Cluster, leader: ServerId, simulation: Simulation<Message>): MembersChange {
  const random = simulation.random.fork(`wish ${simulation.nowMs}`)
  const { voters, learners } = cluster.state(leader).configuration
  const pick = (from: readonly ServerId[]) => from[random.integer(0, Math.max(1, from.length))] ?? leader
  const kind = random.integer(0, 3)
  if (kind === 0 || voters.length < 3) return { kind: 'add', id: pick(JOINING), address: '' }
  if (kind === 1) return { kind: 'remove', id: pick([...voters, ...learners]) }
  const subset = [...voters, ...learners].filter(() => random.chance(0.6))
  return { kind: 'set voters', voters: subset.length < 2 ? voters.slice(1) : subset }
}

test.each([
  ['without compaction', {}],
  ['with frequent compaction', { snapshotEvery: 15 }],
])(
  'for any membership changes, every invariant holds and the final members agree, %s',
  async (_, options) => {
    let changes = 0
    await simulated<Message>(world, async (simulation, hosts) => {
      const cluster = new Cluster(simulation, hosts, { isStable: true, isOpen: true, ...options })
      for (const id of JOINING) cluster.addServer(id)
      for (let atMs = 100, n = 0; atMs < DURATION_MS; atMs += 10, n++) {
        simulation.at(atMs, () => {
          for (const leader of cluster.leaders()) {
            cluster.propose(leader, new TextEncoder().encode(`${leader} ${n}`))
            if (n % 10 === 0) cluster.change(leader, randomChange(cluster, leader, simulation))
          }
        })
      }
      await simulation.run(DURATION_MS)
      for (const id of [...hosts, ...JOINING]) if (!simulation.isUp(id)) simulation.restart(id)
      await simulation.run(DURATION_MS + RECOVERY_MS)
      changes += await expectAgreement(simulation, cluster)
    })
    expect(changes, 'changes committed in all runs').toBeGreaterThan(SEEDS * 3)
  },
  SEEDS * 3_000 + 20_000,
)

/** Checks that the final members agree, and returns the number of committed changes. */
async function expectAgreement(simulation: Simulation<Message>, cluster: Cluster): Promise<number> {
  const [leader = '', ...others] = cluster.leaders()
  expect(others, 'there must be one leader after the faults end').toEqual([])
  const before = cluster.invariants.committedCount
  cluster.propose(leader, new TextEncoder().encode('the last one'))
  await simulation.run(simulation.nowMs + 500)
  expect(cluster.invariants.committedCount, 'a command proposed after the faults must be committed').toBeGreaterThan(
    before,
  )
  const { configuration } = cluster.state(leader)
  expect(configuration.formerVoters, 'no change may be left half finished').toEqual([])
  for (const id of serversIn(configuration)) {
    const state = cluster.state(id)
    const rule = `${id} is a member, and must learn of every committed entry`
    expect(absoluteIndex(state, state.commitIndex), rule).toBe(cluster.invariants.committedCount)
  }
  return cluster.applied(leader).filter(({ command }) => command?.[0] === 0).length
}
