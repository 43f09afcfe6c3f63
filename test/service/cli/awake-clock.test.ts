/** The clock of the `kv` commands leaves out a pause of the machine. */
import { afterEach, expect, test, vi } from 'vitest'
import { RealClock } from '#message-passing/clock.node'
import { VirtualClock } from '#message-passing/virtual-clock'
import { AwakeClock } from '#operations/admin/awake-clock.node'
import * as awakeTime from '#sim/awake-time.node'

afterEach(() => {
  vi.restoreAllMocks()
})

test('a pause neither advances the time, nor ends a wait early', async () => {
  const real = new VirtualClock()
  vi.spyOn(RealClock.prototype, 'now').mockImplementation(() => real.now())
  vi.spyOn(RealClock.prototype, 'schedule').mockImplementation((delayMs, wake) => real.schedule(delayMs, wake))
  const pausedMs = vi.spyOn(awakeTime, 'pausedMs').mockReturnValue(0)
  const clock = new AwakeClock()
  const wake = vi.fn()
  clock.schedule(1_000, wake)

  pausedMs.mockReturnValue(600)
  await real.advance(1_599)
  expect([clock.now(), wake.mock.calls.length]).toEqual([999, 0])
  await real.advance(1)
  expect(wake).toHaveBeenCalledOnce()
})
