/**
 * Sends the lorries that arrive at a warehouse to its loading doors.
 *
 *   POST /arrivals/KX-204   returns a door, and the same one if it is repeated
 *
 * Two planners run, so that one can fail. Only the leader plans. The other
 * answers 503, and the gate then asks its partner. The plan is a list of
 * lorries in Redis, of which the first has door 1.
 */
import { randomUUID } from 'node:crypto'
import { createServer } from 'node:http'
import { setTimeout as sleep } from 'node:timers/promises'
import { Redis } from 'ioredis'

const DOORS = 12
const LEASE_MS = 6_000
const RENEW_MS = 2_000
const MARGIN_MS = 1_000
const STORE_TIMEOUT_MS = 30_000

// Redis runs a Lua script as one step. A missing key reads as false.
const LEAD = `-- take or renew the lease
  local holder = redis.call('GET', 'leader')
  if holder and holder ~= ARGV[1] then return 0 end
  redis.call('SET', 'leader', ARGV[1], 'PX', ARGV[2])
  return redis.call('INCRBY', 'term', holder and 0 or 1)`

// Saves the plan, ARGV[2], only if the term is still ARGV[1].
const SAVE = `-- save the plan
  if redis.call('GET', 'term') ~= ARGV[1] then return 0 end
  return redis.call('SET', 'plan', ARGV[2])`

type Reply = readonly [status: number, body: string]

/**
 * Starts a planner, and returns the variables that its traces record.
 *
 * @exercise 5.10a No two lorries get the same door, and each lorry keeps its door.
 */
export function startPlanner(name: string, redisUrl: string): object {
  const self = `${name}-${randomUUID().slice(0, 8)}`
  // Two connections, so that a renewal never waits behind the plan.
  const leases = new Redis(redisUrl, { commandTimeout: RENEW_MS })
  const store = new Redis(redisUrl, { commandTimeout: STORE_TIMEOUT_MS })
  leases.on('error', (error) => console.error(`leases: ${error.message}`))
  store.on('error', (error) => console.error(`store: ${error.message}`))

  let currentTerm = 0
  let leaderUntilMs = 0
  let previous: Promise<unknown> = Promise.resolve()
  const isLeader = () => performance.now() < leaderUntilMs

  async function campaign(): Promise<never> {
    for (;;) {
      const askedMs = performance.now()
      const granted = await leases.eval(LEAD, 0, self, LEASE_MS).catch(() => 0)
      if (granted) {
        currentTerm = Number(granted)
        leaderUntilMs = askedMs + LEASE_MS - MARGIN_MS
      }
      await sleep(RENEW_MS)
    }
  }

  async function assign(lorry: string): Promise<Reply> {
    // The plan that is read now may be saved only in the same term.
    const term = currentTerm
    const plan: string[] = JSON.parse((await store.get('plan')) ?? '[]')
    if (!plan.includes(lorry)) {
      if (plan.length === DOORS) return [409, 'no free door']
      plan.push(lorry)
      const saved = await store.eval(SAVE, 0, term, JSON.stringify(plan))
      if (!saved) return [503, 'not the leader']
    }
    return [200, `door ${plan.indexOf(lorry) + 1}`]
  }

  async function handle(lorry: string): Promise<Reply> {
    if (!isLeader()) return [503, 'not the leader']
    // One lorry at a time, so that each finds the one before it in the plan.
    const reply = previous.then(() => assign(lorry))
    previous = reply.catch(() => {})
    return reply
  }

  createServer((request, response) => {
    handle(request.url?.split('/')[2] ?? '').then(
      ([status, body]) => response.writeHead(status).end(body),
      () => response.writeHead(503).end('unavailable'),
    )
  }).listen(80)
  void campaign()

  return {
    get role() {
      return isLeader() ? 'leader' : 'standby'
    },
  }
}
