/** The storage quota with shards, as clients of a real node see it. */
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Cluster } from 'ioredis'
import { expect, onTestFinished, test } from 'vitest'
import { ClusterCommand, freePort } from '../../cluster-command.ts'

test('the shards of a node share --max-memory, and a full shard rejects writes in both protocols', {
  tags: 'exhaustive',
  timeout: 90_000,
}, async () => {
  const directory = await mkdtemp(join(tmpdir(), 'quorum-quota-'))
  const port = await freePort(1)
  const command = new ClusterCommand(directory, port, ['--nodes=1', '--shards=2', '--max-memory=1mb'])
  onTestFinished(async () => {
    await command.kill()
    await rm(directory, { recursive: true })
  })
  await command.says('In a browser')
  const http = `http://127.0.0.1:${port + 2_000}`
  const metrics = async () => (await fetch(`${http}/metrics`)).text()
  const redis = new Cluster([{ host: '127.0.0.1', port }])
  onTestFinished(() => redis.disconnect())

  // The tag "a" is in shard 1, and "b" in shard 0. A new leader logs the quota between its first write and its second.
  for (const name of ['{a}', '{a}', '{b}', '{b}']) await redis.del(name)
  for (const shard of [0, 1]) expect(await metrics()).toContain(`quorum_storage_quota_bytes{shard="${shard}"} 524288\n`)
  expect(await redis.set('{a}big', 'x'.repeat(600_000))).toBe('OK')
  const oom = /^OOM command not allowed when used memory > 'maxmemory'\.$/
  await expect(redis.set('{a}1', 'x')).rejects.toThrow(oom)
  await expect(redis.mset('{a}1', 'x', '{a}2', 'x')).rejects.toThrow(oom)
  await expect(redis.xadd('{a}stream', '*', 'f', 'v')).rejects.toThrow(oom)
  const response = await fetch(`${http}/keys/%7Ba%7D1`, { method: 'PUT', body: 'x' })
  expect([response.status, await response.json()]).toMatchObject([
    507,
    { type: '/problems/out-of-memory', applied: 'no' },
  ])
  expect(await metrics()).toContain('quorum_storage_used_bytes{shard="1"} 600070\n')
  expect(await redis.info('memory')).toContain('used_memory_dataset:600070\r\nmaxmemory:1048576\r\n')
  expect(await (await fetch(`${http}/cluster`)).json()).toMatchObject({ shards: 2, quotaBytes: 524_288 })
  expect(await redis.set('{b}1', 'x')).toBe('OK')
  expect(await redis.del('{a}big')).toBe(1)
  expect(await redis.set('{a}1', 'x')).toBe('OK')
})
