/**
 * The commands that one connection has in flight, and their unwritten replies.
 *
 * A reply's size is unknown until its command has run, and by then a thousand more commands may have been submitted. If
 * there is no room for the reply to a query, the pipeline *defers* the query: it discards the reply, and runs the query
 * again once the client has caught up. All later queries are deferred with it, so they still see the store in order.
 *
 * A query cannot be deferred after a later write has been submitted, because it would then see that write. So a write
 * waits while the commands before it are expected to have large replies.
 */
import { withGate } from '#key-value-service/limits/answer-gate'
import { type ClientMemory, SMALL_BYTES } from '#key-value-service/limits/client-memory'
import {
  isListing,
  isReadingWrite,
  memoryOf,
  nextEstimate,
  reserveReply,
} from '#key-value-service/limits/reply-backpressure'
import { asExecReply } from '#key-value-service/redis/batch'
import { type Operation, replyTo } from '#key-value-service/redis/handler'
import { encodedBytesOf, replyMemoryOf, replyTooLarge } from '#key-value-service/redis/reply-encoder'
import type { Outcome, OutcomeCallback, RequestHeaders, Service } from '#key-value-service/service'
import { Queue } from '#message-passing/queue'
import type { ProtocolVersion, Reply } from '#networking/resp/reply'

/** A connection defers its queries while it holds more than 4 MiB of unwritten replies. */
export const UNWRITTEN_BYTES_MAX = 4 * 1_024 * 1_024

/** A write waits while the replies before it are expected to exceed 1 MiB. */
const EXPECTED_BYTES_MAX = 1_024 * 1_024

/** A listing counts as this many commands, because its reply can be several times as large as a value. */
const LISTING_WEIGHT = 4

const NONE_DEFERRED = Infinity

/** A command that has been parsed, and whose reply has not been written yet. */
export interface Pending {
  /** The command's position among those of its connection. */
  readonly sequenceNumber: number
  /** The protocol version of the reply. Commands that precede a `HELLO 3` still get RESP2 replies. */
  version: ProtocolVersion
  /** The command's reply, or `undefined` until the command completes. Later replies wait for this one. */
  reply: Reply | undefined
  /** The memory that the command counts as until it has its reply. */
  readonly requestBytes: number
  /** The memory that the reply counts as. */
  bytes: number
}

type Plan<Kind> = Extract<Operation, { readonly kind: Kind }>

/** A query, with everything that is needed to submit it again. */
export interface Read {
  readonly pending: Pending
  readonly plan: Plan<'query'>
  readonly headers: RequestHeaders | undefined
  /** Whether the connection has nothing else in flight, and can therefore use `Service.read`. */
  readonly isAlone: boolean
}

/** The connection that a pipeline belongs to. */
export interface PipelineOwner {
  /** The largest array or map that the connection sends. */
  readonly replyBytesMax: number
  /** Called when a command has its reply, or has been deferred. */
  onSettled(pending: Pending): void
}

export class Pipeline {
  readonly #service: Service
  readonly #memory: ClientMemory
  readonly #owner: PipelineOwner
  /** The commands in flight, oldest first. */
  readonly #pending = new Queue<Pending>()
  #deferred: Read[] = []
  /** The sequence number of the oldest query deferred since `resume` last submitted any. Later ones follow it. */
  #deferredFrom = NONE_DEFERRED
  #isWaitingForMemory = false
  #sequenceNumber = 0
  #lastWrite = 0
  #unsettled = 0
  /** The weighted number of submitted commands that can have a large reply. */
  #unsized = 0
  #expectedBytes = EXPECTED_BYTES_MAX
  #isClosed = false
  /** The memory of the replies that are waiting to be written. */
  bytes = 0
  /** The memory of the commands that have no reply yet. */
  requestBytes = 0

  constructor(service: Service, memory: ClientMemory, owner: PipelineOwner) {
    this.#service = service
    this.#memory = memory
    this.#owner = owner
  }

  get size(): number {
    return this.#pending.size
  }

  /** The oldest command. */
  get next(): Pending | undefined {
    return this.#pending.next
  }

