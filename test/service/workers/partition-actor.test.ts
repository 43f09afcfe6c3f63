import { describe, expect, test, vi } from 'vitest'
import { ActorSystem } from '#actors/system'
import type { ActorFailure } from '#actors/system-context'
import { VALUE_BYTES_MAX } from '#key-value-service/store'
import { HASH, type HashChange, changeCodec as hashChanges } from '#production/hashes/format'
import { hashType } from '#production/hashes/value-type'
import { json } from '#serialization/json/json'
import { string, struct, u53, union } from '#serialization/schema'
import type { EventLog } from '#streams-and-shards/events/event-log'
import { MemoryLog } from '#streams-and-shards/events/memory-log'
import { StreamLog } from '#streams-and-shards/events/stream-log'
import { changeCodec } from '#streams-and-shards/stream/format'
import { appendTo } from '#streams-and-shards/stream/operations'
import { STREAM, stream } from '#streams-and-shards/stream/value'
import { ATTEMPTS_MAX, type OnDeadLetter, redriveDeadLetters } from '#streams-and-shards/workers/dead-letter-policy'
import { DeadLetterQueue } from '#streams-and-shards/workers/dead-letter-queue'
import type { EventHandler } from '#streams-and-shards/workers/effect'
import { stateKey } from '#streams-and-shards/workers/group-partition'
import { validateOutgoing } from '#streams-and-shards/workers/outbox'
import { type Pipeline, partitionActor, RESTART_FOREVER } from '#streams-and-shards/workers/partition-actor'
import { TypedEvents } from '#streams-and-shards/workers/typed-events'
import { share } from '../../09-streams-and-shards/fixtures/billing-store.ts'
import { LeasedStore } from '../../09-streams-and-shards/fixtures/leased-store.ts'

const orders = new TypedEvents(
  json(union('kind', { ordered: struct({ customer: string, number: u53 }), cancelled: struct({ customer: string }) })),
)

const keyOf = (event: Uint8Array) => orders.decode(event).customer

/** Returns a handler that appends each order's number to its customer's key, but throws for the order `poison`. */
const decide = (poison?: number): EventHandler =>
  orders.decide({
    ordered: async ({ customer, number }, lookAt) => {
      if (number === poison) throw new Error(`order ${number} can’t be billed`)
      return { writes: new Map([[customer, `${(await lookAt(customer)) ?? ''}${number} `]]), events: [] }
    },
    cancelled: async ({ customer }) => ({ writes: new Map([[customer, undefined]]), events: [] }),
  })

async function logOf(...customers: readonly string[]): Promise<MemoryLog> {
  const log = new MemoryLog()
  for (const [index, customer] of customers.entries()) {
    const event = orders.encode({ kind: 'ordered', customer, number: index + 1 })
    await log.append(share.partition, { sender: 'till', serial: index + 1 }, event)
  }
  return log
}

/** Formats a customer's parked events, as in `2: reason, 4: reason`. */
async function parkedIn(store: LeasedStore, customer = 'ada'): Promise<string> {
  const events = await new DeadLetterQueue(store, share).peek(customer, 100)
  return events.map(({ serial, why }) => `${serial}: ${why}`).join(', ')
}

/** Runs a partition actor on a log for ten seconds, and returns its failures. */
async function runActor(
  store: LeasedStore,
  log: EventLog,
  deciding: EventHandler,
  options: Partial<Pipeline> = {},
  mayWork = () => true,
): Promise<readonly ActorFailure[]> {
  const failures: ActorFailure[] = []
  const system = new ActorSystem({
    clock: store.clock,
    onFailure: (failure) => failures.push(failure),
    supervision: RESTART_FOREVER,
  })
  system.spawn('partition-0', partitionActor({ keys: store, log, decide: deciding, keyOf, ...options }, share, mayWork))
  await store.clock.advance(10_000)
  await store.until(system.stop())
  return failures
}

