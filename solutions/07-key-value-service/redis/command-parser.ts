/**
 * Turns one connection's bytes into plans. Each argument of a parsed command is an object of about 200 bytes, however
 * short it is, so a command with many arguments is parsed only when the node has capacity for it.
 */
import type { AdmissionController } from '#key-value-service/limits/admission-control'
import { OBJECT_BYTES, SMALL_BYTES } from '#key-value-service/limits/client-memory'
import type { AdmissionQueue } from '#key-value-service/limits/reply-backpressure'
import { Wait } from '#key-value-service/redis/backpressure'
import { type Client, dispatch, NOAUTH_REPLY, type Plan, reply, showsStatus } from '#key-value-service/redis/handler'
import { PRINCIPAL } from '#key-value-service/service'
import type { CommandReader } from '#networking/resp/command-reader'
import { ProtocolError } from '#networking/resp/protocol-error'
import { errorReply } from '#networking/resp/reply'

/** The memory of one argument, in the command and in its plan. */
const ARGUMENT_BYTES = 2 * OBJECT_BYTES

/** A command with up to this many arguments is parsed at once. */
const FEW_ARGUMENTS = 128

/** A command with longer arguments than this is paced, because planning it can take time. A pattern is an example. */
const FEW_BYTES = 64 * 1_024

export class CommandParser {
  readonly #reader: CommandReader
  readonly #client: Client
  readonly #admission: AdmissionController | undefined
  readonly #wait: Wait
  readonly #resume: () => void
  /** The command whose user is being confirmed. It has a plan once the check has ended. */
  #held: { plan?: Plan } | undefined
  /** The memory of the arguments of a command that is partly parsed. */
  partialBytes = 0
  /** Whether the last call of `next` found a command that has to wait. */
  isWaiting = false
  /** The memory of the last command, without what the service counts for it. It is 0 for a small command. */
  commandBytes = 0

  /** `resume` is called when a command that had to wait can be parsed. */
  constructor(reader: CommandReader, client: Client, admission: AdmissionController | undefined, resume: () => void) {
    this.#reader = reader
    this.#client = client
    this.#admission = admission
    this.#wait = new Wait(resume)
    this.#resume = resume
  }

  /** Returns the plan of the next command, or `undefined` if that command is incomplete or has to wait. */
  next(): Plan | undefined {
    if (this.#held !== undefined) return this.#takeHeld()
    try {
      this.isWaiting = this.partialBytes === 0 && !this.#admit(this.#reader.announcedArguments())
      this.isWaiting ||= this.#waitForTurn()
      return this.isWaiting ? undefined : this.#parse()
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error
      return { kind: 'farewell', reply: errorReply(error.message) }
    }
  }

  #admit(argumentCount: number): boolean {
    if (argumentCount <= FEW_ARGUMENTS) return true
    const admission = this.#findQueue()
    if (admission !== undefined) this.#wait.begin(admission)
    else {
      this.partialBytes = argumentCount * OBJECT_BYTES
      this.#client.server.memory.building.spend(argumentCount * ARGUMENT_BYTES)
    }
    return admission === undefined
  }

  /** Returns whether the rest of a long command has to wait for a later turn of the event loop. */
  #waitForTurn(): boolean {
    const { building } = this.#client.server.memory
    if (this.#reader.announcedBytes <= FEW_BYTES || !building.isSpent) return false
    this.#wait.begin(building)
    return true
  }

  #findQueue(): AdmissionQueue | undefined {
    const { memory } = this.#client.server
    if (memory.isFull) return memory
    if (this.#admission?.isFull) return this.#admission
    return memory.building.isSpent ? memory.building : undefined
  }

  #parse(): Plan | undefined {
    const command = this.#reader.next()
    if (command === undefined) return undefined
    this.partialBytes = 0
    const client = this.#client
    const queuedCount = client.transaction.argumentCount
    const plan = dispatch(command, client, client.server.commands)
    // `EXEC` takes over the arguments of its transaction.
    let bytes = ARGUMENT_BYTES * (command.length + (client.transaction.isOpen ? 0 : queuedCount))
    let keptBytes = 0
    if (plan.kind !== 'update') for (const { length } of command) keptBytes += length
    if (keptBytes > FEW_BYTES) client.server.memory.building.spend(keptBytes)
    bytes += keptBytes
    this.commandBytes = bytes > 2 * SMALL_BYTES ? bytes : 0
    return showsStatus(plan) ? this.#confirmUser(plan) : plan
  }

  /** Holds a plan until the cluster confirms the client's user. A command without keys would not notice a removal. */
  #confirmUser(plan: Plan): Plan | undefined {
    const { access } = this.#client.server.options
    const principal = this.#client.headers?.[PRINCIPAL]
    if (access === undefined || principal === undefined || principal.isOperator) return plan
    const held: { plan?: Plan } = {}
    this.#held = held
    access.confirm(principal, (refusal) => {
      held.plan = refusal === undefined ? plan : reply(NOAUTH_REPLY)
      queueMicrotask(this.#resume)
    })
    return this.#takeHeld()
  }

  #takeHeld(): Plan | undefined {
    const plan = this.#held?.plan
    this.isWaiting = plan === undefined
    if (plan !== undefined) this.#held = undefined
    return plan
  }
}
