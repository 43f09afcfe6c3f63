import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { expect, test } from 'vitest'
import { RealClock } from '#message-passing/clock.node'
import { constant } from '#message-passing/distributions'
import { Simulation } from '#message-passing/simulation'
import { Pool } from '#networking/pool'
import type { Address } from '#networking/transport'
import { SEGMENT_OPTIONS, type Segment } from '#networking/transport/segment'
import { SimulatedTransport } from '#networking/transport/simulated'
import { TcpTransport } from '#networking/transport/tcp.node'
import { answering, askAll, clientsOver } from '../fixtures/pool-clients.ts'

const SIZE_MAX = 4
const LOAD = { requests: 400, atOnce: 8 }

test('when a server process is killed, requests continue with the other server', {
  tags: 'exhaustive',
  timeout: 60_000, // two processes start slowly on a busy machine
}, async () => {
  const processes = [startServer('a'), startServer('b')]
  try {
    const endpoints = await Promise.all(processes.map(addressOf))
    using pool = new Pool(new RealClock(), endpoints, clientsOver(new TcpTransport()), { sizeMax: SIZE_MAX })
    let sizeMost = 0
    const answers = await askAll(
      () => pool.acquire(),
      LOAD,
      (count) => {
        sizeMost = Math.max(sizeMost, pool.size)
        if (count === 100) processes[1]?.kill('SIGKILL')
      },
    )
    expectFailover(answers)
    expect(sizeMost).toBeLessThanOrEqual(SIZE_MAX)
  } finally {
    for (const server of processes) server.kill('SIGKILL')
  }
})

test('requests also continue in a simulation in which the server restarts', async () => {
  const world = new Simulation<Segment>({ seed: 1, link: { latencyMs: constant(1) }, ...SEGMENT_OPTIONS })
  const endpoints = ['a', 'b'].map((host): Address => ({ host, port: 7 }))
  for (const endpoint of endpoints) {
    world.host(endpoint.host, async (host) => {
      await new SimulatedTransport(host).listen(endpoint, answering(host.name))
    })
  }
  let answers: readonly string[] = []
  world.host('client', async (host) => {
    using pool = new Pool(host.clock, endpoints, clientsOver(new SimulatedTransport(host)), { sizeMax: SIZE_MAX })
    answers = await askAll(
      () => pool.acquire(),
      LOAD,
      (count) => {
        if (count !== 100) return
        world.crash('b')
        world.restart('b')
      },
    )
  })
  await world.runToEnd(60_000)
  expectFailover(answers)
})

/** Checks that only requests with a connection to b at the time of its crash have failed. */
function expectFailover(answers: readonly string[]): void {
  expect(new Set(answers.slice(0, 100)), 'both servers must respond before b is killed').toEqual(new Set(['a', 'b']))
  const lost = answers.filter((answer) => answer === 'failed').length
  expect(lost, 'each connection to b may fail once, and must not be lent again').toBeLessThanOrEqual(SIZE_MAX)
  expect(answers.length).toBe(LOAD.requests)
}

function startServer(name: string): ChildProcessWithoutNullStreams {
  return spawn(process.execPath, [
    '--import',
    'tsx',
    join(import.meta.dirname, '../fixtures/answering-process.ts'),
    name,
  ])
}

async function addressOf(server: ChildProcessWithoutNullStreams): Promise<Address> {
  const [port] = await once(createInterface({ input: server.stdout }), 'line')
  return { host: '127.0.0.1', port: Number(port) }
}
