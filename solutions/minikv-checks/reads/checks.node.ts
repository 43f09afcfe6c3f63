/** The checks of step 7c. */
import { type Check, inCheckpoints } from '#minikv-checks/harness/check'
import { CHECK_QUORUM_CHECKS } from '#minikv-checks/reads/check-quorum.node'
import { PRE_VOTE_CHECKS } from '#minikv-checks/reads/pre-vote.node'
import { FOLLOWER_READ_CHECKS, LEADER_READ_CHECKS } from '#minikv-checks/reads/read-index.node'

/** In the order in which they run. */
export const READ_CHECKS: readonly Check[] = inCheckpoints(
  LEADER_READ_CHECKS,
  FOLLOWER_READ_CHECKS,
  CHECK_QUORUM_CHECKS,
  PRE_VOTE_CHECKS,
)
