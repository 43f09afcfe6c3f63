/** The phases, options and scripted faults of a run, as docs/sim.md describes them. */
import { AsyncResource } from 'node:async_hooks'
import { lookup } from 'node:dns/promises'
import { once } from 'node:events'
import { stat } from 'node:fs'
import http from 'node:http'
import net from 'node:net'
import { setTimeout } from 'node:timers/promises'
import { fetchWithRetries, type Sim, simulate } from 'quorum/sim'
import { describe, expect, test } from 'vitest'
import { faultSettingsOf, settingsOf } from '#sim/options'
import { passingRun } from './single-run.ts'
import { CALM, failureOf, inClient } from './support.ts'

/** Declares a server that echoes what it receives. */
const echo = (sim: Sim, name = 'shop') =>
  sim.server(name, () => net.createServer((socket) => socket.on('error', () => {}).pipe(socket)).listen(7, '127.0.0.1'))

/** Resolves with the echo of a byte, or with the error's code. */
const ping = (socket: net.Socket) => once(socket.end('x'), 'data').then(String, ({ code }) => String(code))
const within = (ms: number, reply: Promise<string>) => Promise.race([reply, setTimeout(ms, 'silence')])

test('the options have the documented defaults', () => {
  const settings = settingsOf({})
  expect(settings).toMatchObject({ seeds: 100, harsh: false, graceMs: 30_000, settleMs: 3_000, allow: [] })
  expect(settings).toMatchObject({ timeLimitMs: 600_000, eventsMax: 1_000_000, replayFolder: '.data/replays' })
  expect([settingsOf({}, '7').seed, settingsOf({ seed: 3 }, '7').seed]).toEqual([7, 3])
  const basic = { faultsMax: 5, faultMsMax: 8_000, hasLongFaults: false, backgroundMs: undefined, kinds: { length: 6 } }
  const full = { ...basic, isFullSet: true, hasLongFaults: true, backgroundMs: 3_000, kinds: { length: 10 } }
  for (const [options, hasProcesses, expected] of [
    [{}, false, basic],
    [{}, true, full],
    [{ faults: 'all' }, false, full],
    [{ harsh: true, faults: ['crash'] }, false, { ...full, isHarsh: true, kinds: { length: 1 } }],
    [{ faultMsMax: 50 }, true, { ...full, faultMsMax: 50, hasLongFaults: false }],
  ] as const) {
    const { kinds, ...rest } = faultSettingsOf(settingsOf(options), hasProcesses)
    expect({ ...rest, kinds: { length: kinds.length } }, JSON.stringify(options)).toMatchObject(expected)
  }
})

