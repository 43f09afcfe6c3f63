import { describe, expect, test } from 'vitest'
import { Channel, ChannelClosed, EMPTY } from '#message-passing/channel'
import { after } from '#message-passing/clock'
import { aborted } from '#message-passing/operation'
import { select } from '#message-passing/select'
import { countListeners } from '../harness/listeners.ts'
import { expectImmediate, observe, settle } from '../harness/observe.ts'
import { TracedClock, traced } from '../harness/traced.ts'
import { describeSelect } from './fixtures/describe-select.ts'

describe('the losing operations are withdrawn', () => {
  test('a losing receive takes no later message', async () => {
    const [a, b] = [traced('a', Channel<string>, 1), traced('b', Channel<string>, 1)]
    const selected = observe(select({ a: a.receiving(), b: b.receiving() }))
    await settle()
    a.trySend('wins')
    await settle()
    expect(describeSelect(selected), 'a message has arrived on a').toBe('a: wins')
    b.trySend('later')
    expect(b.tryReceive(), 'the losing receive was not withdrawn, and swallowed a message').toBe('later')
  })

  test('a losing send never sends', async () => {
    const [full, replies] = [traced('full', Channel<string>, 1), traced('replies', Channel<string>, 1)]
    full.trySend('first')
    const selected = observe(select({ sent: full.sending('second'), reply: replies.receiving() }))
    await settle()
    replies.trySend('wins')
    await settle()
    expect(describeSelect(selected), 'the channel is full, and a reply has arrived').toBe('reply: wins')
    expect(full.tryReceive(), 'the buffered message must still be there').toBe('first')
    expect(full.tryReceive(), 'the select must withdraw a send that loses').toBe(EMPTY)
  })

  test('a losing timer is cancelled', async () => {
    const clock = new TracedClock()
    const replies = traced('replies', Channel<string>, 1)
    const selected = observe(select({ reply: replies.receiving(), timeout: after(clock, 1_000) }))
    await settle()
    replies.trySend('in time')
    await settle()
    expect(describeSelect(selected), 'the reply came before the timer').toBe('reply: in time')
    expect(clock.pending, 'the select must withdraw a timer that loses').toBe(0)
  })

  test('no timer is set when an operation is ready', async () => {
    const clock = new TracedClock()
    const replies = traced('replies', Channel<string>, 1)
    replies.trySend('already here')
    const selected = await expectImmediate(
      select({ timeout: after(clock, 0), reply: replies.receiving() }),
      'a reply is available',
    )
    expect(selected.name, 'even a 0 ms timer has to wait, so the ready operation must win').toBe('reply')
    expect(clock.pending, 'a timer is still set').toBe(0)
  })

  test('a losing `aborted` operation removes its listener', async () => {
    const { signal } = new AbortController()
    const listeners = countListeners(signal)
    const jobs = traced('jobs', Channel<number>, 1)
    for (let n = 0; n < 3; n++) {
      const selected = observe(select({ job: jobs.receiving(), stop: aborted(signal) }))
      await settle()
      jobs.trySend(n)
      await settle()
      expect(describeSelect(selected), 'a job has arrived, and the signal is not aborted').toBe(`job: ${n}`)
    }
    expect(listeners(), 'the select must withdraw an `aborted` operation that loses, which removes its listener').toBe(
      0,
    )
  })
})

describe('both ends of one channel', () => {
  test('a select never sends to itself', async () => {
    const meeting = traced('meeting', Channel<string>, 0)
    const selected = observe(select({ sent: meeting.sending('mine'), received: meeting.receiving() }))
    await settle()
    expect(
      describeSelect(selected),
      'the select received its own message: attempt all operations before you wait for any',
    ).toBe('waits')
    expect(meeting.trySend('hello'), 'the select is waiting to receive').toBe(true)
    await settle()
    expect(describeSelect(selected), 'another task has sent a message').toBe('received: hello')
    expect(meeting.tryReceive(), 'the losing send must be withdrawn').toBe(EMPTY)
  })

  test('two selects meet on a rendezvous channel: one sends, and the other receives', async () => {
    const meeting = traced('meeting', Channel<string>, 0)
    const first = observe(select({ sent: meeting.sending('from the first'), received: meeting.receiving() }))
    await settle()
    const second = observe(select({ sent: meeting.sending('from the second'), received: meeting.receiving() }))
    await settle()
    expect(describeSelect(second), 'the first select is waiting to receive, so the second can send').toBe('sent: done')
    expect(describeSelect(first), 'the first select must receive from the second').toBe('received: from the second')
    expect(meeting.tryReceive(), 'the losing send must be withdrawn').toBe(EMPTY)
    expect(meeting.trySend('anybody?'), 'the losing receive must be withdrawn').toBe(false)
  })
})

describe('when an operation fails', () => {
  test('select rejects with its error, and no other operation takes effect', async () => {
    const [closed, jobs] = [traced('closed', Channel<string>, 1), traced('jobs', Channel<string>, 1)]
    closed.close()
    jobs.trySend('a job')
    const selected = observe(select({ sent: closed.sending('a result'), job: jobs.receiving() }))
    await settle()
    expect(
      selected.error,
      'an error that `attempt` throws must propagate, so that the select rejects with it',
    ).toBeInstanceOf(ChannelClosed)
    expect(jobs.tryReceive(), 'the select has failed: it must not have taken the job').toBe('a job')
  })

  test('an operation that would fail is not attempted after an earlier one completes', async () => {
    const [closed, jobs] = [traced('closed', Channel<string>, 1), traced('jobs', Channel<string>, 1)]
    closed.close()
    jobs.trySend('a job')
    const selected = observe(select({ job: jobs.receiving(), sent: closed.sending('a result') }))
    await settle()
    expect(describeSelect(selected), 'the first operation is ready, so no later one may be attempted').toBe(
      'job: a job',
    )
  })

  test('a failure during the wait withdraws the others', async () => {
    const clock = new TracedClock()
    const [full, jobs] = [traced('full', Channel<string>, 0), traced('jobs', Channel<string>, 1)]
    const selected = observe(
      select({ job: jobs.receiving(), sent: full.sending('a result'), timeout: after(clock, 1_000) }),
    )
    await settle()
    full.close()
    await settle()
    expect(selected.error, 'when a waiting operation fails, the select must fail with the same error').toBeInstanceOf(
      ChannelClosed,
    )
    jobs.trySend('a job')
    expect(jobs.tryReceive(), 'when one operation fails, the select must withdraw all the others').toBe('a job')
    expect(clock.pending, 'when one operation fails, the select must withdraw all the others').toBe(0)
  })

  test('a message sent right after the failure, in the same turn, is not lost', async () => {
    const [full, jobs] = [traced('full', Channel<string>, 0), traced('jobs', Channel<string>, 1)]
    const selected = observe(select({ job: jobs.receiving(), sent: full.sending('a result') }))
    await settle()
    full.close()
    jobs.trySend('a job')
    await settle()
    expect(describeSelect(selected), 'the send failed first, so the select fails').toBe('rejects: ChannelClosed')
    expect(
      jobs.tryReceive(),
      'the failed select has swallowed a message: its receive was withdrawn too late or not at all. ' +
        'Withdraw it synchronously inside `fail`',
    ).toBe('a job')
  })
})
