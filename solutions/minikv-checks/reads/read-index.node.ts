/** Checkpoints 7c.1 and 7c.2: reads that need no log entry, at the leader and at a follower. */
import { awaitAim, commitIndexAt, lastIndexAt } from '#minikv-checks/cluster/aims.node'
import { type Cluster, peerOf, RECOVERY_MS } from '#minikv-checks/cluster/cluster.node'
import { bootWithData, requireNoResult } from '#minikv-checks/cluster/demands.node'
import { requireOrder } from '#minikv-checks/cluster/first-writes.node'
import { bulk, isPreCandidate, offer, ROUND_MS, serve } from '#minikv-checks/cluster/moves.node'
import { list } from '#minikv-checks/cluster/network.node'
import { requireResult } from '#minikv-checks/cluster/retries.node'
import { scenario, variant } from '#minikv-checks/cluster/scenario.node'
import { TEN } from '#minikv-checks/cluster/two-digits.node'
import type { Check } from '#minikv-checks/harness/check'
import { apply, NIL } from '#minikv-checks/harness/model'
import { type Command, isSuccess, showReply } from '#minikv-checks/harness/reply'

/** The promise that a stale read breaks. */
export const READS_LATEST = 'a read returns the latest acknowledged write'
const CONFIRMED = 'a GET waits until a majority has confirmed the leader'
/** A little longer than the time between the heartbeats of most designs. */
const HEARTBEAT_MS = 130
/** A program may also write for reasons of its own, so only this many writes in a row are blamed on the reads. */
const TRIES = 3

function filesOf(cluster: Cluster, node: string): Buffer {
  const { disk } = cluster.lab.program(node)
  return Buffer.concat(disk.files().map((file) => disk.read(file)))
}

/** Fails if a disk changes whenever `count` reads are sent together. */
async function requireNoWrite(cluster: Cluster, node: string, count: number): Promise<void> {
  const { lab, nodes } = cluster
  const commands = Array.from({ length: count }, (_, index) => ['GET', index % 2 === 0 ? 'x' : 'missing'])
  const client = lab.connect(node, { name: `at ${node}`, isQuiet: count > 1 })
  const what = count === 1 ? 'GET x' : `a pipeline of ${count} GETs`
  let changed: readonly string[] = []
  for (let tries = 0; tries < TRIES; tries++) {
    const before = new Map(nodes.map((each) => [each, filesOf(cluster, each)]))
    const error = (await client.pipeline(commands)).find((reply) => !isSuccess(reply))
    if (error !== undefined)
      lab.fail('every node of a healthy cluster serves a GET', `At ${node}, ${what} returned ${showReply(error)}.`)
    await lab.sleep(ROUND_MS)
    changed = nodes.filter((each) => !before.get(each)?.equals(filesOf(cluster, each)))
    if (changed.length === 0) return client.close()
  }
  const role = cluster.monitor.isLeader(node) ? 'leader' : 'follower'
  const seen = `A client sent ${what} to the ${role} ${node} ${TRIES} times. Each time, files changed on ${list(changed)}.`
  lab.fail('a GET writes nothing to any disk', seen)
}

/** Cuts a node off, and sends it a read. Its peers' answers to earlier messages may then arrive, and prove nothing. */
async function readWhileCutOff(cluster: Cluster, node: string, late: 'none' | 'heartbeat' | 'read'): Promise<void> {
  const others = cluster.others(node)
  if (late !== 'none') {
    const answers = () => others.reduce((sum, other) => sum + cluster.network.sent(other, node), 0)
    const before = answers()
    cluster.block(others, [node])
    if (late === 'read') await offer(cluster, node, ['GET', 'y'])
    await cluster.lab.sleep(late === 'read' ? 20 : HEARTBEAT_MS)
    cluster.lab.aimsAt('an answer to an earlier message is held up', answers() > before)
  }
  cluster.isolate(node)
  // A node might also fall back to its own copy when it steps down, or at the read's deadline.
  const reading = requireNoResult(cluster, CONFIRMED, node, ['GET', 'x'], late === 'none' ? RECOVERY_MS : undefined)
  await cluster.lab.sleep(5)
  if (late !== 'none') cluster.unblock(others, [node])
  await reading
}

