/** As a date or a time, a string such as `'now'` reads the server's real clock. Only the server knows a string's type. */
import { splitStatements } from '#sim/postgres/lexer'
import { RELATIVE_TIME } from '#sim/postgres/rewrite'
import type { PostgresServer } from '#sim/postgres/server.node'
import { frame, noticeFields } from '#sim/postgres/wire'

const WORDS = /now|today|tomorrow|yesterday/gi
const IN_TEXT = /\b(?:now(?!\(\)[^'])|today|tomorrow|yesterday)/i
const VALUE_BYTES_MAX = 64
/** The probe can't see a table that is temporary or not yet committed. */
const UNKNOWN_TABLE = '42P01'
/** An invalid time, or a locked table, which leaves the type unknown. */
const SUSPECT_CODES = ['22007', '55P03']
/** The parser evaluates neither a cast through `text` nor a default. */
const CAST_AFTER = /^::text\)?::(?:date|time)/i
const DEFAULT_BEFORE = /\b(?:date|time(?:stamp)?(?:tz)?|zone)(?:\(\d\))?\s+(?:not null\s+)?default\s+$/i
const CONTEXT_LENGTH = 80
const PREPARE_PROBE = `set lock_timeout = 1; select set_config('search_path', string_agg(quote_ident(nspname), ',' order by oid), false)
  from pg_namespace where nspname !~ '^pg_|^information_schema'`

/** Says what a client used, and what it should use. */
export function describeRelativeTime(text: string): string {
  return `the string '${text}' as a time, instead of now() or CURRENT_DATE`
}

/**
 * Describes the first such string in `sql` or its parameters. To find out its type, another connection parses the statement with
 * an invalid time in the string's place. Parsing executes nothing.
 */
export async function findRelativeTime(
  server: PostgresServer,
  database: string,
  sql: string,
  values: readonly (Uint8Array | undefined)[] = [],
  warn = (_text: string): void => {},
): Promise<string | undefined> {
  const parameters = values.map((value) => String.fromCharCode(...(value?.subarray(0, VALUE_BYTES_MAX) ?? [])))
  if (!IN_TEXT.test(sql) && !parameters.some((text) => RELATIVE_TIME.test(text))) return undefined
  for (const tokens of splitStatements(sql)) {
    for (const { kind, value, start, end } of tokens) {
      const text =
        kind === 'string' ? value : value.startsWith('$') ? parameters[Number(value.slice(1)) - 1] : undefined
      if (text === undefined || !RELATIVE_TIME.test(text)) continue
      const problem = describeRelativeTime(text)
      if (CAST_AFTER.test(sql.slice(end)) || DEFAULT_BEFORE.test(sql.slice(0, start).slice(-CONTEXT_LENGTH)))
        return problem
      const probe = `${sql.slice(tokens[0]?.start, start)}'${text.replace(WORDS, '?')}'${sql.slice(end, tokens.at(-1)?.end)}`
      const replies = await server.inDatabase(database, async (backend) => {
        await backend.query(PREPARE_PROBE)
        return backend.ask([frame('P', '', probe, new Uint8Array(2)), frame('S')])
      })
      const [code = ''] = replies.filter(({ type }) => type === 'E').map((reply) => noticeFields(reply).C)
      if (SUSPECT_CODES.includes(code)) return problem
      if (code === UNKNOWN_TABLE)
        warn(`the string '${text}' was used with a temporary or new table. If it is a time, it read the real clock`)
    }
  }
  return undefined
}
