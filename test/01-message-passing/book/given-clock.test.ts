/** Tests of the virtual and real clocks, and of `sleep` and `after`. */
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { after, sleep } from '#message-passing/clock'
import { RealClock } from '#message-passing/clock.node'
import { perform } from '#message-passing/operation'
import { VirtualClock } from '#message-passing/virtual-clock'
import { observe, settle } from '../../harness/observe.ts'

describe('waiting on a clock', () => {
  test('a sleep ends exactly when its delay has passed', async () => {
    const clock = new VirtualClock()
    const slept = observe(sleep(clock, 100))
    await clock.advance(99)
    expect(slept.state).toBe('waiting')
    await clock.advance(1)
    expect(slept.state).toBe('done')
    expect(clock.pending).toBe(0)
  })

  test('a delay counts from the start of the wait, not from the creation of the operation', async () => {
    const clock = new VirtualClock()
    const soon = after(clock, 10)
    await clock.advance(50)
    const waited = observe(perform(soon))
    await clock.advance(9)
    expect(waited.state).toBe('waiting')
    await clock.advance(1)
    expect(waited.state).toBe('done')
  })

  test('a cancelled sleep rejects with the reason and leaves no timer', async () => {
    const clock = new VirtualClock()
    const controller = new AbortController()
    const cancelled = observe(sleep(clock, 100, controller.signal))
    const never = observe(sleep(clock, 100, AbortSignal.abort('before')))
    await settle()
    controller.abort('during')
    await settle()
    expect([cancelled.error, never.error]).toEqual(['during', 'before'])
    expect(clock.pending).toBe(0)
  })

  test.each([-1, Number.NaN, Number.POSITIVE_INFINITY])(
    'a delay of %s ms is rejected with an error that includes it',
    (delayMs) => {
      const clock = new VirtualClock()
      for (const call of [() => after(clock, delayMs), () => clock.schedule(delayMs, () => {})]) {
        expect(call).toThrow(RangeError)
        expect(call).toThrow(String(delayMs))
      }
      expect(clock.pending).toBe(0)
    },
  )
})

describe('the virtual clock', () => {
  test('does not advance by itself', async () => {
    const clock = new VirtualClock()
    const fired: string[] = []
    clock.schedule(0, () => fired.push('fired'))
    await settle()
    expect([clock.now(), clock.pending, ...fired], 'a 0 ms timer must not fire before `advance`').toEqual([0, 1])
    await clock.advance(0)
    expect([clock.now(), clock.pending, ...fired]).toEqual([0, 0, 'fired'])
  })

  test('lets promises settle before it advances to the next timer', async () => {
    const clock = new VirtualClock()
    const seen: string[] = []
    const walk = async (name: string, delayMs: number) => {
      await sleep(clock, delayMs)
      for (let step = 1; step <= 3; step++) {
        await undefined
        seen.push(`${name}${step} at ${clock.now()}`)
      }
    }
    void walk('b', 2)
    void walk('a', 1)
    await clock.advance(10)
    expect(seen).toEqual(['a1 at 1', 'a2 at 1', 'a3 at 1', 'b1 at 2', 'b2 at 2', 'b3 at 2'])
    expect(clock.now()).toBe(10)
  })

  test('fires a timer set by another timer in the same advance, if it is due', async () => {
    const clock = new VirtualClock()
    const loop = async () => {
      for (;;) await sleep(clock, 10)
    }
    void loop()
    await clock.advance(35)
    expect([clock.now(), clock.pending]).toEqual([35, 1])
  })

  test('counts a timer once if it cancels itself while firing', async () => {
    const clock = new VirtualClock()
    const cancel = clock.schedule(10, () => cancel())
    clock.schedule(20, () => {})
    await clock.advance(10)
    expect(clock.pending, 'one timer has fired, and the other is still set').toBe(1)
    cancel()
    expect(clock.pending, 'cancelling a fired timer must have no effect').toBe(1)
  })

  test('runs until no timers are left, and fails if that never happens', async () => {
    const clock = new VirtualClock()
    const slept = observe(sleep(clock, 60_000).then(() => sleep(clock, 1)))
    await clock.runUntilIdle()
    expect(slept.state).toBe('done')
    expect([clock.now(), clock.pending]).toEqual([60_001, 0])
    const forever = async () => {
      for (;;) await sleep(clock, 1)
    }
    void forever()
    const idle = observe(clock.runUntilIdle(5))
    for (let turn = 0; turn < 10; turn++) await settle()
    expect(idle.error, 'a program that always sets another timer').toBeInstanceOf(RangeError)
  })

  test.each([-1, Number.NaN, Number.POSITIVE_INFINITY])(
    'rejects an advance of %s ms with an error that includes it',
    async (durationMs) => {
      await expect(new VirtualClock().advance(durationMs)).rejects.toThrow(String(durationMs))
    },
  )
})

