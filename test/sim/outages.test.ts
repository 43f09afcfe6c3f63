/** For how long a host or a connection stays out of reach, and what its peers notice. */
import { once } from 'node:events'
import { connect, createServer } from 'node:net'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import type { Sim } from 'quorum/sim'
import { expect, test } from 'vitest'
import type { Effect, Fault } from '#sim/faults/fault'
import { passingRun } from './single-run.ts'
import { application } from './support.ts'

const echo = (sim: Sim) =>
  sim.server('shop', () => createServer((socket) => socket.on('error', () => {}).pipe(socket)).listen(7))

const faultOf = (effect: Effect, afterMs: number, lengthMs: number): Fault => ({
  ...effect,
  trigger: { event: 'clients start', host: 'shop' },
  afterMs,
  lengthMs,
})

function tryToConnect(): Promise<string> {
  const attempt = once(
    connect(7, 'shop').on('error', () => {}),
    'connect',
  ).then(
    () => 'connected',
    ({ code }) => code,
  )
  return Promise.race([attempt, setTimeout(100, 'silence')])
}

test('outside the full set, a connection is probed after 30 idle seconds', () =>
  passingRun(
    (sim) => {
      echo(sim)
      sim.client('ada', async () => {
        await once(connect(7, 'shop').resume(), 'error')
        expect(sim.nowMs).toBeCloseTo(30_000, -2)
      })
    },
    [faultOf({ kind: 'crash', isSilent: true }, 100, 100)],
  ))

test('a server with the option keepAlive notices an idle client that is cut off', () =>
  passingRun((sim) => {
    const errors: unknown[] = []
    sim.server('shop', () =>
      createServer({ keepAlive: true, keepAliveInitialDelay: 5_000 }, (socket) =>
        socket.on('error', (error) => errors.push(Object(error).code, sim.nowMs)),
      ).listen(7),
    )
    sim.client('ada', async () => {
      await setTimeout(20, connect(7, 'shop'))
      await setTimeout(20_000, sim.partition('ada'))
      expect(errors).toEqual(['ETIMEDOUT', expect.closeTo(17_500, -3)])
    })
  }))

test("a cluster's leader is the new one while the old one is paused", () =>
  passingRun((sim) => {
    const db = sim.kv('db')
    sim.client('ada', async () => {
      const old = db.leader() ?? ''
      await setTimeout(3_000, sim.pause(old))
      expect(db.nodes.filter((node) => node !== old)).toContain(db.leader())
    })
  }))

test.each(['pause', 'skew'] as const)("sim.%s of a cluster's name hits every node", async (fault) => {
  const timeline = await passingRun((sim) => [
    sim.kv('db', { nodes: 2 }),
    sim.client('ada', () => (fault === 'skew' ? sim.skew('db', 1) : sim[fault]('db'))),
  ])
  expect(timeline.join()).toMatch(/db-1.*db-2/)
})

test('a delay of every packet adds up to its maximum, until it ends', () =>
  passingRun(
    (sim) => {
      echo(sim)
      sim.client('ada', async () => {
        const socket = connect(7, 'shop')
        const slowestTripMs = async () => {
          const trips: number[] = []
          for (let sentMs = sim.nowMs; trips.length < 20; sentMs = sim.nowMs) {
            socket.write('x')
            await once(socket, 'data')
            trips.push(sim.nowMs - sentMs)
          }
          return Math.max(...trips)
        }
        expect(await setTimeout(100).then(slowestTripMs)).toSatisfy((ms) => ms > 510 && ms <= 1_010)
        expect(await setTimeout(30_000).then(slowestTripMs)).toBeLessThanOrEqual(10)
      })
    },
    [faultOf({ kind: 'delay', byMsMax: 500 }, 50, 30_000)],
  ))

