/** Runs the libraries in the handbook's compatibility table against a node, and checks that the table lists exactly those. */
import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import KeyvRedis from '@keyv/redis'
import { createCache } from 'cache-manager'
import { RedisStore } from 'connect-redis'
import session from 'express-session'
import { Redis } from 'ioredis'
import { Keyv } from 'keyv'
import { createClient } from 'redis'
import { createStorage } from 'unstorage'
import redisDriver from 'unstorage/drivers/redis'
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test } from 'vitest'
import { formatAddress } from '#networking/transport'
import { askUntil, NodeProcesses } from '../../node-processes.ts'

const root = join(import.meta.dirname, '../../../..')
const EXPORTER = 'prometheus-redis-exporter'

let nodes: NodeProcesses
let url: string
/** Inspects what the libraries have stored. */
let redis: Redis

beforeAll(async () => {
  nodes = await NodeProcesses.plan(['a', 'b']) // b only reserves a port for the exporter
  nodes.start('a', [], ['a'])
  await nodes.untilOk('a', '/ready')
  url = `redis://${formatAddress(nodes.member('a').forClients)}`
  redis = new Redis(url)
}, 120_000)
afterAll(async () => {
  redis?.disconnect()
  await nodes.close()
})
beforeEach(() => redis.flushall())

/** Keyv hides a store's errors once cache-manager listens for them, unless `throwOnEmitError` is set. */
function openKeyv(namespace: string): Keyv {
  const keyv = new Keyv({ store: new KeyvRedis(url, { throwOnErrors: true }), namespace })
  keyv.throwOnEmitError = true
  onTestFinished(() => keyv.disconnect())
  return keyv
}

async function expectOneKeyWithTtl(): Promise<void> {
  const keys = await redis.keys('*')
  expect(keys).toHaveLength(1)
  expect(await redis.ttl(keys[0] ?? '')).toBeGreaterThan(0)
}

describe('a supported library', { timeout: 60_000 }, () => {
  test('connect-redis saves, touches, lists and destroys sessions', async () => {
    const client = await createClient({ url }).connect()
    onTestFinished(() => client.destroy())
    const store = new RedisStore({ client })
    const data = { cookie: Object.assign(new session.Cookie(), { maxAge: 600_000 }), user: 'ada' }
    await store.set('one', data)
    await store.touch('one', data)
    await expectOneKeyWithTtl()
    await store.set('two', data)
    expect([await store.get('one'), await store.ids()]).toMatchObject([{ user: 'ada' }, ['one', 'two']])
    await store.destroy('one')
    expect([await store.length(), await store.all()]).toMatchObject([1, [{ id: 'two' }]])
    await store.clear()
    expect(await redis.dbsize()).toBe(0)
  })

  test('Keyv stores, iterates and clears the keys of its namespace', async () => {
    const keyv = openKeyv('shop')
    await keyv.set('a', { seats: [12] }, 600_000)
    await expectOneKeyWithTtl()
    await keyv.setMany([{ key: 'b', value: 2 }])
    expect(await keyv.getMany(['a', 'b', 'c'])).toEqual([{ seats: [12] }, 2, undefined])
    expect([await keyv.delete('a'), await keyv.hasMany(['a', 'b'])]).toEqual([true, [false, true]])
    const entries: unknown[] = []
    for await (const entry of keyv.iterator()) entries.push(entry)
    expect(entries).toEqual([['b', 2]])
    await redis.set('other', '1')
    await keyv.clear()
    expect(await redis.keys('*')).toEqual(['other'])
  })

  test('cache-manager caches the result of a function', async () => {
    const cache = createCache({ stores: [openKeyv('cache')], ttl: 600_000 })
    expect([await cache.wrap('a', () => 1), await cache.wrap('a', () => 2)]).toEqual([1, 1])
    await expectOneKeyWithTtl()
    await cache.mset([{ key: 'b', value: 2 }])
    await cache.del('a')
    expect(await cache.mget(['a', 'b'])).toEqual([undefined, 2])
    await cache.clear()
    expect(await redis.dbsize()).toBe(0)
  })

  test('unstorage stores, lists and clears items', async () => {
    const storage = createStorage({ driver: redisDriver({ url, base: 'app' }) })
    onTestFinished(() => storage.dispose())
    await storage.setItem('seats:12', { buyer: 'ada' }, { ttl: 600 })
    await expectOneKeyWithTtl()
    await storage.setItem('title', 'Hamlet')
    expect(await storage.getItems(['seats:12'])).toEqual([{ key: 'seats:12', value: { buyer: 'ada' } }])
    expect(await storage.getKeys('seats')).toEqual(['seats:12'])
    await storage.removeItem('title')
    expect([await storage.hasItem('title'), await storage.hasItem('seats:12')]).toEqual([false, true])
    await storage.clear()
    expect(await redis.dbsize()).toBe(0)
  })

  test('redis_exporter reports that the node is up, with its keys, clients and memory', async (context) => {
    if (spawnSync(EXPORTER, ['--version']).error !== undefined)
      return context.skip(`${EXPORTER} is not on the PATH, so nothing was tested: install it`)
    await redis.mset({ a: 1, b: 2 })
    const address = formatAddress(nodes.member('b').forHttp)
    nodes.spawn(EXPORTER, ['--redis.addr', url, '--web.listen-address', address])
    const metrics = await askUntil(async () => (await fetch(`http://${address}/metrics`)).text())
    expect(metrics.split('\n')).toEqual(expect.arrayContaining(['redis_up 1', 'redis_db_keys{db="db0"} 2']))
    for (const name of ['connected_clients', 'memory_used_bytes', 'commands_processed_total'])
      expect(metrics).toMatch(new RegExp(`^redis_${name} [1-9]`, 'm'))
  })
})

