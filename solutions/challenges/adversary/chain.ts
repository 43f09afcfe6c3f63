/**
 * The faults of one run of the search. Unlike a tactic, a chain has no script: it injects a fault, waits until the nodes
 * send a rare message or serve a request again, and aims the next fault at that reaction.
 */
import type { Adversary } from '#challenges/adversary/adversary'
import { Majorities } from '#challenges/adversary/majorities'
import {
  DELAY_MS_MAX,
  FAILOVER_MS,
  isAcknowledgement,
  isolate,
  minorityWith,
  REBOOT_MS,
  reboot,
  serve,
} from '#challenges/adversary/moves'
import type { RareMessages } from '#challenges/adversary/rare-messages'
import type { Cluster } from '#challenges/harness/cluster'
import { STALL_MS_MAX } from '#challenges/harness/plan'
import type { Exchange } from '#message-passing/simulation/message-features'

type Move = 'change the majority' | 'hold' | 'drop' | 'stop' | 'reboot' | 'stall'

/** A run draws its moves from one of these lists. With all moves in every run, three that fit together would be rare. */
const THEMES = {
  majorities: ['change the majority'],
  races: ['hold', 'hold', 'hold', 'stop'],
  crashes: ['reboot', 'stall', 'stop', 'hold', 'drop', 'drop'],
  mixed: ['change the majority', 'change the majority', 'hold', 'drop', 'reboot', 'stall'],
} as const satisfies Record<string, readonly Move[]>

/** The kinds of move that a run uses. `rounds` is for designs without a leader, in which each request is a recovery. */
export type Theme = keyof typeof THEMES | 'rounds'

const NEED_CRASHES: readonly Move[] = ['stop', 'reboot', 'stall']
/** A run ends its chain after this many moves, because each of them also adds requests. */
const MOVES_MAX = 30
/** A wait for a reaction ends just before a hold does. */
const REACTION_MS_MAX = DELAY_MS_MAX - 20

/** The chain of one run. */
export class Chain {
  /** Set when the first move is about to be made. */
  theme: Theme | undefined
  readonly #adversary: Adversary
  readonly #cluster: Cluster
  readonly #messages: RareMessages
  readonly #majorities: Majorities

  constructor(adversary: Adversary, cluster: Cluster, messages: RareMessages) {
    this.#adversary = adversary
    this.#cluster = cluster
    this.#messages = messages
    this.#majorities = new Majorities(adversary)
  }

  /** Waits until the cluster serves requests, and then injects faults. */
  async start(): Promise<void> {
    const adversary = this.#adversary
    await adversary.sleep(20)
    await serve(adversary, adversary.pick(adversary.nodes), 2, FAILOVER_MS)
    adversary.probe(adversary.pick(adversary.nodes), 2)
    const first = await this.#messages.next(0.1, 100)
    const theme = this.#drawTheme()
    // Nodes that can reach each other often repair a race before a client can see it.
    if (theme === 'races' && adversary.random.chance(0.5))
      isolate(adversary, [adversary.pick(adversary.nodes)], Infinity)
    await this.#run(theme, first)
  }

  /** Injects faults from now on, and aims the first at a message of an earlier run that had the given theme. */
  resume(exchange: Exchange, theme: Theme): Promise<void> {
    return this.#run(this.#adversary.random.chance(0.7) ? theme : this.#drawTheme(), exchange)
  }

