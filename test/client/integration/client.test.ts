/** The client package's interface, against a cluster with TLS, users, and shards that each node has only some of. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Redis } from 'ioredis'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import type { Client, ConnectOptions, WatchEvent } from '#client/api'
import { connect } from '#client/connection/connect.node'
import { readCredentials } from '#key-value-service/client/credentials.node'
import { formatAddress } from '#networking/transport'
import { createAuthority, saveSigned, sign } from '#operations/deployment/certificate-authority.node'
import { digestOf, newToken } from '#production/auth/token.node'
import { temporaryFolder } from '../../harness/temporary-folder.ts'
import { askUntil, NodeProcesses } from '../../service/node-processes.ts'

const IDS = ['a', 'b']
/** With two shards, these tags are in different ones. */
const TAGS = ['{a}', '{b}']
const folder = temporaryFolder('client')
const credentials = join(folder, 'operator')
const operatorToken = newToken()

let cluster: NodeProcesses
let nodes: readonly string[]
let ca: Uint8Array
let kv: Client

beforeAll(async () => {
  cluster = await NodeProcesses.plan(IDS)
  nodes = IDS.map((id) => formatAddress(cluster.member(id).forHttp))
  const authority = await createAuthority('test')
  const operator = await sign(authority, { cluster: 'test', kind: 'user', name: 'operator' })
  await saveSigned(credentials, 'user', operator, [authority.certificate])
  writeFileSync(join(credentials, 'token'), `${operatorToken}\r\n`)
  writeFileSync(join(credentials, 'nodes'), IDS.map((id, at) => `${id}=${nodes[at]}\r\n`).join(''))
  writeFileSync(join(folder, 'operator.sha256'), digestOf(operatorToken))
  ca = readFileSync(join(credentials, 'ca.pem'))
  for (const name of IDS) {
    const signed = await sign(authority, { cluster: 'test', kind: 'node', name }, { hosts: ['127.0.0.1'] })
    await saveSigned(join(folder, name), 'node', signed, [authority.certificate])
    const protection = ['--tls', join(folder, name), '--operator', join(folder, 'operator.sha256')]
    cluster.start(name, [...protection, '--shards', '2', '--copies', '1'])
  }
  for (const node of nodes) await askUntil(async () => expect((await request(node, '/ready')).status).toBe(200))
  kv = await connect({ credentials, timeoutMs: 60_000 })
}, 180_000)

afterAll(async () => {
  await kv?.close()
  await cluster.close()
  rmSync(folder, { recursive: true })
})

/** Sends an HTTP request as the operator. */
async function request(node: string, path: string, init: RequestInit = {}): Promise<Response> {
  const { pass } = await readCredentials(credentials)
  return pass.fetch(`https://${node}${path}`, {
    ...init,
    headers: { ...pass.headers, 'content-type': 'application/json' },
  })
}

async function open(options: ConnectOptions): Promise<Client> {
  const client = await connect({ timeoutMs: 60_000, ...options })
  onTestFinished(() => client.close())
  return client
}

const failure = (code: string, message: RegExp) => ({
  name: 'QuorumError',
  code,
  message: expect.stringMatching(message),
  mayHaveHappened: false,
})

describe.each(TAGS)('with keys in the shard of %s', { timeout: 120_000 }, (tag) => {
  test('a conditional write takes effect only at the expected revision', async () => {
    const key = `${tag}:seat/../?%`
    const revision = (await kv.set(key, 'ada', { ifRevision: 0 })) ?? expect.fail('the key is new')
    expect(await kv.set(key, 'ben', { ifRevision: 0 })).toBeUndefined()
    expect(await kv.delete(key, { ifRevision: revision + 1 })).toBe(false)
    expect(await kv.get(key)).toMatchObject({ key, value: 'ada', revision })
    expect([await kv.delete(key, { ifRevision: revision }), await kv.get(key)]).toEqual([true, undefined])
  })

  test('a transaction returns the results of the branch that ran, with exact bytes', async () => {
    const [key, counter, bytes] = [`${tag}:bytes`, `${tag}:counter`, Uint8Array.of(0xff, 0)]
    const transaction = {
      guards: [{ key, exists: false }],
      steps: [
        { kind: 'set', key, value: bytes },
        { kind: 'increment', key },
        { kind: 'increment', key: counter, by: 2n ** 60n },
      ],
      otherwise: [{ kind: 'get', key }],
    } as const
    const { succeeded, results, revision } = await kv.transaction(transaction)
    expect([succeeded, results]).toEqual([true, [{}, { error: 'not an integer' }, { number: 2n ** 60n }]])
    expect(await kv.transaction(transaction)).toMatchObject({
      succeeded: false,
      results: [{ entry: { key, bytes, revision } }],
    })
    expect((await kv.transaction({ guards: [{ key, value: bytes }], steps: [] })).succeeded).toBe(true)
    expect(await kv.increment(counter)).toBe(2n ** 60n + 1n)
    await expect(kv.increment(key)).rejects.toMatchObject(failure('FAILED_PRECONDITION', /not an integer/))
  })

  test('a watch after a listing receives every later change, including an expiration', async () => {
    await kv.set(`${tag}:w:1`, '\ufeffold')
    const { entries, revision } = await kv.list(`${tag}:w:`)
    expect(entries.map(({ value }) => value)).toEqual(['\ufeffold'])
    await kv.set(`${tag}:w:2`, 'new', { ttlMs: 1 })
    const events: WatchEvent[] = []
    for await (const event of kv.watch(`${tag}:w:`, { after: revision })) if (events.push(event) === 2) break
    expect(events.map(({ changes }) => changes.map(({ key, value }) => [key, value]))).toEqual([
      [[`${tag}:w:2`, 'new']],
      [[`${tag}:w:2`, undefined]],
    ])
  })
})

