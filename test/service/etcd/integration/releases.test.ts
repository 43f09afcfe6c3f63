/**
 * etcd 3.7, which Debian does not package, omits the lease from keys-only responses (`FastKeysOnly` in
 * server/storage/mvcc/kvstore_txn.go). A proxy in front of a real etcd models that.
 */
import { Server, ServerCredentials, type ServerUnaryCall, type sendUnaryData } from '@grpc/grpc-js'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import { fromBinaryString, toBinaryString } from '#key-value-service/store/binary-string'
import { EtcdClient } from '#production/etcd/client.node'
import { failureWith } from '#production/etcd/failure'
import { EtcdGrpcStore } from '#production/etcd/grpc-store.node'
import type { TxnRequest, TxnResponse } from '#production/etcd/messages'
import { grantLease, type Method, status, writeTxn } from '#production/etcd/methods.node'
import { answerTo } from '#production/etcd/queries'
import { RevisionOffset } from '#production/etcd/revision-offset'
import { storedValue } from '#production/etcd/value-codec'
import { EtcdServers, NO_ETCD } from '../etcd-server.ts'

const PERMISSION_DENIED = 7
const HOUR_MS = 60 * 60 * 1_000
/** The time at which keys are written. The tests pass later times to the node, so etcd has deleted nothing yet. */
const START_MS = 1_800_000_000_000

const servers = await EtcdServers.start()
const real = new EtcdClient({ addresses: servers?.addresses ?? [] })
afterAll(async () => {
  real.close()
  await servers?.[Symbol.asyncDispose]()
})

interface Release {
  /** What `Status` returns. Without a version, the user may not call it. */
  readonly version?: string
  /** Whether `Status` reaches another member than the reads, as it can behind a load balancer. */
  readonly isOtherMember?: boolean
  readonly omitsLeases: boolean
}

class ReleaseProxy {
  /** How many values the proxy has passed on. */
  valueCount = 0
  readonly #release: Release

  constructor(release: Release) {
    this.#release = release
  }

