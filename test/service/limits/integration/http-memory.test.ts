/** The memory budget for clients, over real HTTP and WebSocket connections. */
import { once } from 'node:events'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { WebSocket } from 'ws'
import { ROUTES } from '#key-value-service/http/api'
import { HttpListener } from '#key-value-service/http/server.node'
import { ClientMemory } from '#key-value-service/limits/client-memory'
import { ConnectionLimit } from '#key-value-service/limits/connection-limit'
import { Watches } from '#key-value-service/watch/watches'
import { RealClock } from '#message-passing/clock.node'
import { formatAddress } from '#networking/transport'
import { textBytes } from '../../../07-key-value-service/fixtures/change-builders.ts'
import { PromptService } from '../../redis/redis-client.ts'

const MIB = 1_024 ** 2
const LONG = 'x'.repeat(MIB)

let memory: ClientMemory
let watches: Watches
let listener: HttpListener
let host: string

beforeEach(async () => {
  const clock = new RealClock()
  memory = new ClientMemory({ clock, limitBytes: 16 * MIB, nextTurn: setImmediate })
  watches = new Watches({ clock, revision: 0, hasLeader: () => true })
  listener = new HttpListener({ host: '127.0.0.1', port: 0 }, new ConnectionLimit(), undefined, memory)
  host = formatAddress(await listener.listen())
  listener.serve({ service: new PromptService(), watches, routes: ROUTES })
})

afterEach(() => listener.close())

async function openWatch(): Promise<WebSocket> {
  const socket = new WebSocket(`ws://${host}/watch?after=0`).on('error', () => {})
  await once(socket, 'message')
  return socket
}

test('a transaction may read more than the whole budget, because its response is streamed', async () => {
  await fetch(`http://${host}/keys/a`, { method: 'PUT', body: LONG })
  const body = JSON.stringify({ steps: Array.from({ length: 20 }, () => ({ kind: 'get', key: 'a' })) })
  const headers = { 'content-type': 'application/json' }
  const response = await fetch(`http://${host}/transactions`, { method: 'POST', headers, body })
  expect(response.headers.get('transfer-encoding')).toBe('chunked')
  const { held, answers } = JSON.parse(await response.text())
  expect([held, answers.filter(({ value }: { value: string }) => value === LONG).length]).toEqual([true, 20])
  expect(memory.evictions).toBe(0)
})

test('a large transaction waits while the turn of the event loop is used up, and a small one does not', async () => {
  const post = (count: number) => {
    const body = JSON.stringify({ steps: Array.from({ length: count }, () => ({ kind: 'get', key: 'a' })) })
    return fetch(`http://${host}/transactions`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body,
    })
  }
  using isSpent = vi.spyOn(memory.building, 'isSpent', 'get').mockReturnValue(true)
  const waiting = new Promise<() => void>((resolve) =>
    vi.spyOn(memory.building, 'wait').mockImplementationOnce(resolve),
  )
  const large = post(1_000)
  const resume = await waiting
  expect((await post(1)).status).toBe(200)
  isSpent.mockReturnValue(false)
  resume()
  expect(JSON.parse(await (await large).text()).answers).toHaveLength(1_000)
})

test('watchers that stop reading are disconnected, and a watcher that reads receives a long update whole', {
  tags: 'exhaustive',
  timeout: 60_000,
}, async () => {
  const stalled = await Promise.all([openWatch(), openWatch()])
  for (const socket of stalled) socket.pause()
  const reading = await openWatch()
  const changes = Array.from({ length: 20 }, (_, at) => ({
    key: textBytes(`k${at}`),
    value: textBytes(LONG),
    created: 1,
  }))
  watches.record({ revision: 1, changes })
  const [message] = await once(reading, 'message')
  const [update] = JSON.parse(String(message)).updates
  expect(update.changes.filter(({ value }: { value: string }) => value === LONG)).toHaveLength(20)
  expect(memory.evictions).toBe(2)
  for (const socket of [...stalled, reading]) socket.terminate()
})
