/** Lets transactions, locks and sagas use a client that an application has wrapped, for example to count its calls. */

import type { BasicClient, CallOptions, Entry } from '#client/api'
import { QuorumError } from '#client/quorum-error'
import type { Clock } from '#message-passing/clock'

const PAGE_KEYS = 1_000

/** Names a method of the client that `keepOpen` hands out. A mock lacks it. */
export const LINGER = Symbol('linger')

interface KeptClient extends BasicClient {
  [LINGER]?(work: Promise<unknown>): void
}

/**
 * Calls `work` within the client's `keepOpen`, if it has one. The client that `keepOpen` hands out would bypass a
 * wrapper, so it gets only the calls that the wrapper rejects because it is closing.
 */
export function keepOpen<T>(
  client: BasicClient,
  work: (client: KeptClient, closing: AbortSignal) => Promise<T>,
): Promise<T> {
  if (client.keepOpen === undefined) return work(client, new AbortController().signal)
  return client.keepOpen((kept, closing) => {
    async function send<R>(call: (via: BasicClient) => Promise<R>): Promise<R> {
      try {
        return await call(client)
      } catch (error) {
        if (error instanceof QuorumError && error.code === 'CLOSED') return call(kept)
        throw error
      }
    }
    const open: KeptClient = {
      get: (...args) => send((via) => via.get(...args)),
      set: (...args) => send((via) => via.set(...args)),
      delete: (...args) => send((via) => via.delete(...args)),
      increment: (...args) => send((via) => via.increment(...args)),
      list: (...args) => send((via) => via.list(...args)),
      transaction: (...args) => send((via) => via.transaction(...args)),
      watch: (...args) => client.watch(...args),
      close: () => client.close(),
      keepOpen: (more) => kept.keepOpen(more),
      [LINGER]: (more) => (kept as KeptClient)[LINGER]?.(more), // the method is optional
    }
    return work(open, closing)
  })
}

/**
 * Like `keepOpen`, for work that may never end, or may itself await `close`. `close` waits for at most `waitMs`. The
 * connections are then closed in the background, once the work has ended.
 */
export function keepConnected<T>(
  client: BasicClient,
  clock: Clock,
  waitMs: number,
  work: (client: BasicClient, closing: AbortSignal) => Promise<T>,
): Promise<T> {
  const started = keepOpen(client, async (kept, closing) => {
    const result = work(kept, closing)
    kept[LINGER]?.(result)
    let cancelTimer = () => {}
    let startTimer = () => {}
    await new Promise<unknown>((stopWaiting) => {
      startTimer = () => {
        cancelTimer = clock.schedule(waitMs, () => stopWaiting(undefined))
      }
      result.then(stopWaiting, stopWaiting)
      if (closing.aborted) startTimer()
      else closing.addEventListener('abort', startTimer)
    })
    closing.removeEventListener('abort', startTimer)
    cancelTimer()
    return { result }
  })
  return started.then(({ result }) => result)
}

/** Yields the library's own records with this prefix. They are strings, so hashes and streams are left out. */
export async function* scan(client: BasicClient, prefix: string, call: CallOptions): AsyncGenerator<Entry, void> {
  for await (const entry of scanAll(client, prefix, call)) if (entry.type === undefined) yield entry
}

/** Calls the client's `scan`, or lists one page after another if it has none. */
async function* scanAll(client: BasicClient, prefix: string, call: CallOptions): AsyncGenerator<Entry, void> {
  if (client.scan !== undefined) return yield* client.scan(prefix, call)
  let from: Uint8Array | undefined
  do {
    const page = await client.list(prefix, { ...call, from, limit: PAGE_KEYS })
    yield* page.entries
    from = page.next
  } while (from !== undefined)
}

/**
 * Returns state that all calls with this client share. It is a hidden property, because the client can be the
 * application's own object. A frozen client gets new state for each call, so correctness must not depend on the sharing.
 */
export function sharedState<T>(client: BasicClient, key: symbol, create: () => T): T {
  const value: T = Object.getOwnPropertyDescriptor(client, key)?.value ?? create()
  Reflect.defineProperty(client, key, { value, configurable: true })
  return value
}
