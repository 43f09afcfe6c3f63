/** Reports a run's messages to the search, and waits for those that are rare in the search so far. */
import type { Adversary } from '#challenges/adversary/adversary'
import type { Cluster } from '#challenges/harness/cluster'
import type { Body } from '#challenges/node'
import { type Exchange, MessageFeatures } from '#message-passing/simulation/message-features'

/** Counts a feature of a message, and returns how often it has appeared per run. */
export type Observe = (feature: string, exchange: Exchange) => number

/** Even a message that has never appeared passes sometimes, or no run would get past the first step of a recovery. */
const PROBABILITY_MAX = 0.6
/** The busiest receiver is chosen from this many messages. */
const WINDOW = 24

/** Watches the messages between nodes, and between nodes and services. */
export class RareMessages {
  readonly #adversary: Adversary
  readonly #cluster: Cluster
  readonly #observe: Observe
  readonly #features = new MessageFeatures(['msg_id', 'in_reply_to', 'text'])
  readonly #receivers: string[] = []
  #offer: ((exchange: Exchange, timesPerRun: number) => void) | undefined

  constructor(adversary: Adversary, cluster: Cluster, observe: Observe) {
    this.#adversary = adversary
    this.#cluster = cluster
    this.#observe = observe
    const { onSend } = cluster
    cluster.onSend = (from, to, body, hasUnsyncedWrites) => {
      onSend?.(from, to, body, hasUnsyncedWrites)
      this.#see({ node: from, peer: to, isSent: true }, body)
    }
    cluster.onReceive = (from, to, body) => this.#see({ node: to, peer: from, isSent: false }, body)
  }

  /** Returns the one of `nodes` that has received the most lately. A leader that is cut off still sends the most. */
  busiest(nodes: readonly string[]): string {
    const count = (node: string): number => this.#receivers.filter((each) => each === node).length
    return nodes.reduce((busiest, node) => (count(node) > count(busiest) ? node : busiest))
  }

  /** Returns a message, or undefined after the timeout. One that appears once per run has the chance `eagerness`. */
  next(eagerness: number, timeoutMs: number): Promise<Exchange | undefined> {
    const adversary = this.#adversary
    return new Promise((resolve) => {
      const finish = (exchange?: Exchange): void => {
        if (this.#offer === offer) this.#offer = undefined
        resolve(exchange)
      }
      const offer = (exchange: Exchange, timesPerRun: number): void => {
        if (adversary.random.chance(Math.min(PROBABILITY_MAX, eagerness / timesPerRun))) finish(exchange)
      }
      this.#offer = offer
      this.#cluster.simulation.at(adversary.nowMs + timeoutMs, () => finish())
    })
  }

  #see(exchange: Exchange, body: Body): void {
    const { node, peer, isSent } = exchange
    const { nodes, clients } = this.#cluster
    if (!this.#adversary.isActive || node === peer || !nodes.includes(node) || clients.has(peer)) return
    if (!isSent && this.#receivers.push(node) > WINDOW) this.#receivers.shift()
    const [sequence, content] = this.#features.of(exchange, body)
    const timesPerRun = Math.min(this.#observe(sequence, exchange), this.#observe(content, exchange))
    this.#offer?.(exchange, timesPerRun)
  }
}
