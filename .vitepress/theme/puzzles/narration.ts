/** Says what a move did, and why. Every sentence comes from the messages and the states of the nodes that ran. */
import { listOf } from '../list-of.ts'
import type { Ending } from './engine/game.ts'
import {
  answeredSince,
  type Call,
  type Delivery,
  isRefused,
  type Position,
  type Transition,
} from './engine/position.ts'
import { type EntryView, type Move, NODE_IDS, type NodeId, type NodeView, type Rule } from './engine/puzzle.ts'

export function narrate(move: Move, before: Position, after: Transition, rule: Rule): string {
  // An exchange names each reply where it happens.
  const replies = move.kind === 'send' || move.kind === 'late' ? [] : answeredSince(before.calls, after.calls)
  return join([...describe(move, before, after, rule), ...describeReplies(replies)])
}

/** Says what happens after the reader's last move, when the network works again and a client sends `read`. */
export function narrateRecovery(before: Position, after: Position, read: Call): string {
  const drops = NODE_IDS.flatMap((id) => {
    const dropped = before.nodes[id].view.log.filter((entry, at) => !isSame(entry, after.nodes[id].view.log[at]))
    return dropped.length > 0 ? [`${id} drops ${namesOf(dropped)}.`] : []
  })
  return join([
    `Then the network recovers. A client sends ${read.text} to ${read.node}, which logs it, and copies its log to the others.`,
    ...drops,
    ...describeReplies(answeredSince(before.calls, after.calls)),
  ])
}

export function narrateEnding(ending: Ending, { calls }: Position): string {
  if (ending.kind === 'two-leaders')
    return `A client asks ${listOf(ending.leaders)} for their status, and each answers that it leads term ${ending.term}.`
  const { read } = ending
  const write = calls.findLast(
    ({ command, reply }) => command?.name === 'SET' && command.key === read.command?.key && reply === 'OK',
  )
  const result = `${read.text} at ${read.node} returned ${read.reply === 'nil' ? 'nil: there is no such key' : read.reply}`
  if (write === undefined) return `The client sent INCR n once, and ${result}.`
  return `A client got OK for ${write.text} from ${write.node}. Afterwards, ${result}.`
}

/** At the start of a sentence, a bare "a" would read as the article. */
function join(sentences: readonly string[]): string {
  return sentences.map((sentence) => sentence.replace(/^[abc] /, 'Node $&')).join(' ')
}

function describe(move: Move, before: Position, after: Transition, rule: Rule): readonly string[] {
  const [was, is] = [before.nodes[move.node].view, after.nodes[move.node].view]
  const { id } = is
  const call = after.calls.at(-1)
  switch (move.kind) {
    case 'timeout':
      if (is.role === 'precandidate')
        return [
          `${id} times out, and becomes a precandidate: it keeps its term until another node says that it would vote for ${id}.`,
        ]
      return [`${id} times out, becomes a candidate in term ${is.term}, and votes for itself.`]
    case 'restart':
      return [describeRestart(was, is)]
    case 'write': {
      const isHeld = after.delayed.length > before.delayed.length
      const fate = isHeld ? 'The network holds the append that carries it.' : 'No other node has it yet.'
      return [
        `A client sends ${call?.text} to ${id}, which logs it as entry ${is.log.length}.`,
        fate,
        ...describeCommit(was, is),
      ]
    }
    case 'read':
      return [`A client sends ${call?.text} to ${id}${call?.reply === undefined ? ', which doesn’t answer yet' : ''}.`]
    case 'remove':
      if (is.log.length === was.log.length) return [`You tell ${id} to remove ${move.other}.`]
      return [
        `${id} logs the removal of ${move.other}, and from now on counts only ${listOf(is.members)}.`,
        ...describeCommit(was, is),
      ]
    case 'forward': {
      const { log } = after.nodes[move.other].view
      const attempt =
        before.forwardedInTerm === 0 ? 'c forwards INCR n to' : 'c has no result yet, so it retries INCR n at'
      const isLogged = log.length > before.nodes[move.other].view.log.length
      return [
        `${attempt} the leader ${move.other}, which ${isLogged ? `logs it as entry ${log.length}` : 'ignores it as a copy'}.`,
      ]
    }
    case 'late':
      return [`The held append reaches ${move.other}.`, ...describeAppends(was, move.other, after.deliveries)]
    case 'send':
      if (was.role !== 'leader') return describeVote(is, move.other, after.deliveries, rule)
      return [
        ...describeAppends(was, move.other, after.deliveries),
        ...(is.role === 'leader' ? [] : [`${id} stops leading, because no majority has answered it for too long.`]),
      ]
  }
}

