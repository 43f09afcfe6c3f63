/**
 * Chooses a run's random faults, from its seed and from what happened in the calm run.
 *
 * Most bugs need a fault between two particular messages, a window that a random time rarely hits. So most seeds aim their
 * faults at messages.
 *
 * An application's timeouts and leases have fixed lengths, however short its test is. So a fault's length is independent of
 * the run's.
 */
import { Random } from '#message-passing/random'
import type { FaultKind } from '#sim/api'
import type { Effect, Fault, Topology, Trigger } from '#sim/faults/fault'
import { HARSH_ROTATION, ROTATION, type Rotation, type Scenario } from '#sim/faults/scenarios'
import { type CalmRun, choose, type Target, TargetFinder } from '#sim/faults/targets'
import type { FaultSettings } from '#sim/options'
import type { Flow } from '#sim/recording'

const FAULT_MS_MIN = 50
const DELAY_MS_MAX = 500
/** Enough for another operation to finish, and less than most timeouts. */
const SHORT_MS = { least: 100, most: 1_500 } as const
/** Longer than a lease of 30 seconds, with time for another host to take the lease over and use it. */
const LONG_MS = { least: 35_000, end: 50_000 } as const
/** With its defaults, ioredis gives up on a command after 10 seconds in version 5, and after about 75 in version 6. */
const OUTAGE_MS = { least: 15_000, end: 120_000 } as const
/** An aimed fault that doesn't hit at once lets the host work for up to this long first. */
const WORK_MS_MAX = 300
const SILENT_CRASH_PROBABILITY = 0.25
const MESSAGES_PER_STALL = { short: 8, long: 16 } as const
const SPLIT_EVERY = 7
/** Its multiples spread evenly over the unit interval, so consecutive seeds cover the targets without gaps. */
const GOLDEN_RATIO = (Math.sqrt(5) - 1) / 2

/** The kinds of a scenario's second fault. A kind that is listed twice is twice as likely. */
const DEATHS: readonly FaultKind[] = ['crash', 'crash', 'crash', 'deploy']
const IN_RECOVERY: readonly FaultKind[] = [
  'crash',
  'crash',
  'lost-reply',
  'lost-reply',
  'delay',
  'delay',
  'pause',
  'partition',
]
const RECOVERY_MESSAGES_MAX = 6

/** Plans each seed's faults from the hosts, messages and duration of the calm run. */
export class FaultPlanner {
  readonly #topology: Topology
  readonly #settings: FaultSettings
  readonly #finder: TargetFinder
  readonly #windowMs: number
  readonly #startUpMs: number
  readonly #targets = new Map<Scenario, readonly Target[]>()
  /** Without the scenarios that have no target. */
  readonly #rotation: Rotation

  constructor(calm: CalmRun, settings: FaultSettings) {
    this.#topology = calm.topology
    this.#settings = settings
    this.#windowMs = roundUp(calm.clientsEndMs - calm.clientsStartMs)
    this.#startUpMs = roundUp(calm.clientsStartMs - calm.originMs)
    this.#finder = new TargetFinder(calm, settings)
    const rotation = settings.isHarsh ? HARSH_ROTATION : ROTATION
    for (const each of rotation) if (typeof each !== 'string') this.#targets.set(each, this.#finder.find(each))
    this.#rotation = rotation.filter((each) => typeof each === 'string' || this.#targets.get(each)?.length)
  }

