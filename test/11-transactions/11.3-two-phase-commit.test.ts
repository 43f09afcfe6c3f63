import { describe, test } from 'vitest'
import { sleep } from '#message-passing/clock'
import { CommitUnknown, TransactionAborted, WriteConflict } from '#transactions/errors'
import { commitLock, type KeyRecord, Records, removeLock } from '#transactions/records'
import { StoreTimeout } from '#transactions/simulated/faults'
import { COMMIT_ATTEMPTS, commit, commitPrimary, prewrite } from '#transactions/two-phase-commit'
import { expectFor } from '../harness/input.ts'
import { resolved } from '../harness/observe.ts'
import { checkProperty } from '../harness/property.ts'
import { bankCases, simulateBank } from './fixtures/bank-simulation.ts'
import { failureOf, historyOf, isSwap, lockOf, outcomeOf, recordWith, World } from './fixtures/builders.ts'
import { formatRecord } from './fixtures/notation.ts'
import { commitIn, locksIn, recordsIn, through, WRITES, worldWith } from './fixtures/three-keys.ts'

const DECISION = { startTs: 5, commitTs: 6, secondaries: ['b'] }
const timeout = () => Promise.reject(new StoreTimeout('no response'))
const prewriting = (record: KeyRecord) => `transaction 5’s prewrite of ${formatRecord(record)}`
const committing = (fields: Partial<KeyRecord>) =>
  `transaction 5’s commit at 6 on the primary ${formatRecord(recordWith(fields))}`
/** Describes the commit of `WRITES`. */
const COMMIT = 'transaction 1’s commit of a, b and c'

describe('a prewrite', () => {
  test('adds the lock and changes nothing else', () => {
    const record = recordWith({ history: historyOf([4]), fenceTs: 4, decisions: [{ ...DECISION, startTs: 3 }] })
    expectFor(prewrite('a', record, lockOf(5)), prewriting(record)).toEqual({ ...record, lock: lockOf(5) })
  })

  test('can be repeated by the transaction that holds the lock', () => {
    const record = recordWith({ lock: lockOf(5), fenceTs: 7 })
    expectFor(prewrite('a', record, lockOf(5)), prewriting(record)).toEqual(record)
  })

  test.each([
    ['an older lock', { lock: lockOf(3) }],
    ['a newer lock', { lock: lockOf(7) }],
    ['a version that it has not seen', { history: historyOf([2, 6]) }],
    ['a fence at its own timestamp', { fenceTs: 5 }],
    ['a later fence', { fenceTs: 9 }],
  ])('conflicts with %s', async (_, fields) => {
    const attempt = async () => prewrite('b', recordWith(fields), lockOf(5))
    const call = prewriting(recordWith(fields))
    expectFor(await failureOf(attempt(), WriteConflict, call), `the error of ${call}, the record of b`).toMatchObject({
      key: 'b',
    })
  })
})

