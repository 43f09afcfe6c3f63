/** What a failure tells about its run: the commands and replies, between the faults and the disk's events. */
import { lastOutput } from '#minikv-checks/harness/output'
import type { Entry } from '#sim/recording'

/** The width of a failure's text, which leaves room to indent it in a terminal of 80 columns. */
export const COLUMNS = 76
/** The number of lines of a failure's text. */
const LINES_MAX = 16
const TIME_COLUMNS = 11
const NOISE = /^cannot connect to |\(0 new bytes\)$/

/** A promise that the program broke. */
export class Broken extends Error {
  /** The promise, as a clause. Two runs fail in the same way if they break the same one. */
  readonly promise: string
  /** If it is set, the story leaves out the commands on other keys. */
  readonly key: string | undefined
  /** If it is set, the story ends after this many entries of the recording. */
  readonly storyLength: number | undefined

  constructor(
    promise: string,
    seen: string,
    options: {
      readonly key?: string | undefined
      readonly storyLength?: number | undefined
      readonly cause?: unknown
    } = {},
  ) {
    super(seen, options)
    this.promise = promise
    this.key = options.key
    this.storyLength = options.storyLength
  }
}

/** The key of each note that is about one key. */
export type KeysOfNotes = ReadonlyMap<Entry, string>

/** Breaks a text into lines that fit. A line that starts with a space is cut off instead. */
export function wrap(text: string): string[] {
  return text.split('\n').flatMap((paragraph) => {
    if (paragraph.startsWith(' ')) return [cut(paragraph, COLUMNS)]
    const lines = ['']
    for (const word of paragraph.split(' ')) {
      const last = lines.pop() ?? ''
      if (last === '') lines.push(word)
      else if (last.length + 1 + word.length <= COLUMNS) lines.push(`${last} ${word}`)
      else lines.push(last, word)
    }
    return lines.map((line) => cut(line, COLUMNS))
  })
}

function cut(text: string, lengthMax: number): string {
  return text.length <= lengthMax ? text : `${text.slice(0, lengthMax - 1)}…`
}

interface Line {
  readonly atMs: number
  readonly text: string
  /** Of a story that is too long, the lines with the highest rank remain, and of those the last. */
  readonly rank: number
}

/** Returns a failure's text. `clean` removes what differs between machines. */
export function tell(
  broken: Broken,
  recording: readonly Entry[],
  keys: KeysOfNotes,
  clean: (text: string) => string,
): string {
  const head = wrap(`Broken promise: ${broken.promise}.\n${broken.message}`).slice(0, LINES_MAX - 7)
  const output = lastOutput(recording, clean)
  const lines = recording
    .slice(0, broken.storyLength)
    .flatMap((entry) => lineOf(entry, keys.get(entry), broken.key))
    .map((line) => ({ ...line, text: clean(line.text) }))
  if (lines.length === 0) return [...head, ...output].join('\n')
  return [...head, '', ...excerpt(lines, LINES_MAX - head.length - output.length - 1), ...output].join('\n')
}

function lineOf(entry: Entry, key: string | undefined, focus: string | undefined): readonly Line[] {
  if (!('text' in entry) || entry.kind === 'log') return []
  const { atMs, text } = entry
  if (entry.kind === 'fault') return [{ atMs, text: `*** ${text}`, rank: 2 }]
  if (entry.kind === 'repair') return [{ atMs, text, rank: 2 }]
  if (NOISE.test(text) || (focus !== undefined && key !== undefined && key !== focus)) return []
  // In a cluster, the nodes' syncs would crowd out the commands and the faults.
  if ('host' in entry && entry.host !== 'minikv' && text.startsWith('has synced ')) return []
  const host = 'host' in entry && entry.host !== 'client' ? `${entry.host} ` : ''
  return [{ atMs, text: `${host}${text}`, rank: host === '' ? 2 : 1 }]
}

function excerpt(lines: readonly Line[], room: number): readonly string[] {
  const ranked = lines.toReversed().toSorted((one, other) => other.rank - one.rank)
  const kept = new Set(lines.length <= room ? lines : ranked.slice(0, room - 1))
  const shown = lines
    .filter((line) => kept.has(line))
    .map(({ atMs, text }) => cut(`${`${Math.floor(atMs)} ms  `.padStart(TIME_COLUMNS)}${text}`, COLUMNS))
  const omitted = `${'…  '.padStart(TIME_COLUMNS)}(${kept.size} of ${lines.length} events)`
  return kept.size === lines.length ? shown : [omitted, ...shown]
}
