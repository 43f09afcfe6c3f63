/** Which clients the memory for clients disconnects, and when: docs/handbook/storage-quota.md. */

import { beforeEach, describe, expect, test, vi } from 'vitest'
import { AdmissionController } from '#key-value-service/limits/admission-control'
import { queryThroughGate } from '#key-value-service/limits/answer-gate'
import { ClientMemory, clientMemoryFor } from '#key-value-service/limits/client-memory'
import { TURN_BYTES } from '#key-value-service/limits/pacer'
import { isReadingWrite, reserveReply, withReplyBackpressure } from '#key-value-service/limits/reply-backpressure'
import type { Step, Update } from '#key-value-service/operation'
import type { Outcome } from '#key-value-service/service'
import { VirtualClock } from '#message-passing/virtual-clock'
import { ask, NOT_DONE, PERHAPS_DONE } from '../redis/conversation.ts'
import { HeldService, RespClient } from '../redis/redis-client.ts'

const MIB = 2 ** 20
let clock: VirtualClock
let memory: ClientMemory
let evicted: string[]
let lines: string[]

beforeEach(() => {
  clock = new VirtualClock()
  evicted = []
  lines = []
  memory = new ClientMemory({ clock, limitBytes: 40 * MIB, log: (line) => lines.push(line) })
})

function connect(remote: string, outputBytes: number, stateBytes = 0) {
  const consumer = { remote, outputBytes: () => outputBytes, stateBytes: () => stateBytes }
  const account = memory.open({ ...consumer, evict: () => evicted.push(remote) })
  account.update()
  return account
}

test('the budget is a quarter of the memory limit, and at least 64 MiB', () => {
  expect([0, 256 * MIB, 400 * MIB].map(clientMemoryFor)).toEqual([64 * MIB, 64 * MIB, 100 * MIB])
})

test('16 KiB for each connection are free, one reply counts as at most a quarter, and closing frees the rest', () => {
  connect('small', 16_384, 16_384)
  const account = connect('large', 16_385, 16_386)
  expect([memory.measure(), memory.chargeFor(32 * MIB)]).toEqual([
    { uploads: 0, output: 16_385, state: 16_386 },
    10 * MIB,
  ])
  account.close()
  expect(memory.measure()).toEqual({ uploads: 0, output: 0, state: 0 })
})

test('above three quarters of the budget, only the largest consumer is disconnected', () => {
  connect('first', 0, 9 * MIB)
  connect('largest', 6 * MIB, 6 * MIB)
  connect('last', 0, 9 * MIB)
  expect(evicted).toEqual([])
  connect('more', 0, MIB)
  expect([evicted, memory.evictions]).toEqual([['largest'], 1])
})

test.each([
  [1_999, 'large'],
  [2_000, 'idle'],
])('after a smaller consumer has made no progress for %i ms, the %s one is disconnected', async (idleMs, victim) => {
  connect('idle', 0, 5 * MIB)
  await clock.advance(idleMs)
  connect('large', 0, 26 * MIB)
  expect(evicted).toEqual([victim])
})

test('while a client waits for output, the largest one that has read nothing for 2 s is disconnected', async () => {
  connect('small', 2 * MIB)
  connect('stalled', 3 * MIB)
  const reading = connect('reading', 5 * MIB)
  memory.wait(() => evicted.push('resumed'))
  await clock.advance(1_990)
  reading.noteProgress()
  expect(evicted).toEqual([])
  await clock.advance(20)
  expect(evicted).toEqual(['stalled', 'resumed'])
  await clock.advance(600_000)
  expect(memory, 'the counts never fall').toMatchObject({ waits: 1, evictions: 1 })
})

test('a client that reads slowly is disconnected once others have waited for 10 s', async () => {
  const slow = connect('slow', 10 * MIB)
  memory.wait(() => {})
  for (let step = 0; step < 10; step++) {
    await clock.advance(999)
    slow.noteProgress()
  }
  expect(evicted).toEqual([])
  await clock.advance(20)
  expect(evicted).toEqual(['slow'])
})

test('all evictions are counted, and at most one per second is logged', async () => {
  for (const name of ['a', 'b', 'c', 'd']) {
    connect(name, 0, 31 * MIB)
    await clock.advance(500)
  }
  expect([memory.evictions, lines.map((line) => /client (\w):/.exec(line)?.[1])]).toEqual([4, ['a', 'c']])
})

test.each([
  ['no command in flight receives NOTDONE', '', /^-NOTDONE closing the connection/],
  ['a write in flight gets no reply, because the outcome is unknown', 'INCR a\r\n', /^$/],
])('an evicted Redis client with %s', async (_, pending, lastReply) => {
  const client = new RespClient({}, undefined, { memory })
  await ask(client, `CLIENT SETNAME ${'n'.repeat(20_000)}`)
  client.send(pending)
  await clock.advance(2_000)
  connect('other', 0, 30 * MIB)
  expect([await client.receive(), client.acts.length, evicted]).toEqual([expect.stringMatching(lastReply), 1, []])
})

test('each period of full output gives slow readers their own 10 s', async () => {
  const first = connect('first', 10 * MIB)
  memory.wait(() => evicted.push('resumed'))
  await clock.advance(10)
  first.close()
  await clock.advance(10_000)
  const second = connect('second', 10 * MIB)
  memory.wait(() => evicted.push('resumed'))
  await clock.advance(10)
  second.close()
  await clock.advance(10)
  expect(evicted).toEqual(['resumed', 'resumed'])
})

