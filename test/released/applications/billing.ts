/** An application for release 0.2.0 of `quorum/client`. Never adapt it to a later release. */
import { once } from 'node:events'
import { setTimeout as work } from 'node:timers/promises'
import * as quorum from 'quorum/client'

const options = { nodes: process.argv.slice(2), timeoutMs: 60_000 }
const [kv, leaving]: readonly [quorum.Client, quorum.Client] = [
  await quorum.connect(options),
  await quorum.connect(options),
]
const codeOf = (error: quorum.QuorumError) => `${error.code} ${error.mayHaveHappened}`

await kv.keepOpen((kept) => Promise.all(['ada', 'ben'].map((name) => kept.set(`customer:${name}`, name))))
console.log('customers:', ...(await kv.getMany(['customer:ben', 'customer:eve'])).map((entry) => entry?.value))

// Each ledger bills all customers at once, and then drops an invoice.
for (const namespace of [undefined, 'billing']) {
  const ledger = quorum.transactions(kv, { namespace, retentionMs: 0, signal: new AbortController().signal })
  const bills: Promise<void>[] = []
  for await (const { value: name } of kv.scan('customer:')) {
    const bill = async (each: quorum.SnapshotTransaction) => {
      each.set('total', String(Number((await each.get('total')) ?? 0) + 30))
      each.set(`invoice:${name}`, '30')
    }
    bills.push(ledger.run(bill, { signal: AbortSignal.timeout(60_000) }))
  }
  await Promise.all(bills)
  await ledger.run((each) => each.delete('invoice:ada'))
  const { removed } = await ledger.collectGarbage()
  console.log('total:', await ledger.run((each) => each.get('total'), { readOnly: true }), 'removed:', removed)
}

// A scheduled job finds the lock of a dead holder, and is later stopped by a shutdown.
await quorum.distributedLock(kv, 'reminders').acquire(1_000, 0)
await work(3_000)
const job = quorum.withLock(leaving, 'reminders', { waitMs: 0, leaseMs: 60_000 }, async ({ signal }) => {
  console.log('second job:', await quorum.withLock(kv, 'reminders', { waitMs: 0 }, () => 'ran').catch(codeOf))
  const stopped = once(signal, 'abort')
  void leaving.close()
  await stopped
  signal.throwIfAborted()
})
console.log('first job:', await job.catch(codeOf), await quorum.withLock(kv, 'reminders', { waitMs: 0 }, () => 'free'))

// Two exports outlast their leases. Each holder takes the lock again if its renewal fails, and another job has run
// during the second export.
const exported = quorum.distributedLock(kv, 'export')
for (const isContended of [false, true]) {
  const lease = await exported.acquire(300, Infinity)
  if (lease === undefined) throw new Error('the wait has no limit')
  await work(600)
  if (isContended) await quorum.withLock(kv, 'export', {}, () => {})
  if (isContended) console.log('overtaken:', await exported.renew(lease), await exported.release(lease))
  const held = (await exported.renew(lease)) ?? (await exported.acquire(60_000, 0))
  console.log('export continues:', held !== undefined && held.token >= lease.token)
  await exported.release(held ?? lease)
}

// The mail server is down after a payment, and the resume loop sends the receipt.
async function pay(): Promise<void> {
  let [charges, isMailUp] = [0, false]
  const steps: quorum.StepDefinition[] = [
    { name: 'charge', pointOfNoReturn: true, run: async () => (++charges > 1 ? 'rejected' : 'done') },
    { name: 'mail', run: async () => (isMailUp ? 'done' : 'rejected') },
  ]
  console.log('payment:', await quorum.saga(kv, 'pay:1', steps).catch(codeOf))
  isMailUp = true
  for await (const { id, phase, step } of quorum.listSagas(kv, { prefix: 'pay:' }))
    console.log('resumed:', phase, step, await quorum.saga(kv, id, steps), await quorum.forgetSaga(kv, id))
}
await pay()
await kv.close()
