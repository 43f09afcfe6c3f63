import { afterEach, describe, expect, test } from 'vitest'
import { sleep } from '#message-passing/clock'
import { TaskGroupFailed } from '#message-passing/task-failures'
import { TaskGroup } from '#message-passing/task-group'
import { expectImmediate, observe, settle } from '../harness/observe.ts'
import { TracedClock, traced } from '../harness/traced.ts'
import { describeJoin } from './fixtures/describe-join.ts'

// Report an unhandled rejection in the check that caused it, not in the next one.
afterEach(settle)

describe('spawning', () => {
  test('a task runs synchronously up to its first await', () => {
    const group = traced('group', TaskGroup, new TracedClock())
    const steps: string[] = []
    group.spawn('worker', async () => {
      steps.push('before the await')
      await settle()
      steps.push('after the await')
    })
    expect(steps, 'spawn must start the task before returning, without waiting for it').toEqual(['before the await'])
  })

  test('tasks run concurrently', async () => {
    const clock = new TracedClock()
    const group = traced('group', TaskGroup, clock)
    const ended: string[] = []
    for (const name of ['a', 'b', 'c']) {
      group.spawn(name, async (signal) => {
        await sleep(clock, 10, signal)
        ended.push(name)
      })
    }
    await clock.advance(10)
    expect(ended, 'three concurrent 10 ms tasks take 10 ms: does one wait for another?').toEqual(['a', 'b', 'c'])
  })

  test('each task has its own signal', () => {
    const group = traced('group', TaskGroup, new TracedClock())
    const signals = new Set([group.signal])
    for (const name of ['a', 'b']) {
      group.spawn(name, async (signal) => {
        signals.add(signal)
      })
    }
    const rule = 'a group with two tasks needs three signals: a shared signal is slow with 10,000 listeners'
    expect(signals.size, rule).toBe(3)
  })

  test('the size is the number of tasks that have not ended', async () => {
    const clock = new TracedClock()
    const group = traced('group', TaskGroup, clock)
    group.spawn('short', (signal) => sleep(clock, 10, signal))
    group.spawn('long', (signal) => sleep(clock, 20, signal))
    const sizes = [group.size]
    await clock.advance(10)
    sizes.push(group.size)
    await clock.advance(10)
    sizes.push(group.size)
    expect(
      sizes,
      'a task must count as running from spawn until its promise settles (the sizes at 0, 10 and 20 ms)',
    ).toEqual([2, 1, 0])
  })

  test('two tasks may have the same name', async () => {
    const clock = new TracedClock()
    const group = traced('group', TaskGroup, clock)
    group.spawn('worker', (signal) => sleep(clock, 10, signal))
    group.spawn('worker', (signal) => sleep(clock, 20, signal))
    const joined = observe(group.join())
    await clock.advance(10)
    expect(group.size, 'one task is still running: are tasks stored by name?').toBe(1)
    expect(joined.state, 'one of the two has not ended: join must wait for it').toBe('waiting')
  })
})

describe('joining', () => {
  test('join waits until the last task has ended', async () => {
    const clock = new TracedClock()
    const group = traced('group', TaskGroup, clock)
    group.spawn('short', (signal) => sleep(clock, 10, signal))
    group.spawn('long', (signal) => sleep(clock, 20, signal))
    const joined = observe(group.join())
    await clock.advance(19)
    expect(joined.state, 'one task is still running, so join must wait').toBe('waiting')
    await clock.advance(1)
    expect(
      joined.state,
      'join must resolve once all tasks have ended, so each task that ends must notify the waiters',
    ).toBe('done')
  })

  test('join waits indefinitely unless the group is cancelled', async () => {
    const clock = new TracedClock()
    const group = traced('group', TaskGroup, clock, { graceMs: 10 })
    group.spawn('slow', (signal) => sleep(clock, 3_600_000, signal))
    const joined = observe(group.join())
    await clock.advance(3_599_999)
    expect(joined.state, 'the grace period must not start until the group is cancelled').toBe('waiting')
    await clock.advance(1)
    expect(joined.state, 'the task has ended: join must complete').toBe('done')
  })

  test('join resolves immediately for a group without tasks', async () => {
    await expectImmediate(new TaskGroup(new TracedClock()).join(), 'there is nothing to wait for')
  })

  test('join resolves immediately if the tasks have already ended', async () => {
    const group = traced('group', TaskGroup, new TracedClock())
    group.spawn('quick', async () => {})
    await settle()
    await expectImmediate(group.join(), 'all tasks ended before join was called')
  })

  test('a task may spawn others, and join waits for those too', async () => {
    const clock = new TracedClock()
    const group = traced('group', TaskGroup, clock)
    let spawnError: unknown
    group.spawn('parent', async (signal) => {
      await sleep(clock, 10, signal)
      try {
        group.spawn('child', (childSignal) => sleep(clock, 10, childSignal))
      } catch (error) {
        spawnError = error
      }
    })
    const joined = observe(group.join())
    await clock.advance(10)
    const rule = 'the group is not over while join is waiting, so spawn must succeed'
    expect(spawnError === undefined ? 'started' : `threw: ${spawnError}`, rule).toBe('started')
    expect(joined.state, 'the child is still running: does join wait only for the initial tasks?').toBe('waiting')
    await clock.advance(10)
    expect(joined.state, 'parent and child have ended: join must complete').toBe('done')
  })
})

