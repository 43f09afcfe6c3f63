/** A pass hides no error, and a report shows what a service said. */
import http from 'node:http'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { brotliCompressSync, deflateSync, gzipSync } from 'node:zlib'
import { Redis } from 'ioredis'
import pg from 'pg'
import { type Setup, simulate } from 'quorum/sim'
import { describe, expect, test } from 'vitest'
import { formatSummary } from '#sim/report/summary'
import { gateRuns } from '../../harness/exhaustive.ts'
import { application, CALM, failureOf } from '../support.ts'

const entryOf = (source: string) => join(application({ 'main.js': source }), 'main.js')

describe('a summary', { timeout: 60_000 }, () => {
  test('lists each distinct uncaught error once, with its first seed and the rarest first', async () => {
    const entry = entryOf(`const { SEED } = process.env; require('http').createServer().listen(80)
      if (SEED === '3') process.on('unhandledRejection', () => process.exit(1))
      setInterval(() => {
        if (SEED === '2') undefined.trim()
        if (SEED === '3') return Promise.reject(new RangeError('handled'))
        if (SEED === '4') return [console.error('cannot migrate'), process.exit(2)]
        throw new Error('order ' + crypto.randomUUID() + ' is lost')
      }, 100)`)
    const summary = await simulate({ ...CALM, seeds: 5 }, (sim) => {
      for (const name of ['shop-1', 'shop-2'])
        sim.process(name, entry, { env: { SEED: sim.seed }, restartOnError: true })
      sim.client('ada', () => [sim.skew('ada', 1), setTimeout(2_000)][1])
    })
    expect(summary.exceptions).toEqual([
      { host: 'shop-1', seed: 2, runs: 1, text: expect.stringMatching(/^TypeError: .*'trim'\), at .*main\.js:4$/) },
      { host: 'shop-1', seed: 3, runs: 1, text: expect.stringMatching(/^RangeError: handled, at .*main\.js:5$/) },
      { host: 'shop-1', seed: 4, runs: 1, text: 'exit code 2, after the output "cannot migrate"' },
      { host: 'shop-1', seed: 0, runs: 2, text: expect.stringMatching(/^Error: order \S+ is lost/) },
    ])
    expect(formatSummary(summary)).toMatch(/uncaught error: +shop-1: TypeError.* \(1 run, first in seed 2\)/)
  })

  /** The server runs the statements for each request, and hides their errors. */
  const hiding =
    (...statements: string[]): Setup =>
    (sim) => {
      const { url } = sim.postgres('db', {
        init: 'create table orders (seat int unique); insert into orders values (1)',
      })
      sim.server('shop', () => {
        const pool = new pg.Pool({ connectionString: url })
        return http
          .createServer(async (_, response) => {
            for (const sql of statements) await pool.query(sql).catch(() => {})
            response.end()
          })
          .listen(80)
      })
      sim.client('ada', () => fetch('http://shop'))
    }
  const BROKEN = ['insert into orders values (2)', 'insert into orders (seat, buyer) values (3, 4)']

  gateRuns().each<[string, string[], string[]]>([
    ['a missing column, next to a write that works', BROKEN, ['INSERT orders from shop succeeded in no run.*"buyer"']],
    ['a constraint that refuses every write', ['insert into orders values (1)'], ['23505']],
    ['a constraint that refuses one write', ['insert into orders values (1)', 'update orders set seat = 1'], []],
    ['one bad value', ["select 'x'::int", "select '1'::int"], []],
    ['a table that exists', ['create table orders ()'], []],
  ])('has the right warnings for %s', async (_, statements, warnings) => {
    const summary = await simulate(CALM, hiding(...statements))
    expect(summary.warnings).toEqual(warnings.map((warning) => expect.stringMatching(warning)))
  })

  test('is refused under harsh if the schema rules out a write', { tags: 'exhaustive' }, async () => {
    const options = { ...CALM, harsh: true }
    expect(await failureOf(options, hiding(...BROKEN))).toMatchObject({ invariant: 'INSERT orders succeeds in db' })
    expect((await simulate({ ...options, allow: ['unreached-hosts'] }, hiding(...BROKEN))).warnings).toEqual([])
  })

  test('warns of a Redis command that always fails', async () => {
    const { warnings } = await simulate(CALM, (sim) => {
      const { url } = sim.redis('cache')
      const work = () => new Redis(url).pipeline().set('jobs', 1).lpush('jobs', 1).exec()
      sim.server('worker', () => void setTimeout(100).then(work))
    })
    expect(warnings).toEqual([expect.stringMatching(/LPUSH jobs from worker.*WRONGTYPE/)])
  })

  test('warns of GraphQL errors, and of a store that no request reaches', async () => {
    const entry = entryOf(
      `require('http').createServer((_, response) => response.end('{"errors":[{"message":"log in"}]}')).listen(80)`,
    )
    const { warnings } = await simulate(CALM, (sim) => {
      sim.redis('cache')
      sim.process('api', entry)
      sim.client('ada', () => fetch('http://api/graphql', { method: 'POST' }))
    })
    expect(warnings).toEqual([expect.stringMatching(/POST \/graphql.*log in/), expect.stringContaining('to cache')])
  })
})

describe('a report', { timeout: 60_000 }, () => {
  test.each([
    ['gzip', gzipSync('seat is taken'), '409 seat is taken'],
    ['deflate', deflateSync('seat is taken'), '409 seat is taken'],
    ['br', brotliCompressSync('seat is taken'), '409 seat is taken'],
    ['gzip', Buffer.from([0, 1, 2]), '409 <3 bytes'],
    ['gzip', gzipSync('x'.repeat(2 ** 21)), ' bytes, #'],
  ])('shows a body in %s, unless it is damaged or huge (%#)', async (encoding, body, shown) => {
    const { message } = await failureOf(CALM, (sim) => {
      const headers = { 'content-encoding': encoding }
      sim.server('web', () => http.createServer((_, response) => response.writeHead(409, headers).end(body)).listen(80))
      sim.client('ada', () => new Promise((resolve) => http.get('http://web', resolve)))
      sim.atEnd('it fails', () => false)
    })
    expect(message).toContain(shown)
  })

  test.each([
    ['set SECRET', `console.error('invalid configuration '.repeat(20) + 'set SECRET'); process.exit(1)`],
    ['is not simulated', `require('net').connect(3306, 'mysql.invalid').on('error', () => {})`],
  ])('of a failed start has the remedy "%s"', async (remedy, source) => {
    const entry = entryOf(source)
    expect((await failureOf(CALM, (sim) => sim.process('shop', entry))).message).toContain(remedy)
  })
})
