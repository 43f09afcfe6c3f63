import { describe, expect, test } from 'vitest'
import { Random } from '#message-passing/random'
import type { CallContext } from '#networking/deadline'
import type { Waited } from '#resilience/backoff'
import { CallRefused } from '#resilience/call'
import { mayRetry, type RetryOptions, retry } from '#resilience/retry'
import { RetryBudget } from '#resilience/retry-budget'
import { expectCalls, show } from '../harness/input.ts'
import { countListeners } from '../harness/listeners.ts'
import { observe, outcome, settle } from '../harness/observe.ts'
import { TracedClock, traceSetup, traceStep } from '../harness/traced.ts'
import { connectionReset } from './fixtures/call-fixture.ts'
import {
  definite,
  describeReplies,
  indefinite,
  type Reply,
  ScriptedService,
  waiting,
} from './fixtures/scripted-service.ts'

/** Returns a scripted service, and a call to it that is retried after 100 ms. */
function setUp(replies: readonly Reply[], options: Partial<RetryOptions<string>> = {}) {
  const clock = new TracedClock()
  const service = new ScriptedService(clock, ...replies)
  traceSetup(
    'service',
    `the service replies ${describeReplies(replies)}; the delay is 100 ms, and the options are ${show(options)}`,
  )
  const layer = retry<string, string>({ clock, random: new Random(7), backoff: () => 100, ...options })
  const call = layer(service.call)
  return {
    clock,
    service,
    call: (request: string, context: CallContext) => {
      traceStep(`call(${show(request)})${context.dueMs === Infinity ? '' : `, due at ${context.dueMs} ms`}`)
      return call(request, context)
    },
  }
}

const unavailable = definite('UNAVAILABLE')

describe('mayRetry', () => {
  test('allows a retry after a definite, transient error', () => {
    for (const code of ['UNAVAILABLE', 'RESOURCE_EXHAUSTED', 'DEADLINE_EXCEEDED'] as const) {
      expect(
        mayRetry(definite(code), false),
        `a definite ${code} is transient and had no effect, so any request may be retried`,
      ).toBe(true)
    }
  })

  test('allows a retry after an indefinite error only if the request is idempotent', () => {
    const mustNot =
      'a call that may have happened must not be retried unless it is idempotent, or a bill could be paid twice'
    const may = 'an idempotent call may be retried after a transient error, even if it may have happened'
    expectCalls('mayRetry', mayRetry, [
      [[indefinite('UNAVAILABLE'), false], false, mustNot],
      [[indefinite('UNAVAILABLE'), true], true, may],
      [[connectionReset(), false], false, `${mustNot}. \`mayHaveHappened(error)\` is true for a socket’s error too`],
      [[connectionReset(), true], true, `${may}. \`isTransient(error)\` is true for a socket’s error too`],
    ])
  })

  test('forbids a retry after an error that is not transient', () => {
    expect(
      mayRetry(definite('INVALID_ARGUMENT'), true),
      'only a transient error may be retried, even for an idempotent call, and INVALID_ARGUMENT is not transient',
    ).toBe(false)
    expect(
      mayRetry(new TypeError('x is undefined'), true),
      'only a transient error may be retried, even for an idempotent call, and a TypeError is not transient',
    ).toBe(false)
  })
})

