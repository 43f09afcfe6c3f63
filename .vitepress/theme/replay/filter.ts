/** Selects the rows of a replay by text, host, type and causality. */
import { NO_HOST } from '#message-passing/simulation/replay'
import { isLandmark, type Row } from './rows.ts'

/** An empty list or text selects everything. */
export interface Filter {
  readonly text: string
  readonly hosts: readonly string[]
  readonly types: readonly string[]
  readonly pastOf: Row | undefined
}

export const NO_FILTER: Filter = { text: '', hosts: [], types: [], pastOf: undefined }

/** Landmarks and gaps pass every filter but the causal one, so that the reader keeps their bearings. */
export function filterRows(rows: readonly Row[], { text, hosts, types, pastOf }: Filter): readonly Row[] {
  const words = text
    .replaceAll('"', '')
    .split(/\s+/)
    .filter((word) => word !== '' && word !== '-')
    .map(matcherOf)
  const isOnHosts = ({ host, peer, event }: Row) =>
    hosts.includes(host) || (event.kind === 'lose' && hosts.includes(peer ?? ''))
  const hasWords = (row: Row) => words.every((matches) => matches(row.searchable))
  return (pastOf === undefined ? rows : causalPast(rows, pastOf)).filter(
    (row) =>
      isLandmark(row) ||
      row.role === 'gap' ||
      ((hosts.length === 0 || isOnHosts(row)) && (types.length === 0 || types.includes(row.type)) && hasWords(row)),
  )
}

/** A leading `-` excludes a word. A number matches only as a whole, so `1` finds neither `12` nor `n1`. */
function matcherOf(word: string): (text: string) => boolean {
  const isExcluded = /^-\D/.test(word)
  const literal = word.slice(isExcluded ? 1 : 0).replaceAll(/[\\^$.*+?()[\]{}|]/g, '\\$&')
  const pattern = new RegExp(
    `${/^\d/.test(literal) ? '\\b' : ''}${literal}${/\d$/.test(literal) ? '(?!\\d)' : ''}`,
    'i',
  )
  return (text) => pattern.test(text) !== isExcluded
}

/**
 * Returns `target` and the rows that happened before it, in Lamport's sense. Earlier rows without a host, such as
 * partitions, are kept as context, and so is the loss of a message whose send is kept.
 */
export function causalPast(rows: readonly Row[], target: Row): readonly Row[] {
  const origin = target.event.kind === 'lose' ? (target.sent ?? target) : target
  /** The index of each host's last event in the past. */
  const frontier = new Map([[origin.host, origin.index]])
  const isInPast = ({ host, index }: Row) => index <= (frontier.get(host) ?? -1)
  for (const row of rows.toReversed()) {
    if (row.event.kind === 'receive' && row.sent !== undefined && isInPast(row) && !isInPast(row.sent))
      frontier.set(row.sent.host, row.sent.index)
  }
  return rows.filter(
    (row) =>
      row.index <= target.index &&
      (row.host === NO_HOST || isInPast(row.event.kind === 'lose' ? (row.sent ?? row) : row)),
  )
}
