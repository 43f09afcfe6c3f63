import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { sleep } from '#message-passing/clock'
import { Random } from '#message-passing/random'
import { ATTEMPTS_MAX, RETRY_DELAY_MS, runSaga, type SagaStep, withRetries } from '#transactions/saga'
import { SagaLog, type SagaState } from '#transactions/saga-log'
import { crashAfter, intercept, StoreTimeout, unreliable } from '#transactions/simulated/faults'
import { Participant } from '#transactions/simulated/participant'
import type { Store } from '#transactions/store'
import { expectFor } from '../harness/input.ts'
import { resolved } from '../harness/observe.ts'
import { checkProperty } from '../harness/property.ts'
import { combinations, expectFailuresToReject, failureOf, outcomeOf, World } from './fixtures/builders.ts'

const RETRIES = 'each attempt must be awaited, and retried after any error, up to `ATTEMPTS_MAX` attempts'

const timeout = () => Promise.reject(new StoreTimeout('no response'))

/** A saga with the steps a, b and c. `calls` lists `a` for a run and `-a` for a compensation. */
async function order() {
  const world = await World.create()
  const participants = [new Participant('a'), new Participant('b'), new Participant('c')] as const
  const calls: string[] = []
  const keys: string[] = []
  /** These calls take effect, and then throw. */
  const failing = new Set<string>()
  const call = async <T>(label: string, key: string, result: Promise<T>): Promise<T> => {
    calls.push(label)
    keys.push(key)
    return failing.has(label) ? timeout() : result
  }
  const steps = participants.map(
    (each): SagaStep => ({
      name: each.name,
      run: (key) => call(each.name, key, each.run(key)),
      compensate: (key) => call(`-${each.name}`, key, each.compensate(key)),
    }),
  )
  const start = (store: Store = world.store, id = 'order') => runSaga({ store, clock: world.clock }, id, steps)
  const effects = () => participants.map((each) => each.effects)
  const callsOf = (story: string) => `the calls of ${story} (-a is the compensation of a)`
  return { world, participants, calls, keys, failing, steps, start, effects, callsOf }
}

describe('a call', () => {
  test('is retried after a delay until it resolves', async () => {
    const world = await World.create()
    const startMs = world.clock.now()
    let calls = 0
    const call = async () => (++calls < ATTEMPTS_MAX ? timeout() : 'result')
    const story = `a call that throws ${ATTEMPTS_MAX - 1} times, and then returns "result"`
    expectFor(await resolved(world.finish(withRetries(world.clock, call)), RETRIES), story, RETRIES).toBe('result')
    expectFor(world.clock.now() - startMs, `the ms taken by ${story}`).toBe((ATTEMPTS_MAX - 1) * RETRY_DELAY_MS)
  })

  test('that keeps throwing rejects with its last error, without a further delay', async () => {
    const world = await World.create()
    const startMs = world.clock.now()
    let calls = 0
    const call = () => {
      throw new StoreTimeout(`call ${++calls}`)
    }
    const error = await failureOf(
      world.finish(withRetries(world.clock, call)),
      StoreTimeout,
      '`withRetries` of a call that always throws',
    )
    expectFor(error.message, 'the error of `withRetries`, if attempt n throws "call n" synchronously').toBe(
      `call ${ATTEMPTS_MAX}`,
    )
    expectFor(
      world.clock.now() - startMs,
      `the ms taken by ${ATTEMPTS_MAX} failed attempts, ${RETRY_DELAY_MS} ms apart`,
      'there must be no delay after the last attempt',
    ).toBe((ATTEMPTS_MAX - 1) * RETRY_DELAY_MS)
  })
})

