import assert from 'node:assert/strict'
import { execFile, execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { Agent, createServer, get } from 'node:http'
import { devNull } from 'node:os'
import { setTimeout as sleep } from 'node:timers/promises'
import { Worker } from 'node:worker_threads'
import { Redis } from 'ioredis'
import { describe, expect, test } from 'vitest'
import { readJsonLines } from '#message-passing/simulation/trace'
import type { Sim } from '#sim/api'
import type { Violation } from '#sim/failure'
import { sequenceOf } from '../../.vitepress/theme/sequence/sequence.ts'
import { withTimeLimits } from '../../chapters/commands/exercise-runner/time-limits.ts'
import { errorOf } from '../harness/failed-run.ts'
import { record, type Scenario } from '../harness/incident.ts'
import { declareRules } from '../harness/incident-client.ts'
import { whyUnjudged } from '../harness/run-guards.ts'

async function namesOf(scenario: Omit<Scenario, 'name'>): Promise<string[]> {
  const { violation, lines } = await record({ name: 'test', ...scenario })
  expect(violation).toBeUndefined()
  const read = readJsonLines(lines)
  if (!read.ok) throw new Error(read.problem)
  return sequenceOf(read.header, read.events, 'evidence').steps.map((step) =>
    step.kind === 'send' ? `${step.name} (${step.fate}${step.times ? ` ×${step.times}` : ''})` : step.name,
  )
}

test('Redis shows its keys with whole IDs, a transaction as one message, and an expiry on time', async () => {
  const names = await namesOf({
    polls: ['GET lease'],
    setup(sim) {
      const { url } = sim.redis('redis')
      sim.client('shop', async () => {
        const redis = new Redis(url)
        await redis.set('lease', 'shop', 'PX', 5_000)
        await redis.multi().rpush('jobs', '1893456120774377473').incr('count').exec()
        for (let polls = 0; polls < 3; polls++) await redis.get('lease')
        await sleep(6_000)
      })
    },
  })
  expect(names).toMatchInlineSnapshot(`
    [
      "shop → redis: SET lease shop PX 5000 (prompt)",
      "redis lease: shop",
      "redis → shop: OK (to SET lease) (prompt)",
      "shop → redis: MULTI; RPUSH jobs 1893456120774377473; INCR count; EXEC (prompt)",
      "redis jobs: [1893456120774377473]",
      "redis count: 1",
      "redis → shop: [1, 1] (to EXEC) (prompt)",
      "shop → redis: GET lease (prompt ×3)",
      "redis → shop: "shop" (to GET lease) (prompt)",
      "redis lease: removed",
    ]
  `)
})

test('a FIN crosses a request on an idle connection', async () => {
  const names = await namesOf({
    lanes: ['gateway', 'api'],
    connections: ['gateway', 'api'],
    setup(sim, network) {
      network.latencyMs = () => 40
      sim.server('api', () => createServer((_, response) => response.end('ok')).listen(80))
      sim.client('gateway', async () => {
        const agent = new Agent({ keepAlive: true })
        await once(
          get('http://api/a', { agent }, (response) => response.resume()),
          'close',
        )
        await sleep(5_980)
        await once(get('http://api/b', { agent }), 'error')
        await sleep(100)
      })
    },
  })
  expect(names).toMatchInlineSnapshot(`
    [
      "gateway connection 1: open",
      "gateway → api: GET /a [connection 1] (prompt)",
      "api connection 1: open",
      "api → gateway: 200 ok (to GET /a) (prompt)",
      "api connection 1: closed",
      "api → gateway: FIN [connection 1, idle for 6.00 s] (slow)",
      "gateway → api: GET /b [connection 1, idle for 5.98 s] (lost)",
      "gateway receives: FIN [connection 1, idle for 6.00 s]",
      "gateway connection 1: closed",
    ]
  `)
})

test('a supervised process restarts, and its loop is cut after the second round', async () => {
  const names = await namesOf({
    supervised: ['worker'],
    setup(sim) {
      sim.server('worker', async () => {
        await sleep(10)
        console.log('decoding')
        process.exit(139)
      })
      sim.client('clock', () => sleep(10_000))
    },
  })
  expect(names).toMatchInlineSnapshot(`
    [
      "worker logs: decoding",
      "worker exits with code 139",
      "worker restarts",
      "worker logs: decoding",
      "worker exits with code 139",
      "worker restarts, and all of that happens 9 more times",
    ]
  `)
})

test('a message waits for a promise, and a cut one is lost', async () => {
  const names = await namesOf({
    setup(sim, network) {
      sim.server('api', () => createServer((_, response) => response.end('ok')).listen(80))
      sim.client('app', async () => {
        const stall = sleep(60_000)
        network.delayMs = ({ type, cut }) => {
          if (type.includes(': HTTP')) cut()
          return type === 'GET /a' ? stall : 0
        }
        await expect(fetch('http://api/a')).rejects.toThrow()
        expect(sim.nowMs).toBeGreaterThan(60_000)
      })
    },
  })
  expect(names).toMatchInlineSnapshot(`
    [
      "app → api: GET /a (slow)",
      "api receives: GET /a",
      "api → app: 200 ok (to GET /a) (lost)",
    ]
  `)
})

test('the limit on idle time pauses while a run waits for a module, and applies again afterwards', async (context) => {
  let hasRun = false
  const setup: Scenario['setup'] = (sim, { world }) => {
    let polls = 0 // the run sleeps for a real millisecond after each
    sim.client('app', () => world.process('app')?.os?.waitFor('a module', () => ++polls < 400))
  }
  const check = async () => {
    hasRun = (await record({ name: 'test', setup })).violation === undefined
    await new Promise(() => {})
  }
  const limited = withTimeLimits(context, check, { idleMsMax: 10, workMsMax: Infinity }, () => {})
  await expect(limited).rejects.toThrow('a promise never settles')
  expect(hasRun).toBe(true)
})

test('a report folds the polls, and keeps the answer that the last one contradicts', async () => {
  const { violation, lines } = await record({
    name: 'test',
    polls: ['GET /lease'],
    fromMs: 1_000,
    setup(sim, network) {
      network.latencyMs = () => 5
      const violate = declareRules(sim, ['one door each'], () => [])
      sim.server('api', () => createServer((_, response) => response.end('door 2')).listen(80))
      sim.client('gate', async () => {
        const ask = (path: string) => fetch(`http://api/${path}`).then((response) => response.text())
        await ask('first')
        const firstMs = sim.nowMs
        for (let other = 0; other < 20; other++) await sleep(100).then(() => ask(`other-${other}`))
        for (let polls = 0; polls < 20; polls++) await sleep(100).then(() => ask('lease'))
        await ask('second')
        violate('one door each', 'Both got door 2.', firstMs)
      })
    },
  })
  const [, , , ...report] = errorOf(violation ?? expect.fail('the run has passed'), lines).message.split('\n')
  const events = report.map((line) => line.slice(12))
  expect([...events.slice(0, 3), ...events.slice(-4)]).toEqual([
    'gate → api: GET /first',
    'api → gate: 200 door 2 (to GET /first)',
    '25 more events',
    'gate → api: GET /lease  [×20]',
    'api → gate: 200 door 2 (to GET /lease)',
    'gate → api: GET /second',
    'api → gate: 200 door 2 (to GET /second)',
  ])
})

test('the picture of a failed run marks the two replies that conflict', async () => {
  const setup: Scenario['setup'] = (sim, network) => {
    network.latencyMs = () => 5
    const violate = declareRules(sim, ['one door each'], () => [])
    sim.server('api', () => createServer((_, response) => response.end('door 2')).listen(80))
    sim.client('gate', async () => {
      const ask = (path: string) => sleep(100).then(async () => (await fetch(`http://api/${path}`)).text())
      await ask('first')
      const firstMs = sim.nowMs
      await ask('other')
      await ask('second')
      violate('one door each', 'Both got door 2.', firstMs)
    })
  }
  const read = readJsonLines((await record({ name: 'test', setup }, { marksHarm: true })).lines)
  if (!read.ok) throw new Error(read.problem)
  const { steps, harm } = sequenceOf(read.header, read.events, 'failure')
  expect(steps.filter(({ id }) => harm?.includes(id)).map(({ name }) => name)).toEqual([
    'api → gate: 200 door 2 (to GET /first)',
    'api → gate: 200 door 2 (to GET /second)',
  ])
})

describe('the report of a faulty fix', () => {
  function violationOf(start: () => unknown): Promise<Violation | undefined> {
    const setup = (sim: Sim) => {
      sim.server('api', start)
      sim.client('app', async () => assert(await fetch('http://api/').catch(() => false), 'no response'))
    }
    return record({ name: 'test', setup }).then(({ violation }) => violation)
  }

  test('says that it never listens, or listens elsewhere', async () => {
    expect(await violationOf(() => {})).toMatchObject({
      rule: 'api accepts connections on port 80',
      seen: 'app could not connect, because api never listened on a port.',
    })
    expect(await violationOf(() => createServer().listen(3000))).toMatchObject({
      seen: 'app could not connect, because api listens on port 3000.',
    })
  })

  test('names the exception of a fix that throws before it listens', async () => {
    expect(await violationOf(() => JSON.parse('{'))).toMatchObject({ rule: 'api throws no exception' })
  })

  test('stops a loop that prints', async () => {
    const flood = () => {
      for (;;) console.log('x'.repeat(10_000))
    }
    expect(await violationOf(flood)).toMatchObject({ rule: "api doesn't print without end" })
  })

  test.each([
    ['a child process', () => execFile(process.execPath, ['--version'])],
    ['a synchronous child process', () => execFileSync(process.execPath, ['--version'])],
    ['a worker thread', () => new Worker('', { eval: true })],
  ])('does not judge a design with %s', async (what, start) => {
    const violation = await violationOf(start)
    expect(violation && whyUnjudged(violation)).toContain(`api starts ${what}, which the simulator can't run.`)
  })

  test('does not blame a design that writes a file', async () => {
    const write = () => writeFileSync(devNull, '')
    const violation = await violationOf(write)
    expect(violation && whyUnjudged(violation)).toContain('api writes a file')
    expect(await violationOf(() => createServer((_, response) => response.end(write())).listen(80))).toBeUndefined()
  })

  test('does not blame a design that needs a command which the simulated Redis lacks', async () => {
    const setup = (sim: Sim) => {
      const { url } = sim.redis('redis')
      sim.client('app', () => new Redis(url).wait(1, 100))
    }
    const { violation } = await record({ name: 'test', setup })
    expect(violation && whyUnjudged(violation)).toContain('app sent WAIT, and the simulated Redis replied')
  })
})