describe('attempts', () => {
  test('a call that succeeds is made once', async () => {
    const { clock, service, call } = setUp(['four'])
    expect(await call('how many?', waiting()), 'the caller must get the response').toBe('four')
    expect(
      service.calledAtMs,
      'the first attempt must start at once, and a success must end the call (the times of the attempts)',
    ).toEqual([0])
    expect(clock.pending, 'a call that has ended must leave no timer').toBe(0)
  })

  test('a call that fails is retried until it succeeds', async () => {
    const { clock, service, call } = setUp([unavailable, unavailable, 'four'])
    const answer = observe(call('how many?', waiting()))
    await clock.advance(199)
    expect(
      outcome(answer),
      'a failed attempt must be retried after an awaited delay, up to attemptsMax attempts. A `catch` sees a rejection only if the call is awaited inside the `try`',
    ).toBe('waits')
    await clock.advance(1)
    expect(
      outcome(answer),
      'a call must make up to attemptsMax attempts, one backoff delay apart, and resolve with the first response',
    ).toBe('resolves with four')
    expect(service.calledAtMs, 'each delay must be 100 ms').toEqual([0, 100, 200])
  })

  test.each([1, 2, 5])('with attemptsMax %i, a failing call makes exactly that many attempts', async (attemptsMax) => {
    const { clock, service, call } = setUp([unavailable], { attemptsMax })
    const answer = observe(call('how many?', waiting()))
    await clock.runUntilIdle()
    expect(
      service.calledAtMs,
      'a failing call must make exactly attemptsMax attempts, including the first (the times of the attempts)',
    ).toHaveLength(attemptsMax)
    expect(answer.error, 'the caller must get the last attempt’s error').toBe(unavailable)
  })

  test('a call that is not safe to retry fails immediately', async () => {
    const error = indefinite('UNAVAILABLE')
    const { service, call } = setUp([error, 'four'])
    const answer = observe(call('pay 30', waiting()))
    await settle()
    expect(
      answer.error,
      'unless mayRetry allows a retry for this error and `isIdempotent(request)`, the call must reject at once with that error',
    ).toBe(error)
    expect(
      service.calledAtMs,
      'unless mayRetry allows a retry for this error and `isIdempotent(request)`, the call must reject at once with that error',
    ).toHaveLength(1)
  })

  test('isIdempotent is called with the request that failed', async () => {
    const isIdempotent = (request: string) => request.startsWith('get')
    const { clock, service, call } = setUp([indefinite('UNAVAILABLE'), 'four'], { isIdempotent })
    const answer = observe(call('get seat', waiting()))
    await clock.runUntilIdle()
    expect(outcome(answer), 'isIdempotent is true for this request, so it must be retried').toBe('resolves with four')
    expect(
      service.calledAtMs,
      'an idempotent request must be retried until it succeeds (the times of the attempts)',
    ).toHaveLength(2)
  })
})

describe('waits', () => {
  test('the backoff receives the failure count and previous delay of this call', async () => {
    const received: Waited[] = []
    const backoff = (_: unknown, { failures, lastMs }: Waited) => {
      received.push({ failures, lastMs })
      return lastMs * 3
    }
    const { clock, call } = setUp([unavailable], { backoff, baseMs: 10 })
    observe(call('how many?', waiting()))
    await clock.runUntilIdle()
    observe(call('how many?', waiting()))
    await clock.runUntilIdle()
    const ofOneCall = [
      { failures: 1, lastMs: 10 },
      { failures: 2, lastMs: 30 },
    ]
    const ofWaits = received.filter(({ failures }) => failures < 3) // no delay follows the last failure
    expect(
      ofWaits,
      'the backoff must get this call’s failure count, from 1, and the delay that it returned last time, which is baseMs at first',
    ).toEqual([...ofOneCall, ...ofOneCall])
  })

  test('a retry waits at least as long as the service requested', async () => {
    const busy = new CallRefused('RESOURCE_EXHAUSTED', 'too busy', { retryAfterMs: 700 })
    const { clock, service, call } = setUp([busy, 'four'])
    const answer = observe(call('how many?', waiting()))
    await clock.advance(699)
    expect(
      service.calledAtMs,
      'the wait must include the delay that the error requests, `retryAfterMsOf(error)`, 700 ms here (the times of the attempts)',
    ).toEqual([0])
    await clock.runUntilIdle()
    expect(outcome(answer), 'the call must be retried after its delay, and resolve with the response').toBe(
      'resolves with four',
    )
  })

  test('a call fails without waiting if the next attempt would miss the deadline', async () => {
    const { clock, service, call } = setUp([unavailable])
    const answer = observe(call('how many?', waiting({ dueMs: 150 })))
    await clock.advance(100)
    expect(
      answer.error,
      'a call must reject at once with its last error exactly if the current time plus the wait would reach the deadline',
    ).toBe(unavailable)
    expect(
      service.calledAtMs,
      'a call must reject at once with its last error exactly if the current time plus the wait would reach the deadline',
    ).toEqual([0, 100])
  })

  test('the deadline check includes the delay that the service requested', async () => {
    const busy = new CallRefused('RESOURCE_EXHAUSTED', 'too busy', { retryAfterMs: 700 })
    const { clock, service, call } = setUp([busy, 'four'])
    await clock.advance(5_000)
    const answer = observe(call('how many?', waiting({ dueMs: 5_500 })))
    await settle()
    expect(
      answer.error,
      'the deadline check must add the whole wait to the current time, including the delay that the error requests (700 ms, with 500 ms left)',
    ).toBe(busy)
    await clock.runUntilIdle()
    expect(service.calledAtMs, 'no attempt may start after the deadline').toEqual([5_000])
  })

  test('cancelling during a delay rejects the call immediately', async () => {
    const { clock, service, call } = setUp([unavailable])
    const controller = new AbortController()
    const answer = observe(call('how many?', waiting({ signal: controller.signal })))
    await clock.advance(50)
    controller.abort('enough')
    await settle()
    expect(outcome(answer), 'the delay must take the caller’s signal, so that an abort rejects the call at once').toBe(
      'rejects: enough',
    )
    expect(clock.pending, 'a call that has ended must leave no timer').toBe(0)
    await clock.runUntilIdle()
    expect(service.calledAtMs, 'a cancelled call must not be retried').toEqual([0])
  })

  test('a finished call leaves no timer or listener', async () => {
    const { clock, call } = setUp([unavailable, 'four'])
    const { signal } = new AbortController()
    const listeners = countListeners(signal)
    const answer = observe(call('how many?', waiting({ signal })))
    await clock.runUntilIdle()
    expect(outcome(answer), 'the call must be retried after its delay, and resolve with the response').toBe(
      'resolves with four',
    )
    expect(clock.pending, 'a call that has ended must leave no timer').toBe(0)
    expect(listeners(), 'a call that has ended must leave no listener on its signal').toBe(0)
  })
})

