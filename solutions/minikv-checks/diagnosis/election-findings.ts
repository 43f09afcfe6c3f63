/** Looks for the reason why a majority has no leader, or keeps none. */
import { type Evidence, type Finding, ms } from '#minikv-checks/diagnosis/evidence'
import { isRecord, lastOfEachType } from '#minikv-checks/diagnosis/show-nodes'
import { LESSONS } from '#minikv-checks/harness/lessons'
import { isMoreRecent } from '#minikv-checks/inspection/election-rules'
import type { Snapshot } from '#minikv-checks/inspection/node-state'
import type { PeerMessage } from '#minikv-checks/inspection/peer-messages'

/** Longer than a heartbeat interval, a reconnect or a retransmission of most designs. */
const SILENCE_MS = 1_500
/** Longer than a round trip with its syncs. */
const ROUND_MS = 80
/** Something that happens this often is no coincidence. */
const REPEATS = 3
/** A program whose timer is broken may start thousands of elections. */
const CANDIDACIES_MAX = 50

/** Returns the first state of the latest candidacies since the last fault. */
function candidacies({ snapshots, group, calmMs }: Evidence): readonly Snapshot[] {
  const terms = new Map<string, number | undefined>()
  const all = snapshots.filter(({ node, atMs, state: { role, term } }) => {
    const isNew = role === 'candidate' && terms.get(node) !== term
    if (role === 'candidate') terms.set(node, term)
    return isNew && atMs >= calmMs && group.includes(node)
  })
  return all.slice(-CANDIDACIES_MAX)
}

function silentLink(evidence: Evidence): Finding | undefined {
  const { group, endMs, calmMs, leader } = evidence
  const sinceMs = Math.max(calmMs, endMs - 2 * SILENCE_MS)
  if (endMs - sinceMs < SILENCE_MS) return undefined
  const campaigning = candidacies(evidence).filter(({ atMs }) => atMs >= sinceMs && atMs < endMs - ROUND_MS)
  const hasLedLong = leader !== undefined && evidence.unchangedSinceMs(leader, ({ role }) => role) < endMs - SILENCE_MS
  for (const from of new Set([...(hasLedLong ? [leader] : []), ...campaigning.map(({ node }) => node)])) {
    for (const to of group.filter((node) => node !== from)) {
      const sent = evidence.between(from, to)
      if (sent.some(({ readMs = -1 }) => readMs >= sinceMs)) continue
      if (isInTransit(evidence, sent, sinceMs)) continue
      const last = sent.at(-1)
      const closed = evidence.recording.findLast(
        (entry) => entry.kind === 'close' && (entry.flow === last?.flow || entry.flow.requests === last?.flow),
      )
      const finding = { lesson: LESSONS.links, messages: sent.slice(-1) }
      if (last === undefined) return { ...finding, text: `${from} has never got a message through to ${to}.` }
      if (last.sentMs >= sinceMs)
        return {
          ...finding,
          text: `${from} keeps writing to a connection from which ${to} reads nothing.`,
          lesson: LESSONS.silentConnections,
        }
      if (closed !== undefined)
        return {
          ...finding,
          text: `${from} has sent ${to} nothing since their connection closed at ${ms(closed.atMs)}.`,
        }
      const text = `The ${evidence.stateOf(from)?.role} ${from} has sent ${to} nothing since ${ms(last.sentMs)}.`
      return { ...finding, text, lesson: from === leader ? LESSONS.timer : LESSONS.links }
    }
  }
  return undefined
}

/** Whether the receiver has been reading a long message, which it doesn't have completely yet. */
function isInTransit({ recording }: Evidence, sent: readonly PeerMessage[], sinceMs: number): boolean {
  const unread = sent.find(({ readMs, flow }) => readMs === undefined && flow === sent.at(-1)?.flow)
  const read = recording.findLast((entry) => entry.kind === 'read' && entry.flow === unread?.flow)
  return unread !== undefined && read !== undefined && read.atMs >= Math.max(sinceMs, unread.sentMs)
}

/** With PreVote, a node that has a leader rightly ignores the term of a request for its vote. */
function ignoredTerm(evidence: Evidence, mayHavePreVote: boolean): Finding | undefined {
  const harmless = mayHavePreVote ? /pre|vot|poll|elect/i : /pre/i
  const termOf = (json: unknown) => (isRecord(json) && typeof json.term === 'number' ? json.term : 0)
  const message = evidence.messages.findLast(({ to, json, type, readMs = Infinity }) => {
    const isOld = readMs < evidence.endMs - SILENCE_MS && readMs >= evidence.calmMs
    return isOld && !harmless.test(type) && termOf(json) > (evidence.stateOf(to)?.term ?? Infinity)
  })
  if (message === undefined) return undefined
  const text = `${message.to} has read a message of term ${termOf(message.json)}, but is still in term ${evidence.stateOf(message.to)?.term}.`
  return { text, lesson: LESSONS.newerTerm, messages: [message] }
}

