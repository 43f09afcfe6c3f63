/** Checkpoints 7b.2 and 7b.3: a large snapshot on a slow link. */
import { awaitAim, lastIndexAt, logStartAt, needsSnapshot, requestsAfter } from '#minikv-checks/cluster/aims.node'
import { type Cluster, RECOVERY_MS } from '#minikv-checks/cluster/cluster.node'
import { favour, ROUND_MS, read } from '#minikv-checks/cluster/moves.node'
import { scenario, variant } from '#minikv-checks/cluster/scenario.node'
import type { Check } from '#minikv-checks/harness/check'
import { isSuccess, showReply } from '#minikv-checks/harness/reply'
import { bootWith, CATCHES_UP, fill, strandSnapshot, UNSEEN } from '#minikv-checks/snapshots/moves.node'
import { noise, requireSmall, showSize } from '#minikv-checks/snapshots/sizes.node'
import { SlowLinks } from '#minikv-checks/snapshots/slow-links.node'

const BYTES_PER_MS = 500
const TRANSFER_MS_MAX = 30_000
/** How long a probe waits for its write. */
const PROBE_MS = 600
/** The data has this many parts. A small value follows each, in the order of the writes and of the keys. */
const PARTS = 10
/** A design may send whole values in its pieces, so none is large enough to delay a heartbeat. */
const VALUE_BYTES = 10_000
/** This much traffic is taken for a piece of a snapshot, and not for heartbeats. */
const PIECE_BYTES_MIN = 4_000

/** A follower that lacks the data, and is about to get it over a slow link. */
export class Transfer {
  readonly follower: string
  readonly links: SlowLinks
  readonly #cluster: Cluster
  readonly #values = new Map<string, string>()
  /** The keys with a write whose outcome is unknown. */
  readonly #uncertain = new Set<string>()

  /** Writes the data while a follower is down, calls `prepare`, and starts that follower. */
  static async begin(
    cluster: Cluster,
    dataBytes: number,
    logBytes: number,
    prepare?: () => Promise<void>,
  ): Promise<Transfer> {
    const { lab } = cluster
    const [leader, follower] = await bootWith(cluster, logBytes)
    lab.program(follower).kill()
    const transfer = new Transfer(cluster, follower)
    await transfer.writeData(dataBytes)
    await lab.sleep(ROUND_MS)
    lab.aimsAt('the follower needs deleted entries', needsSnapshot(cluster, follower, leader))
    await prepare?.()
    lab.noteFault(`the links to ${follower} carry ${BYTES_PER_MS} KB/s`)
    await cluster.start(follower)
    return transfer
  }

  constructor(cluster: Cluster, follower: string) {
    this.#cluster = cluster
    this.follower = follower
    this.links = new SlowLinks(cluster, follower, BYTES_PER_MS)
  }

  async writeData(dataBytes: number): Promise<void> {
    for (let part = 0; part < PARTS; part++) {
      const keys = Array.from({ length: dataBytes / PARTS / VALUE_BYTES }, (_, index) => `part-${part}-${index}`)
      await this.#write(...keys.map((key) => [key, noise(key, VALUE_BYTES)] as const), [`part-${part}-version`, '1'])
    }
    this.#cluster.lab.note(`at ${await this.#cluster.leader()}: ${showSize(dataBytes)} of data are written`)
  }

