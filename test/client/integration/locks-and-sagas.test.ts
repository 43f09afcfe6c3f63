/** The locks, the sagas and the base client of `quorum/client`, with each feature of the service, on real processes. */
import { EventEmitter, once } from 'node:events'
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Redis } from 'ioredis'
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { KEY_BYTES_MAX } from '#key-value-service/store'
import { formatAddress } from '#networking/transport'
import { digestOf, newToken } from '#production/auth/token.node'
import { Participant } from '#transactions/simulated/participant'
import * as quorum from '../../../chapters/client.ts'
import { temporaryFolder } from '../../harness/temporary-folder.ts'
import { EtcdServers, NO_ETCD } from '../../service/etcd/etcd-server.ts'
import { NodeProcesses, untilPrinted } from '../../service/node-processes.ts'
import { NodeSet } from '../../service/shards/node-set.ts'

const { distributedLock, fencedValue, forgetSaga, listSagas, saga, sagaStatus, withLock } = quorum
const LIMIT = { timeout: 180_000 }
const POLLING = { timeout: 60_000, interval: 50 }
/** Long enough for a busy machine, and short enough that a test can wait for a renewal. */
const LEASE_MS = 4_500
const folder = temporaryFolder('locks')
afterAll(() => rmSync(folder, { recursive: true }))

const failure = (code: string, message = /./) => ({ code, message: expect.stringMatching(message) })
const addressOf = (node: NodeProcesses) => formatAddress(node.member('a').forHttp)
const tokenOf = (kv: quorum.Client, name: string) => withLock(kv, name, { waitMs: 0 }, ({ token }) => token)

async function startNode(...flags: readonly string[]): Promise<NodeProcesses> {
  const node = await NodeProcesses.plan(['a'])
  node.start('a', flags)
  await node.untilOk('a', '/ready')
  return node
}

async function open(options: quorum.ConnectOptions): Promise<quorum.Client> {
  const client = await quorum.connect({ timeoutMs: 60_000, ...options })
  onTestFinished(() => client.close())
  return client
}

async function sagasOf(kv: quorum.Client, prefix = ''): Promise<readonly string[]> {
  const found: string[] = []
  for await (const { id, phase } of listSagas(kv, { prefix })) found.push(`${id} ${phase}`)
  return found
}

/** Returns a step that does something to the cluster when it runs. */
function stepThat(act: () => Promise<unknown>): quorum.SagaStep {
  return { name: 'act', run: () => act().then(() => 'done'), compensate: async () => {} }
}

/** Uses every function once. `disturb` runs in the middle of a saga, under a lock. */
async function useEverything(kv: quorum.Client, name: string, disturb = async () => {}): Promise<void> {
  const [value, steps] = [fencedValue(kv, name), [new Participant('seat'), stepThat(disturb)]]
  const first = await withLock(kv, name, { leaseMs: 60_000 }, async ({ token }) => {
    await value.write(token, 'one')
    const outcome = await saga(kv, name, steps)
    expect([outcome, (await sagaStatus(kv, name))?.cause, await value.read(token)]).toEqual([
      'completed',
      undefined,
      'one',
    ])
    await expect(tokenOf(kv, name)).rejects.toMatchObject(failure('LOCK_HELD'))
    return token
  })
  const lock = distributedLock(kv, name)
  const dead = (await lock.acquire(300, 0)) ?? expect.fail('the lock was released')
  const lease = await vi.waitUntil(() => lock.acquire(60_000, 0), POLLING)
  expect([first < dead.token, dead.token < lease.token, await value.read(lease.token)]).toEqual([true, true, 'one'])
  await expect(value.write(dead.token, 'two')).rejects.toThrow(quorum.StaleToken)
  expect([await lock.renew(lease), await lock.renew(lease), await lock.renew(dead)].map(Boolean)).toEqual([
    true,
    true,
    false,
  ])
  expect([await lock.release(dead), await lock.release(lease)]).toEqual([false, true])
  expect([await sagasOf(kv, name), await forgetSaga(kv, name)]).toEqual([[`${name} completed`], true])
  expect((await kv.getMany([`saga:${name}`, `lock:${name}`, `fenced:${name}`])).map(Boolean)).toEqual([
    false,
    false,
    true,
  ])
}

