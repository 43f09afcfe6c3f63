import { describe, expect, test } from 'vitest'
import { Bulkhead, type Entrant } from '#resilience/bulkhead'
import { type Observed, observe, outcome, settle, settled } from '../harness/observe.ts'
import { TracedClock, traceSetup, traceStep } from '../harness/traced.ts'
import { noDeadline, SlowService } from './fixtures/call-fixture.ts'

/** Returns a bulkhead in front of a service that takes 10 ms per call. */
function setUp({ callsMax = 1, waitingMax = 10 } = {}) {
  const clock = new TracedClock()
  const service = new SlowService(clock, 10)
  const limit = { callsMax }
  const bulkhead = new Bulkhead(limit, { waitingMax })
  traceSetup('bulkhead', `callsMax is ${callsMax}, waitingMax is ${waitingMax}, and a call takes 10 ms`)
  const send = (name: string, entrant: Entrant = {}): Observed<string> => {
    traceStep(`${name} arrives`)
    return observe(bulkhead.run(() => service.call(name, noDeadline), entrant))
  }
  return { clock, service, limit, bulkhead, send }
}

const countsOf = ({ underWay, waiting }: Bulkhead) => `${underWay} in flight, ${waiting} waiting`

describe('places', () => {
  test('at most callsMax calls are in flight, and the others wait', async () => {
    const { clock, service, bulkhead, send } = setUp({ callsMax: 2 })
    const calls = ['a', 'b', 'c', 'd', 'e'].map((name) => send(name))
    await settle()
    expect(
      service.requests,
      'a call may start only while fewer than callsMax are in flight, and must hold its slot until its work has been awaited',
    ).toEqual(['a', 'b'])
    expect(
      countsOf(bulkhead),
      'a call may start only while fewer than callsMax are in flight, and must hold its slot until its work has been awaited',
    ).toBe('2 in flight, 3 waiting')
    await clock.advance(10)
    expect(
      service.requests,
      'a call that finishes must free its slot first, and then admit one waiting call for each free slot',
    ).toEqual(['a', 'b', 'c', 'd'])
    await clock.advance(20)
    expect(
      calls.map(outcome),
      'every waiting call must get a slot in turn, and resolve with the result of its work',
    ).toEqual([...'abcde'].map((name) => `resolves with ${name} is done`))
    expect(
      countsOf(bulkhead),
      'each call must be counted once and released once: a waiting call is counted when it is admitted, before it wakes up',
    ).toBe('0 in flight, 0 waiting')
  })

  test('a slot is released when the work throws or rejects', async () => {
    const { bulkhead, send, service } = setUp()
    traceStep('a call arrives whose work rejects')
    expect(
      await settled(bulkhead.run(() => Promise.reject(new Error('no response')))),
      'run must reject with the error of its work',
    ).toThrow('no response')
    await settle()
    expect(bulkhead.underWay, 'a call must release its slot even if its work rejects').toBe(0)
    traceStep('a call arrives whose work throws')
    const thrown = bulkhead.run(() => {
      throw new Error('a bug')
    })
    expect(await settled(thrown), 'run must reject with the error of its work').toThrow('a bug')
    expect(bulkhead.underWay, 'a call must release its slot even if its work throws or rejects').toBe(0)
    send('next')
    await settle()
    expect(service.requests, 'a call must release its slot even if its work throws or rejects').toEqual(['next'])
  })

  test('the slot of work that throws or rejects goes to a waiting call', async () => {
    const { clock, bulkhead, send, service } = setUp()
    send('a')
    traceStep('a call arrives whose work rejects')
    observe(bulkhead.run(() => Promise.reject(new Error('no response'))))
    traceStep('a call arrives whose work throws')
    observe(
      bulkhead.run(() => {
        throw new Error('a bug')
      }),
    )
    send('b')
    await clock.advance(10)
    expect(
      service.requests,
      'a call that ends must hand its slot to a waiting call, even if its work throws or rejects (the calls that have started)',
    ).toEqual(['a', 'b'])
  })

  test('a new call cannot take a slot that was handed to a waiting call', async () => {
    const { clock, bulkhead, send, service } = setUp()
    let most = 0
    const sample = () => {
      most = Math.max(most, bulkhead.underWay)
    }
    const first = bulkhead.run(() => service.call('a', noDeadline))
    send('b')
    void first.then(() => {
      send('c')
      sample()
    })
    await clock.advance(10)
    sample()
    expect(
      service.requests,
      'a waiting call must be counted before it is woken, so that a new call cannot take its slot',
    ).toEqual(['a', 'b'])
    expect(most, 'a waiting call must be counted before it is woken, so that a new call cannot take its slot').toBe(1)
  })

  test('a raised limit admits a waiting call for every free slot', async () => {
    const { clock, limit, service, send } = setUp()
    for (const name of ['a', 'b', 'c', 'd']) send(name)
    limit.callsMax = 3
    traceStep('callsMax becomes 3')
    await clock.advance(10)
    expect(
      service.requests,
      'a call that finishes must admit waiting calls until every slot is taken, because the limit may have grown',
    ).toEqual(['a', 'b', 'c', 'd'])
  })

  test('a lowered limit lets running calls finish, and admits none until a slot is free', async () => {
    const { clock, limit, service, send } = setUp({ callsMax: 3 })
    const calls = ['a', 'b', 'c', 'd', 'e'].map((name) => send(name))
    limit.callsMax = 1
    traceStep('callsMax becomes 1')
    await clock.advance(10)
    expect(calls.map(outcome).slice(0, 3), 'these calls were admitted before the limit was lowered').toEqual([
      'resolves with a is done',
      'resolves with b is done',
      'resolves with c is done',
    ])
    expect(
      service.requests,
      'a waiting call may be admitted only while fewer than the current callsMax are in flight',
    ).toEqual(['a', 'b', 'c', 'd'])
  })
})

