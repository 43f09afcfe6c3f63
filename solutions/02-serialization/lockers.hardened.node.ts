/**
 * Runs a wall of parcel lockers, for the kiosk in its middle.
 *
 *   POST /drops     {"barcode":"JD4410","door":14}
 *                   returns the recipient, and the code to text them
 *   POST /pickups   {"code":"482913"}
 *                   returns the door to open
 *
 * A courier who moves a parcel scans it again, perhaps with a new label.
 * A kiosk can repeat a request safely, with the same Idempotency-Key header.
 */
import { randomInt, randomUUID } from 'node:crypto'
import { createServer, type IncomingMessage } from 'node:http'
import { json } from 'node:stream/consumers'
import { Redis } from 'ioredis'

const CODE_DIGITS = 6
const TIMEOUT_MS = 2_000

type Reply = readonly [status: number, body: object]

// Redis runs a Lua script as one step. KEYS[1] keeps the result for an hour.
const ONCE = `-- run a command, or repeat its earlier result
  local earlier = redis.call('GET', KEYS[1])
  if earlier then return cjson.decode(earlier) end
  local result = redis.call(ARGV[1], KEYS[2], unpack(ARGV, 2))
  redis.call('SET', KEYS[1], cjson.encode(result), 'EX', 3600)
  return result`

// A repeated request draws another number, so ONCE wouldn't recognize it.
const CLAIM = `-- take a code if it is free, or repeat the earlier code
  local earlier = redis.call('GET', KEYS[1])
  if earlier then return earlier end
  if not redis.call('SET', KEYS[2], ARGV[1], 'NX') then return false end
  redis.call('SET', KEYS[1], ARGV[2], 'EX', 3600)
  return ARGV[2]`

/** Starts the service. */
export function startLockers(carrierUrl: string, redisUrl: string): void {
  const redis = new Redis(redisUrl, { socketTimeout: TIMEOUT_MS })
  redis.on('error', (error) => console.error(`redis: ${error.message}`))

  // When a connection breaks or stalls, ioredis sends its unanswered commands
  // again. Only the first copy that reaches Redis may change anything.
  function once(requestId: string, name: string, key: string, ...rest: string[]) {
    const resultKey = `result:${requestId}:${name}:${key}`
    return redis.eval(ONCE, 2, resultKey, key, name, ...rest)
  }

  async function lookUp(barcode: string) {
    // Version 1 sends the ID as a number, which JSON.parse would round.
    const url = `${carrierUrl}/v2/labels/${encodeURIComponent(barcode)}`
    const signal = AbortSignal.timeout(TIMEOUT_MS)
    const response = await fetch(url, { signal })
    const body = await response.text()
    if (!response.ok) throw new Error(`${url} returned ${response.status}`)
    const { id, to } = JSON.parse(body)
    if (typeof id !== 'string') throw new Error(`not a label: ${body}`)
    // The old prefix has rounded IDs, and one of them could equal this ID.
    return { key: `parcel-v2:${id}`, to: String(to) }
  }

  async function createCode(requestId: string, key: string): Promise<string> {
    for (;;) {
      const number = randomInt(10 ** CODE_DIGITS)
      const code = String(number).padStart(CODE_DIGITS, '0')
      const keys = [`result:${requestId}:code:${key}`, `code:${code}`]
      const claimed = await redis.eval(CLAIM, 2, ...keys, key, code)
      if (claimed !== null) return String(claimed)
    }
  }

  async function drop(requestId: string, barcode: string, door: number): Promise<Reply> {
    const { key, to } = await lookUp(barcode)
    // A code leads to a parcel and not to a door, because parcels get moved.
    await once(requestId, 'SET', key, String(door))
    return [201, { to, code: await createCode(requestId, key) }]
  }

  async function pickUp(requestId: string, code: string): Promise<Reply> {
    // GETDEL returns a key's value, and deletes the key.
    const key = await once(requestId, 'GETDEL', `code:${code}`)
    const door = key && (await once(requestId, 'GETDEL', String(key)))
    if (door === null) return [404, { error: 'already collected' }]
    return [200, { door: Number(door) }]
  }

  async function handle(request: IncomingMessage): Promise<Reply> {
    const { barcode, door, code } = Object(await json(request))
    const requestId = String(request.headers['idempotency-key'] || randomUUID())
    if (request.url === '/pickups') return pickUp(requestId, String(code))
    if (request.url === '/drops') return drop(requestId, String(barcode), Number(door))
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
