/**
 * One round of a random check. It combines a lasting fault, a situation, a fault that strikes in that situation, and an
 * ending that keeps the cluster from repairing the damage. Then it ends all faults, and reads every key at every node.
 *
 * Only the reads at the end demand progress. While faults overlap, a program has to give true replies, or none.
 */
import { Random } from '#message-passing/random'
import { type Cluster, RECOVERY_MS } from '#minikv-checks/cluster/cluster.node'
import { requireResults } from '#minikv-checks/cluster/demands.node'
import { ROUND_MS, serve } from '#minikv-checks/cluster/moves.node'
import { type End, Faults, NETWORK_FAULTS, STORAGE_FAULTS } from '#minikv-checks/random/faults.node'
import { awaitSuccessor, crashBeforeRepair, type Scene, type Situation } from '#minikv-checks/random/situations.node'
import { type Data, Workload } from '#minikv-checks/random/workload.node'
import { bootWith } from '#minikv-checks/snapshots/moves.node'

const LINEARIZABLE = 'the cluster behaves like one store'

/** A fault that lasts for the whole round. */
type Background = 'none' | 'another node is down' | 'slow link' | 'slow disk' | 'late request' | 'late messages'

/** What happens between the fault and the reads. */
type Ending =
  | 'none'
  | 'an append fails'
  | 'the victim restarts'
  | 'the victim restarts early'
  | 'all restart'
  | 'the leader is lost'

const BACKGROUNDS: readonly Background[] = [
  'none',
  'another node is down',
  'another node is down',
  'slow link',
  'slow disk',
  'late request',
  'late messages',
]
const ENDINGS: readonly Ending[] = [
  'none',
  'an append fails',
  'the victim restarts',
  'the victim restarts early',
  'all restart',
  'the leader is lost',
]

/** What the rounds of a check draw from, and what they demand. */
export interface Settings {
  /** Checks with different names combine their faults differently. */
  readonly name: string
  readonly situations: readonly Situation[]
  readonly data: Data
  readonly logBytes: number
  /** Whether the victim's disk is slow in every second round, besides the round's other faults. */
  readonly hasSlowDisks?: boolean
  /** Whether every member must serve commands after the faults, which needs step 7b. */
  readonly catchesUp: boolean
}

/** What an operator does during a round. */
export interface Operation {
  /** The node that it is about. */
  readonly node: string
  /** Called once, at a moment at which the cluster is busy. */
  begin(): void
  /** Called while the round's fault lasts. */
  insist(): Promise<void>
  /** Called when all faults have ended. */
  finish(): Promise<void>
}

/** The numbers of a check's rounds run on from seed to seed. Each `choices.length` of them get every choice once. */
function drawWithoutReplacement<T>(label: string, round: number, choices: readonly T[]): T {
  const random = new Random(1 + Math.floor(round / choices.length)).fork(label)
  const order = choices.map((choice) => ({ choice, rank: random.uniform() })).sort((a, b) => a.rank - b.rank)
  return order[round % choices.length]?.choice as T // the index is in range
}

export class Rounds {
  /** How many rounds have struck in their situation. */
  hits = 0
  readonly #cluster: Cluster
  readonly #settings: Settings
  readonly #faults: Faults
  readonly #workload: Workload

  /** Starts the members, and fills the store. */
  static async start(cluster: Cluster, settings: Settings): Promise<Rounds> {
    const rounds = new Rounds(cluster, settings)
    await bootWith(cluster, settings.logBytes)
    await rounds.#workload.fill(rounds.#dataBytes)
    return rounds
  }

  constructor(cluster: Cluster, settings: Settings) {
    this.#cluster = cluster
    this.#settings = settings
    this.#faults = new Faults(cluster, this.#dataBytes)
    this.#workload = new Workload(cluster, settings.data)
  }

