/** The storage quota in a simulated cluster. */
import { expect, test } from 'vitest'
import { checkResponse, QuotaExceeded } from '#key-value-service/client/request'
import type { Change, LogOperation, Step, Write } from '#key-value-service/operation'
import { Store } from '#key-value-service/store'
import { exceedsQuota, USE_HEADROOM } from '#key-value-service/store/quota'
import { configure, settingsOf } from '#key-value-service/store/settings'
import { restore } from '#key-value-service/store/snapshot'
import { someStep } from '#key-value-service/store/steps'
import { EXPIRY_OVERHEAD_BYTES, KEY_OVERHEAD_BYTES, usedBytesOf } from '#key-value-service/store/usage'
import { Random } from '#message-passing/random'
import { guarded } from '#production/revocation'
import { isTransient } from '#resilience/call'
import { fromText } from '../../../07-key-value-service/fixtures/store-bytes.ts'
import { ConfiguredCluster, NODES } from '../../configured-cluster.ts'

const QUOTA = 10_000
const SMALL = { maxMemoryBytes: QUOTA }
const LARGE = { maxMemoryBytes: 10 * QUOTA }
const OOM = { kind: 'refused', reason: 'out of memory' }
const DONE = { kind: 'done' }
const key = fromText('k')

const set = (name: string, length = 1): Change => ({ kind: 'set', key: fromText(name), value: new Uint8Array(length) })
const remove = (name: string): Change => ({ kind: 'delete', keys: [fromText(name)] })
const transaction = (...steps: Step[]) => ({ kind: 'transaction', guards: [], steps, otherwise: [] }) as const
const quotasOf = (cluster: ConfiguredCluster) => cluster.storage.map((each) => each?.quotaBytes)

async function fullCluster(logBytesMin?: number): Promise<ConfiguredCluster> {
  const cluster = await ConfiguredCluster.start([LARGE, SMALL, {}], logBytesMin)
  expect(await cluster.update(set('big', QUOTA))).toEqual(DONE)
  return cluster
}

test('usage follows every kind of write, and returns to zero', () => {
  const store = new Store()
  const usedAfter = (change: Change, atMs = 1) => store.apply(atMs, change) && usedBytesOf(store)
  const base = KEY_OVERHEAD_BYTES + key.length
  expect(usedAfter(set('k', 10))).toBe(base + 10)
  expect(usedAfter({ kind: 'append', key, value: new Uint8Array(990) })).toBe(base + 1_000)
  const expire: Change = { kind: 'expire', key, lifetime: { kind: 'lasting', ms: 5 }, only: [] }
  expect(usedAfter(expire)).toBe(base + 1_000 + EXPIRY_OVERHEAD_BYTES)
  expect(usedAfter({ kind: 'replace', key, value: fromText('9') })).toBe(base + 1 + EXPIRY_OVERHEAD_BYTES)
  expect(usedAfter({ kind: 'increment', key, by: 1n })).toBe(base + 2 + EXPIRY_OVERHEAD_BYTES)
  expect(usedAfter({ kind: 'nothing' }, 100)).toBe(0)
  usedAfter(set('k', 300))
  expect(usedAfter(remove('k'))).toBe(0)
})

test('every node enforces the smallest limit of any member', async () => {
  const cluster = await fullCluster()
  for (const id of NODES) expect(await cluster.update(set('more'), id), id).toEqual(OOM)
  const usedBytes = QUOTA + 'big'.length + KEY_OVERHEAD_BYTES
  expect(cluster.storage).toEqual(NODES.map(() => ({ usedBytes, quotaBytes: QUOTA })))
})