/** Tries to make both followers campaign for the same term. The loser then enters it without a message from another node. */
async function electBetweenRivals(cluster: Cluster, leader: string): Promise<void> {
  const { lab, network } = cluster
  const rivals = cluster.others(leader)
  await cluster.reboot('kill', leader)
  await lab.sleep(ROUND_MS / 2) // it has read its disk
  cluster.pause(leader)
  cluster.split(...rivals.map((rival) => [leader, rival]))
  const counts = rivals.map((rival) => network.sent(rival, leader))
  const haveAsked = () => rivals.every((rival, at) => network.sent(rival, leader) > (counts[at] ?? 0))
  await lab.until(haveAsked, cluster.patienceMs)
  await lab.sleep(ROUND_MS / 4)
  // Without PreVote, the third node campaigns for that term too, and no node wins it.
  const hasPreVote = rivals.some((rival) => isPreCandidate(cluster, rival))
  cluster.resume(leader)
  await lab.sleep(ROUND_MS)
  cluster.heal()
  await serve(cluster, 'SET', 'x', '2')
  const winner = await cluster.leader()
  const hasLost = (node: string) => node !== winner && cluster.inspector.stateOf(node)?.votedFor === node
  if (hasPreVote) lab.aimsAt("a follower has campaigned for the leader's term", rivals.some(hasLost))
  await lab.sleep(HEARTBEAT_MS)
}

/** Sends reads every few milliseconds, to hit a moment that can't be seen from outside. */
async function readOften(cluster: Cluster, node: string): Promise<void> {
  const replies: Promise<string>[] = []
  for (const pauseMs of [1, 2, 3, 4, 5, 7, 10, 15, 20]) {
    replies.push(cluster.send(node, 'GET', 'x'))
    await cluster.lab.sleep(pauseMs)
  }
  await cluster.within(4 * ROUND_MS, Promise.all(replies))
}

/** Sends so many writes that a repair of the log takes several round trips. */
async function lengthenLog(cluster: Cluster, node: string, count: number): Promise<void> {
  if (!cluster.acts()) return
  cluster.lab.note(`at ${node}: ${count} × SET y 1`)
  const write = () => cluster.request(node, ['SET', 'y', '1'], { isQuiet: true, isUnrecorded: true, timeoutMs: 500 })
  await cluster.within(2 * ROUND_MS, Promise.all(Array.from({ length: count }, write)))
}

/** The next leader has a write, but doesn't know that it is committed. Its only follower lags, which delays its first commit. */
async function readAtNewLeader(cluster: Cluster, seed: number): Promise<void> {
  const [old, heir, behind] = await bootWithData(cluster)
  const lag = variant(seed, ['one write', 'several messages', 'several messages', 'none'])
  if (lag !== 'none') cluster.block([old], [behind])
  if (lag === 'several messages') for (const key of 'yz') await serve(cluster, 'SET', key, bulk(key))
  await serve(cluster, 'SET', 'x', '2')
  const index = commitIndexAt(cluster, old)
  cluster.reset(old)
  cluster.crash('kill', old)
  if (seed % 4 === 3) await cluster.reboot('kill', heir)
  const leader = await cluster.leader()
  cluster.lab.aimsAt("the new leader doesn't know that the write is committed", commitIndexAt(cluster, leader) < index)
  if (seed % 4 !== 2) return readOften(cluster, leader)
  // The lagging follower asks too. The old leader returns, so that the first commit doesn't wait for that follower.
  const answers = cluster.network.sent(behind, leader)
  await cluster.lab.until(() => cluster.network.sent(behind, leader) > answers, ROUND_MS)
  cluster.block([leader], [behind])
  const reading = Promise.all([readOften(cluster, leader), readOften(cluster, behind)])
  await cluster.start(old)
  await cluster.within(4 * ROUND_MS, cluster.send(leader, 'GET', 'x'))
  cluster.heal()
  await reading
}

/** Sends reads and writes on one connection, a few at a time and without waiting for replies. */
async function requireOrderInPieces(cluster: Cluster, node: string): Promise<void> {
  const { lab, random } = cluster
  await requireOrder(cluster, node)
  const client = lab.connect(node, { name: `at ${node}` })
  const commands: Command[] = []
  const batches: Promise<string[]>[] = []
  for (let piece = 0; piece < 8; piece++) {
    const names = cluster.pick([['GET'], ['INCR'], ['GET', 'INCR'], ['INCR', 'GET'], ['GET', 'INCR', 'GET']])
    commands.push(...names.map((name) => [name, 'n']))
    batches.push(client.pipeline(commands.slice(-names.length)))
    await lab.sleep(random.uniform() * cluster.pick([1, 25]))
  }
  const replies = (await Promise.all(batches)).flat()
  if (!replies.every(isSuccess)) return
  let state = NIL
  for (const [index, command] of commands.entries()) {
    const next = apply(state, command)
    lab.expect("one connection's commands take effect in order", command, replies[index] ?? '', next.reply)
    state = next.state
  }
}

