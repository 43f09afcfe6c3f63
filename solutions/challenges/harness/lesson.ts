/** Chooses the page that a failure points to. */
import type { Plan } from '#challenges/harness/plan'
import { runPlan, type Test } from '#challenges/harness/run'
import type { Violation } from '#challenges/harness/workload'

/** A run that keeps more faults than this when it is shrunk depends on their timing, so any change can make it pass. */
const TELLING_FAULTS_MAX = 8
const PERSISTENCE = '/05-raft/5.4-persistence'

/**
 * Adds the likely cause to the violation of a plan that has been shrunk, so that it needs the faults that it has. A
 * checker's own lesson is kept if the history proves the cause.
 */
export async function diagnose(test: Test, plan: Plan, violation: Violation): Promise<Violation> {
  const kinds = new Set(plan.faults.map(({ kind }) => kind))
  if (violation.provesCause || plan.faults.length > TELLING_FAULTS_MAX) return violation
  // A jump affects only code that reads the wall clock.
  if (kinds.has('jump')) return { ...violation, lesson: '/01-message-passing/1.6-logical-clocks' }
  if (violation.isLiveness) return violation
  if (kinds.has('crash') && (await runPlan({ ...test, keepsWrites: true }, plan)).violation === undefined) {
    const note =
      violation.note ??
      'The same run passes if crashes undo no writes. Does a node rely on a write that is not synced yet?'
    return { ...violation, note, lesson: PERSISTENCE }
  }
  if (kinds.size > 1) return violation
  if (kinds.has('duplication')) return { ...violation, lesson: '/07-key-value-service/7.2-session' }
  return kinds.has('crash') ? { lesson: PERSISTENCE, ...violation } : violation
}