  /** Whether every command has its reply. */
  get isSettled(): boolean {
    return this.#unsettled === 0
  }

  /** Whether a command is waiting for the service. A deferred query is waiting for the client instead. */
  get isExecuting(): boolean {
    return this.#unsettled > this.#deferred.length
  }

  /** Whether the connection must submit no more commands until it has written some replies. */
  get isFull(): boolean {
    if (this.#deferredFrom !== NONE_DEFERRED || this.#deferred.length > 0) return true
    if (this.bytes <= SMALL_BYTES) return false
    return this.bytes > UNWRITTEN_BYTES_MAX || this.#memory.isFull || this.#memory.building.isSpent
  }

  /** Whether a write or a blocking command must wait for earlier commands to complete. */
  get mustWriteWait(): boolean {
    return this.#unsized * this.#expectedBytes > EXPECTED_BYTES_MAX
  }

  /** Adds a command. `mayWrite` means that no earlier query can be deferred from now on. */
  add(version: ProtocolVersion, mayWrite: boolean, commandBytes: number): Pending {
    const requestBytes = this.#memory.chargeFor(commandBytes)
    this.requestBytes += requestBytes
    const pending: Pending = {
      sequenceNumber: ++this.#sequenceNumber,
      version,
      reply: undefined,
      requestBytes,
      bytes: 0,
    }
    if (mayWrite) this.#lastWrite = pending.sequenceNumber
    this.#unsettled += 1
    this.#pending.add(pending)
    return pending
  }

  /** Removes the oldest command. */
  take(): Pending {
    const pending = this.#pending.take()
    this.bytes -= pending.bytes
    return pending
  }

  /** Drops all replies, including those that are still to come. */
  close(): void {
    this.#isClosed = true
    this.#deferred = []
    while (this.#pending.size > 0) this.take().reply = undefined
  }

  /** Gives a command its reply. */
  settle(pending: Pending, reply: Reply, bytes: number = replyMemoryOf(reply)): void {
    if (this.#isClosed) return
    const { replyBytesMax } = this.#owner
    if (bytes > SMALL_BYTES && reply.kind !== 'bytes') this.#memory.building.spend(bytes)
    if (bytes > replyBytesMax && reply.kind !== 'bytes' && encodedBytesOf(reply) > replyBytesMax) {
      return this.settle(pending, replyTooLarge(encodedBytesOf(reply), replyBytesMax))
    }
    this.#unsettled -= 1
    this.requestBytes -= pending.requestBytes
    pending.reply = reply
    pending.bytes = this.#memory.chargeFor(bytes)
    this.bytes += pending.bytes
    this.#owner.onSettled(pending)
  }

  // Keep the callbacks below inline. If they were assigned to variables, tsx would add code that sets each function's
  // `name` on every call. That costs more than the rest of these methods.

  update(pending: Pending, plan: Plan<'update'>, headers: RequestHeaders | undefined): void {
    const { update } = plan
    const release = isReadingWrite(update) ? reserveReply(this.#memory) : undefined
    if (release === undefined && update.kind !== 'other' && update.kind !== 'batch')
      return this.#serviceFor(pending).update(
        update,
        (outcome) => this.settle(pending, replyTo(outcome, plan.reply)),
        headers,
      )
    this.#unsized += 1
    this.#serviceFor(pending).update(
      update,
      (outcome) => {
        const reply = this.#isClosed ? undefined : replyTo(outcome, plan.reply)
        const bytes = reply === undefined ? memoryOf(outcome) : replyMemoryOf(reply)
        this.#unsized -= 1
        this.#expectedBytes = nextEstimate(this.#expectedBytes, bytes)
        if (reply !== undefined) this.settle(pending, update.kind === 'batch' ? asExecReply(reply) : reply, bytes)
        release?.(bytes)
      },
      headers,
    )
  }

  query(read: Read, isRetry = false): void {
    if (isListing(read.plan.query)) return this.#list(read, isRetry)
    const { plan, headers } = read
    this.#unsized += 1
    if (read.isAlone)
      this.#serviceFor(read.pending).read(plan.query, (outcome) => this.#onAnswer(read, 1, outcome), 0, headers)
    else this.#serviceFor(read.pending).query(plan.query, (outcome) => this.#onAnswer(read, 1, outcome), headers)
  }

  /** Submits a query whose answer takes time to build, so that it can be declined before it is built. */
  #list(read: Read, isRetry: boolean): void {
    const memory = this.#memory
    const { sequenceNumber } = read.pending
    let isDeclined = false
    const query = withGate(read.plan.query, {
      isWanted: () => {
        // A large command was paced when it was parsed, and deferring it would keep its arguments in memory.
        const isPaced = memory.building.isSpent && read.pending.requestBytes === 0
        const hasNoRoom = sequenceNumber > this.#deferredFrom || isPaced || (isRetry && memory.isFull)
        isDeclined ||= this.#isClosed || (hasNoRoom && this.#canDefer(read))
        if (isDeclined) this.#deferredFrom = Math.min(this.#deferredFrom, sequenceNumber)
        return !isDeclined
      },
      onBuilt: (answer) => memory.building.spend(memoryOf(answer)),
    })
    const settle = (outcome: Outcome) => this.#onAnswer(read, LISTING_WEIGHT, isDeclined ? undefined : outcome)
    this.#unsized += LISTING_WEIGHT
    if (read.isAlone) this.#serviceFor(read.pending).read(query, settle, 0, read.headers)
    else this.#serviceFor(read.pending).query(query, settle, read.headers)
  }

  /** Returns the service, which counts a large command against the node's requests in flight while it runs. */
  #serviceFor({ requestBytes }: Pending): Pick<Service, 'update' | 'query' | 'read'> {
    const service = this.#service
    if (requestBytes === 0) return service
    const counted = (settle: OutcomeCallback): OutcomeCallback => {
      service.room?.acquire(requestBytes)
      return (outcome) => {
        settle(outcome)
        service.room?.release(requestBytes)
      }
    }
    return {
      update: (update, settle, headers) => service.update(update, counted(settle), headers),
      query: (query, settle, headers) => service.query(query, counted(settle), headers),
      read: (query, settle, ageMsMax, headers) => service.read(query, counted(settle), ageMsMax, headers),
    }
  }

