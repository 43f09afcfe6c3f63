import { describe, expect, test } from 'vitest'
import { Broadcast } from '#message-passing/broadcast'
import { ChannelClosed, CLOSED } from '#message-passing/channel'
import { countRetained } from '../harness/gc.ts'
import { expectImmediate, observe, settle } from '../harness/observe.ts'
import { traced } from '../harness/traced.ts'
import { describeReceive, expectResults, expectToReceive } from './fixtures/describe-receive.ts'

describe('publishing', () => {
  test('every subscriber receives every message, in the order in which they were published', async () => {
    const broadcast = traced('broadcast', Broadcast<string>, 4)
    const subscribers = [broadcast.subscribe(), broadcast.subscribe()]
    for (const message of ['a', 'b', 'c']) broadcast.publish(message)
    for (const subscriber of subscribers) {
      await expectToReceive(
        subscriber,
        ['a', 'b', 'c'],
        'each subscriber must get every message from its own cursor on, with `missed` 0 while nothing was overwritten',
      )
    }
  })

  test('one message wakes all waiting subscribers', async () => {
    const broadcast = traced('broadcast', Broadcast<string>, 4)
    const waiting = [broadcast.subscribe(), broadcast.subscribe(), broadcast.subscribe()].map((subscriber) =>
      observe(subscriber.receive()),
    )
    await settle()
    broadcast.publish('news')
    await settle()
    const rule = 'all three waiting subscribers must get the message: does publish notify them?'
    expectResults(waiting.map(describeReceive), ['news', 'news', 'news'], rule)
  })

  test('a subscriber receives what is published after it subscribed, and nothing older', async () => {
    const broadcast = traced('broadcast', Broadcast<string>, 4)
    broadcast.publish('old')
    const subscriber = broadcast.subscribe()
    const received = observe(subscriber.receive())
    await settle()
    expect(received.state, 'the only message was published before the subscription').toBe('waiting')
    broadcast.publish('new')
    await settle()
    expect(describeReceive(received), 'messages from before the subscription must not count as missed').toBe('new')
  })

  test('messages are counted even without subscribers', () => {
    const broadcast = traced('broadcast', Broadcast<string>, 2)
    for (const message of ['a', 'b', 'c']) broadcast.publish(message)
    expect(broadcast.published, '`published` must count every message, even without subscribers').toBe(3)
  })

  test('any value can be a message, including undefined and null', async () => {
    const broadcast = traced('broadcast', Broadcast<unknown>, 8)
    const subscriber = broadcast.subscribe()
    for (const message of [undefined, null, 0, '']) broadcast.publish(message)
    const rule = 'is a message mistaken for "nothing" because it is falsy?'
    await expectToReceive(subscriber, ['undefined', 'null', '0', 'an empty string'], rule)
  })
})

describe('falling behind', () => {
  test('a slow subscriber does not affect a fast one', async () => {
    const broadcast = traced('broadcast', Broadcast<number>, 2)
    const [fast, slow] = [broadcast.subscribe(), broadcast.subscribe()]
    for (let n = 0; n < 10; n++) {
      broadcast.publish(n)
      await expectToReceive(
        fast,
        [String(n)],
        'a subscriber that keeps up must get every message, even after the ring wraps around at `capacity`',
      )
    }
    await expectToReceive(
      slow,
      ['8 (missed 8)'],
      'only the last `capacity` messages are retained: a subscriber that lags must get the oldest of them, and `missed` must count those that it skipped',
    )
  })

  test('a subscriber can be `capacity` messages behind and miss none', async () => {
    const broadcast = new Broadcast<number>(3)
    const subscriber = broadcast.subscribe()
    for (const n of [0, 1, 2]) broadcast.publish(n)
    await expectToReceive(subscriber, ['0', '1', '2'], 'all three messages are retained, so none is missed')
  })

  test('a subscriber that lags further misses the oldest messages, and learns how many', async () => {
    const broadcast = new Broadcast<number>(3)
    const subscriber = broadcast.subscribe()
    for (const n of [0, 1, 2, 3, 4]) broadcast.publish(n)
    const rule = '0 and 1 were overwritten, so the oldest retained message is 2'
    await expectToReceive(subscriber, ['2 (missed 2)', '3', '4'], rule)
  })

  test('each gap is reported once, with its own count', async () => {
    const broadcast = traced('broadcast', Broadcast<number>, 2)
    const subscriber = broadcast.subscribe()
    for (const n of [0, 1, 2]) broadcast.publish(n)
    await expectToReceive(subscriber, ['1 (missed 1)'], '0 was overwritten, so 1 is the oldest')
    for (const n of [3, 4, 5, 6]) broadcast.publish(n)
    const rule = '2 to 4 were missed: `missed` counts only the gap right before a message'
    await expectToReceive(subscriber, ['5 (missed 3)', '6'], rule)
  })

  test('the publisher never waits, however far behind its subscribers are', async () => {
    const broadcast = traced('broadcast', Broadcast<number>, 4)
    const subscriber = broadcast.subscribe()
    for (let n = 0; n < 1_000; n++) {
      expect(broadcast.publish(n), 'publish must return undefined, not a promise').toBe(undefined)
    }
    const rule = 'the subscriber must learn that it missed 996 messages'
    await expectToReceive(subscriber, ['996 (missed 996)'], rule)
  })

  test('overwritten messages can be garbage collected', async () => {
    const copies: WeakRef<object>[] = []
    const broadcast = new Broadcast<{ readonly n: number }>(4, ({ n }) => {
      const copy = { n }
      copies.push(new WeakRef(copy))
      return copy
    })
    const subscriber = broadcast.subscribe()
    for (let n = 0; n < 1_000; n++) broadcast.publish({ n })
    const rule = 'only the last 4 of 1,000 messages can be received: what still references the others?'
    expect(await countRetained(copies), rule).toBeLessThan(100)
    await expectToReceive(subscriber, ['{"n":996} (missed 996)'], 'the last four are kept')
  })
})

