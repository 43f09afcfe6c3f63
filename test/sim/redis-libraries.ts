/** The entries of `libraries.ts` that need `sim.redis`. */
import assert from 'node:assert/strict'
import { createRequire } from 'node:module'
import { setTimeout } from 'node:timers/promises'
import { Queue, Worker } from 'bullmq'
import { Redis } from 'ioredis'
import type { Setup } from 'quorum/sim'
import { RateLimiterRedis, RateLimiterRes } from 'rate-limiter-flexible'
import { io } from 'socket.io-client'

const { default: Redlock } = createRequire(import.meta.url)('redlock') // its `exports` hide its types

const ignore = () => {}
const open = (url: string) => new Redis(url, { maxRetriesPerRequest: null }).on('error', ignore)

const jobs: Setup = (sim) => {
  const { url } = sim.redis('queue')
  const [names, sent] = [['ada', 'ben', 'eve'], new Set<string>()]
  for (const host of ['worker-1', 'worker-2']) {
    sim.server(host, () => {
      const options = { connection: open(url), maxStalledCount: 10 }
      new Worker('mail', async ({ name }) => void sent.add(await setTimeout(100, name)), options).on('error', ignore)
    })
  }
  sim.client('shop', async () => {
    const queue = new Queue('mail', { connection: open(url) }).on('error', ignore)
    for (const name of names) await queue.add(name, {}, { jobId: name })
    for (let delayMs = 300; (await queue.getCompletedCount()) < names.length; delayMs *= 1.5) await setTimeout(delayMs)
  })
  sim.atEnd('every job has run', () => assert.deepEqual([...sent].sort(), names))
}

const locks: Setup = (sim) => {
  const urls = ['a', 'b', 'c'].map((name) => sim.redis(name).url)
  const heldUntil = new Map<string, number>()
  for (const name of ['ada', 'ben']) {
    sim.client(name, async () => {
      const lock = await new Redlock(urls.map(open), { retryCount: -1 }).acquire(['seat'], 2_000)
      heldUntil.set(name, lock.expiration)
      await setTimeout(500)
      heldUntil.delete(name)
      await lock.redlock.release(lock, { retryCount: 0 }).catch(ignore)
    })
  }
  sim.always('one lease is valid', () => [...heldUntil.values()].filter((endMs) => endMs > Date.now()).length <= 1)
}

const limits: Setup = (sim) => {
  const { url } = sim.redis('cache')
  sim.client('ada', async () => {
    // A command that is resent after a lost reply counts twice, so the limit leaves room.
    const limiter = new RateLimiterRedis({ storeClient: open(url), points: 10, duration: 120 })
    await limiter.consume('ada')
    await assert.rejects(limiter.consume('ada', 10), (result) => result instanceof RateLimiterRes)
    await setTimeout(120_000)
    await limiter.consume('ada')
  })
}

/** Each client repeats its message until both have received the other's, because Pub/Sub delivers at most once. */
const broadcasts: Setup = (sim) => {
  const received = new Set<string>()
  sim.redis('cache')
  for (const name of ['ada', 'ben']) {
    sim.process(`chat-${name}`, new URL('chat-server.ts', import.meta.url), { share: ['ioredis'] })
    sim.client(name, async () => {
      const socket = io(`http://chat-${name}`, { transports: ['websocket'], forceNew: true })
      socket.on('say', (text) => received.add(`${name} receives from ${text}`))
      for (; received.size < 2; await setTimeout(500)) if (socket.connected) socket.emit('say', name)
      socket.close()
    })
  }
  sim.atEnd('each message reaches the other replica', () =>
    assert.deepEqual([...received].sort(), ['ada receives from ben', 'ben receives from ada']),
  )
}

export const REDIS_LIBRARIES: Readonly<Record<string, Setup>> = {
  bullmq: jobs,
  redlock: locks,
  'rate-limiter-flexible': limits,
  '@socket.io/redis-adapter': broadcasts,
}
