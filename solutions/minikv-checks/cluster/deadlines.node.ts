/** Step 6a: deadlines and load shedding. */
import { type Cluster, RECOVERY_MS } from '#minikv-checks/cluster/cluster.node'
import { boot, ROUND_MS, read, serve } from '#minikv-checks/cluster/moves.node'
import { scenario, variant } from '#minikv-checks/cluster/scenario.node'
import type { Check } from '#minikv-checks/harness/check'
import type { Client } from '#minikv-checks/harness/client.node'
import { type Command, errorCode, isSuccess, isUnanswered, showCommand, showReply } from '#minikv-checks/harness/reply'

/** The promised 5 s, and some tolerance. */
const DEADLINE_MS = 5_100
/** Keeps a crowd of clients out of the story and the history. */
const CROWD = { isQuiet: true }

/** Sends a command, by default on a connection of its own. */
async function requireReply(
  cluster: Cluster,
  node: string,
  command: Command,
  { isQuiet = false, client }: { readonly isQuiet?: boolean; readonly client?: Client | undefined } = {},
): Promise<string> {
  const options = { timeoutMs: DEADLINE_MS, isQuiet, isUnrecorded: isQuiet }
  const reply = await (client?.send(...command) ?? cluster.request(node, command, options))
  if (!isUnanswered(reply)) return reply
  return cluster.lab.fail('every command gets a reply within 5 s', `At ${node}, ${showCommand(command)} got none.`)
}

async function requireHundredClients(cluster: Cluster, node: string): Promise<void> {
  cluster.lab.note(`100 clients each send SET to ${node}`)
  const send = (_: unknown, index: number) => requireReply(cluster, node, ['SET', `other-${index}`, '.'], CROWD)
  const refused = (await Promise.all(Array.from({ length: 100 }, send))).filter((reply) => !isSuccess(reply))
  if (refused.length === 0) return
  const seen = `${refused.length} of them got an error from ${node}, such as ${showReply(refused[0] ?? '')}.`
  cluster.lab.fail('a healthy cluster serves 100 clients at once', seen)
}

/** A pipelined batch may count as one command, but each of its commands needs a reply. */
async function requirePipelineReplies(cluster: Cluster, node: string): Promise<void> {
  const { lab } = cluster
  const commands = [
    ['SET', 'p', '1'],
    ['SET', 'p', '2'],
  ]
  lab.note(`another client pipelines two SETs to ${node}`)
  const client = lab.connect(node, { ...CROWD, isUnrecorded: true, timeoutMs: commands.length * DEADLINE_MS })
  const replies = await client.pipeline(commands)
  client.close()
  if (replies.some(isUnanswered))
    lab.fail(
      'each refused command gets its own reply',
      `At ${node}, the two SETs got ${replies.map(showReply).join(' and ')}.`,
    )
}

/** Sends more commands than may wait to a node that can't get them committed. Returns how many got `NOTDONE`. */
async function requireShedding(cluster: Cluster, node: string): Promise<number> {
  const { lab } = cluster
  lab.note(`600 clients each send INCR n to ${node}`)
  let notDone = 0
  const send = async () => {
    if (errorCode(await requireReply(cluster, node, ['INCR', 'n'], CROWD)) === 'NOTDONE') notDone++
  }
  const replies = Promise.all(Array.from({ length: 600 }, send))
  if (!(await lab.until(() => notDone >= 100, 510)))
    lab.fail(
      'at most 500 commands wait on one node',
      `After 500 ms, only ${notDone} of the 600 clients had got NOTDONE.`,
    )
  lab.aimsAt('the node is full of commands that wait for their deadlines', notDone === 100)
  await Promise.all([replies, requirePipelineReplies(cluster, node)])
  return notDone
}

async function requireNoEffect(cluster: Cluster, node: string, notDone: number): Promise<number> {
  const reply = await cluster.request(node, ['GET', 'n'], { isUnrecorded: true })
  const count = Number(/^"(\d+)"$/.exec(reply)?.[1] ?? 0)
  const seen = `${notDone} of the 600 got NOTDONE, but n is ${reply}.`
  if (count > 600 - notDone) cluster.lab.fail('a command that got NOTDONE never takes effect', seen)
  return count
}

/** The commands that wait are lost, so only their deadlines can free their places. */
async function overloadCutOff(cluster: Cluster, role: 'leader' | 'follower'): Promise<void> {
  const { lab } = cluster
  const [leader, follower] = await boot(cluster)
  const node = role === 'leader' ? leader : follower
  cluster.isolate(node)
  if (cluster.network.isOpen(leader, follower)) return
  const notDone = await requireShedding(cluster, node)
  if (node === follower) {
    lab.note(`600 more clients each send INCR m to ${node}`)
    await Promise.all(Array.from({ length: 600 }, () => requireReply(cluster, node, ['INCR', 'm'], CROWD)))
    cluster.reset(node) // so that no request that timed out is applied later, which might free its place
  }
  cluster.heal()
  await lab.sleep(RECOVERY_MS)
  await requireHundredClients(cluster, node)
  await requireNoEffect(cluster, node, notDone)
}

/** Only one follower returns, so the leader wins any election, and commits whatever it has logged. */
async function overloadAndCommit(cluster: Cluster): Promise<void> {
  const [leader, ...followers] = await boot(cluster)
  cluster.crash('kill', followers[0], followers[1])
  if (cluster.working.length > 1) return
  const notDone = await requireShedding(cluster, leader)
  await cluster.start(followers[0])
  await read(cluster, 'x')
  const count = await requireNoEffect(cluster, await cluster.leader(), notDone)
  cluster.lab.aimsAt('the commands that have waited take effect', count === 600 - notDone)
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
      // The writers stay connected, and so notice a second reply when their commands are applied after all.
      const writers = nodes.map((node) => cluster.lab.connect(node, { name: `at ${node}`, timeoutMs: DEADLINE_MS }))
      const replies = nodes.flatMap((node, index) => [
        requireReply(cluster, node, ['INCR', 'n'], { client: writers[index] }),
        cluster.lab.sleep(2_000).then(() => requireReply(cluster, node, ['GET', 'n'])),
      ])
      cluster.lab.aimsAt('no command gets a result', !(await Promise.all(replies)).some(isSuccess))
      await cluster.recover()
      await read(cluster, 'n')
      await cluster.lab.sleep(5 * ROUND_MS)
      const count = await serve(cluster, 'GET', 'n')
      if (fault === 'unanswered') cluster.lab.aimsAt('a write takes effect despite its error', count === '"1"')
    },
  }),
  scenario({
    name: 'an overloaded node refuses commands at once, and later serves again',
    checkpoint: 2,
    seeds: 3,
    run(cluster, seed) {
      const victim = variant(seed, ['leader', 'follower', 'last node'])
      return victim === 'last node' ? overloadAndCommit(cluster) : overloadCutOff(cluster, victim)
    },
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
