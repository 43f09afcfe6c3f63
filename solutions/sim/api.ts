/** The types of `quorum/sim`. `docs/sim.md` documents them. */

/** The kinds of fault that `simulate` can inject. */
export type FaultKind =
  'crash' | 'pause' | 'partition' | 'delay' | 'reset' | 'lost-reply' | 'split' | 'half-open' | 'deploy' | 'skew'

/** The signs of a vacuous pass that a test can declare to be intended. */
export type Allowance = 'unreached-hosts' | 'warm-up' | 'skipped-faults' | 'unsupported-commands' | 'shared-modules'

/** Options for `simulate`. All times are simulated. */
export interface SimulateOptions {
  /** How many seeds to try, starting at 1. Default: 100. */
  readonly seeds?: number | undefined
  /** Tries only this seed. The environment variable `SIM_SEED` sets the default. */
  readonly seed?: number | undefined
  /**
   * The kinds of fault to inject at random. `'all'` also enables long pauses, and faults after the clients have finished.
   * Default: `'all'` if the test uses `sim.process`, and otherwise all kinds except `split`, `half-open`, `deploy` and `skew`.
   */
  readonly faults?: readonly FaultKind[] | 'all' | undefined
  /**
   * Adds further faults: a reply that never comes, a connection that breaks inside a message,
   * faults during the first start-up, and outages of up to two minutes. It implies the full set. Default: false.
   */
  readonly harsh?: boolean | undefined
  /** The maximum number of random faults in one run. Default: 5. */
  readonly faultsMax?: number | undefined
  /** The maximum length of a random fault. Default: 8,000, 50,000 for long pauses and clock skew, and 120,000 for harsh outages. */
  readonly faultMsMax?: number | undefined
  /** The time between a deploy's `SIGTERM` and its kill. Default: 30,000. */
  readonly graceMs?: number | undefined
  /** The time between healing the last fault and calling the `atEnd` checks. Default: 3,000. */
  readonly settleMs?: number | undefined
  /** A run fails if its clients, or one of its `atEnd` checks, take longer than this. Default: 600,000. */
  readonly timeLimitMs?: number | undefined
  /** A run fails after this many timers and network packets. Default: 1,000,000. */
  readonly eventsMax?: number | undefined
  /** Prints each seed's timeline, including the hosts' console output, even if the seed passes. */
  readonly verbose?: boolean | undefined
  /** The folder for the files of a failed run. Default: `.data/replays`. */
  readonly replayFolder?: string | undefined
  /** What would otherwise fail the simulation, or cause a warning, because it tests less than it seems to. */
  readonly allow?: readonly Allowance[] | undefined
  /** Prints neither progress nor the summary. */
  readonly quiet?: boolean | undefined
}

/** What a simulation that passed has tested. The counts are totals over all seeds. */
export interface SimulationSummary {
  /** The number of seeds that ran. */
  readonly runs: number
  /** How many random and scripted faults took effect, by kind. */
  readonly faults: Readonly<Partial<Record<FaultKind, number>>>
  /** How many requests each server and node answered, apart from those of the checks. */
  readonly answered: Readonly<Record<string, number>>
  /** In how many runs each condition of `sim.sometimes` held. */
  readonly sometimes: Readonly<Record<string, number>>
  /** What may make the pass mean less than it seems to. */
  readonly warnings: readonly string[]
  /** Each distinct uncaught exception, and each exit with an error code, the rarest first. Absent if there was none. */
  readonly exceptions?: readonly UncaughtError[]
}

/** An error that failed no run, because of `restartOnError`, a `process.on` handler or the restart after an exit. */
export interface UncaughtError {
  /** The host on which it first occurred. */
  readonly host: string
  /** The error's name, message and place, or the exit code and the last output. */
  readonly text: string
  /** The first seed that shows it. */
  readonly seed: number
  /** The number of seeds in which it occurred. */
  readonly runs: number
}

/**
 * What a check returns. `false`, a string or an exception means that the invariant is violated, and the string says what
 * was observed. A check that consists of assertions may return nothing.
 */
// biome-ignore lint/suspicious/noConfusingVoidType: the result type of a function without a return statement
export type CheckResult = boolean | string | undefined | void

/** The options of `fetchWithRetries`: those of `fetch`, and these. */
export interface RetryInit extends RequestInit {
  /** A value to send as the body, with the content type `application/json`. */
  readonly json?: unknown
  /** The time for one attempt, including the response's body. Default: 5,000. */
  readonly timeoutMs?: number | undefined
  /** The time between two attempts. Default: 1,000. */
  readonly delayMs?: number | undefined
  /** No attempt begins after this time. It may be `Infinity`. Default: 300,000. */
  readonly retryForMs?: number | undefined
}

/** A simulated Quorum cluster. */
export interface KvCluster {
  /** The host names of the nodes, such as `db-1`. */
  readonly nodes: readonly string[]
  /** Returns the host name of the current leader, if there is one. */
  leader(): string | undefined
}

/** Options for `sim.postgres`. */
export interface PostgresOptions {
  /** SQL, or a function that runs migrations on the database at `url`. It runs once, and each run starts from its result. */
  readonly init?: string | ((url: string) => unknown) | undefined
}

/** A simulated PostgreSQL host. */
export interface PostgresDatabase {
  /** Such as `postgres://postgres:postgres@db:5432/db`. Any other user, password and database name works too. */
  readonly url: string
}

