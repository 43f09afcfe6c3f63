/**
 * Client sessions, which make a retried command take effect only once.
 *
 * A client opens a session and gives each command a sequence number, its
 * `serial`: 1, 2, 3 and so on. If no response arrives, the client resends the
 * command with the same serial, to any server. The result of the first
 * execution is cached until the client acknowledges it.
 *
 * Sessions are part of the replicated state, and only log entries change them.
 * Every replica therefore has the same cached results, even one that installed
 * a snapshot. (Ongaro, Consensus: Bridging Theory and Practice, 6.3.)
 */
import type { Answer, Refusal, Update } from '#key-value-service/operation'
import { keptAnswerOf } from '#key-value-service/store/session-answers'

/** The ID of a session. IDs are never reused. */
export type SessionId = number

/** How long a session lives after its last command: one hour. */
export const SESSION_MS = 60 * 60 * 1_000

/** The maximum number of open sessions. */
export const SESSIONS_MAX = 10_000

/** The maximum number of unacknowledged results per session. */
export const ANSWERS_MAX = 1_024

/** The server's state for one client. */
export interface Session {
  readonly id: SessionId
  /** The session has expired as soon as the store's time reaches this. */
  expiresAtMs: number
  /** The client has acknowledged the results of all serials below this one. */
  firstOpen: number
  /** The results of executed, unacknowledged commands, by serial. */
  readonly answers: Map<number, Answer>
}

/** A command in a session. */
export type SessionCommand = Extract<Update, { readonly kind: 'inSession' }>

/** All sessions of one replica. */
export class Sessions {
  /** Ordered from least to most recently used, which is also expiry order. */
  readonly #sessions = new Map<SessionId, Session>()
  #lastId: SessionId = 0

  /**
   * Opens a session and returns its ID, which is never reused. If
   * `SESSIONS_MAX` unexpired sessions exist, refuses with
   * `'too many sessions'`. IDs count from 1, in results of the kind `'number'`.
   *
   * @exercise 7.2a Open a session, unless the limit is reached.
   */
  open(nowMs: number): Answer {
    this.#removeExpired(nowMs)
    if (this.#sessions.size >= SESSIONS_MAX) return refused('too many sessions')
    this.#lastId += 1
    this.#use({ id: this.#lastId, expiresAtMs: 0, firstOpen: 1, answers: new Map() }, nowMs)
    return { kind: 'number', number: this.#lastId }
  }

  /**
   * Executes a command by calling `perform`. If the command was already
   * executed, returns the cached result instead. Refuses a command if its
   * session has ended (`'no session'`), if the client has acknowledged it
   * (`'acknowledged'`), or if the session cannot cache another result
   * (`'too many answers'`). A large result is returned only once:
   * `keptAnswerOf` gives the placeholder to cache for it.
   *
   * Every command in a live session, even a duplicate or a refused one, counts
   * as activity. A command without a cached result first acknowledges the
   * results below its `firstOpen`, even if it is then refused.
   *
   *     serial    1    2    1    3
   *     result    1    2    1    3    `increment n`, with a retry of serial 1
   *
   * @exercise 7.2c Execute a command once, however many duplicates arrive.
   */
  perform(nowMs: number, command: SessionCommand, perform: () => Answer): Answer {
    const { serial, firstOpen } = command
    this.#removeExpired(nowMs)
    const session = this.#sessions.get(command.session)
    if (session === undefined) return refused('no session')
    this.#use(session, nowMs)
    const known = session.answers.get(serial)
    if (known !== undefined) return known
    acknowledge(session, firstOpen)
    if (serial < session.firstOpen) return refused('acknowledged')
    if (session.answers.size >= ANSWERS_MAX) return refused('too many answers')
    const answer = perform()
    session.answers.set(serial, keptAnswerOf(answer))
    return answer
  }

  /** Closes a session. Returns 1 if it existed, and 0 otherwise. */
  close(id: SessionId): Answer {
    return { kind: 'number', number: this.#sessions.delete(id) ? 1 : 0 }
  }

  /**
   * Records client activity: the session now expires `SESSION_MS` from `nowMs`.
   *
   * @exercise 7.2b Keep the sessions ordered so that the expired ones can be
   * found without a full scan.
   */
  #use(session: Session, nowMs: number): void {
    session.expiresAtMs = nowMs + SESSION_MS
    this.#sessions.delete(session.id)
    this.#sessions.set(session.id, session)
  }

  /**
   * Removes expired sessions. This method must be fast: it runs for every
   * command, and up to 10,000 sessions may still be live.
   *
   * @exercise 7.2b Remove the expired sessions, and visit almost no others.
   */
  #removeExpired(nowMs: number): void {
    for (const [id, { expiresAtMs }] of this.#sessions) {
      if (expiresAtMs > nowMs) return
      this.#sessions.delete(id)
    }
  }

  /** Returns the session with this ID, if it exists. */
  find(id: SessionId): Session | undefined {
    return this.#sessions.get(id)
  }

  /** The ID of the most recently opened session. */
  get lastId(): SessionId {
    return this.#lastId
  }

  /** Returns a copy of all sessions, in expiry order. */
  capture(): readonly Session[] {
    return Array.from(this.#sessions.values(), (session) => ({ ...session, answers: new Map(session.answers) }))
  }

  /** Loads sessions that another replica captured. */
  restore(lastId: SessionId, sessions: readonly Session[]): void {
    this.#lastId = lastId
    for (const session of sessions) this.#sessions.set(session.id, session)
  }
}

/**
 * Drops the cached results of all serials below `firstOpen`, which the client
 * has received. An acknowledgement is never undone.
 *
 * @exercise 7.2d Drop acknowledged results. Commands can arrive in any order.
 */
function acknowledge(session: Session, firstOpen: number): void {
  if (firstOpen <= session.firstOpen) return
  session.firstOpen = firstOpen
  for (const serial of session.answers.keys()) if (serial < firstOpen) session.answers.delete(serial)
}

function refused(reason: Refusal): Answer {
  return { kind: 'refused', reason }
}
