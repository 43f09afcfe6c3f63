import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { sleep } from '#message-passing/clock'
import { Random } from '#message-passing/random'
import { DocumentKey } from '#transactions/documents'
import { FencedValue, StaleToken } from '#transactions/fencing'
import { DistributedLock, type Lease, POLL_MS } from '#transactions/lock'
import { intercept, StoreTimeout, unreliable } from '#transactions/simulated/faults'
import type { Store } from '#transactions/store'
import { expectFor } from '../harness/input.ts'
import { checkProperty } from '../harness/property.ts'
import { combinations, expectFailuresToReject, failureOf, isSwap, World } from './fixtures/builders.ts'
import { checkFencedValue, fencedCases } from './fixtures/fenced-model.ts'

const lockIn = (world: World, store: Store = world.store) => new DistributedLock(store, world.clock, 'plan')

async function acquired(world: World, leaseMs: number, waitMs = 0, store?: Store): Promise<Lease> {
  const lease = await world.finish(lockIn(world, store).acquire(leaseMs, waitMs))
  return (
    lease ??
    expect.fail(`acquire(${leaseMs}, ${waitMs}) returned undefined, but the lock is free or expires within waitMs`)
  )
}

const expectStale = (work: Promise<unknown>, call: string) => failureOf(work, StaleToken, call)

describe('acquiring a lock', () => {
  test('succeeds immediately if it is free, and fails immediately if it is held and `waitMs` is 0', async () => {
    const world = await World.create()
    const startMs = world.clock.now()
    expectFor(
      (await acquired(world, 1_000)).leaseMs,
      'the `leaseMs` that acquire(1000, 0) returns',
      'a lease has the requested duration',
    ).toBe(1_000)
    expectFor(
      await world.finish(lockIn(world).acquire(1_000, 0)),
      'acquire(1000, 0) while the lock is held',
    ).toBeUndefined()
    expectFor(
      world.clock.now() - startMs,
      'the ms that two calls of acquire(1000, 0) took',
      'neither call may wait',
    ).toBe(0)
  })

  test('gives up after `waitMs`', async () => {
    const world = await World.create()
    await acquired(world, 10_000)
    const startMs = world.clock.now()
    const call = 'acquire(100, 500) while the holder has a lease of 10,000 ms'
    expectFor(await world.finish(lockIn(world).acquire(100, 500)), call).toBeUndefined()
    expectFor(world.clock.now() - startMs, `the ms taken by ${call}`).toBeGreaterThanOrEqual(500)
    expectFor(world.clock.now() - startMs, `the ms taken by ${call}`).toBeLessThanOrEqual(500 + POLL_MS)
  })

  test.each([100, 9_000])('takes over after the holder’s lease duration, not its own (%i ms)', async (leaseMs) => {
    const world = await World.create()
    const first = await acquired(world, 1_000)
    const startMs = world.clock.now()
    const second = await acquired(world, leaseMs, 20_000)
    const wait = `the ms taken by acquire(${leaseMs}, 20000) while the holder has a lease of 1,000 ms`
    expectFor(world.clock.now() - startMs, wait).toBeGreaterThanOrEqual(1_000)
    expectFor(world.clock.now() - startMs, wait).toBeLessThanOrEqual(1_000 + POLL_MS)
    expect(second.token, 'a later holder must have a higher token').toBeGreaterThan(first.token)
    expectFor(
      await world.finish(lockIn(world).acquire(1, leaseMs - 2 * POLL_MS)),
      `acquire(1, ${leaseMs - 2 * POLL_MS}) while the new holder has a lease of ${leaseMs} ms`,
    ).toBeUndefined()
  })

  test('does not count the time before a slow read against the holder', async () => {
    const world = await World.create()
    const slow = world.before(
      () => true,
      () => sleep(world.clock, 900).then(() => lockIn(world).acquire(1_000, 0)),
    )
    const startMs = world.clock.now()
    await acquired(world, 1_000, 5_000, slow)
    expectFor(
      world.clock.now() - startMs,
      'the ms until the takeover, if the first read takes 900 ms and another client then acquires for 1,000 ms',
    ).toBeGreaterThanOrEqual(1_900)
  })

  test('keeps waiting after it loses a race for a free lock', async () => {
    const world = await World.create()
    const outrun = world.before(isSwap, () => lockIn(world).acquire(300, 0))
    const startMs = world.clock.now()
    await acquired(world, 1_000, 5_000, outrun)
    expectFor(
      world.clock.now() - startMs,
      'the ms taken by acquire(1000, 5000) if another client writes first, with a lease of 300 ms',
    ).toBeGreaterThanOrEqual(300)
  })

  test('rejects if the outcome of its write is unknown', async () => {
    const world = await World.create()
    const lossy = intercept(world.store, (request, send) =>
      isSwap(request) ? Promise.reject(new StoreTimeout('no response')) : send(),
    )
    await failureOf(
      world.finish(lockIn(world, lossy).acquire(100, 0)),
      StoreTimeout,
      'acquire(100, 0), whose write times out,',
    )
  })
})