describe('a partition actor', () => {
  test('resumes after the last handled event when it fails', async () => {
    const store = new LeasedStore()
    let attempts = 0
    const flaky: EventHandler = (event, lookAt) => {
      attempts += 1
      if (attempts % 3 === 2) throw new Error('the printer has no paper')
      return decide()(event, lookAt)
    }
    const failures = await runActor(store, await logOf('ada', 'ben', 'ada', 'ada'), flaky)
    expect(failures.length, 'the actor failed at least once').toBeGreaterThan(0)
    expect([await store.own('ada'), await store.own('ben')]).toEqual(['1 3 4 ', '2 '])
  })

  test('resumes after duplicates that were trimmed before it restarted', async () => {
    const store = new LeasedStore({ stream })
    const log = new StreamLog(store, 'orders', 1)
    const sell = (serial: number) =>
      log.append(0, { sender: 'till', serial }, orders.encode({ kind: 'ordered', customer: 'ada', number: serial }))
    const trim = changeCodec.encode({ kind: 'trim', lengthMax: 0 })
    const key = new TextEncoder().encode(log.nameOf(0))
    for (const serial of [1, 2]) {
      for (let copies = 0; copies < 40; copies++) await sell(serial)
      expect(await runActor(store, log, decide())).toEqual([])
      await store.transact({ guards: [], steps: [{ kind: 'other', key, type: STREAM, change: trim }], otherwise: [] })
    }
    await sell(3)
    expect(await runActor(store, log, decide())).toEqual([])
    expect(await store.own('ada')).toBe('1 2 3 ')
  })

  test('parks an event after five attempts, parks later events of its key in order, and handles other keys', async () => {
    const store = new LeasedStore()
    const log = await logOf('ada', 'ada', 'ben', 'ada', 'ben')
    const failures = await runActor(store, log, decide(2))
    expect(failures.map(({ error }) => `${error}`)).toEqual(Array(ATTEMPTS_MAX).fill('Error: order 2 can’t be billed'))
    expect([await store.own('ada'), await store.own('ben')]).toEqual(['1 ', '3 5 '])
    expect(await parkedIn(store)).toBe(
      '2: Error: order 2 can’t be billed, 4: an earlier event of the same key is parked',
    )
  })

  test('applies redriven events in order once the handler is fixed, followed by later events', async () => {
    const store = new LeasedStore()
    const log = await logOf('ada', 'ada', 'ben', 'ada', 'ada')
    await runActor(store, log, decide(2))
    await redriveDeadLetters(store, log, share, 'ada')
    expect(await runActor(store, log, decide(4)), 'order 4 can’t be billed now').toEqual([])
    expect(await store.own('ada')).toBe('1 2 ')
    expect(await parkedIn(store), 'order 4 and the orders after it stay parked').toMatch(/^4: .*, 5: /)
    await redriveDeadLetters(store, log, share, 'ada')
    const event = orders.encode({ kind: 'ordered', customer: 'ada', number: 6 })
    await log.append(share.partition, { sender: 'till', serial: 6 }, event)
    expect(await runActor(store, log, decide())).toEqual([])
    expect(await store.own('ada')).toBe('1 2 4 5 6 ')
    expect(await parkedIn(store)).toBe('')
  })

  test('parks an undecodable event and reports it once', async () => {
    const store = new LeasedStore()
    const log = await logOf('ada')
    await log.append(share.partition, { sender: 'till', serial: 2 }, new TextEncoder().encode('{"kind":"returned"}'))
    const reports: string[] = []
    const onParked: OnDeadLetter = (partition, { at }, why) => reports.push(`${partition} ${at} ${why}`)
    const failures = await runActor(store, log, decide(), { onParked })
    expect(`${failures[0]?.error}`).toMatch(/^TypeError: cannot decode an event: .*returned/)
    expect(reports).toEqual([`${share.partition} 2 ${failures[0]?.error}`])
    expect(failures).toHaveLength(ATTEMPTS_MAX)
  })
  test('parks an event that emits to a nonexistent partition, and continues', async () => {
    const store = new LeasedStore({ stream })
    const log = new StreamLog(store, 'orders', 1)
    for (const [index, customer] of ['ada', 'ben'].entries()) {
      const event = orders.encode({ kind: 'ordered', customer, number: index + 1 })
      await log.append(0, { sender: 'till', serial: index + 1 }, event)
    }
    const sending: EventHandler = async (event, lookAt) => {
      const partition = keyOf(event.event) === 'ada' ? 5 : 0
      const cancelled = orders.encode({ kind: 'cancelled', customer: 'cleo' })
      const effect = await decide()(event, lookAt)
      return event.sender === 'till' ? { ...effect, events: [{ partition, event: cancelled }] } : effect
    }
    await runActor(store, log, validateOutgoing(sending, log))
    expect(await parkedIn(store)).toBe('1: RangeError: the partition must be from 0 to 0, got 5')
    expect(await store.own('ben')).toBe('2 ')
    expect(await log.read(0, ''), 'the event that ben’s order emits is sent').toHaveLength(3)
  })
  test('applies redriven undecodable events up to the first one that still fails', async () => {
    const store = new LeasedStore()
    const log = await logOf()
    for (const [index, text] of ['refund', 'x'].entries())
      await log.append(share.partition, { sender: 'till', serial: index + 1 }, new TextEncoder().encode(text))
    await runActor(store, log, decide())
    await redriveDeadLetters(store, log, share, '')
    const fixed: EventHandler = (event, lookAt) => {
      if (new TextDecoder().decode(event.event) !== 'refund') return decide()(event, lookAt)
      return Promise.resolve({ writes: new Map([['ada', 'refunded']]), events: [] })
    }
    expect(await runActor(store, log, fixed)).toEqual([])
    expect(await store.own('ada')).toBe('refunded')
    expect(await parkedIn(store, '')).toMatch(/^2: [^,]*$/)
  })

  test('redrives only as many parked events at once as fit in a transaction', async () => {
    const store = new LeasedStore()
    const log = await logOf('ada', 'ada', 'ada')
    await runActor(store, log, decide(1))
    const long: EventHandler = async ({ serial }) => ({
      writes: new Map([[`${serial}`, 'x'.repeat(VALUE_BYTES_MAX / 3)]]),
      events: [],
    })
    for (const left of [/^3: [^,]*$/, /^$/]) {
      await redriveDeadLetters(store, log, share, 'ada')
      expect(await runActor(store, log, long)).toEqual([])
      expect(await parkedIn(store)).toMatch(left)
    }
  })
  test.each([
    ['with half of an emoji', 'ada \ud83d'],
    ['that exceeds the store’s key limit', 'é'.repeat(10_000)],
  ])('parks and redrives an event with a customer name %s', async (_, name) => {
    const store = new LeasedStore()
    const log = await logOf('ada', 'ben')
    const keyOfAll = (event: Uint8Array) => (keyOf(event) === 'ada' ? name : 'ben')
    await runActor(store, log, decide(1), { keyOf: keyOfAll })
    expect([await store.own('ben'), await parkedIn(store, name)]).toEqual(['2 ', '1: Error: order 1 can’t be billed'])
    await redriveDeadLetters(store, log, share, name)
    await runActor(store, log, decide(), { keyOf: keyOfAll })
    expect([await store.own('ada'), await parkedIn(store, name)]).toEqual(['1 ', ''])
  })
})