  /** Returns the faults for a seed. The first seeds have few of them, which makes for short reports. */
  plan(seed: number): readonly Fault[] {
    const { kinds, faultsMax } = this.#settings
    const random = new Random(seed).fork('faults')
    const [rotation, slot] = [this.#rotation, (seed - 1) % this.#rotation.length]
    const scenario = rotation[slot] ?? 'random times'
    const turnsIn = (slots: Rotation) => slots.filter((each) => each === scenario).length
    const turn = Math.floor((seed - 1) / rotation.length) * turnsIn(rotation) + turnsIn(rotation.slice(0, slot))
    const most = Math.min(seed, faultsMax)
    const faults =
      scenario === 'random times'
        ? this.#atRandomTimes(random, most)
        : scenario === 'start-up times'
          ? this.#atStartUp(random)
          : this.#play(random, scenario, turn, most)
    if (kinds.includes('split') && (seed % SPLIT_EVERY === 2 || kinds.length === 1))
      faults.unshift({ kind: 'split', trigger: { event: 'clients start', host: '' }, afterMs: 0, lengthMs: 0 })
    // Outside the full set, faults don't follow a client that waits them out.
    return faults
      .slice(0, most)
      .map((fault) => (this.#settings.isFullSet ? fault : { ...fault, withinMs: this.#windowMs }))
  }

  /** Each seed uses only some kinds of fault, as in `simulation/scenario`. */
  #atRandomTimes(random: Random, most: number): Fault[] {
    const usable = this.#settings.kinds.filter(
      (kind) => kind !== 'split' && kind !== 'lost-reply' && this.#finder.victims(kind).length > 0,
    )
    const some = usable.filter(() => random.chance(0.5))
    const length = usable.length === 0 ? 0 : Math.ceil(most * Math.sqrt(random.uniform()))
    return Array.from({ length }, () => this.#timed(random, pick(random, some.length > 0 ? some : usable)))
  }

  /** Crashes a host while the servers start, or keeps it down from the beginning, like a database that is not ready. */
  #atStartUp(random: Random): Fault[] {
    const victims = this.#finder.victims('crash')
    if (!this.#settings.kinds.includes('crash') || victims.length === 0) return []
    const host = pick(random, pick(random, victims))
    const isEarly = random.chance(this.#topology.processes.includes(host) ? 0 : 0.7)
    const afterMs = isEarly ? 0 : random.uniform() * this.#startUpMs
    return [this.#draw(random, 'crash', { event: 'servers start', host }, afterMs)]
  }

  /** `turn` counts the earlier seeds with this scenario. */
  #play(random: Random, scenario: Scenario, turn: number, most: number): Fault[] {
    const { length, sequel, loss } = scenario
    const targets = this.#targets.get(scenario) ?? []
    // If all of a few operations are held up, none overtakes another, and their retries repair the damage.
    const messages = targets.reduce((sum, { count }) => sum + count, 0)
    const room =
      length === 'outage'
        ? 1
        : length === undefined || sequel === 'death'
          ? most
          : Math.min(most, messages / MESSAGES_PER_STALL[length])
    const times = Math.ceil(room * Math.sqrt(random.uniform()))
    const shares = Array.from({ length: times }, (_, index) => (turn * GOLDEN_RATIO + index / times) % 1)
    return shares.flatMap((share) => {
      const [target, nth] = choose(targets, share)
      const {
        aim: [kind, party, event],
        message,
      } = target
      const afterMs = event === 'delivered' && random.chance(0.4) ? between(1, WORK_MS_MAX, random.uniform()) : 0
      const at = (nth: number) => this.#draw(random, kind, { event, message, nth, party }, afterMs, length)
      if (sequel === 'retries') return Array.from({ length: most }, (_, index) => at(nth + index))
      const fault = at(nth)
      if (length === 'outage') return [{ ...fault, isSlowToHeal: true }]
      if (loss !== undefined) return [withLoss(random, fault, loss)]
      const next = sequel && this.#following(random, fault, target.flow, sequel)
      return next === undefined ? [fault] : [fault, next]
    })
  }

  /** Returns the second fault of a pair. It has the first one's trigger, so it also works if shrinking removes the first. */
  #following(
    random: Random,
    { kind: before, trigger, afterMs, lengthMs }: Fault,
    flow: Flow,
    sequel: Scenario['sequel'],
  ): Fault | undefined {
    if (!('party' in trigger)) return undefined
    const { processes, servers } = this.#topology
    const parties = flow.requests === undefined ? (['from', 'to'] as const) : (['to', 'from'] as const) // the caller first
    const party = [processes, servers].flatMap((hosts) => parties.filter((each) => hosts.includes(flow[each])))[0]
    const isStopped = party === trigger.party && (before === 'crash' || before === 'deploy' || before === 'pause')
    const isMeanwhile = sequel === 'death' && !isStopped
    const kinds = (isMeanwhile ? DEATHS : IN_RECOVERY).filter(
      (kind) => party && this.#settings.kinds.includes(kind) && this.#finder.victims(kind).flat().includes(flow[party]),
    )
    if (party === undefined || kinds.length === 0) return undefined
    const fault = this.#draw(random, pick(random, kinds), { ...trigger, party }, afterMs)
    // After a power failure, a delayed message would still arrive.
    if (isMeanwhile)
      return {
        ...fault,
        ...(fault.kind === 'crash' && { isSilent: false }),
        afterMs: afterMs + Math.floor(lengthMs * Math.sqrt(random.uniform())),
      }
    const afterMessages = between(1, RECOVERY_MESSAGES_MAX, random.uniform())
    // A host that is still running starts to recover at its own timeout, before the fault ends.
    return {
      ...fault,
      afterMs: afterMs + (isStopped ? lengthMs : 0),
      ...(fault.kind !== 'partition' && { afterMessages }),
    }
  }

  #timed(random: Random, kind: FaultKind): Fault {
    const host = pick(random, pick(random, this.#finder.victims(kind)))
    const { backgroundMs = 0 } = this.#settings
    if (backgroundMs > 0 && random.chance(0.25))
      return this.#draw(random, kind, { event: 'clients finish', host }, between(1, backgroundMs, random.uniform()))
    const afterMs = kind === 'skew' && random.chance(0.5) ? 0 : random.integer(0, this.#windowMs)
    return this.#draw(random, kind, { event: 'clients start', host }, afterMs)
  }

  #draw(random: Random, kind: FaultKind, trigger: Trigger, afterMs: number, length?: Scenario['length']): Fault {
    const lengthMs = this.#drawLength(random, kind, 'message' in trigger, length)
    return { ...this.#drawEffect(random, kind, lengthMs), trigger, afterMs, lengthMs }
  }

  #drawLength(random: Random, kind: FaultKind, isAimed: boolean, length: Scenario['length']): number {
    const { faultMsMax, hasLongFaults, isFullSet } = this.#settings
    if (kind === 'reset' || kind === 'half-open' || (kind === 'lost-reply' && random.chance(0.6))) return 0
    if (length === 'outage') return hasLongFaults ? random.integer(OUTAGE_MS.least, OUTAGE_MS.end) : faultMsMax
    if ((kind === 'pause' || kind === 'skew') && hasLongFaults && random.chance(length === 'long' ? 0.75 : 0.3))
      return random.integer(LONG_MS.least, LONG_MS.end)
    const isBrief = kind === 'deploy' || (kind === 'delay' && isAimed && !isFullSet)
    const mostMs = Math.min(faultMsMax, isBrief ? DELAY_MS_MAX : Infinity)
    const share = random.uniform()
    // A late message matters most just after a timeout, and timeouts vary on a logarithmic scale.
    if (length === 'long' && kind === 'delay') return between(Math.ceil(mostMs / 6), mostMs, share)
    if (length === 'long') return Math.ceil(mostMs * Math.sqrt(share))
    const shortMs = Math.min(SHORT_MS.most, 2 * (SHORT_MS.least + this.#windowMs))
    if (length === 'short') return Math.min(mostMs, between(SHORT_MS.least, shortMs, Math.sqrt(share)))
    // A crash does its damage at once, whereas a stall has to outlast a timeout or a lease.
    return between(Math.min(FAULT_MS_MIN, mostMs), mostMs, isAimed && kind !== 'crash' ? Math.cbrt(share) : share)
  }

  #drawEffect(random: Random, kind: FaultKind, lengthMs: number): Effect {
    const { servers, nodes, clients } = this.#topology
    switch (kind) {
      case 'crash':
        return { kind, isSilent: random.chance(SILENT_CRASH_PROBABILITY) }
      case 'delay':
        return { kind, byMsMax: random.integer(1, DELAY_MS_MAX + 1) }
      case 'skew':
        return { kind, byMs: random.chance(0.4) ? lengthMs : -lengthMs }
      case 'partition': {
        const groups = [servers.length + nodes.length > 1 ? servers : [], nodes, clients].filter(({ length }) => length)
        return { kind, others: pick(random, [groups.flat(), ...groups]) }
      }
      default:
        return { kind }
    }
  }
}

/** Makes a fault drop all or part of the message that triggers it. */
function withLoss(random: Random, fault: Fault, loss: 'whole' | 'part'): Fault {
  if (fault.kind === 'crash') return { ...fault, isSilent: true, losesReply: true, isSlowToHeal: true }
  if (fault.kind !== 'reset' && fault.kind !== 'lost-reply') return fault
  if (loss === 'whole') return { ...fault, cut: { share: 0, ending: 'silence' }, isSlowToHeal: true }
  const ending = pick(random, ['reset', 'end', 'silence'] as const)
  return { ...fault, cut: { share: random.integer(1, 1_000) / 1_000, ending }, isSlowToHeal: ending === 'silence' }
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
