/** When a node that is far behind admits clients. */
import { beforeEach, expect, test } from 'vitest'
import { AdmissionController, ApplyLagGate } from '#key-value-service/limits/admission-control'
import { VirtualClock } from '#message-passing/virtual-clock'
import { initialState, type RaftState } from '#raft/core/state'

const WAIT_MS_MAX = 5_000
const log = { entries: Array.from({ length: 50_000 }, () => ({ term: 1 })) }
const saved = { term: 1, votedFor: undefined, log }

let clock: VirtualClock
let admission: AdmissionController
let state: RaftState

beforeEach(() => {
  clock = new VirtualClock()
  admission = new AdmissionController()
  state = initialState('a', ['a', 'b', 'c'], saved, 0)
  state.role = { kind: 'follower', leader: 'b', electionDueMs: 0 }
})

test('a node that starts with a long log admits no clients until it has applied the log', () => {
  const gate = new ApplyLagGate(admission, clock, saved, WAIT_MS_MAX)
  expect(admission.isFull, 'before the commit index is known').toBe(true)
  state.commitIndex = 50_000
  for (const [applied, isFull] of [
    [100, true],
    [49_000, true],
    [49_950, false],
    [49_000, false],
  ] as const) {
    gate.update(state, applied)
    expect(admission.isFull, `with ${applied} entries applied`).toBe(isFull)
  }
})

test('a lagging node stops admitting clients as soon as the leader reports a much higher commit index', () => {
  const gate = new ApplyLagGate(admission, clock, undefined, WAIT_MS_MAX)
  gate.update(state, 0)
  expect(admission.isFull).toBe(false)
  gate.observe({ kind: 'append', term: 1, prevIndex: 0, prevTerm: 0, entries: [], commitIndex: 20_000 })
  gate.update(state, 0)
  expect(admission.isFull).toBe(true)
})

test('a node without a leader admits clients after a timeout, so that they get an error', async () => {
  state.role = { kind: 'follower', leader: undefined, electionDueMs: 0 }
  const gate = new ApplyLagGate(admission, clock, saved, WAIT_MS_MAX)
  gate.update(state, 0)
  expect(admission.isFull).toBe(true)
  await clock.advance(WAIT_MS_MAX + 1)
  gate.update(state, 0)
  expect([admission.isFull, gate.isBehind]).toEqual([false, true])
})
