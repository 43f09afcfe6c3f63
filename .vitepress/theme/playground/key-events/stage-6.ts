/** The key events of stage 6. */
import type { NodeState, Run } from '#minikv-checks/playground/protocol'
import {
  answeredAfter,
  between,
  describe,
  describeReply,
  type Exchange,
  electionsOf,
  eventAfter,
  exchangesOf,
  indexesOf,
  type KeyEvent,
  type KeyEventFinder,
  lastIndexAt,
  type Note,
  returns,
  runningAt,
  stateAfter,
  stateAt,
  TICK_MS,
} from './run-queries.ts'

/** A returning follower gets the entries that it has missed within this time of their commit. */
const CATCH_UP_MS = 50

function noMajority(run: Run): readonly (KeyEvent | undefined)[] {
  const write = answeredAfter(run, /^SET /i, run.readyMs)
  const read = answeredAfter(run, /^GET /i, write && eventAfter(run, 'restart', write.sentMs)?.atMs)
  const isOnlyWrite = exchangesOf(run, /^(?:SET|INCR) /i, run.readyMs).length === 1
  const hasFailed = isOnlyWrite && write?.command === 'SET x 2' && !write.isSuccess
  const late = hasFailed ? stateAfter(run, write.sentMs, ({ values }) => values?.x === '2') : undefined
  const effect = describe(late && write && late.atMs > write.replyMs ? late : undefined, ({ node, atMs }) => ({
    text: `${node} applies SET x 2 after all, and x becomes 2.`,
    sinceMs: atMs - CATCH_UP_MS,
  }))
  return [
    describeReply(run, write, (write) => ({
      text: `After ${between(write.sentMs, write.replyMs)}, ${returns(write)}.`,
      isSetup: true,
    })),
    ...(effect ? [effect] : []),
    describeReply(run, read, (read) => {
      const text = `After the restart, ${returns(read)}.`
      if (!hasFailed || read.command !== 'GET x' || read.reply !== '"2"') return text
      const indexes = indexesOf(stateAt(run, read.node, read.replyMs), 'SET x 2')
      return {
        text: `${text} The write that ended with an error has taken effect.`,
        notes: indexes.map((index) => ({ node: read.node, index, text: 'committed after the error' })),
      }
    }),
  ]
}

/** Describes a crash of the leader while a follower waits for a write. */
function crashDuring(run: Run, write: Exchange | undefined, subject: string, sinceMs?: number): KeyEvent | undefined {
  const crash = write && eventAfter(run, 'kill', write.sentMs)
  if (write === undefined || crash === undefined || crash.atMs > write.replyMs) return undefined
  const hasGrown = (node: string) => lastIndexAt(run, node, crash.atMs) > lastIndexAt(run, node, write.sentMs)
  const holder = run.nodes.find((node) => node !== crash.node && hasGrown(node))
  const isKnown = stateAt(run, crash.node, crash.atMs)?.terms !== undefined
  const when = holder ? ` after copying it to ${holder}` : isKnown && !hasGrown(crash.node) ? ' before it has it' : ''
  const text = `${subject} goes to the follower ${write.node}. The leader ${crash.node} crashes${when}.`
  return { atMs: crash.atMs, text, sinceMs: sinceMs ?? write.sentMs }
}

/** NOTDONE promises that a command has had no effect, so n may count only the other INCRs. */
function falseRefusalOf(run: Run): KeyEvent | undefined {
  const writes = exchangesOf(run, /^(?!GET )/i)
  const refused = writes.filter(({ reply }) => reply.startsWith('(error) NOTDONE'))
  if (refused.length === 0 || writes.length !== 2 || writes.some(({ command }) => command !== 'INCR n')) return
  const atMs = Math.max(...refused.map(({ replyMs }) => replyMs))
  const isTooHigh = ({ values }: NodeState) => Number(values?.n) > writes.length - refused.length
  const earlier = runningAt(run, atMs).find(isTooHigh)
  const claim = refused.length === 1 ? 'one of the two INCRs had no effect' : 'neither INCR had any effect'
  return describe(earlier ? { ...earlier, atMs } : stateAfter(run, atMs, isTooHigh), ({ node, values }) => ({
    text: `${node} has n = ${values?.n}, although NOTDONE said that ${claim}.`,
    notes: [{ node, text: 'counted despite NOTDONE', isWrong: true }],
    isWrong: true,
  }))
}

