/** Records the state and the disks of simulated nodes, in a run that has a trace. */
import type { DiskObserver, SimulatedStorage } from '#challenges/harness/disk'
import type { Node } from '#challenges/node'
import type { Clock } from '#message-passing/clock'
import type { Simulation } from '#message-passing/simulation'
import type { Host } from '#message-passing/simulation/host'
import { abridge, type ReplayEvent, watchState } from '#message-passing/simulation/replay'

const NOTE_CHARACTERS_MAX = 160

/** After each event, inspects only the nodes whose code has run. */
export class NodeRecorder {
  readonly #simulation: Simulation<string>
  readonly #watchers = new Map<string, () => void>()
  readonly #active = new Set<string>()

  constructor(simulation: Simulation<string>) {
    this.#simulation = simulation
    simulation.rules.always('the state of the nodes is recorded', () => {
      this.flush()
      return true
    })
  }

  /** Watches one start of a node. Returns the host's clock, on which the node must set its timers. */
  watch(host: Host<string>, storage: SimulatedStorage, node: () => Node): Clock {
    const watcher = watchState(
      () => node().inspect?.(),
      (state) => host.state(state),
    )
    this.#watchers.set(host.name, watcher)
    this.markActive(host.name)
    storage.observer = (change, disk) => {
      const text = abridge(describeChange(change, disk), NOTE_CHARACTERS_MAX)
      this.note(host.name, text, { topic: change === 'write' ? 'write' : 'sync', disk })
    }
    return {
      now: () => host.clock.now(),
      schedule: (delayMs, wake) =>
        host.clock.schedule(delayMs, () => {
          this.markActive(host.name)
          wake()
        }),
    }
  }

  markActive(host: string): void {
    this.#active.add(host)
  }

  /** Records the state of the active nodes, if it has changed. */
  flush(): void {
    const active = [...this.#active]
    this.#active.clear()
    for (const host of active) this.#watchers.get(host)?.()
  }

  /** Records a note that is not part of the node's log. */
  note(host: string, text: string, details: Pick<ReplayEvent, 'topic' | 'disk'>): void {
    this.#simulation.trace?.record({ atMs: this.#simulation.nowMs, kind: 'note', host, text, ...details })
  }
}

function describeChange(...[change, entries]: Parameters<DiskObserver>): string {
  const keys = entries.map(({ key }) => key).join(', ')
  if (change === 'sync') return `has synced ${keys}`
  if (change === 'write' && entries[0]?.value === undefined) return `deletes ${keys}`
  const values = entries.map(({ key, value = 'nothing' }) => `${key} = ${value}`).join(', ')
  return `${change === 'write' ? 'writes' : 'recovers'} ${values}`
}
