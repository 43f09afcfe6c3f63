/**
 * The `lin-kv` workload: reads, writes and compare-and-set on independent keys. Every written value is unique, so a
 * value identifies the request that wrote it.
 *
 * Like Maelstrom, the checker by default learns nothing from an error or from a read of `null`. With the option
 * `strict`, errors 20 and 22 must be true, and every node reads every key at the end.
 */
import { type Client, FIELD, type WorkloadFactory } from '#challenges/harness/workload'
import { ErrorCode } from '#challenges/node'
import { checkFailover } from '#challenges/workloads/failover'
import { checkRegisters } from '#challenges/workloads/registers'

/** The search for an order takes exponential time in the worst case, so each key gets few requests. */
const USUAL = { activeKeys: 2, requestsPerKey: 32, finalClients: 1 } as const
const CONTENDED = { activeKeys: 1, requestsPerKey: 16, finalClients: 1 } as const
/** On a contended key, the next write hides a lost one. Here most writes are their key's last, so a loss stays visible. */
const SPREAD = { activeKeys: 2, requestsPerKey: 2, finalClients: 3 } as const
/** Above the number of any request in an adversary's run. */
const AWAITED_MIN = 10_000

/** Creates the workload. */
export const linKvWorkload: WorkloadFactory = (settings, nodes, runRandom) => {
  const isStrict = settings.options.strict === true
  const answerCodes = [ErrorCode.keyDoesNotExist, ErrorCode.preconditionFailed]
  const firstKey = runRandom.integer(0, 50)
  const mask = runRandom.integer(1, 128)
  const isSpread = settings.isAdversarial && !settings.isContended
  const { activeKeys, requestsPerKey, finalClients } = isSpread ? SPREAD : settings.isContended ? CONTENDED : USUAL
  /** The values that each key has had, as far as the clients know. A `cas` needs a good guess to succeed. */
  const known = new Map<number, number[]>()
  let lastWritten: number | undefined
  /** The keys of writes that may or may not have happened. Once a read has seen one way, all replicas must agree. */
  const unconfirmed: number[] = []
  /** Values that a `cas` has expected too early. The next writes store them, so a `cas` that runs again succeeds. */
  const awaited: number[] = []
  const unread = new Map<string, number[]>()
  const readAll = async (client: Client): Promise<void> => {
    const keys = unread.get(client.node) ?? [...known.keys()]
    // The nodes begin at different keys, so that they don't compete for each.
    if (!unread.has(client.node)) keys.push(...keys.splice(0, Math.floor((unread.size * keys.length) / nodes.length)))
    unread.set(client.node, keys)
    while (keys.length > 0) await client.call({ type: 'read', key: keys.shift() })
  }
  return {
    replies: { read: { value: FIELD.any } },
    answerCodes,
    whenStuck: {
      lesson: '/05-raft/5.3-commit',
      note: 'A cluster that never recovers has often lost a committed entry. To find out, state your invariants with node.agree.',
    },
    async act(client, number, random) {
      const choice = random.uniform()
      const type = choice < 0.45 ? 'read' : choice < (isSpread ? 0.9 : 0.7) ? 'write' : 'cas'
      const active = firstKey + Math.floor(number / (activeKeys * requestsPerKey)) * activeKeys + (number % activeKeys)
      const inDoubt = isSpread && type === 'read' && random.chance(0.6) ? unconfirmed.shift() : undefined
      const key = isSpread && type !== 'write' ? (inDoubt ?? lastWritten ?? active) : active // a stale copy lacks the last write
      const values = known.get(key) ?? []
      known.set(key, values)
      if (type === 'read') return client.call({ type, key })
      const value = (type === 'write' ? awaited.pop() : undefined) ?? number ^ mask // unique, in no order, and sometimes 0
      const isEarly = type === 'cas' && settings.isContended && random.chance(0.4)
      const from = isEarly ? AWAITED_MIN + number : (values.at(random.chance(0.75) ? -1 : -2) ?? mask)
      if (isEarly) awaited.push(from)
      const { outcome } = await client.call(type === 'write' ? { type, key, value } : { type, key, from, to: value })
      if (outcome === 'unknown') unconfirmed.push(key)
      if (outcome !== 'ok') return undefined
      lastWritten = key
      return values.push(value)
    },
    ...(isStrict && { finish: readAll, finalClients }),
    check: (history) => checkRegisters(history, isStrict) ?? checkFailover(history, settings, answerCodes),
  }
}
