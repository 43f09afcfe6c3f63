/** The promises of `quorum/client` and of the Redis interface, against a cluster in the simulator. */
import { setTimeout } from 'node:timers/promises'
import { Redis } from 'ioredis'
import * as quorum from 'quorum/client'
import { type Sim, simulate } from 'quorum/sim'
import { expect, test } from 'vitest'
import { simulateOnce } from '../../harness/simulate-once.ts'
import { CALM } from '../../sim/support.ts'

const NODES = ['db-1', 'db-2', 'db-3']
const connect = (timeoutMs = 3_000) => quorum.connect({ nodes: NODES.map((node) => `${node}:8380`), timeoutMs })
const failureOf = (call: Promise<unknown>) =>
  call.then(
    () => 'no error',
    (error: quorum.QuorumError) => `${error.code} ${error.mayHaveHappened}`,
  )

/** Runs the program without random faults. A failed assertion fails the simulation. */
async function withCluster(program: (kv: quorum.Client, sim: Sim, leader: () => string) => Promise<void>) {
  await simulateOnce((sim) => {
    const db = sim.kv('db')
    sim.client('ada', async () => program(await connect(), sim, () => db.leader() ?? expect.fail('no leader')))
  })
}

test('only a write that reached a node may have happened', () =>
  withCluster(async (kv, sim, leader) => {
    await kv.set('title', 'Hamlet')
    expect(await failureOf(kv.set('', 'x'))).toBe('INVALID_ARGUMENT false')
    expect(await failureOf(kv.increment('title'))).toBe('FAILED_PRECONDITION false')
    expect(await failureOf(kv.set('title', 'x', { signal: AbortSignal.abort() }))).toBe('ABORTED false')
    const redis = new Redis(`${leader()}:6379`)
    await redis.ping()
    for (const node of NODES) if (node !== leader()) sim.pause(node)
    const calls = [
      kv.set('title', 'Lear'),
      kv.delete('title'),
      kv.increment('sold'),
      kv.set('title', 'Lear', { signal: AbortSignal.timeout(100) }),
      kv.get('title'),
      kv.get('title', { signal: AbortSignal.timeout(100) }),
    ].map(failureOf)
    await expect(redis.set('title', 'Lear')).rejects.toThrow(/^UNCERTAIN/)
    await expect(redis.get('title')).rejects.toThrow(/^NOTDONE/)
    await expect(redis.set('title', 'Lear')).rejects.toThrow(/^NOTDONE/)
    expect(await Promise.all(calls)).toEqual([
      ...['UNAVAILABLE true', 'UNAVAILABLE true', 'UNAVAILABLE true', 'ABORTED true'],
      ...['UNAVAILABLE false', 'ABORTED false'],
    ])
  }))

test('a retried increment takes effect once', () =>
  simulate({ seeds: 4, faults: ['lost-reply'], settleMs: 0, quiet: true }, (sim) => {
    sim.kv('db')
    sim.client('ada', async () => {
      const kv = await connect(60_000).catch(() => connect(60_000))
      for (let sold = 1n; sold <= 4n; sold++) expect(await kv.increment('sold')).toBe(sold)
    })
  }).then(({ faults }) => expect(faults['lost-reply']).toBeGreaterThan(0)))

test('conditions, expiry, listings and watches work, and data survives a crash of all nodes', () =>
  withCluster(async (kv, sim) => {
    const first = await kv.set('seat:1', 'ada', { ifRevision: 0 })
    expect(await kv.set('seat:1', 'ben', { ifRevision: 0 })).toBeUndefined()
    expect(await kv.delete('seat:1', { ifRevision: 1e6 })).toBe(false)
    await kv.set('seat:2', 'ben', { ttlMs: 500 })
    expect((await kv.getMany(['seat:2', 'seat:3'])).map((entry) => entry?.value)).toEqual(['ben', undefined])
    const { entries, next } = await kv.list('seat:', { limit: 1 })
    expect([entries.length, (await kv.list('seat:', { from: next })).entries[0]?.key]).toEqual([1, 'seat:2'])
    const sale = await kv.transaction({
      guards: [{ key: 'seat:1', value: 'ben' }],
      steps: [{ kind: 'delete', key: 'seat:1' }],
      otherwise: [{ kind: 'increment', key: 'refused', by: 2 }],
    })
    expect([sale.succeeded, sale.results[0]?.number]).toEqual([false, 2n])
    const seen: (string | undefined)[] = []
    for await (const { changes } of kv.watch('seat:', { after: first })) if (seen.push(changes[0]?.value) === 2) break
    expect(seen).toEqual(['ben', undefined])
    for (const node of NODES) sim.crash(node)
    for (const node of NODES) sim.restart(node)
    await setTimeout(2_000)
    expect((await kv.getMany(['seat:1', 'seat:2'])).map((entry) => entry?.value)).toEqual(['ada', undefined])
    const last = kv.set('seat:3', 'eve')
    await kv.close()
    expect([await failureOf(last), await failureOf(kv.get('seat:1'))]).toEqual(['no error', 'CLOSED false'])
  }))

