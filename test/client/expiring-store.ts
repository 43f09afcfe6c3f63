/** A store with TTLs in virtual time, whose requests can fail or be delayed. */

import type { Data, Entry } from '#client/api'
import { entryOf } from '#client/connection/json-format'
import type { LeaseClient } from '#client/leases/lease-timer'
import type { Clock } from '#message-passing/clock'

export function expiringStore(clock: Clock) {
  const entries = new Map<Data, Entry & { readonly untilMs: number }>()
  /** `respond` runs after a request has been applied. It can delay or lose the response. */
  const network = { respond: async () => {}, isDown: false }
  let revision = 0
  const live = (key: Data) => [entries.get(key)].find((entry) => entry && entry.untilMs > clock.now())
  const matches = (key: Data, ifRevision?: number) =>
    ifRevision === undefined || ifRevision === (live(key)?.revision ?? 0)
  async function send<T>(apply: () => T): Promise<T> {
    if (network.isDown) throw new Error('no majority')
    const result = apply()
    await network.respond()
    return result
  }
  const client: LeaseClient = {
    get: (key) => send(() => live(key)),
    delete: (key, options) => send(() => matches(key, options?.ifRevision) && entries.delete(key)),
    set: (key, value, { ifRevision, ttlMs = Infinity } = {}) =>
      send(() => {
        if (!matches(key, ifRevision)) return undefined
        const entry = entryOf(new Uint8Array(0), new TextEncoder().encode(String(value)), ++revision)
        entries.set(key, { ...entry, untilMs: clock.now() + ttlMs })
        return revision
      }),
  }
  return { entries, network, client, keys: () => [...entries.keys()].filter(live).map(String) }
}
