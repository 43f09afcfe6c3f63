/** Edge cases of exercise 9.2, and a property test against a model made of plain arrays. */
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { type Delivery, type Entry, Group, Stream } from '#streams-and-shards/stream'
import { BEFORE_ALL, compareIds, formatId, LAST_ID, PART_MAX, type StreamId } from '#streams-and-shards/stream/id'
import { checkProperty, listed } from '../harness/property.ts'
import { RecordedStream } from './fixtures/recorded-stream.ts'

const format = (id: StreamId | string) => (typeof id === 'object' ? formatId(id) : String(id))
const formatEntries = (entries: Iterable<Entry>) =>
  listed(Array.from(entries, ({ id, fields }) => `${format(id)} ${fields}`))
const formatPending = (pending: Iterable<Delivery>) =>
  listed(Array.from(pending, ({ id, consumer, atMs, count }) => `${format(id)} ${consumer} at ${atMs} count ${count}`))

describe('append', () => {
  test('generates the IDs in its doc comment', () => {
    const stream = new RecordedStream()
    const ids = [1_000, 1_000, 2_000].map((nowMs) => format(stream.append('a', nowMs)))
    expect(ids, 'an ID starts with the current time if possible').toEqual(['1000-0', '1000-1', '2000-0'])
  })

  test('never assigns 0-0, and returns `too low` after the greatest ID', () => {
    const stream = new RecordedStream()
    expect(stream.append('a', 5, { ms: 0, seq: 0 }), '0-0 is not greater than `lastId`').toBe('too low')
    expect(format(stream.append('a', 0)), 'the first ID at 0 ms').toMatch(/^0-[1-9]/)
    stream.append('b', 5, LAST_ID)
    expect(stream.append('c', 5), 'no greater ID exists').toBe('too low')
    expect([stream.entries.size, stream.lastId], 'a rejected entry must change nothing').toEqual([2, LAST_ID])
  })
})

describe('with zero or repeated arguments,', () => {
  function setUp() {
    const [stream, group, id] = [new RecordedStream(), new Group(BEFORE_ALL), { ms: 1, seq: 1 }]
    stream.append('a', 1, id)
    return { stream, group, twice: [{ ...id }, { ...id }] }
  }

  test('`read` delivers nothing if `countMax` is 0', () => {
    const { stream, group } = setUp()
    expect(stream.read(group, 'ada', 0, 1), 'the entries that were delivered').toEqual([])
    expect(stream.read(group, 'ada', 1, 1), 'the entry must still be new').toHaveLength(1)
  })

  test('`claim` and `acknowledge` count an ID only once', () => {
    const { stream, group, twice } = setUp()
    stream.read(group, 'ada', 1, 1)
    expect(stream.claim(group, 'ben', twice, 10, 50), 'the first claim restarts the idle time').toHaveLength(1)
    expect(stream.acknowledge(group, twice), 'only one entry was pending').toBe(1)
  })
})

const anyId = fc.record({ ms: fc.constantFrom(0, 9, 10, 20, 100), seq: fc.constantFrom(0, 1, 9, 10, PART_MAX) })
const anyCall = fc.record({
  kind: fc.constantFrom('append', 'append', 'append', 'read', 'read', 'acknowledge', 'claim', 'claim', 'delete'),
  group: fc.constantFrom(0, 0, 1),
  consumer: fc.constantFrom('ada', 'ben'),
  afterMs: fc.constantFrom(0, 1, 10),
  /** How far the appending leader's clock is behind. */
  behindMs: fc.constantFrom(0, 0, 15),
  id: fc.option(anyId, { nil: undefined, freq: 2 }),
  countMax: fc.constantFrom(0, 1, 2, 3, Infinity),
  idleMsMin: fc.constantFrom(0, 1, 10, 11),
  /** Positions among all IDs that were ever assigned. */
  picks: fc.array(fc.nat(6), { maxLength: 5 }),
})

/** The model of a consumer group, with the real group next to it. */
class GroupModel {
  readonly real: Group
  lastId: StreamId
  readonly #pending = new Map<string, Delivery>()

  constructor(lastId: StreamId) {
    this.real = new Group(lastId)
    this.lastId = lastId
  }

  deliver(id: StreamId, consumer: string, atMs: number): void {
    this.#pending.set(format(id), { id, consumer, atMs, count: (this.#pending.get(format(id))?.count ?? 0) + 1 })
  }

  remove(id: StreamId): boolean {
    return this.#pending.delete(format(id))
  }