describe('a holder', () => {
  test('keeps the lock and its token for as long as it renews', async () => {
    const world = await World.create()
    const first = await acquired(world, 300)
    const renewing = async () => {
      let lease: Lease | undefined = first
      for (let round = 0; round < 10 && lease !== undefined; round++) {
        await sleep(world.clock, 200)
        lease = await lockIn(world).renew(lease)
      }
      return lease
    }
    const [last, rival] = await world.finish(Promise.all([renewing(), lockIn(world).acquire(300, 2_000)]))
    expectFor(
      rival,
      'acquire(300, 2000) while the holder renews a lease of 300 ms every 200 ms',
      'every renewal restarts the lease',
    ).toBeUndefined()
    expectFor(last, 'the lease after 10 renewals, 200 ms apart').toMatchObject({ token: first.token, leaseMs: 300 })
    expectFor(
      last && (await lockIn(world).release(last)),
      '`release` of the lease that the last renewal returned',
    ).toBe(true)
  })

  test('can release the lock, but only once', async () => {
    const world = await World.create()
    const first = await acquired(world, 1_000)
    expectFor(await lockIn(world).release(first), '`release` by the holder').toBe(true)
    expectFor(await lockIn(world).release(first), 'a second `release` of the same lease').toBe(false)
    expectFor(await lockIn(world).renew(first), '`renew` of a released lease').toBeUndefined()
    expectFor(
      (await acquired(world, 1_000)).token,
      'the token of the next holder, compared with that of the released lease',
      'a later holder must have a higher token',
    ).toBeGreaterThan(first.token)
  })

  test('that was replaced can neither renew nor release', async () => {
    const world = await World.create()
    const first = await acquired(world, 100)
    const second = await acquired(world, 100, 1_000)
    expectFor(await lockIn(world).renew(first), '`renew` of a lease that another client has taken over').toBeUndefined()
    expectFor(await lockIn(world).release(first), '`release` of a lease that another client has taken over').toBe(false)
    expectFor(
      await lockIn(world).renew(second),
      '`renew` by the new holder, after the old holder tried to renew and release',
    ).toBeDefined()
  })
})

describe('a fenced value', () => {
  test('accepts the highest token repeatedly, and rejects lower ones', async () => {
    const { store } = await World.create()
    const value = () => new FencedValue(store, 'plan')
    expectFor(await value().read(9), 'read(9) before any write').toBeUndefined()
    await value().write(10, 'first')
    await expectStale(value().write(9, 'stale'), 'write(9, "stale") after write(10, "first")')
    await value().write(10, '')
    await expectStale(value().read(9), 'read(9) after write(10, "")')
    expectFor(await value().read(10), 'read(10) after write(10, "first") and write(10, "")').toBe('')
  })

  test('rejects an earlier holder as soon as a later one has read', async () => {
    const value = new FencedValue((await World.create()).store, 'plan')
    await value.write(6, 'kept')
    expectFor(await value.read(7), 'read(7) after write(6, "kept")').toBe('kept')
    await expectStale(value.write(6, 'stale'), 'write(6, "stale") after read(7)')
    expectFor(await value.read(7), 'read(7) after write(6, "stale") was rejected').toBe('kept')
  })

  test('records the token of a read that finds no value', async () => {
    const value = new FencedValue((await World.create()).store, 'plan')
    expectFor(await value.read(7), 'read(7) before any write').toBeUndefined()
    await expectStale(value.write(6, 'stale'), 'write(6, "stale") after read(7) found no value')
  })

  test('records the token of a write that leaves the value unchanged', async () => {
    const value = new FencedValue((await World.create()).store, 'plan')
    await value.write(6, 'same')
    await value.write(7, 'same')
    await expectStale(value.write(6, 'stale'), 'write(6, "stale") after write(6, "same") and write(7, "same")')
  })

  test('checks the token and writes in one atomic step', async () => {
    const world = await World.create()
    const direct = new FencedValue(world.store, 'plan')
    const overtakenBy = (token: number) => world.before(isSwap, () => direct.write(token, `from ${token}`))
    await expectStale(
      new FencedValue(overtakenBy(7), 'plan').write(6, 'stale'),
      'write(6, "stale"), overtaken by write(7, "from 7"),',
    )
    expectFor(await new FencedValue(overtakenBy(7), 'plan').read(8), 'read(8), overtaken by write(7, "from 7")').toBe(
      'from 7',
    )
    await new FencedValue(overtakenBy(8), 'plan').write(9, 'newest')
    expectFor(
      await direct.read(9),
      'read(9) after write(9, "newest") was overtaken by write(8, "from 8")',
      'a higher token must retry after it loses a race',
    ).toBe('newest')
  })
})

