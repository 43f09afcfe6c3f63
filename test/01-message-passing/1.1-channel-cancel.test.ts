import { describe, expect, test } from 'vitest'
import { Channel, ChannelClosed, EMPTY } from '#message-passing/channel'
import { observe, outcome, settle, waitFor } from '../harness/observe.ts'
import { traced } from '../harness/traced.ts'

describe('withdrawing a wait', () => {
  test('the function that `wait` returns removes the waiter from its queue', () => {
    const channel = traced('channel', Channel<string>, 0)
    const notified: unknown[] = []
    const completion = {
      complete: (value: unknown) => notified.push(value),
      fail: (error: unknown) => notified.push(error),
    }
    const withdrawReceiver = waitFor(channel.receiving(), completion)
    const rule = 'the function that `wait` returns must work when called on its own; a bare method loses its `this`'
    expect(() => withdrawReceiver(), rule).not.toThrow()
    expect(
      channel.trySend('a'),
      'the function that `wait` returns must remove the receiver from the wait queue, so that trySend finds none',
    ).toBe(false)
    const withdrawSender = waitFor(channel.sending('b'), completion)
    expect(() => withdrawSender(), rule).not.toThrow()
    expect(channel.tryReceive(), 'the sender has withdrawn, so its message must not be received').toBe(EMPTY)
    channel.close()
    expect(notified, 'a withdrawn waiter must not be notified, even by close').toEqual([])
  })
})

describe('cancelling a wait', () => {
  test('a receive whose signal is already aborted takes no message', async () => {
    const channel = traced('channel', Channel<string>, 1)
    channel.trySend('a')
    const cancelled = observe(channel.receive(AbortSignal.abort('enough')))
    await settle()
    expect(outcome(cancelled), 'the signal was aborted before the call').toBe('rejects: enough')
    expect(channel.tryReceive(), 'the message must still be there').toBe('a')
  })

  test('a cancelled receive does not swallow the next message', async () => {
    const channel = traced('channel', Channel<string>, 1)
    const controller = traced('controller', AbortController)
    const cancelled = observe(channel.receive(controller.signal))
    const uncancelled = observe(channel.receive())
    await settle()
    controller.abort('enough')
    await settle()
    expect(outcome(cancelled), 'an aborted receive rejects with the reason of its signal').toBe('rejects: enough')
    expect(channel.trySend('hello'), 'a receiver is still waiting, so trySend must succeed').toBe(true)
    await settle()
    expect(
      outcome(uncancelled),
      channel.size === 0
        ? 'the message went to the cancelled receiver instead of the waiting one'
        : 'the message went into the buffer although a receiver was waiting',
    ).toBe('resolves with hello')
    expect(channel.trySend('next'), 'no receiver is waiting, and the buffer has room').toBe(true)
    expect(channel.tryReceive(), 'no receiver was waiting, so the message must be in the buffer').toBe('next')
  })

  test('a send whose signal is already aborted sends nothing, even if there is room', async () => {
    const channel = traced('channel', Channel<string>, 1)
    const cancelled = observe(channel.send('a', AbortSignal.abort('enough')))
    await settle()
    expect(outcome(cancelled), 'the signal was aborted before the call').toBe('rejects: enough')
    expect(channel.tryReceive(), 'the message of a cancelled send must never arrive').toBe(EMPTY)
  })

  test('the message of a cancelled send never arrives, and later senders move up', async () => {
    const channel = traced('channel', Channel<string>, 1)
    channel.trySend('a')
    const controller = traced('controller', AbortController)
    const cancelled = observe(channel.send('b', controller.signal))
    const behind = observe(channel.send('c'))
    await settle()
    controller.abort('enough')
    await settle()
    expect(outcome(cancelled), 'an aborted send rejects with the reason of its signal').toBe('rejects: enough')
    const received = [channel.tryReceive(), channel.tryReceive(), channel.tryReceive()]
    expect(received, 'the send of b was cancelled: is it still in the wait queue?').toEqual(['a', 'c', EMPTY])
    await settle()
    expect(behind.state, 'c was received: its send must complete').toBe('done')
  })

  test('a waiter behind two cancelled waiters is served next', async () => {
    const [full, empty] = [traced('full', Channel<string>, 1), traced('empty', Channel<string>, 1)]
    full.trySend('a')
    const controller = traced('controller', AbortController)
    for (const message of ['b', 'c']) observe(full.send(message, controller.signal))
    const sent = observe(full.send('d'))
    for (let n = 0; n < 2; n++) observe(empty.receive(controller.signal))
    const received = observe(empty.receive())
    await settle()
    controller.abort('enough')
    const messages = [full.tryReceive(), full.tryReceive(), full.tryReceive()]
    expect(messages, 'the consecutive sends of b and c were cancelled').toEqual(['a', 'd', EMPTY])
    expect(empty.trySend('hello'), 'a receiver is still waiting behind the two cancelled ones').toBe(true)
    await settle()
    expect(sent.state, 'd was received: its send must complete').toBe('done')
    expect(outcome(received), 'the message must go to the only receiver that is still waiting').toBe(
      'resolves with hello',
    )
  })

  test('a loop over `messages` throws the reason when its signal is aborted, and loses no message', async () => {
    const channel = traced('channel', Channel<string>, 2)
    const controller = traced('controller', AbortController)
    const received: string[] = []
    const loop = async () => {
      for await (const message of channel.messages(controller.signal)) received.push(message)
    }
    const looping = observe(loop())
    channel.trySend('a')
    await settle()
    controller.abort('enough')
    await settle()
    expect(outcome(looping), 'the abort must end the loop').toBe('rejects: enough')
    channel.trySend('b')
    expect(received, 'the loop must receive a, which was sent before the abort, but not b').toEqual(['a'])
    expect(channel.tryReceive(), 'the loop has ended, so the message must be in the buffer').toBe('b')
  })

  test('aborting a signal after the wait has ended has no effect', async () => {
    const channel = traced('channel', Channel<string>, 1)
    const controller = traced('controller', AbortController)
    const received = observe(channel.receive(controller.signal))
    await settle()
    const sent = observe(channel.send('a', controller.signal))
    await settle()
    expect(sent.state, 'a receiver was waiting, so the send must complete').toBe('done')
    controller.abort('too late')
    await settle()
    expect(outcome(received), 'the message came before the abort').toBe('resolves with a')
    expect(channel.trySend('b'), 'no receiver is waiting, and the buffer has room').toBe(true)
    expect(channel.size, 'no receiver is waiting, so the message must be buffered').toBe(1)
  })
})

