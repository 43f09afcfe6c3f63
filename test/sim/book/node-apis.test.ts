/** Node's own interfaces behave inside a simulated process as they do in a real one, but on simulated time. */
import { AsyncLocalStorage, AsyncResource } from 'node:async_hooks'
import { getRandomValues, pbkdf2, randomBytes, randomInt, randomUUID, randomUUIDv7 } from 'node:crypto'
import { lookup } from 'node:dns/promises'
import { once } from 'node:events'
import { readFile } from 'node:fs/promises'
import http from 'node:http'
import https from 'node:https'
import net from 'node:net'
import { buffer, text } from 'node:stream/consumers'
import * as timers from 'node:timers/promises'
import { promisify } from 'node:util'
import { gunzip, gzip } from 'node:zlib'
import { Redis } from 'ioredis'
import { connect } from 'quorum/client'
import { type Setup, simulate } from 'quorum/sim'
import { request } from 'undici'
import { describe, expect, test } from 'vitest'
import { CALM, inClient } from '../support.ts'

const savedSetTimeout = setTimeout
const detachedSetTimeout = AsyncResource.bind((wake: () => void, delayMs: number) => setTimeout(wake, delayMs))
const HOUR_MS = 3_600_000

function serving(attend: (socket: net.Socket) => void, options: net.ServerOpts = {}): Setup {
  return (sim) => sim.server('peer', () => net.createServer(options, attend).listen(7))
}

function codeOf(promise: Promise<unknown>): Promise<unknown> {
  return promise.then(
    () => 'no error',
    (error) => error.cause?.code ?? error.code,
  )
}

