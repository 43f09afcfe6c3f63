/** Appends events and reads them with a consumer group, using each system's usual client library. */
import { setTimeout as sleep } from 'node:timers/promises'
import { AckPolicy, type JetStreamManager, jetstream, jetstreamManager } from '@nats-io/jetstream'
import { connect, type NatsConnection } from '@nats-io/transport-node'
import { createClient } from 'redis'
import { startRedis } from '../key-value/redis.ts'
import { startNats } from './nats.ts'
import { startNodes } from './nodes.ts'

/** The number of events that are read and acknowledged together. */
export const BATCH = 100

const EVENT = Buffer.alloc(256, 'x')

export interface Queue {
  /** Resolves when the server has acknowledged the event. */
  append(): Promise<void>
  /** Reads `count` events and acknowledges them in batches. Reports the running total after each batch. */
  readAll(count: number, onRead: (count: number) => void): Promise<void>
  end(): Promise<void>
}

const [STREAM, GROUP] = ['events', 'workers']

/** Opens a stream on our service or on Redis. */
async function streamAt(address: string, endServers: () => Promise<void>): Promise<Queue> {
  const client = createClient({ url: `redis://${address}` })
  client.on('error', () => {}) // the failing command also rejects
  await client.connect()
  await client.xGroupCreate(STREAM, GROUP, '0', { MKSTREAM: true })
  return {
    async append() {
      await client.xAdd(STREAM, '*', { event: EVENT })
    },
    async readAll(count, onRead) {
      const readNext = () => client.xReadGroup(GROUP, 'ada', { key: STREAM, id: '>' }, { COUNT: BATCH })
      let next = readNext()
      for (let read = 0; read < count;) {
        const ids = idsIn(await next)
        if (ids.length === 0) throw new Error(`the stream has ended after ${read} of ${count} events`)
        const acknowledged = client.xAck(STREAM, GROUP, ids)
        next = readNext() // prefetches the next batch, as JetStream's client does
        await acknowledged
        read += ids.length
        onRead(read)
      }
      await next // the last prefetch is empty
    },
    async end() {
      client.destroy()
      await endServers()
    },
  }
}

interface FoundStream {
  readonly messages: readonly { readonly id: string }[]
}

/** Extracts the IDs from node-redis' result for `XREADGROUP` under RESP2. */
function idsIn(found: unknown): string[] {
  const streams = (found ?? []) as readonly FoundStream[] // the declared type also covers RESP3
  return streams.flatMap(({ messages }) => messages.map(({ id }) => id))
}

export async function ours(): Promise<Queue> {
  const { leader, end } = await startNodes()
  return streamAt(leader, end)
}

export async function redis(): Promise<Queue> {
  const { servers, end } = await startRedis()
  for (let attempt = 1; ; attempt++) {
    try {
      return await streamAt(servers[0] ?? '', end)
    } catch (error) {
      if (attempt === ATTEMPTS_MAX) throw error
      await sleep(ATTEMPT_MS) // Redis is not listening yet
    }
  }
}

/** How often to try to set up a stream. The servers must first start and find each other. */
const ATTEMPTS_MAX = 100
const ATTEMPT_MS = 200

export async function jetStream(): Promise<Queue> {
  const { servers, end } = await startNats()
  const { leader, connection: first } = await streamOn([...servers.values()])
  await first.close()
  const connection = await connect({ servers: servers.get(leader) ?? '' }) // our clients also connect to the leader
  const client = jetstream(connection)
  return {
    async append() {
      await client.publish(STREAM, EVENT)
    },
    async readAll(count, onRead) {
      const messages = await (await client.consumers.get(STREAM, GROUP)).consume({ max_messages: 5 * BATCH })
      let read = 0
      for await (const message of messages) {
        read += 1
        if (read % BATCH > 0) continue
        await message.ackAck() // also acknowledges all earlier messages
        onRead(read)
        if (read >= count) break
      }
    },
    async end() {
      await connection.close()
      await end()
    },
  }
}

/** Creates a stream with three replicas, and a consumer for it. */
async function streamOn(servers: string[]): Promise<{ readonly leader: string; readonly connection: NatsConnection }> {
  for (let attempt = 1; ; attempt++) {
    let connection: NatsConnection | undefined
    try {
      connection = await connect({ servers })
      const manager: JetStreamManager = await jetstreamManager(connection)
      await manager.streams.add({ name: STREAM, subjects: [STREAM], num_replicas: 3 })
      await manager.consumers.add(STREAM, { durable_name: GROUP, ack_policy: AckPolicy.All, max_ack_pending: -1 })
      const { cluster } = await manager.streams.info(STREAM)
      if (cluster?.leader !== undefined) return { leader: cluster.leader, connection }
    } catch (error) {
      if (attempt === ATTEMPTS_MAX) throw error
    }
    await connection?.close()
    await sleep(ATTEMPT_MS)
  }
}
