/** Checks of the counter and the set. The model of a replica is the set of operations that it has received. */
import * as fc from 'fast-check'
import { test } from 'vitest'
import {
  addElement,
  type Counter,
  counterValue,
  EMPTY_SET,
  elementsOf,
  increment,
  mergeCounters,
  mergeSets,
  type ObservedRemoveSet,
  removeElement,
  ZERO,
} from '#eventual-consistency/crdt'
import { formatDot } from '#eventual-consistency/dot'
import { expectFor } from '../harness/input.ts'
import { checkProperty } from '../harness/property.ts'
import { frozen } from './fixtures/frozen.ts'
import { formatVector } from './fixtures/states.ts'

const WRITERS = ['a', 'constructor', '__proto__']
const WINE: ObservedRemoveSet = frozen({
  seen: { a: 1 },
  additions: [{ element: 'wine', dot: { writer: 'a', counter: 1 } }],
})

const formatCounter = ({ added, subtracted }: Counter) =>
  `added ${formatVector(added)}, subtracted ${formatVector(subtracted)}`
const formatSet = ({ seen, additions }: ObservedRemoveSet) => {
  const listed = additions.map(({ element, dot }) => `${element || '""'} ${formatDot(dot)}`).sort()
  return `${listed.join(', ') || 'no additions'}; seen ${formatVector(seen)}`
}

/** Expects the value of the merge of two counters. `story` says how they came about. */
function expectMergedValue(story: string, left: Counter, right: Counter, value: number): void {
  const input = `${story}; the value of the merge of "${formatCounter(left)}" and "${formatCounter(right)}"`
  expectFor(counterValue(mergeCounters(left, right)), input, 'a merge counts every increment and decrement once').toBe(
    value,
  )
}

/** Expects the elements of the merge of two sets. `story` says how they came about. */
function expectMergedElements(
  story: string,
  left: ObservedRemoveSet,
  right: ObservedRemoveSet,
  elements: readonly string[],
): void {
  const input = `${story}; the elements in the merge of "${formatSet(left)}" and "${formatSet(right)}"`
  expectFor(
    elementsOf(mergeSets(left, right)),
    input,
    'an element stays exactly if it has an addition that no remove has observed',
  ).toEqual(elements)
}

/** Checks the three laws of a merge on three states. */
function expectLaws<T>([a, b, c]: readonly T[], merge: (left: T, right: T) => T, format: (state: T) => string): void {
  if (a === undefined || b === undefined || c === undefined) throw new RangeError('the laws need three states')
  const states = `a = "${format(a)}", b = "${format(b)}", c = "${format(c)}"`
  expectFor(format(merge(a, b)), states, 'merge(a, b) must equal merge(b, a)').toBe(format(merge(b, a)))
  expectFor(format(merge(merge(a, b), c)), states, 'merge(merge(a, b), c) must equal merge(a, merge(b, c))').toBe(
    format(merge(a, merge(b, c))),
  )
  expectFor(format(merge(a, a)), `a = "${format(a)}"`, 'merge(a, a) must equal a').toBe(format(a))
}

test('concurrent increments all count', () => {
  const five = frozen(increment(ZERO, 'a', 5))
  expectMergedValue('at 5, a adds 2 while b subtracts 1', increment(five, 'a', 2), increment(five, 'b', -1), 6)
})

test('merging an older state does not undo a decrement', () => {
  const five = frozen(increment(ZERO, 'a', 5))
  expectMergedValue('a adds 5, and then subtracts 7', increment(five, 'a', -7), five, -2)
})

test('a counter is the sum of the increments that it has received, and its merge obeys the three laws', () => {
  const step = fc.tuple(fc.nat(2), fc.nat(2), fc.constantFrom(undefined, undefined, 0, 1, -1, 7, -10, 2 ** 40))
  return checkProperty(fc.array(step, { minLength: 1, maxLength: 30, size: 'max' }), 100, async (steps, log) => {
    const counters = WRITERS.map(() => ZERO)
    const received = WRITERS.map(() => new Set<number>())
    for (const [n, [at, from, amount]] of steps.entries()) {
      log.record(
        `replica "${WRITERS[at]}" ${amount === undefined ? `merges replica "${WRITERS[from]}"` : `adds ${amount}`}`,
      )
      const own = counters[at] ?? ZERO
      const next =
        amount === undefined ? mergeCounters(own, counters[from] ?? ZERO) : increment(own, WRITERS[at] ?? '', amount)
      counters[at] = frozen(next)
      for (const each of amount === undefined ? (received[from] ?? []) : [n]) received[at]?.add(each)
      expectFor(counterValue(next), `the value on replica "${WRITERS[at]}", which has "${formatCounter(next)}"`).toBe(
        [...(received[at] ?? [])].reduce((sum, each) => sum + (steps[each]?.[2] ?? 0), 0),
      )
    }
    expectLaws(counters, mergeCounters, formatCounter)
  })
})

