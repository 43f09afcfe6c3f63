/** Finds state that two calls or two instances share, and says where it belongs. */
import { isDeepStrictEqual } from 'node:util'
import type { Demand } from '#minikv-checks/contracts/contract'
import { type Probe, show, textOf } from '#minikv-checks/contracts/probe.node'

function withAdvice(demand: Demand, advice: string, fault: string, reason?: string): Demand {
  return (holds, expected, seen) =>
    demand(holds, () => `${textOf(expected)}. ${advice}`, seen, { fault, ...(reason && { reason }) })
}

/** Returns the demand for a case with two calls. Use it only for something that a single call has done correctly. */
export function betweenCalls(demand: Demand): Demand {
  const advice = "Keep a call's state in variables inside the function, where no other call can change it"
  return withAdvice(demand, advice, 'One call interfered with another.')
}

/** Like `betweenCalls`, for two instances of a class. `reason` says why there are several. */
export function betweenInstances(demand: Demand, reason: string): Demand {
  const advice = "Keep all state in the instance's fields, and none in a static field or at the top level of the module"
  return withAdvice(demand, advice, 'Two instances share their state.', reason)
}

/**
 * Runs `calls` once alone, and then twice in turns, and demands the same results. Each run creates its own instance, and
 * yields the result of each call. Do this before all other cases, which shared state would fail for no visible reason.
 */
export function checkTwoInstances(
  probe: Probe,
  name: string,
  input: string,
  demand: Demand,
  calls: () => Generator<unknown, void>,
): void {
  probe.begin(name, `a new instance gets these calls: ${input}`)
  let alone: unknown[]
  try {
    alone = [...calls()]
  } catch {
    return // a later case explains the exception
  }
  probe.begin(name, `two new instances take turns, and each gets these calls: ${input}`)
  const runs = Object.entries({ first: calls(), second: calls() })
  for (const [at, expected] of alone.entries())
    for (const [which, run] of runs) {
      const result = probe.attempt(() => run.next().value)
      demand(
        isDeepStrictEqual(result, expected),
        () => `return ${show(expected)} there, as it does when there is only one instance`,
        () => `call ${at + 1} on the ${which} instance returned ${show(result)}`,
      )
    }
}
