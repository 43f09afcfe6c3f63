/** `npm run kv add-node` and `npm run kv remove-node`, with real processes. */
import { once } from 'node:events'
import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, onTestFinished, test } from 'vitest'
import { lock } from '#key-value-service/process/data-directory-lock.node'
import { VirtualClock } from '#message-passing/virtual-clock'
import { prepareCluster } from '#operations/local-cluster/directories.node'
import { ClusterCommand, freePort } from '../../cluster-command.ts'

let parent = ''
let port = 0
const commands: ClusterCommand[] = []

beforeEach(async () => {
  parent = await mkdtemp(join(tmpdir(), 'quorum-members-'))
  port = await freePort(4)
})
afterEach(async () => {
  for (const command of commands.splice(0)) await command.kill()
  await rm(parent, { recursive: true })
})

function start(directory: string, ...subcommand: readonly string[]): ClusterCommand {
  const command = new ClusterCommand(join(parent, directory), port, [], subcommand)
  commands.push(command)
  return command
}

/** Returns the release that the node with this index reports. */
async function releaseAt(index: number): Promise<string> {
  const response = await fetch(`http://127.0.0.1:${port + 2_000 + index}/cluster`)
  return ((await response.json()) as { readonly release: string }).release // the route's response type
}

test('a node is added with the cluster’s program, and can be removed after it has lost its disk', async () => {
  await start('data').says('curl')
  const joined = start('data', 'add-node')
  await joined.says('d has caught up')
  const [first, last] = await Promise.all([0, 3].map(releaseAt))
  expect(last, '`restart` identifies a node’s program by its release').toBe(first)
  await joined.stop()
  await rm(join(parent, 'data', 'd'), { recursive: true })

  const leaving = start('data', 'remove-node', 'd')
  await leaving.says('d was removed')
  await leaving.readOn()
  expect(await readdir(join(parent, 'data', 'd'))).toEqual(['removed'])
}, 180_000) // it starts a cluster several times

test('the error for a node that runs in another terminal names its process, not only the port', {
  tags: 'exhaustive',
}, async () => {
  const prepared = await prepareCluster(join(parent, 'data'), 3, new VirtualClock())
  await prepared.close()
  await writeFile(join(parent, 'data/a/log/1.wal'), 'an entry') // so the cluster exists, and could run without c
  await lock(join(parent, 'data/c'))
  const server = createServer().listen(port + 2, '127.0.0.1')
  await once(server, 'listening')
  onTestFinished(() => void server.close())
  const command = start('data')
  await command.readOn()
  expect(command.said.join('')).toContain(`${join('data', 'c')} is used by process ${process.pid}`)
  expect(command.said.join('')).toContain('stop it there with Ctrl-C')
})
