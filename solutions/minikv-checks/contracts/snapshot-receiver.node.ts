/** The direct checks of `snapshot-receiver.ts`. */

import { isDeepStrictEqual } from 'node:util'
import type { Install, SnapshotReply } from '#minikv/messages'
import type { Snapshot } from '#minikv/snapshot'
import type * as Receiver from '#minikv/snapshot-receiver'
import { type Contract, contractsOf, type Demand } from '#minikv-checks/contracts/contract'
import { agreementOf, canCoexist, FakeLog, LOGS, showLog, TWO_DIGIT_LOG } from '#minikv-checks/contracts/fake-log'
import { product, range, sequences } from '#minikv-checks/contracts/inputs'
import { type Probe, show } from '#minikv-checks/contracts/probe.node'
import { betweenInstances, checkTwoInstances } from '#minikv-checks/contracts/shared-state.node'
import { countOf, listOf } from '#minikv-checks/contracts/wording'

/** The commands from `offset` to just before `end`, of the snapshot at `index`. */
type Piece = readonly [index: number, offset: number, end: number]

const NAME = 'SnapshotReceiver.accept'
const LEADER = [1, 2, 2, 2]
/** The number of commands in the snapshot at each index. Those at 2 and 4 have the same term and the same total. */
const TOTALS = [0, 0, 3, 2, 3]
const LARGE = { pieces: 30, commandsPerPiece: 50 }
const PIECES: readonly Piece[] = [
  [2, 0, 1],
  [2, 1, 2],
  [2, 2, 3],
  [2, 0, 2],
  [2, 1, 3],
  [2, 0, 0],
  [2, 3, 3],
  [3, 0, 1],
  [3, 1, 2],
  [4, 0, 1],
  [1, 0, 0],
]

const contract = contractsOf<typeof Receiver>('snapshot-receiver.ts')

function installOf(index: number, offset = 0, end = TOTALS[index] ?? 0): Install {
  const snapshot: Snapshot = {
    index,
    term: LEADER[index - 1] ?? TWO_DIGIT_LOG[index - 1] ?? 0,
    commands: range(offset, end - 1).map((at) => ({ name: 'SET', key: `${at}`, value: `${index}` })),
    sessions: [['a', index, []]],
    membership: { members: [], removed: ['x'] },
  }
  return { type: 'install', snapshot, offset, total: TOTALS[index] ?? 0 }
}

function isConfirmation(reply: SnapshotReply | undefined, index: number): boolean {
  return reply?.type === 'appendReply' && reply.accepted === true && reply.index === index
}

function hasInstalled({ installed }: FakeLog, index: number): boolean {
  return isDeepStrictEqual(installed, installOf(index).snapshot)
}

function describeInstalled({ installed }: FakeLog): string {
  if (installed === undefined) return 'it installed nothing'
  const commands = (installed.commands ?? []).map((command) => {
    if (command?.name !== 'SET') return show(command)
    return command.value === `${installed.index}`
      ? `the one from offset ${command.key}`
      : `one of the snapshot with index ${command.value}`
  })
  const missing = Object.keys(installOf(1).snapshot).filter((field) => Object(installed)[field] === undefined)
  const lacks = missing.length === 0 ? '' : `, and without ${listOf(missing)}`
  return `it installed the snapshot with index ${installed.index}, with ${countOf(commands.length, 'command')}${commands.length === 0 ? '' : ` (${listOf(commands)})`}${lacks}`
}

function showPiece([index, offset, end]: Piece): string {
  return `${countOf(end - offset, 'command')} at offset ${offset} of the snapshot with index ${index} (total ${TOTALS[index]})`
}

function expectConfirmation(index: number): string {
  return `return { type: 'appendReply', accepted: true, index: ${index} }`
}

/** Returns a function that gives the next piece to one new receiver. */
function receiverFor(probe: Probe, module: typeof Receiver): (log: FakeLog, piece: Piece) => SnapshotReply | undefined {
  const receiver = new module.SnapshotReceiver()
  const pieces: Piece[] = []
  return (log, piece) => {
    pieces.push(piece)
    const { lastIndex } = log
    const input = () =>
      `the receiver gets a piece with ${pieces.map(showPiece).join(', then one with ')}. At the last call, the follower has ${showLog(LEADER.slice(0, lastIndex))}`
    const reply = probe.call(NAME, input, () => receiver.accept(log, installOf(...piece)))
    probe.note(() => describeInstalled(log))
    return reply
  }
}

