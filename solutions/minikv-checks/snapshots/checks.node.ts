/** The checks of steps 7a and 7b. */
import { type Check, inCheckpoints } from '#minikv-checks/harness/check'
import { BACKGROUND_CHECKS } from '#minikv-checks/snapshots/background.node'
import { COMPACTION_CHECKS } from '#minikv-checks/snapshots/compaction.node'
import { SNAPSHOT_CRASH_CHECKS } from '#minikv-checks/snapshots/crashes.node'
import { INSTALL_CHECKS } from '#minikv-checks/snapshots/install.node'
import { LOG_START_CHECKS } from '#minikv-checks/snapshots/log-start.node'
import { EXPIRY_CHECKS, SAVED_ID_CHECKS } from '#minikv-checks/snapshots/request-ids.node'
import { LOAD_CHECKS, PIECE_CHECKS } from '#minikv-checks/snapshots/transfer.node'

/** The checks of step 7a. */
export const SNAPSHOT_CHECKS: readonly Check[] = inCheckpoints(
  COMPACTION_CHECKS,
  SNAPSHOT_CRASH_CHECKS,
  LOG_START_CHECKS,
  SAVED_ID_CHECKS,
  EXPIRY_CHECKS,
  BACKGROUND_CHECKS,
)

/** The checks of step 7b. */
export const CATCH_UP_CHECKS: readonly Check[] = inCheckpoints(INSTALL_CHECKS, PIECE_CHECKS, LOAD_CHECKS)
