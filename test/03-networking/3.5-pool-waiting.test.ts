import { afterEach, describe, expect, test } from 'vitest'
import { countListeners } from '../harness/listeners.ts'
import { settle } from '../harness/observe.ts'
import { outcomeOf, PoolFixture } from './fixtures/pool-servers.ts'

// Attributes an unhandled rejection to the check that caused it, not to the next one.
afterEach(settle)

describe('the wait queue', () => {
  test('the call that has waited longest gets the next connection', async () => {
    const fixture = new PoolFixture({ sizeMax: 1 })
    const lease = await fixture.borrow()
    const waiting = [fixture.ask(), fixture.ask()]
    await settle()
    lease.release()
    await settle()
    expect(
      waiting.map(outcomeOf),
      'a released connection must go directly to the call that has waited longest',
    ).toEqual(['resolves with a1', 'waits'])
  })

  test('a later call can’t take a connection from a waiting one', async () => {
    const fixture = new PoolFixture({ sizeMax: 1 })
    const lease = await fixture.borrow()
    const patient = fixture.ask()
    await settle()
    lease.release()
    const late = fixture.ask() // in the same turn
    await settle()
    expect(
      [patient, late].map(outcomeOf),
      'a released connection must go directly to the call that has waited longest',
    ).toEqual(['resolves with a1', 'waits'])
  })

  test('a call gets whichever is available first, a new connection or a released one', async () => {
    const fixture = new PoolFixture({ sizeMax: 2 })
    const lease = await fixture.borrow()
    const waiting = fixture.ask()
    await settle()
    lease.release()
    await settle()
    expect(outcomeOf(waiting), 'a released connection must go directly to the call that has waited longest').toBe(
      'resolves with a1',
    )
    await fixture.clock.advance(fixture.servers.openingMs)
    expect(fixture.pool.idle, 'a2 was opened for a call that no longer needs it, and must be kept as idle').toBe(1)
  })

  test('a call is rejected when too many are already waiting', async () => {
    const fixture = new PoolFixture({ sizeMax: 1, waitingMax: 2 })
    await fixture.borrow()
    const acquired = [fixture.ask(), fixture.ask(), fixture.ask()]
    await settle()
    expect(acquired.map(outcomeOf), 'two calls may wait, but not a third').toEqual([
      'waits',
      'waits',
      'rejects: PoolExhausted',
    ])
  })
})

describe('a call that stops waiting', () => {
  test('a call fails with PoolExhausted after waitMsMax', async () => {
    const fixture = new PoolFixture({ sizeMax: 1, waitMsMax: 500 })
    await fixture.borrow()
    const waiting = fixture.ask()
    await fixture.clock.advance(499)
    expect(outcomeOf(waiting), 'a call may wait 500 ms').toBe('waits')
    await fixture.clock.advance(1)
    expect(outcomeOf(waiting), '500 ms have passed').toBe('rejects: PoolExhausted')
  })

  test('a call whose signal is aborted rejects with the signal’s reason', async () => {
    const fixture = new PoolFixture({ sizeMax: 1 })
    await fixture.borrow()
    const controller = new AbortController()
    const waiting = fixture.ask(controller.signal)
    await settle()
    controller.abort('enough')
    await settle()
    expect(outcomeOf(waiting), 'the caller no longer wants a connection').toBe('rejects: enough')
  })

  test('a call whose signal is already aborted opens nothing', async () => {
    const fixture = new PoolFixture()
    const acquired = fixture.ask(AbortSignal.abort('enough'))
    await settle()
    expect(outcomeOf(acquired), 'the signal was aborted before the call').toBe('rejects: enough')
    expect(fixture.servers.attempts, 'no call needs a connection').toEqual([])
    await fixture.borrow()
    expect(fixture.servers.attempts, 'one call needs a connection').toHaveLength(1)
  })

  test('a released connection is not given to a call that has timed out', async () => {
    const fixture = new PoolFixture({ sizeMax: 1, waitMsMax: 500 })
    const lease = await fixture.borrow()
    const gone = fixture.ask()
    await fixture.clock.advance(300)
    const patient = fixture.ask()
    await fixture.clock.advance(200)
    lease.release()
    await settle()
    expect(outcomeOf(gone), 'the call has waited for 500 ms').toBe('rejects: PoolExhausted')
    expect(
      outcomeOf(patient),
      'a call that is cancelled or times out must leave the wait queue, so that the connection goes to the next call',
    ).toBe('resolves with a1')
  })

  test('a released connection is not given to a call that was aborted', async () => {
    const fixture = new PoolFixture({ sizeMax: 1 })
    const lease = await fixture.borrow()
    const controller = new AbortController()
    const [gone, patient] = [fixture.ask(controller.signal), fixture.ask()]
    await settle()
    controller.abort('enough')
    lease.release()
    await settle()
    expect(outcomeOf(gone), 'the call was aborted before a1 was released').toBe('rejects: enough')
    expect(
      outcomeOf(patient),
      'a call that is cancelled or times out must leave the wait queue, so that the connection goes to the next call',
    ).toBe('resolves with a1')
  })

  test('an abort has no effect once the call has been given a connection', async () => {
    const fixture = new PoolFixture({ sizeMax: 1 })
    const lease = await fixture.borrow()
    const controller = new AbortController()
    const waiting = fixture.ask(controller.signal)
    await settle()
    lease.release()
    controller.abort('too late') // in the same turn
    await settle()
    expect(outcomeOf(waiting), 'the call must get a1, or the connection leaks').toBe('resolves with a1')
  })

  test('a finished call leaves no timer, no listener and no entry in the queue', async () => {
    const fixture = new PoolFixture({ sizeMax: 1, waitMsMax: 500 })
    const lease = await fixture.borrow()
    const controller = new AbortController()
    const listeners = countListeners(controller.signal)
    const [served, late] = [fixture.ask(controller.signal), fixture.ask(controller.signal)]
    await settle()
    lease.release()
    await settle()
    expect(outcomeOf(served), 'a released connection must go directly to the call that has waited longest').toBe(
      'resolves with a1',
    )
    expect(fixture.clock.pending, 'one call is waiting, and has a timer').toBe(1)
    expect(listeners(), 'one call is waiting, and listens to its signal').toBe(1)
    await fixture.clock.advance(500)
    expect(outcomeOf(late), 'the second call has waited for 500 ms').toBe('rejects: PoolExhausted')
    expect(fixture.pool.waiting, 'a call that has stopped waiting must leave no queue entry, timer or listener').toBe(0)
    expect(fixture.clock.pending, 'a call that has stopped waiting must leave no queue entry, timer or listener').toBe(
      0,
    )
    expect(listeners(), 'a call that has stopped waiting must leave no queue entry, timer or listener').toBe(0)
  })
})