function describeReplies(answered: readonly Call[]): readonly string[] {
  return NODE_IDS.flatMap((id) => {
    const answers = answered
      .filter(({ node }) => node === id)
      .map((call) =>
        isRefused(call)
          ? `that it won’t, because ${call.reply?.replace('NOTDONE ', '')}`
          : `${call.reply} to ${call.text}`,
      )
    return answers.length > 0 ? [`${id} answers ${listOf(answers)}.`] : []
  })
}

function describeRestart(was: NodeView, is: NodeView): string {
  const lost = [
    ...(is.term < was.term ? ['its term'] : []),
    ...(is.votedFor !== was.votedFor ? ['its vote'] : []),
    ...(is.log.length < was.log.length ? ['its log'] : []),
  ]
  return `${is.id} restarts as a follower${lost.length > 0 ? `, and has forgotten ${listOf(lost)}` : ', with the same term, vote and log'}.`
}

function describeVote(
  candidate: NodeView,
  other: NodeId,
  deliveries: readonly Delivery[],
  rule: Rule,
): readonly string[] {
  const request = deliveries.findLast(({ before }) => before.view.id === other)
  if (request === undefined) return []
  const voter = request.before.view
  if (request.message.term < voter.term) return [describeIgnoring(voter, 'request', request.message.term)]
  const preVote = `${other} says that it would vote for ${candidate.id}, so ${candidate.id} starts an election.`
  const news = [...(deliveries[0] === request ? [] : [preVote]), ...describeStepDown(request)]
  if (deliveries.at(-1) === request) return [...news, `${other} refuses: ${refusalOf(voter, candidate, rule)}.`]
  const isSecond = voter.term === candidate.term && voter.votedFor !== null && voter.votedFor !== candidate.id
  const why = isSecond ? `, although it has already voted for ${nameOfVote(voter)}` : ''
  const result =
    candidate.role === 'leader' ? [`That makes a majority, so ${candidate.id} leads term ${candidate.term}.`] : []
  return [...news, `${other} votes for ${candidate.id} in term ${candidate.term}${why}.`, ...result]
}

function refusalOf(voter: NodeView, candidate: NodeView, rule: Rule): string {
  const byRule = rule.refusal?.(voter, candidate)
  if (byRule !== undefined) return byRule
  const isPreVote = candidate.role === 'precandidate'
  if (!isPreVote && voter.term === candidate.term && voter.votedFor !== null && voter.votedFor !== candidate.id)
    return `it has already voted for ${nameOfVote(voter)} in term ${voter.term}`
  const [theirs, ours] = [candidate.log.at(-1)?.term ?? 0, voter.log.at(-1)?.term ?? 0]
  if (theirs === 0 && ours > 0) return `${candidate.id}’s log is empty, and ${voter.id}’s is not`
  if (theirs < ours) return `${candidate.id}’s last entry has term ${theirs}, and ${voter.id}’s has term ${ours}`
  if (theirs === ours && candidate.log.length < voter.log.length)
    return `both logs end in term ${ours}, and ${candidate.id}’s is shorter`
  return voter.role === 'leader' ? 'it is the leader itself' : 'it has heard from a leader, and hasn’t timed out since'
}

