/** A node's HTTP server with real connections: pipelining, truncated requests and headers. */
import { once } from 'node:events'
import { createConnection } from 'node:net'
import { text } from 'node:stream/consumers'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { BODY_BYTES_MAX, ROUTES } from '#key-value-service/http/api'
import { serveHttp } from '#key-value-service/http/server.node'
import { ConnectionLimit } from '#key-value-service/limits/connection-limit'
import { Watches } from '#key-value-service/watch/watches'
import { VirtualClock } from '#message-passing/virtual-clock'
import type { RunningServer } from '#networking/running-server.node'
import { HeldService } from '../redis/redis-client.ts'
import { connectTo, formatRequest, LAST, serve, untilHeld } from './raw-requests.ts'

let service: HeldService
let server: RunningServer

beforeEach(async () => {
  service = new HeldService()
  server = await serve(service)
})
afterEach(() => server.close())

test('pipelined requests on one connection take effect in order', async () => {
  const socket = await connectTo(server)
  const answers = text(socket)
  socket.write(
    formatRequest('PUT /keys/a', 'first') + formatRequest('GET /keys/a') + formatRequest('DELETE /keys/a', '', LAST),
  )
  for (const kind of ['transaction', 'entry', 'transaction']) {
    await untilHeld(service, 1)
    expect(service.held.map(({ operation }) => operation.kind)).toEqual([kind])
    service.settleAll()
  }
  expect((await answers).match(/HTTP\/1\.1 \d+|first/g)).toEqual([
    'HTTP/1.1 201',
    'HTTP/1.1 200',
    'first',
    'HTTP/1.1 204',
  ])
})

test('a 304 response has no Content-Length, which would have to be that of the value', async () => {
  const socket = await connectTo(server)
  const answers = text(socket)
  socket.write(formatRequest('PUT /keys/a', 'hello') + formatRequest('GET /keys/a', '', 'if-none-match: *', LAST))
  for (const _ of ['PUT', 'GET']) {
    await untilHeld(service, 1)
    service.settleAll()
  }
  expect(await answers).toMatch(/HTTP\/1\.1 304 (?!.*content-length)/is)
})

test('Expect: 100-continue gets 100 for an acceptable body, and 413 for an oversized one', async () => {
  const expecting = (bytes: number) =>
    formatRequest('PUT /keys/a', '', `content-length: ${bytes}`, 'expect: 100-continue')
  const socket = await connectTo(server)
  socket.write(expecting(5))
  expect(String(await once(socket, 'data'))).toMatch(/^HTTP\/1\.1 100 /)
  socket.write('hello')
  await untilHeld(service, 1)
  service.settleAll()
  expect(String(await once(socket, 'data'))).toMatch(/^HTTP\/1\.1 201 /)
  socket.write(expecting(BODY_BYTES_MAX + 1))
  expect(String(await once(socket, 'data')), 'none of the body was sent').toMatch(/^HTTP\/1\.1 413 /)
  socket.destroy()
})

test('an offer to upgrade to another protocol is ignored', async () => {
  const socket = await connectTo(server)
  const offer = ['connection: Upgrade, HTTP2-Settings', 'upgrade: h2c', 'http2-settings: AAMAAABkAAQAAP__']
  for (const [line, body, answer] of [
    ['PUT /keys/a', 'hello', /^HTTP\/1\.1 201 /],
    ['GET /keys/a', '', /^HTTP\/1\.1 200 .*hello$/s],
  ] as const) {
    socket.write(formatRequest(line, body, ...offer))
    await untilHeld(service, 1)
    service.settleAll()
    expect(String(await once(socket, 'data'))).toMatch(answer)
  }
  socket.destroy()
})

test('a load balancer’s health check may omit the Host header', async () => {
  const socket = await connectTo(server)
  socket.write('GET /health HTTP/1.0\r\n\r\n')
  expect(await text(socket)).toMatch(/^HTTP\/1\.1 200 /)
})

test('a client above the connection limit gets 503, and its request has no effect', async () => {
  const watches = new Watches({ clock: new VirtualClock(), revision: 0, hasLeader: () => true })
  const full = await serveHttp(service, watches, { host: '127.0.0.1', port: 0 }, ROUTES, new ConnectionLimit(0))
  const socket = createConnection({ port: full.address.port, host: full.address.host, allowHalfOpen: true })
  expect(String(await once(socket, 'data'))).toMatch(/^HTTP\/1\.1 503 /)
  socket.end(formatRequest('PUT /keys/a', 'hello'))
  await once(socket, 'close')
  expect(service.held).toEqual([])
  await full.close()
})

test('a truncated request changes nothing', async () => {
  const socket = await connectTo(server)
  socket.end(formatRequest('PUT /keys/a', 'hello').slice(0, -1))
  await text(socket)
  expect(service.held).toEqual([])
})
