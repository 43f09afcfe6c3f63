/** The resilience layers that are specific to the key-value client. `client.ts` composes them with chapter 6's. */

import type { NodeRequest, NodeResponse, SendRequest } from '#key-value-service/client/request'
import type { Clock } from '#message-passing/clock'
import { betterOfTwo, type Load, type Pick } from '#resilience/balance'
import { type BalanceOptions, balanced, type Target } from '#resilience/balanced'
import { type Call, CallRefused, type Layer, mayHaveHappened } from '#resilience/call'
import { CircuitBreaker, circuitBreaker } from '#resilience/circuit-breaker'
import { TimeWindow } from '#resilience/sliding-window'

/** Circuit breaker settings. An unresponsive node is skipped briefly, so that operations don't all wait for it. */
const BREAKER = { callsMin: 5, openMs: 250, window: () => new TimeWindow(5_000) }

/**
 * Retries a call only if its first attempt may have taken effect. Such a retry must reuse the attempt's serial number,
 * so that the service can detect a duplicate. If the first attempt definitely had no effect, its error is passed to the
 * caller.
 */
export function retryIfUncertain(retry: Layer<NodeRequest, NodeResponse>): Layer<NodeRequest, NodeResponse> {
  return (next) => async (request, context) => {
    const first = next(request, context)
    try {
      return await first
    } catch (error) {
      if (!mayHaveHappened(error)) throw error
    }
    // Present the failure to `retry` as its own first attempt, so that it backs off before the second.
    let firstFailure: typeof first | undefined = first
    const attempt: typeof next = (...args) => {
      const result = firstFailure ?? next(...args)
      firstFailure = undefined
      return result
    }
    return retry(attempt)(request, context)
  }
}

/** Wraps `ask` with one circuit breaker per node. */
export function withCircuitBreakers(clock: Clock, ask: SendRequest): SendRequest {
  const calls = new Map<string, Call<NodeRequest, NodeResponse>>()
  return async (node, ...args) => {
    const call =
      calls.get(node) ??
      circuitBreaker<NodeRequest, NodeResponse>(new CircuitBreaker(clock, BREAKER))((...each) => ask(node, ...each))
    calls.set(node, call)
    try {
      return await call(...args)
    } catch (error) {
      if (!(error instanceof CallRefused)) throw error
      throw new CallRefused('UNAVAILABLE', `${node} is not responding`) // no retry delay: try another node
    }
  }
}

/**
 * Like `balanced`, but the retries of a request return to a node only after they have tried all others. A node whose
 * attempt has timed out has no call in flight, so its load alone would make it a good choice for the retry.
 */
export function balancedWithoutRepeats(
  targets: readonly Target<NodeRequest, NodeResponse>[],
  options: Omit<BalanceOptions, 'pick'>,
): Call<NodeRequest, NodeResponse> {
  const triedByRequest = new WeakMap<NodeRequest, Set<Load>>()
  let tried = new Set<Load>()
  const pick: Pick = (servers, random) => {
    if (servers.every((each) => tried.has(each))) tried.clear()
    const untried = servers.filter((each) => !tried.has(each))
    const server = betterOfTwo(untried, random)
    tried.add(server)
    return server
  }
  const call = balanced(targets, { ...options, pick })
  return (request, context) => {
    tried = triedByRequest.get(request) ?? new Set()
    triedByRequest.set(request, tried)
    return call(request, context) // calls `pick` synchronously
  }
}
