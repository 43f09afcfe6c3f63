/** Shows the nodes' states and messages in a failure's text. */
import type { Evidence } from '#minikv-checks/diagnosis/evidence'
import { type LogTerms, lastIndexOf } from '#minikv-checks/inspection/log-terms'
import type { NodeState } from '#minikv-checks/inspection/node-state'
import type { PeerMessage } from '#minikv-checks/inspection/peer-messages'
import { showValue } from '#minikv-checks/inspection/show-value'

/** A longer run of one term is shown as a count. */
const RUN_LENGTH_MAX = 4
const LOG_WORDS_MAX = 12
/** A snapshot takes about the room of this many terms. */
const SNAPSHOT_WORDS = 4

/**
 * Returns the terms of the entries, with a bar after the committed ones: `1×300 2 | 2`. The entries that a snapshot has
 * replaced are shown by their indexes: `[1-300] 2 | 2`.
 */
export function showLog(log: LogTerms, commitIndex?: number, compacted = 0): string {
  const wordsOf = (first: number, last: number) =>
    log.flatMap(({ term, lastIndex }, at) => {
      const count = Math.min(last, lastIndex) - Math.max(first - 1, log[at - 1]?.lastIndex ?? 0)
      return count > RUN_LENGTH_MAX ? [`${term}×${count}`] : Array(Math.max(0, count)).fill(`${term}`)
    })
  if (log.length === 0) return 'empty'
  const bar = commitIndex === undefined ? [] : ['|']
  const committed = Math.max(commitIndex ?? 0, compacted)
  const words = [...wordsOf(compacted + 1, committed), ...bar, ...wordsOf(committed + 1, lastIndexOf(log))]
  const snapshot = compacted === 0 ? [] : [`[1-${compacted}]`]
  const wordsMax = compacted === 0 ? LOG_WORDS_MAX : LOG_WORDS_MAX - SNAPSHOT_WORDS
  return [...snapshot, ...(words.length > wordsMax ? ['…', ...words.slice(-wordsMax)] : words)].join(' ')
}

/** Returns a row for each node, and a second one for what a leader knows about each follower. The members come last. */
export function nodeTable(evidence: Evidence): string[] {
  const isGone = (node: string) => evidence.conditionOf(node) === 'down' && !evidence.members.includes(node)
  const nodes = evidence.nodes.filter((node) => !isGone(node))
  const rows = nodes.map((node) => {
    const state = evidence.stateOf(node)
    const { role = '', term, votedFor, log, logStart, commitIndex } = state ?? {}
    const [short, long] = state === undefined ? [[], []] : furtherFields(state)
    const condition = evidence.conditionOf(node)
    const cells = [
      `  ${node}`,
      state === undefined ? 'unknown' : role,
      term === undefined ? '' : `term ${term}`,
      votedFor === undefined ? '' : `vote ${votedFor ?? '-'}`,
      log === undefined ? '' : ` log: ${showLog(log, commitIndex, logStart?.index)} `,
      [...(condition === undefined ? [] : [`(${condition})`]), ...short].join(' '),
    ]
    return { cells, long: condition === 'down' ? [] : long }
  })
  const lines = rows.flatMap(({ cells, long }) => {
    const padded = cells.map((cell, at) => cell.padEnd(Math.max(...rows.map((row) => row.cells[at]?.length ?? 0))))
    const row = padded.filter((cell) => cell !== '').join(' ')
    return [row.trimEnd(), ...(long.length === 0 ? [] : [`    ${long.join('  ')}`])]
  })
  return [...lines, ...membersRow(evidence, nodes)]
}

/** Says which members each node counts: `members: a b d (at a, b); a b c (at c)`. */
function membersRow(evidence: Evidence, nodes: readonly string[]): string[] {
  const views = new Map<string, string[]>()
  for (const node of nodes) {
    const members = evidence.stateOf(node)?.members?.join(' ')
    if (members !== undefined) views.set(members || 'none', [...(views.get(members || 'none') ?? []), node])
  }
  const texts = [...views].map(([members, at]) => (views.size === 1 ? members : `${members} (at ${at.join(', ')})`))
  return texts.length === 0 ? [] : [`  members: ${texts.join('; ')}`]
}

function furtherFields({
  log,
  logStart,
  commitIndex,
  matchIndex,
  further,
}: NodeState): [short: string[], long: string[]] {
  const hasBar =
    log !== undefined && (commitIndex ?? 0) <= lastIndexOf(log) && (commitIndex ?? 0) >= (logStart?.index ?? 0)
  const fields = Object.entries({
    ...(commitIndex !== undefined && !hasBar && { commitIndex: `${commitIndex}` }),
    ...(matchIndex && { matchIndex: showValue(matchIndex) }),
    ...further,
  }).filter(([, text]) => text !== '{}' && text !== '[]')
  const show = (isLong: boolean) =>
    fields.filter(([, text]) => /^[{[]/.test(text) === isLong).map(([name, text]) => `${name}:${text}`)
  return [show(false), show(true)]
}

/** Returns a message without its addresses, and with only the terms of its entries: `append term:2 entries:[1 2]`. */
export function showMessage({ from, to, json, text, type }: PeerMessage): string {
  if (typeof json !== 'object' || json === null || Array.isArray(json)) return text
  const fieldsOf = (object: object, depth: number): string[] =>
    Object.entries(object).flatMap(([name, value]: [string, unknown]) => {
      if (value === type || (/^(?:from|to|src|dest|sender)$/.test(name) && (value === from || value === to))) return []
      if (depth === 0 && /^(?:body|message|msg|payload|args|data)$/.test(name) && isRecord(value))
        return fieldsOf(value, 1)
      const log = Array.isArray(value) && value.length > 0 ? termsOfEntries(value) : undefined
      return [`${showValue(name)}:${log === undefined ? showValue(value, 1) : `[${showLog(log)}]`}`]
    })
  const isTerm = (field: string) => Number(field.startsWith('term:'))
  return [type, ...fieldsOf(json, 0).sort((one, other) => isTerm(other) - isTerm(one))].join(' ')
}

/** Whether a part of a message is an object with named fields. */
export function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

function termsOfEntries(entries: readonly unknown[]): LogTerms | undefined {
  const runs: { term: number; lastIndex: number }[] = []
  for (const [at, entry] of entries.entries()) {
    if (!isRecord(entry) || typeof entry.term !== 'number') return undefined
    if (runs.at(-1)?.term === entry.term) runs.pop()
    runs.push({ term: entry.term, lastIndex: at + 1 })
  }
  return runs
}

/** Returns a row for a message, with how often it has been sent, and with its fate if it wasn't read. */
export function messageRow(message: PeerMessage, evidence: Evidence): string {
  const { from, to, text, sentMs, readMs, isLost } = message
  const count = evidence.between(from, to).filter((each) => each.text === text && each.sentMs <= sentMs).length
  const fate = isLost ? ' (lost)' : readMs === undefined && evidence.endMs - sentMs > 20 ? ' (unread)' : ''
  return `  ${Math.floor(sentMs)} ms ${from}→${to}${count > 1 ? ` ×${count}` : ''}${fate} ${showMessage(message)}`
}

/** Returns the last message of each type, the latest last. */
export function lastOfEachType(messages: readonly PeerMessage[]): readonly PeerMessage[] {
  const last = new Set(new Map(messages.map((message) => [message.type, message])).values())
  return messages.filter((message) => last.has(message))
}
