/** Tests the etcd client against fake servers, for responses that a small real etcd does not produce. */
import { type handleUnaryCall, Server, ServerCredentials } from '@grpc/grpc-js'
import { expect, onTestFinished, test } from 'vitest'
import type { Address } from '#networking/transport'
import { EtcdClient, type EtcdClientOptions } from '#production/etcd/client.node'
import { EtcdGrpcStore } from '#production/etcd/grpc-store.node'
import type { TxnRequest, TxnResponse } from '#production/etcd/messages'
import { authenticate, readTxn } from '#production/etcd/methods.node'
import { RevisionOffset } from '#production/etcd/revision-offset'

const INVALID_ARGUMENT = 3
const FAILED_PRECONDITION = 9
const UNAUTHENTICATED = 16

/** Starts a server that handles transactions with `answers`. Each login gets the next token: 1, 2, 3. */
async function serverThat(answers: handleUnaryCall<TxnRequest, TxnResponse>): Promise<Address> {
  const server = new Server()
  let tokens = 0
  server.addService(
    { txn: readTxn, authenticate },
    {
      txn: answers,
      authenticate: ((_, respond) => {
        tokens += 1
        respond(null, { header: undefined, token: `${tokens}` })
      }) satisfies handleUnaryCall<unknown, { header: undefined; token: string }>,
    },
  )
  const port = await new Promise<number>((resolve, reject) => {
    server.bindAsync('127.0.0.1:0', ServerCredentials.createInsecure(), (error, bound) => {
      if (error === null) resolve(bound)
      else reject(error)
    })
  })
  onTestFinished(() => server.forceShutdown())
  return { host: '127.0.0.1', port }
}

function etcdAt(place: EtcdClientOptions): EtcdGrpcStore {
  const client = new EtcdClient(place)
  onTestFinished(() => client.close())
  return new EtcdGrpcStore(client, Uint8Array.of(1), new RevisionOffset(), () => 0)
}

/** Returns an empty response at this revision. */
function at(revision: number): TxnResponse {
  return { header: { clusterId: 1n, memberId: 1n, revision, raftTerm: 1 }, succeeded: true, responses: [] }
}

test('a read of no keys returns the latest revision, even from a server that lags', async () => {
  const [behind, latest] = [3, 7]
  // etcd consults a quorum only if the transaction reads something.
  const address = await serverThat(({ request }, respond) =>
    respond(null, at(request.success.length > 0 ? latest : behind)),
  )
  expect(await etcdAt({ addresses: [address] }).read({ keys: [] })).toEqual({ revision: latest, entries: [] })
})

test('a client fails over from a learner to the next server', async () => {
  const learner = await serverThat((_, respond) =>
    respond({ code: FAILED_PRECONDITION, details: 'etcdserver: rpc not supported for learner' }),
  )
  const voter = await serverThat((_, respond) => respond(null, at(7)))
  expect(await etcdAt({ addresses: [learner, voter] }).read({ keys: [] })).toMatchObject({ revision: 7 })
})

test('a node logs in again when its token predates a change of etcd’s users', async () => {
  const address = await serverThat(({ metadata }, respond) => {
    if (metadata.get('token')[0] === '2') respond(null, at(7))
    else respond({ code: INVALID_ARGUMENT, details: 'etcdserver: revision of auth store is old' })
  })
  const login = { name: 'quorum', password: 'secret' }
  expect(await etcdAt({ addresses: [address], login: () => login }).read({ keys: [] })).toMatchObject({ revision: 7 })
})

test('requests whose token expires at the same time share one login', async () => {
  const tokens = new Set<unknown>()
  const address = await serverThat(({ metadata }, respond) => {
    const [token] = metadata.get('token')
    tokens.add(token)
    if (token === '1') respond({ code: UNAUTHENTICATED, details: 'etcdserver: invalid auth token' })
    else respond(null, at(7))
  })
  const etcd = etcdAt({ addresses: [address], login: () => ({ name: 'quorum', password: 'secret' }) })
  await Promise.all(Array.from({ length: 50 }, () => etcd.read({ keys: [] })))
  expect([...tokens]).toEqual(['1', '2'])
})
