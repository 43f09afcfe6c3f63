/** Calls a test's checks, and interprets what they return. */
import { errorMessage } from '#message-passing/error-message'
import type { CheckResult } from '#sim/api'
import { type Declarations, TEST_HOST } from '#sim/declarations.node'
import type { Violation } from '#sim/failure'
import { currentProcess } from '#sim/host-process.node'
import { show } from '#sim/options'
import type { World } from '#sim/world.node'

/** Runs the checks that follow every event. Adds the conditions of `sim.sometimes` that hold to `held`. */
export function checkInvariants(world: World, declared: Declarations, held: Set<string>): void {
  const process = world.process(TEST_HOST)
  if (process === undefined || !declared.isComplete) return
  const verify = (rule: string, check: () => CheckResult) => {
    try {
      const violation = violationOf(rule, currentProcess.run(process, check))
      world.violation ??= violation
    } catch (cause) {
      world.violation ??= { kind: 'invariant', rule, seen: errorMessage(cause), cause }
    }
  }
  for (const [rule, check] of declared.always) verify(rule, check)
  for (const [condition, check] of declared.sometimes) {
    if (held.has(condition)) continue
    verify(condition, () => {
      const result: unknown = check()
      if (result === true) held.add(condition)
      return (
        result === true ||
        !result ||
        `sim.sometimes needs a synchronous check that returns true or false, got ${show(result)}`
      )
    })
  }
}

/** Returns undefined if the result of a check means that it passed. */
export function violationOf(rule: string, result: CheckResult | Promise<CheckResult>): Violation | undefined {
  if (result === true || result === undefined) return undefined
  if (Object.hasOwn(Object(result), '__flags')) return undefined // Vitest's and Chai's `expect` return the assertion
  if (result === false) return { kind: 'invariant', rule, seen: 'the check returned false' }
  if (typeof result === 'string') return { kind: 'invariant', rule, seen: result }
  const hint =
    result instanceof Promise ? '; sim.always needs a synchronous check, and sim.atEnd accepts an async one' : ''
  return { kind: 'invariant', rule, seen: `the check must return true, false or a string, got ${show(result)}${hint}` }
}
