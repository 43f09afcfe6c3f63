/**
 * Third-party Redis Cluster clients behind one interface. Each uses its own routing, and its own scan if it has one.
 */
import { execFile, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { promisify } from 'node:util'
import { Cluster } from 'ioredis'
import { createCluster } from 'redis'

export interface ClusterClient {
  set(key: string, value: string): Promise<unknown>
  get(key: string): Promise<unknown>
  /** Scans the whole cluster, and keeps duplicates. */
  scan(pattern: string): Promise<readonly string[]>
  /** The number of keys in the whole cluster. */
  dbSize(): Promise<number>
  /** Adds an entry with `XADD` and returns its ID. */
  append(stream: string): Promise<unknown>
  /** Returns the IDs of all entries, using `XREAD`. */
  read(stream: string): Promise<readonly string[]>
  createGroup(stream: string, group: string): Promise<unknown>
  /** Returns the IDs of the entries that are new to the group, using `XREADGROUP`. */
  readGroup(stream: string, group: string): Promise<readonly string[]>
  close(): unknown
}

export interface ClientLibrary {
  readonly name: string
  /** Explains why the client can't run on this machine, if it can't. */
  readonly missing?: string | undefined
  connect(ports: readonly number[]): Promise<ClusterClient>
}

const HOST = '127.0.0.1'
const PAGE_KEYS = 10
/** GLIDE's defaults are a few hundred milliseconds, which a busy machine exceeds. */
const TIMEOUT_MS = 10_000
/** Debian installs python3-redis for this interpreter, which may not be the first one on the PATH. */
const PYTHON = '/usr/bin/python3'

const sum = (counts: readonly number[]) => counts.reduce((total, count) => total + count, 0)

/** Collects the stream IDs in a reply, whatever its nesting. No test uses a key or value that looks like an ID. */
function entryIds(reply: unknown): readonly string[] {
  return JSON.stringify(reply).match(/\d{10,}-\d+/g) ?? []
}

async function connectIoredis(ports: readonly number[]): Promise<ClusterClient> {
  const nodes = ports.map((port) => ({ host: HOST, port }))
  const client = new Cluster(nodes, { lazyConnect: true, slotsRefreshTimeout: TIMEOUT_MS })
  client.on('error', () => {}) // the client reconnects, and failed commands reject
  await client.connect()
  return {
    set: (key, value) => client.set(key, value),
    get: (key) => client.get(key),
    async scan(match) {
      const keys: string[] = []
      for (const master of client.nodes('master'))
        for await (const page of master.scanStream({ match, count: PAGE_KEYS })) keys.push(...page)
      return keys
    },
    dbSize: async () => sum(await Promise.all(client.nodes('master').map((master) => master.dbsize()))),
    append: (stream) => client.xadd(stream, '*', 'seat', '12'),
    read: (stream) => client.xread('STREAMS', stream, '0').then(entryIds),
    createGroup: (stream, group) => client.xgroup('CREATE', stream, group, '0'),
    readGroup: (stream, group) => client.xreadgroup('GROUP', group, 'ada', 'STREAMS', stream, '>').then(entryIds),
    close: () => client.disconnect(),
  }
}

async function connectNodeRedis(ports: readonly number[]): Promise<ClusterClient> {
  const rootNodes = ports.map((port) => ({ url: `redis://${HOST}:${port}` }))
  const client = createCluster({ rootNodes, useReplicas: true })
  client.on('error', () => {}) // the client reconnects, and failed commands reject
  await client.connect()
  return {
    set: (key, value) => client.set(key, value),
    get: (key) => client.get(key),
    async scan(pattern) {
      const keys: string[] = []
      for await (const page of client.scanIterator({ MATCH: pattern, COUNT: PAGE_KEYS })) keys.push(...page)
      return keys
    },
    dbSize: () => client.dbSize(),
    append: (stream) => client.xAdd(stream, '*', { seat: '12' }),
    read: (key) => client.xRead({ key, id: '0' }).then(entryIds),
    createGroup: (stream, group) => client.xGroupCreate(stream, group, '0'),
    readGroup: (key, group) => client.xReadGroup(group, 'ada', { key, id: '>' }).then(entryIds),
    close: () => client.destroy(),
  }
}

async function connectGlide(ports: readonly number[]): Promise<ClusterClient> {
  // Fails to load on Windows.
  const { ClusterScanCursor, GlideClusterClient, Logger } = await import('@valkey/valkey-glide')
  Logger.setLoggerConfig('off')
  const client = await GlideClusterClient.createClient({
    addresses: ports.map((port) => ({ host: HOST, port })),
    requestTimeout: TIMEOUT_MS,
    advancedConfiguration: { connectionTimeout: TIMEOUT_MS },
  })
  return {
    set: (key, value) => client.set(key, value),
    get: (key) => client.get(key),
    async scan(match) {
      const keys: string[] = []
      for (let cursor = new ClusterScanCursor(); !cursor.isFinished();) {
        const [next, page] = await client.scan(cursor, { match, count: PAGE_KEYS })
        keys.push(...page.map(String))
        cursor = next
      }
      return keys
    },
    dbSize: () => client.dbsize(),
    append: (stream) => client.xadd(stream, [['seat', '12']]),
    read: (stream) => client.xread({ [stream]: '0' }).then(entryIds),
    createGroup: (stream, group) => client.xgroupCreate(stream, group, '0'),
    readGroup: (stream, group) => client.xreadgroup(group, 'ada', { [stream]: '>' }).then(entryIds),
    close: () => client.close(),
  }
}

async function connectRedisPy(ports: readonly number[]): Promise<ClusterClient> {
  const script = join(import.meta.dirname, 'redis-py-client.py')
  const child = spawn(PYTHON, [script, ...ports.map(String)], { stdio: ['pipe', 'pipe', 'pipe'] })
  const closed = once(child, 'close')
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]()
  let stderr = ''
  child.stderr.on('data', (text) => {
    stderr += text
  })
  child.stdin.on('error', () => {}) // the next call reports the exit
  const operation =
    (name: string) =>
    async (...args: readonly string[]) => {
      child.stdin.write(`${JSON.stringify([name, ...args])}\n`)
      const line = await lines.next()
      if (line.done) throw new Error(`redis-py exited with code ${(await closed)[0]}: ${stderr}`)
      const { result, error } = JSON.parse(line.value)
      if (error !== undefined) throw new Error(`redis-py raised ${error}`)
      return result
    }
  return {
    set: operation('set'),
    get: operation('get'),
    scan: operation('scan'),
    dbSize: operation('dbSize'),
    append: operation('append'),
    read: operation('read'),
    createGroup: operation('createGroup'),
    readGroup: operation('readGroup'),
    close: () => child.kill() && closed,
  }
}

