/** The key events of stage 7. */

import type { NodeState, Run } from '#minikv-checks/playground/protocol'
import { listOf } from '../../list-of.ts'
import { plural } from '../../plural.ts'
import { isPreCandidate, lastIndexOf } from '../narration.ts'
import {
  answeredAfter,
  between,
  describe,
  describeReply,
  electionsOf,
  eventAfter,
  exchangesOf,
  type KeyEvent,
  type KeyEventFinder,
  lastIndexAt,
  returns,
  stateAfter,
  stateAt,
} from './run-queries.ts'

/** Long enough for a node that receives nothing to time out again. */
const WATCHED_MS = 1_500

function snapshot(run: Run): readonly (KeyEvent | undefined)[] {
  const first = stateAfter(run, 0, ({ snapshotIndex }) => snapshotIndex !== undefined)
  const restart = first && eventAfter(run, 'restart', first.atMs)
  const isBack = ({ node, commitIndex }: NodeState) => node === restart?.node && commitIndex !== undefined
  return [
    describe(first, ({ node, snapshotIndex = 0, terms = [] }) => {
      const replaced = plural(snapshotIndex, 'entry', 'entries')
      return `${node} replaces ${replaced} with a snapshot, the grey bar. Its log keeps ${terms.length}.`
    }),
    describe(stateAfter(run, restart?.atMs, isBack), ({ node, snapshotIndex = 0, commitIndex }) => {
      return `${node} restarts with a snapshot up to entry ${snapshotIndex}, and a commit index of ${commitIndex}.`
    }),
  ]
}

function snapshotRetry(run: Run): readonly (KeyEvent | undefined)[] {
  const [write] = exchangesOf(run, /^INCR n$/)
  return [
    describe(eventAfter(run, 'retry'), ({ text }) => `${text}.`),
    describeReply(run, answeredAfter(run, /^GET n$/, write?.sentMs), (read) => `After one INCR, ${returns(read)}.`),
  ]
}

function farBehind(run: Run): readonly (KeyEvent | undefined)[] {
  const restart = eventAfter(run, 'restart', run.readyMs)
  if (restart === undefined) return []
  const last = lastIndexAt(run, restart.node, run.readyMs)
  const hasJumped = ({ node, snapshotIndex = 0 }: NodeState) => node === restart.node && snapshotIndex > last
  return [
    describe(stateAfter(run, restart.atMs, hasJumped), ({ node, snapshotIndex }) => {
      return `The log of ${node} ended at entry ${last}. It now has a snapshot up to entry ${snapshotIndex}.`
    }),
  ]
}

function readIndex(run: Run): readonly (KeyEvent | undefined)[] {
  const cut = eventAfter(run, 'isolated', run.readyMs)
  const reads = exchangesOf(run, /^GET /i, run.readyMs).filter(({ isAnswered }) => isAnswered)
  const connected = reads.find(({ sentMs }) => sentMs < (cut?.atMs ?? Infinity))
  const isolated = cut && reads.find(({ node, sentMs }) => node === cut.node && sentMs >= cut.atMs)
  return [
    describeReply(run, connected, (read) => {
      const hasGrown = lastIndexAt(run, read.node, read.replyMs) > lastIndexAt(run, read.node, read.sentMs - 0.01)
      const log = hasGrown ? 'The read has added an entry to the log.' : 'No log has grown.'
      const isLogKnown = stateAt(run, read.node, read.replyMs)?.terms !== undefined
      return `After ${between(read.sentMs, read.replyMs)}, ${returns(read)}. ${isLogKnown ? log : ''}`.trim()
    }),
    describeReply(run, isolated, (read) => `At ${read.node}, which is cut off, ${returns(read)}.`),
  ]
}

