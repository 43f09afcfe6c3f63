/** A node of a small Raft without I/O or time, in many correct designs and with optional mistakes. */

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
  readonly compacts?: boolean
  /** Whether a leader sometimes steps down within its term, as CheckQuorum makes it. */
  readonly resigns?: boolean
  /** The number of nodes that may join. Without it, the members never change, and are not published. */
  readonly spares?: number | undefined
  /** Whether a crash may save a part of a turn: only its term, or only the dropping of conflicting entries. */
  readonly tearsWrites?: boolean
  /** Whether a process publishes an empty state before it has read its disk. */
  readonly publishesBeforeLoading?: boolean
  /** Whether a follower without a vote shows its leader as its vote, and never saves that. */
  readonly showsLeaderAsVote?: boolean
  /** Whether a node that is no member, and doesn't campaign, publishes the first members instead of its log's. */
  readonly showsFirstMembersOutside?: boolean
  readonly hidesMatchIndex?: boolean
  readonly mistake?: string
}

interface Entry {
  readonly term: number
  readonly members?: readonly string[]
}

export interface Message {
  readonly type: 'preVote' | 'preVoted' | 'vote' | 'voted' | 'append' | 'snapshot' | 'accepted' | 'rejected'
  readonly from: string
  readonly to: string
  readonly term: number
  readonly index: number
  readonly logTerm: number
  readonly entries: readonly Entry[]
  readonly commitIndex: number
}

export class ModelNode {
  role = 'follower'
  term = 0
  votedFor: string | null = null
  /** It also has the entries up to `start`, which stand for the snapshot. */
  log: Entry[] = []
  start = 0
  commitIndex = 0
  savedLength = 0
  outbox: Message[] = []
  readonly matchIndex = new Map<string, number>()
  readonly #nextIndex = new Map<string, number>()
  #votes = new Set<string>()
  #preVotes: Set<string> | undefined
  #leader: { readonly id: string; readonly term: number } | undefined
  /** The members of the last entry with any that the node has got, even if it has dropped that entry. */
  #lastReceived: readonly string[] | undefined
  readonly id: string
  readonly #peers: readonly string[]
  readonly #firstMembers: readonly string[]
  readonly #design: Design

  constructor(id: string, nodes: readonly string[], design: Design) {
    this.id = id
    this.#peers = nodes.filter((node) => node !== id)
    this.#design = design
    this.#firstMembers = nodes.indexOf(id) < design.size ? nodes.slice(0, design.size) : []
  }

  get members(): readonly string[] {
    if (this.#makes('keeps overwritten members') && this.#lastReceived) return this.#lastReceived
    const known = this.#makes('takes no members from a snapshot') ? this.log.slice(this.start) : this.log
    return known.findLast((entry) => entry.members)?.members ?? this.#firstMembers
  }

  get #vote(): string | null {
    const leader = this.#design.showsLeaderAsVote && this.#leader?.term === this.term ? this.#leader.id : null
    return this.votedFor ?? leader
  }

