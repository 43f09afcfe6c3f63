/**
 * A small system for each library in the table of `docs/sim.md`. Each uses the library as its own documentation does, and
 * must give the right answers under random faults.
 */
import assert from 'node:assert/strict'
import { once } from 'node:events'
import http from 'node:http'
import https from 'node:https'
import { text } from 'node:stream/consumers'
import { serve } from '@hono/node-server'
import KeyvRedis from '@keyv/redis'
import axios from 'axios'
import { RedisStore } from 'connect-redis'
import express from 'express'
import session from 'express-session'
import fastify from 'fastify'
import { Hono } from 'hono'
import { Redis } from 'ioredis'
import Keyv from 'keyv'
import { connect } from 'quorum/client'
import type { Setup } from 'quorum/sim'
import { createClient } from 'redis'
import * as undici from 'undici'
import { WebSocket, WebSocketServer } from 'ws'
import { POSTGRES_LIBRARIES } from './postgres/libraries.ts'
import { REDIS_LIBRARIES } from './redis-libraries.ts'
import { retry } from './retry.ts'

const WORDS = ['one', 'two', 'three']
const TIMEOUT_MS = 2_000
const REDIS_URL = 'redis://db:6379'

type Post = (url: string, body: string) => Promise<string>

const postWithFetch: Post = async (url, body) => {
  const response = await fetch(url, { method: 'POST', body, signal: AbortSignal.timeout(TIMEOUT_MS) })
  return response.text()
}

function startPlainServer(): void {
  http
    .createServer(
      (request, response) =>
        void text(request).then(
          (body) => response.end(body.toUpperCase()),
          () => {},
        ),
    )
    .listen(80)
}

/** A server that returns each request's body in upper case, and a client that checks it. */
function shouting(start: () => unknown, post: Post, scheme = 'http'): Setup {
  return (sim) => {
    sim.server('api', start)
    sim.client('ada', async () => {
      for (const word of WORDS) assert.equal(await retry(() => post(`${scheme}://api/shout`, word)), word.toUpperCase())
    })
  }
}

interface Store {
  set(key: string, value: string): Promise<unknown>
  get(key: string): Promise<unknown>
}

/** A client that reads back what it has written to the cluster. */
function storing(open: () => Promise<Store>): Setup {
  return (sim) => {
    sim.kv('db')
    sim.client('ada', async () => {
      const store = await retry(open)
      for (const word of WORDS) {
        await retry(() => store.set(word, `${word}!`))
        assert.equal(await retry(() => store.get(word)), `${word}!`)
      }
    })
  }
}

function openNodeRedis() {
  return createClient({ url: REDIS_URL })
    .on('error', () => {})
    .connect()
}

/** Keyv needs an `error` listener to survive a lost connection. A failed read then looks like a missing key. */
async function openKeyv(): Promise<Store> {
  const keyv = new Keyv({ store: new KeyvRedis(REDIS_URL, { throwOnErrors: true }) })
  let errors = 0
  keyv.on('error', () => errors++)
  const orThrow = async (call: () => Promise<unknown>) => {
    const before = errors
    const result = await call()
    assert.equal(errors, before, 'Keyv reported an error during the call')
    return result
  }
  return { set: (key, value) => orThrow(() => keyv.set(key, value)), get: (key) => orThrow(() => keyv.get(key)) }
}

function postWith({ request }: typeof http | typeof https): Post {
  return (url, body) =>
    new Promise((resolve, reject) => {
      const sent = request(url, { method: 'POST', timeout: TIMEOUT_MS }, (response) => resolve(text(response)))
      sent.on('timeout', () => sent.destroy(new Error('timed out'))).on('error', reject)
      sent.end(body)
    })
}

async function postWithWs(url: string, body: string): Promise<string> {
  const socket = new WebSocket(url, { perMessageDeflate: false }).on('error', () => {})
  const signal = AbortSignal.timeout(TIMEOUT_MS)
  try {
    await once(socket, 'open', { signal })
    socket.send(body)
    return String((await once(socket, 'message', { signal }))[0])
  } finally {
    socket.close()
  }
}

/** A login on one server is visible on the other, because both keep their sessions in the cluster. */
const sessions: Setup = (sim) => {
  sim.kv('db')
  for (const name of ['web-1', 'web-2']) {
    sim.server(name, async () => {
      const store = new RedisStore({ client: await retry(openNodeRedis) })
      express()
        .use(session({ store, secret: 'secret', resave: false, saveUninitialized: false }))
        .post('/login', (request, response, next) => {
          Object.assign(request.session, { user: 'ada' }).save((error) => (error ? next(error) : response.end()))
        })
        .get('/user', (request, response) => response.send(Reflect.get(request.session, 'user')))
        .listen(80)
    })
  }
  const ask = (url: string, init: RequestInit) =>
    retry(async () => {
      const response = await fetch(url, { ...init, signal: AbortSignal.timeout(TIMEOUT_MS) })
      assert.equal(response.status, 200)
      return { cookie: response.headers.get('set-cookie')?.split(';')[0] ?? '', body: await response.text() }
    })
  sim.client('ada', async () => {
    const { cookie } = await ask('http://web-1/login', { method: 'POST' })
    assert.equal((await ask('http://web-2/user', { headers: { cookie } })).body, 'ada')
  })
}

/** The systems, by the first column of the table. */
export const LIBRARIES: Readonly<Record<string, Setup>> = {
  'node:http': shouting(startPlainServer, postWith(http)),
  'node:https': shouting(startPlainServer, postWith(https), 'https'),
  express: shouting(
    () =>
      express()
        .post('/shout', express.text(), (request, response) => response.send(request.body.toUpperCase()))
        .listen(80),
    postWithFetch,
  ),
  fastify: shouting(
    () =>
      fastify()
        .post('/shout', async ({ body }) => String(body).toUpperCase())
        .listen({ port: 80 }),
    postWithFetch,
  ),
  hono: shouting(() => {
    const app = new Hono().post('/shout', async (context) => context.text((await context.req.text()).toUpperCase()))
    serve({ fetch: app.fetch, port: 80, overrideGlobalObjects: false })
  }, postWithFetch),
  fetch: shouting(startPlainServer, postWithFetch, 'https'),
  undici: shouting(startPlainServer, async (url, body) => {
    const response = await undici.request(url, { method: 'POST', body, headersTimeout: TIMEOUT_MS })
    return response.body.text()
  }),
  axios: shouting(
    startPlainServer,
    async (url, body) => (await axios.post(url, body, { timeout: TIMEOUT_MS, proxy: false })).data,
  ),
  ws: shouting(
    () =>
      new WebSocketServer({ port: 80 }).on('connection', (socket) =>
        socket.on('error', () => {}).on('message', (data) => socket.send(String(data).toUpperCase())),
      ),
    postWithWs,
    'ws',
  ),
  ...POSTGRES_LIBRARIES,
  ioredis: storing(async () => new Redis('rediss://db:6379').on('error', () => {})),
  redis: storing(openNodeRedis),
  'quorum/client': storing(async () => {
    const kv = await connect({ nodes: ['db:8380'] })
    return { set: (key, value) => kv.set(key, value), get: async (key) => (await kv.get(key))?.value }
  }),
  'connect-redis': sessions,
  '@keyv/redis': storing(openKeyv),
  ...REDIS_LIBRARIES,
}
