/** `sim.redis`, next to redis-server and under faults. `libraries.test.ts` runs the libraries on it. */
import { once } from 'node:events'
import { setTimeout } from 'node:timers/promises'
import { Queue, QueueEvents, Worker } from 'bullmq'
import { Redis } from 'ioredis'
import type { Sim } from 'quorum/sim'
import { afterAll, describe, expect, test } from 'vitest'
import { gateRuns } from '../../harness/exhaustive.ts'
import { RedisServer } from '../../service/redis/redis-server.ts'
import { CASES, converse } from '../redis-cases.ts'
import { playOnServer, playOnStore } from '../redis-comparison.ts'
import { generateCases } from '../redis-generator.ts'
import { CALM, failureOf, inClient } from '../support.ts'

const real = await RedisServer.start()
afterAll(() => real?.stop())

/** The seed is fixed, because versions of Redis differ in a few rare cases. Set these variables to search further. */
const SEED = Number(process.env.REDIS_SEED ?? 0)
const CASE_COUNT = Number(process.env.REDIS_CASES ?? 800)
/** The errors that `sim.redis` may give where Redis has another answer. Redis reads `+1` as a stream ID, for example. */
const REJECTION = /is not supported here|Invalid stream ID/

const open = (url = 'redis://cache') => new Redis(url, { maxRetriesPerRequest: null }).on('error', () => {})

function withRedis<T>(program: (redis: Redis, sim: Sim) => T): Promise<Awaited<T>> {
  return inClient(
    (sim) => program(open(), sim),
    (sim) => sim.redis('cache'),
  )
}

function reportOf(program: (redis: Redis) => unknown) {
  return failureOf(CALM, (sim) => {
    sim.redis('cache')
    sim.client('ada', () => program(open()))
    sim.atEnd('the report is shown', () => false)
  })
}

gateRuns('3').describe.each([2, 3])(
  'with RESP%i, sim.redis answers as redis-server does',
  { timeout: 60_000 },
  (protocol) => {
    test.for(Object.entries(CASES))('%s', async ([, dialogue], context) => {
      if (real === undefined) return context.skip('redis-server is not installed')
      const expected = await converse('127.0.0.1', real.port, protocol, dialogue)
      expect(await withRedis(() => converse('cache', 6379, protocol, dialogue))).toEqual(expected)
    })

    test('generated commands, transactions and scripts', { tags: 'exhaustive' }, async (context) => {
      if (real === undefined) return context.skip('redis-server is not installed')
      const cases = generateCases(SEED + protocol, CASE_COUNT)
      const [actual, expected] = [
        await playOnStore(protocol)(cases),
        await (await playOnServer(real.port, protocol))(cases),
      ]
      const compared = cases
        .map((commands, at) => ({ commands, actual: actual[at] ?? [], expected: expected[at] ?? [] }))
        .filter(({ actual }) => !REJECTION.test(actual.join()))
      const withCodesOnly = (replies: string[]) => replies.join().replace(/<(\S+) [^>]*>/g, '<$1>')
      expect(compared.filter((each) => withCodesOnly(each.actual) !== withCodesOnly(each.expected))).toEqual([])
      expect(compared.length).toBeGreaterThan(0.95 * CASE_COUNT)
    })
  },
)

