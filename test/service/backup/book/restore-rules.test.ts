/** What `kv restore` promises. The cluster is a bare store behind the HTTP API, with a fixed clock. */

import { createHash } from 'node:crypto'
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { Store } from '#key-value-service/store'
import { encodeBackup } from '#key-value-service/store/backup'
import { snapshotChunks } from '#key-value-service/store/snapshot'
import { VirtualClock } from '#message-passing/virtual-clock'
import { AdminClient, AdminRequestError } from '#operations/admin/admin-client.node'
import { ClusterRequests } from '#operations/admin/cluster-requests.node'
import { restoreFromFile } from '#operations/backup/backup.node'
import { requireQuotaFor, restoreBackup } from '#operations/backup/restore.node'
import { withJsonOutput } from '#operations/cli/report.node'
import { temporaryFolder } from '../../../harness/temporary-folder.ts'
import { HttpClient, textOf } from '../../http/http-client.ts'
import { StreamingNode } from '../../streams/streaming-client.ts'

const LARGE = 'x'.repeat(20_000)
const DATA = ['XADD orders 1 seat 5', 'XADD orders 2 seat 6', 'EXPIRE orders 100', 'SET a 1 EX 200', `SET b ${LARGE}`]
const QUESTIONS = ['XLEN orders', 'EXPIRETIME orders', 'EXPIRETIME a', 'TTL b', 'STRLEN b', 'DBSIZE']
const RESTORED = ':2 :100 :200 :-1 :20000 :3'

let [folder, file] = ['', '']
beforeEach(() => {
  folder = temporaryFolder('restore-rules')
  file = join(folder, 'backup')
  for (const stream of ['log', 'error'] as const) vi.spyOn(console, stream).mockReturnValue()
})
afterEach(() => {
  vi.restoreAllMocks()
  rmSync(folder, { recursive: true })
})

const backupOf = (node: StreamingNode) => Buffer.concat([...encodeBackup(node.service.capture())])

async function ask(node: StreamingNode, ...lines: string[]): Promise<string> {
  return (await node.client().ask(lines.map((line) => `${line}\r\n`).join(''))).trim().replaceAll('\r\n', ' ')
}

async function saveBackupOf(...lines: string[]): Promise<void> {
  const node = new StreamingNode()
  await ask(node, ...lines)
  writeFileSync(file, backupOf(node))
}

/** `status` is the node's answer to `GET /cluster`. `mayWrite` is called before each transaction, with its number. */
function restore(node: StreamingNode, status = {}, mayWrite = async (_count: number) => true): Promise<void> {
  const client = new HttpClient(node.service)
  let writes = 0
  const fetch = async (url: string, { method = 'GET', headers, body = '' }: RequestInit) => {
    const { pathname, search } = new URL(url)
    if (pathname === '/restore') return Response.json({ revision: 1 }) // only a replica supports this
    if (pathname === '/cluster') return Response.json(status)
    if (pathname === '/backup') return new Response(backupOf(node))
    if (pathname === '/transactions' && !(await mayWrite(++writes))) return Response.json({}, { status: 400 })
    const given = { headers: Object.fromEntries(new Headers(headers)), body: String(body) }
    const response = client.ask(`${method} ${pathname}${search}`, given)
    return new Response(textOf(response), { status: response.status })
  }
  const nodes = [{ id: 'a', forHttp: { host: 'a', port: 1 } }]
  return restoreFromFile(new AdminClient(1, undefined, { pass: { headers: {}, fetch }, nodes }), file)
}

test.each([{}, { quotaBytes: 30_000 }, { shards: 2 }])(
  'a restore into the cluster %j sets every TTL, and deletes the keys that have expired',
  async (status) => {
    await saveBackupOf(...DATA, 'SET short 1 EX 10', 'XADD brief 1 seat 7', 'EXPIRE brief 10')
    const node = new StreamingNode()
    node.service.nowMs = 50_000
    await restore(node, status)
    expect(await ask(node, ...QUESTIONS)).toBe(RESTORED)
  },
)

test.each([2, 3, 4, 5, 6])('a restore that stops at write %i leaves its marker, and resumes', async (last) => {
  await saveBackupOf(...DATA)
  const node = new StreamingNode()
  await expect(restore(node, {}, async (count) => count < last)).rejects.toThrow('run the command again')
  expect(await ask(node, 'EXISTS quorum:restore')).toBe(':1')
  await restore(node)
  expect(await ask(node, ...QUESTIONS)).toBe(RESTORED)
})

