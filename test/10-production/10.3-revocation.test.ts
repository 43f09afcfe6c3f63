import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import type { LogOperation, StoreEntry, Write } from '#key-value-service/operation'
import type { Outcome } from '#key-value-service/service'
import type { Store } from '#key-value-service/store'
import { answerOf, guarded } from '#production/revocation'
import { canonicalText, formatValue, fromText } from '../07-key-value-service/fixtures/store-bytes.ts'
import { Steps, showOnFailure } from '../harness/input.ts'
import { checkProperty } from '../harness/property.ts'
import { update } from './fixtures/requests.ts'
import {
  execute,
  expectSameKeys,
  fiveInTotal,
  formatKeys,
  type KeyStates,
  proposeNoOp,
  storeWith,
  textsIn,
  world,
} from './fixtures/small-stores.ts'

const usersKey = fromText('users')
const users: StoreEntry = { key: usersKey, value: fromText('ada, ben'), created: 5, modified: 7 }
const [NOW, BEFORE] = [7, 6]

const key = fromText('a')
const value = fromText('1')
const empty: KeyStates = [undefined, undefined, undefined, undefined]

const stepsOn = new WeakMap<Store, Steps>()

/** Applies a guarded update, and returns the client's response. */
function send(store: Store, update: LogOperation, revision: number) {
  const steps = stepsOn.get(store) ?? new Steps(() => `The users key starts with revision ${NOW}. The updates:`)
  stepsOn.set(store, steps)
  steps.add(() => `${formatValue(update)}, authorized at revision ${revision}`)
  return answerOf(update, execute(store, guarded(update, usersKey, revision)))
}

const valueIn = (store: Store) => formatValue(store.query({ kind: 'get', key }))

describe('while the users are unchanged', () => {
  test('the guard changes neither the response nor the effect of an update', () =>
    checkProperty(
      fc.record({ world, updates: fc.array(update, { maxLength: 4 }) }),
      800,
      async ({ world, updates }, story) => {
        const [free, safe] = [storeWith(world, [users]), storeWith(world, [users])]
        story.record(formatKeys(free))
        const commands = new Map<number, LogOperation>()
        for (const each of updates) {
          const update = each.kind === 'inSession' ? (commands.get(each.serial) ?? each) : each // a retry
          if (update.kind === 'inSession') commands.set(update.serial, update)
          story.record(`a client sends ${formatValue(update)}`)
          const expected = execute(free, update)
          const response = send(safe, update, NOW)
          const isOwnGuard = expected.kind === 'absent' && response === 'users may have changed'
          if (!isOwnGuard && canonicalText(response) !== canonicalText(expected))
            throw new Error(
              `the client receives ${formatValue(response)}, but without the guard it would receive ${formatValue(expected)}`,
            )
          expectSameKeys(safe, textsIn(free))
        }
      },
    ))

  test('a rejected batch with guards of its own is reported as ambiguous', () => {
    const guards = [{ key, condition: { kind: 'present' } as const }]
    const batch: Write = { kind: 'batch', guards, transactions: [] }
    expect(send(storeWith(empty, [users]), batch, NOW), 'the outcome does not say which guard failed').toBe(
      'users may have changed',
    )
  })
})

describe('after the users have changed', () => {
  test('no update that was authorized earlier takes effect', () =>
    checkProperty(fc.record({ world, update }), 800, async ({ world, update }, story) => {
      const store = storeWith(world, [users])
      proposeNoOp(store)
      const before = textsIn(store)
      story.record(formatKeys(store))
      story.record(`${formatValue(update)} arrives, authorized against the old user list`)
      send(store, update, BEFORE)
      expectSameKeys(store, before)
    }))

  test.each<Write>([
    { kind: 'set', key, value },
    { kind: 'transaction', guards: [], steps: [{ kind: 'get', key }], otherwise: [] },
    { kind: 'batch', guards: [], transactions: [] },
  ])('a rejected $kind is reported as `users changed`', (write) => {
    expect(send(storeWith(empty, [users]), write, BEFORE), 'the response').toBe('users changed')
  })

  test('a rejected transaction reveals nothing about a key', () => {
    const steps = [{ kind: 'get', key } as const]
    const rule = 'the store may skip the guards of a transaction that starts with a get, as GETDEL does'
    const write: Write = { kind: 'transaction', guards: [], steps, otherwise: [] }
    expect(send(storeWith([fiveInTotal, undefined, undefined, undefined], [users]), write, BEFORE), rule).toBe(
      'users changed',
    )
  })

  test('a rejected session command can be retried in a new session', () => {
    const store = storeWith(empty, [users])
    const command = {
      kind: 'inSession',
      session: 1,
      serial: 1,
      firstOpen: 1,
      write: { kind: 'set', key, value },
    } as const
    const rule = 'the session caches the rejection, so the client needs a new session'
    expect(send(store, command, BEFORE), rule).toEqual({ kind: 'refused', reason: 'no session' })
    expect(send(store, command, NOW), 'a retry that was authorized against the current user list').toEqual({
      kind: 'refused',
      reason: 'no session',
    })
    expect(valueIn(store), 'neither attempt may take effect').toBe('{"kind":"absent"}')
    execute(store, { kind: 'joinSession', session: 2 })
    expect(send(store, { ...command, session: 2 }, NOW), 'the response in the new session').toEqual({ kind: 'done' })
  })

  test('a session command that took effect earlier keeps its cached response', () => {
    const store = storeWith(empty, [users])
    const write = { kind: 'increment', key, by: 1n } as const
    const command = { kind: 'inSession', session: 1, serial: 1, firstOpen: 1, write } as const
    expect(send(store, command, NOW), 'the first response').toEqual({ kind: 'number', number: 1n })
    execute(store, { kind: 'set', key: usersKey, value: fromText('ada') })
    const rule = 'the client retries after a lost response, and the users have changed in between'
    expect(send(store, command, NOW), rule).toEqual({ kind: 'number', number: 1n })
  })
})

test('`perhaps done` and `not done` outcomes reach the client unchanged', () => {
  const outcomes: readonly Outcome[] = [
    { kind: 'perhaps done', reason: 'no answer came in time' },
    { kind: 'not done', reason: 'no majority of the servers can be reached' },
  ]
  const increment: Write = { kind: 'increment', key, by: 1n }
  for (const write of [
    increment,
    { kind: 'inSession', session: 1, serial: 1, firstOpen: 1, write: increment } as const,
  ])
    for (const outcome of outcomes) {
      showOnFailure(() => `Input: answerOf(${formatValue(write)}, ${formatValue(outcome)})`)
      expect(answerOf(write, outcome), 'only the client may decide to retry').toEqual(outcome)
    }
})
