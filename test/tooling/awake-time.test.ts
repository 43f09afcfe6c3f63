/** A limit on real time leaves out the time in which the process was paused. */
import { afterEach, expect, test, vi } from 'vitest'
import { AwakeStopwatch, AwakeTimer } from '#sim/awake-time.node'

afterEach(() => {
  vi.unstubAllGlobals()
  vi.restoreAllMocks()
})

test('a timer expires by the number of its ticks since the last reset, however late they come', () => {
  let tick = () => {}
  vi.stubGlobal('setInterval', (callback: () => void) => {
    tick = callback
  })
  const now = vi.spyOn(performance, 'now').mockReturnValue(0)
  const onExpired = vi.fn()
  const timer = new AwakeTimer(500, onExpired)
  now.mockReturnValue(3_600_000)
  tick()
  timer.reset()
  tick()
  expect(onExpired).not.toHaveBeenCalled()
  tick()
  expect(onExpired).toHaveBeenCalledOnce()
})

test('a stopwatch counts an hour between two readings as one second', () => {
  const now = vi.spyOn(performance, 'now')
  const stopwatch = new AwakeStopwatch()
  const readings = [500, 520, 3_600_520, 3_600_530].map((nowMs) => {
    now.mockReturnValue(nowMs)
    return stopwatch.elapsedMs()
  })
  expect(readings).toEqual([0, 20, 1_020, 1_030])
})
