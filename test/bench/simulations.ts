/**
 * Benchmarks our simulation with the traffic of a small cluster. Every 10 ms, one of five hosts sends a heartbeat, and
 * each of the others replies and resets its timeout. An event is a message delivery or a timer that fires.
 */
import { uniform } from '#message-passing/distributions'
import { Simulation } from '#message-passing/simulation'
import type { Host } from '#message-passing/simulation/host'
import { Trace } from '#message-passing/simulation/trace'
import { type Case, cpuMicros } from './measure.ts'

export const HOSTS = ['a', 'b', 'c', 'd', 'e']
export const BEAT_MS = 10
export const TIMEOUT_MS = 150
const EVENTS_A_BEAT = 1 + 2 * (HOSTS.length - 1)

const PURE = 'Simulation: handlers'

/** Simulates `beats` heartbeats and returns the number of events. */
export type Run = (beats: number) => Promise<number> | number

type Message = 'append' | 'appended'

export function simulationCases(): readonly Case[] {
  return [
    eventCase(PURE, 200_000, (beats) => ours(beats)),
    eventCase(`${PURE}, with a trace of the last 100,000 events`, 50_000, (beats) => ours(beats, new Trace())),
  ]
}

/**
 * Measures millions of events per second, after a warm-up with a quarter of the beats. Throws if events are missing.
 */
export function eventCase(name: string, beats: number, run: Run): Case {
  const verified = async (count: number) => {
    const events = await run(count)
    const expected = count * EVENTS_A_BEAT
    if (Math.abs(events - expected) > EVENTS_A_BEAT) throw new Error(`${name}: ${events} events instead of ${expected}`)
    return events
  }
  return {
    name,
    measure: async () => {
      await verified(beats / 4)
      const start = process.cpuUsage()
      return (await verified(beats)) / cpuMicros(start)
    },
  }
}

async function ours(beats: number, trace?: Trace): Promise<number> {
  let events = 0
  const count = () => {
    events += 1
  }
  const simulation = new Simulation<Message>({
    seed: 1,
    link: { latencyMs: uniform(0.5, 2) },
    copy: (message) => message,
    ...(trace === undefined ? {} : { trace }),
  })
  for (const name of HOSTS) simulation.host(name, (host) => handlers(host, count))
  await simulation.run(beats * BEAT_MS)
  return events
}

function handlers(host: Host<Message>, count: () => void): void {
  if (host.name !== 'a') {
    let cancelTimeout = () => {}
    return host.onMessage((from) => {
      count()
      cancelTimeout()
      cancelTimeout = host.clock.schedule(TIMEOUT_MS, count)
      host.send(from, 'appended')
    })
  }
  host.onMessage(count)
  const beat = () => {
    count()
    for (const name of HOSTS) if (name !== 'a') host.send(name, 'append')
    host.clock.schedule(BEAT_MS, beat)
  }
  host.clock.schedule(BEAT_MS, beat)
}