describe('closing', () => {
  test('subscribers drain the retained messages, and then receive CLOSED', async () => {
    const broadcast = new Broadcast<number>(2)
    const subscriber = broadcast.subscribe()
    for (const n of [0, 1, 2]) broadcast.publish(n)
    broadcast.close()
    expect(broadcast.closed, '`closed` must be true after close').toBe(true)
    const rule = 'a subscriber must get CLOSED only after it has received the retained messages'
    await expectToReceive(subscriber, ['1 (missed 1)', '2', 'CLOSED', 'CLOSED'], rule)
  })

  test('waiting subscribers receive CLOSED', async () => {
    const broadcast = traced('broadcast', Broadcast<number>, 2)
    const subscribers = [broadcast.subscribe(), broadcast.subscribe()]
    broadcast.publish(0)
    for (const subscriber of subscribers) await expectToReceive(subscriber, ['0'], 'a message was published')
    const waiting = subscribers.map((subscriber) => observe(subscriber.receive()))
    await settle()
    broadcast.close()
    await settle()
    const rule = 'close must notify waiting subscribers, or they wait forever'
    expectResults(waiting.map(describeReceive), ['CLOSED', 'CLOSED'], rule)
  })

  test('a subscriber that joins after the close receives CLOSED', async () => {
    const broadcast = traced('broadcast', Broadcast<number>, 2)
    broadcast.publish(0)
    broadcast.close()
    const rule = 'a subscriber must not receive messages from before its subscription'
    await expectToReceive(broadcast.subscribe(), ['CLOSED'], rule)
  })

  test('nothing can be published after the close', async () => {
    const broadcast = traced('broadcast', Broadcast<number>, 2)
    const subscriber = broadcast.subscribe()
    broadcast.close()
    expect(() => broadcast.publish(0), 'publish must throw ChannelClosed once the broadcast is closed').toThrow(
      ChannelClosed,
    )
    expect(broadcast.published, 'the rejected message must not be counted').toBe(0)
    await expectToReceive(subscriber, ['CLOSED'], 'the rejected message must not arrive')
  })

  test('a loop over a subscription ends when the broadcast is closed and drained', async () => {
    const broadcast = traced('broadcast', Broadcast<number>, 4)
    const subscriber = broadcast.subscribe()
    const values: number[] = []
    const consume = async () => {
      for await (const { value } of subscriber) values.push(value)
    }
    const consumed = observe(consume())
    for (const n of [0, 1, 2]) broadcast.publish(n)
    broadcast.close()
    await settle()
    expect(values, 'the loop receives what was published before the close').toEqual([0, 1, 2])
    expect(consumed.state, 'the loop must end').toBe('done')
  })
})

describe('no two tasks share an object', () => {
  test('subscribers do not see the publisher’s later changes to a message', async () => {
    const broadcast = traced('broadcast', Broadcast<{ price: number }>, 4)
    const subscriber = broadcast.subscribe()
    const quote = { price: 1 }
    broadcast.publish(quote)
    quote.price = 2
    await expectToReceive(subscriber, ['{"price":1}'], 'publish must store a copy of the message')
  })

  test('subscribers do not see each other’s changes to a message', async () => {
    const broadcast = traced('broadcast', Broadcast<{ price: number }>, 4)
    const [careless, careful] = [broadcast.subscribe(), broadcast.subscribe()]
    broadcast.publish({ price: 1 })
    const first = await expectImmediate(careless.receive(), 'a message was published')
    if (first !== CLOSED) first.value.price = 2
    await expectToReceive(careful, ['{"price":1}'], 'each subscriber must receive its own copy of the message')
  })

  test('`copy` is called once per published message and once per received message', async () => {
    let copies = 0
    const broadcast = traced('broadcast', Broadcast<string>, 2, (value) => {
      copies++
      return value
    })
    const [reader, _idle] = [broadcast.subscribe(), broadcast.subscribe()]
    for (const message of ['a', 'b', 'c']) broadcast.publish(message)
    expect(copies, 'three messages were published, and none was received').toBe(3)
    await expectToReceive(reader, ['b (missed 1)', 'c'], 'two are kept')
    expect(copies, 'three were published and two received; a missed message needs no copy').toBe(5)
  })
})

test('if `copy` throws, publish throws that error and publishes nothing', async () => {
  const broadcast = traced('broadcast', Broadcast<string>, 2, (value) => {
    if (value === 'bad') throw new TypeError('no copy of this')
    return value
  })
  const subscriber = broadcast.subscribe()
  broadcast.publish('a')
  const rule = 'publish must throw what the copy threw'
  expect(() => broadcast.publish('bad'), rule).toThrow('no copy of this')
  expect(broadcast.published, 'a message that could not be copied must not count: copy it first').toBe(1)
  broadcast.publish('b')
  await expectToReceive(subscriber, ['a', 'b'], 'a failed publish must not use a slot or count as missed')
})