test('no update is lost, however long the holders pause', () => {
  const cases = fc.tuple(fc.nat(1_000), fc.array(fc.constantFrom(0, 50, 100, 150, 400), { minLength: 1, maxLength: 6 }))
  return checkProperty(cases, 30, async ([seed, pauses], log) => {
    const world = await World.create()
    const store = unreliable(world.store, world.clock, new Random(seed), 0)
    const counter = new FencedValue(store, 'count')
    let accepted = 0
    const clients = pauses.map(async (pauseMs) => {
      const lease = (await lockIn(world, store).acquire(100, 60_000)) ?? expect.fail('every client must get its turn')
      log.record(`token ${lease.token} (a lease of 100 ms) reads the count, pauses for ${pauseMs} ms, and writes`)
      try {
        const count = Number((await counter.read(lease.token)) ?? 0)
        await sleep(world.clock, pauseMs)
        await counter.write(lease.token, String(count + 1))
        accepted += 1
      } catch (error) {
        if (!(error instanceof StaleToken)) throw error
      }
      await lockIn(world, store).release(lease)
    })
    await world.finish(Promise.all(clients))
    expectFor(Number(await world.finish(counter.read(1e9))), 'the final count', 'each accepted write must add 1').toBe(
      accepted,
    )
  })
})

describe('a waiting client', () => {
  test('gets the lock as soon as it is free or has expired, until its deadline', async () => {
    const actions = ['does nothing', 'renews', 'releases', 'passes the lock on for 400 ms'] as const
    for (const [heldMs, action, waitMs] of combinations([100, 230], actions, [0, 1, 100, 120, 230, 2_000])) {
      const world = await World.create()
      const first = await acquired(world, heldMs)
      const startMs = world.clock.now()
      const acting = sleep(world.clock, 70).then(async () => {
        if (action === 'renews') await lockIn(world).renew(first)
        else if (action !== 'does nothing') await lockIn(world).release(first)
        if (action === actions[3]) await lockIn(world).acquire(400, 0)
      })
      const freeMs = { [actions[0]]: heldMs, renews: 70 + heldMs, releases: 70, [actions[3]]: 470 }[action]
      const seenFreeMs = action === 'renews' || action === actions[3] ? freeMs + POLL_MS : freeMs
      const readsMs = new Set<number>()
      const watched = intercept(world.store, (_, send) => {
        readsMs.add(world.clock.now())
        return send()
      })
      const waiting = lockIn(world, watched)
        .acquire(700, waitMs)
        .then((lease) => ({ lease, tookMs: world.clock.now() - startMs }))
      const [{ lease, tookMs }] = await world.finish(Promise.all([waiting, acting]))
      const story = `the holder of a ${heldMs} ms lease ${action} at 70 ms, and waitMs is ${waitMs}`
      if (waitMs >= seenFreeMs) expectFor(lease, story, 'the last attempt must succeed').toBeDefined()
      expectFor(tookMs, story, 'the call must wait for the lock or its deadline').toBeGreaterThanOrEqual(
        lease ? freeMs : waitMs,
      )
      expectFor(tookMs, story, 'the call must not wait longer than it needs').toBeLessThan(
        Math.min(waitMs, seenFreeMs) + POLL_MS,
      )
      expectFor(readsMs.size, story, 'sleep POLL_MS between reads').toBeLessThanOrEqual(tookMs / POLL_MS + 3)
      if (lease === undefined) continue
      expectFor(lease.leaseMs, story, 'the new lease has the requested duration').toBe(700)
      expectFor(lease.token, story, 'the token must increase').toBeGreaterThan(first.token)
    }
  })

  test('waits for another full lease duration if the holder renews at the last moment', async () => {
    const world = await World.create()
    const first = await acquired(world, 300)
    const startMs = world.clock.now()
    const outrun = world.before(isSwap, () => lockIn(world).renew(first))
    await acquired(world, 100, 5_000, outrun)
    expectFor(
      world.clock.now() - startMs,
      'the ms taken by acquire(100, 5000) if the holder of a 300 ms lease renews immediately before the takeover',
    ).toBeGreaterThanOrEqual(600)
  })

  test('gives up immediately if it loses a race and `waitMs` is 0', async () => {
    const world = await World.create()
    const startMs = world.clock.now()
    const outrun = world.before(isSwap, () => lockIn(world).acquire(10, 0))
    const call = 'acquire(100, 0) if another client writes between its read and its write'
    expectFor(await world.finish(lockIn(world, outrun).acquire(100, 0)), call).toBeUndefined()
    expectFor(world.clock.now() - startMs, `the ms taken by ${call}`).toBe(0)
  })

  test('measures the lease and its deadline by the clock, even if the store is slow', async () => {
    for (const [heldMs, waitMs] of [
      [1_000, 60_000],
      [60_000, 1_000],
    ] as const) {
      const world = await World.create()
      await acquired(world, heldMs)
      const startMs = world.clock.now()
      const slow = intercept(world.store, (_, send) => sleep(world.clock, 200).then(send))
      await world.finish(lockIn(world, slow).acquire(100, waitMs))
      const message = `the wait with a lease of ${heldMs} ms, a waitMs of ${waitMs}, and 200 ms per request`
      expectFor(world.clock.now() - startMs, message).toBeLessThanOrEqual(2_000)
    }
  })
})

