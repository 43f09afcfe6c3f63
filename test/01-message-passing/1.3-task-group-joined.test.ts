import { afterEach, describe, expect, test } from 'vitest'
import { sleep } from '#message-passing/clock'
import { TaskGroup } from '#message-passing/task-group'
import { countListeners } from '../harness/listeners.ts'
import { expectImmediate, type Observed, observe, outcome, settle } from '../harness/observe.ts'
import { TracedClock, traced } from '../harness/traced.ts'
import { describeJoin } from './fixtures/describe-join.ts'

/** A task that ignores its signal and never ends. */
const stuck = () => new Promise<never>(() => {})

// Report an unhandled rejection in the check that caused it, not in the next one.
afterEach(settle)

describe('a group that is over', () => {
  test('a joined group starts no more tasks', async () => {
    const group = traced('group', TaskGroup, new TracedClock())
    let started = false
    group.spawn('first', async () => {})
    await expectImmediate(group.join(), 'its only task has ended')
    const spawnLate = () =>
      group.spawn('late', async () => {
        started = true
      })
    expect(spawnLate, 'join has finished, so spawn must throw: nothing could cancel the task').toThrow()
    expect(started, 'spawn must check whether it may start the task before it starts it').toBe(false)
  })

  test('a group that has been joined can no longer be cancelled', async () => {
    const clock = new TracedClock()
    const group = traced('group', TaskGroup, clock)
    group.spawn('quick', async () => {})
    await expectImmediate(group.join(), 'its only task has ended')
    group.cancel('too late')
    expect(clock.pending, 'cancel must do nothing once the group is over').toBe(0)
    expect(group.signal.aborted, 'cancel must do nothing once the group is over').toBe(false)
  })

  test('a joined group has no listener left on its own signal', async () => {
    const group = traced('group', TaskGroup, new TracedClock())
    const listeners = countListeners(group.signal)
    for (const name of ['a', 'b', 'c']) group.spawn(name, async () => {})
    await expectImmediate(group.join(), 'all three tasks have ended')
    expect(listeners(), 'a group that is over must have removed every listener that it added to `group.signal`').toBe(0)
  })

  const endings: Record<string, (group: TaskGroup) => void> = {
    'that is done': (group) => group.spawn('quick', async () => {}),
    'that was cancelled': (group) => group.cancel('enough'),
    'in which a task failed': (group) => group.spawn('fails', () => Promise.reject(new Error('disk full'))),
  }

  test.each(Object.keys(endings))('a group %s has the same outcome when it is joined again', async (ending) => {
    const group = traced('group', TaskGroup, new TracedClock())
    endings[ending]?.(group)
    const first = observe(group.join())
    await settle()
    const second = observe(group.join())
    await settle()
    expect(describeJoin(first), 'no task is running, so join must settle').not.toBe('waits')
    expect(describeJoin(second), 'the second join must have the same outcome as the first').toBe(describeJoin(first))
  })
})

describe('a task that outlasts the grace period', () => {
  test('is reported once and no longer counted', async () => {
    const clock = new TracedClock()
    let size: number | undefined
    const leave = async () => {
      await using group = traced('group', TaskGroup, clock, { graceMs: 200 })
      group.spawn('stuck', stuck)
      group.cancel('enough')
      await group.join().finally(() => {
        size = group.size
      })
    }
    const exited = observe(leave())
    await clock.advance(200)
    expect(exited.state, 'the grace period is over, and so is the group').toBe('failed')
    expect(
      describeJoin(exited),
      'join has reported the stuck task, so leaving the block must not report it again',
    ).toBe('TaskGroupFailed: still running: stuck')
    expect(size, '`size` must not count an abandoned task').toBe(0)
  })

  test('is ignored if it fails later', async () => {
    const clock = new TracedClock()
    let [first, second]: Observed<void>[] = []
    const leave = async () => {
      await using group = traced('group', TaskGroup, clock, { graceMs: 200 })
      group.spawn('late', () => sleep(clock, 1_000).then(() => Promise.reject(new Error('late failure'))))
      group.cancel('enough')
      first = observe(group.join())
      await sleep(clock, 2_000)
      second = observe(group.join())
      await settle()
    }
    const exited = observe(leave())
    await clock.advance(2_000)
    await settle()
    const report = 'TaskGroupFailed: still running: late'
    expect(first && describeJoin(first), 'the task must be reported when the grace period ends at 200 ms').toBe(report)
    expect(second && describeJoin(second), 'a failure after the group is over must not be added to the report').toBe(
      report,
    )
    expect(outcome(exited), 'leaving the block must not report a failure after the group is over').toBe('resolves')
    expect(
      clock.pending,
      'a group that is over must have cancelled its timers, for both the deadline and the grace period',
    ).toBe(0)
  })
})