type Step =
  | { readonly action: 'set'; readonly delayMs: number; readonly thenMs: number | undefined }
  /** Cancels the timer with this index. */
  | { readonly action: 'cancel'; readonly timer: number }
  | { readonly action: 'advance'; readonly durationMs: number }

const delayMs = fc.oneof(fc.nat(5), fc.constantFrom(0.5, 1.5))
const step: fc.Arbitrary<Step> = fc.oneof(
  fc.record({ action: fc.constant('set'), delayMs, thenMs: fc.option(delayMs, { nil: undefined }) }),
  fc.record({ action: fc.constant('set'), delayMs, thenMs: fc.constant(undefined) }),
  fc.record({ action: fc.constant('cancel'), timer: fc.nat(20) }),
  fc.record({ action: fc.constant('advance'), durationMs: delayMs }),
)

test('timers fire when they are due, and simultaneous ones in the order in which they were set', async () => {
  await fc.assert(
    fc.asyncProperty(fc.array(step, { maxLength: 40, size: 'max' }), async (steps) => {
      const { fired, pending } = await run(steps)
      expect({ fired, pending }).toEqual(model(steps))
    }),
    { numRuns: 200 },
  )
})

async function run(steps: readonly Step[]) {
  const clock = new VirtualClock()
  const fired: string[] = []
  const cancels: (() => void)[] = []
  let timersSet = 0
  const set = (delayMs: number, thenMs: number | undefined) => {
    const timer = timersSet++
    cancels[timer] = clock.schedule(delayMs, () => {
      fired.push(`${timer} at ${clock.now()}`)
      if (thenMs !== undefined) set(thenMs, undefined)
    })
  }
  for (const step of steps) {
    if (step.action === 'set') set(step.delayMs, step.thenMs)
    else if (step.action === 'cancel') cancels[step.timer]?.()
    else await clock.advance(step.durationMs)
  }
  return { fired, pending: clock.pending }
}

/** A simple model of the clock, which scans a list for the next timer. */
function model(steps: readonly Step[]) {
  let timers: { timer: number; atMs: number; thenMs: number | undefined }[] = []
  const fired: string[] = []
  let nowMs = 0
  let timersSet = 0
  const set = (delayMs: number, thenMs: number | undefined) =>
    timers.push({ timer: timersSet++, atMs: nowMs + delayMs, thenMs })
  const nextDue = (untilMs: number) => {
    const earliestMs = Math.min(...timers.map((timer) => timer.atMs))
    return earliestMs > untilMs ? undefined : timers.find((timer) => timer.atMs === earliestMs)
  }
  for (const step of steps) {
    if (step.action === 'set') set(step.delayMs, step.thenMs)
    else if (step.action === 'cancel') timers = timers.filter(({ timer }) => timer !== step.timer)
    else {
      const untilMs = nowMs + step.durationMs
      for (let due = nextDue(untilMs); due !== undefined; due = nextDue(untilMs)) {
        timers = timers.filter((timer) => timer !== due)
        nowMs = due.atMs
        fired.push(`${due.timer} at ${nowMs}`)
        if (due.thenMs !== undefined) set(due.thenMs, undefined)
      }
      nowMs = untilMs
    }
  }
  return { fired, pending: timers.length }
}

describe('the real clock', () => {
  test('fires a timer only after `schedule` has returned, and never after it is cancelled', async () => {
    const clock = new RealClock()
    const fired: string[] = []
    const beforeMs = clock.now()
    await new Promise<void>((resolve) => {
      const cancel = clock.schedule(0, () => fired.push('cancelled'))
      clock.schedule(0, () => {
        fired.push('fired')
        resolve()
      })
      cancel()
      fired.push('returned')
    })
    expect(fired).toEqual(['returned', 'fired'])
    expect(clock.now()).toBeGreaterThanOrEqual(beforeMs)
  })

  test.each([-1, Number.NaN, Number.POSITIVE_INFINITY])(
    'rejects a delay of %s ms with an error that includes it',
    (delayMs) => {
      expect(() => new RealClock().schedule(delayMs, () => {})).toThrow(String(delayMs))
    },
  )

  test('never fires early by its own time, even with a fractional delay', async () => {
    const clock = new RealClock()
    const delaysMs = Array.from({ length: 100 }, (_, n) => (n + 1) / 10)
    const firings = delaysMs.map((delayMs) => {
      const startMs = clock.now()
      return new Promise<string | undefined>((resolve) => {
        clock.schedule(delayMs, () => {
          const passedMs = clock.now() - startMs
          resolve(passedMs < delayMs ? `a ${delayMs} ms timer fired after ${passedMs} ms` : undefined)
        })
      })
    })
    expect((await Promise.all(firings)).filter((early) => early !== undefined)).toEqual([])
  })

  test('does not fire immediately for a delay above the limit of setTimeout, and can cancel it', async () => {
    let fired = false
    const cancel = new RealClock().schedule(2 ** 31, () => {
      fired = true
    })
    for (let turn = 0; turn < 20; turn++) await settle()
    expect(fired).toBe(false)
    cancel()
  })
})
