/** What the locks and the sagas of `quorum/client` share: the validation of their names, and their view of a client. */

import type { BasicClient } from '#client/api'
import { invalid, requireKnown, requireSignal, requireString } from '#client/arguments'
import { describeType } from '#transactions/describe-type'
import type { Store } from '#transactions/store'

/** The options of a call that can be aborted. */
export interface AbortOptions {
  /** Ends the call, which then rejects with the code `ABORTED`. */
  readonly signal?: AbortSignal | undefined
}

/** Validates the options, and returns their signal. `names` are the other options of the call. */
export function parseAbortOptions(options: AbortOptions, names: readonly string[] = []): AbortSignal | undefined {
  requireKnown(options, [...names, 'signal'])
  requireSignal(options.signal)
  return options.signal
}

/** Throws unless the value is a connected client. */
export function requireClient(client: BasicClient): void {
  if (typeof client?.get !== 'function')
    throw invalid(`the first argument must be the client that connect returns, got ${describeType(client)}`)
}

/** Returns a name as the text that goes into its key. A JavaScript caller may pass a numeric ID. */
export function nameOf(name: string, what: string): string {
  if (Number.isFinite(name) || typeof name === 'bigint') return String(name)
  requireString(name, what)
  return name
}

/** Throws if a name has an unpaired surrogate. UTF-8 can't encode one, so two names could end up with the same key. */
export function requireUnicode(name: string): void {
  if (/\p{Cs}/u.test(name)) throw new RangeError(`a key must be valid Unicode, got ${JSON.stringify(name)}`)
}

/** Returns a store whose requests end when the signal is aborted. */
export function abortableStore(client: BasicClient, signal: AbortSignal | undefined): Store {
  return {
    get: (key) => client.get(key, { signal }),
    compareAndSwap: (key, ifRevision, value) => client.set(key, value, { ifRevision, signal }),
    increment: async (key) => Number(await client.increment(key, 1, { signal })),
  }
}
