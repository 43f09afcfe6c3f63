/** Plans a run as data, which can be repeated and shrunk. */
import { type Fault, stoppedHost } from '#challenges/harness/faults'
import type { AdversarySettings, RunSettings, Tactic } from '#challenges/harness/settings'
import { exponential } from '#message-passing/distributions'
import { Random } from '#message-passing/random'
import { planScenario, type Scenario } from '#message-passing/simulation/scenario'

/** A client's action, which is one request in most workloads. */
export interface PlannedRequest {
  readonly atMs: number
  readonly node: string
  /** Selects what the client asks for. The first run numbers the requests that it sends, and shrinking keeps that. */
  readonly number?: number
}

/** Everything that defines a run, except its settings and its program. */
export interface Plan extends Omit<Scenario, 'actions'> {
  readonly faults: readonly Fault[]
  readonly requests: readonly PlannedRequest[]
  /** The tactic of an adversary that adds faults and requests during the run. */
  readonly tactic?: Tactic | undefined
  /** Whether the faults are an adversary's, live or recorded. */
  readonly isAdversarial?: boolean
  readonly isContended?: boolean
  /** Set for `--thorough`, where a design that is close to its budget would exceed it on some seed by chance. */
  readonly ignoresBudget?: boolean
}

/** Faults end within this share of the run. */
export const FAULTY_SHARE: number = 3 / 4
/** A crash that follows a request does so within this time. */
const CRASH_DELAY_MS_MAX = 30
const BLACKOUT_MS = { least: 20, end: 500 } as const
/** A disk stalls for up to this long before a crash. The node whose disk kept working in a blackout is this much late. */
export const STALL_MS_MAX = 1_500
const STORM = { uptimeMsMax: 150, downtimeMs: 2, delayMsMax: 400 } as const
/** An adversary's run has this multiple of the level's rate. Some bugs need contention, and others need idle nodes. */
const RATE_FACTORS = [0.2, 0.5, 1, 1.5] as const
/** The tactics that need the smallest or the largest cluster. */
const SIZE_FOR: Partial<Record<Tactic, typeof Math.min>> = {
  'alternate leaders': Math.min,
  'split the cluster': Math.max,
  're-elect a leader': Math.max,
  'reboot a latecomer': Math.max,
}
/** The tactics that look for races between requests, with the share of their runs that is busy on few keys. */
const CONTENDED_SHARE: Partial<Record<Tactic, number>> = {
  'reboot a bridge': 1,
  'shift quorums': 1,
  'delay requests': 1,
  'delay replies': 1,
  'reboot senders': 0.6,
  'degrade the network': 0.6,
  'interrupt senders': 0.5,
}
/** Beyond a level's own seeds, one in this many has planned faults. */
const PLANNED_EVERY = 11
/** A solution may rely on the sizes that a level states. The seeds of `--thorough`, from this one on, try others. */
export const THOROUGH_SEED_MIN = 1_000_001

/** Returns the plan for a seed of a level. */
export function planSeed(level: RunSettings & { readonly seeds: number }, seed: number): Plan {
  const { adversary, durationMs } = level
  if (adversary === undefined || seed <= adversary.afterSeed || (seed > level.seeds && seed % PLANNED_EVERY === 0))
    return { ...planRun(level, seed), ignoresBudget: seed >= THOROUGH_SEED_MIN }
  const { last, rateMax = Infinity } = adversary
  const own = last !== undefined && seed > last.afterSeed ? last : adversary
  const tactics = seed > level.seeds ? tacticsOf(adversary) : own.tactics
  const nodeCounts = (seed >= THOROUGH_SEED_MIN ? adversary.thoroughNodeCounts : undefined) ??
    adversary.nodeCounts ?? [level.nodeCount]
  const random = new Random(seed).fork(`adversary with ${Object.keys(level.faults)}`)
  const tactic = tactics[seed > level.seeds ? random.integer(0, tactics.length) : seed % tactics.length]
  const drawn = nodeCounts[random.integer(0, nodeCounts.length)] ?? level.nodeCount
  const hosts = nodeNames((tactic && SIZE_FOR[tactic]?.(...nodeCounts)) ?? drawn, 1)
  const isContended = random.chance((tactic && CONTENDED_SHARE[tactic]) ?? 0.2)
  const rate = level.rate * (RATE_FACTORS[random.integer(isContended ? 2 : 0, RATE_FACTORS.length)] ?? 1)
  const requests = planActions({ ...level, rate: Math.min(rate, rateMax) }, hosts, random)
  return { seed, hosts, durationMs, requests, faults: [], tactic, isAdversarial: true, isContended }
}