describe('the retry budget', () => {
  test('a call is not retried once the budget is exhausted', async () => {
    const budget = new RetryBudget({ callsPerRetry: 10, retriesMax: 3 })
    const { clock, service, call } = setUp([unavailable], { budget })
    const answers = Array.from({ length: 5 }, () => observe(call('how many?', waiting())))
    await clock.runUntilIdle()
    expect(
      answers.map(outcome),
      'a call that the budget does not allow to retry must reject with its last error',
    ).toEqual(Array(5).fill('rejects: RpcError'))
    expect(
      service.calledAtMs,
      'every retry must spend one retry from the budget, and first attempts none, so five calls with a budget of three make eight attempts',
    ).toHaveLength(8)
  })

  test.each([
    ['that is not safe to retry', indefinite('UNAVAILABLE'), {}, {}],
    ['whose error is not transient', definite('INVALID_ARGUMENT'), {}, {}],
    ['whose last attempt has failed', unavailable, { attemptsMax: 1 }, {}],
    ['whose next attempt would miss the deadline', unavailable, {}, { dueMs: 50 }],
  ])('a call %s does not spend from the budget', async (_, error, options, limits) => {
    const budget = new RetryBudget({ callsPerRetry: 100, retriesMax: 1 })
    const failing = setUp([error], { budget, ...options })
    const failed = observe(failing.call('pay 30', waiting(limits)))
    await failing.clock.runUntilIdle()
    expect(failed.error, 'the call must fail without a retry').toBe(error)
    const { clock, call } = setUp([unavailable, 'four'], { budget })
    const answer = observe(call('how many?', waiting()))
    await clock.runUntilIdle()
    const rule =
      'the first call was not retried, but spent the only retry. Check the budget last, because checking it spends a retry'
    expect(outcome(answer), rule).toBe('resolves with four')
  })

  test('each call earns its share of a retry only once', async () => {
    const budget = new RetryBudget({ callsPerRetry: 3, retriesMax: 1 })
    const { clock, service, call } = setUp([unavailable], { budget, attemptsMax: 2 })
    for (let calls = 0; calls < 6; calls++) {
      observe(call('how many?', waiting()))
      await clock.runUntilIdle()
    }
    expect(
      service.calledAtMs,
      'each call must earn once, before its first attempt, and the budget saves at most retriesMax retries: with 1 saved and 3 calls per retry, six calls make eight attempts',
    ).toHaveLength(6 + 2)
  })
})