test('a full store refuses every write that could add data, and applies no step of such a transaction', async () => {
  const cluster = await fullCluster()
  const growing: readonly Write[] = [
    { kind: 'append', key, value: key },
    { kind: 'replace', key, value: key },
    { kind: 'increment', key, by: 1n },
    { kind: 'addDecimal', key, by: fromText('1.5') },
    set('big', QUOTA + 1),
    transaction(remove('big'), remove('big'), set('k', QUOTA + 3)),
    { ...transaction(), guards: [{ key, condition: { kind: 'present' } }], otherwise: [set('k')] },
    {
      kind: 'batch',
      guards: [],
      transactions: [
        { ...transaction(remove('big')), guards: [{ key, condition: { kind: 'present' } }] },
        transaction(set('k')),
      ],
    },
    set('quorum:users:other'),
  ]
  for (const write of growing) expect(await cluster.update(write), write.kind).toEqual(OOM)
  expect(await cluster.read({ kind: 'keys', prefix: new Uint8Array(0) })).toMatchObject({ keys: [fromText('big')] })
})

test.each<[string, LogOperation]>([
  ['a delete', remove('big')],
  ['a shorter value', set('big')],
  ['a transaction that deletes more than it writes', transaction(set('k'), remove('big'))],
  ['such a batch', { kind: 'batch', guards: [], transactions: [transaction(remove('big')), transaction(set('k'))] }],
  ['GETDEL', transaction({ kind: 'get', key: fromText('big') }, remove('big'))],
  ['expiry', { kind: 'expire', key: fromText('big'), lifetime: { kind: 'lasting', ms: 50 }, only: [] }],
])('%s frees space in a full store', async (_, update) => {
  const cluster = await fullCluster()
  await cluster.update(update)
  expect(await cluster.update(set('more'))).toEqual(DONE)
})

test('a full store accepts a shorter value only once every member does, and replays its old refusals', async () => {
  const cluster = await ConfiguredCluster.start([SMALL, SMALL, { ...SMALL, version: 10 }])
  await cluster.update(set('big', QUOTA))
  for (const write of [set('big'), transaction(USE_HEADROOM, set('k'))])
    expect(await cluster.update(write)).toEqual(OOM)
  await cluster.restart('c', SMALL)
  expect(await cluster.update(set('more'), 'c')).toEqual(OOM)
  expect(await cluster.update(set('big'))).toEqual(DONE)
  expect(cluster.storage).toEqual(NODES.map(() => cluster.storage[0]))
})

function fullStore(...changes: readonly Change[]): Store {
  const store = new Store()
  for (const update of [{ kind: 'allow', version: 11 } as const, ...changes]) store.apply(1, update)
  configure(store, { quotaBytes: 1, types: [] })
  return store
}

test('the headroom ends 10 MiB above a small quota, and shrinking writes do not need it', () => {
  const store = fullStore(set('a', 2 ** 22), set('b', 2 ** 22))
  expect(exceedsQuota(store, transaction(USE_HEADROOM, set('k')))).toBe(false)
  store.apply(1, set('c', 2 ** 21))
  expect(exceedsQuota(store, transaction(USE_HEADROOM, set('k')))).toBe(true)
  expect(exceedsQuota(store, transaction(USE_HEADROOM, set('a')))).toBe(false)
})

test("a user's write reveals the length of a value only if the write needs read permission", () => {
  const store = fullStore(set('k', 100))
  const asUser = (write: Write) => guarded(write, fromText('quorum:users:{0}'), 0) as Write // it wraps a write
  expect(exceedsQuota(store, asUser(set('k')))).toBe(true)
  const guards = [{ key, condition: { kind: 'present' } }] as const
  expect(exceedsQuota(store, asUser({ ...transaction(set('k')), guards }))).toBe(false)
})

test('no random batch that a full store accepts makes it larger', () => {
  const random = new Random(1)
  const some = <T>(max: number, make: () => T) => Array.from({ length: random.integer(0, max + 1) }, make)
  const name = () => 'abcd'.charAt(random.integer(0, 4))
  const condition = () => ({ kind: random.chance(0.5) ? 'absent' : 'present' }) as const
  const write = () => ({
    ...set(name(), random.integer(0, 200)),
    ...(random.chance(0.3) && { condition: condition() }),
  })
  const steps = () => some(3, () => (random.chance(0.4) ? remove(name()) : write()))
  const guards = () => some(1, () => ({ key: fromText(name()), condition: condition() }))
  let acceptedWrites = 0
  for (let round = 0; round < 1_000; round++) {
    const store = fullStore(set('a', 50), set('b', 100), set('c', 150))
    const transactions = some(3, () => ({ guards: guards(), steps: steps(), otherwise: steps() }))
    const [batch, before] = [{ kind: 'batch', guards: [], transactions } as const, usedBytesOf(store)]
    if (exceedsQuota(store, batch)) continue
    store.apply(1, batch)
    expect(usedBytesOf(store), `round ${round}`).toBeLessThanOrEqual(before)
    if (someStep(batch, ({ kind }) => kind === 'set')) acceptedWrites += 1
  }
  expect(acceptedWrites).toBeGreaterThan(100)
})

