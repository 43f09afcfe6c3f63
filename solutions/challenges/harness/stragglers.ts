/** A straggler is a single slow message. Unlike on a link that is held, the messages after it overtake it. */
import { Simulation } from '#message-passing/simulation'
import { InFlightMessage } from '#message-passing/simulation/network'

/** A simulation that can delay single messages. */
export class SimulationWithStragglers extends Simulation<string> {
  /** By link: the message that is being delayed, once one has arrived. */
  readonly #stragglers = new Map<string, { message?: InFlightMessage<string> }>()

  /** Delays the next message that arrives on a link, until the returned function is called. */
  delayNext(from: string, to: string): () => void {
    const link = `${from} ${to}`
    this.#stragglers.set(link, {})
    return () => {
      const late = this.#stragglers.get(link)?.message
      this.#stragglers.delete(link)
      if (late !== undefined) this.add(new InFlightMessage(this.network, this.nowMs, from, to, late.id, late.message))
    }
  }

  override deliver(message: InFlightMessage<string>): string | undefined {
    const straggler = this.#stragglers.size === 0 ? undefined : this.#stragglers.get(`${message.from} ${message.host}`)
    if (straggler === undefined || straggler.message !== undefined) return super.deliver(message)
    straggler.message = message
    return undefined
  }
}
