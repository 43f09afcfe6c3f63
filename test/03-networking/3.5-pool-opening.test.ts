import { afterEach, describe, expect, test } from 'vitest'
import { settle } from '../harness/observe.ts'
import { outcomeOf, PoolFixture } from './fixtures/pool-servers.ts'

// Attributes an unhandled rejection to the check that caused it, not to the next one.
afterEach(settle)

describe('capacity', () => {
  test('concurrent calls never open more than sizeMax connections', async () => {
    const fixture = new PoolFixture({ sizeMax: 3 })
    const acquired = Array.from({ length: 10 }, () => fixture.ask())
    await fixture.clock.advance(fixture.servers.openingMs)
    expect(fixture.servers.most, 'count a new connection before the first await in #open').toBe(3)
    expect(
      acquired.map(outcomeOf).filter((outcome) => outcome !== 'waits'),
      'only three of ten calls can have a connection',
    ).toEqual(['resolves with a1', 'resolves with a2', 'resolves with a3'])
  })

  test('a connection is counted at all times, including between being opened and being lent', async () => {
    const fixture = new PoolFixture({ sizeMax: 1 })
    const { pool, servers } = fixture
    pool.acquire().catch(() => {})
    const advancing = fixture.clock.advance(servers.openingMs)
    const sizes = new Set<number>()
    for (let microtask = 0; microtask < 200; microtask++) {
      await undefined
      sizes.add(pool.size)
    }
    await advancing
    for (let microtask = 0; microtask < 200; microtask++) {
      await undefined
      sizes.add(pool.size)
    }
    expect(
      [...sizes],
      'the pool’s size must include a connection at all times, so no await may come between the end of its opening and its offer',
    ).toEqual([1])
  })

  test("a connection's age is measured from when it was established", async () => {
    const fixture = new PoolFixture({ lifetimeMsMax: 100 })
    fixture.servers.openingMs = 90
    const lease = await fixture.borrow()
    await fixture.clock.advance(50)
    lease.release()
    expect(
      fixture.pool.idle,
      'a connection’s age must be measured from when it was established (a1 took 90 ms to open, and has been open for 50 of its 100 ms)',
    ).toBe(1)
  })

  test('a failed attempt frees its slot', async () => {
    const fixture = new PoolFixture({ sizeMax: 1 })
    fixture.servers.setBehaviour('a', 'refuses')
    const refused = fixture.ask()
    await fixture.clock.advance(fixture.servers.openingMs)
    expect(
      outcomeOf(refused),
      'a failed attempt must stop counting as opening and pass its error on, so that the waiting call rejects',
    ).toBe('rejects: NoEndpoint')
    expect(
      fixture.pool.size,
      'a failed attempt must stop counting as opening and pass its error on, so that the waiting call rejects',
    ).toBe(0)
    fixture.servers.setBehaviour('a', 'answers')
    expect((await fixture.borrow()).connection.name, 'the slot is free, and a has recovered').toBe('a1')
  })

  test('no more connections are opened than there are waiting calls', async () => {
    const fixture = new PoolFixture({ sizeMax: 10 })
    const controller = new AbortController()
    const impatient = fixture.ask(controller.signal)
    await settle()
    controller.abort('enough')
    const patient = fixture.ask()
    await fixture.clock.advance(fixture.servers.openingMs)
    expect(outcomeOf(impatient), 'the first call was aborted with the reason enough').toBe('rejects: enough')
    expect(
      outcomeOf(patient),
      'a call that is cancelled or times out must leave the wait queue, so that the connection goes to the next call',
    ).toBe('resolves with a1')
    expect(
      fixture.servers.attempts.length,
      'a connection may be opened only if more calls are waiting than connections are being opened',
    ).toBe(1)
  })
})

describe('endpoints that are down', () => {
  test('a call gets a connection to another endpoint when the first one refuses', async () => {
    const fixture = new PoolFixture({}, ['a', 'b'])
    fixture.servers.setBehaviour('a', 'refuses')
    const acquired = fixture.ask()
    await fixture.clock.advance(2 * fixture.servers.openingMs)
    expect(
      outcomeOf(acquired),
      'when `open` rejects, connect must try the next endpoint. A `catch` sees a rejection only if the call is awaited inside the `try`',
    ).toBe('resolves with b1')
  })

  test('an attempt at a silent endpoint times out', async () => {
    const fixture = new PoolFixture({ openMsMax: 200 }, ['a', 'b'])
    fixture.servers.setBehaviour('a', 'is silent')
    const acquired = fixture.ask()
    await fixture.clock.advance(200)
    expect(
      fixture.servers.attempts,
      'each attempt must go through `#attempts.open`, which gives up after openMsMax',
    ).toEqual(['a', 'b'])
    await fixture.clock.advance(fixture.servers.openingMs)
    expect(outcomeOf(acquired), 'b has had time to accept').toBe('resolves with b1')
  })

  test('when no endpoint is reachable and the pool is empty, all waiting calls fail with the reasons', async () => {
    const fixture = new PoolFixture({ sizeMax: 2 }, ['a', 'b'])
    for (const endpoint of ['a', 'b']) fixture.servers.setBehaviour(endpoint, 'refuses')
    const acquired = [fixture.ask(), fixture.ask(), fixture.ask()]
    await fixture.clock.advance(2 * fixture.servers.openingMs)
    expect(acquired.map(outcomeOf), 'there is no connection to wait for').toEqual([
      'rejects: NoEndpoint',
      'rejects: NoEndpoint',
      'rejects: NoEndpoint',
    ])
    expect(String(acquired[0]?.error), 'the error must contain the reason for each endpoint').toContain('b refuses')
  })

  test('a call waits for a lent connection when no other can be opened', async () => {
    const fixture = new PoolFixture({ sizeMax: 2 })
    const lease = await fixture.borrow()
    fixture.servers.setBehaviour('a', 'refuses')
    const waiting = fixture.ask()
    await fixture.clock.advance(fixture.servers.openingMs)
    expect(outcomeOf(waiting), 'a accepts no more connections, but a1 will be released').toBe('waits')
    lease.release()
    await settle()
    expect(outcomeOf(waiting), 'a released connection must go directly to the call that has waited longest').toBe(
      'resolves with a1',
    )
  })
})

describe('closing the pool', () => {
  test('a closed pool lends nothing, and keeps no connection', async () => {
    const fixture = new PoolFixture({ sizeMax: 3 })
    const [lent, idle] = [await fixture.borrow(), await fixture.borrow()]
    const opening = [fixture.ask(), fixture.ask()]
    await settle()
    idle.release()
    fixture.pool.close()
    const late = fixture.ask()
    await fixture.clock.advance(fixture.servers.openingMs)
    lent.release()
    const outcomes = [...opening, late].map(outcomeOf)
    expect(outcomes, 'a2 went to the first waiting call').toEqual([
      'resolves with a2',
      'rejects: PoolClosed',
      'rejects: PoolClosed',
    ])
    opening[0]?.value?.release()
    expect(fixture.servers.count, 'every connection must be closed once it is released').toBe(0)
    expect(fixture.clock.pending, 'no timer may be left').toBe(0)
  })
})
