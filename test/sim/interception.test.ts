/** Node's clocks and random functions keep their contracts in a simulation, and the network has its documented delay. */
import { randomBytes, randomFill, randomFillSync, randomInt, randomUUID } from 'node:crypto'
import { createSocket } from 'node:dgram'
import dns from 'node:dns'
import { once } from 'node:events'
import { connect, createServer } from 'node:net'
import { setTimeout } from 'node:timers/promises'
import tls from 'node:tls'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'
import { passingRun } from './single-run.ts'
import { inClient } from './support.ts'

test('random values have the ranges and formats of the real ones', () =>
  inClient(() => {
    const drawn = (draw: () => number) => [...new Set(Array.from({ length: 50 }, draw))].sort()
    expect([drawn(() => randomInt(3)), drawn(() => randomInt(5, 7))].join(' ')).toBe('0,1,2 5,6')
    for (let count = 0; count < 20; count++)
      expect(randomUUID()).toMatch(/^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/)
    const words = new Uint32Array(5)
    randomFillSync(words.subarray(1), 1, 2)
    expect([...words].map(Boolean)).toEqual([false, false, true, true, false])
  }))

test('every random function repeats its values in a run with the same seed', async () => {
  const draw = async () => [
    await promisify(randomFill)(Buffer.alloc(8)),
    randomBytes(8),
    randomInt(2 ** 40),
    randomUUID(),
    randomFillSync(Buffer.alloc(8)),
    crypto.getRandomValues(new Uint8Array(8)),
  ]
  expect(await inClient(draw)).toEqual(await inClient(draw))
})

test('each clock measures a wait in its own unit, and a given date stays as it is', () =>
  inClient(async () => {
    const [since, nanoseconds, seconds] = [process.hrtime(), process.hrtime.bigint(), process.uptime()]
    await setTimeout(1_500)
    const [whole, rest] = process.hrtime(since)
    const measured = [
      whole + rest / 1e9,
      Number(process.hrtime.bigint() - nanoseconds) / 1e9,
      process.uptime() - seconds,
    ]
    expect(measured).toEqual(Array(3).fill(expect.closeTo(1.5, 2)))
    expect([new Date().getUTCFullYear(), new Date(0).getUTCFullYear()]).toEqual([2030, 1970])
    const years = new Intl.DateTimeFormat('en', { year: 'numeric', timeZone: 'UTC' })
    expect([years.format(), years.formatToParts()[0]?.value, years.format(0)]).toEqual(['2030', '2030', '1970'])
  }))

test('a packet takes 0.5 to 5 ms', async () => {
  const arrivals: number[] = []
  await inClient(
    async (sim) => {
      const socket = connect(7, 'shop')
      await setTimeout(50)
      const delays: number[] = []
      for (let count = 0; count < 100; count++) {
        const sentMs = sim.nowMs
        socket.write('x')
        await once(socket, 'data')
        delays.push(Number(arrivals.at(-1)) - sentMs)
      }
      expect(Math.min(...delays)).toSatisfy((ms) => ms >= 0.5 && ms < 1)
      expect(Math.max(...delays)).toSatisfy((ms) => ms > 4 && ms <= 5)
    },
    (sim) =>
      sim.server('shop', () =>
        createServer((socket) => socket.on('data', () => arrivals.push(sim.nowMs)).pipe(socket)).listen(7),
      ),
  )
})

test('a lookup with a callback finds only the hosts of the simulation, in any case, and UDP cannot be bound', () =>
  inClient(async () => {
    const lookUp = (name: string) =>
      new Promise((resolve) => dns.lookup(name, { all: true }, (error, found) => resolve(error?.code ?? found)))
    const own = [{ address: expect.stringMatching(/^10\./), family: 4 }]
    expect([await lookUp('ADA.'), await lookUp('nowhere.invalid')]).toEqual([own, 'ENOTFOUND'])
    expect(() => createSocket('udp4').bind(0, '127.0.0.1')).toThrow('UDP is not simulated')
    const socket = Object(createSocket('udp4'))
    if (!('bindSync' in socket)) return // both methods came with Node 26.4
    // Without its port, Node's own `connectSync` would throw another error.
    expect(() => socket.connectSync()).toThrow('UDP is not simulated')
    expect(() => socket.bindSync({ address: '127.0.0.1' })).toThrow('UDP is not simulated')
  }))

test('tls.connect calls back, also on a socket that is still connecting, and applies its timeout', () =>
  passingRun((sim) => {
    sim.server('shop.invalid', () => createServer().listen(443))
    sim.client('ada', async () => {
      const [address, secured] = [{ host: 'shop.invalid', port: 443 }, Array.of<boolean>()]
      for (const options of [address, { socket: connect(address) }]) {
        const socket: tls.TLSSocket = tls.connect(options, () => secured.push(socket.authorized && !socket.connecting))
      }
      await once(tls.connect({ ...address, timeout: 500 }), 'timeout')
      expect([secured, sim.nowMs]).toEqual([[true, true], expect.closeTo(500, -2)])
    })
  }))

test('a signal ends a wait of node:timers/promises', () =>
  inClient(async (sim) => {
    const startMs = sim.nowMs
    await expect(setTimeout(500, undefined, { signal: AbortSignal.timeout(50) })).rejects.toThrow('aborted')
    expect(sim.nowMs - startMs).toBeCloseTo(50)
  }))