test('a full cluster can still change its users and its members', async () => {
  const cluster = await fullCluster()
  expect(await cluster.update(transaction(set('quorum:users:{0}')))).toMatchObject({ answers: [DONE] })
  await cluster.outcomeOf(() => void cluster.leader.handOver('a'))
  expect(
    await cluster.outcomeOf((settle) => cluster.leader.changeMembers({ kind: 'remove', id: 'b' }, settle)),
  ).toEqual(DONE)
  expect(await cluster.update(set('more')), 'the smallest member has left').toEqual(DONE)
})

test('in a session, a retry gets the first answer, whether the store has filled up or emptied since', async () => {
  const cluster = await ConfiguredCluster.start([SMALL, SMALL, SMALL])
  const opened = await cluster.update({ kind: 'openSession' })
  const session = opened?.kind === 'number' ? Number(opened.number) : expect.fail('no session')
  const send = (serial: number, write: Write) =>
    cluster.update({ kind: 'inSession', session, serial, firstOpen: 1, write })
  expect(await send(1, set('big', QUOTA))).toEqual(DONE)
  expect(await send(1, set('big', QUOTA))).toEqual(DONE)
  expect(await send(2, set('more'))).toEqual(OOM)
  await cluster.update(remove('big'))
  expect(await send(2, set('more'))).toEqual(OOM)
})

test.each([
  ['the log', undefined],
  ['a snapshot', 300],
])('after a restart from %s with a higher limit, a refused write stays refused', async (_, logBytesMin) => {
  const cluster = await fullCluster(logBytesMin)
  expect(await cluster.update(set('refused'))).toEqual(OOM)
  await cluster.restart('a')
  expect(cluster.service.snapshotsFound > 0).toBe(logBytesMin !== undefined)
  expect(await cluster.update(set('refused'))).toEqual(OOM)
  await cluster.restart('b', LARGE)
  expect(await cluster.update(set('more'))).toEqual(DONE)
  for (const id of NODES) expect(await cluster.read({ kind: 'size' }, id), id).toEqual({ kind: 'number', number: 2 })
  expect(new Set(cluster.storage.map((each) => each?.usedBytes)).size).toBe(1)
})

test('replicas of a store without command versions stay equal after a restart from a snapshot', async () => {
  const setups = NODES.map(() => ({ ...SMALL, hasUnversionedStore: true }))
  const cluster = await ConfiguredCluster.start(setups, 300)
  const follower = NODES.find((id) => id !== cluster.leader.status.id) ?? expect.fail('there is no follower')
  await cluster.update(set('big', QUOTA))
  await cluster.restart(follower)
  expect(cluster.service.snapshotsFound).toBeGreaterThan(0)
  await cluster.update(set('more'))
  expect(cluster.storage).toEqual(NODES.map(() => cluster.storage[0]))
})

test('the quota does not rise while the smallest member is down', async () => {
  const cluster = await fullCluster()
  for (const id of NODES) cluster.world.crash(id)
  await cluster.restart('a')
  await cluster.restart('c')
  expect(await cluster.update(set('more'))).toEqual(OOM)
  await cluster.restart('b', {})
  expect(quotasOf(cluster)).toEqual(NODES.map(() => LARGE.maxMemoryBytes))
})