describe('a run', () => {
  test('heals all faults after the clients, waits for settleMs, and then checks in order', async () => {
    await simulate({ ...CALM, settleMs: 700 }, (sim) => {
      const checked: number[] = []
      for (const name of ['a', 'b', 'c', 'd']) echo(sim, name)
      sim.client('ada', async () => {
        await setTimeout(1_000 - sim.nowMs)
        sim.crash('a')
        sim.pause('b')
        sim.partition('c')
      })
      sim.atEnd('first', async () => void checked.push(sim.nowMs, await setTimeout(10, 0)))
      sim.atEnd('second', async () => {
        expect(checked).toEqual([expect.closeTo(1_700, -1), 0])
        for (const name of 'abc') expect(await within(100, ping(net.connect(7, name))), name).toBe('x')
      })
    })
  })

  test('starts its servers at time zero, once its cluster has a leader, and its clients once they listen', () =>
    passingRun((sim) => {
      const db = sim.kv('db')
      sim.server('shop', async () => {
        expect([sim.nowMs, db.leader()]).toEqual([0, expect.stringMatching(/^db-/)])
        await setTimeout(200)
        await once(net.createServer().listen(80), 'close')
      })
      sim.client('ada', () => expect(sim.nowMs).toBeCloseTo(200, -1))
    }))

  test('without clients lasts ten seconds, from the start of 2030', () =>
    simulate(CALM, (sim) => {
      echo(sim)
      sim.atEnd('the time', () => void expect(Date.now() - Date.UTC(2030, 0)).toBeCloseTo(10_000, -2))
    }))

  test.each([
    ['returns false', () => false],
    ['returns a string', () => 'two seats'],
    ['throws', () => expect.fail('two seats')],
  ])('fails if a check %s', async (_, check) => {
    for (const method of ['always', 'atEnd'] as const) {
      const failure = await failureOf(CALM, (sim) => [
        sim.client('ada', () => setTimeout(1)),
        sim[method]('rule', check),
      ])
      expect(failure, method).toMatchObject({ kind: 'invariant', invariant: 'rule' })
    }
  })

  test.each<[string, (callback: () => void) => unknown]>([
    ['a setImmediate callback', (callback) => setImmediate(callback)],
    ['a real file operation', (callback) => stat(import.meta.filename, callback)],
  ])('checks a state that arises in %s, and that the next event ends', async (_, later) => {
    const briefly = (declare: (sim: Sim, isOpen: () => boolean) => void) => (sim: Sim) => {
      let isOpen = false
      declare(sim, () => isOpen)
      sim.client('ada', async () => {
        await setTimeout(10)
        later(() => {
          isOpen = true
          globalThis.setTimeout(() => (isOpen = false))
        })
        await setTimeout(10)
      })
    }
    const always = briefly((sim, isOpen) => sim.always('it is closed', () => !isOpen()))
    expect(await failureOf(CALM, always)).toMatchObject({ kind: 'invariant', invariant: 'it is closed' })
    const sometimes = briefly((sim, isOpen) => sim.sometimes('it is open', isOpen))
    expect((await simulate(CALM, sometimes)).sometimes).toEqual({ 'it is open': 1 })
  })

  test('reports the first violation, although other checks pass or fail after it', async () => {
    const failure = await failureOf(CALM, (sim) => {
      sim.client('ada', () => setTimeout(1))
      sim.always('first', () => false)
      sim.always('passing', () => true)
      sim.always('throwing', () => expect.fail('second'))
      sim.sometimes('held', () => true)
    })
    expect(failure.invariant).toBe('first')
  })

  test('starts its clients after one second if a server neither listens nor finishes starting', async () => {
    const setup = (sim: Sim) => [echo(sim), sim.server('worker', () => setTimeout(5_000))]
    expect(await inClient((sim) => sim.nowMs, setup)).toBeCloseTo(1_000, -1)
  })

  test('counts the time of sim.at from its start, even if a client calls it', () =>
    inClient(async (sim) => {
      await setTimeout(100)
      expect(await new Promise((resolve) => sim.at(300, () => resolve(sim.nowMs)))).toBeCloseTo(300)
    }))

  test('waits for its slowest client, and corrects a skewed clock before its checks', () =>
    simulate(CALM, (sim) => {
      const offsets: number[] = []
      let offsetMs = () => Number.NaN
      sim.client('ada', () => {})
      sim.client('ben', async () => {
        offsetMs = AsyncResource.bind(() => Math.round((Date.now() - Date.UTC(2030, 0) - sim.nowMs) / 100) * 100 + 0)
        await setTimeout(100)
        for (const byMs of [5_000, -2_000]) {
          sim.skew('ben', byMs)
          offsets.push(offsetMs())
        }
      })
      sim.atEnd('the clock', () => void expect([...offsets, offsetMs()]).toEqual([5_000, -2_000, 0]))
    }))

  test.each([
    ['a client', (sim: Sim) => sim.client('ben', () => setTimeout(2_000))],
    ['a check', (sim: Sim) => sim.atEnd('slow', () => setTimeout(2_000, true))],
  ])('is stuck if %s exceeds timeLimitMs', async (_, add) => {
    const failure = await failureOf({ ...CALM, timeLimitMs: 1_000 }, (sim) => [sim.client('ada', () => {}), add(sim)])
    expect(failure.kind).toBe('stuck')
  })

  test('gives timeLimitMs to the clients, and again to each check', () =>
    passingRun(
      (sim) => {
        sim.client('ada', () => setTimeout(999))
        for (const rule of ['first', 'second']) sim.atEnd(rule, () => setTimeout(999, true))
      },
      [],
      { timeLimitMs: 1_000, settleMs: 2_000 },
    ))

  test.each(['always', 'atEnd'] as const)('has the exception of a check of sim.%s as its cause', async (method) => {
    const cause = new Error('two seats')
    const check = () => {
      throw cause
    }
    const run = passingRun((sim) => [sim.client('ada', () => setTimeout(1)), sim[method]('rule', check)])
    await expect(run).rejects.toBe(cause)
  })

  test('stops checking a condition of sim.sometimes once it has held', async () => {
    let checks = 0
    await passingRun((sim) => [echo(sim), sim.sometimes('it is the third event', () => ++checks === 3)])
    expect(checks).toBe(3)
  })

  test('has the seeds from 1 or the one given, and random values that follow the seed', async () => {
    const drawn = new Map<number, Set<string>>()
    const setup = (sim: Sim) =>
      sim.client('ada', () => {
        drawn.set(sim.seed, (drawn.get(sim.seed) ?? new Set<string>()).add(`${Math.random()} ${crypto.randomUUID()}`))
      })
    expect((await simulate({ ...CALM, seeds: 3 }, setup)).runs).toBe(3)
    for (const seed of [2, 9]) expect((await simulate({ ...CALM, seed }, setup)).runs).toBe(1)
    expect([...drawn.keys()]).toEqual([0, 1, 2, 3, 9])
    const values = [...drawn.values()].flatMap((each) => [...each].flatMap((text) => text.split(' ')))
    expect([values.length, new Set(values).size]).toEqual([10, 10])
  })

  test('has at most faultsMax faults of at most faultMsMax, none of which stops a client', async () => {
    const options = { seeds: 20, faults: ['crash', 'pause'], faultsMax: 1, faultMsMax: 200, quiet: true } as const
    const { faults } = await simulate(options, (sim) => {
      const gaps: Record<string, number[]> = { shop: [], ada: [] }
      const lastMs: Record<string, number> = {}
      async function tick(name: string, count: number) {
        for (let round = 0; round < count; round++) {
          const gapMs = sim.nowMs - (lastMs[name] ?? sim.nowMs)
          if (gapMs > 51) gaps[name]?.push(gapMs)
          lastMs[name] = sim.nowMs
          await setTimeout(50)
        }
      }
      sim.server('shop', () => void tick('shop', Infinity))
      sim.client('ada', () => tick('ada', 20))
      sim.atEnd('the gaps', () => {
        expect(gaps.ada).toEqual([])
        expect(gaps.shop).toSatisfy((all: number[]) => all.length <= 1 && Number(all[0] ?? 0) <= 255)
      })
    })
    expect(Object.keys(faults).sort()).toEqual(['crash', 'pause'])
  })
})