function checkTwoReceivers(probe: Probe, module: typeof Receiver, discards: Demand): void {
  const apart = betweenInstances(
    discards,
    'Raft creates a new receiver for each term, so that it never mixes the pieces from two leaders.',
  )
  const input = 'accept, with each of the three pieces of a snapshot in order'
  checkTwoInstances(probe, NAME, input, apart, function* () {
    const [receiver, log] = [new module.SnapshotReceiver(), new FakeLog([])]
    for (const offset of range(0, 2)) yield receiver.accept(log, installOf(2, offset, offset + 1))
  })
}

function checkLargeSnapshot(probe: Probe, module: typeof Receiver, assembles: Demand, counts: Demand): void {
  const total = LARGE.pieces * LARGE.commandsPerPiece
  probe.begin(
    NAME,
    `a snapshot of ${total} commands arrives in ${LARGE.pieces} pieces, in order. A copy of the second follows the third`,
  )
  const [receiver, log] = [new module.SnapshotReceiver(), new FakeLog([])]
  const deliver = (offset: number) =>
    receiver.accept(log, { ...installOf(2, offset, offset + LARGE.commandsPerPiece), total })
  for (let offset = 0; offset < total; offset += LARGE.commandsPerPiece) {
    deliver(offset)
    if (offset !== 2 * LARGE.commandsPerPiece) continue
    const reply = deliver(offset - LARGE.commandsPerPiece)
    counts(
      reply?.accepted === true,
      `accept the piece at offset ${offset - LARGE.commandsPerPiece} as a repeat, because it has ${offset + LARGE.commandsPerPiece} commands`,
      () => `it returned ${show(reply)}`,
    )
  }
  const { commands = [] } = log.installed ?? {}
  const inPlace = commands.filter((command, at) => command?.key === `${at}`).length
  assembles(
    commands.length === total && inPlace === total,
    `install all ${total} commands, in the numeric order of their offsets`,
    `it installed ${commands.length} commands, of which ${inPlace} are in their places`,
  )
}

/** Sends pieces of a snapshot whose last entry the follower has, from the start or since the previous piece. */
function checkNeedlessPieces(probe: Probe, module: typeof Receiver, needless: Demand): void {
  for (const [start, earlier, piece] of product([0, LEADER.length], sequences(PIECES, 0, 1), PIECES)) {
    const [accept, log] = [receiverFor(probe, module), new FakeLog(LEADER, start, start)]
    for (const each of earlier) accept(new FakeLog([]), each)
    const reply = accept(log, piece)
    needless(
      isConfirmation(reply, piece[0]) && log.installed === undefined,
      `${expectConfirmation(piece[0])} at once, without installing, because the log already has entry ${piece[0]}${earlier.length > 0 ? ', although it lacked that entry before the first call' : ''}${start > 0 ? `. The commit index, ${start}, shows that, although termAt returns 0 for a compacted entry` : ''}`,
    )
  }
  for (const terms of [[], LEADER]) {
    const accept = receiverFor(probe, module)
    accept(new FakeLog([]), [2, 0, 1])
    accept(new FakeLog(terms), [2, 1, 3])
    const log = new FakeLog([])
    accept(log, [2, 1, 3])
    needless(
      log.installed === undefined,
      'forget its pieces whenever it confirms a snapshot, as it did at the second call. The third call shows that it still had the first piece',
    )
  }
}

/** A follower falls behind twice in one term. */
function checkSecondSnapshot(probe: Probe, module: typeof Receiver, installs: Demand): void {
  const [receiver, log] = [new module.SnapshotReceiver(), new FakeLog([])]
  for (const index of [2, 4]) {
    const input = `the follower has ${index === 2 ? 'an empty log' : 'installed the snapshot with index 2'}. Its receiver gets a whole snapshot that ends with entry ${index}`
    probe.call(NAME, input, () => receiver.accept(log, installOf(index)))
    installs(
      hasInstalled(log, index),
      `install the snapshot, because the follower has no entry ${index}`,
      describeInstalled(log),
    )
  }
}