/** Runs `redis-cli` and returns its output lines. Rejects if it exits with an error. */
export async function redisCli(...args: readonly string[]): Promise<readonly string[]> {
  const { stdout } = await promisify(execFile)('redis-cli', args)
  return stdout.split('\n').filter((line) => line !== '')
}

/** `redis-cli` keeps no state between calls. It uses the first port, so that node must stay up. */
async function connectRedisCli([first]: readonly number[]): Promise<ClusterClient> {
  const at = (port: unknown, ...args: readonly string[]) => redisCli('-c', '-h', HOST, '-p', String(port), ...args)
  const call = (...words: readonly string[]) => at(first, ...words)
  const expectOk = async (...words: readonly string[]) => {
    const reply = (await call(...words)).join()
    if (reply !== 'OK') throw new Error(`redis-cli printed "${reply}"`)
  }
  const onMasters = async (...args: readonly string[]) => {
    const masters = (await at(first, 'CLUSTER', 'NODES')).filter((line) => /master - .* connected/.test(line))
    return (await Promise.all(masters.map((line) => at(/:(\d+)@/.exec(line)?.[1], ...args)))).flat()
  }
  return {
    set: (key, value) => expectOk('SET', key, value),
    get: async (key) => (await call('GET', key))[0],
    scan: (pattern) => onMasters('--scan', '--pattern', pattern),
    dbSize: async () => sum((await onMasters('DBSIZE')).map(Number)),
    append: async (stream) => (await call('XADD', stream, '*', 'seat', '12'))[0],
    read: (stream) => call('XREAD', 'STREAMS', stream, '0').then(entryIds),
    createGroup: (stream, group) => expectOk('XGROUP', 'CREATE', stream, group, '0'),
    readGroup: (stream, group) => call('XREADGROUP', 'GROUP', group, 'ada', 'STREAMS', stream, '>').then(entryIds),
    close: () => {},
  }
}

function unlessRuns(program: string, args: readonly string[], reason: string): string | undefined {
  return spawnSync(program, args).status === 0 ? undefined : reason
}

export const REDIS_CLI: ClientLibrary = {
  name: 'redis-cli',
  missing: unlessRuns(
    'redis-cli',
    ['--version'],
    'redis-cli is not on the PATH, so it was not tested: install redis-tools',
  ),
  connect: connectRedisCli,
}

export const LIBRARIES: readonly ClientLibrary[] = [
  { name: 'ioredis', connect: connectIoredis },
  { name: 'node-redis', connect: connectNodeRedis },
  {
    name: 'GLIDE',
    missing: process.platform === 'win32' ? 'GLIDE has no build for Windows, so it was not tested' : undefined,
    connect: connectGlide,
  },
  {
    name: 'redis-py',
    missing: unlessRuns(
      PYTHON,
      ['-c', 'import redis.cluster'],
      `${PYTHON} can't import redis, so redis-py was not tested: install python3-redis`,
    ),
    connect: connectRedisPy,
  },
  REDIS_CLI,
]