describe('sim.redis', { timeout: 60_000 }, () => {
  test('keeps data and deadlines through a crash, and forgets scripts, subscribers and blocked clients', async () => {
    const seen = await withRedis(async (redis, sim) => {
      const abandoning = () => new Redis('cache', { retryStrategy: null }).on('error', () => {})
      await redis.pipeline().incr('runs').set('short', 1, 'EX', 5).set('long', 1, 'EX', 100).exec()
      const sha = String(await redis.script('LOAD', 'return 1'))
      await abandoning().subscribe('news')
      abandoning()
        .blpop('jobs', 0)
        .catch(() => {})
      await setTimeout(100)
      sim.crash('cache')
      await setTimeout(10_000)
      sim.restart('cache')
      await redis.rpush('jobs', 'one')
      return Promise.all([
        redis.mget('runs', 'short', 'long'),
        redis.script('EXISTS', sha),
        redis.publish('news', 'x'),
        redis.llen('jobs'),
      ])
    })
    expect(seen).toEqual([['1', null, '1'], [0], 0, 1])
  })

  test('repeats its random choices in each run of a seed', async () => {
    const draw = async (redis: Redis) => {
      await redis.sadd('letters', ...'abcdefghijklmnop')
      return [await redis.spop('letters', 4), await redis.eval('return math.random(1e6)', 0), await redis.hello()]
    }
    expect(await withRedis(draw)).toEqual(await withRedis(draw))
  })

  test("doesn't carry a script's settings into the next run", async () => {
    const script = `local seen = {cjson.encode(12345), tostring(cjson.decode_invalid_numbers())}
      cjson.encode_number_precision(3) cjson.decode_invalid_numbers(false) return seen`
    expect(await withRedis((redis) => redis.eval(script, 0))).toEqual(['12345', 'true'])
  })

  test('scans every key, in several pages, while the client deletes them', async () => {
    const seen = await withRedis(async (redis) => {
      await redis.mset(Array.from({ length: 25 }, (_, index) => [`key:${index}`, '1']).flat())
      const pages = []
      for await (const keys of redis.scanStream({ match: 'key:*' })) pages.push(await redis.del(keys))
      return pages
    })
    expect(seen).toEqual([10, 10, 5])
  })

  test('adds floats as redis-server does on x86-64', async () => {
    const cases = [
      ['0.1', '0.2', '0.3'],
      ['1000', '0.1', '1000.09999999999999998'],
      ['9007199254740992', '1', '9007199254740993'],
      ['9007199254740993', '0.1', '9007199254740993.099609375'],
      ['18446744073709551616', '1', '18446744073709551616'],
      ['0', '1e30', '1000000000000000000024696061952'],
      ['0x1.8p3', '-12', '0'],
      ['1e4932', '1e4932', 'ERR increment would produce NaN or Infinity'],
      ['1', '0b1', 'ERR value is not a valid float'],
    ] as const
    const seen = await withRedis(async (redis) => {
      const batch = redis.pipeline()
      for (const [value, by] of cases)
        batch.set('k', value).incrbyfloat('k', by).hset('h', 'f', value).hincrbyfloat('h', 'f', by)
      return (await batch.exec())?.filter((_, at) => at % 2 === 1).map(([error, sum]) => error?.message ?? sum)
    })
    expect(seen).toEqual(cases.flatMap(([, , sum]) => [sum, sum]))
  })

  test('accepts any user and password', async () => {
    expect(await withRedis(() => open('rediss://shop:secret@cache:6379/3').ping())).toBe('PONG')
  })

  test('stops a script that never ends', { tags: 'exhaustive' }, async () => {
    expect(await withRedis((redis) => redis.eval('while true do end', 0).catch(String))).toMatch(/Script killed/)
    const long = "local n = 0 for i = 1, 150000 do n = n + #string.format('%d:%s', i, 'a') end return n"
    expect(await withRedis((redis) => redis.eval(long, 0))).toBe(1_088_895)
  })

  gateRuns().each([
    ['JSON.GET', 'cart'],
    ['CLIENT', 'TRACKING', 'ON'],
    ['FUNCTION', 'LOAD', "#!lua name=shop\nlocal function one() return 1 end redis.register_function('one', one)"],
    ['EVAL', "return redis.call('json.get', 'cart')", '0'],
  ])('fails the simulation if a program ignores that a command is missing: %s', async (name, ...args) => {
    const failure = await failureOf(CALM, (sim) => {
      sim.redis('cache')
      sim.client('ada', () =>
        open()
          .call(name, args)
          .catch(() => {}),
      )
    })
    expect(failure).toMatchObject({ kind: 'vacuous', message: expect.stringContaining(`ada sent ${name}`) })
  })

  test('names the part of Lua that it lacks, even if the program ignores the error', async () => {
    const { kind, message } = await failureOf(CALM, (sim) => {
      sim.redis('cache')
      sim.client('ada', () =>
        open()
          .eval("return string.format('%x', -1)", 0)
          .catch(() => {}),
      )
    })
    expect(kind).toBe('vacuous')
    expect(message).toContain('ada sent formatting -1 with %x, which the simulated store does not support')
  })

  test("runs BullMQ's delayed jobs in order, and its retries on simulated time", { tags: 'exhaustive' }, async () => {
    const names = [...'abcdefghijkl']
    const seen = await withRedis(async (connection, sim) => {
      const done: string[] = []
      new Worker(
        'mail',
        async ({ name, attemptsMade }) => {
          if (name === 'flaky' && attemptsMade === 0) throw new Error('try again')
          return done.push(name)
        },
        { connection },
      )
      const [queue, events] = [new Queue('mail', { connection }), new QueueEvents('mail', { connection })]
      await queue.addBulk(names.map((name) => ({ name, data: {}, opts: { delay: 500 } })))
      await (await queue.add('flaky', {}, { attempts: 2, backoff: 20_000 })).waitUntilFinished(events)
      return { done, seconds: Math.floor(sim.nowMs / 1_000) }
    })
    expect(seen).toEqual({ done: [...names, 'flaky'], seconds: 20 })
  })
})

describe('a report', { timeout: 60_000 }, () => {
  test('names a script by its first comment, and lists what it changed', async () => {
    const { message } = await reportOf(async (redis) => {
      const source = "-- Takes a seat\nredis.call('del', 'none') return redis.call('set', KEYS[1], ARGV[1])"
      await redis.evalsha(String(await redis.script('LOAD', source)), 1, 'seat:12', 'ada')
    })
    expect(message).toMatch(
      /EVALSHA "Takes a seat" 1 seat:12 ada\n.*the script runs SET seat:12 ada\n.*OK +\(to EVALSHA "Takes a seat"\)/,
    )
  })

  test.each([2, 3] as const)('tells pushed messages from replies, with RESP%i', async (protocol) => {
    const { message } = await reportOf(async (redis) => {
      const subscriber = new Redis('cache', { protocol })
      await subscriber.subscribe('news', 'sport')
      await Promise.all([once(subscriber, 'message'), redis.publish('news', Buffer.from('\x92\xa8sold out', 'latin1'))])
      await subscriber.ping()
    })
    expect(message).toMatch(
      /"sport", 2\] +\(to SUBSCRIBE news\).*pushes \["message", "news", "<sold out; [^(\n]*\n.*pong[^\n]*\(to PING\)/is,
    )
  })
})