  get pending(): readonly Delivery[] {
    return [...this.#pending.values()]
  }
}

/** Appends an entry, checks the result, and returns the new ID if there is one. */
function checkedAppend(stream: Stream, fields: string, nowMs: number, last: StreamId, id: StreamId | undefined) {
  const found = stream.append(fields, nowMs, id)
  if (id !== undefined) expect(format(found), 'the result').toBe(compareIds(id, last) > 0 ? format(id) : 'too low')
  else if (typeof found !== 'object' || compareIds(found, last) <= 0 || found.seq > PART_MAX)
    expect.fail(`the result ${format(found)} must be a valid ID after ${format(last)}`)
  else if (compareIds({ ms: nowMs, seq: PART_MAX }, last) > 0) expect(found.ms, 'the time in the ID').toBe(nowMs)
  return typeof found === 'object' ? found : undefined
}

test('a stream with two groups agrees with a model after every call', () =>
  checkProperty(
    fc.tuple(anyId, fc.array(anyCall, { maxLength: 40, size: 'max' })),
    150,
    async ([start, calls], story) => {
      story.record(`group 0 starts after 0-0, and group 1 after ${format(start)}`)
      const [stream, first, second] = [new Stream(), new GroupModel(BEFORE_ALL), new GroupModel(start)]
      const assigned: StreamId[] = []
      let [entries, nowMs]: [readonly Entry[], number] = [[], 0]
      for (const [n, { kind, consumer, countMax, idleMsMin, picks, ...call }] of calls.entries()) {
        nowMs += call.afterMs
        const group = call.group === 0 ? first : second
        // What a claim without a minimum idle time does with a repeated ID is not specified.
        const ids = (idleMsMin === 0 ? [...new Set(picks)] : picks).map((at) => ({
          ...(assigned[at] ?? { ms: 999, seq: at }),
        }))
        const by = `at ${nowMs} ms, ${consumer} of group ${call.group}`
        if (kind === 'append') {
          const atMs = Math.max(0, nowMs - call.behindMs)
          story.record(`append e${n} at ${atMs} ms with ${call.id === undefined ? 'a generated ID' : format(call.id)}`)
          const id = checkedAppend(stream, `e${n}`, atMs, assigned.at(-1) ?? BEFORE_ALL, call.id)
          if (id !== undefined && assigned.push(id)) entries = [...entries, { id, fields: `e${n}` }]
        } else if (kind === 'read') {
          story.record(`${by} reads at most ${countMax}`)
          const expected = entries.filter(({ id }) => compareIds(id, group.lastId) > 0).slice(0, countMax)
          expect(formatEntries(stream.read(group.real, consumer, countMax, nowMs)), 'the result').toBe(
            formatEntries(expected),
          )
          for (const { id } of expected) group.deliver(id, consumer, nowMs)
          group.lastId = expected.at(-1)?.id ?? group.lastId
        } else if (kind === 'acknowledge') {
          story.record(`${by} acknowledges ${listed(ids.map(format))}`)
          expect(stream.acknowledge(group.real, ids), 'the result').toBe(ids.filter((id) => group.remove(id)).length)
        } else if (kind === 'claim') {
          story.record(`${by} claims ${listed(ids.map(format))} if idle for ${idleMsMin} ms`)
          const expected = ids.flatMap((id) => {
            const [entry, delivery] = [entries, group.pending].map((all) =>
              all.find((each) => compareIds(each.id, id) === 0),
            )
            if (entry === undefined) group.remove(id)
            if (!(entry && 'fields' in entry && delivery && 'atMs' in delivery) || nowMs - delivery.atMs < idleMsMin)
              return []
            group.deliver(id, consumer, nowMs)
            return [entry]
          })
          const found = stream.claim(group.real, consumer, ids, idleMsMin, nowMs)
          expect(formatEntries(found), 'the result').toBe(formatEntries(expected))
        } else if (ids[0] !== undefined) {
          story.record(`delete ${format(ids[0])}`)
          stream.entries.delete(ids[0])
          entries = entries.filter(({ id }) => format(id) !== format(ids[0] ?? ''))
        }
        const expectSame = (what: string, found: string, expected: string) =>
          found === expected || expect(found, what).toBe(expected)
        expectSame('the entries', formatEntries(stream.entries.from(BEFORE_ALL)), formatEntries(entries))
        expectSame('the stream’s lastId', format(stream.lastId), format(assigned.at(-1) ?? BEFORE_ALL))
        for (const { real, pending } of [first, second])
          expectSame('the pending entries', formatPending(real.pending.from(BEFORE_ALL)), formatPending(pending))
      }
    },
  ))
