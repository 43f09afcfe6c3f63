/** Step 6a: deadlines and load shedding. */
import { type Cluster, RECOVERY_MS } from '#minikv-checks/cluster/cluster.node'
import { boot, ROUND_MS, read } from '#minikv-checks/cluster/moves.node'
import { scenario, variant } from '#minikv-checks/cluster/scenario.node'
import type { Check } from '#minikv-checks/harness/check'
import { type Command, errorCode, isSuccess, isUnanswered, showCommand, showReply } from '#minikv-checks/harness/reply'

/** The promised 5 s, and some tolerance. */
const DEADLINE_MS = 5_100

async function requireReply(cluster: Cluster, node: string, command: Command, isQuiet = false): Promise<string> {
  const reply = await cluster.request(node, command, { timeoutMs: DEADLINE_MS, isQuiet, isUnrecorded: isQuiet })
  if (!isUnanswered(reply)) return reply
  return cluster.lab.fail('every command gets a reply within 5 s', `At ${node}, ${showCommand(command)} got none.`)
}

async function requireHundredClients(cluster: Cluster, node: string): Promise<void> {
  cluster.lab.note(`100 clients each send SET to ${node}`)
  const send = (_: unknown, index: number) => requireReply(cluster, node, ['SET', `other-${index}`, '.'], true)
  const refused = (await Promise.all(Array.from({ length: 100 }, send))).filter((reply) => !isSuccess(reply))
  if (refused.length === 0) return
  const seen = `${refused.length} of them got an error from ${node}, such as ${showReply(refused[0] ?? '')}.`
  cluster.lab.fail('a healthy cluster serves 100 clients at once', seen)
}

async function overload(cluster: Cluster, seed: number): Promise<void> {
  const { lab } = cluster
  const [leader, follower] = await boot(cluster)
  const node = variant(seed, [leader, follower])
  cluster.isolate(node)
  if (cluster.network.isOpen(leader, follower)) return
  lab.note(`600 clients each send INCR n to ${node}`)
  let notDone = 0
  const send = async () => {
    if (errorCode(await requireReply(cluster, node, ['INCR', 'n'], true)) === 'NOTDONE') notDone++
  }
  const replies = Promise.all(Array.from({ length: 600 }, send))
  if (!(await lab.until(() => notDone >= 100, 510)))
    lab.fail(
      'at most 500 commands wait on one node',
      `After 500 ms, only ${notDone} of the 600 clients had got NOTDONE.`,
    )
  await replies
  if (node === follower) {
    lab.note(`600 more clients each send INCR m to ${node}`)
    await Promise.all(Array.from({ length: 600 }, () => requireReply(cluster, node, ['INCR', 'm'], true)))
    cluster.reset(node) // so that no request that timed out is applied later, which might free its place
  }
  cluster.heal()
  await lab.sleep(RECOVERY_MS)
  await requireHundredClients(cluster, node)
  const reply = await cluster.request(node, ['GET', 'n'], { isUnrecorded: true })
  if (Number(/^"(\d+)"$/.exec(reply)?.[1] ?? 0) > 600 - notDone)
    lab.fail('a command that got NOTDONE never takes effect', `${notDone} of the 600 got NOTDONE, but n is ${reply}.`)
}

/** The checks of step 6a, the simplest first. */
export const DEADLINE_CHECKS: readonly Check[] = [
  scenario({
    name: 'without a majority, every command gets a true reply within 5 s',
    checkpoint: 1,
    seeds: 4,
    async run(cluster, seed) {
      const [leader, follower, other] = await boot(cluster)
      const fault = variant(seed, ['split', 'unanswered', 'pause', 'kill'])
      const nodes = { split: [leader, follower], unanswered: [follower], pause: [follower], kill: [leader] }[fault]
      if (fault === 'split') cluster.split()
      else if (fault === 'unanswered') cluster.block([leader, other], [follower])
      else if (fault === 'pause') cluster.pause(leader, other)
      else cluster.crash('kill', follower, other)
      const replies = nodes.flatMap((node) => [
        requireReply(cluster, node, ['INCR', 'n']),
        cluster.lab.sleep(2_000).then(() => requireReply(cluster, node, ['GET', 'n'])),
      ])
      await Promise.all(replies)
      await cluster.recover()
      await read(cluster, 'n')
      await cluster.lab.sleep(5 * ROUND_MS)
      await read(cluster, 'n')
    },
  }),
  scenario({
    name: 'an overloaded node refuses commands at once, and later serves again',
    checkpoint: 2,
    seeds: 2,
    run: overload,
  }),
  scenario({
    name: 'a healthy cluster refuses none of 100 clients',
    checkpoint: 2,
    seeds: 1,
    async run(cluster, seed) {
      const [leader, follower] = await boot(cluster)
      await cluster.lab.sleep(RECOVERY_MS)
      for (let round = 0; round < 6; round++) await requireHundredClients(cluster, variant(seed, [follower, leader]))
    },
  }),
]
