/** Tests the overload figure's simulation and captions. */
import { describe, expect, test, vi } from 'vitest'
import { captionOf } from '../../.vitepress/theme/figures/overload/caption.ts'
import { type OverloadSetup, runOverload } from '../../.vitepress/theme/figures/overload/run.ts'

vi.setConfig({ testTimeout: 60_000 }) // a run takes a third of a second, and much longer on a busy machine

const OPENING: OverloadSetup = {
  callsPerSecond: 40,
  budget: false,
  breaker: false,
  shedding: false,
  deadlines: false,
  troubleMs: 3_000,
}

async function sentence(changed: Partial<OverloadSetup>): Promise<string> {
  const setup = { ...OPENING, ...changed }
  return captionOf(setup, await runOverload(setup))
}

describe('a service with enough capacity for its load', () => {
  test('serves all users if the dependency is never slow', async () => {
    expect(await sentence({ troubleMs: 0 })).toBe('The dependency is never slow, and all users are served.')
    const seconds = await runOverload({ ...OPENING, troubleMs: 0 })
    expect(seconds.every(({ asked, answered }) => asked === answered)).toBe(true)
  })

  test('stays down after the dependency was slow for three seconds', async () => {
    expect(await sentence({})).toBe(
      'The dependency was slow for 3 seconds. It has been healthy for 32 seconds, and no user is served.',
    )
  })

  test('recovers with a circuit breaker, and immediately with a bounded queue', async () => {
    expect(await sentence({ breaker: true })).toBe(
      'The dependency was slow for 3 seconds. All users are served again 5 seconds after it recovers.',
    )
    expect(await sentence({ shedding: true })).toBe(
      'The dependency was slow for 3 seconds. As soon as it recovers, all users are served.',
    )
  })
})
