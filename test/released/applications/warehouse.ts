/** An application for release 0.3.0 of `quorum/client`. Never adapt it to a later release. */
import { setTimeout as work } from 'node:timers/promises'
import * as quorum from 'quorum/client'

const options = { nodes: process.argv.slice(2), timeoutMs: 60_000 }
const [connection, second] = [await quorum.connect(options), await quorum.connect(options)]
const codeOf = (error: quorum.QuorumError) => `${error.code} ${error.mayHaveHappened}`

/** The application's own client, which lacks the optional methods. */
const kv: quorum.BasicClient = {
  get: (key, options) => connection.get(key, options),
  set: (key, value, options) => connection.set(key, value, options),
  delete: (key, options) => connection.delete(key, options),
  increment: (key, by, options) => connection.increment(key, by, options),
  list: (prefix, options) => connection.list(prefix, options),
  transaction: (transaction, options) => connection.transaction(transaction, options),
  watch: (prefix, options) => connection.watch(prefix, options),
  close: () => connection.close(),
}

// Stock moves from one shelf to another.
const stock = quorum.transactions(kv, { migrate: true, retentionMs: 0 })
await stock.run((each) => each.set('shelf:1', '40'))
await stock.run(async (each) => [each.set('shelf:2', (await each.get('shelf:1')) ?? ''), each.delete('shelf:1')])
await stock.collectGarbage()
console.log('shelves:', await stock.run((each) => Promise.all([each.get('shelf:1'), each.get('shelf:2')])))

// A stocktaking outlasts its lease, and no other job wants the lock. A later one fails inside its work.
const lock = quorum.distributedLock(kv, 'stocktaking')
const lease = await lock.acquire(300, 0)
if (lease === undefined) throw new Error('the stocktaking is already running')
await work(900)
console.log('renewed late:', (await lock.renew(lease))?.token === lease.token, 'released:', await lock.release(lease))
await kv.set('count', 'many')
console.log(
  'count:',
  await quorum.withLock(kv, 'stocktaking', { waitMs: 0 }, () => kv.increment('count')).catch(codeOf),
)

// Two instances get the same shipment. One runs it, and the other waits for the outcome.
const step = (name: string, result: 'done' | 'rejected'): quorum.StepDefinition => ({
  name,
  async run() {
    console.log('step:', name)
    await work(500)
    return result
  },
  compensate: async () => console.log('undo:', name),
})
const steps = [step('pick', 'done'), step('ship', 'rejected')]
console.log('shipment:', ...(await Promise.all([kv, second].map((via) => quorum.saga(via, 'ship:1', steps)))))
console.log('cause:', (await quorum.sagaStatus(kv, 'ship:1'))?.cause, await quorum.forgetSaga(kv, 'ship:1'))
console.log('forgotten:', await quorum.sagaStatus(kv, 'ship:1'))

// A request is cancelled during its shipment, and the other instance resumes the saga.
const request = new AbortController()
const pack = async () => {
  request.abort()
  return 'done' as const
}
const parcel = [{ ...step('pack', 'done'), run: pack }, step('post', 'done')]
console.log('cancelled:', await quorum.saga(kv, 'ship:2', parcel, { signal: request.signal }).catch(codeOf))
console.log('resumed:', await quorum.saga(second, 'ship:2', parcel))
await Promise.all([kv.close(), second.close()])