describe('a saga', () => {
  test('runs its steps in order, and calls nothing once it has ended', async () => {
    const { world, start, calls } = await order()
    const story = 'a saga with the steps a, b and c that is run twice'
    expectFor([await world.finish(start()), await world.finish(start())], `the outcomes of ${story}`).toEqual([
      'completed',
      'completed',
    ])
    expectFor(calls, `the calls of ${story}`).toEqual(['a', 'b', 'c'])
  })

  test('uses a different idempotency key for each step of each saga', async () => {
    const world = await World.create()
    const keys: string[] = []
    const run = async (key: string) => {
      keys.push(key)
      return 'done' as const
    }
    const steps = Array.from({ length: 12 }, (_, index) => ({ name: String(index), run, compensate: async () => {} }))
    for (const id of ['1', '11']) await world.finish(runSaga({ store: world.store, clock: world.clock }, id, steps))
    const repeated = keys.filter((key, index) => keys.indexOf(key) < index)
    expectFor(repeated, 'the keys that were used twice by sagas "1" and "11", with 12 steps each').toEqual([])
    expectFor(keys, 'the idempotency keys of two sagas with 12 steps each').toHaveLength(24)
  })

  test('uses different idempotency keys even if IDs and step names contain separators', async () => {
    for (const separator of ['/', ':', '-', '_', '.', '#', '|', ' ']) {
      const step = new Participant('shared')
      const sagas = [
        [`x${separator}y`, 'z'],
        ['x', `y${separator}z`],
      ] as const
      const world = await World.create()
      for (const [id, name] of sagas) {
        const steps = [{ name, run: (key: string) => step.run(key), compensate: async () => {} }]
        await world.finish(runSaga({ store: world.store, clock: world.clock }, id, steps))
      }
      expectFor(
        step.effects,
        `the number of different keys for the [ID, step name] pairs ${JSON.stringify(sagas)}`,
      ).toBe(2)
    }
  })

  test.each([
    [0, 'a'],
    [1, 'a b -a'],
    [2, 'a b c -b -a'],
  ] as const)('compensates in reverse order if step %i is rejected', async (index, expected) => {
    const { world, start, calls, participants, effects, callsOf } = await order()
    participants[index].isRejecting = true
    const story = `a saga with the steps a, b and c that is run twice, if ${participants[index].name} is rejected`
    expectFor([await world.finish(start()), await world.finish(start())], `the outcomes of ${story}`).toEqual([
      'compensated',
      'compensated',
    ])
    const optional = `-${participants[index].name}` // a rejected step has nothing to undo
    expectFor(calls.filter((each) => each !== optional).join(' '), callsOf(story)).toBe(expected)
    expectFor(effects(), `the effects left by ${story}`, 'a compensation needs the key of its step').toEqual([0, 0, 0])
  })

  test('also compensates a step whose outcome is unknown', async () => {
    const { world, start, calls, failing, effects, callsOf } = await order()
    failing.add('b')
    const story = 'a saga with the steps a, b and c, if b takes effect but always throws'
    const rule = 'a step that keeps throwing may have taken effect, so the saga must compensate it'
    expectFor(await resolved(world.finish(start()), rule), `the outcome of ${story}`, rule).toBe('compensated')
    expectFor(calls.join(' '), callsOf(story)).toBe(`a ${'b '.repeat(ATTEMPTS_MAX)}-b -a`)
    expectFor(effects(), `the effects left by ${story}`).toEqual([0, 0, 0])
  })

  test('stops at a compensation that keeps throwing, and resumes there', async () => {
    const { world, start, calls, failing, callsOf } = await order()
    failing.add('c').add('-b')
    const story = 'a saga with the steps a, b and c, if c and the compensation of b always throw'
    await failureOf(world.finish(start()), StoreTimeout, `${story},`)
    const compensations = calls.splice(0).slice(2 + ATTEMPTS_MAX)
    expectFor(compensations.join(' '), `after the attempts at c, ${callsOf(story)}`).toBe(
      `-c${' -b'.repeat(ATTEMPTS_MAX)}`,
    )
    failing.clear()
    const resumed = 'a saga that stopped at the compensation of b, and is run again'
    expectFor(await world.finish(start()), `the outcome of ${resumed}`).toBe('compensated')
    expectFor(calls, callsOf(resumed)).toEqual(['-b', '-a'])
  })

  test('rejects without compensating if the log cannot be written', async () => {
    const { world, start, calls } = await order()
    const failing = intercept(world.store, (_, send) => (calls.length === 2 ? timeout() : send()))
    const story = 'a saga with the steps a, b and c, if the store fails once b has run'
    await failureOf(world.finish(start(failing)), StoreTimeout, `${story},`)
    expectFor(calls, `the calls of ${story}`).toEqual(['a', 'b'])
    expectFor(await world.finish(start()), 'the outcome of a saga that stopped after b, and is run again').toBe(
      'completed',
    )
  })

  test.each([false, true])(
    'repeats at most one call after a crash at any point (rejected: %s)',
    async (isRejecting) => {
      for (let writes = 0, hasCrashed = true; hasCrashed; writes++) {
        const { world, start, calls, participants, effects } = await order()
        participants[2].isRejecting = isRejecting
        hasCrashed = await world.finish(crashAfter(world.store, writes, start))
        const story = `a saga a, b, c that is resumed after a crash after ${writes} writes`
        expectFor(await world.finish(start()), `the outcome of ${story}`).toBe(
          isRejecting ? 'compensated' : 'completed',
        )
        expectFor(effects(), `the effects of ${story}`).toEqual(isRejecting ? [0, 0, 0] : [1, 1, 1])
        expectFor(
          calls.length - new Set(calls).size,
          `the repeats among the calls ${calls.join(' ')} of ${story}`,
        ).toBeLessThanOrEqual(1)
      }
    },
  )

  test('follows the log if another orchestrator has advanced it', async () => {
    const { world, start, steps, effects } = await order()
    const stalled = steps.map((step) => ({ ...step, run: () => sleep(world.clock, 50).then(timeout) }))
    const slow = runSaga({ store: world.store, clock: world.clock }, 'order', stalled)
    const outcomes = await world.finish(Promise.all([slow, sleep(world.clock, 10).then(() => start())]))
    expectFor(
      outcomes,
      'the outcomes if one orchestrator’s step a keeps timing out, while a second one completes the saga',
    ).toEqual(['completed', 'completed'])
    expectFor(effects(), 'the effects of a, b and c', 'the slow orchestrator must not undo a completed saga').toEqual([
      1, 1, 1,
    ])
  })

  test('reports the outcome in the log, even if its own last step succeeded', async () => {
    const { world, start, steps, failing, effects } = await order()
    const delayed = (result: 'done' | 'rejected') => sleep(world.clock, 5_000).then(() => result)
    const stalled = steps.map((step) =>
      step.name === 'c' ? { ...step, run: (key: string) => step.run(key).then(delayed) } : step,
    )
    const slow = runSaga({ store: world.store, clock: world.clock }, 'order', stalled)
    const other = sleep(world.clock, 10).then(() => {
      failing.add('c')
      return start()
    })
    const outcomes = await world.finish(Promise.all([slow, other]))
    expectFor(
      outcomes,
      'the outcomes if c responds to one orchestrator after 5 s, while a second one compensates the saga',
    ).toEqual(['compensated', 'compensated'])
    expectFor(effects(), 'the effects of a, b and c after the saga was compensated').toEqual([0, 0, 0])
  })
})

