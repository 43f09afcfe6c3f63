/** Decodes a PostgreSQL connection into statements with their parameters, and their results. */
import { splitStatements, type Token, tokenize } from '#sim/postgres/lexer'
import { statementType } from '#sim/postgres/message-type'
import { Fields, type Frame, FrameReader, noticeFields, OPENING, OPENING_CODES, readBind } from '#sim/postgres/wire'
import { type Message, type Messages, oneLine, printable } from '#sim/report/message'

/** In a longer statement, the list of columns is left out, so that a report has room for the condition or the values. */
const WHOLE_LENGTH_MAX = 115
const COLUMNS = /^(select |insert into [^ (]+ ?\()[^()']{30,}?( from |\) values)/i
/** The type `oid`. A table that is created during a run has another OID in each run. */
const OID_TYPE = 26

/** The replies that complete each type of request. In the extended protocol, an error does too. */
const COMPLETED_BY: Readonly<Record<string, string>> = {
  Q: 'Z',
  S: 'Z',
  F: 'Z',
  P: '1E',
  B: '2E',
  C: '3E',
  D: 'TnE',
  E: 'CIsE',
}

type Located = Frame & { readonly start: number; readonly end: number }
type Values = readonly (Uint8Array | undefined)[]

interface Statement {
  readonly sql: string
  columns: readonly { readonly name: string; readonly type: number }[]
}

/** Each text starts with the number of its session, because a host has several, each with its own transaction. */
export function decodePostgres(requests: readonly Uint8Array[], responses: readonly Uint8Array[]): Messages {
  const decoder = new Decoder(framesOf(responses, true))
  for (const request of framesOf(requests, false)) decoder.add(request)
  decoder.finish()
  return decoder
}

/** A server replies to a request for TLS with a single byte, which is no message. */
function framesOf(writes: readonly Uint8Array[], isServer: boolean): readonly Located[] {
  const reader = new FrameReader()
  let end = isServer && writes[0]?.length === 1 ? 1 : 0
  return writes.slice(end).flatMap((bytes) =>
    reader.push(bytes).map((each) => {
      end += each.bytes.length
      return { ...each, start: end - each.bytes.length, end }
    }),
  )
}

class Decoder implements Messages {
  readonly requests: Message[] = []
  readonly responses: Message[] = []
  readonly #replies: readonly Located[]
  readonly #prefix: string
  readonly #statements = new Map<string, Statement>()
  readonly #portals = new Map<string, { readonly statement: Statement; readonly values: Values }>()
  #read = 0
  /** After an error, the server skips to the next Sync. */
  #isSkipping = false
  /** A statement that failed to parse or got no reply, until the client tries to execute it. */
  #rejected: Message | undefined

  constructor(replies: readonly Located[]) {
    const key = replies.find(({ type }) => type === 'K')
    this.#replies = replies
    this.#prefix = key === undefined ? '' : `#${new Fields(key).int32()} `
  }

  add(request: Located): void {
    const [{ type, start, end }, fields] = [request, new Fields(request)]
    if (type === OPENING) {
      const code = fields.int32()
      if (code === OPENING_CODES.cancel) this.requests.push({ start, end, text: `cancel #${fields.int32()}` })
      if (code === OPENING_CODES.startup) this.#readUntil('Z')
    }
    const completedBy = COMPLETED_BY[type]
    if (completedBy === undefined) return
    if (type === 'S') {
      if (this.#rejected !== undefined) this.requests.push(this.#rejected)
      this.#rejected = undefined
      this.#isSkipping = false
    }
    const { statement, values = [] } = this.#subjectOf(request) ?? {}
    const isUnanswered = !this.#isSkipping && this.#read === this.#replies.length
    const last = this.#isSkipping ? undefined : this.#readUntil(completedBy, statement)
    this.#isSkipping ||= last === 'E'
    if (statement === undefined || !('QE'.includes(type) || last === 'E' || (type === 'P' && isUnanswered))) return
    const message = { start, end, text: this.#prefix + formatStatement(statement.sql, values), isUnanswered }
    if ('QE'.includes(type)) this.requests.push(message)
    this.#rejected = 'QE'.includes(type) ? undefined : message
  }

  /** Adds what the server sent after the last reply. */
  finish(): void {
    if (this.#rejected !== undefined) this.requests.push(this.#rejected)
    this.#readUntil('')
  }

  #subjectOf(request: Frame): { readonly statement: Statement | undefined; readonly values?: Values } | undefined {
    const [{ type }, fields] = [request, new Fields(request)]
    if (!'QPBDE'.includes(type)) return undefined
    const text = fields.text()
    if (type === 'Q') return { statement: { sql: text, columns: [] } }
    if (type === 'P') return { statement: this.#statements.set(text, { sql: fields.text(), columns: [] }).get(text) }
    if (type === 'D')
      return text[0] === 'P' ? this.#portals.get(text.slice(1)) : { statement: this.#statements.get(text.slice(1)) }
    if (type === 'B') {
      const { statement: name, values } = readBind(request)
      this.#portals.set(text, {
        statement: this.#statements.get(name) ?? { sql: `EXECUTE ${name}`, columns: [] },
        values,
      })
    }
    return this.#portals.get(text)
  }

  /** Returns the type of the reply that it stopped at. */
  #readUntil(types: string, statement?: Statement): string | undefined {
    const rows: string[] = []
    let parts: ArrayIterator<readonly Token[]> | undefined
    for (let reply = this.#replies[this.#read]; reply !== undefined; reply = this.#replies[this.#read]) {
      const { type, start, end } = reply
      this.#read += 1
      if (type === 'T' && statement !== undefined) statement.columns = columnsOf(reply)
      if (type === 'D') rows.push(formatRow(new Fields(reply).values(), statement))
      if (type === 'd') rows.push(printable(new Fields(reply).take()))
      if ('CsEA'.includes(type)) {
        parts ??= splitStatements(statement?.sql ?? '').values()
        const part = type === 'A' ? undefined : parts.next().value
        const answers = part && oneLine(statementType(part))
        const shape = part?.map(({ kind, value }) => (kind === 'word' || kind === 'name' ? value : '')).join('')
        const text = oneLine(this.#prefix + formatReply(reply, rows.splice(0)))
        this.responses.push({ start, end, text, answers, shape })
      }
      if (types.includes(type)) return type
    }
    return undefined
  }
}

function columnsOf(description: Frame): Statement['columns'] {
  const fields = new Fields(description)
  return Array.from({ length: fields.int16() }, () => {
    const [name, , type] = [fields.text(), fields.take(6), fields.int32(), fields.take(8)]
    return { name, type }
  })
}

/** Puts the parameters in their places, and the statement on one line without its comments. */
function formatStatement(sql: string, values: Values): string {
  const parts = tokenize(sql).map(({ start, end }, index, tokens) => {
    const source = sql.slice(start, end)
    const number = /^\$\d+$/.test(source) ? Number(source.slice(1)) : Infinity
    return (
      (start > (tokens[index - 1]?.end ?? start) ? ' ' : '') +
      (number <= values.length ? formatValue(values[number - 1]) : source)
    )
  })
  const text = oneLine(parts.join(''))
  return text.length > WHOLE_LENGTH_MAX ? text.replace(COLUMNS, '$1…$2') : text
}

function formatValue(value: Uint8Array | undefined): string {
  const text = value && printable(value)
  return text === undefined ? 'NULL' : /^-?\d+(?:\.\d+)?$/.test(text) ? text : `'${text.replaceAll("'", "''")}'`
}

function formatRow(values: Values, statement: Statement | undefined): string {
  const cells = values.map((value, index) => {
    const column = statement?.columns[index]
    return `${column ? `${column.name}: ` : ''}${column?.type === OID_TYPE ? '<oid>' : formatValue(value)}`
  })
  return `{${cells.join(', ')}}`
}

function formatReply(reply: Frame, rows: readonly string[]): string {
  const fields = new Fields(reply)
  if (reply.type === 'A') return `notification from #${fields.int32()} on ${fields.text()}: '${fields.text()}'`
  if (reply.type === 'E') {
    const { S: severity, C: code, M: message } = noticeFields(reply)
    return `${severity} ${code}: ${message}`
  }
  const tag = reply.type === 'C' ? fields.text() : `FETCH ${rows.length}`
  const count = / (\d+)$/.exec(tag)?.[1]
  return [count === undefined ? tag : `${count} ${count === '1' ? 'row' : 'rows'}`, ...rows].join(' ')
}
