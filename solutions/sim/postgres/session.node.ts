/** One client's connection: its backend, its place in the protocol, and its timeouts. `engine` decides when it runs. */

import type { Backend } from '#sim/postgres/backend.node'
import { Exchange } from '#sim/postgres/exchange'
import type { Parser } from '#sim/postgres/parser'
import { asSimpleReplies, PAUSE_MS, type Pausing, type Plan, planPauses } from '#sim/postgres/pauses'
import { type PostgresServer, SUPERUSER } from '#sim/postgres/server.node'
import { isTimeout, parseTimeoutMs, TIMEOUTS, type Timeout } from '#sim/postgres/timeouts'
import { Fields, type Frame, FrameReader, frame, noticeFields, readBind, readQuery, rowsOf } from '#sim/postgres/wire'

const UNKNOWN_ROLE = /^role .* does not exist$/
const OWN_NAME = 'quorum/sim'
const TO_SAVEPOINT = /\brollback\s+(?:\w+\s+)?to\b/i
const TAKES_LOCK = /pg_\w*advisory|\block\s/i
/** The line that one of the functions in `catalog` adds to an error's context. */
const OWN_CONTEXT = /^PL\/pgSQL function (?:sim_\w+|current_setting)\(.*\n?/gm

/** `SHOW` takes no snapshot, and a named statement leaves the client's unnamed one alone. */
const SHOW_TIMEOUTS = Object.keys(TIMEOUTS).flatMap((name) => [
  frame('P', OWN_NAME, `show sim.${name}`, new Uint8Array(2)),
  frame('B', OWN_NAME, OWN_NAME, new Uint8Array(6)),
  frame('E', OWN_NAME, 0),
  frame('C', `P${OWN_NAME}`),
  frame('C', `S${OWN_NAME}`),
])

/** Why a statement can't continue yet. */
export type Wait =
  | { readonly kind: 'lock'; readonly sinceMs: number; isChecked: boolean }
  | { readonly kind: 'sleep'; readonly untilMs: number }
  | { readonly kind: 'pause'; readonly untilMs: number; readonly rest: readonly Frame[] }

/** When something is due, and what. */
export type Deadline = readonly [atMs: number, what: Timeout | 'wake']

export class Session {
  /** The process ID that the client sees. */
  readonly id: number
  /** The client's host. */
  readonly host: string
  readonly reader: FrameReader = new FrameReader()
  readonly exchange: Exchange = new Exchange()
  /** The SQL of the prepared statements, by name. */
  readonly statements = new Map<string, string>()
  /** What is ready to be sent to the client. */
  readonly output: Uint8Array[] = []
  /** The replies to the current batch. How many of them arrive before it has to wait depends on real time. */
  #held: Frame[] = []
  backend: Backend | undefined
  wait: Wait | undefined
  /** Replaces the server's next error, which can say only that the statement was cancelled. */
  cancelReason: Frame | undefined
  isEnded = false
  isListening = false
  /** Whether the session has ever changed a timeout. From then on, a rollback or a reset may change it back. */
  setsTimeouts = false
  transactionMs = 0
  statementMs = 0
  idleSinceMs = 0
  /** `transactionMs` and `statementMs` as times of day, which a later jump of the clock doesn't change. */
  readonly timestamps = { transactionMs: 0, statementMs: 0 }
  /** What the current batch executes. */
  sql = ''
  /** The server's summary of the last completed statement, such as `INSERT 0 1`. */
  lastTag = ''
  /** The kind of the first object that the current batch has created. */
  created: string | undefined
  /** Whether it loads the SQL of `init`, which has no timeouts and whose sleeps take no time. */
  isScript = false
  /** Whether `standard_conforming_strings` is off. */
  hasEscapes = false
  #plan: Plan | undefined
  /** The part of the plan that has not been scheduled yet. */
  #rest: readonly Frame[] | undefined
  #isInPauseCall = false
  readonly #seed: number
  readonly #pausing: Pausing
  readonly #timeoutsMs = new Map<string, number>()

  /** `seed` is between 0 and 1. */
  constructor(id: number, host: string, seed: number, pausing: Pausing) {
    this.id = id
    this.host = host
    this.#seed = seed
    this.#pausing = pausing
  }

  /** Connects to `database`, whichever the client names. A user for whom there is no role becomes the superuser. */
  async start(server: PostgresServer, database: string, startup: readonly string[]): Promise<Backend> {
    const parameters = { ...parametersOf(startup), database }
    let backend = server.connect()
    let greeting = await backend.start(parameters)
    if (greeting.some((reply) => reply.type === 'E' && UNKNOWN_ROLE.test(noticeFields(reply).M ?? ''))) {
      backend = server.connect()
      greeting = await backend.start({ ...parameters, user: SUPERUSER })
    }
    this.backend = backend
    for (const reply of greeting) this.#noteSetting(reply)
    this.output.push(...greeting.map((reply) => (reply.type === 'K' ? frame('K', this.id, 0) : reply).bytes))
    const shows = Object.keys(TIMEOUTS).map((name) => `show sim.${name}`)
    await this.#readTimeouts([frame('Q', [`set seed = ${this.#seed}`, ...shows].join(';'))])
    return backend
  }

  #noteSetting(reply: Frame): void {
    const fields = new Fields(reply)
    if (reply.type === 'S' && fields.text() === 'standard_conforming_strings') this.hasEscapes = fields.text() === 'off'
  }

  async #readTimeouts(requests = [...SHOW_TIMEOUTS, frame('S')]): Promise<void> {
    const values = rowsOf((await this.backend?.ask(requests)) ?? []).flat()
    for (const [index, name] of Object.keys(TIMEOUTS).entries()) {
      if (!this.configure(name, values[index] ?? '0'))
        throw new RangeError(
          `${this.host} set ${name} to "${values[index]}", which is not a duration such as 500 or 2s`,
        )
    }
  }

  /** Returns whether the value is valid. */
  configure(name: string, value: string): boolean {
    const lengthMs = parseTimeoutMs(value)
    if (lengthMs !== undefined && !this.isScript) this.#timeoutsMs.set(name, lengthMs)
    return lengthMs !== undefined
  }

  /** Returns the part of a batch that is to be sent now. */
  beginBatch(parser: Parser, batch: readonly Frame[], nowMs: number, clockOffsetMs: number): readonly Frame[] {
    const { exchange } = this
    this.statementMs = nowMs
    this.timestamps.statementMs = nowMs + clockOffsetMs
    if (exchange.isIdle) this.#beginTransaction()
    this.sql = batch.flatMap((request) => this.#sqlOf(request) ?? []).join('\n;')
    this.#plan = planPauses(parser, batch, this.sql, exchange.isAutocommit, this.#pausing)
    this.created = undefined
    this.#rest = this.#plan.rest
    return this.#plan.first
  }

  #beginTransaction(): void {
    this.transactionMs = this.statementMs
    this.timestamps.transactionMs = this.timestamps.statementMs
  }

  #sqlOf(request: Frame): string | undefined {
    if (request.type === 'B') return this.statements.get(readBind(request).statement)
    return request.type === 'Q' ? readQuery(request).sql : undefined
  }

  /** Called when the backend has reached a pause between two statements. The client doesn't see that call's result. */
  onPauseCall(nowMs: number): void {
    this.#isInPauseCall = true
    this.wait = { kind: 'pause', untilMs: nowMs + PAUSE_MS, rest: [] }
  }

  /** Whether the backend is waiting inside a statement. In a pause before the commit, its statement is over. */
  get isCancellable(): boolean {
    return this.wait?.kind === 'pause' ? this.#isInPauseCall : this.wait !== undefined
  }

  /** Whether this session has repeated a query with which `earlier` is still creating an object, with no lock between them. */
  collidesWith(earlier: Session): boolean {
    const isCreating =
      earlier.created !== undefined && earlier.#plan?.isAtomicDdl === true && earlier.wait?.kind === 'pause'
    return (
      isCreating &&
      earlier !== this &&
      earlier.exchange.isIdle &&
      earlier.sql === this.sql &&
      !TAKES_LOCK.test(this.sql)
    )
  }

  /** Called when the backend has replied or has to wait. */
  async endTurn(nowMs: number): Promise<void> {
    this.idleSinceMs = nowMs
    this.cancelReason = undefined
    if (this.wait !== undefined || this.backend?.isClosed) return
    if (this.#rest !== undefined) {
      this.wait = { kind: 'pause', untilMs: nowMs + PAUSE_MS, rest: this.#rest }
      this.#rest = undefined
      return
    }
    if (this.#plan?.isConverted) this.#held = asSimpleReplies(this.#held)
    if (this.setsTimeouts && !this.isScript && this.exchange.isReady && this.exchange.status !== 'E')
      await this.#readTimeouts()
  }

  /** Moves the replies to the output, unless their batch is unfinished. */
  release(): void {
    if (this.wait === undefined) for (const { bytes } of this.#held.splice(0)) this.output.push(bytes)
  }

  /** Keeps a reply for the client, with the simulator's changes undone. */
  hold(reply: Frame): void {
    if (reply.type === 'E') this.#isInPauseCall = false
    if (reply.type === 'C' && this.#isInPauseCall) {
      this.#isInPauseCall = false
      return
    }
    if (reply.type === 'C') {
      const tag = new Fields(reply).text()
      if (tag === 'COMMIT' || (tag === 'ROLLBACK' && !TO_SAVEPOINT.test(this.sql))) this.#beginTransaction()
      this.isListening ||= tag === 'LISTEN'
      this.lastTag = tag
    }
    this.exchange.onReply(reply)
    if (reply.type === 'S') this.#noteSetting(reply)
    if (reply.type === 'T' && this.setsTimeouts) this.#held.push(withoutPrefix(reply))
    else this.#held.push(reply.type === 'E' ? (this.cancelReason ?? withoutOwnContext(reply)) : reply)
  }

  /** A timeout that is disabled is due at `Infinity`. */
  get deadlines(): readonly Deadline[] {
    const { wait, exchange } = this
    const after = (sinceMs: number, name: Timeout): Deadline => [
      sinceMs + (this.#timeoutsMs.get(name) ?? Infinity),
      name,
    ]
    if (wait?.kind === 'pause') return [[wait.untilMs, 'wake']]
    if (exchange.isIdle) return [after(this.idleSinceMs, 'idle_session_timeout')]
    const deadlines = [after(this.transactionMs, 'transaction_timeout')]
    if (exchange.isReady) deadlines.push(after(this.idleSinceMs, 'idle_in_transaction_session_timeout'))
    if (wait !== undefined) deadlines.push(after(this.statementMs, 'statement_timeout'))
    if (wait?.kind === 'sleep') deadlines.push([wait.untilMs, 'wake'])
    if (wait?.kind === 'lock') deadlines.push(after(wait.sinceMs, 'lock_timeout'))
    if (wait?.kind === 'lock' && !wait.isChecked) deadlines.push(after(wait.sinceMs, 'deadlock_timeout'))
    return deadlines
  }
}

function parametersOf(startup: readonly string[]): Readonly<Record<string, string>> {
  const rename = (name: string) => {
    const setting = name.toLowerCase().replaceAll('-', '_')
    return isTimeout(setting) ? `sim.${setting}` : name
  }
  const parameters = new Map<string, string>()
  for (let at = 0; at < startup.length; at += 2) {
    const [name = '', value = ''] = startup.slice(at, at + 2)
    parameters.set(rename(name), name === 'options' ? value.replace(/(?<=-c\s*|--)\w[\w-]*(?==)/g, rename) : value)
  }
  parameters.delete('host') // postgres.js passes it on from the URL that `init` receives
  return Object.fromEntries(parameters)
}

function withoutOwnContext(error: Frame): Frame {
  const { W: context = '' } = noticeFields(error)
  const rest = context.replace(OWN_CONTEXT, '').trimEnd()
  if (rest === context.trimEnd()) return error
  const fields = new Fields(error).texts().flatMap((field) => (!field.startsWith('W') ? field : rest ? `W${rest}` : []))
  return frame('E', ...fields, '')
}

/** `SHOW` names its column after the setting. */
function withoutPrefix(description: Frame): Frame {
  const fields = new Fields(description)
  if (fields.int16() !== 1) return description
  return frame('T', Uint8Array.of(0, 1), fields.text().replace(/^sim\.(?=\w+_timeout$)/, ''), fields.take())
}
