/** Edge cases of exercise 10.5, and a property test of `plan` against a store that applies the same updates. */
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import type { Answer, Step, StoreEntry, TransactionAnswer, Update } from '#key-value-service/operation'
import { keysOf, keysToRead, type Put, type ReadSet, storeOf } from '#production/etcd/read-set'
import { answerAt, outcomesOf, plan } from '#production/etcd-plan'
import { formatValue, fromText, inText } from '../07-key-value-service/fixtures/store-bytes.ts'
import { showOnFailure } from '../harness/input.ts'
import { checkProperty } from '../harness/property.ts'

const NOW_MS = 5_000

/** Returns what a node reads for these updates at revision 10, with one open session. */
function readSetFor(updates: readonly Update[], stored: readonly StoreEntry[]): ReadSet {
  const keys = [...new Set(keysToRead(updates).map(inText))]
  const entries = stored.filter(({ key }) => keys.includes(inText(key)))
  const sessions = [{ id: 1, expiresAtMs: 2 * NOW_MS, firstOpen: 1, answers: new Map() }]
  return { revision: 10, keys: keys.map(fromText), entries, sessions, lastSession: 1 }
}

test('a plan distinguishes keys that are not valid UTF-8', () => {
  const keys = ['\xfe', '\xff'].map(fromText)
  const updates = keys.map((key) => ({ kind: 'increment', key, by: 1n }) as const)
  const stored = keys.map((key, n) => ({ key, value: fromText('1'), created: 2, modified: 3 + n }))
  showOnFailure(() => 'Input: increments of the one-byte keys fe (254) and ff (255), which have the revisions 3 and 4')
  const { puts, compare } = plan(updates, readSetFor(updates, stored), NOW_MS)
  const rule = 'the bytes fe and ff decode to the same text, so use `toBinaryString`'
  expect(puts.map(({ key }) => `${key}`).sort(), `the written keys: ${rule}`).toEqual(['254', '255'])
  expect(compare.map(({ key, revision }) => `${key} at ${revision}`).sort(), rule).toEqual(['254 at 3', '255 at 4'])
})

test('every guessed revision is replaced, in every kind of response, and nothing else is', () => {
  const answersWith = (first: number, later: number): readonly Answer[] => {
    const entry = { key: fromText('a'), value: fromText('1'), created: 10, modified: first, expiresAtMs: 12 }
    const steps = [
      { kind: 'entry', revision: later, entry: { ...entry, created: first } },
      { kind: 'range', revision: later, entries: [entry] },
      { kind: 'revisions', revisions: [0, 9, 10, first, later] },
      { kind: 'number', number: 11 },
    ] as const
    const transaction: TransactionAnswer = { kind: 'transaction', isHeld: false, answers: steps, revision: later }
    return [...steps, transaction, { kind: 'batch', answers: [{ ...transaction, revision: 10 }, transaction] }]
  }
  for (const committedAt of [11, 12, 100]) {
    const [answers, expected] = [answersWith(11, 13), answersWith(committedAt, committedAt)]
    const rule = `read at 10 and committed at ${committedAt}, so the guesses 11 and 13 both become ${committedAt}`
    for (const [n, answer] of answers.entries())
      expect(
        answerAt(answer, 10, committedAt),
        `\`answerAt\` of a response of the kind ${answer.kind}, ${rule}`,
      ).toEqual(expected[n])
    const planned = { answers, compare: [], puts: [], deletes: [], sessions: [] }
    expect(
      outcomesOf(planned, 10, { kind: 'done', revision: committedAt }),
      `\`outcomesOf\` for a plan that was ${rule}`,
    ).toEqual(expected)
  }
})

test('each planned update gets etcd’s failure unchanged, whether or not the plan writes', () => {
  const failures = [
    { kind: 'not done', reason: 'too large', isFinal: true },
    { kind: 'perhaps done', reason: 'timed out' },
  ] as const
  for (const count of [1, 3, 100]) {
    for (const deletes of [[], [fromText('a')]]) {
      const planned = { answers: Array(count).fill({ kind: 'done' }), compare: [], puts: [], deletes, sessions: [] }
      for (const failure of failures) {
        const input = `a plan with ${count} responses and ${deletes.length} deletes, if etcd reports ${formatValue(failure)}`
        expect(outcomesOf(planned, 10, failure), `the outcomes of ${input}`).toEqual(Array(count).fill(failure))
      }
    }
  }
})

const KEYS = ['a', 'b', 'c', 'ab', '\xfe', '\xff']
const key = fc.constantFrom(...KEYS).map(fromText)
const value = fc.constantFrom('1', 'x', '', '\xff').map(fromText)
const condition = fc.constantFrom({ kind: 'absent' } as const, { kind: 'present' } as const)
const step: fc.Arbitrary<Step> = fc.oneof(
  fc.record({ kind: fc.constant('get'), key }),
  fc.record({ kind: fc.constant('get'), key }),
  fc.record({ kind: fc.constant('set'), key, value, expiresAfterMs: fc.constantFrom(undefined, 0, 50) }),
  fc.record({ kind: fc.constant('set'), key, value, condition }),
  fc.record({ kind: fc.constant('increment'), key, by: fc.constantFrom(0n, 1n) }),
  fc.record({ kind: fc.constant('delete'), keys: fc.array(key, { maxLength: 2 }) }),
  fc.record({
    kind: fc.constant('expire'),
    key,
    lifetime: fc.constant({ kind: 'lasting', ms: 9 }),
    only: fc.constant([]),
  }),
)

