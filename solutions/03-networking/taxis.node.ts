/**
 * A taxi firm's two servers, which run in different data centres. The app
 * calls the gateway, and the gateway passes each request on to dispatch.
 *
 *   POST /rides   {"from":"Station"}   books a ride, and returns {"car":7}
 */
import { Agent, createServer, type IncomingMessage, request } from 'node:http'
import { json, text } from 'node:stream/consumers'

const CONNECTIONS_MAX = 16
const TIMEOUT_MS = 5_000

type Reply = readonly [status: number, body: string]

/** Radios a driver, and returns the car's number. It can't be undone. */
export type SendCar = (to: string) => number

/**
 * Starts the gateway.
 *
 * @exercise 3.9a Every booking gets a car.
 */
export function startGateway(dispatchUrl: string): void {
  // An agent is the pool of connections behind `request`.
  const agent = new Agent({
    keepAlive: true,
    maxSockets: CONNECTIONS_MAX,
    // Closes an idle connection long before dispatch's keepAliveTimeout of 5 s.
    timeout: 3_000,
  })

  function forward(path: string, body: string): Promise<Reply> {
    const headers = { 'content-type': 'application/json' }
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

  createServer(async (incoming, response) => {
    try {
      const booking = await text(incoming)
      const [status, body] = await forward(incoming.url ?? '/', booking)
      response.writeHead(status).end(body)
    } catch (error) {
      console.error(String(error))
      response.writeHead(502).end()
    }
  }).listen(80)
}

/** Starts dispatch. */
export function startDispatch(sendCar: SendCar): void {
  async function book(incoming: IncomingMessage): Promise<Reply> {
    if (incoming.url !== '/rides') return [404, 'not found']
    const { from } = Object(await json(incoming).catch(() => undefined))
    if (typeof from !== 'string') return [400, 'bad request']
    return [201, JSON.stringify({ car: sendCar(from) })]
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
