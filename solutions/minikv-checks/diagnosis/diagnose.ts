/** Chooses what a failure shows besides its story: the findings, the nodes, their messages, and a paragraph to read. */
import { commandFinding, shutdownFinding } from '#minikv-checks/diagnosis/command-findings'
import { electionFindings } from '#minikv-checks/diagnosis/election-findings'
import type { Evidence, Finding } from '#minikv-checks/diagnosis/evidence'
import { replicationFinding } from '#minikv-checks/diagnosis/replication-findings'
import { replyFinding } from '#minikv-checks/diagnosis/reply-findings'
import { restartFindings } from '#minikv-checks/diagnosis/restart-findings'
import { lastOfEachType, messageRow, nodeTable } from '#minikv-checks/diagnosis/show-nodes'
import { turnFinding } from '#minikv-checks/diagnosis/turn-findings'
import type { Call } from '#minikv-checks/harness/call'
import { isSuccess, showCommand } from '#minikv-checks/harness/reply'
import type { Broken, Explanation } from '#minikv-checks/harness/story'
import { LESSONS, type Lesson } from '#minikv-checks/inspection/lessons'
import type { PeerMessage } from '#minikv-checks/inspection/peer-messages'

const MESSAGES_MAX = 2
const LESSON_OF_STEP: Readonly<Record<string, Lesson>> = {
  '5c': LESSONS.saveFirst,
  '5d': LESSONS.forwarding,
  '6a': LESSONS.deadlines,
  '6b': LESSONS.retries,
  '6c': LESSONS.shutdown,
}

/** An explanation, and what the replay should cite. */
export interface Diagnosis extends Explanation {
  readonly cited: readonly PeerMessage[]
  readonly call: Call | undefined
}

/** Explains the failure of a check of `step`. */
export function diagnose(broken: Broken, evidence: Evidence, step: string): Diagnosis {
  const { turn } = broken
  if (turn !== undefined) return explain(evidence, [turnFinding(turn, evidence)])
  const call = callOf(broken, evidence)
  if (broken.cause !== undefined || step < '5') return { ...explain(evidence, []), table: [], call }
  const findings = findingsOf(broken, evidence, call, step)
  const lesson = findings.find((finding) => finding.lesson !== undefined)?.lesson ?? LESSON_OF_STEP[step]
  const isAboutElection = call === undefined && step !== '6c' && findings.every(({ messages }) => !messages?.length)
  const recent = lastOfEachType(evidence.messages.filter(({ to }) => evidence.group.includes(to)))
  const fallback = isAboutElection && lesson !== LESSONS.saveFirst ? [{ text: '', messages: recent }] : []
  const diagnosis = explain(evidence, [...findings, ...fallback])
  const isAboutRaft = step < '6' || (lesson?.startsWith('/05') === true && lesson !== LESSONS.notDone)
  return { ...diagnosis, table: isAboutRaft ? diagnosis.table : [], lesson, call }
}

function explain(evidence: Evidence, findings: readonly Finding[]): Diagnosis {
  const cited = findings.find(({ messages }) => messages?.length)?.messages?.slice(-MESSAGES_MAX) ?? []
  return {
    findings: findings.map(({ text }) => text).filter((text) => text !== ''),
    table: evidence.snapshots.length === 0 ? [] : nodeTable(evidence),
    messages: cited.map((message) => messageRow(message, evidence)),
    lesson: findings[0]?.lesson,
    unanswered: evidence.calls.filter(({ reply, isQuiet }) => reply === undefined && !isQuiet),
    cited,
    call: undefined,
  }
}

function findingsOf(broken: Broken, evidence: Evidence, call: Call | undefined, step: string): readonly Finding[] {
  const restarts = restartFindings(evidence)
  const shutdown = shutdownFinding(evidence)
  if (shutdown !== undefined || step === '6c') return shutdown ? [shutdown] : []
  if (call !== undefined && broken.command !== undefined) {
    const finding = replyFinding(evidence, call)
    if (finding?.lesson !== undefined) return [finding, ...(finding.lesson === LESSONS.applyInOrder ? restarts : [])]
    if (restarts.length > 0) return restarts
    return [...(finding ? [finding] : []), ...(evidence.stateOf(call.host)?.log ? [LOGS_AGREE] : [])]
  }
  if (/term/.test(broken.promise)) return restarts
  const progress = [...electionFindings(evidence), replicationFinding(evidence), call && commandFinding(evidence, call)]
  return progress.filter((finding) => finding !== undefined).slice(0, 1)
}

const LOGS_AGREE: Finding = {
  text: 'The published logs and commit indexes broke no rule, so look at how entries are applied and answered.',
  lesson: LESSONS.applyInOrder,
}

/** Returns the call that a failure is about: the one that it names, and of several, the last one without a result. */
function callOf({ command, message }: Broken, { calls }: Evidence): Call | undefined {
  if (command !== undefined) return calls.find((call) => call.command === command)
  const hasEnded = (call: Call) => call.reply !== undefined
  const named = calls.filter((call) => hasEnded(call) && message.includes(`${showCommand(call.command)} `))
  const refused = calls.filter((call) => call.reply && !isSuccess(call.reply.text) && message.includes(call.reply.text))
  const byEnd = (named.length > 0 ? named : refused).sort(
    (one, other) => (one.reply?.atMs ?? 0) - (other.reply?.atMs ?? 0),
  )
  return byEnd.at(-1)
}
