/** A small Raft without I/O or time, in many correct designs and with optional mistakes, to test Raft's rules on. */
import type { Random } from '#message-passing/random'
import { type NodeState, readState } from '#minikv-checks/inspection/node-state'
import { RuleChecker } from '#minikv-checks/inspection/rule-checker'

/** The choices that a correct Raft may make, and the mistake that it makes, if any. */
export interface Design {
  readonly size: number
  readonly publishes: 'before saving' | 'after sending' | 'later'
  readonly onlyOnChange: boolean
  readonly batchMax: number
  readonly hasPreVote: boolean
  readonly hasEmptyEntry: boolean
  readonly sendsWhileSyncing: boolean
  /** Whether a follower drops a conflicting entry when it rejects, and lets its commit index fall, as figure 2 allows. */
  readonly isLiteral: boolean
  readonly crashes: 'never' | 'with a disk' | 'without a disk'
  readonly mistake?: string
}

interface Message {
  readonly type: 'preVote' | 'preVoted' | 'vote' | 'voted' | 'append' | 'accepted' | 'rejected'
  readonly from: string
  readonly to: string
  readonly term: number
  readonly index: number
  readonly logTerm: number
  readonly entries: readonly number[]
  readonly commitIndex: number
}

class ModelNode {
  role = 'follower'
  term = 0
  votedFor: string | null = null
  log: number[] = []
  commitIndex = 0
  savedLength = 0
  outbox: Message[] = []
  readonly matchIndex = new Map<string, number>()
  readonly #nextIndex = new Map<string, number>()
  #votes = new Set<string>()
  #preVotes: Set<string> | undefined
  readonly id: string
  readonly #peers: readonly string[]
  readonly #design: Design

  constructor(id: string, nodes: readonly string[], design: Design) {
    this.id = id
    this.#peers = nodes.filter((node) => node !== id)
    this.#design = design
  }

