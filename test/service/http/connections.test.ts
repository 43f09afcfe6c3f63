/** A node's HTTP server with real connections: pipelining, truncated requests and headers. */

import { once } from 'node:events'
import { IncomingMessage, ServerResponse } from 'node:http'
import { createConnection, Socket } from 'node:net'
import { text } from 'node:stream/consumers'
import { afterEach, beforeEach, expect, onTestFinished, test } from 'vitest'
import { BODY_BYTES_MAX, ROUTES } from '#key-value-service/http/api'
import { HttpConnection } from '#key-value-service/http/connection.node'
import type { HttpResponse } from '#key-value-service/http/message'
import { HttpListener, serveHttp } from '#key-value-service/http/server.node'
import { AdmissionController } from '#key-value-service/limits/admission-control'
import { ClientMemory } from '#key-value-service/limits/client-memory'
import { ConnectionLimit } from '#key-value-service/limits/connection-limit'
import { Watches } from '#key-value-service/watch/watches'
import { VirtualClock } from '#message-passing/virtual-clock'
import type { RunningServer } from '#networking/running-server.node'
import { HeldService } from '../redis/redis-client.ts'
import { connectTo, formatRequest, LAST, serve, untilHeld } from './raw-requests.ts'
import { virtualTimeouts } from './virtual-timeouts.ts'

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

/** Starts a second server, whose limits the test can inspect. */
async function listenWith(places: ConnectionLimit) {
  const clock = new VirtualClock()
  const memory = new ClientMemory({ clock })
  const listener = new HttpListener({ host: '127.0.0.1', port: 0 }, places, undefined, memory)
  const address = await listener.listen()
  listener.serve({ service, watches: new Watches({ clock, revision: 0, hasLeader: () => true }), routes: ROUTES })
  const running = { address, close: () => listener.close() }
  onTestFinished(running.close)
  return { memory, running }
}

test('an admitted client returns its slot when it leaves, and a rejected one returns none', async () => {
  const places = new ConnectionLimit(1)
  const { running } = await listenWith(places)
  const [admitted, rejected] = [await connectTo(running), await connectTo(running)]
  expect(await text(rejected)).toMatch(/^HTTP\/1\.1 503 /)
  await text(admitted.end())
  await running.close()
  expect(places.taken).toBe(0)
})

test('a body returns its memory whether it is stored or too long, and the connection serves the next request', async () => {
  const { memory, running } = await listenWith(new ConnectionLimit())
  const socket = await connectTo(running)
  const answers = text(socket)
  const chunks = `${(BODY_BYTES_MAX + 1).toString(16)}\r\n${'x'.repeat(BODY_BYTES_MAX + 1)}\r\n0\r\n\r\n`
  socket.write(formatRequest('PUT /keys/a', '', 'transfer-encoding: chunked') + chunks)
  socket.write(formatRequest('PUT /keys/a', 'hello', LAST))
  await untilHeld(service, 1)
  service.settleAll()
  expect([(await answers).match(/(?<=HTTP\/1\.1 )\d+/g), memory.uploads.bytes]).toEqual([['413', '201'], 0])
})

test('a request beyond the 100 that a connection can queue gets 503, and queued ones return their memory', async () => {
  const { memory, running } = await listenWith(new ConnectionLimit())
  const socket = await connectTo(running)
  const answers = text(socket)
  socket.write(formatRequest('GET /keys/a').repeat(101) + formatRequest('PUT /keys/a', '', LAST))
  const states = []
  for (let count = 0; count < 101; count++) {
    await untilHeld(service, 1)
    states.push(memory.measure().state)
    service.settleAll()
  }
  expect([states.at(0), states.at(-1)].map(Boolean)).toEqual([true, false])
  expect((await answers).match(/(?<=HTTP\/1\.1 )\d+/g)?.slice(100)).toEqual(['404', '503'])
})

test('a large transaction counts as an upload until it has its response', async () => {
  const { memory, running } = await listenWith(new ConnectionLimit())
  const socket = await connectTo(running)
  socket.write(
    formatRequest('POST /transactions', '{"steps":[]}'.padEnd(5_000), 'content-type: application/json', LAST),
  )
  await untilHeld(service, 1)
  expect(memory.uploads.bytes).toBe(5_000)
  service.settleAll()
  expect([await text(socket), memory.uploads.bytes]).toEqual([expect.stringMatching(/^HTTP\/1\.1 200 /), 0])
})

