/** A cluster of real processes, one of which runs out of disk space. */
// @module-tag exhaustive
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { ClusterCommand, freePort } from '../../cluster-command.ts'

let directory = ''
let command: ClusterCommand | undefined
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'quorum-full-'))
})
afterEach(async () => {
  await command?.kill()
  await rm(directory, { recursive: true })
})

test('the cluster stays available while one disk is full, and that node then recovers every write by itself', async () => {
  const port = await freePort()
  command = new ClusterCommand(directory, port, ['--playground'])
  await command.says('curl')
  const [full, other] = [`http://127.0.0.1:${port + 2_001}`, `http://127.0.0.1:${port + 2_002}`]
  const headers = { 'content-type': 'application/json' }
  const body = JSON.stringify({ node: 'b', act: 'fill', room: 30 })
  expect((await fetch(`${other}/playground`, { method: 'POST', headers, body })).status).toBe(204)

  const write = (key: string) => fetch(`${other}/keys/${key}`, { method: 'PUT', body: key })
  const statuses = [await write('first'), await write('second')].map(({ status }) => status)
  await command.says('b  is out of disk space')
  if (!command.said.at(-1)?.includes('ENOSPC')) await command.says('ENOSPC') // a warning came first
  statuses.push((await write('third')).status)
  expect(statuses).toEqual([201, 201, 201])

  await command.says('b  is back')
  for (const key of ['first', 'second', 'third']) expect(await (await fetch(`${full}/keys/${key}`)).text()).toBe(key)
}, 60_000)
