/**
 * The scenarios of the demonstrations. The program is unfinished, so each must be safe whichever node wins an election.
 * Otherwise a reader would fix their mistake, and still see the harm.
 */
import type { Cluster } from '#minikv-checks/cluster/cluster.node'
import { requireNoResult } from '#minikv-checks/cluster/demands.node'
import { KEEPS_WRITES } from '#minikv-checks/cluster/first-writes.node'
import { boot, favour, ROUND_MS, read, serve } from '#minikv-checks/cluster/moves.node'
import { scenario } from '#minikv-checks/cluster/scenario.node'
import type { DemonstrationId } from '#minikv-checks/demonstrations/list'
import type { Check } from '#minikv-checks/harness/check'
import { isTaught, LESSONS } from '#minikv-checks/harness/lessons'
import { DAMAGED_BYTE_CHECK, DETECTED } from '#minikv-checks/single/log.node'

const NEEDS_MAJORITY = 'a write is acknowledged only once a majority has it'

/** The scenario of a demonstration. */
export interface HarmScenario extends Check {
  /** What happens before the wrong reply, as a sentence for the report. */
  readonly setting: string
  /** The promise to a client that the mistake breaks. A run that fails in another way shows no harm. */
  readonly promise: string
}

/** Exposes a majority of `Math.ceil(n / 2)`, which is right for every odd `n`. */
async function splitEvenly(cluster: Cluster): Promise<void> {
  const [leader, follower] = await boot(cluster)
  cluster.split([leader, follower], cluster.others(leader, follower))
  await requireNoResult(cluster, NEEDS_MAJORITY, leader, ['SET', 'x', '1'])
}

/** Exposes indexes that are sorted as strings, which is right while all have the same number of digits. */
async function outgrowFollower(cluster: Cluster): Promise<void> {
  const [leader, behind] = await boot(cluster)
  for (let value = 1; value <= 12; value++) {
    await serve(cluster, 'SET', 'x', `${value}`)
    if (value === 3 || value === 12) await cluster.lab.sleep(ROUND_MS) // so that the followers catch up
    if (value === 3) cluster.isolate(behind)
  }
  cluster.split()
  await requireNoResult(cluster, NEEDS_MAJORITY, leader, ['SET', 'x', '13'])
}

/** Exposes a follower that truncates its log at each append. Only nodes that have confirmed the last write can win. */
async function deliverLateAppend(cluster: Cluster): Promise<void> {
  const { lab, monitor } = cluster
  const [leader, follower, third] = await boot(cluster)
  const term = monitor.lastTerm
  cluster.block([leader], [follower])
  await serve(cluster, 'SET', 'x', 'old')
  const deliver = cluster.network.strand(leader, follower)
  lab.noteFault(`${leader}'s connection to ${follower} breaks, with SET x old on its way`)
  // Once votes compare logs, the old leader refuses a shortened log, and the third node can't beat a whole one.
  const voter = isTaught(LESSONS.recentLog, lab.checkpoint) ? third : leader
  if (voter === third) cluster.isolate(third)
  else {
    cluster.crash('kill', third)
    cluster.heal()
  }
  await serve(cluster, 'SET', 'x', 'new')
  if (monitor.lastTerm > term) return // the follower may have won while it was behind
  cluster.split()
  await lab.sleep(ROUND_MS)
  lab.noteFault(`the delayed append with SET x old reaches ${follower}`)
  deliver()
  await lab.sleep(ROUND_MS)
  await favour(cluster, follower, [voter])
  await read(cluster, 'x')
}

/** A saved run finds its scenario by name, so no check may have one of these names. */
export const HARM_SCENARIOS: Readonly<Record<DemonstrationId, HarmScenario>> = {
  damagedByte: {
    ...DAMAGED_BYTE_CHECK,
    name: 'recovery erases no write after a damaged byte',
    setting: 'Your program acknowledged four writes. Then one bit of its log flipped, and it restarted.',
    promise: DETECTED,
  },
  evenSplit: {
    ...scenario({ name: 'half of four nodes acknowledge no write', seeds: 1, size: 4, run: splitEvenly }),
    setting: 'Your code ran on four nodes, and the network split them in half.',
    promise: NEEDS_MAJORITY,
    lesson: LESSONS.commitMajority,
  },
  longLog: {
    ...scenario({ name: 'a lone leader with a long log acknowledges no write', seeds: 1, run: outgrowFollower }),
    setting: 'In your cluster, a follower was cut off after 3 writes, and the leader after 12.',
    promise: NEEDS_MAJORITY,
    lesson: LESSONS.commitMajority,
  },
  lateAppend: {
    ...scenario({ name: 'a late append erases no write', seeds: 1, promise: KEEPS_WRITES, run: deliverLateAppend }),
    setting: 'In your cluster, a follower received a late copy of an old append, and then the leader changed.',
    promise: KEEPS_WRITES,
    lesson: LESSONS.keepEntries,
  },
}
