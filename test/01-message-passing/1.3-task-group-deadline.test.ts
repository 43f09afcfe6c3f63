import { afterEach, describe, expect, test } from 'vitest'
import { sleep } from '#message-passing/clock'
import { DeadlineExceeded, TaskGroupFailed } from '#message-passing/task-failures'
import { TaskGroup } from '#message-passing/task-group'
import type { VirtualClock } from '#message-passing/virtual-clock'
import { countListeners } from '../harness/listeners.ts'
import { observe, settle } from '../harness/observe.ts'
import { TracedClock, traced } from '../harness/traced.ts'
import { describeJoin } from './fixtures/describe-join.ts'

/** A task that ignores its signal and never ends. */
const stuck = () => new Promise<never>(() => {})

// Report an unhandled rejection in the check that caused it, not in the next one.
afterEach(settle)

describe('the deadline', () => {
  test('a group that is not done by its deadline is cancelled, and fails with DeadlineExceeded', async () => {
    const clock = new TracedClock()
    const group = traced('group', TaskGroup, clock, { deadlineMs: 100 })
    group.spawn('slow', (signal) => sleep(clock, 1_000, signal))
    const joined = observe(group.join())
    await clock.advance(99)
    expect(group.signal.aborted, 'the deadline has not passed yet').toBe(false)
    await clock.advance(1)
    expect(group.signal.aborted, 'the deadline has passed, and the group is not done').toBe(true)
    if (!(joined.error instanceof TaskGroupFailed))
      expect.fail(`the work was not done in time: ${describeJoin(joined)}`)
    expect(describeJoin(joined), 'only the deadline must be reported: the task was cancelled and has not failed').toBe(
      'TaskGroupFailed: timed out after 100 ms',
    )
    expect(joined.error.errors[0], 'the error of a deadline is a DeadlineExceeded').toBeInstanceOf(DeadlineExceeded)
  })

  test('a group that is done in time is not cancelled by its deadline', async () => {
    const clock = new TracedClock()
    const group = traced('group', TaskGroup, clock, { deadlineMs: 100 })
    group.spawn('quick', (signal) => sleep(clock, 99, signal))
    const joined = observe(group.join())
    await clock.advance(99)
    expect(joined.state, 'its only task has ended in time').toBe('done')
    await clock.advance(1_000)
    expect(group.signal.aborted, 'a group that is over must cancel its deadline timer').toBe(false)
  })

  test('the deadline is missed if it passes before join is called, even if every task has ended', async () => {
    const clock = new TracedClock()
    const group = traced('group', TaskGroup, clock, { deadlineMs: 100 })
    group.spawn('quick', (signal) => sleep(clock, 50, signal))
    await clock.advance(100)
    const joined = observe(group.join())
    await settle()
    const rule = 'a group is over only once it has been joined, and that was too late'
    expect(describeJoin(joined), rule).toBe('TaskGroupFailed: timed out after 100 ms')
  })

  test('a deadline of 0 ms is enforced', async () => {
    const clock = new TracedClock()
    const group = traced('group', TaskGroup, clock, { deadlineMs: 0 })
    group.spawn('slow', (signal) => sleep(clock, 10, signal))
    const joined = observe(group.join())
    await clock.advance(0)
    expect(describeJoin(joined), 'is 0 mistaken for "no deadline"?').toBe('TaskGroupFailed: timed out after 0 ms')
  })
})