/** The checks of a whole snapshot, and of its pieces in any order. */
export const SNAPSHOT_CONTRACTS: readonly Contract[] = [
  contract('7b.1', (probe, module, { installs, keepsLog, confirms }) => {
    const aroundTen = [TWO_DIGIT_LOG.slice(0, 9), TWO_DIGIT_LOG, Array(10).fill(9)]
    for (const [terms, index, leader] of [
      ...product(LOGS, range(1, LEADER.length), [LEADER]),
      ...product(aroundTen, [9, 10], [TWO_DIGIT_LOG]),
    ]) {
      if (!canCoexist(terms, leader)) continue
      const agreed = agreementOf(terms, leader)
      for (const [commitIndex, isCompacted] of product(range(0, agreed), [false, true])) {
        const log = new FakeLog(terms, commitIndex, isCompacted ? commitIndex : 0)
        const input = () =>
          `the follower has ${showLog(terms, commitIndex)}${isCompacted ? ', compacted up to there' : ''}. It gets a whole snapshot that ends with entry ${index} of term ${leader[index - 1]}`
        const reply = probe.call(NAME, input, () => new module.SnapshotReceiver().accept(log, installOf(index)))
        probe.note(() => `${describeInstalled(log)}; the commit index is ${log.commitIndex}`)
        if (agreed < index)
          installs(
            hasInstalled(log, index),
            `install the snapshot as it is, because ${index > terms.length ? `the follower has no entry ${index}` : `the follower's entry ${index} has another term, and so is a different entry`}`,
          )
        else
          keepsLog(
            log.installed === undefined,
            `install nothing, because ${index <= commitIndex ? `the commit index shows that the follower has entry ${index}, even where termAt returns 0 for a compacted entry` : `the follower's entry ${index} has the snapshot's term, so its log has all that the snapshot covers`}`,
          )
        confirms(isConfirmation(reply, index), `${expectConfirmation(index)}, with the snapshot's index`)
        confirms(
          log.commitIndex === Math.max(commitIndex, index),
          `call log.commit(${index}), even if it installs nothing, because a snapshot covers only committed entries`,
        )
      }
    }
    checkSecondSnapshot(probe, module, installs)
  }),

  contract('7b.2', (probe, module, { assembles, counts, discards, needless }) => {
    checkTwoReceivers(probe, module, discards)
    for (const pieces of sequences(PIECES, 1, 3)) {
      const [accept, log] = [receiverFor(probe, module), new FakeLog([])]
      let [current, count] = [0, 0]
      for (const piece of pieces) {
        const [index, offset, end] = piece
        if (index <= log.commitIndex) break
        const isSwitch = index !== current && count > 0
        if (index !== current) [current, count] = [index, 0]
        // The new commands of a piece that begins too early may be used, or ignored.
        const allowed = offset === count ? [end] : [count, offset < count ? Math.max(count, end) : count]
        const reply = accept(log, piece)
        const [whole, partial] = isSwitch ? [discards, discards] : [assembles, counts]
        const first = isSwitch ? "discard the other snapshot's pieces, and then " : ''
        const expectInstalled = () =>
          `${first}install the snapshot with index ${index}, with ${TOTALS[index] === 0 ? 'no commands' : `its ${TOTALS[index]} commands once each and in order`}, and with all of its other fields, and ${expectConfirmation(index)}`
        const expectCount = () => {
          const fit =
            offset > count
              ? 'would leave a gap'
              : offset < count
                ? 'is a repeat, which is accepted but not added again'
                : 'is the next one'
          const expected = { type: 'installReply', accepted: offset <= count, index, received: allowed[0] }
          return `${first}return ${show(expected)} without installing: it had ${countOf(count, 'command')} of this snapshot, so a piece at offset ${offset} ${fit}`
        }
        const isComplete = allowed[0] === TOTALS[index]
        if (log.installed !== undefined || isComplete) {
          whole(hasInstalled(log, index) && isConfirmation(reply, index), isComplete ? expectInstalled : expectCount)
          // A follower can fall behind again in the same term, so the receiver continues with any later snapshot.
          log.installed = undefined
          count = 0
          continue
        }
        const received = reply?.type === 'installReply' ? reply.received : Number.NaN
        partial(allowed.includes(received) && reply?.index === index && reply.accepted === offset <= count, expectCount)
        whole(received !== TOTALS[index], expectInstalled)
        count = received
      }
    }
    checkNeedlessPieces(probe, module, needless)
    checkLargeSnapshot(probe, module, assembles, counts)
  }),
]