  async connect(): Promise<EtcdClient> {
    const server = new Server()
    const serve = <In, Out>(served: Method<In, Out>, respond: (request: In) => Promise<Out>) => {
      const handler = ({ request }: ServerUnaryCall<In, Out>, done: sendUnaryData<Out>) =>
        void respond(request).then((response) => done(null, response), done)
      server.addService({ served }, { served: handler })
    }
    serve(grantLease, (request) => real.call(grantLease, request))
    serve(writeTxn, (request) => this.#transact(request))
    serve(status, async () => {
      const { version, isOtherMember } = this.#release
      if (version === undefined) throw failureWith(PERMISSION_DENIED, 'etcdserver: permission denied')
      const { header } = await real.call(status, {})
      return { header: header && isOtherMember ? { ...header, memberId: 1n } : header, version, errors: [] }
    })
    const port = await new Promise<number>((resolve, reject) => {
      server.bindAsync('127.0.0.1:0', ServerCredentials.createInsecure(), (error, bound) =>
        error === null ? resolve(bound) : reject(error),
      )
    })
    const client = new EtcdClient({ addresses: [{ host: '127.0.0.1', port }] })
    onTestFinished(() => {
      client.close()
      server.forceShutdown()
    })
    return client
  }

  async #transact(request: TxnRequest): Promise<TxnResponse> {
    const response = await real.call(writeTxn, request)
    const responses = response.responses.map((each, at) => {
      const asked = request.success[at]
      if (each.kind !== 'range' || asked?.kind !== 'range') return each
      if (!asked.keysOnly) this.valueCount += each.kvs.length
      if (!asked.keysOnly || !this.#release.omitsLeases) return each
      return { ...each, kvs: each.kvs.map((kv) => ({ ...kv, lease: 0n })) }
    })
    return { ...response, responses }
  }
}

/** One cluster's keys, with a clock that the test sets. */
function clusterOn(client: EtcdClient, name: string) {
  let nowMs = START_MS
  const etcd = new EtcdGrpcStore(client, fromBinaryString(`${name}/`), new RevisionOffset(), () => nowMs)
  return {
    put(expiryTimes: Readonly<Record<string, number | undefined>>) {
      const puts = Object.entries(expiryTimes).map(([key, expiresAtMs]) => ({
        ...{ key: fromBinaryString(`k/${key}`), value: fromBinaryString('x'), expiresAtMs },
      }))
      return etcd.commit({ compare: [], ranges: [], puts, deletes: [] })
    },
    async keysAt(atMs: number, limit = Infinity) {
      nowMs = atMs
      const answer = await answerTo({ kind: 'keys', prefix: fromBinaryString(''), limit }, etcd, nowMs)
      return answer.kind === 'keys' ? answer.keys.map(toBinaryString) : answer
    },
    get: (key: string) => answerTo({ kind: 'get', key: fromBinaryString(key) }, etcd, nowMs),
  }
}

test.for<[string, Release]>([
  ['3.6', { version: '3.6.11', omitsLeases: false }],
  ['3.7', { version: '3.7.1', omitsLeases: true }],
  ['an unknown release', { omitsLeases: true }],
  ['a mix of 3.6 and 3.7', { version: '3.6.11', isOtherMember: true, omitsLeases: true }],
])('on %s, a listing omits each key from the millisecond in which it expires', async ([name, release], context) => {
  if (servers === undefined) return context.skip(NO_ETCD)
  const cluster = clusterOn(await new ReleaseProxy(release).connect(), name)
  const expiryMs = START_MS + HOUR_MS + 500
  const early = Object.fromEntries(Array.from({ length: 30 }, (_, at) => [`a${at}`, START_MS + HOUR_MS / 2]))
  await cluster.put({ ...early, b: expiryMs, c: undefined, d: expiryMs + HOUR_MS })
  expect(await cluster.keysAt(expiryMs - 1)).toEqual(['b', 'c', 'd'])
  expect(await cluster.keysAt(expiryMs)).toEqual(['c', 'd'])
  expect(await cluster.keysAt(expiryMs, 1)).toEqual(['c'])
})

test('a listing reads no values if etcd includes leases, and otherwise only those of its page', async (context) => {
  if (servers === undefined) return context.skip(NO_ETCD)
  const keys = Object.fromEntries(Array.from({ length: 100 }, (_, at) => [at, START_MS + HOUR_MS]))
  await clusterOn(real, 'costs').put(keys)
  const valuesReadOn = async (release: Release) => {
    const proxy = new ReleaseProxy(release)
    await clusterOn(await proxy.connect(), 'costs').keysAt(START_MS, 10)
    return proxy.valueCount
  }
  expect(await valuesReadOn({ version: '3.6.11', omitsLeases: false })).toBe(0)
  expect(await valuesReadOn({ version: '3.7.1', omitsLeases: true })).toBe(11)
})

test('a key with a lease of format 0, which all clusters share, keeps its value and its expiry time', async (context) => {
  if (servers === undefined) return context.skip(NO_ETCD)
  const expiresAtMs = START_MS + HOUR_MS - 500
  const lease = 0x0051_0000_6b49_e010n // the marker, and the second 1,800,003,600
  await real.call(grantLease, { id: lease, seconds: 3_600 })
  const value = storedValue({ value: fromBinaryString('old'), expiresAtMs })
  await real.call(writeTxn, {
    compare: [],
    success: [{ kind: 'put', key: fromBinaryString('stored/k/a'), value, lease }],
  })
  const cluster = clusterOn(real, 'stored')
  expect(await cluster.get('a')).toEqual({ kind: 'value', value: fromBinaryString('old') })
  for (const atMs of [START_MS, expiresAtMs - 1]) expect(await cluster.keysAt(atMs)).toEqual(['a'])
  for (const atMs of [expiresAtMs, expiresAtMs + HOUR_MS]) expect(await cluster.keysAt(atMs)).toEqual([])
})
