/** How the direct check of a task is declared. */
import type { Probe, Text } from '#minikv-checks/contracts/probe.node'
import type { Id } from '#minikv-checks/steps'
import type { ClauseName } from '#minikv-checks/tasks/tasks'

/** A particular way to break a clause. Its texts replace the clause's `fault` and `reason`. */
export interface Mistake {
  readonly fault: string
  readonly reason?: string
}

/**
 * Fails with one clause, unless it holds or a later task has replaced it. `expected` completes "It should" for the current
 * input, as in `return 2, because…`. `seen` is added to what the code did. `reason` replaces the clause's, for a case
 * that does another kind of harm. A `Mistake` also names what went wrong.
 */
export type Demand = (holds: boolean, expected: Text, seen?: Text, reason?: string | Mistake) => void

/** The demands of a checkpoint's clauses, by name. */
export type Demands<At extends Id> = Readonly<Record<ClauseName<At>, Demand>>

/** A task's direct check. It must also accept the solutions of all later tasks. */
export interface Contract<Module = unknown, Name extends string = string> {
  readonly checkpoint: Id
  readonly file: string
  /** Runs in a simulated process that has imported the file. It gets one `Demand` for each clause, by its name. */
  run(probe: Probe, module: Module, demands: Readonly<Record<Name, Demand>>): void | Promise<void>
}

/** Returns a function that declares the checks of one file. */
export function contractsOf<Module>(
  file: string,
): <At extends Id>(checkpoint: At, run: Contract<Module, ClauseName<At>>['run']) => Contract {
  return (checkpoint, run) => ({ checkpoint, file, run })
}
