/** What a worker does with the result of a module's `decide`. */

import { expect, test } from 'vitest'
import { VALUE_BYTES_MAX } from '#key-value-service/store'
import { VirtualClock } from '#message-passing/virtual-clock'
import { MemoryLog } from '#streams-and-shards/events/memory-log'
import { appendTo } from '#streams-and-shards/stream/operations'
import { stream } from '#streams-and-shards/stream/value'
import { skipDuplicates, writeCheckpoint } from '#streams-and-shards/workers/checkpoint'
import { DeadLetterPolicy } from '#streams-and-shards/workers/dead-letter-policy'
import { DeadLetterQueue, describeFailure } from '#streams-and-shards/workers/dead-letter-queue'
import type { Effect, EventHandler } from '#streams-and-shards/workers/effect'
import { groupPartition, stateKey } from '#streams-and-shards/workers/group-partition'
import { putInOutbox, relay } from '#streams-and-shards/workers/outbox'
import { dryRun, parseEffect } from '#streams-and-shards/workers/validate-effect'
import { BillingStore, orderAt, share } from '../../09-streams-and-shards/fixtures/billing-store.ts'
import { LeasedStore } from '../../09-streams-and-shards/fixtures/leased-store.ts'

const NOTHING: Effect = { writes: new Map(), events: [] }
const bytes = (text: string) => new TextEncoder().encode(text)
const write = (store: BillingStore, steps: Effect['changes'] = []) => store.apply({ guards: [], steps, otherwise: [] })

/** Gives an event to a worker that has just started. */
async function decideOnce(store: BillingStore, effect: Effect, event = orderAt(1, 'ada')): Promise<Effect> {
  const clock = new VirtualClock()
  const policy = new DeadLetterPolicy(
    clock,
    store,
    share,
    async () => effect,
    () => 'ada',
  )
  const [decided] = await Promise.all([policy.decide(event, async () => undefined), clock.runUntilIdle()])
  return decided
}

test('numbers and booleans are written as strings, and only undefined deletes a key', () => {
  const { writes } = parseEffect({ writes: Object.entries({ a: 0, b: false, c: '', d: undefined }), events: [] })
  expect(Object.fromEntries(writes)).toStrictEqual({ a: '0', b: 'false', c: '', d: undefined })
})

const writes = new Map([['ada', '1']])

test.each<[unknown, string]>([
  [undefined, 'expected an object with writes and events, found undefined'],
  [writes, 'expected an object with writes and events, found an instance of Map'],
  [{ writes: { ada: '1' }, events: [] }, 'writes: expected a Map, found a plain object'],
  [{ writes: 'ada', events: [] }, 'writes: expected a Map, found "ada"'],
  [{ write: writes, events: [] }, 'writes: expected a Map, found undefined'],
  [{ writes: ['ab'], events: [] }, 'writes: expected pairs of key and value, found "ab"'],
  [{ writes: [[undefined, '1']], events: [] }, 'writes: expected a string as key, found undefined'],
  [{ writes: [[{}, '1']], events: [] }, 'writes: expected a string as key'],
  [{ writes: [['ada', { sum: 1 }]], events: [] }, 'writes["ada"]: expected a string'],
  [{ writes: [['ada', null]], events: [] }, 'found null'],
  [{ writes: [['ada', Number.NaN]], events: [] }, 'found NaN'],
  [{ writes: [['ada', Infinity]], events: [] }, 'found Infinity'],
  [{ writes }, 'events: expected'],
  [{ writes, events: [null] }, 'events[0]: expected'],
  [{ writes, events: [{ partition: 0, event: 'text' }] }, 'events[0].event: expected'],
  [{ writes, events: [{ partition: '0', event: bytes('') }] }, 'events[0].partition: expected'],
  [{ ...NOTHING, changes: {} }, 'changes: expected'],
  [{ ...NOTHING, changes: [{ kind: 'paint' }] }, 'changes[0]'],
  [{ ...NOTHING, changes: [{ kind: 'set', key: 'ada', value: bytes('') }] }, 'changes[0].key: expected'],
])('a handler that returns %j fails its event with "%s"', (result, reason) => {
  expect(() => parseEffect(result)).toThrow('decide returned a malformed result')
  expect(() => parseEffect(result)).toThrow(reason)
})

