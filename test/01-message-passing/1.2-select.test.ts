import { describe, expect, test } from 'vitest'
import { Channel, CLOSED, EMPTY } from '#message-passing/channel'
import { after } from '#message-passing/clock'
import { aborted } from '#message-passing/operation'
import { select } from '#message-passing/select'
import { expectImmediate, observe, settle } from '../harness/observe.ts'
import { TracedClock, traced } from '../harness/traced.ts'
import { describeSelect } from './fixtures/describe-select.ts'

describe('when an operation is ready', () => {
  test('select returns the name and value of the completed operation', async () => {
    const orders = traced('orders', Channel<string>, 1)
    const returns = traced('returns', Channel<string>, 1)
    returns.trySend('a lamp')
    const selected = await expectImmediate(
      select({ order: orders.receiving(), return: returns.receiving() }),
      'a message is available',
    )
    expect(
      selected,
      'select must return the name and value of the first operation whose `attempt` does not return NOT_READY',
    ).toEqual({ name: 'return', value: 'a lamp' })
  })

  test('when several are ready, the first in written order wins', async () => {
    const [urgent, routine] = [traced('urgent', Channel<string>, 1), traced('routine', Channel<string>, 1)]
    urgent.trySend('fire')
    routine.trySend('tea')
    const selected = await expectImmediate(
      select({ urgent: urgent.receiving(), routine: routine.receiving() }),
      'both channels have a message',
    )
    expect(selected.name, 'attempt the operations in the order in which they are written').toBe('urgent')
  })

  test('exactly one operation takes effect', async () => {
    const [a, b, c] = [
      traced('a', Channel<string>, 1),
      traced('b', Channel<string>, 1),
      traced('c', Channel<string>, 1),
    ]
    a.trySend('from a')
    b.trySend('from b')
    await expectImmediate(
      select({ a: a.receiving(), b: b.receiving(), c: c.sending('to c') }),
      'all three can complete',
    )
    expect(b.tryReceive(), 'the receive from b also happened: stop at the first attempt that completes').toBe('from b')
    expect(c.tryReceive(), 'the send to c also happened: stop at the first attempt that completes').toBe(EMPTY)
  })

  test('a ready send wins, although its result is undefined', async () => {
    const results = traced('results', Channel<string>, 1)
    const jobs = traced('jobs', Channel<string>, 1)
    jobs.trySend('a job')
    const selected = await expectImmediate(
      select({ result: results.sending('a result'), job: jobs.receiving() }),
      'there is room for the result',
    )
    expect(selected, 'only NOT_READY means that an operation is not ready: a completed send returns undefined').toEqual(
      { name: 'result' },
    )
    expect(results.tryReceive(), 'the result was selected, and must have been sent').toBe('a result')
    expect(jobs.tryReceive(), 'the job was not selected, and must still be there').toBe('a job')
  })

  test('null, 0 and an empty string are received like any message', async () => {
    for (const message of [null, 0, '']) {
      const channel = traced('channel', Channel<unknown>, 1)
      const waiting = observe(select({ message: channel.receiving() }))
      await settle()
      channel.trySend(message)
      await settle()
      expect(
        waiting.value,
        'when a waiting operation completes, the select must complete with its name and its value, even a falsy one',
      ).toEqual({ name: 'message', value: message })
      channel.trySend(message)
      const selected = await expectImmediate(select({ message: channel.receiving() }), 'the message is there already')
      expect(selected, 'only NOT_READY means not ready').toEqual({ name: 'message', value: message })
    }
  })

  test('CLOSED is received like any message', async () => {
    const jobs = traced('jobs', Channel<string>, 1)
    jobs.close()
    const selected = await expectImmediate(
      select({ job: jobs.receiving() }),
      'a receive from a closed channel is always ready',
    )
    expect(selected, 'CLOSED is a value like any other').toEqual({ name: 'job', value: CLOSED })
  })

  test('an already aborted signal can be selected like any operation', async () => {
    const jobs = traced('jobs', Channel<string>, 1)
    const selected = await expectImmediate(
      select({ job: jobs.receiving(), stop: aborted(AbortSignal.abort('closing time')) }),
      'the operation `aborted` completes with the reason of its signal',
    )
    expect(selected, 'there is no job, and the signal is aborted').toEqual({ name: 'stop', value: 'closing time' })
  })
})

