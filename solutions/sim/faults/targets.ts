/** Finds the messages of the calm run at which a scenario can aim, and weighs how likely each is to reveal a bug. */
import type { FaultKind } from '#sim/api'
import { HANDSHAKE, messageKey, type Topology } from '#sim/faults/fault'
import type { Aim, Scenario } from '#sim/faults/scenarios'
import type { FaultSettings } from '#sim/options'
import type { Entry, Flow } from '#sim/recording'

const EDGE_SHARE = 0.1
const READ = /^(?:GET|HEAD|MGET|HGET|HGETALL|EXISTS|PING|SELECT|BEGIN|ROLLBACK)\b/
/** A reply such as 409 or nil, after which little has changed. */
const REFUSAL = /: (?:HTTP\S+ [45]\d\d|[$*]-1|\*0|\[\]|_|-)$/

/** What the planner needs to know about the run without faults. */
export interface CalmRun {
  readonly recording: readonly Entry[]
  readonly topology: Topology
  readonly originMs: number
  readonly clientsStartMs: number
  readonly clientsEndMs: number
}

/** A type of message, of which the calm run had `count`. */
interface Traffic {
  /** The result of `messageKey`. */
  readonly message: string
  readonly type: string
  /** One of the connections that carried it. */
  readonly flow: Flow
  readonly count: number
  readonly isStartUp: boolean
  /** Whether it is a reply after which its receiver has sent another request. */
  hasNextStep: boolean
}

/** A type of message, and a fault to aim at it. */
export interface Target extends Traffic {
  readonly aim: Aim
  readonly weight: number
}

/** Groups the calm run's messages by type once, for all scenarios. */
export class TargetFinder {
  readonly #topology: Topology
  readonly #settings: FaultSettings
  readonly #traffic: readonly Traffic[]

  constructor(calm: CalmRun, settings: FaultSettings) {
    this.#topology = calm.topology
    this.#settings = settings
    this.#traffic = this.#trafficOf(calm)
  }

  #trafficOf({ recording, clientsStartMs, clientsEndMs }: CalmRun): readonly Traffic[] {
    const { backgroundMs = 0, isHarsh } = this.#settings
    const messages = new Map<string, Traffic>()
    const lastReplies = new Map<string, string>()
    for (const entry of recording) {
      if (entry.kind !== 'write' || entry.atMs > clientsEndMs + backgroundMs) continue
      const { type, flow } = entry
      if (type === undefined) continue
      const isStartUp = entry.atMs < clientsStartMs
      const key = messageKey(type, flow, this.#topology, { isHarsh, isStartUp })
      if (key === undefined) continue
      const known = messages.get(key)
      messages.set(key, {
        message: key,
        type,
        flow,
        isStartUp,
        count: (known?.count ?? 0) + 1,
        hasNextStep: known?.hasNextStep ?? false,
      })
      if (HANDSHAKE.test(type)) continue
      const previous = messages.get(lastReplies.get(flow.from) ?? '')
      if (previous !== undefined && flow.requests === undefined) previous.hasNextStep = true
      lastReplies.delete(flow.from)
      if (flow.requests !== undefined && !this.#topology.clients.includes(flow.to)) lastReplies.set(flow.to, key)
    }
    return [...messages.values()]
  }

  /** Returns the heaviest targets first. */
  find(scenario: Scenario): readonly Target[] {
    const { requests = [], replies = [], loss, isStartUp = false } = scenario
    const hitsHandshakes = isStartUp || loss !== undefined
    const traffic = this.#traffic.filter(
      (each) => each.isStartUp === isStartUp && (hitsHandshakes || !HANDSHAKE.test(each.type)),
    )
    const { kinds } = this.#settings // without `lost-reply`, a reset can still overtake a reply
    const targets = traffic.flatMap((each) =>
      (each.flow.requests === undefined ? requests : replies)
        .map(
          (aim): Aim =>
            aim[0] === 'lost-reply' && !kinds.includes(aim[0]) && loss !== 'whole'
              ? ['reset', 'from', 'sent', aim[3]]
              : aim,
        )
        .filter(([kind]) => kinds.includes(kind))
        .map((aim) => ({
          ...each,
          aim,
          weight:
            this.#weigh(aim, each.type, each.flow, scenario) *
            (each.hasNextStep ? 1.7 : 1) *
            Math.min(3, Math.sqrt(each.count)),
        })),
    )
    return targets.filter(({ weight }) => weight > 0).sort((left, right) => right.weight - left.weight)
  }

  #weigh([kind, party, event, weight]: Aim, type: string, flow: Flow, { loss }: Scenario): number {
    const isOnConnection = kind === 'delay' || kind === 'lost-reply' || loss === 'part'
    if (!isOnConnection && !this.victims(kind).flat().includes(flow[party])) return 0
    // A cluster hides the failure of a node, and a client has no state that a late message could corrupt.
    const isMasked = isOnConnection
      ? kind === 'delay' && this.#topology.clients.includes(flow.to)
      : this.#topology.nodes.includes(flow[party])
    const { servers, processes } = this.#topology
    // A fake usually keeps its data through a crash.
    const isFake =
      kind === 'crash' &&
      event === 'delivered' &&
      processes.length > 0 &&
      servers.includes(flow[party]) &&
      !processes.includes(flow[party])
    // A read can go stale, but repeating it does no harm. Its caller can hang like any other.
    const isHarmless =
      READ.test(type) && loss === undefined && !['delay', 'pause', 'partition', 'skew', 'half-open'].includes(kind)
    // A call from one server to another is a step of a larger operation, which a fault leaves half done.
    const isStep = !this.#topology.clients.some((client) => client === flow.from || client === flow.to)
    return (
      weight *
      (isStep ? 2.5 : 1) *
      (isMasked ? 0.2 : isFake ? 0.3 : 1) *
      (isHarmless || HANDSHAKE.test(type) ? 0.25 : 1) *
      (REFUSAL.test(type) ? 0.4 : 1)
    )
  }

  /** The groups of hosts that a kind of fault may hit. Next to real processes, a `sim.server` is a fake, which is not deployed. */
  victims(kind: FaultKind): readonly (readonly string[])[] {
    const { servers, processes, nodes } = this.#topology
    const own = processes.length > 0 ? processes : servers
    return (kind === 'deploy' || kind === 'skew' ? [own] : [servers, nodes]).filter((hosts) => hosts.length > 0)
  }
}

/** Returns the target at `share` of the targets' total weight, and the number of its message at that share. */
export function choose(targets: readonly Target[], share: number): readonly [target: Target, nth: number] {
  let rest = share * targets.reduce((sum, { weight }) => sum + weight, 0)
  for (const target of targets) {
    const { weight, count } = target
    // The first message of a type often takes a path of its own, and nothing overwrites the damage to the last.
    const stretched = (rest / weight - EDGE_SHARE) / (1 - 2 * EDGE_SHARE)
    if (rest < weight) return [target, Math.max(1, Math.min(count, Math.ceil(stretched * count)))]
    rest -= weight
  }
  throw new RangeError(`none of ${targets.length} targets is at the share ${share}`)
}
