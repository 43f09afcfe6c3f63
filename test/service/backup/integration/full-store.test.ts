/** What a cluster held restores into an identical one, however far it was above its quota. */
import { readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { saveBackup } from '#operations/backup/backup.node'
import { restoreBackup } from '#operations/backup/restore.node'
import { changeCodec, fieldsCodec } from '#streams-and-shards/stream/format'
import { gateRuns } from '../../../harness/exhaustive.ts'
import { temporaryFolder } from '../../../harness/temporary-folder.ts'
import { OperatedCluster } from '../../operated-cluster.ts'
import { readBackup } from '../read-backup.ts'

const QUOTA = 50_000
const HEADROOM = { headroom: 'true' }

let [folder, file] = ['', '']
beforeEach(() => {
  folder = temporaryFolder('full-store')
  file = join(folder, 'backup')
  for (const stream of ['log', 'error'] as const) vi.spyOn(console, stream).mockReturnValue()
  vi.spyOn(process.stderr, 'write').mockReturnValue(true) // progress
})
afterEach(() => {
  vi.restoreAllMocks()
  rmSync(folder, { recursive: true })
})

const start = (shards: number, quotaBytes = QUOTA) => OperatedCluster.start(shards, 'a', 1, quotaBytes)
const set = (key: string, length: number) => ({ kind: 'set', key, value: 'x'.repeat(length) })

/** Returns whether the cluster had room for the steps. */
function write(cluster: OperatedCluster, steps: readonly object[], headers = {}): Promise<boolean> {
  return cluster
    .run((requests) => requests.post('/transactions', { steps }, headers))
    .then(
      () => true,
      (error) => (error.status === 507 ? false : Promise.reject(error)),
    )
}

/** Backs up the cluster, and returns each key with its size and its expiry time. */
async function backUp(cluster: OperatedCluster): Promise<string> {
  await cluster.run((requests) => saveBackup(requests, file))
  const entries = (await readBackup(readFileSync(file))).entries()
  const described = entries.map(({ key, value, changes = [], expiresAtMs }) => {
    return `${Buffer.from(key)} ${Buffer.concat([value, ...changes]).length} ${expiresAtMs}`
  })
  return described.join('\n')
}

async function expectRestorable(full: OperatedCluster, empty: OperatedCluster): Promise<void> {
  const held = await backUp(full)
  await empty.run((requests) => restoreBackup(requests, file))
  expect((await backUp(empty)) === held, 'both clusters have the same keys').toBe(true)
  expect(await write(empty, [set('{a}more', 1)]), 'the quota still applies').toBe(false)
}

gateRuns().each([1, 2])('a full cluster with %i shards and a stream restores, with a warning', async (shards) => {
  const full = await start(shards)
  const fields = fieldsCodec.encode([Buffer.from('seat'), new Uint8Array(1_000)])
  const changeBase64 = Buffer.from(changeCodec.encode({ kind: 'append', fields, isNew: true })).toString('base64')
  await write(full, [{ kind: 'other', key: '{a}orders', type: 'stream', changeBase64 }])
  for (const tag of 'ab') for (let key = 0; await write(full, [set(`{${tag}}${key}`, 9_000)]); key++);
  await expectRestorable(full, await start(shards))
  expect(console.error).toHaveBeenCalledWith(expect.stringContaining("fills the cluster's storage quota"))
})

test('a store restores although a large write took it beyond its headroom', {
  tags: 'exhaustive',
  timeout: 60_000,
}, async () => {
  const full = await start(1)
  for (let key = 0; key < 52; key++) await write(full, [set(`later:${key}`, 200_000)], HEADROOM)
  expect(await write(full, [set('first', 900_000)], HEADROOM)).toBe(true)
  expect(await write(full, [set('more', 1)], HEADROOM)).toBe(false)
  await expectRestorable(full, await start(1))
})

test('a store restores although TTLs took it beyond its headroom', {
  tags: 'exhaustive',
  timeout: 60_000,
}, async () => {
  const full = await start(1)
  const keys = Array.from({ length: 1_000 }, (_, key) => `key:${key}`)
  for (const part of [keys.slice(0, 500), keys.slice(500)])
    await write(
      full,
      part.map((key) => set(key, 1)),
      HEADROOM,
    )
  for (let key = 0; await write(full, [set(`later:${key}`, 50_000)], HEADROOM); key++);
  for (let key = 0; key < 1_000; key += 500)
    await write(
      full,
      keys.slice(key, key + 500).map((each) => ({ kind: 'expire', key: each, atMs: 2 ** 50 })),
    )
  await expectRestorable(full, await start(1))
})

test('a backup that no such cluster could have held is rejected before any write', {
  tags: 'exhaustive',
  timeout: 60_000,
}, async () => {
  const [large, small] = [await start(1, 0), await start(1)]
  for (let key = 0; key < 13; key++) await write(large, [set(`${key}`, 900_000)])
  await backUp(large)
  await expect(small.run((requests) => restoreBackup(requests, file))).rejects.toThrow(
    `needs at least 11700848 bytes, but the cluster's storage quota is ${QUOTA}; nothing was restored`,
  )
  expect(await backUp(small)).toBe('')
})

test('the header Headroom adds no answer to a transaction, and must be true or false', async () => {
  const cluster = await start(1)
  const body = { guards: [{ key: 'a', exists: true }], steps: [], otherwise: [{ kind: 'get', key: 'a' }] }
  const post = (headroom: string) => cluster.run((requests) => requests.post('/transactions', body, { headroom }))
  expect(await post('true')).toMatchObject({ held: false, answers: [null] })
  await expect(post('yes')).rejects.toThrow('Headroom must be true or false, got "yes"')
})
