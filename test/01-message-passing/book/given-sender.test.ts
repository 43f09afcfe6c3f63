import { expect, test } from 'vitest'
import { Channel, ChannelClosed, CLOSED } from '#message-passing/channel'
import { Sender } from '#message-passing/sender'
import { observe, settle } from '../../harness/observe.ts'

test('a channel closes when its last sender is disposed of, in any order, and buffered messages still arrive', async () => {
  const channel = new Channel<string>(2)
  const first = new Sender(channel)
  const second = first.clone()
  first[Symbol.dispose]()
  const third = second.clone()
  await third.send('a')
  second[Symbol.dispose]()
  second[Symbol.dispose]()
  expect(channel.closed, 'the third one may still send').toBe(false)
  expect(third.trySend('b')).toBe(true)
  third[Symbol.dispose]()
  expect(channel.closed).toBe(true)
  expect([await channel.receive(), await channel.receive(), await channel.receive()]).toEqual(['a', 'b', CLOSED])
})

test('a waiting receiver gets CLOSED when the last sender is disposed of', async () => {
  const channel = new Channel<string>(0)
  const receiving = observe(channel.receive())
  {
    using _ = new Sender(channel)
    await settle()
    expect(receiving.state).toBe('waiting')
  }
  await settle()
  expect(receiving.value).toBe(CLOSED)
})

test('a disposed sender can neither send nor clone, even while other senders exist', async () => {
  const channel = new Channel<string>(2)
  const disposed = new Sender(channel)
  using _ = disposed.clone()
  disposed[Symbol.dispose]()
  await expect(disposed.send('a')).rejects.toThrow(ChannelClosed)
  expect(() => disposed.trySend('a')).toThrow(ChannelClosed)
  expect(() => disposed.clone()).toThrow(ChannelClosed)
  expect([channel.size, channel.closed]).toEqual([0, false])
})
