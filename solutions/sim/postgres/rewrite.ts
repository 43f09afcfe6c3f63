/**
 * Adapts the SQL that `catalog` can't put on simulated time, because it is grammar or a setting and not a function.
 *
 * It changes no string, quoted name or comment, except for the code in the body of a function or a `DO` block. What a string
 * is used for is known only when it is used, so `catalog` handles both `'now'` as a time and the operand of `EXECUTE`.
 */
import type { LibpgQuery } from '#sim/postgres/libpg-query.node'
import { type Parser, PLAIN_WRITE, type Statement, type Word } from '#sim/postgres/parser'
import { isTimeout, parseTimeoutMs, TIMEOUTS } from '#sim/postgres/timeouts'

const RELEVANT_EXPRESSION =
  /current_[dt]|localtime|pg_(?:stat|lock|block|current|post)|txid_|xm(?:in|ax)|uuid_generate_v1|pgp_|tablesample/i
/** Most statements contain none of these, and are not parsed. The server uses this pattern too. */
export const RELEVANT: RegExp = new RegExp(
  `${RELEVANT_EXPRESSION.source}|_timeout|system|prepare|dblink|_fdw|subscription|listen|execute`,
  'i',
)
const CLOCK_KEYWORD = /^(?:current_(?:timestamp|date|time)|localtime(?:stamp)?)$/
const VARYING =
  /^(?:txid_\w+|pg_current_(?:xact|snapshot|wal)\w*|xmin|xmax|pg_stat\w+|pg_locks|pg_postmaster_start_time|uuid_generate_v1\w*|pgp_\w+_encrypt\w*|tablesample)$/
/** These outlive a run, or make the server open connections of its own. */
const UNSUPPORTED_STATEMENT =
  /^(?:alter system|prepare transaction(?= e?['$])|create subscription|create extension .*(?:dblink|_fdw))\b/
/** In PL/pgSQL: what precedes a statement, how an SQL statement begins, and what precedes an `EXECUTE` of a string. */
const BEFORE_STATEMENT = /^(?:;|begin|then|else|loop|)$/
const SQL_VERB = /^(?:select|insert|update|delete|merge|with|create|alter|grant|revoke|set|reset|show|do|call)$/
const BEFORE_EXECUTE = /^(?:;|begin|then|else|loop|in|for|query)$/
/** One character of a quoted string, without and with backslash escapes. */
const CHARACTER = /''|'[^']*'|./gs
const ESCAPED_CHARACTER = /''|'[^']*'|\\(?:[0-7]{1,3}|x[\da-fA-F]{1,2}|u.{4}|U.{8}|.)|./gs
const ESCAPES: Readonly<Record<string, string>> = { b: '\b', f: '\f', n: '\n', r: '\r', t: '\t' }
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
  /** The same for the code that it only stores, which may never run. */
  readonly stored: string[]
}

type Edit = readonly [start: number, end: number, text: string]

interface Context {
  readonly parser: Parser
  readonly found: Rewritten
  readonly depth: number
  /** Whether the code runs after the query's own statements. */
  readonly isForLater: boolean
}

/** Accepts any text. Invalid SQL stays invalid. */
export function rewrite(parser: Parser, sql: string): Rewritten {
  const found: Rewritten = { sql, hasHiddenListen: false, timeouts: [], varying: [], unsupported: [], stored: [] }
  if (!RELEVANT.test(sql) || (PLAIN_WRITE.test(sql) && !RELEVANT_EXPRESSION.test(sql))) return found
  const edits = sqlEdits(sql, { parser, found, depth: 0, isForLater: false }).sort(([left], [right]) => left - right)
  const parts = edits.map(([start, , text], index) => sql.slice(edits[index - 1]?.[1] ?? 0, start) + text)
  found.sql = parts.join('') + sql.slice(edits.at(-1)?.[1] ?? 0)
  return found
}

