/**
 * Captures a replica's store at the position where its leader's log ended during a pause (see `WritePause`). Every
 * replica passes through the same states, so a follower can do that as well as the leader.
 *
 * The leader may have been deposed without knowing it. So the capture counts only once the next entry is committed, and
 * has the same term. The leader created that entry after the pause. If a newer leader had committed anything before
 * then, that entry could never have been committed.
 */
import type { Revision } from '#key-value-service/operation'
import type { LogPosition, ObservedMachine } from '#key-value-service/replica/state-machine'

/** A store's state at one position of the log. */
export interface CapturedStore {
  readonly revision: Revision
  /** See `StateMachine.capture`. */
  readonly chunks: Iterable<Uint8Array>
}

/**
 * Call it before the pause ends. Resolves with the capture, or with the reason why there is none. The signal ends the
 * wait and releases the capture. The caller must abort it in the end, whatever the result.
 */
export function captureAt(
  machine: ObservedMachine,
  position: LogPosition,
  signal: AbortSignal,
): Promise<CapturedStore | string> {
  return new Promise((resolve) => {
    let captured: CapturedStore | undefined
    const finish = (result: CapturedStore | string) => {
      machine.observers.delete(observe)
      resolve(result)
    }
    const observe = (applied: LogPosition | undefined) => {
      if (applied === undefined) return finish('its replica has stopped')
      if (applied.term > position.term) return finish('its leader has changed')
      if (applied.index < position.index) return
      if (applied.index === position.index) {
        const chunks = machine.capture()
        if (chunks === undefined) return finish('too many backups are in progress')
        captured = { revision: machine.store.revision, chunks }
      } else finish(captured ?? 'its replica is already past the point of the backup')
    }
    const release = () => {
      finish('its pending writes were not committed in time')
      for (const _ of captured?.chunks ?? []) break // a generator cleans up only if it has started
    }
    if (signal.aborted) return release()
    signal.addEventListener('abort', release)
    machine.observers.add(observe)
    observe({ term: machine.appliedTerm, index: machine.appliedIndex })
  })
}
