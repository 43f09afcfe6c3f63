import { describe, expect, test } from 'vitest'
import { sleep } from '#message-passing/clock'
import { TransactionAborted } from '#transactions/errors'
import { commitLock, type KeyRecord, Records, removeLock, VERSIONS_MAX } from '#transactions/records'
import { POLL_MS, resolveLock, rollBack, statusOf } from '#transactions/recovery'
import { balancesOf, openAccounts, transfer } from '#transactions/simulated/bank'
import { crashAfter, intercept, StoreTimeout } from '#transactions/simulated/faults'
import type { Store } from '#transactions/store'
import { expectFor } from '../harness/input.ts'
import { checkProperty } from '../harness/property.ts'
import { bankCases, simulateBank } from './fixtures/bank-simulation.ts'
import {
  combinations,
  expectFailuresToReject,
  failureOf,
  historyOf,
  isSwap,
  LOCK_TIMEOUT_MS,
  lockOf,
  recordWith,
  World,
} from './fixtures/builders.ts'
import { formatRecord } from './fixtures/notation.ts'

const DECISION = { startTs: 5, commitTs: 6, secondaries: ['b'] }
const COMMITTED = [{ startTs: 5, commitTs: 6, value: 'from 5' }]

/** Describes the lock that `resolveIn` resolves. */
const lockWith = (primary: Partial<KeyRecord>, key = 'b') =>
  `transaction 5’s lock on ${key}, whose primary a has ${formatRecord(recordWith(primary))}`

function expectRollBack(record: KeyRecord, expected: KeyRecord): void {
  const input = `transaction 5’s rollback of ${formatRecord(record)}, which must give ${formatRecord(expected)}`
  expectFor(
    rollBack(record, 5),
    input,
    'a rollback unlocks and fences only a pending transaction, and never lowers the fence',
  ).toEqual(expected)
}

/** Transaction 5 has locked the secondary b, and its primary a has these fields. */
async function lockedWorld(primary: Partial<KeyRecord>): Promise<World> {
  const world = await World.create()
  await world.records.update('a', () => recordWith(primary))
  await world.records.update('b', () => recordWith({ lock: lockOf(5) }))
  return world
}

/** Resolves transaction 5's lock on a key, and returns how long that took. */
function resolveIn(world: World, key = 'b', store: Store = world.store): Promise<number> {
  const { clock } = world
  const startMs = clock.now()
  const context = { records: new Records(store), clock, lockTimeoutMs: LOCK_TIMEOUT_MS }
  return world.finish(resolveLock(context, key, lockOf(5)).then(() => clock.now() - startMs))
}

const commitPrimaryOf = (world: World) =>
  world.records.update('a', (record) => ({ ...commitLock(record, 5, 6), decisions: [DECISION] }))

describe('a transaction’s status', () => {
  test.each([
    ['committed', 'a decision whose version was pruned', { decisions: [DECISION], history: historyOf([20], 20) }],
    [
      'committed',
      'its version, a later lock and a later fence',
      { history: historyOf([6, 8]), lock: lockOf(11), fenceTs: 9 },
    ],
    ['pending', 'its lock', { lock: lockOf(5) }],
    ['pending', 'its lock and a later fence', { lock: lockOf(5), fenceTs: 9 }],
    ['pending', 'no trace of it yet', { history: historyOf([4]), fenceTs: 4 }],
    ['pending', 'a later horizon, but no fence', { history: historyOf([4], 9) }],
    ['pending', 'another transaction’s lock', { lock: lockOf(3) }],
    ['rolled back', 'a fence at its timestamp', { fenceTs: 5 }],
    ['rolled back', 'a later fence and other commits', { fenceTs: 9, lock: lockOf(13), history: historyOf([12]) }],
  ])('is %s if the primary has %s', (kind, _, fields) => {
    expectFor(
      statusOf(recordWith(fields), 5),
      `the status of transaction 5, whose primary has ${formatRecord(recordWith(fields))}`,
    ).toEqual(kind === 'committed' ? { kind, commitTs: 6 } : { kind })
  })
})

