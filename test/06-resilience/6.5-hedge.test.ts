import { describe, expect, test } from 'vitest'
import { sleep } from '#message-passing/clock'
import type { CallContext } from '#networking/deadline'
import { hedged } from '#resilience/hedge'
import { Answers } from '#resilience/idempotency'
import { RetryBudget } from '#resilience/retry-budget'
import { observe, outcome } from '../harness/observe.ts'
import { TracedClock, traceSetup, traceStep } from '../harness/traced.ts'
import { connectionReset, definite, indefinite, noDeadline } from './fixtures/call-fixture.ts'
import { describeReplies } from './fixtures/scripted-service.ts'

/** The behaviour of an attempt: it responds after that many milliseconds, or fails after a delay. */
type Attempt = number | readonly [failsAfterMs: number, error: Error]

/** Returns a service whose nth attempt follows `attempts`, and a client that hedges after 20 ms. */
function setUp(attempts: readonly Attempt[], budget = new RetryBudget()) {
  const clock = new TracedClock()
  const log: string[] = []
  let count = 0
  const service = async (request: string, { signal }: CallContext): Promise<string> => {
    count += 1
    const name = `${request} ${count}`
    const attempt = attempts[(count - 1) % attempts.length] ?? 0
    log.push(`${clock.now()} ms: ${name}`)
    const [takesMs, error] = typeof attempt === 'number' ? [attempt, undefined] : attempt
    await sleep(clock, takesMs, signal).catch((reason) => {
      log.push(`${clock.now()} ms: ${name} is cancelled`)
      throw reason
    })
    if (error !== undefined) throw error
    return name
  }
  const script = attempts.map((each) =>
    typeof each === 'number'
      ? `responds after ${each} ms`
      : `fails after ${each[0]} ms with ${describeReplies([each[1]])}`,
  )
  traceSetup('service', `delayMs is 20; an attempt ${script.join(', and the next ')}`)
  const call = hedged<string, string>({ clock, delayMs: 20, budget })(service)
  const send = (context = noDeadline) => {
    traceStep('a call starts')
    return observe(call('read', context))
  }
  return { clock, log, call, send }
}

describe('a call that responds before delayMs', () => {
  test('makes one attempt and leaves no timer', async () => {
    const { clock, log, send } = setUp([19])
    const answer = send()
    await clock.advance(19)
    expect(
      outcome(answer),
      'the call must resolve with the first response, even if that comes from the first attempt',
    ).toBe('resolves with read 1')
    expect(clock.pending, 'a response must cancel the timer of the second attempt').toBe(0)
    await clock.advance(100)
    expect(log, 'a response must cancel the timer of the second attempt').toEqual(['0 ms: read 1'])
  })
})

describe('a slow call', () => {
  test('is hedged, and returns the first response', async () => {
    const { clock, log, send } = setUp([500, 10])
    const answer = send()
    await clock.advance(30)
    expect(
      outcome(answer),
      'a second attempt must start after delayMs, and the call must resolve with whichever response arrives first',
    ).toBe('resolves with read 2')
    expect(
      log,
      'the second attempt must start after exactly delayMs, and the first response must cancel the slower attempt',
    ).toEqual(['0 ms: read 1', '20 ms: read 2', '30 ms: read 1 is cancelled'])
  })

  test('returns the first attempt’s response if that arrives first', async () => {
    const { clock, log, send } = setUp([25, 500])
    const answer = send()
    await clock.advance(25)
    expect(
      outcome(answer),
      'the call must resolve with the first response, even if that comes from the first attempt',
    ).toBe('resolves with read 1')
    expect(log.at(-1), 'the second attempt must be cancelled').toBe('25 ms: read 2 is cancelled')
  })

  test('makes at most two attempts', async () => {
    const { clock, log, send } = setUp([500])
    send()
    await clock.advance(400)
    expect(log, 'there must be no third attempt at 40 ms').toEqual(['0 ms: read 1', '20 ms: read 2'])
  })

  test('is hedged only if the budget allows it', async () => {
    const { clock, log, send } = setUp([500], new RetryBudget({ callsPerRetry: 20, retriesMax: 1 }))
    for (let call = 0; call < 20; call++) send()
    await clock.advance(400)
    const rule = 'when every call is slow, hedging all of them would double the load'
    expect(
      log.length,
      `a second attempt may start only if \`budget.spend()\` allows it: ${rule} (the attempts of 20 calls)`,
    ).toBe(20 + 1)
  })

  test('is still hedged after a call that ended before delayMs', async () => {
    const budget = new RetryBudget({ callsPerRetry: 20, retriesMax: 1 })
    const { clock, send } = setUp([10, 500, 10], budget)
    traceSetup('budget', 'the budget allows one second attempt')
    send()
    await clock.advance(30)
    const slow = send()
    await clock.advance(30)
    expect(
      outcome(slow),
      'a call that ends before delayMs must not spend from the budget, so that a later, slow call is still hedged',
    ).toBe('resolves with read 3')
  })
})

