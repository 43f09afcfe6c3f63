/** How a report and a summary interpret what the hosts sent. */
import { brotliCompressSync, deflateSync, gzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import { Exceptions } from '#sim/exceptions'
import { decompress } from '#sim/report/decompress.node'
import { formatExcerpt, formatTimeline } from '#sim/report/format'
import type { Sent } from '#sim/report/timeline'
import { Routes } from '#sim/routes'
import { Statements } from '#sim/statements'

const SENT = { kind: 'message', atMs: 10, arrivedMs: 11, isLost: false, isUnanswered: false } as const
const request = (fields: Partial<Sent> = {}): Sent => ({
  ...SENT,
  ...{ from: 'ada', to: 'shop', text: 'POST /orders', isReply: false, answers: undefined },
  ...fields,
})
const reply = (from: string, to: string, answers: string, text: string) =>
  request({ from, to, answers, text, isReply: true })

test.each<[Partial<Sent>, string]>([
  [{ arrivedMs: 60 }, ''],
  [{ arrivedMs: 61 }, '[arrives at 61.0 ms]'],
  [{ isUnanswered: true }, '[NO REPLY]'],
  [{ isUnanswered: true, arrivedMs: undefined }, '[in flight]'],
  [{ isUnanswered: true, arrivedMs: undefined, isLost: true }, '[LOST]'],
])('a request with %j has the mark "%s"', (fields, mark) => {
  expect(
    formatTimeline([request(fields)])[0]
      ?.split('/orders')[1]
      ?.trim(),
  ).toBe(mark)
})

test('a long timeline shows its last events, its last SQL writes, and the events around a fault', () => {
  const events = Array.from({ length: 200 }, (_, at) =>
    request({ text: `${at >= 20 && at < 40 ? '#1 UPDATE seats' : 'GET'} <${at}>` }),
  )
  const fault = { kind: 'fault', atMs: 10, text: 'shop crashes', events: [] } as const
  const excerpt = formatExcerpt([...events.slice(0, 100), fault, ...events.slice(100)]).join()
  const shown = [0, 20, 39, 70, 99, 100, 150, 199].filter((at) => excerpt.includes(`<${at}>`))
  expect(shown).toEqual([39, 99, 100, 199])
})

test.each([
  ['gzip', gzipSync],
  ['deflate', deflateSync],
  ['br', brotliCompressSync],
])('a body in %s is decompressed', (encoding, compress) => {
  expect(Buffer.from(decompress(compress('seat 12'), encoding)).toString()).toBe('seat 12')
})

test('an uncaught error counts once for each run, keeps its first seed, and is listed first if it is rare', () => {
  const exceptions = new Exceptions()
  const lost = (port: number) => ({ host: 'shop', text: `lost port ${port}` })
  exceptions.add([lost(1)], 0, false)
  exceptions.add([lost(2), lost(3)], 1, true)
  exceptions.add([lost(4), { host: 'shop', text: 'sold twice' }], 2, true)
  expect(exceptions.list).toEqual([
    { host: 'shop', text: 'sold twice', seed: 2, runs: 1 },
    { ...lost(1), seed: 0, runs: 2 },
  ])
})

test.each([
  ['500', '500', [true]],
  ['500', '201', []],
  ['500', '404', [true]],
  ['401', '401', [false]],
  ['404', '404', [false]],
  ['200 {"errors":[{"message":"no"}]}', '500', [false]],
  ['409', '409', []],
])('a route that returns %s without faults, and %s later, is broken: %j', (calm, later, isBroken) => {
  const exchange = (text: string, seat: number) => [reply('shop', 'ada', `PUT /seats/${seat}`, text)]
  const routes = new Routes(exchange(calm, 1), ['ada'])
  for (const messages of [exchange(calm, 1), exchange(later, 2)]) routes.add(messages)
  expect(routes.failing.map((route) => route.isBroken)).toEqual(isBroken)
})

test.each([
  ['INSERT orders', '#1 ERROR 42703: no such column', '', [true]],
  ['UPDATE orders', '#1 ERROR 42501: permission denied', '', [true]],
  ['INSERT orders', '#1 ERROR 42703: no such column', 'INSERT orders', []],
  ['SELECT orders', '#1 ERROR 42703: no such column', '', [false]],
  ['UPDATE orders', '#1 ERROR 40001: conflict', '', []],
  ['INSERT orders', '#1 ERROR 23505: duplicate', 'SELECT seats', [false]],
  ['INSERT orders', '#1 ERROR 23505: duplicate', 'INSERT seats', []],
  ['INCR sold', 'WRONGTYPE not a string', '', [false]],
  ['CONFIG SET a', 'ERR refused', '', []],
])('%s that fails with "%s" while "%s" succeeds is broken: %j', (statement, error, succeeding, isBroken) => {
  const calm = [reply('db', 'shop', statement, error)]
  const statements = new Statements(calm, { servers: ['shop'], processes: [], nodes: ['db'], clients: [] }, 0)
  statements.add([...calm, reply('db', 'shop', succeeding, 'OK')])
  expect(statements.failing.map((each) => each.isBroken)).toEqual(isBroken)
})
