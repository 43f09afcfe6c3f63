/**
 * Encodes a run and a time as a human-readable URL parameter:
 *
 * `5-servers.seed-7.loss-10.at-1240.700-cut-ab.900-command.1000-crash-c`
 *
 * Links are untrusted input. An invalid link is rejected with a message.
 */
import { MISTAKES } from './mistakes.ts'
import {
  type Action,
  type Input,
  LOSS_PERCENT_MAX,
  RUN_MS,
  SERVERS_MAX,
  SERVERS_MIN,
  type Setup,
  serverNames,
} from './setups.ts'

export interface UrlState {
  readonly setup: Setup
  readonly inputs: readonly Input[]
  /** The time shown, as an integer. */
  readonly atMs: number
}

export type ReadLink =
  { readonly ok: true; readonly saved: UrlState } | { readonly ok: false; readonly sentence: string }

/** Longer links are rejected. */
export const LINK_CHARS_MAX = 8_000
export const SEED_MAX = 999_999_999

const QUOTED_CHARS_MAX = 30
/** The keyword for each action in a link. */
const WORDS: Readonly<Record<Action['kind'], string>> = {
  crash: 'crash',
  restart: 'restart',
  partition: 'cut',
  deafen: 'deafen',
  repair: 'repair',
  stabilize: 'stabilize',
  command: 'command',
  load: 'load',
  campaign: 'campaign',
  lose: 'lose',
  members: 'members',
}

/** A parse error. Its message completes the sentence "This link can't be opened: …". */
class Unreadable extends Error {}

export function writeLink({ setup, inputs, atMs }: UrlState): string {
  const parts = [`${setup.servers}-servers`, `seed-${setup.seed}`]
  if (setup.lossPercent > 0) parts.push(`loss-${setup.lossPercent}`)
  if (setup.mistake !== undefined) parts.push(`mistake-${setup.mistake}`)
  parts.push(`at-${Math.round(atMs)}`)
  return [...parts, ...inputs.map(partOf)].join('.')
}

export function readLink(text: string): ReadLink {
  try {
    return { ok: true, saved: read(text) }
  } catch (error) {
    if (error instanceof Unreadable) return { ok: false, sentence: `This link can't be opened: ${error.message}.` }
    throw error
  }
}

function partOf({ atMs, action }: Input): string {
  const words = [`${atMs}`, WORDS[action.kind]]
  if (action.kind === 'partition' || action.kind === 'members') words.push(action.servers.join(''))
  else if (action.kind === 'lose') words.push(action.from + action.to, `${action.message}`)
  else if ('server' in action && action.server !== undefined) words.push(action.server)
  return words.join('-')
}

function read(text: string): UrlState {
  if (text.length > LINK_CHARS_MAX) throw new Unreadable(`it is longer than ${LINK_CHARS_MAX} characters`)
  const parts = text.split('.')
  const servers = /^(\d{1,3})-servers$/.exec(parts[0] ?? '')?.[1]
  if (servers === undefined) throw new Unreadable(`it must start with the number of servers, got ${quoted(parts[0])}`)
  const count = number('servers', servers, SERVERS_MIN, SERVERS_MAX)
  const seen = new Map<string, string>()
  const inputs: Input[] = []
  for (const part of parts.slice(1)) {
    const [, name, value] = /^(seed|loss|mistake|at)-(.*)$/.exec(part) ?? []
    if (name === undefined) inputs.push(inputOf(part, serverNames(count), inputs.at(-1)?.atMs ?? 0))
    else if (seen.has(name)) throw new Unreadable(`it specifies ${name} twice`)
    else seen.set(name, value ?? '')
  }
  const numberOf = (name: string, most: number) => number(name, seen.get(name) ?? '0', 0, most)
  if (!seen.has('seed')) throw new Unreadable('it has no seed')
  const setup = { seed: numberOf('seed', SEED_MAX), servers: count, lossPercent: numberOf('loss', LOSS_PERCENT_MAX) }
  return { setup: { ...setup, mistake: mistakeOf(seen.get('mistake')) }, inputs, atMs: numberOf('at', RUN_MS) }
}

function mistakeOf(id: string | undefined): string | undefined {
  if (id === undefined || MISTAKES.some((mistake) => mistake.id === id)) return id
  throw new Unreadable(`it names the unknown mistake ${quoted(id)}`)
}

function inputOf(part: string, names: readonly string[], afterMs: number): Input {
  const [, at, word, who = '', which] = /^(\d{1,9})-([a-z]+)(?:-([a-z]+)(?:-(\d{1,9}))?)?$/.exec(part) ?? []
  if (at === undefined) throw new Unreadable(`${quoted(part)} is not a valid parameter`)
  const atMs = number(`the time of ${quoted(part)}`, at, 0, RUN_MS)
  if (atMs < afterMs) throw new Unreadable(`${quoted(part)} is out of chronological order`)
  const stranger = [...who].find((id) => !names.includes(id))
  if (stranger !== undefined)
    throw new Unreadable(`${quoted(part)} names the unknown server ${stranger}; the servers are ${names.join(', ')}`)
  const action = which === undefined ? actionOf(word, who) : lossOf(word, who, Number(which))
  if (action === undefined) throw new Unreadable(`${quoted(part)} is not a valid action`)
  return { atMs, action }
}

function actionOf(word: string | undefined, who: string): Action | undefined {
  const isOne = who.length === 1
  const areSeveral = who !== '' && new Set(who).size === who.length
  switch (word) {
    case 'crash':
    case 'restart':
    case 'campaign':
    case 'deafen':
      return isOne ? { kind: word, server: who } : undefined
    case 'command':
      if (who === '') return { kind: word }
      return isOne ? { kind: word, server: who } : undefined
    case 'repair':
    case 'stabilize':
    case 'load':
      return who === '' ? { kind: word } : undefined
    case 'cut':
      return areSeveral ? { kind: 'partition', servers: [...who] } : undefined
    case 'members':
      return areSeveral ? { kind: word, servers: [...who] } : undefined
    default:
      return undefined
  }
}

/** Parses a message drop, such as `lose-ab-57`. */
function lossOf(word: string | undefined, who: string, message: number): Action | undefined {
  const [from, to, ...more] = who
  if (word !== 'lose' || from === undefined || to === undefined || from === to || more.length > 0) return undefined
  return { kind: word, from, to, message }
}

function number(name: string, text: string, least: number, most: number): number {
  const value = /^\d{1,9}$/.test(text) ? Number(text) : Number.NaN
  if (value >= least && value <= most) return value
  throw new Unreadable(`${name} must be an integer from ${least} to ${most}, got ${quoted(text)}`)
}

function quoted(text = ''): string {
  const isLong = text.length > QUOTED_CHARS_MAX
  return `“${isLong ? `${text.slice(0, QUOTED_CHARS_MAX)}…` : text}”`
}
