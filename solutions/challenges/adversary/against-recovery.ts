/** Tactics that leave a restarted node as a majority's only witness, so that its disk must match what it knew. */
import type { Adversary } from '#challenges/adversary/adversary'
import {
  FAILOVER_MS,
  type Faults,
  favour,
  isolate,
  minorityWith,
  nextLeader,
  OUTAGE_MS_MAX,
  REBOOT_MS,
  reboot,
  serve,
} from '#challenges/adversary/moves'
import { STALL_MS_MAX } from '#challenges/harness/plan'

/**
 * A node misses an election, catches up, and completes a bare majority. Then it restarts, and meets only the nodes that
 * are behind: first those that still follow the old leader.
 */
export async function rebootLatecomer(adversary: Adversary): Promise<void> {
  const { random, nodes } = adversary
  adversary.silence(nodes)
  let old = await nextLeader(adversary)
  while (adversary.isActive) {
    await adversary.sleep(100)
    const side = minorityWith(adversary, old)
    const host = (random.chance(0.7) ? side[1] : undefined) ?? old
    const unaware = side.filter((each) => each !== host)
    let cut = isolate(adversary, side, OUTAGE_MS_MAX)
    const cutOff = (some: readonly string[]): void => {
      adversary.heal([cut])
      cut = isolate(adversary, some, OUTAGE_MS_MAX)
    }
    for (let sent = 0; sent < 6; sent++) adversary.probe(old, 1, 40 * sent)
    const leader = await nextLeader(adversary)
    await adversary.sleep(random.integer(40, 300))
    const absent = adversary.others(leader, ...side)[0] ?? leader
    const down = reboot(adversary, [absent], OUTAGE_MS_MAX)
    if (random.chance(0.7)) reboot(adversary, [host]) // or it would submit its requests again
    cutOff(unaware)
    await serve(adversary, leader, random.integer(2, 4), 400)
    await adversary.sleep(adversary.upTo(100))
    reboot(adversary, [host])
    cutOff(side)
    await adversary.sleep(130)
    cutOff(adversary.others(absent, ...side))
    adversary.heal(down)
    if (random.chance(0.7)) await favour(adversary, absent, side)
    old = await nextLeader(adversary)
    await serve(adversary, old, 2, 200)
    adversary.heal([cut])
  }
}

/** One bare majority after another serves a few requests. Each shares a single node with the last, which may restart. */
export async function rotateMajorities(adversary: Adversary): Promise<void> {
  const { random, nodes } = adversary
  if (random.chance(0.6)) adversary.silence(nodes)
  const rebootShare = adversary.pick([0.3, 0.9])
  let absent = minorityWith(adversary, adversary.leader)
  let cut: Faults = []
  while (adversary.isActive) {
    const [shared = '', ...leaving] = adversary.others(...absent)
    adversary.heal(cut)
    cut = [isolate(adversary, leaving, OUTAGE_MS_MAX)]
    if (random.chance(rebootShare)) reboot(adversary, [shared])
    adversary.probe(adversary.pick(leaving), random.integer(0, 5))
    await adversary.sleep(5)
    await serve(
      adversary,
      adversary.pick([shared, ...absent]),
      2,
      random.chance(0.7) ? FAILOVER_MS : random.integer(20, 400),
    )
    await adversary.sleep(30 + adversary.upTo(150))
    absent = leaving
  }
}

/** A candidate's disk stalls. If it wins anyway, it restarts, and joins the nodes that missed the election. */
export async function stallCandidate(adversary: Adversary): Promise<void> {
  adversary.silence(adversary.nodes)
  while (adversary.isActive) {
    const absent = minorityWith(adversary, await nextLeader(adversary))
    await adversary.sleep(150)
    const [host = '', ...voters] = adversary.others(...absent)
    const down = reboot(adversary, absent, OUTAGE_MS_MAX)
    const crash = adversary.stall(host, STALL_MS_MAX, REBOOT_MS)
    await favour(adversary, host, voters)
    await adversary.sleep(40)
    await serve(adversary, host, 3, 120)
    crash?.()
    adversary.heal(down)
    const away = reboot(adversary, voters, OUTAGE_MS_MAX)
    const leader = await nextLeader(adversary)
    await serve(adversary, leader, 4, 200)
    adversary.heal(away)
    await adversary.sleep(150)
    await favour(adversary, adversary.pick(voters), [host, ...absent])
  }
}
