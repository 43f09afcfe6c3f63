/**
 * `FLUSHALL` and `FLUSHDB` list the keys page by page and delete them. Unlike in Redis, a flush is not atomic: one update that
 * deleted millions of keys would stall every replica, and send watchers all of those changes at once.
 */
import { type Client, type Handler, type Handlers, nameOf, reply, replyTo } from '#key-value-service/redis/handler'
import { checkOnly, whenAdmitted } from '#key-value-service/redis/read-modify-write'
import { type Outcome, type RequestHeaders, type Service, SHARDS } from '#key-value-service/service'
import { toBinaryString } from '#key-value-service/store/binary-string'
import { RESTORE_MARKER } from '#key-value-service/store/restore-epoch'
import { USERS_KEY } from '#key-value-service/store/users-key'
import { errorReply, OK, type Reply } from '#networking/resp/reply'

const NONE = new Uint8Array(0)

/** Whether the service itself stores this key: a copy of the users, or the marker of a restore. A flush keeps it. */
function isServiceKey(key: Uint8Array): boolean {
  const name = toBinaryString(key)
  return name === RESTORE_MARKER || USERS_KEY.test(name)
}

/**
 * The number of keys in one page. Even a page of the longest keys fits into the node's budget for requests in flight.
 */
const PAGE_KEYS = 500

/** `shardsOf` returns the shards that a client's flush covers, or `undefined` in a cluster without shards. */
export function flushCommands(shardsOf: (client: Client) => readonly number[] | undefined): Handlers {
  const flush: Handler = {
    arity: -1,
    isForbiddenInTransaction: true,
    respond([, mode, ...more], client) {
      const isValid = more.length === 0 && (mode === undefined || ['sync', 'async'].includes(nameOf(mode)))
      if (!isValid) return reply(errorReply('syntax error'))
      const shards = shardsOf(client)
      return { kind: 'wait', begin: (service, settle) => void new Flush(service, shards, settle).start() }
    },
  }
  return { flushall: flush, flushdb: flush }
}

class Flush {
  readonly #service: Service
  /**
   * The shards to flush. The list is fixed at the start, so every page covers the same shards even if their masters
   * change.
   */
  readonly #shards: readonly number[] | undefined
  readonly #settle: (reply: Reply) => void
  #mayHaveDeleted = false

  constructor(service: Service, shards: readonly number[] | undefined, settle: (reply: Reply) => void) {
    this.#service = service
    this.#shards = shards
    this.#settle = settle
  }

  /**
   * Checks the permissions first, so that a user who may write only some keys deletes no keys at all. The check uses
   * the empty key, because only a grant on all keys covers that key. A redirect to another node also counts as success:
   * requests are authorized before they are routed, so a redirected request has already been authorized.
   */
  start(): void {
    this.#service.update(checkOnly({ kind: 'delete', keys: [NONE] }, OK).update, (outcome) => {
      const isAllowed =
        outcome.kind === 'transaction' || (outcome.kind === 'not done' && outcome.elsewhere !== undefined)
      if (!isAllowed) this.#fail(outcome)
      else if (this.#shards?.length === 0) this.#settle(OK)
      else this.#list(undefined)
    })
  }

  #list(from: Uint8Array | undefined): void {
    const headers: RequestHeaders | undefined = this.#shards && { [SHARDS]: this.#shards.join(' ') }
    const onPage = (page: Outcome) => {
      if (page.kind !== 'keys') return this.#fail(page)
      const keys = page.keys.filter((key) => !isServiceKey(key))
      const next = () => (page.next === undefined ? this.#settle(OK) : this.#list(page.next))
      whenAdmitted(this.#service, () => this.#delete(keys, next))
    }
    this.#service.query({ kind: 'keys', prefix: NONE, from, limit: PAGE_KEYS }, onPage, headers)
  }

  /**
   * Deletes the keys with one update per key, because an update can't span hash slots. Several of these updates can
   * still share one log entry.
   */
  #delete(keys: readonly Uint8Array[], next: () => void): void {
    if (keys.length === 0) return next()
    let open = keys.length
    let failure: Outcome | undefined
    const onDeleted = (outcome: Outcome) => {
      this.#mayHaveDeleted ||= outcome.kind !== 'not done'
      if (outcome.kind !== 'number') failure ??= outcome
      open -= 1
      if (open > 0) return
      if (failure === undefined) next()
      else this.#fail(failure)
    }
    for (const key of keys) this.#service.update({ kind: 'delete', keys: [key] }, onDeleted)
  }

  #fail(outcome: Outcome): void {
    const reason = 'reason' in outcome ? outcome.reason : `unexpected result: ${outcome.kind}`
    if (this.#mayHaveDeleted)
      this.#settle(
        errorReply(`the flush stopped, and may have deleted only some keys; run it again: ${reason}`, 'UNCERTAIN'),
      )
    else if (outcome.kind === 'not done' && outcome.denied !== undefined) this.#settle(replyTo(outcome))
    else this.#settle(errorReply(reason, 'NOTDONE'))
  }
}
