/**
 * Runs a database's real backends in lock step: one at a time, in a fixed order, until each has answered or has to wait.
 *
 * One `COMMIT` can wake several backends, which would then race. So a backend that waits for a lock is stopped with `SIGSTOP`,
 * and continues only when it is its turn.
 */

import { setImmediate } from 'node:timers/promises'
import { AwakeStopwatch } from '#sim/awake-time.node'
import type { Backend } from '#sim/postgres/backend.node'
import { REQUEST_CODE } from '#sim/postgres/catalog'
import { awaitRollback, findDeadlock, type LockWait, lockWaits } from '#sim/postgres/locks.node'
import type { Parser } from '#sim/postgres/parser'
import { type Rewritten, rewrite } from '#sim/postgres/rewrite'
import type { PostgresServer } from '#sim/postgres/server.node'
import type { Deadline, Session } from '#sim/postgres/session.node'
import {
  errorFrame,
  Fields,
  type Frame,
  frame,
  noticeFields,
  OPENING,
  OPENING_CODES,
  ProtocolViolation,
  readQuery,
} from '#sim/postgres/wire'

/** In real time. */
const STATEMENT_MS_MAX = 20_000
const POLL_MS_MAX = 20
/** The first interval if no other transaction is open, so that only a session's advisory lock could block a statement. */
const UNCONTENDED_POLL_MS = 5
/** The resolution of a timestamp. No two turns have the same time. */
const TICK_MS = 0.001

const ERRORS = {
  statement_timeout: errorFrame('ERROR', '57014', 'canceling statement due to statement timeout'),
  lock_timeout: errorFrame('ERROR', '55P03', 'canceling statement due to lock timeout'),
  deadlock_timeout: errorFrame('ERROR', '40P01', 'deadlock detected'),
  idle_in_transaction_session_timeout: errorFrame(
    'FATAL',
    '25P03',
    'terminating connection due to idle-in-transaction timeout',
  ),
  idle_session_timeout: errorFrame('FATAL', '57P05', 'terminating connection due to idle-session timeout'),
  transaction_timeout: errorFrame('FATAL', '25P04', 'terminating connection due to transaction timeout'),
  terminated: errorFrame('FATAL', '57P01', 'terminating connection due to administrator command'),
} as const

/** What the engine tells the run. */
export interface Observer {
  note(text: string): void
  /** A client used something that differs from run to run. */
  suspect(what: string): void
  /** Reports SQL that is not fully simulated, for the summary of a pass. */
  warn(text: string): void
}

export class Engine {
  readonly #server: PostgresServer
  readonly #database: string
  readonly #observer: Observer
  readonly #sessions = new Set<Session>()
  /** The sessions' IDs, by the real process IDs. */
  readonly #ids = new Map<number, number>()
  /** The calls of `pg_cancel_backend` and `pg_terminate_backend` that have yet to take effect. */
  readonly #signals: (readonly [verb: string, id: number])[] = []
  /** Whether a backend has run or ended since the server was last asked which locks it has granted. */
  #mayHaveGranted = false
  #nowMs = 0
  #clockOffsetMs = 0
  #onProgress = (): void => {}

  constructor(server: PostgresServer, database: string, observer: Observer) {
    this.#server = server
    this.#database = database
    this.#observer = observer
  }

  /** When the next turn begins, unless `settle` is given a later time. */
  get nextTurnMs(): number {
    return this.#nowMs + TICK_MS
  }

  /** When `settle` has to be called next, if no input arrives. */
  get deadlineMs(): number {
    return this.#nextDeadline()?.deadline[0] ?? Infinity
  }

