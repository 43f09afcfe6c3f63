/** Assigns each test file to the command that runs it. */

/** The tiers of `npm test`, `npm run test:book` and `npm run test:integration`. */
export type Tier = 'fast' | 'book' | 'integration'

const EXERCISE_CHECK = /^test\/\d\d-[^/]+\/\d+\.\d+-/

/** This test is slow, but can't move to an `integration/` folder: a page prints its path. */
const SCENARIOS = 'test/07-key-value-service/scenarios.test.ts'

/**
 * The tests that guard the documented promises of the service, the client and the simulator, by their folder in
 * `test/`. Each needs only Node and little CPU time. They are in the fast tier even if they are in `integration/`.
 */
const GUARDS: Readonly<Record<string, readonly string[]>> = {
  '05-raft/': [
    'given-driver',
    'given-proposals',
    'given-storage',
    'given-wal-format',
    'open-file',
    'snapshot-file',
    'wal-lost-writes',
  ],
  '11-transactions/': ['transaction'],
  'service/auth/': ['failed-logins', 'user-store', 'users-http', 'integration/users-redis', 'integration/users-watch'],
  'service/backup/': ['backup-file', 'restored-cluster', 'integration/restore'],
  'service/configuration/': ['settings'],
  'service/data-directory/': ['documented-format', 'full-disk', 'ownership'],
  'service/health/': ['readiness'],
  'service/http/': ['api', 'cache-control', 'origin-check', 'sessions', 'transactions'],
  'service/limits/': ['admission-control', 'connection-limit', 'max-memory'],
  'service/peers/': ['peer-verifier'],
  'service/quota/': ['quota'],
  'service/redis/': ['api', 'flow-control', 'glob', 'long-commands', 'rename', 'transactions'],
  'service/replica/': ['key-expiry', 'log-command', 'pending-requests', 'read-index', 'stale-reads'],
  'service/shards/': ['routing', 'slots'],
  'service/simulation/': ['directed-scenarios'],
  'service/store/': ['expiry', 'operations', 'snapshot', 'value-types'],
  'service/streams/': ['blocking-reads'],
  'service/transactions/': ['held-lock', 'saga-lease', 'saga-orchestrator', 'integration/cluster-transactions'],
  'service/watch/': ['watches'],
  'sim/': ['client'],
  'sim/integration/': ['faults', 'node-apis', 'process', 'report', 'vacuous'],
}

/** The paths of those tests, from the root. */
export const GUARD_FILES: readonly string[] = Object.entries(GUARDS).flatMap(([folder, names]) =>
  names.map((name) => `test/${folder}${name}.test.ts`),
)

/** Returns the tier of a test file, given its path from the root. */
export function tierOf(file: string): Tier {
  if (EXERCISE_CHECK.test(file) || file.startsWith('test/smoke/') || GUARD_FILES.includes(file)) return 'fast'
  return file.includes('/integration/') || file === SCENARIOS ? 'integration' : 'book'
}
