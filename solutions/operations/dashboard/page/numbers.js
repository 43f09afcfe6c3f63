/** Formatting and calculations for the data that nodes send. This file doesn't touch the DOM. */

/** Formats a count: `950`, `12.3k`, `1.2M`. */
export function formatShort(count) {
  if (count < 1_000) return String(Math.round(count))
  const [value, unit] = count < 1_000_000 ? [count / 1_000, 'k'] : [count / 1_000_000, 'M']
  return `${value < 100 ? value.toFixed(1) : Math.round(value)}${unit}`
}

/** A count with the matching form of its noun: `1 read`, `12.3k reads`. */
export function formatCount(count, noun) {
  const text = formatShort(count)
  return `${text} ${noun}${text === '1' ? '' : 's'}`
}

/** Formats a duration: `0.42 ms`, `12 ms`, `1.3 s`. */
export function formatDuration(ms) {
  if (ms === undefined) return '–'
  if (ms >= 1_000) return `${(ms / 1_000).toFixed(1)} s`
  return `${ms < 1 ? ms.toFixed(2) : ms < 10 ? ms.toFixed(1) : Math.round(ms)} ms`
}

/** Rounds up to 1, 2 or 5 times a power of ten. */
export function roundAbove(value) {
  const power = 10 ** Math.floor(Math.log10(Math.max(value, 1)))
  return [1, 2, 5, 10].map((factor) => factor * power).find((round) => round >= value)
}

/** Several nodes may report one event within this time: both ends of a link report its cut, for example. */
const SAME_MS = 10_000

const ELECTION = / leads term /

/** Events that match the same pattern with the same subject replace each other, as a cut and its repair do. */
const STATE_CHANGES = [
  /^(\S+ – \S+) was (?:cut|restored)$/,
  /^(\S+) (?:is not responding|is responding again|is paused|has exited|restarted)$/,
]

/** Only the node itself reports these, so each one is a separate action. */
const OWN_ACTION = /^\S+ (?:was cut off|was reconnected|has a full disk .*)$/

/** Returns up to `countMax` events without duplicates, newest first. */
export function mergedEvents(all, countMax) {
  const shown = []
  const lastByTopic = new Map()
  for (const event of all.flat().sort((one, other) => one.atMs - other.atMs)) {
    const topic = topicOf(event.text)
    const last = lastByTopic.get(topic)
    if (last?.text === event.text && isDuplicate(event, last)) continue
    lastByTopic.set(topic, event)
    shown.push(event)
  }
  return shown.reverse().slice(0, countMax)
}

function topicOf(text) {
  const kind = STATE_CHANGES.findIndex((pattern) => pattern.test(text))
  return kind === -1 ? text : `${kind} ${STATE_CHANGES[kind].exec(text)[1]}`
}

/** `last` has the same text. A term has only one election, however late a node reports it. */
function isDuplicate({ atMs, text }, last) {
  return ELECTION.test(text) || (!OWN_ACTION.test(text) && atMs - last.atMs <= SAME_MS)
}

/**
 * Returns the first report of each term's election. A rejoining node reports the leader too, but that is no election.
 */
export function electionsIn(all) {
  return mergedEvents(all, Infinity)
    .filter(({ text }) => ELECTION.test(text))
    .reverse()
}