  #canDefer({ pending }: Read): boolean {
    return pending.sequenceNumber > this.#lastWrite
  }

  /** `outcome` is `undefined` if the answer was declined. */
  #onAnswer(read: Read, weight: number, outcome: Outcome | undefined): void {
    this.#unsized -= weight
    if (this.#isClosed) return
    const { pending, plan } = read
    if (outcome === undefined || pending.sequenceNumber > this.#deferredFrom) return this.#defer(read)
    const reply = replyTo(outcome, plan.reply)
    const bytes = replyMemoryOf(reply)
    this.#expectedBytes = nextEstimate(this.#expectedBytes, bytes)
    if (this.bytes + bytes > SMALL_BYTES && this.#canDefer(read)) {
      const isAhead = this.bytes > UNWRITTEN_BYTES_MAX && pending !== this.#pending.next
      if (isAhead || this.#memory.isFull) return this.#defer(read)
    }
    this.settle(pending, reply, bytes)
  }

  #defer(read: Read): void {
    this.#deferredFrom = Math.min(this.#deferredFrom, read.pending.sequenceNumber)
    this.#deferred.push(read)
    this.#owner.onSettled(read.pending)
  }

  /** Submits deferred queries again, if it is their turn. Call this when the client is ready for more replies. */
  resume(): void {
    if (this.#deferred.length === 0 || this.#unsized > 0 || this.#isWaitingForMemory) return
    this.#deferred.sort((one, other) => one.pending.sequenceNumber - other.pending.sequenceNumber)
    if (this.#deferred[0]?.pending !== this.#pending.next) return
    this.#isWaitingForMemory = true
    this.#memory.wait(() => {
      this.#isWaitingForMemory = false
      this.#deferredFrom = NONE_DEFERRED
      const count = Math.ceil(UNWRITTEN_BYTES_MAX / this.#expectedBytes)
      for (const read of this.#deferred.splice(0, count)) this.query(read, true)
    })
  }
}
