/** The operator of the random check of step 7d, who adds the spare hosts and removes the first members, one in each round. */
import type { Cluster } from '#minikv-checks/cluster/cluster.node'
import type { Change } from '#minikv-checks/cluster/membership'
import { ROUND_MS } from '#minikv-checks/cluster/moves.node'
import { ask, commit, requireAgreement, startSpare } from '#minikv-checks/members/operator.node'
import { SAME_MEMBERS } from '#minikv-checks/members/removal.node'
import type { Operation } from '#minikv-checks/random/rounds.node'

/** The sizes between which the cluster moves. If two changes swap their order, it can be one smaller or larger. */
const SIZES = { least: 2, most: 4 }

export class Changes {
  readonly #cluster: Cluster
  readonly #founders: string[]
  readonly #spares: string[]
  /** The change of the next round, if this round has already tried it. */
  #rival: Change | undefined

  constructor(cluster: Cluster) {
    this.#cluster = cluster
    this.#founders = cluster.others()
    this.#spares = cluster.nodes.filter((node) => !cluster.members.includes(node))
  }

  /** Returns what the operator does in the next round. */
  async next(): Promise<Operation | undefined> {
    const cluster = this.#cluster
    const { lab, monitor, random } = cluster
    const change = this.#rival ?? (await this.#draw())
    this.#rival = change !== undefined && random.chance(0.5) ? await this.#draw() : undefined
    if (change === undefined) return undefined
    const [[verb, node], rival] = [change, this.#rival]
    const replies: Promise<string>[] = []
    return {
      node,
      begin: () => {
        const leader = cluster.leaderAmong(cluster.working)
        const at = leader !== undefined && random.chance(0.9) ? leader : cluster.pick(cluster.members)
        replies.push(ask(cluster, at, change))
      },
      insist: async () => {
        for (const leader of cluster.working.filter((each) => monitor.isLeader(each)))
          replies.push(ask(cluster, leader, rival ?? change))
        await lab.sleep(ROUND_MS / 2)
      },
      finish: async () => {
        await Promise.all(replies)
        await cluster.start(...cluster.membership.doubtful)
        await cluster.leader()
        if (cluster.majority !== undefined) await requireAgreement(cluster, SAME_MEMBERS)
        if ((await commit(cluster, change)) && verb === 'REMOVE' && random.chance(0.6)) cluster.crash('kill', node)
      },
    }
  }

  async #draw(): Promise<Change | undefined> {
    const cluster = this.#cluster
    const [founders, spares] = [this.#founders, this.#spares]
    const size = founders.length + (cluster.nodes.length - cluster.membership.founders.length - spares.length)
    const mayRemove = founders.length > 0 && size > SIZES.least
    const spare = size < SIZES.most && !(mayRemove && cluster.random.chance(0.5)) ? spares.shift() : undefined
    if (spare !== undefined) {
      await startSpare(cluster, spare)
      return ['ADD', spare]
    }
    const leader = cluster.leaderAmong(founders)
    const at = leader !== undefined && cluster.random.chance(0.5) ? founders.indexOf(leader) : 0
    const [founder] = mayRemove ? founders.splice(at, 1) : []
    return founder === undefined ? undefined : ['REMOVE', founder]
  }
}
