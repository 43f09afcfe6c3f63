/** Step 5a: electing a leader. */
import { type Cluster, RECOVERY_MS } from '#minikv-checks/cluster/cluster.node'
import { requireLocalAnswers } from '#minikv-checks/cluster/links.node'
import { boot, isPreCandidate, ROUND_MS } from '#minikv-checks/cluster/moves.node'
import { list, type Nodes } from '#minikv-checks/cluster/network.node'
import { scenario, variant } from '#minikv-checks/cluster/scenario.node'
import { reachTermTen } from '#minikv-checks/cluster/two-digits.node'
import type { Check } from '#minikv-checks/harness/check'

/** Several election timeouts of most designs. */
const WATCH_MS = 2_500

/** Fails if one of these nodes, which have no way to a majority, wins a term. */
async function requireNoWinner(cluster: Cluster, minority: Nodes): Promise<void> {
  const { lab, monitor } = cluster
  const isApart = (node: string) => cluster.working.filter((other) => cluster.network.isOpen(other, node)).length
  if (minority.some((node) => isApart(node) > cluster.nodes.length / 2)) return
  const known = new Set(monitor.leaders.keys())
  const win = () => [...monitor.leaders].find(([term, node]) => minority.includes(node) && !known.has(term))
  await lab.until(() => win() !== undefined, WATCH_MS)
  const [term, node] = win() ?? []
  if (node === undefined) return
  const seen = `${node} became the leader of term ${term}, but only ${list(minority)} of ${cluster.nodes.length} nodes could vote for it.`
  lab.failAbout('votes of a majority', 'a node needs a majority to become leader', seen)
}

/** Lets the time pass that the cluster has to settle, and then requires one leader that stays. */
async function requireStableLeader(cluster: Cluster): Promise<void> {
  const { lab, monitor, nodes } = cluster
  const state = () =>
    nodes.flatMap((node) => (monitor.isLeader(node) ? `${node} in term ${monitor.term(node)}` : [])).join(' and ')
  await lab.sleep(RECOVERY_MS)
  const before = state()
  if (nodes.filter((node) => monitor.isLeader(node)).length !== 1)
    lab.fail('5 s after the last fault, exactly one node leads', `INFO showed role:leader on ${before || 'no node'}.`)
  if (await lab.until(() => state() !== before, WATCH_MS))
    lab.fail('without faults, the leader stays', `${before} lost its role, although there had been no fault for 5 s.`)
}

/** Returns the next of these nodes to raise its term, or to ask for votes in a trial. */
async function nextCandidate(cluster: Cluster, nodes: Nodes): Promise<string | undefined> {
  const { lab, monitor } = cluster
  await lab.until(() => nodes.every((node) => monitor.term(node) >= 0), ROUND_MS)
  const term = Math.max(...nodes.map((node) => monitor.term(node)))
  const sentBy = (node: string) => cluster.nodes.reduce((sum, to) => sum + cluster.network.sent(node, to), 0)
  const sent = nodes.map(sentBy)
  const find = () =>
    nodes.find((node, at) => monitor.term(node) > term || (isPreCandidate(cluster, node) && sentBy(node) !== sent[at]))
  await lab.until(() => find() !== undefined, cluster.patienceMs)
  return find()
}