describe('the client', { timeout: 120_000 }, () => {
  test('lists the keys of all shards in pages, and continues after a limit', { tags: 'exhaustive' }, async () => {
    const keys = TAGS.flatMap((tag) => Array.from({ length: 600 }, (_, at) => `many:${tag}${at}`)).sort()
    for (const tag of TAGS) {
      const own = keys.filter((key) => key.includes(tag))
      await kv.transaction({ steps: own.map((key) => ({ kind: 'set', key, value: '' })) })
    }
    const first = await kv.list('many:', { limit: 3 })
    const rest = await kv.list('many:', { from: first.next })
    expect([...first.entries, ...rest.entries].map(({ key }) => key)).toEqual(keys)
    expect([first.entries.length, rest.next]).toEqual([3, undefined])
    const scanned: string[] = []
    for await (const { key } of kv.scan('many:', { from: first.next })) scanned.push(key)
    expect(scanned).toEqual(keys.slice(3))
    const wanted = [...keys.slice(560, 640).reverse(), 'many:none', 'many:{a}0']
    expect((await kv.getMany(wanted)).map((entry) => entry?.key)).toEqual(
      wanted.map((key) => (key === 'many:none' ? undefined : key)),
    )
  })

  test('makes no call with an aborted signal, and says that a write that was aborted later may take effect', async () => {
    const options = { signal: AbortSignal.abort(new Error('the buyer left')) }
    for (const call of [
      () => kv.get('{a}:x', options),
      () => kv.getMany(['{a}:x'], options),
      () => kv.set('{a}:x', '1', options),
      () => kv.delete('{a}:x', options),
      () => kv.increment('{a}:x', 1, options),
      () => kv.list('{a}:x', options),
      () => kv.scan('{a}:x', options).next(),
      () => kv.transaction({ steps: [{ kind: 'increment', key: '{a}:x' }] }, options),
      () => connect({ credentials, ...options }),
    ])
      await expect(call()).rejects.toMatchObject(failure('ABORTED', /the buyer left/))
    expect(await kv.get('{a}:x')).toBeUndefined()

    const [client, controller] = [await open({ credentials }), new AbortController()]
    const aborted = Array.from({ length: 20 }, () => client.set('{a}:y', '1', { signal: controller.signal }))
    const other = client.increment('{a}:z') // waits for the session that the first aborted write was opening
    controller.abort()
    for (const result of await Promise.allSettled(aborted))
      expect(result).toMatchObject({ reason: { code: 'ABORTED', mayHaveHappened: true } })
    expect(await other).toBe(1n)
  })

  test('stays open for the work of keepOpen, and for nothing else', async () => {
    const client = await open({ credentials })
    const working = client.keepOpen(async (kept, closing) => {
      await kept.increment('{a}:kept')
      return { kept, wasTold: closing.aborted, count: await kept.increment('{a}:kept') }
    })
    const closed = client.close()
    await expect(client.get('{a}:kept')).rejects.toMatchObject({ code: 'CLOSED' })
    await closed
    const { kept, ...result } = await working
    expect(result).toEqual({ wasTold: true, count: 2n })
    await expect(kept.get('{a}:kept')).rejects.toMatchObject({ code: 'CLOSED' })
  })

  test("applies a user's permissions, and reports the user's removal", async () => {
    const [node = ''] = nodes
    const body = JSON.stringify({ grants: ['read', 'write'].map((right) => ({ right, prefix: '{a}:ada:' })) })
    const { token } = (await (await request(node, '/users/ada', { method: 'PUT', body })).json()) as { token: string } // its format
    const ada = await open({ nodes, token, tls: { ca } })
    expect(await ada.increment('{a}:ada:visits')).toBe(1n)
    await expect(ada.set('{a}:ben', 'x')).rejects.toMatchObject(failure('PERMISSION_DENIED', /^permission denied: ada/))
    await expect(ada.watch('{a}:').next()).rejects.toMatchObject(failure('WATCH_INTERRUPTED', /permission/))
    await request(node, '/users/ada', { method: 'DELETE' })
    await expect(ada.get('{a}:ada:visits')).rejects.toMatchObject({ code: 'UNAUTHENTICATED' })
  })

  test('keeps writing to every shard after another user is added', async () => {
    const add = async (name: string, node = '') => {
      const body = JSON.stringify({ grants: ['read', 'write'].map((right) => ({ right, prefix: '{' })) })
      const response = await request(node, `/users/${name}`, { method: 'PUT', body })
      return ((await response.json()) as { token: string }).token // its format
    }
    const cleo = await open({ nodes, token: await add('cleo', nodes[0]), tls: { ca } })
    for (const [at, tag] of TAGS.entries()) {
      expect(await cleo.increment(`${tag}:cleo`)).toBe(1n)
      for (const [round, node] of nodes.entries()) {
        await add(`newcomer-${at}-${round}`, node)
        expect(await cleo.increment(`${tag}:cleo`)).toBe(BigInt(round + 2))
      }
    }
  })

  test('reports a wrong token, CA or option when it connects', async () => {
    const stranger = (await createAuthority('test')).certificate
    for (const [options, expected] of [
      [{ credentials, token: 'wrong' }, failure('UNAUTHENTICATED', /./)],
      [{ credentials, tls: { ca: stranger } }, failure('UNAVAILABLE', /certificate/)],
      [{ nodes: [`https://${nodes[0]}`] }, failure('INVALID_ARGUMENT', /needs the cluster's CA/)],
      [{ nodes, tls: { ca: 'ca.pem' } }, failure('INVALID_ARGUMENT', /contents, not its path/)],
      [{ nodes: ['127.0.0.1'] }, failure('INVALID_ARGUMENT', /got "127.0.0.1"/)],
      [{ credentials: folder }, failure('INVALID_ARGUMENT', /^credentials must be a folder with a token/)],
      [{}, failure('INVALID_ARGUMENT', /no node address/)],
    ] as const)
      await expect(connect(options)).rejects.toMatchObject(expected)
  })

  test('rejects invalid arguments, and writes nothing', async () => {
    const misspelled = { ttlMs: 1_000, ifrevision: 0 }
    const steps = TAGS.map((key) => ({ kind: 'set', key, value: 'x' }) as const)
    await expect(kv.set('{a}', 'x', misspelled)).rejects.toMatchObject(failure('INVALID_ARGUMENT', /"ifrevision"/))
    await expect(kv.set('{a}', 'x', { ttlMs: 0.5 })).rejects.toMatchObject(failure('INVALID_ARGUMENT', /ttlMs .* 0.5/))
    await expect(kv.set('', 'x')).rejects.toMatchObject(failure('INVALID_ARGUMENT', /empty/))
    await expect(kv.transaction({ steps })).rejects.toMatchObject(failure('INVALID_ARGUMENT', /same hash tag/))
    expect(await kv.get('{a}')).toBeUndefined()
  })

  test('finishes its writes, ends its watches and closes its session when it is closed', async () => {
    const client = await open({ credentials })
    const [watching, writing] = [client.watch('{a}:idle').next(), client.increment('{a}:last')]
    await client.close()
    expect([await writing, (await watching).done]).toEqual([1n, true])
    await expect(client.get('{a}:last')).rejects.toMatchObject(failure('CLOSED', /closed/))
    const [node = ''] = nodes
    const { session } = (await (await request(node, '/sessions', { method: 'POST', body: '{}' })).json()) as {
      session: number
    } // its format
    const statusOfClosing = async (id: number) => (await request(node, `/sessions/${id}`, { method: 'DELETE' })).status
    expect([await statusOfClosing(session), await statusOfClosing(session - 1)]).toEqual([204, 410])
  })
})

test('a Redis cluster client renames within a slot, and flushes each master without losing the users', {
  timeout: 120_000,
}, async () => {
  const [node = ''] = nodes
  const body = JSON.stringify({ grants: ['read', 'write'].map((right) => ({ right, prefix: '' })) })
  const { token } = (await (await request(node, '/users/all', { method: 'PUT', body })).json()) as { token: string } // its format
  const redisOptions = { password: token, tls: { ca: Buffer.from(ca) } }
  const redis = new Redis.Cluster([cluster.member('a').forClients], { redisOptions, slotsRefreshTimeout: 30_000 })
  onTestFinished(() => redis.disconnect())
  for (const tag of TAGS) {
    await redis.setrange(`${tag}:old`, 0, 'x')
    expect([await redis.rename(`${tag}:old`, `${tag}:new`), await redis.get(`${tag}:new`)]).toEqual(['OK', 'x'])
  }
  await expect(redis.rename('{a}:new', '{b}:new')).rejects.toThrow('CROSSSLOT')
  const remaining = async () => (await kv.list('{')).entries.filter(({ key }) => key.endsWith(':new')).length
  for (const [at, master] of redis.nodes('master').entries()) {
    // Each page of keys needs the node with the first copy of the users. On a busy machine, it can briefly count as down.
    await expect.poll(() => master.flushall(), { timeout: 30_000, interval: 500 }).toBe('OK')
    expect(await remaining()).toBe(1 - at)
  }
  expect((await kv.list('')).entries.map(({ key }) => key.slice(0, 13))).toEqual(['quorum:users:', 'quorum:users:'])
  expect(await redis.set('{a}:again', 'x')).toBe('OK')
})
