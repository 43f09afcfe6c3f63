/** What the replies to `MEMBER` commands prove about a cluster's members. An ID joins and leaves at most once. */
import { errorCode } from '#minikv-checks/harness/reply'

/** A change of one member. */
export type Change = readonly [verb: 'ADD' | 'REMOVE', node: string]

export class Membership {
  /** The members when the cluster first starts. */
  readonly founders: readonly string[]
  /** The changes that are known to be committed, such as `ADD d`. */
  readonly #committed: Set<string>
  /** For each change, how many of its commands may still take effect. */
  readonly #open = new Map<string, number>()
  readonly #nodes: readonly string[]

  constructor(nodes: readonly string[], founders: readonly string[]) {
    this.founders = founders
    this.#nodes = nodes
    this.#committed = new Set(founders.map((node) => `ADD ${node}`))
  }

  /** The members after the changes that are known to be committed. */
  get members(): readonly string[] {
    return this.#nodes.filter((node) => this.#committed.has(`ADD ${node}`) && !this.#committed.has(`REMOVE ${node}`))
  }

  /** The nodes that a command with an unknown outcome may add or remove, now or later. */
  get doubtful(): readonly string[] {
    const { members } = this
    const isOpen = (change: string) => (this.#open.get(change) ?? 0) > 0 && !this.#committed.has(change)
    return this.#nodes.filter((node) => isOpen(`ADD ${node}`) || (members.includes(node) && isOpen(`REMOVE ${node}`)))
  }

  /** Whether these nodes are a majority, whatever becomes of the doubtful ones, and of those in `changing`. */
  isMajority(nodes: readonly string[], ...changing: readonly string[]): boolean {
    const [members, doubtful] = [this.members, [...this.doubtful, ...changing]]
    const present = members.filter((node) => nodes.includes(node) && !doubtful.includes(node))
    const absent = new Set([...members, ...doubtful].filter((node) => !nodes.includes(node)))
    return present.length > absent.size
  }

  /** Whether these nodes are a majority for some outcome of the doubtful changes. */
  mayBeMajority(nodes: readonly string[]): boolean {
    const { members, doubtful } = this
    const present = nodes.filter((node) => members.includes(node) || doubtful.includes(node))
    return present.length > members.filter((node) => !nodes.includes(node) && !doubtful.includes(node)).length
  }

  /** Records that a command is sent. Call the result with its reply. */
  begin(change: Change): (reply: string) => void {
    const count = (by: number) => this.#open.set(change.join(' '), (this.#open.get(change.join(' ')) ?? 0) + by)
    count(1)
    return (reply) => {
      if (reply === 'OK') this.commit(change)
      if (['ERR', 'NOTDONE'].includes(errorCode(reply) ?? '')) count(-1)
    }
  }

  /** Records that a change is committed. */
  commit(change: Change): void {
    this.#committed.add(change.join(' '))
  }
}
