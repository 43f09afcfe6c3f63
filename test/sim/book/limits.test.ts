/** What a simulation can't do ends in a clear failure, and nothing leaks out of it. */
import { createSocket } from 'node:dgram'
import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import dns from 'node:dns'
import { once } from 'node:events'
import { readFile } from 'node:fs/promises'
import http from 'node:http'
import net from 'node:net'
import { setImmediate, setTimeout } from 'node:timers/promises'
import tls from 'node:tls'
import { type Setup, type Sim, type SimulateOptions, simulate } from 'quorum/sim'
import { MockAgent, request, setGlobalDispatcher } from 'undici'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { CALM, failureOf, inClient } from '../support.ts'

/** Starts a real server on the loopback interface, which counts what reaches it. */
async function realServer() {
  const seen = { connections: 0, requests: 0 }
  const server = http.createServer((_, response) => response.end(`real ${++seen.requests}`))
  await once(server.on('connection', () => seen.connections++).listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close().closeAllConnections())
  const { port } = server.address() as net.AddressInfo // it listens on a port
  return { seen, port, url: `http://127.0.0.1:${port}` }
}

function get(url: string, options: http.RequestOptions = {}): Promise<unknown> {
  return new Promise((resolve, reject) =>
    http.get(url, options, (response) => response.resume().on('end', resolve)).on('error', reject),
  )
}

describe('the real network', { timeout: 60_000 }, () => {
  test('is out of reach, even through pools that have real connections open', async () => {
    const { seen, port, url } = await realServer()
    const agent = new http.Agent({ keepAlive: true })
    await Promise.all([fetch(url).then((response) => response.text()), get(url), get(url, { agent })])
    const before = { ...seen }
    const results = await inClient(() =>
      Promise.allSettled([
        fetch(url),
        get(url),
        get(url, { agent }),
        once(net.connect(port, '127.0.0.1'), 'connect'),
        once(new net.Socket().connect(port, '127.0.0.1'), 'connect'),
        once(tls.connect(port, '127.0.0.1'), 'connect'),
        fetch('http://nowhere.invalid'),
        dns.promises.resolve4('nowhere.invalid'),
      ]),
    )
    const codes = results.map((result) => result.status === 'rejected' && (result.reason.cause ?? result.reason).code)
    expect(codes).toEqual([...Array(6).fill('ECONNREFUSED'), 'ENOTFOUND', 'ENOTFOUND'])
    expect(seen).toEqual(before)
  })

  test('is out of reach for the setup function, for UDP, and for a process that wakes up after its run', async () => {
    const { seen, url } = await realServer()
    const udp = createSocket('udp4')
    const datagrams: string[] = []
    await once(udp.on('message', (data) => datagrams.push(String(data))).bind(0, '127.0.0.1'), 'listening')
    onTestFinished(() => void udp.close())
    const outside = new AbortController()
    const woken = once(outside.signal, 'abort')
    await failureOf({ ...CALM, timeLimitMs: 1_000 }, async (sim) => {
      await expect(fetch(url)).rejects.toThrow('fetch failed')
      sim.client('ada', async () => {
        createSocket('udp4').send('simulated', udp.address().port, '127.0.0.1')
        await woken
        await fetch(url)
      })
    })
    outside.abort()
    udp.send('real', udp.address().port, '127.0.0.1')
    await once(udp, 'message')
    expect([await (await fetch(url)).text(), seen.connections, datagrams]).toEqual(['real 1', 1, ['real']])
  })

  test('is not written to through a connection from outside the simulation', async () => {
    const { seen, port } = await realServer()
    const socket = net.connect(port, '127.0.0.1').on('error', () => {})
    await once(socket, 'connect')
    const failure = await failureOf(CALM, (sim) => sim.client('ada', () => socket.write('GET / HTTP/1.0\r\n\r\n')))
    expect(failure.message).toContain('ada used a real connection that was opened outside the simulation')
    expect(seen.requests).toBe(0)
  })

  test("doesn't stop undici's timeouts in a simulation that follows a real request", async () => {
    const { url } = await realServer()
    await (await request(url)).body.text()
    const code = await inClient(
      () => request('http://shop', { headersTimeout: 20_000 }).catch(({ code }) => code),
      (sim) => sim.server('shop', () => http.createServer().listen(80)),
    )
    expect(code).toBe('UND_ERR_HEADERS_TIMEOUT')
  })

  test('still serves other code while a simulation runs, and after one has failed', async () => {
    const { url } = await realServer()
    const globals = () => [Date, Date.now, Math.random, performance.now, console.log, process.emit, process.exit]
    const before = globals()
    const simulation = failureOf({ seeds: 3 }, (sim) => {
      sim.kv('db')
      sim.client('ada', () => fetch('http://db:8380/health').catch(() => {}))
      sim.atEnd('nothing', () => sim.seed !== 3)
    })
    expect(await (await fetch(url)).text()).toBe('real 1')
    expect(new Date().getFullYear()).toBe(new Date(performance.timeOrigin + performance.now()).getFullYear())
    await simulation
    expect(globals()).toEqual(before)
    const response = await fetch(url)
    expect(Math.abs(Date.parse(response.headers.get('date') ?? '') - Date.now())).toBeLessThan(600_000)
  })
})

