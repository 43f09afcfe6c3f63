/** At which address our minikv reaches each node. */
import { Server } from 'node:net'
import { PassThrough } from 'node:stream'
import { afterEach, expect, test, vi } from 'vitest'
import { Network } from '#minikv/network'
import { Link } from '#minikv/peers'
import { encodeRecord } from '#minikv/record'

afterEach(() => void vi.restoreAllMocks())

const at = (id: string, port: number) => ({ id, address: { host: 'host', port } })

test('a link follows what the replica knows, and is closed when its address is replaced or forgotten', () => {
  const events: string[] = []
  vi.spyOn(Link.prototype, 'send').mockImplementation(function (this: Link<unknown>) {
    return events.push(`send ${this.address.port}`) > 0
  })
  vi.spyOn(Link.prototype, 'close').mockImplementation(function (this: Link<unknown>) {
    events.push(`close ${this.address.port}`)
  })
  const network = new Network<object>(at('a', 1), [at('a', 1), at('b', 2)])
  network.update([at('b', 20)], [at('d', 40)])
  for (const id of 'bd') network.send(id, {})
  expect(events.splice(0), '--peers overrides the log').toEqual(['send 2', 'send 40'])
  network.update([], [at('d', 4)])
  network.send('d', {})
  network.update([], [])
  expect([network.send('d', {}), events]).toEqual([false, ['close 40', 'send 4', 'close 4']])
})

test('a node ignores a message for another node, and says once that it ignores a peer of an older version', async () => {
  const report = vi.spyOn(console, 'error').mockImplementation(() => {})
  const peer = new PassThrough()
  vi.spyOn(Server.prototype, 'listen').mockImplementation(function (this: Server) {
    queueMicrotask(() => this.emit('listening') && this.emit('connection', peer))
    return this
  })
  const messages = [
    { release: '0.4.0' },
    { release: '0.5.0', sender: at('b', 2) },
    { to: 'removed', replyTo: at('b', 2) },
    { to: 'a', replyTo: at('b', 2) },
  ]
  peer.end(Buffer.concat(messages.map(encodeRecord)))
  const first = await new Promise((resolve) => {
    void new Network(at('a', 1), []).listen(async (message) => resolve(message))
  })
  expect([first, report.mock.calls]).toEqual([messages[3], [[expect.stringContaining('older version')]]])
})
