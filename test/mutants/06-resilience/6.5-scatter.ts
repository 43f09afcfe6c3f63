/** Planted mistakes in scatter-gather and hedging, each with the check that catches it. */
import type { Mutant } from '../../../chapters/commands/exercise-runner/mutant.ts'

const scatter = 'solutions/06-resilience/scatter.ts'
const hedge = 'solutions/06-resilience/hedge.ts'

export const mutants: readonly Mutant[] = [
  {
    name: 'loses all responses when one node fails',
    file: scatter,
    find: '(await Promise.allSettled(asked)).entries()',
    replace:
      "(await Promise.all(asked).then((parts) => parts.map((value) => ({ status: 'fulfilled', value }) as const), (reason) => asked.map(() => ({ status: 'rejected', reason }) as const))).entries()",
    caughtBy: 'is partial when one node fails, and reports that node’s error',
  },
  {
    name: 'reports a partial result as complete',
    file: scatter,
    find: "if (failures.size === 0) return { kind: 'complete', parts }",
    replace: "if (parts.size > 0) return { kind: 'complete', parts }",
    caughtBy: 'is partial when one node fails, and reports that node’s error',
  },
  {
    name: 'returns the responses in arrival order',
    file: scatter,
    find: 'within(clock, limits, async (context) => ask(node, context)))',
    replace: `within(clock, limits, async (context) => {
    const part = await ask(node, context)
    parts.set(node, part)
    return part
  }))`,
    caughtBy: 'lists parts and failures in node order, not in arrival order',
  },
  {
    name: 'queries the nodes sequentially',
    file: scatter,
    find: 'const asked = nodes.map((node) => within(clock, limits, async (context) => ask(node, context)))',
    replace: `let last: Promise<unknown> = Promise.resolve()
  const asked = nodes.map((node) => {
    const next = last.then(() => within(clock, limits, async (context) => ask(node, context)))
    last = next.catch(() => {})
    return next
  })`,
    caughtBy: 'is complete when all nodes respond',
  },
  {
    name: 'does not cancel the slower attempt',
    file: hedge,
    find: "over.end(attempts > 1 ? new Error('another attempt was answered first') : undefined)",
    replace: 'over.end()',
    caughtBy: 'is hedged, and returns the first response',
    sources: ['joshrotenberg/tower-resilience#393'],
  },
  {
    name: 'hedges every slow call without checking the budget',
    file: hedge,
    find: 'if (budget.spend()) begin()',
    replace: 'begin()',
    caughtBy: 'is hedged only if the budget allows it',
  },
  {
    name: 'fails with the first error while the other attempt is in flight',
    file: hedge,
    find: '          if (underWay > 0) return\n',
    replace: '',
    caughtBy: 'does not fail the call while the other is in flight',
  },
  {
    name: 'reports a definite error although the earlier attempt may have taken effect',
    file: hedge,
    find: 'if (worst === undefined || mayHaveHappened(error)) worst = error',
    replace: 'worst = error',
    caughtBy: 'makes the call’s error indefinite if either error is indefinite',
  },
  {
    name: 'sends the second attempt after the response has arrived',
    file: hedge,
    find: `          cancelTimer()
          resolve(answer)
`,
    replace: '          resolve(answer)\n',
    caughtBy: 'makes one attempt and leaves no timer',
  },
  {
    name: 'treats a response of undefined as a failure',
    file: scatter,
    find: "if (outcome.status === 'fulfilled') parts",
    replace: "if (outcome.status === 'fulfilled' && outcome.value !== undefined) parts",
    caughtBy: 'counts undefined and other falsy values as responses',
  },
  {
    name: 'waits for a hedge that the budget denied',
    file: hedge,
    find: 'if (budget.spend()) begin()',
    replace: 'if (budget.spend()) begin()\n      else underWay += 1',
    caughtBy: 'after the budget denied a hedge fails the call',
  },
  {
    name: 'fails with the second attempt’s error while the first is in flight',
    file: hedge,
    find: 'if (budget.spend()) begin()',
    replace: `if (!budget.spend()) return
      underWay += 1
      attempt().then(resolve, reject)`,
    caughtBy: 'does not fail the call while the other is in flight',
  },
  {
    name: 'spends from the budget for every call, even one that needs no hedge',
    file: hedge,
    find: `    cancelTimer = clock.schedule(delayMs, () => {
      if (budget.spend()) begin()
`,
    replace: `    const mayHedge = budget.spend()
    cancelTimer = clock.schedule(delayMs, () => {
      if (mayHedge) begin()
`,
    caughtBy: 'is still hedged after a call that ended before delayMs',
  },
  {
    name: 'prefers a definite error to a socket’s error, which has no mayHaveHappened property',
    file: hedge,
    find: '|| mayHaveHappened(error))',
    replace: '|| error.mayHaveHappened)',
    caughtBy: 'if either error is indefinite, such as a socket’s error',
  },
  {
    name: 'waits for a node that ignores its signal',
    file: scatter,
    find: 'within(clock, limits, async (context) => ask(node, context)))',
    replace: `{
    let call: Promise<Part> | undefined
    return within(clock, limits, (context) => (call = ask(node, context))).finally(() => call)
  })`,
    caughtBy: 'cancels a node’s call when it times out',
  },
]
