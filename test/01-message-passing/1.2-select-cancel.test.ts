import { describe, expect, test } from 'vitest'
import { Channel, ChannelClosed, EMPTY } from '#message-passing/channel'
import { after } from '#message-passing/clock'
import { select } from '#message-passing/select'
import { countListeners } from '../harness/listeners.ts'
import { expectImmediate, observe, settle } from '../harness/observe.ts'
import { TracedClock, traced } from '../harness/traced.ts'
import { describeSelect } from './fixtures/describe-select.ts'

describe('cancelling a select', () => {
  test('cancelling a waiting select withdraws every operation', async () => {
    const clock = new TracedClock()
    const [jobs, full] = [traced('jobs', Channel<string>, 1), traced('full', Channel<string>, 0)]
    const controller = traced('controller', AbortController)
    const operations = { job: jobs.receiving(), result: full.sending('a result'), timeout: after(clock, 1_000) }
    const selected = observe(select(operations, controller.signal))
    await settle()
    expect(describeSelect(selected), 'none of the three operations can complete yet').toBe('waits')
    controller.abort('enough')
    await settle()
    expect(
      describeSelect(selected),
      'when its signal is aborted, a waiting select must reject with `signal.reason`',
    ).toBe('rejects: enough')
    jobs.trySend('a job')
    expect(
      jobs.tryReceive(),
      'an abort must withdraw every operation, or the abandoned receive takes the next message',
    ).toBe('a job')
    expect(
      full.tryReceive(),
      'an abort must withdraw every operation, or the abandoned send still delivers its message',
    ).toBe(EMPTY)
    expect(clock.pending, 'an abort must withdraw every operation, including the timer').toBe(0)
  })

  test('a message sent right after the cancellation, in the same turn, is not lost', async () => {
    const jobs = traced('jobs', Channel<string>, 1)
    const controller = traced('controller', AbortController)
    const selected = observe(select({ job: jobs.receiving() }, controller.signal))
    await settle()
    controller.abort('enough')
    jobs.trySend('a job')
    await settle()
    expect(describeSelect(selected), 'the abort came first, so the select rejects with its reason').toBe(
      'rejects: enough',
    )
    expect(
      jobs.tryReceive(),
      'the cancelled select has swallowed a message: its receive was withdrawn too late or not at all. ' +
        'Withdraw synchronously in the abort listener',
    ).toBe('a job')
  })

  test('a message sent right before the cancellation, in the same turn, is delivered', async () => {
    const jobs = traced('jobs', Channel<string>, 1)
    const controller = traced('controller', AbortController)
    const selected = observe(select({ job: jobs.receiving() }, controller.signal))
    await settle()
    jobs.trySend('a job')
    controller.abort('too late')
    await settle()
    expect(describeSelect(selected), 'the job was taken before the abort, so rejecting would lose it').toBe(
      'job: a job',
    )
  })

  test('a shared signal cancels every waiting select, even after others have completed', async () => {
    const [jobs, first, second] = [
      traced('jobs', Channel<string>, 1),
      traced('first', Channel<string>, 1),
      traced('second', Channel<string>, 1),
    ]
    const controller = traced('controller', AbortController)
    const earliest = observe(select({ job: jobs.receiving() }, controller.signal))
    const waiting = [first, second].map((channel) =>
      observe(select({ message: channel.receiving() }, controller.signal)),
    )
    const last = observe(select({ job: jobs.receiving() }, controller.signal))
    await settle()
    jobs.trySend('a job')
    jobs.trySend('another')
    await settle()
    expect([earliest, last].map(describeSelect), 'there is a job for each').toEqual(['job: a job', 'job: another'])
    controller.abort('enough')
    await settle()
    const rule =
      'selects can share a signal, so each must add its own listener with addEventListener, and remove only that one'
    expect(waiting.map(describeSelect), rule).toEqual(['rejects: enough', 'rejects: enough'])
  })

  test('a completed select removes its abort listener', async () => {
    const { signal } = new AbortController()
    const listeners = countListeners(signal)
    const jobs = traced('jobs', Channel<number>, 1)
    jobs.trySend(0)
    await expectImmediate(select({ job: jobs.receiving() }, signal), 'a message is available')
    expect(listeners(), 'this select never waited, so it needs no listener').toBe(0)
    for (let n = 1; n <= 3; n++) {
      const selected = observe(select({ job: jobs.receiving() }, signal))
      await settle()
      jobs.trySend(n)
      await settle()
      expect(describeSelect(selected), 'a job has arrived, and the signal is not aborted').toBe(`job: ${n}`)
    }
    expect(
      listeners(),
      'a select must remove its abort listener when an operation completes, passing the same function that it added',
    ).toBe(0)
  })

  test('a failed select removes its abort listener', async () => {
    const { signal } = new AbortController()
    const listeners = countListeners(signal)
    const full = traced('full', Channel<number>, 0)
    const selected = observe(select({ sent: full.sending(1) }, signal))
    await settle()
    full.close()
    await settle()
    expect(selected.error, 'when a waiting operation fails, the select must fail with the same error').toBeInstanceOf(
      ChannelClosed,
    )
    expect(
      listeners(),
      'a failed operation ends the select like a completed one: it must withdraw the others and remove the abort listener',
    ).toBe(0)
  })
})
