import { describe, expect, test } from 'vitest'
import type { VirtualClock } from '#message-passing/virtual-clock'
import { type CallContext, type CallLimits, dueMsOf, remainingMsOf, whenOver, within } from '#networking/deadline'
import { show } from '../harness/input.ts'
import { countListeners } from '../harness/listeners.ts'
import { observe, settle } from '../harness/observe.ts'
import { TracedClock, traceSetup, traceStep } from '../harness/traced.ts'

/** Returns a clock that does not start at 0, so that points in time differ from durations. */
async function clockAt(nowMs: number): Promise<VirtualClock> {
  const clock = new TracedClock()
  await clock.advance(nowMs)
  traceSetup('clock', `the clock starts at ${nowMs}`)
  return clock
}

/** Returns a controller whose signal counts its listeners. */
function trackedSignal(): { readonly controller: AbortController; readonly listeners: () => number } {
  const controller = new AbortController()
  return { controller, listeners: countListeners(controller.signal) }
}

/** Adds a call of `within` to the input of a failure. */
function traceWithin({ signal, ...times }: CallLimits, whatWorkDoes: string): void {
  traceStep(`within is called with ${show(times)} and ${signal ? 'a' : 'no'} signal, for work that ${whatWorkDoes}`)
}

describe('a deadline', () => {
  test('is the current time plus the timeout', async () => {
    expect(
      dueMsOf(await clockAt(5_000), { timeoutMs: 100 }),
      'with only a timeout, here 100 ms, the deadline must be the current time plus the timeout',
    ).toBe(5_100)
  })

  test('is Infinity when nothing limits the wait', async () => {
    expect(dueMsOf(await clockAt(5_000), {}), 'a missing timeoutMs or dueMs must count as Infinity').toBe(Infinity)
  })

  test('that is passed in stays unchanged', async () => {
    expect(
      dueMsOf(await clockAt(5_000), { dueMs: 5_040 }),
      'dueMs is already a point in time, so without a timeout it must be returned unchanged',
    ).toBe(5_040)
  })

  test.each([
    [{ timeoutMs: 100, dueMs: 5_040 }, 5_040],
    [{ timeoutMs: 10, dueMs: 5_040 }, 5_010],
    [{ timeoutMs: Infinity, dueMs: 5_040 }, 5_040],
  ])('can be shortened by a timeout, but never extended: %o', async (limits, dueMs) => {
    const rule = 'the deadline must be the earlier of dueMs and the current time plus timeoutMs'
    expect(dueMsOf(await clockAt(5_000), limits), rule).toBe(dueMs)
  })
})

describe('the time that is sent with a call', () => {
  test('is the time remaining until the deadline', async () => {
    const clock = await clockAt(5_000)
    expect(
      remainingMsOf(clock, 5_100),
      'remainingMsOf must return the deadline, 5100, minus the current time, because another machine’s clock shows a different time',
    ).toBe(100)
    await clock.advance(60)
    expect(remainingMsOf(clock, 5_100), 'the remaining time shrinks as the clock advances').toBe(40)
  })

  test('is positive when less than a millisecond remains', async () => {
    const rule = 'the remaining time must not be rounded down, because the deadline 5001 has not passed'
    const clock = await clockAt(5_000.75)
    expect(() => remainingMsOf(clock, 5_001), rule).not.toThrow()
    expect(remainingMsOf(clock, 5_001), rule).toBeGreaterThan(0)
  })

  test('is Infinity when there is no deadline', async () => {
    expect(
      remainingMsOf(await clockAt(5_000), Infinity),
      'an infinite deadline must leave an infinite remaining time',
    ).toBe(Infinity)
  })

  test.each([5_000, 4_999, 0])(
    'is a definite error when the deadline was at %d and the time is 5000',
    async (dueMs) => {
      const clock = await clockAt(5_000)
      const error = { code: 'DEADLINE_EXCEEDED', mayHaveHappened: false }
      expect(
        () => remainingMsOf(clock, dueMs),
        'with 0 ms or less left, remainingMsOf must throw DEADLINE_EXCEEDED with mayHaveHappened false, because nothing was sent',
      ).toThrow(expect.objectContaining(error))
    },
  )
})

