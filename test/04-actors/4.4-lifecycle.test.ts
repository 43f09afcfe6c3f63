import { afterEach, describe, expect, test } from 'vitest'
import type { Behaviour } from '#actors/behaviour'
import { Lifecycle } from '#actors/lifecycle'
import { VirtualClock } from '#message-passing/virtual-clock'
import { observe, outcome, settle } from '../harness/observe.ts'
import { traceCalls, traceSetup } from '../harness/traced.ts'
import { ActorFixture } from './fixtures/actor-fixture.ts'

afterEach(settle)

/** A behaviour that takes 10 ms per message. It logs each message and its own stop. */
function slow(fixture: ActorFixture, name: string): Behaviour<string> {
  traceSetup(name, `${name} takes 10 ms for each message`)
  return ({ onStop }) => {
    onStop(() => fixture.log(`${name} ends`))
    return async (message) => {
      await fixture.pause(10)
      fixture.log(`${name} handled ${message}`)
    }
  }
}

/** A slow parent with slow children, each of which has one message to handle. */
function family(fixture: ActorFixture, names: readonly string[]): Behaviour<string> {
  return (context) => {
    for (const name of names) {
      const child = context.spawn(name, slow(fixture, name))
      child.tell('its work')
    }
    return slow(fixture, 'parent')(context)
  }
}

describe('a graceful stop', () => {
  test('drains the mailbox before the actor stops', async () => {
    const fixture = new ActorFixture()
    const worker = traceCalls('worker', fixture.system.spawn('worker', slow(fixture, 'worker')))
    for (const message of ['a', 'b']) worker.tell(message)
    const stopped = observe(worker.stop(1_000))
    await fixture.clock.advance(15)
    expect(outcome(stopped), 'stop must not resolve before the mailbox is drained, unless the deadline has come').toBe(
      'waits',
    )
    await fixture.clock.advance(10)
    expect(outcome(stopped), 'stop must resolve as soon as the mailbox is drained and the actor has ended').toBe(
      'resolves',
    )
    expect(fixture.lines, 'a stop must first await the actor’s `drain`, and then its `end`').toEqual([
      'worker handled a',
      'worker handled b',
      'worker ends',
    ])
  })

  test('stops the children before their parent', async () => {
    const fixture = new ActorFixture()
    const parent = traceCalls('parent', fixture.system.spawn('parent', family(fixture, ['a', 'b'])))
    await settle()
    parent.tell('its work')
    const stopped = parent.stop(1_000)
    await fixture.clock.advance(100)
    await stopped
    expect(
      fixture.lines.filter((line) => line.includes('ends')),
      'a stop must stop every child, and wait for them before the parent ends',
    ).toEqual(['a ends', 'b ends', 'parent ends'])
    expect(fixture.lost, 'no message may be lost before the deadline').toEqual([])
  })

  test('handles messages that children send to their parent while they stop', async () => {
    const fixture = new ActorFixture()
    const parent = traceCalls(
      'parent',
      fixture.system.spawn<string>('parent', (context) => {
        const child = context.spawn<string>('child', () => async (work) => {
          await fixture.pause(10)
          context.self.tell(`${work} is done`)
        })
        child.tell('a')
        return fixture.log
      }),
    )
    await settle()
    const stopped = parent.stop(1_000)
    await fixture.clock.advance(100)
    await stopped
    expect(
      fixture.lines,
      'the parent must wait for its children to stop before it drains its mailbox, because they may still send to it',
    ).toEqual(['a is done'])
  })

  test('turns a message that arrives during the drain into a dead letter', async () => {
    const fixture = new ActorFixture()
    const worker = traceCalls('worker', fixture.system.spawn('worker', slow(fixture, 'worker')))
    worker.tell('a')
    const stopped = worker.stop(1_000)
    await settle()
    worker.tell('too late')
    await fixture.clock.advance(100)
    await stopped
    expect(fixture.lost, 'the mailbox was closed when the stop began').toEqual(['too late to /worker: stopped'])
  })

  test('cancels its deadline timer', async () => {
    const fixture = new ActorFixture()
    const stopped = traceCalls('worker', fixture.system.spawn('worker', slow(fixture, 'worker'))).stop(1_000)
    await settle()
    await stopped
    expect(fixture.clock.pending, 'stop must cancel its deadline timer once the actor has stopped').toBe(0)
  })
})

