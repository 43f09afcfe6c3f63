/** What streams do at the limit of a reply, and at the end of the headroom of a full store. */

import { expect, test } from 'vitest'
import { changeStream } from '#streams-and-shards/stream/apply'
import type { StreamChange } from '#streams-and-shards/stream/format'
import { BEFORE_ALL, LAST_ID, type StreamId } from '#streams-and-shards/stream/id'
import { queryStream } from '#streams-and-shards/stream/query'
import { StreamState } from '#streams-and-shards/stream/state'
import { ask, call } from '../redis/conversation.ts'
import { StreamingNode } from './streaming-client.ts'

const MIB = 2 ** 20
const names = { group: new Uint8Array(1), consumer: new Uint8Array(1) }
const READ = { kind: 'read', ...names, countMax: 100, isDone: false } as const
const CLAIM = { ...names, idleMsMin: 0, isSilent: false } as const
const id = (ms: number) => ({ ms, seq: 0 })

/** The parts of a result that these tests look at. */
type Found = { readonly entries?: readonly { readonly id: StreamId }[]; readonly next?: StreamId }
// A result without entries is returned as it is.
const idsIn = (result: unknown) => (result as Found).entries?.map((entry) => entry.id.ms) ?? result

/** A stream with a group, and entries with the IDs 1 to 6. */
function streamOf(entryBytes: number) {
  const state = new StreamState()
  const apply = (change: StreamChange, roomBytes?: number) => changeStream(state, change, 0, roomBytes).answer
  const fields = new Uint8Array(entryBytes)
  for (let ms = 1; ms <= 6; ms++) apply({ kind: 'append', fields, id: id(ms), isNew: true })
  apply({ kind: 'createGroup', group: names.group, after: BEFORE_ALL, isNew: false })
  return { state, apply }
}

test('at 4 MiB, XRANGE fails, and XREAD returns fewer entries from all its streams together', () => {
  const { state } = streamOf(900_000)
  const range = (countMax: number) =>
    queryStream([state], { kind: 'range', from: BEFORE_ALL, to: LAST_ID, countMax, isBack: false }, 0)
  expect([idsIn(range(4)), idsIn(range(5))]).toEqual([[1, 2, 3, 4], { kind: 'failed', reason: 'too much' }])
  const found = queryStream([state, state], { kind: 'after', ids: [{ id: id(3) }, { id: id(0) }], countMax: 100 }, 0)
  // The query `after` always returns a list of streams.
  expect((found as { streams: readonly Found[] }).streams.map(idsIn)).toEqual([[4, 5, 6], [1]])
})

test('at 4 MiB, reads and claims of a group return fewer entries, and the next call continues', () => {
  const { apply } = streamOf(900_000)
  const [start, rest] = [
    [1, 2, 3, 4],
    [5, 6],
  ]
  expect([idsIn(apply(READ)), idsIn(apply(READ))]).toEqual([start, rest])
  expect(idsIn(apply({ kind: 'readAgain', ...names, countMax: 100, after: BEFORE_ALL }))).toEqual(start)
  expect(idsIn(apply({ kind: 'claim', ...CLAIM, ids: [...start, ...rest].map(id), isForced: false }))).toEqual(start)
  // The group exists, so the claim does not fail.
  const claimFrom = (from: StreamId) => apply({ kind: 'claimFrom', ...CLAIM, from, countMax: 100 }) as Found
  const first = claimFrom(BEFORE_ALL)
  const second = claimFrom(first.next ?? expect.fail('the scan ended before the last pending entry'))
  expect([idsIn(first), idsIn(second), second.next]).toEqual([start, rest, undefined])
})

