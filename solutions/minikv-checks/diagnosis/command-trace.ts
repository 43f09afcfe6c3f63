/** Finds a client's command in the nodes' messages, whatever their fields are called. */
import type { Evidence } from '#minikv-checks/diagnosis/evidence'
import { isRecord } from '#minikv-checks/diagnosis/show-nodes'
import type { Call } from '#minikv-checks/harness/call'
import type { PeerMessage } from '#minikv-checks/inspection/peer-messages'
import { showValue } from '#minikv-checks/inspection/show-value'

const ID_FIELD = /^(?:id|uuid|nonce|seq\w*)$|[a-z_]I[dD]$|_id$/
const DEPTH_MAX = 8

/** A message that contains a command. */
export interface Sighting {
  readonly message: PeerMessage
  /** The fields next to the command that look like its ID, such as `id:7`. */
  readonly id: string | undefined
}

/** Returns where a call's command appears after it was sent. An equal command of another call counts too. */
export function sightingsOf({ command, sentPosition }: Call, { messages }: Evidence): readonly Sighting[] {
  const words = new Set(command.map((word) => word.toLowerCase()))
  return messages
    .filter((message) => message.sentPosition >= sentPosition)
    .flatMap((message) => search(message.json, words, 0).ids.map((id) => ({ message, id })))
}

/** `found` has the command's words that a value contains, and `ids` an item for each whole copy of the command. */
function search(value: unknown, words: Set<string>, depth: number): { found: string[]; ids: (string | undefined)[] } {
  if (typeof value === 'string') return { found: words.has(value.toLowerCase()) ? [value.toLowerCase()] : [], ids: [] }
  if (typeof value !== 'object' || value === null || depth > DEPTH_MAX) return { found: [], ids: [] }
  const parts = Object.values(value).map((part) => search(part, words, depth + 1))
  const found = parts.flatMap((part) => part.found)
  const ids = [...parts.flatMap((part) => part.ids), ...(new Set(found).size === words.size ? [undefined] : [])]
  const fields = isRecord(value)
    ? Object.entries(value).filter(([name]) => ID_FIELD.test(name) && !/leader/i.test(name))
    : []
  const own = fields.map(([name, id]) => `${showValue(name)}:${showValue(id)}`).join(' ') || undefined
  const isList = Array.isArray(value) && value.every((item) => typeof item === 'string')
  return { found: isList || depth === 0 || ids.length > 0 ? [] : found, ids: ids.map((id) => id ?? own) }
}