/** Returns all tactics of a level. */
export function tacticsOf({ tactics, last }: AdversarySettings): readonly Tactic[] {
  return [...tactics, ...(last?.tactics ?? [])]
}

/** Returns names such as `n1`, `n2` and `n3`. */
export function nodeNames(count: number, firstNumber: number): readonly string[] {
  return Array.from({ length: count }, (_, index) => `n${index + firstNumber}`)
}

/** Returns a plan whose faults are all drawn in advance. */
export function planRun(
  settings: RunSettings,
  seed: number,
  hosts: readonly string[] = nodeNames(settings.nodeCount, 1),
): Plan {
  const { nodeCount, durationMs } = settings
  const random = new Random(seed).fork('plan')
  const actions = planActions(settings, hosts.slice(0, settings.clientCount), random.fork('actions'))
  const drawn = planScenario(seed, { hosts: nodeCount, durationMs, faults: settings.faults })
  const rename = (host: string): string => hosts[drawn.hosts.indexOf(host)] ?? host
  const faults: Fault[] = []
  for (const fault of drawn.faults)
    faults.push(harsher(afterRequest(renamed(fault, rename), faults, actions, random), settings, random))
  const blackouts = planBlackouts(settings, hosts, actions, random.fork('blackouts'))
  const outages = planRollingOutage(settings, hosts, random.fork('outages'))
  const storm = planRestartStorm(settings, hosts, random.fork('storm'))
  const kept: Fault[] = []
  for (const fault of [...outages, ...storm, ...blackouts, ...faults])
    if (!kept.some((other) => collide(fault, other))) kept.push(fault)
  kept.sort((left, right) => left.atMs - right.atMs)
  // Later requests can overwrite the damage that a crash has done, so in some runs the last crash ends them.
  const lastCrash = kept.findLast(({ stallAtMs }) => stallAtMs !== undefined)
  const endMs =
    lastCrash !== undefined && lastCrash.atMs > durationMs / 4 && random.chance(0.4) ? lastCrash.atMs : durationMs
  return { seed, hosts, durationMs, requests: actions.filter(({ atMs }) => atMs <= endMs), faults: kept }
}

/** Requests arrive as a Poisson process, each at a random node. */
export function planActions(
  { rate, durationMs }: RunSettings,
  hosts: readonly string[],
  random: Random,
): readonly PlannedRequest[] {
  const gapMs = exponential(1_000 / rate)
  const actions: PlannedRequest[] = []
  for (let atMs = 1 + gapMs(random); atMs < durationMs; atMs += gapMs(random)) {
    const node = hosts[random.integer(0, hosts.length)] ?? ''
    actions.push({ atMs: Math.round(atMs), node })
  }
  return actions
}

function renamed(fault: Fault, rename: (host: string) => string): Fault {
  if ('some' in fault) return { ...fault, some: fault.some.map(rename), others: fault.others.map(rename) }
  if ('from' in fault) return { ...fault, from: rename(fault.from), to: rename(fault.to) }
  return 'host' in fault ? { ...fault, host: rename(fault.host) } : fault
}

/**
 * Moves a crash or a pause to shortly after a request, when the node has work in progress. That is usually the node's
 * previous request, and sometimes its first since it started, which may have taken a path that later requests don't.
 */
function afterRequest(
  fault: Fault,
  earlier: readonly Fault[],
  actions: readonly PlannedRequest[],
  random: Random,
): Fault {
  if (fault.kind !== 'crash' && fault.kind !== 'pause') return fault
  const startMs = earlier.findLast((other) => stoppedHost(other) === fault.host)?.untilMs ?? 0
  const requests = actions.filter(
    ({ node, atMs }) => node === fault.host && atMs > startMs && atMs + CRASH_DELAY_MS_MAX <= fault.atMs,
  )
  const request = requests.at(random.chance(0.25) ? 0 : -1)
  if (request === undefined) return fault
  const atMs = request.atMs + crashDelayMs(random)
  return { ...fault, atMs, untilMs: atMs + fault.untilMs - fault.atMs }
}

/**
 * Widens the windows in which bugs show. Before most crashes the disk stalls, so that whatever the node has promised
 * without waiting for a sync is lost. A clock drifts from the start, because a short drift adds up to nothing.
 */
