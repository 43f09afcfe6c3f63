/** Adapts the SQL that `catalog` can't put on simulated time, because it is grammar or a setting and not a function. */
import { splitStatements, syntaxOf, type Token } from '#sim/postgres/lexer'
import { isTimeout, parseTimeoutMs, TIMEOUTS } from '#sim/postgres/timeouts'

/** Most statements contain none of these, and skip the lexer. */
const RELEVANT =
  /current_|localtime|_timeout|pg_|txid_|xm(?:in|ax)|uuid_generate_v1|pgp_|tablesample|system|prepare|dblink|_fdw|subscription|listen|' *(?:now|today|tomorrow|yesterday)/i
/** A word that reads the real clock. */
export const CLOCK_KEYWORD = /^(?:current_(?:timestamp|date|time)|localtime(?:stamp)?)$/
/** A string that reads the real clock if its type is a time, or a range or an array of times. */
export const RELATIVE_TIME = /^[-+ \d:.,"[({]*(?:(?:now|today|tomorrow|yesterday)(?:[-+ \d:.,"\]()}]|infinity|utc)*)+$/i
const CAST_TO_TIME = /^(?::: text (?:\) )?)?:: (?:date|time(?:stamp)?(?:tz)?|(?:date|ts|tstz)range)\b/
const VARYING =
  /^(?:txid_\w+|pg_current_(?:xact|snapshot|wal)\w*|xmin|xmax|pg_stat\w+|pg_locks|pg_postmaster_start_time|uuid_generate_v1\w*|pgp_\w+_encrypt\w*|tablesample)$/
/** These outlive a run, or make the server open connections of its own. */
const UNSUPPORTED_STATEMENT =
  /^(?:alter system|prepare transaction|create subscription|create extension .*(?:dblink|_fdw))\b/
const NESTING_MAX = 8

/** SQL for the private server, and what the simulator has to know about it. */
export interface Rewritten {
  sql: string
  /** Whether a function or a `DO` block in it contains `LISTEN`. */
  hasHiddenListen: boolean
  /** The timeouts that it sets for its own statements, which run before the server can be asked for them. */
  readonly timeouts: [name: string, value: string][]
  /** What it uses that differs from run to run. That matters only if a client sees the difference. */
  readonly varying: string[]
  /** What it uses that would give a wrong result. */
  readonly unsupported: string[]
}

/** Leaves strings, quoted names and comments unchanged, except for the bodies of functions and `DO` blocks. */
export function rewrite(sql: string): Rewritten {
  const result: Rewritten = { sql, hasHiddenListen: false, timeouts: [], varying: [], unsupported: [] }
  if (RELEVANT.test(sql)) result.sql = rewriteCode(sql, result, 0)
  return result
}

function rewriteCode(sql: string, found: Rewritten, depth: number): string {
  let [result, copied] = ['', 0]
  const statements = splitStatements(sql)
  const executes = depth > 0 && /\bexecute\b/i.test(sql)
  const lastWork = statements.findLastIndex(([first]) => !/^(?:set|reset|commit|end)$/.test(syntaxOf(first)))
  for (const [position, tokens] of statements.entries()) {
    const words = tokens.map(syntaxOf)
    const head = tokens
      .slice(0, 6)
      .map(({ value }) => value)
      .join(' ')
    const hasBody = /^(?:do|create (?:or replace )?(?:function|procedure)) /.test(head)
    found.hasHiddenListen ||= hasBody && tokens.some(({ value }) => /\blisten\b/i.test(value))
    const isForLater = position > lastWork || /^(?:create|alter) /.test(head)
    const noted = isForLater ? { ...found, timeouts: [], unsupported: [] } : found
    found.unsupported.push(...(UNSUPPORTED_STATEMENT.exec(head) ?? []).map((text) => text.toUpperCase()))
    if (words.includes('pid') && words.some((word) => word === 'pg_stat_activity' || word === 'pg_locks'))
      noted.unsupported.push('the column pid of pg_stat_activity or pg_locks')
    if (words.includes('pg_blocking_pids')) noted.unsupported.push('pg_blocking_pids')
    for (const [index, token] of tokens.entries()) {
      const isCode = hasBody
        ? words[0] === 'do' || words[index - 1] === 'as'
        : executes && isDynamicSql(token, words, index)
      const replacement =
        token.kind === 'string' && isCode && depth < NESTING_MAX
          ? rewriteBody(sql.slice(token.start, token.end), token, (code) => rewriteCode(code, noted, depth + 1))
          : (clockCall(tokens, words, index) ??
            guardedTime(token, words, index) ??
            customSetting(tokens, words, index, noted))
      if (VARYING.test(words[index] ?? '')) found.varying.push(token.value)
      if (replacement === undefined) continue
      result += sql.slice(copied, token.start) + replacement
      copied = token.end
    }
  }
  return result + sql.slice(copied)
}

