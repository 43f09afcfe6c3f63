/** The checkpoints of step 5a that precede the first leader. A program that elects one in time passes them all. */
import { type Cluster, peerOf, RECOVERY_MS } from '#minikv-checks/cluster/cluster.node'
import { ROUND_MS } from '#minikv-checks/cluster/moves.node'
import { scenario } from '#minikv-checks/cluster/scenario.node'
import { TEN } from '#minikv-checks/cluster/two-digits.node'
import type { Check } from '#minikv-checks/harness/check'
import { bulkOf, showReply } from '#minikv-checks/harness/reply'

/** Fails unless the node answers `PING`, and `INFO` with its role and term. */
export async function requireLocalAnswers(cluster: Cluster, node: string): Promise<void> {
  const promise = 'a node answers PING and INFO by itself, even without a majority'
  const options = { timeoutMs: 1_000, isQuiet: true }
  cluster.lab.expect(promise, ['PING'], await cluster.request(node, ['PING'], options), 'PONG')
  const reply = await cluster.request(node, ['INFO'], options)
  const lines = bulkOf(reply)?.split('\r\n') ?? []
  if (lines.some((line) => /^role:\S+$/.test(line)) && lines.some((line) => /^term:\d+$/.test(line))) return
  cluster.lab.failAbout(
    'terms',
    'INFO has the lines role:WORD and term:N',
    `At ${node}, INFO returned ${showReply(reply)}.`,
  )
}

/** Two nodes are a majority, and can't elect a leader unless each sends the other something. */
async function requireExchange(cluster: Cluster, promise: string, one: string, other: string): Promise<void> {
  const { lab, network } = cluster
  if (await lab.until(() => network.writes(one, other) > 0 && network.writes(other, one) > 0, RECOVERY_MS)) return
  const [from, to] = network.writes(one, other) === 0 ? [one, other] : [other, one]
  const seen = `${one} and ${other} had both been running for 5 s, and ${from} had sent nothing to ${to}.`
  lab.fail(promise, `${seen} Each has its own host and port in --peers: ${peerOf(from)} and ${peerOf(to)}.`)
}

/** The checks of checkpoints 5a.1 to 5a.5. */
export const LINK_CHECKS: readonly Check[] = [
  scenario({
    name: 'a node starts with --id and --peers, and answers PING and INFO',
    checkpoint: 1,
    seeds: 1,
    async run(cluster) {
      await cluster.start(...cluster.nodes)
      await cluster.lab.sleep(ROUND_MS)
      for (const node of cluster.nodes) await requireLocalAnswers(cluster, node)
    },
  }),
  scenario({
    name: 'two nodes send each other something, while the third is down',
    checkpoint: 2,
    seeds: 1,
    async run(cluster) {
      const [one = '', other = ''] = cluster.others()
      cluster.lab.note(`only ${one} and ${other} start`)
      await cluster.start(one, other)
      await requireExchange(cluster, 'two nodes exchange messages within 5 s', one, other)
      await cluster.lab.sleep(ROUND_MS) // a message or a refused connection may still end a process
    },
  }),
  scenario({
    name: 'a node reaches a peer that starts later',
    checkpoint: 3,
    seeds: 1,
    async run(cluster) {
      const [early = '', late = ''] = cluster.others()
      cluster.lab.note(`only ${early} starts`)
      await cluster.start(early)
      await cluster.lab.sleep(2_000)
      cluster.lab.note(`${late} starts`)
      await cluster.start(late)
      await requireExchange(cluster, 'a node connects again after its peer has refused', early, late)
    },
  }),
  scenario({
    name: 'nodes connect again after their connections are reset',
    checkpoint: 3,
    seeds: 1,
    async run(cluster) {
      const { lab, network } = cluster
      const [one = '', other = ''] = cluster.others()
      await cluster.start(one, other)
      await requireExchange(cluster, 'two nodes exchange messages within 5 s', one, other)
      await lab.sleep(1_000)
      cluster.reset(one, other)
      await lab.sleep(ROUND_MS)
      const writes = () => network.writes(one, other) + network.writes(other, one)
      const before = writes()
      if (await lab.until(() => writes() > before, RECOVERY_MS)) return
      lab.fail('a node connects again after a reset', `${one} and ${other} sent each other nothing for 5 s.`)
    },
  }),
  scenario({
    name: 'nodes without a leader start one election after another',
    checkpoint: 4,
    seeds: 1,
    async run(cluster) {
      const { lab, monitor, nodes } = cluster
      await cluster.start(...nodes)
      const idle = () => (monitor.lastTerm >= 0 ? undefined : nodes.find((node) => monitor.term(node) < 2))
      await lab.until(() => idle() === undefined, RECOVERY_MS)
      const node = idle()
      if (node === undefined) return
      const seen = `After 5 s there was no leader, and INFO at ${node} showed term ${monitor.term(node)}.`
      lab.failAbout('terms', 'a node raises its term at every election timeout', seen)
    },
  }),
  scenario({
    name: "a node that starts late adopts its peer's term",
    checkpoint: 5,
    seeds: 2,
    async run(cluster, seed) {
      const { lab, monitor } = cluster
      const [early = '', late = ''] = cluster.others()
      lab.note(`only ${early} starts`)
      await cluster.start(early)
      await lab.sleep(RECOVERY_MS)
      if (seed % 2 === 0) cluster.split()
      lab.note(`${late} starts`)
      await cluster.start(late)
      if (seed % 2 === 0) {
        // They meet when one term has two digits, and the other has one. With PreVote, neither term rises.
        await lab.until(
          () => monitor.term(early) < 2 || (monitor.term(early) >= TEN && monitor.term(late) >= 2),
          RECOVERY_MS,
        )
        cluster.reset(early)
        cluster.heal()
      }
      const hasCaughtUp = () => monitor.lastTerm >= 0 || monitor.term(late) >= monitor.term(early)
      if (await lab.until(hasCaughtUp, RECOVERY_MS)) return
      const seen = `After 5 s, ${early} was in term ${monitor.term(early)}, and ${late} only in term ${monitor.term(late)}.`
      lab.failAbout('terms', 'a node adopts any newer term that it sees', seen)
    },
  }),
]
