/**
 * Decides whether a car park's barrier opens. The barrier calls a balancer,
 * which spreads the requests over the replicas.
 *
 *   GET /passes/KX-204    checks a season pass, by the car's number plate
 *   POST /payments/T-17   charges a visitor's ticket
 *
 * The bank charges a ticket only once, however often it is asked.
 */
import { createServer } from 'node:http'
import { setTimeout as sleep } from 'node:timers/promises'

const BANK_CALLS_MAX = 8
const BANK_TIMEOUT_MS = 3_000
const FORWARD_TIMEOUT_MS = 4_000
const POLL_INTERVAL_MS = 4_000
const POLL_TIMEOUT_MS = 1_000
const MISSES_MAX = 2

type Reply = readonly [status: number, body: string]

async function call(method: string, url: string, ms: number): Promise<Reply> {
  try {
    const signal = AbortSignal.timeout(ms)
    const response = await fetch(url, { method, signal })
    return [response.status, await response.text()]
  } catch {
    return [502, 'try again']
  }
}

/** Starts a replica. `passes` has the plates of the season-pass holders. */
export function startReplica(bankUrl: string, passes: Set<string>): void {
  let bankCalls = 0

  async function callBank(method: string, path: string): Promise<boolean> {
    if (bankCalls === BANK_CALLS_MAX) return false
    bankCalls += 1
    const [status] = await call(method, bankUrl + path, BANK_TIMEOUT_MS)
    bankCalls -= 1
    return status === 200
  }

  async function handle(path: string): Promise<Reply> {
    const [, resource, id = ''] = path.split('/')
    switch (resource) {
      case 'passes':
        return passes.has(id) ? [200, 'open'] : [404, 'no pass']
      case 'payments': {
        const isPaid = await callBank('PUT', `/charges/${id}`)
        return isPaid ? [200, 'open'] : [503, 'try again']
      }
      case 'status':
        // Each replica has its own line to the bank, and lines have failed.
        return (await callBank('GET', '/account')) ? [200, 'ok'] : [503, '']
      default:
        return [404, 'not found']
    }
  }

  createServer(async (request, response) => {
    const [status, body] = await handle(request.url ?? '/')
    response.writeHead(status).end(body)
  }).listen(80)
}

/**
 * Starts the balancer, and returns the variables that its traces record.
 *
 * @exercise 6.8a A car gets out whenever a replica could let it out.
 */
export function startBalancer(hosts: readonly string[]): object {
  const usable = new Set(hosts)
  let turn = 0

  async function watch(host: string): Promise<never> {
    for (let misses = 0; ; ) {
      await sleep(POLL_INTERVAL_MS)
      const url = `http://${host}/status`
      const [status] = await call('GET', url, POLL_TIMEOUT_MS)
      misses = status === 200 ? 0 : misses + 1
      if (misses > 0) console.log(`${host}: miss ${misses}`)
      if (misses < MISSES_MAX) usable.add(host)
      else usable.delete(host)
    }
  }

  async function forward(method: string, path: string): Promise<Reply> {
    // If all replicas fail their checks, the cause is probably something that
    // they share. They may still be able to serve this request.
    const choices = usable.size > 0 ? [...usable] : hosts
    const host = choices[turn++ % choices.length]
    if (host === undefined) return [503, 'try again']
    return call(method, `http://${host}${path}`, FORWARD_TIMEOUT_MS)
  }

  for (const host of hosts) void watch(host)
  createServer(async ({ method = 'GET', url = '/' }, response) => {
    const [status, body] = await forward(method, url)
    response.writeHead(status).end(body)
  }).listen(80)

  return { usable }
}
