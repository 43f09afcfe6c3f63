/** Tests watches with authentication, over real connections. */
import { expect, onTestFinished, test } from 'vitest'
import { watchKeys } from '#key-value-service/client/watch.node'
import { serveHttp } from '#key-value-service/http/server.node'
import { ConnectionLimit } from '#key-value-service/limits/connection-limit'
import { Watches } from '#key-value-service/watch/watches'
import { RealClock } from '#message-passing/clock.node'
import { PromptService } from '../redis/redis-client.ts'
import { ProtectedService } from './protected-service.ts'

const encoder = new TextEncoder()

async function start() {
  const watches = new Watches({ clock: new RealClock(), revision: 0, hasLeader: () => true })
  const service = new ProtectedService(new PromptService({}, (changes) => watches.record(changes)))
  const { access } = service
  const server = await serveHttp(
    service.forClients,
    watches,
    { host: '127.0.0.1', port: 0 },
    undefined,
    new ConnectionLimit(),
    {
      access,
    },
  )
  onTestFinished(() => server.close())
  const watch = (prefix: string, token: string) =>
    watchKeys([server.address], {
      prefix: encoder.encode(prefix),
      pass: { headers: token === '' ? {} : { authorization: `Bearer ${token}` } },
    })
  return { service, watch }
}

test('a watcher receives the keys that it may read, and gets an error when it loses permission', async () => {
  const { service, watch } = await start()
  const ada = await service.add('ada', 'order:')
  const received: string[] = []
  const listening = (async () => {
    for await (const { updates } of watch('order:', ada)) {
      for (const { changes } of updates) received.push(...changes.map(({ key }) => new TextDecoder().decode(key)))
      if (received.length === 0) await service.ask('PUT /keys/order:1')
      else if (received.length === 1) {
        await service.ask('DELETE /users/ada')
        await service.ask('PUT /keys/order:2')
      }
    }
  })()
  await expect(listening).rejects.toThrow('permission to read these keys')
  expect(received).toEqual(['order:1'])
})

test('a watch on unreadable keys is rejected', async () => {
  const { service, watch } = await start()
  const ada = await service.add('ada', 'order:')
  await expect(watch('', ada).next()).rejects.toThrow('permission to read these keys')
  await expect(watch('salary', ada).next()).rejects.toThrow('permission to read these keys')
  await expect(watch('order:', '').next()).rejects.toThrow('authentication required: send the header')
  await expect(watch('order:', 'wrong').next()).rejects.toThrow('authentication required')
})
