/** The direct checks of `snapshot-receiver.ts`. */
import { isDeepStrictEqual } from 'node:util'
import type { Install, SnapshotReply } from '#minikv/messages'
import type { Snapshot } from '#minikv/snapshot'
import type * as Receiver from '#minikv/snapshot-receiver'
import { type Contract, contractsOf } from '#minikv-checks/contracts/contract'
import { agreementOf, canCoexist, FakeLog, LOGS, showLog } from '#minikv-checks/contracts/fake-log'
import { product, range, sequences } from '#minikv-checks/contracts/inputs'
import { type Probe, show } from '#minikv-checks/contracts/probe.node'

/** The commands from `offset` to just before `end`, of the snapshot at `index`. */
type Piece = readonly [index: number, offset: number, end: number]

const NAME = 'SnapshotReceiver.accept'
const LEADER = [1, 2, 2]
/** The number of commands in the snapshot at each index. */
const TOTALS = [0, 0, 3, 2]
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
  [1, 0, 0],
]

const contract = contractsOf<typeof Receiver>('snapshot-receiver.ts')

function installOf(index: number, offset = 0, end = TOTALS[index] ?? 0): Install {
  const snapshot: Snapshot = {
    index,
    term: LEADER[index - 1] ?? 0,
    commands: range(offset, end - 1).map((at) => ({ name: 'SET', key: `${index}.${at}`, value: '' })),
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
  if (installed === undefined) return 'installed nothing'
  const commands = installed.commands.map((command) => command?.key).join(' ')
  return `installed the commands [${commands}], in a snapshot with the fields ${Object.keys(installed).join(', ')}`
}

function showPiece([index, offset, end]: Piece): string {
  const commands = range(offset, end - 1).map((at) => `${index}.${at}`)
  return `(index ${index}, offset ${offset}, total ${TOTALS[index]}, commands [${commands.join(' ')}])`
}

/** Returns a function that gives the next piece to one new receiver. */
function receiverFor(probe: Probe, module: typeof Receiver): (log: FakeLog, piece: Piece) => SnapshotReply | undefined {
  const receiver = new module.SnapshotReceiver()
  const pieces: Piece[] = []
  return (log, piece) => {
    pieces.push(piece)
    const before = showLog(LEADER.slice(0, log.lastIndex))
    const input = () =>
      `the pieces ${pieces.map(showPiece).join(', ')}; before the last one, the follower has ${before}`
    const reply = probe.call(NAME, input, () => receiver.accept(log, installOf(...piece)))
    probe.note(() => describeInstalled(log))
    return reply
  }
}

/** The checks of a whole snapshot, and of its pieces in any order. */
export const SNAPSHOT_CONTRACTS: readonly Contract[] = [
  contract('7b.1', (probe, { SnapshotReceiver }, { installs, keepsLog, confirms }) => {
    for (const [terms, index] of product(LOGS, range(1, LEADER.length))) {
      if (!canCoexist(terms, LEADER)) continue
      const agreed = agreementOf(terms, LEADER)
      for (const [commitIndex, isCompacted] of product(range(0, agreed), [false, true])) {
        const log = new FakeLog(terms, commitIndex, isCompacted ? commitIndex : 0)
        const own = `${log}${isCompacted ? ', compacted up to there' : ''}`
        const input = () => `${own}; a whole snapshot with ${show({ index, term: LEADER[index - 1] })}`
        const reply = probe.call(NAME, input, () => new SnapshotReceiver().accept(log, installOf(index)))
        probe.note(() => `${describeInstalled(log)}; the commit index is ${log.commitIndex}`)
        if (agreed < index) installs(hasInstalled(log, index))
        else keepsLog(log.installed === undefined)
        confirms(isConfirmation(reply, index) && log.commitIndex === Math.max(commitIndex, index))
      }
    }
  }),

  contract('7b.2', (probe, module, { assembles, counts, discards, needless }) => {
    for (const pieces of sequences(PIECES, 1, 3)) {
      const [accept, log] = [receiverFor(probe, module), new FakeLog([])]
      let [current, count] = [0, 0]
      for (const piece of pieces) {
        const [index, offset, end] = piece
        const isSwitch = index !== current && count > 0
        if (index !== current) [current, count] = [index, 0]
        // The new commands of a piece that begins too early may be used, or ignored.
        const allowed = offset === count ? [end] : [count, offset < count ? Math.max(count, end) : count]
        const reply = accept(log, piece)
        const [whole, partial] = isSwitch ? [discards, discards] : [assembles, counts]
        if (log.installed !== undefined || allowed[0] === TOTALS[index]) {
          whole(hasInstalled(log, index) && isConfirmation(reply, index))
          break
        }
        const received = reply?.type === 'installReply' ? reply.received : Number.NaN
        partial(allowed.includes(received) && reply?.index === index && reply.accepted === offset <= count)
        whole(received !== TOTALS[index])
        count = received
      }
    }
    for (const piece of PIECES) {
      const log = new FakeLog(LEADER)
      const reply = receiverFor(probe, module)(log, piece)
      needless(isConfirmation(reply, piece[0]) && log.installed === undefined)
    }
    for (const terms of [[], LEADER]) {
      const accept = receiverFor(probe, module)
      accept(new FakeLog([]), [2, 0, 1])
      accept(new FakeLog(terms), [2, 1, 3])
      const log = new FakeLog([])
      accept(log, [2, 1, 3])
      needless(log.installed === undefined, 'so the receiver kept the first piece after it had confirmed the second')
    }
  }),
]
