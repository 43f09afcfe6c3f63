/** Planted mistakes in stopping an actor, each with the check that catches it. */
import type { Mutant } from '../../../chapters/commands/exercise-runner/mutant.ts'

const file = 'solutions/04-actors/lifecycle.ts'

export const mutants: readonly Mutant[] = [
  {
    name: 'keeps handling queued messages after notifying the watchers',
    file,
    find: `    this.#actor.discard()
    this.#isOver = true`,
    replace: '    this.#isOver = true',
    caughtBy: 'no message starts after the watchers have been notified',
  },
  {
    name: 'stops without draining the mailbox',
    file,
    find: 'await this.#orGiveUp(childrenEnded.then(() => this.#actor.drain()))',
    replace: 'await this.#orGiveUp(childrenEnded)',
    caughtBy: 'drains the mailbox before the actor stops',
  },
  {
    name: 'does not wait for its children',
    file,
    find: 'await this.#orGiveUp(childrenEnded.then(() => this.#actor.drain()))',
    replace: `void childrenEnded
    await this.#orGiveUp(this.#actor.drain())`,
    caughtBy: 'handles messages that children send to their parent while they stop',
  },
  {
    name: 'waits forever for a hanging handler',
    file,
    find: 'await Promise.race([work, this.#patience])',
    replace: 'await work',
    caughtBy: 'ends the wait, and unhandled messages become dead letters',
  },
  {
    name: 'leaves the deadline timer set after a graceful stop',
    file,
    find: 'return this.#stopping.finally(cancelTimer)',
    replace: `void cancelTimer
    return this.#stopping`,
    caughtBy: 'cancels its deadline timer',
  },
  {
    name: 'ignores the deadline of a second stop',
    file,
    find: '    if (this.#isOver) return Promise.resolve()\n',
    replace: '    if (this.#stopping !== undefined) return this.#stopping\n',
    caughtBy: 'a second stop with an earlier deadline shortens the wait',
  },
  {
    name: 'never notifies a watcher that registers after the stop',
    file,
    find: '    if (this.#isOver) queueMicrotask(() => this.#watchers.delete(onEnd) && onEnd())\n',
    replace: '',
    caughtBy: 'is notified even if it registers after the stop',
  },
  {
    name: 'delivers a message for a stopped actor to a new actor of the same name',
    file: 'solutions/04-actors/cell.ts',
    find: '    return this.#actor.tell(message, signal)\n',
    replace: `    const { children = [] } = this.#parent as { children?: Iterable<Cell<M>> } // a parent is a cell
    const present = [...children].find(({ name }) => name === this.name) ?? this
    return present.#actor.tell(message, signal)
`,
    caughtBy: 'to a stopped actor never reaches a new actor of the same name',
  },
  {
    name: 'delivers a timer from before a restart to the new incarnation',
    file: 'solutions/04-actors/incarnation.ts',
    find: 'this.#cell.enqueueAction(() => (this.#isOver ? undefined : this.#cell.receive(message)))',
    replace: 'this.#cell.enqueueAction(() => this.#cell.receive(message))',
    caughtBy: 'that fired before a restart is dropped, even if its message is already queued',
  },
  {
    name: 'does not pass a second, earlier deadline on to the children',
    file,
    find: 'Array.from(this.#actor.children, (child) => child.stop(withinMs))',
    replace: 'this.isStopping ? [] : Array.from(this.#actor.children, (child) => child.stop(withinMs))',
    caughtBy: 'a second stop with an earlier deadline also reaches the children',
  },
  {
    name: 'notifies a late watcher that has already cancelled',
    file,
    find: 'queueMicrotask(() => this.#watchers.delete(onEnd) && onEnd())',
    replace: 'queueMicrotask(onEnd)',
    caughtBy: 'is not notified if it registers after the stop and cancels immediately',
  },
  {
    name: 'treats a stop deadline of 0 ms as no deadline',
    file,
    find: 'this.#clock.schedule(withinMs, this.#giveUp)',
    replace: 'withinMs > 0 ? this.#clock.schedule(withinMs, this.#giveUp) : () => {}',
    caughtBy: 'a deadline of 0 ms is enforced',
  },
  {
    name: 'notifies a watcher that an earlier watcher has cancelled',
    file,
    find: 'of this.#watchers) onEnd()',
    replace: 'of [...this.#watchers]) onEnd()',
    caughtBy: 'is not notified if an earlier watcher cancels it',
  },
  {
    name: 'lets a second stop postpone the deadline',
    file,
    find: `    const cancelTimer = this.#clock.schedule(withinMs, this.#giveUp)
    this.#stopping ??= this.#end(Promise.all(children))
    return this.#stopping.finally(cancelTimer)
  }`,
    replace: `    this.#cancelTimer?.()
    this.#cancelTimer = this.#clock.schedule(withinMs, this.#giveUp)
    this.#stopping ??= this.#end(Promise.all(children))
    return this.#stopping.finally(this.#cancelTimer)
  }

  #cancelTimer: (() => void) | undefined`,
    caughtBy: 'a second stop with a later deadline does not extend the wait',
  },
  {
    name: 'waits for the stop hook beyond the deadline',
    file,
    find: 'this.#orGiveUp(this.#actor.end())',
    replace: 'this.#actor.end()',
    caughtBy: 'ends the wait for a stop hook that hangs',
  },
  {
    name: 'stops each child only when the previous one has stopped',
    file,
    find: 'Array.from(this.#actor.children, (child) => child.stop(withinMs))',
    replace: `[] as Promise<void>[]
    for (const child of this.#actor.children) {
      children.push(children.at(-1)?.then(() => child.stop(withinMs)) ?? child.stop(withinMs))
    }`,
    caughtBy: 'hanging children are abandoned before their parent',
  },
]
