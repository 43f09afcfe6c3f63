/** Tests remote actors over a real TCP connection. */
import { expect, test } from 'vitest'
import { DeadLetters } from '#actors/dead-letters'
import { ActorHost } from '#actors/remote/actor-host'
import { Peer } from '#actors/remote/peer'
import { ActorSystem } from '#actors/system'
import { RealClock } from '#message-passing/clock.node'
import { Random } from '#message-passing/random'
import { TcpTransport } from '#networking/transport/tcp.node'
import { struct, u32 } from '#serialization/schema'

const Order = struct({ count: u32 })

test('messages arrive in order over TCP, and a watcher is notified when the actor stops', async () => {
  const clock = new RealClock()
  const transport = new TcpTransport()
  const system = new ActorSystem({ clock, onFailure: ({ error }) => expect.fail(String(error)) })
  const counts: number[] = []
  const { promise: allArrived, resolve: arrived } = Promise.withResolvers<void>()
  const orders = system.spawn<{ readonly count: number }>('orders', () => ({ count }) => {
    counts.push(count)
    if (counts.length === 100) arrived()
  })
  const options = { transport, address: { host: '127.0.0.1', port: 0 }, clock }
  const host = await ActorHost.listen({ ...options, random: new Random(1), onError: expect.fail })
  host.expose('orders', Order, orders)

  using peer = new Peer({ ...options, address: host.address, deadLetters: new DeadLetters() })
  const remote = await peer.find('orders', Order, 'exactly one effect')
  const hasEnded = new Promise<void>((resolve) => void remote.watch(resolve))
  for (let count = 1; count <= 100; count++) remote.tell({ count })
  await allArrived
  expect(counts).toEqual(Array.from({ length: 100 }, (_, index) => index + 1))
  await expect(peer.find('nobody', Order)).rejects.toThrow('no actor is exposed as nobody')
  await orders.stop()
  await hasEnded
  await host.close()
})
