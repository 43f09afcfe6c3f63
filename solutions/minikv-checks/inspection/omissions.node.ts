/** Recognizes a rule that only seems broken, because of how the program publishes its log or its members. */

import type { Lab } from '#minikv-checks/harness/lab.node'
import { LESSONS, type Lesson } from '#minikv-checks/harness/lessons'
import { lastIndexOf, termAt } from '#minikv-checks/inspection/log-terms'
import type { Moment, Snapshot } from '#minikv-checks/inspection/node-state'
import type { Suspicion } from '#minikv-checks/inspection/observations'
import { hasReached } from '#minikv-checks/step-order'

/** Without `--log-bytes`, a log grows to 1 MiB before a snapshot replaces it. Its records may be longer than the messages. */
const TRAFFIC_BYTES_MIN = 512 * 1024
const ABOUT_MAJORITIES: readonly Lesson[] = [LESSONS.majority, LESSONS.commitMajority, LESSONS.followerCommit]

/** Returns what to report instead of a broken rule, if the form of the published state may explain it. */
export function omission(
  suspicion: Suspicion,
  { node, position }: Moment,
  history: readonly Snapshot[],
  lab: Lab,
): Suspicion | undefined {
  const own = history.filter((snapshot) => snapshot.node === node && snapshot.position <= position)
  const [before, now] = [own.at(-2)?.state, own.at(-1)?.state]
  if (now === undefined) return undefined
  const [was, length] = [lastIndexOf(before?.log ?? []), lastIndexOf(now.log ?? [])]
  const isShort = now.log !== undefined && (length < was || length < (now.commitIndex ?? 0))
  if (isShort && history.every(({ state }) => state.logStart === undefined) && mayHaveCompacted(node, lab)) {
    const sign =
      length < was
        ? `${node}'s published log has shrunk from ${was} entries to ${length}`
        : `${node}'s published log has ${length} entries, and its commit index is ${now.commitIndex}`
    const seen = `${sign}. If a snapshot has replaced the others, also publish logStart: { index, term } for the last of them.`
    return { rule: 'the published state says where the log starts', seen, lesson: LESSONS.publishLogStart }
  }
  if (mayCountPlaceholder(history)) {
    const advice = 'If log begins with a placeholder for logStart, leave it out: it counts as one more entry.'
    return { ...suspicion, seen: `${suspicion.seen} ${advice}` }
  }
  const hasChange = lab.calls.some(({ command }) => command[0]?.toUpperCase() === 'MEMBER')
  if (now.members !== undefined || !hasChange || !ABOUT_MAJORITIES.includes(suspicion.lesson)) return undefined
  const seen = `${node} has acted without a majority of the first members. After a MEMBER command that may be right, so also publish members: the IDs that the node counts now.`
  return { rule: 'the published state says who the members are', seen, lesson: LESSONS.publishMembers }
}

/** Whether the logs had a placeholder for index 0, and each compacted one has begun with the term of `logStart`. */
function mayCountPlaceholder(history: readonly Snapshot[]): boolean {
  const states = history.map(({ state }) => state)
  const fits = states.flatMap(({ log = [], logStart, hasPlaceholder }) =>
    logStart?.index ? [!hasPlaceholder && termAt(log, logStart.index + 1) === logStart.term] : [],
  )
  return states.some(({ hasPlaceholder }) => hasPlaceholder) && fits.length > 0 && !fits.includes(false)
}

function mayHaveCompacted(node: string, { checkpoint = '7a', world }: Lab): boolean {
  if (hasReached(checkpoint, '7a')) return true
  let bytes = 0
  for (const entry of world.recording) if (entry.kind === 'write' && entry.flow.to === node) bytes += entry.bytes.length
  return bytes >= TRAFFIC_BYTES_MIN
}