function describeAppends(leader: NodeView, other: NodeId, deliveries: readonly Delivery[]): readonly string[] {
  const [first] = deliveries
  if (first === undefined) return []
  if (first.message.term < first.before.view.term)
    return [describeIgnoring(first.before.view, 'append', first.message.term)]
  const sentences = deliveries.flatMap((delivery, at) => {
    const append = deliveries[at - 1]
    const isReply = delivery.before.view.id !== other && append !== undefined
    const deeds = isReply ? describeReply(leader, append, delivery) : describeAppend(delivery)
    return [...describeStepDown(delivery), ...deeds, ...describeReplies(delivery.answered)]
  })
  return sentences.length > 0 ? sentences : [`${other} accepts the append, which has no entry that it needs.`]
}

/** A rejection for a gap only makes the leader resend what was lost, so it is left out unless it releases a read. */
function describeReply(leader: NodeView, append: Delivery, reply: Delivery): readonly string[] {
  const { id, log } = append.after.view
  const previous = append.message.previousIndex ?? 0
  if (reply.message.accepted === false) {
    if (previous > log.length)
      return reply.answered.length > 0
        ? [`${id} rejects an append, because it lacks entry ${previous}, but that is a reply.`]
        : []
    return [
      `${id} rejects an append, because its entry ${previous} has another term than ${leader.id}’s, so ${leader.id} sends earlier entries.`,
    ]
  }
  const wrong = log.slice(0, reply.message.index).findIndex((entry, at) => !isSame(entry, leader.log[at]))
  const mistake = `${id} confirms entry ${wrong + 1}, although it has ${log[wrong]?.text} there, and ${leader.id} has ${leader.log[wrong]?.text}.`
  return [...(wrong >= 0 ? [mistake] : []), ...describeCommit(reply.before.view, reply.after.view)]
}

function describeAppend({ message, before: { view: was }, after: { view: is } }: Delivery): readonly string[] {
  const dropped = was.log.filter((entry, at) => !isSame(entry, is.log[at]))
  const stored = is.log.filter((entry, at) => !isSame(entry, was.log[at]))
  const applied = is.log.slice(was.commitIndex, is.commitIndex).filter(({ text }) => text !== 'empty')
  const deeds = [
    ...(dropped.length > 0 ? [`drops ${namesOf(dropped)}`] : []),
    ...(stored.length > 0 ? [`stores ${namesOf(stored)}`] : []),
  ]
  const source = message.entries?.length === 0 ? 'An empty append' : 'The append'
  const news = `${source} raises ${is.id}’s commit index to ${is.commitIndex}, so ${is.id} applies ${namesOf(applied)}.`
  return [...(deeds.length > 0 ? [`${is.id} ${deeds.join(', and ')}.`] : []), ...(applied.length > 0 ? [news] : [])]
}

function describeCommit(was: NodeView, is: NodeView): readonly string[] {
  const committed = is.log.slice(was.commitIndex, is.commitIndex)
  if (committed.length === 0) return []
  return [
    `${is.id} ${is.members.length === 1 ? 'is a majority by itself' : 'counts a majority'}, and commits ${namesOf(committed)}.`,
  ]
}

function describeStepDown({ before: { view: was }, after: { view: is } }: Delivery): readonly string[] {
  return was.role === 'leader' && is.role !== 'leader' ? [`${is.id} sees term ${is.term}, and stops leading.`] : []
}

function describeIgnoring({ id, term }: NodeView, what: string, messageTerm: number): string {
  return `${id} ignores the ${what}: it is from term ${messageTerm}, and ${id} is already in term ${term}.`
}

function nameOfVote({ id, votedFor }: NodeView): string {
  return votedFor === id ? 'itself' : String(votedFor)
}

function isSame(entry: EntryView, other: EntryView | undefined): boolean {
  return entry.term === other?.term && entry.text === other.text
}

function namesOf(entries: readonly EntryView[]): string {
  const nameOf = ({ text, term, requestId }: EntryView) => {
    if (requestId !== undefined) return text
    return text === 'empty' ? `the empty entry of term ${term}` : `the entry “${text}”`
  }
  return listOf(entries.map(nameOf))
}