describe('on one node', LIMIT, () => {
  let node: NodeProcesses
  let nodes: readonly string[]
  beforeAll(async () => {
    node = await startNode('--max-memory', '1mb')
    nodes = [addressOf(node)]
    return () => node.close()
  }, LIMIT.timeout)

  async function flushAll(): Promise<void> {
    const redis = new Redis(node.member('a').forClients)
    await redis.flushall().finally(() => redis.disconnect())
  }

  test('a job can run again as soon as the last lease of its killed process has ended', {
    tags: 'exhaustive',
  }, async () => {
    const kv = await open({ nodes })
    const program = [join(import.meta.dirname, '../lock-holder.ts'), nodes.join(), String(LEASE_MS)]
    const holder = node.spawn(process.execPath, ['--import', 'tsx', ...program])
    await untilPrinted(holder, 'is the token')
    const token = Number.parseInt(holder.output, 10)
    await expect.poll(async () => (await kv.get('lock:job'))?.revision, POLLING).toBeGreaterThan(token)
    holder.child.kill('SIGKILL')
    await holder.exitCode
    const redis = new Redis(node.member('a').forClients)
    onTestFinished(() => redis.disconnect())
    expect(await redis.pttl('lock:job')).toSatisfy((ms: number) => ms !== -1 && ms <= LEASE_MS)
    await expect.poll(() => redis.exists('lock:job'), POLLING).toBe(0)
    expect(await tokenOf(kv, 'job')).toBeGreaterThan(token)
  })

  test('an abort and a close end the wait or the work, and leave the lock free', async () => {
    const [kv, closing] = [await open({ nodes }), await open({ nodes })]
    const events = new EventEmitter()
    const holding = withLock(closing, 'stop', { leaseMs: 60_000 }, async ({ signal }) => {
      events.emit('start')
      await once(signal, 'abort')
      await kv.get('any', { signal })
    }).catch((error: unknown) => error)
    await once(events, 'start')
    const waiting = withLock(kv, 'stop', { signal: AbortSignal.timeout(100) }, () => expect.fail('the lock is held'))
    await expect(waiting).rejects.toMatchObject({ code: 'ABORTED', mayHaveHappened: false })
    const options = { signal: AbortSignal.timeout(100) }
    await expect(distributedLock(kv, 'stop').acquire(1, Infinity, options)).rejects.toMatchObject(failure('ABORTED'))
    await closing.close()
    expect([await holding, await kv.get('lock:stop')]).toMatchObject([
      { code: 'CLOSED', mayHaveHappened: true },
      undefined,
    ])

    const controller = new AbortController()
    const hang = stepThat(() => {
      controller.abort()
      return once(events, 'end')
    })
    await expect(saga(kv, 'stop', [hang], { signal: controller.signal })).rejects.toMatchObject(failure('ABORTED'))
    await expect(forgetSaga(kv, 'stop')).rejects.toMatchObject(failure('FAILED_PRECONDITION', /still running/))
    expect(await sagaStatus(kv, 'stop')).toMatchObject({ phase: 'running', step: 'act' })
    events.emit('end') // until then, the runner renews its lease, also on a later test's node with the same port
    await expect.poll(async () => (await kv.list('saga-lease:')).entries, POLLING).toEqual([])
  })

  test('a waiting call gets the outcome of a saga that is forgotten at once, and the ID is free again', async () => {
    const [kv, other] = [await open({ nodes }), await open({ nodes })]
    let waiting: Promise<unknown> | undefined
    const startWaiter = async () => {
      const before = await kv.get('saga:once')
      waiting = saga(other, 'once', [stepThat(() => expect.fail('a second runner'))]).catch((error) => error)
      await expect.poll(() => kv.get('saga:once'), POLLING).not.toEqual(before)
    }
    await saga(kv, 'once', [stepThat(startWaiter)])
    expect([await forgetSaga(kv, 'once'), await waiting]).toEqual([true, 'completed'])
    expect([await sagaStatus(kv, 'once'), await sagasOf(kv, 'once'), await forgetSaga(kv, 'once')]).toEqual([
      undefined,
      [],
      false,
    ])
    const [seat, redis] = [new Participant('seat'), new Redis(node.member('a').forClients)]
    onTestFinished(() => redis.disconnect())
    expect(await redis.pttl('saga:once')).toBeGreaterThan(0)
    expect([await saga(kv, 'once', [seat]), seat.effects, await redis.pttl('saga:once')]).toEqual(['completed', 1, -1])
  })

  test('a slow resume loop skips a saga that was finished and forgotten after the listing began', async () => {
    const kv = await open({ nodes })
    const stalling = { name: 'act', pointOfNoReturn: true, run: () => Promise.reject(new Error('timeout')) }
    const stall = (id: string) => expect(saga(kv, id, [stalling])).rejects.toMatchObject(failure('SAGA_STALLED'))
    await Promise.all(['loop:1', 'loop:2'].map(stall))
    const listing = listSagas(kv, { prefix: 'loop:' })
    await listing.next()
    await stall('loop:1')
    await saga(kv, 'loop:2', [{ ...stalling, run: async () => 'done' }])
    await forgetSaga(kv, 'loop:2')
    expect(await listing.next()).toEqual({ done: true, value: undefined })
  })

  test('every function rejects wrong arguments, and changes nothing', async () => {
    const kv = await open({ nodes })
    const [lock, value, step] = [distributedLock(kv, 'args'), fencedValue(kv, 'args'), new Participant('seat')]
    const lease = (await lock.acquire(60_000, 0)) ?? expect.fail('the lock is free')
    const before = await kv.list('')
    const wrong = (value: unknown) => value as never // what a JavaScript caller can pass
    for (const [call, message] of [
      [() => lock.release(wrong(Promise.resolve(lease))), /await/],
      [() => lock.release(wrong(undefined)), /lease/],
      [() => lock.renew({ ...lease, revision: 0 }), /lease/],
      [() => distributedLock(kv, 'other').release(lease), /belongs to the lock "args"/],
      [() => lock.acquire(1, 0, wrong({ signal: new AbortController() })), /controller.signal/],
      [() => withLock(wrong(Promise.resolve(kv)), 'x', {}, () => {}), /await/],
      [() => withLock(kv, wrong(undefined), {}, () => {}), /name/],
      [() => withLock(kv, 'x', wrong({ ttlMs: 5 }), () => {}), /"ttlMs"/],
      [() => withLock(kv, 'x', { leaseMs: wrong('5') }, () => {}), /leaseMs/],
      [() => withLock(kv, 'x', {}, wrong(undefined)), /work/],
      [() => value.read(Infinity), /token/],
      [() => value.write(wrong(lease), 'x'), /token/],
      [() => value.write(1, wrong(undefined)), /value/],
      [() => saga(kv, wrong(undefined), [step]), /ID/],
      [() => saga(kv, 'x', wrong(step)), /array/],
      [() => saga(kv, 'x', [{ name: 'email', run: async () => 'done' }]), /pointOfNoReturn/],
      [() => listSagas(kv, wrong({ limit: 1 })).next(), /"limit"/],
      [() => kv.getMany(wrong('ab')), /array/],
      [() => kv.get('a', wrong(new AbortController().signal)), /signal/],
    ] as const)
      await expect(call()).rejects.toMatchObject(failure('INVALID_ARGUMENT', message))
    expect((await kv.list('')).entries).toEqual(before.entries)
  })

  test("the handbook's lock for Redis clients shuts out a holder whose lease ends before its write", async () => {
    const [ada, ben] = [new Redis(node.member('a').forClients), new Redis(node.member('a').forClients)]
    onTestFinished(() => [ada, ben].forEach((each) => void each.disconnect()))
    const acquire = (redis: Redis, owner: string) => redis.set('mutex:job', owner, 'PX', 60_000, 'NX')
    const renew = (redis: Redis, owner: string) => redis.call('SET', 'mutex:job', owner, 'IFEQ', owner, 'PX', 60_000)
    const holder = (redis: Redis) => redis.watch('mutex:job').then(() => redis.get('mutex:job'))
    expect([await acquire(ada, 'ada'), await acquire(ben, 'ben'), await renew(ada, 'ada')]).toEqual(['OK', null, 'OK'])
    expect(await holder(ada)).toBe('ada')
    await ben.pexpire('mutex:job', 1)
    await expect.poll(() => acquire(ben, 'ben'), POLLING).toBe('OK')
    expect([await ada.multi().set('guarded', 'ada').exec(), await renew(ada, 'ada')]).toEqual([null, null])
    expect([await holder(ben), await ben.multi().del('mutex:job').exec()]).toEqual(['ben', [[null, 1]]])
  })

  test('FLUSHALL ends a lock and a saga with errors that name it, and tokens keep rising', async () => {
    const kv = await open({ nodes })
    const before = await tokenOf(kv, 'flush')
    await expect(withLock(kv, 'flush', { leaseMs: 60_000 }, flushAll)).rejects.toMatchObject(
      failure('LOCK_LOST', /FLUSHALL/),
    )
    await expect(saga(kv, 'flush', [stepThat(flushAll)])).rejects.toMatchObject(
      failure('FAILED_PRECONDITION', /FLUSHALL/),
    )
    expect(await tokenOf(kv, 'flush')).toBeGreaterThan(before + 1)
  })

  test('in a full store, a lock is released, sagas are listed and forgotten, and writes name the quota', async () => {
    const kv = await open({ nodes })
    const [seat, full] = [new Participant('seat'), failure('QUOTA_EXCEEDED')]
    const steps = [seat, stepThat(() => kv.set('filler', 'x'.repeat(2 ** 20)).catch(() => {}))]
    await saga(kv, 'full:1', [new Participant('seat')])
    await withLock(kv, 'full', { leaseMs: 60_000 }, () => expect(saga(kv, 'full:2', steps)).resolves.toBe('completed'))
    await expect(saga(kv, 'full:3', steps)).rejects.toMatchObject(full)
    expect(await kv.getMany(['lock:full'])).toEqual([undefined])
    await expect(tokenOf(kv, 'full')).rejects.toMatchObject(full)
    expect(await sagasOf(kv, 'full:')).toEqual(['full:1 completed', 'full:2 completed'])
    expect([await saga(kv, 'full:1', [seat]), await forgetSaga(kv, 'full:1')]).toEqual(['completed', true])
    await kv.delete('filler')
    expect([await saga(kv, 'full:2', [seat, stepThat(async () => {})]), seat.effects]).toEqual(['completed', 1])
  })

  test('in a full store, a lock is renewed, and sagas are resumed and compensated with their cause', async () => {
    const [kv, seat, card] = [await open({ nodes }), new Participant('seat'), new Participant('card')]
    onTestFinished(async () => void (await kv.delete('filler')))
    const mail = (result: 'done' | 'rejected') => [seat, { name: 'mail', run: async () => result }]
    const point = { name: 'point', pointOfNoReturn: true, run: async () => 'done' as const }
    await expect(saga(kv, 'late', [point, ...mail('rejected')])).rejects.toMatchObject(failure('SAGA_STALLED'))
    const lock = distributedLock(kv, 'full')
    const lease = (await lock.acquire(60_000, 0)) ?? expect.fail('the lock is free')
    card.isRejecting = true
    const steps = [seat, stepThat(() => kv.set('filler', 'x'.repeat(2 ** 20))), card]
    expect([await saga(kv, 'undone', steps), seat.effects]).toEqual(['compensated', 1])
    expect((await sagaStatus(kv, 'undone'))?.cause).toEqual({ step: 'card', reason: 'rejected' })
    expect(await saga(await open({ nodes }), 'late', [point, ...mail('done')])).toBe('completed')
    expect(await lock.release((await lock.renew(lease)) ?? expect.fail('the lock is held'))).toBe(true)
    await expect(kv.set('more', '')).rejects.toMatchObject(failure('QUOTA_EXCEEDED'))
  })

  test('a process exits after close, although its step never ends', { tags: 'exhaustive' }, async () => {
    const program = [join(import.meta.dirname, '../hanging-step.ts'), nodes.join()]
    const runner = node.spawn(process.execPath, ['--import', 'tsx', ...program])
    expect([await runner.exitCode, runner.output]).toEqual([0, expect.stringContaining('closed')])
  })

  test('a saga with the longest ID has a timer, which ends with it', async () => {
    const kv = await open({ nodes })
    const id = 'x'.repeat(KEY_BYTES_MAX - 'saga:'.length)
    const counts: number[] = []
    const count = async () => counts.push((await kv.list('saga-lease::')).entries.length)
    await saga(kv, id, [stepThat(count)]).then(count)
    expect([counts, await forgetSaga(kv, id)]).toEqual([[1, 0], true])
  })
})

