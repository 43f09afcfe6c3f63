/** The checks of step 7d. */
import { type Check, inCheckpoints } from '#minikv-checks/harness/check'
import { CATCH_UP_FIRST_CHECKS } from '#minikv-checks/members/catch-up-first.node'
import { COMMAND_CHECKS, INFO_CHECKS } from '#minikv-checks/members/command.node'
import { JOINING_CHECKS } from '#minikv-checks/members/joining.node'
import { ONE_CHANGE_CHECKS } from '#minikv-checks/members/one-change.node'
import { REMOVAL_CHECKS } from '#minikv-checks/members/removal.node'
import { REPLACEMENT_CHECKS } from '#minikv-checks/members/replacement.node'

/** In the order in which they run. */
export const MEMBER_CHECKS: readonly Check[] = inCheckpoints(
  INFO_CHECKS,
  COMMAND_CHECKS,
  REMOVAL_CHECKS,
  ONE_CHANGE_CHECKS,
  JOINING_CHECKS,
  CATCH_UP_FIRST_CHECKS,
  REPLACEMENT_CHECKS,
)
