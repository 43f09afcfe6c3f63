/** Checks progress. Without this check, a node that rejects every request would pass every test of safety. */
import { isServed } from '#challenges/harness/clients'
import { stoppedHost } from '#challenges/harness/faults'
import type { RunSettings } from '#challenges/harness/settings'
import {
  formatBody,
  formatMs,
  type History,
  type Operation,
  type Violation,
  type Workload,
} from '#challenges/harness/workload'

const EXAMPLES_MAX = 3
/** Fewer requests of one type may all have met a fault. */
const REQUESTS_MIN = 5

/** Returns a violation if too few requests were served, in total or of one type. */
export function checkAvailability(history: History, settings: RunSettings, workload: Workload): Violation | undefined {
  const unserved = findUnserved(history, settings, workload)
  // A stuck node also misses the required share, but a missed share can't be shrunk. A design that serves nothing even
  // without faults is not stuck.
  const mayBeStuck = history.faults.length > 0 || history.operations.some((each) => isServed(each, workload))
  const stuck = !unserved || (unserved.isStatistical && mayBeStuck) ? findStuck(history, settings, workload) : undefined
  const violation = stuck ?? unserved ?? findNoSuccess(history, settings, workload)
  return violation && { ...violation, isLiveness: true }
}

function findUnserved(history: History, settings: RunSettings, workload: Workload): Violation | undefined {
  const { availability, availableWhen, timeoutMs } = settings
  const unserved = (operations: readonly Operation[]): Operation[] =>
    operations.filter((each) => !isServed(each, workload))
  const counted = history.operations.filter((each) => !each.isFinal && counts(each, history, settings))
  const when = availableWhen === 'always' ? 'by a node that is running' : 'while the cluster is healthy'
  for (const type of new Set(counted.map(({ request }) => request.type))) {
    const ofType = counted.filter(({ request }) => request.type === type)
    const failed = unserved(ofType)
    const [first] = failed
    if (first === undefined || failed.length <= Math.ceil(ofType.length * (1 - availability) - 1e-9)) continue
    const share =
      availability === 1
        ? 'every request is'
        : `at least ${Math.round(availability * 100)}% of each type of request are`
    return {
      rule: `${share} served ${when}`,
      seen: `${failed.length} of ${ofType.length} ${type} requests were not. ${describeUnserved(first, timeoutMs)}`,
      operations: failed.slice(0, EXAMPLES_MAX),
      ...(availableWhen === 'always' && (first.reply?.code ?? 0) === 0 && { lesson: '/03-networking/3.4-deadlines' }),
      ...(availability < 1 && { isStatistical: true }),
    }
  }
  return undefined
}

/** Finds a node that doesn't serve the final requests, which clients retry after all faults have healed. */
function findStuck(history: History, { timeoutMs }: RunSettings, workload: Workload): Violation | undefined {
  const lastFinal = new Map(
    history.operations
      .filter((each) => each.isFinal)
      .map((each) => [`${each.client} ${JSON.stringify(each.request)}`, each]),
  )
  const stuck = [...lastFinal.values()].find((each) => !isServed(each, workload))
  if (stuck === undefined) return undefined
  return {
    rule: 'every node serves requests once the faults have healed',
    seen: `${stuck.node} still did not, after several attempts. ${describeUnserved(stuck, timeoutMs)}`,
    operations: [stuck],
    ...(history.faults.length > 0 && workload.whenStuck),
  }
}

/** As in Maelstrom, each type of request must succeed once. An adversary or a storm may prevent that in any design. */
function findNoSuccess(
  { operations, faults }: History,
  settings: RunSettings,
  workload: Workload,
): Violation | undefined {
  if (settings.isAdversarial) return undefined
  // With faults, no write may have succeeded, and then *key does not exist* is all that a node can answer.
  const isSuccess = (each: Operation): boolean =>
    faults.length === 0 ? each.outcome === 'ok' : isServed(each, workload)
  const violationOf = (rule: string, failed: readonly Operation[]): Violation | undefined =>
    failed[0] && {
      rule,
      seen: `none of ${failed.length} did. ${describeUnserved(failed[0], settings.timeoutMs)}`,
      operations: [failed[0]],
      isStatistical: true,
    }
  const metStop = ({ node, startMs, endMs }: Operation): boolean =>
    faults.some((fault) => stoppedHost(fault) === node && fault.atMs <= endMs && startMs <= fault.untilMs)
  // All disks may have stalled from the first request to the last.
  if (!operations.some(isSuccess))
    return settings.faults.blackout && operations.every(metStop)
      ? undefined
      : violationOf('some requests succeed', operations)
  if (settings.faults['restart storm'] || settings.faults.blackout || settings.availability > 0) return undefined
  for (const type of new Set(operations.map(({ request }) => request.type))) {
    const ofType = operations.filter(({ request }) => request.type === type)
    // An answer such as *another value* may be right a few times in a row, but not every time.
    const least = ofType.some((each) => isServed(each, workload)) ? 6 * REQUESTS_MIN : REQUESTS_MIN
    if (ofType.length >= least && !ofType.some(({ outcome }) => outcome === 'ok'))
      return violationOf(`some ${type} requests succeed`, ofType)
  }
  return undefined
}

function counts({ node, startMs, endMs }: Operation, { faults }: History, settings: RunSettings): boolean {
  const isAlways = settings.availableWhen === 'always'
  const excuses = isAlways
    ? faults.filter((fault) => stoppedHost(fault) === node)
    : faults.filter(({ kind }) => kind !== 'drift')
  const fromMs = startMs - settings.settleMs
  return fromMs >= 0 && !excuses.some(({ atMs, untilMs }) => atMs <= endMs && fromMs <= untilMs)
}

function describeUnserved({ node, request, reply, startMs }: Operation, timeoutMs: number): string {
  const result = reply === undefined ? `no reply within ${timeoutMs} ms` : formatBody(reply)
  return `The ${request.type} that ${node} received at ${formatMs(startMs)} got ${result}`
}
