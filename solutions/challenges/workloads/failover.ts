/** Checks that a majority keeps serving requests while the other nodes are down or cut off. */
import { stoppedHost } from '#challenges/harness/faults'
import type { RunSettings } from '#challenges/harness/settings'
import { formatMs, type History, type Operation, type Violation } from '#challenges/harness/workload'
import { describeFault, type InjectedFault } from '#message-passing/simulation/fault'

/** Fewer requests than this prove nothing. */
const REQUESTS_MIN = 6
/** The majority must serve this share. It is above 2/3, so that losing the keys of one node in three is a failure. */
const SERVED_SHARE = 0.8
/** A request that arrives this shortly before a fault ends could wait for the end, so it doesn't count. */
const LAST_MS = 200
const HARMLESS: readonly string[] = ['duplication', 'drift', 'jump']

/**
 * Returns a violation if the majority had not recovered `options.failoverMs` after a crash, a pause or a partition
 * began. Requests that any other fault could have affected don't count. Without the option, every history passes.
 */
export function checkFailover(
  { operations, nodes, faults }: History,
  { options }: RunSettings,
  answerCodes: readonly number[] = [],
): Violation | undefined {
  if (options.failoverMs === undefined) return undefined
  const failoverMs = Number(options.failoverMs)
  for (const fault of faults) {
    const majority = unaffectedBy(fault, nodes)
    if (majority.length <= nodes.length / 2) continue
    const others = faults.filter((other) => other !== fault && !HARMLESS.includes(other.kind))
    const counts = ({ node, startMs, endMs }: Operation): boolean =>
      majority.includes(node) &&
      fault.atMs + failoverMs <= startMs &&
      startMs <= fault.untilMs - LAST_MS &&
      !others.some(({ atMs, untilMs }) => atMs <= endMs && startMs - failoverMs <= untilMs)
    const counted = operations.filter(counts)
    const unserved = counted.filter(
      ({ outcome, reply }) => outcome !== 'ok' && !answerCodes.includes(Number(reply?.code)),
    )
    if (counted.length < REQUESTS_MIN || counted.length - unserved.length >= counted.length * SERVED_SHARE) continue
    return {
      rule: `a majority serves requests again ${failoverMs} ms after it loses the other nodes`,
      seen: `at ${formatMs(fault.atMs)} ${describeFault(fault)}, and ${majority.join(', ')} failed to serve ${unserved.length} of the ${counted.length} requests that they received after ${formatMs(fault.atMs + failoverMs)}`,
      operations: unserved.slice(0, 3),
      lesson: '/05-raft/5.1-election',
      isStatistical: true,
      isLiveness: true,
    }
  }
  return undefined
}

/** Returns the largest group of nodes that can all reach each other, or none for a fault that affects every link. */
function unaffectedBy(fault: InjectedFault, nodes: readonly string[]): readonly string[] {
  if (fault.kind === 'partition') return fault.some.length > fault.others.length ? fault.some : fault.others
  const stopped = stoppedHost(fault)
  return stopped === undefined ? [] : nodes.filter((node) => node !== stopped)
}
