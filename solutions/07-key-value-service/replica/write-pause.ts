/**
 * Pauses a leader's proposals, so that a backup can capture several logs at one point in time. Writes wait, and are
 * proposed when the pause ends.
 *
 * The pause exists only in the leader's memory, so it can end early: it times out, or another server becomes the leader.
 * The caller therefore doesn't trust it, and verifies afterwards that nothing was committed. That check uses no clock.
 */
import type { Revision } from '#key-value-service/operation'
import type { StateMachine } from '#key-value-service/replica/state-machine'
import type { Outcome, Service } from '#key-value-service/service'
import { type CancelTimer, type Clock, sleep } from '#message-passing/clock'
import { absoluteIndex } from '#raft/core/log-offset'
import type { Index, Term } from '#raft/core/messages'
import type { RaftState } from '#raft/core/state'

/** A pause ends after this long, even if its caller has died. */
export const PAUSE_MS_MAX = 1_000

/** The interval between checks whether the earlier proposals have been applied. */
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

/** A store's state during a pause. */
export interface PausedState {
  readonly revision: Revision
  /** See `StateMachine.capture`. */
  readonly chunks: Iterable<Uint8Array>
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

  /** Begins a pause, and captures the store once the whole log is applied. Resolves with the reason if that fails. */
  async capture(): Promise<PausedState | string> {
    const { clock, driver, machine } = this.#options
    const [caller, { state }] = [Symbol(), driver]
    const { term } = state
    if (!this.#leads(term)) return 'its leader has changed'
    if (!this.isActive) this.#cancelTimer = clock.schedule(PAUSE_MS_MAX, () => this.#end())
    this.#callers.add(caller)
    const cancel = () => {
      if (this.#callers.delete(caller) && !this.isActive) this.#end()
    }
    const fail = (reason: string) => {
      cancel()
      return reason
    }
    while (machine.appliedIndex < absoluteIndex(state, state.log.entries.length)) {
      await sleep(clock, POLL_MS)
      if (!this.#leads(term)) return fail('its leader has changed')
      if (!this.#callers.has(caller)) return `its pending writes were not committed within ${PAUSE_MS_MAX} ms`
    }
    const [index, chunks] = [machine.appliedIndex, machine.capture()]
    if (chunks === undefined) return fail('too many backups are in progress')
    const resume = () => {
      const verdict = this.#isLastCommitted(term, index)
      cancel()
      return verdict
    }
    return { revision: machine.store.revision, chunks, resume, cancel }
  }

  /**
   * Whether `index` is the last committed entry at the time of the call. A newer leader could have committed more, but
   * then this one can commit nothing. So it commits a no-op. A read wouldn't do, because a lease may confirm a read.
   */
  async #isLastCommitted(term: Term, index: Index): Promise<boolean> {
    const { driver, service } = this.#options
    if (!this.#leads(term) || absoluteIndex(driver.state, driver.state.commitIndex) !== index) return false
    const outcome = await new Promise<Outcome>((resolve) => service.update({ kind: 'nothing' }, resolve))
    return outcome.kind === 'done' && this.#leads(term)
  }

  #leads(term: Term): boolean {
    const { state } = this.#options.driver
    return state.role.kind === 'leader' && state.term === term
  }

  #end(): void {
    this.#cancelTimer()
    this.#callers.clear()
    this.#options.flush()
  }
}
