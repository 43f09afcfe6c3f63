/** The failures that the reader's rule is tried against. In each, a fault is followed by two orders for one seat. */
import { listOf } from '../../list-of.ts'
import { serverNames } from '../cluster/setups.ts'
import { type Action, FIRST_SEAT, type Input, START_MS } from './events.ts'

export interface Scenario {
  readonly title: string
  readonly servers: number
  readonly faults: readonly Action[]
  /** The running servers, in groups that can reach each other. */
  readonly sides: readonly (readonly string[])[]
  /** The servers that must manage to sell the seat. Empty if no rule could promise a sale. */
  readonly sellers: readonly string[]
}

/** A check passes if all of its scenarios do. */
export interface Check {
  readonly name: string
  readonly scenarios: readonly [Scenario, ...Scenario[]]
}

/** The outcome of a check. */
export interface Verdict {
  readonly isPassed: boolean
  /** The scenario that failed, or else the first one. */
  readonly scenario: Scenario
  readonly sentence: string
  /** The calls of the rule that explain a failure, with their results. */
  readonly calls: readonly string[]
  /** The time by which the run has shown its outcome. */
  readonly endMs: number
}

const FAULT_MS = START_MS + 50
/** The orders arrive once an election has had time to finish. */
export const ORDER_MS = FAULT_MS + 350
/** Leaves time for several more elections, in case the vote is split. */
export const SCENARIO_MS = 2_500

/** Returns a scenario's faults and orders, with their times. */
export function inputsOf({ faults }: Scenario): readonly Input[] {
  const order: Input = { atMs: ORDER_MS, action: { kind: 'order', seat: FIRST_SEAT } }
  return [...faults.map((action) => ({ atMs: FAULT_MS, action })), order]
}

/** Returns the scenario in which these groups are cut off from each other, and all other servers crash. */
function scenarioOf(servers: number, ...sides: readonly (readonly string[])[]): Scenario {
  const crashed = serverNames(servers).filter((id) => !sides.flat().includes(id))
  const [side = [], rest] = sides
  const faults = crashed.map((server): Action => ({ kind: 'crash', server }))
  const crashes = `${listOf(crashed)} ${crashed.length === 1 ? 'crashes' : 'crash'}`
  let what = crashed.length === 0 ? 'all healthy' : `of which ${crashes}`
  if (rest !== undefined) {
    faults.push({ kind: 'partition', servers: side })
    what = `with ${side.join(', ')} cut off from ${rest.join(', ')}${crashed.length === 0 ? '' : `, while ${crashes}`}`
  }
  const sellers = sides.find(({ length }) => length > servers / 2) ?? []
  return { title: `${servers} servers, ${what}`, servers, faults, sides, sellers }
}

/** Returns every group that has at least one of these servers. The bits of a counter select its members. */
function groupsOf(ids: readonly string[]): readonly (readonly string[])[] {
  return Array.from({ length: 2 ** ids.length - 1 }, (_, count) => ids.filter((_, at) => ((count + 1) >> at) & 1))
}

/** Returns every way to lose a minority, with the fewest crashes first. */
function everyCrash(servers: number): readonly Scenario[] {
  const survivors = groupsOf(serverNames(servers)).filter(({ length }) => length > servers / 2)
  return survivors.toSorted((one, other) => other.length - one.length).map((group) => scenarioOf(servers, group))
}

/** Returns every pair of groups without a common server, with the fewest crashes first. */
function everyCut(servers: number): readonly Scenario[] {
  const cluster = serverNames(servers)
  const cuts = groupsOf(cluster).flatMap((side) => {
    const later = cluster.slice(cluster.findIndex((id) => side.includes(id))) // so that no pair comes twice
    return groupsOf(later.filter((id) => !side.includes(id))).map((rest) => scenarioOf(servers, side, rest))
  })
  return cuts.toSorted((one, other) => one.faults.length - other.faults.length)
}

const twoCrashes = everyCrash(5).filter(({ faults }) => faults.length === 2)
const halves = everyCut(4).filter(({ sides }) => sides.every(({ length }) => length === 2))
const everyFailure = [3, 4, 5, 6, 7].flatMap((servers) => [...everyCut(servers), ...everyCrash(servers)])

export const CHECKS: readonly Check[] = [
  { name: 'Nothing fails', scenarios: [scenarioOf(5, serverNames(5))] },
  { name: 'The cable is cut', scenarios: [scenarioOf(5, ['a', 'b'], ['c', 'd', 'e'])] },
  { name: 'Any two servers crash', scenarios: [scenarioOf(5, ['b', 'c', 'e']), ...twoCrashes] },
  { name: 'Four servers, cut in half', scenarios: [scenarioOf(4, ['a', 'b'], ['c', 'd']), ...halves] },
  { name: 'All cuts and crashes of 3 to 7 servers', scenarios: [scenarioOf(3, ['a'], ['b', 'c']), ...everyFailure] },
]

/** The length of the run that reports the verdicts, in which each check counts as one scenario. */
export const CHECKS_MS = SCENARIO_MS * CHECKS.length

/** The steps of the opening figure, each with the time for which it plays. */
export const SPLIT_BRAIN: readonly { readonly action: Action; readonly durationMs: number }[] = [
  { action: { kind: 'partition', servers: ['a', 'b'] }, durationMs: 300 },
  { action: { kind: 'order', seat: FIRST_SEAT }, durationMs: 100 },
]
