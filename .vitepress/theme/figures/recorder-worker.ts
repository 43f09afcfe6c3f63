/** The worker side of recording a run. See `recorder` for the page side. */
import { ALIVE } from './heartbeat.ts'
import type { RunChunk, RunFailure, RunRequest } from './recorder.ts'

/** Events are sent to the page in chunks of this much simulated time. */
const CHUNK_MS = 5_000
const HEARTBEAT_MS = 500
/** After this many heartbeats without a chunk, the run is considered blocked. */
const HEARTBEATS_MAX = 20

/** Runs a simulation and passes its events to `listen`, until `listen` returns false. */
export type Simulate<Setup, Input, RunEvent> = (
  setup: Setup,
  inputs: readonly Input[],
  untilMs: number,
  listen: (events: readonly RunEvent[], reachedMs: number, trouble?: RunFailure) => boolean,
) => Promise<void>

/** Serves run requests from the page. A new request stops the previous run at its next step. */
export function serveRuns<Setup, Input, RunEvent>(simulate: Simulate<Setup, Input, RunEvent>): void {
  let latest = 0
  const post = (chunk: RunChunk<RunEvent>) => self.postMessage(chunk)
  self.onmessage = (event: MessageEvent<RunRequest<Setup, Input>>) => {
    const { run, setup, inputs, untilMs } = event.data
    latest = run
    let events: RunEvent[] = []
    let postedMs = 0
    let heartbeats = 0
    const listen = (more: readonly RunEvent[], reachedMs: number, trouble?: RunFailure) => {
      if (run !== latest) return false
      events.push(...more)
      if (trouble !== undefined || reachedMs >= untilMs || reachedMs - postedMs >= CHUNK_MS) {
        post({ run, events, reachedMs, trouble })
        events = []
        postedMs = reachedMs
        heartbeats = 0
      }
      return true
    }
    const fail = (sentence: string) => post({ run, events, reachedMs: postedMs, trouble: { atMs: postedMs, sentence } })
    const heartbeat = setInterval(() => {
      heartbeats += 1
      if (run === latest && heartbeats < HEARTBEATS_MAX) return self.postMessage(ALIVE)
      clearInterval(heartbeat)
      fail(`The run is blocked: it made no progress for ${(HEARTBEATS_MAX * HEARTBEAT_MS) / 1_000} s.`)
    }, HEARTBEAT_MS)
    simulate(setup, inputs, untilMs, listen)
      .catch((error: unknown) => fail(error instanceof Error ? error.message : String(error)))
      .finally(() => clearInterval(heartbeat))
  }
  self.postMessage(ALIVE)
}
