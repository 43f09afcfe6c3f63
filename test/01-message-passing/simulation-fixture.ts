/** Helpers for simulation checks: hosts that log their messages, and a watchdog for runs that hang. */
import { Simulation, type SimulationOptions } from '#message-passing/simulation'
import { observe, settle } from '../harness/observe.ts'

/** The real-time limit of one run. It is long enough even if every event waits for a 0 ms timer. */
const RUN_MS_MAX = 800

/** The most that one event-loop turn counts towards that limit, because a busy machine may pause the whole process. */
const TURN_MS_MAX = 20

/** A run has stalled if it counts no event for both this long and this many event-loop turns. */
const STALL_MS_MAX = 300
const STALL_TURNS_MAX = 500

/** Creates a simulation whose hosts log each message, as in `'b received hello from a at 12 ms'`. */
export function createSimulationFixture(names: readonly string[], options: Partial<SimulationOptions<string>> = {}) {
  const simulation = new Simulation<string>({ seed: 1, ...options })
  const deliveries: string[] = []
  for (const name of names) {
    simulation.host(name, (host) => {
      host.onMessage((from, message) => {
        deliveries.push(`${name} received ${message} from ${from} at ${simulation.nowMs} ms`)
      })
    })
  }
  /** Schedules `from` to send the messages to `to` at `atMs`. */
  const sendAt = (atMs: number, from: string, to: string, ...messages: readonly string[]) => {
    simulation.at(atMs, () => {
      for (const message of messages) simulation.network.send(from, to, message)
    })
  }
  return { simulation, deliveries, sendAt }
}

/** A run that did not finish. `failureOf` rethrows it, because no check expects this failure. */
class StillRunning extends Error {
  override readonly name = 'AssertionError' // makes the report show the message unchanged
}

/** Calls `run(untilMs)`, and fails with a diagnosis instead of hanging if the run does not finish. */
export function runUntil<M>(simulation: Simulation<M>, untilMs: number): Promise<void> {
  return withWatchdog(simulation, untilMs, simulation.run(untilMs))
}

/** Calls `runToEnd(untilMs)` with the same watchdog. */
export function runToEnd<M>(simulation: Simulation<M>, untilMs: number): Promise<void> {
  return withWatchdog(simulation, untilMs, simulation.runToEnd(untilMs))
}

async function withWatchdog<M>(simulation: Simulation<M>, untilMs: number, running: Promise<void>): Promise<void> {
  const observed = observe(running)
  let [turnedMs, spentMs] = [performance.now(), 0]
  const endMs = Math.max(simulation.nowMs, untilMs)
  let last = { happened: simulation.happened, ms: turnedMs, turn: 0 }
  for (let turn = 0; observed.state === 'waiting'; turn++) {
    await settle()
    const nowMs = performance.now()
    spentMs += Math.min(nowMs - turnedMs, TURN_MS_MAX)
    turnedMs = nowMs
    const { happened } = simulation
    if (happened !== last.happened) last = { happened, ms: nowMs, turn }
    if (simulation.nowMs > endMs) throw new StillRunning(overshotMessage(simulation, untilMs))
    if (nowMs - last.ms > STALL_MS_MAX && turn - last.turn > STALL_TURNS_MAX) {
      throw new StillRunning(stalledMessage(simulation, untilMs))
    }
    if (spentMs > RUN_MS_MAX) throw new StillRunning(timeoutMessage(simulation, untilMs))
  }
  return running
}

function overshotMessage<M>({ nowMs }: Simulation<M>, untilMs: number): string {
  return `the run should have stopped at ${untilMs} ms, but is at ${nowMs} ms: does it take events that are due later?`
}

function stalledMessage<M>({ nowMs, happened }: Simulation<M>, untilMs: number): string {
  const seen = `the run to ${untilMs} ms has stalled at ${nowMs} ms after ${happened} events`
  return `${seen}. Does #step call #moveTo for each event, or does the run wait for a promise that never settles?`
}

function timeoutMessage<M>({ nowMs, happened }: Simulation<M>, untilMs: number): string {
  const seen = `after ${RUN_MS_MAX / 1000} s the run to ${untilMs} ms is at ${nowMs} ms, with ${happened} events counted`
  return `${seen}. Is each event removed from the queue? Does settling promises take more than one event-loop turn?`
}

/** Returns how a run ended, as lines: `['HOST_FAILED', 'a failed at 7 ms: out of paper']` or `['finished']`. */
export function endOf(running: Promise<void>): Promise<readonly string[]> {
  return running.then(
    () => ['finished'],
    (error: unknown) => formatFailure(error),
  )
}

/** Returns the error of a run that must fail. Fails with `rule` if the run finishes normally. */
export async function failureOf(running: Promise<void>, rule: string): Promise<unknown> {
  const error = await running.then(
    () => new StillRunning(`${rule}; but the run finished without an error`),
    (error: unknown) => error,
  )
  formatFailure(error) // rethrows errors that no check expects
  return error
}

/** Returns an error's code followed by the lines of its message. Rethrows errors that no check expects. */
export function formatFailure(error: unknown): readonly string[] {
  if (!(error instanceof Error) || error instanceof StillRunning) throw error
  const code = 'code' in error ? String(error.code) : error.name
  if (code === 'UNIMPLEMENTED') throw error
  return [code, ...error.message.split('\n').map((line) => line.trim())]
}
