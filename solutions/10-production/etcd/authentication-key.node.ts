/** The key in etcd that records that a cluster's nodes authenticate their clients. */
import { UsageError } from '#key-value-service/address'
import { AUTHENTICATION_RECORD, type AuthenticationRecord } from '#key-value-service/process/authentication-record'
import { fromBinaryString } from '#key-value-service/store/binary-string'
import type { EtcdClient } from '#production/etcd/client.node'
import type { Operation } from '#production/etcd/messages'
import { range, writeTxn } from '#production/etcd/methods.node'
import { failToStart } from '#production/etcd/ping.node'

/** Returns the record of a cluster. Its key is under the cluster's prefix, but outside the clients' keys. */
export function authenticationKey(client: EtcdClient, cluster: string): AuthenticationRecord {
  const place = { key: fromBinaryString(`${cluster}/authentication`), rangeEnd: new Uint8Array(0) }
  const apply = async (operation: Operation) => {
    await client.call({ ...writeTxn, isIdempotent: true }, { compare: [], success: [operation] }).catch(failToStart)
  }
  return {
    async exists() {
      const request = { ...place, limit: 1, revision: 0, keysOnly: true, countOnly: false }
      return (await client.call(range, request).catch(failToStart)).kvs.length > 0
    },
    write: () => apply({ kind: 'put', key: place.key, value: AUTHENTICATION_RECORD, lease: 0n }),
    remove: () => apply({ kind: 'delete', ...place }),
    refusal: (reason) => new UsageError(`the cluster ${cluster} in etcd ${reason}`),
  }
}
