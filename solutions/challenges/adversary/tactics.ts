/**
 * The adversary's tactics. A run uses one, with a few random habits and background faults, because runs that each omit
 * most features find more bugs than runs with a little of everything (Groce et al., "Swarm Testing", 2012).
 */
import type { Adversary } from '#challenges/adversary/adversary'
import {
  degradeNetwork,
  drainNode,
  interruptSenders,
  loseSecondWrite,
  loseWrites,
  rebootSenders,
  repeatTime,
} from '#challenges/adversary/against-any-design'
import {
  alternateLeaders,
  delayVotes,
  deposeLeaders,
  loseACopy,
  rebootBridge,
  rebootVoters,
  reelectLeader,
  shiftQuorums,
  splitCluster,
} from '#challenges/adversary/against-consensus'
import { rebootLatecomer, rotateMajorities, stallCandidate } from '#challenges/adversary/against-recovery'
import { delayReplies, delayRequests, disturbRecovery, exhaustRetries } from '#challenges/adversary/against-retries'
import type { Tactic } from '#challenges/harness/settings'

const TACTICS: Readonly<Record<Tactic, (adversary: Adversary) => Promise<void>>> = {
  'depose leaders': deposeLeaders,
  'alternate leaders': alternateLeaders,
  'split the cluster': splitCluster,
  're-elect a leader': reelectLeader,
  'shift quorums': shiftQuorums,
  'delay votes': delayVotes,
  'reboot a bridge': rebootBridge,
  'reboot voters': rebootVoters,
  'reboot senders': rebootSenders,
  'lose a copy': loseACopy,
  'lose writes': loseWrites,
  'lose a second write': loseSecondWrite,
  'interrupt senders': interruptSenders,
  'degrade the network': degradeNetwork,
  'delay requests': delayRequests,
  'delay replies': delayReplies,
  'disturb recovery': disturbRecovery,
  'repeat the time': repeatTime,
  'drain a node': drainNode,
  'exhaust retries': exhaustRetries,
  'reboot a latecomer': rebootLatecomer,
  'rotate majorities': rotateMajorities,
  'stall a candidate': stallCandidate,
}

/** Runs a tactic until the faults must end. */
export async function attack(adversary: Adversary, tactic: Tactic): Promise<void> {
  const { random, nodes } = adversary
  if (random.chance(0.4)) adversary.inject({ kind: 'duplication', probability: 0.5 }, Infinity)
  if (random.chance(0.4))
    for (const host of nodes) adversary.inject({ kind: 'drift', host, rate: adversary.pick([0.9, 0.9, 1.1]) }, Infinity)
  if (random.chance(0.8)) void adversary.sleep(adversary.remainingMs).then(() => adversary.silence(nodes))
  await TACTICS[tactic](adversary)
}