/** Resets only the connections that one node has opened to another. What they carry is lost. */
function resetOutgoing(cluster: Cluster, from: string, to: string): void {
  if (!cluster.acts()) return
  cluster.lab.noteFault(`the connections from ${from} to ${to} are reset`)
  const opened = cluster.lab.world.tcp.socketsOf(from).filter(({ remote }) => peerOf(to) === `${to}=${remote}`)
  cluster.lab.aimsAt('only the way back from the leader breaks', opened.length === 1)
  for (const end of opened.flatMap((socket) => [socket, socket.peer])) {
    end.pipe.clear()
    end.lose('connection reset')
  }
}

/** The checks of checkpoint 7c.1, the simplest first. */
export const LEADER_READ_CHECKS: readonly Check[] = [
  scenario({
    name: 'a GET at the leader writes nothing to any disk',
    seeds: 2,
    async run(cluster, seed) {
      const [leader] = await bootWithData(cluster)
      await requireNoWrite(cluster, leader, variant(seed, [1, 20]))
    },
  }),
  scenario({
    name: 'a leader that is cut off answers no GET, whatever its clock says',
    seeds: 1,
    async run(cluster) {
      const [leader] = await bootWithData(cluster)
      await serve(cluster, 'GET', 'x')
      await readWhileCutOff(cluster, leader, 'none')
    },
  }),
  scenario({
    name: 'replies to earlier heartbeats confirm no GET',
    seeds: 5,
    async run(cluster, seed) {
      const [first] = await bootWithData(cluster)
      const election = variant(seed, ['none', 'none', 'plain', 'plain', 'contested'])
      // The followers remember the first leader's rounds of heartbeats, whose numbers the next one may use again.
      if (election !== 'none') for (let count = 0; count < 5; count++) await serve(cluster, 'GET', 'x')
      if (election === 'contested') await electBetweenRivals(cluster, first)
      if (election === 'plain') {
        await cluster.reboot('kill', first)
        await serve(cluster, 'SET', 'x', '2')
      }
      await readWhileCutOff(cluster, await cluster.leader(), variant(seed, ['read', 'heartbeat']))
    },
  }),
  scenario({
    name: 'one follower of four confirms no GET, however often it replies',
    seeds: 1,
    size: 5,
    async run(cluster) {
      const [leader, follower] = await bootWithData(cluster)
      cluster.split([leader, follower], cluster.others(leader, follower))
      await Promise.all(
        [leader, leader, follower].map((node) => requireNoResult(cluster, CONFIRMED, node, ['GET', 'x'])),
      )
    },
  }),
  scenario({
    name: 'exactly half of the nodes confirm no GET',
    seeds: 2,
    size: [4, 2],
    async run(cluster) {
      const [leader] = await bootWithData(cluster)
      cluster.crash('kill', ...cluster.others(leader).slice(0, cluster.nodes.length / 2))
      await requireNoResult(cluster, CONFIRMED, leader, ['GET', 'x'])
    },
  }),
  scenario({
    name: 'each GET needs its own confirmation, also the tenth',
    seeds: 1,
    async run(cluster) {
      await bootWithData(cluster)
      for (let count = 0; count <= TEN; count++) {
        const leader = await cluster.leader()
        cluster.isolate(leader)
        await requireNoResult(cluster, CONFIRMED, leader, ['GET', 'x'], ROUND_MS / 4)
        cluster.heal()
        await cluster.lab.sleep(ROUND_MS / 2)
      }
    },
  }),
  scenario({
    name: 'a new leader answers no GET before it knows what is committed',
    seeds: 4,
    promise: READS_LATEST,
    run: readAtNewLeader,
  }),
  scenario({
    name: 'a GET at the leader keeps its place among the writes of a pipeline',
    seeds: 2,
    async run(cluster) {
      const [leader] = await bootWithData(cluster)
      await requireOrderInPieces(cluster, leader)
    },
  }),
]

