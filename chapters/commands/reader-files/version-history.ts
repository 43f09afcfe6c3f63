/**
 * Decides which saved texts stay available as earlier versions. The disk and the browser's storage share this
 * policy. The editor saves after every pause in typing, so consecutive small edits are merged into one version, but
 * a text is never merged into a successor that lacks a significant part of it.
 *
 * Texts that passed their checks are stored apart from this history, so neither a merge nor its limit drops them.
 * Only another text that passed can replace one. This module does no I/O.
 */
import { diffTexts } from '../files/text-change.ts'

/** Automatic versions per file. The oldest is dropped first. */
export const VERSIONS_MAX = 50

/** An edit that removes at least this many characters leaves the previous text as a version of its own. */
const SIGNIFICANT_CHARACTERS = 20

/** Small edits are merged for at most this long. */
const MERGE_WINDOW_MS = 5 * 60_000

export interface EarlierVersion {
  readonly text: string
  /**
   * When the version was stored, or last passed, in milliseconds since 1970. Some backups in browser storage have no
   * time.
   */
  readonly keptMs?: number
  /** Whether the text passed its checks. The name under which it is stored says so. */
  readonly hasPassed?: boolean
}

export interface AutomaticVersion extends EarlierVersion {
  readonly keptMs: number
}

export interface HistoryUpdate {
  readonly add: readonly AutomaticVersion[]
  readonly remove: readonly AutomaticVersion[]
}

const NO_UPDATE: HistoryUpdate = { add: [], remove: [] }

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
    if (newest !== undefined && previous !== undefined && isMerged(newest.text, text, keptMs - previous.keptMs))
      versions.pop()
    versions.push({ text, keptMs })
  }
  const kept = versions.slice(-VERSIONS_MAX)
  return {
    add: kept.filter((version) => !history.includes(version)),
    remove: history.filter((version) => !kept.includes(version)),
  }
}

/**
 * Returns the changes to `passed` (oldest first) for a text that has just passed its checks. If it has passed before,
 * only its time changes. Otherwise it replaces the latest text that passed, if it is a small edit of it, made soon after.
 */
export function planPass(passed: readonly AutomaticVersion[], text: string, nowMs: number): HistoryUpdate {
  if (text === '') return NO_UPDATE
  const newest = passed.at(-1)
  const keptMs = Math.max(nowMs, (newest?.keptMs ?? 0) + 1)
  const same = passed.filter((version) => version.text === text)
  const replaces = same.length === 0 && newest !== undefined && isMerged(newest.text, text, keptMs - newest.keptMs)
  return { add: [{ text, keptMs }], remove: replaces ? [newest] : same }
}

/**
 * Like `planPass`, for a pass that an earlier release may have recorded without keeping the text. It changes no version.
 * A record has no time, so a missing text gets the time at which it was saved.
 */
export function planEarlierPass(passed: readonly AutomaticVersion[], text: string, savedMs: number): HistoryUpdate {
  if (text === '' || passed.some((version) => version.text === text)) return NO_UPDATE
  return { add: [{ text, keptMs: Math.max(savedMs, (passed.at(-1)?.keptMs ?? 0) + 1) }], remove: [] }
}

/** Returns each text once, newest first. A text that has passed is listed with that pass. */
export function distinctVersions(versions: readonly EarlierVersion[]): readonly EarlierVersion[] {
  const newestFirst = versions.toSorted((one, other) => (other.keptMs ?? 0) - (one.keptMs ?? 0))
  return newestFirst.filter((version) => {
    const same = newestFirst.filter(({ text }) => text === version.text)
    return version === (same.find(({ hasPassed }) => hasPassed) ?? same[0])
  })
}

function isMerged(before: string, after: string, elapsedMs: number): boolean {
  return countRemoved(before, after) < SIGNIFICANT_CHARACTERS && elapsedMs < MERGE_WINDOW_MS
}

/** An upper bound on the number of characters of `before` that are missing from `after`. */
function countRemoved(before: string, after: string): number {
  const { from, to } = diffTexts(before, after)
  return to - from
}
