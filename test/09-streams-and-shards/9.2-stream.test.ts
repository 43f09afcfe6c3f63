import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { type Entry, Group, type Stream } from '#streams-and-shards/stream'
import { BEFORE_ALL, compareIds, formatId, PART_MAX, type StreamId } from '#streams-and-shards/stream/id'
import { checkProperty, listed } from '../harness/property.ts'
import { RecordedStream } from './fixtures/recorded-stream.ts'

/** Returns a stream with these entries, appended one second apart from 1000 ms on. */
function streamOf(...names: readonly string[]): Stream {
  const stream = new RecordedStream()
  for (const [place, name] of names.entries()) stream.append(name, 1_000 * (place + 1))
  return stream
}

function namesOf(entries: readonly Entry[]): string {
  return entries.map(({ fields }) => fields).join(' ') || 'nothing'
}

function format(id: StreamId | 'too low' | undefined): string {
  return typeof id === 'object' ? formatId(id) : String(id)
}

/** Formats the pending entries and their consumers, as in `b: ada`. */
function pendingIn(stream: Stream, group: Group): string {
  const pending = Array.from(group.pending.from(BEFORE_ALL), ({ id, consumer }) => {
    return `${stream.entries.find(id)?.fields ?? 'a deleted entry'}: ${consumer}`
  })
  return pending.join(', ') || 'nothing'
}

/** Returns the IDs of those of these entries that still exist. */
function idsOf(stream: Stream, ...names: readonly string[]): readonly StreamId[] {
  return [...stream.entries.from(BEFORE_ALL)].filter(({ fields }) => names.includes(String(fields))).map(({ id }) => id)
}

describe('append', () => {
  test('generates an ID that starts with the current time', () => {
    const stream = new RecordedStream()
    expect(format(stream.append('a', 1_000)).split('-')[0], 'the time in the first ID').toBe('1000')
    expect(format(stream.append('b', 2_000)).split('-')[0], 'the time in the second ID').toBe('2000')
    expect(namesOf([...stream.entries.from(BEFORE_ALL)]), 'the entries').toBe('a b')
  })

  test('generates increasing IDs within one millisecond', () => {
    const stream = new RecordedStream()
    const ids = ['a', 'b', 'c'].map((name) => stream.append(name, 1_000))
    expect(stream.entries.size, `three entries with the IDs ${ids.map(format).join(', ')}`).toBe(3)
    expect(namesOf([...stream.entries.from(BEFORE_ALL)]), 'the entries').toBe('a b c')
  })

  test('generates a greater ID even if the clock has gone backwards', () => {
    const stream = streamOf('a', 'b', 'c')
    const id = stream.append('d', 1_500)
    expect(namesOf([...stream.entries.from(BEFORE_ALL)]), `the ID at 1500 ms is ${format(id)}`).toBe('a b c d')
    stream.append('e', 1_501)
    expect(namesOf([...stream.entries.from(BEFORE_ALL)]), 'the next ID must be greater again').toBe('a b c d e')
  })

  test('accepts an explicit ID only if it is greater than all earlier ones', () => {
    const stream = streamOf('a')
    expect(format(stream.append('b', 1_000, { ms: 5_000, seq: 7 })), 'the ID of b').toBe('5000-7')
    expect(stream.append('c', 1_000, { ms: 5_000, seq: 7 }), 'the same ID').toBe('too low')
    expect(stream.append('c', 9_000, { ms: 5_000, seq: 6 }), 'a smaller ID').toBe('too low')
    expect(namesOf([...stream.entries.from(BEFORE_ALL)]), 'a rejected entry must not be added').toBe('a b')
    expect(stream.append('d', 1_000, { ms: 5_000, seq: 8 }), 'a greater ID').toEqual({ ms: 5_000, seq: 8 })
  })

  test('never reuses the ID of a deleted entry', () => {
    const stream = streamOf('a', 'b')
    const { lastId } = stream
    stream.entries.deleteFirst(2)
    const id = stream.append('c', 1_000)
    const rule = `a consumer may already have read up to ${format(lastId)}, so the new ID ${format(id)} must be greater`
    if (typeof id !== 'object' || compareIds(id, lastId) <= 0) expect.fail(rule)
    stream.entries.deleteFirst(1)
    expect(stream.append('d', 1_000, lastId), 'an explicit ID must also exceed those of deleted entries').toBe(
      'too low',
    )
  })

  test('generates an ID even if the last one has the maximum sequence number', () => {
    const stream = new RecordedStream()
    stream.append('a', 1_000, { ms: 1_000, seq: PART_MAX })
    expect(stream.append('b', 1_000), 'a greater ID exists in the next millisecond').not.toBe('too low')
    expect(namesOf([...stream.entries.from(BEFORE_ALL)]), 'the entries').toBe('a b')
  })
})

