/** What `--operator` turns on in a node, and the `user` command against that node. */
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { StorageLayout } from '#key-value-service/config/storage-layout'
import { keyRoutes } from '#key-value-service/http/key-routes'
import { PeerClient } from '#key-value-service/http/peer-client'
import type { Outcome, OutcomeCallback } from '#key-value-service/service'
import { formatAddress } from '#networking/transport'
import { connectAdminClient } from '#operations/admin/endpoint.node'
import { manageUsers } from '#operations/users/command.node'
import { digestOf } from '#production/auth/token.node'
import { UsersKeys } from '#production/auth/users-keys'
import { temporaryFolder } from '../../harness/temporary-folder.ts'
import { serveNode } from '../http/served-node.ts'

const bearer = (token: string) => ({ authorization: `Bearer ${token}` })

async function protectedNode(shards = 1, externalStore?: StorageLayout['externalStore']) {
  const folder = temporaryFolder('operator')
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const operator = join(folder, 'operator.sha256')
  writeFileSync(operator, `${digestOf('old-secret')}\n${digestOf('new-secret\n')}  token\n`)
  writeFileSync(join(folder, 'token'), 'new-secret\n')
  const node = await serveNode({
    shards,
    externalStore,
    contribution: { peerRoutes: keyRoutes },
    flags: { operator },
    client: { headers: bearer('old-secret') },
  })
  const output = vi.spyOn(console, 'log').mockReturnValue()
  vi.spyOn(console, 'error').mockReturnValue()
  /** Runs `kv user`, and returns its standard output. */
  const user = async (args: string, flags = {}) => {
    output.mockClear()
    await manageUsers(await connectAdminClient({ as: folder, host: formatAddress(node.address) }), args, flags)
    return output.mock.calls.join('\n')
  }
  return { ...node, user, audited: () => node.log.filter((entry) => 'audit' in entry) }
}

test('the user command prints only the token, replaces permissions and removes a user, and the node logs each change', async () => {
  const { user, ask, audited, log } = await protectedNode()
  const token = await user('add ada', { read: 'order:,cart:', write: 'order:' })
  const lines = ['PUT /keys/order:7:note', 'GET /keys/cart:1', 'PUT /keys/cart:1', 'GET /keys/other']
  const statuses = () => Promise.all(lines.map(async (line) => (await ask(line, bearer(token))).status))
  expect(await statuses()).toEqual([201, 404, 403, 403])
  expect(await user('list')).toBe('ada may read order:*, cart:*, and write order:*')
  await expect(user('add ada')).rejects.toThrow(/Nothing was changed$/)
  await user('change ada', { read: '*' })
  expect(await statuses()).toEqual([403, 404, 403, 404])
  await user('remove ada')
  expect(audited()).toMatchObject(
    ['add', 'change', 'remove'].map((action) => ({
      audit: `user.${action}`,
      target: 'ada',
      user: 'operator',
      from: '127.0.0.1',
      outcome: 'done',
    })),
  )
  expect(await statuses()).toEqual([401, 401, 401, 401])
  expect(JSON.stringify(log)).not.toMatch(new RegExp(`secret|${token}`))
})

test('a Redis command needs exactly the documented permissions', async () => {
  const { user, redis } = await protectedNode()
  const token = await user('add ada', { read: 'r,both', write: 'w,both' })
  const allowedKeys = async (command: string) => {
    const keys = ['r', 'w', 'both']
    const replies = await redis(`AUTH ${token}`, ...keys.flatMap((key) => ['PING', command.replace('@', key)]))
    return keys.filter((_, at) => !replies.split('PONG')[at + 1]?.includes('NOPERM')).join()
  }
  for (const [commands, keys] of [
    [['GET @', 'EXISTS @', 'TTL @', 'WATCH @', 'KEYS @*', 'SCAN 0 MATCH @*'], 'r,both'],
    [['SET @ 1'], 'w,both'],
    [['INCR @', 'APPEND @ 1', 'DEL @', 'EXPIRE @ 1', 'SET @ 1 NX'], 'both'],
  ] as const)
    for (const command of commands) expect(await allowedKeys(command), command).toBe(keys)
})