test('an event whose change to a stream is rejected is reported as applied in part, and is not retried', async () => {
  const store = new LeasedStore() // it has no streams
  const append = appendTo(stateKey(share, 'receipts'), { customer: 'ada' })
  const partial: EventHandler = async (event, lookAt) => ({ ...(await decide()(event, lookAt)), changes: [append] })
  const onPartlyApplied = vi.fn()
  expect(await runActor(store, await logOf('ada'), partial, { onPartlyApplied })).toEqual([])
  expect(onPartlyApplied).toHaveBeenCalledOnce()
  expect([await store.own('ada'), await parkedIn(store)]).toEqual(['1 ', ''])
})

const receipts = stateKey(share, 'receipts')
const receipt = (ms: number) => appendTo(receipts, { paid: 'yes' }, { ms, seq: 0 })
const toHash = (change: HashChange) =>
  ({ kind: 'other', key: receipts, type: HASH, change: hashChanges.encode(change) }) as const
const name = new TextEncoder().encode('total')
const setField = toHash({ kind: 'set', fields: [{ name, value: name }] })

test.each([
  ['too low', [receipt(5), receipt(5), receipt(9)]],
  ['not an integer', [setField, toHash({ kind: 'increment', name, by: 1n }), setField]],
])('a change that its value type rejects as %s is reported, and the next event is handled', async (reason, changes) => {
  const valueTypes = { [STREAM]: stream, [HASH]: hashType }
  const store = new LeasedStore(valueTypes)
  const changing: EventHandler = async (event, lookAt) => ({
    ...(await decide()(event, lookAt)),
    changes: changes.slice(event.serial - 1, event.serial),
  })
  const onPartlyApplied = vi.fn()
  const failures = await runActor(store, await logOf('ada', 'ada', 'ada'), changing, { valueTypes, onPartlyApplied })
  expect(failures, 'a restart would delay the next event, and the outbox').toEqual([])
  expect(onPartlyApplied.mock.calls).toEqual([[share.partition, expect.objectContaining({ at: '2' }), reason]])
  expect([await store.own('ada'), await parkedIn(store)]).toEqual(['1 2 3 ', ''])
})