/** Generates a transaction that runs the same steps in both branches, so that it uses every key that it names. */
const transaction = fc
  .tuple(fc.array(fc.record({ key, condition }), { maxLength: 1 }), fc.array(step, { maxLength: 2 }))
  .map(([guards, steps]) => ({ kind: 'transaction', guards, steps, otherwise: steps }) as const)

const example = fc.record({
  values: fc.array(fc.option(value, { nil: undefined, freq: 3 }), { minLength: KEYS.length, maxLength: KEYS.length }),
  writes: fc.array(fc.tuple(transaction, fc.constantFrom(false, false, true)), { minLength: 1, maxLength: 6 }),
})

const formatPut = ({ value, expiresAtMs }: Put) => `${formatValue(value)}, expires at ${expiresAtMs}`

/** The number of leading updates that certainly fit: no key that they share is written, and no session is shared. */
function leastTaken(updates: readonly Update[]): number {
  const uses = updates.map((update) => {
    const write = update.kind === 'inSession' ? update.write : update
    const isRead = write === update && write.kind === 'transaction' && write.steps.every(({ kind }) => kind === 'get')
    return { isRead, names: [...keysOf(update).map(inText), ...(write === update ? [] : ['the session'])] }
  })
  const first = uses.findIndex((use, n) =>
    uses
      .slice(0, n)
      .some(({ isRead, names }) => !(isRead && use.isRead) && names.some((name) => use.names.includes(name))),
  )
  return first === -1 ? updates.length : first
}

test('a plan has the responses, writes, comparisons and sessions of exactly the updates that it takes', () =>
  checkProperty(example, 400, async ({ values, writes }, story) => {
    const stored = values.flatMap((value, n) => {
      const expiresAtMs = n % 2 === 0 ? undefined : NOW_MS + 100
      return value === undefined
        ? []
        : [{ key: fromText(KEYS[n] ?? ''), value, created: 2, modified: 5 + n, expiresAtMs }]
    })
    const updates = writes.map(
      ([write, isInSession], n): Update =>
        isInSession ? { kind: 'inSession', session: 1, serial: n + 1, firstOpen: 1, write } : write,
    )
    const found = readSetFor(updates, stored)
    story.record(`at ${NOW_MS} ms, the entries that were read are ${formatValue(found.entries)}`)
    for (const update of updates) story.record(formatValue(update))
    const { answers, compare, puts, deletes, sessions } = plan([...updates], readSetFor(updates, stored), NOW_MS)
    expect(answers.length, 'the number of updates in the plan').toBeGreaterThanOrEqual(leastTaken(updates))

    const [store, taken] = [storeOf(found, NOW_MS), updates.slice(0, answers.length)]
    const [used, changed] = [new Set<string>(), new Set<string>()]
    let hidden: string | undefined
    store.onChanges = ({ changes }) => {
      for (const key of changes.map(({ key }) => inText(key))) if (changed.add(key) && used.has(key)) hidden ??= key
    }
    const expected = taken.map((update) => {
      const answer = store.apply(NOW_MS, update)
      for (const key of keysOf(update)) used.add(inText(key))
      return answer
    })
    if (hidden !== undefined) expect.fail(`the plan changes ${hidden} after an earlier update read or changed it`)
    expect(answers, 'the responses').toEqual(expected)
    expect(sessions, 'the sessions after the planned updates').toEqual(store.sessions.capture())

    for (const key of KEYS) {
      const only = <T extends { readonly key: Uint8Array }>(all: readonly T[]) =>
        all.filter((each) => inText(each.key) === key)
      const [[before], [after]] = [only(found.entries), only(store.entries())]
      const written = [
        ...only(puts).map(formatPut),
        ...deletes.filter((each) => inText(each) === key).map(() => 'delete'),
      ]
      const write = changed.has(key) ? (after === undefined ? 'delete' : formatPut(after)) : ''
      const isOptional = write === 'delete' && before === undefined && written.length === 0
      if (!isOptional && written.join() !== write) expect(written.join(), `the write of ${key}`).toBe(write)

      const compared = only(compare).map(({ revision }) => revision)
      const isRead = (keys: readonly Uint8Array[]) => keys.some((each) => inText(each) === key)
      if (isRead(keysToRead(taken)) && compared.length === 0) expect.fail(`${key} was read, so it must be compared`)
      if (!isRead(found.keys) && compared.length > 0) expect.fail(`${key} was not read, so it must not be compared`)
      for (const revision of compared) expect(revision, `the compared revision of ${key}`).toBe(before?.modified ?? 0)
    }
  }))