test('the handbook lists the tested libraries with their versions, and the commands that the others lack', async () => {
  const page = readFileSync(join(root, 'docs/handbook/compatibility.md'), 'utf8')
  const [supported = '', unsupported = ''] = page.split(/^## /m).slice(1)
  const rowsOf = (section: string) =>
    section
      .split('\n')
      .filter((line) => line.startsWith('| '))
      .slice(1)
  const versionOf = (name: string) =>
    /^\d+\.\d+/.exec(JSON.parse(readFileSync(join(root, 'node_modules', name, 'package.json'), 'utf8')).version)?.[0]
  expect(rowsOf(supported).map((row) => row.split(' | ').slice(0, 2).join(' ').slice(2))).toEqual([
    ...['connect-redis', 'Keyv', 'cache-manager', 'unstorage'].map(
      (name) => `${name} ${versionOf(name.toLowerCase())}`,
    ),
    expect.stringMatching(/^redis_exporter /),
  ])
  expect(rowsOf(unsupported)).not.toEqual([])
  for (const row of rowsOf(unsupported)) {
    const missing = row.split(' | ')[1]?.match(/(?<=`)[A-Z]+(?=`)/g) ?? expect.fail(`no command is named in ${row}`)
    for (const name of missing) await expect(redis.call(name, 'x', '0')).rejects.toThrow('unknown command')
  }
})

describe('commands that test suites use', { timeout: 60_000 }, () => {
  test("the handbook's rate limiter counts requests, and starts its window once", async () => {
    const count = (seconds: number) => redis.multi().incr('limit:ada').expire('limit:ada', seconds, 'NX').exec()
    expect([await count(600), await count(6_000)].map((replies) => replies?.[0]?.[1])).toEqual([1, 2])
    expect(await redis.ttl('limit:ada')).toBeLessThanOrEqual(600)
  })

  test('FLUSHALL deletes several pages of keys, with hashes and streams', async () => {
    await redis.mset(Array.from({ length: 1_200 }, (_, at) => [`key${at}`, 'x']).flat())
    await Promise.all([redis.hset('hash', 'a', 1), redis.xadd('stream', '*', 'a', 1)])
    expect([await redis.flushall(), await redis.dbsize()]).toEqual(['OK', 0])
  })

  test('RENAME moves a stream, a hash and the largest string', async () => {
    await Promise.all([redis.hset('hash', 'a', 1), redis.xadd('stream', '*', 'a', 1)])
    expect([await redis.rename('stream', 'moved'), await redis.xlen('moved')]).toEqual(['OK', 1])
    expect(await redis.rename('hash', 'stream')).toBe('OK')
    expect(await redis.hgetall('stream')).toEqual({ a: '1' })
    await redis.setrange('long', 4 * 2 ** 20 - 1, 'x')
    expect([await redis.rename('long', 'new'), await redis.strlen('new')]).toEqual(['OK', 4 * 2 ** 20])
  })
})
