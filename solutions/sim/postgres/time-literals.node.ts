/** As a date or a time, a string such as `'now'` reads the server's real clock. Only the server knows a string's type. */
import { splitStatements } from '#sim/postgres/lexer'
import type { PostgresServer } from '#sim/postgres/server.node'
import { frame, noticeFields } from '#sim/postgres/wire'

const RELATIVE_TIME = /^ *(?:now(?:\(\))?|today|tomorrow|yesterday)[ \d:]*$/i
const IN_QUOTES = /' *(?:now|today|tomorrow|yesterday)/i
const VALUE_BYTES_MAX = 32
/** An invalid time, or a locked table, which leaves the type unknown. */
const SUSPECT_CODES = ['22007', '55P03']
/** The parser evaluates neither a cast through `text` nor a default. */
const CAST_AFTER = /^::text\)?::(?:date|time)/i
const DEFAULT_BEFORE = /\b(?:date|time(?:stamp)?(?:tz)?|zone)(?:\(\d\))?\s+(?:not null\s+)?default\s+$/i
const CONTEXT_LENGTH = 80
const PREPARE_PROBE = `set lock_timeout = 1; select set_config('search_path', string_agg(quote_ident(nspname), ',' order by oid), false)
  from pg_namespace where nspname !~ '^pg_|^information_schema'`

/**
 * Describes the first such string in `sql` or its parameters. To find out its type, another connection parses the statement with
 * an invalid time in the string's place. Parsing executes nothing.
 */
export async function findRelativeTime(
  server: PostgresServer,
  database: string,
  sql: string,
  values: readonly (Uint8Array | undefined)[] = [],
): Promise<string | undefined> {
  const parameters = values.map((value) => String.fromCharCode(...(value?.subarray(0, VALUE_BYTES_MAX) ?? [])))
  if (!IN_QUOTES.test(sql) && !parameters.some((text) => RELATIVE_TIME.test(text))) return undefined
  for (const tokens of splitStatements(sql)) {
    for (const { kind, value, start, end } of tokens) {
      const text =
        kind === 'string' ? value : value.startsWith('$') ? parameters[Number(value.slice(1)) - 1] : undefined
      if (text === undefined || !RELATIVE_TIME.test(text)) continue
      const problem = `the string '${text}' as a time, instead of now() or CURRENT_DATE`
      if (CAST_AFTER.test(sql.slice(end)) || DEFAULT_BEFORE.test(sql.slice(0, start).slice(-CONTEXT_LENGTH)))
        return problem
      const probe = `${sql.slice(tokens[0]?.start, start)}'?'${sql.slice(end, tokens.at(-1)?.end)}`
      const replies = await server.inDatabase(database, async (backend) => {
        await backend.query(PREPARE_PROBE)
        return backend.ask([frame('P', '', probe, new Uint8Array(2)), frame('S')])
      })
      if (replies.some((reply) => reply.type === 'E' && SUSPECT_CODES.includes(noticeFields(reply).C ?? '')))
        return problem
    }
  }
  return undefined
}
