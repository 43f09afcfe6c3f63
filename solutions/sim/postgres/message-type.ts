/** Names a PostgreSQL connection's messages for the fault planner, as `network/message-type` does for other protocols. */
import { splitStatements, syntaxOf, type Token } from '#sim/postgres/lexer'
import { Fields, type Frame, FrameReader, ProtocolViolation, readBind } from '#sim/postgres/wire'

/** The type of the messages that execute nothing, such as those of the handshake. The planner aims no fault at it. */
const SETUP = 'HELLO postgres'
const WRITES = ['insert', 'update', 'delete', 'merge']

/** One instance follows one connection, because a prepared statement is executed by its name alone. */
export class PostgresMessageTypes {
  readonly #reader = new FrameReader()
  /** The types of the prepared statements, by name. */
  readonly #prepared = new Map<string, string>()
  #lastWrite = ''

  /** Returns a type such as `UPDATE accounts`. It has to see each of the client's writes. */
  request(bytes: Uint8Array): string {
    const types = unlessMalformed(() => this.#reader.push(bytes).map((request) => this.#typeOf(request)))
    const type = types?.findLast((each) => each !== undefined) ?? SETUP
    if (type === 'BEGIN' || type === 'START') {
      this.#lastWrite = ''
      return 'BEGIN'
    }
    if (WRITES.some((verb) => type.startsWith(verb.toUpperCase()))) this.#lastWrite = type
    // The commit of a write matters more than those of a poller's many empty transactions.
    return type.startsWith('COMMIT') ? `COMMIT ${this.#lastWrite}` : type
  }

  /** Marks an error and an empty result as those of Redis are marked. */
  reply(bytes: Uint8Array, request: string): string {
    const replies = unlessMalformed(() => new FrameReader().push(bytes)) ?? []
    if (replies[0]?.type === 'A') return 'notification'
    if (replies.some(({ type }) => type === 'E')) return `${request}: -`
    const tag = replies.findLast(({ type }) => type === 'C')
    return `${request}: ${tag && unlessMalformed(() => new Fields(tag).text().endsWith(' 0')) ? '*0' : 'reply'}`
  }

  #typeOf(request: Frame): string | undefined {
    const fields = new Fields(request)
    if (request.type === 'Q') return queryType(fields.text())
    if (request.type === 'P') this.#prepared.set(fields.text(), queryType(fields.text()))
    return request.type === 'B' ? this.#prepared.get(readBind(request).statement) : undefined
  }
}

/** Of several statements, the last one before `COMMIT` counts. */
function queryType(sql: string): string {
  const statements = splitStatements(sql)
  return statementType(statements.findLast(([first]) => first?.value !== 'commit') ?? statements[0] ?? [])
}

/** Returns a statement's verb, and the table or function that it is about. */
export function statementType(tokens: readonly Token[]): string {
  const words = tokens.map(syntaxOf)
  const start = Math.max(
    0,
    words.findIndex((word, at) => WRITES.includes(word) && !['for', 'key'].includes(words[at - 1] ?? '')),
  )
  const verb = words[start] ?? ''
  const before = words.findIndex((word, at) => at >= start && ['update', 'into', 'from'].includes(word))
  let at = before >= 0 ? before + 1 : verb === 'select' ? 1 : -1
  while (words[at + 1] === '.') at += 2
  const { kind, value } = tokens[at] ?? {}
  return `${verb.toUpperCase()} ${kind === 'word' || kind === 'name' ? value : ''}`.trim()
}

function unlessMalformed<T>(read: () => T): T | undefined {
  try {
    return read()
  } catch (error) {
    if (error instanceof ProtocolViolation) return undefined
    throw error
  }
}
