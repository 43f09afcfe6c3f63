/** An application for release 0.5.0 of `quorum/client`. Never adapt it to a later release. */
import { EventEmitter, once } from 'node:events'
import { setTimeout as work } from 'node:timers/promises'
import * as quorum from 'quorum/client'

const options = { nodes: process.argv.slice(2), timeoutMs: 60_000 }
const [kv, leaving] = [await quorum.connect(options), await quorum.connect(options)]
const codeOf = (error: quorum.QuorumError) => `${error.code} ${error.mayHaveHappened}`

// Two guests ask for the same room.
const book = (guest: string) =>
  kv.transaction({
    guards: [{ key: 'room:12', exists: false }],
    steps: [{ kind: 'set', key: 'room:12', value: guest }],
  })
console.log('booked:', (await Promise.all([book('ada'), book('bob')])).map(({ succeeded }) => succeeded).sort())

// A card is declined, so the saga frees the room that it held.
const hold: quorum.StepDefinition = {
  name: 'hold',
  run: (key) => kv.set('room:14', key).then(() => 'done'),
  compensate: async () => void (await kv.delete('room:14')),
}
const declined: quorum.StepDefinition = { name: 'charge', run: async () => 'rejected', compensate: async () => {} }
console.log('declined:', await quorum.saga(kv, 'stay:1', [hold, declined]), 'room:', await kv.get('room:14'))
console.log('status:', await quorum.sagaStatus(kv, 'stay:1'))

// An instance shuts down while a step runs. The step keeps its lease, so the other instance doesn't overlap it.
const events = new EventEmitter()
const started = once(events, 'started')
const seen = { running: 0, overlapped: false }
const charge: quorum.StepDefinition = {
  name: 'charge',
  pointOfNoReturn: true,
  async run() {
    if (++seen.running > 1) seen.overlapped = true
    events.emit('started')
    await work(300)
    seen.running--
    return 'done'
  },
}
const interrupted = quorum.saga(leaving, 'stay:2', [hold, charge]).catch(codeOf)
await started
const [, outcome] = await Promise.all([leaving.close(), quorum.saga(kv, 'stay:2', [hold, charge])])
console.log('interrupted:', await interrupted, 'resumed:', outcome, 'overlapped:', seen.overlapped)
await kv.close()