describe('the commit point', () => {
  test('adds the version and the decision in one write, and keeps other decisions', async () => {
    const earlier = { startTs: 1, commitTs: 2, secondaries: ['c'] }
    const world = await worldWith('a', { lock: lockOf(5), decisions: [earlier] })
    let writes = 0
    const counted = through(world, (request, send) => {
      if (isSwap(request)) writes += 1
      return send()
    })
    const call = committing({ lock: lockOf(5), decisions: [earlier] })
    expectFor(await world.finish(commitPrimary(counted, 'a', DECISION)), call).toBe(true)
    const { lock, history, decisions } = await world.records.read('a')
    expectFor(lock, `the lock after ${call}`).toBeNull()
    expectFor(history.versions, `the versions after ${call}`).toEqual([{ startTs: 5, commitTs: 6, value: 'from 5' }])
    expectFor(writes, `the number of writes in ${call}`).toBe(1)
    expectFor(
      [...decisions].sort((left, right) => left.startTs - right.startTs),
      `the decisions after ${call}`,
    ).toEqual([earlier, DECISION])
  })

  test.each([
    ['was removed', { fenceTs: 5 }],
    ['belongs to another transaction', { fenceTs: 5, lock: lockOf(8) }],
    ['was removed and the horizon is exactly at commitTs', { fenceTs: 5, history: historyOf([4], 6) }],
  ])('fails, and writes nothing, if the lock %s', async (_, fields) => {
    const world = await worldWith('a', fields)
    expectFor(await world.finish(commitPrimary(world.records, 'a', DECISION)), committing(fields)).toBe(false)
    expectFor(await world.records.read('a'), `the record after ${committing(fields)}`).toEqual(recordWith(fields))
  })

  test.each(['request', 'response'])('succeeds after a lost %s', async (lost) => {
    const world = await worldWith('a', { lock: lockOf(5) })
    let failures = 0
    const lossy = through(world, async (request, send) => {
      if (!isSwap(request) || ++failures >= COMMIT_ATTEMPTS) return send()
      if (lost === 'response') await send()
      return timeout()
    })
    const call = `${committing({ lock: lockOf(5) })}, if the ${lost} of up to ${COMMIT_ATTEMPTS - 1} writes is lost`
    const rule = 'a failed write must be retried, and the retry must recognize an earlier attempt that took effect'
    expectFor(await resolved(world.finish(commitPrimary(lossy, 'a', DECISION)), rule), call, rule).toBe(true)
    expectFor((await world.records.read('a')).decisions, `the decisions after ${call}`).toEqual([DECISION])
  })

  test('succeeds if the response is lost and only its decision remains', async () => {
    const world = await worldWith('a', { lock: lockOf(5) })
    const lossy = through(world, async (request, send) => {
      if (!isSwap(request)) return send()
      await send()
      await world.records.update('a', (record) => ({ ...record, history: historyOf([20, 22], 20) }))
      return timeout()
    })
    const outcome = await world.finish(commitPrimary(lossy, 'a', DECISION)).catch(String)
    expectFor(
      outcome,
      'transaction 5’s commit at 6, if its response is lost and the horizon moves to 20',
      'the version has been pruned, but the decision proves the commit',
    ).toBe(true)
  })

  test('has an unknown outcome if the response is lost and the version has been pruned', async () => {
    const world = await worldWith('a', { lock: lockOf(5) })
    const lossy = through(world, async (request, send) => {
      if (!isSwap(request)) return send()
      await send()
      await world.records.update('a', () => recordWith({ history: historyOf([20, 22], 20) }))
      return timeout()
    })
    await failureOf(
      world.finish(commitPrimary(lossy, 'a', { ...DECISION, secondaries: [] })),
      CommitUnknown,
      'transaction 5’s commit at 6 without secondaries, if its response is lost and the horizon moves to 20,',
    )
  })
})

