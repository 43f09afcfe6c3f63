/** Tactics against designs that rely on majorities. */
import type { Adversary } from '#challenges/adversary/adversary'
import {
  DELAY_MS_MAX,
  FAILOVER_MS,
  type Faults,
  favour,
  isAcknowledgement,
  isolate,
  JUMP_MS_MAX,
  maybeDelay,
  minorityWith,
  nextLeader,
  OUTAGE_MS_MAX,
  REBOOT_MS,
  reboot,
} from '#challenges/adversary/moves'
import type { ScheduledFault } from '#challenges/harness/faults'
import { STALL_MS_MAX } from '#challenges/harness/plan'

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
    if (adversary.random.chance(0.6)) {
      await adversary.sleep(adversary.random.integer(1, 200))
      adversary.probe(adversary.leader, 2)
      await adversary.next(isAcknowledgement, 200) // the followers don't know yet that this one is committed
    }
    return seen?.from
  },
} as const

/** In many designs only the leader's state machine answers clients, so damage to another shows only once it leads. */
async function handOver(adversary: Adversary, leader: string, successor: string): Promise<void> {
  adversary.probe(leader, 6)
  await adversary.sleep(150)
  await favour(adversary, successor, adversary.others(successor))
}

/** Cuts off each new leader as the previous one returns, so that logs diverge and are repaired only in part. */
export async function deposeLeaders(adversary: Adversary): Promise<void> {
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

/**
 * Two leaders in turn accept requests that they can't replicate. The first returns just long enough to spread its own,
 * and then the second returns: Figure 8 of the Raft paper. Any other request would commit the old entries for good.
 */
export async function alternateLeaders(adversary: Adversary): Promise<void> {
  const { random, nodes } = adversary
  adversary.silence(nodes)
  let cut: ScheduledFault | undefined
  const depose = async (host: string, requests: number): Promise<void> => {
    adversary.heal([cut])
    cut = isolate(adversary, [host], OUTAGE_MS_MAX)
    for (let sent = 0; sent < requests; sent++) adversary.probe(host, 1, 35 * sent)
    await adversary.sleep(30)
  }
  for (let third: string | undefined; adversary.isActive;) {
    const first = await nextLeader(adversary)
    await adversary.sleep(60)
    adversary.probe(first, 1)
    await adversary.next(isAcknowledgement, 200)
    adversary.heal([cut])
    await adversary.sleep(150)
    // A further round could restart the node whose state machine has diverged, and so repair it.
    if (third !== undefined && random.chance(0.8)) return handOver(adversary, first, third)
    await depose(first, adversary.pick([3, 6, 6]))
    const second = (await MOMENTS.elected(adversary)) ?? adversary.leader
    await depose(second, random.integer(1, 4))
    if (random.chance(0.7)) reboot(adversary, [first]) // or it would submit its requests again
    await favour(adversary, first, adversary.others(first, second))
    third = await nextLeader(adversary)
    let answers = random.integer(2, 7)
    await adversary.next(
      (seen) => (seen.to === third && --answers === 0) || (seen.from === third && isAcknowledgement(seen)),
      300,
    )
    await depose(third, 0)
  }
}

/**
 * A leader shares entries with a minority, loses them to a successor, and is elected again. Neither what it remembers
 * of its first term, nor a late answer from that term, may count towards a majority in its second.
 */
export async function reelectLeader(adversary: Adversary): Promise<void> {
  const { random, nodes } = adversary
  adversary.silence(nodes)
  let host = await nextLeader(adversary)
  while (adversary.isActive) {
    await adversary.sleep(120)
    const side = minorityWith(adversary, host)
    const late = random.chance(0.5) ? side.slice(1) : []
    const pauses = await Promise.all(late.map((each) => pauseFollower(adversary, host, each)))
    const cut = isolate(adversary, side, OUTAGE_MS_MAX)
    for (let sent = 0; sent < 5; sent++) adversary.probe(host, 1, 55 * sent)
    adversary.probe(await nextLeader(adversary), random.integer(0, 2))
    await adversary.sleep(80)
    if (late.length > 0) reboot(adversary, [host]) // or its retries would fill the positions that the late answers name
    adversary.heal([cut])
    const unaware = isolate(adversary, late, OUTAGE_MS_MAX)
    await adversary.sleep(random.integer(60, 160))
    await favour(adversary, host, adversary.others(host, ...late))
    await MOMENTS.elected(adversary)
    adversary.heal([unaware])
    const some = [host, ...adversary.others(...side)].slice(0, side.length).sort()
    const mute = adversary.inject(
      { kind: 'one-way partition', some, others: adversary.others(...some).sort() },
      OUTAGE_MS_MAX,
    )
    await adversary.sleep(30)
    for (const each of some) adversary.probe(each, 2)
    await adversary.sleep(20)
    adversary.heal(pauses)
    host = await nextLeader(adversary)
    adversary.probe(host, 2)
    await adversary.sleep(100)
    adversary.heal([mute])
  }
}

/** Pauses a node with a message from its leader first in line. Otherwise it would wake to a timeout, and campaign. */
async function pauseFollower(adversary: Adversary, leader: string, host: string): Promise<ScheduledFault | undefined> {
  const hold = adversary.inject({ kind: 'hold', from: leader, to: host }, DELAY_MS_MAX)
  await adversary.next(({ from, to }) => from === leader && to === host, 100)
  await adversary.sleep(15)
  const pause = adversary.inject({ kind: 'pause', host }, Infinity)
  adversary.heal([hold])
  return pause
}

/** Each step of a request reaches another majority. Then an earlier request's messages arrive, and the others read. */
export async function shiftQuorums(adversary: Adversary): Promise<void> {
  const { random, nodes } = adversary
  adversary.silence(nodes)
  const serve = (host: string, timeoutMs: number): Promise<unknown> => {
    adversary.probe(host, random.integer(1, 3))
    return adversary.next(({ from, audience }) => from === host && audience === 'client', timeoutMs)
  }
  while (adversary.isActive) {
    const [host = '', ...rest] = adversary.others()
    const [early, late] = [rest.slice(0, rest.length >> 1).sort(), rest.slice(rest.length >> 1).sort()]
    const mute = (others: readonly string[]): ScheduledFault | undefined =>
      adversary.inject({ kind: 'one-way partition', some: [host], others }, FAILOVER_MS)
    const rival = adversary.pick(early)
    const holds = late.map((to) => adversary.inject({ kind: 'hold', from: rival, to }, DELAY_MS_MAX))
    await serve(rival, 100)
    const first = mute(late)
    const served = serve(host, 100)
    await adversary.next(({ from, to }) => from === rival && to === host, 50)
    adversary.heal([first])
    const second = mute(random.chance(0.7) ? early : rest.toSorted())
    await served
    adversary.heal([second, ...holds])
    const third = mute(rest.toSorted())
    await serve(adversary.pick(rest), 100)
    adversary.heal([third])
    await adversary.sleep(40) // or a node that answers at once would get requests without end
  }
}

/** Leaves a minority alone for long, with or without the leader. Duplicates can make it look like a majority. */
export async function splitCluster(adversary: Adversary): Promise<void> {
  const { random, nodes } = adversary
  adversary.inject({ kind: 'duplication', probability: 0.5 }, Infinity)
  maybeDelay(adversary, 0.3)
  while (adversary.isActive) {
    await adversary.next(isAcknowledgement, FAILOVER_MS)
    await adversary.sleep(100)
    const { leader } = adversary
    const lengthMs = 600 + adversary.upTo(1_200)
    const side = random.chance(0.6)
      ? minorityWith(adversary, leader)
      : adversary.others(leader).slice(0, nodes.length >> 1)
    const holds = side.includes(leader) && random.chance(0.6) ? await holdAnswers(adversary, leader) : []
    isolate(adversary, side, lengthMs)
    if (side.includes(leader)) {
      void probeDeposed(adversary, leader, side, holds)
      await adversary.sleep(30)
      adversary.inject({ kind: 'jump', host: leader, byMs: -random.integer(FAILOVER_MS, JUMP_MS_MAX) }, 0)
      if (holds.length === 0 && random.chance(0.6)) adversary.inject({ kind: 'pause', host: leader }, lengthMs - 80)
    }
    await adversary.sleep(lengthMs + adversary.upTo(300))
  }
}

/** Holds the answers to a new broadcast until its sender has begun another round, in which they must not count. */
export async function delayVotes(adversary: Adversary): Promise<void> {
  const { random } = adversary
  while (adversary.isActive) {
    const cut = isolate(adversary, [adversary.leader], OUTAGE_MS_MAX)
    const to = (await adversary.next(({ phase }) => phase === 1, 600))?.from ?? adversary.leader
    const holdMs = random.chance(0.6) ? DELAY_MS_MAX : random.integer(150, DELAY_MS_MAX)
    adversary.heal([cut])
    for (const from of adversary.others(to)) adversary.inject({ kind: 'hold', from, to }, holdMs)
    await adversary.sleep(35)
    if (random.chance(0.8)) isolate(adversary, [to], holdMs + adversary.pick([-40, 150]))
    adversary.probe(to, 2, holdMs - 30)
    await adversary.sleep(holdMs + 350)
  }
}

/** One node is the only link between two halves that compete for it. It restarts right after it has answered one. */
export async function rebootBridge(adversary: Adversary): Promise<void> {
  const [bridge = '', ...rest] = adversary.others()
  const [some, others] = [rest.slice(0, rest.length >> 1).sort(), rest.slice(rest.length >> 1).sort()]
  const gapMs = adversary.pick([30, 100, 300])
  adversary.inject({ kind: 'partition', some, others }, Infinity)
  adversary.inject({ kind: 'delay', byMsMax: adversary.pick([10, 30]) }, Infinity)
  adversary.silence([bridge])
  while (adversary.isActive) {
    await adversary.next(
      (seen) => seen.from === bridge && !seen.isError && (seen.hasUnsyncedWrites || adversary.random.chance(0.5)),
      FAILOVER_MS,
    )
    reboot(adversary, [bridge])
    await adversary.sleep(REBOOT_MS + adversary.upTo(gapMs))
  }
}

/** Holds a round of answers to the leader. When they arrive, they no longer prove that it leads. */
async function holdAnswers(adversary: Adversary, to: string): Promise<Faults> {
  await adversary.next((seen) => seen.to === to, 200)
  const holds = adversary.others(to).map((from) => adversary.inject({ kind: 'hold', from, to }, DELAY_MS_MAX))
  await adversary.sleep(15)
  return holds
}

/** A leader that was cut off may trust its lease, so it gets requests as soon as the other side serves some. */
async function probeDeposed(
  adversary: Adversary,
  leader: string,
  side: readonly string[],
  holds: Faults,
): Promise<void> {
  const successor = await adversary.next(({ from, phase }) => phase > 1 && !side.includes(from), FAILOVER_MS)
  if (successor === undefined) return
  adversary.probe(successor.from, 2)
  await adversary.next((seen) => isAcknowledgement(seen) && !side.includes(seen.from), 300)
  adversary.probe(leader, 3)
  await adversary.sleep(60)
  adversary.heal(holds)
  adversary.probe(leader, holds.length, 1)
}

/** A minority misses an election. Then the winner is cut off, the voters restart, and the minority gets its turn. */
export async function rebootVoters(adversary: Adversary): Promise<void> {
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

/** A bare majority works while one of its disks stalls. That node then restarts, and forms a majority with the rest. */
export async function loseACopy(adversary: Adversary): Promise<void> {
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