  /** What the node publishes. */
  get state(): object {
    const { role, term, start, commitIndex } = this
    const { size, showsFirstMembersOutside, hidesMatchIndex } = this.#design
    const votedFor = this.#vote
    const matchIndex = hidesMatchIndex ? undefined : this.matchIndex
    const isOutside = role === 'follower' && !this.#mayCampaign()
    const others = [...'abcde'].slice(0, size).filter((node) => node !== this.id)
    const members = showsFirstMembersOutside && isOutside ? others : this.members
    const logStart = { index: start, term: this.#makes('saves its own term') ? term : this.#termAt(start) }
    const { compacts, spares } = this.#design
    const extras = { ...(compacts && { logStart }), ...(spares !== undefined && { members }) }
    return { role, term, votedFor, log: this.log.slice(start), commitIndex, matchIndex, ...extras }
  }

  compact(keptCount: number): void {
    const last = this.#makes('compacts its whole log') ? this.log.length : this.commitIndex
    this.start = Math.max(this.start, last - keptCount)
    if (this.#makes('empties its log') && this.start === last) this.log = this.log.slice(0, last)
  }

  /** Adds the nodes that are not members, and removes those that are. */
  toggle(node: string, other: string): void {
    const isSettled = this.#isSettled() || this.#makes('changes again at once')
    const hasCommitted = this.#termAt(this.commitIndex) === this.term || this.#makes('changes before its own term')
    if (this.role !== 'leader' || !isSettled || !hasCommitted) return
    const toggled = this.#makes('changes two members') ? [node, other] : [node]
    const members = [this.id, ...this.#peers].filter((each) => this.members.includes(each) !== toggled.includes(each))
    if (members.length === 0) return
    this.log.push({ term: this.term, members })
    this.#lastReceived = members
  }

  tick(hasCommand: boolean): void {
    if (this.role === 'leader') {
      if (hasCommand) this.log.push({ term: this.term })
      if (this.#design.spares !== undefined) this.#commit(this.savedLength)
      for (const peer of this.#peers) this.#sendAppend(peer)
    } else if (!this.#mayCampaign()) this.role = 'follower'
    else if (this.#design.hasPreVote) {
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
    const isRecent = (message.logTerm - this.#termAt(this.log.length) || index - this.log.length) >= 0
    if (type === 'preVote' && isRecent) this.#send(from, 'preVoted')
    if (type === 'preVoted' && this.#preVotes && this.#isMajority([...this.#preVotes.add(from)])) this.#campaign()
    if (type === 'vote' && (isRecent || this.#makes('ignores the log'))) {
      if ((this.#vote ?? from) !== from && !this.#makes('votes twice')) return
      this.votedFor = from
      this.#send(from, 'voted')
    }
    if (type === 'voted' && this.role === 'candidate' && this.#votes.has(this.id)) this.#count(from)
    if (type === 'append') this.#append(message)
    if (type === 'snapshot') this.#install(message)
    if (type === 'rejected') this.#nextIndex.set(from, Math.max(1, index - 3))
    if (type === 'accepted' && this.role === 'leader') this.#confirm(from, index)
  }

  #makes(mistake: string): boolean {
    return this.#design.mistake === mistake
  }

  #termAt(index: number): number {
    return this.log[index - 1]?.term ?? 0
  }

  #isSettled(): boolean {
    return this.log.findLastIndex((entry) => entry.members) < this.commitIndex
  }

  /** A node whose removal may be uncommitted can be the only one that is able to win. */
  #mayCampaign(): boolean {
    if (this.members.includes(this.id) || this.#makes('campaigns while joining')) return true
    const sets = [this.#firstMembers, ...this.log.flatMap(({ members }) => (members ? [members] : []))]
    return !this.#isSettled() && sets.some((set) => set.includes(this.id))
  }

  #isMajority(nodes: readonly string[]): boolean {
    const counted = this.#makes('counts non-members') ? nodes : nodes.filter((node) => this.members.includes(node))
    return counted.length > this.members.length / 2
  }

  #campaign(): void {
    Object.assign(this, { role: 'candidate', term: this.term + 1, votedFor: this.id })
    this.#preVotes = undefined
    this.#votes = new Set([this.id])
    for (const peer of this.#peers) this.#send(peer, 'vote')
    this.#count(this.id)
  }

  #count(voter: string): void {
    if (!this.#isMajority([...this.#votes.add(voter)])) return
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
    this.#leader = { id: from, term: this.term }
    if (this.#makes('clears its vote')) this.votedFor = null
    if (index > this.log.length || (this.#termAt(index) !== logTerm && !this.#makes('ignores a conflict'))) {
      if (this.#design.isLiteral) this.log = this.log.slice(0, index - 1)
      return this.#send(from, 'rejected', { index: Math.min(index, this.log.length + 1) })
    }
    for (const [at, entry] of entries.entries()) {
      if (this.#makes('appends duplicates')) this.log.push(entry)
      else if (this.#termAt(index + at + 1) !== entry.term || this.#makes('always truncates'))
        this.log = [...this.log.slice(0, index + at), entry]
    }
    this.#lastReceived = this.log.findLast((entry) => entry.members)?.members ?? this.#lastReceived
    const verified = this.#makes('commits too far') ? this.log.length : index + entries.length
    const least = this.#design.isLiteral ? 0 : this.commitIndex
    if (commitIndex > this.commitIndex) this.commitIndex = Math.max(least, Math.min(commitIndex, verified))
    this.#send(from, 'accepted', {
      index: this.#makes('confirms its whole log') ? this.log.length : index + entries.length,
    })
  }

  #install({ from, index, logTerm, entries }: Message): void {
    this.role = 'follower'
    this.#preVotes = undefined
    if (this.#termAt(index) !== logTerm || this.#makes('installs over its log')) this.log = [...entries]
    this.start = this.#makes('installs an old snapshot') ? index : Math.max(this.start, index)
    this.commitIndex = Math.max(this.commitIndex, index)
    this.#send(from, 'accepted', { index })
  }

  #confirm(follower: string, index: number): void {
    this.matchIndex.set(follower, Math.max(index, this.matchIndex.get(follower) ?? 0))
    this.#nextIndex.set(follower, index + 1)
    this.#commit(index)
  }

  #commit(index: number): void {
    const copies = this.#peers.filter((peer) => (this.matchIndex.get(peer) ?? 0) >= index)
    if (this.savedLength >= index) copies.push(this.id)
    if (this.#makes('counts itself twice')) copies.push(this.id)
    const isOwn = this.#termAt(index) === this.term || this.#makes('counts old entries')
    if (isOwn && this.#isMajority(copies)) this.commitIndex = Math.max(this.commitIndex, index)
    if (this.#isSettled() && !this.members.includes(this.id)) this.role = 'follower'
  }

  #sendAppend(peer: string): void {
    const index = Math.min(this.log.length, (this.#nextIndex.get(peer) ?? 1) - 1)
    const { start, log } = this
    if (index >= start)
      return this.#send(peer, 'append', { index, logTerm: this.#termAt(index), entries: log.slice(index, index + 2) })
    this.#send(peer, 'snapshot', { index: start, logTerm: this.#termAt(start), entries: log.slice(0, start) })
  }

  #send(to: string, type: Message['type'], fields: Partial<Message> = {}): void {
    const { id: from, term, log, commitIndex } = this
    const last = { index: log.length, logTerm: this.#termAt(log.length) }
    this.outbox.push({ type, from, to, term, commitIndex, entries: [], ...last, ...fields })
  }
}