/** Explains the last election that ended the term of a leader which nothing was wrong with. */
function deposedLeader(evidence: Evidence): Finding | undefined {
  const { group, snapshots, calmMs } = evidence
  const led = snapshots.filter(({ node, state }) => state.role === 'leader' && group.includes(node))
  const terms = [...new Map(led.map((each) => [each.state.term, each])).values()].slice(-CANDIDACIES_MAX)
  for (const { node: leader, state } of terms.toReversed()) {
    const end = snapshots.find((each) => (each.state.term ?? 0) > (state.term ?? 0))
    if (end === undefined || end.atMs < calmMs + SILENCE_MS || !group.includes(end.node)) continue
    const start = `${end.node} started an election at ${ms(end.atMs)}`
    if (end.node === leader) return { text: `${start}, although it was the leader.`, lesson: LESSONS.timer }
    const read = evidence.between(leader, end.node).filter(({ readMs = Infinity }) => readMs <= end.atMs)
    const last = read.at(-1)
    if (last?.readMs === undefined)
      return { text: `${start}. It had never read a message from the leader ${leader}.`, lesson: LESSONS.links }
    const isLinkDead = evidence.recording.some(
      (entry) => entry.kind === 'close' && entry.flow === last.flow && entry.atMs < end.atMs,
    )
    const text = `${start}, ${ms(end.atMs - last.readMs)} after it last read a message from the leader ${leader}${isLinkDead ? ', whose connection then closed' : ''}.`
    return { text, lesson: isLinkDead ? LESSONS.links : LESSONS.timer, messages: read.slice(-2) }
  }
  return undefined
}

function abdication({ snapshots, calmMs, group }: Evidence, mayCheckQuorum: boolean): Finding | undefined {
  const last = snapshots.findLast(({ node, state }) => state.role === 'leader' && group.includes(node))
  const next = snapshots.find(({ node, atMs }) => node === last?.node && atMs > last.atMs)
  if (next === undefined || next.isStart || next.atMs < calmMs || next.state.term !== last?.state.term) return undefined
  const text = `The leader ${next.node} became a ${next.state.role} at ${ms(next.atMs)}, without having seen a newer term.`
  return { text, lesson: mayCheckQuorum ? LESSONS.checkQuorum : LESSONS.newerTerm }
}

function idleTimers(evidence: Evidence): Finding | undefined {
  const { group, endMs } = evidence
  const sinceMs = Math.max(...group.map((node) => evidence.unchangedSinceMs(node, ({ term }) => term)))
  if (endMs - Math.max(sinceMs, evidence.calmMs) < SILENCE_MS) return undefined
  const isDeafLeader = (node: string) =>
    evidence.stateOf(node)?.role === 'leader' && evidence.conditionOf(node) === 'receives nothing'
  const deaf = evidence.nodes.find(isDeafLeader)
  if (deaf !== undefined)
    return {
      text: `${deaf}'s heartbeats still arrive, so no other node starts an election.`,
      lesson: LESSONS.checkQuorum,
    }
  const asking = group.find((node) => /^pre/.test(evidence.stateOf(node)?.role ?? ''))
  if (asking !== undefined) {
    const text = `${asking} asks for pre-votes, but no node has entered a new term since ${ms(sinceMs)}.`
    const messages = evidence.messages.filter(({ from, to }) => from === asking || to === asking)
    return { text, lesson: LESSONS.preVote, messages: lastOfEachType(messages) }
  }
  const candidate = group.find((node) => evidence.stateOf(node)?.role === 'candidate')
  const detail = candidate === undefined ? '' : ` ${candidate} is still waiting for the votes of its last one.`
  return { text: `No node has started an election since ${ms(sinceMs)}.${detail}`, lesson: LESSONS.timer }
}

function hastyElections(evidence: Evidence): Finding | undefined {
  const all = candidacies(evidence)
  const own = all.filter(({ node }) => node === all.at(-1)?.node).slice(-10)
  const intervalMs = ((own.at(-1)?.atMs ?? 0) - (own[0]?.atMs ?? 0)) / (own.length - 1)
  if (own.length < 10 || intervalMs > ROUND_MS / 2) return undefined
  const text = `${own[0]?.node} starts an election every ${ms(intervalMs)}, before the votes of the last one can arrive.`
  return { text, lesson: LESSONS.timer }
}

