/** Planted mistakes in the task group, each with the check that catches it. */
import type { Mutant } from '../../../chapters/commands/exercise-runner/mutant.ts'

const file = 'solutions/01-message-passing/task-group.ts'

export const mutants: readonly Mutant[] = [
  {
    name: 'does not cancel the other tasks when one fails',
    file,
    find: 'this.cancel(failure.error)',
    replace: '',
    caughtBy: 'the first task that fails cancels the others',
  },
  {
    name: 'keeps only the first failure',
    file,
    find: 'this.#failures.push(failure)',
    replace: 'if (this.#failures.length === 0) this.#failures.push(failure)',
    caughtBy: 'every failure is reported, in the order in which they happened',
  },
  {
    name: 'reports a cancelled task as a failure',
    file,
    find: 'if (this.signal.aborted && isObedient(failure.error, this.signal.reason)) return',
    replace: '',
    caughtBy: 'a task that rejects with its signal’s reason has not failed',
  },
  {
    name: 'ignores every AbortError in a cancelled group, whatever its cause',
    file,
    find: ' && error.cause === reason',
    replace: '',
    caughtBy: 'an AbortError with another cause is a failure, even in a cancelled group',
  },
  {
    name: 'rejects at the first failure, as Promise.all does, while other tasks still run',
    file,
    find: 'this.size === 0 || this.#graceOver',
    replace: 'this.size === 0 || this.#graceOver || this.#failures.length > 0',
    caughtBy: 'join waits for the tasks that a failure has cancelled',
  },
  {
    name: 'waits forever for a task that ignores its signal',
    file,
    find: 'this.size === 0 || this.#graceOver',
    replace: 'this.size === 0',
    caughtBy: 'a task that does not end is named in an error',
  },
  {
    name: 'resolves join for a cancelled group',
    file,
    find: `this.#report()
    this.signal.throwIfAborted()`,
    replace: 'this.#report()',
    caughtBy: 'join rejects after a cancellation, even if every task returns normally',
  },
  {
    name: 'leaves the deadline timer set',
    file,
    find: 'this.#leftovers.push(clock.schedule(deadlineMs, expire))',
    replace: 'clock.schedule(deadlineMs, expire)',
    caughtBy: 'a group whose tasks are done leaves no timer or listener',
  },
  {
    name: 'leaves the block without waiting for the tasks',
    file,
    find: `this.cancel()
    await this.#end()`,
    replace: 'this.cancel()',
    caughtBy: 'a return cancels the running tasks and waits for them',
  },
  {
    name: 'loses a failure when the block is left without a join',
    file,
    find: 'if (!this.#isReported) this.#report()',
    replace: '',
    caughtBy: 'a failure that no join has reported is reported',
  },
  {
    name: 'leaves a listener on the group’s signal for each task',
    file,
    find: 'this.#running.add(running)',
    replace:
      "this.#running.add(running)\n    this.signal.addEventListener('abort', () => running.controller.abort(this.signal.reason))",
    caughtBy: 'a joined group has no listener left on its own signal',
  },
  {
    name: 'tracks a task only after it has started',
    file,
    find: 'this.#running.add(running)\n    const run = async () => {\n      try {\n        await task(running.controller.signal)',
    replace:
      'const run = async () => {\n      try {\n        const started = task(running.controller.signal)\n        this.#running.add(running)\n        await started',
    caughtBy: 'a task that cancels the group before its first await is cancelled too',
  },
]
