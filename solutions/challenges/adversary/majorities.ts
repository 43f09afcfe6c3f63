/**
 * Changes which nodes form the majority. Each change leaves a bare majority that shares few nodes with the one before,
 * so that a single node's memory or disk decides what survives.
 */
import type { Adversary } from '#challenges/adversary/adversary'
import { isolate, OUTAGE_MS_MAX, reboot } from '#challenges/adversary/moves'

/** A crash that is shorter than this is a restart, and leaves the node in the majority. */
const ABSENCE_MS_MIN = 50

/** The changes of majority in one run. */
export class Majorities {
  readonly #adversary: Adversary
  /** How often the node that a change relies on also restarts. */
  readonly #rebootShare: number
  /** The node that has joined the majority on its own, and so has missed how it was formed. */
  #latecomer: string | undefined
  #hasSwapped = false

  constructor(adversary: Adversary) {
    this.#adversary = adversary
    this.#rebootShare = adversary.pick([0, 0, 0.3, 0.8])
  }

  /** The nodes that are down, paused or cut off. */
  get absent(): string[] {
    const faults = this.#adversary.active('partition', 'one-way partition', 'crash', 'pause').map(({ fault }) => fault)
    const lasting = faults.filter(({ atMs, untilMs }) => untilMs - atMs > ABSENCE_MS_MIN)
    return [
      ...new Set(lasting.flatMap((fault) => ('some' in fault ? fault.some : 'host' in fault ? [fault.host] : []))),
    ]
  }

  /** The other nodes, in random order. If there are none, all nodes. */
  get present(): string[] {
    const present = this.#adversary.others(...this.absent)
    return present.length > 0 ? present : this.#adversary.others()
  }

  /** Changes the majority around `target`, which is usually its leader. */
  change(target: string): void {
    const { random } = this.#adversary
    this.#hasSwapped = this.absent.length > 1 && random.chance(this.#hasSwapped ? 0.15 : 0.55)
    const witness = this.#hasSwapped ? this.#swap(target) : this.#replace(target)
    if (random.chance(this.#rebootShare)) reboot(this.#adversary, [witness])
  }

  /** One node returns and another leaves, while `target` keeps working. Returns the node that has returned. */
  #swap(target: string): string {
    const adversary = this.#adversary
    const { absent, present } = this
    const stopped = (host: string) =>
      adversary.active('crash', 'pause').filter(({ fault }) => 'host' in fault && fault.host === host)
    const down = absent.filter((host) => stopped(host).length > 0)
    const returning = adversary.pick(down.length > 0 && adversary.random.chance(0.8) ? down : absent)
    const leaving = present.find((host) => host !== target) ?? target
    adversary.heal([...adversary.active('partition', 'one-way partition'), ...stopped(returning)])
    const cut = absent.filter((host) => host !== returning && !down.includes(host))
    this.#isolateEach(this.#mayCrash(leaving, 0.5) ? cut : [...cut, leaving])
    this.#latecomer = returning
    return returning
  }

  /** All absent nodes return, and all but one of the others leave, usually with `target`. Returns the one that stays. */
  #replace(target: string): string {
    const adversary = this.#adversary
    const { random, nodes } = adversary
    const { absent, present } = this
    const rest = present.filter((host) => host !== target)
    const latecomer = rest.find((host) => host === this.#latecomer && random.chance(0.7))
    const witness = latecomer ?? (random.chance(0.15) ? undefined : rest[0]) ?? target
    const candidates = [...new Set([target, ...present, ...absent])].filter((host) => host !== witness)
    const leaving = candidates.slice(0, Math.max(1, (nodes.length - 1) >> 1))
    const [first = target] = leaving
    adversary.heal(adversary.active('partition', 'one-way partition', 'crash', 'pause'))
    const [some, others] = [leaving.toSorted(), adversary.others(...leaving).sort()]
    if (random.chance(0.1) && adversary.allows('one-way partition'))
      adversary.inject({ kind: 'one-way partition', some, others }, OUTAGE_MS_MAX)
    else if (random.chance(1 / 3)) isolate(adversary, leaving, OUTAGE_MS_MAX)
    else this.#isolateEach(leaving.filter((host) => !this.#mayCrash(host, host === first ? 0.15 : 0.8)))
    this.#latecomer = absent.length === 1 ? absent[0] : undefined
    // A leader that is cut off takes these requests, and can't replicate them.
    for (let left = adversary.pick([0, 3, 6, 6]); left > 0; left--) adversary.probe(first, 1, 40 * (left - 1))
    return witness
  }

  /** Returns whether the node has crashed. */
  #mayCrash(host: string, probability: number): boolean {
    return this.#adversary.random.chance(probability) && reboot(this.#adversary, [host], OUTAGE_MS_MAX)[0] !== undefined
  }

  #isolateEach(hosts: readonly string[]): void {
    for (const [index, host] of hosts.entries()) {
      const others = this.#adversary.others(...hosts.slice(0, index + 1)).sort()
      if (others.length > 0) this.#adversary.inject({ kind: 'partition', some: [host], others }, OUTAGE_MS_MAX)
    }
  }
}
