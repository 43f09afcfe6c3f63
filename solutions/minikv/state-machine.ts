/**
 * The replicated state machine. Every node applies the same entries in the same order,
 * and so builds the same state. Like Raft, it does no I/O.
 */
import type { RaftState } from './raft-state.ts'
import type { Reply } from './reply.ts'
import type { Request } from './request.ts'
import { Sessions } from './sessions.ts'
import type { Snapshot } from './snapshot.ts'
import { Store } from './store.ts'

/** The replies to a request, one for each of its commands. */
export type Result = { requestId: string; replies: Reply[] }

export class StateMachine {
  /** The caller takes these, and passes them to the clients that wait for them. */
  readonly results: Result[] = []
  appliedIndex = 0
  store = new Store()
  #sessions = new Sessions([])
  /** Confirmed reads, each with the index that must be applied before it is served. */
  readonly #reads: { request: Request; index: number }[] = []

  /** All that applying the log has built. It is not a copy, so only look at it. */
  get appliedState(): object {
    return { data: this.store.values, sessions: this.#sessions.byName }
  }

  applyUpTo(index: number, state: RaftState): void {
    if (this.appliedIndex < state.snapshot.index) this.#restore(state.snapshot)
    while (this.appliedIndex < index) {
      const request = state.entryAt(++this.appliedIndex)?.request
      if (!request) continue
      if (!this.#sessions.admit(request)) continue // a retry logged it again
      this.execute(request)
    }
    // Serve the reads that are due. The others queue again.
    for (const read of this.#reads.splice(0)) this.read(read.request, read.index)
  }

  /** Serves a read once `index` is applied. It needs no session: it changes nothing. */
  read(request: Request, index: number): void {
    if (index <= this.appliedIndex) this.execute(request)
    else this.#reads.push({ request, index })
  }

  /** Only a request that is committed, or that only reads, may be executed. */
  execute(request: Request): void {
    const replies = request.commands.map((command) => this.store.apply(command))
    this.results.push({ requestId: request.id, replies })
  }

  snapshot(state: RaftState): Snapshot {
    const index = this.appliedIndex
    return {
      index,
      term: state.termAt(index),
      commands: this.store.snapshot(),
      sessions: this.#sessions.snapshot(),
      membership: state.membershipAt(index), // a later one may be undone
    }
  }

  #restore(snapshot: Snapshot): void {
    this.appliedIndex = snapshot.index
    this.store = new Store()
    for (const command of snapshot.commands) this.store.apply(command)
    this.#sessions = new Sessions(snapshot.sessions)
  }
}