test('concurrent orchestrators agree, and leave all effects or none, under faults', () => {
  const crashes = fc.array(fc.nat(9), { minLength: 1, maxLength: 3 })
  return checkProperty(fc.tuple(fc.nat(1_000_000), fc.nat(5), crashes), 60, async ([seed, rejected, limits], log) => {
    const { world, participants, start, effects } = await order()
    const random = new Random(seed)
    const network = async <T>(send: () => Promise<T>): Promise<T> => {
      const delivery = sleep(world.clock, random.integer(0, 700)).then(send)
      return random.chance(0.5) ? timeout() : delivery
    }
    const steps = participants.map((each, index): SagaStep => {
      each.isRejecting = index === rejected
      const { name } = each
      return {
        name,
        run: (key) => network(() => each.run(key)),
        compensate: (key) => network(() => each.compensate(key)),
      }
    })
    const outcomes = new Set<string>()
    const orchestrate = async (store: Store) => {
      try {
        outcomes.add(await runSaga({ store, clock: world.clock }, 'order', steps))
      } catch (error) {
        if (!(error instanceof StoreTimeout)) throw error
      }
    }
    log.record(`the steps are a, b and c, and ${participants[rejected]?.name ?? 'none'} is rejected`)
    log.record('each call to a step takes up to 700 ms, and half of them time out')
    log.record(`orchestrators crash after ${limits.join(', ')} writes`)
    const store = unreliable(world.store, world.clock, random, 0.1)
    await world.finish(Promise.all(limits.map((writes) => crashAfter(store, writes, orchestrate))))
    const outcome = await world.finish(start())
    expect([...outcomes.add(outcome)], 'every orchestrator must report the same outcome').toEqual([outcome])
    expectFor(effects(), `the effects of a, b and c, given that the saga is ${outcome}`).toEqual(
      outcome === 'completed' ? [1, 1, 1] : [0, 0, 0],
    )
  })
})

test('a retried call returns its first result, whatever it is and whatever was thrown', async () => {
  for (const [failures, result, error] of combinations(
    [0, 1, 2],
    [undefined, 0, 'rejected'],
    [new TypeError('failed'), undefined],
  )) {
    const world = await World.create()
    const startMs = world.clock.now()
    const callsMs: number[] = []
    const call = async () => {
      const count = callsMs.push(world.clock.now() - startMs)
      await sleep(world.clock, 30)
      return count <= failures ? Promise.reject(error) : result
    }
    const story = `a call that takes 30 ms, throws ${error} ${failures} times, and then returns ${result}`
    expectFor(await resolved(world.finish(withRetries(world.clock, call)), RETRIES), story, RETRIES).toBe(result)
    const expected = Array.from({ length: failures + 1 }, (_, index) => index * (30 + RETRY_DELAY_MS))
    expectFor(callsMs, `the start times of ${story}`, 'a retry starts `RETRY_DELAY_MS` after the failure').toEqual(
      expected,
    )
    expectFor(world.clock.now() - startMs, `the end of ${story}`, 'a result is returned without a delay').toBe(
      30 + failures * (30 + RETRY_DELAY_MS),
    )
  }
})

