/** Edge cases of exercise 10.3, and a property test against a store that receives the writes without a guard. */
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import type { Guard, LogOperation, Write } from '#key-value-service/operation'
import type { Outcome } from '#key-value-service/service'
import { answerOf, guarded } from '#production/revocation'
import { formatValue, fromText } from '../07-key-value-service/fixtures/store-bytes.ts'
import { showOnFailure } from '../harness/input.ts'
import { checkProperty } from '../harness/property.ts'
import { batchWithManyParts, write } from './fixtures/requests.ts'
import { execute, expectSameKeys, formatKeys, proposeNoOp, storeWith, textsIn, world } from './fixtures/small-stores.ts'

const usersKey = fromText('users')
const users = { key: usersKey, value: fromText('ada'), created: 5, modified: 7 }
const key = fromText('a')
const present: Guard = { key, condition: { kind: 'present' } }
const increment = { kind: 'increment', key, by: 1n } as const
const inSession = (write: Write): LogOperation => ({ kind: 'inSession', session: 1, serial: 1, firstOpen: 1, write })

/** Applies a guarded update to a store in which `a` is not a number. The users have revision 7. */
function responseTo(update: LogOperation, revision: number) {
  showOnFailure(
    () => `Input: ${formatValue(update)}, authorized at revision ${revision}. The users have revision 7, and a is "x".`,
  )
  const store = storeWith([{ value: fromText('x'), expiresAtMs: undefined }, undefined, undefined, undefined], [users])
  return answerOf(update, execute(store, guarded(update, usersKey, revision)))
}

describe('the guard is not blamed for', () => {
  test('a failed condition of a single change', () => {
    const write = { kind: 'set', key, value: key, condition: { kind: 'absent' } } as const
    for (const update of [write, inSession(write)])
      expect(responseTo(update, 7), 'the users are unchanged, and the key exists').toEqual({ kind: 'absent' })
  })

  test('a step that the store refuses', () => {
    for (const update of [increment, inSession(increment)])
      expect(responseTo(update, 7), 'the client must get the store’s own refusal').toEqual({
        kind: 'refused',
        reason: 'not an integer',
      })
  })

  test('a refusal or failure of the whole write', () => {
    const transaction = { guards: [present], steps: [increment], otherwise: [] }
    const writes: readonly Write[] = [
      increment,
      { kind: 'transaction', ...transaction },
      { kind: 'batch', guards: [], transactions: [transaction] },
      { kind: 'batch', guards: [present], transactions: [transaction] },
    ]
    const reasons = ['out of memory', 'no session', 'acknowledged', 'too many answers', 'answer not kept'] as const
    const outcomes: readonly Outcome[] = [
      ...reasons.map((reason) => ({ kind: 'refused', reason }) as const),
      { kind: 'not done', reason: 'the shard is on b', elsewhere: 'b' },
      { kind: 'not done', reason: 'several slots', isFinal: true },
      { kind: 'perhaps done', reason: 'timed out' },
    ]
    for (const update of [...writes, ...writes.map(inSession)])
      for (const outcome of outcomes)
        expect(answerOf(update, outcome), `the outcome of ${formatValue(update)} must be passed on`).toEqual(outcome)
  })
})

test('a write without any steps is guarded too', () => {
  const writes: readonly Write[] = [
    { kind: 'nothing' },
    { kind: 'transaction', guards: [present], steps: [], otherwise: [] },
  ]
  for (const write of writes) expect(responseTo(write, 6), 'the response').toBe('users changed')
})

test('a rejected session batch returns `absent` only if it has guards of its own', () => {
  const transactions = [{ guards: [present], steps: [increment], otherwise: [] }]
  const responseWith = (...guards: Guard[]) => responseTo(inSession({ kind: 'batch', guards, transactions }), 6)
  expect(responseWith(present), 'the client’s own guard may have failed').toEqual({ kind: 'absent' })
  expect(responseWith(), 'only the users guard can reject this batch').toEqual({
    kind: 'refused',
    reason: 'no session',
  })
})

test('every write gets exactly the specified response, whether or not the users have changed', () => {
  const example = fc.record({
    world,
    write: fc.oneof(write, batchWithManyParts),
    isInSession: fc.boolean(),
    revision: fc.constantFrom(7, 7, 6, 0),
  })
  return checkProperty(example, 500, async ({ world, write, isInSession, revision }, story) => {
    const [plain, store] = [storeWith(world, [users]), storeWith(world, [users])]
    const update = isInSession ? inSession(write) : write
    const sent = formatValue(update)
    story.record(`${formatKeys(store)}, and the users have revision 7`)
    story.record(`${sent} was authorized at revision ${revision}`)
    const wrapped = guarded(update, usersKey, revision)
    if (formatValue(update) !== sent) expect.fail('the update must not be modified, because it may be retried')
    const response = answerOf(update, execute(store, wrapped))
    if (revision !== 7) proposeNoOp(plain)
    const unguarded = revision === 7 ? execute(plain, update) : undefined
    const hasOwnGuards = write.kind === 'batch' && write.guards.length > 0
    const ambiguous = isInSession ? { kind: 'absent' } : 'users may have changed'
    const changed = isInSession ? { kind: 'refused', reason: 'no session' } : 'users changed'
    const isRejected = unguarded === undefined || (hasOwnGuards && unguarded.kind === 'absent')
    expect(response, 'the response').toEqual(isRejected ? (hasOwnGuards ? ambiguous : changed) : unguarded)
    expectSameKeys(store, textsIn(plain))
  })
})
