/** The default quota on real nodes whose container appears to have little memory. */
// @module-tag exhaustive
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { backUp, restoreFromFile } from '#operations/backup/backup.node'
import { temporaryFolder } from '../../../harness/temporary-folder.ts'
import { NodeProcesses } from '../../node-processes.ts'

const MIB = 1_024 ** 2

async function startNode(flags: readonly string[]) {
  const node = await NodeProcesses.plan(['a'])
  onTestFinished(() => node.close())
  node.start('a', flags)
  await node.untilOk('a', '/ready')
  return { ask: (path: string, init?: RequestInit) => node.fetch('a', path, init) }
}

test.each([
  { shards: 1, memory: 384, quota: 24, earlier: 32 },
  { shards: 2, memory: 512, quota: 32, earlier: 40 },
])(
  'a new cluster with $shards shards restores a backup that almost fills the default quota of 0.2.0',
  { timeout: 240_000 },
  async ({ shards, memory, quota, earlier }) => {
    const folder = temporaryFolder('default-quota')
    vi.spyOn(console, 'log').mockReturnValue() // backups print a summary
    vi.stubEnv('NODE_OPTIONS', `--import=data:text/javascript,process.constrainedMemory=()=>${memory * MIB}`)
    onTestFinished(() => {
      vi.restoreAllMocks().unstubAllEnvs()
      rmSync(folder, { recursive: true })
    })
    const flags = shards > 1 ? [`--shards=${shards}`] : []
    const [lost, fresh] = [await startNode([...flags, `--max-memory=${earlier}mb`]), await startNode(flags)]
    const paths = Array.from({ length: earlier }, (_, at) => `/keys/{${'ab'[at % 2]}}${at}`) // a tag for each shard
    for (const path of paths) expect((await lost.ask(path, { method: 'PUT', body: 'x'.repeat(1e6) })).ok).toBe(true)
    await backUp(lost, join(folder, 'backup'))
    expect(await (await fresh.ask('/cluster')).json()).toMatchObject({ quotaBytes: (quota * MIB) / shards })
    await restoreFromFile(fresh, join(folder, 'backup'))
    for (const path of paths) expect((await (await fresh.ask(path)).text()).length, path).toBe(1e6)
    expect((await fresh.ask('/keys/more', { method: 'PUT', body: '1' })).ok).toBe(true)
  },
)