function deafLeader(run: Run): readonly (KeyEvent | undefined)[] {
  const fault = eventAfter(run, 'deaf')
  const deaf = fault?.node ?? ''
  const resigned = stateAfter(run, fault?.atMs, ({ node, role }) => node === deaf && role !== 'leader')
  if (fault === undefined || resigned === undefined) return []
  const [successor] = electionsOf(run, resigned.atMs)
  const deposed = stateAfter(run, successor?.atMs, ({ node, role }) => node === successor?.node && role !== 'leader')
  const laterMs = Math.min(run.endMs, (successor?.atMs ?? 0) + WATCHED_MS)
  const later = stateAt(run, deaf, laterMs)
  const isAsking = successor !== undefined && later !== undefined && isPreCandidate(later)
  const kept = {
    atMs: laterMs,
    text: `${deaf} still asks for pre-votes in term ${later?.term}, and ${successor?.node} still leads.`,
  }
  return [
    describe(resigned, ({ atMs }) => `${deaf} steps down, after ${between(fault.atMs, atMs)} without replies.`),
    describe(successor, ({ node, term }) => `${node} wins term ${term}.`),
    describe(deposed, ({ node, atMs }) => {
      return `${deaf} has raised its term to ${stateAt(run, deaf, atMs)?.term}, and ${node} stops leading.`
    }) ?? (isAsking ? kept : undefined),
  ]
}

/** Describes the reply to a change of members, with the members that the node then counts. */
function memberChange(run: Run, pattern: RegExp): KeyEvent | undefined {
  const change = exchangesOf(run, pattern).find(({ isSuccess }) => isSuccess)
  const members = change && stateAt(run, change.node, change.replyMs)?.members
  return describeReply(run, change, (change) => {
    return `${returns(change)}.${members ? ` The members are ${listOf(members)}.` : ''}`
  })
}

function removeMember(run: Run): readonly (KeyEvent | undefined)[] {
  const removal = memberChange(run, /^MEMBER REMOVE /i)
  const write = answeredAfter(run, /^SET /i, removal && eventAfter(run, 'kill', removal.atMs)?.atMs)
  const running = run.nodes.filter((node) => stateAt(run, node, write?.sentMs ?? 0)?.condition === 'up')
  return [removal, describeReply(run, write, (write) => `With ${listOf(running)} running, ${returns(write)}.`)]
}

function replaceNode(run: Run): readonly (KeyEvent | undefined)[] {
  const filled = stateAfter(run, run.readyMs, (state) => state.node === 'd' && lastIndexOf(state) > 0)
  return [
    memberChange(run, /^MEMBER REMOVE /i),
    memberChange(run, /^MEMBER ADD /i),
    describe(filled, (state) => `d began with an empty log, and now has it up to entry ${lastIndexOf(state)}.`),
  ]
}

function removeLeader(run: Run): readonly (KeyEvent | undefined)[] {
  const [removal] = exchangesOf(run, /^MEMBER REMOVE /)
  const resigned = stateAfter(run, removal?.sentMs, ({ node, role }) => node === removal?.node && role !== 'leader')
  const [successor] = resigned ? electionsOf(run, resigned.atMs) : []
  return [
    describe(resigned, (state) => {
      const isCommitted = state.terms !== undefined && state.commitIndex === lastIndexOf(state)
      return `${state.node} ${isCommitted ? 'has committed its own removal, and ' : ''}steps down.`
    }),
    describe(successor, ({ node, term }) => `${node} wins term ${term}.`),
    describeReply(
      run,
      answeredAfter(run, /^SET /i, successor?.atMs),
      (write) => `At ${write.node}, ${returns(write)}.`,
    ),
  ]
}

export const STAGE_7 = {
  snapshot,
  'snapshot-retry': snapshotRetry,
  'far-behind': farBehind,
  'read-index': readIndex,
  'deaf-leader': deafLeader,
  'remove-member': removeMember,
  'replace-node': replaceNode,
  'remove-leader': removeLeader,
} satisfies Record<string, KeyEventFinder>
