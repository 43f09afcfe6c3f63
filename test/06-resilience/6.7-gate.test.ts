import { describe, expect, test } from 'vitest'
import { sleep } from '#message-passing/clock'
import { Gate, gated } from '#resilience/gate'
import { observe, outcome, settle, settled } from '../harness/observe.ts'
import { TracedClock, traced, traceStep } from '../harness/traced.ts'
import { noDeadline, SlowService } from './fixtures/call-fixture.ts'

describe('an open gate', () => {
  test('settles with the outcome of the work', async () => {
    const gate = traced('gate', Gate)
    expect(await gate.pass(async () => 'paid'), 'pass must resolve with the result of its work').toBe('paid')
    expect(
      await settled(gate.pass(() => Promise.reject(new Error('no money')))),
      'pass must reject with the error of its work',
    ).toThrow('no money')
  })

  test('counts work until it resolves, rejects or throws', async () => {
    const gate = traced('gate', Gate)
    const clock = new TracedClock()
    const service = new SlowService(clock, 10)
    observe(gate.pass(() => service.call('a', noDeadline)))
    observe(gate.pass(() => Promise.reject(new Error('no money'))))
    const thrown = gate.pass(() => {
      throw new Error('a bug before the first await')
    })
    expect(
      gate.underWay,
      'work must count as in flight until its promise settles. A `finally` waits for it only if it is awaited inside the `try`',
    ).toBeGreaterThanOrEqual(1)
    expect(await settled(thrown), 'work that throws before its first await must reject too').toThrow('a bug')
    await settle()
    expect(
      gate.underWay,
      'work must stop counting as in flight when it ends, whether it resolves, rejects or throws',
    ).toBe(1)
    await clock.advance(10)
    expect(
      gate.underWay,
      'work must stop counting as in flight when it ends, whether it resolves, rejects or throws',
    ).toBe(0)
  })
})

describe('a closed gate', () => {
  test('rejects new work with a definite error', async () => {
    const gate = traced('gate', Gate)
    observe(gate.close())
    let hasBegun = false
    const late = gate.pass(async () => {
      hasBegun = true
    })
    const rule =
      'once close is called, pass must reject new work with a definite UNAVAILABLE, so that the client can retry on another server'
    expect(await settled(late), rule).toThrow(expect.objectContaining({ code: 'UNAVAILABLE', mayHaveHappened: false }))
    expect(hasBegun, 'rejected work must not start').toBe(false)
  })

  test('waits only for the work that was already admitted', async () => {
    const clock = new TracedClock()
    const gate = traced('gate', Gate)
    await gate.pass(async () => {})
    await settle()
    traceStep('that work finishes; the next two take 10 ms and 30 ms')
    const [short, long] = [new SlowService(clock, 10), new SlowService(clock, 30)]
    const inside = [
      observe(gate.pass(() => short.call('a', noDeadline))),
      observe(gate.pass(() => long.call('b', noDeadline))),
    ]
    const closed = observe(gate.close())
    observe(gate.pass(() => long.call('c', noDeadline)))
    await clock.advance(29)
    expect(outcome(closed), 'close must not resolve until all admitted work has finished').toBe('waits')
    await clock.advance(1)
    expect(inside.map(outcome), 'admitted work must get its response').toEqual([
      'resolves with a is done',
      'resolves with b is done',
    ])
    expect(
      outcome(closed),
      'close must resolve once the last admitted work has finished, and rejected work must not be counted',
    ).toBe('resolves')
  })

  test('resolves close when the last work fails', async () => {
    const clock = new TracedClock()
    const gate = traced('gate', Gate)
    const failAfter10Ms = async () => {
      await sleep(clock, 10)
      throw new Error('no money')
    }
    observe(gate.pass(failAfter10Ms))
    const closed = observe(gate.close())
    await clock.advance(10)
    expect(outcome(closed), 'close must resolve once no work is in flight, even if the last work rejects').toBe(
      'resolves',
    )
  })

  test('resolves close immediately if no work is in flight', async () => {
    const closed = observe(new Gate().close())
    await settle()
    expect(outcome(closed), 'close must resolve immediately if no work is in flight').toBe('resolves')
  })

  test('resolves every pending call to close', async () => {
    const clock = new TracedClock()
    const gate = traced('gate', Gate)
    observe(gate.pass(() => new SlowService(clock, 10).call('a', noDeadline)))
    const closed = [observe(gate.close()), observe(gate.close())]
    await clock.advance(10)
    expect(closed.map(outcome), 'every call of close must resolve when the work has finished').toEqual([
      'resolves',
      'resolves',
    ])
  })
})

test('the gated layer passes on the request and the context', async () => {
  const clock = new TracedClock()
  const service = new SlowService(clock, 10)
  const gate = traced('gate', Gate)
  const call = gated<string, string>(gate)(service.call)
  const controller = new AbortController()
  const answers = [observe(call('a', noDeadline)), observe(call('b', { dueMs: 100, signal: controller.signal }))]
  controller.abort('b was cancelled')
  await clock.advance(10)
  expect(answers.map(outcome), 'a takes 10 ms, and the signal of b was aborted').toEqual([
    'resolves with a is done',
    'rejects: b was cancelled',
  ])
  observe(gate.close())
  expect(await settled(call('c', noDeadline)), 'the gate is closed, so the error must be definite').toThrow(
    expect.objectContaining({
      mayHaveHappened: false,
    }),
  )
  expect(service.requests, 'c arrived after the gate was closed').toEqual(['a', 'b'])
})
