import { afterEach, describe, expect, test } from 'vitest'
import { sleep } from '#message-passing/clock'
import { TaskGroup } from '#message-passing/task-group'
import { VirtualClock } from '#message-passing/virtual-clock'
import { showOnFailure } from '../harness/input.ts'
import { expectImmediate, observe, outcome, settle } from '../harness/observe.ts'
import { TracedClock, traced } from '../harness/traced.ts'
import { describeJoin } from './fixtures/describe-join.ts'

/** Waits until the signal is aborted, then rejects with its reason. */
function untilCancelled(signal: AbortSignal): Promise<void> {
  return new Promise((_, reject) => {
    if (signal.aborted) reject(signal.reason)
    signal.addEventListener('abort', () => reject(signal.reason), { once: true })
  })
}

// Report an unhandled rejection in the check that caused it, not in the next one.
afterEach(settle)

describe('cancelling', () => {
  test('every task gets the reason through its signal', async () => {
    const group = traced('group', TaskGroup, new TracedClock())
    const reasons: unknown[] = []
    for (const name of ['a', 'b']) {
      group.spawn(name, async (signal) => {
        await untilCancelled(signal).catch((reason: unknown) => reasons.push(reason))
      })
    }
    group.cancel('shutting down')
    await settle()
    expect(reasons.map(String), 'cancel must abort the signal of every running task, with the reason').toEqual([
      'shutting down',
      'shutting down',
    ])
    expect(group.signal.reason, 'the group’s own signal must have the reason').toBe('shutting down')
  })

  test('every task’s signal is aborted before cancel returns', () => {
    const group = traced('group', TaskGroup, new TracedClock())
    const signals: AbortSignal[] = []
    for (const name of ['a', 'b']) {
      group.spawn(name, (signal) => {
        signals.push(signal)
        return untilCancelled(signal)
      })
    }
    group.cancel('enough')
    const states = signals.map((signal) => (signal.aborted ? 'aborted' : 'not aborted'))
    expect(states, 'the signals of a and b: abort them synchronously in cancel').toEqual(['aborted', 'aborted'])
  })

  test('a task that cancels the group before its first await is cancelled too', () => {
    const group = new TaskGroup(new VirtualClock())
    showOnFailure(() => "Input: a task that calls group.cancel('enough') as soon as it is spawned")
    let ownSignal: AbortSignal | undefined
    group.spawn('cancels at once', (signal) => {
      ownSignal = signal
      group.cancel('enough')
      return untilCancelled(signal)
    })
    const rule = 'cancel must abort the signal of every task, even of one that `spawn` is still starting (its reason)'
    expect(ownSignal?.reason, rule).toBe('enough')
  })

  test('without a reason, every task gets the default reason of the group’s signal', async () => {
    const group = traced('group', TaskGroup, new TracedClock())
    let reason: unknown
    group.spawn('listens', async (signal) => {
      await untilCancelled(signal).catch(() => {})
      reason = signal.reason
    })
    group.cancel()
    await settle()
    const rule = 'each `abort()` creates a new default reason: pass on the reason of the group’s signal'
    expect(reason, rule).toBe(group.signal.reason)
  })

  test('a task that rejects with its signal’s reason has not failed', async () => {
    const group = traced('group', TaskGroup, new TracedClock())
    group.spawn('listens', untilCancelled)
    const joined = observe(group.join())
    group.cancel('enough')
    await settle()
    expect(joined.state, 'a cancelled task that ends must leave the group and wake join').not.toBe('waiting')
    expect(
      describeJoin(joined),
      'if the group was cancelled and no task failed, join must reject with the reason of the group’s signal',
    ).toBe('rejects: enough')
  })

  test('without a reason, join rejects with the signal’s AbortError', async () => {
    const group = traced('group', TaskGroup, new TracedClock())
    group.spawn('listens', untilCancelled)
    const joined = observe(group.join())
    group.cancel()
    await settle()
    expect(describeJoin(joined), 'a signal’s default reason is an AbortError').toBe('rejects: AbortError')
    expect(joined.error, 'join must reject with the signal’s own reason object').toBe(group.signal.reason)
  })

  test('join rejects after a cancellation, even if every task returns normally', async () => {
    const group = traced('group', TaskGroup, new TracedClock())
    group.spawn('returns early', (signal) => untilCancelled(signal).catch(() => {}))
    const joined = observe(group.join())
    group.cancel('enough')
    await settle()
    expect(outcome(joined), 'the task stopped half-way and returned: join must reject').toBe('rejects: enough')
  })

  test('an error during a cancelled task’s cleanup is a failure', async () => {
    const group = traced('group', TaskGroup, new TracedClock())
    const error = new Error('could not remove the lock file')
    group.spawn('worker', async (signal) => {
      await untilCancelled(signal).catch(() => {
        throw error
      })
    })
    const joined = observe(group.join())
    group.cancel('enough')
    await settle()
    expect(describeJoin(joined), 'the error of a cancelled task must be reported too').toBe(
      'TaskGroupFailed: could not remove the lock file',
    )
  })

  test('a task that rejects with an AbortError caused by the reason has not failed', async () => {
    const group = traced('group', TaskGroup, new TracedClock())
    group.spawn('listens', (signal) =>
      untilCancelled(signal).catch((cause: unknown) => {
        throw Object.assign(new Error('The operation was aborted', { cause }), { name: 'AbortError' })
      }),
    )
    const joined = observe(group.join())
    group.cancel('enough')
    await settle()
    expect(
      describeJoin(joined),
      'an AbortError whose `cause` is the signal’s reason is a cancellation, not a failure: Node’s timers/promises wrap the reason like this',
    ).toBe('rejects: enough')
  })

  test('an AbortError with another cause is a failure, even in a cancelled group', async () => {
    const group = traced('group', TaskGroup, new TracedClock())
    const error = new DOMException('the request took too long', 'AbortError')
    group.spawn('cleanup request', (signal) => untilCancelled(signal).catch(() => Promise.reject(error)))
    const joined = observe(group.join())
    group.cancel('enough')
    await settle()
    expect(describeJoin(joined), 'the name AbortError is not enough: compare the error’s cause with the reason').toBe(
      'TaskGroupFailed: the request took too long',
    )
  })

  test('join waits for cancelled tasks to clean up', async () => {
    const clock = new TracedClock()
    const group = traced('group', TaskGroup, clock)
    group.spawn('worker', (signal) => untilCancelled(signal).catch(() => sleep(clock, 100)))
    const joined = observe(group.join())
    group.cancel('enough')
    await clock.advance(99)
    expect(joined.state, 'the task is still cleaning up, and must not outlive the group').toBe('waiting')
    await clock.advance(1)
    expect(describeJoin(joined), 'the cleanup is done, so join must reject with the cancellation reason').toBe(
      'rejects: enough',
    )
  })

  test('cancelling again has no effect and keeps the first reason', async () => {
    const clock = new TracedClock()
    const group = traced('group', TaskGroup, clock)
    group.spawn('listens', untilCancelled)
    const joined = observe(group.join())
    group.cancel('first')
    const timers = clock.pending
    group.cancel('second')
    expect(clock.pending, 'cancel must do nothing if the group is already cancelled, so it sets no second timer').toBe(
      timers,
    )
    await settle()
    expect(group.signal.reason, 'the signal keeps the reason of the first cancellation').toBe('first')
    expect(describeJoin(joined), 'join rejects with the reason of the first cancellation').toBe('rejects: first')
  })

  test('nothing can be spawned in a cancelled group', async () => {
    const group = traced('group', TaskGroup, new TracedClock())
    let started = false
    const start = async () => {
      started = true
    }
    group.cancel('too late')
    expect(
      catchError(() => group.spawn('late', start)),
      'in a cancelled group, spawn must throw the signal’s reason synchronously',
    ).toBe('too late')
    await settle()
    expect(started, 'spawn must check whether it may start the task before it starts it').toBe(false)
    expect(group.size, 'a task that was not started must not be counted').toBe(0)
  })
})