test('the quota starts when a rolling upgrade ends, and data above it stays readable', async () => {
  const cluster = await ConfiguredCluster.start(NODES.map(() => ({ version: 7 })))
  for (const id of NODES) {
    expect(await cluster.update(set(id, QUOTA), id), `before ${id} is upgraded`).toEqual(DONE)
    await cluster.restart(id, SMALL)
  }
  expect(await cluster.update(set('more'))).toEqual(OOM)
  expect(await cluster.read({ kind: 'size' })).toEqual({ kind: 'number', number: 3 })
})

/** A node without `--max-memory`, on a machine where the default of release 0.2.0 was `QUOTA`. */
const BY_DEFAULT = { ...SMALL, preferredBytes: QUOTA / 2 }

test.each(NODES)('a new cluster gets the quota that its smallest member %s prefers, even when full', async (small) => {
  const cluster = await ConfiguredCluster.start(NODES.map((id) => (id === small ? BY_DEFAULT : LARGE)))
  await cluster.update(set('big', QUOTA / 2))
  for (const id of NODES) await cluster.restart(id)
  expect(quotasOf(cluster)).toEqual(NODES.map(() => QUOTA / 2))
})

test('an upgraded cluster keeps its higher default quota, and more memory first goes to the memory rule', async () => {
  const cluster = await ConfiguredCluster.start(NODES.map(() => ({ ...SMALL, version: 10 })))
  for (const setup of [BY_DEFAULT, { ...LARGE, preferredBytes: QUOTA }])
    for (const id of NODES) {
      await cluster.restart(id, setup)
      expect(quotasOf(cluster), `after ${id} has restarted`).toEqual(NODES.map(() => QUOTA))
    }
  for (const id of NODES) await cluster.restart(id, { ...LARGE, preferredBytes: 2 * QUOTA })
  expect(quotasOf(cluster)).toEqual(NODES.map(() => 2 * QUOTA))
})

test('a store that had no quota, and fits under the earlier default, stays writable after an upgrade', async () => {
  const cluster = await ConfiguredCluster.start(NODES.map(() => ({ version: 7 })))
  await cluster.update(set('big', QUOTA / 2))
  for (const id of NODES) await cluster.restart(id, BY_DEFAULT)
  expect([await cluster.update(set('more')), ...quotasOf(cluster)]).toEqual([DONE, QUOTA, QUOTA, QUOTA])
})

test('a backup carries no quota, and a cluster keeps its own when a restore begins', async () => {
  const cluster = await fullCluster()
  const copy = new Store()
  await restore(
    copy,
    (async function* () {
      yield* cluster.node('a').capture() ?? []
    })(),
  )
  expect([copy.size, settingsOf(copy).quotaBytes]).toEqual([1, 0])
  await cluster.update(remove('big'))
  const outcomes: unknown[] = []
  for (const update of [{ kind: 'beginAnew', above: 5 } as const, set('big', QUOTA), set('more')])
    cluster.leader.update(update, (outcome) => outcomes.push(outcome))
  await cluster.pass()
  expect(outcomes.slice(1)).toEqual([DONE, OOM])
})

test('the client library reports 507 as a definite failure that it does not retry', () => {
  expect(() => checkResponse({ status: 507, headers: {}, body: new Uint8Array(0) })).toThrow(QuotaExceeded)
  expect([new QuotaExceeded().mayHaveHappened, isTransient(new QuotaExceeded())]).toEqual([false, false])
})

test('the limit of a node that is still joining counts, because it stores all of the data too', async () => {
  const cluster = await ConfiguredCluster.start([LARGE, LARGE, LARGE])
  cluster.setups.set('d', SMALL)
  const { adapt } = cluster.service
  cluster.service.adapt = (options) => ({ ...adapt(options), storage: { saved: undefined, save() {} } }) // a stalled disk
  cluster.service.join('d')
  await cluster.outcomeOf((settle) => cluster.leader.changeMembers({ kind: 'add', id: 'd', address: 'd:7000' }, settle))
  await cluster.pass()
  expect(cluster.leader.status).toMatchObject({ learners: ['d'], storage: [{ quotaBytes: QUOTA }] })
})
