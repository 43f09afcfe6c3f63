/** Edge cases of exercise 9.4, and property tests. `ScriptedWorker` checks the rules after every step. */
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { next } from '#streams-and-shards/handover'
import { checkProperty, listed } from '../harness/property.ts'
import { formatRound, ScriptedWorker } from './fixtures/scripted-worker.ts'

test('`next` agrees with set differences for any partitions', () => {
  const partitions = fc.uniqueArray(fc.constantFrom(0, 1, 2, 3, 10, 11, 63))
  const sorted = (all: readonly number[]) => all.toSorted((one, other) => one - other)
  return checkProperty(fc.tuple(partitions, partitions, partitions), 200, async ([own, wanted, leased], story) => {
    story.record(`own ${listed(own)}; wanted ${listed(wanted)}; leased ${listed(leased)}`)
    const { release, take } = next([...own], [...wanted], [...leased])
    expect(sorted(release), 'release').toEqual(sorted(own.filter((each) => !wanted.includes(each))))
    expect(sorted(take), 'take').toEqual(sorted(wanted.filter((each) => ![...own, ...leased].includes(each))))
  })
})

describe('a worker', () => {
  test('stops immediately if a renewal fails before its own deadline, even while its work is slow to finish', async () => {
    const worker = new ScriptedWorker(5_000, 3_000)
    await worker.look({ wanted: [0, 1] })
    await worker.pass(1_000)
    await worker.look({ wanted: [0, 1], stolen: 0 })
    expect(worker.handover.mayWork(0), '`mayWork(0)`, after its renewal failed').toBe(false)
    expect(worker.handover.mayWork(1), '`mayWork(1)`, after its renewal succeeded').toBe(true)
  })

  test('counts a renewed lease from the request, with the leaseMs of its leases', async () => {
    const worker = new ScriptedWorker(2_000, 0)
    await worker.look({ wanted: [0] })
    await worker.pass(500)
    await worker.look({ wanted: [0], responseMs: 400 })
    for (const atMs of [2_490, 2_500]) await worker.pass(atMs - worker.clock.now())
    expect(worker.handover.mayWork(0), 'a lease of 2,000 ms was renewed at 500 ms').toBe(false)
  })

  test('does not extend a lease whose renewal is rejected', async () => {
    const worker = new ScriptedWorker(5_000, 0)
    await worker.look({ wanted: [0] })
    await worker.pass(4_000)
    await worker.look({ wanted: [0], isFailing: true })
    await worker.pass(1_000)
  })

  test('stops its work once and releases the lease once, however often `look` is called in the meantime', async () => {
    const worker = new ScriptedWorker(5_000, 3_500)
    await worker.look({ wanted: [0] })
    for (let round = 0; round < 6; round++) {
      await worker.look({ wanted: [], responseMs: 100 })
      await worker.pass(900)
    }
    expect(worker.handover.own, '`own`, after the work has finished').toEqual([])
  })

  test('follows the rules with slow responses, slow work, pauses, errors and stolen leases', () => {
    const round = fc.record({
      wanted: fc.subarray([0, 1, 2]),
      responseMs: fc.constantFrom(0, 100, 400),
      stolen: fc.constantFrom(undefined, undefined, undefined, 0, 1),
      isFailing: fc.constantFrom(false, false, false, false, false, true),
      /** The time until the next round, as a fraction of a lease. */
      pause: fc.constantFrom(0, 0.1, 0.25, 0.25, 0.9, 1.5),
    })
    const example = fc.record({
      startMs: fc.constantFrom(0, 1e12),
      leaseMs: fc.constantFrom(2_000, 60_000),
      finishMs: fc.constantFrom(0, 250, 700, 3_000, 200_000),
      rounds: fc.array(round, { maxLength: 8, size: 'max' }),
    })
    return checkProperty(example, 120, async ({ startMs, leaseMs, finishMs, rounds }, story) => {
      story.record(`a lease lasts ${leaseMs} ms, and the work needs ${finishMs} ms to stop`)
      const worker = new ScriptedWorker(leaseMs, finishMs)
      await worker.pass(startMs)
      for (const { pause, ...round } of [{ wanted: [0, 1], pause: 0.25 }, ...rounds]) {
        story.record(formatRound(worker.clock.now(), round))
        await worker.look(round)
        await worker.pass(pause * leaseMs)
      }
    })
  })
})