test('a user needs permission only on the keys of their own locks and sagas', LIMIT, async () => {
  const operator = newToken()
  writeFileSync(join(folder, 'operator.sha256'), digestOf(operator))
  const node = await startNode('--operator', join(folder, 'operator.sha256'))
  onTestFinished(() => node.close())
  const grants = ['lock:ada:', 'fenced:ada:', 'saga:ada:'].flatMap((prefix) =>
    ['read', 'write'].map((right) => ({ right, prefix })),
  )
  const headers = { authorization: `Bearer ${operator}`, 'content-type': 'application/json' }
  const response = await node.untilOk('a', '/users/ada', { method: 'PUT', headers, body: JSON.stringify({ grants }) })
  const { token } = (await response.json()) as { token: string } // the route's format
  const kv = await open({ nodes: [addressOf(node)], token })
  await useEverything(kv, 'ada:job')
  const seat = new Participant('seat')
  for (const call of [
    () => tokenOf(kv, 'ben'),
    () => saga(kv, 'ben', [seat]),
    () => sagasOf(kv),
    () => kv.getMany(['lock:ada:job', 'ben']),
  ])
    await expect(call()).rejects.toMatchObject(failure('PERMISSION_DENIED'))
  expect(seat.effects).toBe(0)
})

test('after a restore of a backup that was taken under load, tokens rise and sagas resume', {
  ...LIMIT,
  tags: 'exhaustive',
}, async () => {
  const [lost, file] = [await startNode('--shards', '2'), join(folder, 'backup')]
  onTestFinished(() => lost.close())
  const kv = await open({ nodes: [addressOf(lost)] })
  const [seat, count] = [new Participant('seat'), fencedValue(kv, 'count')]
  let [highest, isOver] = [0, false]
  const increment = async ({ token }: quorum.HeldLock) => {
    await count.write(token, String(Number((await count.read(token)) ?? 0) + 1))
    highest = token
  }
  const load = async () => {
    while (!isOver) await withLock(kv, 'count', { leaseMs: LEASE_MS }, increment)
  }
  await withLock(kv, 'count', {}, increment)
  const loading = Promise.all([load(), load()])
  const backUp = async () => expect(await lost.kv('a', 'backup', file).exitCode).toBe(0)
  await saga(kv, 'order', [seat, stepThat(backUp)]).finally(() => {
    isOver = true
  })
  await loading

  const restore = async () => {
    await lost.kill('a')
    lost.start('a', ['--shards', '2', '--data', join(folder, 'restored')])
    await lost.untilOk('a', '/ready')
    const command = lost.kv('a', 'restore', file)
    expect(await command.exitCode, command.output).toBe(0)
  }
  await expect(withLock(kv, 'other', { leaseMs: 600_000 }, restore)).rejects.toMatchObject(
    failure('LOCK_LOST', /restore/),
  )
  const before = highest
  await withLock(kv, 'count', {}, increment)
  expect(highest).toBeGreaterThan(before)
  await expect(count.write(before, 'stale')).rejects.toThrow(quorum.StaleToken)
  expect(await sagasOf(kv)).toEqual(['order running'])
  expect([await saga(kv, 'order', [seat, stepThat(async () => {})]), seat.effects]).toEqual(['completed', 1])
})

