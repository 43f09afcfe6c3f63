import { describe, expect, test } from 'vitest'
import { Bulkhead } from '#resilience/bulkhead'
import type { Importance } from '#resilience/load-shed'
import { showOnFailure } from '../harness/input.ts'
import { observe, outcome, settle, settled } from '../harness/observe.ts'
import { traced } from '../harness/traced.ts'

/**
 * Submits calls such as `'critical a'` to a bulkhead whose only slot is taken and whose queue holds three calls.
 * Returns the calls that were served, in the order in which they ran, and the calls that were rejected.
 */
async function waiting(calls: readonly string[]): Promise<{ readonly served: string; readonly refused: string }> {
  showOnFailure(
    () => `Input: the only slot is taken, the queue holds three calls, and these arrive: ${calls.join(', ')}`,
  )
  const bulkhead = new Bulkhead({ callsMax: 1 }, { waitingMax: 3 })
  let free = () => {}
  const taken = observe(
    bulkhead.run(
      () =>
        new Promise<void>((resolve) => {
          free = resolve
        }),
    ),
  )
  const served: string[] = []
  const requests = calls.map((call) => {
    const [importance, name = ''] = call.split(' ') as [Importance, string?] // every caller below uses this form
    return { name, promise: observe(bulkhead.run(async () => void served.push(name), { importance })) }
  })
  await settle()
  const refused = requests.filter(({ promise }) => promise.state === 'failed')
  for (const { name, promise } of refused) {
    expect(promise.error, `${name} was shed before it ran, so its error must be definite`).toMatchObject({
      code: 'RESOURCE_EXHAUSTED',
      mayHaveHappened: false,
    })
  }
  free()
  await settle()
  expect(outcome(taken), 'the call that held the slot has finished').toBe('resolves')
  return { served: served.join(' '), refused: refused.map(({ name }) => name).join(' ') }
}

describe('when the queue is full', () => {
  test('the oldest call is shed', async () => {
    const { served, refused } = await waiting(['usual a', 'usual b', 'usual c', 'usual d', 'usual e'])
    expect(
      refused,
      'a full queue must shed the oldest call of the lowest priority, even if the new call has that priority too (the calls that were shed)',
    ).toBe('a b')
    expect(served, 'the other calls must keep their order').toBe('c d e')
  })

  test('the least important call is shed, even if it is newer', async () => {
    const { served, refused } = await waiting(['critical a', 'usual b', 'background c', 'critical d', 'usual e'])
    expect(
      refused,
      'a full queue must shed the oldest call of the lowest priority, even if the new call has that priority too (the calls that were shed)',
    ).toBe('b c')
    expect(served, 'the most important waiting call must run first, and the oldest among equals').toBe('a d e')
  })

  test('a new call is rejected if all waiting calls are more important', async () => {
    const { served, refused } = await waiting(['usual a', 'usual b', 'critical c', 'background d'])
    expect(refused, 'a call must never be shed for a less important one: the new call is rejected instead').toBe('d')
    expect(served, 'the most important waiting call must run first, and the oldest among equals').toBe('c a b')
  })
})

test('the most important call runs first, and the oldest among equals', async () => {
  const { served } = await waiting(['background a', 'critical b', 'critical c'])
  expect(served, 'the most important waiting call must run first, and the oldest among equals').toBe('b c a')
})

test('with waitingMax 0, a call that finds no free slot is rejected immediately', async () => {
  const bulkhead = traced('bulkhead', Bulkhead, { callsMax: 1 }, { waitingMax: 0 })
  observe(bulkhead.run(() => new Promise(() => {})))
  expect(
    await settled(bulkhead.run(async () => 'late')),
    'with waitingMax 0, a call that finds no free slot must be rejected',
  ).toThrow(expect.objectContaining({ code: 'RESOURCE_EXHAUSTED' }))
})