test.each([false, true])('a client may repeat its announcement during a restore (resumed: %s)', async (isResumed) => {
  const key = 'txn:running:00000000-0000-4000-8000-000000000000'
  await saveBackupOf(...DATA, `SET ${key} 1 EX 30`)
  const node = new StreamingNode()
  const announce = async (count: number) => {
    if (count === 2) await ask(node, `SET ${key} 2 EX 30`)
    return count < 2 || !isResumed
  }
  if (isResumed) await expect(restore(node, {}, announce)).rejects.toThrow('run the command again')
  await restore(node, {}, isResumed ? undefined : announce)
  expect(await ask(node, `TTL ${key}`, `DEL ${key}`, ...QUESTIONS)).toBe(`:30 :1 ${RESTORED}`)
})

test('a restore does not overwrite an application’s key that resembles an announcement', async () => {
  const key = 'job:running:00000000-0000-4000-8000-000000000000'
  await saveBackupOf(...DATA, `SET ${key} old EX 30`)
  const node = new StreamingNode()
  const interfere = async (count: number) => count !== 2 || (await ask(node, `SET ${key} new EX 30`)) !== ''
  await expect(restore(node, {}, interfere)).rejects.toThrow('another client wrote')
  await expect(restore(node), 'when resumed').rejects.toThrow(`another client wrote "${key}"`)
  expect(await ask(node, `GET ${key}`)).toBe('$3 new')
})

test('a restore rejects a cluster with keys, or with a part of another backup', async () => {
  const [used, partial] = [new StreamingNode(), new StreamingNode()]
  await saveBackupOf(...DATA)
  await ask(used, 'SET other 1')
  await expect(restore(used)).rejects.toThrow('already has keys')
  await expect(restore(partial, {}, async (count) => count < 2)).rejects.toThrow()
  await saveBackupOf('SET a 2')
  await expect(restore(partial)).rejects.toThrow('incomplete restore of another file')
  expect([await ask(used, 'DBSIZE'), await ask(partial, 'DBSIZE')]).toEqual([':1', ':1'])
})

test.each([
  ['SET a mine', 'GET a', '$4 mine'],
  ['XADD orders 0-1 my entry', 'XLEN orders', ':1'],
])('a restore stops instead of overwriting the concurrent write %s', async (write, read, reply) => {
  await saveBackupOf(...DATA)
  const node = new StreamingNode()
  const interfere = async (count: number) => count !== 2 || (await ask(node, write)) !== ''
  await expect(restore(node, {}, interfere)).rejects.toThrow('another client wrote')
  expect(await ask(node, read)).toBe(reply)
})

test('a restore writes nothing from a file that is missing, cut off or damaged', async () => {
  const [old, node] = [new StreamingNode(), new StreamingNode()]
  await expect(restore(node)).rejects.toMatchObject({ code: 'USAGE' })
  await ask(old, ...DATA)
  for (const bytes of [backupOf(old).subarray(0, -1), backupOf(old).fill('y', 10_000, 10_001)]) {
    writeFileSync(file, bytes)
    await expect(restore(node)).rejects.toThrow(file)
  }
  expect(await ask(node, 'DBSIZE')).toBe(':0')
})

test('a restore is not resumed over a key that a client has changed', async () => {
  await saveBackupOf(...DATA)
  const node = new StreamingNode()
  await expect(restore(node, {}, async (count) => count < 2)).rejects.toThrow()
  await ask(node, 'SET a 2')
  await expect(restore(node)).rejects.toThrow('another client wrote "a"')
})

test('a restore stays incomplete if its file is overwritten meanwhile', async () => {
  await saveBackupOf('SET a 1', 'SET b 1')
  const node = new StreamingNode()
  const overwrite = async (count: number) => count > 1 || saveBackupOf('SET a 2', 'SET b 2').then(() => true)
  await expect(restore(node, { shards: 2 }, overwrite)).rejects.toThrow('was modified after it had been verified')
  expect(await ask(node, 'EXISTS quorum:restore')).toBe(':1')
})

test('a backup that was taken during a restore causes a warning, and leaves no marker', async () => {
  await saveBackupOf('SET quorum:restore abc', 'SET a 1')
  const node = new StreamingNode()
  await restore(node)
  expect(await ask(node, 'KEYS *')).toBe('*1 $1 a')
  expect(console.error).toHaveBeenCalledWith(expect.stringContaining('may lack keys'))
})

test.each([
  [DATA, 'supports only plain values'],
  [['SET a 1', `SET b ${LARGE}`, 'SET c 1'], '"b" with 20000 bytes'],
])('a restore into etcd writes nothing if one value does not fit (%#)', async (lines, reason) => {
  await saveBackupOf(...lines)
  const node = new StreamingNode()
  await expect(restore(node, { transactionMax: { keys: 128, bytes: 20_000 } })).rejects.toThrow(reason)
  expect(await ask(node, 'DBSIZE')).toBe(':0')
})