  /** A design whose nodes talk only to services has no majorities of its own. */
  #drawTheme(): Theme {
    const adversary = this.#adversary
    const { toServices, betweenNodes } = this.#cluster.sent
    if (toServices > 0 && betweenNodes === 0) return adversary.pick(['races', 'races', 'races', 'crashes', 'crashes'])
    if (toServices > 0) return adversary.pick(['races', 'races', 'crashes', 'mixed', 'mixed', 'majorities'])
    if (adversary.nodes.length > 3) return adversary.pick(['majorities', 'majorities', 'majorities', 'mixed'])
    return adversary.pick(['majorities', 'majorities', 'mixed', 'mixed', 'races', 'rounds', 'rounds'])
  }

  async #run(theme: Theme, first: Exchange | undefined): Promise<void> {
    const adversary = this.#adversary
    const { random, nodes } = adversary
    this.theme = theme
    if (theme === 'rounds') return this.#interruptRounds()
    const moves = THEMES[theme].filter((move) => !NEED_CRASHES.includes(move) || adversary.allows('crash'))
    const patience = adversary.pick([0.5, 0.9, 1])
    // A node that restarts must rely on what is stored, which shows whether a race has damaged that.
    const restarted = random.chance(0.3) ? adversary.pick([nodes, [adversary.pick(nodes)]]) : []
    void adversary.sleep(Math.max(0, adversary.remainingMs - 20)).then(() => reboot(adversary, restarted))
    let exchange = first
    let isReaction = true
    for (let count = 0; count < MOVES_MAX && adversary.isActive; count++) {
      const move = adversary.pick(moves)
      const changesMajority = move === 'change the majority'
      if (changesMajority) this.#changeMajority(isReaction ? exchange : undefined)
      else this.#disturb(move, exchange ?? this.#anyExchange())
      await adversary.sleep(1)
      if (changesMajority) adversary.probe(adversary.pick(this.#majorities.present), 3, REBOOT_MS)
      else adversary.probe(adversary.pick(nodes), random.integer(0, 3), REBOOT_MS)
      isReaction = !random.chance(changesMajority ? patience : 0.15)
      await (isReaction ? adversary.sleep(adversary.upTo(40)) : this.#awaitProgress())
      exchange = await this.#messages.next(adversary.pick([0.03, 0.1, 0.3, 1]), isReaction ? REACTION_MS_MAX : 60)
    }
  }

  /** Sends one request at a time, and changes the majority in the middle of each, when late messages also arrive. */
  async #interruptRounds(): Promise<void> {
    const adversary = this.#adversary
    const { random, nodes } = adversary
    adversary.silence(nodes)
    let absent: readonly string[] = []
    while (adversary.isActive) {
      const host = adversary.pick(adversary.others(...absent))
      const late = adversary.active('hold')
      adversary.probe(host, 1)
      for (let steps = random.integer(1, 6); steps > 0; steps--) {
        await adversary.next(({ from, audience }) => from === host && audience !== 'client', 40)
        await adversary.sleep(0.01) // the rest of a broadcast is the same step
      }
      if (random.chance(0.5)) {
        const to = adversary.pick(adversary.others(host))
        adversary.inject({ kind: 'hold', from: host, to, isStraggler: true }, DELAY_MS_MAX)
        await adversary.sleep(20)
      }
      adversary.heal(adversary.active('partition'))
      absent = random.chance(0.1) ? [] : minorityWith(adversary, host)
      isolate(adversary, absent, FAILOVER_MS)
      adversary.heal(late.filter(() => random.chance(0.7)))
      await adversary.sleep(adversary.pick([5, 5, 150]))
    }
  }

  /** Waits until the majority has served a request, and gives it more, which only it will know about. */
  async #awaitProgress(): Promise<void> {
    const adversary = this.#adversary
    const { absent } = this.#majorities
    await adversary.next((seen) => isAcknowledgement(seen) && !absent.includes(seen.from), FAILOVER_MS)
    await adversary.sleep(10 + adversary.upTo(60))
    adversary.probe(this.#messages.busiest(this.#majorities.present), 2)
    if (absent[0] !== undefined && adversary.random.chance(0.4)) adversary.probe(absent[0], 1, 30)
    await adversary.sleep(40)
  }

  #changeMajority(exchange: Exchange | undefined): void {
    const { present } = this.#majorities
    // A node that is saving a message loses some of its writes, and also the node that could repeat the message.
    const isSaving = exchange && present.includes(exchange.peer) && this.#cluster.hasUnsyncedWrites(exchange.node)
    if (isSaving && this.#adversary.random.chance(0.5)) {
      reboot(this.#adversary, [exchange.node])
      this.#majorities.change(exchange.peer)
      return
    }
    const involved = present.filter((host) => host === exchange?.node || host === exchange?.peer)
    const isAimed = involved.length > 0 && this.#adversary.random.chance(0.4)
    this.#majorities.change(isAimed ? this.#adversary.pick(involved) : this.#messages.busiest(present))
  }

  #disturb(move: Exclude<Move, 'change the majority'>, { node, peer }: Exchange): void {
    const adversary = this.#adversary
    const { random, nodes } = adversary
    if (move === 'reboot') {
      const host = nodes.includes(peer) && random.chance(0.3) ? peer : node
      reboot(adversary, random.chance(0.1) ? nodes : [host])
      adversary.probe(host, random.integer(0, 2), REBOOT_MS + 1)
    } else if (move === 'stall') {
      const crash = adversary.stall(node, STALL_MS_MAX, REBOOT_MS)
      void adversary
        .next((seen) => seen.from === node && seen.hasUnsyncedWrites && random.chance(0.4), STALL_MS_MAX)
        .then(() => adversary.sleep(adversary.upTo(200)))
        .then(crash)
    } else if (move === 'drop') void this.#drop(node)
    else this.#delay(move, node, peer)
  }

  /** Loses half of what a node sends next, and usually restarts the node before it can repeat that. */
  async #drop(node: string): Promise<void> {
    const adversary = this.#adversary
    const lengthMs = adversary.random.integer(10, 80)
    if (adversary.inject({ kind: 'loss', probability: 0.5 }, lengthMs) === undefined) return
    adversary.probe(node, 2)
    await adversary.sleep(lengthMs)
    if (adversary.random.chance(0.7)) reboot(adversary, [node])
  }

  /** Delays a node. What was delayed before usually arrives meanwhile, in the middle of the node's reaction to it. */
  #delay(move: 'hold' | 'stop', node: string, peer: string): void {
    const adversary = this.#adversary
    const { random, nodes } = adversary
    const earlier = adversary.active('hold', 'pause')
    const overlapMs = adversary.pick([0, 0, 0, random.integer(20, 250), Infinity])
    if (overlapMs === 0) adversary.heal(earlier)
    else if (overlapMs < Infinity) void adversary.sleep(overlapMs).then(() => adversary.heal(earlier))
    if (move === 'stop') {
      adversary.inject({ kind: adversary.pick(['pause', 'pause', 'crash']), host: node }, random.integer(100, 1_200))
      return
    }
    const isShort = overlapMs === 0 && random.chance(earlier.length > 0 ? 0.6 : 0.1)
    const lengthMs = isShort ? 20 + adversary.upTo(200) : DELAY_MS_MAX
    const [isOutgoing, isStraggler] = [random.chance(0.75), random.chance(0.3)]
    // Several nodes may react to one fault in the same way.
    const waiting = earlier.flatMap(({ fault }) =>
      'host' in fault ? [fault.host] : 'from' in fault ? [fault.from, fault.to] : [],
    )
    const hosts =
      earlier.length > 0 && random.chance(0.4)
        ? [node, ...nodes.filter((each) => ![node, peer, ...waiting].includes(each))]
        : [node]
    for (const host of hosts)
      adversary.inject(
        { kind: 'hold', from: isOutgoing ? host : peer, to: isOutgoing ? peer : host, isStraggler },
        lengthMs,
      )
  }

  #anyExchange(): Exchange {
    const adversary = this.#adversary
    const { sent, services } = this.#cluster
    const node = adversary.leader
    const peers = [...adversary.others(node), ...services.slice(0, sent.toServices > 0 ? 1 : 0)]
    return { node, peer: adversary.pick(peers), isSent: true }
  }
}
