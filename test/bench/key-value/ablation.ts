/** Ablations: each one removes one optimization from the service's bundled program, to measure what it gains. */
import type { Workload } from './load-generators.ts'
import type { Change } from './program.ts'

/** One removed optimization. `instead` describes what the service does without it. */
export interface Ablation {
  readonly instead: string
  /** The workload that the optimization affects. */
  readonly workload: Workload
  readonly changes: readonly Change[]
  /** Starts the servers without `V8_FLAGS`. */
  readonly isWithoutFlags?: true
}

/** Makes a node skip its syncs, as if its disk were infinitely fast. */
export const NO_SYNCS: readonly Change[] = [{ from: 'await this.#options.syncing.sync(', to: 'void (' }]

export const ABLATIONS: readonly Ablation[] = [
  {
    instead: 'no batching or group commit',
    workload: { operation: 'put', connections: 1, inFlight: 256 },
    changes: [
      { from: 'const isShared = this.#versions.areEntriesShared', to: 'const isShared = false' },
      {
        from: 'this.#driver.proposeAll(',
        to: '((all, settle) => all.forEach((each) => this.#driver.propose(each, settle)))(',
      },
      {
        from: '{ storage, atTurnEnd = (task) => task() } = this.#options',
        to: '{ storage } = this.#options, atTurnEnd = (task) => task()',
      },
      { from: 'ENTRIES_MAX = 1024', to: 'ENTRIES_MAX = 1' }, // or the followers would be faster than the leader's disk
      { from: ' && length > CHANGES_BYTES_MAX) break', to: ') break' },
    ],
  },
  {
    instead: 'a log entry for every read',
    workload: { operation: 'get', connections: 64, inFlight: 1 },
    changes: [{ from: 'if (needsTime || this.#versions', to: 'if (true || this.#versions' }],
  },
  {
    instead: 'no preallocation, fsync on a thread',
    workload: { operation: 'put', connections: 1, inFlight: 1 },
    changes: [
      { from: 'if (this.#threadSyncs > 0 ||', to: 'if (true ||' },
      { from: 'if (!this.#options.preallocate) return', to: 'return' },
    ],
  },
  {
    instead: 'no delay for the spare follower',
    workload: { operation: 'put', connections: 1, inFlight: 1 },
    changes: [{ from: 'restMs: SPARE_FOLLOWER_DELAY_MS,', to: '' }],
  },
  {
    instead: 'default V8 flags',
    workload: { operation: 'put', connections: 64, inFlight: 1 },
    changes: [],
    isWithoutFlags: true,
  },
]
