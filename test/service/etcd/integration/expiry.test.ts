/**
 * Tokens, client certificates and leases expire on a real etcd, while nodes run and while they are stopped. etcd has no
 * virtual clock, so lifetimes are a few seconds, and the tests run concurrently. `.ci/etcd` runs them for several
 * releases.
 */
// @module-tag exhaustive
import { on } from 'node:events'
import { describe, type TestContext, test } from 'vitest'
import { fromBinaryString } from '#key-value-service/store/binary-string'
import { EtcdConnection } from '#production/etcd/connection.node'
import { loadEtcdCredentials } from '#production/etcd/credentials.node'
import type { WatchResponse } from '#production/etcd/messages'
import { authenticate, range } from '#production/etcd/methods.node'
import { NO_ETCD } from '../etcd-server.ts'
import { SecureEtcd, type TestNode } from '../secure-etcd.ts'

const DAY_MS = 24 * 60 * 60 * 1_000
const DONE = { kind: 'done' }
const SLOW = { timeout: 90_000 }
const ALL_KEYS = { kind: 'keys', prefix: fromBinaryString('') } as const

/**
 * Each test gets its own etcd, with authentication and the cluster blue. They start in turn, so that each finds free
 * ports.
 */
const servers = { token: '3s', certificate: undefined, stopped: undefined, lease: undefined }
const started = new Map<string, SecureEtcd | undefined>()
for (const [name, tokenTtl] of Object.entries(servers)) started.set(name, await SecureEtcd.start(tokenTtl))

function withEtcd(name: keyof typeof servers, run: (etcd: SecureEtcd, context: TestContext) => Promise<void>) {
  return async (context: TestContext) => {
    await using etcd = started.get(name)
    if (etcd === undefined) return context.skip(NO_ETCD)
    await etcd.addCluster('blue')
    await etcd.setAuthentication('Enable')
    await run(etcd, context)
  }
}

/** A request for one key as etcd stores it. */
function requestFor(key: string) {
  const stored = fromBinaryString(`blue/k/${key}`)
  return { key: stored, rangeEnd: new Uint8Array(0), limit: 0, revision: 0, keysOnly: false, countOnly: false }
}

/** Resolves when etcd has deleted a key with this TTL, so at least that much time has passed on etcd's clock. */
async function outlive(node: TestNode, ttlMs: number): Promise<void> {
  await node.set('timer', ttlMs)
  await node.changes.until('timer deleted')
}

/** Watches etcd directly, without a node. */
async function untilDeleted(etcd: SecureEtcd, key: string): Promise<void> {
  const stream = await etcd.root.watch({ kind: 'create', ...requestFor(key), startRevision: 1, progressNotify: false })
  for await (const [response] of on(stream, 'data'))
    if ((response as WatchResponse).events.some(({ type }) => type === 'delete')) break // the stream's message type
  stream.on('error', () => {}).cancel()
}

/** Stops etcd until a read has used up its time limit of five seconds. */
function outage(etcd: SecureEtcd, node: TestNode, { expect }: TestContext): Promise<void> {
  return etcd.restart(async () => {
    const reason = expect.stringContaining('ECONNREFUSED')
    expect(await node.read(ALL_KEYS)).toEqual({ kind: 'not done', reason })
  })
}

describe.concurrent('time passes', SLOW, () => {
  test(
    'a node logs in again when its token expires while it runs, or while etcd is down',
    withEtcd('token', async (etcd, context) => {
      const { expect } = context
      const node = await etcd.startNode('blue')
      const [address = expect.fail('expected one server')] = etcd.servers.addresses
      const probe = new EtcdConnection(address, loadEtcdCredentials(etcd.folderOf('blue')).encryption)
      context.onTestFinished(() => probe.close())
      const { token } = await probe.call(authenticate, { name: 'blue', password: 'first' }, undefined, Infinity)
      await outlive(node, 5_000)
      const probed = probe.call(range, requestFor('a'), token, Infinity)
      await expect(probed, "a token as old as the node's").rejects.toThrow('invalid auth token')
      const outcomes = await Promise.all([node.set('a'), ...Array.from({ length: 20 }, () => node.read(ALL_KEYS))])
      expect(outcomes.map(({ kind }) => kind)).toEqual(['done', ...Array(20).fill('keys')])
      await outage(etcd, node, context)
      expect(await node.set('b')).toEqual(DONE)
      expect(await node.changes.until('b=x')).toEqual(['timer=x', 'timer deleted', 'a=x', 'b=x'])
    }),
  )

  test(
    'a running node reports its expired client certificate, and recovers when the file is replaced',
    withEtcd('certificate', async (etcd, { expect }) => {
      await etcd.issueCertificate('blue', { days: 7_000 / DAY_MS })
      const node = await etcd.startNode('blue')
      await outlive(node, 8_000)
      expect(await node.set('a'), 'an open connection outlives its certificate').toEqual(DONE)
      await etcd.restart()
      await node.log.until('the client certificate user.pem expired at')
      await etcd.issueCertificate('blue')
      await node.log.until('a is connected to etcd again')
      expect(await node.set('b')).toEqual(DONE)
    }),
  )

  test(
    'a node does not start with a client certificate that expired while it was stopped, or is not yet valid',
    withEtcd('stopped', async (etcd, { expect }) => {
      await etcd.issueCertificate('blue', { fromMs: Date.now() - 2 * DAY_MS, days: 1 })
      await expect(etcd.startNode('blue')).rejects.toThrow(/user\.pem expired at .*; replace it/)
      await etcd.issueCertificate('blue', { fromMs: Date.now() + DAY_MS })
      await expect(etcd.startNode('blue')).rejects.toThrow(/user\.pem is not valid until .*clock/)
      await etcd.issueCertificate('blue')
      expect(await (await etcd.startNode('blue')).set('a')).toEqual(DONE)
    }),
  )

  test(
    'keys expire while all nodes are stopped, and while etcd is down',
    withEtcd('lease', async (etcd, context) => {
      const { expect } = context
      const first = await etcd.startNode('blue')
      expect([await first.set('lasting', DAY_MS), await first.set('a', 1_000)]).toEqual([DONE, DONE])
      await first.stop()
      await untilDeleted(etcd, 'a')

      const second = await etcd.startNode('blue')
      expect(await second.set('b', 3_000)).toEqual(DONE)
      await outage(etcd, second, context)
      // A restart gives each lease its full TTL again, so etcd deletes the key late.
      expect(await second.read(ALL_KEYS)).toEqual({ kind: 'keys', keys: [fromBinaryString('lasting')] })
      expect(await second.read({ kind: 'get', key: fromBinaryString('b') })).toEqual({ kind: 'absent' })
      expect(await second.changes.until('b deleted')).toEqual(['b=x', 'b deleted'])
    }),
  )
})
