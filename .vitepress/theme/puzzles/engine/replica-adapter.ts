/**
 * Runs minikv's `Replica` on a clock and a disk in memory. No other module of the puzzles touches minikv's classes.
 * `.vitepress/puzzles/compile.ts` has made the code synchronous, and has renamed each private `#name` to `$name`.
 */
import { hasReached } from '#minikv-checks/step-order'
import { type ClientCommand, type EntryView, formatCommand, NODE_IDS, type NodeId, type NodeView } from './puzzle.ts'

/** One version of our code, as `compile.ts` emits it. */
export interface Program {
  readonly checkpoint: string
  /** The body of a function of `host`, which returns the class `Replica`. */
  readonly script: string
}

interface Request {
  readonly id: string
  readonly commands: readonly ClientCommand[]
}

interface Entry {
  readonly term: number
  readonly request: Request | null
  readonly membership?: { readonly members: readonly { readonly id: string }[] }
}

/** The fields of Raft's messages that the puzzles read. */
export interface Message {
  readonly type: string
  readonly term: number
  readonly previousIndex?: number
  readonly entries?: readonly Entry[]
  readonly accepted?: boolean
  readonly index?: number
}

/** Something that happens to one node. */
export type Input =
  | { readonly kind: 'timeout' | 'restart' }
  | { readonly kind: 'message'; readonly message: Message }
  | { readonly kind: 'propose' | 'read'; readonly id: string; readonly command: ClientCommand }
  | { readonly kind: 'remove'; readonly id: string; readonly member: NodeId }

/** What left the node in one turn. */
export interface Output {
  readonly sent: { readonly to: NodeId; readonly message: Message }[]
  /** The replies that the node can give, by request ID, as a client would print them. */
  readonly replies: { readonly id: string; readonly text: string }[]
}

type Reply = { readonly type: string; readonly text?: string; readonly value?: string | bigint | null }

type Result = { readonly requestId: string; readonly replies: readonly Reply[] }

interface Replica {
  handle(inputs: readonly object[]): void
  readonly $raft: { readonly timeoutAt: number }
  /** An early checkpoint lacks the later fields. */
  readonly $state: {
    readonly entries?: readonly Entry[]
    readonly commitIndex?: number
    readonly memberIds?: readonly string[]
  }
}

interface ReplicaClass {
  new (context: object): Replica
  start?(context: object): Replica
}

/** What `compile.ts` puts in place of the clock, `log.ts` and the diagnostics channel. */
interface Host {
  nowMs: number
  disk: unknown[]
  published: Pick<NodeView, 'role' | 'term' | 'votedFor'>
}

/** No rule of our code tells longer silences apart. */
const SILENCE_MS_MAX = 2_000

/** Holds one running node at a time. */
export class ReplicaAdapter {
  readonly #host: Host = { nowMs: 0, disk: [], published: { role: 'follower', term: 0, votedFor: null } }
  readonly #class: ReplicaClass
  readonly #members: readonly unknown[]
  #id: NodeId = 'a'
  #output: Output = { sent: [], replies: [] }
  #replica: Replica

  constructor({ checkpoint, script }: Program) {
    this.#class = new Function('host', script)(this.#host) as ReplicaClass // what `compile.ts` emits
    const address = { host: 'localhost', port: 1 }
    this.#members = hasReached(checkpoint, '7d') ? NODE_IDS.map((id) => ({ id, address })) : NODE_IDS
    this.#replica = this.#start()
  }

  /** Replaces the node by a new one with an empty disk. */
  reset(id: NodeId): void {
    this.#id = id
    this.#host.nowMs = 0
    this.#host.disk = []
    this.#replica = this.#start()
  }

  /** Runs one turn. The node's clock moves only at a timeout, and then to the time at which something is due. */
  handle(input: Input): Output {
    this.#output = { sent: [], replies: [] }
    if (input.kind === 'timeout') this.#host.nowMs = Math.max(this.#host.nowMs, this.#replica.$raft.timeoutAt)
    if (input.kind === 'restart') this.#replica = this.#start()
    else this.#replica.handle([this.#toMailbox(input)])
    return this.#output
  }

  view(): NodeView {
    const { entries = [], commitIndex = 0, memberIds: members = NODE_IDS } = this.#replica.$state
    const { role, term, votedFor } = this.#host.published
    return { id: this.#id, role, term, votedFor, log: entries.map(viewOfEntry), commitIndex, members }
  }

  /** Returns the node's whole memory as text. A field named `…At` is a time, and counts from the present. */
  fingerprint(): string {
    const seen = new Set<object>()
    const print = (value: unknown): string => {
      if (typeof value === 'function') return ''
      if (typeof value !== 'object' || value === null) return String(value)
      if (Array.isArray(value)) return `[${value.map(print)}]`
      if (value instanceof Map || value instanceof Set) return print([...value])
      if (Object.getPrototypeOf(value) !== Object.prototype) {
        if (seen.has(value)) return '' // several objects refer to the same state
        seen.add(value)
      }
      let text = '{'
      for (const [name, field] of Object.entries(value)) {
        const isTime = typeof field === 'number' && name.endsWith('At')
        text += `${isTime ? Math.max(field - this.#host.nowMs, -SILENCE_MS_MAX) : print(field)},`
      }
      return `${text}}`
    }
    return print(this.#replica)
  }

  #start(): Replica {
    const context = {
      id: this.#id,
      members: this.#members,
      storage: { logBytes: Number.POSITIVE_INFINITY }, // so no node takes a snapshot
      send: (to: NodeId, message: Message) => this.#output.sent.push({ to, message }),
      onStatus: () => {},
      onAddresses: () => {},
      onResult: ({ requestId, replies }: Result) => this.#reply(requestId, replies[0]),
    }
    if (this.#class.start !== undefined) return this.#class.start(context)
    const replica = new this.#class(context)
    replica.handle([]) // before 5a.7, a replica publishes nothing until its first turn
    return replica
  }

  #toMailbox(input: Input): object {
    switch (input.kind) {
      case 'message':
        return input.message
      case 'propose':
      case 'read': {
        const request = { id: input.id, oldest: 0, commands: [input.command] }
        return { type: input.kind === 'read' ? 'read' : 'proposal', request, from: this.#id }
      }
      case 'remove':
        return {
          type: 'changeMembers',
          change: { type: 'remove', id: input.member },
          respond: (reply: Reply) => this.#reply(input.id, reply),
        }
      default:
        return { type: 'timeout' }
    }
  }

  #reply(id: string, reply: Reply | undefined): void {
    this.#output.replies.push({ id, text: reply?.text ?? String(reply?.value ?? 'nil') })
  }
}

export function viewOfEntry({ term, request, membership }: Entry): EntryView {
  if (membership !== undefined)
    return { term, text: `members ${membership.members.map(({ id }) => id).join(' ')}`, requestId: undefined }
  return { term, text: request?.commands.map(formatCommand).join(', ') ?? 'empty', requestId: request?.id }
}
