/**
 * Checks a `kafka` history. As in Maelstrom, offsets may be sparse, and a poll may omit a key, stop early or be stale.
 *
 * Strict mode also requires that offsets follow the real-time order of all clients' sends, that a poll from offset 0
 * skips nothing, that polls are at most `POLL_LAG_MS` stale, that every node returns every message in the end, and that
 * committed offsets are kept.
 */
import { toBigInt } from '#challenges/harness/long-integers'
import {
  canonicalJson,
  formatMs,
  formatValue,
  type History,
  type Operation,
  type Violation,
} from '#challenges/harness/workload'
import type { Fields } from '#challenges/node'

/** What one poll returned for one key. */
export interface Polled {
  readonly operation: Operation
  readonly key: string
  /** The requested offset, unless the poll didn't ask for the key. */
  readonly from: bigint | undefined
  readonly pairs: readonly (readonly [offset: bigint, message: unknown])[]
}

/** A reply's claim that a message has an offset. */
interface Placement {
  readonly offset: bigint
  readonly message: string
  readonly operation: Operation
}

/** Everything that the history says about one key. */
interface Log {
  readonly name: string
  readonly sends: Operation[]
  readonly polls: Polled[]
  readonly placements: Placement[]
}

const POLL_LAG_MS = 1_000
const LESSONS = {
  order: '/07-key-value-service/7.3-linearizable',
  stream: '/09-streams-and-shards/9.2-stream',
  once: '/09-streams-and-shards/9.3-once',
  errors: '/07-key-value-service/7.5-client',
  persistence: '/05-raft/5.4-persistence',
} as const

/** Returns the field `offsets` of a request, or of a validated reply. */
export function offsetsOf(body: Fields | undefined): ReadonlyMap<string, bigint> {
  return new Map(Object.entries(body?.offsets ?? {}).map(([key, offset]) => [key, toBigInt(offset)]))
}

/** Returns what a successful poll returned for each key, including the keys that it omitted. */
export function polledBy(operation: Operation): readonly Polled[] {
  if (operation.request.type !== 'poll' || operation.outcome !== 'ok') return []
  const requested = offsetsOf(operation.request)
  const returned = new Map<string, readonly (readonly unknown[])[] | null>(Object.entries(operation.reply?.msgs ?? {}))
  const keys = new Set([...requested.keys(), ...returned.keys()])
  return [...keys].map((key) => ({
    operation,
    key,
    from: requested.get(key),
    pairs: (returned.get(key) ?? []).map(([offset, message]) => [toBigInt(offset), message]),
  }))
}

/** Returns the first violation, in the order from causes to consequences. */
export function checkLogs(history: History, isStrict: boolean): Violation | undefined {
  const logs = logsOf(history)
  // If a client gave up on its final polls, no message is known to be lost. The check of availability reports that.
  const lastOutcomes = new Map(
    history.operations.filter(({ isFinal }) => isFinal).map(({ client, outcome }) => [client, outcome]),
  )
  const isPolled = [...lastOutcomes.values()].every((outcome) => outcome === 'ok')
  const checks = [
    findInvented,
    findConflict,
    findDisorder,
    findSkip,
    findReorderedSend,
    ...(isPolled ? [findLost] : []),
    findStalePoll,
  ]
  for (const check of checks) {
    for (const log of logs) {
      const violation = check(log, isStrict, history)
      if (violation !== undefined) return { ...violation, seen: `in the log ${log.name}, ${violation.seen}` }
    }
  }
  return isStrict ? checkCommits(history) : undefined
}

function logsOf({ operations }: History): readonly Log[] {
  const logs = new Map<unknown, Log>()
  const logOf = (key: unknown): Log => {
    const log = logs.get(key) ?? { name: formatValue(key), sends: [], polls: [], placements: [] }
    logs.set(key, log)
    return log
  }
  for (const operation of operations) {
    const { request, reply, outcome } = operation
    if (request.type === 'send') {
      const { sends, placements } = logOf(request.key)
      sends.push(operation)
      if (outcome === 'ok')
        placements.push({ offset: toBigInt(reply?.offset), message: canonicalJson(request.msg), operation })
    }
    for (const polled of polledBy(operation)) {
      const { polls, placements } = logOf(polled.key)
      polls.push(polled)
      for (const [offset, message] of polled.pairs)
        placements.push({ offset, message: canonicalJson(message), operation })
    }
  }
  return [...logs.values()]
}

