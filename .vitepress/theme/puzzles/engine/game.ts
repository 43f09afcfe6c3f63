/** One puzzle on one version of our code: which moves are possible, what they do, and whether the reader has won. */
import { ALL_MOVES, parseMoves } from './moves.ts'
import { NodeStates } from './node-states.ts'
import { acknowledgedValues, type Call, isRefused, type Position, Transition } from './position.ts'
import { type ClientCommand, type Move, NODE_IDS, type NodeId, type Puzzle } from './puzzle.ts'
import type { Program } from './replica-adapter.ts'

/** What clients saw that they must never see. If the game itself sent the GET, `recovered` is the position after it. */
export type Ending =
  | { readonly kind: 'two-leaders'; readonly leaders: readonly NodeId[]; readonly term: number }
  | { readonly kind: 'wrong-read'; readonly read: Call; readonly recovered?: Position }

/** The command that c's client sends once, and that c forwards. */
export const FORWARDED: ClientCommand = { name: 'INCR', key: 'n' }
export const READ: ClientCommand = { name: 'GET', key: 'x' }
const REMOVALS_MAX = 2
const READS_MAX = 2

export class Game {
  readonly puzzle: Puzzle
  readonly start: Position
  readonly #states: NodeStates
  readonly #moves: readonly Move[]

  constructor(puzzle: Puzzle, program: Program) {
    this.puzzle = puzzle
    const states = new NodeStates(program)
    this.#states = states
    const isUp = (move: Move) => move.node !== puzzle.down && !('other' in move && move.other === puzzle.down)
    this.#moves = ALL_MOVES.filter((move) => puzzle.moves.includes(move.kind) && isUp(move))
    const nodes = { a: states.initial('a'), b: states.initial('b'), c: states.initial('c') }
    const empty = new Transition(states, { nodes, calls: [], delayed: [], forwardedInTerm: 0 })
    if (puzzle.moves.includes('forward')) empty.call('c', FORWARDED)
    this.start = parseMoves(puzzle.setup).reduce((position, move) => this.play(position, move), empty)
  }

  /** Whether the puzzle has this move at all. */
  allows(move: Move): boolean {
    return this.#moves.includes(move)
  }

  movesAt(position: Position): readonly Move[] {
    return this.#moves.filter((move) => this.#isPossible(position, move))
  }

  /** The command that a `write` move would send. */
  nextWrite({ calls }: Position): ClientCommand | undefined {
    return this.puzzle.writes[calls.filter(({ command }) => command?.name === 'SET').length]
  }