describe('a run that does not repeat', { timeout: 60_000 }, () => {
  const sending =
    (read: () => unknown): Setup =>
    (sim) => {
      sim.server('shop', () => http.createServer((_, response) => response.end()).listen(80))
      sim.client('ada', async () => fetch('http://shop/orders', { method: 'POST', body: `order ${await read()}` }))
    }

  test('fails, with the first difference and shared state as the likely cause', async () => {
    let orders = 0
    const failure = await failureOf(
      CALM,
      sending(() => ++orders),
    )
    expect(failure.kind).toBe('nondeterminism')
    expect(failure.message).toMatch(
      /first run: .* POST \/orders order 2\n.*second run: .* POST \/orders order 3\n.*Likely cause: state that outlives a run/,
    )
  })

  test('names the real I/O that a host used', async () => {
    let orders = 0
    const failure = await failureOf(
      CALM,
      sending(() => readFile(import.meta.filename).then(() => ++orders)),
    )
    expect(failure.message).toContain('Likely cause: ada used the file system, which is not simulated')
  })

  test('fails even if only its timing differs', async () => {
    let runs = 0
    const failure = await failureOf(CALM, (sim) => sim.client('ada', () => setTimeout(++runs)))
    expect(failure.message).toMatch(/first run: +the clients stop at 3 ms.*\n.*second run: +the clients stop at 4 ms/)
  })

  test('fails with advice if it uses a connection from an earlier run', async () => {
    let socket: net.Socket | undefined
    const failure = await failureOf(CALM, (sim) => {
      sim.server('peer', () => net.createServer().listen(7))
      sim.client('ada', () => {
        socket ??= net.connect(7, 'peer')
        return new Promise((resolve) => socket?.write('hello', resolve))
      })
    })
    expect(failure.message).toMatch(/ada used a connection that ada opened before a crash, or in an earlier run/)
  })
})

describe('a run', { timeout: 60_000 }, () => {
  const boom = () => {
    throw new Error('boom')
  }

  test.each<[string, () => unknown]>([
    ['at the start', boom],
    ['in a timer', () => globalThis.setTimeout(boom, 5)],
    ['in an immediate', () => globalThis.setImmediate(boom)],
    ['in a tick', () => process.nextTick(boom)],
    ['in a microtask', () => queueMicrotask(boom)],
    ['in an unhandled rejection', () => void setTimeout(5).then(boom)],
    ['in a request handler', () => http.createServer(boom).listen(80)],
    ['in an async request handler', () => http.createServer(async () => boom()).listen(80)],
  ])('fails with an exception %s, which the test runner does not see', async (_, start) => {
    const failure = await failureOf(CALM, (sim) => {
      sim.server('shop', start)
      sim.client('ada', () => fetch('http://shop').catch(() => setTimeout(100)))
    })
    expect([failure.kind, failure.cause]).toEqual(['exception', new Error('boom')])
    expect(failure.message).toMatch(/^seed 1 fails: shop threw an exception\n.*Error: boom\n.*limits.test.ts/)
  })

  test.each<[string, SimulateOptions, () => unknown, string]>([
    ['a client that never finishes', {}, () => new Promise(() => {}), 'ada had not finished after 600000 ms'],
    [
      'a busy timer',
      { eventsMax: 5_000 },
      () => new Promise(() => setInterval(() => {}, 0)),
      'had not ended after 5000 events',
    ],
    [
      'a loop of immediates',
      {},
      async () => {
        for (;;) await setImmediate()
      },
      'ada called setImmediate 10000 times in a row',
    ],
    ['a call of process.exit', {}, () => process.exit(3), 'ada called process.exit(3)'],
  ])('ends with a clear failure after %s', async (_, options, program, message) => {
    expect((await failureOf({ ...CALM, ...options }, (sim) => sim.client('ada', program))).message).toContain(message)
  })

  test("keeps its hosts' signal handlers out of the real process", async () => {
    const before = process.listenerCount('SIGTERM')
    await inClient(() => void process.on('SIGTERM', () => {}).once('SIGTERM', () => {}))
    expect(process.listenerCount('SIGTERM')).toBe(before)
  })

  test("keeps a host's global dispatcher away from the other hosts and from the real process", async () => {
    const { url } = await realServer()
    const statuses = await inClient(
      async () => [(await fetch('http://proxy')).status, (await fetch('http://proxy')).status],
      (sim) =>
        sim.server('proxy', () => {
          const mock = new MockAgent()
          mock.get('http://mocked.invalid').intercept({ path: '/' }).reply(418).persist()
          mock.disableNetConnect()
          setGlobalDispatcher(mock)
          const forward = async () => (await request('http://mocked.invalid')).statusCode
          http.createServer(async (_, response) => response.writeHead(await forward()).end()).listen(80)
        }),
    )
    expect([...statuses, await (await fetch(url)).text()]).toEqual([418, 418, 'real 1'])
  })

  test('waits for a module that a host imports', async () => {
    const loadedAtMs = await inClient((sim) => import('picocolors').then(() => sim.nowMs))
    expect(loadedAtMs).toBeCloseTo(1)
  })

  test('takes its turn if another simulation is running', async () => {
    const sleep = (delayMs: number) => inClient((sim) => setTimeout(delayMs).then(() => sim.nowMs))
    expect(await Promise.all([sleep(10), sleep(20)])).toEqual([11, 21])
  })
})

