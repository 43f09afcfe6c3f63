/** Checkpoint 7d.6: an operator mistypes the address of a node that is running. */
import type { Cluster } from '#minikv-checks/cluster/cluster.node'
import { bootWithData, requireLeaderStays, requireResults } from '#minikv-checks/cluster/demands.node'
import { ROUND_MS } from '#minikv-checks/cluster/moves.node'
import { scenario, variant } from '#minikv-checks/cluster/scenario.node'
import type { Check } from '#minikv-checks/harness/check'
import { errorCode } from '#minikv-checks/harness/reply'
import { ask, commit, startSpare, UNDISTURBED } from '#minikv-checks/members/operator.node'

const CHANGES_NOTHING = 'adding an address at which nothing runs changes nothing'
/** Nothing listens on this port of any host. */
const WRONG_PORT = 7409
/** The attempts meet a leader that is connecting, and one that waits to connect again. */
const ATTEMPT_GAP_MS = 130

function addWrongly(cluster: Cluster, leader: string, host: string): Promise<string> {
  return cluster.request(leader, ['MEMBER', 'ADD', `d=${host}:${WRONG_PORT}`])
}

function requireNotAdded(cluster: Cluster, reply: string): void {
  if (reply === 'OK')
    cluster.lab.fail(CHANGES_NOTHING, `Nothing listens on port ${WRONG_PORT}, and yet the reply was OK.`)
}

/** On one machine, only the ports tell the nodes apart. */
async function mistypePort(cluster: Cluster, leader: string): Promise<void> {
  const onOwnHost = await addWrongly(cluster, leader, 'd')
  const onMembersHost = await addWrongly(cluster, leader, leader)
  for (const reply of [onOwnHost, onMembersHost]) requireNotAdded(cluster, reply)
  if (errorCode(onOwnHost) === 'NOTDONE' && errorCode(onMembersHost) === 'ERR') {
    const seen = `${leader} listens on another port of that host, and yet the reply was ERR.`
    cluster.lab.fail("a new node may share a member's host", seen)
  }
}

/** The operator doesn't wait for a reply before the next attempt. */
async function mistypeOften(cluster: Cluster, leader: string): Promise<void> {
  const attempt = async (host: string, place: number) => {
    await cluster.lab.sleep(place * ATTEMPT_GAP_MS)
    requireNotAdded(cluster, await addWrongly(cluster, leader, host))
  }
  await requireLeaderStays(cluster, UNDISTURBED, leader, async () => void (await Promise.all([...'efef'].map(attempt))))
}

/** The node catches up at its true address, but its confirmation arrives only after a command with a wrong one. */
async function confirmLate(cluster: Cluster, leader: string): Promise<void> {
  const { lab, network } = cluster
  const first = ask(cluster, leader, ['ADD', 'd'])
  await lab.until(() => network.sent('d', leader) > 0, 1_000)
  const answered = network.sent(leader, 'd')
  await lab.until(() => network.sent(leader, 'd') > answered, 1_000)
  cluster.block(['d'], [leader])
  const isRefused = errorCode(await first) === 'NOTDONE'
  lab.aimsAt('the leader refuses a node whose confirmation is held up', isRefused && network.sent('d', leader) > 1)
  if (!isRefused) return cluster.heal()
  const second = addWrongly(cluster, leader, 'd')
  await lab.sleep(ROUND_MS / 4)
  cluster.heal()
  requireNotAdded(cluster, await second)
}

/** A check of checkpoint 7d.6. */
export const WRONG_ADDRESS_CHECK: Check = scenario({
  name: 'a mistyped address is not added, and can be corrected',
  seeds: 3,
  spares: 3,
  async run(cluster, seed) {
    const [leader] = await bootWithData(cluster)
    await startSpare(cluster, 'd')
    await variant(seed, [mistypePort, confirmLate, mistypeOften])(cluster, leader)
    if (await commit(cluster, ['ADD', 'd']))
      await requireResults(cluster, 'every member executes commands', ['d'], ['SET', 'z', '1'])
  },
})
