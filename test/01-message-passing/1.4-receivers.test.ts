import { describe, expect, test } from 'vitest'
import { Broadcast } from '#message-passing/broadcast'
import { Channel } from '#message-passing/channel'
import { after } from '#message-passing/clock'
import type { Receiver } from '#message-passing/receiver'
import { select } from '#message-passing/select'
import { Watch } from '#message-passing/watch'
import { countListeners } from '../harness/listeners.ts'
import { expectImmediate, observe, outcome, settle } from '../harness/observe.ts'
import { TracedClock, traced } from '../harness/traced.ts'
import { describeReceive, expectResults } from './fixtures/describe-receive.ts'
import { describeSelect } from './fixtures/describe-select.ts'

/** A common interface to a broadcast and a watch. */
interface Source {
  /** Publishes or sets 'first' on the first call, and 'second' on the next. */
  change(): void
  close(): void
  /** Returns a receiver that is up to date. */
  receiver(): Promise<Receiver<unknown>>
}

const changes = ['first', 'second'] as const

function broadcastSource(): Source {
  const broadcast = traced('broadcast', Broadcast<string>, 4)
  return {
    change: () => broadcast.publish(changes[broadcast.published] ?? 'more'),
    close: () => broadcast.close(),
    receiver: async () => broadcast.subscribe(),
  }
}

function watchSource(): Source {
  const watch = traced('watch', Watch<string>, 'initial')
  let count = 0
  return {
    change: () => watch.set(changes[count++] ?? 'more'),
    close: () => watch.close(),
    receiver: async () => {
      const watcher = watch.watcher()
      await expectImmediate(
        watcher.receive(),
        'a new watcher has seen no version yet, so it must receive the current value immediately',
      )
      return watcher
    },
  }
}

/** Returns the received message, unwrapping it if it is a `Delivery`. */
function messageOf(received: unknown): unknown {
  return typeof received === 'object' && received !== null && 'value' in received ? received.value : received
}

const sources: Record<string, () => Source> = {
  'a subscriber of a broadcast': broadcastSource,
  'a watcher of a watch': watchSource,
}

describe.each(Object.entries(sources))('%s', (_name, source) => {
  test('with two concurrent receives gets one change in each', async () => {
    const { change, receiver } = source()
    const subscriber = await receiver()
    const receives = [observe(subscriber.receive()), observe(subscriber.receive())]
    await settle()
    change()
    await settle()
    const rule =
      'a change must wake the waiting receives, and count as seen once the first has taken it, so that the second keeps waiting'
    expectResults(receives.map(describeReceive), ['first', 'waits'], rule)
    change()
    await settle()
    expectResults(receives.map(describeReceive), ['first', 'second'], 'each receive must get one change, in order')
  })

  test('loses no change when a waiting receive is cancelled', async () => {
    const { change, receiver } = source()
    const subscriber = await receiver()
    const controller = traced('controller', AbortController)
    const cancelled = observe(subscriber.receive(controller.signal))
    await settle()
    controller.abort('enough')
    await settle()
    expect(outcome(cancelled), 'an aborted receive rejects with the reason of its signal').toBe('rejects: enough')
    change()
    await settle()
    const received = await expectImmediate(
      subscriber.receive(),
      'the change was swallowed by a receive that was cancelled',
    )
    expect(messageOf(received), 'the next receive must get the change').toBe('first')
  })

  test('gets a change made right before its receive is aborted, in the same turn', async () => {
    const { change, receiver } = source()
    const subscriber = await receiver()
    const controller = traced('controller', AbortController)
    const received = observe(subscriber.receive(controller.signal))
    await settle()
    change()
    controller.abort('too late')
    await settle()
    const rule = 'the change came before the abort: notify waiters synchronously'
    expect(describeReceive(received), rule).toBe('first')
  })

  test('loses no change to a receive whose signal is already aborted', async () => {
    const { change, receiver } = source()
    const subscriber = await receiver()
    change()
    const cancelled = observe(subscriber.receive(AbortSignal.abort('enough')))
    await settle()
    expect(outcome(cancelled), 'the signal was aborted before the call').toBe('rejects: enough')
    expect(
      messageOf(await expectImmediate(subscriber.receive(), 'the change must still be there')),
      'the cancelled receive must not take the change',
    ).toBe('first')
  })

  test('leaves no listener on the signal of a completed receive', async () => {
    const { change, receiver } = source()
    const subscriber = await receiver()
    const { signal } = new AbortController()
    const listeners = countListeners(signal)
    const received = observe(subscriber.receive(signal))
    await settle()
    change()
    await settle()
    expect(describeReceive(received), 'the waiting receive must get the change').toBe('first')
    expect(listeners(), 'each receive leaves a listener behind').toBe(0)
  })

  test('that loses a select still receives the next change', async () => {
    const { change, receiver } = source()
    const subscriber = await receiver()
    const jobs = traced('jobs', Channel<string>, 1)
    const selected = observe(select({ change: subscriber.receiving(), job: jobs.receiving() }))
    await settle()
    jobs.trySend('a job')
    await settle()
    expect(describeSelect(selected), 'a job came, and no change').toBe('job: a job')
    change()
    await settle()
    const received = await expectImmediate(subscriber.receive(), 'the change went to a select that had ended')
    expect(messageOf(received), 'the next receive must get the change').toBe('first')
  })

  test('keeps its change when it loses a select to another receiver', async () => {
    const { change, receiver } = source()
    const [first, second] = [await receiver(), await receiver()]
    const selected = observe(select({ first: first.receiving(), second: second.receiving() }))
    await settle()
    change()
    await settle()
    const winner = describeSelect(selected).split(':')[0]
    expect(winner, 'one change makes both ready, and the first to wait must win').toBe('first')
    const received = await expectImmediate(second.receive(), 'the losing receiver’s change was consumed')
    expect(messageOf(received), 'the second receiver has not received the change yet').toBe('first')
  })

  test('can be used in a select with a timeout', async () => {
    const clock = new TracedClock()
    const { change, receiver } = source()
    const subscriber = await receiver()
    const selected = observe(select({ change: subscriber.receiving(), timeout: after(clock, 100) }))
    await clock.advance(50)
    change()
    await settle()
    expect(describeSelect(selected).split(':')[0], 'the change came at 50 ms, before the timeout').toBe('change')
    expect(clock.pending, 'the losing timer is still set').toBe(0)
  })

  test('that waits in a select gets CLOSED on close', async () => {
    const { change, close, receiver } = source()
    const subscriber = await receiver()
    change()
    expect(messageOf(await expectImmediate(subscriber.receive(), 'there was a change')), 'the only change').toBe(
      'first',
    )
    const jobs = traced('jobs', Channel<string>, 1)
    const selected = observe(select({ change: subscriber.receiving(), job: jobs.receiving() }))
    await settle()
    close()
    await settle()
    expect(
      describeSelect(selected),
      'close must wake the waiting receivers, and one that has seen every change must get CLOSED',
    ).toBe('change: CLOSED')
  })
})