test('a split cuts writes and merges them with their neighbours, until the faults heal', () =>
  passingRun(
    (sim) => {
      const chunks: string[] = []
      const send = async (count: number) => {
        const socket = connect(7, 'shop')
        await once(socket, 'connect')
        for (let sent = 0; sent < count; sent++) await setTimeout(1, socket.write('<seat>'))
        return setTimeout(50).then(() => chunks.splice(0))
      }
      sim.server('shop', () => createServer((socket) => socket.on('data', (data) => chunks.push(`${data}`))).listen(7))
      sim.client('ada', async () => expect(await send(20)).toContainEqual(expect.stringMatching(/^\w*><\w*$/)))
      sim.atEnd('a write arrives whole', async () => void expect(await send(1)).toEqual(['<seat>']))
    },
    [faultOf({ kind: 'split' }, 0, 0)],
  ))

test('a random partition cuts a host off from the chosen hosts only, for its length', () =>
  passingRun(
    (sim) => {
      echo(sim)
      for (const [name, during] of Object.entries({ ada: 'silence', ben: 'connected' }))
        sim.client(name, async () => {
          const seen = await Promise.all([890, 1_001].map((atMs) => setTimeout(atMs).then(tryToConnect)))
          expect(seen).toEqual([during, 'connected'])
        })
    },
    [faultOf({ kind: 'partition', others: ['ada', 'shop'] }, 0, 1_000)],
  ))

test('a harsh fault hits before the clients start, and the checks wait for 45 seconds and settleMs', () => {
  const trigger = { event: 'servers start', host: 'shop' } as const
  const crash = { ...faultOf({ kind: 'crash', isSilent: false }, 10, 100), trigger, isSlowToHeal: true }
  return passingRun(
    (sim) => {
      const times: number[] = []
      sim.server('shop', () => setTimeout(200, times.push(sim.nowMs)))
      sim.client('ada', () => times.push(sim.nowMs))
      sim.atEnd('the times', () => void expect([...times, sim.nowMs]).toEqual([0, 110, 311, 311 + 45_000 + 700]))
    },
    [crash],
    { harsh: true, settleMs: 700 },
  )
})

/** Declares a process that exits with `code` after 100 ms, unless its disk has the file `stay`. */
function exiting(sim: Sim, code: number): void {
  const main = `require('net').createServer().listen(7)
    setTimeout(() => require('fs').existsSync('/data/stay') || process.exit(${code}), 100)`
  sim.process('shop', join(application({ 'main.js': main }), 'main.js'), { disk: '/data' })
  sim.at(1, () => sim.skew('shop', 1)) // an exit before any fault would fail the run
  sim.at(120, () => sim.disk('shop').write('stay', ''))
}

test.each<[string, number, (sim: Sim) => unknown]>([
  ['has crashed', 0, (sim) => sim.crash('shop')],
  ['is being deployed', 0, (sim) => sim.deploy('shop')],
  ['has exited', 0, () => {}],
  ['has exited with an error', 3, () => {}],
])('a host whose process %s has no power until sim.restart', async (_, code, stop) => {
  await passingRun((sim) => {
    exiting(sim, code)
    sim.at(90, () => stop(sim))
    sim.at(150, () => sim.disk('shop').powerFailure())
    sim.client('ada', async () => {
      expect(await setTimeout(2_000).then(tryToConnect)).toBe('silence')
      sim.restart('shop')
      expect(await tryToConnect()).toBe('connected')
    })
  })
})

test.each([
  [0, false],
  [3, true],
])('after exit code %i and a power failure, healing restarts the process: %s', async (code, restarts) => {
  const timeline = await passingRun((sim) => [exiting(sim, code), sim.at(150, () => sim.disk('shop').powerFailure())])
  expect(timeline.includes('*** shop restarts')).toBe(restarts)
})

test('the restart that an exit has scheduled does not end a later crash', () =>
  passingRun((sim) => {
    exiting(sim, 3)
    sim.at(200, () => sim.restart('shop'))
    sim.at(300, () => sim.crash('shop'))
    sim.client('ada', async () => expect(await setTimeout(2_000).then(tryToConnect)).toBe('ECONNREFUSED'))
  }))