describe('a cancelled call', () => {
  test('leaves the queue immediately, and the next call takes its turn', async () => {
    const { clock, service, bulkhead, send } = setUp()
    const controller = new AbortController()
    send('a')
    const given = send('b', { signal: controller.signal })
    send('c')
    controller.abort('b was cancelled')
    await settle()
    expect(outcome(given), 'the wait for a slot must take the call’s signal, so that an abort rejects it at once').toBe(
      'rejects: b was cancelled',
    )
    expect(bulkhead.waiting, 'a cancelled call must leave the queue at once (the number of waiting calls)').toBe(1)
    await clock.advance(10)
    expect(service.requests, 'b was cancelled, so it must not run').toEqual(['a', 'c'])
  })

  test('never leaks a slot, whenever it is cancelled', async () => {
    const { clock, bulkhead, send, service } = setUp()
    const controllers = Array.from({ length: 20 }, () => new AbortController())
    for (const [n, { signal }] of controllers.entries()) send(`call ${n}`, { signal })
    for (const controller of controllers) {
      await clock.advance(3)
      controller.abort('enough')
    }
    await clock.advance(100)
    expect(
      countsOf(bulkhead),
      'a call that is cancelled while it waits never had a slot, so it must neither take nor release one',
    ).toBe('0 in flight, 0 waiting')
    send('last')
    await settle()
    expect(
      service.requests.at(-1),
      'a call that is cancelled while it waits never had a slot, so it must neither take nor release one',
    ).toBe('last')
  })

  /** Expects that the slot is free once a cancelled call has had time to run its work. */
  async function expectFreeSlot({ clock, bulkhead, send, service }: ReturnType<typeof setUp>): Promise<void> {
    const rule = 'a cancelled call that has taken a slot must release it, whether or not its work runs'
    await clock.advance(10)
    expect(countsOf(bulkhead), rule).toBe('0 in flight, 0 waiting')
    send('next')
    await settle()
    expect(service.requests, `${rule} (the calls that have started)`).toContain('next')
  }

  test('leaks no slot if it was cancelled before it arrived', async () => {
    const setup = setUp()
    traceStep('the signal of a is aborted')
    setup.send('a', { signal: AbortSignal.abort('enough') })
    await settle()
    await expectFreeSlot(setup)
  })

  test('leaks no slot if it is cancelled just as it gets one', async () => {
    const setup = setUp()
    const controller = new AbortController()
    const work = Promise.withResolvers<void>()
    traceStep('a arrives')
    observe(setup.bulkhead.run(() => work.promise))
    setup.send('b', { signal: controller.signal })
    await settle()
    traceStep('the work of a resolves, and the signal of b is aborted before b wakes up')
    void work.promise.then(() => controller.abort('enough'))
    work.resolve()
    await settle()
    await expectFreeSlot(setup)
  })
})