describe('time', { timeout: 60_000 }, () => {
  test.each<[string, () => Promise<unknown>]>([
    ['setTimeout', () => new Promise((resolve) => setTimeout(resolve, 5_000))],
    ['a saved setTimeout', () => new Promise((resolve) => savedSetTimeout(resolve, 5_000))],
    ['a setTimeout in another async context', () => new Promise<void>((resolve) => detachedSetTimeout(resolve, 5_000))],
    ['a promisified setTimeout', () => promisify(setTimeout)(5_000)],
    ['timers/promises', () => timers.setTimeout(5_000)],
    ['an interval of timers/promises', () => timers.setInterval(5_000)[Symbol.asyncIterator]().next()],
    ['AbortSignal.timeout', () => once(AbortSignal.timeout(5_000), 'abort')],
  ])('passes on every clock while a process waits with %s', async (_, wait) => {
    const read = () => [
      Date.now(),
      Date.parse(new Date().toISOString()),
      Temporal.Now.instant().epochMilliseconds,
      performance.now(),
      Number(process.hrtime.bigint()) / 1e6,
      process.uptime() * 1e3,
    ]
    const elapsed = await inClient(async () => {
      const [before, start] = [read(), process.hrtime()]
      await wait()
      const [seconds, nanoseconds] = process.hrtime(start)
      return [...read().map((now, index) => now - (before[index] ?? 0)), seconds * 1e3 + nanoseconds / 1e6].map(
        Math.round,
      )
    })
    expect(elapsed).toEqual(Array(7).fill(5_000))
  })

  test('in Temporal.Now follows a jump of the wall clock, in any time zone', async () => {
    const { Now } = Temporal
    const [inTokyo, local, date] = await inClient((sim) => {
      sim.skew('ada', -HOUR_MS)
      const functions = [Now.zonedDateTimeISO, Now.plainDateTimeISO, Now.plainDateISO, Now.plainTimeISO]
      expect(() => Now.plainDateISO('Nowhere')).toThrow(RangeError)
      return [functions.map((now) => String(now('Asia/Tokyo'))), Now.zonedDateTimeISO(), new Date()] as const
    })
    const [day, time] = ['2030-01-01', '08:00:00.001'] // a client starts after one millisecond
    expect(inTokyo).toEqual([`${day}T${time}+09:00[Asia/Tokyo]`, `${day}T${time}`, day, time])
    expect([local.epochMilliseconds, local.timeZoneId]).toEqual([date.getTime(), Now.timeZoneId()])
  })

  test('in a version 7 UUID is that of the wall clock', async () => {
    const [id, nowMs] = await inClient((sim) => {
      sim.skew('ada', -HOUR_MS)
      return [randomUUIDv7(), Date.now()] as const
    })
    expect(id).toMatch(/^[\da-f]{8}-[\da-f]{4}-7[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/)
    expect(Number.parseInt(id.replace('-', '').slice(0, 12), 16)).toBe(nowMs)
  })

  test('timers can be cleared, refreshed and repeated', async () => {
    const fired = await inClient(async () => {
      const [events, startMs] = [[] as string[], Date.now()] // filled below
      const record = (name: string) => events.push(`${name} ${Date.now() - startMs}`)
      const [cleared, byNumber] = [setTimeout(record, 20, 'cleared'), +setTimeout(record, 20, 'by number')]
      const [refreshed, interval] = [setTimeout(record, 20, 'refreshed'), setInterval(record, 12, 'interval')]
      clearImmediate(setImmediate(record, 'cleared immediate'))
      setImmediate(record, 'immediate')
      await timers.setTimeout(10)
      for (const timer of [cleared, byNumber]) clearTimeout(timer)
      refreshed.refresh()
      await timers.setTimeout(25)
      clearInterval(interval)
      await timers.setTimeout(100)
      return events
    })
    expect(fired).toEqual(['immediate 0', 'interval 12', 'interval 24', 'refreshed 30'])
  })

  test('a timer fires although the application has wrapped its refresh method', async () => {
    const hasFired = await inClient(async () => {
      let isDue = false
      const timer = setTimeout(() => (isDue = true), 20)
      timer.refresh = timer.refresh.bind(timer)
      await timers.setTimeout(30)
      return isDue
    })
    expect(hasFired).toBe(true)
  })

  test("a timer keeps the application's own async context", async () => {
    const storage = new AsyncLocalStorage<string>()
    const read = () => new Promise((resolve) => setTimeout(() => resolve(storage.getStore()), 5))
    expect(await inClient(() => storage.run('request 1', read))).toBe('request 1')
    storage.disable()
  })

  test("undici's timeouts expire in simulated time", async () => {
    const [code, elapsedMs] = await inClient(
      async (sim) => [await codeOf(request('http://peer:7', { headersTimeout: 20_000 })), sim.nowMs],
      serving(() => {}),
    )
    expect(code).toBe('UND_ERR_HEADERS_TIMEOUT')
    expect(elapsedMs).toBeCloseTo(20_500, -3.2)
  })

  test("an HTTP agent's idle connection doesn't expire in real time", async () => {
    const isReused = await inClient(
      async () => {
        const agent = new http.Agent({ keepAlive: true, timeout: 100 })
        const get = async () => {
          const sent = http.get('http://peer', { agent })
          await text((await once(sent, 'response'))[0])
          await timers.setTimeout(1)
          return sent.reusedSocket
        }
        await get()
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 120)
        return get()
      },
      (sim) => sim.server('peer', () => http.createServer((_, response) => response.end()).listen(80)),
    )
    expect(isReused).toBe(true)
  })

  test('files, compression and hashing take no simulated time', async () => {
    const [unzipped, elapsedMs] = await inClient(async () => {
      const startMs = performance.now()
      await promisify(pbkdf2)('password', 'salt', 10_000, 32, 'sha256')
      const bytes = await promisify(gunzip)(await promisify(gzip)(await readFile(import.meta.filename)))
      return [String(bytes), performance.now() - startMs]
    })
    expect([unzipped, elapsedMs]).toEqual([await readFile(import.meta.filename, 'utf8'), 0])
  })

  test("a key expires by the application's clock, after an hour that takes no real time", async () => {
    await simulate({ ...CALM, timeLimitMs: 2 * HOUR_MS }, (sim) => {
      sim.client('ada', () => timers.setTimeout(HOUR_MS))
    })
    const values = await inClient(
      async () => {
        const redis = new Redis('redis://db:6379')
        await redis.set('lease', 'ada', 'PXAT', Date.now() + 1_000)
        return [await redis.get('lease'), await timers.setTimeout(1_100), await redis.get('lease')]
      },
      (sim) => sim.kv('db', { nodes: 1 }),
    )
    expect(values).toEqual(['ada', undefined, null])
  })
})

