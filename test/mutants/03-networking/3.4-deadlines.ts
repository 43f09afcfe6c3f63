/** Planted mistakes with deadlines, each with the check that catches it. */
import type { Mutant } from '../../../chapters/commands/exercise-runner/mutant.ts'

const file = 'solutions/03-networking/deadline.ts'

export const mutants: readonly Mutant[] = [
  {
    name: 'sends the absolute deadline from its own clock',
    file,
    find: 'const remainingMs = dueMs - clock.now()',
    replace: 'const remainingMs = dueMs > clock.now() ? dueMs : 0',
    caughtBy: 'is the time remaining until the deadline',
    sources: ['google/tarpc#367'],
  },
  {
    name: 'gives each server the whole timeout again',
    file,
    find: 'return Math.min(dueMs, clock.now() + timeoutMs)',
    replace: 'return timeoutMs === Infinity ? dueMs : clock.now() + timeoutMs',
    caughtBy: 'can be shortened by a timeout, but never extended',
  },
  {
    name: 'leaves the timer running when the signal is aborted',
    file,
    find: '    cancelTimer()\n    stop(signal?.reason)',
    replace: '    stop(signal?.reason)',
    caughtBy: "ends with the signal's reason when the signal is aborted",
    sources: ['sindresorhus/p-timeout#36'],
  },
  {
    name: 'leaks a listener on the signal for each successful call',
    file,
    find: "    cancelTimer()\n    signal?.removeEventListener('abort', abort)",
    replace: '    cancelTimer()',
    caughtBy: 'that finishes in time leaves no timer or listener',
    sources: ['openai/openai-node#1811'],
  },
  {
    name: 'reports a timeout as a definite error',
    file,
    find: 'mayHaveHappened: true',
    replace: 'mayHaveHappened: false',
    caughtBy: 'ends at the deadline with an indefinite error',
  },
  {
    name: 'starts work after the caller has stopped waiting',
    file,
    find: '  signal?.throwIfAborted()\n  remainingMsOf(clock, dueMs)\n',
    replace: '',
    caughtBy: 'does not start when the deadline has passed',
  },
  {
    name: 'does not abort the work when the caller times out',
    file,
    find: '      controller.abort(reason)\n',
    replace: '',
    caughtBy: 'is aborted at the deadline and no longer awaited',
  },
  {
    name: 'waits for work that ignores its signal',
    file,
    find: 'return await Promise.race([work(new LazyContext(dueMs, controller)), over])',
    replace: 'over.catch(() => {})\n    return await work(new LazyContext(dueMs, controller))',
    caughtBy: 'is aborted at the deadline and no longer awaited',
  },
  {
    name: "passes on the caller's signal, which is not aborted at the deadline",
    file,
    find: 'work(new LazyContext(dueMs, controller))',
    replace: 'work({ dueMs, signal: signal ?? controller.signal })',
    caughtBy: 'is aborted at the deadline and no longer awaited, when the caller has a signal',
  },
  {
    name: 'rounds the remaining time down, and fails a call before its deadline',
    file,
    find: 'const remainingMs = dueMs - clock.now()',
    replace: 'const remainingMs = Math.floor(dueMs - clock.now())',
    caughtBy: 'is positive when less than a millisecond remains',
  },
  {
    name: 'waits for work that ignores its signal if there is no deadline',
    file,
    find: '  let forget = NOTHING\n',
    replace:
      '  if (dueMs === Infinity) return work(new LazyContext(dueMs, { signal: signal ?? controller.signal }))\n  let forget = NOTHING\n',
    caughtBy: "is aborted when the caller's signal is, without a deadline",
  },
  {
    name: 'leaks a listener on the signal for each call that fails',
    file,
    find: '  } finally {\n',
    replace:
      "  } catch (error) {\n    signal?.addEventListener('abort', () => controller.abort(signal.reason))\n    throw error\n  } finally {\n",
    caughtBy: 'that fails later leaves no timer or listener',
  },
]
