import { afterEach, describe, expect, test } from 'vitest'
import { sleep } from '#message-passing/clock'
import { TaskGroup } from '#message-passing/task-group'
import { countListeners } from '../harness/listeners.ts'
import { observe, outcome, settle } from '../harness/observe.ts'
import { TracedClock, traced } from '../harness/traced.ts'
import { describeJoin } from './fixtures/describe-join.ts'

// Report an unhandled rejection in the check that caused it, not in the next one.
afterEach(settle)

describe('leaving an `await using` block', () => {
  test('a return cancels the running tasks and waits for them', async () => {
    const clock = new TracedClock()
    let reason: unknown
    let cleanedUp = false
    const leave = async () => {
      await using group = traced('group', TaskGroup, clock)
      group.spawn('worker', async (signal) => {
        await sleep(clock, 1_000, signal).catch((error: unknown) => {
          reason = error
        })
        await sleep(clock, 100)
        cleanedUp = true
      })
      return 'the answer'
    }
    const exited = observe(leave())
    await clock.advance(99)
    expect(reason, 'disposing of the group must cancel its tasks before it waits for them').toBeDefined()
    expect(exited.state, 'disposing of the group must wait until the cancelled tasks have ended').toBe('waiting')
    await clock.advance(1)
    expect(cleanedUp, 'disposing of the group must wait until the cancelled tasks have ended').toBe(true)
    expect(
      outcome(exited),
      'unlike join, disposing of the group must not throw the cancellation reason: it throws only for a failure',
    ).toBe('resolves with the answer')
  })

  test('an exception cancels the running tasks, waits for them and propagates', async () => {
    const clock = new TracedClock()
    const error = new Error('bad request')
    let ended = false
    const leave = async () => {
      await using group = traced('group', TaskGroup, clock)
      group.spawn('worker', (signal) =>
        sleep(clock, 1_000, signal).finally(() => {
          ended = true
        }),
      )
      throw error
    }
    const exited = observe(leave())
    await settle()
    expect(ended, 'disposing of the group must cancel its tasks and wait for them').toBe(true)
    expect(exited.state, 'the block’s exception must propagate').toBe('failed')
    expect(exited.error, 'the exception must not be wrapped').toBe(error)
  })

  test('after join there is nothing to wait for', async () => {
    const clock = new TracedClock()
    const leave = async () => {
      await using group = traced('group', TaskGroup, clock)
      group.spawn('worker', (signal) => sleep(clock, 100, signal))
      await group.join()
    }
    const exited = observe(leave())
    await clock.advance(100)
    expect(outcome(exited), 'join succeeded, so leaving the block must not fail').toBe('resolves')
    expect(
      clock.pending,
      'a group that is over must have cancelled its timers, for both the deadline and the grace period',
    ).toBe(0)
  })

  test('a failure that no join has reported is reported', async () => {
    const error = new Error('disk full')
    const leave = async () => {
      await using group = traced('group', TaskGroup, new TracedClock())
      group.spawn('writer', () => Promise.reject(error))
      await settle()
    }
    const exited = observe(leave())
    await settle()
    await settle()
    expect(
      exited.state,
      'disposing of the group must throw TaskGroupFailed for a failure that join has not reported',
    ).toBe('failed')
    expect(describeJoin(exited), 'the report must contain the task’s error').toBe('TaskGroupFailed: disk full')
  })

  test('a failure that join has reported is not reported again', async () => {
    const error = new Error('disk full')
    const leave = async () => {
      await using group = traced('group', TaskGroup, new TracedClock())
      group.spawn('writer', () => Promise.reject(error))
      await group.join().catch(() => {}) // the failure is reported and handled here
      return 'a fallback result'
    }
    const exited = observe(leave())
    await settle()
    expect(outcome(exited), 'the block caught the rejection of join, so it must not be reported again').toBe(
      'resolves with a fallback result',
    )
  })

  test('the rejection of join passes through unchanged', async () => {
    const error = new Error('disk full')
    const leave = async () => {
      await using group = traced('group', TaskGroup, new TracedClock())
      group.spawn('writer', () => Promise.reject(error))
      await group.join()
    }
    const exited = observe(leave())
    await settle()
    expect(describeJoin(exited), 'a SuppressedError means that the failure was reported twice').toBe(
      'TaskGroupFailed: disk full',
    )
  })

  test('an exception and a task failure are both reported', async () => {
    const [exception, failure] = [new Error('bad request'), new Error('disk full')]
    const leave = async () => {
      await using group = traced('group', TaskGroup, new TracedClock())
      group.spawn('writer', () => Promise.reject(failure))
      throw exception
    }
    const exited = observe(leave())
    await settle()
    expect(describeJoin(exited), 'the block threw, and leaving it must report the failure as well').toBe(
      'rejects: SuppressedError',
    )
    expect(exited.error, 'JavaScript combines both errors in a SuppressedError').toMatchObject({
      name: 'SuppressedError',
      error: { name: 'TaskGroupFailed', errors: [failure] },
      suppressed: exception,
    })
  })

  test('a task that never ends is waited for during the grace period, and then named', async () => {
    const clock = new TracedClock()
    const leave = async () => {
      await using group = traced('group', TaskGroup, clock, { graceMs: 200 })
      group.spawn('stuck', () => new Promise(() => {}))
    }
    const exited = observe(leave())
    await clock.advance(199)
    expect(exited.state, 'the group must wait for its running tasks until `graceMs` after the cancellation').toBe(
      'waiting',
    )
    await clock.advance(1)
    expect(exited.state, 'disposing of the group must stop waiting when the grace period ends').toBe('failed')
    expect(describeJoin(exited), 'the task that never ended must be named').toBe(
      'TaskGroupFailed: still running: stuck',
    )
  })

  test('no timer or listener is left', async () => {
    const clock = new TracedClock()
    const external = new AbortController()
    const listeners = countListeners(external.signal)
    const leave = async () => {
      await using group = traced('group', TaskGroup, clock, { signal: external.signal, deadlineMs: 1_000 })
      group.spawn('worker', (signal) => sleep(clock, 100, signal))
    }
    const exited = observe(leave())
    await settle()
    expect(exited.state, 'the only task ends when it is cancelled, so the block must exit now').toBe('done')
    expect(
      clock.pending,
      'a group that is over must have cancelled its timers, for both the deadline and the grace period',
    ).toBe(0)
    expect(listeners(), 'a group that is over must have removed its listener from the external signal').toBe(0)
  })

  test('an unused group is disposed of immediately', async () => {
    const clock = new TracedClock()
    const leave = async () => {
      await using _group = traced('_group', TaskGroup, clock, { deadlineMs: 1_000 })
    }
    const exited = observe(leave())
    await settle()
    expect(exited.state, 'there is no task to wait for').toBe('done')
    expect(
      clock.pending,
      'a group that is over must have cancelled its timers, for both the deadline and the grace period',
    ).toBe(0)
  })
})
