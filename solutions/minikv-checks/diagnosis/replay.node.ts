/** Writes a failed run as a file for the replay page. */
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { abridge, type ReplayEvent } from '#message-passing/simulation/replay'
import { replayLines } from '#message-passing/simulation/replay-excerpt'
import type { Diagnosis } from '#minikv-checks/diagnosis/diagnose'
import type { Records } from '#minikv-checks/diagnosis/evidence'
import { showLog, showMessage } from '#minikv-checks/diagnosis/show-nodes'
import { showCall } from '#minikv-checks/harness/call'
import { CLIENT_HOST } from '#minikv-checks/harness/lab.node'
import type { Broken } from '#minikv-checks/harness/story'
import type { NodeState } from '#minikv-checks/inspection/node-state'
import { peerMessages } from '#minikv-checks/inspection/peer-messages'
import { timelineOf, traceEventsOf } from '#sim/report/timeline'

/** The link to a replay fits on one line. */
const NAME_LENGTH_MAX = 44
/** A longer message is kept only in its abridged form. */
const JSON_LENGTH_MAX = 2_000

/** A failed run, with what its report says. */
export interface FailedRun {
  readonly check: string
  readonly seed: number
  readonly hosts: readonly string[]
  readonly records: Records
  readonly broken: Broken
  readonly diagnosis: Diagnosis
}

/** Returns the file's path, or undefined if it can't be written: the failure matters more than its replay. */
export function saveReplay(run: FailedRun, folder: string, step: string): string | undefined {
  const { check, seed, hosts, records, broken, diagnosis } = run
  const [rule, seen, durationMs] = [broken.promise, [broken.message, ...diagnosis.findings].join(' '), records.endMs]
  const events = [...eventsOf(run), { atMs: durationMs, kind: 'broken', rule, seen } as const]
  const suffix = `-seed-${seed}`
  const words = ['minikv', step, ...(check.toLowerCase().match(/[a-z0-9]+/g) ?? [])]
  while (words.join('-').length + suffix.length > NAME_LENGTH_MAX) words.pop()
  const file = join(folder, `${words.join('-')}${suffix}.jsonl`)
  try {
    mkdirSync(folder, { recursive: true })
    writeFileSync(file, replayLines(events, { check, seed, rule, seen, hosts, durationMs }))
    return file
  } catch {
    return undefined
  }
}

/** Many events share an instant. So until they are in order, an event's `atMs` is its position in the recording. */
function eventsOf(run: FailedRun): readonly ReplayEvent[] {
  const { recording, snapshots } = run.records
  const { turn } = run.broken
  const states = snapshots.map(({ node: host, atMs, position, state }) => ({
    ...({ atMs: position - 0.5, kind: 'state', host, state: shownState(state) } as const),
    ...(turn?.node === host && turn.position === position && turn.atMs === atMs && { cited: turn.seen, isCause: true }),
    realMs: atMs,
  }))
  const events: readonly (ReplayEvent & { realMs?: number })[] = [...clientEvents(run), ...peerEvents(run), ...states]
  return events
    .toSorted((one, other) => one.atMs - other.atMs)
    .map(({ realMs, ...event }) => ({ ...event, atMs: realMs ?? recording[event.atMs]?.atMs ?? run.records.endMs }))
}

/** Returns everything but the messages between nodes. */
function clientEvents({ records: { recording, nodes }, diagnosis }: FailedRun): readonly ReplayEvent[] {
  const entries = recording.flatMap((entry, atMs) =>
    'flow' in entry && nodes.includes(entry.flow.from) && nodes.includes(entry.flow.to) ? [] : [{ ...entry, atMs }],
  )
  const events = traceEventsOf(timelineOf({ recording: entries, originMs: 0 }), []).map(
    ({ cited: _lost, ...event }): ReplayEvent => event,
  )
  const { call, unanswered } = diagnosis
  const notes = [...new Set([...unanswered, ...(call ? [call] : [])])].map((each): ReplayEvent => {
    const text = `at ${each.host}: ${showCall(each)}`
    const atMs = each.reply?.position ?? each.sentPosition
    const isCause = each === call && diagnosis.cited.length === 0
    return { atMs, kind: 'note', host: CLIENT_HOST, text, cited: text, ...(isCause && { isCause }) }
  })
  const isRepeated = (event: ReplayEvent) =>
    event.kind === 'note' && event.atMs === call?.reply?.position && event.text.endsWith(showCall(call))
  return [...notes, ...events.filter((event) => !isRepeated(event))]
}

function peerEvents({ records: { recording, nodes }, diagnosis, broken }: FailedRun): readonly ReplayEvent[] {
  return peerMessages(recording, nodes).flatMap((each, index): readonly ReplayEvent[] => {
    const { from, to, type, text, json, sentPosition, readPosition } = each
    const id = recording.length + index
    const inWords = showMessage(each)
    const whole = json === undefined ? text : JSON.stringify(json)
    const message = { type, inWords, message: whole.length > JSON_LENGTH_MAX ? abridge(whole) : (json ?? text) }
    const at = diagnosis.cited.findIndex((other) => other.sentPosition === sentPosition && other.text === text)
    const isCause = at === diagnosis.cited.length - 1 && broken.turn === undefined
    const cited = at < 0 ? {} : { cited: `${from} to ${to}: ${inWords}`, ...(isCause && { isCause }) }
    const send = { atMs: sentPosition, kind: 'send', host: from, to, id, message } as const
    if (readPosition !== undefined)
      return [send, { atMs: readPosition, kind: 'receive', host: to, from, id, message, ...cited }]
    const loss = { atMs: sentPosition, kind: 'lose', host: from, to, id, why: 'connection closed' } as const
    return [{ ...send, ...cited }, ...(each.isLost ? [loss] : [])]
  })
}

function shownState({ further, log, ...state }: NodeState): object {
  const { role, term, votedFor, logStart, commitIndex, matchIndex, members } = state
  const terms = log && showLog(log, commitIndex, logStart?.index)
  const start = logStart?.index ? { logStart } : {}
  const own = Object.entries(further).map(([name, text]) => [name, /^\d{1,15}$/.test(text) ? Number(text) : text])
  return { role, term, votedFor, log: terms, ...start, commitIndex, matchIndex, members, ...Object.fromEntries(own) }
}