test('random numbers depend on the seed and the host, and on nothing else', async () => {
  const draws = new Map<string, Set<string>>()
  await simulate({ ...CALM, seeds: 2 }, (sim) => {
    for (const name of ['ada', 'ben']) {
      sim.client(name, async () => {
        const values = [
          Math.random(),
          randomUUID(),
          randomUUIDv7(),
          crypto.randomUUID(),
          randomInt(2 ** 40),
          randomBytes(8).toString('hex'),
        ]
        values.push(getRandomValues(new Uint32Array(2)).join(), (await promisify(randomBytes)(8)).toString('hex'))
        for (const [index, value] of values.entries()) {
          const key = `${sim.seed} ${name} ${index}`
          draws.set(key, new Set([...(draws.get(key) ?? []), String(value)]))
        }
      })
    }
  })
  const all = [...draws.values()].flatMap((values) => [...values])
  expect([all.length, new Set(all).size]).toEqual([draws.size, draws.size])
})

describe('a socket', { timeout: 60_000 }, () => {
  test('can be half-closed, and knows its addresses', async () => {
    const echoAtEnd = (socket: net.Socket) => {
      let received = ''
      socket
        .on('data', (data) => (received += data))
        .on('end', () => socket.end(`${received} from ${socket.remoteAddress}`))
    }
    const [reply, own] = await inClient(
      async () => [await text(net.connect(7, 'peer').end('hello')), (await lookup('ada')).address],
      serving(echoAtEnd, { allowHalfOpen: true }),
    )
    expect(reply).toBe(`hello from ${own}`)
  })

  test('makes a writer wait for a reader that has stopped, and then delivers everything', async () => {
    const [CHUNK, COUNT] = [Buffer.alloc(64 * 1_024, 7), 64]
    const [waitedMs, count] = await inClient(
      async (sim) => {
        const socket = net.connect(7, 'peer')
        for (let sent = 0; sent < COUNT; sent++) if (!socket.write(CHUNK)) await once(socket, 'drain')
        return [sim.nowMs, await text(socket.end())]
      },
      serving(
        async (socket) => {
          await timers.setTimeout(5_000)
          socket.end(`${(await buffer(socket.iterator({ destroyOnReturn: false }))).length}`)
        },
        { allowHalfOpen: true },
      ),
    )
    expect(waitedMs).toBeGreaterThan(5_000)
    expect(count).toBe(`${CHUNK.length * COUNT}`)
  })

  test('times out when it has been idle', async () => {
    const atMs = await inClient(
      async (sim) => {
        await once(net.connect(7, 'peer').setTimeout(1_000).resume(), 'timeout')
        return sim.nowMs
      },
      serving((socket) => setTimeout(() => socket.write('still here'), 600)),
    )
    expect(atMs).toBeCloseTo(1_610, -2)
  })

  test('times out only after the timeout that was set last', async () => {
    const atMs = await inClient(
      async (sim) => {
        const socket = net.connect(7, 'peer').setTimeout(1_000).resume()
        await timers.setTimeout(600)
        await once(socket.setTimeout(2_000), 'timeout')
        return sim.nowMs
      },
      serving(() => {}),
    )
    expect(atMs).toBeCloseTo(2_600, -2)
  })

  test("fails with Node's error codes", async () => {
    const codes = await inClient(
      async (sim) => {
        const connecting = (port: number, host: string) => codeOf(once(net.connect(port, host), 'connect'))
        const found = [
          await connecting(8, 'peer'),
          await connecting(7, 'nowhere.invalid'),
          await codeOf(lookup('nowhere.invalid')),
        ]
        const socket = net.connect(7, 'peer')
        await timers.setTimeout(50)
        sim.crash('peer')
        return [...found, await codeOf(text(socket)), await connecting(7, 'peer')]
      },
      serving(() => {}),
    )
    expect(codes).toEqual(['ECONNREFUSED', 'ENOTFOUND', 'ENOTFOUND', 'ECONNRESET', 'ECONNREFUSED'])
  })
})