describe('the stop deadline', () => {
  test('ends the wait, and unhandled messages become dead letters', async () => {
    const fixture = new ActorFixture()
    const worker = traceCalls('worker', fixture.system.spawn('worker', slow(fixture, 'worker')))
    for (const message of ['a', 'b', 'c']) worker.tell(message)
    const stopped = observe(worker.stop(15))
    await fixture.clock.advance(15)
    expect(
      outcome(stopped),
      'at the deadline, stop must give up every wait, even for a running handler or a child',
    ).toBe('resolves')
    expect(
      fixture.lost,
      'messages that have not started by the deadline must be discarded, before the watchers are notified',
    ).toEqual(['c to /worker: stopped'])
  })

  test('a deadline of 0 ms is enforced', async () => {
    const fixture = new ActorFixture()
    const worker = traceCalls(
      'worker',
      fixture.system.spawn<string>('worker', () => () => new Promise(() => {})),
    )
    worker.tell('a')
    const stopped = observe(worker.stop(0))
    await fixture.clock.advance(1)
    expect(outcome(stopped), 'a deadline of 0 ms must be enforced like any other').toBe('resolves')
  })

  test('no message starts after the watchers have been notified', async () => {
    const fixture = new ActorFixture()
    const worker = traceCalls('worker', fixture.system.spawn('worker', slow(fixture, 'worker')))
    for (const message of ['a', 'b', 'c']) worker.tell(message)
    worker.watch(() => fixture.log('notified'))
    void worker.stop(5)
    await fixture.clock.advance(100)
    const handled = fixture.lines.slice(fixture.lines.indexOf('notified') + 1)
    expect(
      handled,
      'messages that have not started by the deadline must be discarded, before the watchers are notified',
    ).toEqual(['worker handled a'])
  })

  test('the stop hook still runs after the deadline', async () => {
    const fixture = new ActorFixture()
    const worker = traceCalls('worker', fixture.system.spawn('worker', slow(fixture, 'worker')))
    worker.tell('a')
    void worker.stop(5)
    await fixture.clock.advance(5)
    expect(
      fixture.lines,
      'the actor’s `end` must be called even after the deadline, so that its stop hook runs',
    ).toEqual(['worker ends'])
  })

  test('ends the wait for a stop hook that hangs', async () => {
    const fixture = new ActorFixture()
    traceSetup('worker', 'worker has a stop hook that never finishes')
    const worker = traceCalls(
      'worker',
      fixture.system.spawn<string>('worker', ({ onStop }) => {
        onStop(() => new Promise(() => {}))
        return () => {}
      }),
    )
    const stopped = observe(worker.stop(100))
    await fixture.clock.advance(100)
    expect(outcome(stopped), 'at the deadline, stop must give up every wait, even for the actor’s `end`').toBe(
      'resolves',
    )
  })

  test('hanging children are abandoned before their parent', async () => {
    const fixture = new ActorFixture()
    traceSetup('parent', 'parent has three children, and each is handling a message that never finishes')
    const hanging: Behaviour<string> = () => () => new Promise(() => {})
    const parent = traceCalls(
      'parent',
      fixture.system.spawn<string>('parent', (context) => {
        for (const name of ['a', 'b', 'c']) {
          const child = context.spawn(name, hanging)
          child.tell('its work')
          child.watch(() => fixture.log('a child has ended'))
        }
        return () => {}
      }),
    )
    parent.watch(() => fixture.log('the parent has ended'))
    await settle()
    const stopped = observe(parent.stop(100))
    await fixture.clock.advance(100)
    expect(
      outcome(stopped),
      'at the deadline, stop must give up every wait, even for a running handler or a child',
    ).toBe('resolves')
    expect(
      fixture.lines,
      'the stops of all children must start before the parent sets its timer, so that they all end first at the deadline',
    ).toEqual(['a child has ended', 'a child has ended', 'a child has ended', 'the parent has ended'])
  })

  test('a second stop with an earlier deadline shortens the wait', async () => {
    const fixture = new ActorFixture()
    const worker = traceCalls(
      'worker',
      fixture.system.spawn<string>('worker', () => () => new Promise(() => {})),
    )
    worker.tell('a')
    const first = observe(worker.stop(10_000))
    await fixture.clock.advance(10)
    const second = observe(worker.stop(50))
    await fixture.clock.advance(50)
    expect(
      [first, second].map(outcome),
      'every call of stop must set its own deadline, and all calls must resolve at the earliest one',
    ).toEqual(['resolves', 'resolves'])
  })

  test('a second stop with a later deadline does not extend the wait', async () => {
    for (const withinMs of [10_000, 20]) {
      const fixture = new ActorFixture()
      traceSetup('worker', 'worker never finishes a message')
      const worker = traceCalls(
        'worker',
        fixture.system.spawn<string>('worker', () => () => new Promise(() => {})),
      )
      worker.tell('a')
      const first = observe(worker.stop(50))
      await fixture.clock.advance(40)
      const second = observe(worker.stop(withinMs))
      await fixture.clock.advance(10)
      expect(
        [first, second].map(outcome),
        'all calls of stop must resolve at the earliest deadline, even if a later call sets a later one',
      ).toEqual(['resolves', 'resolves'])
    }
  })

  test('a second stop with an earlier deadline also reaches the children', async () => {
    const fixture = new ActorFixture()
    const parent = traceCalls(
      'parent',
      fixture.system.spawn<string>('parent', (context) => {
        const child = context.spawn<string>('child', () => () => new Promise(() => {}))
        child.tell('a')
        child.watch(() => fixture.log('the child has ended'))
        return () => {}
      }),
    )
    await settle()
    void parent.stop(10_000)
    await fixture.clock.advance(10)
    void parent.stop(50)
    await fixture.clock.advance(50)
    expect(fixture.lines, 'every call of stop must pass its deadline on to the children').toEqual([
      'the child has ended',
    ])
  })
})

