/**
 * A metastable failure persists after its trigger is gone, until a policy ends it. These tests run the scenario of the
 * figure on the chapter's last page.
 */
// @module-tag exhaustive
import { expect, test } from 'vitest'
import { recoveryOf } from '../../../.vitepress/theme/figures/overload/caption.ts'
import { type OverloadSetup, runOverload } from '../../../.vitepress/theme/figures/overload/run.ts'

/** Each run takes a third of a second, and much longer on a busy machine. */
const TEST_MS_MAX = 60_000

const NO_POLICY: OverloadSetup = {
  callsPerSecond: 40,
  budget: false,
  breaker: false,
  shedding: false,
  deadlines: false,
  troubleMs: 3_000,
}

test('a service with enough capacity for the retries recovers by itself', {
  timeout: TEST_MS_MAX,
}, async () => {
  const setup = { ...NO_POLICY, callsPerSecond: 12 } // three attempts each are 36 calls per second, of 50 possible
  expect(recoveryOf(setup, await runOverload(setup))).toBeLessThan(10)
})

test('the recovery time under each policy matches the golden file', {
  timeout: TEST_MS_MAX,
}, async () => {
  const lines: string[] = ['                                  time to full recovery']
  const ways: readonly (readonly [string, Partial<OverloadSetup>])[] = [
    ['no policy', {}],
    ['the service drops expired calls', { deadlines: true }],
    ['one retry per ten calls', { budget: true }],
    ['circuit breaker', { breaker: true }],
    ['at most 15 calls wait', { shedding: true }],
    ['all four', { deadlines: true, budget: true, breaker: true, shedding: true }],
  ]
  for (const [name, policies] of ways) {
    const setup = { ...NO_POLICY, ...policies }
    const recovery = recoveryOf(setup, await runOverload(setup))
    lines.push(`${name.padEnd(34)}${recovery === undefined ? 'never' : `${recovery} s`}`)
  }
  await expect(`${lines.join('\n')}\n`).toMatchFileSnapshot('../golden/metastable.txt')
})
