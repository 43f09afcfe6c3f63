/** Finds the messages that made a node break a rule. */
import type { Evidence, Finding } from '#minikv-checks/diagnosis/evidence'
import { isRecord } from '#minikv-checks/diagnosis/show-nodes'
import type { BrokenRule } from '#minikv-checks/harness/broken-rule'
import { LESSONS, type Lesson } from '#minikv-checks/harness/lessons'
import { termAt } from '#minikv-checks/inspection/log-terms'
import type { PeerMessage } from '#minikv-checks/inspection/peer-messages'

/** A turn that a message causes ends within this time of its arrival, unless the disk is slow. */
const TURN_MS = 12
/** A client's command, a timer, a restart or a full log causes such a turn, so the messages before it would only mislead. */
const WITHOUT_MESSAGES: readonly Lesson[] = [
  LESSONS.saveFirst,
  LESSONS.atomicReplace,
  LESSONS.ownSnapshot,
  LESSONS.snapshotApplied,
  LESSONS.snapshotIds,
  LESSONS.publishLogStart,
  LESSONS.publishMembers,
  LESSONS.oneChange,
  LESSONS.ownTermFirst,
  LESSONS.join,
]

/** Returns the messages that the node had just read, and what they add to the rule's own text. */
export function turnFinding(turn: BrokenRule, evidence: Evidence): Finding {
  const { node, peer, atMs, lesson } = turn
  if (WITHOUT_MESSAGES.includes(lesson)) return { text: '', lesson }
  const read = evidence.messages
    .filter(({ to, readMs = -Infinity }) => to === node && readMs >= atMs - TURN_MS)
    .sort((one, other) => (one.readPosition ?? 0) - (other.readPosition ?? 0))
  const fromPeer = read.filter(({ from }) => from === peer)
  const hasChangedLog = lesson === LESSONS.keepEntries || lesson === LESSONS.logMatching
  const withEntries = read.filter((message) => message === read.at(-1) || /:\[[^\]]/.test(message.text))
  const likely = hasChangedLog && withEntries.length > 1 ? withEntries : fromPeer.length > 0 ? fromPeer : read
  const messages = likely.filter(({ text }, at) => text !== likely[at + 1]?.text)
  const isAboutLog = lesson === LESSONS.followerCommit || lesson === LESSONS.matchIndex
  const follower = lesson === LESSONS.matchIndex ? (peer ?? node) : node
  const append = evidence.messages.findLast(({ to, readMs }) => to === follower && readMs !== undefined)
  return (isAboutLog && append && mismatch(append, evidence, messages)) || { text: '', lesson, messages }
}

/** A follower that accepts an append at a conflict may keep its log, so the first broken rule is a later one. */
function mismatch(append: PeerMessage, evidence: Evidence, messages: readonly PeerMessage[]): Finding | undefined {
  const fields = isRecord(append.json) ? Object.entries(append.json) : []
  const [index, term] = [/^prev\w*index$/i, /^prev\w*term$/i].map((name) => fields.find(([key]) => name.test(key))?.[1])
  const log = evidence.stateOf(append.to)?.log
  if (typeof index !== 'number' || index < 1 || log === undefined || termAt(log, index) === term) return undefined
  const answer = evidence
    .between(append.to, append.from)
    .find(({ sentPosition }) => sentPosition > (append.readPosition ?? 0))
  if (isRecord(answer?.json) && Object.values(answer.json).includes(false)) return undefined
  const text = `${append.to} has no entry ${index} of term ${term}, so it had to reject the append that follows that entry.`
  return { text, lesson: LESSONS.logMatching, messages: answer === undefined ? messages : [append, answer] }
}