  /** Waits until about this much has crossed the link. */
  async reach(bytes: number): Promise<void> {
    await awaitAim(this.#cluster.lab, 'a transfer begins', () => this.links.sentBytes > PIECE_BYTES_MIN, RECOVERY_MS)
    await this.#cluster.lab.sleep(bytes / BYTES_PER_MS)
  }

  /** Whether the follower has published that it has no snapshot yet. */
  get isUnfinished(): boolean {
    return this.#cluster.inspector.stateOf(this.follower)?.logStart?.index === 0
  }

  /** Breaks the connection that carries a piece. That piece arrives after the leader has sent it again, and gone on. */
  async repeatPiece(): Promise<void> {
    const [cluster, { follower, links }] = [this.#cluster, this]
    const { lab, network, monitor } = cluster
    const leader = await cluster.leader()
    const [term, messages] = [monitor.term(leader), network.sent(leader, follower)]
    cluster.block([leader], [follower])
    await lab.until(() => network.sent(leader, follower) > messages, 2 * ROUND_MS)
    const release = network.strand(leader, follower)
    lab.noteFault(`${leader}'s connection to ${follower} breaks, with data still on its way`)
    cluster.heal()
    const nextPiece = () => {
      const { sentBytes } = links
      return lab.until(() => links.sentBytes > sentBytes + PIECE_BYTES_MIN, cluster.patienceMs)
    }
    const hasGoneOn = (await nextPiece()) && (await nextPiece())
    const isSameTransfer = this.isUnfinished && monitor.term(follower) === term
    lab.aimsAt('an old piece arrives in the middle of its transfer', hasGoneOn && isSameTransfer)
    lab.noteFault(`that old data reaches ${follower}`)
    release()
  }

  /** Changes a value in every part of the data, but no length. A mix of the two snapshots may then look intact. */
  async changeEveryPart(): Promise<void> {
    await this.#write(...Array.from({ length: PARTS }, (_, part) => [`part-${part}-version`, '2'] as const))
    this.#cluster.lab.note('every key part-N-version changes from 1 to 2')
  }

  /** Fails unless the follower has the leader's whole log in time. */
  async requireDone(withinMs: number): Promise<void> {
    const cluster = this.#cluster
    const untilMs = cluster.nowMs + withinMs
    for (let isLast = false; !isLast;) {
      await cluster.lab.sleep(500)
      isLast = cluster.nowMs >= untilMs
      if (!this.links.isBusy && (await this.#confirmsWrite())) return
    }
    const sent = `It has been sent ${showSize(this.links.sentBytes)}.`
    cluster.lab.fail(CATCHES_UP, `After ${withinMs / 1_000} s, ${this.follower} is still behind. ${sent}`)
  }

  /** Reads the data at the follower, and again after trying to make it the leader. */
  async verify(): Promise<void> {
    const cluster = this.#cluster
    await cluster.recover()
    await this.#compare(this.follower)
    await favour(cluster, this.follower, cluster.others(this.follower))
    await read(cluster, 'n')
    await this.#compare(await cluster.leader())
  }

  async #write(...pairs: readonly (readonly [key: string, value: string])[]): Promise<void> {
    const leader = await this.#cluster.leader()
    const replies = await Promise.all(pairs.map((pair) => this.#cluster.request(leader, ['SET', ...pair], UNSEEN)))
    for (const [index, [key, value]] of pairs.entries()) {
      if (replies[index] === 'OK') this.#values.set(key, value)
      else this.#uncertain.add(key)
    }
  }

  async #compare(node: string): Promise<void> {
    const { lab } = this.#cluster
    const values = [...this.#values].filter(([key]) => !this.#uncertain.has(key))
    const client = lab.connect(node, UNSEEN)
    const replies = await client.pipeline(values.map(([key]) => ['GET', key]))
    client.close()
    for (const [index, [key, value]] of values.entries()) {
      const reply = replies[index] ?? ''
      if (!isSuccess(reply) || reply === `"${value}"`) continue
      const seen = `At ${node}, GET ${key} returned ${showReply(reply)}, but should return ${showReply(`"${value}"`)}.`
      lab.fail("after a transfer, the follower has exactly the leader's data", seen)
    }
  }

  /** Holds back the third node's messages for a moment. If a write commits meanwhile, the follower has confirmed it. */
  async #confirmsWrite(): Promise<boolean> {
    const cluster = this.#cluster
    const leader = await cluster.leader()
    if (leader === this.follower) return true
    const [third] = cluster.nodes.filter((node) => node !== leader && node !== this.follower)
    const sockets = cluster.lab.world.tcp.socketsOf(third ?? '').filter(({ peer }) => peer.host === leader)
    const releases = sockets.map(({ pipe }) => pipe.hold())
    const reply = await cluster.request(leader, ['SET', 'probe', '1'], { ...UNSEEN, timeoutMs: PROBE_MS })
    for (const release of releases) release()
    return isSuccess(reply)
  }
}

async function crossSlowLink(cluster: Cluster): Promise<void> {
  const { lab, monitor, nodes } = cluster
  const dataBytes = 2_000_000
  const transfer = await Transfer.begin(cluster, dataBytes, 700_000)
  const { follower, links } = transfer
  // The follower may campaign before the leader has connected again. The transfer is not to blame for that.
  await transfer.reach(64_000)
  const agree = () => nodes.every((node) => monitor.term(node) === monitor.lastTerm)
  await lab.until(agree, RECOVERY_MS)
  const [leader, term] = [await cluster.leader(), monitor.lastTerm]
  let isOver = false
  const rival = () => nodes.find((node) => monitor.term(node) > term)
  const isWasteful = () => links.sentBytes > 3 * dataBytes
  const watch = async () => {
    await lab.until(() => isOver || rival() !== undefined || isWasteful(), 2 * TRANSFER_MS_MAX)
    if (isOver) return
    if (rival() !== undefined) {
      const seen = `${rival()} started an election while ${leader} was sending ${showSize(dataBytes)} to ${follower}.`
      lab.fail('sending a snapshot causes no election', seen)
    }
    const seen = `${follower} has been sent ${showSize(links.sentBytes)}, for ${showSize(dataBytes)} of data.`
    lab.fail('the leader sends at most three times the data', seen)
  }
  await Promise.race([transfer.requireDone(TRANSFER_MS_MAX), watch()])
  isOver = true
  await transfer.verify()
}

async function interrupt(cluster: Cluster, seed: number): Promise<void> {
  const [dataBytes, logBytes] = [300_000, 20_000]
  const transfer = await Transfer.begin(cluster, dataBytes, logBytes)
  const { follower } = transfer
  // The first variant has no newer snapshot, whose transfer would repair a gap in this one.
  const fault = variant(seed, ['only reset', 'reset', 'new leader', 'restart', 'stall'])
  // The writes before the other faults take as long as half of the transfer.
  await transfer.reach(dataBytes * (fault === 'only reset' ? 0.25 : 0.04) * (1 + cluster.random.uniform()))
  const leader = await cluster.leader()
  if (fault !== 'only reset') {
    const start = logStartAt(cluster, leader)
    await transfer.changeEveryPart()
    await fill(cluster, 9, logBytes)
    cluster.lab.aimsAt('the leader has a newer snapshot', logStartAt(cluster, leader) > start)
  }
  cluster.lab.aimsAt('the fault strikes during the transfer', transfer.isUnfinished)
  if (fault === 'only reset' || fault === 'reset') cluster.reset(follower)
  if (fault === 'restart') await cluster.reboot('torn write', follower)
  if (fault === 'new leader') await cluster.reboot('kill', leader)
  if (fault === 'stall') {
    // The held pieces arrive late, next to those that the leader has sent again.
    cluster.block([leader], [follower])
    await cluster.lab.sleep(2 * ROUND_MS)
    const release = cluster.network.strand(leader, follower)
    cluster.heal()
    await cluster.lab.sleep(6 * ROUND_MS)
    release()
  }
  await transfer.requireDone(TRANSFER_MS_MAX)
  await transfer.verify()
}

/** The next leader's snapshot has the same index, but may list the keys in another order. */
async function continueElsewhere(cluster: Cluster): Promise<void> {
  const { lab } = cluster
  // After a start, each node takes a snapshot as soon as the next leader has committed its first entry.
  const alignSnapshots = async () => {
    await cluster.reboot('kill', ...cluster.working)
    await cluster.leader()
    await lab.sleep(3 * ROUND_MS)
  }
  const transfer = await Transfer.begin(cluster, 300_000, 20_000, alignSnapshots)
  await transfer.reach(100_000)
  lab.aimsAt('the leader dies during the transfer', transfer.isUnfinished)
  cluster.crash('kill', await cluster.leader())
  await transfer.requireDone(TRANSFER_MS_MAX)
  await transfer.verify()
}

async function deliverTwice(cluster: Cluster): Promise<void> {
  const transfer = await Transfer.begin(cluster, 300_000, 20_000)
  await transfer.reach(VALUE_BYTES)
  await transfer.repeatPiece()
  await transfer.requireDone(TRANSFER_MS_MAX)
  await transfer.verify()
}

/** A small snapshot is held up, and arrives in the middle of a newer and larger one. */
async function deliverOlder(cluster: Cluster): Promise<void> {
  const { lab, monitor } = cluster
  const [leader, follower] = await bootWith(cluster, 20_000)
  lab.program(follower).kill()
  const transfer = new Transfer(cluster, follower)
  await fill(cluster, 8, VALUE_BYTES)
  lab.noteFault(`the links to ${follower} carry ${BYTES_PER_MS} KB/s`)
  const release = await strandSnapshot(cluster, leader, follower)
  const term = monitor.term(leader)
  cluster.block([leader], [follower])
  await transfer.writeData(300_000)
  cluster.heal()
  const { sentBytes } = transfer.links
  await lab.until(() => transfer.links.sentBytes > sentBytes + 100_000, cluster.patienceMs)
  lab.aimsAt('the old snapshot arrives during a transfer', transfer.isUnfinished && monitor.term(follower) === term)
  release()
  await transfer.requireDone(TRANSFER_MS_MAX)
  await transfer.verify()
}

/** The checks of checkpoint 7b.2, the simplest first. */
export const PIECE_CHECKS: readonly Check[] = [
  scenario({ name: 'a large snapshot crosses a slow link without an election', seeds: 1, run: crossSlowLink }),
  scenario({ name: 'an interrupted transfer leaves no mix of two snapshots', seeds: 5, run: interrupt }),
  scenario({ name: "a new leader doesn't continue its predecessor's transfer", seeds: 1, run: continueElsewhere }),
  scenario({ name: 'a piece that arrives twice is added once', seeds: 1, run: deliverTwice }),
  scenario({ name: 'a late piece of an older snapshot damages no newer one', seeds: 1, run: deliverOlder }),
]

/** The checks of checkpoint 7b.3, the simplest first. */
export const LOAD_CHECKS: readonly Check[] = [
  scenario({
    name: 'a follower catches up while clients keep writing',
    seeds: 2,
    async run(cluster, seed) {
      const { lab } = cluster
      const [length, pauseMs] = [16_000, 400] // with the messages' overhead, a tenth of the link's rate
      const transfer = await Transfer.begin(cluster, variant(seed, [300_000, 600_000]), variant(seed, [10_000, 1]))
      lab.note(`from now on, a client writes ${Math.round(length / pauseMs)} KB/s`)
      let isWriting = true
      const write = async () => {
        for (let count = 0; isWriting; count++) {
          const leader = cluster.leaderAmong(cluster.nodes)
          if (leader !== undefined) void cluster.request(leader, ['SET', 'filler', noise(count, length)], UNSEEN)
          await lab.sleep(pauseMs)
        }
      }
      void write()
      const leader = await cluster.leader()
      const index = lastIndexAt(cluster, leader)
      await transfer.requireDone(2 * TRANSFER_MS_MAX)
      lab.aimsAt('the clients write during the transfer', requestsAfter(cluster, leader, index) > 2)
      isWriting = false
      await transfer.verify()
    },
  }),
  scenario({
    name: "a follower that dies in a transfer doesn't make the leader's log grow",
    seeds: 1,
    async run(cluster) {
      const contents = { keys: 3 * PARTS + 1, dataBytes: 225_400, logBytes: 20_000 }
      const transfer = await Transfer.begin(cluster, 200_000, contents.logBytes)
      await transfer.reach(80_000) // it has confirmed a piece
      cluster.lab.aimsAt('the follower dies during the transfer', transfer.isUnfinished)
      cluster.lab.program(transfer.follower).kill()
      await cluster.lab.sleep(RECOVERY_MS)
      await fill(cluster, 45, 25_000)
      await requireSmall(cluster.lab, 'After 45 more writes', contents, await cluster.leader())
      await cluster.start(transfer.follower)
      await transfer.requireDone(2 * TRANSFER_MS_MAX)
      await transfer.verify()
    },
  }),
]
