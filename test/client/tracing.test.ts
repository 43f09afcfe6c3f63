/** What the client package sends to a node on behalf of a request that its application is serving. */
import { once } from 'node:events'
import { createServer, type IncomingHttpHeaders } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { connect } from '#client/connection/connect.node'

const TRACE = { traceparent: '00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01', baggage: 'buyer=ada' }
const INCOMING = { ...TRACE, cookie: 'secret', 'if-match': '"7"' }

/** One body that is a valid response to each of the client's requests. */
const BODY = JSON.stringify({ session: 1, revision: 1, keys: [], held: true, answers: [{ number: '1' }] })

test.each([
  ['node:http', INCOMING],
  ['fetch', new Headers(INCOMING)],
])('every call forwards the trace context from the headers of %s, and no other header', async (_, headers) => {
  const received: IncomingHttpHeaders[] = []
  const server = createServer((request, response) => {
    if (/^\/(keys|transactions)/.test(request.url ?? '')) received.push(request.headers)
    response.writeHead(200, { etag: '"1"' }).end(BODY)
  }).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  const kv = await connect({ nodes: [`127.0.0.1:${(server.address() as AddressInfo).port}`] }) // it listens on TCP
  await Promise.all([
    kv.get('a', { headers }),
    kv.getMany(['a'], { headers }),
    kv.set('a', '1', { headers }),
    kv.delete('a', { headers }),
    kv.increment('a', 1, { headers }),
    kv.list('a', { headers }),
    kv.scan('a', { headers }).next(),
    kv.transaction({ steps: [] }, { headers }),
  ])
  await kv.close()
  expect(received).toEqual(Array(8).fill(expect.objectContaining(TRACE)))
  expect(received.filter((each) => 'cookie' in each || 'if-match' in each)).toEqual([])
})