describe('a transaction', () => {
  test('commits every write at one timestamp, and leaves no lock or decision', async () => {
    const world = await World.create()
    const commitTs = await commitIn(world)
    const expected = [...WRITES.values()].map((value) =>
      recordWith({ history: { versions: [{ startTs: 1, commitTs, value }], horizonTs: 0 } }),
    )
    expectFor(await recordsIn(world), 'the records after transaction 1 commits a = "one", b = "" and c = null').toEqual(
      expected,
    )
  })

  test.each(['a', 'b'])('keeps another transaction’s decision on %s', async (key) => {
    const world = await World.create()
    const [startTs, commitTs] = [await world.records.nextTimestamp(), await world.records.nextTimestamp()]
    const earlier = { startTs, commitTs, secondaries: ['d'] }
    const record = recordWith({ history: historyOf([commitTs]), decisions: [earlier] })
    await world.records.update(key, () => record)
    await world.records.update('d', () => recordWith({ lock: { ...lockOf(startTs), primary: key } }))
    await commitIn(world)
    expectFor(
      (await world.records.read(key)).decisions,
      `the decisions on ${key} after transaction 3 commits a, b and c, if ${key} had ${formatRecord(record)}`,
      'a transaction removes only its own decision: transaction 1 still has a lock on d, which needs the other one',
    ).toEqual([earlier])
  })

  test('with one write leaves no decision, and with none sends no request', async () => {
    const world = await World.create()
    await world.finish(commit(world.records, await world.records.nextTimestamp(), new Map([['a', 'one']])))
    expectFor(await world.records.read('a'), 'the record after a commit that writes only a').toMatchObject({
      lock: null,
      decisions: [],
    })
    expectFor(
      await world.finish(commit(through(world, timeout), 7, new Map())),
      'the result of transaction 7’s commit without writes',
    ).toBe(7)
  })

  test('takes its commit timestamp only when every key is locked', async () => {
    const world = await World.create()
    let locks: unknown
    const watched = through(world, async (request, send) => {
      if (request.kind === 'increment') locks = (await recordsIn(world)).map(({ lock }) => lock?.primary)
      else await sleep(world.clock, 1)
      return send()
    })
    await commitIn(world, watched)
    expectFor(locks, `in ${COMMIT}, the primary that each lock names when the timestamp is requested`).toEqual([
      'a',
      'a',
      'a',
    ])
  })

  test('uses its first key as the primary, however the keys sort', async () => {
    const world = await World.create()
    let primaries: unknown
    const watched = world.before(
      ({ kind }) => kind === 'increment',
      async () => {
        primaries = (await recordsIn(world)).map(({ lock }) => lock?.primary)
      },
    )
    const writes = new Map(Object.entries({ b: 'one', c: 'two', a: 'three' }))
    await world.finish(commit(new Records(watched), await world.records.nextTimestamp(), writes))
    expectFor(primaries, 'the primary that each lock names, for writes to b, c and a').toEqual(['b', 'b', 'b'])
  })

  test.each(['a', 'b', 'c'])('that conflicts on %s releases its own locks only', async (key) => {
    const world = await worldWith(key, { lock: lockOf(9) })
    const slow = through(world, async (request, send) => {
      if (isSwap(request)) await sleep(world.clock, 5)
      return send()
    })
    await failureOf(commitIn(world, slow), WriteConflict, `${COMMIT}, while transaction 9 has locked ${key},`)
    const rule = 'transaction 1 must release all of its locks, and only after its last prewrite has settled'
    expectFor(await locksIn(world), `the owners of the locks on a, b and c, where 9 had locked ${key}`, rule).toEqual(
      [...WRITES.keys()].map((each) => (each === key ? 9 : undefined)),
    )
  })

  test.each(['compareAndSwap', 'increment'])('is aborted if a %s fails before the commit point', async (kind) => {
    const world = await World.create()
    let hasFailed = false
    const lossy = through(world, async (request, send) => {
      const result = await send()
      if (hasFailed || request.kind !== kind) return result
      hasFailed = true
      return timeout()
    })
    const call = `${COMMIT}, if the response to its first ${kind} is lost`
    await failureOf(commitIn(world, lossy), TransactionAborted, `${call},`)
    expectFor(
      await recordsIn(world),
      `the records after ${call}`,
      'a write may take effect although its response is lost',
    ).toEqual([...WRITES].map(() => recordWith({})))
  })

  test('whose primary was rolled back commits no secondary', async () => {
    const world = await World.create()
    const late = world.before(
      ({ kind }) => kind === 'increment',
      () => world.records.update('a', (record) => removeLock(record, 1)),
    )
    const call = `${COMMIT}, if another client removes the lock on a before the commit point`
    await failureOf(commitIn(world, new Records(late)), TransactionAborted, `${call},`)
    expectFor(await recordsIn(world), `the records after ${call}`).toEqual([...WRITES].map(() => recordWith({})))
  })

  test('whose primary was rolled back releases its secondaries before it rejects', async () => {
    const world = await World.create()
    const slow = through(world, async (request, send) => {
      await sleep(world.clock, 1)
      if (request.kind === 'increment') await world.records.update('a', (record) => removeLock(record, 1))
      return send()
    })
    const work = commit(slow, await world.records.nextTimestamp(), WRITES)
    const call = `${COMMIT}, if another client removes the lock on a before the commit point,`
    const locks = await world.finish(failureOf(work, TransactionAborted, call).then(() => locksIn(world)))
    expectFor(locks, `the owners of the locks at the moment when ${call} rejects`).toEqual([
      undefined,
      undefined,
      undefined,
    ])
  })

  test('reports an unknown outcome and keeps its secondaries locked if its commit may have been pruned', async () => {
    const world = await World.create()
    let hasTimestamp = false
    const lossy = through(world, async (request, send) => {
      if (request.kind === 'increment') hasTimestamp = true
      if (!hasTimestamp || !isSwap(request) || !request.key.endsWith(':a')) return send()
      await world.records.update('a', () => recordWith({ history: historyOf([20], 20) }))
      return timeout()
    })
    const call = `${COMMIT}, if its commit point times out and the horizon of a moves to 20`
    await failureOf(commitIn(world, lossy), CommitUnknown, `${call},`)
    expectFor(
      (await locksIn(world)).slice(1),
      `the owners of the locks on b and c after ${call}`,
      'locks are released only after a definite abort',
    ).toEqual([1, 1])
  })

  test.each([true, false])('with an unknown outcome leaves its secondaries locked (applied: %s)', async (isApplied) => {
    const world = await World.create()
    let [hasTimestamp, isDown] = [false, false]
    const failing = through(world, async (request, send) => {
      if (request.kind === 'increment') hasTimestamp = true
      if (!hasTimestamp || !request.key.endsWith(':a') || !(isDown || isSwap(request))) return send()
      if (!isDown && isApplied) await send()
      isDown = true
      return timeout()
    })
    const call = `${COMMIT}, if a becomes unreachable immediately ${isApplied ? 'after' : 'before'} the commit point`
    await failureOf(commitIn(world, failing), CommitUnknown, `${call},`)
    expectFor(
      (await locksIn(world)).slice(1),
      `the owners of the locks on b and c after ${call}`,
      'only the primary can decide these locks',
    ).toEqual([1, 1])
  })

  test('has committed even if a secondary is unreachable afterwards', async () => {
    const world = await World.create()
    let hasTimestamp = false
    const failing = through(world, (request, send) => {
      if (request.kind === 'increment') hasTimestamp = true
      return hasTimestamp && request.key.endsWith(':b') ? timeout() : send()
    })
    const commitTs = await resolved(commitIn(world, failing), 'after the commit point, no error may fail the commit')
    const { decisions } = await world.records.read('a')
    expectFor(
      decisions,
      `the decisions on a after ${COMMIT}, if b is unreachable in phase two`,
      'b is still locked, so the decision must stay',
    ).toEqual([{ startTs: 1, commitTs, secondaries: ['b', 'c'] }])
    expectFor(
      commitLock(await world.records.read('b'), 1, commitTs).history.versions,
      'the versions of b once its lock is rolled forward',
    ).toHaveLength(1)
  })
})

