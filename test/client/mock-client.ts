/** A mock of a client for the lock and saga functions that `quorum/client` exports, on fake timers. */
import { performance as realPerformance } from 'node:perf_hooks'
import { afterEach, beforeEach, vi } from 'vitest'
import type { BasicClient, SetOptions } from '#client/api'
import { QuorumError } from '#client/quorum-error'
import { throwIfAborted } from '#client/translate-error'
import { RealClock } from '#message-passing/clock.node'
import { expiringStore } from './expiring-store.ts'
import { scriptedClient } from './scripted-client.ts'

export const clock = new RealClock()

/** Runs each test of the calling file on fake timers, which `clock` follows. */
export function useFakeTime(): void {
  beforeEach(() => {
    vi.useFakeTimers()
    vi.spyOn(realPerformance, 'now').mockImplementation(() => performance.now()) // fake timers replace only the global
  })

  afterEach(() => {
    vi.restoreAllMocks()
    vi.useRealTimers()
  })
}

/** The mock has no `scan`, and lists one key on each page. `rules.refuse` can reject a `set` with an error's code. */
export function setUp() {
  const { client, entries, network, keys } = expiringStore(clock)
  const { kv: real, connection } = scriptedClient()
  const sets: (SetOptions & { readonly key: string; readonly atMs: number })[] = []
  const rules = { refuse: (_key: string, _options: SetOptions): QuorumError['code'] | false => false }
  const kv: BasicClient = Object({
    ...client,
    get: (key: string) => client.get(key).then((entry) => entry && { ...entry, key }),
    async set(key: string, value: string, options: SetOptions = {}) {
      throwIfAborted(options.signal)
      sets.push({ ...options, key, atMs: clock.now() })
      const code = rules.refuse(key, options)
      if (code) throw new QuorumError(code, 'refused')
      return client.set(key, value, options)
    },
    async list(prefix: string, { from = '' }) {
      const [key, next] = keys()
        .filter((each) => each.startsWith(prefix) && each >= from)
        .sort()
      return { entries: key === undefined ? [] : [{ ...entries.get(key), key }], next }
    },
    keepOpen: real.keepOpen.bind(real),
    close: () => real.close(),
  })
  return { kv, entries, network, keys, sets, rules, connection }
}

/** The rule of a full store that has headroom. */
export const onlyHeadroom = (_: string, { useHeadroom }: SetOptions) => !useHeadroom && 'QUOTA_EXCEEDED'

/** Advances the time, and returns the call's result if it has one by then. */
export async function after<T>(durationMs: number, call: Promise<T>): Promise<T | 'pending'> {
  await vi.advanceTimersByTimeAsync(durationMs)
  return Promise.race([call, Promise.resolve('pending' as const)])
}
