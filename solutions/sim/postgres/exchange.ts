/** Follows the protocol on one connection, to know when the server has said all that it will say without further input. */
import { type Frame, noticeFields } from '#sim/postgres/wire'

/** Parse, Bind, Close, Describe and Execute each end in one of `ANSWERS`, unless they fail. */
const STEPS = 'PBCDE'
const ANSWERS = '123TnCIs'
/** CopyData, CopyDone and CopyFail. */
const COPY_INPUT = 'dcf'

export class Exchange {
  /** From the last ReadyForQuery: idle, in a transaction, or in a failed one. */
  status = 'I'
  /** Whether the server has been sent nothing since that message. */
  isReady = true
  readonly #inbox: Frame[] = []
  #awaited: 'ready' | number = 0
  #isSimple = false
  #isCopying = false
  /** After an error in the extended protocol, the server ignores everything up to Sync. */
  #isSkipping = false
  /** How many messages of the inbox are known not to end a batch. */
  #scanned = 0

  get isAnswered(): boolean {
    return this.#awaited === 0
  }

  /** Whether neither a statement nor a transaction is in progress. */
  get isIdle(): boolean {
    return this.isReady && this.status === 'I'
  }

  /** Whether the next statement would run in a transaction of its own. */
  get isAutocommit(): boolean {
    return this.status === 'I' && !this.#isSkipping
  }

  /** Whether the last reply was an error, which no ReadyForQuery has followed yet. */
  get hasFailed(): boolean {
    return this.#isSkipping
  }

  add(request: Frame): void {
    this.#inbox.push(request)
  }

  /** Removes the client's messages up to the first one that makes the server reply, if that one has arrived. */
  takeBatch(): readonly Frame[] | undefined {
    for (let next = this.#inbox[this.#scanned]; next !== undefined; next = this.#inbox[++this.#scanned]) {
      if (!this.#endsBatch(next.type)) continue
      const batch = this.#inbox.splice(0, this.#scanned + 1)
      this.#scanned = 0
      return batch
    }
    return undefined
  }

  #endsBatch(type: string): boolean {
    if (type === 'X') return true
    if (this.#isSkipping) return type === 'S'
    if (!this.#isCopying) return !(STEPS + COPY_INPUT).includes(type)
    this.#isCopying = 'dHS'.includes(type)
    return !this.#isCopying && this.#isSimple
  }

  onSent(batch: readonly Frame[]): void {
    const last = batch.at(-1)?.type ?? ''
    if (!COPY_INPUT.includes(last)) this.#isSimple = last === 'Q'
    this.#awaited = last === 'H' ? batch.filter(({ type }) => STEPS.includes(type)).length : 'ready'
    this.isReady &&= this.isAnswered
  }

  onReply({ type, bytes }: Frame): void {
    if (type === 'E' && noticeFields({ type, bytes }).V === 'FATAL') return // the connection has yet to close
    if (type === 'Z') {
      this.status = String.fromCharCode(bytes.at(-1) ?? 0)
      this.isReady = true
      this.#isSkipping = false
      this.#awaited = 0
    } else if (type === 'G') {
      this.#isCopying = true
      this.#awaited = 0
    } else if (this.#awaited !== 'ready' && this.#awaited > 0) {
      this.#isSkipping = type === 'E'
      this.#awaited = this.#isSkipping ? 0 : this.#awaited - Number(ANSWERS.includes(type))
    }
  }
}
