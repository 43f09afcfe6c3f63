/** The settings of a run. */
import type { FaultKind } from '#message-passing/simulation/fault'

/**
 * The simulator's faults, a `blackout`, in which all nodes crash at once, and a `rolling outage`, in which each node in
 * turn crashes or is cut off for a long time.
 */
export type Nemesis = FaultKind | 'blackout' | 'rolling outage' | 'restart storm'

/** A way to time faults by what the nodes do. `adversary/tactics.ts` lists their functions. */
export type Tactic =
  | 'depose leaders'
  | 're-elect a leader'
  | 'shift quorums'
  | 'delay votes'
  | 'reboot a bridge'
  | 'alternate leaders'
  | 'split the cluster'
  | 'reboot voters'
  | 'reboot senders'
  | 'lose a copy'
  | 'lose writes'
  | 'lose a second write'
  | 'interrupt senders'
  | 'degrade the network'
  | 'delay requests'
  | 'delay replies'
  | 'disturb recovery'
  | 'repeat the time'
  | 'drain a node'
  | 'exhaust retries'
  | 'reboot a latecomer'
  | 'rotate majorities'
  | 'stall a candidate'

/** The runs of a level in which an adversary injects the faults. */
export interface AdversarySettings {
  /** The seeds up to this one have planned faults instead. */
  readonly afterSeed: number
  /** The seeds take these in turn. */
  readonly tactics: readonly Tactic[]
  /** The level's last seeds take these instead, so adding a tactic here leaves the earlier seeds as they are. */
  readonly last?: Pick<AdversarySettings, 'afterSeed' | 'tactics'>
  /** Whether a guided search follows the seeds. `adversary/search.ts` describes it. */
  readonly hasSearch?: boolean
  /** The sizes of the cluster that the seeds draw from. Default: `nodeCount`. */
  readonly nodeCounts?: readonly number[]
  /** Replaces `nodeCounts` under `--thorough`. */
  readonly thoroughNodeCounts?: readonly number[]
  /** The highest rate of requests, if the page promises one. */
  readonly rateMax?: number
  /** How often a node may restart in one run. Default: no limit. */
  readonly restartsMax?: number
}

/** Figures of a run, by name. `FIGURES` in `figures.ts` has their labels. */
export type Figures = Readonly<Record<string, number>>

/** Everything that defines a run except its workload, its program and its seed. */
export interface RunSettings {
  readonly nodeCount: number
  /** The shrinker keeps this many nodes. A rule about availability may be unfair to a smaller cluster. */
  readonly nodeCountMin: number
  /** How long the clients send requests. Faults end within the first three quarters of this time. */
  readonly durationMs: number
  /** The time between the end of `durationMs` and the final phase, if the workload has one. */
  readonly recoveryMs: number
  /** The clients' actions per second, in the whole cluster. */
  readonly rate: number
  /** An action is skipped if its node is down, or if this many of the node's clients are waiting for replies. */
  readonly clientsPerNode: number
  /** Limits the clients of the whole cluster too. As in Maelstrom, the nodes get one each in turn. */
  readonly clientCount?: number | undefined
  /** How long a client waits for a reply. */
  readonly timeoutMs: number
  /** The mean latency between nodes, and between nodes and services. Clients have none, and lose no messages. */
  readonly latencyMs: number
  /** `uniform` is from 0 to twice the mean. */
  readonly latencyDistribution: 'constant' | 'uniform' | 'exponential'
  /** The most planned faults of each kind in one run. An adversary uses the same kinds. */
  readonly faults: Readonly<Partial<Record<Nemesis, number>>>
  readonly adversary?: AdversarySettings
  /** Which of Maelstrom's services the nodes may use. */
  readonly services: readonly string[]
  /** The share of requests that must be served, from 0 to 1. One request at least must always be served. */
  readonly availability: number
  /**
   * Which requests count for `availability`. With `always`, all whose node neither crashed nor paused. With `healthy`,
   * those during which no fault was active, and that started `settleMs` or more after the last fault and the start.
   */
  readonly availableWhen: 'always' | 'healthy'
  readonly settleMs: number
  /** Upper limits for the run's figures. */
  readonly budget: Figures
  /** Set in an adversary's run, whose workload then draws its keys and its mix of requests from the seed. */
  readonly isAdversarial?: boolean
  /** Set in an adversary's run whose requests should compete for the same keys. */
  readonly isContended?: boolean
  /** Options that only one workload reads, such as `topology`. */
  readonly options: Readonly<Record<string, string | number | boolean>>
}

/** The settings that a level starts from. */
export const DEFAULT_SETTINGS: RunSettings = {
  nodeCount: 3,
  nodeCountMin: 1,
  durationMs: 10_000,
  recoveryMs: 5_000,
  rate: 20,
  clientsPerNode: 2,
  timeoutMs: 1_000,
  latencyMs: 10,
  latencyDistribution: 'uniform',
  faults: {},
  services: [],
  availability: 1,
  availableWhen: 'always',
  settleMs: 0,
  budget: {},
  options: {},
}
