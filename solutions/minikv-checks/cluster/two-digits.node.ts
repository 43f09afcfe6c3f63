/** Takes terms and indexes from one digit to two, where their order as text differs from their order as numbers. */
import { type Cluster, RECOVERY_MS } from '#minikv-checks/cluster/cluster.node'
import { ROUND_MS, serve } from '#minikv-checks/cluster/moves.node'

/** The first number with two digits. */
export const TEN = 10

/** Has the leader execute `INCR n` several times, each in an entry of its own. */
export async function countUp(cluster: Cluster, count: number): Promise<void> {
  for (let done = 0; done < count; done++) await serve(cluster, 'INCR', 'n')
}

/**
 * Cuts off one leader after another, because with PreVote nothing else raises the term. Returns the last leader of a term
 * below 10, which is still cut off. `whileLeading` runs in each of those terms.
 */
export async function reachTermTen(cluster: Cluster, whileLeading?: () => Promise<unknown>): Promise<string> {
  const { lab, monitor } = cluster
  let old = await cluster.leader()
  for (let round = 0; round < TEN && monitor.lastTerm < TEN; round++) {
    cluster.heal()
    await lab.until(() => cluster.members.every((node) => monitor.term(node) === monitor.lastTerm), RECOVERY_MS)
    await whileLeading?.()
    await lab.sleep(ROUND_MS)
    old = await cluster.leader()
    cluster.isolate(old)
    await cluster.leader()
  }
  lab.aimsAt('only the old leader is in a term below 10', monitor.term(old) < TEN && monitor.lastTerm >= TEN)
  return old
}
