/**
 * The `cache` workload: nodes serve reads from memory in front of `lin-kv`, and no read is staler than a bound. Every
 * written value is unique. The checker sees the clients' operations, and the writes that reach the store.
 */
import { linearizableStore } from '#challenges/harness/services'
import {
  FIELD,
  formatMs,
  formatValue,
  type History,
  type Operation,
  type Violation,
  type WorkloadFactory,
} from '#challenges/harness/workload'
import { ErrorCode, type Node } from '#challenges/node'

/** A read returns a value that was current in the store at most this long before the read began. */
export const STALENESS_MS_MAX = 1_000

const KEYS = ['stalls', 'circle', 'balcony'] as const
const WRITE_PROBABILITY = 0.04
/** A race between a write and a read, or between two writes, needs more writes than a cache usually sees. */
const RACING_WRITE_PROBABILITY = 0.25

/** A write that the store has applied. */
interface Version {
  readonly key: unknown
  readonly value: unknown
  readonly atMs: number
}

/** Creates the workload. */
export const cacheWorkload: WorkloadFactory = ({ isAdversarial, isContended }, _nodes, runRandom) => {
  const writeProbability = isContended ? RACING_WRITE_PROBABILITY : WRITE_PROBABILITY
  const mask = runRandom.integer(1, 128) // values are unique, and a higher one need not be newer
  const versions: Version[] = []
  const store = (node: Node): void =>
    linearizableStore(node, (key, value) => versions.push({ key, value, atMs: node.clock.now() }))
  return {
    replies: { read: { value: FIELD.any } },
    answerCodes: [ErrorCode.keyDoesNotExist],
    services: { 'lin-kv': store },
    act(client, number, random) {
      const key = KEYS[Math.floor(KEYS.length * random.uniform() ** 2)] // the first key is the most popular
      const isWrite = random.chance(writeProbability)
      return client.call(isWrite ? { type: 'write', key, value: number ^ mask } : { type: 'read', key })
    },
    // A fault may have left an entry that never loads, and an adversary's run has no healthy period to show that.
    ...(isAdversarial && {
      async finish(client) {
        for (const key of KEYS) await client.call({ type: 'read', key })
      },
    }),
    check(history) {
      const violation = findUnstoredWrite(history, versions) ?? findStaleRead(history, versions)
      return violation && { lesson: '/07-key-value-service/consistency', ...violation }
    },
  }
}

function findUnstoredWrite({ operations }: History, versions: readonly Version[]): Violation | undefined {
  const writes = operations.filter(({ request }) => request.type === 'write')
  for (const { key, value, atMs } of versions.filter(({ key }) => KEYS.some((each) => each === key))) {
    const source = writes.find(({ request }) => request.key === key && request.value === value)
    const stored = `${formatValue(key)} became ${formatValue(value)} in the store at ${formatMs(atMs)}`
    const rule = 'the store receives only what clients are writing'
    if (source === undefined) return { rule, seen: `${stored}, which no client had written` }
    if (source.outcome === 'failed')
      return {
        rule,
        seen: `${stored}, although ${source.node} rejected that write`,
        operations: [source],
        lesson: '/07-key-value-service/7.5-client',
        provesCause: true,
      }
  }
  const missing = writes.find(
    ({ outcome, request, endMs }) =>
      outcome === 'ok' &&
      !versions.some(({ key, value, atMs }) => key === request.key && value === request.value && atMs <= endMs),
  )
  if (missing === undefined) return undefined
  const seen = `${missing.node} acknowledged ${formatValue(missing.request.key)} = ${missing.request.value} at ${formatMs(missing.endMs)}, and the store did not have it yet`
  return { rule: 'a write is in the store before it is acknowledged', seen, operations: [missing] }
}

function findStaleRead({ operations }: History, versions: readonly Version[]): Violation | undefined {
  const timelines = new Map<unknown, readonly Version[]>(
    KEYS.map((key) => [key, [{ key, value: undefined, atMs: 0 }, ...versions.filter((each) => each.key === key)]]),
  )
  const writes = operations.filter(({ request }) => request.type === 'write')
  const writeOf = (version: Version | undefined): Operation[] =>
    writes.filter(({ request }) => request.value === version?.value)
  for (const read of operations) {
    const { request, reply, node, startMs, endMs } = read
    if (request.type !== 'read' || (read.outcome !== 'ok' && reply?.code !== ErrorCode.keyDoesNotExist)) continue
    const timeline = timelines.get(request.key) ?? []
    const value = read.outcome === 'ok' ? reply?.value : undefined
    const index = timeline.findLastIndex((version) => version.value === value && version.atMs <= endMs)
    const returned = `at ${formatMs(startMs)}, ${node} ${value === undefined ? `said that ${formatValue(request.key)} doesn't exist` : `returned ${formatValue(value)} for ${formatValue(request.key)}`}`
    if (index < 0)
      return {
        rule: 'a read returns a value that the store has had',
        seen: `${returned}, which the store had not had`,
        operations: [read],
      }
    const next = timeline[index + 1]
    if (next !== undefined && startMs - next.atMs > STALENESS_MS_MAX) {
      const seen = `${returned}, but the store had changed to ${formatValue(next.value)} at ${formatMs(next.atMs)}, ${formatMs(startMs - next.atMs)} earlier`
      return {
        rule: `a read is at most ${formatMs(STALENESS_MS_MAX)} stale`,
        seen,
        operations: [...writeOf(timeline[index]), ...writeOf(next), read],
      }
    }
    const own = writes.findLast(
      (write) =>
        write.node === node && write.request.key === request.key && write.outcome === 'ok' && write.end < read.start,
    )
    if (own === undefined || timeline.findIndex((version) => version.value === own.request.value) <= index) continue
    const seen = `${returned}, which is older than the ${own.request.value} that ${node} had acknowledged at ${formatMs(own.endMs)}`
    return { rule: 'a read sees the writes that its node has acknowledged', seen, operations: [own, read] }
  }
  return undefined
}