describe('a wait', () => {
  test('ends at the deadline with an indefinite error', async () => {
    const clock = await clockAt(5_000)
    const reasons: unknown[] = []
    whenOver(clock, { dueMs: 5_100 }, (reason) => reasons.push(reason))
    await clock.advance(99)
    expect(reasons, 'a wait must not end before its deadline, which is 1 ms away').toEqual([])
    await clock.advance(1)
    expect(
      reasons,
      'when the clock reaches dueMs, stop must be called once, with DEADLINE_EXCEEDED and mayHaveHappened true, because the call may have run',
    ).toEqual([expect.objectContaining({ code: 'DEADLINE_EXCEEDED', mayHaveHappened: true })])
  })

  test("ends with the signal's reason when the signal is aborted", async () => {
    const [clock, { controller }] = [await clockAt(5_000), trackedSignal()]
    const reasons: unknown[] = []
    whenOver(clock, { dueMs: 5_100, signal: controller.signal }, (reason) => reasons.push(reason))
    const enough = new Error('enough')
    controller.abort(enough)
    expect(reasons, 'an abort must call stop with `signal.reason` itself').toEqual([enough])
    expect(clock.pending, 'an abort must cancel the deadline’s timer').toBe(0)
  })

  test('ends only once', async () => {
    const [clock, { controller, listeners }] = [await clockAt(5_000), trackedSignal()]
    let times = 0
    whenOver(clock, { dueMs: 5_100, signal: controller.signal }, () => times++)
    await clock.advance(200)
    expect(listeners(), 'reaching the deadline must remove the abort listener').toBe(0)
    controller.abort()
    expect(times, 'stop must be called only once, even if the signal is aborted after the deadline').toBe(1)
  })

  test('that finishes in time leaves no timer or listener', async () => {
    const [clock, { controller, listeners }] = [await clockAt(5_000), trackedSignal()]
    let times = 0
    const forget = whenOver(clock, { dueMs: 5_100, signal: controller.signal }, () => times++)
    expect(clock.pending, 'the deadline needs a timer').toBe(1)
    forget()
    expect(clock.pending, 'the function that whenOver returns must cancel the timer').toBe(0)
    expect(listeners(), 'the function that whenOver returns must remove the abort listener').toBe(0)
    controller.abort()
    await clock.advance(200)
    expect(times, 'the wait had already finished, so stop must not be called').toBe(0)
  })

  test('without a deadline has no timer', async () => {
    const clock = await clockAt(5_000)
    whenOver(clock, { dueMs: Infinity }, () => {})
    expect(clock.pending, 'an infinite wait needs no timer').toBe(0)
  })

  test('that starts after its deadline ends without delay', async () => {
    const clock = await clockAt(5_000)
    const reasons: unknown[] = []
    whenOver(clock, { dueMs: 4_000 }, (reason) => reasons.push(reason))
    await clock.advance(0)
    expect(reasons, 'the deadline was at 4000, so stop must be called once, without delay').toHaveLength(1)
  })
})

