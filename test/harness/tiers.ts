/** Assigns each test file to the command that runs it. */

/** The tiers of `npm test`, `npm run test:book` and `npm run test:integration`. */
export type Tier = 'fast' | 'book' | 'integration'

const EXERCISE_CHECK = /^test\/\d\d-[^/]+\/\d+\.\d+-/

/** This test is slow, but can't move to an `integration/` folder: a page prints its path. */
const SCENARIOS = 'test/07-key-value-service/scenarios.test.ts'

/** The tests of the service, the client, the simulator and minikv, and of the given code on which the service relies. */
const GUARD = /^test\/(?:service\/|sim\/|minikv\/|smoke\/|(?:05|07|09)-[^/]+\/given-)/

/** Guards that take too much CPU time for the fast tier, or that use a file that a reader may edit. */
const EXCLUDED = [
  'service/auth/users-order',
  'service/compat/shims',
  'service/health/shard-health',
  'service/replica/catching-up',
  'service/workers/event-worker',
  'service/workers/once-on-service',
  'sim/example-on-page',
].map((name) => `test/${name}.test.ts`)

/** Further tests of the fast tier, by their folder in `test/`. Each needs only Node and little CPU time. */
const QUICK: Readonly<Record<string, readonly string[]>> = {
  '05-raft/': [
    'known-snapshot',
    'open-file',
    'removed-leader',
    'snapshot-file',
    'stability-transcripts',
    'transcripts',
    'wal-lost-writes',
  ],
  '11-transactions/': ['transaction'],
  '12-eventual-consistency/': ['given-store'],
  'service/auth/integration/': ['credentials', 'user-command', 'users-redis', 'users-watch'],
  'service/backup/integration/': ['restore', 'sharded-backup', 'stream-backup'],
  'service/client/integration/': ['resilience', 'tracing'],
  'service/configuration/integration/': ['setting-spec'],
  'service/etcd/integration/': ['tls'],
  'service/hashes/integration/': ['with-other-features'],
  'service/http/integration/': ['listener'],
  'service/limits/integration/': ['client-memory'],
  'service/load-generator/integration/': ['load-caller'],
  'service/membership/integration/': ['remove-node'],
  'service/peers/integration/': ['peer-client'],
  'service/redis/integration/': ['ioredis', 'rename-with-features'],
  'service/replica/integration/': ['cluster-time'],
  'service/shards/integration/': ['cluster-topology'],
  'service/transactions/integration/': ['cluster-transactions', 'migration'],
  'service/upgrades/integration/': ['health-probe'],
  'service/watch/integration/': ['watch-socket'],
  'sim/integration/': ['faults', 'limits', 'node-apis', 'process', 'report', 'vacuous'],
  'sim/postgres/integration/': ['init-relay'],
}

const QUICK_FILES = Object.entries(QUICK).flatMap(([folder, names]) =>
  names.map((name) => `test/${folder}${name}.test.ts`),
)

/** The paths of the tests that this file names, from the root. */
export const LISTED_FILES: readonly string[] = [SCENARIOS, ...EXCLUDED, ...QUICK_FILES]

/** Returns the tier of a test file, given its path from the root. */
export function tierOf(file: string): Tier {
  if (EXERCISE_CHECK.test(file) || QUICK_FILES.includes(file)) return 'fast'
  if (file.includes('/integration/') || file === SCENARIOS) return 'integration'
  return GUARD.test(file) && !EXCLUDED.includes(file) ? 'fast' : 'book'
}