  play(position: Position, move: Move): Transition {
    const next = new Transition(this.#states, position)
    const { node } = move
    switch (move.kind) {
      case 'timeout':
        next.run(node, { kind: 'timeout' }, 'timeout')
        break
      case 'restart':
        next.run(node, { kind: 'restart' }, 'restart')
        next.calls = next.calls.map((call) => (call.node === node ? { ...call, reply: call.reply ?? 'closed' } : call))
        break
      case 'send':
        next.exchange(node, move.other)
        break
      case 'write':
        this.#write(next, node)
        break
      case 'read':
        next.run(node, { kind: 'read', id: next.call(node, READ), command: READ })
        break
      case 'remove':
        next.run(node, { kind: 'remove', id: next.call(node, `MEMBER REMOVE ${move.other}`), member: move.other })
        break
      case 'forward':
        next.run(move.other, { kind: 'propose', id: next.calls[0]?.id ?? '', command: FORWARDED })
        next.forwardedInTerm = next.nodes[move.other].view.term
        break
      case 'late':
        for (const envelope of position.delayed)
          if (envelope.from === node && envelope.to === move.other) next.deliver(envelope)
        next.delayed = position.delayed.filter(({ from, to }) => from !== node || to !== move.other)
    }
    return next
  }

  /** Returns the proof that the goal is reached, if it is. */
  endingAt(position: Position): Ending | undefined {
    const { goal } = this.puzzle
    if (goal === 'stale-read') {
      const read = position.calls.find(({ reply, expected }) => expected === '2' && reply === '1')
      return read && { kind: 'wrong-read', read }
    }
    const leaders = NODE_IDS.filter((id) => id !== this.puzzle.down && position.nodes[id].view.role === 'leader')
    for (const leader of leaders) {
      const { term } = position.nodes[leader].view
      if (goal === 'two-leaders') {
        const rivals = leaders.filter((id) => position.nodes[id].view.term === term)
        if (rivals.length > 1) return { kind: goal, leaders: rivals, term }
      } else {
        const ending =
          goal === 'lost-write' ? this.#lostWrite(position, leader) : this.#secondIncrement(position, leader)
        if (ending !== undefined) return ending
      }
    }
    return undefined
  }

  /** Tries a GET at a leader, on a copy of the position in which the network works. Returns nothing without a reply. */
  tryGet(position: Position, leader: NodeId, key: string): (Ending & { kind: 'wrong-read' }) | undefined {
    const trial = new Transition(this.#states, position)
    const command: ClientCommand = { name: 'GET', key }
    trial.run(leader, { kind: 'propose', id: trial.call(leader, command), command })
    const others = NODE_IDS.filter((id) => id !== leader && id !== this.puzzle.down)
    for (const other of [...others, ...others])
      if (trial.nodes[leader].view.role === 'leader') trial.exchange(leader, other)
    const read = trial.calls.at(-1)
    return read?.reply === undefined ? undefined : { kind: 'wrong-read', read, recovered: trial }
  }

  #isPossible(position: Position, move: Move): boolean {
    const { role, members } = position.nodes[move.node].view
    const count = (prefix: string) =>
      position.calls.filter((call) => call.text.startsWith(prefix) && !isRefused(call)).length
    switch (move.kind) {
      case 'timeout':
        return role !== 'leader' && members.includes(move.node)
      case 'restart':
        return true
      case 'send':
        if (role === 'leader') return this.puzzle.goal !== 'two-leaders' // that code has no appends yet
        return position.nodes[move.node].voteRequests.some(({ to }) => to === move.other)
      case 'write':
        return role === 'leader' && this.nextWrite(position) !== undefined
      case 'read':
        return role === 'leader' && count('GET') < READS_MAX
      case 'remove':
        return role === 'leader' && members.includes(move.other) && count('MEMBER') < REMOVALS_MAX
      case 'late':
        return position.delayed.some(({ from, to }) => from === move.node && to === move.other)
      case 'forward': {
        const leader = position.nodes[move.other].view
        return (
          position.calls[0]?.reply === undefined && leader.role === 'leader' && leader.term > position.forwardedInTerm
        )
      }
    }
  }

  /** The leader sends the entry at once. That append is lost, or delayed if the puzzle has late messages. */
  #write(next: Transition, node: NodeId): void {
    const command = this.nextWrite(next)
    if (command === undefined) return
    const sent = next.run(node, { kind: 'propose', id: next.call(node, command), command })
    if (!this.puzzle.moves.includes('late')) return
    const isFree = (to: NodeId) =>
      to !== this.puzzle.down && !next.delayed.some((each) => each.from === node && each.to === to)
    next.delayed = [
      ...next.delayed,
      ...sent.filter(({ to }) => isFree(to)).map((envelope) => ({ ...envelope, from: node })),
    ]
  }

  #lostWrite(position: Position, leader: NodeId): Ending | undefined {
    const { log } = position.nodes[leader].view
    for (const { id, command, reply } of position.calls) {
      if (command?.name !== 'SET' || reply !== 'OK' || log.some(({ requestId }) => requestId === id)) continue
      const ending = this.tryGet(position, leader, command.key)
      if (ending !== undefined && ending.read.reply !== acknowledgedValues(position).get(command.key)) return ending
    }
    return undefined
  }

  #secondIncrement(position: Position, leader: NodeId): Ending | undefined {
    const copies = position.nodes[leader].view.log.filter(({ requestId }) => requestId === position.calls[0]?.id)
    const ending = copies.length > 1 ? this.tryGet(position, leader, FORWARDED.key) : undefined
    return ending?.read.reply === '1' ? undefined : ending
  }
}