describe('a rollback', () => {
  test('removes the lock and fences off a repeated prewrite', () => {
    const rest = { history: historyOf([4]), decisions: [{ ...DECISION, startTs: 3, commitTs: 4 }] }
    expectRollBack(recordWith({ ...rest, lock: lockOf(5) }), recordWith({ ...rest, fenceTs: 5 }))
  })

  test('fences off a prewrite that has not arrived, and keeps another transaction’s lock', () => {
    expectRollBack(recordWith({}), recordWith({ fenceTs: 5 }))
    expectRollBack(recordWith({ lock: lockOf(3) }), recordWith({ lock: lockOf(3), fenceTs: 5 }))
  })

  test('never lowers the fence', () => {
    expectRollBack(recordWith({ lock: lockOf(5), fenceTs: 9 }), recordWith({ fenceTs: 9 }))
  })

  test('leaves a committed transaction alone', () => {
    const record = recordWith({ history: historyOf([6]), decisions: [DECISION] })
    expectRollBack(record, record)
  })
})

describe('a lock', () => {
  test('of a committed transaction is rolled forward immediately, at its commit timestamp', async () => {
    const world = await lockedWorld({ decisions: [DECISION] })
    const lock = lockWith({ decisions: [DECISION] })
    expectFor(await resolveIn(world), `the ms spent on ${lock}`, 'there is nothing to wait for').toBe(0)
    expectFor(await world.records.read('b'), `b after resolving ${lock}`).toMatchObject({
      lock: null,
      history: { versions: COMMITTED },
    })
  })

  test('of a transaction that was rolled back is removed immediately', async () => {
    const world = await lockedWorld({ fenceTs: 5 })
    const lock = lockWith({ fenceTs: 5 })
    expectFor(await resolveIn(world), `the ms spent on ${lock}`, 'there is nothing to wait for').toBe(0)
    expectFor(await world.records.read('b'), `b after resolving ${lock}`).toMatchObject({
      lock: null,
      history: { versions: [] },
    })
  })

  test.each([
    ['a', { lock: lockOf(5) }],
    ['b', { lock: lockOf(5) }],
    ['b', {}],
  ])(
    'on key %s, held by a pending transaction, is rolled back at the primary after the timeout (%#)',
    async (key, primary) => {
      const world = await lockedWorld(primary)
      const waitedMs = await resolveIn(world, key)
      const lock = `${lockWith(primary, key)}, with a timeout of ${LOCK_TIMEOUT_MS} ms`
      expectFor(waitedMs, `the ms spent on ${lock}`, 'the coordinator may still be running').toBeGreaterThanOrEqual(
        LOCK_TIMEOUT_MS,
      )
      expectFor(waitedMs, `the ms spent on ${lock}`).toBeLessThanOrEqual(LOCK_TIMEOUT_MS + 2 * POLL_MS)
      expectFor(await world.records.read('a'), `the primary after resolving ${lock}`).toEqual(
        recordWith({ fenceTs: 5 }),
      )
      expectFor((await world.records.read(key)).lock, `the lock on ${key} after resolving ${lock}`).toBeNull()
    },
  )

  test.each(['commits', 'releases it'])('blocks a client only until its coordinator %s', async (action) => {
    const world = await lockedWorld(action === 'commits' ? { lock: lockOf(5) } : {})
    void sleep(world.clock, 25).then(() =>
      action === 'commits' ? commitPrimaryOf(world) : world.records.update('b', (record) => removeLock(record, 5)),
    )
    const lock = `transaction 5’s lock on b, if its coordinator ${action} at 25 ms`
    expectFor(await resolveIn(world), `the ms spent on ${lock}`).toBeLessThanOrEqual(25 + 2 * POLL_MS)
    expectFor((await world.records.read('b')).lock, `what is left of ${lock}`).toBeNull()
  })

  test('stops blocking a client once another transaction has locked the key', async () => {
    const world = await lockedWorld({})
    void sleep(world.clock, 25).then(() => world.records.update('b', () => recordWith({ lock: lockOf(8) })))
    expectFor(
      await resolveIn(world),
      'the ms spent on transaction 5’s lock on b, if transaction 8’s lock replaces it at 25 ms',
    ).toBeLessThanOrEqual(25 + 2 * POLL_MS)
    expect((await world.records.read('b')).lock, 'transaction 8’s lock on b must stay').toEqual(lockOf(8))
  })

  test('times out by the clock, even if the store is slow', async () => {
    const world = await lockedWorld({ lock: lockOf(5) })
    const slow = intercept(world.store, (_, send) => sleep(world.clock, LOCK_TIMEOUT_MS).then(send))
    const requests = (await resolveIn(world, 'b', slow)) / LOCK_TIMEOUT_MS
    expectFor(requests, 'the number of sequential requests, each taking a full timeout').toBeLessThanOrEqual(12)
    expectFor((await world.records.read('b')).lock, `what is left of ${lockWith({ lock: lockOf(5) })}`).toBeNull()
  })

  test('times out even if other transactions keep changing its primary', async () => {
    const others: [KeyRecord, string, (n: number) => Partial<KeyRecord>][] = [
      [recordWith({ lock: lockOf(5) }), 'raises the fence', (n) => ({ fenceTs: 5 + n })],
      [recordWith({}), 'commits a version', (n) => ({ history: historyOf([6 + 2 * n]) })],
    ]
    const everyMs = LOCK_TIMEOUT_MS / 2
    for (const [primary, action, fieldsAfter] of others) {
      const world = await lockedWorld(primary)
      const write = (n: number) => world.records.update('a', (record) => ({ ...record, ...fieldsAfter(n) }))
      for (let n = 1; n <= 4; n++) world.clock.schedule(n * everyMs, () => void write(n))
      expectFor(
        await resolveIn(world),
        `the ms spent on ${lockWith(primary)}, if another transaction ${action} on a every ${everyMs} ms`,
        `a transaction that is still pending after the timeout of ${LOCK_TIMEOUT_MS} ms must be rolled back`,
      ).toBeLessThanOrEqual(LOCK_TIMEOUT_MS + 2 * POLL_MS)
    }
  })

  test('is rolled forward if the coordinator commits during the rollback', async () => {
    const world = await lockedWorld({ lock: lockOf(5) })
    const outrun = world.before(isSwap, () => commitPrimaryOf(world))
    await resolveIn(world, 'b', outrun)
    expectFor(
      (await world.records.read('b')).history.versions,
      'the versions of b, if transaction 5 commits at 6 immediately before the rollback’s write',
    ).toEqual(COMMITTED)
  })

  test.each([{ fenceTs: 5 }, { decisions: [DECISION] }])(
    'is kept if it replaced the lock that the client found (%#)',
    async (primary) => {
      const world = await lockedWorld(primary)
      const replaced = recordWith({ lock: lockOf(8) })
      const outrun = world.before(isSwap, () => world.records.update('b', () => replaced))
      await resolveIn(world, 'b', outrun)
      expectFor(await world.records.read('b'), `b, if transaction 8’s lock has replaced ${lockWith(primary)}`).toEqual(
        replaced,
      )
    },
  )

  test('stays while its primary is unreachable', async () => {
    const world = await lockedWorld({ decisions: [DECISION] })
    const cut = intercept(world.store, ({ key }, send) =>
      key.endsWith(':a') ? Promise.reject(new StoreTimeout('no response')) : send(),
    )
    await failureOf(
      resolveIn(world, 'b', cut),
      StoreTimeout,
      '`resolveLock` on b, while every request to the primary a times out,',
    )
    expectFor(
      (await world.records.read('b')).lock,
      'the lock on b',
      'only the unreachable primary can decide it',
    ).toEqual(lockOf(5))
  })

  test.each([
    ['forward', { decisions: [DECISION] }],
    ['back', { fenceTs: 5 }],
  ])('is not reported as resolved if the write that rolls it %s fails', async (_, primary) => {
    const world = await lockedWorld(primary)
    const lossy = intercept(world.store, (request, send) =>
      isSwap(request) ? Promise.reject(new StoreTimeout('no response')) : send(),
    )
    await failureOf(
      resolveIn(world, 'b', lossy),
      StoreTimeout,
      `while every write times out, resolving ${lockWith(primary)}`,
    )
  })
})