  /** Accepts a client's bytes. */
  async receive(session: Session, bytes: Uint8Array): Promise<void> {
    if (session.isEnded) return
    this.#sessions.add(session)
    await this.#guard(session, async () => {
      for (const request of session.reader.push(bytes)) session.exchange.add(request)
    })
  }

  /** Like the server, the engine notices that a client is gone only after the statements that it has received. */
  disconnect(session: Session): void {
    if (session.isEnded) return
    this.#sessions.add(session)
    session.exchange.add(frame('X'))
  }

  /** Does all that can be done at `nowMs`. The time of day is `clockOffsetMs` later. */
  async settle(nowMs: number, clockOffsetMs: number): Promise<void> {
    this.#nowMs = Math.max(this.#nowMs, nowMs)
    this.#clockOffsetMs = clockOffsetMs
    while (await this.#takeTurn());
  }

  /** Ends all sessions. Those that wait end first, so that none gets its lock and commits. */
  async shutDown(): Promise<void> {
    for (const session of this.#waiting()) await this.#end(session, ERRORS.terminated)
    await Promise.all([...this.#sessions].map((session) => this.#end(session, ERRORS.terminated)))
  }

  /** Returns false if there was nothing to do. */
  async #takeTurn(): Promise<boolean> {
    const action = this.#nextSignal() ?? (await this.#nextGranted()) ?? this.#nextExpiry() ?? this.#nextBatch()
    await action?.()
    this.#mayHaveGranted ||= action !== undefined
    return action !== undefined
  }

  #nextSignal() {
    const [verb, id] = this.#signals.shift() ?? []
    if (verb === undefined) return undefined
    const target = [...this.#sessions].find((session) => session.id === id)
    return () => target && (verb === 'cancel' ? this.#cancel(target) : this.#end(target, ERRORS.terminated))
  }

  async #nextGranted() {
    if (!this.#mayHaveGranted) return undefined
    this.#mayHaveGranted = false
    const blocked = this.#waiting().filter(({ wait }) => wait?.kind === 'lock')
    if (blocked.length === 0) return undefined
    const waits = await lockWaits(this.#server.admin)
    const granted = blocked.find(({ backend }) => !waits.has(backend?.pid ?? 0))
    return granted && (() => this.#run(granted, (backend) => backend.signal('SIGCONT')))
  }

  #nextExpiry() {
    const next = this.#nextDeadline()
    return next && next.deadline[0] <= this.#nowMs + TICK_MS
      ? () => this.#expire(next.session, next.deadline)
      : undefined
  }

  #nextBatch() {
    for (const session of this.#sessions) {
      const batch = session.wait === undefined ? session.exchange.takeBatch() : undefined
      if (batch !== undefined) return () => this.#guard(session, () => this.#execute(session, batch))
    }
    return undefined
  }

  #nextDeadline(): { session: Session; deadline: Deadline } | undefined {
    let next: { session: Session; deadline: Deadline } | undefined
    for (const session of this.#sessions)
      for (const deadline of session.deadlines)
        if (deadline[0] < (next?.deadline[0] ?? Infinity)) next = { session, deadline }
    return next
  }

  /** The sessions that wait, in the order of their statements. */
  #waiting(): readonly Session[] {
    return [...this.#sessions].filter(({ wait }) => wait).sort((left, right) => left.statementMs - right.statementMs)
  }

  async #guard(session: Session, work: () => Promise<void>): Promise<void> {
    try {
      await work()
    } catch (error) {
      if (!(error instanceof ProtocolViolation)) throw error
      await this.#end(session, errorFrame('FATAL', '08P01', error.message))
    }
  }

  async #execute(session: Session, batch: readonly Frame[]): Promise<void> {
    const last = batch.at(-1)
    if (last === undefined || last.type === 'X') return this.#end(session)
    await this.#server.retired
    if ((last.type === OPENING) !== (session.backend === undefined))
      throw new ProtocolViolation('invalid startup packet')
    if (last.type === OPENING) return this.#open(session, new Fields(last))
    const requests = batch.map((request) => this.#adapt(session, request))
    const first = session.beginBatch(this.#parserOf(session), requests, this.nextTurnMs, this.#clockOffsetMs)
    await this.#send(session, first)
    for (const warning of this.#server.routines.get(this.#database)?.observe(session.sql) ?? [])
      this.#observer.warn(warning)
    for (const other of this.#sessions) {
      if (session.collidesWith(other))
        this.#observer.warn(
          `two connections created the same ${other.created} at once. On a real server, one can fail unless both take a lock first. Set harsh: true to test that`,
        )
    }
  }

  #send(session: Session, batch: readonly Frame[]): Promise<void> {
    if (batch.length === 0) return this.#run(session, () => {})
    session.exchange.onSent(batch)
    return this.#run(session, (backend) => backend.send(batch))
  }

  async #open(session: Session, fields: Fields): Promise<void> {
    const code = fields.int32()
    // Simulated TLS doesn't encrypt, so the server can agree to it.
    if (code === OPENING_CODES.tls || code === OPENING_CODES.gss)
      return void session.output.push(Buffer.from(code === OPENING_CODES.tls ? 'S' : 'N'))
    if (code === OPENING_CODES.cancel) {
      this.#signals.push(['cancel', fields.int32()])
      return this.#end(session)
    }
    if (code !== OPENING_CODES.startup) throw new ProtocolViolation('unsupported frontend protocol')
    const startup = fields.texts()
    if (startup.some((text, index) => index % 2 === 0 && text === 'replication'))
      throw unsupported(session.host, 'a replication connection')
    const backend = await session.start(this.#server, this.#database, startup)
    this.#ids.set(backend.pid, session.id)
    session.idleSinceMs = this.#nowMs
    backend.onFrame = (reply) => this.#onReply(session, reply)
    if (backend.isClosed) await this.#end(session)
  }

  #parserOf({ hasEscapes }: Session): Parser {
    return hasEscapes ? this.#server.parser.withEscapes : this.#server.parser
  }

  #adapt(session: Session, request: Frame): Frame {
    if (request.type !== 'Q' && request.type !== 'P') return request
    const { name, sql, withSql } = readQuery(request)
    const found = this.#rewrite(session, sql)
    if (found.unsupported[0] !== undefined) throw unsupported(session.host, found.unsupported[0])
    if (name !== undefined) session.statements.set(name, sql)
    return found.sql === sql ? request : withSql(found.sql)
  }

  #rewrite(session: Session, sql: string): Rewritten {
    const found = rewrite(this.#parserOf(session), sql)
    for (const what of found.varying) this.#observer.suspect(what)
    for (const [setting, value] of found.timeouts) session.configure(setting, value)
    this.#server.hasHiddenListen ||= found.hasHiddenListen
    session.setsTimeouts ||= found.sql !== sql && /sim\.\w+_timeout/.test(found.sql)
    return found
  }

  #rewriteDynamic(session: Session, md5: string, sql: string): void {
    const found = this.#rewrite(session, `${sql}\n;select`) // more work follows a `SET`
    for (const what of found.unsupported) this.#observer.warn(`dynamic SQL used ${what}, which is not simulated`)
    this.#server.hasHiddenListen ||= /\blisten\b/i.test(sql)
    this.#server.setRewritten(md5, found.sql.slice(0, found.sql.lastIndexOf('\n')))
  }

  #onReply(session: Session, reply: Frame): void {
    const notice = reply.type === 'N' ? noticeFields(reply) : undefined
    if (notice?.C === REQUEST_CODE) this.#onRequest(session, notice.M ?? '')
    else if (reply.type !== 'A') session.hold(reply)
    else {
      const fields = new Fields(reply)
      session.hold(frame('A', this.#ids.get(fields.int32()) ?? 0, fields.take()))
    }
    if (session.exchange.isAnswered || session.wait !== undefined) this.#onProgress()
  }

  /** Handles a notice from one of the functions in `catalog`. */
  #onRequest(session: Session, text: string): void {
    const [verb = '', argument = '', ...value] = text.split(' ')
    const sleepMs = session.isScript ? 0 : Math.max(1, 1_000 * Number(argument))
    if (verb === 'sleep') session.wait = { kind: 'sleep', untilMs: this.#nowMs + sleepMs }
    else if (verb === 'create') session.created ??= argument
    else if (verb === 'pause') session.onPauseCall(this.#nowMs)
    else if (verb === 'rewrite') this.#rewriteDynamic(session, argument, Buffer.from(value.join(''), 'hex').toString())
    else if (verb !== 'set') this.#signals.push([verb, Number(argument)])
    else {
      session.setsTimeouts = true
      session.configure(argument, value.join(' '))
    }
  }

  /** Gives a backend its turn. A cancelled one still seems to wait until it has handled the signal, so it can't be asked. */
  async #run(session: Session, start: (backend: Backend) => void, isCancelled = false): Promise<void> {
    const { backend, exchange } = session
    if (backend === undefined) return
    await this.#server.retired
    this.#nowMs += TICK_MS
    session.wait = undefined
    if (isCancelled) backend.signal('SIGINT') // before the turn, which would end a sleep
    const others = [...this.#sessions].filter((each) => each !== session && each.backend !== undefined)
    const turn = {
      ...session.timestamps,
      clockMs: this.#nowMs + this.#clockOffsetMs,
      session: session.id,
      pid: backend.pid,
    }
    this.#server.setTurn(
      turn,
      others.map(({ id }) => id),
    )
    start(backend)
    const pollMs = others.every((each) => each.exchange.isIdle) ? UNCONTENDED_POLL_MS : 1
    const isRunning = () => !exchange.isAnswered && session.wait === undefined && !backend.isClosed
    for (const computed = new AwakeStopwatch(); isRunning();) {
      const elapsedMs = computed.elapsedMs()
      if (elapsedMs > STATEMENT_MS_MAX && !session.isScript)
        throw new Error(`a statement of ${session.host} was still computing after ${STATEMENT_MS_MAX} ms of real time`)
      await this.#progress(Math.min(POLL_MS_MAX, pollMs + elapsedMs / 2))
      const wait = isRunning() && !isCancelled && (await lockWaits(this.#server.admin)).get(backend.pid)
      if (wait) await this.#block(session, wait)
    }
    if (exchange.hasFailed) await awaitRollback(this.#server.admin, backend.pid)
    await this.#finishTurn(session)
  }

  #progress(timeoutMs: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, timeoutMs)
      this.#onProgress = () => resolve(clearTimeout(timer))
    })
  }

  async #block(session: Session, { lock, blockers }: LockWait): Promise<void> {
    session.backend?.signal('SIGSTOP')
    await setImmediate() // reads the notices that it sent before it had to wait
    session.wait = { kind: 'lock', sinceMs: this.#nowMs, isChecked: false }
    const others = [...this.#sessions].filter(({ backend }) => blockers.includes(backend?.pid ?? 0))
    const nameOf = ({ host, id }: Session) => `${host} #${id}`
    this.#observer.note(`${nameOf(session)} waits for ${lock} of ${others.map(nameOf).join(' and ')}`)
  }

  async #finishTurn(session: Session): Promise<void> {
    await session.endTurn(this.#nowMs)
    for (const each of this.#sessions) {
      // A notification reaches an idle backend in real time. It has arrived by the time the backend replies to a Sync.
      if (each.exchange.isIdle && (each.isListening || this.#server.hasHiddenListen))
        await each.backend?.ask([frame('S')])
      each.release()
    }
    if (session.backend?.isClosed) await this.#end(session)
  }

  async #expire(session: Session, [, what]: Deadline): Promise<void> {
    if (session.wait?.kind === 'pause') return this.#send(session, session.wait.rest)
    if (what === 'wake') return this.#run(session, () => {})
    if (what === 'statement_timeout' || what === 'lock_timeout') return this.#cancel(session, ERRORS[what])
    if (what !== 'deadlock_timeout') return this.#end(session, ERRORS[what])
    if (session.wait?.kind === 'lock') session.wait.isChecked = true
    const deadlock = await findDeadlock(this.#server.admin, session.backend?.pid ?? 0)
    if (deadlock === 'hard') await this.#cancel(session, ERRORS[what])
    if (deadlock === 'soft')
      throw unsupported(session.host, 'a lock whose queue has to be reordered to avoid a deadlock')
  }

  async #cancel(session: Session, reason?: Frame): Promise<void> {
    if (!session.isCancellable) return
    session.cancelReason = reason
    await this.#run(session, (backend) => backend.signal('SIGCONT'), true)
  }

  async #end(session: Session, reason?: Frame): Promise<void> {
    // A real failure of the server must not pass for a simulated one.
    if (session.backend?.isClosed && reason === undefined) await this.#server.admin.query('')
    this.#sessions.delete(session)
    session.isEnded = true
    this.#mayHaveGranted = true
    if (reason !== undefined) session.output.push(reason.bytes)
    if (session.backend !== undefined) this.#server.retire(session.backend)
    // The order in which backends exit could decide which waiting one gets a lock.
    if (session.wait !== undefined || this.#waiting().length > 0) await this.#server.retired
  }
}

/** Returns the error for something that the simulator would get wrong. */
function unsupported(host: string, what: string): Error {
  return new Error(`${host} used ${what}. sim.postgres cannot simulate that, so avoid it in the test.`)
}