test('an archived sender’s duplicates are skipped however late they arrive, until its key is deleted', async () => {
  const [store, log, sender] = [new LeasedStore(), new MemoryLog(), 'x'.repeat(8_193)]
  const billAfter = async (...numbers: readonly number[]) => {
    for (const number of numbers)
      await log.append(
        share.partition,
        { sender, serial: number },
        orders.encode({ kind: 'ordered', customer: 'ada', number }),
      )
    expect(await runActor(store, log, decide())).toEqual([])
    return store.own('ada')
  }
  expect(await billAfter(7, 1, 7, 8, 8)).toBe('7 8 ')
  await store.clock.advance(10 * 365 * 86_400_000)
  expect(await billAfter(8)).toBe('7 8 ')
  const keys = [new TextEncoder().encode(`billing:sender{${share.tag}}:${sender}`)]
  await store.transact({ guards: [], steps: [{ kind: 'delete', keys }], otherwise: [] })
  expect(await billAfter(8)).toBe('7 8 8 ')
})

test('a malformed result writes nothing, and the duplicate of its parked event is skipped', async () => {
  const [store, log] = [new LeasedStore(), await logOf('ada')]
  for (const { event, ...id } of await log.read(share.partition, '')) await log.append(share.partition, id, event)
  await runActor(store, log, async () => Object({ writes: new Map([['ada', null]]), events: [] }))
  expect(await store.own('ada')).toBeUndefined()
  expect(await new DeadLetterQueue(store, share).peek('ada', 9)).toMatchObject([
    { why: expect.stringContaining('malformed result') },
  ])
})

test('a worker that loses its lease handles none of the other events that it has read', async () => {
  const [store, deciding] = [new LeasedStore(), vi.fn(decide())]
  await runActor(store, await logOf('ada', 'ada'), deciding, {}, () => deciding.mock.calls.length === 0)
  expect(await store.own('ada')).toBe('1 ')
})

test('a retry that fails again leaves the customer’s events parked, in order', async () => {
  const [store, log] = [new LeasedStore(), await logOf('ada', 'ada')]
  await redriveDeadLetters(store, log, share, 'ada')
  await runActor(store, log, decide(1))
  expect([await store.own('ada'), await parkedIn(store)]).toEqual([undefined, expect.stringMatching(/^1: .*, 2: /)])
})
