/** Planted mistakes in the mailbox and the actor loop, each with the check that catches it. */
import type { Mutant } from '../../../chapters/commands/exercise-runner/mutant.ts'

const actor = 'solutions/04-actors/actor.ts'
const mailbox = 'solutions/04-actors/mailbox.ts'

export const mutants: readonly Mutant[] = [
  {
    name: 'starts the next message while the previous one is still being handled',
    file: actor,
    find: `        void pending.then(() => this.#handleAll())
        return
`,
    replace: '',
    caughtBy: 'an asynchronous message finishes before the next one starts',
  },
  {
    name: 'stops at the first handler that throws',
    file: actor,
    find: `      this.#work.fail(error)
      return undefined`,
    replace: `      this.#work.fail(error)
      throw error`,
    caughtBy: 'the actor continues after a handler that throws',
  },
  {
    name: 'does not report a handler’s rejection',
    file: actor,
    find: 'then(ignore, (error) => this.#work.fail(error))',
    replace: 'then(ignore, ignore)',
    caughtBy: 'the supervisor gets the error exactly once',
  },
  {
    name: 'handles a message synchronously within `tell`',
    file: actor,
    find: `    this.#isAwake = true
    void NOW.then(() => this.#handleAll())`,
    replace: `    this.#isAwake = true
    this.#handleAll()`,
    caughtBy: 'no message is handled within `tell`',
  },
  {
    name: 'never yields to other actors',
    file: actor,
    find: 'for (let handled = 0; handled < MESSAGES_A_TURN; handled++) {',
    replace: 'for (;;) {',
    caughtBy: 'an actor with thousands of messages yields to other actors',
  },
  {
    name: 'drops the oldest message under the policy `drop newest`',
    file: mailbox,
    find: `        return this.#owner.lose(message, 'mailbox full')
      case`,
    replace: `        this.#dropOldest()
        return this.put(message)
      case`,
    caughtBy: '`drop newest`: the new message becomes a dead letter',
  },
  {
    name: 'silently drops a message under the policy `fail`',
    file: mailbox,
    find: `      case 'fail':
        throw new MailboxFull(this.#owner.path, this.#channel.size)`,
    replace: `      case 'fail':
        return undefined`,
    caughtBy: '`fail`: put throws an error that names the actor, and queued messages are kept',
  },
  {
    name: 'does not record a message to a stopped actor as a dead letter',
    file: mailbox,
    find: "if (this.#channel.closed) return this.#owner.lose(message, 'stopped')",
    replace: 'if (this.#channel.closed) return undefined',
    caughtBy: 'after close, new messages become dead letters and queued ones are kept',
  },
  {
    name: 'takes urgent system messages only when no other message is queued',
    file: mailbox,
    find: `    if (this.#urgent !== undefined && this.#urgent.size > 0) return this.#urgent.take()
    const next = this.#channel.tryReceive()
    return next === CLOSED ? EMPTY : next`,
    replace: `    const next = this.#channel.tryReceive()
    if (next !== CLOSED && next !== EMPTY) return next
    return this.#urgent !== undefined && this.#urgent.size > 0 ? this.#urgent.take() : EMPTY`,
    caughtBy: 'an urgent system message is taken before all queued messages',
  },
  {
    name: 'awaits a promise after every message, even a synchronous one',
    file: actor,
    find: `      if (pending !== undefined) {
        void pending.then(`,
    replace: `      {
        void Promise.resolve(pending).then(`,
    caughtBy: 'a synchronous handler costs no promise per message',
  },
  {
    name: 'drops the oldest message, but does not check that the freed slot is still available',
    file: mailbox,
    find: `        this.#dropOldest()
        return this.put(message)`,
    replace: `        this.#dropOldest()
        this.#channel.trySend(message)
        return undefined`,
    caughtBy: '`drop oldest`: the new message is queued even if a waiting system message takes the freed slot',
  },
  {
    name: 'mistakes an undefined or null message for an empty mailbox',
    file: mailbox,
    find: 'return next === CLOSED ? EMPTY : next',
    replace: 'return next === CLOSED ? EMPTY : (next ?? EMPTY)',
    caughtBy: 'any value can be a message, including undefined and null',
  },
  {
    name: 'counts as idle while it yields to other actors',
    file: actor,
    find: '    }\n    void NOW.then(() => this.#handleAll())',
    replace: '    }\n    this.#rest()\n    void NOW.then(() => this.wake())',
    caughtBy: 'an actor that yields is not idle until its mailbox is empty',
  },
  {
    name: 'reports the errors of handlers, but not those of system messages',
    file: actor,
    find: '(error) => this.#work.fail(error))',
    replace: '(error) => (next instanceof SystemMessage ? undefined : this.#work.fail(error)))',
    caughtBy: 'the actor continues after a system message that rejects',
  },
  {
    name: 'does not report an error that a handler throws synchronously',
    file: actor,
    find: '      this.#work.fail(error)\n      return undefined',
    replace: '      return undefined',
    caughtBy: 'the actor continues after a handler that throws',
  },
]
