/** What defines a puzzle: a position, the moves that it allows, a goal, and the rules among which the reader chooses. */

export const NODE_IDS = ['a', 'b', 'c'] as const
export type NodeId = (typeof NODE_IDS)[number]

/** What a client can send. */
export type ClientCommand =
  | { readonly name: 'SET'; readonly key: string; readonly value: string }
  | { readonly name: 'GET' | 'INCR'; readonly key: string }

/** One click. `send` is a whole exchange, with its replies. A message that no move delivers is lost. */
export type Move =
  | { readonly kind: 'timeout' | 'restart' | 'write' | 'read'; readonly node: NodeId }
  | { readonly kind: 'send' | 'late' | 'remove' | 'forward'; readonly node: NodeId; readonly other: NodeId }

export type Goal = 'two-leaders' | 'lost-write' | 'applied-twice' | 'stale-read'

/** An entry as the picture shows it. */
export interface EntryView {
  readonly term: number
  /** Such as `SET x 1`. */
  readonly text: string
  readonly requestId: string | undefined
}

/** What the picture shows of a node. */
export interface NodeView {
  readonly id: NodeId
  readonly role: 'follower' | 'precandidate' | 'candidate' | 'leader'
  readonly term: number
  readonly votedFor: string | null
  readonly log: readonly EntryView[]
  readonly commitIndex: number
  readonly members: readonly string[]
}

/** A version of our code: the one with the flaw, or one with a rule that is meant to remove it. */
export interface Rule {
  /** Names the version in addresses, and in `.vitepress/puzzles/versions.ts`. */
  readonly id: string
  readonly text: string
  /** Says why a voter refuses, if this rule gives it a reason that Raft doesn't have. */
  readonly refusal?: (voter: NodeView, candidate: NodeView) => string | undefined
}

/** A rule that can be broken. */
export interface WrongRule extends Rule {
  /** One of the shortest attacks, in the notation of `moves.ts`. */
  readonly solution: string
  /** The first hint. It gives the idea, and no move. */
  readonly idea: string
  /** Why the attack worked. The reader sees it after winning. */
  readonly lesson: string
}

/** The rule that the book teaches. */
export interface RightRule extends Rule {
  /** Why it stops every such attack. */
  readonly reason: string
  /** No sequence of this many moves reaches the goal. A test repeats that search. */
  readonly searchedMoves: number
  /** What the page says on breaking this code, if it has a flaw that a later checkpoint removes. */
  readonly laterFlaw?: string
}

export interface Puzzle {
  readonly goal: Goal
  /** The goal as an instruction. */
  readonly task: string
  /** What the reader needs to know about the first position. */
  readonly scene: string
  /** The moves that lead to the first position, from three new nodes. */
  readonly setup: string
  readonly moves: readonly Move['kind'][]
  /** A node that dies after the setup. */
  readonly down?: NodeId
  /** The commands of the `write` moves, in order. The setup's come first. */
  readonly writes: readonly ClientCommand[]
  readonly flawed: WrongRule
  /** The rules on offer, in the order shown. Exactly one is right. */
  readonly fixes: readonly (WrongRule | RightRule)[]
}

export function isWrong(rule: WrongRule | RightRule): rule is WrongRule {
  return 'solution' in rule
}

export function rulesOf({ flawed, fixes }: Puzzle): readonly (WrongRule | RightRule)[] {
  return [flawed, ...fixes]
}

export function formatCommand(command: ClientCommand): string {
  return command.name === 'SET' ? `SET ${command.key} ${command.value}` : `${command.name} ${command.key}`
}