/** Whether a string in PL/pgSQL is an operand of `EXECUTE`, or a statement that is assigned to a variable. */
function isDynamicSql({ kind, value }: Token, words: readonly string[], index: number): boolean {
  if (kind !== 'string') return false
  if (words.lastIndexOf('execute', index) > words.lastIndexOf('using', index)) return true
  return words.includes(':') && /^\s*(?:select|insert|update|delete|with|where|and) /i.test(value)
}

function rewriteBody(source: string, { value }: Token, change: (code: string) => string): string | undefined {
  if (source === `'${value}'`) return `'${change(value.replaceAll("''", "'")).replaceAll("'", "''")}'`
  const tag = source.slice(0, source.indexOf('$', 1) + 1)
  return source === tag + value + tag ? tag + change(value) + tag : undefined
}

/** A function with the keyword's name gives its column the same name as the keyword does. */
function clockCall(tokens: readonly Token[], words: readonly string[], index: number): string | undefined {
  const word = words[index] ?? ''
  if (!CLOCK_KEYWORD.test(word)) return undefined
  const isLabel = /^(?:\.|as|\d+)$/.test(words[index - 1] ?? '') || tokens[index - 1]?.kind === 'string'
  const isDeclared = /^(?:timestamp|date|time|bigint|int|text|constant|:$)/.test(words[index + 1] ?? '')
  const isVariable =
    words[index - 1] === 'into' || (isDeclared && /^(?:declare|begin|then|else|loop)?$/.test(words[index - 1] ?? ''))
  if (isLabel || isVariable) return undefined
  return words[index + 1] === '(' ? `"${word}"` : `"${word}"()`
}

/** Stored code may never run, so a string such as `'now'::date` becomes a call that fails the run if it does. */
function guardedTime({ kind, value }: Token, words: readonly string[], index: number): string | undefined {
  if (kind !== 'string' || !RELATIVE_TIME.test(value)) return undefined
  const after = words.slice(index + 1, index + 6).join(' ')
  const isCast = CAST_TO_TIME.test(words[index - 2] === 'cast' ? after.replace(/^as/, '::') : after)
  const isExempt = words[index - 2] === 'sim_real_clock' || /^(?:date|time|zone)/.test(words[index - 1] ?? '')
  return isCast && !isExempt ? ` sim_real_clock('${value}')` : undefined
}

function customSetting(tokens: readonly Token[], words: readonly string[], index: number, found: Rewritten) {
  const name = tokens[index]?.value.toLowerCase() ?? ''
  if (!isTimeout(name)) return undefined
  if (tokens[index]?.kind === 'string') return words[index - 2] === 'current_setting' ? `'sim.${name}'` : undefined
  const isColumn = words.lastIndexOf('update', index) >= 0
  if (isColumn || !/^(?:set|local|session|reset|show)$/.test(words[index - 1] ?? '')) return undefined
  const value = words[index - 1] === 'reset' ? TIMEOUTS[name] : (tokens[index + 2]?.value ?? 'default')
  if (parseTimeoutMs(value) !== undefined) found.timeouts.push([name, value])
  else if (!['default', 'current', '%'].includes(value)) return undefined // the server rejects it
  return `sim.${name}`
}
