/** The hosts' state over a run, for the replay page. Reports don't show it, and runs are compared without it. */
import { type ReplayEvent, watchState } from '#message-passing/simulation/replay'

export class HostStates {
  /** Whether the run may end up in a report. Otherwise, a store saves the cost of showing its keys. */
  isWanted = false
  readonly #time: { readonly nowMs: number }
  readonly #watchers = new Map<string, () => void>()
  readonly #recorded: { readonly atMs: number; readonly host: string; readonly state: unknown }[] = []
  #active: string | undefined

  constructor(time: { readonly nowMs: number }) {
    this.#time = time
  }

  /** Calls `inspect` after each event on the host, until `forget`. If it is costly, `hasChanged` can spare calls. */
  watch(host: string, inspect: () => unknown, hasChanged = () => true): void {
    const record = (state: unknown) => void this.#recorded.push({ atMs: this.#time.nowMs, host, state })
    const update = watchState(inspect, record)
    this.#watchers.set(host, () => hasChanged() && update())
    this.markActive(host)
  }

  forget(host: string): void {
    this.#watchers.delete(host)
  }

  markActive(host: string): void {
    if (this.#active !== host) this.flush()
    this.#active = host
  }

  /** Records the state of the host that ran last, if it has changed. */
  flush(): void {
    if (this.#active !== undefined) this.#watchers.get(this.#active)?.()
    this.#active = undefined
  }

  /** Returns the events, with times that count from `originMs`. Of the time before, each host keeps its last state. */
  events(originMs: number): readonly ReplayEvent[] {
    const initial = new Map(this.#recorded.filter(({ atMs }) => atMs < originMs).map((each) => [each.host, each]))
    return [...initial.values(), ...this.#recorded.filter(({ atMs }) => atMs >= originMs)].map((each) => ({
      ...each,
      kind: 'state',
      atMs: Math.max(0, each.atMs - originMs),
    }))
  }
}