describe('the grace period', () => {
  test('a task that does not end is named in an error once the grace period is over', async () => {
    const clock = new TracedClock()
    const group = traced('group', TaskGroup, clock, { graceMs: 200 })
    group.spawn('stuck', stuck)
    group.spawn('listens', (signal) => sleep(clock, 1_000, signal))
    group.spawn('cleans up', (signal) => sleep(clock, 1_000, signal).catch(() => sleep(clock, 199)))
    const joined = observe(group.join())
    group.cancel('enough')
    await clock.advance(199)
    expect(joined.state, 'the group must wait for its running tasks until `graceMs` after the cancellation').toBe(
      'waiting',
    )
    await clock.advance(1)
    expect(
      joined.state,
      'cancel must start a timer for the grace period, and when it fires, join must wake up and stop waiting for the tasks',
    ).toBe('failed')
    const rule =
      'after the grace period, the group must record a TasksStillRunning that names only the tasks still running'
    expect(describeJoin(joined), rule).toBe('TaskGroupFailed: still running: stuck')
  })

  test('it starts when the group is cancelled, and cancelling again does not extend it', async () => {
    const clock = new TracedClock()
    const group = traced('group', TaskGroup, clock, { graceMs: 200 })
    group.spawn('stuck', stuck)
    const joined = observe(group.join())
    await clock.advance(1_000)
    group.cancel('enough')
    await clock.advance(150)
    group.cancel('I said enough')
    await clock.advance(49)
    expect(joined.state, 'the group must wait for its running tasks until `graceMs` after the cancellation').toBe(
      'waiting',
    )
    await clock.advance(1)
    expect(
      joined.state,
      'the grace period must end `graceMs` after the first call of cancel (200 ms after the first cancellation, and 50 ms after the second)',
    ).toBe('failed')
  })

  test('it starts when the group is cancelled, not when join is called', async () => {
    const clock = new TracedClock()
    const group = traced('group', TaskGroup, clock, { graceMs: 200 })
    group.spawn('stuck', stuck)
    group.cancel('enough')
    await clock.advance(150)
    const joined = observe(group.join())
    await clock.advance(49)
    expect(joined.state, 'the group must wait for its running tasks until `graceMs` after the cancellation').toBe(
      'waiting',
    )
    await clock.advance(1)
    expect(
      joined.state,
      'the grace period must end `graceMs` after the first call of cancel (200 ms after the cancellation, and 50 ms after join was called)',
    ).toBe('failed')
  })

  test('it is 5,000 ms by default', async () => {
    const clock = new TracedClock()
    const group = traced('group', TaskGroup, clock)
    group.spawn('stuck', stuck)
    const joined = observe(group.join())
    group.cancel('enough')
    await clock.advance(4_999)
    expect(joined.state, 'the group must wait for its running tasks until `graceMs` after the cancellation').toBe(
      'waiting',
    )
    await clock.advance(1)
    expect(
      joined.state,
      'the grace period must end `graceMs` after the first call of cancel (5,000 ms have passed)',
    ).toBe('failed')
  })

  test('the failure that started it is reported first', async () => {
    const clock = new TracedClock()
    const group = traced('group', TaskGroup, clock, { graceMs: 200 })
    const cause = new Error('disk full')
    group.spawn('stuck', stuck)
    group.spawn('writer', () => Promise.reject(cause))
    const joined = observe(group.join())
    await clock.advance(200)
    const rule = 'the cause comes first, and then the task that never ended'
    expect(describeJoin(joined), rule).toBe('TaskGroupFailed: disk full; still running: stuck')
  })

  test('a task spawned as the last one ends is not reported as still running', async () => {
    const group = traced('group', TaskGroup, new TracedClock())
    const first = Promise.resolve()
    group.spawn('first', () => first)
    const joined = observe(group.join())
    // Spawn in consecutive microtasks, so that one task starts after the last has ended but before join resumes.
    let turn: Promise<void> = first
    for (let n = 0; n < 10; n++) turn = turn.then(() => group.spawn(`task ${n}`, async () => {}))
    turn.catch(() => {}) // a faulty group may be cancelled by now, and then spawn throws
    await settle()
    expect(
      describeJoin(joined),
      'after waking up, join must check again whether a task is running, because one may have been spawned meanwhile',
    ).toBe('resolves')
  })
})

describe('cleanup', () => {
  const endings: Record<string, (group: TaskGroup, clock: VirtualClock) => void> = {
    'whose tasks are done': (group, clock) => group.spawn('quick', (signal) => sleep(clock, 10, signal)),
    'without tasks': () => {},
    'in which a task failed': (group) => group.spawn('fails', () => Promise.reject(new Error('no'))),
    'that was cancelled': (group, clock) => {
      group.spawn('listens', (signal) => sleep(clock, 500, signal))
      group.cancel('enough')
    },
    'with a task that never ends': (group) => {
      group.spawn('stuck', stuck)
      group.cancel('enough')
    },
    'that missed its deadline': (group, clock) => group.spawn('slow', (signal) => sleep(clock, 9_000, signal)),
  }

  test.each(Object.keys(endings))('a group %s leaves no timer or listener', async (ending) => {
    const clock = new TracedClock()
    const external = new AbortController()
    const listeners = countListeners(external.signal)
    const group = traced('group', TaskGroup, clock, { signal: external.signal, deadlineMs: 1_000, graceMs: 200 })
    endings[ending]?.(group, clock)
    const joined = observe(group.join())
    while (joined.state === 'waiting' && clock.now() < 2_000) await clock.advance(1)
    expect(joined.state, 'join must have ended by now').not.toBe('waiting')
    expect(
      clock.pending,
      'a group that is over must have cancelled its timers, for both the deadline and the grace period',
    ).toBe(0)
    expect(listeners(), 'a group that is over must have removed its listener from the external signal').toBe(0)
  })
})
