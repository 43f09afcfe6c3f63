/** The services of the lesson *Test your own service*: how each one fails, and the edits that fix it. */

/** Replaces text that occurs exactly once in a service. In a fix, both texts consist of whole lines. */
export type Edit = readonly [before: string, after: string]

/** A service in `chapters/examples/services/`. */
export interface BuggyService {
  readonly name: string
  /** The invariant that its bug violates. */
  readonly invariant: string
  /** What the printed report of the failing run contains, if the run fails because of that bug. */
  readonly evidence: RegExp
  readonly fix: readonly Edit[]
  /** Edits that only make the service wait longer, and must fail. */
  readonly longerWaits: Readonly<Record<string, readonly Edit[]>>
  /** Whether its simulation ends with a scripted stall, which has to catch those edits without the help of random faults. */
  readonly hasStall?: boolean
  /** The statement that the fix adds to the service's `.sql` file. */
  readonly migration?: string
}

/** The services that need only Node, in the order of the page. */
export const SERVICES: readonly BuggyService[] = [
  {
    name: 'seats',
    invariant: 'every seat is confirmed to a customer',
    longerWaits: {
      'a longer pause before it reconnects': [
        ['new Redis(redisUrl)', 'new Redis(redisUrl, { retryStrategy: () => 10_000 })'],
      ],
    },
    evidence: /SET seat:(\d+) (\w+) NX[\s\S]*SET seat:\1 \2 NX[\s\S]*shop → \2 +409 taken +\(to PUT \/seats\/\1/,
    fix: [
      [
        "    if (result === 'OK') return [200, 'reserved']",
        `    if (result === 'OK' || (await redis.get(\`seat:\${seat}\`)) === customer) return [200, 'reserved']`,
      ],
    ],
  },
  {
    name: 'checkout',
    invariant: 'no order is charged twice',
    longerWaits: {
      'a longer timeout and more attempts': [
        ['TIMEOUT_MS = 800', 'TIMEOUT_MS = 60_000'],
        ['ATTEMPTS_MAX = 3', 'ATTEMPTS_MAX = 100'],
      ],
    },
    evidence: /charges the card for (\S+)[\s\S]*PUT \/orders\/\1 [\s\S]*charges the card for \1/,
    fix: [
      ["import { randomUUID } from 'node:crypto'", ''],
      ['    const key = randomUUID()', `    const key = \`order-\${order}\``],
    ],
  },
  {
    name: 'prices',
    invariant: 'the shop shows the new prices',
    hasStall: true,
    longerWaits: {
      'a second delete after a delay': [
        ['cache.delete(show)', 'cache.delete(show)\nsetTimeout(() => cache.delete(show), 2_500)'],
      ],
      'a wait before the delete': [
        ['cache.delete(show)', 'await new Promise((done) => setTimeout(done, 1_500))\ncache.delete(show)'],
      ],
      'a quiet period after each write': [
        ['  async function write', '  const writtenMs = new Map<string, number>()\n  async function write'],
        ['cache.delete(show)', 'cache.delete(show)\nwrittenMs.set(show, Date.now())'],
        ['cache.set(show, price)', 'if (Date.now() - (writtenMs.get(show) ?? 0) > 1_800) cache.set(show, price)'],
      ],
      'entries that expire': [
        ['cache.set(show, price)', 'cache.set(show, price)\nsetTimeout(() => cache.delete(show), 2_000)'],
      ],
    },
    evidence: /200 saved +\(to PUT \/prices\/(\w+)[\s\S]*shop → \(test\) +200 40 +\(to GET \/prices\/\1/,
    fix: [
      [
        '  const cache = new Map<string, string>()',
        '  const cache = new Map<string, string>()\n  const versions = new Map<string, number>()',
      ],
      [
        '    if (cached !== undefined) return [200, cached]',
        '    if (cached !== undefined) return [200, cached]\n    const version = versions.get(show)',
      ],
      ['    cache.set(show, price)', '    if (versions.get(show) === version) cache.set(show, price)'],
      ['    cache.delete(show)', '    cache.delete(show)\n    versions.set(show, (versions.get(show) ?? 0) + 1)'],
    ],
  },
  {
    name: 'gift-cards',
    invariant: 'a card never pays more than its value',
    hasStall: true,
    longerWaits: {
      'a longer lock': [['LOCK_TTL_MS = 600', 'LOCK_TTL_MS = 10_000']],
      'a lock of 90 seconds': [
        ['LOCK_TTL_MS = 600', 'LOCK_TTL_MS = 90_000'],
        ['LOCK_RETRY_MS = 150', 'LOCK_RETRY_MS = 2_000'],
      ],
      'a longer lock that it takes after the fraud check': [
        ['LOCK_TTL_MS = 600', 'LOCK_TTL_MS = 10_000'],
        ["if (await isFraud(card)) return [403, 'declined']", ''],
        ['serve(({ id, body })', 'serve(async ({ id, body })'],
        ['return withLock(', "await isFraud(JSON.parse((await redis.get('card:' + id)) ?? '{}'))\nreturn withLock("],
      ],
      'a longer lock that it checks before the write': [
        ['LOCK_TTL_MS = 600', 'LOCK_TTL_MS = 10_000'],
        ['const stored = await', "const holder = await redis.get('mutex:' + name)\nconst stored = await"],
        [
          'const updated =',
          "if ((await redis.get('mutex:' + name)) !== holder) return [503, 'expired']\nconst updated =",
        ],
      ],
    },
    evidence:
      /shop-(\d) → db-\d +SET card:xmas .*?balance\W+(\d+)[\s\S]*shop-(?!\1)\d → db-\d +SET card:xmas .*?balance\W+\2/,
    fix: [
      [
        `    await redis.set(\`card:\${name}\`, updated)`,
        `    const result = await redis.call('SET', \`card:\${name}\`, updated, 'IFEQ', stored)
    if (result === null) return [503, 'the card has changed; try again']`,
      ],
    ],
  },
  {
    name: 'tickets',
    invariant: 'visitors get their tickets again after a fault',
    hasStall: true,
    longerWaits: {
      'a longer timeout': [['TIMEOUT_MS = 1_000', 'TIMEOUT_MS = 3_500']],
      'a timeout that never expires': [['TIMEOUT_MS = 1_000', 'TIMEOUT_MS = 3_600_000']],
    },
    evidence: /GET \/documents\/3\d +\[NO REPLY\]\n(?:.*\n){0,3}.*has rendered ticket [12]\d\n/,
    fix: [
      [
        '  let previous: Promise<unknown> = Promise.resolve()',
        '  let previous: Promise<unknown> = Promise.resolve()\n  const JOBS_MAX = 3\n  let jobs = 0',
      ],
      [
        '    const document = previous.then(() => render(ticket))',
        `    if (jobs === JOBS_MAX) return [503, 'busy']
    jobs++
    const document = previous.then(() => render(ticket)).finally(() => jobs--)`,
      ],
    ],
  },
]

/** The entry files that follow them, which need PostgreSQL. */
export const POSTGRES_SERVICES: readonly BuggyService[] = [
  {
    name: 'inventory',
    invariant: 'the show is not oversold',
    longerWaits: {
      'a random wait before it reads': [
        ['const { rows } =', 'await new Promise((done) => setTimeout(done, Math.random() * 50))\nconst { rows } ='],
      ],
    },
    evidence: /\{remaining: (\d)\}[\s\S]*\{remaining: \1\}[\s\S]*SET remaining = (\d)[\s\S]*SET remaining = \2/,
    fix: [
      [
        "    const { rows } = await db.query('SELECT remaining FROM shows WHERE name = $1', [show])",
        "    const { rows } = await db.query('SELECT remaining FROM shows WHERE name = $1 FOR UPDATE', [show])",
      ],
    ],
  },
  {
    name: 'orders',
    invariant: 'the shop and the mail room have the same orders',
    longerWaits: {
      'a longer timeout and endless retries': [
        ['socketTimeout: 2_000', 'socketTimeout: 60_000, maxRetriesPerRequest: null'],
      ],
    },
    evidence: /doesn't know whether (\S+) was placed[\s\S]*200 12 Mill Lane +\(to GET \/orders\/\1/,
    migration: 'CREATE TABLE outbox (id serial PRIMARY KEY, order_id text NOT NULL);',
    fix: [
      [
        "    await db.query('INSERT INTO orders VALUES ($1, $2) ON CONFLICT DO NOTHING', [id, address])",
        `    await db.query('INSERT INTO orders VALUES ($1, $2) ON CONFLICT DO NOTHING', [id, address])
    await db.query('INSERT INTO outbox (order_id) VALUES ($1)', [id])`,
      ],
      ["  await redis.xadd('orders', '*', 'id', id)", ''],
      [
        'async function find(id: string): Promise<Reply> {',
        `async function relay(): Promise<void> {
  try {
    const { rows } = await pool.query('SELECT * FROM outbox ORDER BY id LIMIT 100')
    for (const row of rows) {
      await redis.xadd('orders', '*', 'id', row.order_id)
      await pool.query('DELETE FROM outbox WHERE id = $1', [row.id])
    }
  } catch (error) {
    console.error(error)
  }
  setTimeout(relay, 2_000)
}
void relay()

async function find(id: string): Promise<Reply> {`,
      ],
    ],
  },
  {
    name: 'refunds',
    invariant: 'every order is refunded once',
    longerWaits: { 'a longer lock': [['maxStalledCount: 10', 'maxStalledCount: 10, lockDuration: 120_000']] },
    evidence: /worker-(\d) +logs: refunds (\S+)\n[\s\S]*worker-(?!\1)\d +logs: refunds \2\n/,
    migration: 'CREATE TABLE refunds (order_id text PRIMARY KEY);',
    fix: [
      [
        '  await transaction(async (db) => {',
        `  await transaction(async (db) => {
    const { rowCount } = await db.query('INSERT INTO refunds VALUES ($1) ON CONFLICT DO NOTHING', [order])
    if (rowCount === 0) return`,
      ],
    ],
  },
]

/** Formats edits for the page, with `-` before removed lines and `+` before added ones. */
export function formatEdits(edits: readonly Edit[], migration?: string): string {
  const hunks = edits.map(([before, after]) => {
    const lines = after === '' ? [] : after.split('\n')
    const removed = lines.includes(before) ? [] : [`- ${before}`]
    return [...removed, ...lines.map((line) => `${line === before ? ' ' : '+'} ${line}`.trimEnd())].join('\n')
  })
  if (migration !== undefined) hunks.unshift(`+ ${migration}`)
  return `${hunks.join('\n  …\n')}\n`
}