test('wrong tokens are logged and counted by protocol, and missing credentials are not', async () => {
  const { ask, redis, audited, metrics, clock } = await protectedNode()
  expect((await ask('GET /metrics', { authorization: '' })).status).toBe(401)
  expect([await redis('GET a'), audited()]).toEqual([expect.stringMatching(/^-NOAUTH/), []])
  await ask('GET /keys', bearer('wrong'))
  await redis('AUTH operator wrong', 'AUTH operator wrong')
  const failed = { audit: 'login.failed', reason: 'wrong_token', from: '127.0.0.1' }
  expect(audited()).toMatchObject([
    { ...failed, protocol: 'http' },
    { ...failed, protocol: 'redis', user: 'operator' },
  ])
  await clock.advance(600_000) // the counts outlast the log's window
  expect(await metrics()).toMatchObject({
    'quorum_failed_logins_total{protocol="http",reason="wrong_token"}': 1,
    'quorum_failed_logins_total{protocol="redis",reason="wrong_token"}': 2,
  })
})

test('only a node with authentication describes the user routes', async () => {
  const described = async ({ ask }: Awaited<ReturnType<typeof serveNode>>) =>
    Object.keys((await ask('GET /openapi.json')).json().paths).filter((path) => /^\/(users|keys$)/.test(path))
  expect(await described(await protectedNode())).toEqual(['/keys', '/users', '/users/{name}'])
  expect(await described(await serveNode())).toEqual(['/keys'])
})

test('a node without authentication logs membership changes too', async () => {
  const { ask, service, log } = await serveNode({ status: { leader: 'a' } })
  const changeMembers = vi.fn((_: unknown, settle: OutcomeCallback) => settle({ kind: 'done' }))
  Object.assign(service, { changeMembers })
  await ask('PUT /cluster/members/d', {}, '127.0.0.1:7')
  await ask('DELETE /cluster/members/c')
  expect(changeMembers.mock.calls.map(([change]) => change)).toEqual([
    { kind: 'add', id: 'd', address: '127.0.0.1:7' },
    { kind: 'remove', id: 'c' },
  ])
  expect(log.slice(-2)).toMatchObject([
    { audit: 'member.add', target: 'd', request: '127.0.0.1:7', from: '127.0.0.1' },
    { audit: 'member.remove', target: 'c' },
  ])
})

test('each shard has a copy of the users', async () => {
  const { user, ask } = await protectedNode(3)
  await user('add ada')
  expect((await ask('GET /keys?prefix=quorum:users:')).json().keys).toHaveLength(3)
})

test('a request that a peer forwards has the permissions of its client', async () => {
  const serve = vi.spyOn(PeerClient.prototype, 'serve')
  const token = await (await protectedNode()).user('add ada', { read: 'a' })
  for (const [target, headers, status] of [
    ['/keys/a', bearer(token), 404],
    ['/keys/b', bearer(token), 403],
    ['/keys/b', {}, 404],
  ] as const) {
    const accepted = serve.mock.lastCall?.[0]({ method: 'GET', target, headers })
    if (accepted?.kind !== 'taken') expect.fail(`${target} was refused`)
    expect(await new Promise((respond) => accepted.finish(new Uint8Array(0), respond))).toMatchObject({ status })
  }
})

test('a node on etcd rejects a user whom another node has removed, even if a concurrent read still finds the user', async () => {
  const { user, ask, service } = await protectedNode(1, { name: 'etcd', location: 'unused' })
  const headers = bearer(await user('add ada', { read: 'a' }))
  expect((await ask('GET /keys/a', headers)).status).toBe(404)
  const keys = new UsersKeys(1).all
  const older = await new Promise<Outcome>((settle) => service.query({ kind: 'revisions', keys }, settle))
  let isRemoved = false
  vi.spyOn(service, 'read').mockImplementation((query, settle) => {
    if (isRemoved) service.query(query, settle)
    else if (query.kind === 'revisions')
      setImmediate(settle, older) // read before the removal, but delivered last
    else
      service.update({ kind: 'delete', keys }, () => {
        isRemoved = true
        service.query(query, settle)
      })
  })
  expect((await ask('GET /keys/a', headers)).status).toBe(401)
})
