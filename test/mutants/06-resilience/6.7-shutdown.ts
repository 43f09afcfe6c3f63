/** Planted mistakes in graceful shutdown and idempotency keys, each with the check that catches it. */
import type { Mutant } from '../../../chapters/commands/exercise-runner/mutant.ts'

const gate = 'solutions/06-resilience/gate.ts'
const shutdown = 'solutions/06-resilience/shutdown.ts'
const idempotency = 'solutions/06-resilience/idempotency.ts'

export const mutants: readonly Mutant[] = [
  {
    name: 'admits new work while draining',
    file: gate,
    find: "    if (this.#isClosed) throw new Refusal('UNAVAILABLE', 'this server is about to stop')\n",
    replace: '',
    caughtBy: 'rejects new work with a definite error',
  },
  {
    name: 'keeps counting failed work, so draining never finishes',
    file: gate,
    find: `    try {
      return await work()
    } finally {
      this.#underWay -= 1
      if (this.#underWay === 0) this.#tellWaiting()
    }
`,
    replace: `    const answer = await work()
    this.#underWay -= 1
    if (this.#underWay === 0) this.#tellWaiting()
    return answer
`,
    caughtBy: 'counts work until it resolves, rejects or throws',
  },
  {
    name: 'counts work as finished as soon as it starts',
    file: gate,
    find: 'return await work()',
    replace: 'return work()',
    caughtBy: 'counts work until it resolves, rejects or throws',
  },
  {
    name: 'never resolves close if no work is in flight',
    file: gate,
    find: '    if (this.#underWay === 0) return Promise.resolve()\n',
    replace: '',
    caughtBy: 'resolves close immediately if no work is in flight',
  },
  {
    name: 'skips the remaining steps after a step fails',
    file: shutdown,
    find: `        failure = reason
`,
    replace: `        failure = reason
        ends.push({ name, tookMs: this.#clock.now() - beganAtMs, failure })
        return ends
`,
    caughtBy: 'continues after a step fails, and reports the error',
  },
  {
    name: 'waits for a step that never finishes',
    file: shutdown,
    find: 'await within(this.#clock, { timeoutMs: msMax }, async ({ signal }) => run(signal))',
    replace: 'await run(new AbortController().signal)',
    caughtBy: 'finishes within msMax, even if no step ever finishes',
  },
  {
    name: 'stores a key only after the response, so a concurrent duplicate runs too',
    file: idempotency,
    find: `    this.#known.set(key, { request, answer })
    answer.then(
      () => this.#keep(key),
`,
    replace: `    answer.then(
      () => {
        this.#known.set(key, { request, answer })
        this.#keep(key)
      },
`,
    caughtBy: 'waits for the first response while the work is in flight',
  },
  {
    name: 'runs the work again after an indefinite error',
    file: idempotency,
    find: '    if (mayHaveHappened(error)) this.#keep(key)\n    else this.#known.delete(key)\n',
    replace: '    this.#known.delete(key)\n',
    caughtBy: 'does not run again after an indefinite error',
  },
  {
    name: 'stores a definite error, so a retry never runs the work',
    file: idempotency,
    find: '    if (mayHaveHappened(error)) this.#keep(key)\n    else this.#known.delete(key)\n',
    replace: '    this.#keep(key)\n',
    caughtBy: 'runs again after a definite error',
  },
  {
    name: 'returns the stored response for a different request with the same key',
    file: idempotency,
    find: 'if (known?.request === request) return known.answer',
    replace: 'if (known !== undefined) return known.answer',
    caughtBy: 'is rejected if it is used with a different request',
  },
  {
    name: 'never resolves close if the last work fails',
    file: gate,
    find: `      return await work()
    } finally {
      this.#underWay -= 1
      if (this.#underWay === 0) this.#tellWaiting()
`,
    replace: `      const answer = await work()
      if (this.#underWay === 1) this.#tellWaiting()
      return answer
    } finally {
      this.#underWay -= 1
`,
    caughtBy: 'resolves close when the last work fails',
  },
  {
    name: 'resolves close at once if the gate has ever been idle',
    file: gate,
    find: `    if (this.#underWay === 0) return Promise.resolve()
    return new Promise((resolve) => this.#waiting.push(resolve))
  }
`,
    replace: `    return this.#underWay === 0 ? Promise.resolve() : this.#idle
  }

  readonly #idle = new Promise<void>((resolve) => this.#waiting.push(resolve))
`,
    caughtBy: 'waits only for the work that was already admitted',
  },
  {
    name: 'keeps the key of an indefinite error forever',
    file: idempotency,
    find: 'if (mayHaveHappened(error)) this.#keep(key)',
    replace: 'if (mayHaveHappened(error)) return',
    caughtBy: 'makes room for a new key keepMs after an indefinite error',
  },
  {
    name: 'starts the retention period of a forgotten key, so the retry’s response expires early',
    file: idempotency,
    find: '    if (mayHaveHappened(error)) this.#keep(key)\n    else this.#known.delete(key)\n',
    replace: '    this.#keep(key)\n    if (!mayHaveHappened(error)) this.#known.delete(key)\n',
    caughtBy: 'runs again after a definite error',
  },
]