test('a transaction that reads waits for admission, and reserves room for its response', async () => {
  const { room } = Object.assign(service, { room: new AdmissionController() })
  room.isClosed = true
  const waiting = new Promise<() => void>((resolve) => Object.assign(room, { wait: resolve }))
  const { memory, running } = await listenWith(new ConnectionLimit())
  const socket = await connectTo(running)
  const body = '{"steps":[{"kind":"get","key":"a"}]}'
  socket.write(formatRequest('POST /transactions', body, 'content-type: application/json', LAST))
  const resume = await waiting
  expect([service.held, memory.readingWrites.bytes > 0]).toEqual([[], true])
  room.isClosed = false
  resume()
  service.settleAll()
  expect(await text(socket)).toMatch(/^HTTP\/1\.1 200 /)
})

/** A connection whose client reads nothing, and a function that writes a response to it. */
function unreadConnection() {
  const memory = new ClientMemory({ clock: new VirtualClock() })
  const socket = new Socket()
  const connection = new HttpConnection(socket, memory)
  const write = (body: HttpResponse['body'], complete = true) => {
    const request = Object.assign(new IncomingMessage(socket), { complete })
    const response = Object.assign(new ServerResponse(request), { write: () => false })
    connection.write(response, { status: 200, headers: {}, body }, true)
    return response
  }
  return { memory, socket, connection, write }
}

test('a response counts as output until it has been sent or its client has left', async () => {
  const { memory, socket, write } = unreadConnection()
  const [first] = [write(new Uint8Array(20_000)), write(new Uint8Array(30_000))]
  const outputs = [memory.measure().output]
  first.emit('finish')
  outputs.push(memory.measure().output)
  await once(socket.destroy(), 'close')
  expect([...outputs, memory.measure().output]).toEqual([50_000, 30_000, 0])
})

test('a backup is read to its end if its client is evicted, so that it does not stay open', async () => {
  const { socket, connection, write } = unreadConnection()
  const chunks = [1, 2, 3].map((byte) => Uint8Array.of(byte)).values()
  const response = write({ pieces: chunks })
  await new Promise((resolve) => setImmediate(resolve))
  connection.evict()
  await once(socket, 'close')
  await new Promise((resolve) => setImmediate(resolve))
  expect([chunks.next().done, response.writableEnded]).toEqual([true, true])
})

test('a streamed response that fails is aborted, so that the client cannot take it for complete', async () => {
  const pieces = { [Symbol.iterator]: () => ({ next: () => expect.fail('the disk failed') }) }
  const response = unreadConnection().write({ pieces })
  await new Promise((resolve) => setImmediate(resolve))
  expect([response.destroyed, response.writableEnded]).toEqual([true, false])
})

test('a node accepts the name in its address as the Host', async () => {
  const address = { host: 'node-a', port: 0 }
  const listener = new HttpListener(address, new ConnectionLimit())
  address.host = '127.0.0.1' // what the name resolves to
  onTestFinished(() => listener.close())
  const socket = createConnection(await listener.listen())
  socket.write('GET /health HTTP/1.0\r\nhost: node-a\r\n\r\n')
  expect(await text(socket)).toMatch(/^HTTP\/1\.1 200 /)
})

test('a request whose body takes 30 s gets 408, and changes nothing', async () => {
  const socket = await connectTo(server)
  const clock = virtualTimeouts()
  socket.write(formatRequest('PUT /keys/a', '', 'content-length: 5', 'expect: 100-continue'))
  await once(socket, 'data')
  const [response] = await Promise.all([once(socket, 'data'), clock.advance(30_000)])
  await once(socket.end('hello'), 'close')
  expect([String(response), service.held]).toEqual([expect.stringMatching(/^HTTP\/1\.1 408 /), []])
})

test('a client may keep sending the body of a rejected request for 30 s', async () => {
  const { socket, write } = unreadConnection()
  const clock = virtualTimeouts()
  write('rejected', false)
  await clock.advance(29_999)
  expect(socket.destroyed).toBe(false)
  await clock.advance(1)
  expect(socket.destroyed).toBe(true)
})

test('a download is aborted if its client reads nothing for 30 s', () => {
  const { socket, write } = unreadConnection()
  const response = write({ pieces: [Uint8Array.of(1)] })
  response.assignSocket(socket)
  expect([socket.timeout, socket.destroyed]).toEqual([30_000, false])
  response.emit('timeout')
  expect(socket.destroyed).toBe(true)
})

test('a server that stops gives its requests half a second, and then closes their connections', async () => {
  const [quick, stuck] = [await connectTo(server), await connectTo(server)]
  quick.write(formatRequest('GET /keys/a'))
  stuck.write(formatRequest('PUT /keys/a', '', 'content-length: 5', 'expect: 100-continue'))
  await Promise.all([untilHeld(service, 1), once(stuck, 'data')])
  const clock = virtualTimeouts()
  const closed = Promise.all([server.close(), once(stuck, 'close')])
  await clock.advance(499)
  service.settleAll()
  expect(await text(quick)).toMatch(/^HTTP\/1\.1 404 /)
  await clock.advance(1)
  await closed
})
