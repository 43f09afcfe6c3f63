/** Checks of writes, merges and quorum reads. The model tracks which writes each replica knows, as explicit sets. */
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { quorumRead } from '#eventual-consistency/quorum-read'
import { applyWrite, mergeVersions, NO_VERSIONS, type Versions, valuesOf } from '#eventual-consistency/versions'
import { expectFor } from '../harness/input.ts'
import { checkProperty } from '../harness/property.ts'
import { frozen } from './fixtures/frozen.ts'
import { format, formatVector, state } from './fixtures/states.ts'

const OLD = state({ a: 1 }, 'a:1')
const NEW = state({ a: 2 }, 'a:2')
const OTHER = state({ b: 1 }, 'b:1')

/** Expects the state after a write, or after a delete if `value` is undefined. */
function expectWrite(write: Parameters<typeof applyWrite>, expected: string, why: string): void {
  const [stored, writer, context, value] = write
  const action = `${value === undefined ? 'a delete' : 'a write'} with the context ${formatVector(context)}`
  expectFor(
    format(applyWrite(...write)),
    `${action} on ${writer}, which has "${format(stored)}" (${why})`,
    'a write or delete takes a new counter, and replaces exactly what its context covers',
  ).toBe(expected)
}

/** Expects the same state from both orders of the arguments. */
function expectMerge(one: Versions, other: Versions, expected: string, note = ''): void {
  for (const [left, right] of [
    [one, other],
    [other, one],
  ] as const)
    expectFor(
      format(mergeVersions(left, right)),
      `the merge of "${format(left)}" and "${format(right)}"${note}`,
      'a merge keeps each sibling once, unless the other side has seen and replaced it',
    ).toBe(expected)
}

test('a write replaces the siblings that its context covers', () => {
  expectWrite([OLD, 'a', { a: 1 }, 'x'], 'siblings a:2; seen a:2', 'the client has seen a:1')
  expectFor(
    valuesOf(applyWrite(OLD, 'b', { a: 1 }, '')),
    'the values after a write of "" replaces a:1',
    'the empty string is a value',
  ).toEqual([''])
})

test('a write keeps a sibling that its client has not seen, even on the same replica', () => {
  expectWrite([NEW, 'a', { a: 1 }, 'x'], 'siblings a:2 a:3; seen a:3', 'the client has not seen a:2')
  expectWrite([OLD, 'a', {}, 'value a:1'], 'siblings a:1 a:2; seen a:2', 'the values are equal, but the writes differ')
})

test('a write replaces a value that has not reached the replica yet', () => {
  expectWrite([NO_VERSIONS, 'b', { a: 1 }, 'x'], 'siblings b:1; seen a:1 b:1', 'a:1 may still arrive')
})

test('a write uses a counter that neither the replica nor the context knows', () => {
  expectWrite([OLD, 'a', { a: 5 }, 'x'], 'siblings a:6; seen a:6', 'a:5 has been used')
  expectWrite([state({ a: 9 }), 'a', {}, 'x'], 'siblings a:10; seen a:10', 'a:9 has been used')
})

test('a delete remembers what it removed, and keeps concurrent writes', () => {
  expectWrite([OLD, 'b', { a: 1 }, undefined], 'siblings none; seen a:1 b:1', 'a delete uses up a counter too')
  expectWrite([NEW, 'a', { a: 1 }, undefined], 'siblings a:2; seen a:3', 'the client has not seen a:2')
})

test('a delete removes a value that has not reached the replica yet', () => {
  expectWrite([NO_VERSIONS, 'b', { a: 1 }, undefined], 'siblings none; seen a:1 b:1', 'a:1 may still arrive')
})

test.each([
  ['keeps concurrent writes as siblings', OLD, OTHER, 'siblings a:1 b:1; seen a:1 b:1'],
  ['drops a value that the other side has replaced', OLD, NEW, 'siblings a:2; seen a:2'],
  ['keeps a sibling that both sides have, once', NEW, state({ a: 2 }, 'a:2'), 'siblings a:2; seen a:2'],
  ['does not bring back a deleted value', OLD, state({ a: 1, b: 1 }), 'siblings none; seen a:1 b:1'],
])('a merge %s', (_, left, right, expected) => {
  expectMerge(left, right, expected)
})

