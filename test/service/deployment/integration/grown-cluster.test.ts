/** A deployment with shards and a worker grows from one machine to three, and its founder then loses its disk. */
// @module-tag exhaustive
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { temporaryFolder } from '../../../harness/temporary-folder.ts'
import { onlyOnLinux } from '../../../harness/windows.ts'
import { freePort } from '../../cluster-command.ts'
import { askUntil, NodeProcesses, untilPrinted } from '../../node-processes.ts'
import { Machines } from '../machines.ts'

const WORKER = "export const worker = { group: 'g', log: 'l', partitions: 1, decide() {}, keyOf() {} }"
const LOST = 'has lost its cluster.json'

test('the founder of a grown deployment refuses an empty directory, and can be replaced', async (context) => {
  onlyOnLinux(context, 'routes 127.0.0.2 without configuration')
  const folder = temporaryFolder('grown')
  const machines = new Machines(folder, await freePort())
  context.onTestFinished(async () => {
    await machines.stop()
    rmSync(folder, { recursive: true })
  })
  const kv = (words: string) => machines.type(`npm run -s kv ${words}`)
  const add = async (id: string, host: string, members: string) => {
    await kv(`init blue ${id}=${host}`)
    await kv(`join blue/${id} -- --as blue/operator`)
    await machines.type(`scp -r blue/${id} ${host}:${id}`)
    await machines.start(`ssh -t ${host} node ${id}/node.mjs`, `the members are ${members}`)
  }
  writeFileSync(join(folder, 'worker.mjs'), WORKER)
  await kv('init blue 127.0.0.2 -- --shards 2 --worker worker.mjs')
  await machines.type('scp -r blue/a 127.0.0.2:quorum')
  const startA = () => machines.start('ssh -t 127.0.0.2 node quorum/node.mjs', 'listens for clients')
  await startA()
  await askUntil(async () => expect(await machines.ask('127.0.0.2', '/keys/greeting', 'PUT', 'hello')).toBe(''))
  await expect(add('b', '127.0.0.3', 'a, b')).rejects.toThrow('Add "existing": true')
  await machines.type('scp blue/a/node.json 127.0.0.2:quorum/')
  await add('b', '127.0.0.3', 'a, b')
  await add('c', '127.0.0.4', 'a, b, c')
  await askUntil(async () => {
    const { shards } = JSON.parse(await kv('status -- --as blue/operator --json'))
    expect(shards.map(({ nodes }: { readonly nodes: readonly string[] }) => nodes.length)).toEqual([3, 3])
  })

  await machines.loseDisk('127.0.0.2')
  await expect(startA()).rejects.toThrow(LOST)
  await kv('remove-node a -- --as blue/operator')
  await add('d', '127.0.0.2', 'b, c, d')
  await askUntil(async () => expect(await machines.ask('127.0.0.2', '/keys/greeting')).toBe('hello'))
}, 240_000)

test('a founder that was started by flags grows only with --existing, and warns at each later start without it', async (context) => {
  const nodes = await NodeProcesses.plan(['a', 'b'])
  context.onTestFinished(() => nodes.close())
  const start = (...flags: readonly string[]) => nodes.start('a', ['--shards', '2', ...flags], ['a'])
  const first = start()
  await nodes.untilOk('a', '/ready')
  expect(first.output).not.toContain('--existing')
  const { host, port } = nodes.member('b').forPeers
  const adding = { method: 'PUT', body: `${host}:${port}` }
  expect((await nodes.fetch('a', '/cluster/members/b', adding)).status).toBe(400)
  await nodes.kill('a')
  start('--existing')
  await nodes.untilOk('a', '/cluster/members/b', adding)
  await nodes.kill('a')
  await untilPrinted(start(), 'add --existing')
  await nodes.kill('a')
  const remedied = start('--existing')
  await nodes.untilOk('a', '/ready')
  expect(remedied.output).not.toContain('--existing')
  await nodes.kill('a')
  rmSync(nodes.directoryOf('a'), { recursive: true })
  const empty = start('--existing')
  expect([await empty.exitCode, empty.output]).toEqual([3, expect.stringContaining(LOST)])
}, 120_000)