test('a lock has one holder, outlives its lease while it is renewed, and fences earlier holders', () =>
  withCluster(async (kv) => {
    const guests = quorum.fencedValue(kv, 'guests')
    const earlier = await quorum.withLock(kv, 'guests', { leaseMs: 600 }, async ({ token }) => {
      await setTimeout(1_500)
      expect(await failureOf(quorum.withLock(kv, 'guests', { waitMs: 0 }, () => {}))).toBe('LOCK_HELD false')
      return token
    })
    await quorum.withLock(kv, 'guests', { waitMs: 0 }, ({ token }) => guests.write(token, 'ada'))
    await expect(guests.write(earlier, 'ben')).rejects.toThrow(quorum.StaleToken)
    const failing = quorum.withLock(kv, 'guests', { waitMs: 0 }, () => kv.set('', 'x'))
    expect(await failureOf(failing)).toBe('INVALID_ARGUMENT true')
    expect(await quorum.distributedLock(kv, 'guests').acquire(1_000, 0)).toBeDefined()
  }))

test('a saga has one runner, compensates in reverse, and stalls after its point of no return', () =>
  withCluster(async (kv) => {
    const calls: string[] = []
    const step = (name: string, result: 'done' | 'rejected' = 'done'): quorum.StepDefinition => ({
      name,
      run: () => setTimeout(50 * calls.push(name), result),
      compensate: async () => void calls.push(`undo ${name}`),
    })
    const order = () => quorum.saga(kv, 'order', [step('seat'), step('card'), step('mail', 'rejected')])
    expect(await Promise.all([order(), order()])).toEqual(['compensated', 'compensated'])
    expect(calls.filter((call) => call !== 'undo mail')).toEqual(['seat', 'card', 'mail', 'undo card', 'undo seat'])
    expect(await quorum.forgetSaga(kv, 'order')).toBe(true)
    const final: quorum.StepDefinition[] = [
      { name: 'pay', run: async () => 'done', pointOfNoReturn: true },
      { name: 'mail', run: async () => 'rejected' },
    ]
    expect(await failureOf(quorum.saga(kv, 'payment', final))).toBe('SAGA_STALLED true')
    const fail = () => Promise.reject(new Error('the bank is down'))
    await expect(
      quorum.saga(kv, 'refund', [{ ...step('card'), compensate: fail }, step('mail', 'rejected')]),
    ).rejects.toThrow()
    for (const id of ['payment', 'refund'])
      expect(await failureOf(quorum.forgetSaga(kv, id))).toBe('FAILED_PRECONDITION false')
    const listed: quorum.SagaStatus[] = []
    for await (const status of quorum.listSagas(kv)) listed.push(status)
    expect(listed).toMatchObject([
      { id: 'payment', phase: 'running', step: 'mail', cause: undefined },
      { id: 'refund', phase: 'compensating', step: 'card', cause: { step: 'mail', reason: 'rejected' } },
    ])
    expect([await quorum.sagaStatus(kv, 'order'), await quorum.forgetSaga(kv, 'order')]).toEqual([undefined, false])
  }))

test(
  'a resumed saga gets another settleMs for a slow step, after its lease and grace period',
  { tags: 'exhaustive' },
  () =>
    simulate({ ...CALM, settleMs: 6_000 }, (sim) => {
      let charges = 0
      const charge: quorum.StepDefinition = {
        name: 'charge',
        run: async () => {
          await setTimeout(11_000)
          charges++
          return 'done'
        },
        compensate: async () => {},
      }
      sim.kv('db')
      sim.server('shop', async () => quorum.saga(await connect(), 'order', [charge]))
      sim.client('ada', () => sim.restart('shop')) // during the step, so the next process waits for the lease
      sim.atEnd('the order is paid once', () => void expect(charges).toBe(1))
    }),
)

test('a watch from the revision of a long listing delivers a change that was made between its pages', () =>
  withCluster(async (kv) => {
    for (const row of ['a', 'b'])
      await kv.transaction({
        steps: Array.from({ length: 501 }, (_, seat) => ({ kind: 'set', key: `seat:${row}${seat}`, value: '0' })),
      })
    let isListing = true
    const listing = kv.list('seat:').finally(() => {
      isListing = false
    })
    const changes = new Map<number, number>()
    for (let value = 1; isListing; value++) changes.set(value, Number(await kv.set('seat:a0', `${value}`)))
    const { entries, revision } = await listing
    expect(entries).toHaveLength(1_002)
    expect(revision).toBeLessThan(changes.get(Number(entries[0]?.value) + 1) ?? Infinity)
  }))

test('a watch survives the crash of each node, without a gap or a repeat, and ends with its client', () =>
  withCluster(async (kv, sim) => {
    const seen: (string | undefined)[] = []
    const after = await kv.set('sold', '0')
    const watching = (async () => {
      for await (const { changes } of kv.watch('sold', { after })) seen.push(changes[0]?.value)
    })()
    for (const node of NODES) {
      await kv.increment('sold')
      sim.restart(node)
      await setTimeout(1_500)
    }
    await kv.close()
    await watching
    expect(seen).toEqual(['1', '2', '3'])
  }))

test('a watch without a position starts when it connects, and misses no change although its node fails first', () =>
  withCluster(async (kv, sim) => {
    await kv.set('sold', '0')
    const seen: (string | undefined)[] = []
    const watching = (async () => {
      for await (const { changes } of kv.watch('sold')) seen.push(changes[0]?.value)
    })()
    await setTimeout(500)
    sim.partition(['ada'], ['db-1'])
    await new Redis('db-2:6379').incr('sold')
    await setTimeout(12_000)
    sim.heal()
    await kv.close()
    await watching
    expect(seen).toEqual(['1'])
  }))
