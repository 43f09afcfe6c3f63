/** How a run fails, and the error with which `simulate` rejects. */

/**
 * - `invariant`: an `always` or `atEnd` check failed.
 * - `exception`: a host threw an exception, or left a rejection unhandled.
 * - `stuck`: the run reached a limit.
 * - `nondeterminism`: two runs with the same seed differed.
 * - `vacuous`: no check failed, but the simulation didn't test what it was meant to.
 */
export type FailureKind = 'invariant' | 'exception' | 'stuck' | 'nondeterminism' | 'vacuous'

/** Why one run failed. */
export interface Violation {
  readonly kind: FailureKind
  /** The rule that was broken. Two runs fail in the same way if they break the same rule. */
  readonly rule: string
  /** What was observed instead. */
  readonly seen: string
  /** A remedy that only the test's author can apply. */
  readonly advice?: string | undefined
  readonly cause?: unknown
}

/** A process used a connection that isn't its own. The connection is broken afterwards, so the run can't be repeated. */
export class SharedConnection extends Error {
  override readonly name = 'SharedConnection'
  readonly code = 'SHARED_CONNECTION'

  constructor(problem: string) {
    const where = 'inside the function that you pass to sim.server or sim.client, not at the top level of a module'
    super(`${problem}. Create clients and connection pools ${where}.`)
  }
}

/** The details of a `SimulationFailure`. */
export interface FailureDetails {
  readonly seed: number
  readonly kind: FailureKind
  readonly invariant: string
  readonly faults: readonly string[]
  readonly replayFile: string | undefined
}

/** A seed failed. The message is the whole report, and `cause` is the exception, if there was one. */
export class SimulationFailure extends Error implements FailureDetails {
  override readonly name = 'SimulationFailure'
  readonly code = 'SIMULATION_FAILURE'
  readonly seed: number
  readonly kind: FailureKind
  /** The name of the violated invariant, or the built-in rule that was broken. */
  readonly invariant: string
  /** The fewest random faults that were found to cause the failure. */
  readonly faults: readonly string[]
  /** The file for the book's replay page. Undefined if it could not be written. */
  readonly replayFile: string | undefined

  constructor(report: string, details: FailureDetails, options?: { readonly cause?: unknown }) {
    super(report)
    this.seed = details.seed
    this.kind = details.kind
    this.invariant = details.invariant
    this.faults = details.faults
    this.replayFile = details.replayFile
    // Node prints the stack, the enumerable fields and the cause of an uncaught error. The report already covers them.
    this.stack = `${this.name}: ${report}`
    for (const field of Object.keys(this)) Object.defineProperty(this, field, { enumerable: false })
    if (options === undefined || !('cause' in options)) return
    let { cause } = options
    const set = (value: unknown) => {
      cause = value // Vitest replaces it with a serialized copy
    }
    Object.defineProperty(this, 'cause', { configurable: true, get: () => cause, set })
  }
}