describe('the network', () => {
  test('reaches a host by its name, and nothing else', async () => {
    const hosts = ['shop', 'localhost', 'nowhere']
    const replies = await inClient(() => Promise.all(hosts.map((host) => ping(net.connect(7, host)))), echo)
    expect(replies).toEqual(['x', 'ECONNREFUSED', 'ENOTFOUND'])
  })

  test.each([
    ['crash', 'restart', 'ECONNRESET', 'ECONNREFUSED'],
    ['reset', 'resume', 'ECONNRESET', 'x'],
    ['pause', 'resume', 'silence', 'silence'],
    ['partition', 'heal', 'silence', 'silence'],
  ] as const)(
    'sim.%s lasts until sim.%s: an open connection gets %s, and a new one %s',
    async (start, end, ...seen) => {
      await inClient(async (sim) => {
        const open = net.connect(7, 'shop')
        await once(open, 'connect')
        await setTimeout(20)
        sim[start]('shop')
        const replies = [ping(open), ping(net.connect(7, 'shop'))]
        expect(await Promise.all(replies.map((reply) => within(1_000, reply)))).toEqual(seen)
        sim[end]('shop')
        const late = seen.map((reply) => (reply === 'silence' ? 'x' : reply))
        expect(await Promise.all([...replies, ping(net.connect(7, 'shop'))])).toEqual([...late, 'x'])
      }, echo)
    },
  )

  test('fails to connect to port 443 without TLS, to an unknown address, and across a partition', () =>
    simulate({ ...CALM, allow: ['unreached-hosts'] }, (sim) => {
      sim.server('shop', () => net.createServer((socket) => socket.pipe(socket)).listen(80))
      sim.client('ada', async () => {
        const { address } = await lookup('shop')
        expect(await ping(net.connect(443, 'shop'))).toBe('ECONNREFUSED')
        expect(await ping(net.connect(80, address.replace(/\d+$/, '99')))).toBe('EHOSTUNREACH')
        expect(() => sim.partition('shop', ['ada', 'shop'])).toThrow('shop is on both sides')
        sim.partition('shop')
        expect(await ping(net.connect(80, address))).toBe('ETIMEDOUT')
      })
    }))

  test('keeps a connection through partitions that time it out only in their sum', () =>
    inClient(async (sim) => {
      const socket = net.connect(7, 'shop')
      await once(socket, 'connect')
      for (let round = 0; round < 2; round++) {
        sim.partition('shop')
        await setTimeout(8_000, socket.write('x'))
        sim.heal()
        expect(String(await once(socket, 'data'))).toBe('x')
      }
    }, echo))

  test.each([1, 2])("leads a cluster's name to a random node that is running, with %i of 3 down", (down) =>
    inClient(
      async (sim) => {
        const nodes = ['db-1', 'db-2', 'db-3']
        for (const node of nodes.splice(0, down)) sim.crash(node)
        const sockets = Array.from({ length: 12 }, () => net.connect(6379, 'db'))
        await Promise.all(sockets.map((socket) => once(socket, 'connect')))
        const running = await Promise.all(nodes.map(async (name) => (await lookup(name)).address))
        expect(new Set(sockets.map(({ remoteAddress }) => remoteAddress))).toEqual(new Set(running))
      },
      (sim) =>
        expect([sim.kv('db').nodes, sim.kv('one', { nodes: 1 }).nodes]).toEqual([['db-1', 'db-2', 'db-3'], ['one-1']]),
    ),
  )

  test('sim.heal ends every partition, and no other fault', () =>
    inClient(
      async (sim) => {
        sim.partition('a')
        sim.partition('b')
        sim.pause('c')
        sim.crash('d')
        sim.heal()
        const replies = await Promise.all([...'abcd'].map((name) => within(100, ping(net.connect(7, name)))))
        expect(replies).toEqual(['x', 'x', 'silence', 'ECONNREFUSED'])
      },
      (sim) => [...'abcd'].map((name) => echo(sim, name)),
    ))

  test('the grace period of a deploy does not kill the process that follows', () =>
    simulate({ ...CALM, graceMs: 500 }, (sim) => {
      let starts = 0
      sim.server('shop', () => void starts++)
      sim.client('ada', async () => {
        sim.deploy('shop')
        await setTimeout(1_000)
      })
      sim.atEnd('one restart', () => starts === 2)
    }))

  test('a partition cuts only the named hosts, and a connection across it times out after about 12 seconds', () =>
    inClient(
      async (sim) => {
        const open = net.connect(7, 'shop')
        await once(open, 'connect')
        sim.partition(['shop'], ['ada'])
        expect(await Promise.all([ping(open), within(100, ping(net.connect(7, 'bank')))])).toEqual(['ETIMEDOUT', 'x'])
        expect(sim.nowMs).toSatisfy((ms) => ms > 11_000 && ms < 13_000)
      },
      (sim) => [echo(sim), echo(sim, 'bank')],
    ))
})

