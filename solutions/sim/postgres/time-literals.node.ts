/** As a date or a time, a string such as `'now'` reads the server's real clock. Only the server knows a string's type. */
import { splitStatements } from '#sim/postgres/lexer'
import type { PostgresServer } from '#sim/postgres/server.node'
import { frame, noticeFields } from '#sim/postgres/wire'

const RELATIVE_TIME = /^ *(?:now(?:\(\))?|today|tomorrow|yesterday)[ \d:]*$/i
const IN_QUOTES = /' *(?:now|today|tomorrow|yesterday)/i
const VALUE_BYTES_MAX = 32
const INVALID_DATETIME = '22007'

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
      const probe = `${sql.slice(tokens[0]?.start, start)}'?'${sql.slice(end, tokens.at(-1)?.end)}`
      const replies = await server.inDatabase(database, async (backend) => {
        await backend.query('set lock_timeout = 1')
        return backend.ask([frame('P', '', probe, new Uint8Array(2)), frame('S')])
      })
      if (replies.some((reply) => reply.type === 'E' && noticeFields(reply).C === INVALID_DATETIME))
        return `the string '${text}' as a time, instead of now() or CURRENT_DATE`
    }
  }
  return undefined
}