describe('an external signal', () => {
  test('already aborted: the group is cancelled and starts nothing', async () => {
    const group = traced('group', TaskGroup, new TracedClock(), { signal: AbortSignal.abort('closed') })
    expect(group.signal.aborted, 'an already aborted signal emits no event: check `aborted` first').toBe(true)
    expect(
      catchError(() => group.spawn('late', async () => {})),
      'spawn must throw the cancellation reason',
    ).toBe('closed')
    const joined = observe(group.join())
    await settle()
    expect(outcome(joined), 'join must reject with the external signal’s reason').toBe('rejects: closed')
  })

  test('aborted while tasks run: they are cancelled with the same reason', async () => {
    const external = traced('external', AbortController)
    const group = traced('group', TaskGroup, new TracedClock(), { signal: external.signal })
    group.spawn('listens', untilCancelled)
    const joined = observe(group.join())
    await settle()
    expect(joined.state, 'the task is running and has not been cancelled').toBe('waiting')
    external.abort('closed')
    await settle()
    expect(outcome(joined), 'aborting the external signal must cancel the group').toBe('rejects: closed')
  })

  test('aborted after the group is over: it has no effect', async () => {
    const clock = new TracedClock()
    const external = traced('external', AbortController)
    const group = traced('group', TaskGroup, clock, { signal: external.signal })
    group.spawn('quick', async () => {})
    await expectImmediate(group.join(), 'its only task has ended')
    external.abort('too late')
    await settle()
    expect(
      clock.pending,
      'a group that is over must remove its listener from the external signal, and ignore cancel',
    ).toBe(0)
  })
})