test('a merge tells writes apart by their dots, even if their values are equal', () => {
  const wine = ({ seen, siblings }: Versions) =>
    frozen({ seen, siblings: siblings.map(({ dot }) => ({ dot, value: 'wine' })) })
  expectMerge(wine(OLD), wine(OTHER), 'siblings a:1 b:1; seen a:1 b:1', ', where both values are "wine"')
  expectMerge(wine(OLD), wine(NEW), 'siblings a:2; seen a:2', ', where both values are "wine"')
})

/** Starts a read, and records what it does. `after` names an observation together with the replies so far. */
function startRead(quorum: number) {
  const responses: string[] = []
  const repairs: [string, Versions][] = []
  const onReply = quorumRead(quorum, {
    respond: (versions) => responses.push(format(versions)),
    repair: (replica, versions) => repairs.push([replica, versions]),
  })
  const replies: string[] = []
  const reply = (replica: string, versions: Versions) => {
    replies.push(`${replica} "${format(versions)}"`)
    onReply(replica, versions)
  }
  const after = (what: string) => `${what}, with a quorum of ${quorum} and the replies ${replies.join(', ')}`
  return { reply, after, responses, repairs, repaired: () => [...new Set(repairs.map(([replica]) => replica))].sort() }
}

test('a read responds once, as soon as a quorum has replied', () => {
  const { reply, after, responses } = startRead(2)
  reply('a', OLD)
  expectFor(responses, after('the responses')).toEqual([])
  reply('b', OTHER)
  reply('a', NEW)
  reply('c', NEW)
  expectFor(responses, after('the responses')).toEqual(['siblings a:1 b:1; seen a:1 b:1'])
})

test('a duplicated reply does not count towards the quorum', () => {
  const { reply, after, responses } = startRead(2)
  reply('a', OLD)
  reply('a', OLD)
  expectFor(responses, after('the responses')).toEqual([])
  reply('a', NEW)
  expectFor(responses, after('the responses'), 'one replica counts once, even if its state has changed').toEqual([])
})

test('only stale replicas are repaired', () => {
  const { reply, after, repaired } = startRead(3)
  reply('a', state({ a: 1, b: 1 }, 'a:1', 'b:1'))
  reply('b', state({ b: 1, a: 1 }, 'b:1', 'a:1'))
  reply('c', NO_VERSIONS)
  expectFor(
    repaired(),
    `${after('the repaired replicas')} (a and b have the same state, in a different order)`,
  ).toEqual(['c'])
})

test('a late reply triggers a repair of its own replica or of the others', () => {
  const { reply, after, repaired } = startRead(1)
  reply('a', NEW)
  reply('b', OLD)
  expectFor(repaired(), after('the repaired replicas')).toEqual(['b'])
  reply('c', state({ a: 3 }))
  expectFor(repaired(), `${after('the repaired replicas')} (c knows of a delete that a and b lack)`).toEqual(['a', 'b'])
})

test('a replica is repaired again if a later reply is newer still', () => {
  const { reply, after, repairs } = startRead(1)
  reply('a', NO_VERSIONS)
  reply('b', OLD)
  reply('c', NEW)
  const sent = repairs.flatMap(([replica, versions]) => (replica === 'a' ? format(versions) : []))
  expectFor(sent, `${after('the states sent to a')} (a also lacks the state of c)`).toContain(format(NEW))
})

