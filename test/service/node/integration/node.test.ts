// @module-tag exhaustive
import { expect, test } from 'vitest'
import { formatPeerMessage } from '#key-value-service/checker/format'
import type { Service } from '#key-value-service/service'
import { exponential } from '#message-passing/distributions'
import type { Random } from '#message-passing/random'
import type { Segment } from '#networking/transport/segment'
import { ANSWER_MS, SimulatedService } from '../../../07-key-value-service/fixtures/simulated-service.ts'
import { simulated } from '../../../harness/simulated.ts'
import { AppendHistory, finalValue } from '../../simulation/append-history.ts'

const SEEDS = 10 * Number(process.env.SEEDS ?? 1)
const DURATION_MS = 3_000
/** The time for all servers to reconnect and elect a leader, and for the last request to complete or time out. */
const RECOVERY_MS = 3_000 + ANSWER_MS

const world = {
  hosts: [3, 5] as const,
  durationMs: DURATION_MS,
  seeds: SEEDS,
  twiceEvery: 10,
  shrinkRunsMax: 20,
  copy: (segment: Segment) => segment, // segments are never modified
  inWords: formatPeerMessage,
  link: { latencyMs: exponential(2) },
}

function act(history: AppendHistory, node: Service, random: Random): void {
  const choice = random.uniform()
  if (choice < 0.2) history.read(node)
  else if (choice < 0.4) history.readAlone(node)
  else history.append(node)
}

const LOG_BYTES_MIN = 500

test('under all faults and compaction, writes take effect at most once and as reported, and reads are linearizable', {
  timeout: 120_000,
}, async () => {
  let answered = 0
  let snapshotsFound = 0
  const faults = {
    crash: 3,
    pause: 2,
    partition: 2,
    'one-way partition': 2,
    loss: 1,
    duplication: 1,
    delay: 1,
    jump: 2,
  }
  await simulated<Segment>({ ...world, faults }, async (simulation, hosts) => {
    const service = new SimulatedService(simulation, hosts, LOG_BYTES_MIN)
    const history = new AppendHistory()
    const random = simulation.random.fork('clients')
    for (let atMs = 100; atMs < DURATION_MS; atMs += 10) {
      simulation.at(atMs, () => {
        const node = service.node(hosts[random.integer(0, hosts.length)] ?? '')
        if (node !== undefined) act(history, node, random)
      })
    }
    await simulation.run(DURATION_MS)
    for (const id of hosts) if (!simulation.isUp(id)) simulation.restart(id)
    await simulation.run(DURATION_MS + RECOVERY_MS)
    expect([...service.strangers], 'no server is mistaken for an older copy of itself').toEqual([])
    const finals = hosts.map((id) => {
      const node = service.node(id)
      return node === undefined ? Promise.reject(new Error(`${id} has not started`)) : finalValue(node)
    })
    await simulation.run(simulation.nowMs + 1_000)
    const [final = '', ...others] = await Promise.all(finals)
    for (const other of others) expect(other, 'all servers have the same value').toBe(final)
    expect(history.faults(final)).toEqual([])
    answered += history.answered
    snapshotsFound += service.snapshotsFound
  })
  expect(answered, 'completed operations in all runs').toBeGreaterThan(SEEDS * 100)
  expect(snapshotsFound, 'starts from a snapshot').toBeGreaterThan(SEEDS)
})
