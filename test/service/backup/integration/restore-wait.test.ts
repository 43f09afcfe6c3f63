/** A restore that waits for a key that raced with `FLUSHALL`, while nodes fail and at the storage quota. */
import { beforeEach, expect, test, vi } from 'vitest'
import { saveBackup } from '#operations/backup/backup.node'
import { restoreBackup } from '#operations/backup/restore.node'
import { gateRuns } from '../../../harness/exhaustive.ts'
import { captureOutput, newFolder } from '../../deployment/cluster-folders.ts'
import { type Interceptor, OperatedCluster } from '../../operated-cluster.ts'

const ANNOUNCEMENT = 'txn:running:00000000-0000-4000-8000-000000000000'
const QUOTA = 20_000

let file = ''
beforeEach(() => {
  captureOutput()
  const progress = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  file = newFolder()
  return () => progress.mockRestore()
})

const put = (cluster: OperatedCluster, target: string, body = '1') =>
  cluster.run((requests) => requests.retrying(`/keys/${target}`, { method: 'PUT', body }))
const announce = (cluster: OperatedCluster, ttlMs: number) => put(cluster, `${ANNOUNCEMENT}?expiresAfterMs=${ttlMs}`)
const restore = (cluster: OperatedCluster, intercept?: Interceptor) =>
  cluster.run((requests) => restoreBackup(requests, file), intercept)

async function keysOf(cluster: OperatedCluster): Promise<readonly string[]> {
  type Page = { readonly keys: readonly { readonly key: string }[] }
  return (await cluster.run((requests) => requests.get<Page>('/keys'))).keys.map(({ key }) => key)
}

/** Restores a backup of the keys a and b into a cluster with an announcement. The nodes `ids` crash after a second. */
async function restoreDuringCrash(cluster: OperatedCluster, ids: string, ttlMs: number): Promise<void> {
  const old = await OperatedCluster.start(1, 'a')
  for (const key of 'ab') await put(old, key)
  await old.run((requests) => saveBackup(requests, file))
  await announce(cluster, ttlMs)
  const { simulation } = cluster
  for (const id of ids) simulation.at(simulation.nowMs + 1_000, () => simulation.crash(id))
  await restore(cluster)
}

/** Fills the store with keys that start with `prefix`. With several shards, the prefix needs a hash tag. */
async function fill(cluster: OperatedCluster, prefix: string, query = ''): Promise<void> {
  const filling = async () => {
    for (let key = 0; key < 10; key++) await put(cluster, `${prefix}${key}${query}`, 'x'.repeat(QUOTA / 2))
  }
  await expect(filling()).rejects.toMatchObject({ status: 507 })
}

const startWithQuota = (shards: number) => OperatedCluster.start(shards, 'a', 1, QUOTA)

/** Returns a cluster whose shards are all full, after saving its backup. */
async function backUpFullCluster(shards: number): Promise<OperatedCluster> {
  const cluster = await startWithQuota(shards)
  for (const tag of 'abcd'.slice(0, shards)) await fill(cluster, `{${tag}}`)
  await cluster.run((requests) => saveBackup(requests, file))
  return cluster
}

gateRuns().describe.each([1, 4])('with %i shards', { timeout: 120_000 }, (shards) => {
  test.each([...'abc'])(
    'a restore waits for an announcement although %s crashes meanwhile',
    { tags: 'exhaustive' },
    async (id) => {
      const cluster = await OperatedCluster.start(shards)
      await restoreDuringCrash(cluster, id, shards === 1 ? 30_000 : 5_000) // shards are slower to simulate
      expect(await keysOf(cluster)).toEqual(['a', 'b'])
    },
  )

  test('a restore that loses the majority during its wait writes nothing, and succeeds later', async () => {
    const cluster = await OperatedCluster.start(shards)
    await expect(restoreDuringCrash(cluster, 'bc', 5_000)).rejects.toMatchObject({ code: 'NO_ANSWER', status: 503 })
    cluster.simulation.restart('b')
    expect(await keysOf(cluster)).toEqual([])
    await restore(cluster)
    expect(await keysOf(cluster)).toEqual(['a', 'b'])
  })

  test('the backup of a full store restores after a wait in a store that temporary keys have filled', async () => {
    const [old, cluster] = [await backUpFullCluster(shards), await startWithQuota(shards)]
    await fill(cluster, 'saga-lease:{a}', '?expiresAfterMs=3000')
    await restore(cluster)
    expect(await keysOf(cluster)).toEqual(await keysOf(old))
  })

  gateRuns().each([1, 2, 3])('a full backup restores if a key races with POST /restore number %i', async (number) => {
    const [old, cluster] = [await backUpFullCluster(shards), await startWithQuota(shards)]
    let count = 0
    await restore(cluster, async (request, send) => {
      if (request === 'POST /restore' && ++count === number) await announce(cluster, 2_000)
      return send()
    })
    expect(count, 'three requests, and the one that was refused').toBe(4)
    expect(await keysOf(cluster)).toEqual(await keysOf(old))
  })

  test('a full store refuses a restore by naming a key, and not with a quota error', async () => {
    const cluster = await backUpFullCluster(shards)
    await expect(restore(cluster)).rejects.toMatchObject({ code: 'USAGE', message: expect.stringContaining('"{a}0"') })
  })
})