test('an event fails before anything is written if the store would reject one of its changes', async () => {
  const store = new BillingStore()
  const key = stateKey(share, 'ada')
  const increment = { ...NOTHING, changes: [{ kind: 'increment', key, by: 1n }] } as const
  write(store, [{ kind: 'set', key, value: bytes('1') }])
  expect(await decideOnce(store, increment)).toEqual(increment)
  await expect(decideOnce(store, { ...increment, writes: new Map([['ada', 'text']]) })).rejects.toThrow('would reject')
  write(store, [{ kind: 'set', key, value: bytes('text') }])
  await expect(decideOnce(store, increment)).rejects.toThrow('would reject')
})

test('an event fails before anything is written if one of its changes compares a stream with a string', async () => {
  const store = new LeasedStore({ stream })
  const key = stateKey(share, 'ada')
  await store.transact({ guards: [], steps: [appendTo(key, { total: '5' }, { ms: 7, seq: 1 })], otherwise: [] })
  const swap = { kind: 'set', key, value: bytes('new'), condition: { kind: 'equal', value: bytes('7-1') } } as const
  await expect(dryRun(store, [swap])).rejects.toThrow('would reject the set of "billing{0}:ada": wrong type')
})

test('an event is parked after five attempts, and attempts at an earlier event do not count', async () => {
  const store = new BillingStore()
  const queue = new DeadLetterQueue(store, share)
  const isParked = async (at: string, count: number) => {
    await queue.recordAttempts({ at, count, isOpen: false })
    return (await decideOnce(store, NOTHING, orderAt(2, 'ada'))).changes?.length !== 0
  }
  expect([await isParked('2', 4), await isParked('2', 5), await isParked('1', 5)]).toEqual([false, true, false])
})

test('one instruction retries 100 parked events', async () => {
  const store = new BillingStore()
  const queue = new DeadLetterQueue(store, share)
  for (let at = 1; at <= 101; at++) write(store, await queue.add('ada', orderAt(at, 'ada'), 'failed'))
  const instruction = { at: '102', sender: 'billing:retries', serial: 1, event: bytes('ada') }
  write(store, (await decideOnce(store, NOTHING, instruction)).changes)
  expect(await queue.peek('ada', 9)).toMatchObject([{ serial: 101 }])
})

test('outgoing events are sent in order, and stay in the outbox until the log has them', async () => {
  const [store, log] = [new BillingStore(), new MemoryLog()]
  write(
    store,
    [9, 10].map((serial) => putInOutbox(share, serial, { partition: 0, event: bytes('x') })),
  )
  const unavailable = Object.assign(new MemoryLog(), { append: () => Promise.reject(new Error('no leader')) })
  await expect(relay(store, unavailable, share)).rejects.toThrow('no leader')
  await relay(store, log, share)
  expect([await log.read(0, ''), store.outbox]).toMatchObject([[{ serial: 9 }, { serial: 10 }], []])
})

test.each(['0', '2 1', '3 1 4', '3 2 5 4', '3 2 12 5 4', '3 11 2 5 13 8', '3 11 2 12 5 13 8', '3 43 2 42 5 41 8 40'])(
  'the partitions have the documented tags %s',
  (row) => {
    const tags = row.split(' ')
    expect(tags.map((_, partition) => `${groupPartition('orders', partition, tags.length).tag}`)).toEqual(tags)
  },
)

test('a retry keeps the events and changes of every parked event', async () => {
  const store = new BillingStore()
  const queue = new DeadLetterQueue(store, share)
  for (const at of [1, 2]) write(store, await queue.add('ada', orderAt(at, 'ada'), 'failed'))
  const event = { partition: 0, event: bytes('x') }
  const change = { kind: 'increment', key: stateKey(share, 'ada'), by: 1n } as const
  const instruction = { at: '3', sender: 'billing:retries', serial: 1, event: bytes('ada') }
  const { events, changes } = await decideOnce(store, { ...NOTHING, events: [event], changes: [change] }, instruction)
  expect([events, changes?.filter(({ kind }) => kind === 'increment')]).toEqual([
    [event, event],
    [change, change],
  ])
})

