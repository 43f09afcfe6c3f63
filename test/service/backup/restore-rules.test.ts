/** What `kv restore` promises. The cluster is a bare store behind the HTTP API, with a fixed clock. */
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { encodeBackup } from '#key-value-service/store/backup'
import { AdminClient } from '#operations/admin/admin-client.node'
import { restoreFromFile } from '#operations/backup/backup.node'
import { temporaryFolder } from '../../harness/temporary-folder.ts'
import { HttpClient, textOf } from '../http/http-client.ts'
import { StreamingNode } from '../streams/streaming-client.ts'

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

test('a restore writes nothing from a file that is cut off or damaged', async () => {
  const [old, node] = [new StreamingNode(), new StreamingNode()]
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
