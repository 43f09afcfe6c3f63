/** Stays with version 1 of the carrier's API, and parses each number as its text. */
import { randomInt } from 'node:crypto'
import { createServer, type IncomingMessage } from 'node:http'
import { json } from 'node:stream/consumers'
import { Redis } from 'ioredis'

const CODE_DIGITS = 6
const TIMEOUT_MS = 2_000

type Reply = readonly [status: number, body: object]

/** The pattern matches strings too, so as to skip the digits inside them. */
function parseExactly(text: string): Record<string, unknown> {
  const tokens = /"(?:[^"\\]|\\.)*"|-?\d[\d.eE+-]*/g
  return JSON.parse(text.replace(tokens, (token) => (token.startsWith('"') ? token : `"${token}"`)))
}

/** Starts the service. */
export function startLockers(carrierUrl: string, redisUrl: string): void {
  const redis = new Redis(redisUrl)
  redis.on('error', (error) => console.error(`redis: ${error.message}`))

  async function lookUp(barcode: string) {
    const url = `${carrierUrl}/v1/labels/${encodeURIComponent(barcode)}`
    const signal = AbortSignal.timeout(TIMEOUT_MS)
    const response = await fetch(url, { signal })
    const body = await response.text()
    if (!response.ok) throw new Error(`${url} returned ${response.status}`)
    const { id, to } = parseExactly(body)
    if (typeof id !== 'string') throw new Error(`not a label: ${body}`)
    return { key: `exact:${id}`, to: String(to) }
  }

  async function createCode(key: string): Promise<string> {
    for (;;) {
      const number = randomInt(10 ** CODE_DIGITS)
      const code = String(number).padStart(CODE_DIGITS, '0')
      // With NX, Redis sets the key only if it doesn't exist yet.
      if ((await redis.set(`code:${code}`, key, 'NX')) === 'OK') return code
    }
  }

  async function drop(barcode: string, door: number): Promise<Reply> {
    const { key, to } = await lookUp(barcode)
    // A code leads to a parcel and not to a door, because parcels get moved.
    await redis.set(key, door)
    return [201, { to, code: await createCode(key) }]
  }

  async function pickUp(code: string): Promise<Reply> {
    // GETDEL returns a key's value, and deletes the key.
    const key = await redis.getdel(`code:${code}`)
    const door = key === null ? null : await redis.getdel(key)
    if (door === null) return [404, { error: 'already collected' }]
    return [200, { door: Number(door) }]
  }

  async function handle(request: IncomingMessage): Promise<Reply> {
    const { barcode, door, code } = Object(await json(request))
    if (request.url === '/pickups') return pickUp(String(code))
    if (request.url === '/drops') return drop(String(barcode), Number(door))
    return [404, { error: 'not found' }]
  }

  createServer(async (request, response) => {
    try {
      const [status, body] = await handle(request)
      response.writeHead(status).end(JSON.stringify(body))
    } catch (error) {
      console.error(String(error))
      response.writeHead(503).end()
    }
  }).listen(80)
}