test('near the end of the headroom, a group gets the entries that fit, and reads that add nothing still work', () => {
  const { apply } = streamOf(1)
  expect([idsIn(apply(READ, 300)), idsIn(apply(READ, 100))]).toEqual([[1, 2], 'out of memory'])
  expect(idsIn(apply({ kind: 'readAgain', ...names, countMax: 100, after: BEFORE_ALL }, 0))).toEqual([1, 2])
  const claim = (nameBytes: number, isForced: boolean, roomBytes = 0) =>
    idsIn(apply({ kind: 'claim', ...CLAIM, consumer: new Uint8Array(nameBytes), ids: [id(1)], isForced }, roomBytes))
  expect([claim(64, false), claim(65, false), claim(1, true)]).toEqual([[1], 'out of memory', 'out of memory'])
  expect([claim(2, false, -1_000_000), claim(3, false, -(2 ** 20))], 'a new consumer').toEqual([[1], 'out of memory'])
  expect([idsIn(apply({ ...READ, isDone: true }, 0)), idsIn(apply(READ, 0))]).toEqual([[3, 4, 5, 6], []])
})

test('a single entry over 4 MiB is still returned, so that it cannot block its consumers', () => {
  const { apply } = streamOf(4 * 1_024 * 1_024)
  expect([idsIn(apply(READ)), idsIn(apply(READ))]).toEqual([[1], [2]])
})

test('in a full store, XAUTOCLAIM by a long name takes only what fits', () => {
  const { apply } = streamOf(1)
  const consumer = new Uint8Array(100)
  apply(READ)
  const claimFrom = (roomBytes: number) =>
    idsIn(apply({ kind: 'claimFrom', ...CLAIM, consumer, from: BEFORE_ALL, countMax: 100 }, roomBytes))
  expect([claimFrom(99), claimFrom(250)]).toEqual(['out of memory', [1, 2]])
})

test('a reply has exactly 4 MiB, counting 32 bytes for each entry', () => {
  expect([MIB - 32, MIB - 31].map((bytes) => idsIn(streamOf(bytes).apply(READ)))).toEqual([
    [1, 2, 3, 4],
    [1, 2, 3],
  ])
})

test('at 4 MiB, XPENDING asks for a smaller COUNT', async () => {
  const client = new StreamingNode().client()
  await ask(client, 'XGROUP CREATE s g 0 MKSTREAM', ...Array<string>(70).fill('XADD s * f v'))
  await ask(client, `XREADGROUP GROUP g ${'n'.repeat(60_000)} STREAMS s >`)
  expect((await ask(client, 'XPENDING s g - + 70')).slice(0, 99)).toMatch(/^-ERR .*fewer entries with COUNT$/)
})

test('an entry can have 1 MiB in its encoded form', async () => {
  const client = new StreamingNode().client()
  const add = (bytes: number) => call(client, ['XADD', 's', '1', 'f', 'x'.repeat(bytes - 6)])
  expect([await add(MIB + 1), await add(MIB)]).toEqual([
    expect.stringMatching(/^-ERR the entry has 1048577 /),
    '$3|1-0',
  ])
})

test('the names of groups and consumers share 1 MiB, counting 32 bytes for each, until they are deleted', async () => {
  const client = new StreamingNode().client()
  await ask(client, 'XGROUP CREATE s g 0 MKSTREAM')
  await call(client, ['XGROUP', 'CREATECONSUMER', 's', 'g', 'n'.repeat(MIB - 32 - 2 * 33)])
  for (const [line, reply] of [
    ['CREATE s hh 0', /^-ERR .* 1 MiB/],
    ['CREATECONSUMER s g cc', /^-ERR .* 1 MiB/],
    ['CREATECONSUMER s g c', /^:1/],
    ['DELCONSUMER s g c', /^:0/],
    ['CREATE s h 0', /^\+OK/],
    ['DESTROY s g', /^:1/],
    ['CREATE s longer 0', /^\+OK/],
  ] as const)
    expect(await ask(client, `XGROUP ${line}`), line).toMatch(reply)
})

test('beyond the headroom, a new consumer has exactly 1 MiB more, and any consumer can be deleted', () => {
  const { apply } = streamOf(1)
  const join = (roomBytes: number) => idsIn(apply({ ...READ, countMax: 1, isDone: true }, roomBytes))
  expect([join(128 - MIB), join(129 - MIB), join(-2 * MIB)]).toEqual(['out of memory', [1], [2]])
  expect(apply({ kind: 'deleteConsumer', ...names }, -2 * MIB)).toBe(0)
})
