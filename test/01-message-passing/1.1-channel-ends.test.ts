import { describe, expect, test } from 'vitest'
import { Channel, ChannelClosed, CLOSED } from '#message-passing/channel'
import { expectImmediate, type Observed, observe, outcome, settle, waitFor } from '../harness/observe.ts'
import { traced } from '../harness/traced.ts'

describe('closing', () => {
  test('a closed channel can be drained, and returns CLOSED after its last message', async () => {
    const channel = traced('channel', Channel<string>, 2)
    channel.trySend('a')
    channel.trySend('b')
    channel.close()
    const received = await expectImmediate(receiveThree(channel), 'a receive from a closed channel must not wait')
    expect(received, 'buffered messages must still arrive, followed by CLOSED').toEqual(['a', 'b', CLOSED])
    expect(channel.tryReceive(), 'a closed, drained channel must return CLOSED, not EMPTY').toBe(CLOSED)
  })

  test('a send into a closed channel fails', async () => {
    const channel = traced('channel', Channel<string>, 1)
    channel.close()
    expect(channel.closed, '`closed` must be true after close').toBe(true)
    const trySend = () => channel.trySend('a')
    expect(trySend, 'trySend must throw ChannelClosed once the channel is closed').toThrow(ChannelClosed)
    const sent = observe(channel.send('a'))
    await settle()
    expect(sent.error, 'this message will never be received: its send must fail').toBeInstanceOf(ChannelClosed)
    expect(channel.size, 'rejected messages must not be buffered').toBe(0)
  })

  test('waiting receivers get CLOSED when the channel is closed', async () => {
    const channel = traced('channel', Channel<string>, 1)
    const receivers = [observe(channel.receive()), observe(channel.receive())]
    await settle()
    channel.close()
    await settle()
    for (const receiver of receivers) {
      expect(outcome(receiver), 'close must complete every waiting receiver with CLOSED, however many there are').toBe(
        'resolves with CLOSED',
      )
    }
  })

  test('waiting senders fail when the channel is closed, and their messages never arrive', async () => {
    const channel = traced('channel', Channel<string>, 1)
    channel.trySend('in the buffer')
    const waiting = observe(channel.send('waiting'))
    await settle()
    channel.close()
    await settle()
    expect(waiting.error, 'a waiting send must fail, since its message was not sent').toBeInstanceOf(ChannelClosed)
    expect([channel.tryReceive(), channel.tryReceive()], 'the send failed, so its message must not arrive').toEqual([
      'in the buffer',
      CLOSED,
    ])
  })

  test('closing again has no effect', async () => {
    const channel = traced('channel', Channel<string>, 1)
    channel.trySend('a')
    channel.close()
    channel.close()
    const received = [channel.tryReceive(), channel.tryReceive()]
    expect(received, 'buffered messages must survive a second close').toEqual(['a', CLOSED])
  })

  test('a waiter that is withdrawn by an earlier waiter during close is not notified', () => {
    const channel = traced('channel', Channel<string>, 0)
    const notified: string[] = []
    const withdrawals: (() => void)[] = []
    const join = (name: string) => {
      const notify = () => {
        notified.push(name)
        for (const withdraw of withdrawals.splice(0)) withdraw()
      }
      return { complete: notify, fail: notify }
    }
    waitFor(channel.sending('a'), join('the first sender'))
    withdrawals.push(waitFor(channel.sending('b'), join('the second sender')))
    channel.close()
    expect(
      notified,
      'the first sender withdrew the second, which must not be notified: take each waiter from the queue only when its turn comes',
    ).toEqual(['the first sender'])

    const empty = traced('empty', Channel<string>, 0)
    waitFor(empty.receiving(), join('the first receiver'))
    withdrawals.push(waitFor(empty.receiving(), join('the second receiver')))
    empty.close()
    expect(
      notified.slice(1),
      'the first receiver withdrew the second, which must not be notified: take each waiter from the queue only when its turn comes',
    ).toEqual(['the first receiver'])
  })

  test('a waiter that retries when it is notified of the close finds the channel closed', async () => {
    const channel = traced('channel', Channel<string>, 0)
    const retries: Observed<unknown>[] = []
    const sendAgain = () => retries.push(observe(channel.send('b')))
    waitFor(channel.sending('a'), { complete: sendAgain, fail: sendAgain })
    channel.close()
    const empty = traced('empty', Channel<string>, 0)
    const receiveAgain = () => retries.push(observe(empty.receive()))
    waitFor(empty.receiving(), { complete: receiveAgain, fail: receiveAgain })
    empty.close()
    await settle()
    const rule =
      'a retry on a closed channel must not wait: close must mark it closed before it notifies waiters, and a send must then fail even if there is no room'
    expect(retries.length, 'the waiting sender and receiver must each be notified once').toBe(2)
    expect(retries.map(outcome), rule).toEqual(['rejects: ChannelClosed', 'resolves with CLOSED'])
  })
})

describe('a loop over the channel', () => {
  test('ends when the channel is closed and drained', async () => {
    const channel = traced('channel', Channel<string>, 3)
    for (const message of ['a', 'b', 'c']) channel.trySend(message)
    channel.close()
    const received: string[] = []
    const consume = async () => {
      for await (const message of channel) received.push(message)
    }
    await expectImmediate(consume(), 'the channel is closed and drained, so the loop must end')
    expect(received, 'the loop receives what was sent before the close').toEqual(['a', 'b', 'c'])
  })

  test('leaves the channel open when it exits early', async () => {
    const channel = traced('channel', Channel<string>, 3)
    for (const message of ['a', 'b']) channel.trySend(message)
    const consumeOne = async () => {
      for await (const _ of channel) break
    }
    await expectImmediate(consumeOne(), 'a message was in the buffer')
    expect(channel.closed, 'exiting a loop must not close the channel for other receivers').toBe(false)
    expect(channel.tryReceive(), 'the loop took one message, so the next must remain').toBe('b')
  })

  test('loses only the current message when its body throws', async () => {
    const channel = traced('channel', Channel<string>, 3)
    for (const message of ['a', 'b']) channel.trySend(message)
    const consume = async () => {
      for await (const message of channel) throw new Error(`cannot handle ${message}`)
    }
    const consumed = observe(consume())
    await settle()
    expect(consumed.error, 'the loop must throw what its body threw').toMatchObject({ message: 'cannot handle a' })
    expect(channel.tryReceive(), 'the second message was not taken, and must still be there').toBe('b')
  })
})

async function receiveThree<T>(channel: Channel<T>): Promise<(T | typeof CLOSED)[]> {
  return [await channel.receive(), await channel.receive(), await channel.receive()]
}
