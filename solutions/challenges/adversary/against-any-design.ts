/** Tactics that assume neither leaders nor majorities. */
import type { Adversary } from '#challenges/adversary/adversary'
import {
  DELAY_MS_MAX,
  FAILOVER_MS,
  isAcknowledgement,
  isolate,
  JUMP_MS_MAX,
  maybeDelay,
  minorityWith,
  REBOOT_MS,
  reboot,
} from '#challenges/adversary/moves'
import type { Observation } from '#challenges/adversary/observer'
import { STALL_MS_MAX } from '#challenges/harness/plan'

/** Restarts a node right after it has sent a message, so quickly that the exchange continues without its memory. */
export async function rebootSenders(adversary: Adversary): Promise<void> {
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

/** Stalls a disk, and crashes its node once the node has told others about writes that are not synced. */
export async function loseWrites(adversary: Adversary): Promise<void> {
  const { random } = adversary
  const longestMs = adversary.remainingMs / 2
  const isSilencing = random.chance(0.6)
  await adversary.sleep(adversary.upTo(longestMs))
  for (let hosts: string[] = []; adversary.isActive;) {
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

/** Two requests overlap, and the disk stalls between their syncs. The first sync must not vouch for the second write. */
export async function loseSecondWrite(adversary: Adversary): Promise<void> {
  const { random } = adversary
  for (const host of adversary.others()) {
    adversary.silence([host])
    await adversary.sleep(random.integer(50, 300))
    adversary.probe(host, 1)
    adversary.probe(host, 1, 3)
    await adversary.sleep(4)
    await adversary.next(({ from }) => from === host, 8)
    const stallMs = random.integer(200, STALL_MS_MAX)
    adversary.stall(host, stallMs, REBOOT_MS)
    adversary.probe(host, random.integer(1, 3), stallMs + REBOOT_MS + 1)
  }
}

/** Stops a node between two steps of its work, or delays one step, for long enough that other nodes take over. */
export async function interruptSenders(adversary: Adversary): Promise<void> {
  const { random } = adversary
  const kinds = (['pause', 'crash', 'hold', 'partition', 'one-way partition'] as const).filter((kind) =>
    adversary.allows(kind),
  )
  const favourite = adversary.pick(kinds)
  const longestMs = adversary.remainingMs / 2
  const isSilencing = random.chance(0.3)
  while (adversary.isActive) {
    const seen = await adversary.next(
      ({ audience, isRare }) => audience !== 'client' && random.chance(isRare ? 0.6 : 0.3),
      500,
    )
    const host = seen?.from ?? adversary.pick(adversary.nodes)
    const chosen = random.chance(0.7) ? favourite : adversary.pick(kinds)
    const kind = seen?.audience === 'service' && chosen.endsWith('partition') && random.chance(0.7) ? 'hold' : chosen
    const lengthMs = random.integer(20, kind === 'hold' ? DELAY_MS_MAX : longestMs)
    if (kind === 'pause' || kind === 'crash') adversary.inject({ kind, host }, lengthMs)
    else if (kind !== 'hold') adversary.inject({ kind, some: adversary.others(host).sort(), others: [host] }, lengthMs)
    else if (seen !== undefined)
      adversary.inject(
        random.chance(0.5) ? { kind, from: host, to: seen.to } : { kind, from: seen.to, to: host },
        lengthMs,
      )
    const byMs = adversary.pick([-1, 1]) * random.integer(1, JUMP_MS_MAX)
    if (random.chance(0.3)) adversary.inject({ kind: 'jump', host, byMs }, 0)
    adversary.probe(host, random.integer(0, 3), lengthMs + adversary.pick([-1, 1]))
    if (isSilencing && adversary.remainingMs < longestMs) adversary.silence([host])
    await adversary.sleep(lengthMs * (0.3 + random.uniform()))
  }
}

/** Loses and delays messages in bursts, so that replies arrive after their requests were retried or abandoned. */
export async function degradeNetwork(adversary: Adversary): Promise<void> {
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
export async function repeatTime(adversary: Adversary): Promise<void> {
  for (const host of adversary.others()) {
    await adversary.sleep(adversary.random.integer(50, 400))
    reboot(adversary, [host])
    adversary.inject({ kind: 'jump', host, byMs: -Math.floor(adversary.nowMs + REBOOT_MS) }, 0)
  }
}

/** One node gets the whole load, and crashes only at the end, when it has used up what it reserved at its start. */
export async function drainNode(adversary: Adversary): Promise<void> {
  const { random, nodes, remainingMs, rate } = adversary
  const host = adversary.pick(nodes)
  adversary.silence(nodes)
  for (let delayMs = 1; delayMs < remainingMs; delayMs += 1_000 / rate) adversary.probe(host, 1, delayMs)
  const stallMs = random.integer(1, Math.min(STALL_MS_MAX, remainingMs / 2))
  await adversary.sleep(remainingMs * 0.9 - stallMs)
  adversary.stall(host, stallMs, REBOOT_MS)
}
