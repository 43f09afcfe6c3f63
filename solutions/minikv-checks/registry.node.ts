/** The checks of every step. */
import { CLUSTER_CHECKS } from '#minikv-checks/cluster/checks.node'
import type { Check } from '#minikv-checks/harness/check'
import type { StepId } from '#minikv-checks/report'
import { PROTOCOL_CHECKS } from '#minikv-checks/single/protocol.node'

/** A step's checks run in this order, so the one with the simplest failure comes first. */
export const CHECKS: Readonly<Record<StepId, readonly Check[]>> = {
  '1a': [],
  '1b': [],
  '2a': [],
  '2b': [],
  '3a': PROTOCOL_CHECKS,
  '3b': [],
  '4a': [],
  '4b': [],
  ...CLUSTER_CHECKS,
}
