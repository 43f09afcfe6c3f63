/**
 * The `kafka` workload: clients append messages to logs, poll the logs, and commit the offsets that they have reached.
 * The option `strict` adds the rules that Maelstrom doesn't check (see `logs.ts`).
 */
import { fromBigInt, isInteger, toBigInt } from '#challenges/harness/long-integers'
import type { Client, FieldType, WorkloadFactory } from '#challenges/harness/workload'
import { checkFailover } from '#challenges/workloads/failover'
import { KeyPool, planned } from '#challenges/workloads/key-pool'
import { checkLogs, offsetsOf, polledBy } from '#challenges/workloads/logs'

/** The offset that a client polls next, for each key that it consumes. */
type Positions = Map<string, bigint>

/** In the final phase, a client gives up after this many polls in a row that bring it no further. */
const IDLE_POLLS_MAX = 3
const KEYS_PER_ASSIGNMENT = 3
/** A long run has hundreds of keys, and a node may need a round trip for each key of a request. */
const KEYS_PER_FINAL_POLL = 8

function isObjectOf(matches: (value: unknown) => boolean): FieldType[1] {
  return (value) =>
    typeof value === 'object' && value !== null && !Array.isArray(value) && Object.values(value).every(matches)
}

const isPair = (pair: unknown): boolean => Array.isArray(pair) && pair.length === 2 && isInteger(pair[0])
const REPLIES = {
  send: { offset: ['an integer', isInteger] },
  poll: {
    msgs: [
      'an object with an array of [offset, message] pairs for each key',
      isObjectOf((pairs) => pairs === null || (Array.isArray(pairs) && pairs.every(isPair))), // Go's empty slice is null
    ],
  },
  list_committed_offsets: { offsets: ['an object with an integer for each key', isObjectOf(isInteger)] },
} as const

/** Creates the workload. */
export const kafkaWorkload: WorkloadFactory = (settings, _nodes, runRandom) => {
  const isStrict = settings.options.strict === true
  const pool = new KeyPool(settings, runRandom)
  const firstMessage = runRandom.integer(100, 1_000)
  const planOf = planned(() =>
    runRandom.chance(0.55)
      ? { key: String(pool.pick(true)) }
      : { keys: [...new Set(Array.from({ length: KEYS_PER_ASSIGNMENT }, () => String(pool.pick(false))))] },
  )
  const consumers = new Map<string, Positions>()
  /** The highest acknowledged offset of each key that a client has sent to. */
  const ends = new Map<string, bigint>()
  return {
    replies: REPLIES,
    async act(client, number, random) {
      const { key, keys = [] } = planOf(number)
      if (key !== undefined) {
        const { outcome, reply } = await client.call({ type: 'send', key, msg: firstMessage + number })
        ends.set(key, max(ends.get(key) ?? -1n, outcome === 'ok' ? toBigInt(reply?.offset) : -1n))
        return
      }
      let positions = consumers.get(client.id)
      if (random.chance(0.4) || positions === undefined) positions = await assign(client, keys, positions, isStrict)
      if (positions === undefined) return
      consumers.set(client.id, positions)
      const before = new Map(positions)
      const reached = await poll(client, positions)
      // A slow consumer has processed only some of the messages, so its commit may be behind another client's.
      if (isStrict && random.chance(0.3))
        for (const [key, last] of reached) reached.set(key, ((before.get(key) ?? 0n) + last) / 2n)
      if (reached.size > 0) await client.call({ type: 'commit_offsets', offsets: toFields(reached) })
    },
    async finish(client) {
      for (const unread = [...ends.keys()]; unread.length > 0;) {
        const keys = unread.splice(0, KEYS_PER_FINAL_POLL)
        const positions: Positions = new Map(keys.map((key) => [key, 0n]))
        for (let idle = 0; idle < IDLE_POLLS_MAX && positions.size > 0;) {
          idle = (await poll(client, positions)).size === 0 ? idle + 1 : 0
          for (const [key, next] of positions) if (next > (ends.get(key) ?? -1)) positions.delete(key)
        }
        if (isStrict) await client.call({ type: 'list_committed_offsets', keys })
      }
    },
    check: (history) => checkLogs(history, isStrict) ?? checkFailover(history, settings),
  }
}

/** Switches a consumer to other keys. Only in strict mode does it rely on the committed offsets. */
async function assign(
  client: Client,
  keys: readonly string[],
  before: Positions | undefined,
  isStrict: boolean,
): Promise<Positions | undefined> {
  const { outcome, reply } = await client.call({ type: 'list_committed_offsets', keys })
  if (outcome !== 'ok') return before
  const committed = offsetsOf(isStrict ? reply : undefined)
  return new Map(keys.map((key) => [key, before?.get(key) ?? max(0n, committed.get(key) ?? 0n)]))
}

/** Polls once, and advances `positions`. Returns the last offset of each key that has advanced. */
async function poll(client: Client, positions: Positions): Promise<Map<string, bigint>> {
  const operation = await client.call({ type: 'poll', offsets: toFields(positions) })
  const reached = new Map<string, bigint>()
  for (const { key, pairs } of polledBy(operation)) {
    for (const [offset] of pairs) {
      if (offset < (positions.get(key) ?? Infinity)) continue
      positions.set(key, offset + 1n)
      reached.set(key, offset)
    }
  }
  return reached
}

function max(left: bigint, right: bigint): bigint {
  return left > right ? left : right
}

function toFields(offsets: Positions): object {
  return Object.fromEntries([...offsets].map(([key, offset]) => [key, fromBigInt(offset)]))
}
