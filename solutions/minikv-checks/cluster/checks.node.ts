/** The checks of stages 5 and 6. */
import type { Check } from '#minikv-checks/harness/check'

/** The checks of each step, in the order in which they run. */
export const CLUSTER_CHECKS: Readonly<Record<'5a' | '5b' | '5c' | '5d' | '6a' | '6b' | '6c', readonly Check[]>> = {
  '5a': [],
  '5b': [],
  '5c': [],
  '5d': [],
  '6a': [],
  '6b': [],
  '6c': [],
}