test('fetchWithRetries repeats a POST after a 5xx, a reset and a stalled body, until retryForMs', async () => {
  const bodies: string[] = []
  const serve: http.RequestListener = async (request, response) => {
    const attempt = bodies.push(`${request.headers['content-type']} ${await once(request, 'data')}`)
    if (attempt === 2) request.socket.resetAndDestroy()
    else if (attempt === 3) response.write('half')
    else response.writeHead(attempt === 4 ? 409 : 500).end()
  }
  await inClient(
    async (sim) => {
      bodies.length = 0
      const order = { method: 'POST', json: [1] }
      expect((await fetchWithRetries('https://shop', order)).status).toBe(409)
      expect([bodies, sim.nowMs]).toEqual([Array(4).fill('application/json [1]'), expect.closeTo(8_000, -2.7)])
      await expect(fetchWithRetries('http://shop', { ...order, delayMs: 100, retryForMs: 300 })).rejects.toThrow('500')
      await expect(fetchWithRetries('http://nowhere')).rejects.toThrow()
      expect(sim.nowMs).toBeLessThan(9_000)
    },
    (sim) => sim.server('shop', () => http.createServer(serve).listen(80)),
  )
})

test('fetchWithRetries passes on a response without a body, and rejects at once after an abort or for a mistake', () =>
  inClient(
    async (sim) => {
      expect((await fetchWithRetries('http://shop/204', { method: 'PUT', json: 0 })).status).toBe(204)
      for (const path of ['503', 'silence']) {
        const aborted = fetchWithRetries(`http://shop/${path}`, { signal: AbortSignal.timeout(100), retryForMs: 1_500 })
        await expect(aborted, path).rejects.toMatchObject({ name: 'TimeoutError' })
      }
      await expect(fetchWithRetries('http://shop/503', { body: 'a GET has none' })).rejects.toThrow(TypeError)
      expect(sim.nowMs).toBeLessThan(300)
      const failing = fetchWithRetries('http://shop/503', { delayMs: 100_001 })
      await expect(failing).rejects.toThrow('at attempt 3: 503')
    },
    (sim) =>
      sim.server('shop', () =>
        http
          .createServer(({ url = '', headers }, response) => {
            const status = url === '/204' && headers['content-length'] !== '1' ? 400 : Number(url.slice(1))
            if (status > 0) response.writeHead(status).end()
          })
          .listen(80),
      ),
  ))
