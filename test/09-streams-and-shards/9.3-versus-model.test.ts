/** Edge cases of exercise 9.3, and a property test against a model that applies each event once. */
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import type { Transaction, TransactionAnswer } from '#key-value-service/operation'
import { MemoryLog } from '#streams-and-shards/events/memory-log'
import { isKnown, moved } from '#streams-and-shards/once'
import { initialCheckpoint } from '#streams-and-shards/workers/checkpoint'
import type { Effect, EventHandler } from '#streams-and-shards/workers/effect'
import { stateKey } from '#streams-and-shards/workers/group-partition'
import { relay } from '#streams-and-shards/workers/outbox'
import { checkProperty, listed } from '../harness/property.ts'
import { bill } from './fixtures/billing.ts'
import { orderAt, share } from './fixtures/billing-store.ts'
import { RecordedStore } from './fixtures/recorded-store.ts'

const FAILURE = new Error('the store failed permanently')

/** A store whose next transaction can fail, or be applied twice. */
class FailingStore extends RecordedStore {
  fault: 'none' | 'rejected' | 'applied, then rejected' | 'sent twice' = 'none'

  override async transact(transaction: Transaction): Promise<TransactionAnswer> {
    const { fault } = this
    this.fault = 'none'
    if (fault === 'applied, then rejected' || fault === 'sent twice') this.apply(transaction)
    if (fault.endsWith('rejected')) throw FAILURE
    return super.transact(transaction)
  }
}

/** Turns the store's failure into a result, and lets any other error fail the check. */
const orFailed = (error: unknown) => (error === FAILURE ? ('failed' as const) : Promise.reject(error))

describe('a checkpoint', () => {
  test('remembers each of 1,000 senders', () => {
    const events = Array.from({ length: 1_000 }, (_, n) => orderAt(n + 1, 'ada', `till ${n}`, 1 + (n % 12)))
    const position = events.reduce((position, event) => moved(position, event, 0), initialCheckpoint())
    const forgotten = events.find((event) => !isKnown(position, event))
    expect(forgotten?.sender, 'a sender whose duplicate is not recognized').toBeUndefined()
    const blocked = events.find((event) => isKnown(position, { ...event, serial: event.serial + 1 }))
    expect(blocked?.sender, 'a sender whose next event is mistaken for a duplicate').toBeUndefined()
  })

  test('handles sequence numbers with gaps, of any size, and treats offsets as opaque', () => {
    const serials = [3, 9, 10, 500, 2 ** 32 + 1, 2 ** 52]
    let position = initialCheckpoint()
    for (const [n, serial] of serials.entries()) {
      const event = { ...orderAt(1, 'ada', 'till', serial), at: `1700-${8 + n}` }
      expect(
        isKnown(position, event),
        `\`isKnown\` for ${serial}, after the serials [${serials.slice(0, n).join(', ')}] (a sender’s other events go to other partitions)`,
      ).toBe(false)
      const next = moved(position, event, 0)
      expect(isKnown(position, event), '`moved` must not modify the old position').toBe(false)
      expect(next.after, `\`after\`, once an event at the offset ${event.at} was handled`).toBe(event.at)
      for (const earlier of serials.slice(0, n + 1))
        expect(
          isKnown(next, { ...event, serial: earlier }),
          `\`isKnown\` for ${earlier}, after the serials ${serials.slice(0, n + 1).join(', ')}`,
        ).toBe(true)
      position = next
    }
  })
})

describe('handle', () => {
  test('advances the checkpoint for an event without effects', async () => {
    const store = new RecordedStore()
    const worker = await store.worker(async () => ({ writes: new Map(), events: [] }))
    expect(await worker.handle(orderAt(1, 'ada')), 'the result').toBe('done')
    const rule = 'otherwise the next worker runs `decide` again, on different state'
    expect(store.position.after, `the stored position must advance: ${rule}`).toBe('1')
  })

  test('does not call `decide` for an event that it knows to be a duplicate', async () => {
    let calls = 0
    const worker = await new RecordedStore().worker((event, lookAt) => {
      calls += 1
      return bill(event, lookAt)
    })
    for (const at of [1, 2]) await worker.handle(orderAt(at, 'ada', 'till 1', 1))
    expect(calls, 'calls of `decide`, which could throw for a duplicate').toBe(1)
  })

  test('needs one transaction per event while unrelated keys change', async () => {
    const store = new RecordedStore()
    const worker = await store.worker()
    const key = stateKey(share, 'unrelated')
    for (const at of [1, 2, 3]) {
      store.apply({ guards: [], steps: [{ kind: 'set', key, value: Uint8Array.of(at) }], otherwise: [] })
      await worker.handle(orderAt(at, 'ada'))
    }
    expect(store.sent, 'revisions count all writes, so take the new one from the response').toBe(3)
  })

  test('does not treat an event as handled if its transaction is rejected', async () => {
    const store = new FailingStore()
    const worker = await store.worker()
    store.fault = 'rejected'
    const result = await worker.handle(orderAt(1, 'ada')).catch(orFailed)
    expect(result, 'the store rejects the transaction, so `handle` must pass on its error').toBe('failed')
    expect(worker.after, 'the worker’s position must not advance').toBe('')
    expect(await worker.handle(orderAt(1, 'ada')), 'the next attempt must apply the event').toBe('done')
  })

  test('calls `decide` again after each of 120 failed guards', async () => {
    const store = new RecordedStore()
    const other = await store.worker(async (event, lookAt) => ({ ...(await bill(event, lookAt)), events: [] }))
    const billed: number[] = []
    const worker = await store.worker(async (event, lookAt) => {
      const effect = await bill(event, lookAt)
      if (billed.length < 120) await other.handle(orderAt(billed.push(billed.length + 1), 'ada', 'till 2'))
      return effect
    })
    expect(await worker.handle(orderAt(999, 'ada')), 'the event is still unknown, so keep trying').toBe('done')
    expect(store.bill('ada'), 'the effect must be based on the latest bill').toBe([...billed, 999].join(' '))
  })
})

