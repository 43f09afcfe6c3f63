/** An application for release 0.4.0 of `quorum/client`. Never adapt it to a later release. */
import { setTimeout as work } from 'node:timers/promises'
import * as quorum from 'quorum/client'

const options = { nodes: process.argv.slice(2), timeoutMs: 60_000 }
const [kv, leaving] = [await quorum.connect(options), await quorum.connect(options)]
const codeOf = (error: quorum.QuorumError) => `${error.code} ${error.mayHaveHappened}`

// Two members ask for the last copy of a book.
const loans = quorum.transactions(kv)
await loans.run((each) => each.set('copies:dune', '1'))
const borrow = () =>
  loans.run(async (each) => {
    const copies = Number(await each.get('copies:dune'))
    if (copies > 0) each.set('copies:dune', String(copies - 1))
    return copies > 0
  })
console.log('borrowed:', (await Promise.all([borrow(), borrow()])).sort())

// The nightly job leaves no key of its own in the application's prefix.
console.log('reminders:', await quorum.withLock(kv, 'reminders', { waitMs: 0 }, () => kv.increment('sent:today')))
for await (const { key } of kv.scan('sent:')) console.log('key:', key)

// A request is cancelled while its step runs. The other instance resumes the saga only when that step has ended.
const request = new AbortController()
const seen = { running: 0, overlapped: false }
const reserve: quorum.StepDefinition = {
  name: 'reserve',
  async run() {
    if (++seen.running > 1) seen.overlapped = true
    request.abort()
    await work(500)
    seen.running--
    return 'done'
  },
  compensate: async () => {},
}
const steps: quorum.StepDefinition[] = [reserve, { name: 'notify', pointOfNoReturn: true, run: async () => 'done' }]
console.log('cancelled:', await quorum.saga(leaving, 'loan:1', steps, { signal: request.signal }).catch(codeOf))
const [outcome] = await Promise.all([quorum.saga(kv, 'loan:1', steps), leaving.close()])
console.log('resumed:', outcome, 'overlapped:', seen.overlapped)
for await (const { id, phase } of quorum.listSagas(kv, { prefix: 'loan:' }))
  console.log('listed:', id, phase, await quorum.forgetSaga(kv, id))
await kv.close()