/** The checks of checkpoint 7c.2, the simplest first. */
export const FOLLOWER_READ_CHECKS: readonly Check[] = [
  scenario({
    name: 'a GET at a follower writes nothing to any disk',
    seeds: 2,
    async run(cluster, seed) {
      const [, follower] = await bootWithData(cluster)
      await requireNoWrite(cluster, follower, variant(seed, [1, 20]))
    },
  }),
  scenario({
    name: 'a follower that lags serves a GET only once it has caught up',
    seeds: 4,
    promise: READS_LATEST,
    async run(cluster, seed) {
      const [leader, follower] = await bootWithData(cluster)
      await serve(cluster, 'GET', 'x')
      await cluster.within(ROUND_MS, cluster.send(follower, 'GET', 'x'))
      cluster.block([leader], [follower])
      if (seed % 2 === 0) await serve(cluster, 'SET', 'y', bulk('y'))
      if (seed % 4 === 0) {
        // An earlier read waits there too, for an index that the follower reaches sooner.
        await serve(cluster, 'SET', 'y', bulk('w'))
        await offer(cluster, follower, ['GET', 'x'])
        await serve(cluster, 'SET', 'y', bulk('z'))
      }
      for (const value of '23') await serve(cluster, 'SET', 'x', value)
      if (seed % 4 > 1) cluster.reset(follower)
      else await offer(cluster, follower, ['GET', 'x'])
      cluster.heal()
      const { network, lab } = cluster
      const answers = network.sent(follower, leader)
      if (seed % 4 > 1) await lab.until(() => network.sent(follower, leader) > answers, 4 * ROUND_MS)
      lab.aimsAt(
        'the follower lacks a committed write',
        lastIndexAt(cluster, follower) < commitIndexAt(cluster, leader),
      )
      await readOften(cluster, follower)
    },
  }),
  scenario({
    name: 'a deposed leader serves a GET only once its log is repaired',
    seeds: 1,
    promise: READS_LATEST,
    async run(cluster) {
      const { lab, monitor } = cluster
      const [old] = await bootWithData(cluster)
      cluster.isolate(old)
      await offer(cluster, old, ['SET', 'x', 'lost'])
      await lengthenLog(cluster, old, 270) // so it has an entry at a read's index, but the wrong one
      await cluster.reboot('kill', old) // or it would submit those commands again
      await lengthenLog(cluster, await cluster.leader(), 250)
      await cluster.reboot('kill', await cluster.leader()) // its successor begins the repair at the end of the log
      await serve(cluster, 'SET', 'x', '2')
      const isLongest = cluster.others(old).every((node) => lastIndexAt(cluster, node) < lastIndexAt(cluster, old))
      lab.aimsAt('the deposed leader has the longest log', isLongest)
      cluster.heal()
      await awaitAim(lab, 'it learns of the new term', () => monitor.term(old) >= monitor.lastTerm, cluster.patienceMs)
      await Promise.all(cluster.nodes.map((node) => readOften(cluster, node)))
    },
  }),
  scenario({
    name: "a follower doesn't use an earlier GET's confirmation for a later one",
    seeds: 4,
    async run(cluster, seed) {
      const [leader, follower, other] = await bootWithData(cluster)
      if (seed % 2 === 1) return readWhileCutOff(cluster, follower, seed % 4 === 1 ? 'read' : 'none')
      // The leader can't confirm the first read until the follower has restarted, and may use a read's number again.
      cluster.block([other], [leader])
      cluster.block([leader], [follower])
      await offer(cluster, follower, ['GET', 'y'])
      await cluster.reboot('kill', follower)
      cluster.block([follower], [leader, other])
      cluster.unblock([leader], [follower])
      await cluster.lab.sleep(variant(seed / 2, [250, HEARTBEAT_MS]))
      const reading = requireNoResult(cluster, CONFIRMED, follower, ['GET', 'x'])
      await cluster.lab.sleep(5)
      const isHeld = cluster.monitor.isLeader(leader) && cluster.monitor.role(follower) === 'follower'
      cluster.lab.aimsAt('the leader can still confirm the read from before the restart', isHeld)
      cluster.unblock([other], [leader])
      await reading
    },
  }),
  scenario({
    name: 'a GET at a follower keeps its place among the writes of a pipeline',
    seeds: 2,
    async run(cluster) {
      const [, follower] = await bootWithData(cluster)
      await requireOrderInPieces(cluster, follower)
    },
  }),
  scenario({
    name: 'a GET at a follower gets its result, whenever the leader dies',
    seeds: 4,
    promise: READS_LATEST,
    async run(cluster, seed) {
      const [leader, follower] = await bootWithData(cluster)
      cluster.block([leader], [follower])
      await serve(cluster, 'SET', 'x', '2')
      const result = requireResult(cluster, follower, 'x', 'GET')
      await cluster.lab.sleep(variant(seed, [30, 30, 1, 50]))
      cluster.lab.aimsAt('the fault strikes while the client waits', cluster.lab.calls.at(-1)?.reply === undefined)
      if (seed % 4 === 0) resetOutgoing(cluster, leader, follower)
      else cluster.reset(follower)
      if (seed % 2 === 1) cluster.crash('kill', leader)
      cluster.heal()
      await result
    },
  }),
]
