import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { type CaseLog, checkProperty } from '../harness/property.ts'
import { type Direction, Pair } from './fixtures/pair.ts'
import { sharedUpTo, termsOf, twoLogs } from './fixtures/two-logs.ts'

const options = { entriesMax: 2, inFlightMax: 2 }

const direction = fc.constantFrom<Direction>('toFollower', 'toLeader')
const inOrder = fc.oneof(
  fc.record({ kind: fc.constant('propose' as const), count: fc.integer({ min: 1, max: 5 }) }),
  fc.record({ kind: fc.constant('heartbeat' as const) }),
  fc.record({ kind: fc.constant('deliver' as const), direction, at: fc.constant(0), again: fc.constant(false) }),
  fc.record({ kind: fc.constant('deliver' as const), direction, at: fc.constant(0), again: fc.constant(false) }),
)
const inAnyOrder = fc.oneof(
  inOrder,
  fc.record({ kind: fc.constant('deliver' as const), direction, at: fc.nat(5), again: fc.boolean() }),
  fc.record({ kind: fc.constant('lose' as const), direction, at: fc.nat(5) }),
)
type Step = typeof inAnyOrder extends fc.Arbitrary<infer S> ? S : never

function play(pair: Pair, step: Step): void {
  switch (step.kind) {
    case 'propose':
      return pair.propose(step.count)
    case 'heartbeat':
      return pair.heartbeat()
    case 'deliver':
      return pair.deliver(step.direction, step.at, step.again)
    case 'lose':
      return pair.lose(step.direction, step.at)
  }
}

/** Runs the steps and logs them. After each step, checks that the logs match up to the follower's `matchIndex`. */
function playAll(pair: Pair, steps: readonly Step[], story: CaseLog): void {
  for (const step of steps) {
    play(pair, step)
    const { matchIndex } = pair.progress
    const [leaders, followers] = [pair.leader.state.log, pair.follower.state.log]
    if (sharedUpTo(leaders, followers) >= matchIndex) continue
    story.record(`a has ${termsOf(leaders)}, b has ${termsOf(followers)}`)
    expect.fail(`the leader's matchIndex for b is ${matchIndex}, so it could commit entries that b doesn't have`)
  }
}

function requireSame(pair: Pair, why: string): void {
  const { state } = pair.leader
  expect(termsOf(pair.follower.state.log), why).toBe(termsOf(state.log))
  expect(pair.progress.matchIndex, `${why}, and matchIndex must be the last index`).toBe(state.log.entries.length)
}

/** Checks that two servers converge on the same log. At first, at most `inSnapshotMax` entries are in a snapshot. */
function requireAgreement(inSnapshotMax: fc.Arbitrary<number>): Promise<void> {
  const steps = fc.array(inAnyOrder, { maxLength: 30, size: 'max' })
  return checkProperty(fc.tuple(twoLogs, steps, inSnapshotMax), 200, async ([logs, steps, most], story) => {
    const pair = new Pair(logs, story, options, Math.min(most, sharedUpTo(...logs)))
    playAll(pair, steps, story)
    story.record('from here on, no message is lost')
    pair.deliverAll()
    for (let round = 0; round < 2; round++) {
      pair.heartbeat()
      pair.deliverAll()
    }
    requireSame(pair, 'a heartbeat must reveal any mismatch or gap, and the missing entries must follow')
  })
}

test('for any loss, duplication and delay, the logs match up to matchIndex, and fully after two heartbeats', () =>
  requireAgreement(fc.constant(0)))

test('the logs also converge when both are compacted', () => requireAgreement(fc.nat(12)))

test('without loss or reordering, a streaming leader sends no entry twice', () =>
  checkProperty(
    fc.tuple(twoLogs, fc.array(inOrder, { maxLength: 30, size: 'max' })),
    200,
    async ([logs, steps], story) => {
      const pair = new Pair(logs, story, options)
      playAll(pair, steps, story)
      pair.deliverAll()
      requireSame(pair, 'all messages were delivered')
      const twice = pair.sentAhead.filter((index, at) => pair.sentAhead.indexOf(index) !== at)
      expect(twice, `entries sent while streaming: ${pair.sentAhead.join(' ')}`).toEqual([])
    },
  ))

test('without loss, at most inFlightMax appends with entries are in flight', () =>
  checkProperty(
    fc.tuple(twoLogs, fc.array(inOrder, { maxLength: 30, size: 'max' })),
    200,
    async ([logs, steps], story) => {
      const pair = new Pair(logs, story, options)
      for (const step of steps) {
        play(pair, step)
        const full = pair.inFlight.toFollower.filter((each) => each.kind === 'append' && each.entries.length > 0)
        const replies = pair.inFlight.toLeader.length
        const rule = `inFlightMax is ${options.inFlightMax}, and ${replies} replies are in flight`
        expect(full.length, rule).toBeLessThanOrEqual(options.inFlightMax)
      }
    },
  ))
