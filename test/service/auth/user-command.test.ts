/** Tests how `npm run kv user` parses its arguments. */
import { readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { AdminClient } from '#operations/admin/admin-client.node'
import { manageUsers } from '#operations/users/command.node'
import { temporaryFolder } from '../../harness/temporary-folder.ts'
import { ScriptedNodes } from '../cli/scripted-nodes.ts'

test('a user and a folder may have spaces in their names', async () => {
  const parent = temporaryFolder('user')
  vi.spyOn(console, 'log').mockImplementation(() => {})
  onTestFinished(() => {
    vi.restoreAllMocks()
    rmSync(parent, { recursive: true })
  })
  const asked: string[] = []
  const fetch = async (url: string, { method = 'GET' }: RequestInit) => {
    asked.push(`${method} ${new URL(url).pathname}`)
    return Response.json({})
  }
  const forHttp = { host: '10.0.0.1', port: 8380 }
  const nodes = new AdminClient(6380, undefined, { pass: { headers: {}, fetch }, nodes: [{ id: 'a', forHttp }] })
  await manageUsers(nodes, 'remove ada lovelace', {})
  expect(asked).toEqual(['GET /cluster', 'DELETE /users/ada%20lovelace'])
  await manageUsers(nodes, `operator ${join(parent, 'my keys')}`, {})
  expect(readdirSync(parent)).toEqual(['my keys'])
})

test('user list escapes the control characters of a prefix', async () => {
  const log = vi.spyOn(console, 'log').mockImplementation(() => {})
  onTestFinished(() => log.mockRestore())
  const grants = ['café:', '\u001b[2J\nroot', '\u202e\u009b'].map((prefix) => ({ right: 'read', prefix }))
  const pass = { headers: {}, fetch: async () => Response.json({ users: [{ name: 'ada', grants }] }) }
  const nodes = [{ id: 'a', forHttp: { host: 'a', port: 1 } }]
  await manageUsers(new AdminClient(6380, undefined, { pass, nodes }), 'list', {})
  expect(log.mock.calls).toEqual([[String.raw`ada may read café:*, "\u001b[2J\nroot"*, "\u202e\u009b"*`]])
})

test.each([
  ['add', 'read', 'order:,'],
  ['add', 'write', ',order:'],
  ['change', 'read', 'order:,,cart:'],
  ['change', 'write', 'order:, '],
])('user %s rejects the empty prefix in --%s %j, and sends no request', async (action, flag, prefixes) => {
  const nodes = new ScriptedNodes(() => [200, { name: 'ada', grants: [] }])
  const [text] = await nodes.finish(manageUsers(nodes.client, `${action} ada`, { [flag]: prefixes }))
  expect(text).toContain(`--${flag} "${prefixes}" has an empty prefix, which would match every key`)
  expect(nodes.requests).toEqual([])
})