test('locks and sagas carry on while their shards move', { ...LIMIT, tags: 'exhaustive' }, async () => {
  const cluster = await NodeSet.start({ nodeCount: 2, shards: 2, copies: 1 })
  onTestFinished(() => cluster.stop())
  await cluster.untilReady()
  const [node = ''] = cluster.members.map(({ forHttp }) => formatAddress(forHttp))
  const kv = await open({ nodes: [node] })
  const hasShardOnB = async () =>
    JSON.stringify(JSON.parse(await (await fetch(`http://${node}/shards`)).text()).shards).includes('"b"')
  const move = async () => {
    expect(await hasShardOnB()).toBe(true)
    const remove = () => fetch(`http://${node}/cluster/members/b`, { method: 'DELETE' }).then(hasShardOnB)
    await expect.poll(remove, POLLING).toBe(false)
  }
  await useEverything(kv, '{a}', () => useEverything(kv, '{b}', move)) // the tags are in different shards
})

test('locks and sagas work on etcd', { ...LIMIT, tags: 'exhaustive' }, async (context) => {
  await using servers = await EtcdServers.start()
  if (servers === undefined) return context.skip(NO_ETCD)
  const node = await startNode('--engine', 'etcd', '--etcd', servers.addresses.map(formatAddress).join())
  onTestFinished(() => node.close())
  const kv = await quorum.connect({ nodes: [addressOf(node)], timeoutMs: 60_000 })
  await useEverything(kv, 'job').finally(() => kv.close())
})
