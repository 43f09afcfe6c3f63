/** The checks of every step. */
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
import { CONDITIONAL_WRITE_CHECKS } from '#minikv-checks/conditional-writes/checks.node'
import type { Check } from '#minikv-checks/harness/check'
import { MEMBER_CHECKS } from '#minikv-checks/members/checks.node'
import { RANDOM_CHECKS } from '#minikv-checks/random/checks.node'
import { READ_CHECKS } from '#minikv-checks/reads/checks.node'
import { CHANNEL_CHECKS } from '#minikv-checks/single/channel.node'
import { LOG_CHECKS } from '#minikv-checks/single/log.node'
import { MISBEHAVIOUR_CHECKS } from '#minikv-checks/single/misbehaviour.node'
import { POWER_FAILURE_CHECKS } from '#minikv-checks/single/power-failure.node'
import { PROTOCOL_CHECKS } from '#minikv-checks/single/protocol.node'
import { SLOW_CLIENT_CHECKS } from '#minikv-checks/single/slow-client.node'
import { STORE_CHECKS } from '#minikv-checks/single/store.node'
import { SUPERVISOR_CHECKS } from '#minikv-checks/single/supervisor.node'
import { CATCH_UP_CHECKS, SNAPSHOT_CHECKS } from '#minikv-checks/snapshots/checks.node'
import type { StepId } from '#minikv-checks/steps'

/** A step's checks run in this order, so the one with the simplest failure comes first. */
export const CHECKS: Readonly<Record<StepId, readonly Check[]>> = {
  '1a': STORE_CHECKS,
  '1b': CHANNEL_CHECKS,
  '2a': LOG_CHECKS,
  '2b': POWER_FAILURE_CHECKS,
  '3a': PROTOCOL_CHECKS,
  '3b': MISBEHAVIOUR_CHECKS,
  '4a': SUPERVISOR_CHECKS,
  '4b': SLOW_CLIENT_CHECKS,
  '5a': [...LINK_CHECKS, ...ELECTION_CHECKS],
  '5b': [...FIRST_WRITE_CHECKS, ...REPLICATION_CHECKS],
  '5c': [...RESTART_CHECKS, SEARCH_CHECK],
  '5d': FORWARDING_CHECKS,
  '6a': DEADLINE_CHECKS,
  '6b': RETRY_CHECKS,
  '6c': SHUTDOWN_CHECKS,
  '7a': [...SNAPSHOT_CHECKS, ...RANDOM_CHECKS['7a']],
  '7b': [...CATCH_UP_CHECKS, ...RANDOM_CHECKS['7b']],
  '7c': [...READ_CHECKS, ...RANDOM_CHECKS['7c']],
  '7d': [...MEMBER_CHECKS, ...RANDOM_CHECKS['7d']],
  '7e': CONDITIONAL_WRITE_CHECKS,
}
