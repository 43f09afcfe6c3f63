/** Installs the small package outside the checkout, and uses `quorum/sim` there with plain Node and with `node:test`. */
import { spawnSync } from 'node:child_process'
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { installClient } from '../../client/packed-client.ts'
import { temporaryFolder } from '../../harness/temporary-folder.ts'

const root = join(import.meta.dirname, '../../..')
const folder = temporaryFolder('sim-application')
const EXAMPLE = readFileSync(join(root, 'chapters/examples/find-a-bug.ts'), 'utf8')

/** The fix that the example's comment gives. Fewer seeds keep the test short, and still include the one that failed. */
const FIXED = EXAMPLE.replace(
  "redis = new Redis('db:6379')",
  "redis = new Redis('db:6379', { maxRetriesPerRequest: 0 })",
).replace('seeds: 100', 'seeds: 25')

/** A program with top-level state, and a test that loads it again at each start, as 0.2.0 advised. The first test must fail. */
const SERVER = `import { createServer } from 'node:http'
let visits = 0
createServer((request, response) => {
  if (request.url === '/broken') Promise.reject(new Error('boom'))
  response.end(String(++visits))
}).listen(80)`
const NODE_TEST = `import assert from 'node:assert/strict'
import { test } from 'node:test'
import { simulate } from 'quorum/sim'
let starts = 0
const visiting = (path) => (sim) => {
  sim.server('site', () => import('./server.mjs?start=' + starts++))
  sim.client('ada', async () => assert.equal(await (await fetch('http://site' + path)).text(), '1'))
}
test('broken', () => simulate({ seeds: 2, faults: [] }, visiting('/broken')))
test('sound', () => simulate({ seeds: 2, faults: [] }, visiting('/')))`

/** A shop for the test in the guide. Without a constraint, two replicas can both find the seat free. */
const SHOP = `import express from 'express'
import pg from 'pg'
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL })
express().use(express.json()).post('/orders', async ({ body }, response) => {
  if ((await pool.query('select from orders where seat = $1', [body.seat])).rowCount > 0) return response.sendStatus(409)
  response.json((await pool.query('insert into orders values ($1, $2) returning *', [body.seat, body.buyer])).rows)
}).listen(process.env.PORT)`
const SCHEMA =
  'create table orders (seat int, buyer text, id uuid default gen_random_uuid(), at timestamptz default now())'

/** Runs a test as Jest does: in a context with its own `Date`, `Math` and `Error`, and a copy of `process`. */
const SANDBOX_TEST = `const test = async () => {
  const { simulate } = module.exports
  const seen = new Set()
  await simulate({ seed: 0, quiet: true }, (sim) => {
    sim.process('site', 'server.mjs')
    sim.client('ada', async () => seen.add([await (await fetch('http://site')).text(), new Date().getUTCFullYear(), Math.random()].join()))
  })
  setImmediate = undefined
  console.log(...seen, await simulate({}, () => {}).catch(({ message }) => message))
}
const file = require.resolve('quorum/sim')
const sandbox = { require, fetch, console, setTimeout, setImmediate, process: { ...process }, module: {}, __filename: file }
require('vm').runInNewContext(require('fs').readFileSync(file) + ';(' + test + ')()', sandbox)`

function node(args: readonly string[], variables: Readonly<Record<string, string>> = {}) {
  const env = { ...process.env, NODE_OPTIONS: '', ...variables }
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd: folder, encoding: 'utf8', env })
  return { status, output: stdout + stderr.replace(/^quorum\/sim: seed .*\n/gm, '') } // without the progress
}

beforeAll(() => {
  installClient(folder, ['undici', 'ws', 'ioredis', 'pg', 'express', '@types/node'])
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }')
  writeFileSync(join(folder, 'example.ts'), EXAMPLE)
  writeFileSync(join(folder, 'fixed.ts'), FIXED)
  const tsc = join(root, 'node_modules/typescript-7/bin/tsc')
  node([tsc, '--init'])
  expect(node([tsc, '--types', 'node'])).toEqual({ status: 0, output: '' })
}, 300_000)

afterAll(() => rmSync(folder, { recursive: true }))

