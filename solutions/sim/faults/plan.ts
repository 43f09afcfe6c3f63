/**
 * Chooses a run's random faults, from its seed and from what happened in the calm run.
 *
 * Most bugs need a fault between two particular messages, a window that a random time rarely hits. So most seeds aim their
 * faults at messages. The others use random times, which also reach what the calm run didn't show, such as recovery.
 *
 * An application's timeouts and leases have fixed lengths, however short its test is. So a fault's length is independent of
 * the run's.
 */
import { Random } from '#message-passing/random'
import type { FaultKind } from '#sim/api'
import { type Effect, type Fault, messageKey, type Topology, type Trigger } from '#sim/faults/fault'
import type { FaultSettings } from '#sim/options'
import type { Entry, Flow } from '#sim/recording'

const FAULT_MS_MIN = 50
const DELAY_MS_MAX = 500
/** Longer than a lease of 30 seconds, with time for another host to take the lease over and use it. */
const LONG_MS = { least: 35_000, end: 50_000 } as const
/** An aimed fault that doesn't hit at once lets the host work for up to this long first. */
const WORK_MS_MAX = 300
const SILENT_CRASH_PROBABILITY = 0.25
/** Every fourth seed uses random times only. */
const TIMED_EVERY = 4
const SPLIT_EVERY = 6
/** Its multiples spread evenly over the unit interval, so consecutive seeds cover the targets without gaps. */
const GOLDEN_RATIO = (Math.sqrt(5) - 1) / 2

const HANDSHAKE = /^(?:HELLO|CLIENT|INFO|COMMAND|AUTH) /
const READ = /^(?:GET|HEAD|MGET|HGET|HGETALL|EXISTS|PING|SELECT|BEGIN|ROLLBACK)\b/
/** A reply such as 409 or nil, after which little has changed. */
const REFUSAL = /: (?:HTTP\S+ [45]\d\d|[$*]-1|\*0|_|-)$/

type Aim = readonly [kind: FaultKind, party: 'from' | 'to', event: 'sent' | 'delivered', weight: number]

/** What can go wrong around a request. Its receiver has work in progress once it is delivered. */
const REQUEST_AIMS: readonly Aim[] = [
  ['delay', 'from', 'sent', 2],
  ['crash', 'to', 'delivered', 1],
  ['deploy', 'to', 'delivered', 2],
  ['pause', 'to', 'delivered', 2],
  ['reset', 'to', 'sent', 0.5],
  ['partition', 'from', 'sent', 0.5],
  ['half-open', 'to', 'delivered', 0.5],
]

/** What can go wrong around a reply. The request has taken effect, but its sender has not taken the next step. */
const REPLY_AIMS: readonly Aim[] = [
  ['lost-reply', 'from', 'sent', 3],
  ['delay', 'from', 'sent', 3],
  ['crash', 'to', 'sent', 3],
  ['pause', 'to', 'sent', 3],
  ['partition', 'to', 'sent', 1],
  ['reset', 'to', 'sent', 0.5],
  ['deploy', 'to', 'delivered', 1],
  ['skew', 'to', 'sent', 0.5],
  ['crash', 'from', 'delivered', 1.5],
  ['deploy', 'from', 'delivered', 1],
  ['half-open', 'from', 'delivered', 0.5],
  ['skew', 'from', 'delivered', 1],
]

/** What the planner needs to know about the run without faults. */
export interface CalmRun {
  readonly recording: readonly Entry[]
  readonly topology: Topology
  readonly clientsStartMs: number
  readonly clientsEndMs: number
}

/** A kind of fault at a type of message, of which the calm run had `count`. */
interface Target {
  readonly aim: Aim
  readonly message: string
  readonly count: number
  readonly weight: number
}

/** Plans each seed's faults from the hosts, messages and duration of the calm run. */
export class FaultPlanner {
  readonly #topology: Topology
  readonly #settings: FaultSettings
  readonly #windowMs: number
  readonly #targets: readonly Target[]

  constructor(calm: CalmRun, settings: FaultSettings) {
    this.#topology = calm.topology
    this.#settings = settings
    this.#windowMs = roundUp(calm.clientsEndMs - calm.clientsStartMs)
    this.#targets = this.#findTargets(calm).toSorted((left, right) => right.weight - left.weight)
  }