function named({ request, node, startMs }: Operation): string {
  return `the ${request.type} on ${node} at ${formatMs(startMs)}`
}

function claim({ operation, message, offset }: Placement): string {
  return `${named(operation)} ${operation.request.type === 'send' ? 'put' : 'returned'} ${message} at offset ${offset}`
}

function findInvented({ sends, placements }: Log): Violation | undefined {
  const sources = new Map(sends.map((send) => [canonicalJson(send.request.msg), send]))
  for (const placement of placements) {
    const source = sources.get(placement.message)
    const isSent = source !== undefined && source.start < placement.operation.end
    if (isSent && source.outcome !== 'failed') continue
    const why = isSent
      ? `${named(source)} got error ${source.reply?.code}, which promises that it had no effect`
      : 'no client had sent that message to this log'
    return {
      rule: 'a poll returns only messages that clients have added',
      seen: `${claim(placement)}, although ${why}`,
      operations: [...(isSent ? [source] : []), placement.operation],
      lesson: isSent ? LESSONS.errors : LESSONS.stream,
      provesCause: isSent,
    }
  }
  return undefined
}

function findConflict({ placements }: Log, _isStrict: boolean, { faults }: History): Violation | undefined {
  const byOffset = new Map<bigint, Placement>()
  const byMessage = new Map<string, Placement>()
  for (const placement of placements) {
    const { offset, message } = placement
    const conflict = (rule: string, other: Placement, lesson: string): Violation => ({
      rule,
      seen: `${claim(other)}, and ${claim(placement)}`,
      operations: [other.operation, placement.operation],
      lesson,
    })
    const sameOffset = byOffset.get(offset) ?? placement
    const sameMessage = byMessage.get(message) ?? placement
    if (sameOffset.message !== message) {
      const hasCrash = faults.some(({ kind }) => kind === 'crash')
      return conflict('an offset has only one message', sameOffset, hasCrash ? LESSONS.persistence : LESSONS.stream)
    }
    if (sameMessage.offset !== offset) return conflict('a message has only one offset', sameMessage, LESSONS.once)
    byOffset.set(offset, sameOffset)
    byMessage.set(message, sameMessage)
  }
  return undefined
}

function findDisorder({ polls }: Log): Violation | undefined {
  for (const { operation, from = 0, pairs } of polls) {
    for (const [index, [offset]] of pairs.entries()) {
      const before = pairs[index - 1]?.[0]
      if (offset >= (before === undefined ? from : before + 1n)) continue
      const context = before === undefined ? `when asked for offsets from ${from}` : `after offset ${before}`
      return {
        rule: 'a poll returns increasing offsets, from the requested one on',
        seen: `${named(operation)} returned offset ${offset} ${context}`,
        operations: [operation],
        lesson: LESSONS.stream,
      }
    }
  }
  return undefined
}

function findSkip({ polls, placements }: Log, isStrict: boolean): Violation | undefined {
  const known = [...new Map(placements.toReversed().map((each) => [each.offset, each])).values()]
  for (const { operation, from, pairs } of polls) {
    const offsets = new Set(pairs.map(([offset]) => offset))
    const [first = Infinity] = offsets
    const least = from === undefined || (from === 0n && !isStrict) ? first : from
    const last = pairs.at(-1)?.[0] ?? -Infinity
    const skipped = known.find(({ offset }) => least <= offset && offset < last && !offsets.has(offset))
    if (skipped === undefined) continue
    return {
      rule: 'a poll skips no message',
      seen: `${named(operation)} went from offset ${least} to ${last} without offset ${skipped.offset}, although ${claim(skipped)}`,
      operations: [operation, skipped.operation],
      lesson: LESSONS.stream,
    }
  }
  return undefined
}