/** Options for `sim.process`. */
export interface ProcessOptions {
  /** The environment variables. The process inherits only a few of the test's, such as `PATH` and `HOME`. */
  readonly env?: Readonly<Record<string, string | number | boolean | undefined>> | undefined
  /** The command-line arguments after the entry file. */
  readonly args?: readonly string[] | undefined
  /** Packages to load only once, for speed. All hosts and runs then share their state. */
  readonly share?: readonly string[] | undefined
  /** Whether an uncaught exception after a fault restarts the process, instead of failing the run. Default: false. */
  readonly restartOnError?: boolean | undefined
  /** The absolute path of a folder on the host's own simulated disk. It is empty when a run starts, and survives restarts. */
  readonly disk?: string | undefined
}

/** The simulated disk of one host. A path is relative to the disk's folder, or absolute. */
export interface HostDisk {
  /** How many syncs have begun and not finished. */
  readonly pendingSyncs: number
  /**
   * Cuts the host's power, even if its process is down, until `sim.restart`. Its peers get no reset. What was synced survives.
   * The seed decides what becomes of the rest, unless `loseAll` is set.
   */
  powerFailure(options?: { readonly loseAll?: boolean }): void
  /**
   * Makes the next `count` writes fail with `ENOSPC`. `Infinity` fills the disk, and 0 frees it. As on Linux, a write before a
   * failing one may write only a part, and return that count. So `appendFile` may write a part and then fail.
   */
  failWrites(count: number): void
  /** Makes the next `count` syncs fail with `EIO`. The file loses its unsynced changes, so a retry doesn't save them. */
  failSyncs(count: number): void
  /** Makes each asynchronous sync take `byMs` longer, including those in progress. `Infinity` stalls them, and 0 lets them finish. */
  delaySyncs(byMs: number): void
  /** Returns the relative paths of all files, sorted, with `/` between folders. */
  files(): string[]
  /** Returns a copy of a file's bytes, as the host would read them. */
  read(path: string): Uint8Array
  /** Replaces or creates a file and its folders, durably. */
  write(path: string, content: Uint8Array | string): void
}

/** A simulated Redis host. */
export interface RedisServer {
  /** Such as `redis://queue:6379`. Any user and password work too. */
  readonly url: string
}

/** One run: its hosts, its invariants and its scripted faults. */
export interface Sim {
  readonly seed: number
  /** Simulated milliseconds since the servers first started. */
  readonly nowMs: number

  /** Adds a Redis server on port 6379, with Lua, blocking commands and Pub/Sub. Its data survives a crash. */
  redis(name: string): RedisServer
  /** Adds a Quorum cluster, with Redis on port 6379 and HTTP on port 8380. A connection to `name` reaches any running node. */
  kv(name: string, options?: { readonly nodes?: number }): KvCluster
  /** Adds a PostgreSQL database on port 5432. It runs on a real, private server, so PostgreSQL must be installed. */
  postgres(name: string, options?: PostgresOptions): PostgresDatabase
  /** Adds a server that runs a JavaScript or TypeScript file as `node` would. Each start loads all modules afresh. */
  process(name: string, entryFile: string | URL, options?: ProcessOptions): void
  /** Adds a host that faults may hit. `start` is called at the beginning, and again after each crash. */
  server(name: string, start: () => unknown): void
  /** Adds a host that is never crashed or paused at random. The run ends when every client's `run` has finished. */
  client(name: string, run: () => unknown): void

  /** Checks an invariant after every event. The check must be synchronous. */
  always(invariant: string, check: () => CheckResult): void
  /** Checks an invariant once the clients are done and the faults have healed. The check may use the network. */
  atEnd(invariant: string, check: () => CheckResult | Promise<CheckResult>): void
  /** Requires a condition to hold after some event of at least one run. The check must be synchronous. */
  sometimes(condition: string, check: () => boolean): void
  /** Adds a line to the timeline of the failure report. */
  note(text: string): void
  /** Shows the calling host's state on the replay page. `state` is called after each of its events, and must change nothing. */
  inspect(state: () => unknown): void

  /** Calls `action` when `nowMs` reaches `atMs`, unless the clients are done by then. */
  at(atMs: number, action: () => unknown): void
  /** Kills a host's process, which resets its connections. A cluster's name stands for all of its nodes. */
  crash(host: string): void
  /** Starts a crashed host again. A running host is crashed first. */
  restart(host: string): void
  /** Stops a host's timers and connections until `resume`. Its clock keeps running. */
  pause(host: string): void
  resume(host: string): void
  /** Drops all packets between two groups of hosts until `heal`. `others` defaults to all remaining hosts. */
  partition(some: string | readonly string[], others?: string | readonly string[]): void
  /** Ends all partitions. */
  heal(): void
  /** Resets a host's open connections. Data that is still in flight may be lost. */
  reset(host: string): void
  /** Sends a server `SIGTERM`, kills it if it is still running after `graceMs`, and starts it again. */
  deploy(host: string): void
  /** Sets a host's wall clock `byMs` ahead of the true time, or behind it if `byMs` is negative. */
  skew(host: string, byMs: number): void
  /** Returns the disk of a host that `sim.process` has added with the option `disk`. */
  disk(host: string): HostDisk
}

/** Declares the hosts and invariants of a run. It is called again for each run. */
export type Setup = (sim: Sim) => unknown
