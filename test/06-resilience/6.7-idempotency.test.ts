import { describe, expect, test } from 'vitest'
import { Answers } from '#resilience/idempotency'
import { show } from '../harness/input.ts'
import { observe, outcome, settle } from '../harness/observe.ts'
import { TracedClock, traceSetup, traceStep } from '../harness/traced.ts'
import { definite, indefinite, noDeadline, SlowService } from './fixtures/call-fixture.ts'
import { describeReplies } from './fixtures/scripted-service.ts'

/** Returns a bank that takes 10 ms per payment, behind an idempotency cache. */
function bank(limits = {}) {
  const clock = new TracedClock()
  const service = new SlowService(clock, 10)
  const answers = new Answers<string>(clock, limits)
  traceSetup('answers', `the work takes 10 ms, and the limits are ${show(limits)}`)
  const pay = (key: string, request = 'pay 30') => {
    traceStep(`once(${show(key)}, ${show(request)}, work)`)
    return observe(answers.once(key, request, () => service.call(key, noDeadline)))
  }
  return { clock, service, answers, pay }
}

describe('a known key', () => {
  test('gets the first response without running the work again', async () => {
    const { clock, service, pay } = bank()
    pay('order 1')
    await clock.advance(10)
    const again = pay('order 1')
    await settle()
    expect(outcome(again), 'the second request must get the stored response').toBe('resolves with order 1 is done')
    expect(service.requests, 'the work must run only once for a key').toEqual(['order 1'])
  })

  test('waits for the first response while the work is in flight', async () => {
    const { clock, service, pay } = bank()
    const first = pay('order 1')
    await clock.advance(5)
    const copy = pay('order 1')
    await settle()
    expect(
      service.requests,
      'a key must be stored with its promise as soon as the work starts, so that a duplicate waits for that promise',
    ).toEqual(['order 1'])
    expect(
      outcome(copy),
      'a key must be stored with its promise as soon as the work starts, so that a duplicate waits for that promise',
    ).toBe('waits')
    await clock.advance(5)
    expect([first, copy].map(outcome), 'the work has finished, so both requests must get its response').toEqual([
      'resolves with order 1 is done',
      'resolves with order 1 is done',
    ])
  })

  test('is rejected if it is used with a different request', async () => {
    const { clock, service, pay } = bank()
    pay('order 1', 'pay 30')
    await clock.advance(10)
    const other = pay('order 1', 'pay 50')
    await settle()
    const rule = 'a known key that comes with a different request must be rejected with a definite INVALID_ARGUMENT'
    expect(other.error, rule).toMatchObject({ code: 'INVALID_ARGUMENT', mayHaveHappened: false })
    expect(service.requests, 'the work must run only for the first request').toHaveLength(1)
  })

  test('does not affect other keys', async () => {
    const { clock, service, pay } = bank()
    const payments = [pay('order 1'), pay('order 2')]
    await clock.advance(10)
    expect(payments.map(outcome), 'each key must get its own response').toEqual([
      'resolves with order 1 is done',
      'resolves with order 2 is done',
    ])
    expect(service.requests, 'the work must run once for each key').toEqual(['order 1', 'order 2'])
  })
})

describe('work that fails', () => {
  /** Returns a cache for one key, and a function that sends a request to work that fails only the first time. */
  function setUp(error: Error) {
    const clock = new TracedClock()
    const limits = { keysMax: 1, keepMs: 100 }
    const answers = new Answers<string>(clock, limits)
    traceSetup(
      'answers',
      `the work fails with ${describeReplies([error])} the first time, and then succeeds; the limits are ${show(limits)}`,
    )
    let count = 0
    const work = async () => {
      count += 1
      if (count === 1) throw error
      return `attempt ${count}`
    }
    const pay = async (key: string): Promise<string> => {
      traceStep(`once(${show(key)}, 'pay 30', work)`)
      const answer = observe(answers.once(key, 'pay 30', work))
      await settle()
      return outcome(answer)
    }
    return { clock, pay }
  }

  const passesOn = 'the first request must get the error of its work'

  test('runs again after a definite error', async () => {
    const { clock, pay } = setUp(definite())
    expect(await pay('order 1'), passesOn).toBe('rejects: RpcError')
    await clock.advance(50)
    expect(
      await pay('order 1'),
      'after an error that says that nothing has happened, the key must be forgotten, so that a retry runs the work',
    ).toBe('resolves with attempt 2')
    await clock.advance(99)
    expect(
      await pay('order 1'),
      'the retry’s response must be kept for keepMs from when the retry finished, and not from the earlier failure',
    ).toBe('resolves with attempt 2')
  })

  test('does not run again after an indefinite error', async () => {
    for (const error of [indefinite(), new Error('no response from the bank')]) {
      const { clock, pay } = setUp(error)
      expect(await pay('order 1'), passesOn).toBe(`rejects: ${error.name}`)
      await clock.advance(99)
      expect(
        await pay('order 1'),
        'after any error for which mayHaveHappened is true, the key must be kept, so that a retry gets the same error',
      ).toBe(`rejects: ${error.name}`)
    }
  })

  test('makes room for a new key keepMs after an indefinite error', async () => {
    const { clock, pay } = setUp(indefinite())
    await pay('order 1')
    await clock.advance(100)
    expect(
      await pay('order 2'),
      'a key must expire keepMs after its work finished, even if the work failed, or failures fill the cache forever',
    ).toBe('resolves with attempt 2')
  })
})

describe('a stored response', () => {
  test('is kept for keepMs after the response, not after the request', async () => {
    const { clock, service, answers, pay } = bank({ keepMs: 8 })
    pay('order 1')
    await clock.advance(9)
    pay('order 1')
    await clock.advance(1 + 7)
    pay('order 1')
    expect(
      service.requests,
      'a response must be kept for keepMs from when the work finished (the response arrived at 10 ms, so it must be kept until 18 ms)',
    ).toEqual(['order 1'])
    await clock.advance(1)
    pay('order 1')
    await settle()
    expect(
      service.requests,
      'a key must expire keepMs after its work finished, and `once` must forget expired keys before it looks at any',
    ).toEqual(['order 1', 'order 1'])
    expect(
      answers.size,
      'a key must expire keepMs after its work finished, and `once` must forget expired keys before it looks at any',
    ).toBe(1)
  })

  test('is never evicted for a new key, which is rejected instead', async () => {
    const { clock, service, answers, pay } = bank({ keysMax: 2, keepMs: 100 })
    pay('order 1')
    pay('order 2')
    await clock.advance(10)
    const third = pay('order 3')
    const again = pay('order 1')
    await settle()
    expect(
      third.error,
      'with keysMax keys stored, a new key must be rejected with a definite RESOURCE_EXHAUSTED',
    ).toMatchObject({
      code: 'RESOURCE_EXHAUSTED',
      mayHaveHappened: false,
    })
    expect(outcome(again), 'a known key must get its response even when the cache is full').toBe(
      'resolves with order 1 is done',
    )
    expect(service.requests, 'the work must run only for the first two keys').toHaveLength(2)
    expect(
      answers.size,
      'with keysMax keys stored, a new key must be rejected with a definite RESOURCE_EXHAUSTED',
    ).toBe(2)
    await clock.advance(100)
    pay('order 3')
    await settle()
    expect(
      service.requests,
      'a key must expire keepMs after its work finished, and `once` must forget expired keys before it looks at any',
    ).toContain('order 3')
  })
})
