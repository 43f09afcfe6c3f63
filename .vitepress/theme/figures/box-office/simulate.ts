/** Records a run of the box office for a figure. */
import { Recording } from '../cluster/recording.ts'
import type { Simulate } from '../recorder-worker.ts'
import { compileRule } from './compile.ts'
import type { Input, RunEvent, Setup } from './events.ts'
import { Office } from './office.ts'

/** The simulated time between two calls of the listener. */
const SLICE_MS = 1_000

/** Rejects if the rule can't be compiled, or if it throws. */
export const simulate: Simulate<Setup, Input, RunEvent> = async ({ text, servers }, inputs, untilMs, listen) => {
  const recording = new Recording()
  const office = new Office(await compileRule(text), servers, inputs, recording)
  for (let toMs = 0; toMs < untilMs;) {
    toMs = Math.min(toMs + SLICE_MS, untilMs)
    await office.run(toMs)
    if (!listen([...recording.take(), ...office.events.splice(0)], toMs)) return
  }
}