  get #dataBytes(): number {
    return this.#settings.data.parts * this.#settings.data.partBytes
  }

  /** `round` decides what is combined, and the run's seed decides the details. */
  async play(round: number, operation?: Operation): Promise<void> {
    const [cluster, faults, workload] = [this.#cluster, this.#faults, this.#workload]
    const { lab, random } = cluster
    const leader = await cluster.leader()
    const victim = this.#chooseVictim(leader, operation)
    const peerOf = (node: string) => (node === leader ? (cluster.others(leader)[0] ?? leader) : leader)
    workload.focus = victim
    const stopWriting = workload.start()
    const draw = <T>(what: string, choices: readonly T[]) =>
      drawWithoutReplacement(`${this.#settings.name} ${what}`, round, choices)
    const background = draw('background', BACKGROUNDS)
    if (this.#settings.hasSlowDisks && background !== 'slow disk' && draw('disk', [true, false]))
      faults.start('slow disk', victim, leader)
    await this.#startBackground(background, leader, victim)
    const ends: End[] = []
    const scene: Scene = {
      cluster,
      faults,
      workload,
      leader,
      victim,
      snapshotBytes: Math.max(this.#settings.logBytes, this.#dataBytes / 2),
      strike: (node, choices) => void ends.push(faults.start(draw('strike', choices), node, peerOf(node))),
      beginOperation: () => operation?.begin(),
      loseAnotherNode: () => {
        const [other] = cluster.others(cluster.leaderAmong(cluster.working) ?? leader, victim)
        if (background === 'another node is down' && other !== undefined)
          faults.start(cluster.pick(['kill', 'cut']), other, leader)
      },
    }
    if (await draw('situation', this.#settings.situations)(scene)) this.hits++
    workload.read(leader, victim)
    if (random.chance(0.25)) {
      await lab.sleep(random.uniform() * ROUND_MS)
      const node = cluster.pick([victim, leader, ...cluster.members])
      ends.push(faults.start(cluster.pick([...STORAGE_FAULTS, ...NETWORK_FAULTS]), node, peerOf(node)))
    }
    await this.#linger(leader)
    await operation?.insist()
    for (const end of ends) await end()
    const ending = draw('ending', ENDINGS)
    if (ending === 'the victim restarts early') await crashBeforeRepair(scene, () => this.#writeAgain())
    else await this.#writeAgain()
    stopWriting()
    await this.#end(ending, victim)
    await faults.endAll()
    await cluster.start(...new Set([...cluster.members, ...(operation ? [operation.node] : [])]))
    await operation?.finish()
    await this.#verify()
    faults.forbidExits()
    if (random.chance(0.7)) await this.deliverLate()
  }

  /** Delivers the messages that are still on their way, and reads again. */
  async deliverLate(): Promise<void> {
    if (!this.#faults.deliverLate()) return
    await this.#cluster.lab.sleep(ROUND_MS / 2)
    await this.#verify()
  }

  /** The victim is often the same as before, because some mistakes show only the second time. */
  #chooseVictim(leader: string, operation: Operation | undefined): string {
    const cluster = this.#cluster
    const [follower = leader] = cluster.others(leader)
    const { focus } = this.#workload
    const previous = cluster.members.includes(focus) ? focus : follower
    return cluster.pick([leader, follower, previous, previous, operation?.node ?? follower, operation?.node ?? leader])
  }

  async #startBackground(background: Background, leader: string, victim: string): Promise<void> {
    const [cluster, faults] = [this.#cluster, this.#faults]
    const [other = victim] = cluster.others(leader, victim)
    const follower = victim === leader ? other : victim
    if (background === 'slow link') faults.start(background, follower, leader)
    else if (background === 'slow disk') faults.start(background, victim, leader)
    else if (background === 'late request' || background === 'late messages') {
      const node = cluster.pick([follower, other])
      const end = faults.start(background === 'late request' ? 'late from' : 'late to', node, leader)
      void this.#workload.write(node)
      await end()
    }
  }

  /** Lets the fault last: hardly at all, for some commands, or until another leader has acknowledged a write. */
  async #linger(leader: string): Promise<void> {
    const cluster = this.#cluster
    const extent = cluster.pick(['moment', 'commands', 'election', 'election'])
    if (extent === 'moment') return cluster.lab.sleep(cluster.random.uniform() * 20)
    const hasWritten = await cluster.within(2 * ROUND_MS, this.#workload.write())
    if (extent === 'election' && !hasWritten && (await awaitSuccessor(cluster, leader)))
      await cluster.within(2 * ROUND_MS, this.#workload.write())
  }

  /** Gives the nodes something to lose, but too little for a snapshot, which would repair their files. */
  async #writeAgain(): Promise<void> {
    const cluster = this.#cluster
    await cluster.lab.until(() => cluster.leaderAmong(cluster.working) !== undefined, cluster.patienceMs / 2)
    await cluster.lab.sleep(cluster.pick([10, 2 * ROUND_MS, 4 * ROUND_MS]))
    await cluster.within(3 * ROUND_MS, this.#workload.write())
    await cluster.lab.sleep(ROUND_MS / 4)
  }

  async #end(ending: Ending, victim: string): Promise<void> {
    const [cluster, faults] = [this.#cluster, this.#faults]
    const leader = cluster.leaderAmong(cluster.working) ?? victim
    if (ending === 'none' || ending === 'the victim restarts early') return
    if (ending === 'an append fails') {
      // A supervisor then reads the files again, in the same process.
      faults.start(cluster.pick(['fails a write', 'fails a sync']), victim, leader)
      return void (await Promise.all([cluster.within(ROUND_MS, this.#workload.write()), cluster.lab.sleep(ROUND_MS)]))
    }
    faults.start(ending === 'all restart' ? 'crash of all' : 'power failure', victim, leader)
    if (ending !== 'the leader is lost') return
    // The victim may be the only other node that has the last writes.
    cluster.crash('kill', leader)
    await faults.endAll()
    if (await awaitSuccessor(cluster, leader)) await cluster.within(2 * ROUND_MS, this.#workload.write())
  }

  async #verify(): Promise<void> {
    const cluster = this.#cluster
    const { lab, membership } = cluster
    await serve(cluster, 'SET', 'probe', '1')
    if (this.#settings.catchesUp && cluster.majority !== undefined) {
      const nodes = cluster.members.filter((node) => !membership.doubtful.includes(node))
      const promise = 'after the faults have ended, every member executes commands'
      await requireResults(cluster, promise, nodes, ['GET', 'probe'], (waitedMs) => waitedMs < 3 * RECOVERY_MS)
    }
    await this.#workload.readEverywhere()
    lab.requireLinearizable(LINEARIZABLE)
  }
}