test('after any replies, all replicas that replied hold the same state', () => {
  const states = [NO_VERSIONS, OLD, NEW, OTHER, state({ a: 3 }), state({ a: 4 }), state({ a: 2, b: 1 }, 'a:2')]
  const cases = fc.record({
    held: fc.array(fc.constantFrom(...states), { minLength: 5, maxLength: 5 }),
    order: fc.array(fc.nat(4), { minLength: 1, maxLength: 10 }),
    quorum: fc.integer({ min: 1, max: 5 }),
  })
  return checkProperty(cases, 200, async ({ held, order, quorum }, log) => {
    const { reply, responses, repairs } = startRead(quorum)
    const stateOf = (index: number) => held[index] ?? NO_VERSIONS
    const mergeAll = (all: readonly Versions[]) => format(all.reduce((a, b) => mergeVersions(a, b), NO_VERSIONS))
    const replied = new Set<number>()
    for (const index of order) {
      log.record(`quorum ${quorum}: replica ${index} replies with ${format(stateOf(index))}`)
      reply(`${index}`, stateOf(index))
      const all = [...replied.add(index)].map(stateOf)
      expect(responses, 'a read must respond once, with the merge of the first quorum').toEqual(
        all.length < quorum ? [] : [mergeAll(all.slice(0, quorum))],
      )
      for (const each of all.length < quorum ? [] : replied) {
        const sent = repairs.flatMap(([replica, versions]) => (replica === `${each}` ? versions : []))
        expectFor(
          mergeAll([stateOf(each), ...sent]),
          `replica ${each} after its repairs`,
          'a repaired replica must have the merge of all replies',
        ).toBe(mergeAll(all))
        if (format(stateOf(each)) === mergeAll(all))
          expectFor(
            sent,
            `the repairs of replica ${each}, which lacks nothing`,
            'only stale replicas are repaired',
          ).toEqual([])
      }
    }
  })
})

/** A replica or a client's last read, with the values of all writes that it knows and of those that were replaced. */
interface Modelled {
  readonly versions: Versions
  readonly known: readonly string[]
  readonly replaced: readonly string[]
}

test('a replica holds exactly the writes that it knows and that no known write has replaced', () => {
  const writers = ['a', 'constructor', 'a:1']
  const step = fc.tuple(fc.constantFrom('read', 'write', 'write', 'delete', 'merge', 'merge'), fc.nat(2), fc.nat(2))
  const empty: Modelled = { versions: NO_VERSIONS, known: [], replaced: [] }
  const union = (a: readonly string[], b: readonly string[]) => [...new Set([...a, ...b])]
  return checkProperty(fc.array(step, { minLength: 1, maxLength: 40, size: 'max' }), 150, async (steps, log) => {
    const [replicas, clients] = [writers.map(() => empty), writers.map(() => empty)]
    for (const [n, [kind, at, other]] of steps.entries()) {
      const own = replicas[at] ?? empty
      const from = (kind === 'merge' ? replicas : clients)[other] ?? empty
      const source = {
        read: `client ${other} reads`,
        write: `client ${other} writes v${n} with the context ${formatVector(from.versions.seen)}`,
        delete: `client ${other} deletes with the context ${formatVector(from.versions.seen)}`,
        merge: `merge "${format(from.versions)}" from replica "${writers[other]}"`,
      }[kind]
      log.record(`on replica "${writers[at]}", which has "${format(own.versions)}": ${source}`)
      if (kind === 'read') {
        clients[other] = own
        continue
      }
      const value = kind === 'write' ? `v${n}` : undefined
      const versions = frozen(
        kind === 'merge'
          ? mergeVersions(own.versions, from.versions)
          : applyWrite(own.versions, writers[at] ?? '', from.versions.seen, value),
      )
      const known = union(own.known, value === undefined ? from.known : [...from.known, value])
      const replaced = union(own.replaced, kind === 'merge' ? from.replaced : from.known)
      replicas[at] = { versions, known, replaced }
      const rule = 'a replica keeps the writes that are not replaced, whatever their writer’s name (see `counterOf`)'
      expectFor(valuesOf(versions), `the values on replica "${writers[at]}"`, rule).toEqual(
        known.filter((each) => !replaced.includes(each)).sort(),
      )
    }
  })
})
