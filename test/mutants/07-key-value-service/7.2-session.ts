/** Planted mistakes in client sessions, and the check that catches each. */
import type { Mutant } from '../../../chapters/commands/exercise-runner/mutant.ts'

const file = 'solutions/07-key-value-service/store/session.ts'

export const mutants: readonly Mutant[] = [
  {
    name: 'ignores stored responses, so a retried command takes effect again',
    file,
    find: '    if (known !== undefined) return known\n',
    replace: '',
    caughtBy: 'takes effect once, and returns the original response',
  },
  {
    name: 'leaves the stored responses out of snapshots',
    file,
    find: 'answers: new Map(session.answers)',
    replace: 'answers: new Map()',
    caughtBy: 'is deduplicated by a replica that was restored from a snapshot',
    sources: ['databendlabs/openraft#2096'],
  },
  {
    name: 'stores only the latest response, although clients have several commands in flight',
    file,
    find: '    const answer = perform()\n',
    replace: '    const answer = perform()\n    session.answers.clear()\n',
    caughtBy: 'returns its own response, not that of the latest command',
  },
  {
    name: 'treats every command below the highest sequence number as a duplicate',
    file,
    find: 'if (serial < session.firstOpen) return',
    replace: 'if (serial < Math.max(session.firstOpen, ...session.answers.keys())) return',
    caughtBy: 'all take effect, in whatever order they arrive',
  },
  {
    name: 'recreates an expired session, without its stored responses',
    file,
    find: "    if (session === undefined) return refused('no session')\n",
    replace: `    if (session === undefined) {
      this.#use({ id: command.session, expiresAtMs: 0, firstOpen: 1, answers: new Map() }, nowMs)
      return this.perform(nowMs, command, perform)
    }
`,
    caughtBy: 'that has expired rejects commands, and is not recreated by them',
  },
  {
    name: 'reuses the ID of a session that has ended',
    file,
    find: '    this.#lastId += 1\n',
    replace: '    this.#lastId = this.#sessions.size + 1\n',
    caughtBy: 'has an ID that is never reused',
  },
  {
    name: 'rejects a duplicate because the session is full, although its response is stored',
    file,
    find: '    const known = session.answers.get(serial)\n',
    replace: `    if (session.answers.size >= ANSWERS_MAX) return refused('too many answers')
    const known = session.answers.get(serial)
`,
    caughtBy: 'makes room in a session that stores the maximum number of responses',
  },
  {
    name: 'executes a late duplicate of an acknowledged command',
    file,
    find: "    if (serial < session.firstOpen) return refused('acknowledged')\n",
    replace: '',
    caughtBy: 'discards the response, and a late duplicate of the command is rejected',
  },
  {
    name: 'expires a session an hour after it was opened, although it is in use',
    file,
    find: '    session.expiresAtMs = nowMs + SESSION_MS\n',
    replace: '    session.expiresAtMs ||= nowMs + SESSION_MS\n',
    caughtBy: 'lives for an hour after its last command',
  },
  {
    name: 'returns the placeholder for a large response even to the original command',
    file,
    find: '    const answer = perform()\n',
    replace: '    const answer = keptAnswerOf(perform())\n',
    caughtBy: 'returns a placeholder if the original response was too large to store',
  },
  {
    name: 'renews a session for new commands, but not for duplicates',
    file,
    find: `    this.#use(session, nowMs)
    const known = session.answers.get(serial)
    if (known !== undefined) return known
`,
    replace: `    const known = session.answers.get(serial)
    if (known !== undefined) return known
    this.#use(session, nowMs)
`,
    caughtBy: 'lives for an hour after a duplicate command',
  },
  {
    name: 'assumes that responses are stored in order when it discards them',
    file,
    find: 'if (serial < firstOpen) session.answers.delete(serial)',
    replace: '{ if (serial >= firstOpen) break; session.answers.delete(serial) }',
    caughtBy: 'discards exactly the lower responses',
  },
  {
    name: 'counts IDs in a field that snapshots lack, so a restored replica reuses them',
    file,
    find: `  open(nowMs: number): Answer {
    this.#removeExpired(nowMs)
    if (this.#sessions.size >= SESSIONS_MAX) return refused('too many sessions')
    this.#lastId += 1
`,
    replace: `  #opened = 0

  open(nowMs: number): Answer {
    this.#removeExpired(nowMs)
    if (this.#sessions.size >= SESSIONS_MAX) return refused('too many sessions')
    this.#lastId = ++this.#opened
`,
    caughtBy: 'gets a new ID from a replica that was restored from a snapshot',
  },
  {
    name: 'tracks expiry in a field that snapshots lack, so a restored session never expires',
    file,
    find: `  #removeExpired(nowMs: number): void {
    for (const [id, { expiresAtMs }] of this.#sessions) {
      if (expiresAtMs > nowMs) return
`,
    replace: `  #nextExpiryMs = Infinity

  #removeExpired(nowMs: number): void {
    this.#nextExpiryMs = Math.min(this.#nextExpiryMs, nowMs + SESSION_MS)
    if (nowMs < this.#nextExpiryMs) return
    for (const [id, { expiresAtMs }] of this.#sessions) {
      this.#nextExpiryMs = expiresAtMs
      if (expiresAtMs > nowMs) return
`,
    caughtBy: 'expires on a replica that was restored from a snapshot',
  },
]
