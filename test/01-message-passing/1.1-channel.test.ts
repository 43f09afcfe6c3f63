import { describe, expect, test } from 'vitest'
import { Channel, EMPTY } from '#message-passing/channel'
import { showOnFailure } from '../harness/input.ts'
import { expectImmediate, observe, outcome, settle } from '../harness/observe.ts'
import { traced } from '../harness/traced.ts'

describe('without waiting', () => {
  test('messages are received in the order in which they were sent', () => {
    const channel = traced('channel', Channel<string>, 3)
    for (const message of ['a', 'b', 'c']) channel.trySend(message)
    const received = [channel.tryReceive(), channel.tryReceive(), channel.tryReceive()]
    expect(
      received,
      'trySend must buffer a message while there is room, and tryReceive must remove and return the oldest one',
    ).toEqual(['a', 'b', 'c'])
  })

  test('a full channel rejects a message and keeps its buffer', () => {
    const channel = traced('channel', Channel<string>, 2)
    for (const message of ['a', 'b'])
      expect(
        channel.trySend(message),
        `trySend must buffer ${message} and return true, because the buffer holds fewer than \`capacity\` messages`,
      ).toBe(true)
    expect(channel.trySend('c'), 'trySend must return false when the buffer holds `capacity` messages').toBe(false)
    expect(channel.size, 'a rejected message must not be buffered').toBe(2)
    const received = [channel.tryReceive(), channel.tryReceive(), channel.tryReceive()]
    expect(received, 'tryReceive must return the accepted messages, and then EMPTY while the channel is open').toEqual([
      'a',
      'b',
      EMPTY,
    ])
  })

  test('an empty, open channel returns EMPTY', () => {
    const received = traced('channel', Channel<string>, 1).tryReceive()
    expect(received, 'with no message available, tryReceive must return EMPTY, and CLOSED only after close').toBe(EMPTY)
  })

  test('any value can be a message, including undefined and null', () => {
    const channel = traced('channel', Channel<unknown>, 4)
    for (const message of [undefined, null, 0, '']) channel.trySend(message)
    const received = [1, 2, 3, 4].map(() => channel.tryReceive())
    expect(received, 'any value can be a message, so only the size of the buffer tells whether it is empty').toEqual([
      undefined,
      null,
      0,
      '',
    ])
  })
})