const LONG_KEY = 'k'.repeat(16_000)

test.each([
  [`WATCH 1${LONG_KEY} 2${LONG_KEY}`, 'UNWATCH'],
  [`MULTI|DEL ${LONG_KEY} ${LONG_KEY}`, 'DISCARD'],
  [`CLIENT SETNAME ${LONG_KEY}${LONG_KEY}`, 'CLIENT SETNAME a'],
  [`CLIENT SETNAME ${LONG_KEY}${LONG_KEY}`, 'RESET'],
])('the state of a Redis client counts only until the client drops it: %#', async (lines, drop) => {
  const client = new RespClient({}, undefined, { memory })
  await ask(client, ...lines.split('|'))
  expect(memory.measure().state).toBeGreaterThanOrEqual(32_000)
  await ask(client, drop)
  expect(memory.measure().state).toBe(0)
})

describe.each([
  ['succeeds', undefined],
  ['is rejected', NOT_DONE],
  ['gets no answer', PERHAPS_DONE],
])('a request that %s returns what it has reserved', (_, outcome) => {
  test.each([
    ['stays', false],
    ['has left', true],
  ])('if its Redis client %s', async (_, leaves) => {
    const room = new AdmissionController()
    const client = new RespClient({}, Object.assign(new HeldService(), { room }), { memory })
    client.send(`MULTI\r\nMGET${' a'.repeat(200)}\r\nEXEC\r\n`)
    expect(Math.min(room.bytes, memory.readingWrites.bytes)).toBeGreaterThan(0)
    if (leaves) client.leave()
    client.service.held.shift()?.settle(outcome)
    await clock.advance(1_000)
    expect([room.bytes, memory.readingWrites.bytes, memory.measure().state]).toEqual([0, 0, 0])
  })

  test('and the write that waited for it runs with its own headers', () => {
    const service = new HeldService()
    const limited = withReplyBackpressure(service, memory)
    for (const baggage of ['first', 'second']) limited.update(transactionOf([GET]), () => {}, { baggage })
    for (const baggage of ['first', 'second']) {
      expect(service.held.map(({ headers }) => headers)).toEqual([{ baggage }])
      service.held.shift()?.settle(outcome)
    }
    expect(memory.readingWrites.bytes).toBe(0)
  })
})

const key = Uint8Array.of(1)
const GET: Step = { kind: 'get', key }

function transactionOf(steps: readonly Step[], otherwise: readonly Step[] = []) {
  return { kind: 'transaction', guards: [], steps, otherwise } as const
}

test('a reservation that has shrunk during a slow write is returned exactly once', async () => {
  const release = reserveReply(memory)
  await clock.advance(500)
  expect(memory.readingWrites.bytes).toBe(128 * 1_024)
  release(0)
  expect(memory.readingWrites.bytes).toBe(0)
})

test('a transaction counts as reading wherever its read is, and a plain write does not', () => {
  const set: Step = { kind: 'set', key, value: key }
  const updates: readonly Update[] = [
    transactionOf([set, { kind: 'entry', key }]),
    transactionOf([set], [GET]),
    transactionOf([{ kind: 'other', key, type: 'stream', change: key }]),
    { kind: 'batch', guards: [], transactions: [transactionOf([set]), transactionOf([GET])] },
    { kind: 'inSession', session: 1, serial: 1, firstOpen: 1, write: transactionOf([GET]) },
    transactionOf([set], [set]),
  ]
  expect(updates.map(isReadingWrite)).toEqual([true, true, true, true, true, false])
})

test('while output is full, a large read and a transaction that reads wait, and other requests continue', async () => {
  const service = new HeldService()
  const limited = withReplyBackpressure(service, memory)
  const hog = connect('hog', 10 * MIB)
  const settled: string[] = []
  const note = (name: string) => () => void settled.push(name)
  const read = vi.spyOn(service, 'read')
  limited.update({ kind: 'set', key, value: new Uint8Array(20_000) }, note('write'))
  limited.read(GET, note('large'), 7, { baggage: 'own' })
  limited.query({ kind: 'exists', keys: [key] }, note('small'))
  limited.update(transactionOf([GET]), note('transaction'))
  service.settleAll()
  expect(settled.splice(0)).toEqual(['write', 'small'])
  hog.close()
  await clock.advance(10)
  service.settleAll()
  expect(settled.toSorted()).toEqual(['large', 'transaction'])
  expect(read.mock.lastCall?.slice(2)).toEqual([7, { baggage: 'own' }])
})

test('a listing that was declined for one turn is run again, and is never reported as absent', async () => {
  const service = new HeldService()
  const size = { kind: 'number', number: 1 } as const
  service.query = (query, settle) => settle(queryThroughGate({ query: () => size }, query))
  const outcomes: Outcome[] = []
  memory.building.spend(TURN_BYTES)
  withReplyBackpressure(service, memory).query({ kind: 'keys', prefix: key }, (outcome) => outcomes.push(outcome))
  expect(outcomes).toEqual([])
  await clock.advance(10)
  expect(outcomes).toEqual([size])
})
