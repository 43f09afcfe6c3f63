/** The parts of a failure that the terminal and the page label. */

/** Why a check failed. A part that the failure doesn't have is empty. */
export interface Explanation {
  /** The message of a failure that compares no values, such as an exception or a timeout. */
  readonly reason: string
  readonly rule: string
  readonly input: string
  readonly actual: string
  readonly expected: string
  /** A diff of long values, or the diagram of a simulated run. */
  readonly figure: string
  /** An uncaught error during the same check, or a declaration that lacks its `export`. */
  readonly also: string
  /** The place of the exception, or of the stub. */
  readonly thrownAt: string
  /** The place of the assertion. */
  readonly checkAt: string
  /** The command that repeats the seed. */
  readonly rerun: string
  /** The name under which a simulated run is saved. */
  readonly replay: string
}

const EMPTY: Explanation = {
  reason: '',
  rule: '',
  input: '',
  actual: '',
  expected: '',
  figure: '',
  also: '',
  thrownAt: '',
  checkAt: '',
  rerun: '',
  replay: '',
}

/** Returns every part of a check's result. A check that was skipped or stopped has only a reason. */
export function explain(check: {
  readonly failure?: string
  readonly explanation?: Partial<Explanation>
}): Explanation {
  return { ...EMPTY, ...(check.explanation ?? { reason: check.failure ?? '' }) }
}