/** The checks of checkpoints 5a.6 and 5a.7, the simplest first. */
export const ELECTION_CHECKS: readonly Check[] = [
  scenario({
    name: 'nodes may start in any order, and one alone never leads',
    checkpoint: 6,
    seeds: 2,
    async run(cluster) {
      const [first = '', second = '', third = ''] = cluster.others()
      cluster.lab.note(`only ${first} starts`)
      await cluster.start(first)
      await requireNoWinner(cluster, [first])
      await requireLocalAnswers(cluster, first)
      for (const node of [second, third]) {
        cluster.lab.note(`${node} starts`)
        await cluster.start(node)
        await cluster.leader()
      }
      cluster.crash('kill', await cluster.leader())
      await cluster.leader()
    },
  }),
  scenario({
    name: 'two of five nodes never elect a leader, and three do',
    checkpoint: 6,
    seeds: 2,
    size: 5,
    async run(cluster, seed) {
      const [leader, first, second, third, fourth] = await boot(cluster)
      const minority = [first, variant(seed, [second, leader])]
      cluster.split(minority, cluster.others(...minority))
      await requireNoWinner(cluster, minority)
      await cluster.leader()
      cluster.heal()
      cluster.crash('kill', third, fourth)
      await cluster.leader()
    },
  }),
  scenario({
    name: 'exactly half of the nodes elect no leader, and one more does',
    checkpoint: 6,
    seeds: 2,
    size: [4, 2],
    async run(cluster) {
      const nodes = cluster.others()
      const half = nodes.slice(0, nodes.length / 2)
      cluster.lab.note(`of ${nodes.length} nodes, only ${list(half)} ${half.length === 1 ? 'starts' : 'start'}`)
      await cluster.start(...half)
      await requireNoWinner(cluster, half)
      const [next = ''] = nodes.slice(half.length)
      cluster.lab.note(`${next} starts`)
      await cluster.start(next)
      await cluster.leader()
    },
  }),
  scenario({
    name: 'a cluster of one node elects itself',
    checkpoint: 6,
    seeds: 1,
    size: 1,
    async run(cluster) {
      await cluster.start('a')
      if (await cluster.lab.until(() => cluster.monitor.isLeader('a'), RECOVERY_MS)) return
      const seen =
        "--peers lists only a, so its own vote is a majority, and no other vote will arrive. After 5 s, a's INFO still did not show role:leader."
      cluster.lab.failAbout('votes of a majority', 'a candidate with the votes of a majority becomes the leader', seen)
    },
  }),
  scenario({
    name: 'two candidates never win the same term',
    checkpoint: 6,
    seeds: 10,
    async run(cluster, seed) {
      const { lab, monitor } = cluster
      const [voter = '', ...rivals] = cluster.others()
      const [one = '', other = ''] = rivals
      // The rivals campaign in the same term. They reach the voter at once, or sequentially, or each other first.
      cluster.split()
      await cluster.start(...cluster.nodes)
      cluster.pause(voter)
      await lab.until(() => monitor.term(one) > 0 && monitor.term(one) === monitor.term(other), cluster.patienceMs)
      cluster.resume(voter)
      const first = variant(seed, [undefined, [voter, one], [one, other]])
      if (first !== undefined) {
        cluster.split(first)
        await lab.until(() => monitor.lastTerm >= 0, ROUND_MS)
        await lab.sleep(cluster.pick([0, 30]))
      }
      cluster.split([voter, one], [voter, other])
      await lab.sleep(ROUND_MS)
      cluster.heal()
      await cluster.leader()
    },
  }),
  scenario({
    name: 'a vote that arrives late does not count in a later term',
    checkpoint: 6,
    seeds: 12,
    async run(cluster) {
      const { lab, monitor } = cluster
      const [candidate = '', ...voters] = cluster.others()
      const headStartMs = cluster.patienceMs / 8
      cluster.block(voters, [candidate])
      cluster.block([candidate], voters)
      await cluster.start(candidate)
      await lab.sleep(headStartMs)
      await cluster.start(...voters)
      await nextCandidate(cluster, [candidate])
      await lab.sleep(cluster.pick([0, headStartMs / 2])) // the later they vote, the later they campaign themselves
      cluster.unblock([candidate], voters)
      await lab.sleep(40)
      cluster.block([candidate], voters)
      await nextCandidate(cluster, [candidate])
      cluster.unblock(voters.slice(0, 1), [candidate])
      await lab.until(() => voters.some((voter) => monitor.isLeader(voter)), cluster.patienceMs)
    },
  }),
  scenario({
    name: "a candidate's votes do not count in its next election",
    checkpoint: 6,
    seeds: 2,
    size: [5, 4],
    async run(cluster) {
      const { lab, monitor } = cluster
      const [one = '', other = '', late = ''] = cluster.others()
      lab.note(`only ${one} and ${other} start`)
      await cluster.start(one, other)
      const candidate = (await nextCandidate(cluster, [one, other])) ?? one
      await lab.sleep(ROUND_MS)
      cluster.crash('kill', candidate === one ? other : one)
      await lab.sleep(ROUND_MS)
      const term = monitor.term(candidate)
      if (!(await lab.until(() => monitor.term(candidate) > term, cluster.patienceMs))) return
      lab.note(`${candidate} has started its next election, and ${late} starts`)
      await cluster.start(late)
      await requireNoWinner(cluster, [candidate, late])
    },
  }),
  scenario({
    name: 'three nodes elect one leader, and keep it',
    checkpoint: 7,
    seeds: 2,
    async run(cluster, seed) {
      if (seed % 2 === 0 && cluster.acts()) {
        cluster.lab.splitWrites()
        cluster.network.slowDown(19)
      }
      await cluster.start(...cluster.nodes)
      await cluster.lab.sleep(ROUND_MS)
      for (const node of cluster.nodes) await requireLocalAnswers(cluster, node)
      await cluster.leader()
      await requireStableLeader(cluster)
    },
  }),
  scenario({
    name: 'a leader that is killed, paused or cut off is replaced',
    checkpoint: 7,
    seeds: 6,
    async run(cluster, seed) {
      cluster.network.dropsPackets = true
      const [leader] = await boot(cluster)
      const fault = variant(seed, ['kill', 'pause', 'cut', 'reset', 'reset', 'power failure'])
      for (let count = 0; fault === 'reset' && count < 3; count++) {
        cluster.reset(...cluster.nodes)
        await cluster.lab.sleep(cluster.random.integer(1, 400))
      }
      if (fault === 'pause') cluster.pause(leader)
      else if (fault === 'cut') cluster.isolate(leader)
      else cluster.crash(fault === 'reset' ? 'kill' : fault, await cluster.leader())
      await cluster.leader()
      if (fault !== 'pause' && fault !== 'cut') return
      cluster.resume(leader)
      cluster.heal()
      await requireStableLeader(cluster)
    },
  }),
  scenario({
    name: 'a follower that has a leader gives no second vote in that term',
    checkpoint: 7,
    seeds: 3,
    async run(cluster) {
      const { lab, monitor } = cluster
      const [voter = '', winner = '', rival = ''] = cluster.others()
      cluster.split()
      await cluster.start(winner, rival)
      await lab.sleep(cluster.patienceMs / 5) // so that the voter's own timeout comes last
      await cluster.start(voter)
      const areRivals = () => monitor.term(winner) > 0 && monitor.term(winner) === monitor.term(rival)
      await lab.until(areRivals, cluster.patienceMs)
      cluster.split([voter, winner])
      await lab.until(() => monitor.lastTerm >= 0, ROUND_MS)
      await lab.sleep(ROUND_MS / 2) // the first heartbeat arrives before the rival's request
      cluster.split([voter, winner], [voter, rival])
      await lab.sleep(ROUND_MS)
    },
  }),
  scenario({
    name: 'a leader makes way for the next when the terms reach two digits',
    checkpoint: 7,
    seeds: 1,
    async run(cluster) {
      const { lab, monitor } = cluster
      await boot(cluster)
      const old = await reachTermTen(cluster)
      const term = monitor.lastTerm
      cluster.heal()
      if (await lab.until(() => monitor.term(old) >= term, RECOVERY_MS)) return
      const seen = `5 s after the repair, ${old} was still in term ${monitor.term(old)}, although term ${term} had a leader.`
      lab.failAbout('terms', 'a node adopts any newer term that it sees', seen)
    },
  }),
]