function sqlEdits(sql: string, context: Context): Edit[] {
  const [statements, words] = [context.parser.parse(sql), context.parser.scan(sql)]
  if (statements === undefined) return expressionEdits(words, context) // an older server may accept it
  const lastWork = statements.findLastIndex(({ kind }) => kind !== 'VariableSetStmt' && kind !== 'TransactionStmt')
  let next = 0
  return statements.flatMap((statement, position) => {
    const own: Word[] = []
    for (let word = words[next]; word !== undefined && word.start < statement.end; word = words[++next])
      if (word.start >= statement.start) own.push(word)
    const isForLater = context.isForLater || position > lastWork || /^(?:create|alter)$/.test(own[0]?.text ?? '')
    const head = own.slice(0, 6).map(({ text }) => text)
    context.found.unsupported.push(
      ...(UNSUPPORTED_STATEMENT.exec(head.join(' ')) ?? []).map((text) => text.toUpperCase()),
    )
    return statementEdits(sql, statement, own, { ...context, isForLater })
  })
}

function statementEdits(sql: string, statement: Statement, words: readonly Word[], context: Context): Edit[] {
  const { body, settings } = statement
  const keywords = new Set(statement.keywords)
  noteUses(words, context)
  const edits = words.flatMap((word, at) => (keywords.has(word.start) ? clockCall(word, words, at) : []))
  const names = words.filter((_, at) => /^(?:set|local|session|reset|show)$/.test(words[at - 1]?.text ?? ''))
  for (const setting of settings) {
    const name = setting.name?.toLowerCase() ?? ''
    const at = names.findIndex(({ text }) => text.replaceAll('"', '') === name)
    for (const { start, end } of at < 0 ? [] : names.splice(at, 1))
      if (acceptTimeout(name, setting, context)) edits.push([start, end, `sim.${name}`])
  }
  const literal = body && words.find(({ text, start }) => start >= body.start && /^(?:e|u&)?['$]/.test(text))
  if (body === undefined || literal === undefined || literal.text.startsWith('u') || context.depth >= NESTING_MAX)
    return edits
  const { code, sourceAt } = unquote(sql, literal, context.parser.hasEscapes)
  context.found.hasHiddenListen ||= /\blisten\b/i.test(code)
  const read = body.language === 'sql' ? sqlEdits : body.language === 'plpgsql' ? blockEdits : undefined
  const inner = read?.(code, { ...context, depth: context.depth + 1 }) ?? []
  return [...edits, ...inner.map(([start, end, text]): Edit => [sourceAt(start), sourceAt(end), text])]
}

/**
 * libpg-query's parser for PL/pgSQL has no catalog, so it rejects valid code, such as an assignment to a field of a `%ROWTYPE`
 * variable. Like PL/pgSQL itself, this function finds the SQL statements by their first and last words, and passes them on.
 */
function blockEdits(code: string, context: Context): Edit[] {
  const words = context.parser.scan(code)
  const parts: Edit[][] = []
  let unread = 0
  for (const [at, { text, start }] of words.entries()) {
    const before = words[at - 1]?.text ?? ''
    if (at < unread) continue
    if (text === 'execute' && BEFORE_EXECUTE.test(before) && words[at + 3]?.text !== 'sim_rewrite') {
      const [from, to] = [words[at + 1]?.start, words[endOf(words, at, /^(?:;|into|using|loop)$/) - 1]?.end]
      if (from !== undefined && to !== undefined && from < to)
        parts.push([[from, from, ' pg_catalog.sim_rewrite((select ']], [[to, to, ')::text) ']])
    }
    if (!SQL_VERB.test(text) || !BEFORE_STATEMENT.test(before)) continue
    const end = endOf(words, at, /^;$/)
    const sql = code.slice(start, words[end - 1]?.end)
    if (context.parser.parse(sql) === undefined) continue // such as `SELECT … INTO a, b`
    // A `SET` in a block is followed by the block's work, which `sqlEdits` can't see.
    const inner = sqlEdits(/^(?:re)?set$/.test(text) ? `${sql};select` : sql, context)
    parts.push(expressionEdits(words.slice(unread, at), context))
    parts.push(inner.map(([from, to, change]) => [start + from, start + to, change]))
    unread = end
  }
  return [...parts.flat(), ...expressionEdits(words.slice(unread), context)]
}

/** Returns the index of the first terminator outside parentheses. */
function endOf(words: readonly Word[], from: number, terminator: RegExp): number {
  let [at, depth] = [from, 0]
  for (let word = words[at]; word !== undefined && (depth > 0 || !terminator.test(word.text)); word = words[++at])
    depth += Number(word.text === '(') - Number(word.text === ')')
  return at
}

/** Outside an SQL statement, a keyword is an expression unless it names a column, or a variable that is declared or filled. */
function expressionEdits(words: readonly Word[], context: Context): Edit[] {
  noteUses(words, context)
  return words.flatMap((word, at) => {
    if (!CLOCK_KEYWORD.test(word.text)) return []
    let first = at
    while (words[first - 1]?.text === ',') first -= 2
    const isName =
      /^(?:\.|as|declare|;)$/.test(words[at - 1]?.text ?? '') || /^(?:into|strict)$/.test(words[first - 1]?.text ?? '')
    return isName || words[at + 1]?.text === ':=' ? [] : clockCall(word, words, at)
  })
}

/** A function with the keyword's name gives its column the same name as the keyword does. */
function clockCall({ text, start, end }: Word, words: readonly Word[], at: number): Edit[] {
  const hasPrecision = words[at + 1]?.text === '(' && /^\d/.test(words[at + 2]?.text ?? '')
  return CLOCK_KEYWORD.test(text) ? [[start, end, hasPrecision ? ` "${text}"` : ` "${text}"()`]] : []
}

/** Whether a setting is a timeout with a valid value. The server rejects any other value under the original name. */
function acceptTimeout(
  name: string,
  { kind, args: [argument] = [] }: LibpgQuery.VariableSetStmt,
  context: Context,
): boolean {
  if (!isTimeout(name)) return false
  if (argument === undefined || !('A_Const' in argument)) {
    if (kind === 'VAR_RESET' && !context.isForLater) context.found.timeouts.push([name, TIMEOUTS[name]])
    return true
  }
  const { sval, fval, ival } = argument.A_Const
  const value = String(sval?.sval ?? fval?.fval ?? ival?.ival ?? 0)
  if (parseTimeoutMs(value) === undefined) return false
  if (!context.isForLater) context.found.timeouts.push([name, value])
  return true
}

function noteUses(words: readonly Word[], { found, isForLater }: Context): void {
  const names = new Set(words.map(({ text }) => text))
  const unsupported = isForLater ? found.stored : found.unsupported
  if (names.has('pid') && (names.has('pg_stat_activity') || names.has('pg_locks')))
    unsupported.push('the column pid of pg_stat_activity or pg_locks')
  if (names.has('pg_blocking_pids')) unsupported.push('pg_blocking_pids')
  found.varying.push(...[...names].filter((name) => VARYING.test(name)))
}

/** Returns the code in a string, and where its characters are in `sql`. No edit inserts anything that needs an escape. */
function unquote(sql: string, { text, start, end }: Word, hasEscapes: boolean) {
  if (text.startsWith('$')) {
    const tagLength = text.indexOf('$', 1) + 1
    return { code: sql.slice(start + tagLength, end - tagLength), sourceAt: (at: number) => start + tagLength + at }
  }
  const from = start + text.indexOf("'") + 1
  const pattern = hasEscapes || text.startsWith('e') ? ESCAPED_CHARACTER : CHARACTER
  const characters = [...sql.slice(from, end - 1).matchAll(pattern)].filter(([source]) => !/^'[^']/.test(source))
  return {
    code: characters.map(([source]) => decodeCharacter(source)).join(''),
    sourceAt: (at: number) => from + (characters[at]?.index ?? end - 1 - from),
  }
}

function decodeCharacter(source: string): string {
  const [first = '', second = first] = source.split('')
  if (first !== '\\' || source.length === 1) return first
  const isOctal = /[0-7]/.test(second)
  if (!isOctal && source.length === 2) return ESCAPES[second] ?? second
  const code = isOctal ? Number.parseInt(source.slice(1), 8) : Number.parseInt(source.slice(2), 16)
  return code > 0 && code < 0x80 ? String.fromCharCode(code) : '_' // any other character is a letter to the scanner
}