describe('a lease', () => {
  test('matches the stored lock after every write, even if it expired without a takeover', async () => {
    const world = await World.create()
    const lock = lockIn(world)
    const stored = () => new DocumentKey(world.store, 'lock:plan', {}).read()
    await world.store.increment('another key')
    let lease = (await world.finish(lock.acquire(300, 0))) ?? expect.fail('the lock is free')
    const { token } = lease
    for (const pauseMs of [0, 100, 5_000]) {
      expectFor(
        await stored(),
        'the stored lock, compared with the lease from acquire(300, 0) or from its last renewal',
      ).toMatchObject({ document: { leaseMs: 300 }, revision: lease.revision })
      await world.store.increment('another key')
      await world.clock.advance(pauseMs)
      const renewed =
        (await lock.renew(Object.freeze(lease))) ??
        expect.fail(
          `\`renew\` of a 300 ms lease after ${pauseMs} ms returned undefined, but no other client has taken the lock`,
        )
      expectFor(renewed.revision, 'the revision after a renewal', 'every renewal must write the key').toBeGreaterThan(
        lease.revision,
      )
      expectFor(renewed, `a lease of 300 ms with token ${token}, renewed after ${pauseMs} ms`).toMatchObject({
        token,
        leaseMs: 300,
      })
      lease = renewed
    }
    await world.clock.advance(5_000)
    expectFor(await lock.release(lease), '`release` of an expired lease that no other client has taken over').toBe(true)
    expectFor(
      (await stored()).document,
      'the stored lock after `release`',
      'a released lock has a `leaseMs` of 0',
    ).toMatchObject({ leaseMs: 0 })
  })

  test.each(['renew', 'release'] as const)('is lost if a takeover arrives during `%s`', async (method) => {
    const world = await World.create()
    const first = await acquired(world, 100)
    let second: Lease | undefined
    const outrun = world.before(isSwap, async () => {
      second = await lockIn(world).acquire(100, 1_000)
    })
    expectFor(
      await world.finish<unknown>(lockIn(world, outrun)[method](first)),
      `\`${method}\`, if another client takes over immediately before its write`,
    ).toBe(method === 'renew' ? undefined : false)
    expect(world.store.peek('lock:plan')?.revision, 'the new holder’s write must be the last').toBe(second?.revision)
  })
})

test.each(['acquire', 'renew', 'release', 'read', 'write'] as const)('`%s` rejects if any request fails', (method) =>
  expectFailuresToReject(async (world, store) => {
    const lease = await acquired(world, 100)
    if (method === 'acquire') return () => lockIn(world, store).acquire(100, 1_000)
    if (method === 'read') return () => new FencedValue(store, 'plan').read(5)
    if (method === 'write') return () => new FencedValue(store, 'plan').write(5, 'new')
    return () => lockIn(world, store)[method](lease)
  }),
)

test('a fenced value agrees with a model, whichever client uses it', () =>
  checkProperty(fencedCases, 150, checkFencedValue))

test('a fenced read is rejected if a later holder overtakes it', async () => {
  const world = await World.create()
  const direct = new FencedValue(world.store, 'plan')
  const outrun = world.before(isSwap, () => direct.write(9, 'newest'))
  await expectStale(new FencedValue(outrun, 'plan').read(8), 'read(8), overtaken by write(9, "newest"),')
  await expectStale(direct.write(8, 'stale'), 'write(8, "stale") after write(9, "newest")')
  expectFor(await direct.read(9), 'read(9) after write(9, "newest") and two stale calls').toBe('newest')
})
