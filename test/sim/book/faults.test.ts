/** Each kind of fault does to a program what it does in production. */
import { once } from 'node:events'
import net from 'node:net'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { setTimeout } from 'node:timers/promises'
import { type Setup, type Sim, simulate } from 'quorum/sim'
import { describe, expect, test } from 'vitest'
import { application, CALM, failureOf, inClient } from '../support.ts'

const listen = (onRequest: (socket: net.Socket, request: string) => unknown) =>
  net
    .createServer((socket) => socket.on('error', () => {}).on('data', (data) => onRequest(socket, String(data))))
    .listen(7)

/** Returns the reply, or the error's code. */
function ask(request = 'order'): Promise<string> {
  const socket = net.connect({ port: 7, host: 'shop', keepAlive: true, keepAliveInitialDelay: 1_000 })
  socket.write(request)
  return text(socket).catch(({ code }) => code)
}

describe('a scripted fault', { timeout: 60_000 }, () => {
  test.each<[string, string, number, ((server: net.Server) => unknown)?]>([
    ['has no handler', '', 0],
    ['drains', 'done', 1, (server) => server.close(() => process.exit(0))],
    ['ignores the signal', 'done', 30, () => {}],
  ])('deploys a server that %s: the reply is "%s", and it restarts after %i s', async (_, reply, seconds, handler) => {
    let startedMs = 0
    const [received] = await inClient(
      () => Promise.all([ask(), setTimeout(40_000)]),
      (sim) => {
        sim.at(50, () => sim.deploy('shop'))
        sim.server('shop', () => {
          startedMs = sim.nowMs
          const server = listen((socket) => setTimeout(1_000).then(() => socket.end('done')))
          if (handler) process.on('SIGTERM', () => handler(server))
        })
      },
    )
    expect([received, startedMs > 0, Math.floor(startedMs / 1_000)]).toEqual([reply, true, seconds])
  })

  test('skews the wall clock, but not the monotonic clock', async () => {
    const moved = await inClient((sim) => {
      const [wallMs, monotonicMs, originMs] = [Date.now(), performance.now(), performance.timeOrigin]
      sim.skew('ada', -5_000)
      return [Date.now() - wallMs, performance.now() - monotonicMs, performance.timeOrigin - originMs]
    })
    expect(moved).toEqual([-5_000, 0, 0])
  })

  test("leaves a paused process's connections open for as long as the pause lasts", async () => {
    const reply = await inClient(
      () => ask(),
      (sim) => {
        sim.server('shop', () => listen((socket) => socket.end('done')))
        sim.at(1, () => sim.pause('shop'))
        sim.at(40_000, () => sim.resume('shop'))
      },
    )
    expect(reply).toBe('done')
  })

  test('leaves a connection half-open, unless it has keep-alive', async () => {
    const subscribing =
      (keepsAlive: boolean): Setup =>
      (sim) => {
        sim.server('shop', () => listen(() => {}))
        sim.client('ada', () => once(net.connect(7, 'shop').setKeepAlive(keepsAlive, 10_000).resume(), 'error'))
        sim.at(100, () => [sim.partition('shop'), sim.restart('shop'), sim.heal()])
      }
    expect((await failureOf({ ...CALM, timeLimitMs: 60_000 }, subscribing(false))).kind).toBe('stuck')
    expect((await simulate(CALM, subscribing(true))).faults).toEqual({ partition: 1, crash: 1 })
  })

  test.each(['crash', 'pause', 'partition'] as const)('makes an idle cluster replace its leader: %s', async (fault) => {
    const leaders: unknown[] = []
    await simulate(CALM, (sim) => {
      const db = sim.kv('db')
      sim.client('ada', async () => {
        await setTimeout(3_000)
        leaders[0] = db.leader()
        sim[fault](String(leaders[0]))
        await setTimeout(1_500)
        leaders[1] = db.leader()
      })
    })
    expect(leaders.join()).toMatch(/^db-(\d),db-(?!\1)\d$/)
  })
})

