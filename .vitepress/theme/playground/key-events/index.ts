/** The moments that each situation is meant to show. They are found in the run, so they are true of any program. */
import type { Run } from '#minikv-checks/playground/protocol'
import { isSituation, type SituationId } from '#minikv-checks/playground/situations'
import type { KeyEvent, KeyEventFinder } from './run-queries.ts'
import { SINGLE_SERVER } from './single-server.ts'
import { STAGE_5 } from './stage-5.ts'
import { STAGE_6 } from './stage-6.ts'
import { STAGE_7 } from './stage-7.ts'

const FINDERS: Readonly<Record<SituationId, KeyEventFinder>> = { ...SINGLE_SERVER, ...STAGE_5, ...STAGE_6, ...STAGE_7 }

export interface KeyEvents {
  /** In the order of time. */
  readonly keyEvents: readonly KeyEvent[]
  /** When the run has shown what the instruction asks for, if it gets that far. */
  readonly outcomeMs: number | undefined
}

export function keyEventsOf(run: Run, situation = ''): KeyEvents {
  const found = isSituation(situation) ? FINDERS[situation](run) : []
  const keyEvents = found.filter((event) => event !== undefined).sort((a, b) => a.atMs - b.atMs)
  return { keyEvents, outcomeMs: found.at(-1)?.atMs }
}