test('in a retry, a key that one parked event deletes is absent for the next', async () => {
  const store = new BillingStore()
  const queue = new DeadLetterQueue(store, share)
  for (const at of [1, 2]) write(store, await queue.add('ada', orderAt(at, 'ada'), 'failed'))
  const seen: (string | undefined)[] = []
  const settle: EventHandler = async (_, readState) => {
    seen.push(await readState('bill'))
    return { ...NOTHING, writes: new Map([['bill', undefined]]) }
  }
  const policy = new DeadLetterPolicy(new VirtualClock(), store, share, settle, () => 'ada')
  await policy.decide({ at: '3', sender: 'billing:retries', serial: 1, event: bytes('ada') }, async () => 'unpaid')
  expect(seen).toEqual(['unpaid', undefined])
})

test('an event that is too large for one record is parked with all of its bytes', async () => {
  const store = new BillingStore()
  const queue = new DeadLetterQueue(store, share)
  const event = new Uint8Array(0.75 * VALUE_BYTES_MAX)
  write(store, await queue.add('ada', { ...orderAt(1, 'ada'), event }, 'failed'))
  expect((await queue.peek('ada', 1)).map((each) => each.event.length)).toEqual([event.length])
})

test('each partition of each group is a sender of its own, so equal serials are not taken for duplicates', async () => {
  const [store, log] = [new BillingStore(), new MemoryLog()]
  for (const each of [groupPartition('a', 0, 2), groupPartition('a', 1, 2), groupPartition('b', 0, 2)]) {
    write(store, [putInOutbox(each, 1, { partition: 0, event: bytes('x') })])
    await relay(store, log, each)
  }
  expect(new Set(log.events(0).map(({ sender }) => sender)).size).toBe(3)
})

test.each(['before', 'while'])('skipping duplicates leaves a checkpoint alone that moved %s it ran', async (when) => {
  const store = new BillingStore()
  const moveTo = (after: string) => write(store, [writeCheckpoint(share, { after, sent: 0, known: new Map() })])
  moveTo(when === 'before' ? '9' : '1')
  if (when === 'while') store.meanwhile = async () => moveTo('9')
  await skipDuplicates(store, share, '1', '2')
  expect(store.position.after).toBe('9')
})

test('a long failure is cut to a reason that the store accepts, even in the middle of an emoji', () => {
  expect(describeFailure(`${'x'.repeat(1_999)}😀 and more`)).toBe(`${'x'.repeat(1_999)}\ufffd`)
})

test('a failure to park an event does not replace the reason for which it is parked', async () => {
  const [store, event] = [new BillingStore(), orderAt(1, 'ada')]
  const queue = new DeadLetterQueue(store, share)
  await queue.recordAttempts({ at: event.at, count: 6, isOpen: true, why: 'no price' })
  const policy = new DeadLetterPolicy(new VirtualClock(), store, share, async () => NOTHING, String)
  await policy.recordFailure(event, 'the store is full')
  expect(await queue.attemptsAt(event)).toMatchObject({ why: 'no price' })
})

test('an instruction to retry is dropped once it has crashed the worker five times', async () => {
  const store = new BillingStore()
  const queue = new DeadLetterQueue(store, share)
  write(store, await queue.add('ada', orderAt(1, 'ada'), 'no price'))
  const instruction = { at: 'last', sender: `${share.group}:retries`, serial: 1, event: bytes('ada') }
  await queue.recordAttempts({ at: instruction.at, count: 4, isOpen: true })
  const effect = { ...NOTHING, writes: new Map([['ada', '1']]) }
  const retry = async () => (await decideOnce(store, effect, instruction)).writes.size
  expect([await retry(), await retry()]).toEqual([1, 0])
})