describe('failing', () => {
  test('join rejects with TaskGroupFailed, which names the task and holds its error', async () => {
    const group = traced('group', TaskGroup, new TracedClock())
    const error = new Error('connection refused')
    group.spawn('fetch prices', async () => {
      throw error
    })
    const failure = await rejected(group.join(), 'the only task has failed')
    expect(failure.errors, 'the report must hold the original error object').toEqual([error])
    expect(group.signal.reason, 'a failure must cancel the group, with the error itself as the reason').toBe(error)
    expect(failure.message, 'the message must name the task and its error').toContain(
      'fetch prices: connection refused',
    )
  })

  test('the first task that fails cancels the others', async () => {
    const clock = new TracedClock()
    const group = traced('group', TaskGroup, clock)
    const error = new Error('disk full')
    group.spawn('writer', async (signal) => {
      await sleep(clock, 10, signal)
      throw error
    })
    group.spawn('reader', (signal) => sleep(clock, 1_000, signal))
    const joined = observe(group.join())
    await clock.advance(10)
    expect(
      joined.state,
      'a failure must abort the signal of every other task, and join must reject once they have ended',
    ).toBe('failed')
    expect(
      describeJoin(joined),
      'a task that throws its signal’s reason was cancelled, and must not be recorded as a failure',
    ).toBe('TaskGroupFailed: disk full')
  })

  test('join waits for the tasks that a failure has cancelled', async () => {
    const clock = new TracedClock()
    const group = traced('group', TaskGroup, clock)
    group.spawn('fails', async () => {
      throw new Error('no')
    })
    let cleanedUp = false
    group.spawn('cleans up', async (signal) => {
      await sleep(clock, 1_000, signal).catch(() => sleep(clock, 10))
      cleanedUp = true
    })
    const joined = observe(group.join())
    await settle()
    expect(joined.state, 'join must wait for cancelled tasks to end, even after a failure').toBe('waiting')
    await clock.advance(10)
    expect(cleanedUp, 'the task has had 10 ms to clean up: has its signal been aborted?').toBe(true)
    expect(joined.state, 'a task has failed, so join must reject').toBe('failed')
  })

  test('every failure is reported, in the order in which they happened', async () => {
    const clock = new TracedClock()
    const group = traced('group', TaskGroup, clock)
    const [first, second, third] = [new Error('first'), new Error('second'), new Error('third')]
    const failWhenCancelled = (error: Error, afterMs: number) => async (signal: AbortSignal) => {
      await sleep(clock, 1_000, signal).catch(() => sleep(clock, afterMs))
      throw error
    }
    group.spawn('slow to clean up', failWhenCancelled(third, 20))
    group.spawn('quick to clean up', failWhenCancelled(second, 10))
    group.spawn('fails', async () => {
      throw first
    })
    const joined = observe(group.join())
    await clock.advance(20)
    expect(
      describeJoin(joined),
      'every failure must be recorded in order, even if the group is already cancelled',
    ).toBe('TaskGroupFailed: first; second; third')
  })

  test('a task that throws before its first await fails like any other', async () => {
    const group = traced('group', TaskGroup, new TracedClock())
    const error = new Error('bad argument')
    const throwAtOnce = () => {
      throw error
    }
    expect(
      () => group.spawn('hasty', throwAtOnce),
      'the group must record the failure; spawn must not throw it',
    ).not.toThrow()
    const failure = await rejected(group.join(), 'the only task has failed')
    expect(failure.errors, 'the error itself, as if the task had rejected with it').toEqual([error])
  })

  test('a task can fail with any value, including undefined', async () => {
    const group = traced('group', TaskGroup, new TracedClock())
    group.spawn('rejects with nothing', () => Promise.reject())
    const failure = await rejected(group.join(), 'the only task has failed')
    expect(failure.errors, 'is a failure mistaken for a success because its error is falsy?').toEqual([undefined])
  })

  test('a task that throws its own AbortError has failed', async () => {
    const clock = new TracedClock()
    const group = traced('group', TaskGroup, clock)
    const error = new DOMException('the request took too long', 'AbortError')
    group.spawn('request', async () => {
      throw error
    })
    const failure = await rejected(group.join(), 'the group was not cancelled, so the AbortError is a failure')
    expect(failure.errors, 'only the signal’s own reason counts as a cancellation').toEqual([error])
  })
})

/** Returns the `TaskGroupFailed` with which `promise` must reject before any time passes. */
async function rejected(promise: Promise<void>, rule: string): Promise<TaskGroupFailed> {
  const observed = observe(promise)
  await expectImmediate(Promise.allSettled([promise]), rule)
  if (observed.error instanceof TaskGroupFailed) return observed.error
  expect.fail(
    `the join must reject with TaskGroupFailed: ${rule}. ${observed.state === 'done' ? 'It completed' : `It rejected with ${observed.error}`}`,
  )
}
