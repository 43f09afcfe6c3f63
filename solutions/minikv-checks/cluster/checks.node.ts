/** The checks of stages 5 and 6. */
import { DEADLINE_CHECKS } from '#minikv-checks/cluster/deadlines.node'
import { ELECTION_CHECKS } from '#minikv-checks/cluster/election.node'
import { FIRST_WRITE_CHECKS } from '#minikv-checks/cluster/first-writes.node'
import { FORWARDING_CHECKS } from '#minikv-checks/cluster/forwarding.node'
import { LINK_CHECKS } from '#minikv-checks/cluster/links.node'
import { REPLICATION_CHECKS } from '#minikv-checks/cluster/replication.node'
import { RESTART_CHECKS } from '#minikv-checks/cluster/restarts.node'
import { RETRY_CHECKS } from '#minikv-checks/cluster/retries.node'
import { SEARCH_CHECK } from '#minikv-checks/cluster/search.node'
import { SHUTDOWN_CHECKS } from '#minikv-checks/cluster/shutdown.node'
import type { Check } from '#minikv-checks/harness/check'

/** The checks of each step, in the order in which they run. */
export const CLUSTER_CHECKS: Readonly<Record<'5a' | '5b' | '5c' | '5d' | '6a' | '6b' | '6c', readonly Check[]>> = {
  '5a': [...LINK_CHECKS, ...ELECTION_CHECKS],
  '5b': [...FIRST_WRITE_CHECKS, ...REPLICATION_CHECKS],
  '5c': [...RESTART_CHECKS, SEARCH_CHECK],
  '5d': FORWARDING_CHECKS,
  '6a': DEADLINE_CHECKS,
  '6b': RETRY_CHECKS,
  '6c': SHUTDOWN_CHECKS,
}