function retry(run: Run): readonly (KeyEvent | undefined)[] {
  const [first, second] = exchangesOf(run, /^INCR n$/)
  const again = eventAfter(run, 'retry')
  const earlier = second ? Math.max(...run.nodes.map((node) => lastIndexAt(run, node, second.sentMs - TICK_MS))) : 0
  const copiesIn = (state: NodeState | undefined) => indexesOf(state, 'INCR n').filter((index) => index > earlier)
  const hasTwoWrites = exchangesOf(run, /^(?!GET )/i).length === 2
  const applied = stateAfter(run, hasTwoWrites ? again?.atMs : undefined, (state) => {
    const copies = copiesIn(state)
    return copies.length === 2 && (state.appliedIndex ?? 0) >= Math.max(...copies)
  })
  // The final value tells what became of the retry only if n was 1 before the original.
  const [original = 0] = copiesIn(applied)
  const before = run.states.findLast(
    ({ node, atMs, appliedIndex = Infinity }) =>
      node === applied?.node && atMs <= applied.atMs && appliedIndex < original,
  )
  const isSkipped = before?.values?.n === '1' && applied?.values?.n === '2'
  const isCounted = before?.values?.n === '1' && applied?.values?.n === '3'
  const notes = copiesIn(isSkipped || isCounted ? applied : undefined).map((index, at): Note => {
    const text = at === 0 ? '2nd INCR: n was 1' : `retry: ${isSkipped ? 'skipped' : 'counted'}`
    return { node: applied?.node ?? '', index, text }
  })
  const firstCrash = crashDuring(run, first, 'INCR n')
  const restart = eventAfter(run, 'restart', first?.sentMs)
  const preface = restart && second && restart.atMs < second.sentMs ? `${restart.node} has restarted. ` : ''
  const secondCrash = crashDuring(run, second, `${preface}A second INCR n`, first?.replyMs)
  const outcome = describe(isSkipped || isCounted ? applied : undefined, ({ node, values }) => ({
    text: `The log now has that command twice. ${node} ${isSkipped ? 'skips the second copy' : 'applies both copies'}, so n is ${values?.n}.`,
    sinceMs: again?.atMs,
    notes,
  }))
  return [
    firstCrash,
    describeReply(run, first?.isAnswered ? first : undefined, (first) => ({
      text: `${between(first.sentMs, first.replyMs)} after it was sent, ${returns(first)}.`,
    })),
    secondCrash,
    describe(again, ({ node, text, atMs }) => {
      const isStalled = stateAt(run, node, atMs)?.disk === 'stalled'
      const cause = isStalled ? `The disk of ${node} has stalled, so ${node} still has no result. ` : ''
      return { text: `${cause}${text}.`, sinceMs: secondCrash?.atMs }
    }),
    outcome,
    falseRefusalOf(run),
    describeReply(run, answeredAfter(run, /^GET n$/, second?.sentMs), (read) => ({
      text: `After two INCRs, ${returns(read)}.`,
      sinceMs: outcome?.atMs,
      notes: notes.filter(({ node = '', index = 0 }) =>
        indexesOf(stateAt(run, node, read.replyMs), 'INCR n').includes(index),
      ),
    })),
  ]
}

function gracefulStop(run: Run): readonly (KeyEvent | undefined)[] {
  const signal = eventAfter(run, 'stop')
  const [write] = exchangesOf(run, /^INCR n$/)
  if (signal === undefined || write === undefined) return []
  const exit = eventAfter(run, 'exit', signal.atMs)
  const [leader] = electionsOf(run, signal.atMs)
  const isDuring = write.replyMs >= signal.atMs
  return [
    describe(signal, ({ node }) => `${node} gets SIGTERM${isDuring ? ' while INCR n is in progress' : ''}.`),
    describe(exit, ({ text }) => `${text}.`),
    describeReply(run, write, () => (write.isAnswered ? `${returns(write)}.` : 'INCR n gets no reply.')),
    describe(leader, ({ node, atMs }) => {
      const pause = exit && exit.atMs < atMs ? `, after ${between(exit.atMs, atMs)} without a leader` : ''
      return `${node} wins an election${pause}.`
    }),
    describeReply(run, answeredAfter(run, /^GET n$/, write.replyMs), (read) => {
      const state = stateAt(run, signal.node, read.replyMs)
      const stopped = (text: string) => (state?.condition === 'down' ? [{ node: signal.node, text }] : [])
      if (write.isAnswered) return { text: `${returns(read)}.`, notes: stopped('got SIGTERM, answered, and exited') }
      const notes = stopped('exited at SIGTERM, without a reply')
      if (read.reply !== '"1"') return { text: `${returns(read)}.`, notes }
      const text = `${returns(read)}. INCR n has taken effect, but after SIGTERM its client got no reply.`
      return { text, notes, isWrong: true }
    }),
  ]
}

export const STAGE_6 = {
  'no-majority': noMajority,
  retry,
  'graceful-stop': gracefulStop,
} satisfies Record<string, KeyEventFinder>