describe('an attempt that fails', () => {
  test('before the hedge is sent fails the call', async () => {
    const { clock, log, send } = setUp([[5, definite()], 10])
    const answer = send()
    await clock.advance(100)
    expect(
      outcome(answer),
      'if the only attempt fails before delayMs, the call must reject without a second attempt',
    ).toBe('rejects: RpcError')
    expect(log, 'a call that has failed must cancel the timer of the second attempt').toHaveLength(1)
    expect(clock.pending, 'a call that has failed must cancel the timer of the second attempt').toBe(0)
  })

  test('after the budget denied a hedge fails the call', async () => {
    const budget = new RetryBudget({ callsPerRetry: 20, retriesMax: 1 })
    budget.spend()
    const error = definite()
    const { clock, send } = setUp([[30, error]], budget)
    const answer = send()
    await clock.advance(30)
    expect(answer.error, 'the only attempt has failed. Do not wait for a hedge that never started').toBe(error)
  })

  test('does not fail the call while the other is in flight', async () => {
    const cases: readonly { attempts: readonly Attempt[]; response: string }[] = [
      { attempts: [[30, definite()], 40], response: 'read 2' },
      { attempts: [500, [10, definite()]], response: 'read 1' },
    ]
    for (const { attempts, response } of cases) {
      const { clock, send } = setUp(attempts)
      const answer = send()
      await clock.advance(30)
      expect(outcome(answer), 'a failed attempt may reject the call only if no other attempt is in flight').toBe(
        'waits',
      )
      await clock.advance(470)
      expect(outcome(answer), 'the response of one attempt must resolve the call, even if the other has failed').toBe(
        `resolves with ${response}`,
      )
    }
  })

  test.each([
    ['an RpcError', indefinite()],
    ['a socket’s error', connectionReset()],
  ])('makes the call’s error indefinite if either error is indefinite, such as %s', async (_, error) => {
    // The first attempt fails at 40 ms, and the second at 30 or at 50 ms.
    for (const secondMs of [10, 30]) {
      for (const [first, second] of [
        [error, definite()],
        [definite(), error],
      ] as const) {
        const { clock, send } = setUp([
          [40, first],
          [secondMs, second],
        ])
        const answer = send()
        await clock.advance(50)
        if (answer.error === error) continue
        expect(
          answer.error,
          'if `mayHaveHappened(error)` is true for either attempt’s error, the call must reject with that one, whichever fails last',
        ).toMatchObject({ mayHaveHappened: true })
      }
    }
  })
})

test('cancelling the call cancels all attempts', async () => {
  const { clock, log, send } = setUp([500])
  const controller = new AbortController()
  const answer = send({ dueMs: Infinity, signal: controller.signal })
  await clock.advance(30)
  controller.abort('enough')
  await clock.advance(0)
  expect(outcome(answer), 'the call must reject with the signal’s reason').toBe('rejects: enough')
  expect(log.slice(2), 'both attempts must be cancelled').toEqual([
    '30 ms: read 1 is cancelled',
    '30 ms: read 2 is cancelled',
  ])
})

test('with an idempotency key, two attempts have one effect', async () => {
  const clock = new TracedClock()
  const answers = new Answers<string>(clock)
  let booked = 0
  const bank = async () => {
    await sleep(clock, 50)
    booked += 1
    return `paid ${booked}×`
  }
  const pay = hedged<string, string>({ clock, delayMs: 20 })((order) => answers.once(order, 'pay 30', bank))
  const payment = observe(pay('order 1', noDeadline))
  await clock.advance(200)
  expect(outcome(payment), 'both attempts must get the response of the single payment').toBe('resolves with paid 1×')
  expect(booked, 'the second attempt must wait for the first instead of paying again').toBe(1)
})
