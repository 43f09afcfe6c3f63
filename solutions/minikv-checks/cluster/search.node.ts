/**
 * A check without a script. It injects a fault, waits until a node sends a message that has been rare in the search so
 * far, and aims the next fault at that reaction. It knows no protocol, so it tells messages apart by their first bytes.
 */
import { Random } from '#message-passing/random'
import type { Guidance } from '#message-passing/simulation/guided-search'
import type { Cluster } from '#minikv-checks/cluster/cluster.node'
import { audit, boot, offer, ROUND_MS, serve, startLoad } from '#minikv-checks/cluster/moves.node'
import { type Plan, scenarioWith } from '#minikv-checks/cluster/scenario.node'
import type { Check, Reaction } from '#minikv-checks/harness/check'

const STEPS = 6
/** This many bytes of a message usually contain its type. */
const HEAD_BYTES = 40
/** Even a message that has never appeared passes sometimes, or no run would get past the first step of a recovery. */
const PROBABILITY_MAX = 0.5

/** A fault, and the wait for a reaction to it. */
interface Step {
  /** Selects the fault. */
  readonly seed: number
  /** Which message ends the wait, counting from 1, or 0 for none. The first run of a plan decides that. */
  message?: number
}

interface Chain extends Plan {
  readonly steps: readonly Step[]
  /** Set in a plan's first run. */
  guidance?: Guidance<Chain, Reaction> | undefined
}

interface Link {
  readonly from: string
  readonly to: string
}

/** Returns a plan that repeats the prefix up to its reaction, and continues with new faults. */
function guide(guidance: Guidance<Chain, Reaction>): Chain {
  const { prefix, random } = guidance
  const drawSeed = () => random.integer(1, 2 ** 32)
  const kept = (prefix?.plan.steps.slice(0, prefix.point.step + 1) ?? []).map((step, index) =>
    index === prefix?.point.step ? { ...step, message: prefix.point.message } : { ...step },
  )
  const added = Array.from({ length: STEPS - kept.length }, () => ({ seed: drawSeed() }))
  return { seed: prefix?.plan.seed ?? drawSeed(), skipped: [], steps: [...kept, ...added], guidance }
}

async function run(cluster: Cluster, plan: Chain): Promise<void> {
  const { guidance } = plan
  plan.guidance = undefined
  const [leader, follower] = await boot(cluster)
  const stop = startLoad(cluster, 400)
  let link: Link = { from: leader, to: follower }
  for (const [index, step] of plan.steps.entries()) {
    await strike(cluster, new Random(step.seed), link, index)
    link = (await awaitReaction(cluster, step, index, step.message === undefined ? guidance : undefined)) ?? link
  }
  await stop()
  await audit(cluster, link.to, 'x', 'n')
}

/** Injects a fault at one end of a link, and gives every node that believes that it leads something to lose. */
async function strike(cluster: Cluster, random: Random, { from, to }: Link, index: number): Promise<void> {
  const { lab, monitor, nodes } = cluster
  const node = random.chance(0.5) ? from : to
  const kind = random.uniform()
  if (kind < 0.15) cluster.block([from], [to])
  else if (kind < 0.3) await cluster.reboot(random.chance(0.5) ? 'torn write' : 'power failure', node)
  else if (kind < 0.45) {
    cluster.breakDisk(node, 'stalls')
    await lab.sleep(ROUND_MS)
    cluster.isolate(node === from ? to : from)
    await cluster.reboot('power failure', node)
  } else {
    if (random.chance(0.5)) cluster.reset(...nodes.filter((each) => !cluster.majority?.includes(each)))
    cluster.isolate(random.chance(0.6) ? (cluster.leaderAmong(nodes) ?? node) : node)
  }
  for (const each of nodes.filter((one) => monitor.isLeader(one)))
    await offer(cluster, each, ['SET', 'x', `${each}${index}`], ['INCR', 'n'])
  if (random.chance(0.3)) await serve(cluster, 'INCR', 'n')
}

/** Waits for the step's message. With guidance, chooses that message by how rare it is, and records the choice. */
async function awaitReaction(
  cluster: Cluster,
  step: Step,
  index: number,
  guidance: Guidance<Chain, Reaction> | undefined,
): Promise<Link | undefined> {
  const { lab, monitor, network } = cluster
  const previous = new Map<string, string>()
  const eagerness = guidance?.random.chance(0.5) ? 0.1 : 0.5
  let count = 0
  let link: Link | undefined
  step.message ??= 0
  network.onMessage = (from, to, bytes) => {
    if (link !== undefined) return
    count += 1
    if (guidance !== undefined) {
      const head = Buffer.from(bytes.subarray(0, HEAD_BYTES)).toString('latin1')
      const word = head.match(/[a-z]{4,}/gi)?.slice(0, 2) ?? Math.floor(Math.log2(bytes.length))
      const kind = `${word} ${monitor.isLeader(from)} ${Math.sign(monitor.term(from) - monitor.term(to))}`
      const point = index + 1 < STEPS ? { atMs: cluster.nowMs, step: index, message: count } : undefined
      const timesPerRun = guidance.observe(`${kind} after ${previous.get(`${to} ${from}`)}`, point)
      previous.set(`${from} ${to}`, kind)
      if (guidance.random.chance(Math.min(PROBABILITY_MAX, eagerness / timesPerRun))) step.message = count
    }
    if (count === step.message) link = { from, to }
  }
  await lab.until(() => link !== undefined, cluster.patienceMs / 2)
  network.onMessage = undefined
  return link
}

/** The search. */
export const SEARCH_CHECK: Check = scenarioWith<Chain>(
  { name: 'commands are linearizable when each fault hits the last recovery', seeds: 8 },
  { guide, run },
)
