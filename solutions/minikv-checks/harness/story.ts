/** What a failure tells about its run: the commands and replies, between the faults and the disk's events. */

import type { BrokenRule } from '#minikv-checks/harness/broken-rule'
import { type Call, showCall } from '#minikv-checks/harness/call'
import type { Lesson } from '#minikv-checks/harness/lessons'
import { lastOutput, outputPlace } from '#minikv-checks/harness/output'
import type { Command } from '#minikv-checks/harness/reply'
import type { Entry } from '#sim/recording'
import { oneLine } from '#sim/report/message'

/** The width of a failure's text, which leaves room to indent it in a terminal of 80 columns. */
export const COLUMNS = 76
/** The number of lines of a failure's text. */
const LINES_MAX = 16
/** The events keep this many lines, however long the explanation is. */
const EVENT_LINES_MIN = 3
const UNANSWERED_MAX = 3
/** Every node has started by then, and no election timer has expired. */
const START_MS = 30
const TIME_COLUMNS = 11
const NOISE = /^cannot connect to |\(0 new bytes\)$/

/** What a promise is about, where other code has to know. No code may depend on a promise's wording. */
export type Topic = 'terms' | 'one leader per term' | 'votes of a majority' | 'flood' | 'running' | 'responding'

/** A promise that the program broke. */
export class Broken extends Error {
  /** The promise, as a clause. Two runs fail in the same way if they break the same one. */
  readonly promise: string
  readonly topic: Topic | undefined
  /** If it is set, the story leaves out the commands on other keys. */
  readonly key: string | undefined
  /** If it is set, the story ends after this many entries of the recording. */
  readonly storyLength: number | undefined
  /** The command with the wrong reply, as the history has it. */
  readonly command: Command | undefined
  /** The turn of a node that broke one of Raft's rules. */
  readonly turn: BrokenRule | undefined

  /** Returns the failure for a rule that a node broke. Its story ends with that turn. */
  static byTurn(turn: BrokenRule): Broken {
    return new Broken(turn.rule, turn.seen, { turn, storyLength: turn.position })
  }

  constructor(
    promise: string,
    seen: string,
    options: {
      readonly topic?: Topic | undefined
      readonly key?: string | undefined
      readonly storyLength?: number | undefined
      readonly command?: Command | undefined
      readonly turn?: BrokenRule | undefined
      readonly cause?: unknown
    } = {},
  ) {
    super(seen, options)
    this.promise = promise
    this.topic = options.topic
    this.key = options.key
    this.storyLength = options.storyLength
    this.command = options.command
    this.turn = options.turn
  }
}

/** What a failure shows besides its promise and its events. */
export interface Explanation {
  /** Sentences about the likely cause. */
  readonly findings: readonly string[]
  /** Rows with the nodes' states, and with their messages. */
  readonly table: readonly string[]
  readonly messages: readonly string[]
  readonly lesson: Lesson | undefined
  readonly unanswered: readonly Call[]
}

const NO_EXPLANATION: Explanation = { findings: [], table: [], messages: [], lesson: undefined, unanswered: [] }

/** The key of each note that is about one key. */
export type KeysOfNotes = ReadonlyMap<Entry, string>

/** Breaks a text into lines that fit, and escapes control characters. A line that starts with a space is cut off instead. */
export function wrap(text: string): string[] {
  return text
    .split('\n')
    .map(oneLine)
    .flatMap((paragraph) => {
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
  { findings, table, messages, lesson, unanswered }: Explanation = NO_EXPLANATION,
): string {
  const seen = wrap(`Broken promise: ${broken.promise}.\n${[broken.message, ...findings].join(' ')}`)
  const head = seen.slice(0, LINES_MAX - 7)
  const link = lesson === undefined ? [] : [`Read ${lesson}`]
  const output =
    table.length === 0 && lesson === undefined ? lastOutput(recording, clean) : briefOutput(recording, clean)
  const waiting = unanswered
    .filter(({ command }) => broken.key === undefined || command[1] === broken.key)
    .slice(-UNANSWERED_MAX)
    .map((call) => ({
      atMs: call.sentMs,
      text: `at ${call.host}: ${showCall(call)}`.replace('at minikv: ', ''),
      rank: 2,
    }))
  const told = recording.slice(0, broken.storyLength).flatMap((entry) => lineOf(entry, keys.get(entry), broken.key))
  const lines = [...told, ...waiting]
    .sort((one, other) => one.atMs - other.atMs)
    .map((line) => ({ ...line, text: clean(line.text) }))
  const room = LINES_MAX - head.length - link.length - output.length - 1
  const rows = fitRows(table, messages, room - Math.min(lines.length, EVENT_LINES_MIN))
  const events = lines.length === 0 ? [] : ['', ...excerpt(lines, room - rows.length)]
  return [...head, ...rows, ...link, ...events, ...output].join('\n')
}

/** Next to an explanation, there is no room for what the nodes print when they start. */
function briefOutput(recording: readonly Entry[], clean: (text: string) => string): readonly string[] {
  if (outputPlace(recording) !== undefined) return lastOutput(recording, clean)
  const greetings = new Set(recording.map((entry) => entry.kind === 'log' && entry.atMs < START_MS && entry.text))
  const later = recording.filter((entry) => entry.kind !== 'log' || !greetings.has(entry.text))
  return lastOutput(later, clean, 1)
}

/** Gives up the earlier messages first, then the second rows of the table and of a message, and then the table. */
function fitRows(table: readonly string[], messages: readonly string[], room: number): readonly string[] {
  const folded = (row: string) => {
    const end = row.length > COLUMNS ? row.lastIndexOf(' ', COLUMNS) : -1
    return end > COLUMNS / 2 ? [row.slice(0, end), `     ${row.slice(end)}`] : [row]
  }
  const [last, firstRows] = [messages.slice(-1), table.filter((row) => !row.startsWith('    '))]
  const choices = [
    [...table, ...messages.flatMap(folded)],
    [...firstRows, ...messages.flatMap(folded)],
    [...firstRows, ...messages],
    [...table, ...last.flatMap(folded)],
    [...firstRows, ...last.flatMap(folded)],
    [...firstRows, ...last],
    firstRows,
    last,
  ]
  return (choices.find((rows) => rows.length <= room) ?? []).map((row) => cut(row, COLUMNS))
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
  const kept = new Set(lines.length <= room ? lines : ranked.slice(0, room > EVENT_LINES_MIN + 1 ? room - 1 : room))
  const shown = lines
    .filter((line) => kept.has(line))
    .map(({ atMs, text }) => cut(`${`${Math.floor(atMs)} ms  `.padStart(TIME_COLUMNS)}${text}`, COLUMNS))
  const omitted = `${'…  '.padStart(TIME_COLUMNS)}(${kept.size} of ${lines.length} events)`
  return kept.size === lines.length || kept.size === room ? shown : [omitted, ...shown]
}
