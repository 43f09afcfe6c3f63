/**
 * Decides which saved texts stay available as earlier versions. The dev server and the browser's storage share this
 * policy. The editor saves after every pause in typing, so consecutive small edits are merged into one version, but
 * a text is never merged into a successor that lacks a significant part of it.
 *
 * Texts that passed their checks are stored apart from this history, so neither a merge nor its limit drops them.
 */
import type { EarlierVersion } from '../../dev-server/file-address.ts'
import { diffTexts } from './text-change.ts'

/** Automatic versions per file. The oldest is dropped first. */
export const VERSIONS_MAX = 50

/** An edit that removes at least this many characters leaves the previous text as a version of its own. */
const SIGNIFICANT_CHARACTERS = 20

/** Small edits are merged for at most this long. */
const MERGE_WINDOW_MS = 5 * 60_000

export type AutomaticVersion = Required<EarlierVersion>

export interface HistoryUpdate {
  readonly add: readonly AutomaticVersion[]
  readonly remove: readonly AutomaticVersion[]
}

/**
 * Returns the changes to `history` (oldest first) for one save. `texts` are the text that the save overwrites, which
 * another program may have written, and the new text, which another program may overwrite later.
 */
export function planHistoryUpdate(
  history: readonly AutomaticVersion[],
  texts: readonly string[],
  nowMs: number,
): HistoryUpdate {
  const versions = [...history]
  for (const text of texts) {
    const [newest, previous] = [versions.at(-1), versions.at(-2)]
    if (countRemoved(text, newest?.text ?? '') === 0) continue // the newest version contains all of this text
    const keptMs = Math.max(nowMs, (newest?.keptMs ?? 0) + 1) // unique and ordered, even if the clock goes back
    const isSmallEdit = newest !== undefined && countRemoved(newest.text, text) < SIGNIFICANT_CHARACTERS
    if (isSmallEdit && previous !== undefined && keptMs - previous.keptMs < MERGE_WINDOW_MS) versions.pop()
    versions.push({ text, keptMs })
  }
  const kept = versions.slice(-VERSIONS_MAX)
  return {
    add: kept.filter((version) => !history.includes(version)),
    remove: history.filter((version) => !kept.includes(version)),
  }
}

/** Returns the version to add for a text that has passed its checks, or none if `passed` has that text. */
export function planPassedVersion(
  passed: readonly AutomaticVersion[],
  text: string,
  nowMs: number,
): readonly AutomaticVersion[] {
  if (text === '' || passed.some((version) => version.text === text)) return []
  return [{ text, keptMs: Math.max(nowMs, ...passed.map(({ keptMs }) => keptMs + 1)) }]
}

/** An upper bound on the number of characters of `before` that are missing from `after`. */
function countRemoved(before: string, after: string): number {
  const { from, to } = diffTexts(before, after)
  return to - from
}
