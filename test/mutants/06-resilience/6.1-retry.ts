/** Planted mistakes in retries, each with the check that catches it. */
import type { Mutant } from '../../../chapters/commands/exercise-runner/mutant.ts'

const backoff = 'solutions/06-resilience/backoff.ts'
const budget = 'solutions/06-resilience/retry-budget.ts'
const file = 'solutions/06-resilience/retry.ts'

export const mutants: readonly Mutant[] = [
  {
    name: 'doubles the delay with a bit shift, which turns negative after 31 failures',
    file: backoff,
    find: 'baseMs * 2 ** (failures - 1)',
    replace: 'baseMs * (1 << (failures - 1))',
    caughtBy: 'exponential: the delay stays between 0 and the cap',
  },
  {
    name: 'adds too little jitter, so clients still retry together',
    file: backoff,
    find: 'return random.uniform() * exponential(limits, waited)',
    replace: 'return exponential(limits, waited) * (0.9 + 0.1 * random.uniform())',
    caughtBy: 'full jitter is uniform between 0 and the exponential delay',
  },
  {
    name: 'saves an unlimited number of retries while calls succeed',
    file: budget,
    find: 'Math.min(this.#callsMax, this.#calls + 1)',
    replace: 'this.#calls + 1',
    caughtBy: 'a budget saves at most retriesMax retries, however many calls succeed',
  },
  {
    name: 'retries a non-idempotent call after an indefinite error',
    file,
    find: 'isTransient(error) && (isIdempotent || !mayHaveHappened(error))',
    replace: 'isTransient(error)',
    caughtBy: 'allows a retry after an indefinite error only if the request is idempotent',
  },
  {
    name: 'makes one attempt more than allowed',
    file,
    find: 'failures === attemptsMax',
    replace: 'failures > attemptsMax',
    caughtBy: 'a failing call makes exactly that many attempts',
  },
  {
    name: 'forgets the previous delay, so decorrelated jitter never grows',
    file,
    find: 'lastMs = policy.backoff(policy, { failures, lastMs }, random)',
    replace: 'lastMs = policy.backoff(policy, { failures, lastMs: policy.baseMs }, random)',
    caughtBy: 'the backoff receives the failure count and previous delay of this call',
  },
  {
    name: 'ignores the retry delay that the service requested',
    file,
    find: 'retryAfterMsOf(error) + lastMs',
    replace: 'lastMs',
    caughtBy: 'a retry waits at least as long as the service requested',
  },
  {
    name: 'spends from the budget before checking the deadline',
    file,
    find: 'clock.now() + waitMs >= context.dueMs || !budget.spend()',
    replace: '!budget.spend() || clock.now() + waitMs >= context.dueMs',
    caughtBy: 'a call whose next attempt would miss the deadline does not spend from the budget',
  },
  {
    name: 'keeps sleeping after the caller has cancelled',
    file,
    find: 'await sleep(clock, waitMs, context.signal)',
    replace: 'await sleep(clock, waitMs)\n      context.signal.throwIfAborted()',
    caughtBy: 'cancelling during a delay rejects the call immediately',
  },
  {
    name: 'earns budget for every attempt, including retries',
    file,
    find: `  budget.earn()
  let lastMs = policy.baseMs
  for (let failures = 1; ; failures++) {
`,
    replace: `  let lastMs = policy.baseMs
  for (let failures = 1; ; failures++) {
    budget.earn()
`,
    caughtBy: 'each call earns its share of a retry only once',
  },
  {
    name: 'checks the deadline without the delay that the service requested',
    file,
    find: 'clock.now() + waitMs >= context.dueMs',
    replace: 'clock.now() + lastMs >= context.dueMs',
    caughtBy: 'the deadline check includes the delay that the service requested',
  },
  {
    name: 'applies the cap after full jitter, so clients retry together after many failures',
    file: backoff,
    find: 'return random.uniform() * exponential(limits, waited)',
    replace: 'return Math.min(limits.capMs, random.uniform() * exponential({ ...limits, capMs: 1e12 }, waited))',
    caughtBy: 'full jitter is uniform between 0 and the exponential delay',
  },
  {
    name: 'applies the cap after equal jitter, so clients retry together after many failures',
    file: backoff,
    find: '(exponential(limits, waited) / 2) * (1 + random.uniform())',
    replace: 'Math.min(limits.capMs, limits.baseMs * 2 ** (waited.failures - 2) * (1 + random.uniform()))',
    caughtBy: 'equal jitter is at least half of the exponential delay',
  },
  {
    name: 'treats a socket’s error as definite, because it is not an RpcError',
    file,
    find: '!mayHaveHappened(error))',
    replace: "!mayHaveHappened(error) || (error as Error).name !== 'RpcError')",
    caughtBy: 'allows a retry after an indefinite error only if the request is idempotent',
  },
]