  /** Returns the faults for a seed. The first seeds have few and early ones, which makes for short reports. Seed 1 loses a reply. */
  plan(seed: number): readonly Fault[] {
    const { kinds: all, faultsMax } = this.#settings
    if (faultsMax === 0) return []
    const random = new Random(seed).fork('faults')
    const isTimed = seed % TIMED_EVERY === 0
    const opening = seed === 1 ? this.#targets.find(({ aim }) => aim[0] === 'lost-reply') : undefined
    const first = isTimed ? undefined : (opening ?? choose(this.#targets, ((seed - 1) * GOLDEN_RATIO) % 1))
    // Each seed uses only some kinds of fault, as in `simulation/scenario`.
    const usable: readonly FaultKind[] = all.filter((kind) => kind !== 'split')
    const some = usable.filter((kind) => kind === first?.aim[0] || random.chance(0.5))
    const kinds = some.length > 0 ? some : usable
    const targets = this.#targets.filter(({ aim }) => kinds.includes(aim[0]))
    const faults = first === undefined ? [] : [this.#aimed(random, { ...first, count: Math.min(first.count, seed) })]
    if (all.includes('split') && (seed % SPLIT_EVERY === 2 || usable.length === 0))
      faults.push({ kind: 'split', trigger: { event: 'clients start', host: '' }, afterMs: 0, lengthMs: 0 })
    for (let left = Math.min(seed, random.integer(1, faultsMax + 1)) - faults.length; left > 0; left--) {
      const target = choose(targets, random.uniform())
      const timed = isTimed || target === undefined || random.chance(0.15) ? this.#timed(random, kinds) : undefined
      const fault = timed ?? again(random, faults.at(-1)) ?? (target && this.#aimed(random, target))
      if (fault !== undefined) faults.push(fault)
    }
    return faults.slice(-faultsMax)
  }

  #findTargets({ recording, clientsStartMs, clientsEndMs }: CalmRun): readonly Target[] {
    const { kinds, backgroundMs = 0 } = this.#settings
    const messages = new Map<string, { readonly type: string; readonly flow: Flow; readonly count: number }>()
    for (const entry of recording) {
      if (entry.kind !== 'write' || entry.atMs < clientsStartMs || entry.atMs > clientsEndMs + backgroundMs) continue
      const { type, flow } = entry
      if (type === undefined || HANDSHAKE.test(type)) continue
      const key = messageKey(type, flow, this.#topology)
      if (key !== undefined) messages.set(key, { type, flow, count: (messages.get(key)?.count ?? 0) + 1 })
    }
    return [...messages].flatMap(([message, { type, flow, count }]) =>
      (flow.requests === undefined ? REQUEST_AIMS : REPLY_AIMS)
        .map((aim) => ({ aim, message, count, weight: this.#weigh(aim, type, flow) * Math.min(3, Math.sqrt(count)) }))
        .filter(({ aim, weight }) => weight > 0 && kinds.includes(aim[0])),
    )
  }

  #weigh([kind, party, , weight]: Aim, type: string, flow: Flow): number {
    if ([flow.from, flow.to].every((host) => this.#topology.clients.includes(host))) return 0
    const isOnConnection = kind === 'delay' || kind === 'lost-reply'
    if (!isOnConnection && !this.#victims(kind).flat().includes(flow[party])) return 0
    // A cluster hides the failure of a node, and a client has no state that a late message could corrupt.
    const isMasked = isOnConnection
      ? kind === 'delay' && this.#topology.clients.includes(flow.to)
      : this.#topology.nodes.includes(flow[party])
    // A read can go stale, but repeating it does no harm.
    const isHarmless = READ.test(type) && !['delay', 'pause', 'partition', 'skew', 'half-open'].includes(kind)
    // A call from one server to another is a step of a larger operation, which a fault leaves half done.
    const isStep = !this.#topology.clients.some((client) => client === flow.from || client === flow.to)
    return weight * (isStep ? 1.5 : 1) * (isMasked ? 0.2 : 1) * (isHarmless ? 0.25 : 1) * (REFUSAL.test(type) ? 0.4 : 1)
  }

  /** The groups of hosts that a kind of fault may hit. Next to real processes, a `sim.server` is a fake, which is not deployed. */
  #victims(kind: FaultKind): readonly (readonly string[])[] {
    const { servers, processes, nodes } = this.#topology
    const own = processes.length > 0 ? processes : servers
    return (kind === 'deploy' || kind === 'skew' ? [own] : [servers, nodes]).filter((hosts) => hosts.length > 0)
  }

  #aimed(random: Random, { aim: [kind, party, event], message, count }: Target): Fault {
    // The first message of a type often takes a path of its own, and nothing overwrites the damage to the last.
    const nth = random.chance(0.3) ? pick(random, [1, count]) : random.integer(1, count + 1)
    const afterMs = event === 'delivered' && random.chance(0.4) ? between(1, WORK_MS_MAX, random.uniform()) : 0
    return this.#draw(random, kind, { event, message, nth, party }, afterMs)
  }

  #timed(random: Random, kinds: readonly FaultKind[]): Fault | undefined {
    const possible = kinds.filter((kind) => kind !== 'lost-reply' && this.#victims(kind).length > 0)
    if (possible.length === 0) return undefined
    const kind = pick(random, possible)
    const host = pick(random, pick(random, this.#victims(kind)))
    const { backgroundMs = 0 } = this.#settings
    if (backgroundMs > 0 && random.chance(0.25))
      return this.#draw(random, kind, { event: 'clients finish', host }, between(1, backgroundMs, random.uniform()))
    const afterMs = kind === 'skew' && random.chance(0.5) ? 0 : random.integer(0, this.#windowMs)
    return this.#draw(random, kind, { event: 'clients start', host }, afterMs)
  }

  #draw(random: Random, kind: FaultKind, trigger: Trigger, afterMs: number): Fault {
    const lengthMs = this.#drawLength(random, kind, 'message' in trigger)
    return { ...this.#drawEffect(random, kind, lengthMs), trigger, afterMs, lengthMs }
  }

  #drawLength(random: Random, kind: FaultKind, isAimed: boolean): number {
    const { faultMsMax, hasLongFaults, backgroundMs } = this.#settings
    if (kind === 'reset' || kind === 'half-open' || (kind === 'lost-reply' && random.chance(0.6))) return 0
    if ((kind === 'pause' || kind === 'skew') && hasLongFaults && random.chance(0.4))
      return random.integer(LONG_MS.least, LONG_MS.end)
    const isShort = kind === 'deploy' || (kind === 'delay' && isAimed && backgroundMs === undefined)
    const mostMs = Math.min(faultMsMax, isShort ? DELAY_MS_MAX : Infinity)
    // A crash does its damage at once, whereas a stall has to outlast a timeout or a lease.
    const share = isAimed && kind !== 'crash' && kind !== 'skew' ? Math.cbrt(random.uniform()) : random.uniform()
    return between(Math.min(FAULT_MS_MIN, mostMs), mostMs, share)
  }

  #drawEffect(random: Random, kind: FaultKind, lengthMs: number): Effect {
    const { servers, nodes, clients } = this.#topology
    switch (kind) {
      case 'crash':
        return { kind, isSilent: random.chance(SILENT_CRASH_PROBABILITY) }
      case 'delay':
        return { kind, byMsMax: random.integer(1, DELAY_MS_MAX + 1) }
      case 'skew':
        return { kind, byMs: random.chance(0.5) ? lengthMs : -lengthMs }
      case 'partition': {
        const groups = [servers.length + nodes.length > 1 ? servers : [], nodes, clients].filter(({ length }) => length)
        return { kind, others: pick(random, [groups.flat(), ...groups]) }
      }
      default:
        return { kind }
    }
  }
}

/** Sometimes repeats a fault at the next message of the same type, which is often the retry. */
function again(random: Random, fault: Fault | undefined): Fault | undefined {
  if (fault === undefined || !('nth' in fault.trigger) || !random.chance(0.15)) return undefined
  return { ...fault, trigger: { ...fault.trigger, nth: fault.trigger.nth + 1 } }
}

/** Returns the target at `share` of the targets' total weight. */
function choose(targets: readonly Target[], share: number): Target | undefined {
  let rest = share * targets.reduce((sum, { weight }) => sum + weight, 0)
  return targets.find(({ weight }) => {
    rest -= weight
    return rest < 0
  })
}

/** Interpolates on a logarithmic scale. */
function between(least: number, most: number, share: number): number {
  return Math.round(least * (most / least) ** share)
}

/** Rounds up to one of 2, 3, 4, 6, 8, 12, 16, …, so that a small change to the code under test keeps each seed's faults. */
function roundUp(durationMs: number): number {
  const power = 2 ** Math.ceil(Math.log2(Math.max(2, durationMs)))
  return durationMs <= 0.75 * power ? Math.ceil(0.75 * power) : power
}

/** Returns a random element of a list that is not empty. */
export function pick<T>(random: Random, list: readonly T[]): T {
  return list[random.integer(0, list.length)] as T // the index is within the list
}
