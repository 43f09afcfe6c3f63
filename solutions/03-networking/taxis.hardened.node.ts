/**
 * A taxi firm's two servers, which run in different data centres. The app
 * calls the gateway, and the gateway passes each request on to dispatch.
 *
 *   POST /rides   {"from":"Station"}   books a ride, and returns {"car":7}
 *
 * The app can repeat a booking safely, with the same Idempotency-Key header.
 */
import { randomUUID } from 'node:crypto'
import { Agent, createServer, type IncomingMessage, request } from 'node:http'
import { json, text } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'

const CONNECTIONS_MAX = 16
const TIMEOUT_MS = 4_000
const RETRY_FOR_MS = 5_000
const PAUSE_MS = 500
const REMEMBER_MS = 3_600_000

type Reply = readonly [status: number, body: string]

/** Radios a driver, and returns the car's number. It can't be undone. */
export type SendCar = (to: string) => number

/** Starts the gateway. */
export function startGateway(dispatchUrl: string): void {
  // An agent is the pool of connections behind `request`. It must close an
  // idle connection well before dispatch does, which allows five seconds.
  const agent = new Agent({
    keepAlive: true,
    maxSockets: CONNECTIONS_MAX,
    timeout: 3_000,
  })

  function send(path: string, body: string, key: string): Promise<Reply> {
    const headers = {
      'content-type': 'application/json',
      'idempotency-key': key,
    }
    const signal = AbortSignal.timeout(TIMEOUT_MS)
    const options = { method: 'POST', headers, agent, signal }
    return new Promise((resolve, reject) => {
      const outgoing = request(dispatchUrl + path, options, (response) => {
        const status = response.statusCode ?? 502
        text(response).then((content) => resolve([status, content]), reject)
      })
      outgoing.on('error', reject).end(body)
    })
  }

  async function forward(incoming: IncomingMessage): Promise<Reply> {
    const booking = await text(incoming)
    // All attempts have the same key, so dispatch sends only one car.
    const key = String(incoming.headers['idempotency-key'] || randomUUID())
    const retryUntilMs = performance.now() + RETRY_FOR_MS
    for (;;) {
      try {
        return await send(incoming.url ?? '/', booking, key)
      } catch (error) {
        if (performance.now() > retryUntilMs) throw error
        await sleep(PAUSE_MS)
      }
    }
  }

  createServer(async (incoming, response) => {
    try {
      const [status, body] = await forward(incoming)
      response.writeHead(status).end(body)
    } catch (error) {
      console.error(String(error))
      response.writeHead(502).end()
    }
  }).listen(80)
}

/** Starts dispatch. */
export function startDispatch(sendCar: SendCar): void {
  const cars = new Map<string, number>()

  function sendOnce(to: string, key: string): number {
    const earlier = cars.get(key)
    if (earlier !== undefined) return earlier
    const car = sendCar(to)
    cars.set(key, car)
    setTimeout(() => cars.delete(key), REMEMBER_MS).unref()
    return car
  }

  async function book(incoming: IncomingMessage): Promise<Reply> {
    if (incoming.url !== '/rides') return [404, 'not found']
    const { from } = Object(await json(incoming).catch(() => undefined))
    if (typeof from !== 'string') return [400, 'bad request']
    const key = String(incoming.headers['idempotency-key'] || randomUUID())
    return [201, JSON.stringify({ car: sendOnce(from, key) })]
  }

  // No client may tie up the server for long.
  const limits = {
    headersTimeout: 6_000,
    keepAliveTimeout: 5_000,
    requestTimeout: 10_000,
  }
  const server = createServer(limits, async (incoming, response) => {
    const [status, body] = await book(incoming)
    response.writeHead(status).end(body)
  })
  server.maxConnections = 4 * CONNECTIONS_MAX
  server.listen(80)
}