describe('a watcher', () => {
  test('is notified once when the actor stops', async () => {
    const fixture = new ActorFixture()
    const worker = traceCalls('worker', fixture.system.spawn('worker', slow(fixture, 'worker')))
    worker.watch(() => fixture.log('notified'))
    await settle()
    expect(fixture.lines, 'the actor is still running').toEqual([])
    await Promise.all([worker.stop(100), worker.stop(100)])
    expect(
      fixture.lines,
      'however often stop is called, the actor must end once, and then notify each watcher once',
    ).toEqual(['worker ends', 'notified'])
  })

  test('is notified even if it registers after the stop', async () => {
    const fixture = new ActorFixture()
    const worker = traceCalls('worker', fixture.system.spawn('worker', slow(fixture, 'worker')))
    await worker.stop(100)
    worker.watch(() => fixture.log('notified'))
    expect(fixture.lines, '`watch` must not call `onEnd` synchronously').toEqual(['worker ends'])
    await settle()
    expect(
      fixture.lines,
      'a watcher that registers after the actor has stopped must still be notified, in a later microtask',
    ).toEqual(['worker ends', 'notified'])
  })

  test('is not notified after it has cancelled the watch', async () => {
    const fixture = new ActorFixture()
    const worker = traceCalls('worker', fixture.system.spawn('worker', slow(fixture, 'worker')))
    const unwatch = worker.watch(() => fixture.log('notified'))
    unwatch()
    await worker.stop(100)
    await settle()
    expect(fixture.lines, 'the function that watch returns must remove the watcher').toEqual(['worker ends'])
  })

  test('is not notified if it registers after the stop and cancels immediately', async () => {
    const done = async () => {}
    const life = new Lifecycle(new VirtualClock(), { children: [], drain: done, end: done, discard: () => {} })
    await life.stop(100)
    let notifications = 0
    const unwatch = life.watch(() => {
      notifications += 1
    })
    unwatch()
    await settle()
    expect(
      notifications,
      'a watcher that registers after the stop must not be notified if it cancels before its notification runs',
    ).toBe(0)
  })

  test('is not notified if an earlier watcher cancels it during the stop', async () => {
    const done = async () => {}
    const life = new Lifecycle(new VirtualClock(), { children: [], drain: done, end: done, discard: () => {} })
    let notifications = 0
    const cancelAll = () => {
      notifications += 1
      for (const unwatch of unwatches) unwatch()
    }
    const unwatches = [life.watch(() => cancelAll()), life.watch(() => cancelAll())]
    await life.stop(100)
    await settle()
    expect(
      notifications,
      'a watcher that an earlier watcher cancels must not be notified, although a copy of the set would still contain it',
    ).toBe(1)
  })

  test('is not notified of a restart', async () => {
    const fixture = new ActorFixture({ backoffMs: 0 })
    const worker = traceCalls(
      'worker',
      fixture.system.spawn('worker', () => () => {
        throw new Error('a bad message')
      }),
    )
    worker.watch(() => fixture.log('notified'))
    worker.tell('bad' as never) // the behaviour accepts any message
    await fixture.clock.advance(100)
    expect(
      fixture.failures.map(({ directive }) => directive),
      'the handler threw once',
    ).toEqual(['restart'])
    expect(fixture.lines, 'a restart is not a stop, so the watcher must not be notified').toEqual([])
  })
})
