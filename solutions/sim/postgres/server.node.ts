/** A private PostgreSQL server, which listens only on a socket in its own temporary folder, and ends with this process. */
import { execFileSync, spawn } from 'node:child_process'
import { chmodSync, existsSync, fchmodSync, openSync, renameSync, statfsSync, writeFileSync, writeSync } from 'node:fs'
import type { Socket } from 'node:net'
import { join } from 'node:path'
import { Backend } from '#sim/postgres/backend.node'
import { CATALOG_SQL, formatTurn, REWRITTEN_FILE, TURN_FILE, type Turn } from '#sim/postgres/catalog'
import { loadLibpgQuery } from '#sim/postgres/libpg-query.node'
import { PREPARE_WAITS } from '#sim/postgres/locks.node'
import { Parser } from '#sim/postgres/parser'
import { findPrograms, INSTALL_ADVICE } from '#sim/postgres/programs.node'
import type { Routines } from '#sim/postgres/routines'
import { TIMEOUTS } from '#sim/postgres/timeouts'

/** The port of a simulated host. The real server uses it only in the name of its socket. */
export const POSTGRES_PORT = 5_432
/** The role that dumps and container images usually assume. */
export const SUPERUSER = 'postgres'

/** No host can have this name. */
const ADMIN_DATABASE = 'sim admin'
/** In real time. The server closes a connection that has been silent for a minute. */
const SPARE_AGE_MS_MAX = 10_000
const VERSION_MIN = 14
const MEMORY_FOLDER = '/dev/shm'
const MEMORY_BYTES_MIN = 2 ** 30

const SETTINGS = [
  ...['listen_addresses=', `port=${POSTGRES_PORT}`, 'timezone=UTC', 'dynamic_shared_memory_type=mmap'],
  'max_connections=101', // the default, and the simulator's own
  // The data is thrown away.
  ...['fsync=off', 'full_page_writes=off', 'wal_level=minimal', 'max_wal_senders=0', 'min_wal_size=2', 'jit=off'],
  ...['shared_buffers=32MB', 'shared_preload_libraries=plpgsql', 'log_min_messages=log', 'log_checkpoints=off'],
  // Nothing may happen in the background or in real time, because it could change a plan or the order of rows.
  ...['autovacuum=off', 'bgwriter_lru_maxpages=0', 'checkpoint_timeout=1d', 'max_worker_processes=0'],
  ...['max_logical_replication_workers=0', 'synchronize_seqscans=off', 'deadlock_timeout=1d'],
  ...Object.entries(TIMEOUTS).map(([name, value]) => `sim.${name}=${value}`),
]

/**
 * Owns the folder and the server. Its standard input closes when this process ends, even by `SIGKILL`, and it then cleans up.
 * It runs in its own session, so Ctrl+C doesn't reach it.
 */
const WATCHDOG = `
programs=$1 parent=$2 ctype=$3; shift 3
trap '' PIPE
trap exit HUP INT TERM
folder=$(mktemp -d "$parent/quorum-sim-XXXXXX") || exit
trap 'while [ -n "$server" ] && kill -QUIT $server; do sleep 0.05; done 2>/dev/null; rm -rf "$folder"' EXIT
"$programs/initdb" -D "$folder" -U ${SUPERUSER} -A trust -E UTF8 --locale=C --lc-ctype="$ctype" --no-sync --wal-segsize=1 >/dev/null || exit
echo "folder: $folder" >&2
"$programs/postgres" -D "$folder" -k "$folder" "$@" &
server=$!
exec 2>/dev/null
read -r line`

export class PostgresServer {
  readonly folder: string
  /** The folder of the installed programs. */
  readonly programs: string
  readonly parser: Parser
  /** The major version. */
  readonly version: number
  /** The simulator's own connection. It holds no lock or snapshot in a test's database. */
  readonly admin: Backend
  /** Whether a function may execute `LISTEN`. No reply shows that, so any session may then be listening. */
  hasHiddenListen = false
  /** By database. */
  readonly routines = new Map<string, Routines>()
  /** Resolves once the backends that were given to `retire` have exited. Nothing else may run before that. */
  retired: Promise<unknown> = Promise.resolve()
  readonly #turnFile: number
  /** The server forks a backend as soon as a socket connects, but no query can see it until it has logged in. */
  #spare: { readonly backend: Backend; readonly sinceMs: number } | undefined

