/** The HTTP port before the node serves and while it shuts down, and the peer headers that it ignores. */
import { once } from 'node:events'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { WebSocket } from 'ws'
import { ROUTES } from '#key-value-service/http/api'
import { json, type Respond } from '#key-value-service/http/message'
import { PeerClient } from '#key-value-service/http/peer-client'
import { type Routes, syncHandler } from '#key-value-service/http/route'
import { HttpListener } from '#key-value-service/http/server.node'
import { ConnectionLimit } from '#key-value-service/limits/connection-limit'
import { Watches } from '#key-value-service/watch/watches'
import { VirtualClock } from '#message-passing/virtual-clock'
import { type Address, formatAddress } from '#networking/transport'
import { AdminClient } from '#operations/admin/admin-client.node'
import { HeldService } from '../redis/redis-client.ts'

let listener: HttpListener
let address: Address

beforeEach(async () => {
  listener = new HttpListener({ host: '127.0.0.1', port: 0 }, new ConnectionLimit())
  address = await listener.listen()
})
afterEach(() => listener.close())

function serve(routes: Routes = ROUTES): void {
  const watches = new Watches({ clock: new VirtualClock(), revision: 0, hasLeader: () => true })
  listener.serve({ service: new HeldService(), watches, routes })
}

async function request(path: string, init?: RequestInit): Promise<readonly [status: number, body: unknown]> {
  const response = await fetch(`http://${formatAddress(address)}${path}`, init)
  const text = await response.text()
  return [response.status, text === '' ? undefined : JSON.parse(text)]
}

const notServing = (detail: string) => [
  503,
  expect.objectContaining({ type: '/problems/not-serving', detail, applied: 'no' }),
]

test('a starting node is alive, and rejects everything else with its current startup step', async () => {
  listener.setStartupReason('loading')
  expect(await request('/health')).toEqual([200, { status: 'alive' }])
  expect(await request('/health?probe=1', { method: 'HEAD' })).toEqual([200, undefined])
  expect(await request('/ready')).toEqual(notServing('loading'))
  expect(await request('/keys/a', { method: 'PUT', body: 'x' })).toEqual(notServing('loading'))
  const [error] = await once(new WebSocket(`ws://${formatAddress(address)}/watch`), 'error')
  expect(error.message).toContain('503')
  serve()
  expect((await request('/cluster'))[0]).toBe(200)
})

test('a starting node rejects requests from pages of other sites', async () => {
  expect((await request('/ready', { headers: { origin: 'http://other.test' } }))[0]).toBe(403)
})

test('a draining node finishes requests in flight, stays alive, and rejects new requests', async () => {
  const arrived = new Promise<Respond>((resolve) => serve({ '/held': { PUT: (_, respond) => resolve(respond) } }))
  const write = request('/held', { method: 'PUT', body: 'x' })
  const respond = await arrived
  const drained = listener.drain()
  respond(json({}, 201))
  expect((await write)[0]).toBe(201)
  await drained
  expect(await request('/health')).toEqual([200, { status: 'alive' }])
  expect(await request('/keys/a')).toEqual(notServing('this node is shutting down'))
})

test('commands treat a starting node as unreachable, and report its reason', async () => {
  listener.setStartupReason('loading')
  await expect(new AdminClient(1, address).ask('/cluster')).rejects.toThrow(/^no response from .* \(loading\)$/)
})

test('handlers never see peer headers that a client sent', async () => {
  serve({ '/headers': { GET: syncHandler(({ headers }) => json(headers)) } })
  const [, seen] = await request('/headers', { headers: { shards: '0', 'handed-on': 'yes', 'if-match': '"1"' } })
  expect(seen).toHaveProperty('if-match')
  expect(seen).not.toHaveProperty('shards')
  expect(seen).not.toHaveProperty('handed-on')
})

test('a request for certain shards never falls back to the client port of another node', async () => {
  const others = new PeerClient(new VirtualClock(), async () => json({}))
  expect((await others.request('b', { method: 'GET', target: '/keys' })).status).toBe(200)
  expect((await others.request('b', { method: 'GET', target: '/keys', headers: { shards: '1' } })).status).toBe(503)
})
