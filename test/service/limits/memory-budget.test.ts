/** Which clients the memory for clients disconnects, and when: docs/handbook/storage-quota.md. */
import { beforeEach, expect, test } from 'vitest'
import { ClientMemory, clientMemoryFor } from '#key-value-service/limits/client-memory'
import { VirtualClock } from '#message-passing/virtual-clock'
import { ask } from '../redis/conversation.ts'
import { RespClient } from '../redis/redis-client.ts'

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
