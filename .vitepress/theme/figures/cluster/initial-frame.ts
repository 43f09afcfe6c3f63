/** The initial state of a cluster figure: one point in time of a prerecorded run. */
import type { TraceEvent } from '#message-passing/simulation/trace'
import recorded from './golden/opening.json'
import { OUTAGE } from './outage.ts'
import { PRESETS, type Preset } from './presets.ts'

export interface InitialFrame extends Preset {
  /** Only the events needed to draw the cluster at `stillMs`. */
  readonly events: readonly TraceEvent[]
}

/** Returns the initial frame of a preset, by default the first. Throws a `RangeError` for an unknown name. */
export function initialFrameOf(name = PRESETS[0]?.name): InitialFrame {
  const situation = [...PRESETS, OUTAGE].find((each) => each.name === name)
  const found = Object.entries(recorded).find(([each]) => each === name)
  if (situation === undefined || found === undefined) throw new RangeError(`unknown scenario "${name}"`)
  // `npm run fix` generates the JSON from trace events, but importing it widens their literal types to strings.
  return { ...situation, events: found[1] as readonly TraceEvent[] }
}