describe('backpressure', () => {
  test.each([0, 1])(
    'with capacity %d, a waiting sender can send undefined, null, 0 and an empty string',
    async (capacity) => {
      const channel = traced('channel', Channel<unknown>, capacity)
      const messages = ['a', undefined, null, 0, '']
      const sends = messages.map((message) => observe(channel.send(message)))
      const received = messages.map(() => channel.tryReceive())
      expect(
        received,
        'tryReceive must return buffered messages first, and then take each waiting sender’s message, even with an empty buffer or a falsy value',
      ).toEqual(messages)
      await settle()
      expect(
        sends.map(outcome),
        'taking a waiting sender’s message must also complete its send, with `completion.complete()`',
      ).toEqual(messages.map(() => 'resolves'))
    },
  )

  test('a send into a full channel waits until a receive makes room', async () => {
    const channel = traced('channel', Channel<string>, 1)
    await expectImmediate(channel.send('a'), 'the buffer has room: the send must not wait')
    const second = observe(channel.send('b'))
    await settle()
    expect(second.state, 'the buffer is full: the second send must wait').toBe('waiting')
    const first = await expectImmediate(channel.receive(), 'the buffer holds a message: the receive must not wait')
    expect(first, 'a receive must return the buffered message before that of a waiting sender').toBe('a')
    await settle()
    expect(
      second.state,
      'a receive that frees a slot must move the first waiting sender’s message into the buffer, and complete that send',
    ).toBe('done')
    expect(channel.tryReceive(), 'the message of a completed send must be in the buffer').toBe('b')
  })

  test('a receive from an empty channel waits until a message is sent', async () => {
    const channel = traced('channel', Channel<string>, 1)
    const received = observe(channel.receive())
    await settle()
    expect(
      received.state,
      'a receive from an empty channel must wait: its `attempt` returns NOT_READY, not EMPTY',
    ).toBe('waiting')
    expect(channel.trySend('hello'), 'a receiver is waiting, so trySend must return true').toBe(true)
    await settle()
    expect(
      outcome(received),
      'a waiting receiver must be in the wait queue, and trySend must complete it with the message instead of buffering it',
    ).toBe('resolves with hello')
    expect(channel.size, 'the message went to the receiver, and must not be in the buffer as well').toBe(0)
  })

  test('a freed slot goes to the sender that has waited longest', async () => {
    const channel = traced('channel', Channel<string>, 1)
    const senders = ['a', 'b', 'c'].map((message) => observe(channel.send(message)))
    await settle()
    const states = senders.map((sender) => sender.state)
    expect(states, 'there is room for a, and b and c must wait').toEqual(['done', 'waiting', 'waiting'])
    expect(channel.tryReceive(), 'a is the oldest message').toBe('a')
    expect(
      channel.trySend('late'),
      'tryReceive must give the freed slot to the waiting sender b, so that a new send finds the buffer full',
    ).toBe(false)
    const received = [channel.tryReceive(), channel.tryReceive(), channel.tryReceive()]
    expect(received, 'waiting senders must be served in FIFO order').toEqual(['b', 'c', EMPTY])
  })

  test('the buffer never holds more than its capacity, however many senders wait', async () => {
    const channel = traced('channel', Channel<string>, 2)
    for (let n = 0; n < 50; n++) observe(channel.send(`message ${n}`))
    await settle()
    for (let n = 0; n < 50; n++) {
      expect(
        channel.size,
        `each receive frees one slot, so it may admit only one waiting sender (the size before receive ${n})`,
      ).toBeLessThanOrEqual(2)
      expect(channel.tryReceive(), 'messages must arrive in FIFO order').toBe(`message ${n}`)
    }
  })

  test('with capacity 0 a send completes only when a receiver takes the message', async () => {
    const channel = traced('channel', Channel<string>, 0)
    expect(channel.trySend('no receiver'), 'without a buffer or a waiting receiver, trySend must fail').toBe(false)
    const sent = observe(channel.send('hello'))
    await settle()
    expect(sent.state, 'no receiver has taken the message, so the send must wait').toBe('waiting')
    expect(channel.tryReceive(), 'there is no buffer: take the message from the waiting sender').toBe('hello')
    await settle()
    expect(sent.state, 'the message was received, so the send must complete').toBe('done')
  })

  test('with capacity 0 a message goes to a waiting receiver', async () => {
    const channel = traced('channel', Channel<string>, 0)
    const received = observe(channel.receive())
    await settle()
    expect(
      channel.trySend('hello'),
      'trySend must look for a waiting receiver before it checks for room, because a handover needs no buffer',
    ).toBe(true)
    await settle()
    expect(outcome(received), 'trySend returned true, so the receiver must have the message').toBe(
      'resolves with hello',
    )
  })
})

describe('many senders, many receivers', () => {
  test('waiting receivers are served in FIFO order', async () => {
    const channel = traced('channel', Channel<string>, 1)
    const receivers = [observe(channel.receive()), observe(channel.receive())]
    await settle()
    channel.trySend('a')
    channel.trySend('b')
    await settle()
    const received = receivers.map(({ value }) => value)
    expect(received, 'each message must go to the longest-waiting receiver, which then leaves the wait queue').toEqual([
      'a',
      'b',
    ])
  })

  test('with five producers and one consumer, every message arrives in its producer’s order', async () => {
    const channel = new Channel<{ producer: number; n: number }>(4)
    showOnFailure(() => 'Input: five producers send 20 messages each into a channel of capacity 4')
    const produce = async (producer: number) => {
      for (let n = 0; n < 20; n++) await channel.send({ producer, n })
    }
    const produceAll = async () => {
      await Promise.all([1, 2, 3, 4, 5].map(produce))
      channel.close()
    }
    const received = new Map<number, number[]>()
    const consume = async () => {
      for await (const { producer, n } of channel) received.set(producer, [...(received.get(producer) ?? []), n])
    }
    await expectImmediate(
      Promise.all([produceAll(), consume()]),
      'a receive must wake a waiting sender, and a send or a close must wake a waiting receiver',
    )
    expect(received.size, 'messages must arrive from all five producers').toBe(5)
    const inOrder = Array.from({ length: 20 }, (_, n) => n)
    for (const [producer, numbers] of received)
      expect(
        numbers,
        `every message of producer ${producer} must arrive in order, including those still buffered at the close: CLOSED comes only after the buffer is drained`,
      ).toEqual(inOrder)
  })
})