const hint = 'notify the waiter synchronously, not in a later microtask'

describe('an abort right after a wait ends, in the same turn', () => {
  test('a receiver keeps the message that it was given', async () => {
    const channel = traced('channel', Channel<string>, 1)
    const controller = traced('controller', AbortController)
    const received = observe(channel.receive(controller.signal))
    await settle()
    expect(channel.trySend('a'), 'a receiver is waiting, so trySend must succeed').toBe(true)
    controller.abort('too late')
    await settle()
    expect(outcome(received), `trySend returned true, but the message was lost: ${hint}`).toBe('resolves with a')
  })

  test('a send whose message was received still completes', async () => {
    const channel = traced('channel', Channel<string>, 0)
    const controller = traced('controller', AbortController)
    const sent = observe(channel.send('a', controller.signal))
    await settle()
    expect(channel.tryReceive(), 'a sender is waiting with this message').toBe('a')
    controller.abort('too late')
    await settle()
    expect(sent.state, `the message was received, and its send must complete: ${hint}`).toBe('done')
  })

  test('senders and receivers that were waiting at the close see the close, not the abort', async () => {
    const [full, empty] = [traced('full', Channel<string>, 0), traced('empty', Channel<string>, 0)]
    const controller = traced('controller', AbortController)
    const sent = observe(full.send('a', controller.signal))
    const received = observe(empty.receive(controller.signal))
    await settle()
    full.close()
    empty.close()
    controller.abort('too late')
    await settle()
    expect(sent.error, 'close must fail every waiting sender with ChannelClosed, before it returns').toBeInstanceOf(
      ChannelClosed,
    )
    expect(outcome(received), 'close must complete every waiting receiver with CLOSED, before it returns').toBe(
      'resolves with CLOSED',
    )
  })
})
