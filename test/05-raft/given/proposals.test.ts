import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import type { Save } from '#raft/core/effects'
import type { MessageOf } from '#raft/core/messages'
import { mergeSaves, type Saved, savedAfter } from '#raft/disk/storage'
import { APPEND_BYTES_MAX, partsOfAppend } from '#raft/driver/flow-control'
import { type Outcome, Proposals } from '#raft/driver/proposals'
import { checkProperty } from '../../harness/property.ts'

const entry = (term: number, length: number) => ({ term, command: new Uint8Array(length) })

describe('a pending proposal', () => {
  /** Returns a callback that records the outcome of each command, such as `a0 committed`. */
  function recordInto(reported: string[], name: string): (outcome: Outcome, place: number) => void {
    return ({ kind }, place) => reported.push(`${name}${place} ${kind}`)
  }

  test('is settled when its own entry is committed, and not by an earlier entry', () => {
    const proposals = new Proposals()
    const reported: string[] = []
    proposals.add(2, 5, 2, recordInto(reported, 'a'))
    for (const [index, term] of [
      [3, 1],
      [4, 2],
    ] as const)
      proposals.onCommitted(index, term)
    expect(reported).toEqual([])
    proposals.onCommitted(5, 2)
    expect(reported).toEqual(['a0 committed'])
    proposals.onCommitted(6, 2)
    expect(reported).toEqual(['a0 committed', 'a1 committed'])
  })

  test('is reported as replaced once an earlier index commits an entry from a later term', () => {
    const proposals = new Proposals()
    const reported: string[] = []
    proposals.add(1, 2, 1, recordInto(reported, 'a'))
    proposals.add(1, 3, 4, recordInto(reported, 'b'))
    proposals.onCommitted(2, 3)
    const rule = 'a log whose entry 2 is from term 3 can never have an entry from term 1 after it'
    expect(reported, rule).toEqual(['a0 replaced', 'b0 replaced', 'b1 replaced', 'b2 replaced', 'b3 replaced'])
  })

  test('keeps waiting when an entry from an earlier term is committed at its index', () => {
    const proposals = new Proposals()
    const reported: string[] = []
    proposals.add(4, 7, 1, recordInto(reported, 'a'))
    proposals.onCommitted(7, 3)
    expect(
      reported,
      'entry 7 of term 3 was committed by a later leader, whose own first entry has not been applied yet',
    ).toEqual([])
    proposals.onCommitted(8, 5)
    expect(reported).toEqual(['a0 replaced'])
  })
})

describe('an append that is too long', () => {
  const append = (entries: MessageOf<'append'>['entries']): MessageOf<'append'> => ({
    kind: 'append',
    term: 9,
    prevIndex: 10,
    prevTerm: 3,
    entries,
    commitIndex: 10,
  })

  test('is split into consecutive parts that contain all its entries', () =>
    checkProperty(
      fc.tuple(fc.array(fc.tuple(fc.nat(9), fc.nat(50)), { maxLength: 20 }), fc.integer({ min: 1, max: 100 })),
      200,
      async ([lengths, bytesMax]) => {
        const entries = lengths.map(([term, length]) => entry(term, length))
        const parts = partsOfAppend(append(entries), bytesMax)
        expect(parts.flatMap((part) => part.entries)).toEqual(entries)
        let [index, term] = [10, 3]
        for (const part of parts) {
          expect([part.prevIndex, part.prevTerm]).toEqual([index, term])
          index += part.entries.length
          term = part.entries.at(-1)?.term ?? term
          const bytes = part.entries.reduce((sum, { command }) => sum + (command?.length ?? 0), 0)
          expect(part.entries.length <= 1 || bytes <= bytesMax, `${bytes} bytes in a part`).toBe(true)
        }
      },
    ))

  test('stays within the message size limit, even with 64 large commands', () => {
    const parts = partsOfAppend(append(Array.from({ length: 64 }, () => entry(9, 600_000))), APPEND_BYTES_MAX)
    expect(parts.length, 'two commands of 600,000 bytes exceed a megabyte').toBe(64)
  })
})

test('merged saves produce the same state as the individual saves', () => {
  const change = fc.record({ from: fc.option(fc.nat(6), { nil: undefined }), count: fc.nat(3) })
  return checkProperty(fc.array(change, { minLength: 1, maxLength: 8 }), 300, async (changes) => {
    const saves: Save[] = []
    let oneByOne: Saved | undefined
    for (const [at, { from, count }] of changes.entries()) {
      const term = at + 1
      const first = from === undefined ? undefined : Math.min(from, oneByOne?.log.entries.length ?? 0) + 1
      const entries = Array.from({ length: first === undefined ? 0 : count }, (_, n) => entry(term, n))
      const save: Save = { kind: 'save', save: term, term, votedFor: undefined, from: first, entries }
      oneByOne = savedAfter(oneByOne, save)
      saves.push(save)
    }
    const last = saves.at(-1)
    expect(last && savedAfter(undefined, mergeSaves(saves, last))).toEqual(oneByOne)
  })
})

test('a snapshot commits the proposals of its term that it covers, and leaves older ones that it covers unknown', () => {
  const proposals = new Proposals()
  const reported: string[] = []
  for (const term of [1, 2, 3])
    proposals.add(term, 5, 2, ({ kind }, place) => reported.push(`${term}.${place} ${kind}`))
  proposals.onSnapshot(5, 2)
  expect(reported).toEqual(['1.0 unknown', '1.1 replaced', '2.0 committed'])
})
