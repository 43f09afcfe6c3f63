/** Records where a server holds a vote or an entry over time. Times are relative to a's request. */
import type { Message, ServerId } from '#raft/core/messages'
import type { RaftState } from '#raft/core/state'

export type Subject = 'vote' | 'entry'

/** The vote or entry that is held from `atMs` on, or `null` for none. */
export interface Holding {
  readonly atMs: number
  readonly what: string | null
}

export interface Work {
  readonly kind: 'write' | 'sync'
  readonly fromMs: number
  readonly toMs: number
}

/** A message that has arrived. */
export interface ReceivedMessage {
  readonly atMs: number
  readonly from: ServerId
  readonly to: ServerId
  readonly kind: Message['kind']
  readonly isRefusal: boolean
}

export interface DiskRun {
  /** The contents of b's memory while it is running. */
  readonly memory: readonly Holding[]
  /** The contents of b's disk that would survive a power failure. */
  readonly disk: readonly Holding[]
  readonly work: readonly Work[]
  readonly received: readonly ReceivedMessage[]
}

type Growing<Run> = { -readonly [Part in keyof Run]: Run[Part] extends readonly (infer Each)[] ? Each[] : Run[Part] }

export class Notes {
  readonly run: Growing<DiskRun> = { memory: [], disk: [], work: [], received: [] }
  readonly #subject: Subject
  readonly #now: () => number

  constructor(subject: Subject, now: () => number) {
    this.#subject = subject
    this.#now = now
  }

  hold(where: 'memory' | 'disk', state: Pick<RaftState, 'votedFor' | 'log'> | undefined): void {
    const what = this.#subject === 'vote' ? (state?.votedFor ?? null) : commandIn(state?.log.entries ?? [])
    const held = this.run[where]
    if (held.at(-1)?.what !== what) held.push({ atMs: Math.max(0, this.#now()), what })
  }

  work(kind: Work['kind'], durationMs: number): void {
    const fromMs = this.#now()
    if (fromMs >= 0) this.run.work.push({ kind, fromMs, toMs: fromMs + durationMs })
  }

  recordMessage(from: ServerId, to: ServerId, message: Message): void {
    const isRefusal = message.kind === 'vote' && !message.granted
    if (this.#now() >= 0) this.run.received.push({ atMs: this.#now(), from, to, kind: message.kind, isRefusal })
  }
}

function commandIn(entries: RaftState['log']['entries']): string | null {
  const command = entries.findLast((entry) => entry.command !== undefined)?.command
  return command === undefined ? null : new TextDecoder().decode(command)
}
