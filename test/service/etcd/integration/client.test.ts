/** Tests the etcd client against a fake server, for a response that a small real etcd does not produce. */
import { type handleUnaryCall, Server, ServerCredentials } from '@grpc/grpc-js'
import { expect, onTestFinished, test } from 'vitest'
import type { Address } from '#networking/transport'
import { EtcdClient, type EtcdClientOptions } from '#production/etcd/client.node'
import { EtcdGrpcStore } from '#production/etcd/grpc-store.node'
import type { TxnRequest, TxnResponse } from '#production/etcd/messages'
import { readTxn } from '#production/etcd/methods.node'
import { RevisionOffset } from '#production/etcd/revision-offset'

/** Starts a server that handles transactions with `answers`. */
async function serverThat(answers: handleUnaryCall<TxnRequest, TxnResponse>): Promise<Address> {
  const server = new Server()
  server.addService({ txn: readTxn }, { txn: answers })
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