describe('a server', { timeout: 60_000 }, () => {
  test('rejects a port that is in use, gets a free one, and closes', async () => {
    const result = await inClient(async () => {
      const server = http.createServer((_, response) => response.end()).listen(0)
      await once(server, 'listening')
      const { port } = server.address() as net.AddressInfo // it listens on a port
      const taken = await codeOf(once(net.createServer().listen(port), 'listening'))
      const response = await fetch(`http://localhost:${port}`)
      await once(server.close(), 'close')
      return [taken, response.headers.get('date'), await codeOf(fetch(`http://127.0.0.1:${port}`))]
    })
    expect(result).toEqual([
      'EADDRINUSE',
      'Tue, 01 Jan 2030 00:00:00 GMT',
      expect.stringMatching(/ECONNREFUSED|UND_ERR_SOCKET/),
    ])
  })

  test('is reached through the global dispatcher that undici 7 uses, with its kind of handler', async () => {
    const status = await inClient(
      () =>
        new Promise((onHeaders, onError) => {
          const dispatcher = Reflect.get(globalThis, Symbol.for('undici.globalDispatcher.1'))
          const handler = { onConnect() {}, onHeaders, onData() {}, onComplete() {}, onError }
          dispatcher.dispatch({ origin: 'http://peer', path: '/', method: 'GET' }, handler)
        }),
      (sim) => sim.server('peer', () => http.createServer((_, response) => response.end()).listen(80)),
    )
    expect(status).toBe(200)
  })

  test('from node:https needs no certificate', async () => {
    const body = await inClient(
      async () => (await fetch('https://api.example.invalid/charges')).text(),
      (sim) =>
        sim.server('api.example.invalid', () =>
          https.createServer(({ url }, response) => response.end(url)).listen(443),
        ),
    )
    expect(body).toBe('/charges')
  })

  test('is silent after a crash, and starts with new state', async () => {
    const ticks = await inClient(
      async (sim) => {
        await timers.setTimeout(250)
        sim.restart('worker')
        await timers.setTimeout(150)
        sim.pause('worker')
        await timers.setTimeout(1_000)
        sim.resume('worker')
        await timers.setTimeout(1)
        return [...seen]
      },
      (sim) => {
        seen.length = 0
        sim.server('worker', () => {
          let count = 0
          setInterval(() => seen.push(`${++count} at ${Math.round(sim.nowMs)}`), 100)
        })
      },
    )
    expect(ticks).toEqual(['1 at 100', '2 at 200', '1 at 351', '2 at 1401'])
  })
  const seen: string[] = []
})

test('a cluster keeps its data through a crash of all nodes, and serves watches, hashes and streams', {
  timeout: 60_000,
}, async () => {
  const seen = await inClient(
    async (sim) => {
      const [kv, redis] = [await connect({ nodes: ['db:8380'] }), new Redis('redis://db:6379').on('error', () => {})]
      await Promise.all([redis.hset('user', 'name', 'ada'), redis.xadd('log', '1-1', 'a', 'b'), kv.set('seat', 'ada')])
      sim.restart('db')
      const after = (await kv.get('seat'))?.revision
      const change = kv.watch('seat', { after })[Symbol.asyncIterator]().next()
      await kv.set('seat', 'ben')
      return [await redis.hgetall('user'), await redis.xlen('log'), (await change).value?.changes[0]?.value]
    },
    (sim) => sim.kv('db'),
  )
  expect(seen).toEqual([{ name: 'ada' }, 1, 'ben'])
})