function findReorderedSend({ placements }: Log, isStrict: boolean): Violation | undefined {
  const sends = placements.filter(({ operation }) => operation.request.type === 'send')
  for (const later of sends) {
    const { start, client } = later.operation
    const earlier = sends.find(
      ({ offset, operation }) =>
        offset > later.offset && operation.end < start && (isStrict || operation.client === client),
    )
    if (earlier === undefined) continue
    return {
      rule: 'a later send gets a higher offset',
      seen: `${claim(earlier)}, and after its reply ${claim(later)}`,
      operations: [earlier.operation, later.operation],
      lesson: LESSONS.stream,
    }
  }
  return undefined
}

function findLost({ polls, placements }: Log, isStrict: boolean, { nodes }: History): Violation | undefined {
  const finalPolls = (node: string): Polled[] =>
    polls.filter(({ operation }) => operation.isFinal && operation.node === node)
  const groups = isStrict ? nodes.map(finalPolls).filter((group) => group.length > 0) : [polls]
  for (const group of groups) {
    const returned = new Set(group.flatMap(({ pairs }) => pairs.map(([offset]) => offset)))
    const lost = placements.find(({ offset, operation }) => operation.request.type === 'send' && !returned.has(offset))
    if (lost === undefined) continue
    const last = group.at(-1)?.operation
    return {
      rule: 'every acknowledged message can be polled',
      seen: `${claim(lost)}, and ${isStrict ? `the final polls on ${last?.node} never` : 'no poll ever'} returned it`,
      operations: [lost.operation, ...(last ? [last] : [])],
      lesson: LESSONS.stream,
    }
  }
  return undefined
}

function findStalePoll({ polls, placements }: Log, isStrict: boolean, { faults }: History): Violation | undefined {
  for (const { operation, from = Infinity, pairs } of isStrict ? polls : []) {
    const sinceMs = operation.startMs - POLL_LAG_MS
    if (pairs.length > 0 || faults.some(({ atMs, untilMs }) => atMs <= operation.endMs && sinceMs <= untilMs)) continue
    const due = placements.find((each) => each.offset >= from && each.operation.endMs < sinceMs)
    if (due === undefined) continue
    return {
      rule: `a poll is at most ${POLL_LAG_MS} ms behind while the cluster is healthy`,
      seen: `${claim(due)}, and ${named(operation)} returned nothing from offset ${from} on`,
      operations: [due.operation, operation],
      lesson: LESSONS.stream,
    }
  }
  return undefined
}

/** A committed offset is one that a client has committed, and is at least every offset whose commit was acknowledged. */
function checkCommits({ operations }: History): Violation | undefined {
  const commits = new Map<string, { readonly operation: Operation; readonly offset: bigint }[]>()
  for (const operation of operations) {
    if (operation.request.type !== 'commit_offsets') continue
    for (const [key, offset] of offsetsOf(operation.request))
      commits.set(key, [...(commits.get(key) ?? []), { operation, offset }])
  }
  for (const list of operations) {
    if (list.request.type !== 'list_committed_offsets' || list.outcome !== 'ok') continue
    const listed = offsetsOf(list.reply)
    for (const key of [list.request.keys].flat().map(String)) {
      const offset = listed.get(key) ?? -1
      const own = commits.get(key) ?? []
      const seen = `in the log ${formatValue(key)}, ${named(list)} returned ${listed.get(key) ?? 'no offset'}, although`
      const higher = own.find(
        (each) => each.operation.outcome === 'ok' && each.operation.end < list.start && each.offset > offset,
      )
      if (higher !== undefined) {
        return {
          rule: 'a committed offset never goes back',
          seen: `${seen} ${named(higher.operation)} had committed ${higher.offset}`,
          operations: [higher.operation, list],
          lesson: LESSONS.order,
        }
      }
      if (offset <= 0 || own.some((each) => each.offset === offset && each.operation.start < list.end)) continue
      const rule = 'a committed offset is one that a client has committed'
      return { rule, seen: `${seen} no client had committed that`, operations: [list], lesson: LESSONS.once }
    }
  }
  return undefined
}
