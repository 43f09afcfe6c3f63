/** Looks for a follower that only a snapshot can help, and that has not got one. */
import { type Evidence, type Finding, ms } from '#minikv-checks/diagnosis/evidence'
import { lastOfEachType } from '#minikv-checks/diagnosis/show-nodes'
import { matchingLength } from '#minikv-checks/inspection/log-terms'

/** A follower that has been behind for less than this may just be about to get its snapshot. */
const BEHIND_MS = 2_000
/** A follower that has installed this many snapshots in a row is not catching up. */
const REPEATS = 3

/** Returns the first follower that has long needed entries which the leader has deleted. */
export function snapshotFinding(evidence: Evidence): Finding | undefined {
  const { leader, group, endMs, calmMs } = evidence
  if (leader === undefined || endMs - calmMs < BEHIND_MS) return undefined
  const gapOf = (node: string, atMs: number) => {
    const [{ log = [], logStart }, own] = [evidence.stateOf(leader, atMs) ?? {}, evidence.stateOf(node, atMs)?.log]
    const matched = matchingLength(log, own ?? log)
    return logStart !== undefined && matched < logStart.index ? { matched, start: logStart.index } : undefined
  }
  for (const node of group) {
    const gap = gapOf(node, endMs)
    if (gap === undefined || gapOf(node, endMs - BEHIND_MS) === undefined) continue
    const own = evidence.snapshots.filter((snapshot) => snapshot.node === node)
    const installs = own.filter(
      ({ atMs, state }, at) =>
        atMs >= calmMs && (state.logStart?.index ?? 0) > (own[at - 1]?.state.commitIndex ?? Infinity),
    ).length
    const progress =
      installs >= REPEATS
        ? `It has installed ${installs} snapshots, and is still behind.`
        : `Its log has not changed since ${ms(evidence.unchangedSinceMs(node, ({ log }) => log))}.`
    const text = `${node} has the leader's entries up to ${gap.matched}, but ${leader}'s log starts after entry ${gap.start}. ${progress}`
    const dialogue = [
      ...lastOfEachType(evidence.between(leader, node)),
      ...lastOfEachType(evidence.between(node, leader)),
    ]
    return { text, messages: dialogue.sort((one, other) => one.sentPosition - other.sentPosition) }
  }
  return undefined
}