test.each([false, true])('a saga rejects if any request to its log fails (rejected: %s)', (isRejecting) =>
  expectFailuresToReject(async ({ clock }, store) => {
    const steps = [new Participant('a'), Object.assign(new Participant('b'), { isRejecting })]
    return () => runSaga({ store, clock }, 'order', steps)
  }),
)

test('a saga continues from any state that another orchestrator logs during a call', async () => {
  const cases: [string, SagaState, string, string][] = [
    ['a', { phase: 'running', step: 2 }, 'a c', 'completed'],
    ['a', { phase: 'compensating', step: 2 }, 'a -c -b -a', 'compensated'],
    ['b', { phase: 'compensating', step: 1 }, 'a b -b -a', 'compensated'],
    ['b', { phase: 'compensated' }, 'a b', 'compensated'],
    ['-c', { phase: 'compensating', step: 0 }, '-c -a', 'compensated'],
    ['-c', { phase: 'compensated' }, '-c', 'compensated'],
  ]
  for (const [during, state, expected, outcome] of cases) {
    const { world, start, calls } = await order()
    const logState = async (next: SagaState) =>
      (await SagaLog.open(world.store, 'order', ['a', 'b', 'c'])).advance(next)
    if (during === '-c') await logState({ phase: 'compensating', step: 2 })
    const outrun = world.before(
      () => calls.includes(during),
      () => logState(state),
    )
    const story = `another orchestrator logs ${JSON.stringify(state)} during ${during}`
    expectFor(
      [await world.finish(start(outrun)), calls.join(' ')],
      `the outcome and the calls of the saga a, b, c, if ${story}`,
    ).toEqual([outcome, expected])
  }
})

test('a saga makes the same calls as a model, with one key per step, and logs each state first', () => {
  const failures = fc.constantFrom(0, 0, 1, ATTEMPTS_MAX - 1, ATTEMPTS_MAX)
  const plan = fc.record({
    run: failures,
    compensate: failures,
    result: fc.constantFrom(...(['done', 'done', 'done', 'rejected'] as const)),
  })
  return checkProperty(fc.array(plan, { minLength: 1, maxLength: 4 }), 120, async (plans, log) => {
    for (const [step, { run, compensate, result }] of plans.entries())
      log.record(`step ${step} throws ${run} times and is then ${result}; its compensation throws ${compensate} times`)
    const world = await World.create()
    const names = plans.map((_, index) => `step ${index}`)
    const logged = async () => (await SagaLog.open(world.store, 'order', names)).state
    const calls: { state: SagaState; logged: SagaState }[] = []
    const keys = new Set<string>()
    const steps = plans.map(({ result, ...left }, step): SagaStep => {
      const call = async (method: 'run' | 'compensate', key: string) => {
        keys.add(`step ${step}: ${key}`)
        if (method === 'compensate' && result === 'rejected' && (plans[step]?.run ?? 0) < ATTEMPTS_MAX) return
        calls.push({ state: { phase: method === 'run' ? 'running' : 'compensating', step }, logged: await logged() })
        if (left[method]-- > 0) await timeout()
      }
      return {
        name: `step ${step}`,
        run: (key) => call('run', key).then(() => result),
        compensate: (key) => call('compensate', key),
      }
    })
    const expected: SagaState[] = []
    const failed = plans.findIndex(({ run, result }) => run === ATTEMPTS_MAX || result === 'rejected')
    const started = [...plans.entries()].slice(0, failed < 0 ? undefined : failed + 1)
    for (const [step, { run }] of started)
      expected.push(...Array(Math.min(run + 1, ATTEMPTS_MAX)).fill({ phase: 'running', step }))
    const undone =
      failed < 0 ? [] : started.filter(([, { run, result }]) => run === ATTEMPTS_MAX || result === 'done').reverse()
    for (const [step, { compensate }] of undone)
      expected.push(...Array(compensate + 1).fill({ phase: 'compensating', step }))
    const start = () =>
      outcomeOf(world.finish(runSaga({ store: world.store, clock: world.clock }, 'order', steps)), StoreTimeout)
    for (const [step] of undone.filter(([, { compensate }]) => compensate === ATTEMPTS_MAX))
      expectFor(
        await start(),
        `the compensation of step ${step} keeps throwing`,
        'a saga must reject if it cannot compensate',
      ).toBeInstanceOf(StoreTimeout)
    const phase = failed < 0 ? 'completed' : 'compensated'
    expect(
      [await start(), await logged()],
      'the outcome must follow from the steps, and be the final state of the log',
    ).toEqual([phase, { phase }])
    expect(
      calls.map((each) => each.state),
      'steps must run in order and be compensated in reverse, each with its retries',
    ).toEqual(expected)
    expect(
      calls.map((each) => each.logged),
      'each state must be logged before its call is made',
    ).toEqual(expected)
    expect([...keys], 'each step must always get the same idempotency key').toHaveLength(started.length)
  })
})
