/** How a check is declared. It runs in the simulator, once for each seed, and its first failure is shrunk. */
import type { Random } from '#message-passing/random'
import type { Guidance, Point } from '#message-passing/simulation/guided-search'
import type { Lab } from '#minikv-checks/harness/lab.node'
import type { Lesson } from '#minikv-checks/harness/lessons'
import type { Entry } from '#minikv-checks/harness/manifest'

/** A message that a later run of a search can attack: the `message`th of the run's `step`. */
export interface Reaction extends Point {
  readonly step: number
  readonly message: number
}

/** A check. A *plan* describes one run as JSON data, so that the run can be shrunk. */
export interface Check<Plan = unknown> {
  /** A sentence about behaviour, of at most 72 characters. */
  readonly name: string
  /** The number of its checkpoint within the step, from 1. The checks of a step that is not divided have none. */
  readonly checkpoint?: number
  /** The number of seeds in an ordinary run. Default: 1. */
  readonly seeds?: number
  /** Whether these seeds cover every case, so that a thorough run needs no more of them. */
  readonly isExhaustive?: boolean
  /** Whether a failure is only a warning, because the step does not demand this behaviour. */
  readonly isOptional?: boolean
  /** The paragraph to which every failure links. By default, the diagnosis chooses one. */
  readonly lesson?: Lesson
  /** The hosts that can run the program. None is started. Default: one, named `minikv`. */
  readonly hosts?: readonly string[]
  /** Default: `main.ts`. */
  readonly entry?: Entry
  /** The run fails after this many timers and packets. Default: 100,000. */
  readonly eventsMax?: number
  /** The maximum number of runs that shrinking takes. Default: 60. */
  readonly shrinkRunsMax?: number
  /** Seeds count from 1. */
  plan?(random: Random, seed: number): Plan
  /** Replaces `plan` in a check whose runs learn from those before. The plan's `seed` is that of its simulation. */
  guide?(guidance: Guidance<Plan, Reaction>): Plan & { readonly seed: number }
  /** Runs on the host `client`, with simulated timers, sockets and `Math.random`. It fails through `lab.fail`. */
  run(lab: Lab, plan: Plan): Promise<void>
  /** Yields reductions of a failing plan, the largest first. */
  smaller?(plan: Plan): Iterable<Plan>
}

/** Declares a check, and infers the type of its plan. */
export function simulated<Plan = undefined>(check: Check<Plan>): Check {
  return check
}

/** Returns the checks of a step, given those of each of its checkpoints. */
export function inCheckpoints(...groups: readonly (readonly Check[])[]): readonly Check[] {
  return groups.flatMap((checks, index) => checks.map((check) => ({ ...check, checkpoint: index + 1 })))
}
