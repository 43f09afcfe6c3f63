/**
 * Pauses a leader's proposals, so that a backup can find where several logs end at one point in time. Writes wait, and
 * are proposed when the pause ends. The pause doesn't wait for earlier proposals to commit, so a slow disk cannot
 * prolong it.
 *
 * The pause exists only in the leader's memory, so it can end early: it times out, or another server becomes the leader.
 * The caller therefore doesn't trust it. `resume` checks that this leader has appended nothing, and `captureAt` checks
 * that no other leader has. Neither check uses a clock.
 */
import type { CapturedStore } from '#key-value-service/replica/capture-at'
import type { LogPosition, StateMachine } from '#key-value-service/replica/state-machine'
import type { Outcome, Service } from '#key-value-service/service'
import { type CancelTimer, type Clock, sleep } from '#message-passing/clock'
import { absoluteIndex } from '#raft/core/log-offset'
import type { RaftState } from '#raft/core/state'

/** A pause ends after this long, even if its caller has died. */
export const PAUSE_MS_MAX = 1_000

/** The interval at which `capture` checks whether the earlier proposals have been applied. */
const POLL_MS = 1

/** The parts of a replica that `WritePause` uses. */
export interface WritePauseOptions {
  readonly clock: Clock
  readonly driver: { readonly state: RaftState }
  readonly machine: Pick<StateMachine, 'appliedIndex' | 'store' | 'capture'>
  readonly service: Pick<Service, 'update'>
  /** Proposes the writes that have waited. */
  flush(): void
}

/** A leader's log during a pause. */
export interface PausedLog {
  /** The leader's term and last index. */
  readonly end: LogPosition
  /** Ends the pause, and returns whether the log still ends at `end`. If so, the leader appends another entry. */
  resume(): boolean
  /** Ends the pause, if it hasn't ended yet, without that check. */
  cancel(): void
}

/** A store's state during a pause. */
export interface PausedState extends CapturedStore {
  /** Ends the pause. Resolves with `true` only if no leader committed anything between the capture and this call. */
  resume(): Promise<boolean>
  /** Ends the pause, if it hasn't ended yet, without that check. */
  cancel(): void
}

export class WritePause {
  readonly #options: WritePauseOptions
  /** Concurrent callers share one pause and its time limit, so they cannot extend it. */
  readonly #callers = new Set<symbol>()
  #cancelTimer: CancelTimer = () => {}

  constructor(options: WritePauseOptions) {
    this.#options = options
  }

  get isActive(): boolean {
    return this.#callers.size > 0
  }

  /** Begins a pause. Returns `undefined` if this server is not the leader. */
  begin(): PausedLog | undefined {
    const { service } = this.#options
    const [caller, end] = [Symbol(), this.#logEnd]
    if (end === undefined) return undefined
    const cancel = this.#join(caller)
    const resume = () => {
      const now = this.#logEnd
      const isUnchanged = now?.term === end.term && now.index === end.index
      if (isUnchanged) service.update({ kind: 'nothing' }, () => {}) // `captureAt` waits for the next entry
      cancel()
      return isUnchanged
    }
    return { end, resume, cancel }
  }

  /**
   * Begins a pause, and captures the store once the whole log is applied. Resolves with the reason if that fails.
   *
   * @deprecated Use `begin` and `captureAt`, which don't wait for the disk during the pause.
   */
  async capture(): Promise<PausedState | string> {
    const { clock, machine } = this.#options
    const [caller, term] = [Symbol(), this.#logEnd?.term]
    if (term === undefined) return 'its leader has changed'
    const cancel = this.#join(caller)
    const fail = (reason: string) => {
      cancel()
      return reason
    }
    while (machine.appliedIndex < (this.#logEnd?.index ?? 0)) {
      await sleep(clock, POLL_MS)
      if (this.#logEnd?.term !== term) return fail('its leader has changed')
      if (!this.#callers.has(caller)) return `its pending writes were not committed within ${PAUSE_MS_MAX} ms`
    }
    const [index, chunks] = [machine.appliedIndex, machine.capture()]
    if (chunks === undefined) return fail('too many backups are in progress')
    const resume = () => {
      const verdict = this.#isLastCommitted({ term, index })
      cancel()
      return verdict
    }
    return { revision: machine.store.revision, chunks, resume, cancel }
  }

  /**
   * Whether `index` is the last committed entry at the time of the call. A newer leader could have committed more, but
   * then this one can commit nothing. So it commits a no-op. A read wouldn't do, because a lease may confirm a read.
   */
  async #isLastCommitted({ term, index }: LogPosition): Promise<boolean> {
    const { driver, service } = this.#options
    if (this.#logEnd?.term !== term || absoluteIndex(driver.state, driver.state.commitIndex) !== index) return false
    const outcome = await new Promise<Outcome>((resolve) => service.update({ kind: 'nothing' }, resolve))
    return outcome.kind === 'done' && this.#logEnd?.term === term
  }

  /** Adds a caller to the pause, which begins with the first one. Returns a function that removes the caller. */
  #join(caller: symbol): () => void {
    if (!this.isActive) this.#cancelTimer = this.#options.clock.schedule(PAUSE_MS_MAX, () => this.#end())
    this.#callers.add(caller)
    return () => {
      if (this.#callers.delete(caller) && !this.isActive) this.#end()
    }
  }

  get #logEnd(): LogPosition | undefined {
    const { state } = this.#options.driver
    if (state.role.kind !== 'leader') return undefined
    return { term: state.term, index: absoluteIndex(state, state.log.entries.length) }
  }

  #end(): void {
    this.#cancelTimer()
    this.#callers.clear()
    this.#options.flush()
  }
}
