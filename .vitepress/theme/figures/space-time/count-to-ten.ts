/**
 * The simulation behind the faults figure: the page's client increments a counter on a server ten times, and retries
 * after a timeout. The server keeps the counter in memory, so a crash loses it.
 */
import { sleep } from '#message-passing/clock'
import { uniform } from '#message-passing/distributions'
import { Simulation } from '#message-passing/simulation'
import type { Trace, TraceEvent } from '#message-passing/simulation/trace'
import { type Action, COUNT_TO, type FaultsSetup, type Input, REQUEST_TIMEOUT_MS } from './setups.ts'

export const FAULT_HOSTS = ['client', 'server'] as const

export function countToTen(
  { seed, loss }: FaultsSetup,
  inputs: readonly Input[],
  trace: Trace,
): Simulation<'increment' | 'done'> {
  const simulation = new Simulation<'increment' | 'done'>({ seed, trace, link: { latencyMs: uniform(5, 20), loss } })

  simulation.host('client', async (host) => {
    for (let told = 0; told < COUNT_TO;) {
      let isDone = false
      host.onMessage(() => {
        if (!isDone) host.state({ told: ++told })
        isDone = true
      })
      while (!isDone) {
        host.send('server', 'increment')
        await sleep(host.clock, REQUEST_TIMEOUT_MS)
      }
    }
  })

  simulation.host('server', (host) => {
    let counted = 0
    host.onMessage((from) => {
      host.state({ counted: ++counted })
      host.send(from, 'done')
    })
  })

  for (const { atMs, action } of inputs) simulation.at(atMs, () => direct(simulation, action))
  return simulation
}

/** Applies an action. Actions that no longer apply, such as crashing a crashed host, are ignored. */
function direct(simulation: Simulation<'increment' | 'done'>, action: Action): void {
  const { network } = simulation
  switch (action.kind) {
    case 'crash':
      return simulation.isUp(action.host) ? simulation.crash(action.host) : undefined
    case 'restart':
      return simulation.isUp(action.host) ? undefined : simulation.restart(action.host)
    case 'pause':
      return simulation.pause(action.host)
    case 'resume':
      return simulation.resume(action.host)
    case 'cut':
      return network.partitionOneWay([action.from], [action.to])
    case 'repair':
      return network.repairOneWay([action.from], [action.to])
    case 'hold':
      return network.hold(action.from, action.to)
    case 'release':
      return network.release(action.from, action.to)
  }
}

/** The counts and the status of both hosts at one time. */
export interface CountProgress {
  readonly told: number
  readonly counted: number
  readonly clientUp: boolean
  readonly serverUp: boolean
  readonly serverPaused: boolean
  /** The links that are cut, as `from to` strings. `held` lists those on hold. */
  readonly cut: ReadonlySet<string>
  readonly held: ReadonlySet<string>
}

export function progressAt(events: readonly TraceEvent[], nowMs: number): CountProgress {
  const status = { told: 0, counted: 0, clientUp: true, serverUp: true, serverPaused: false }
  const cut = new Set<string>()
  const held = new Set<string>()
  for (const event of events) {
    if (event.atMs > nowMs) break
    if (event.kind === 'state') Object.assign(status, event.state)
    if (event.kind === 'crash' || event.kind === 'restart') {
      const isUp = event.kind === 'restart'
      Object.assign(status, event.host === 'server' ? { serverUp: isUp } : { clientUp: isUp })
      if (!isUp) Object.assign(status, event.host === 'server' ? { counted: 0, serverPaused: false } : { told: 0 })
    }
    if (event.kind === 'pause' || event.kind === 'resume') status.serverPaused = event.kind === 'pause'
    if (event.kind === 'cut') cut.add(`${event.host} ${event.to}`)
    if (event.kind === 'repair') cut.delete(`${event.host} ${event.to}`)
    if (event.kind === 'hold') held.add(`${event.host} ${event.to}`)
    if (event.kind === 'release') held.delete(`${event.host} ${event.to}`)
  }
  return { ...status, cut, held }
}