describe('work within limits', () => {
  test('returns its result, and leaves no timer or listener', async () => {
    const [clock, { controller, listeners }] = [await clockAt(5_000), trackedSignal()]
    const work = async ({ dueMs }: CallContext) => `due at ${dueMs}`
    const done = await within(clock, { timeoutMs: 100, signal: controller.signal }, work)
    expect(done, 'the work must get the deadline in its context').toBe('due at 5100')
    expect(clock.pending, 'within must cancel its wait, with the timer and the listener, however the work ends').toBe(0)
    expect(listeners(), 'within must cancel its wait, with the timer and the listener, however the work ends').toBe(0)
  })

  test.each([
    ['the caller has no signal', { timeoutMs: 100 }, false],
    ['the caller has a signal', { timeoutMs: 100 }, true],
    ['the caller passes dueMs and no timeout', { dueMs: 5_100 }, true],
  ])('is aborted at the deadline and no longer awaited, when %s', async (_, limit, hasSignal) => {
    const [clock, { controller, listeners }] = [await clockAt(5_000), trackedSignal()]
    const limits = hasSignal ? { ...limit, signal: controller.signal } : limit
    let context: CallContext | undefined
    const ignoresSignal = (given: CallContext) => {
      context = given
      return new Promise(() => {})
    }
    traceWithin(limits, 'ignores its signal')
    const outcome = observe(within(clock, limits, ignoresSignal))
    await clock.advance(99)
    expect(outcome.state, 'a wait must not end before its deadline, which is 1 ms away').toBe('waiting')
    expect(context?.signal.aborted, 'the signal of the work must not be aborted yet').toBe(false)
    await clock.advance(1)
    expect(
      outcome.error,
      'within must reject at the deadline even if the work ignores its signal, so its wait must last until the work has settled',
    ).toMatchObject({
      code: 'DEADLINE_EXCEEDED',
    })
    expect(
      context?.signal.reason,
      'the work must get a signal of its own, which within aborts at the deadline with the error that the caller gets',
    ).toBe(outcome.error)
    expect(listeners(), 'within must leave no listener on the caller’s signal after the deadline').toBe(0)
  })

  test.each([
    ['with a deadline', { timeoutMs: 100 }],
    ['without a deadline', {}],
  ])("is aborted when the caller's signal is, %s", async (_, limit) => {
    const [clock, { controller }] = [await clockAt(5_000), trackedSignal()]
    const signals: AbortSignal[] = []
    const work = ({ signal }: CallContext) => {
      signals.push(signal)
      return new Promise(() => {})
    }
    const limits = { ...limit, signal: controller.signal }
    traceWithin(limits, 'ignores its signal')
    const outcome = observe(within(clock, limits, work))
    const enough = new Error('enough')
    traceStep(`the caller aborts its signal with ${show(enough)}`)
    controller.abort(enough)
    await settle()
    expect(
      outcome.error,
      'within must reject with the reason as soon as the caller aborts, even if the work ignores its signal',
    ).toEqual(enough)
    expect(signals[0]?.reason, 'the signal of the work must be aborted with the same reason').toEqual(enough)
    expect(clock.pending, 'an abort must cancel the deadline’s timer').toBe(0)
  })

  const abortReason = new Error('enough')
  test.each([
    ['the deadline has passed', { dueMs: 4_000 }, { code: 'DEADLINE_EXCEEDED', mayHaveHappened: false }],
    ['the signal is aborted', { signal: AbortSignal.abort(abortReason) }, abortReason],
  ] as const)('does not start when %s', async (_, limits, error) => {
    const clock = await clockAt(5_000)
    let started = 0
    const outcome = observe(within(clock, limits, async () => started++))
    await settle()
    expect(
      outcome.error,
      `within must check the deadline and the signal before it starts the work, and reject if either is over (the limits are ${show(limits)})`,
    ).toMatchObject(error)
    expect(started, 'the work must not start if the deadline has passed or the signal is aborted').toBe(0)
  })

  test.each(['synchronously', 'later'])('that fails %s leaves no timer or listener', async (when) => {
    const [clock, { controller, listeners }] = [await clockAt(5_000), trackedSignal()]
    const broken = new Error('broken')
    const work = () => {
      if (when === 'synchronously') throw broken
      return Promise.reject(broken)
    }
    const limits = { timeoutMs: 100, signal: controller.signal }
    traceWithin(limits, `fails ${when}`)
    const outcome = observe(within(clock, limits, work))
    await settle()
    expect(outcome.error, 'within must reject with the error of the work').toEqual(broken)
    expect(clock.pending, 'within must cancel its wait, with the timer and the listener, however the work ends').toBe(0)
    expect(listeners(), 'within must leave no listener on the caller’s signal, however the work ends').toBe(0)
  })
})