describe('the random faults', { timeout: 60_000 }, () => {
  test('lose the one reply in a long idle run, at the first seed', async () => {
    const { seed, faults } = await failureOf({}, (sim) => {
      let orders = 0
      sim.server('shop', () => listen((socket) => socket.end(`done ${++orders}`)))
      sim.client('ada', async () => {
        do await setTimeout(10_000)
        while (!(await ask()).startsWith('done'))
      })
      sim.always('there is one order', () => orders <= 1)
    })
    expect([seed, faults]).toEqual([1, [expect.stringContaining('a reply from shop to ada is lost')]])
  })

  test('split a write inside a character, and lose no byte', async () => {
    const message = `${'x'.repeat(500)}é${'y'.repeat(500)}`
    const { invariant } = await failureOf({ seeds: 30, faults: ['split'] }, (sim) => {
      const chunks: Buffer[] = []
      sim.server('shop', () =>
        net.createServer((socket) => socket.on('data', (chunk: Buffer) => chunks.push(chunk))).listen(7),
      )
      sim.client('ada', () => text(net.connect(7, 'shop').end(message)))
      sim.atEnd('the bytes arrive', () => String(Buffer.concat(chunks)) === message)
      sim.atEnd('each chunk can be decoded', () => chunks.join('') === message)
    })
    expect(invariant).toBe('each chunk can be decoded')
  })

  test.each<[string, string, () => Promise<boolean>]>([
    ['splits a write', 'TCP splits', async () => !/^got (?!order$)/.test(await ask())],
    ['refuses a connection', 'shop crashes', async () => ![await ask(), await ask()].includes('ECONNREFUSED')],
    [
      'leaves a connection half-open',
      'shop loses power',
      () => {
        const socket = net.connect(7, 'shop', () => socket.write('order'))
        return text(socket).then(
          () => true,
          () => true,
        )
      },
    ],
  ])('include one that %s only in the full set', async (_, fault, holds) => {
    const source = `require('net').createServer((socket) => socket.on('error', () => {})
      .once('data', (data) => setTimeout(() => socket.end('got ' + data), 50))).listen(7)`
    const entry = join(application({ 'main.js': source }), 'main.js')
    const client = (sim: Sim) => sim.client('ada', async () => expect(await holds()).toBe(true))
    const faults = fault.startsWith('shop') ? (['crash'] as const) : undefined
    const options = { seeds: 40, faults, timeLimitMs: 100_000, quiet: true }
    const failure = await failureOf(options, (sim) => [sim.process('shop', entry), client(sim)])
    expect(failure.faults.join()).toContain(fault)
    const start = () => listen((socket, request) => setTimeout(50).then(() => socket.end(`got ${request}`)))
    expect((await simulate(options, (sim) => [sim.server('shop', start), client(sim)])).faults.crash).toBeGreaterThan(0)
  })

  test('lose a reply with a reset, and let a patient client through', async () => {
    const ordering =
      (ordersMax: number): Setup =>
      (sim) => {
        let [orders, attempts] = [0, 1]
        sim.server('shop', () => listen((socket) => socket.end(`done ${++orders}`)))
        sim.client('ada', async () => {
          for (; !(await ask()).startsWith('done'); attempts++) await setTimeout(10_000)
        })
        sim.always('there are few orders', () => orders <= ordersMax)
        sim.always('the second attempt succeeds', () => attempts <= 2)
      }
    expect((await failureOf({ faults: ['reset'] }, ordering(1))).invariant).toBe('there are few orders')
    expect((await simulate({ seeds: 40, quiet: true }, ordering(2))).runs).toBe(40)
  })

  test('spare a connection between two clients', async () => {
    const { faults } = await simulate({ seeds: 5, quiet: true }, (sim) => {
      sim.client('shop', () => listen((socket) => socket.end('done')))
      sim.client('ada', () => ask())
    })
    expect(faults).toEqual({})
  })

  /** Each returns whether its assumption has held during half a second of a server's background work. */
  const ASSUMPTIONS: Readonly<Record<string, (sim: Sim) => Promise<boolean>>> = {
    'is paused': async (sim) => -sim.nowMs + (await setTimeout(500).then(() => sim.nowMs)) < 30_000,
    'the clock of shop': () =>
      setTimeout(500).then(() => Math.abs(Date.now() - Date.UTC(2030, 0) - performance.now()) < 2),
    'gets SIGTERM': () =>
      Promise.race([
        setTimeout(500, true),
        new Promise<boolean>((resolve) => process.on('SIGTERM', () => resolve(false))),
      ]),
  }

  test.each(Object.entries(ASSUMPTIONS))('include "%s" only if the test asks for all', async (fault, holds) => {
    const setup: Setup = (sim) => {
      let hasHeld = true
      sim.server('shop', () =>
        listen(async (socket) => {
          socket.end('done')
          if (!(await holds(sim))) hasHeld = false
        }),
      )
      sim.client('ada', () => ask())
      sim.always('the assumption holds', () => hasHeld)
    }
    expect((await failureOf({ faults: 'all' }, setup)).faults.join()).toContain(fault)
    expect((await simulate({ seeds: 30, quiet: true }, setup)).runs).toBe(30)
  })
})
