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
const SILENCE_MS = 3_000

type Reply = readonly [status: number, body: string]

function connect(url: string, commandTimeout: number): Redis {
  // commandTimeout leaves a stalled connection open. socketTimeout replaces
  // it, and ioredis then sends the unanswered commands again.
  const redis = new Redis(url, { commandTimeout, socketTimeout: SILENCE_MS })
  redis.on('error', (error) => console.error(`redis: ${error.message}`))
  return redis
}

function serve(handle: (lorry: string) => Promise<Reply>): void {
  createServer((request, response) => {
    handle(request.url?.split('/')[2] ?? '').then(
      ([status, body]) => response.writeHead(status).end(body),
      (error) => {
        console.error(String(error))
        response.writeHead(503).end('unavailable')
      },
    )
  }).listen(80)
}

/** Starts a planner, and returns the variables that its traces record. */
export function startPlanner(name: string, redisUrl: string): object {
  const self = `${name}-${randomUUID().slice(0, 8)}`
  // Two connections, so that a renewal never waits behind the plan.
  const leases = connect(redisUrl, RENEW_MS)
  const store = connect(redisUrl, STORE_TIMEOUT_MS)

  // In eval(script, 2, ...), two arguments go to KEYS, and the rest to ARGV.
  const LEAD = `-- take or renew the lease, and return its term
    local holder = redis.call('GET', KEYS[1])
    if holder and holder ~= ARGV[1] then return 0 end
    redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[2])
    return redis.call('INCRBY', KEYS[2], holder and 0 or 1)`
  // The term stops a former leader. Comparing the plan stops a late copy of
  // this leader's own write.
  const SAVE = `-- save the plan
    if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
    if (redis.call('GET', KEYS[2]) or '[]') ~= ARGV[2] then return 0 end
    redis.call('SET', KEYS[2], ARGV[3])
    return 1`

  let currentTerm = 0
  let leaderUntilMs = 0
  let previous: Promise<unknown> = Promise.resolve()
  const isLeader = () => performance.now() < leaderUntilMs

  async function campaign(): Promise<never> {
    for (;;) {
      const askedMs = performance.now()
      const asking = leases.eval(LEAD, 2, 'leader', 'term', self, LEASE_MS)
      const granted = await asking.catch((error) => console.error(`lease: ${error}`))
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
    const old = (await store.get('plan')) ?? '[]'
    const plan: string[] = JSON.parse(old)
    if (!plan.includes(lorry)) {
      if (plan.length === DOORS) return [409, 'no free door']
      plan.push(lorry)
      const next = JSON.stringify(plan)
      const saved = await store.eval(SAVE, 2, 'term', 'plan', term, old, next)
      if (!saved) return [503, 'try again']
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

  serve(handle)
  void campaign()

  return {
    get role() {
      return isLeader() ? 'leader' : 'standby'
    },
  }
}
