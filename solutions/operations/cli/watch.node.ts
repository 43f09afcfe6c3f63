/** `npm run kv watch` prints one line for each key that changes. */

import pc from 'picocolors'
import { UsageError } from '#key-value-service/address'
import { watchKeys } from '#key-value-service/client/watch.node'
import type { Flags } from '#key-value-service/config/flags.node'
import { encodeBytesField } from '#key-value-service/http/json-bytes'
import type { Change } from '#key-value-service/store/change-feed'
import type { AdminClient } from '#operations/admin/admin-client.node'
import { reportEvent } from '#operations/cli/report.node'

/** Longer values are truncated. */
const SHOWN_BYTES_MAX = 200

const encoder = new TextEncoder()
const decoder = new TextDecoder()

/** Prints changes of keys that begin with `prefix` until `signal` is aborted. Throws `WatchInterrupted` if the watch can't continue. */
export async function printChanges(
  nodes: AdminClient,
  prefix: string,
  flags: Flags,
  signal?: AbortSignal,
): Promise<void> {
  const { after, 'retry-seconds': retrySeconds } = flags
  if (after !== undefined && !/^\d{1,16}$/.test(after))
    throw new UsageError(`--after must be a revision number, got ${after}`)
  if (retrySeconds !== undefined && !/^\d{1,9}$/.test(retrySeconds))
    throw new UsageError(`--retry-seconds must be a non-negative integer, got ${JSON.stringify(retrySeconds)}`)
  const members = await nodes.all()
  const trouble = new WatchError()
  const changes = watchKeys(
    members.map(({ forHttp }) => forHttp),
    {
      prefix: encoder.encode(prefix),
      ...(after !== undefined && { after: Number(after) }),
      ...(retrySeconds !== undefined && { retryMsMax: 1_000 * Number(retrySeconds) }),
      ...(signal && { signal }),
      pass: members[0]?.pass, // all nodes share the same credentials
      onTrouble: (reason) => trouble.report(reason),
    },
  )
  let isOpen = false
  for await (const { revision, updates } of changes) {
    trouble.reset()
    const from = after ?? revision // the first message includes every change after `after`
    const keys = prefix === '' ? 'all keys' : JSON.stringify(prefix)
    if (!isOpen)
      reportEvent('watching', { prefix, after: Number(from) }, pc.dim(`watching ${keys} after revision ${from}`))
    isOpen = true
    for (const update of updates) for (const change of update.changes) reportChange(update.revision, change)
  }
}

/** Prints each connection problem once, instead of on every retry. */
export class WatchError {
  readonly #printed = new Set<string>()

  report(reason: string): void {
    if (!this.#printed.has(reason)) console.log(pc.dim(reason))
    this.#printed.add(reason)
  }

  /**
   * Forgets which problems have been printed. Call this when a node responds, so that a problem is printed again if it
   * recurs.
   */
  reset(): void {
    this.#printed.clear()
  }
}

function reportChange(revision: number, change: Change): void {
  const { key, value, type } = change
  const fields = {
    revision,
    ...encodeBytesField('key', key),
    ...(value && encodeBytesField('value', value)),
    ...(type && { type }),
  }
  reportEvent(value === undefined ? 'delete' : 'set', fields, `${revision}  ${formatChange(change)}`)
}

function formatChange({ key, value, type }: Change): string {
  if (value === undefined) return `${quote(key)} ${pc.yellow('was deleted')}`
  return `${quote(key)} = ${type === undefined ? quote(value) : `(${type})`}`
}

/** Formats bytes as a quoted string, so that control characters cannot affect the terminal. */
function quote(bytes: Uint8Array): string {
  const text = JSON.stringify(decoder.decode(bytes.subarray(0, SHOWN_BYTES_MAX)))
  return bytes.length > SHOWN_BYTES_MAX ? `${text}… (${bytes.length} bytes)` : text
}
