/** Nodes restart from a snapshot that records membership changes. */
// @module-tag exhaustive
import { mkdtemp, readdir, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, expect, test } from 'vitest'
import { ClusterCommand, freePort } from '../../cluster-command.ts'

let command: ClusterCommand | undefined
let directory = ''

afterEach(async () => {
  await command?.kill()
  await rm(directory, { recursive: true })
})

test('a cluster restarts from its snapshots after a membership change', async () => {
  directory = await mkdtemp(join(tmpdir(), 'quorum-members-'))
  const port = await freePort()
  command = new ClusterCommand(directory, port, ['--log-bytes', '100000'])
  await command.says('curl')
  const address = `http://127.0.0.1:${port + 2_000}`
  const member = `${address}/cluster/members/d`
  expect(await statusOf(member, { method: 'PUT', body: '127.0.0.1:1' })).toBe(204)
  expect(await statusOf(member, { method: 'DELETE' })).toBe(204)
  const hasSnapshot = async () => (await readdir(join(directory, 'a'))).some((name) => name.startsWith('log-'))
  const body = 'x'.repeat(20_000)
  for (let count = 0; count < 1_000 && !(await hasSnapshot()); count++) {
    await fetch(`${address}/keys/${count % 3}`, { method: 'PUT', body })
  }
  expect(await hasSnapshot()).toBe(true)
  await command.stop()

  command = new ClusterCommand(directory, port)
  await command.says('curl')
  expect(await (await fetch(`${address}/keys/0`)).text()).toBe(body)
}, 180_000) // it starts a cluster several times

/** Retries a request while it gets 503, as it does until a leader has committed an entry in its term. */
async function statusOf(address: string, init: RequestInit): Promise<number> {
  for (;;) {
    const { status } = await fetch(address, init)
    if (status !== 503) return status
  }
}
