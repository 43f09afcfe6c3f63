/** `backup` and `restore` with nodes down, interrupted at each request, and run twice. */
import { chmodSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { Store } from '#key-value-service/store'
import { encodeBackup } from '#key-value-service/store/backup'
import { RESTORE_MARKER } from '#key-value-service/store/restore-epoch'
import { snapshotChunks } from '#key-value-service/store/snapshot'
import { saveBackup } from '#operations/backup/backup.node'
import { restoreBackup } from '#operations/backup/restore.node'
import { changeCodec, fieldsCodec } from '#streams-and-shards/stream/format'
import { STREAM, stream } from '#streams-and-shards/stream/value'
import { gateRuns } from '../../../harness/exhaustive.ts'
import { temporaryFolder } from '../../../harness/temporary-folder.ts'
import { notOnWindows } from '../../../harness/windows.ts'
import { type Interceptor, OperatedCluster } from '../../operated-cluster.ts'
import { readBackup } from '../read-backup.ts'

const bytes = (text: string) => new TextEncoder().encode(text)

/** A backup with plain keys and a stream that takes several requests. */
function sampleBackup(value = 'before'): Buffer {
  const store = new Store({ stream })
  for (const key of ['a', 'b']) store.apply(1, { kind: 'set', key: bytes(key), value: bytes(value) })
  const fields = fieldsCodec.encode([bytes('event'), new Uint8Array(140_000)])
  const change = changeCodec.encode({ kind: 'append', fields, isNew: true })
  for (let entry = 0; entry < 3; entry++) store.apply(1, { kind: 'other', key: bytes('orders'), type: STREAM, change })
  return Buffer.concat([...encodeBackup(snapshotChunks(store))])
}

/** The keys and values of a backup, without revisions. */
async function contentOf(backup: Uint8Array): Promise<readonly string[]> {
  const entries = (await readBackup(backup)).entries()
  return entries.map(({ key, value, changes = [] }) => Buffer.concat([key, value, ...changes]).toString('base64'))
}

let [folder, source, target] = ['', '', '']
beforeEach(() => {
  folder = temporaryFolder('backup')
  source = join(folder, 'source')
  target = join(folder, 'target')
  writeFileSync(source, sampleBackup())
  vi.spyOn(console, 'log').mockReturnValue()
  vi.spyOn(console, 'error').mockReturnValue()
  vi.spyOn(process.stderr, 'write').mockReturnValue(true) // progress
})
afterEach(() => {
  vi.restoreAllMocks()
  rmSync(folder, { recursive: true })
})

const backUp = (cluster: OperatedCluster, intercept?: Interceptor) =>
  cluster.run((requests) => saveBackup(requests, target), intercept)
const restore = (cluster: OperatedCluster, intercept?: Interceptor) =>
  cluster.run((requests) => restoreBackup(requests, source), intercept)
const put = (cluster: OperatedCluster, key: string) =>
  cluster.run((requests) => requests.retrying(`/keys/${key}`, { method: 'PUT', body: 'newer' }))

async function expectRestored(cluster: OperatedCluster): Promise<void> {
  await backUp(cluster)
  const isSame = `${await contentOf(readFileSync(target))}` === `${await contentOf(readFileSync(source))}`
  expect(isSame, 'the cluster has the keys of the backup, and no others').toBe(true)
}

/**
 * Delivers the first `count` requests that match, drops the response to the last of them, and delivers nothing after
 * it.
 */
function cutAfter(count: number, pattern = /./): Interceptor {
  let delivered = 0
  return async (request, send) => {
    if (delivered >= count) throw new TypeError('fetch failed')
    const isLast = pattern.test(request) && ++delivered === count
    const response = await send()
    if (isLast) throw new TypeError('fetch failed')
    return response
  }
}

gateRuns().describe.each([1, 4])('with %i shards', { timeout: 120_000 }, (shards) => {
  gateRuns().each([...'abc'])('restore and backup succeed right after %s crashed', async (id) => {
    const cluster = await OperatedCluster.start(shards)
    cluster.simulation.crash(id)
    await restore(cluster)
    await expectRestored(cluster)
  })

  test('both fail without a majority and with all nodes down, and change nothing', async () => {
    const cluster = await OperatedCluster.start(shards)
    writeFileSync(target, 'older')
    for (const ids of ['bc', 'a']) {
      for (const id of ids) cluster.simulation.crash(id)
      await expect(backUp(cluster)).rejects.toThrow(/^the backup failed: .*target is unchanged$/)
      await expect(restore(cluster)).rejects.toThrow(/^this run restored nothing: .*respond/)
    }
    expect([readdirSync(folder), readFileSync(target, 'utf8')]).toEqual([['source', 'target'], 'older'])
    for (const id of 'abc') cluster.simulation.restart(id)
    await cluster.pass(3_000)
    expect(await cluster.run((requests) => requests.get('/keys'))).toMatchObject({ keys: [] })
  })

  test('a restore that is interrupted after any write is finished by a second run', {
    tags: 'exhaustive',
  }, async () => {
    let interruptions = 0
    for (let isDone = false; !isDone; interruptions++) {
      const cluster = await OperatedCluster.start(shards)
      vi.mocked(console.log).mockClear()
      await expect(restore(cluster, cutAfter(interruptions + 1, /restore|transactions/))).rejects.toThrow()
      expect(console.log).not.toHaveBeenCalled()
      await restore(cluster).catch((error) => {
        expect(`${error}`, 'only the last response was lost').toContain('already has keys')
        isDone = true
      })
      await expectRestored(cluster)
    }
    expect(interruptions).toBeGreaterThan(6)
  })

  test('a restore is not resumed with another file, nor over a key that a client has changed', async () => {
    const cluster = await OperatedCluster.start(shards)
    await expect(restore(cluster, cutAfter(2, /transactions/))).rejects.toThrow('run the command again to resume')
    writeFileSync(source, sampleBackup('other'))
    await expect(restore(cluster)).rejects.toThrow('an incomplete restore of another file')
    writeFileSync(source, sampleBackup())
    await put(cluster, 'a')
    await expect(restore(cluster)).rejects.toThrow('another client wrote "a"')
    const read = (key: string) => cluster.run(async (requests) => (await requests.send(`/keys/${key}`)).text())
    expect([await read('a'), await read(RESTORE_MARKER)]).toEqual(['newer', expect.stringMatching(/^[\da-f]{64}$/)])
  })
})

gateRuns().each([3, 1])('a rejected restore ends no session in an empty shard, with %i replicas', async (copies) => {
  const cluster = await OperatedCluster.start(4, 'abc', copies)
  await put(cluster, 'a')
  await cluster.run(async (requests) => {
    const { session } = await requests.post<{ readonly session: number }>('/sessions', {})
    await expect(requests.post('/restore', { above: 1 })).rejects.toMatchObject({ status: 412 })
    const inSession = { session: `${session};serial=1;first-open=1` }
    const steps = [{ kind: 'get', key: 'b' }] // in another shard than the key a
    expect(await requests.post('/transactions', { steps }, inSession)).toMatchObject({ held: true })
  })
})

test('both fail while one shard has no replica that runs', { tags: 'exhaustive', timeout: 60_000 }, async () => {
  const cluster = await OperatedCluster.start(3, 'abc', 1)
  cluster.simulation.crash('c')
  await expect(backUp(cluster)).rejects.toThrow(/no running node has shard \d/)
  await expect(restore(cluster)).rejects.toThrow('some shards have no running node')
  expect(readdirSync(folder)).toEqual(['source'])
})

describe('a backup file', () => {
  /** Responds with the first half of a backup, and then calls `end`. */
  const half = (end: (body: ReadableStreamDefaultController) => void): Interceptor => {
    const start = (body: ReadableStreamDefaultController) => body.enqueue(sampleBackup().subarray(0, 200_000))
    return async () => new Response(new ReadableStream({ start, pull: end }))
  }

  gateRuns().each<[string, Parameters<typeof half>[0], string]>([
    ['breaks off', (body) => body.error(new Error('terminated')), 'stopped sending its response: terminated'],
    ['stalls', () => {}, 'no data for 30 s'],
    ['ends early', (body) => body.close(), 'truncated'],
  ])('is unchanged if the transfer %s', { timeout: 60_000 }, async (_, end, reason) => {
    writeFileSync(target, 'older')
    await expect(backUp(await OperatedCluster.start(1, 'a'), half(end))).rejects.toThrow(reason)
    expect([readdirSync(folder), readFileSync(target, 'utf8')]).toEqual([['source', 'target'], 'older'])
  })

  test('is downloaded again if the transfer breaks off, also while the node restarts', async () => {
    const cluster = await OperatedCluster.start(1, 'a')
    await restore(cluster)
    let requests = 0
    await backUp(cluster, (request, send) => {
      if (++requests === 1) return half((body) => body.error(new Error('terminated')))(request, send)
      return requests < 5 ? Promise.reject(new TypeError('fetch failed')) : send()
    })
    expect(await contentOf(readFileSync(target))).toEqual(await contentOf(readFileSync(source)))
    expect(readdirSync(folder)).toEqual(['source', 'target'])
  })

  test('is restored as it was verified, even if a new backup replaces it', async (context) => {
    notOnWindows(context, 'cannot replace a file that is open')
    const cluster = await OperatedCluster.start(1, 'a')
    writeFileSync(target, sampleBackup('other'))
    await restore(cluster, (request, send) => {
      if (request === 'POST /restore') renameSync(target, source)
      return send()
    })
    writeFileSync(source, sampleBackup())
    await expectRestored(cluster)
  })

  test('that is overwritten during a restore leaves the restore incomplete', async () => {
    const cluster = await OperatedCluster.start(1, 'a')
    const restoring = restore(cluster, (request, send) => {
      if (request === 'POST /restore') writeFileSync(source, sampleBackup('other'))
      return send()
    })
    await expect(restoring).rejects.toThrow(/was modified after it had been verified.*only a part of the backup/)
  })

  test('is whole after two concurrent runs, which also delete what a killed run left', async () => {
    writeFileSync(`${target}.${2 ** 30}-0123abcd.part`, 'of a process that is gone')
    const cluster = await OperatedCluster.start(1, 'a')
    await restore(cluster)
    await cluster.run((requests) => Promise.all([saveBackup(requests, target), saveBackup(requests, target)]))
    expect(await contentOf(readFileSync(target))).toHaveLength(3)
    expect(readdirSync(folder)).toEqual(['source', 'target'])
  })

  test('is private, even if it replaces a file that everyone can read', async (context) => {
    notOnWindows(context, 'has no file modes')
    const cluster = await OperatedCluster.start(1, 'a')
    await backUp(cluster)
    expect(statSync(target).mode & 0o777).toBe(0o600)
    chmodSync(target, 0o666)
    await backUp(cluster)
    expect(statSync(target).mode & 0o777).toBe(0o600)
  })
})