function harsher(fault: Fault, { durationMs }: RunSettings, random: Random): Fault {
  if (fault.kind === 'crash' && random.chance(0.7))
    return { ...fault, stallAtMs: Math.max(1, fault.atMs - random.integer(1, STALL_MS_MAX)) }
  if (fault.kind !== 'drift') return fault
  return { ...fault, atMs: 1, untilMs: Math.floor(durationMs * FAULTY_SHARE), rate: random.chance(0.7) ? 0.9 : 1.1 }
}

/** Half of the crashes come before any sync that the request has started can finish. */
function crashDelayMs(random: Random): number {
  return random.chance(0.5) ? 1 : random.integer(1, CRASH_DELAY_MS_MAX + 1)
}

function planBlackouts(
  { faults, durationMs }: RunSettings,
  hosts: readonly string[],
  actions: readonly PlannedRequest[],
  random: Random,
): readonly Fault[] {
  const lateMs = Math.min(STALL_MS_MAX, Math.floor(durationMs / 4))
  const latestMs = durationMs * FAULTY_SHARE - BLACKOUT_MS.end - lateMs - CRASH_DELAY_MS_MAX
  const requests = actions.filter(({ atMs }) => atMs < latestMs)
  if (requests.length === 0) return []
  return Array.from({ length: random.integer(0, (faults.blackout ?? 0) + 1) }, () => {
    const atMs = (requests[random.integer(0, requests.length)]?.atMs ?? 0) + crashDelayMs(random)
    const untilMs = atMs + random.integer(BLACKOUT_MS.least, BLACKOUT_MS.end)
    const stallAtMs = random.chance(0.8) ? Math.max(1, atMs - random.integer(1, STALL_MS_MAX)) : undefined
    const spared = hosts[random.integer(0, hosts.length + 1)]
    return hosts.map(
      (host): Fault =>
        host === spared
          ? { kind: 'crash', host, atMs, untilMs: untilMs + lateMs }
          : { kind: 'crash', host, atMs, untilMs, stallAtMs },
    )
  }).flat()
}

/** Each node gets an equal turn, and is out for the last two thirds of it. No seed spares a node that others rely on. */
function planRollingOutage(
  { faults, durationMs }: RunSettings,
  hosts: readonly string[],
  random: Random,
): readonly Fault[] {
  if (!faults['rolling outage']) return []
  const turnMs = Math.floor((durationMs * FAULTY_SHARE) / hosts.length)
  const first = random.integer(0, hosts.length)
  return hosts.map((host, index) => {
    const untilMs = (((first + index) % hosts.length) + 1) * turnMs
    const span = { atMs: untilMs - Math.floor((turnMs * 2) / 3), untilMs }
    if (random.chance(0.5)) return { ...span, kind: 'crash', host }
    return { ...span, kind: 'partition', some: [host], others: hosts.filter((other) => other !== host) }
  })
}

/** One node restarts many times, while it is the only link between the others and messages are slow. */
function planRestartStorm(
  { faults, durationMs }: RunSettings,
  hosts: readonly string[],
  random: Random,
): readonly Fault[] {
  if (!faults['restart storm'] || hosts.length < 3) return []
  const span = { atMs: 1, untilMs: Math.floor(durationMs * FAULTY_SHARE) }
  const host = hosts[random.integer(0, hosts.length)] ?? ''
  const rest = hosts.filter((other) => other !== host)
  const half = rest.length >> 1
  const storm: Fault[] = [
    { ...span, kind: 'partition', some: rest.slice(0, half), others: rest.slice(half) },
    { ...span, kind: 'delay', byMsMax: random.integer(1, STORM.delayMsMax) },
  ]
  const uptimeMsMax = STORM.uptimeMsMax * random.integer(1, 6)
  for (
    let atMs = random.integer(1, uptimeMsMax);
    atMs + STORM.downtimeMs < span.untilMs;
    atMs += random.integer(20, uptimeMsMax)
  )
    storm.push({ kind: 'crash', host, atMs, untilMs: atMs + STORM.downtimeMs })
  return storm
}

/** Whether both faults stop the same machine, or change the same clock, at the same time. */
function collide(one: Fault, other: Fault): boolean {
  if (one.kind === 'drift' && other.kind === 'drift') return one.host === other.host
  const host = stoppedHost(one)
  return host !== undefined && host === stoppedHost(other) && one.atMs <= other.untilMs && other.atMs <= one.untilMs
}
