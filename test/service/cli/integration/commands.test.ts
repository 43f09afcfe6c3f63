/** The commands that operate on a running cluster, tested with real processes. */
// @module-tag exhaustive
import { mkdtemp, readdir, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { AdminClient, fetchFrom } from '#operations/admin/admin-client.node'
import { connectAdminClient } from '#operations/admin/endpoint.node'
import { backUp, restoreFromFile } from '#operations/backup/backup.node'
import { printStatus } from '#operations/cli/status.node'
import { printChanges } from '#operations/cli/watch.node'
import { membersAt } from '#operations/local-cluster/options'
import { ClusterCommand, freePort } from '../../cluster-command.ts'

let directory = ''
let port = 0
let command: ClusterCommand | undefined
const output: string[] = []

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'quorum-operate-'))
  port = await freePort()
  vi.spyOn(console, 'log').mockImplementation((line) => output.push(stripVTControlCharacters(String(line))))
})
afterEach(async () => {
  vi.restoreAllMocks()
  await command?.kill()
  await rm(directory, { recursive: true })
})

async function start(name: string): Promise<void> {
  command = new ClusterCommand(join(directory, name), port)
  await command.says('curl')
}

/** Resolves when a line that contains `text` is printed. */
function printed(text: string): Promise<void> {
  return new Promise((resolve) => {
    vi.mocked(console.log).mockImplementation((line) => {
      output.push(line)
      if (line.includes(text)) resolve()
    })
  })
}

const members = () => membersAt(port, ['a', 'b', 'c'])

test('a running cluster reports its status and changes, and its backup restores into another cluster', async () => {
  await start('first')
  const nodes = new AdminClient(port)
  const keys = ['one', 'two', 'last']
  for (const [index, key] of keys.entries()) {
    const member = members()[index] ?? expect.fail('the member is missing')
    expect((await fetchFrom(member, `/keys/${key}`, { method: 'PUT', body: key })).ok).toBe(true)
  }

  const addresses = [{ address: '::1' }, { address: '127.0.0.1' }] // what `localhost` resolves to on macOS and Windows
  const elsewhere = await connectAdminClient({ host: 'localhost', port: String(port) }, async () => addresses)
  await printStatus(elsewhere)
  expect(output.slice(-3).map((line) => /^([abc]) .*(?:leader|follower)/.exec(line)?.[1])).toEqual(['a', 'b', 'c'])

  const stopped = new AbortController()
  const printing = printChanges(nodes, 'last', { after: '1' }, stopped.signal)
  await printed('"last" = "last"')
  stopped.abort()
  await printing
  expect(output.at(-2)).toContain('watching "last" after revision 1')

  const file = join(directory, 'backup')
  await backUp(nodes, file)
  await expect(backUp(nodes, join(directory, 'first'))).rejects.toThrow("first can't be written: EISDIR")
  expect((await readdir(directory)).sort(), 'no partial file is left').toEqual(['backup', 'first'])
  await expect(restoreFromFile(nodes, file)).rejects.toThrow('the cluster already has keys')
  await command?.stop()
  await start('second')
  await restoreFromFile(nodes, file)
  expect(output.at(-1)).toMatch(`restored ${keys.length} keys from revision`)
  expect(await (await nodes.ask('/keys/last')).text()).toBe('last')
}, 120_000)
