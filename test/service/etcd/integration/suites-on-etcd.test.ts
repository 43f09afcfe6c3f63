/** Runs the Redis and HTTP API suites again with etcd as the storage engine, which clients must not notice. */
// @module-tag exhaustive
import { afterAll, test } from 'vitest'
import { engine, inThisProcess } from '../../storage-engine.ts'
import { EtcdServers, NO_ETCD } from '../etcd-server.ts'
import { EtcdThread } from '../etcd-store.ts'

/**
 * Omits the suites that write thousands of keys: etcd takes 128 per transaction, and syncs its disk for each. The HTTP
 * suites compare revisions, which an expiring lease raises, so they run first, and their TTLs must outlast them.
 */
const HTTP_SUITES = ['api', 'transactions', 'sessions']
const REDIS_SUITES = ['api', 'transactions', 'rename', 'ioredis']

const servers = await EtcdServers.start()
if (servers === undefined) test('the API suites pass on etcd', (context) => context.skip(NO_ETCD))
else {
  const thread = await EtcdThread.start(servers.addresses)
  engine.storeWith = () => thread.store()
  afterAll(async () => {
    engine.storeWith = inThisProcess
    await thread[Symbol.asyncDispose]()
    await servers[Symbol.asyncDispose]()
  })
  for (const suite of HTTP_SUITES) await import(`../../http/${suite}.test.ts?on=etcd`)
  for (const suite of REDIS_SUITES) await import(`../../redis/${suite}.test.ts?on=etcd`)
}
