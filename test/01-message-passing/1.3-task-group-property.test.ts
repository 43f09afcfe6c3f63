import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { sleep } from '#message-passing/clock'
import { DeadlineExceeded, TaskGroupFailed, TasksStillRunning } from '#message-passing/task-failures'
import { type Task, TaskGroup } from '#message-passing/task-group'
import { VirtualClock } from '#message-passing/virtual-clock'
import { countListeners } from '../harness/listeners.ts'
import { observe } from '../harness/observe.ts'
import { checkProperty, listed } from '../harness/property.ts'

interface Plan {
  readonly durationMs: number
  readonly fails: boolean
  /** How the task reacts to cancellation. */
  readonly whenCancelled: 'ends' | 'cleans up' | 'fails' | 'ignores its signal'
  readonly cleanUpMs: number
}

interface Scenario {
  readonly tasks: readonly Plan[]
  readonly deadlineMs: number | undefined
  readonly graceMs: number
  readonly cancelMs: number | undefined
}

const timeMs = fc.nat(40)
const plan: fc.Arbitrary<Plan> = fc.record({
  durationMs: timeMs,
  fails: fc.boolean(),
  whenCancelled: fc.constantFrom('ends', 'cleans up', 'fails', 'ignores its signal'),
  cleanUpMs: timeMs,
})
const scenario: fc.Arbitrary<Scenario> = fc.record({
  tasks: fc.array(plan, { maxLength: 5 }),
  deadlineMs: fc.option(timeMs, { nil: undefined }),
  graceMs: timeMs,
  cancelMs: fc.option(timeMs, { nil: undefined }),
})

test('for any tasks, each has ended or is named when join settles, and every failure is reported once', () =>
  checkProperty(scenario, 200, async (scenario, log) => {
    for (const line of describeScenario(scenario)) log.record(line)
    const { joined, atEnd } = await run(scenario)
    if (atEnd === undefined) expect.fail('join must settle when the tasks or the grace period end')
    const errors = joined.error instanceof TaskGroupFailed ? joined.error.errors : []
    const ofTasks = errors.filter((error) => atEnd.failures.includes(error))
    const inOrder = 'join must reject with the failures of tasks, in the order in which they happened'
    expect(listed(ofTasks.map(messageOf)), inOrder).toBe(listed(atEnd.failures.map(messageOf)))
    const named = errors.flatMap((error) => (error instanceof TasksStillRunning ? error.tasks : []))
    expect(listed(named), 'TasksStillRunning must name exactly the running tasks').toBe(listed(atEnd.running))
    const others = errors.filter((error) => !ofTasks.includes(error) && !(error instanceof TasksStillRunning))
    expect(others.length, 'the only other possible failure is the deadline').toBeLessThanOrEqual(1)
    for (const error of others)
      expect(error, 'join reported an error that no task threw').toBeInstanceOf(DeadlineExceeded)
    if (errors.length === 0) {
      expect(joined.error, 'without a failure, join rejects only with the cancellation reason').toBe(atEnd.reason)
    }
    expect(atEnd.timers, 'only tasks that are still running may have a timer after join').toBe(named.length)
    expect(atEnd.listeners, 'a group that is over must have removed its listener from the external signal').toBe(0)
  }))

function* describeScenario({ tasks, deadlineMs, graceMs, cancelMs }: Scenario): Generator<string> {
  const deadline = deadlineMs === undefined ? 'no deadline' : `a deadline of ${deadlineMs + 0.5} ms`
  yield `a group with ${deadline} and a grace period of ${graceMs} ms`
  for (const [index, { durationMs, fails, whenCancelled, cleanUpMs }] of tasks.entries()) {
    const takes = whenCancelled === 'cleans up' || whenCancelled === 'fails' ? `, after ${cleanUpMs} ms` : ''
    yield `task ${index} ${fails ? 'fails' : 'is done'} after ${durationMs} ms; when cancelled it ${whenCancelled}${takes}`
  }
  if (cancelMs !== undefined) yield `after ${cancelMs} ms the group is cancelled`
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error)
}

/** The state at the moment when join settles. */
interface Snapshot {
  readonly failures: readonly unknown[]
  readonly running: readonly string[]
  readonly reason: unknown
  readonly timers: number
  readonly listeners: number
}

/** Runs a scenario to completion. The fractional times ensure that no two events coincide. */
async function run({ tasks, deadlineMs, graceMs, cancelMs }: Scenario) {
  const clock = new VirtualClock()
  const { signal } = new AbortController()
  const listeners = countListeners(signal)
  const deadline = deadlineMs === undefined ? {} : { deadlineMs: deadlineMs + 0.5 }
  const group = new TaskGroup(clock, { signal, graceMs, ...deadline })
  const failures: unknown[] = []
  const running = new Set<string>()
  for (const [index, plan] of tasks.entries()) {
    const name = `task ${index}`
    const task = taskOf(plan, index, clock)
    running.add(name)
    group.spawn(name, async (signal) => {
      try {
        await task(signal)
      } catch (error) {
        if (error !== signal.reason) failures.push(error)
        throw error
      } finally {
        running.delete(name)
      }
    })
  }
  const cancelTimer = cancelMs === undefined ? () => {} : clock.schedule(cancelMs, () => group.cancel('enough'))
  let atEnd: Snapshot | undefined
  const takeSnapshot = () => {
    cancelTimer()
    const { reason } = group.signal
    atEnd = { failures: [...failures], running: [...running], reason, timers: clock.pending, listeners: listeners() }
  }
  const joined = observe(group.join().finally(takeSnapshot))
  await clock.runUntilIdle(1_000)
  return { joined, atEnd }
}

function taskOf({ durationMs, fails, whenCancelled, cleanUpMs }: Plan, index: number, clock: VirtualClock): Task {
  return async (signal) => {
    try {
      await sleep(clock, durationMs + (index + 1) / 100, whenCancelled === 'ignores its signal' ? undefined : signal)
    } catch (reason) {
      if (whenCancelled !== 'ends') await sleep(clock, cleanUpMs + (index + 1) / 1_000)
      if (whenCancelled === 'fails') throw new Error(`task ${index} failed while it cleaned up`)
      throw reason
    }
    if (fails) throw new Error(`task ${index} failed`)
  }
}