test('a restore that is resumed with a larger quota sets the TTLs that the first run had put off', async () => {
  await saveBackupOf(...DATA)
  const node = new StreamingNode()
  const untilValuesAreWritten = async () => (await ask(node, 'EXISTS a')) === ':0'
  await expect(restore(node, { quotaBytes: 30_000 }, untilValuesAreWritten)).rejects.toThrow('run the command again')
  await restore(node)
  expect(await ask(node, ...QUESTIONS)).toBe(RESTORED)
})

test('a resumed restore deletes its marker, even if one transaction writes the rest', async () => {
  await saveBackupOf('SET a 1', 'SET b 1')
  const node = new StreamingNode()
  await expect(restore(node, { shards: 2 }, async (count) => count < 2)).rejects.toThrow()
  await withJsonOutput(() => restore(node))
  expect(JSON.parse(vi.mocked(console.log).mock.lastCall?.[0])).toMatchObject({ file, keys: 2, resumed: true })
  expect(await ask(node, 'EXISTS quorum:restore', 'DBSIZE')).toBe(':0 :2')
})

test.each([
  ['XADD orders 2 seat 6', ['XADD orders 1 seat 5']],
  ['XGROUP CREATE orders billing 0', ['XADD orders 1 seat 5']],
  // These writes make the stream one piece longer than it is in the backup.
  ['XADD orders 1 seat 5', ['XGROUP CREATE orders billing 0 MKSTREAM']],
  ['XREADGROUP GROUP billing ada STREAMS orders >', ['XADD orders 1 seat 5', 'XGROUP CREATE orders billing 0']],
])('a restore is not resumed after a client’s %s', async (write, lines) => {
  await saveBackupOf(...lines)
  const node = new StreamingNode()
  await restore(node)
  const hash = createHash('sha256').update(readFileSync(file)).digest('hex')
  await ask(node, `SET quorum:restore ${hash}`, write)
  await expect(restore(node)).rejects.toThrow('another client wrote "orders"')
})

test('a restore of more keys than fit in a transaction has a marker, and writes every key with its TTL', async () => {
  await saveBackupOf(...Array.from('abcde', (key) => `SET ${key} ${key} EX 200`))
  const [node, status] = [new StreamingNode(), { transactionMax: { keys: 3, bytes: 1_000 }, quotaBytes: 1_000 }]
  await expect(restore(node, status, async (count) => count < 3)).rejects.toThrow()
  expect(await ask(node, 'DBSIZE'), 'two keys and the marker').toBe(':3')
  await restore(node, status)
  expect(await ask(node, ...Array.from('abcde', (key) => `EXPIRETIME ${key}`), 'DBSIZE')).toBe(`${':200 '.repeat(5)}:5`)
})

test('a restore continues above the highest revision of any shard', async () => {
  const shards = [5, 9, 7].flatMap((revision) => {
    const store = new Store()
    store.add(1, revision, [])
    return [...snapshotChunks(store)]
  })
  writeFileSync(file, Buffer.concat([...encodeBackup(shards)]))
  const ask = vi.fn(async (_path: string, _init?: RequestInit) => Response.json({ keys: [], revision: 1 }))
  await withJsonOutput(() => restoreFromFile({ ask }, file))
  expect(JSON.parse(vi.mocked(console.log).mock.lastCall?.[0])).toMatchObject({ backupRevision: 9, revision: 1 })
  expect(ask.mock.calls.find(([path]) => path === '/restore')?.[1]?.body).toBe('{"above":9}')
})

test.each(['unknown type', 'too long'])(
  'a restore uses the headroom, and fails if a step is refused as %s',
  async (refused) => {
    await saveBackupOf('SET a 1')
    const response = { keys: [], session: 1, held: true, answers: [null, { refused }] }
    const ask = vi.fn(async (_path: string, _init?: RequestInit) => Response.json(response))
    await expect(restoreFromFile({ ask }, file)).rejects.toThrow('the restore failed')
    expect(ask.mock.lastCall?.[1]?.headers).toMatchObject({ headroom: 'true' })
  },
)

