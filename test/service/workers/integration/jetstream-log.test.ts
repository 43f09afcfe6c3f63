import { once } from 'node:events'
import { createServer } from 'node:net'
import { jetstream } from '@nats-io/jetstream'
import { connect, headers } from '@nats-io/transport-node'
import { expect, onTestFinished, test } from 'vitest'
import type { LoggedEvent } from '#streams-and-shards/events/event-log'
import { JetStreamLog } from '#streams-and-shards/events/jetstream-log.node'
import { NatsServer } from '../nats-server.ts'

const event = (text: string) => new TextEncoder().encode(text)

/** Reads until it has at least `count` events. */
async function readAll(log: JetStreamLog, partition: number, count: number, after = ''): Promise<LoggedEvent[]> {
  const events: LoggedEvent[] = []
  while (events.length < count) {
    events.push(...(await log.read(partition, events.at(-1)?.at ?? after)))
    await new Promise((resolve) => setImmediate(resolve))
  }
  return events
}

const format = (events: readonly LoggedEvent[]) =>
  events.map(({ sender, serial, event }) => `${sender} ${serial}: ${new TextDecoder().decode(event)}`)

test('a JetStream log keeps each partition in order, and can be read from any offset', async ({ skip }) => {
  await using server = await NatsServer.start('--jetstream')
  if (server === undefined) return skip('nats-server is not installed')
  const log = await JetStreamLog.temporary(server.address)
  for (let serial = 1; serial <= 300; serial++) {
    await log.append(serial % 2, { sender: 'till é', serial }, event(`order ${serial}`))
  }
  await log.append(1, { sender: 'till é', serial: 299 }, event('order 299')) // JetStream drops this duplicate
  await log.append(1, { sender: 'till 2', serial: 299 }, event('the last one'))
  const odd = await readAll(log, 1, 151)
  expect(format(odd).slice(0, 2)).toEqual(['till é 1: order 1', 'till é 3: order 3'])
  expect(format(odd).slice(-2)).toEqual(['till é 299: order 299', 'till 2 299: the last one'])
  expect(await log.read(1, odd.at(-1)?.at ?? ''), 'there are no more events').toEqual([])
  expect(format(await readAll(log, 1, 2, odd.at(-3)?.at)), 'another worker resumes from an offset').toEqual(
    format(odd.slice(-2)),
  )
  expect(format(await readAll(log, 0, 1))[0]).toBe('till é 2: order 2')
  await log.destroy()
})

test('a reader fails during an outage, and resumes after more failed reconnects than the client allows by default', {
  tags: 'exhaustive',
  timeout: 60_000,
}, async ({ skip }) => {
  await using server = await NatsServer.start('--jetstream')
  if (server === undefined) return skip('nats-server is not installed')
  const log = await JetStreamLog.open(server.address, 'orders', 1)
  onTestFinished(() => log.close())
  await log.append(0, { sender: 'till', serial: 1 }, event('before'))
  const [first] = await readAll(log, 0, 1)

  await server.stop()
  const hangingUp = createServer((socket) => socket.destroy()).listen(Number(server.address.split(':')[1]), '127.0.0.1')
  for (let attempts = 0; attempts < 15; attempts++) await once(hangingUp, 'connection')
  await new Promise((resolve) => hangingUp.close(resolve))
  await expect(log.read(0, first?.at ?? '')).rejects.toThrow('lost the connection')

  await server.restart('--jetstream')
  const append = () =>
    log.append(0, { sender: 'till', serial: 2 }, event('after')).then(
      () => true,
      () => false,
    )
  while (!(await append())) await new Promise((resolve) => setImmediate(resolve))
  expect(format(await readAll(log, 0, 1, first?.at))).toEqual(['till 2: after'])
  await log.close()
  await expect(log.read(0, '')).rejects.toThrow('is closed')
})

test('messages without a sender and a serial are separate events', async ({ skip }) => {
  await using server = await NatsServer.start('--jetstream')
  if (server === undefined) return skip('nats-server is not installed')
  const log = await JetStreamLog.open(server.address, 'orders')
  const connection = await connect({ servers: server.address })
  for (const text of ['one', 'two']) await jetstream(connection).publish('orders.0', event(text))
  await connection.close()
  expect(format(await readAll(log, 0, 2))).toEqual([' 1: one', ' 2: two'])
  await log.close()
})

test('senders whose names are not UTF-8 stay apart', async ({ skip }) => {
  await using server = await NatsServer.start('--jetstream')
  if (server === undefined) return skip('nats-server is not installed')
  const log = await JetStreamLog.open(server.address, 'orders')
  const connection = await connect({ servers: server.address })
  for (const sender of ['%C8', '%C9']) {
    const sent = headers()
    sent.set('Sender', sender)
    sent.set('Serial', '1')
    await jetstream(connection).publish('orders.0', event('one'), { headers: sent })
  }
  await connection.close()
  expect(format(await readAll(log, 0, 2))).toEqual(['\ufffdhex:c8 1: one', '\ufffdhex:c9 1: one'])
  await log.close()
})

test('a server without JetStream gets a different error than an unreachable one', async ({ skip }) => {
  await using server = await NatsServer.start()
  if (server === undefined) return skip('nats-server is not installed')
  await expect(JetStreamLog.temporary(server.address)).rejects.toThrow(
    `JetStream is not available on the NATS server at ${server.address}`,
  )
})

test('a connection error includes the server’s address', async () => {
  const closed = createServer().listen(0, '127.0.0.1')
  await new Promise((resolve) => closed.once('listening', resolve))
  const address = closed.address()
  const server = `127.0.0.1:${typeof address === 'object' && address?.port}`
  await new Promise((resolve) => closed.close(resolve))
  await expect(JetStreamLog.temporary(server)).rejects.toThrow(`cannot connect to a NATS server at ${server}`)
})