function uncountedVotes(evidence: Evidence): Finding | undefined {
  const { snapshots, members, endMs } = evidence
  for (const { node, atMs, state } of candidacies(evidence).toReversed()) {
    const inTerm = snapshots.filter((each) => each.state.term === state.term)
    const counted = state.members ?? members
    const voters = counted.filter(
      (id) => id === node || inTerm.some((each) => each.node === id && each.state.votedFor === node),
    )
    const endedMs = snapshots.find((each) => each.node === node && (each.state.term ?? 0) > (state.term ?? 0))?.atMs
    if (voters.length <= counted.length / 2 || (endedMs ?? endMs) - atMs < ROUND_MS) continue
    if (inTerm.some((each) => each.state.role === 'leader')) return undefined
    const answers = evidence.messages.filter(
      ({ to, sentMs, readMs }) => to === node && sentMs >= atMs && sentMs < atMs + ROUND_MS && readMs !== undefined,
    )
    const start = `In term ${state.term}, ${voters.length} of the ${counted.length} nodes voted for ${node}`
    if (answers.length === 0) return { text: `${start}, but no vote reached it.`, lesson: LESSONS.links }
    const text = `${start}, itself included. It read their answers, and did not become the leader.`
    return { text, lesson: LESSONS.majority, messages: answers.slice(-2) }
  }
  return undefined
}

function splitVotes(evidence: Evidence): Finding | undefined {
  const all = candidacies(evidence)
  const terms = [...new Set(all.map(({ state }) => state.term))].map((term) =>
    all.filter(({ state }) => state.term === term),
  )
  const split = terms.filter((rivals) => rivals.length === evidence.group.length)
  const last = split.at(-1)
  if (last === undefined || split.length < REPEATS) return undefined
  const spreadMs = Math.ceil((last.at(-1)?.atMs ?? 0) - (last[0]?.atMs ?? 0))
  if (spreadMs > ROUND_MS) return undefined
  const text = `In ${split.length} terms, all of them became candidates within ${spreadMs} ms or so, and each voted for itself.`
  return { text, lesson: LESSONS.timer }
}

function refusedVote(evidence: Evidence): Finding | undefined {
  for (const { node, atMs, state } of candidacies(evidence).toReversed()) {
    for (const voter of evidence.group.filter((other) => other !== node && atMs < evidence.endMs - ROUND_MS)) {
      const { term, votedFor, log = [] } = evidence.stateOf(voter, atMs + ROUND_MS) ?? {}
      if (term !== state.term || votedFor === undefined || votedFor === node) continue
      if (isMoreRecent(log, state.log ?? [])) continue
      const isCandidacy = (each: Snapshot) =>
        each.node === votedFor && each.state.term === term && each.state.role === 'candidate'
      const messages = evidence.between(node, voter).filter(({ sentMs }) => sentMs < atMs + ROUND_MS)
      const finding = { messages: messages.slice(-1), lesson: state.log?.length ? LESSONS.recentLog : LESSONS.oneVote }
      const start = `In term ${term}, ${voter} did not vote for ${node}`
      if (votedFor === null)
        return { ...finding, text: `${start}, although it still had its vote, and its log is not more recent.` }
      if (evidence.snapshots.some(isCandidacy)) continue
      const text = `${start}. It still has its vote for ${votedFor} from an earlier term.`
      return { ...finding, text, lesson: LESSONS.newerTerm }
    }
  }
  return undefined
}

function silentFavourite(evidence: Evidence): Finding | undefined {
  const all = candidacies(evidence)
  const loser = all.at(-1)?.node ?? ''
  const logOf = (node: string) => evidence.stateOf(node)?.log ?? []
  const favourite = evidence.group.find((node) => isMoreRecent(logOf(node), logOf(loser)))
  if (favourite === undefined || all.length < REPEATS || all.some(({ node }) => node === favourite)) return undefined
  const text = `${favourite} has refused ${all.length} requests for a vote, and has never timed out itself, although its more recent log could win.`
  return { text, lesson: LESSONS.timer, messages: lastOfEachType(evidence.between(loser, favourite)).slice(-1) }
}

/**
 * Returns what is wrong with the links and the elections of the nodes that can communicate, the likeliest cause first.
 * Step 7c adds CheckQuorum and PreVote.
 */
export function electionFindings(evidence: Evidence, hasReached7c: boolean): readonly Finding[] {
  if (!evidence.isMajority(evidence.group)) return []
  const always = [silentLink, ignoredTerm, hastyElections, abdication, deposedLeader]
  const leaderless = [uncountedVotes, refusedVote, idleTimers, splitVotes, silentFavourite]
  const finders = [...always, ...(evidence.leader === undefined ? leaderless : [])]
  return finders.flatMap((find) => find(evidence, hasReached7c) ?? [])
}
