/** The hosts' state over a run, for the replay page. Reports don't show it, and runs are compared without it. */
import type { Changes } from '#key-value-service/store/change-feed'
import { abridge, type ReplayEvent, watchState } from '#message-passing/simulation/replay'
import { printable } from '#sim/report/message'

const NOTE_CHARACTERS_MAX = 160

export class HostStates {
  readonly #time: { readonly nowMs: number }
  readonly #watchers = new Map<string, () => void>()
  /** Most runs pass, so changes to a cluster's keys are decoded only for a replay. */
  readonly #recorded: ({ readonly atMs: number; readonly host: string } & ({ readonly state: unknown } | Changes))[] =
    []
  #active: string | undefined

  constructor(time: { readonly nowMs: number }) {
    this.#time = time
  }

  /** Calls `inspect` after each event on the host, until `forget`. */
  watch(host: string, inspect: () => unknown): void {
    const record = (state: unknown) => void this.#recorded.push({ atMs: this.#time.nowMs, host, state })
    this.#watchers.set(host, watchState(inspect, record))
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

  /** Records a committed update on a node of a cluster. */
  applied(host: string, changes: Changes): void {
    if (changes.changes.length > 0) this.#recorded.push({ atMs: this.#time.nowMs, host, ...changes })
  }

  /** Returns the events, with times that count from `originMs`. Of the time before, each host keeps its last state. */
  events(originMs: number): readonly ReplayEvent[] {
    const initial = new Map(this.#recorded.filter(({ atMs }) => atMs < originMs).map((each) => [each.host, each]))
    return [...initial.values(), ...this.#recorded.filter(({ atMs }) => atMs >= originMs)].map((each) => {
      const place = { atMs: Math.max(0, each.atMs - originMs), host: each.host }
      if ('state' in each) return { ...place, kind: 'state', state: each.state }
      const disk = each.changes.map(({ key, value }) => ({
        key: printable(key),
        value: value && abridge(printable(value)),
      }))
      const texts = disk.map(({ key, value }) => (value === undefined ? `removes ${key}` : `stores ${key} = ${value}`))
      return { ...place, kind: 'note', topic: 'write', text: abridge(texts.join(', '), NOTE_CHARACTERS_MAX), disk }
    })
  }
}
