/** A node's HTTP server with real connections: oversized requests, plain requests for watches, slow readers and backups. */
import { text } from 'node:stream/consumers'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { BODY_BYTES_MAX } from '#key-value-service/http/api'
import type { RunningServer } from '#networking/running-server.node'
import { formatAddress } from '#networking/transport'
import { HeldService } from '../../redis/redis-client.ts'
import { connectTo, formatRequest, LAST, serve, untilHeld } from '../raw-requests.ts'

let service: HeldService
let server: RunningServer

beforeEach(async () => {
  service = new HeldService()
  server = await serve(service)
})
afterEach(() => server.close())

test('a plain HTTP request for a watch gets 426 and the WebSocket URL', async () => {
  const response = await fetch(`http://${formatAddress(server.address)}/watch?prefix=a`)
  expect([response.status, response.headers.get('upgrade')]).toEqual([426, 'websocket'])
  expect(await response.text()).toContain('ws://')
})

const TOO_LONG = 4 * BODY_BYTES_MAX

test.each([
  ['with Content-Length', `content-length: ${TOO_LONG}`, 'a'.repeat(TOO_LONG)],
  ['chunked', 'transfer-encoding: chunked', `${TOO_LONG.toString(16)}\r\n${'a'.repeat(TOO_LONG)}\r\n0\r\n\r\n`],
])('a client that reads only after sending an oversized body still receives the 413: %s', async (_, header, body) => {
  const socket = await connectTo(server)
  socket.pause()
  const isSent = new Promise((resolve) =>
    socket.write(`${formatRequest('PUT /keys/a', '', header, LAST)}${body}`, resolve),
  )
  await isSent
  expect(await text(socket)).toMatch(/^HTTP\/1\.1 413 .*at most 1048576 bytes/is)
  expect(service.held, 'the request must not reach the store').toEqual([])
})

test('a client that does not read its responses is paused until it does', async () => {
  const socket = await connectTo(server)
  socket.pause()
  const value = 'v'.repeat(BODY_BYTES_MAX)
  socket.write(
    formatRequest('PUT /keys/a', value) +
      formatRequest('GET /keys/a').repeat(23) +
      formatRequest('GET /keys/a', '', LAST),
  )
  let answered = 0
  for (let idleTurns = 0; idleTurns < 2_000; idleTurns++) {
    if (service.held.length > 0) idleTurns = 0
    answered += service.held.length
    service.settleAll()
    await new Promise((resolve) => setImmediate(resolve))
  }
  expect(answered, 'responses, of 25 with 1 MiB each').toBeLessThan(20)
  const answers = text(socket)
  for (; answered < 25; answered += 1) {
    await untilHeld(service, 1)
    service.settleAll()
  }
  expect((await answers).match(/HTTP\/1\.1 \d+/g)).toHaveLength(25)
}, 30_000)

test.each([
  ['however fast the client reads', false],
  ['even after the client has disconnected', true],
])('a backup yields to the event loop after each chunk, %s', async (_, hasLeft) => {
  let [turn, isOver] = [0, false]
  const count = () => {
    turn += 1
    if (!isOver) setImmediate(count)
  }
  setImmediate(count)
  const turns: number[] = []
  const all = new Promise<void>((resolve) => {
    service.capture = function* () {
      for (let piece = 0; piece < 40; piece++) {
        turns.push(turn)
        yield new Uint8Array(256 * 1_024)
      }
      resolve()
    }
  })
  const client = new AbortController()
  const answer = fetch(`http://${formatAddress(server.address)}/backup`, { signal: client.signal })
  await untilHeld(service, 1)
  service.settleAll()
  const { body } = await answer
  if (hasLeft) client.abort()
  else expect((await new Response(body).arrayBuffer()).byteLength).toBeGreaterThan(10_000_000)
  await all
  isOver = true
  expect(new Set(turns).size, 'event loop turns that produced a chunk').toBe(40)
})