describe('a transfer', () => {
  const pay = (world: World, store: Store) => world.client(store).run((each) => transfer(each, 'a', 'b', 30))
  const read = (world: World, store: Store, keys: readonly string[]) =>
    world.client(store).run((each) => balancesOf(each, keys))

  test('is atomic, no matter when its coordinator and the first reader crash', async () => {
    const outcomes = new Set<string>()
    for (let writes = 0, hasCrashed = true; hasCrashed; writes++) {
      for (const readerWrites of [0, 1, 2, 3]) {
        const world = await World.create()
        await openAccounts(world.client(), ['a', 'b'])
        hasCrashed = await world.finish(crashAfter(world.store, writes, (store) => pay(world, store)))
        const isCommitted = (await world.records.read('a')).history.versions.length === 2
        await world.finish(crashAfter(world.store, readerWrites, (store) => read(world, store, ['b'])))
        const balances = await world.finish(read(world, world.store, ['a', 'b']))
        const crashes = `the coordinator crashes after ${writes} writes, and a reader of b after ${readerWrites}`
        expectFor(balances, `the balances if a pays b 30, ${crashes}`).toEqual(isCommitted ? [70, 130] : [100, 100])
        outcomes.add(String(balances))
      }
    }
    expectFor(outcomes.size, 'the number of different outcomes', 'early crashes abort, and late crashes commit').toBe(2)
  })

  test('is rolled forward even after the primary’s version has been pruned', async () => {
    const world = await World.create()
    await openAccounts(world.client(), ['a', 'b'])
    await world.finish(crashAfter(world.store, 5, (store) => pay(world, store)))
    for (let count = 0; count <= VERSIONS_MAX; count++) await world.client().run((each) => each.getForUpdate('a'))
    expectFor(
      await world.finish(read(world, world.store, ['a', 'b'])),
      'the balances if a pays b 30, the coordinator crashes after the commit point, and later writes to a prune that version',
    ).toEqual([70, 130])
  })

  test('aborts if its prewrite of the primary arrives after the rollback', async () => {
    const world = await World.create()
    await openAccounts(world.client(), ['a', 'b'])
    const reading = sleep(world.clock, 1).then(() => read(world, world.store, ['b']))
    const delayed = world.before(
      (request) => isSwap(request) && request.key.endsWith(':a'),
      () => reading,
    )
    const transaction = await world.client(delayed).begin()
    await transfer(transaction, 'a', 'b', 30)
    const call = 'the commit of a transfer from a to b, if a reader rolls it back before it has locked a'
    await world.finish(Promise.all([reading, failureOf(transaction.commit(), TransactionAborted, `${call},`)]))
    expectFor(await world.finish(read(world, world.store, ['a', 'b'])), `the balances after ${call}`).toEqual([
      100, 100,
    ])
  })
})