  private constructor(folder: string, programs: string, version: number, parser: Parser) {
    this.programs = programs
    this.parser = parser
    this.folder = folder
    this.version = version
    this.admin = this.connect()
    this.#turnFile = openSync(join(folder, TURN_FILE), 'wx')
    fchmodSync(this.#turnFile, 0o644) // the server may run as another user
    this.setRewritten('', '')
  }

  static async start(): Promise<PostgresServer> {
    const programs = findPrograms(process.env, process.platform) // throws on Windows
    const banner = execFileSync(join(programs, 'postgres'), ['--version'], { encoding: 'utf8' }).trim()
    const version = Number(/\d+/.exec(banner)?.[0])
    if (!(version >= VERSION_MIN)) throw new Error(`sim.postgres found "${banner}" in ${programs}. ${INSTALL_ADVICE}`)
    const [{ folder, stop }, library] = await Promise.all([launch(programs, SETTINGS), loadLibpgQuery()])
    const server = new PostgresServer(folder, programs, version, new Parser(library))
    void server.admin.closed.then(stop)
    await server.inDatabase('template1', (backend) =>
      backend.query(
        `${CATALOG_SQL} alter database postgres is_template true; alter database postgres rename to "${ADMIN_DATABASE}"`,
      ),
    )
    await server.admin.start({ user: SUPERUSER, database: ADMIN_DATABASE })
    await server.admin.query(PREPARE_WAITS)
    return server
  }

  connect(): Backend {
    const open = () => new Backend(join(this.folder, `.s.PGSQL.${POSTGRES_PORT}`))
    const [spare, nowMs] = [this.#spare, Date.now()]
    this.#spare = { backend: open(), sinceMs: nowMs }
    if (spare !== undefined && nowMs - spare.sinceMs < SPARE_AGE_MS_MAX) return spare.backend
    void spare?.backend.terminate()
    return open()
  }

  /** Ends a backend while the simulation continues. */
  retire(backend: Backend): void {
    const closed = backend.terminate()
    this.retired = this.retired.then(() => closed)
  }

  /** Calls `use` with a superuser's connection to a database. */
  async inDatabase<T>(database: string, use: (backend: Backend) => Promise<T>): Promise<T> {
    await this.retired
    const backend = this.connect()
    try {
      await backend.start({ user: SUPERUSER, database })
      return await use(backend)
    } finally {
      await backend.terminate()
    }
  }

  /** Passes rewritten dynamic SQL to the backend that waits for it, which must not read half a file. */
  setRewritten(md5: string, sql: string): void {
    const path = join(this.folder, REWRITTEN_FILE)
    writeFileSync(`${path}.new`, md5 + sql)
    chmodSync(`${path}.new`, 0o644)
    renameSync(`${path}.new`, path)
  }

  setTurn(turn: Turn, sessions: readonly number[] = []): void {
    writeSync(this.#turnFile, formatTurn(turn, sessions), 0)
  }
}

/** Starts a server on a new data directory, except on Windows. It doesn't keep this process alive once it is ready. */
export function launch(programs: string, settings: readonly string[]): Promise<{ folder: string; stop(): void }> {
  // PostgreSQL refuses to run as root. The user `postgres` would have access to the machine's real databases.
  const idOf = (flag: string) => Number(execFileSync('id', [flag, 'nobody'], { encoding: 'utf8' })) | 0
  const user = process.getuid?.() === 0 ? { uid: idOf('-u'), gid: idOf('-g') } : undefined
  const ctype = process.platform === 'darwin' ? 'en_US.UTF-8' : 'C.UTF-8'
  const args = [programs, parentFolder(), ctype, ...settings.flatMap((each) => ['-c', each])]
  // Variables such as PGDATA and PGPORT describe another server.
  const env = {
    PATH: `${process.env.PATH}:/usr/bin:/bin`,
    LD_LIBRARY_PATH: process.env.LD_LIBRARY_PATH,
    LC_ALL: 'C',
    TZ: 'UTC',
  }
  // A shell starts faster than Node, and Windows never gets here.
  const watchdog = spawn('/bin/sh', ['-c', WATCHDOG, 'quorum-sim', ...args], {
    ...user,
    env,
    cwd: '/',
    detached: true,
    stdio: ['pipe', 'ignore', 'pipe'],
  })
  const stop = () => void watchdog.stdin.destroy()
  return new Promise((resolve, reject) => {
    let log = ''
    const onOutput = (chunk: Buffer) => {
      log += chunk
      if (!log.includes('ready to accept connections')) return
      watchdog.stderr.off('data', onOutput).resume()
      for (const handle of [watchdog, watchdog.stdin, watchdog.stderr]) (handle as Socket).unref() // pipes are sockets
      resolve({ folder: /^folder: (.*)/m.exec(log)?.[1] ?? '', stop })
    }
    const fail = (error?: Error) => {
      stop()
      const who = user === undefined ? '' : ', as the user nobody'
      reject(new Error(`sim.postgres cannot start PostgreSQL from ${programs}${who}:\n${error?.message ?? log}`))
    }
    watchdog.on('error', fail).stderr.on('data', onOutput).on('end', fail)
  })
}

/** Each run copies a database, which is fastest in memory. `TMPDIR` may be too long for a socket, or closed to `nobody`. */
function parentFolder(): string {
  const { bavail = 0, bsize = 0 } = existsSync(MEMORY_FOLDER) ? statfsSync(MEMORY_FOLDER) : {}
  return bavail * bsize >= MEMORY_BYTES_MIN ? MEMORY_FOLDER : '/tmp'
}
