/** Looks for something that a node told others, and then forgot. */
import { type Evidence, type Finding, ms } from '#minikv-checks/diagnosis/evidence'
import { showLog } from '#minikv-checks/diagnosis/show-nodes'
import { LESSONS } from '#minikv-checks/harness/lessons'
import { lossBetween } from '#minikv-checks/inspection/node-state'
import type { Entry } from '#sim/recording'

const DISK_TROUBLE = /stalls its syncs|will fail|^the disk of \w+ loses/

function forgotten({ snapshots, nodes }: Evidence): Finding | undefined {
  const losses = nodes.flatMap((node) => {
    const own = snapshots.filter((snapshot) => snapshot.node === node)
    return own.flatMap(({ isStart, state, atMs }, at) => {
      const before = own[at - 1]?.state
      const isComparable = before !== undefined && !before.hasUnknownPrefix && !state.hasUnknownPrefix
      const loss = isStart && isComparable ? lossBetween(before, state) : undefined
      return loss === undefined ? [] : [{ node, atMs, loss, before, now: state }]
    })
  })
  const last = losses.sort((one, other) => one.atMs - other.atMs).at(-1)
  if (last === undefined) return undefined
  const { node, atMs, loss, before, now } = last
  const [was, is] = [before, now].map((state) => showLog(state?.log ?? [], undefined, state?.logStart?.index))
  const logs = loss.includes('entr') ? ` Its log was ${was}, and came back as ${is}.` : ''
  return { text: `${node} restarted at ${ms(atMs)} without ${loss}.${logs}`, lesson: LESSONS.saveFirst }
}

/** Finds the news that a node sent between its last sync and a power failure. */
function sentUnsynced(evidence: Evidence): Finding | undefined {
  const { recording, messages } = evidence
  const isAbout = (entry: Entry, node: string, pattern: RegExp) =>
    'text' in entry &&
    entry.kind !== 'log' &&
    pattern.test(entry.text) &&
    ('host' in entry ? entry.host === node : entry.events.some((event) => 'host' in event && event.host === node))
  for (const node of evidence.nodes) {
    const failure = recording.findLastIndex((entry) => isAbout(entry, node, /loses power/))
    if (failure < 0) continue
    const synced = recording.findLastIndex((entry, at) => at < failure && isAbout(entry, node, /^has synced/))
    const trouble = recording.findIndex((entry, at) => at > synced && isAbout(entry, node, DISK_TROUBLE))
    if (trouble < 0 || recording[trouble]?.atMs === undefined || trouble > failure + 8) continue
    const own = messages.filter(({ from, sentPosition }) => from === node && sentPosition < failure)
    const isLater = (sentMs: number) => sentMs > (recording[synced]?.atMs ?? 0)
    const known = new Set(own.filter(({ sentMs }) => !isLater(sentMs)).map(({ text }) => text))
    const news = own.findLast(({ sentMs, text, readMs }) => isLater(sentMs) && !known.has(text) && readMs !== undefined)
    if (news === undefined) continue
    const first = own.find(({ text, to }) => text === news.text && to === news.to) ?? news
    const text = `${node} sent ${first.to} its ${first.type} at ${ms(first.sentMs)}, and lost power before it had synced anything since ${ms(recording[synced]?.atMs ?? 0)}.`
    return { text, lesson: LESSONS.saveFirst, messages: [first] }
  }
  return undefined
}

/** Returns what restarts have lost. */
export function restartFindings(evidence: Evidence): readonly Finding[] {
  return [forgotten, sentUnsynced].flatMap((find) => find(evidence) ?? [])
}