test('transfers keep the total while coordinators crash and requests are delayed or lost', () =>
  checkProperty(bankCases, 40, async (example, log) => {
    const abandoned = { from: 0, hop: 1, atMs: 0, crashesAfter: 3 }
    await simulateBank({ ...example, transfers: [abandoned, ...example.transfers] }, log)
  }))

describe('a client that waits for a lock', () => {
  test('notices every outcome within `POLL_MS`', async () => {
    const events = ['commits', 'is rolled back', 'releases its locks'] as const
    for (const [key, event, atMs] of combinations(['a', 'b'], events, [1, 11, 35, 75, LOCK_TIMEOUT_MS - 1])) {
      const world = await lockedWorld({ lock: lockOf(5) })
      void sleep(world.clock, atMs).then(async () => {
        if (event === 'commits') return commitPrimaryOf(world)
        await world.records.update('a', () => recordWith({ fenceTs: event === 'is rolled back' ? 5 : 0 }))
        return event === 'is rolled back' || world.records.update('b', (record) => removeLock(record, 5))
      })
      const timesMs = new Set<number>()
      const watched = intercept(world.store, (_, send) => {
        timesMs.add(world.clock.now())
        return send()
      })
      const waitedMs = await resolveIn(world, key, watched)
      const story = `the lock on ${key} of a transaction that ${event} at ${atMs} ms`
      expectFor(
        waitedMs,
        `the wait for ${story}`,
        'a pending transaction’s lock must be waited for',
      ).toBeGreaterThanOrEqual(atMs)
      expectFor(waitedMs, `the wait for ${story}`).toBeLessThanOrEqual(atMs + (event === events[2] ? 2 : 1) * POLL_MS)
      expectFor(
        timesMs.size,
        `the rounds of requests in ${waitedMs} ms for ${story}`,
        'sleep POLL_MS between two rounds',
      ).toBeLessThanOrEqual(waitedMs / POLL_MS + 2)
      const { lock, history } = await world.records.read(key)
      expectFor([lock, history.versions], `the lock and the versions after resolving ${story}`).toEqual([
        null,
        event === 'commits' ? COMMITTED : [],
      ])
    }
  })

  test.each([
    ['a', 'pending', { lock: lockOf(5) }],
    ['b', 'pending', { lock: lockOf(5) }],
    ['b', 'committed', { decisions: [DECISION] }],
  ])('on key %s, held by a %s transaction, rejects if any request fails', (key, _, primary) =>
    expectFailuresToReject(async ({ records, clock }, store) => {
      await records.update('a', () => recordWith(primary))
      await records.update('b', () => recordWith({ lock: lockOf(5) }))
      return () => resolveLock({ records: new Records(store), clock, lockTimeoutMs: 2 * POLL_MS }, key, lockOf(5))
    }),
  )
})
