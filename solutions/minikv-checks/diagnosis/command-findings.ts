/** Follows a command that got no result: was it forwarded, retried, committed, or caught in a shutdown? */
import { sightingsOf } from '#minikv-checks/diagnosis/command-trace'
import { type Evidence, type Finding, ms } from '#minikv-checks/diagnosis/evidence'
import type { Call } from '#minikv-checks/harness/call'
import { LESSONS } from '#minikv-checks/harness/lessons'
import { errorCode, isUnanswered, showCommand } from '#minikv-checks/harness/reply'
import { lastIndexOf } from '#minikv-checks/inspection/log-terms'

const TIMES_MAX = 5
/** A refusal that comes sooner than this has not waited for anything. */
const AT_ONCE_MS = 1

/** Says how far a command got. */
export function commandFinding(evidence: Evidence, call: Call): Finding | undefined {
  const { host, sentMs, reply } = call
  const endMs = reply?.atMs ?? evidence.endMs
  const sightings = sightingsOf(call, evidence).filter(({ message }) => message.sentMs <= endMs)
  const sent = [...new Set(sightings.map(({ message }) => message))].filter(({ from }) => from === host)
  const [before, now] = [evidence.stateOf(host, sentMs), evidence.stateOf(host, endMs)]
  const { leader } = evidence
  if (endMs - sentMs < AT_ONCE_MS && errorCode(reply?.text ?? '') === 'NOTDONE') return refusal(evidence, call)
  const length = lastIndexOf(now?.log ?? [])
  const isInLog =
    now?.role === 'leader' ? sent.length > 0 : sightings.some(({ message }) => message.to === host && message.readMs)
  if (isInLog && length > lastIndexOf(before?.log ?? []) && now?.commitIndex === length) {
    const text = `The command is in ${host}'s log, and ${host} has committed that whole log, but its client got no result.`
    return { text, lesson: LESSONS.applyInOrder }
  }
  if (now?.role === 'leader' || before?.role === 'leader') return undefined
  const hasLeader = leader !== undefined && evidence.group.includes(host)
  const ledMs = hasLeader ? evidence.unchangedSinceMs(leader, ({ role, term }) => [role, term]) : 0
  const last = sent.at(-1)
  if (last === undefined) {
    const isTraceable = evidence.calls.some((other) => !other.isQuiet && sightingsOf(other, evidence).length > 0)
    if (!hasLeader) return undefined
    const since = evidence.between(host, leader).filter((message) => message.sentPosition > call.sentPosition)
    const types = [...new Set(since.map(({ type }) => type))].slice(0, TIMES_MAX).join(', ')
    if (!isTraceable) return { text: `Since then, ${host} has sent the leader ${types ? `only ${types}` : 'nothing'}.` }
    return { text: `No message took the command from ${host} to ${leader}, the leader since ${ms(ledMs)}.` }
  }
  const times = sent.slice(-TIMES_MAX).map(({ to, sentMs }) => `${to} at ${Math.floor(sentMs)}`)
  const start = `${host} sent it ${sent.length === 1 ? 'only once, ' : `${sent.length} times: ${sent.length > TIMES_MAX ? '… ' : ''}`}to ${times.join(', ')} ms.`
  if (!hasLeader) return { text: start }
  if (last.to !== leader || last.readMs === undefined || last.readMs < ledMs)
    return { text: `${start} No attempt reached ${leader}, the leader since ${ms(ledMs)}.`, messages: [last] }
  const grewMs = evidence.unchangedSinceMs(leader, ({ log }) => log)
  const isIgnored = evidence.stateOf(leader)?.log !== undefined && grewMs < last.readMs
  return { text: `${start} ${leader} read it${isIgnored ? ', and added no entry' : ''}.`, messages: [last] }
}

function refusal(evidence: Evidence, call: Call): Finding {
  const { host, sentMs } = call
  const earlier = evidence.calls.filter((other) => other.host === host && other.sentMs < sentMs)
  const waiting = evidence.calls.filter(
    (other) => other.host === host && other.sentMs <= sentMs && (other.reply?.atMs ?? Infinity) > sentMs + AT_ONCE_MS,
  )
  const expired = earlier.filter(({ reply }) => errorCode(reply?.text ?? '') === 'UNCERTAIN')
  const leader = evidence.leader === undefined ? '' : `${evidence.leader} was the leader and `
  const past = expired.length === 0 ? '' : ` Earlier, ${expired.length} had ended there with UNCERTAIN.`
  return { text: `${host} refused at once, while ${leader}${waiting.length} commands were waiting at ${host}.${past}` }
}

/** Says what the last node that got a signal did with the commands in progress. */
export function shutdownFinding(evidence: Evidence): Finding | undefined {
  const { recording, calls } = evidence
  const signals = recording.flatMap((entry, position) => {
    const host = entry.kind === 'fault' ? /^(\w+) gets SIG/.exec(entry.text)?.[1] : undefined
    if (host === undefined) return []
    const exit = recording
      .slice(position)
      .find((each) => each.kind === 'repair' && each.text.startsWith(`${host} exits`))
    const begun = calls.filter(
      (call) => call.host === host && call.sentPosition <= position && (call.reply?.position ?? Infinity) > position,
    )
    const failed = begun.find(
      ({ reply }) => !reply || isUnanswered(reply.text) || errorCode(reply.text) === 'UNCERTAIN',
    )
    return [{ host, atMs: entry.atMs, exitMs: exit?.atMs, begun, failed }]
  })
  const signal = signals.findLast(({ failed }) => failed !== undefined) ?? signals.at(-1)
  if (signal === undefined) return undefined
  const { host, atMs, exitMs, begun, failed } = signal
  const lesson = LESSONS.shutdown
  if (failed === undefined) {
    if (exitMs !== undefined || evidence.endMs - atMs < 900) return undefined
    const work = begun.length === 0 ? 'no command was waiting for its result' : 'it has answered its commands'
    return { text: `After the signal, ${work}. A client has kept its connection open.`, lesson }
  }
  const start = `${showCommand(failed.command)} was in progress at the signal`
  if (exitMs !== undefined && errorCode(failed.reply?.text ?? '') === undefined)
    return { text: `${start}, and ${host} exited ${ms(exitMs - atMs)} later without having answered it.`, lesson }
  const hasRead = evidence.messages.some(({ to, readMs = 0 }) => to === host && readMs > atMs)
  const isDeaf = evidence.nodes.length > 0 && !hasRead && evidence.conditionOf(host) === undefined
  const end = failed.reply === undefined ? 'is still unanswered' : `failed ${ms(failed.reply.atMs - atMs)} later`
  return {
    text: `${start}, and ${end}.${isDeaf ? ` Since the signal, ${host} has read nothing from its peers.` : ''}`,
    lesson,
  }
}
