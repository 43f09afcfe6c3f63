/**
 * The adversary's tactics. A run uses one, with a few random habits and background faults, because runs that each omit
 * most features find more bugs than runs with a little of everything (Groce et al., "Swarm Testing", 2012).
 */
import type { Adversary } from '#challenges/adversary/adversary'
import type { Observation } from '#challenges/adversary/observer'
import type { ScheduledFault } from '#challenges/harness/faults'
import { STALL_MS_MAX } from '#challenges/harness/plan'
import type { Tactic } from '#challenges/harness/settings'

const REBOOT_MS = 2
const DELAY_MS_MAX = 500
const JUMP_MS_MAX = 10_000
/** Every level that needs a leader expects a new one within this time. */
const FAILOVER_MS = 1_000
const OUTAGE_MS_MAX = 2_200

type Faults = readonly (ScheduledFault | undefined)[]

const TACTICS: Readonly<Record<Tactic, (adversary: Adversary) => Promise<void>>> = {
  'depose leaders': deposeLeaders,
  'reboot voters': rebootVoters,
  'reboot senders': rebootSenders,
  'lose a copy': loseACopy,
  'lose writes': loseWrites,
  'interrupt senders': interruptSenders,
  'degrade the network': degradeNetwork,
  'repeat the time': repeatTime,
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

function isAcknowledgement({ audience, isError }: Observation): boolean {
  return audience === 'client' && !isError
}

function isolate(adversary: Adversary, some: readonly string[], lengthMs: number): ScheduledFault | undefined {
  const others = adversary.nodes.filter((node) => !some.includes(node))
  if (some.length === 0 || others.length === 0) return undefined
  return adversary.inject({ kind: 'partition', some: some.toSorted(), others }, lengthMs)
}

function reboot(adversary: Adversary, hosts: readonly string[], downMs = REBOOT_MS): Faults {
  return hosts.map((host) => adversary.inject({ kind: 'crash', host }, downMs))
}

/** Returns the largest minority that contains `node`. */
function minorityWith(adversary: Adversary, node: string): readonly string[] {
  return [node, ...adversary.others(node)].slice(0, Math.max(1, (adversary.nodes.length - 1) >> 1))
}

/** Slow messages overtake each other, and make every race longer. */
function maybeDelay(adversary: Adversary, probability: number): void {
  if (adversary.random.chance(probability))
    adversary.inject({ kind: 'delay', byMsMax: adversary.pick([20, 60, 120]) }, Infinity)
}

/** The moments at which to depose a leader. Each waits for its moment, and returns the leader. */
const MOMENTS = {
  /** The votes are on their way, so the winner's first entries reach no other node. */
  async elected(adversary: Adversary): Promise<string | undefined> {
    const seen = await adversary.next(({ quorumOfPhase, phase }) => quorumOfPhase === 1 || phase > 1, FAILOVER_MS)
    return seen?.phase ? seen.from : seen?.to
  },
  /** The new leader has begun to repair the logs. */
  async leading(adversary: Adversary): Promise<string | undefined> {
    const seen = await adversary.next(({ phase }) => phase > 1, FAILOVER_MS)
    if (seen !== undefined && adversary.random.chance(0.5)) adversary.probe(seen.from, 2)
    await adversary.sleep(adversary.upTo(150))
    return seen?.from
  },
  /** The new leader's side has promised something to a client. */
  async serving(adversary: Adversary): Promise<string | undefined> {
    const seen = await adversary.next(({ phase }) => phase > 1, FAILOVER_MS)
    if (seen !== undefined) adversary.probe(seen.from, 2)
    await adversary.next(isAcknowledgement, 300)
    if (adversary.random.chance(0.6)) await adversary.sleep(adversary.random.integer(1, 250))
    return seen?.from
  },
} as const

/** Cuts off each new leader as the previous one returns, so that logs diverge as in Figure 8 of the Raft paper. */
async function deposeLeaders(adversary: Adversary): Promise<void> {
  const { random } = adversary
  const moments = adversary.pick<readonly (keyof typeof MOMENTS)[]>([
    ['elected', 'leading'],
    ['elected', 'leading', 'serving'],
    ['leading', 'serving'],
  ])
  const habit = adversary.pick(['none', 'jump', 'pause', 'reboot'])
  maybeDelay(adversary, 0.25)
  let faults: Faults = []
  while (adversary.isActive) {
    const host = (await MOMENTS[adversary.pick(moments)](adversary)) ?? adversary.leader
    adversary.heal(faults)
    faults = [isolate(adversary, random.chance(0.7) ? minorityWith(adversary, host) : [host], OUTAGE_MS_MAX)]
    if (random.chance(0.5)) adversary.probe(host, 2)
    if (habit === 'jump') adversary.inject({ kind: 'jump', host, byMs: -random.integer(1, JUMP_MS_MAX) }, 0)
    if (habit === 'pause') adversary.inject({ kind: 'pause', host }, random.integer(200, 700))
    if (habit === 'reboot' && random.chance(0.5)) reboot(adversary, [adversary.pick(adversary.nodes)])
    await adversary.sleep(30) // the deposed leader's own broadcast is not the next moment
  }
}

/** A minority misses an election. Then the winner is cut off, the voters restart, and the minority gets its turn. */
async function rebootVoters(adversary: Adversary): Promise<void> {
  const { random } = adversary
  const phase = adversary.pick([1, 1, 2]) // with pre-vote, the second phase is the election
  while (adversary.isActive) {
    const absent = minorityWith(adversary, adversary.leader)
    const down = reboot(adversary, absent, OUTAGE_MS_MAX)
    const vote = await adversary.next(({ quorumOfPhase }) => quorumOfPhase === phase, FAILOVER_MS)
    const winner = vote?.to ?? adversary.leader
    const cut = isolate(adversary, [winner], OUTAGE_MS_MAX)
    const voters = reboot(adversary, adversary.others(winner, ...absent), adversary.pick([REBOOT_MS, 140, 140]))
    adversary.heal(down)
    adversary.probe(winner, 2, 30)
    await adversary.next((seen) => isAcknowledgement(seen) && seen.from !== winner, FAILOVER_MS)
    adversary.heal([cut, ...voters])
    await adversary.sleep(random.integer(100, 300))
  }
}

/** Restarts a node right after it has sent a message, so quickly that the exchange goes on without its memory. */
async function rebootSenders(adversary: Adversary): Promise<void> {
  const { random } = adversary
  const gapMs = adversary.remainingMs / adversary.pick([6, 20, 60])
  const matches = adversary.pick<(seen: Observation) => boolean>([
    ({ hasUnsyncedWrites }) => hasUnsyncedWrites,
    ({ isRare, quorumOfPhase }) => isRare || quorumOfPhase > 0,
    ({ audience }) => audience !== 'client',
    isAcknowledgement,
  ])
  maybeDelay(adversary, 0.6)
  while (adversary.isActive) {
    const host = (await adversary.next(matches, 400))?.from ?? adversary.pick(adversary.nodes)
    reboot(adversary, random.chance(0.1) ? adversary.nodes : [host])
    if (random.chance(0.3)) adversary.inject({ kind: 'jump', host, byMs: -adversary.upTo(JUMP_MS_MAX) }, 0)
    if (random.chance(0.5)) adversary.probe(host, random.integer(1, 3), REBOOT_MS)
    await adversary.sleep(1 + random.uniform() * gapMs)
  }
}

/** A bare majority works while one of its disks stalls. That node then restarts, and forms a majority with the rest. */
async function loseACopy(adversary: Adversary): Promise<void> {
  const { random, nodes } = adversary
  while (adversary.isActive) {
    await adversary.next(isAcknowledgement, FAILOVER_MS)
    await adversary.sleep(random.integer(50, 200))
    const { leader } = adversary
    const absent = adversary.others(leader).slice(0, (nodes.length - 1) >> 1)
    const host = adversary.pick([leader, ...adversary.others(leader, ...absent).slice(0, 1)])
    const cut = isolate(adversary, absent, OUTAGE_MS_MAX)
    const crash = adversary.stall(host, STALL_MS_MAX, REBOOT_MS)
    adversary.probe(leader, 3)
    await adversary.sleep(random.integer(100, 300))
    crash?.()
    adversary.heal([cut])
    const witnesses = isolate(adversary, adversary.others(host, ...absent), OUTAGE_MS_MAX)
    await adversary.sleep(100)
    await adversary.next(isAcknowledgement, FAILOVER_MS)
    adversary.heal([witnesses])
  }
}

/** Stalls a disk, and crashes its node once the node has told others about writes that are not synced. */
async function loseWrites(adversary: Adversary): Promise<void> {
  const { random } = adversary
  const longestMs = adversary.remainingMs / 2
  const isSilencing = random.chance(0.6)
  await adversary.sleep(adversary.upTo(longestMs))
  for (let hosts: string[] = []; adversary.isActive; ) {
    if (hosts.length === 0) hosts = adversary.others()
    const host = hosts.pop() ?? adversary.leader
    const downMs = random.chance(0.7) ? REBOOT_MS : random.uniform() * longestMs + REBOOT_MS
    const crash = adversary.stall(host, STALL_MS_MAX, downMs)
    adversary.probe(random.chance(0.7) ? host : adversary.pick(adversary.nodes), random.integer(1, 3))
    const tells = ({ from, hasUnsyncedWrites, audience }: Observation): boolean =>
      from === host && hasUnsyncedWrites && random.chance(audience === 'client' ? 0.2 : 0.6)
    await adversary.next(tells, STALL_MS_MAX - 100)
    await adversary.sleep(adversary.upTo(90))
    crash?.()
    adversary.probe(host, adversary.pick([0, 1, 1, 2]), downMs)
    if (isSilencing) adversary.silence([host])
    if (isSilencing && hosts.length === 0) return
    await adversary.sleep(adversary.upTo(longestMs / 2))
  }
}

/** Stops a node between two steps of its work, or delays one step, for long enough that other nodes take over. */
async function interruptSenders(adversary: Adversary): Promise<void> {
  const { random } = adversary
  const kinds = (['pause', 'crash', 'hold', 'partition', 'one-way partition'] as const).filter((kind) =>
    adversary.allows(kind),
  )
  const favourite = adversary.pick(kinds)
  const longestMs = adversary.remainingMs / 2
  const isSilencing = random.chance(0.3)
  while (adversary.isActive) {
    const seen = await adversary.next(({ audience, isRare }) => audience !== 'client' && random.chance(isRare ? 0.6 : 0.3), 500)
    const host = seen?.from ?? adversary.pick(adversary.nodes)
    const chosen = random.chance(0.7) ? favourite : adversary.pick(kinds)
    const kind = seen?.audience === 'service' && chosen.endsWith('partition') && random.chance(0.7) ? 'hold' : chosen
    const lengthMs = random.integer(20, kind === 'hold' ? DELAY_MS_MAX : longestMs)
    if (kind === 'pause' || kind === 'crash') adversary.inject({ kind, host }, lengthMs)
    else if (kind !== 'hold') adversary.inject({ kind, some: adversary.others(host).sort(), others: [host] }, lengthMs)
    else if (seen !== undefined)
      adversary.inject(random.chance(0.5) ? { kind, from: host, to: seen.to } : { kind, from: seen.to, to: host }, lengthMs)
    const byMs = adversary.pick([-1, 1]) * random.integer(1, JUMP_MS_MAX)
    if (random.chance(0.3)) adversary.inject({ kind: 'jump', host, byMs }, 0)
    adversary.probe(host, random.integer(0, 3), lengthMs + adversary.pick([-1, 1]))
    if (isSilencing && adversary.remainingMs < longestMs) adversary.silence([host])
    await adversary.sleep(lengthMs * (0.3 + random.uniform()))
  }
}

/** Loses and delays messages in bursts, so that replies arrive after their requests were retried or abandoned. */
async function degradeNetwork(adversary: Adversary): Promise<void> {
  const { random } = adversary
  const isPartitioning = random.chance(0.5)
  const burstMsMax = adversary.remainingMs / adversary.pick([2, 8])
  while (adversary.isActive) {
    const lengthMs = random.integer(50, burstMsMax)
    if (random.chance(0.5)) adversary.inject({ kind: 'loss', probability: adversary.pick([0.1, 0.3, 0.5]) }, lengthMs)
    if (random.chance(0.7))
      adversary.inject({ kind: 'delay', byMsMax: adversary.pick([50, 150, 300, DELAY_MS_MAX]) }, lengthMs)
    if (isPartitioning && random.chance(0.5))
      isolate(adversary, minorityWith(adversary, adversary.leader), random.integer(300, FAILOVER_MS))
    await adversary.sleep(lengthMs + adversary.upTo(400))
  }
}

/** Restarts each node with its wall clock set back to the time of its first start, as on a machine without a battery. */
async function repeatTime(adversary: Adversary): Promise<void> {
  for (const host of adversary.others()) {
    await adversary.sleep(adversary.random.integer(50, 400))
    reboot(adversary, [host])
    adversary.inject({ kind: 'jump', host, byMs: -Math.floor(adversary.nowMs + REBOOT_MS) }, 0)
  }
}
