/** The steps and limits that the tactics share. */
import type { Adversary } from '#challenges/adversary/adversary'
import type { Observation } from '#challenges/adversary/observer'
import type { ScheduledFault } from '#challenges/harness/faults'

/** How long a node is down when it restarts at once. */
export const REBOOT_MS = 2
/** The longest delay that the pages promise. */
export const DELAY_MS_MAX = 500
/** The largest clock jump that the pages promise. */
export const JUMP_MS_MAX = 10_000
/** Every level that needs a leader expects a new one within this time. */
export const FAILOVER_MS = 1_000
/** A partition or a crash that a tactic means to heal ends after this time at the latest. */
export const OUTAGE_MS_MAX = 2_200
/** Just below the shortest election timeout that the Raft paper recommends. */
const RESET_MS = 140

/** Faults that a tactic has asked for. One that was not allowed is undefined. */
export type Faults = readonly (ScheduledFault | undefined)[]

/** Whether a node tells a client that its request has succeeded. */
export function isAcknowledgement({ audience, isError }: Observation): boolean {
  return audience === 'client' && !isError
}

/** Partitions some nodes from all others. */
export function isolate(adversary: Adversary, some: readonly string[], lengthMs: number): ScheduledFault | undefined {
  const others = adversary.nodes.filter((node) => !some.includes(node))
  if (some.length === 0 || others.length === 0) return undefined
  return adversary.inject({ kind: 'partition', some: some.toSorted(), others }, lengthMs)
}

/** Crashes nodes, which restart after `downMs`. */
export function reboot(adversary: Adversary, hosts: readonly string[], downMs = REBOOT_MS): Faults {
  return hosts.map((host) => adversary.inject({ kind: 'crash', host }, downMs))
}

/** Returns the largest minority that contains `node`. */
export function minorityWith(adversary: Adversary, node: string): readonly string[] {
  return [node, ...adversary.others(node)].slice(0, Math.max(1, (adversary.nodes.length - 1) >> 1))
}

/** Slow messages overtake each other, and make every race longer. */
export function maybeDelay(adversary: Adversary, probability: number): void {
  if (adversary.random.chance(probability))
    adversary.inject({ kind: 'delay', byMsMax: adversary.pick([20, 60, 120]) }, Infinity)
}

/** Returns the winner of the next election, or the busiest sender if there is none. */
export async function nextLeader(adversary: Adversary): Promise<string> {
  return (await adversary.next(({ phase }) => phase > 1, FAILOVER_MS))?.from ?? adversary.leader
}

/** Returns when `host` campaigns. Until then its rivals keep restarting, which resets their election timers. */
export async function favour(adversary: Adversary, host: string, rivals: readonly string[]): Promise<void> {
  for (let waitedMs = 0; waitedMs < FAILOVER_MS; waitedMs += RESET_MS) {
    reboot(adversary, rivals)
    if (await adversary.next(({ from, phase }) => from === host && phase > 0, RESET_MS)) return
  }
}

/** Sends requests to a node, and waits until one has succeeded. */
export async function serve(adversary: Adversary, host: string, count: number, timeoutMs: number): Promise<void> {
  adversary.probe(host, count)
  if (count > 0) await adversary.next((seen) => seen.from === host && isAcknowledgement(seen), timeoutMs)
}
