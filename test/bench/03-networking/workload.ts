/** Runs a closed-loop load test of a contender, with the server in a child process and the clients in this one. */
import { fork } from 'node:child_process'
import { join } from 'node:path'
import { type Load, Tally } from '../../../chapters/commands/statistics/tally.ts'
import type { Measured } from '../measure.ts'
import { contenderOf } from './contenders.ts'

const WARM_UP_MS = 500
const MEASURED_MS = 2_000

/** The number of connections, and of requests in flight on each. */
export interface Workload {
  readonly connections: number
  readonly inFlight: number
}

/** Measures the named contender's requests per second. */
export async function measureThroughput(name: string, workload: Workload): Promise<Measured> {
  const { perSecond, p50Ms, p99Ms, clientCores } = await measureContender(name, workload)
  return { figure: perSecond, besides: { 'p50 ms': p50Ms, 'p99 ms': p99Ms, 'client cores': clientCores } }
}

/** Measures the latency of one client that sends each request as soon as the previous one completes. */
export async function measureLatency(name: string): Promise<Measured> {
  const { perSecond, p50Ms, p99Ms } = await measureContender(name, { connections: 1, inFlight: 1 })
  return { figure: p50Ms, besides: { 'p99 ms': p99Ms, 'per second': perSecond } }
}

async function measureContender(name: string, { connections, inFlight }: Workload): Promise<Omit<Load, 'leader'>> {
  const contender = contenderOf(name)
  const server = fork(join(import.meta.dirname, 'contender-server.ts'), [name])
  try {
    const port = await new Promise<number>((resolve, reject) => {
      server.once('message', (message) => resolve(Number(message)))
      server.once('exit', (code) => reject(new Error(`the server of ${name} exited with ${code}`)))
    })
    const tally = new Tally(performance.now() + WARM_UP_MS, MEASURED_MS)
    const askOn = async (ask: () => Promise<void>) => {
      for (let sentMs = performance.now(); !tally.isOver(sentMs);) {
        await ask()
        const nowMs = performance.now()
        tally.add(sentMs, nowMs)
        sentMs = nowMs
      }
    }
    const clients = await Promise.all(Array.from({ length: connections }, () => contender.connect(port)))
    await Promise.all(clients.flatMap((ask) => Array.from({ length: inFlight }, () => askOn(ask))))
    return tally.result
  } finally {
    server.disconnect()
  }
}
