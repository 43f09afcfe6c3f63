/** A read waits until its server has applied the read index. */
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { WaitingReads } from '#raft/waiting-reads'
import { expectFor } from '../harness/input.ts'
import { checkProperty } from '../harness/property.ts'
import { traceSetup, traceStep } from '../harness/traced.ts'

/** Returns a `WaitingReads`, with helpers that record the order in which reads are served. */
function reads(appliedIndex: number) {
  const waiting = new WaitingReads(appliedIndex)
  const served: string[] = []
  traceSetup('waiting', `the entries up to ${appliedIndex} are applied`)
  return {
    served,
    wait: (name: string, index: number) => {
      traceStep(`the read '${name}' waits for entry ${index}`)
      waiting.wait(index, () => served.push(name))
    },
    waitThen: (index: number, name: string, next: () => void) => {
      traceStep(`the read '${name}' waits for entry ${index}, and will start another read`)
      waiting.wait(index, () => {
        served.push(name)
        next()
      })
    },
    applied: (index: number) => {
      traceStep(`noteApplied(${index})`)
      waiting.noteApplied(index)
    },
  }
}

test('a read is served immediately if its index is already applied', () => {
  const { served, wait, applied } = reads(5)
  wait('one', 5)
  expect(served, 'wait must call the read immediately if its index is at most the applied index').toEqual(['one'])
  wait('two', 3)
  expect(served, 'wait must call the read immediately if its index is at most the applied index').toEqual([
    'one',
    'two',
  ])
  applied(7)
  wait('three', 7)
  const rule = 'the index of the last noteApplied is the applied index, also for a read that arrives later'
  expect(served, rule).toEqual(['one', 'two', 'three'])
})

test('a read waits until its index is applied', () => {
  const { served, wait, applied } = reads(5)
  wait('one', 7)
  applied(6)
  expect(served, 'a read must not run before the applied index has reached its index').toEqual([])
  applied(7)
  expect(served, 'noteApplied must run every waiting read whose index is at most the applied index').toEqual(['one'])
  applied(8)
  expect(served, 'a read that has run must be removed, so that it runs only once').toEqual(['one'])
})

test('a read does not wait for another read with a higher index', () => {
  const { served, wait, applied } = reads(5)
  wait('far', 9)
  wait('near', 6)
  applied(6)
  expect(
    served,
    'a read must run once its own index is applied, even if an earlier read waits for a higher one',
  ).toEqual(['near'])
  applied(20)
  expect(served, 'noteApplied must run every waiting read whose index is at most the applied index').toEqual([
    'near',
    'far',
  ])
})

test('reads with the same index are served in order of arrival', () => {
  const { served, wait, applied } = reads(5)
  for (const [name, index] of [
    ['first', 7],
    ['far', 9],
    ['second', 7],
    ['near', 6],
    ['third', 7],
  ] as const)
    wait(name, index)
  applied(7)
  const rule = 'near needs only entry 6. The others wait for entry 7, and must run in order of arrival'
  expect(served, rule).toEqual(['near', 'first', 'second', 'third'])
})

test('a read may register another read, and each is served exactly once', () => {
  const { served, wait, applied, waitThen } = reads(5)
  waitThen(7, 'one', () => wait('nested read', 7))
  wait('two', 7)
  applied(7)
  const rule = 'all reads need entry 7, which is applied. Remove a read from the list before you call it'
  expect(served.toSorted(), rule).toEqual(['nested read', 'one', 'two'])
})

test('for any order of events, each read is served once, and never before its index is applied', () => {
  const event = fc.record({ kind: fc.constantFrom('read', 'apply'), index: fc.nat(12) })
  return checkProperty(fc.array(event, { maxLength: 30 }), 100, async (events, log) => {
    const waiting = new WaitingReads(0)
    const needed: number[] = []
    const servedAt: number[][] = []
    let appliedIndex = 0
    for (const { kind, index } of events) {
      if (kind === 'apply') {
        appliedIndex = Math.max(appliedIndex, index)
        log.record(`noteApplied(${appliedIndex})`)
        waiting.noteApplied(appliedIndex)
      } else {
        const at: number[] = []
        needed.push(index)
        servedAt.push(at)
        log.record(`read ${needed.length} waits for entry ${index}`)
        waiting.wait(index, () => at.push(appliedIndex))
      }
      for (const [place, at] of servedAt.entries()) {
        const isDue = appliedIndex >= (needed[place] ?? 0)
        const rule = 'a read must run exactly once, as soon as the latest applied index reaches its own'
        expectFor(at.length, `the number of times that read ${place + 1} has run`, rule).toBe(isDue ? 1 : 0)
      }
    }
  })
})