describe('a wrong argument', () => {
  const idle: Setup = (sim) => sim.client('ada', () => {})

  test.each<[unknown, string]>([
    [idle, 'the options of simulate must be an object, got a function'],
    [{ seeds: 0 }, 'seeds must be an integer from 1 to 4294967295, got 0'],
    [{ seed: '7' }, 'seed must be an integer from 0 to 4294967295, got "7"'],
    [{ sedes: 1 }, 'simulate has no option "sedes"; its options are seeds, seed, '],
    [{ faults: 'crash' }, `faults must be an array, such as ['crash'], got "crash"`],
    [{ faults: ['flood'] }, 'faults contains "flood"; the kinds of fault are crash, pause, partition, delay, reset'],
    [{ timeLimitMs: Infinity }, 'timeLimitMs must be an integer of at least 1, got Infinity'],
  ])('is named in the error: %j', async (options, message) => {
    await expect(simulate(options as SimulateOptions, idle)).rejects.toThrow(message) // wrong on purpose
  })

  test.each<[(sim: Sim) => unknown, string]>([
    [() => {}, 'the setup function declared no host'],
    [(sim) => sim.client('Ada', () => {}), 'the name of sim.client must be a lowercase host name'],
    [(sim) => [sim.kv('db'), sim.server('db-2', () => {})], 'already has a host named "db-2"'],
    [(sim) => sim.kv('db', { nodes: 0 }), 'nodes must be an integer from 1 to 7, got 0'],
    [
      (sim) => Reflect.apply(sim.server, sim, ['shop', Promise.resolve()]),
      'sim.server("shop") must be a function, got a promise',
    ],
    [(sim) => sim.at(-1, () => {}), 'the time of sim.at must be a number of at least 0, got -1'],
    [(sim) => [sim.kv('db'), sim.crash('db')], 'sim.crash was called before the hosts started'],
    [() => simulate({}, idle), 'simulate was called inside a simulation'],
  ])('in the setup function is named in the error, case %#', async (setup, message) => {
    await expect(simulate(CALM, setup)).rejects.toThrow(message)
  })

  test.each<[(sim: Sim) => unknown, string]>([
    [(sim) => sim.pause('shoe'), 'sim.pause: unknown host "shoe"; the hosts are ada'],
    [(sim) => sim.crash('ada'), 'ada is a client, and clients never crash'],
    [(sim) => sim.server('late', () => {}), 'sim.server was called during the run'],
    [(sim) => Reflect.apply(sim.always, sim, ['it holds', async () => true]), 'sim.always needs a synchronous check'],
  ])('during a run is named in the failure, case %#', async (act, message) => {
    expect((await failureOf(CALM, (sim) => sim.client('ada', () => act(sim)))).message).toContain(message)
  })

  test('includes fake timers, which would stop the simulator', async () => {
    vi.useFakeTimers()
    onTestFinished(() => void vi.useRealTimers())
    await expect(simulate(CALM, idle)).rejects.toThrow('simulate cannot run while fake timers are installed')
  })
})

test("undici's timeout for a response ends with its process", async () => {
  const sockets: net.Socket[] = []
  const onConnected = (message: unknown) => void sockets.push(Object(message).socket)
  subscribe('undici:client:connected', onConnected)
  onTestFinished(() => void unsubscribe('undici:client:connected', onConnected))
  await inClient(
    () => Promise.race([request('http://shop', { headersTimeout: 60_000 }), setTimeout(1_000)]),
    (sim) => sim.server('shop', () => http.createServer().listen(80)),
  )
  await inClient(() => setTimeout(59_900))
  expect(new Set(sockets.map(({ errored }) => errored))).toEqual(new Set([null]))
})
