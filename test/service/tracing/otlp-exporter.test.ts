/** How the exporter reads a collector's response. The connection is a stream in memory. */
import { globalAgent } from 'node:http'
import { Duplex } from 'node:stream'
import { expect, onTestFinished, test, vi } from 'vitest'
import { otlpHttpExporter } from '#observability/tracing/otlp-exporter.node'

const DATES = 'date: Mon, 01 Jan 2001 00:00:00 GMT\r\nretry-after: Mon, 01 Jan 2001 00:02:00 GMT'

test.each([
  [202, 'retry-after: 7', { kind: 'taken' }],
  [307, 'location: /other', { kind: 'refused' }],
  [400, 'retry-after: 7', { kind: 'refused' }],
  [500, 'retry-after: 7', { kind: 'refused' }],
  [429, 'retry-after: 7', { kind: 'not now', retryAfterMs: 7_000 }],
  [502, 'retry-after: soon', { kind: 'not now', retryAfterMs: undefined }],
  [503, DATES, { kind: 'not now', retryAfterMs: 120_000 }],
  [503, DATES.replace('Mon, 01 Jan 2001 00:02:00 GMT', 'Mon Jan  1 00:01:00 2001'), { retryAfterMs: 60_000 }],
  [503, DATES.replace('Mon, 01 Jan 2001 00:02:00', 'Monday, 01-Jan-01 00:01:00'), { retryAfterMs: 60_000 }],
  [503, DATES.replace('Mon, 01 Jan 2001 00:02:00', 'Sun, 31 Dec 2000 00:02:00'), { retryAfterMs: 0 }],
  [504, 'retry-after: 0', { kind: 'not now', retryAfterMs: 0 }],
])('the status %i with %j has its result, which reveals no credentials', async (status, headers, expected) => {
  const socket = Object.assign(new Duplex({ read: () => {}, write: (_bytes, _encoding, done) => done() }), {
    setTimeout: () => {},
  })
  socket.push(`HTTP/1.1 ${status} -\r\nconnection: close\r\ncontent-length: 0\r\n${headers}\r\n\r\n`)
  const spy = vi.spyOn(globalAgent, 'createConnection').mockReturnValue(socket)
  onTestFinished(() => spy.mockRestore())
  const result = await otlpHttpExporter({ url: new URL('http://ada:secret@collector.invalid/?key=secret') })([
    new Uint8Array(1),
  ])
  expect(result).toMatchObject(expected)
  expect(JSON.stringify(result)).not.toContain('secret')
})

test('an export whose connection breaks is retried', async () => {
  const socket = new Duplex({ read: () => {}, write: (_bytes, _encoding, done) => done(new Error('reset')) })
  const spy = vi.spyOn(globalAgent, 'createConnection').mockReturnValue(Object.assign(socket, { setTimeout: () => {} }))
  onTestFinished(() => spy.mockRestore())
  const result = await otlpHttpExporter({ url: new URL('http://collector.invalid') })([new Uint8Array(1)])
  expect(result).toEqual({ kind: 'not now', reason: expect.stringContaining('reset') })
})
