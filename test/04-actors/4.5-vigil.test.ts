import { describe, expect, test } from 'vitest'
import { HEARTBEAT_MS, Vigil } from '#actors/remote/vigil'
import { VirtualClock } from '#message-passing/virtual-clock'

/** Creates a death watch, and a function that feeds it heartbeats for a given time. */
function open() {
  const clock = new VirtualClock()
  const endedAtMs: number[] = []
  const vigil = new Vigil(clock, () => endedAtMs.push(clock.now()))
  const beatFor = async (durationMs: number) => {
    for (let passedMs = 0; passedMs < durationMs; passedMs += HEARTBEAT_MS) {
      await clock.advance(HEARTBEAT_MS)
      vigil.heartbeat()
    }
  }
  return { clock, vigil, endedAtMs, beatFor }
}

describe('a death watch', () => {
  test('does not end while heartbeats arrive', async () => {
    const { beatFor, endedAtMs } = open()
    await beatFor(60_000)
    expect(
      endedAtMs,
      'a watch may end only when phi exceeds PHI_MAX, which it does not while heartbeats arrive',
    ).toEqual([])
  })

  test('ends within 2,500 ms of the last heartbeat', async () => {
    for (const silentFromMs of [60_000, 60_500, 61_000, 61_500]) {
      const { beatFor, clock, endedAtMs } = open()
      await beatFor(silentFromMs)
      await clock.advance(2_500)
      expect(
        endedAtMs.length,
        `calls of onEnd, 2,500 ms after the last heartbeat at ${silentFromMs} ms: keep checking every LOOK_MS`,
      ).toBe(1)
    }
  })

  test('ends even if no heartbeat ever arrives', async () => {
    const { clock, endedAtMs } = open()
    await clock.advance(2_500)
    expect(
      endedAtMs.length,
      'a watch must check phi again every LOOK_MS, and end once it exceeds PHI_MAX (the number of notifications)',
    ).toBe(1)
  })

  test('calls `onEnd` once and leaves no timer', async () => {
    const { clock, vigil, endedAtMs } = open()
    vigil.end()
    vigil.end()
    await clock.advance(10_000)
    expect(endedAtMs, '`onEnd` must be called at the first `end`, and never again').toEqual([0])
    expect(
      clock.pending,
      'the timer of the next check must be stored in #cancelTimer, so that `end` can cancel it',
    ).toBe(0)
  })
})
