/** A cluster of model nodes, to test Raft's rules on. */
import type { Random } from '#message-passing/random'
import { CompactedLogs } from '#minikv-checks/inspection/compacted-logs'
import { lastIndexOf } from '#minikv-checks/inspection/log-terms'
import { type NodeState, readState } from '#minikv-checks/inspection/node-state'
import { RuleChecker } from '#minikv-checks/inspection/rule-checker'
import { type Design, type Message, ModelNode } from './model-node.ts'

const BLANK = { term: 0, votedFor: null, log: [], start: 0 }

/** A node's process. Other nodes run between the `phases` of its turn. */
interface Process {
  node: ModelNode
  saved: Pick<ModelNode, 'term' | 'votedFor' | 'log' | 'start'>
  phases: (() => void)[]
  published: NodeState | undefined
  hasSent: boolean
}

/** A cluster whose messages are delayed, reordered, repeated and lost. */
export class ModelCluster {
  /** The first rule that broke, and what was seen. */
  broken: string | undefined
  highestCommit = 0
  /** The number of turns in which a log got shorter, in which the members changed, and in which a restart lost entries. */
  readonly counts = { compactions: 0, changes: 0, losses: 0 }
  readonly #compactedLogs = new CompactedLogs()
  readonly #design: Design
  readonly #random: Random
  readonly #nodes: readonly string[]
  readonly #processes = new Map<string, Process>()
  readonly #checker: RuleChecker<undefined>
  #network: Message[] = []
  #isolated = ''

  constructor(design: Design, random: Random) {
    this.#design = design
    this.#random = random
    this.#nodes = [...'abcdefg'].slice(0, design.size + (design.spares ?? 0))
    const hasSent = (id: string) => this.#processes.get(id)?.hasSent === true
    this.#checker = new RuleChecker(this.#nodes, hasSent, this.#nodes.slice(0, design.size))
    for (const id of this.#nodes) this.#start(id, BLANK, false)
  }

  step(): void {
    const random = this.#random
    const id = this.#anyNode()
    const process = this.#processes.get(id) as Process // every node has one
    if (random.chance(process.node.role === 'leader' ? 0.03 : 0.005)) this.#isolated = id
    if (this.#design.crashes !== 'never' && random.chance(0.003)) {
      this.#start(id, this.#design.crashes === 'with a disk' ? this.#diskAfterCrash(process) : BLANK, process.hasSent)
    } else if (process.phases.length > 0) process.phases.shift()?.()
    else this.#turn(process)
  }

  #diskAfterCrash({ node, saved }: Process): Process['saved'] {
    const { mistake, tearsWrites } = this.#design
    if (mistake === 'loses its last entry' && saved.log.length > saved.start)
      return { ...saved, log: saved.log.slice(0, -1) }
    if (saved.start > 0) {
      if (mistake === 'saves no entry after its snapshot') return { ...saved, log: saved.log.slice(0, saved.start) }
      if (mistake === 'saves no vote with its snapshot') return { ...saved, votedFor: null }
      if (mistake === 'saves no term with its snapshot') return { ...saved, term: 0, votedFor: null }
    }
    if (!tearsWrites || node.start !== saved.start) return saved
    if (this.#random.chance(0.5)) return { ...saved, term: node.term, votedFor: node.votedFor }
    const conflict = saved.log.findIndex((entry, at) => entry.term !== node.log[at]?.term)
    return conflict < 0 ? saved : { ...saved, log: saved.log.slice(0, conflict) }
  }

  #anyNode(): string {
    return this.#nodes[this.#random.integer(0, this.#nodes.length)] ?? ''
  }

  /** Does what no message causes. */
  #maintain(node: ModelNode): void {
    const [random, { compacts, resigns, spares }] = [this.#random, this.#design]
    if (compacts && random.chance(0.1)) node.compact(random.integer(0, 3))
    if (spares !== undefined && random.chance(0.15)) node.toggle(this.#anyNode(), this.#anyNode())
    if (resigns && node.role === 'leader' && random.chance(0.005)) node.role = 'follower'
  }

  #start(id: string, saved: Process['saved'], hasSent: boolean): void {
    const lastLog = this.#processes.get(id)?.published?.log ?? []
    if (saved !== BLANK && saved.log.length < lastIndexOf(lastLog)) this.counts.losses++
    const node = Object.assign(new ModelNode(id, this.#nodes, this.#design), saved, { log: [...saved.log] })
    node.commitIndex = saved.start
    const process = { node, saved, phases: [], published: undefined, hasSent }
    this.#processes.set(id, process)
    if (this.#design.publishesBeforeLoading) {
      this.#publish(Object.assign(process, { node: new ModelNode(id, this.#nodes, this.#design) }))
      process.node = node
    }
    this.#publish(process)
  }

  #turn(process: Process): void {
    const [{ node }, random, { batchMax, publishes, sendsWhileSyncing }] = [process, this.#random, this.#design]
    for (let count = random.integer(1, batchMax + 1); count > 0; count--) {
      const inbox = this.#network.filter(({ from, to }) => to === node.id && ![from, to].includes(this.#isolated))
      const message = random.chance(0.7) ? inbox.at(-1) : inbox[random.integer(0, inbox.length + 1)]
      if (random.chance(node.role === 'leader' ? 0.3 : 0.04)) node.tick(random.chance(0.4))
      else if (message !== undefined) node.receive(message)
      if (random.chance(0.95)) this.#network = this.#network.filter((each) => each !== message).slice(-40)
      this.#maintain(node)
    }
    const send = (messages: readonly Message[]) => {
      this.#network.push(...messages)
      process.hasSent ||= messages.length > 0
    }
    const outbox = node.outbox.splice(0)
    const isEarly = ({ type, term }: Message) => sendsWhileSyncing && type === 'append' && term === process.saved.term
    const [early, late] = [outbox.filter(isEarly), outbox.filter((message) => !isEarly(message))]
    if (publishes === 'before saving') this.#publish(process)
    send(early)
    process.phases.push(() => {
      process.saved = { term: node.term, votedFor: node.votedFor, log: [...node.log], start: node.start }
      node.savedLength = node.log.length
      send(late)
      if (publishes === 'after sending') this.#publish(process)
    })
    if (publishes === 'later') process.phases.push(() => this.#publish(process))
  }

  #publish(process: Process): void {
    const { id, commitIndex } = process.node
    const before = process.published
    const state = this.#compactedLogs.restore(readState(process.node.state, this.#nodes))
    const isSame = before !== undefined && JSON.stringify(state) === JSON.stringify(before)
    if (isSame && this.#design.onlyOnChange) return
    const now = isSame ? before : state
    const hadSent = before === undefined && process.hasSent
    Object.assign(process, { published: now, hasSent: false })
    this.highestCommit = Math.max(this.highestCommit, commitIndex)
    if (before && before.logStart?.index !== now.logStart?.index) this.counts.compactions++
    if (before && `${before.members}` !== `${now.members}`) this.counts.changes++
    const { suspicion } = this.#checker.check({ node: id, before, now, hadSent }, undefined) ?? {}
    this.broken ??= suspicion && `${suspicion.rule}: ${suspicion.seen}`
  }
}
