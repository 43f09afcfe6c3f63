import { afterEach, describe, expect, test } from 'vitest'
import { settle } from '../harness/observe.ts'
import { outcomeOf, PoolFixture } from './fixtures/pool-servers.ts'

// Attributes an unhandled rejection to the check that caused it, not to the next one.
afterEach(settle)

describe('lending', () => {
  test('a released connection is lent again', async () => {
    const fixture = new PoolFixture()
    const first = await fixture.borrow()
    first.release()
    const second = await fixture.borrow()
    expect(
      second.connection.name,
      'a released connection must become idle, and be lent again before a new one is opened',
    ).toBe('a1')
  })

  test('a connection is lent to one borrower at a time', async () => {
    const fixture = new PoolFixture()
    const leases = [await fixture.borrow(), await fixture.borrow()]
    const names = leases.map((lease) => lease.connection.name)
    expect(names, 'a lent connection must not be among the idle ones').toEqual(['a1', 'a2'])
  })

  test('the connection that has been idle longest is lent first, so that every endpoint gets requests', async () => {
    const fixture = new PoolFixture({}, ['a', 'b', 'c'])
    const opened = [await fixture.borrow(), await fixture.borrow(), await fixture.borrow()]
    for (const lease of opened) lease.release()
    const lent: string[] = []
    for (let request = 0; request < 6; request++) {
      const lease = await fixture.borrow()
      lent.push(lease.connection.endpoint)
      lease.release()
    }
    expect(lent.join(' '), 'the connection that has been idle longest must be lent first').toBe('a b c a b c')
  })

  test('the pool reports its size, its idle connections and its waiting calls', async () => {
    const fixture = new PoolFixture({ sizeMax: 2 })
    const { pool } = fixture
    const counts = () => `${pool.size} (${pool.idle} idle), ${pool.waiting} wait`
    const [first, second] = [fixture.ask(), fixture.ask(), fixture.ask()]
    const seen = [counts()]
    await fixture.clock.advance(fixture.servers.openingMs)
    seen.push(counts())
    first?.value?.release()
    seen.push(counts())
    second?.value?.release()
    seen.push(counts())
    expect(
      seen,
      'a connection must count from before the first await of its opening, and go to a waiting call before it becomes idle (after three acquires, the opening and two releases)',
    ).toEqual(['2 (0 idle), 3 wait', '2 (0 idle), 1 wait', '2 (0 idle), 0 wait', '2 (1 idle), 0 wait'])
  })
})

describe('unusable connections', () => {
  test('a connection that breaks while it is lent is closed when it is released', async () => {
    const fixture = new PoolFixture()
    const lease = await fixture.borrow()
    const { connection } = lease
    connection.state = 'broken'
    lease.release()
    expect(
      connection.state,
      'a released connection that is broken or too old must be closed, and neither kept nor lent',
    ).toBe('closed')
    expect(fixture.pool.size, 'a closed connection doesn’t count').toBe(0)
    expect((await fixture.borrow()).connection.name, 'the next borrower needs a working connection').toBe('a2')
  })

  test('a connection that breaks while it is idle is not lent', async () => {
    const fixture = new PoolFixture({}, ['a', 'b'])
    const leases = [await fixture.borrow(), await fixture.borrow()]
    for (const lease of leases) lease.release()
    const [first] = fixture.servers.connections
    if (first !== undefined) first.state = 'broken'
    expect(
      (await fixture.borrow()).connection.name,
      'an idle connection must be checked before it is lent, and skipped for the next one if it is broken or too old',
    ).toBe('b1')
    expect(first?.state, 'an unusable idle connection must be closed when it is skipped, or it leaks').toBe('closed')
    expect(fixture.pool.size, 'only b1 is left').toBe(1)
  })

  test('when a broken connection is released, a waiting call gets a new one', async () => {
    const fixture = new PoolFixture({ sizeMax: 1 })
    const lease = await fixture.borrow()
    const waiting = fixture.ask()
    await settle()
    lease.connection.state = 'broken'
    lease.release()
    await settle()
    expect(outcomeOf(waiting), 'a released connection must be checked before it goes to a waiting call').toBe('waits')
    await fixture.clock.advance(fixture.servers.openingMs)
    expect(
      outcomeOf(waiting),
      'dropping a connection frees a slot, so the pool must open a new one for a waiting call',
    ).toBe('resolves with a2')
  })

  test('a discarded connection is closed, even if it looks healthy', async () => {
    const fixture = new PoolFixture()
    const lease = await fixture.borrow()
    const { connection } = lease
    lease.discard()
    expect(connection.state, 'a response may still arrive on a discarded connection').toBe('closed')
    expect(fixture.pool.size, 'a closed connection doesn’t count').toBe(0)
  })

  test('a connection past its lifetime is closed, whether it is released or idle', async () => {
    const fixture = new PoolFixture({ lifetimeMsMax: 1_000 })
    const [lent, idle] = [await fixture.borrow(), await fixture.borrow()]
    idle.release()
    await fixture.clock.advance(1_001)
    lent.release()
    expect(
      fixture.servers.connections[0]?.state,
      'a released connection that is broken or too old must be closed, and neither kept nor lent',
    ).toBe('closed')
    expect(
      (await fixture.borrow()).connection.name,
      'an idle connection must be checked before it is lent, and skipped for the next one if it is broken or too old',
    ).toBe('a3')
    expect(
      fixture.servers.connections[1]?.state,
      'an unusable idle connection must be closed when it is skipped, or it leaks',
    ).toBe('closed')
  })
})

describe('a lease', () => {
  test('returns its connection once, however often it is released', async () => {
    const fixture = new PoolFixture()
    const lease = await fixture.borrow()
    lease.release()
    lease.release()
    lease.discard()
    expect(fixture.pool.idle, 'one connection was released').toBe(1)
    expect(fixture.pool.size, 'there is one connection').toBe(1)
  })

  test('with `using` is released at the end of its block, even if the block throws', async () => {
    const fixture = new PoolFixture()
    const work = async (fails: boolean) => {
      using lease = await fixture.borrow()
      if (fails) throw new Error(`no answer from ${lease.connection.name}`)
    }
    await work(false)
    expect(fixture.pool.idle, 'the block has ended').toBe(1)
    await work(true).catch(() => {})
    expect(fixture.pool.idle, 'the block has thrown').toBe(1)
  })

  test('gives no access to its connection after release', async () => {
    const lease = await new PoolFixture().borrow()
    lease.release()
    expect(() => lease.connection, 'another borrower may have the connection by now').toThrow('given back')
  })
})