describe('an application with the installed package', { timeout: 180_000 }, () => {
  test("finds the bug in the README's example, and replays it with the command in the report", {
    tags: 'exhaustive',
  }, () => {
    const { status, output } = node(['example.js'])
    expect(status).toBe(1)
    expect(output).toMatch(/"no ticket is counted twice".*INCR sold\)? +\[(?:NO REPLY|LOST)\].*"11"/s)
    const [, SIM_SEED = '', file = ''] = /SIM_SEED=(\d+);? node (\S+)/.exec(output) ?? []
    expect(Number(SIM_SEED)).toBeLessThanOrEqual(25)
    expect(node([file], { SIM_SEED }).output).toBe(output)
  })

  test("finds a bug on PostgreSQL with the guide's test, and repeats the seed in a new process", {
    tags: 'exhaustive',
  }, () => {
    const page = readFileSync(join(root, 'docs/sim-guide.md'), 'utf8')
    mkdirSync(join(folder, 'src'))
    writeFileSync(join(folder, 'src/server.js'), SHOP)
    writeFileSync(join(folder, 'schema.sql'), SCHEMA)
    writeFileSync(join(folder, 'shop.sim.mjs'), /\/\/ shop\.sim\.mjs.*?(?=```)/s.exec(page)?.[0] ?? '')
    const { output } = node(['shop.sim.mjs'])
    expect(output).toMatch(/seat 12 has 2 orders.*insert into orders values \(12, 'ada'\).*at: '2030-/s)
    const [, SIM_SEED = 'missing'] = /SIM_SEED=(\d+)/.exec(output) ?? []
    expect(node(['shop.sim.mjs'], { SIM_SEED })).toEqual({ status: 1, output })
  })

  test('passes the example once the bug is fixed, and exits by itself', { tags: 'exhaustive' }, () => {
    expect(node(['fixed.js'])).toEqual({ status: 0, output: expect.stringMatching(/^quorum\/sim: \d+ runs passed$/m) })
  })

  test("runs under node:test, where a host's unhandled rejection fails only its own test", () => {
    writeFileSync(join(folder, 'server.mjs'), SERVER)
    writeFileSync(join(folder, 'site.test.mjs'), NODE_TEST)
    const { output } = node(['--test', '--test-reporter', 'tap', 'site.test.mjs'])
    expect(output).toMatch(/not ok 1 - broken.*site threw an exception.*node --test site.test.mjs.*\nok 2 - sound/s)
    expect(output).toContain('# pass 1\n# fail 1')
  })

  test("runs in a sandbox like Jest's, and says what to do if it lacks Node's timers", { tags: 'exhaustive' }, () => {
    writeFileSync(join(folder, 'server.mjs'), SERVER)
    writeFileSync(join(folder, 'sandbox.cjs'), SANDBOX_TEST)
    expect(node(['sandbox.cjs']).output).toMatch(/^1,2030,0\.\d+ simulate needs .* @jest-environment node/)
  })

  test('runs Lua in sim.redis without installing another package', () => {
    const program = `import { simulate } from 'quorum/sim'
      import { Redis } from 'ioredis'
      let answer
      await simulate({ seed: 0, quiet: true }, (sim) => {
        const { url } = sim.redis('cache')
        sim.client('ada', async () => { answer = await new Redis(url).eval('return 6 * 7', 0) })
      })
      console.log(String(answer))`
    expect(node(['--input-type=module', '--eval', program])).toEqual({ status: 0, output: '42\n' })
  })

  test.each([
    ['postgres/libpg-query-license.txt', 'Permission is hereby granted'],
    ['postgres/libpg-query-notices.txt', 'PostgreSQL Global Development Group'],
    ['redis/lua-redis-wasm-notices.md', 'Lua'],
  ])('has the licence of what is compiled into it: %s', (file, text) => {
    expect(readFileSync(join(folder, 'node_modules/quorum/dist', file), 'utf8')).toContain(text)
  })

  test("doesn't load the simulator with the client", () => {
    expect(readFileSync(join(folder, 'node_modules/quorum/dist/client.js'), 'utf8')).not.toMatch(
      /solutions\/sim\/|sim\.js/,
    )
  })
})