describe('read', () => {
  test('delivers each entry to one consumer, in order', () => {
    const [stream, group] = [streamOf('a', 'b', 'c'), new Group(BEFORE_ALL)]
    expect(namesOf(stream.read(group, 'ada', 2, 4_000)), 'the first read').toBe('a b')
    expect(namesOf(stream.read(group, 'ben', 2, 4_000)), 'the second read').toBe('c')
    expect(namesOf(stream.read(group, 'ada', 2, 4_000)), 'the third read').toBe('nothing')
    expect(pendingIn(stream, group), 'the pending entries').toBe('a: ada, b: ada, c: ben')
  })

  test('starts after the group’s lastId, independently of other groups', () => {
    const stream = streamOf('a', 'b', 'c')
    const [first = BEFORE_ALL] = idsOf(stream, 'a')
    const [all, later] = [new Group(BEFORE_ALL), new Group(first)]
    expect(namesOf(stream.read(all, 'ada', 10, 4_000)), 'the read of a group that starts at the beginning').toBe(
      'a b c',
    )
    expect(namesOf(stream.read(later, 'ada', 10, 4_000)), 'the read of a group that starts after a').toBe('b c')
    stream.acknowledge(all, idsOf(stream, 'b'))
    expect(
      pendingIn(stream, later),
      'the pending entries of the second group, after the first has acknowledged b',
    ).toBe('b: ada, c: ada')
  })

  test('skips entries that were deleted before delivery', () => {
    const [stream, group] = [streamOf('a', 'b', 'c'), new Group(BEFORE_ALL)]
    for (const id of idsOf(stream, 'a', 'b')) stream.entries.delete(id)
    expect(namesOf(stream.read(group, 'ada', 1, 4_000)), 'the read, after a and b were deleted').toBe('c')
  })

  test('visits at most one entry more than it delivers, however long the stream is', () => {
    const [stream, group] = [new RecordedStream(), new Group(BEFORE_ALL)]
    for (let n = 0; n < 2_000; n++) stream.append(String(n), 1_000)
    stream.read(group, 'ada', 1_500, 2_000)
    const { entries } = stream
    const from = entries.from.bind(entries)
    let visits = 0
    entries.from = function* (id) {
      for (const entry of from(id)) {
        visits += 1
        yield entry
      }
    }
    expect(namesOf(stream.read(group, 'ada', 3, 3_000)), 'the last read').toBe('1500 1501 1502')
    expect(visits, 'entries visited to deliver three').toBeLessThanOrEqual(4)
  })
})

describe('a pending entry', () => {
  test('stays pending until its own ID is acknowledged', () => {
    const [stream, group] = [streamOf('a', 'b', 'c'), new Group(BEFORE_ALL)]
    stream.read(group, 'ada', 3, 4_000)
    expect(stream.acknowledge(group, idsOf(stream, 'b')), 'the number of entries that were pending').toBe(1)
    expect(pendingIn(stream, group), 'acknowledging b must not acknowledge the earlier entry a').toBe('a: ada, c: ada')
    expect(stream.acknowledge(group, idsOf(stream, 'b', 'c')), 'b was already acknowledged, so only c counts').toBe(1)
    expect(stream.acknowledge(group, [{ ms: 9, seq: 9 }]), 'there is no such entry').toBe(0)
    expect(pendingIn(stream, group), 'the pending entries').toBe('a: ada')
  })

  test('can be claimed once it has been idle for idleMsMin, and not before', () => {
    const [stream, group] = [streamOf('a', 'b'), new Group(BEFORE_ALL)]
    stream.read(group, 'ada', 1, 10_000)
    stream.read(group, 'ada', 1, 20_000)
    const ids = idsOf(stream, 'a', 'b')
    expect(namesOf(stream.claim(group, 'ben', ids, 60_000, 69_999)), 'neither entry has been idle for 60,000 ms').toBe(
      'nothing',
    )
    expect(namesOf(stream.claim(group, 'ben', ids, 60_000, 70_000)), 'a was delivered exactly 60,000 ms ago').toBe('a')
    expect(pendingIn(stream, group), 'the pending entries').toBe('a: ben, b: ada')
  })

  test('has its idle time reset by a claim, so a second claim fails', () => {
    const [stream, group] = [streamOf('a'), new Group(BEFORE_ALL)]
    stream.read(group, 'ada', 1, 10_000)
    const ids = idsOf(stream, 'a')
    expect(namesOf(stream.claim(group, 'ben', ids, 60_000, 70_000)), 'ada has had the entry for 60,000 ms').toBe('a')
    const rule = 'ben claimed the entry only 1 ms ago'
    expect(namesOf(stream.claim(group, 'cleo', ids, 60_000, 70_001)), rule).toBe('nothing')
    expect(namesOf(stream.claim(group, 'cleo', ids, 60_000, 130_000)), 'ben has now had the entry for 60,000 ms').toBe(
      'a',
    )
  })

  test('counts its deliveries', () => {
    const [stream, group] = [streamOf('a'), new Group(BEFORE_ALL)]
    stream.read(group, 'ada', 1, 0)
    const [id = BEFORE_ALL] = idsOf(stream, 'a')
    const rule = '`count` starts at 1, and each claim adds 1'
    expect(group.pending.find(id)?.count, rule).toBe(1)
    for (const nowMs of [1, 2, 3]) stream.claim(group, 'ben', [id], 0, nowMs)
    expect(group.pending.find(id)?.count, rule).toBe(4)
  })

  test('is the only kind of entry that can be claimed', () => {
    const [stream, group] = [streamOf('a', 'b', 'c'), new Group(BEFORE_ALL)]
    stream.read(group, 'ada', 2, 0)
    stream.acknowledge(group, idsOf(stream, 'a'))
    const rule = 'a is acknowledged and c was never delivered, so neither is pending'
    expect(namesOf(stream.claim(group, 'ben', idsOf(stream, 'a', 'b', 'c'), 0, 1)), rule).toBe('b')
    expect(namesOf(stream.read(group, 'ben', 10, 1)), 'c is still new').toBe('c')
  })

  test('that was deleted is removed by a claim, and not returned', () => {
    const [stream, group] = [streamOf('a', 'b'), new Group(BEFORE_ALL)]
    stream.read(group, 'ada', 2, 0)
    const ids = idsOf(stream, 'a', 'b')
    stream.entries.delete(ids[0] ?? BEFORE_ALL)
    const rule = 'a deleted entry can never be acknowledged, so it must stop being pending'
    expect(namesOf(stream.claim(group, 'ben', ids, 60_000, 1)), 'a is deleted, and b has been idle for only 1 ms').toBe(
      'nothing',
    )
    expect(pendingIn(stream, group), rule).toBe('b: ada')
    expect(namesOf(stream.claim(group, 'ben', ids, 0, 1)), 'the last claim, after a was deleted').toBe('b')
  })
})