test.each([1, 4])('a backup fits %i shards up to their quota, their headroom and one more write each', (shards) => {
  const largest = { key: new Uint8Array(1), value: new Uint8Array(35) }
  const limit = shards * ((16 + 1 + 10) * 2 ** 20 + 100) + 128
  const check = (usedBytes: number) => () =>
    requireQuotaFor(
      { keys: 9, revision: 1, hasMarker: false, isProtected: false, usedBytes, expiryBytes: 128, largest },
      { shards, quotaBytes: 16 * 2 ** 20 },
      'monday',
    )
  expect(check(limit - 1)).not.toThrow()
  expect(check(limit)).toThrow('nothing was restored')
})

test('a restore writes its largest batch after the other values, and the TTLs last if space is short', async () => {
  await saveBackupOf('SET a 1 EX 200', 'SET b 12345', 'SET c 1', 'XADD orders 1 seat 5')
  const [node, seen] = [new StreamingNode(), new Set<string>()]
  await restore(node, { quotaBytes: 2_000 }, async () => {
    seen.add(await ask(node, 'EXISTS orders', 'EXISTS b', 'EXPIRETIME a'))
    return true
  })
  expect([...seen]).toEqual([':0 :0 :-2', ':1 :0 :-2', ':1 :1 :-1', ':1 :1 :200'])
})

/** Saves a backup with keys whose values have these sizes in KiB. */
function saveBackupWith(sizes: readonly number[]): void {
  const store = new Store()
  for (const [at, kib] of sizes.entries())
    store.apply(1, { kind: 'set', key: Buffer.from(`k${at}`), value: new Uint8Array(kib * 1_024) })
  writeFileSync(file, Buffer.concat([...encodeBackup(snapshotChunks(store))]))
}

/** An empty cluster that accepts every write. `writes` has the number of steps in each transaction. */
function acceptingCluster(statusAfter: (restores: number) => object = () => ({})) {
  const writes: number[] = []
  let restores = 0
  const ask = async (path: string, { body }: RequestInit = {}) => {
    if (path === '/restore') restores += 1
    if (path === '/transactions') writes.push(JSON.parse(String(body)).steps.length)
    const json = async () => ({ keys: [], session: 1, held: true, answers: [], ...statusAfter(restores) })
    return { json } as Response // much cheaper than a real one
  }
  return { ask, writes }
}

test('a restore of a few keys with over 256 KiB in total takes several transactions, and has a marker', async () => {
  saveBackupWith([129, 129])
  const cluster = acceptingCluster()
  await restoreFromFile(cluster, file)
  expect(cluster.writes).toEqual([1, 1, 1, 1])
})

test('a backup from a pipe is kept intact, although it takes several reads', async () => {
  saveBackupWith([257])
  const handle = await open(file)
  await handle.close()
  vi.spyOn(Object.getPrototypeOf(handle), 'stat').mockResolvedValue({ isFile: () => false })
  const cluster = acceptingCluster()
  await restoreFromFile(cluster, file)
  expect(cluster.writes).toEqual([1])
})

test.each([
  [2_000, 'ok', 1, 0],
  [1_000, 'ok', 1, 1],
  [-(2 ** 24), 'nothing was restored', 0, 0], // stands for a backup that exceeds even the headroom
])(
  'if beginning a restore of 1 KiB changes the quota to %i, it reports "%s"',
  async (quota, text, writes, warnings) => {
    saveBackupWith([1])
    const [cluster, clock] = [
      acceptingCluster((restores) => ({ quotaBytes: restores < 2 ? 500 : quota })),
      new VirtualClock(),
    ]
    vi.spyOn(clock, 'schedule').mockImplementation((ms, wake) => {
      if (ms <= 100) queueMicrotask(wake) // skips the pauses between polls, and never times out
      return () => {}
    })
    const result = await restoreBackup(new ClusterRequests(cluster, clock), file).then(() => 'ok', String)
    const warned = vi.mocked(console.error).mock.calls.filter(([line]) => String(line).includes('fills the cluster'))
    expect([result, cluster.writes.length, warned.length]).toEqual([expect.stringContaining(text), writes, warnings])
  },
)

test('a restore into shards starts no more writes after one has failed', async () => {
  saveBackupWith(Array.from({ length: 100 }, () => 0))
  const cluster = acceptingCluster(() => ({ shards: 2 }))
  const ask: typeof cluster.ask = (path, init) => {
    const isFailing = path === '/transactions' && cluster.writes.length === 1
    return cluster
      .ask(path, init)
      .then((response) => (isFailing ? Promise.reject(new AdminRequestError('full', 507)) : response))
  }
  await expect(restoreFromFile({ ask }, file)).rejects.toMatchObject({
    status: 507,
    message: expect.stringContaining('the restore failed: full'),
  })
  expect(cluster.writes.length, 'the marker, and one write in each session').toBeLessThanOrEqual(1 + 64)
})