  tick(hasCommand: boolean): void {
    if (this.role === 'leader') {
      if (hasCommand) this.log.push(this.term)
      for (const peer of this.#peers) this.#sendAppend(peer)
    } else if (this.#design.hasPreVote) {
      this.role = 'candidate'
      this.#votes = new Set()
      this.#preVotes = new Set([this.id])
      for (const peer of this.#peers) this.#send(peer, 'preVote')
    } else this.#campaign()
  }

  receive(message: Message): void {
    const { type, from, term, index } = message
    if (term < this.term && !this.#makes(`counts an old ${type}`)) return
    if (term > this.term) {
      this.term = term
      this.#preVotes = undefined
      if (!this.#makes('keeps its vote')) this.votedFor = null
      if (!this.#makes('keeps its role')) this.role = 'follower'
    }
    const isRecent = (message.logTerm - (this.log.at(-1) ?? 0) || index - this.log.length) >= 0
    if (type === 'preVote' && isRecent) this.#send(from, 'preVoted')
    if (type === 'preVoted' && this.#isMajority(this.#preVotes?.add(from).size ?? 0)) this.#campaign()
    if (type === 'vote' && (isRecent || this.#makes('ignores the log'))) {
      if ((this.votedFor ?? from) !== from && !this.#makes('votes twice')) return
      this.votedFor = from
      this.#send(from, 'voted')
    }
    if (type === 'voted' && this.role === 'candidate' && this.#votes.has(this.id)) this.#count(from)
    if (type === 'append') this.#append(message)
    if (type === 'rejected') this.#nextIndex.set(from, Math.max(1, index - 3))
    if (type === 'accepted' && this.role === 'leader') this.#confirm(from, index)
  }

  #makes(mistake: string): boolean {
    return this.#design.mistake === mistake
  }

  #isMajority(count: number): boolean {
    return count > this.#design.size / 2
  }

  #campaign(): void {
    Object.assign(this, { role: 'candidate', term: this.term + 1, votedFor: this.id })
    this.#preVotes = undefined
    this.#votes = new Set([this.id])
    for (const peer of this.#peers) this.#send(peer, 'vote')
  }

  #count(voter: string): void {
    if (!this.#isMajority(this.#votes.add(voter).size)) return
    this.role = 'leader'
    for (const peer of this.#peers) {
      this.#nextIndex.set(peer, this.log.length + 1)
      this.matchIndex.set(peer, 0)
    }
    this.tick(this.#design.hasEmptyEntry)
  }

  #append({ from, index, logTerm, entries, commitIndex }: Message): void {
    this.role = 'follower'
    this.#preVotes = undefined
    if (this.#makes('clears its vote')) this.votedFor = null
    if (index > this.log.length || ((this.log[index - 1] ?? 0) !== logTerm && !this.#makes('ignores a conflict'))) {
      if (this.#design.isLiteral) this.log = this.log.slice(0, index - 1)
      return this.#send(from, 'rejected', { index: Math.min(index, this.log.length + 1) })
    }
    for (const [at, term] of entries.entries()) {
      if (this.#makes('appends duplicates')) this.log.push(term)
      else if (this.log[index + at] !== term || this.#makes('always truncates'))
        this.log = [...this.log.slice(0, index + at), term]
    }
    const verified = this.#makes('commits too far') ? this.log.length : index + entries.length
    const least = this.#design.isLiteral ? 0 : this.commitIndex
    if (commitIndex > this.commitIndex) this.commitIndex = Math.max(least, Math.min(commitIndex, verified))
    this.#send(from, 'accepted', {
      index: this.#makes('confirms its whole log') ? this.log.length : index + entries.length,
    })
  }

  #confirm(follower: string, index: number): void {
    this.matchIndex.set(follower, Math.max(index, this.matchIndex.get(follower) ?? 0))
    this.#nextIndex.set(follower, index + 1)
    const others = [...this.matchIndex.values()].filter((match) => match >= index).length
    const copies = others + Number(this.savedLength >= index) + Number(this.#makes('counts itself twice'))
    const isOwn = this.log[index - 1] === this.term || this.#makes('counts old entries')
    if (isOwn && this.#isMajority(copies)) this.commitIndex = Math.max(this.commitIndex, index)
  }

  #sendAppend(peer: string): void {
    const index = Math.min(this.log.length, (this.#nextIndex.get(peer) ?? 1) - 1)
    this.#send(peer, 'append', { index, logTerm: this.log[index - 1] ?? 0, entries: this.log.slice(index, index + 2) })
  }

  #send(to: string, type: Message['type'], fields: Partial<Message> = {}): void {
    const { id: from, term, log, commitIndex } = this
    const last = { index: log.length, logTerm: log.at(-1) ?? 0 }
    this.outbox.push({ type, from, to, term, commitIndex, entries: [], ...last, ...fields })
  }
}

/** A node's process. Other nodes run between the `phases` of its turn. */
interface Process {
  node: ModelNode
  saved: Pick<ModelNode, 'term' | 'votedFor' | 'log'>
  phases: (() => void)[]
  published: NodeState | undefined
  hasSent: boolean
}

/** A cluster whose messages are delayed, reordered, repeated and lost. */
export class ModelCluster {
  /** The first rule that broke, and what was seen. */
  broken: string | undefined
  highestCommit = 0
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
    this.#nodes = ['a', 'b', 'c', 'd', 'e'].slice(0, design.size)
    this.#checker = new RuleChecker(this.#nodes, (id) => this.#processes.get(id)?.hasSent === true)
    for (const id of this.#nodes) this.#start(id, { term: 0, votedFor: null, log: [] }, false)
  }

  step(): void {
    const random = this.#random
    const id = this.#nodes[random.integer(0, this.#nodes.length)] ?? ''
    const process = this.#processes.get(id) as Process // every node has one
    if (random.chance(process.node.role === 'leader' ? 0.03 : 0.005)) this.#isolated = id
    if (this.#design.crashes !== 'never' && random.chance(0.003)) {
      const blank = { term: 0, votedFor: null, log: [] }
      this.#start(id, this.#design.crashes === 'with a disk' ? process.saved : blank, process.hasSent)
    } else if (process.phases.length > 0) process.phases.shift()?.()
    else this.#turn(process)
  }

  #start(id: string, saved: Process['saved'], hasSent: boolean): void {
    const node = Object.assign(new ModelNode(id, this.#nodes, this.#design), saved, { log: [...saved.log] })
    const process = { node, saved, phases: [], published: undefined, hasSent }
    this.#processes.set(id, process)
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
      process.saved = { term: node.term, votedFor: node.votedFor, log: [...node.log] }
      node.savedLength = node.log.length
      send(late)
      if (publishes === 'after sending') this.#publish(process)
    })
    if (publishes === 'later') process.phases.push(() => this.#publish(process))
  }

  #publish(process: Process): void {
    const { id, role, term, votedFor, log, commitIndex, matchIndex } = process.node
    const before = process.published
    const state = readState({ role, term, votedFor, log, commitIndex, matchIndex }, this.#nodes)
    const isSame = before !== undefined && JSON.stringify(state) === JSON.stringify(before)
    if (isSame && this.#design.onlyOnChange) return
    const now = isSame ? before : state
    Object.assign(process, { published: now, hasSent: false })
    this.highestCommit = Math.max(this.highestCommit, commitIndex)
    const { suspicion } = this.#checker.check({ node: id, before, now }, undefined) ?? {}
    this.broken ??= suspicion && `${suspicion.rule}: ${suspicion.seen}`
  }
}