describe('when no operation is ready', () => {
  test('select waits for the first operation to complete', async () => {
    const [a, b] = [traced('a', Channel<string>, 1), traced('b', Channel<string>, 1)]
    const selected = observe(select({ a: a.receiving(), b: b.receiving() }))
    await settle()
    expect(describeSelect(selected), 'if every `attempt` returns NOT_READY, the select must wait').toBe('waits')
    expect(b.trySend('hello'), 'there is room in b').toBe(true)
    await settle()
    expect(
      describeSelect(selected),
      'the select must wait on every operation, and complete with the name and value of the first that completes',
    ).toBe('b: hello')
    expect(b.tryReceive(), 'the select must have taken the message from the channel').toBe(EMPTY)
  })

  test('a send waits in a select until there is room', async () => {
    const results = traced('results', Channel<string>, 1)
    results.trySend('first')
    const selected = observe(select({ result: results.sending('second') }))
    await settle()
    expect(describeSelect(selected), 'if every `attempt` returns NOT_READY, the select must wait').toBe('waits')
    expect(results.tryReceive(), 'the buffered message must come first').toBe('first')
    await settle()
    expect(describeSelect(selected), 'a receive made room').toBe('result: done')
    expect(results.tryReceive(), 'the selected send must have taken effect').toBe('second')
  })

  test('a timer wins when it is due and nothing else has completed', async () => {
    const clock = new TracedClock()
    const replies = traced('replies', Channel<string>, 1)
    const selected = observe(select({ reply: replies.receiving(), timeout: after(clock, 100) }))
    await clock.advance(99)
    expect(describeSelect(selected), 'the timer is not due for another 1 ms').toBe('waits')
    await clock.advance(1)
    expect(describeSelect(selected), '100 ms have passed, and there is no reply').toBe('timeout: done')
    expect(replies.trySend('late'), 'there is room in the channel').toBe(true)
    expect(
      replies.tryReceive(),
      'when one operation wins, the select must withdraw all the others, so that the late reply stays in the channel',
    ).toBe('late')
  })

  test('a signal that is aborted during the wait wins with its reason', async () => {
    const controller = traced('controller', AbortController)
    const jobs = traced('jobs', Channel<string>, 1)
    const selected = observe(select({ job: jobs.receiving(), stop: aborted(controller.signal) }))
    await settle()
    controller.abort('closing time')
    await settle()
    expect(describeSelect(selected), 'the signal was aborted, and nothing else has happened').toBe('stop: closing time')
  })

  test('a channel that is closed during the wait wins with CLOSED', async () => {
    const [a, b] = [traced('a', Channel<string>, 1), traced('b', Channel<string>, 1)]
    const selected = observe(select({ a: a.receiving(), b: b.receiving() }))
    await settle()
    a.close()
    await settle()
    expect(describeSelect(selected), 'a receive from a closed channel completes with CLOSED').toBe('a: CLOSED')
  })

  test('if two timers are due at the same time, the first in written order wins', async () => {
    const clock = new TracedClock()
    const [early, late] = [after(clock, 100), after(clock, 100)] // created in the opposite order to the one in the select
    const selected = observe(select({ late, early }))
    await clock.advance(100)
    expect(describeSelect(selected), 'start the waits in the order of `names`').toBe('late: done')
  })

  test('if two operations become ready in the same turn, only the first takes effect', async () => {
    const [a, b] = [traced('a', Channel<string>, 1), traced('b', Channel<string>, 1)]
    const selected = observe(select({ a: a.receiving(), b: b.receiving() }))
    await settle()
    b.trySend('to b')
    a.trySend('to a')
    await settle()
    expect(describeSelect(selected), 'the message to b came first').toBe('b: to b')
    expect(
      a.tryReceive(),
      'a message was lost: the loser was withdrawn too late or not at all. ' +
        'Withdraw it synchronously when the winner completes',
    ).toBe('to a')
  })
})
