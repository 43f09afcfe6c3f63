/** Describes a level in words, for its page and for the terminal. */
import type { Level } from '#challenges/harness/challenge'
import { FIGURES } from '#challenges/harness/figures'
import type { RunSettings } from '#challenges/harness/settings'
import { counted } from '#challenges/harness/workload'

/** A level's limit for one figure. */
export interface Limit {
  /** The figure's name in a result: `'medianLatencyMs'`. */
  readonly figure: string
  /** The words that follow the number: `'ms median latency'`. */
  readonly label: string
  readonly limit: number
}

/** A level, in words. */
export interface LevelSummary {
  readonly number: number
  readonly title: string
  readonly cluster: string
  readonly load: string
  readonly faults: string
  /** The further runs under an adversary, if the level has any. */
  readonly adversary: string | undefined
  readonly availability: string
  /** Empty if the level has no budget. */
  readonly budget: readonly Limit[]
}

const FAULT_NAMES: Readonly<Record<string, string>> = {
  partition: 'partitions',
  'one-way partition': 'one-way partitions',
  loss: 'lost messages',
  duplication: 'duplicated messages',
  delay: 'delayed messages',
  crash: 'crashes',
  blackout: 'blackouts',
  'rolling outage': 'rolling outages',
  'restart storm': 'restart storms',
  pause: 'pauses',
  hold: 'held messages',
  jump: 'clock jumps',
  drift: 'clock drift',
}

/** Describes a level's settings. */
export function summarizeLevel(level: Level & RunSettings, number: number): LevelSummary {
  const { nodeCount, latencyMs, services, seeds, rate } = level
  const latency = `${latencyMs} ms ${level.latencyDistribution === 'constant' ? '' : 'mean '}latency`
  const faults = Object.entries(level.faults).flatMap(([kind, most]) => (most > 0 ? [FAULT_NAMES[kind] ?? kind] : []))
  const withServices = services.length === 0 ? [] : [`with ${new Intl.ListFormat('en-GB').format(services)}`]
  return {
    number,
    title: level.title,
    cluster: [counted(nodeCount, 'node'), latency, ...withServices].join(', '),
    load: `${counted(level.adversary?.afterSeed ?? seeds, 'run')} of ${duration(level.durationMs)}, ${counted(rate, 'client action')} per second`,
    faults: faults.join(', ') || 'none',
    adversary: describeAdversary(level),
    availability: describeAvailability(level, faults.length > 0),
    budget: Object.entries(level.budget).map(([figure, limit]) => ({
      figure,
      limit,
      label: FIGURES[figure] ?? figure,
    })),
  }
}

function describeAdversary({ adversary, seeds }: Level & RunSettings): string | undefined {
  if (adversary === undefined) return undefined
  const runs = `${seeds - adversary.afterSeed} more runs${adversary.hasSearch ? ' and a search' : ''}, with faults timed by the nodes' messages`
  const counts = adversary.nodeCounts ?? adversary.thoroughNodeCounts
  if (counts === undefined) return runs
  const sizes = new Intl.ListFormat('en-GB', { type: 'disjunction' }).format(new Set(counts.map(String)))
  return `${runs}${adversary.nodeCounts ? '' : '; with --thorough'}, on ${sizes} nodes`
}

function describeAvailability(level: RunSettings, hasFaults: boolean): string {
  const { availability, availableWhen, settleMs, timeoutMs } = level
  if (availability === 0) return `at least one request, within ${duration(timeoutMs)}`
  const share = availability === 1 ? 'every request' : `${Math.round(availability * 100)}% of each type of request`
  const served = `${share} within ${duration(timeoutMs)}`
  if (!hasFaults) return settleMs === 0 ? served : `${served}, after the first ${duration(settleMs)}`
  if (availableWhen === 'always') return `${served}, on any running node`
  return `${served}, ${settleMs === 0 ? 'while no fault is active' : `after ${duration(settleMs)} without a fault`}`
}

function duration(ms: number): string {
  return ms < 1_000 ? `${ms} ms` : `${ms / 1_000} s`
}