const anyEvent = fc.record({
  sender: fc.constantFrom('till 1', 'till 11', 'constructor'),
  /** 0 repeats the sender's previous event. */
  gap: fc.constantFrom(0, 1, 1, 10),
  action: fc.constantFrom('append', 'append', 'keep', 'clear', 'delete', 'change directly'),
  outgoing: fc.constantFrom(0, 0, 1, 2, 12),
  worker: fc.nat(1),
  fault: fc.constantFrom<FailingStore['fault']>('none', 'none', 'rejected', 'applied, then rejected', 'sent twice'),
})
type Generated = typeof anyEvent extends fc.Arbitrary<infer Event> ? Event : never

/** The value of the key `ada` after the event at offset `at`. */
function valueAfter({ action }: Generated, at: number, value: string | undefined): string | undefined {
  if (action === 'append' || action === 'change directly') return `${value ?? ''}[${at}]`
  return { keep: value, clear: '', delete: undefined }[action]
}

function effectOf(event: Generated, at: number, before: string | undefined): Effect {
  const [value, encoder] = [valueAfter(event, at, before), new TextEncoder()]
  const events = Array.from({ length: event.outgoing }, (_, n) => ({
    partition: n % 2,
    event: encoder.encode(`${at}.${n}`),
  }))
  if (event.action !== 'change directly')
    return { writes: new Map(event.action === 'keep' ? [] : [['ada', value]]), events }
  return {
    writes: new Map(),
    events,
    changes: [{ kind: 'set', key: stateKey(share, 'ada'), value: encoder.encode(value) }],
  }
}

test('two workers apply any effects exactly once, although transactions fail or are sent twice', () =>
  checkProperty(fc.array(anyEvent, { minLength: 1, maxLength: 10 }), 60, async (events, story) => {
    const store = new FailingStore()
    const decide: EventHandler = async ({ at }, lookAt) =>
      effectOf(events[Number(at) - 1] ?? expect.fail('unknown offset'), Number(at), await lookAt('ada'))
    const workers = [await store.worker(decide), await store.worker(decide)]
    const serials = new Map<string, number>()
    const sent: string[] = []
    let [value, after]: [string | undefined, string] = [undefined, '']
    for (const [n, event] of events.entries()) {
      const { sender, fault, action, outgoing } = event
      const serial = Math.max(1, (serials.get(sender) ?? 0) + event.gap)
      const isNew = serial !== serials.get(sender)
      serials.set(sender, serial)
      story.record(
        `worker ${event.worker} handles ${sender}, ${serial} (${action}, ${outgoing} outgoing), fault: ${fault}`,
      )
      const handle = () => workers[event.worker]?.handle(orderAt(n + 1, 'ada', sender, serial))
      store.fault = fault
      let result = await handle()?.catch(orFailed)
      store.fault = 'none'
      if (result === 'failed') result = await handle()
      if (!isNew || fault === 'none') expect(result, 'the result').toBe(isNew ? 'done' : 'repeated')
      if (isNew) {
        value = valueAfter(event, n + 1, value)
        after = `${n + 1}`
        for (let k = 0; k < outgoing; k++) sent.push(`${sent.length + 1}: ${after}.${k} to ${k % 2}`)
        expect(workers[event.worker]?.after, 'the worker’s offset').toBe(after)
      }
      expect(store.bill('ada'), 'the value that the events write').toBe(value)
      expect(store.position, 'the stored position').toMatchObject({ after, sent: sent.length })
    }
    const log = new MemoryLog()
    const relayed: string[] = []
    log.append = async (partition, { serial }, event) =>
      void relayed.push(`${serial}: ${new TextDecoder().decode(event)} to ${partition}`)
    while ((await relay(store, log, share)) > 0);
    expect(listed(relayed), 'the outgoing events with their sequence numbers').toBe(listed(sent))
  }))
