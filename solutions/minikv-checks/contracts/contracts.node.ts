/** The direct checks of all tasks. */
import { ACTOR_CONTRACTS } from '#minikv-checks/contracts/actors.node'
import { BACKPRESSURE_CONTRACT } from '#minikv-checks/contracts/backpressure.node'
import { CONNECTION_CONTRACTS } from '#minikv-checks/contracts/connection.node'
import type { Contract } from '#minikv-checks/contracts/contract'
import { ELECTION_CONTRACTS } from '#minikv-checks/contracts/election.node'
import { FILE_CONTRACTS } from '#minikv-checks/contracts/files.node'
import { FOLLOWER_CONTRACTS } from '#minikv-checks/contracts/follower.node'
import { FRAMES_CONTRACT } from '#minikv-checks/contracts/frames.node'
import { LEADER_CONTRACTS } from '#minikv-checks/contracts/leader.node'
import { MEMBER_CONTRACTS } from '#minikv-checks/contracts/member-rules.node'
import { PIPELINE_CONTRACT } from '#minikv-checks/contracts/pipeline.node'
import { RECONNECTOR_CONTRACT } from '#minikv-checks/contracts/reconnector.node'
import { RECORD_CONTRACTS } from '#minikv-checks/contracts/record.node'
import { REQUEST_CONTRACTS } from '#minikv-checks/contracts/requests.node'
import { RETRY_CONTRACTS } from '#minikv-checks/contracts/retry.node'
import { SAVE_FIRST_CONTRACTS } from '#minikv-checks/contracts/save-first.node'
import { SHUTDOWN_CONTRACT } from '#minikv-checks/contracts/shutdown.node'
import { SNAPSHOT_CONTRACTS } from '#minikv-checks/contracts/snapshot-receiver.node'

/** One for each task, in no particular order. */
export const CONTRACTS: readonly Contract[] = [
  ...ACTOR_CONTRACTS,
  ...SAVE_FIRST_CONTRACTS,
  ...RECORD_CONTRACTS,
  ...FILE_CONTRACTS,
  FRAMES_CONTRACT,
  ...CONNECTION_CONTRACTS,
  BACKPRESSURE_CONTRACT,
  PIPELINE_CONTRACT,
  RECONNECTOR_CONTRACT,
  SHUTDOWN_CONTRACT,
  ...ELECTION_CONTRACTS,
  ...FOLLOWER_CONTRACTS,
  ...LEADER_CONTRACTS,
  ...REQUEST_CONTRACTS,
  ...RETRY_CONTRACTS,
  ...SNAPSHOT_CONTRACTS,
  ...MEMBER_CONTRACTS,
]
