/** Planted mistakes in `select`, each with the check that catches it. */
import type { Mutant } from '../../../chapters/commands/exercise-runner/mutant.ts'

const file = 'solutions/01-message-passing/select.ts'

export const mutants: readonly Mutant[] = [
  {
    name: 'races the operations like promises, and leaves the losers waiting',
    file,
    find: 'waitForFirst(operations, names, signal, settle, reject)',
    replace: `for (const name of names) {
        operations[name]?.wait({ complete: (value) => settle(name, value), fail: reject })
      }`,
    caughtBy: 'a losing receive takes no later message',
  },
  {
    name: 'withdraws the losers asynchronously',
    file,
    find: 'for (const [name, withdraw] of withdrawals) if (name !== winner) withdraw()',
    replace: `void Promise.resolve().then(() => {
      for (const [name, withdraw] of withdrawals) if (name !== winner) withdraw()
    })`,
    caughtBy: 'if two operations become ready in the same turn, only the first takes effect',
  },
  {
    name: 'always takes the first ready operation, and starves the others',
    file,
    find: 'this.#last = name',
    replace: '',
    caughtBy: 'sources that are always ready are chosen equally often, however busy the first is',
  },
  {
    name: 'starts the next search at the last winner instead of after it',
    file,
    find: 'names.indexOf(this.#last) + 1',
    replace: 'Math.max(0, names.indexOf(this.#last))',
    caughtBy: 'sources that are always ready are chosen equally often, however busy the first is',
  },
  {
    name: 'attempts every operation, and returns the first that completed',
    file,
    find: `  for (const name of names) {
    const outcome = operations[name]?.attempt()
    if (outcome !== NOT_READY) return { name, value: outcome }
  }
  return undefined`,
    replace: `  const outcomes = names.map((name) => ({ name, value: operations[name]?.attempt() }))
  return outcomes.find(({ value }) => value !== NOT_READY)`,
    caughtBy: 'exactly one operation takes effect',
  },
  {
    name: 'treats a completed send as not ready, because its result is undefined',
    file,
    find: 'if (outcome !== NOT_READY) return { name, value: outcome }',
    replace: 'if (outcome !== NOT_READY && outcome !== undefined) return { name, value: outcome }',
    caughtBy: 'a ready send wins, although its result is undefined',
  },
  {
    name: 'leaves the other operations waiting when one fails',
    file,
    find: `        end(name)
        fail(error)`,
    replace: '        fail(error)',
    caughtBy: 'a failure during the wait withdraws the others',
  },
  {
    name: 'withdraws the other operations asynchronously after a failure',
    file,
    find: `        end(name)
        fail(error)`,
    replace: `        queueMicrotask(() => end(name))
        fail(error)`,
    caughtBy: 'a message sent right after the failure, in the same turn, is not lost',
  },
  {
    name: 'rejects on abort, but leaves its operations waiting',
    file,
    find: '    end(undefined)\n',
    replace: '',
    caughtBy: 'cancelling a waiting select withdraws every operation',
  },
  {
    name: 'withdraws its operations asynchronously after an abort',
    file,
    find: '    end(undefined)\n',
    replace: '    queueMicrotask(() => end(undefined))\n',
    caughtBy: 'a message sent right after the cancellation, in the same turn, is not lost',
  },
  {
    name: 'replaces the abort handler of another select on the same signal',
    file,
    find: "signal?.addEventListener('abort', abort, { once: true })",
    replace: 'if (signal !== undefined) signal.onabort = abort',
    caughtBy: 'a shared signal cancels every waiting select, even after others have completed',
  },
  {
    name: 'waits in the written order, so the same timer wins every tie',
    file,
    find: 'for (const name of names) {\n    const withdraw',
    replace: 'for (const name of Object.keys(operations)) {\n    const withdraw',
    caughtBy: 'timers that are due at the same time take turns too',
  },
]
