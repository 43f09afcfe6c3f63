import { expect, test } from 'vitest'
import type { Outcome, OutcomeCallback } from '#key-value-service/service'
import { VirtualClock } from '#message-passing/virtual-clock'
import { RESEND_INTERVAL_MS, retryingClient } from '#streams-and-shards/workers/retrying-client'

const DONE: Outcome = { kind: 'transaction', isHeld: true, answers: [], revision: 7 }
const transaction = { guards: [], steps: [], otherwise: [] }

/** Returns a retrying client whose attempts get these outcomes in order. `undefined` means no response. */
function answering(...outcomes: readonly (Outcome | undefined)[]) {
  const clock = new VirtualClock()
  const settles: OutcomeCallback[] = []
  const asked: (string | undefined)[] = []
  const update = (_: unknown, settle: OutcomeCallback) => {
    const outcome = outcomes[settles.length]
    settles.push(settle)
    if (outcome !== undefined) clock.schedule(1, () => settle(outcome))
  }
  const keys = retryingClient(clock, (elsewhere) => {
    asked.push(elsewhere)
    return { update, query: update }
  })
  return { clock, keys, settles, asked }
}

test('a request is resent until its outcome is known', async () => {
  const { clock, keys, settles } = answering(
    { kind: 'perhaps done', reason: 'no answer' },
    undefined,
    { kind: 'not done', reason: 'no leader' },
    DONE,
  )
  const answer = keys.transact(transaction)
  await clock.advance(2 * RESEND_INTERVAL_MS)
  expect(await answer).toEqual(DONE)
  expect(settles, 'four attempts').toHaveLength(4)
  settles[1]?.({ ...DONE, isHeld: false } as Outcome) // a late response to the second attempt
  await clock.advance(10 * RESEND_INTERVAL_MS)
  expect(settles, 'no further attempt is sent').toHaveLength(4)
  expect(clock.pending).toBe(0)
})

test('a redirected request is resent to the node that the redirect names', async () => {
  const { clock, keys, asked } = answering({ kind: 'not done', reason: 'moved', elsewhere: 'd' }, DONE)
  const answer = keys.transact(transaction)
  await clock.advance(RESEND_INTERVAL_MS)
  await answer
  expect(asked).toEqual([undefined, 'd'])
})

test('a permanent failure rejects with its reason, without a retry', async () => {
  const { clock, keys, settles } = answering({
    kind: 'not done',
    reason: 'its keys are in several slots',
    isFinal: true,
  })
  const refused = expect(keys.transact(transaction)).rejects.toThrow('its keys are in several slots')
  await clock.advance(10 * RESEND_INTERVAL_MS)
  await refused
  expect(settles).toHaveLength(1)
})

test('a transaction that exceeds the storage quota is retried every second until there is space', async () => {
  const full: Outcome = { kind: 'refused', reason: 'out of memory' }
  const { clock, keys, settles } = answering(full, full, DONE)
  const answer = keys.transact(transaction)
  await clock.advance(2_001) // each response takes 1 ms
  expect(settles).toHaveLength(2)
  await clock.advance(2)
  expect(settles).toHaveLength(3)
  expect(await answer).toEqual(DONE)
})