test('an element can be added, removed and added again', () => {
  const removed = frozen(removeElement(frozen(addElement(WINE, 'b', 'wine')), 'wine'))
  expectFor(elementsOf(removed), 'the elements after a and b have added wine, and it was removed').toEqual([])
  expectMergedElements('wine was removed, and a adds it again', removed, addElement(removed, 'a', 'wine'), ['wine'])
})

test('a merge keeps an addition that both sides have, once', () => {
  const both = formatSet(WINE)
  expectFor(formatSet(mergeSets(WINE, structuredClone(WINE))), `the merge of "${both}" with a copy of itself`).toBe(
    both,
  )
})

test('a removed element does not come back from an older replica', () => {
  const [removed, older] = [removeElement(WINE, 'wine'), addElement(WINE, 'b', 'poster')]
  const story = 'one replica removes the wine while the other adds a poster'
  expectMergedElements(story, removed, older, ['poster'])
  expectMergedElements(story, older, removed, ['poster'])
})

test('an add wins over a concurrent remove, even if the element was already in the set', () => {
  const story = 'one replica removes the wine while the other adds it again'
  expectMergedElements(story, removeElement(WINE, 'wine'), addElement(WINE, 'a', 'wine'), ['wine'])
})

test('a remove undoes all concurrent additions that it has observed, and only those', () => {
  const other = frozen(addElement(EMPTY_SET, 'b', 'wine'))
  const both = frozen(mergeSets(WINE, other))
  expectFor(
    elementsOf(removeElement(both, 'wine')),
    `the elements after wine is removed from "${formatSet(both)}"`,
  ).toEqual([])
  for (const one of [WINE, other])
    expectMergedElements(`a remove has observed only "${formatSet(one)}"`, both, removeElement(one, 'wine'), ['wine'])
})

test('repeated adds and removes do not make the set grow', () => {
  let set = EMPTY_SET
  for (let n = 0; n < 100; n++) set = removeElement(addElement(addElement(set, 'a', 'wine'), 'a', `${n}`), `${n}`)
  expectFor(
    set.additions.length,
    'the number of additions after a has added wine 100 times, and added and removed 100 other elements',
  ).toBe(1)
})

test('a set has the additions that no received remove had observed, and its merge obeys the three laws', () => {
  const kinds = fc.constantFrom('add', 'add', 'remove', 'merge', 'merge')
  const step = fc.tuple(kinds, fc.nat(2), fc.nat(2), fc.constantFrom('wine', '', 'constructor'))
  const empty = { set: EMPTY_SET, added: new Set<number>(), undone: new Set<number>() }
  return checkProperty(fc.array(step, { minLength: 1, maxLength: 40, size: 'max' }), 150, async (steps, log) => {
    const replicas = WRITERS.map(() => structuredClone(empty))
    for (const [n, [kind, at, from, element]] of steps.entries()) {
      log.record(
        `replica "${WRITERS[at]}": ${kind} ${kind === 'merge' ? `replica "${WRITERS[from]}"` : `"${element}"`}`,
      )
      const [own = empty, other = empty] = [replicas[at], replicas[from]]
      if (kind === 'add') {
        own.set = addElement(own.set, WRITERS[at] ?? '', element)
        own.added.add(n)
      } else if (kind === 'remove') {
        own.set = removeElement(own.set, element)
        for (const each of own.added) if (steps[each]?.[3] === element) own.undone.add(each)
      } else {
        own.set = mergeSets(own.set, other.set)
        own.added = new Set([...own.added, ...other.added])
        own.undone = new Set([...own.undone, ...other.undone])
      }
      const expected = [...own.added].filter((each) => !own.undone.has(each)).map((each) => steps[each]?.[3])
      expectFor(
        elementsOf(frozen(own.set)),
        `the elements on replica "${WRITERS[at]}", which has "${formatSet(own.set)}"`,
      ).toEqual([...new Set(expected)].sort())
    }
    const sets = replicas.map(({ set }) => set)
    expectLaws(sets, mergeSets, formatSet)
  })
})