const names = ['ada', 'ben', 'cleo']
const anyCall = fc.record({
  kind: fc.constantFrom('append', 'append', 'read', 'read', 'acknowledge', 'claim', 'delete'),
  consumer: fc.constantFrom(...names),
  count: fc.integer({ min: 1, max: 3 }),
  nowMs: fc.nat(50),
})

test('every entry goes from new to pending to acknowledged, for any calls and clock values', () =>
  checkProperty(fc.array(anyCall, { maxLength: 40 }), 200, async (calls, story) => {
    const [stream, group] = [new RecordedStream(), new Group(BEFORE_ALL)]
    const states = new Map<string, 'new' | 'pending' | 'done'>()
    const inState = (state: string) => [...states].filter(([, each]) => each === state).map(([name]) => name)
    for (const [place, { kind, consumer, count, nowMs }] of calls.entries()) {
      const name = `e${place}`
      const pending = idsOf(stream, ...inState('pending'))
      const call = {
        append: `append ${name}`,
        read: `${consumer} reads at most ${count}`,
        acknowledge: `acknowledge ${listed(inState('pending').slice(-count))}`,
        claim: `${consumer} claims ${listed(inState('pending'))}`,
        delete: 'delete the first entry',
      }[kind]
      story.record(`at ${nowMs} ms: ${call}`)
      if (kind === 'append') {
        stream.append(name, nowMs)
        states.set(name, 'new')
      } else if (kind === 'read') {
        const found = stream.read(group, consumer, count, nowMs)
        expect(namesOf(found), '`read` must deliver the next new entries').toBe(
          inState('new').slice(0, count).join(' ') || 'nothing',
        )
        for (const { fields } of found) states.set(String(fields), 'pending')
      } else if (kind === 'acknowledge') {
        const ids = pending.slice(-count)
        expect(stream.acknowledge(group, ids), 'the number of entries that were pending').toBe(ids.length)
        for (const id of ids) states.set(String(stream.entries.find(id)?.fields), 'done')
      } else if (kind === 'claim') {
        expect(
          stream.claim(group, consumer, pending, 0, 100).length,
          'with an idleMsMin of 0, all pending entries are claimed',
        ).toBe(pending.length)
      } else if (stream.entries.first !== undefined) {
        states.delete(String(stream.entries.first.fields))
        stream.entries.deleteFirst(1)
      }
      const left = Array.from(group.pending.from(BEFORE_ALL), ({ id }) => stream.entries.find(id)?.fields)
      expect(
        left.filter((fields) => fields !== undefined),
        'the pending entries',
      ).toEqual(inState('pending'))
    }
  }))
