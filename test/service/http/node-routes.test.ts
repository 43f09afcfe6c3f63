/** The routes and limits of a node's client port. */
import { once } from 'node:events'
import { Server } from 'node:http'
import { expect, test, vi } from 'vitest'
import { WebSocket, WebSocketServer } from 'ws'
import { decodeBody, json } from '#key-value-service/http/message'
import { PeerClient } from '#key-value-service/http/peer-client'
import { syncHandler } from '#key-value-service/http/route'
import { formatAddress } from '#networking/transport'
import { serveNode } from './served-node.ts'

test('a node that is asked to stop rejects requests at once, and stays alive while it transfers its leadership', async () => {
  const { promise: transferred, resolve: transfer } = Promise.withResolvers<void>()
  const { ask, stop } = await serveNode({ backend: { handOver: () => transferred } })
  const statuses = () =>
    Promise.all(['/health', '/ready', '/keys'].map(async (path) => (await ask(`GET ${path}`)).status))
  expect(await statuses()).toEqual([200, 200, 200])
  const stopped = stop()
  expect(await statuses()).toEqual([200, 503, 503])
  transfer()
  await stopped
  expect(await statuses()).toEqual([200, 503, 503])
})

test('only with health=true do the status routes add the readiness check and the storage usage', async () => {
  const health = { faults: [{ reason: 'no majority' }], storage: [{ usedBytes: 1, quotaBytes: 2 }] }
  const { ask } = await serveNode({
    status: { storage: health.storage },
    backend: { probe: async () => health.faults },
  })
  for (const [query, expected] of [
    ['', undefined],
    ['?health=true', health],
  ]) {
    expect((await ask(`GET /cluster${query}`)).json().health).toEqual(expected)
    expect((await ask(`GET /cluster/nodes${query}`)).json().nodes[0].seen.health).toEqual(expected)
  }
  expect((await ask('GET /ready')).json()).toMatchObject({ status: 503, detail: 'no majority' })
})

test('the routes for peers are missing on the client port, and /slow/entry is on both', async () => {
  const serve = vi.spyOn(PeerClient.prototype, 'serve')
  const { ask } = await serveNode({
    contribution: { peerRoutes: { '/shards/here': { GET: syncHandler(() => json({})) } } },
  })
  for (const [target, status] of [
    ['/shards/here', 404],
    ['/slow/entry?1', 200],
  ] as const) {
    const fromPeer = serve.mock.lastCall?.[0]({ method: 'GET', target, headers: {} })
    expect([fromPeer?.kind, (await ask(`GET ${target}`)).status]).toEqual(['taken', status])
  }
})

test('without a peer connection, a request goes to the client port, where it is an ordinary request', async () => {
  const routes = { '/headers': { PUT: syncHandler(({ headers, body }) => json({ ...headers, bytes: body.length })) } }
  const b = await serveNode({ status: { id: 'b' }, contribution: { routes } })
  const a = await serveNode({
    flags: { 'http-members': `b=${formatAddress(b.address)},c=${formatAddress(b.address)}` },
  })
  const request = {
    method: 'PUT',
    target: '/headers',
    body: new Uint8Array(3),
    headers: { 'if-match': '*' },
    authorization: 'Bearer ada',
  }
  const seen = JSON.parse(decodeBody((await a.context.others.request('b', request)).body))
  expect(seen).toMatchObject({ authorization: 'Bearer ada', 'if-match': '*', bytes: 3 })
  expect(seen).not.toHaveProperty('handed-on')
  expect((await a.context.others.request('c', request)).status, 'another node has that address').toBe(503)
})

test('a node without TLS rejects an unknown host name, and has Node allow 10 s for headers', async () => {
  const listen = vi.spyOn(Server.prototype, 'listen')
  const { ask } = await serveNode()
  expect((await ask('GET /metrics', { host: 'other.test' })).status).toBe(403)
  expect(listen.mock.contexts[0]).toHaveProperty('headersTimeout', 10_000) // no test can advance that timer
})

test('a node accepts 10,000 watches, and only as WebSockets', async () => {
  const upgrade = vi.spyOn(WebSocketServer.prototype, 'handleUpgrade')
  const { address, ask } = await serveNode()
  const open = () => once(new WebSocket(`ws://${formatAddress(address)}/watch`), 'open')
  await open()
  const { clients } = upgrade.mock.contexts[0] as WebSocketServer // the receiver of the call
  while (clients.size < 9_999) clients.add({ terminate() {} } as WebSocket) // a fake connection
  await open()
  await expect(open()).rejects.toThrow('503')
  expect((await ask('GET /watch')).status).toBe(426)
})

test('a watcher that stops answering pings is disconnected without a message', async () => {
  const interval = vi.spyOn(globalThis, 'setInterval')
  const { address } = await serveNode()
  const [ping] = interval.mock.lastCall ?? expect.fail('the node sends no pings')
  const socket = new WebSocket(`ws://${formatAddress(address)}/watch`, { autoPong: false })
  const onMessage = vi.fn()
  await once(socket.on('message', onMessage), 'open')
  ping()
  await once(socket, 'ping')
  socket.pong()
  socket.ping() // the reply shows that the node has read the pong
  await once(socket, 'pong')
  ping()
  await once(socket, 'ping')
  ping()
  expect((await once(socket, 'close'))[0], 'the code of an abnormal closure').toBe(1_006)
  expect(onMessage).not.toHaveBeenCalled()
})

test('a node that stops gives its watchers the reason', async () => {
  const { address, stop } = await serveNode()
  const socket = new WebSocket(`ws://${formatAddress(address)}/watch`)
  const messages: unknown[] = []
  await once(
    socket.on('message', (message) => messages.push(JSON.parse(String(message)))),
    'open',
  )
  await Promise.all([once(socket, 'close'), stop()])
  expect(messages).toMatchObject([{ ended: 'stopping' }])
})