describe('nested groups', () => {
  test('cancelling the outer group cancels the inner one without a failure', async () => {
    const clock = new TracedClock()
    const outer = traced('outer', TaskGroup, clock)
    let ended = 0
    outer.spawn('outer task', async (signal) => {
      const inner = traced('inner', TaskGroup, clock, { signal })
      for (const name of ['a', 'b']) {
        inner.spawn(name, (innerSignal) => untilCancelled(innerSignal).finally(() => ended++))
      }
      await inner.join()
    })
    const joined = observe(outer.join())
    outer.cancel('shutting down')
    await settle()
    expect(ended, 'both tasks of the inner group must have ended').toBe(2)
    expect(outcome(joined), 'each task rejected with its signal’s reason, so none has failed').toBe(
      'rejects: shutting down',
    )
  })

  test('the outer group waits for the tasks of the inner one', async () => {
    const clock = new TracedClock()
    const outer = traced('outer', TaskGroup, clock)
    outer.spawn('outer task', async (signal) => {
      const inner = traced('inner', TaskGroup, clock, { signal })
      inner.spawn('inner task', (innerSignal) => untilCancelled(innerSignal).catch(() => sleep(clock, 100)))
      await inner.join()
    })
    const joined = observe(outer.join())
    outer.cancel('enough')
    await clock.advance(99)
    expect(joined.state, 'the inner group’s task is still cleaning up').toBe('waiting')
    await clock.advance(1)
    expect(describeJoin(joined), 'every task has ended: join rejects with the reason of the cancellation').toBe(
      'rejects: enough',
    )
  })

  test('a failure in the inner group cancels the outer one, and keeps its cause', async () => {
    const clock = new TracedClock()
    const outer = traced('outer', TaskGroup, clock)
    const cause = new Error('disk full')
    outer.spawn('outer task', async (signal) => {
      const inner = traced('inner', TaskGroup, clock, { signal })
      inner.spawn('writer', () => Promise.reject(cause))
      await inner.join()
    })
    outer.spawn('sibling', untilCancelled)
    const joined = observe(outer.join())
    await settle()
    expect(joined.state, 'the sibling task must be cancelled, or it waits forever').toBe('failed')
    const rule = 'the outer task must fail with the inner group’s TaskGroupFailed, which holds the cause'
    expect(describeJoin(joined), rule).toBe('TaskGroupFailed: (disk full)')
  })
})

function catchError(action: () => void): unknown {
  try {
    action()
  } catch (error) {
    return error
  }
  return undefined
}