test('transfers keep the total, and report their outcome truthfully, under faults', () =>
  checkProperty(bankCases, 40, simulateBank))

describe('under failures and races, the commit point', () => {
  test('gives up after `COMMIT_ATTEMPTS` failed attempts, and no sooner', async () => {
    const outages = [
      ['compareAndSwap', COMMIT_ATTEMPTS - 1],
      ['compareAndSwap', COMMIT_ATTEMPTS],
      ['get', COMMIT_ATTEMPTS - 1],
      ['get', 10 * COMMIT_ATTEMPTS], // one attempt may read several times
    ] as const
    for (const [kind, limit] of outages) {
      const world = await worldWith('a', { lock: lockOf(5) })
      let failures = 0
      const lossy = through(world, (request, send) =>
        request.kind === kind && failures++ < limit ? timeout() : send(),
      )
      const outcome = await outcomeOf(world.finish(commitPrimary(lossy, 'a', DECISION)), CommitUnknown)
      expectFor(
        outcome instanceof Error ? outcome.name : outcome,
        `${committing({ lock: lockOf(5) })}, if the first ${limit} requests of the kind ${kind} fail`,
      ).toBe(limit < COMMIT_ATTEMPTS || 'CommitUnknown')
    }
  })

  test('respects a write that overtakes it', async () => {
    const changes: [string, (record: KeyRecord) => KeyRecord, boolean][] = [
      ['a rollback', (record) => ({ ...record, lock: null, fenceTs: 5 }), false],
      ['a rollback and a new lock', (record) => ({ ...record, lock: lockOf(8), fenceTs: 5 }), false],
      ['its own earlier attempt', (record) => ({ ...commitLock(record, 5, 6), decisions: [DECISION] }), true],
      ['another transaction’s fence', (record) => ({ ...record, fenceTs: 9 }), true],
    ]
    for (const [name, change, isCommitted] of changes) {
      const world = await worldWith('a', { lock: lockOf(5) })
      const outrun = new Records(world.before(isSwap, () => world.records.update('a', change)))
      expectFor(
        await world.finish(commitPrimary(outrun, 'a', DECISION)),
        `${committing({ lock: lockOf(5) })}, overtaken by ${name}`,
      ).toBe(isCommitted)
      const changed = change(recordWith({ lock: lockOf(5) }))
      expectFor(await world.records.read('a'), `the record after ${name}`).toEqual(
        isCommitted ? { ...commitLock(changed, 5, 6), decisions: [DECISION] } : changed,
      )
    }
  })
})
