/** Tempting fixes of the taxi firm's servers, each with the check that catches it. */
import type { Mutant } from '../../../chapters/commands/exercise-runner/mutant.ts'

const file = 'solutions/03-networking/taxis.node.ts'
const IDLE_TIMEOUT = 'timeout: 3_000,'
const ON_ERROR = `outgoing.on('error', reject).end(body)`

/** Retries a request whose error meets the condition. */
const retryIf = (condition: string) =>
  `outgoing.on('error', (error) => (${condition} ? resolve(forward(path, body)) : reject(error))).end(body)`

/** The solution, from the gateway's idle timeout to dispatch's. */
const BOTH_TIMEOUTS = `timeout: 3_000,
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
    keepAliveTimeout: 5_000`

/** Leaves the gateway without an idle timeout, and gives dispatch another one. */
const dispatchWaits = (ms: number) => ({
  find: BOTH_TIMEOUTS,
  replace: BOTH_TIMEOUTS.replace(IDLE_TIMEOUT, '').replace(/5_000$/, String(ms)),
})

export const mutants: readonly Mutant[] = [
  {
    name: 'turns on TCP keepalive for the connections to dispatch',
    file,
    find: IDLE_TIMEOUT,
    replace: 'keepAliveMsecs: 500,',
    caughtBy: 'the night of the complaint',
    sources: ['nodejs/node#20256', 'medplum/medplum#2253'],
  },
  {
    name: 'lets dispatch keep an idle connection for a minute',
    file,
    ...dispatchWaits(65_000),
    caughtBy: 'the worst moment',
  },
  {
    name: 'lets dispatch keep an idle connection for a day',
    file,
    ...dispatchWaits(86_400_000),
    caughtBy: 'the worst moment',
  },
  {
    name: 'retries a booking after any error',
    file,
    find: ON_ERROR,
    replace: retryIf('true'),
    caughtBy: 'the network fails',
  },
  {
    name: 'retries a booking that failed on a reused connection',
    file,
    find: ON_ERROR,
    replace: retryIf(`outgoing.reusedSocket && error.code === 'ECONNRESET'`),
    caughtBy: 'the network fails',
  },
  {
    name: 'retries a booking only after “socket hang up”',
    file,
    find: ON_ERROR,
    replace: retryIf(`error.message === 'socket hang up'`),
    caughtBy: 'the network fails',
  },
  {
    name: 'opens a connection for each booking',
    file,
    find: 'keepAlive: true,',
    replace: 'keepAlive: false,',
    caughtBy: 'a train arrives',
  },
  {
    name: 'waits for dispatch without a time limit',
    file,
    find: 'headers, agent, signal }',
    replace: 'headers, agent }',
    caughtBy: 'dispatch hangs',
  },
  {
    name: 'treats two bookings from one place as the same booking',
    file,
    find: 'car: sendCar(from)',
    replace: `car: (limits[from] ??= sendCar(from))`,
    caughtBy: 'a train arrives',
  },
  {
    name: 'retries a booking with an idempotency key, but without a limit',
    file,
    find: BOTH_TIMEOUTS,
    replace: BOTH_TIMEOUTS.replace(ON_ERROR, retryIf('!signal.aborted'))
      .replace('await text(incoming)', 'JSON.stringify({ ...(await json(incoming)), key: crypto.randomUUID() })')
      .replace('const { from }', 'const { from, key }')
      .replace('car: sendCar(from)', 'car: (limits[key] ??= sendCar(from))'),
    caughtBy: 'the network fails',
  },
]
