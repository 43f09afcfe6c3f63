/** Planted mistakes in rate and concurrency limits, each with the check that catches it. */
import type { Mutant } from '../../../chapters/commands/exercise-runner/mutant.ts'

const rateLimit = 'solutions/06-resilience/rate-limit.ts'
const bulkhead = 'solutions/06-resilience/bulkhead.ts'
const loadShed = 'solutions/06-resilience/load-shed.ts'
const adaptiveLimit = 'solutions/06-resilience/adaptive-limit.ts'

export const mutants: readonly Mutant[] = [
  {
    name: 'uses fixed one-second windows, which allow twice the rate at a boundary',
    file: rateLimit,
    find: `    this.#thousandths = Math.min(1_000 * burst, this.#thousandths + passedMs * perSecond)
    this.#countedAtMs = nowMs
`,
    replace: `    if (Math.floor(nowMs / 1_000) !== Math.floor(this.#countedAtMs / 1_000)) this.#thousandths = 1_000 * perSecond
    this.#countedAtMs = passedMs < Infinity ? nowMs : nowMs + Math.min(0, burst)
`,
    caughtBy: 'no interval has more calls than the burst and the rate allow',
  },
  {
    name: 'adds only whole tokens and discards the fractions',
    file: rateLimit,
    find: 'this.#thousandths + passedMs * perSecond)',
    replace: 'this.#thousandths + 1_000 * Math.floor((passedMs * perSecond) / 1_000))',
    caughtBy: 'keeps its long-term rate to within one token',
  },
  {
    name: 'adds no tokens until a clock that was set back has caught up',
    file: rateLimit,
    find: '    this.#countedAtMs = nowMs\n',
    replace: '    this.#countedAtMs = Math.max(this.#countedAtMs, nowMs)\n',
    caughtBy: 'handles a clock that is set back or forward',
  },
  {
    name: 'leaks the slot of a failed call',
    file: bulkhead,
    find: `    try {
      return await work()
    } finally {
      this.#underWay -= 1
      this.#letIn()
    }
`,
    replace: `    const answer = await work()
    this.#underWay -= 1
    this.#letIn()
    return answer
`,
    caughtBy: 'a slot is released when the work throws or rejects',
  },
  {
    name: 'counts a woken call too late, so a new call takes the same slot',
    file: bulkhead,
    find: `      this.#underWay += 1
      next.completion.complete()
`,
    replace: `      next.completion.complete()
      setImmediate(() => {
        this.#underWay += 1
      })
      return
`,
    caughtBy: 'a new call cannot take a slot that was handed to a waiting call',
  },
  {
    name: 'leaves a cancelled call in the queue',
    file: loadShed,
    find: '        return () => this.#leave(call)\n',
    replace: '        return () => {}\n',
    caughtBy: 'leaves the queue immediately, and the next call takes its turn',
  },
  {
    name: 'sheds the newest call and serves those that are about to time out',
    file: loadShed,
    find: 'if (this.#size < this.#sizeMax || this.#leastImportant(importance) !== undefined) return NOT_READY',
    replace: 'if (this.#size < this.#sizeMax) return NOT_READY',
    caughtBy: 'the oldest call is shed',
  },
  {
    name: 'lowers the limit once per late call instead of once per round',
    file: adaptiveLimit,
    find: 'if (isOverloaded && beganAtMs >= this.#decreasedAtMs) {',
    replace: 'if (isOverloaded) {',
    caughtBy: 'decreases only once for calls that were in flight together',
  },
  {
    name: 'raises the limit while the service is almost idle',
    file: adaptiveLimit,
    find: 'if (!isOverloaded && 2 * underWay >= this.callsMax)',
    replace: 'if (!isOverloaded)',
    caughtBy: 'does not grow while it is mostly unused',
  },
  {
    name: 'frees the slot of a failed call, but wakes no waiting call',
    file: bulkhead,
    find: `      return await work()
    } finally {
      this.#underWay -= 1
      this.#letIn()
`,
    replace: `      const answer = await work()
      queueMicrotask(() => this.#letIn())
      return answer
    } finally {
      this.#underWay -= 1
`,
    caughtBy: 'the slot of work that throws or rejects goes to a waiting call',
  },
  {
    name: 'takes a free slot before it checks the signal, and leaks the slot',
    file: bulkhead,
    find: `    signal?.throwIfAborted()
    if (this.#underWay < this.#limit.callsMax) this.#underWay += 1
`,
    replace: `    if (this.#underWay < this.#limit.callsMax) {
      this.#underWay += 1
      signal?.throwIfAborted()
    }
`,
    caughtBy: 'leaks no slot if it was cancelled before it arrived',
  },
  {
    name: 'checks the signal again after the wait, and leaks the slot that it was handed',
    file: bulkhead,
    find: '    try {\n',
    replace: '    signal?.throwIfAborted()\n    try {\n',
    caughtBy: 'leaks no slot if it is cancelled just as it gets one',
  },
]
