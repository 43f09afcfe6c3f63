/** Planted mistakes in remote actors, each with the check that catches it. */
import type { Mutant } from '../../../chapters/commands/exercise-runner/mutant.ts'

const link = 'solutions/04-actors/remote/link.ts'
const deliveries = 'solutions/04-actors/remote/deliveries.ts'
const vigil = 'solutions/04-actors/remote/death-watch.ts'

export const mutants: readonly Mutant[] = [
  {
    name: 'delivers duplicates',
    file: link,
    find: '    if (serial <= this.#lastSerial) return undefined\n',
    replace: '',
    caughtBy: 'delivers each message once, however often it arrives',
  },
  {
    name: 'accepts a gap on a gapless link',
    file: link,
    find: 'if (this.#isGapless && !isNext)',
    replace: 'if (this.#isGapless && !isNext && serial < 0)',
    caughtBy: 'rejects a gap on a gapless link, and then accepts the missing message',
  },
  {
    name: 'records the sequence number of a rejected message',
    file: link,
    find: '    const isNext = serial === this.#lastSerial + 1\n',
    replace: `    const isNext = serial === this.#lastSerial + 1
    if (!isNext) this.#lastSerial = serial
`,
    caughtBy: 'rejects a gap on a gapless link, and then accepts the missing message',
  },
  {
    name: 'resends an unacknowledged message under `at most once`',
    file: deliveries,
    find: "if (this.#guarantee === 'exactly one effect') return failed",
    replace: 'if (this.#guarantee !== undefined) return failed',
    caughtBy: 'an unacknowledged message is reported as lost and not resent',
  },
  {
    name: 'resends a lost message, but not those that were rejected because of it',
    file: deliveries,
    find: "'exactly one effect') return failed",
    replace: "'exactly one effect') return failed.slice(0, 1)",
    caughtBy: 'messages rejected after a lost one are resent too, in order',
  },
  {
    name: 'checks the failure detector only once',
    file: vigil,
    find: 'else this.#cancelTimer = this.#clock.schedule(LOOK_MS, () => this.#look())',
    replace: 'else this.#cancelTimer = this.#clock.schedule(LOOK_MS, () => {})',
    caughtBy: 'ends within 2,500 ms of the last heartbeat',
  },
  {
    name: 'detects duplicates of only the last two messages',
    file: link,
    find: 'if (serial <= this.#lastSerial) return undefined',
    replace: 'if (serial === this.#lastSerial || serial === this.#lastSerial - 1) return undefined',
    caughtBy: 'drops every late or duplicate message after a long gap',
  },
  {
    name: 'records the sequence number before the actor has accepted the message',
    file: link,
    find: `    const room = this.#actor.tell(message)
    this.#lastSerial = serial
    return room`,
    replace: `    this.#lastSerial = serial
    return this.#actor.tell(message)`,
    caughtBy: 'accepts a resend of a message that the actor rejected',
  },
  {
    name: 'queues resends behind newer messages',
    file: deliveries,
    find: 'this.#waiting.unshift(...left)',
    replace: 'this.#waiting.push(...left)',
    caughtBy: 'resent messages go before those added in the meantime',
  },
  {
    name: 'retries an unreachable host without a delay',
    file: deliveries,
    find: '      else if (left.length > 0) await sleep(this.#clock, AGAIN_MS)\n',
    replace: '',
    caughtBy: 'resends to an unreachable host are delayed',
  },
  {
    name: 'sends one message per round trip',
    file: deliveries,
    find: 'this.#waiting.splice(0, BATCH_MAX)',
    replace: 'this.#waiting.splice(0, 1)',
    caughtBy: 'contains all messages added in one turn, and takes one round trip',
  },
  {
    name: 'keeps sending to a stopped actor',
    file: deliveries,
    find: '      if (this.#isOver) this.end()\n      else if',
    replace: '      if',
    caughtBy: 'when the actor has stopped, all pending messages are lost and none is sent',
  },
  {
    name: 'forgets the failed messages if the actor stops during the delay before their resend',
    file: deliveries,
    find: '      else if (left.length > 0) await sleep(this.#clock, AGAIN_MS)\n',
    replace: `      else if (left.length > 0) {
        this.#waiting.splice(0, left.length)
        await sleep(this.#clock, AGAIN_MS)
        if (!this.#isOver) this.#waiting.unshift(...left)
      }
`,
    caughtBy: 'when the actor has stopped, all pending messages are lost and none is sent',
  },
  {
    name: 'does not record the sequence number of a message that waits for room',
    file: link,
    find: '    this.#lastSerial = serial\n',
    replace: '    if (room === undefined) this.#lastSerial = serial\n',
    caughtBy: 'drops a duplicate of a message that still waits for room in the mailbox',
  },
  {
    name: 'acknowledges a message while it still waits for room',
    file: link,
    find: '    return room\n',
    replace: '    return void room\n',
    caughtBy: 'makes the sender wait while the mailbox is full',
  },
]
