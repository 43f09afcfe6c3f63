/** The limit on the responses that all sessions store, and what a snapshot keeps of them. */
import { Readable } from 'node:stream'
import { describe, expect, test } from 'vitest'
import type { Answer, StepAnswer, Update, Write } from '#key-value-service/operation'
import { Store } from '#key-value-service/store'
import { SavedResponses } from '#key-value-service/store/saved-responses'
import { keptAnswerOf } from '#key-value-service/store/session-answers'
import { restore, snapshotChunks } from '#key-value-service/store/snapshot'
import { fromText } from '../../07-key-value-service/fixtures/store-bytes.ts'
import { formatResult, increment, remove, set } from '../../07-key-value-service/fixtures/store-fixture.ts'

const MIB = 2 ** 20

/** Two sessions. `save` stores a response of that many bytes directly, because a real one has at most 64 KiB. */
function twoSessions() {
  const { sessions } = new Store()
  for (const _ of [1, 2]) sessions.open(1)
  const saved = new SavedResponses(sessions)
  const save = (session: number, serial: number, bytes: number, firstOpen = 1) => {
    const command = { kind: 'inSession', session, serial, firstOpen, write: { kind: 'nothing' } } as const
    sessions.perform(1, command, () => ({ kind: 'done' }))
    if (bytes > 0) sessions.find(session)?.answers.set(serial, { kind: 'value', value: new Uint8Array(bytes) })
    saved.noteCommand(session, serial, 1)
  }
  const kinds = () =>
    sessions.capture().map(({ id, answers }) => `${id}: ${[...answers.values()].map(({ kind }) => kind)}`)
  return { sessions, saved, save, kinds }
}

test('over 32 MiB, the session that holds the most loses its large responses, and still knows their commands', () => {
  const { save, kinds } = twoSessions()
  save(1, 1, 0)
  save(1, 2, 17 * MIB)
  save(2, 1, 15 * MIB - 1_000)
  expect(kinds()).toEqual(['1: done,value', '2: value'])
  save(2, 2, 1_000)
  expect(kinds()).toEqual(['1: done,refused', '2: value,value'])
})

// Replicas of different releases must evict at the same command, so these sizes can never change.
test.each<[Answer, number]>([
  [{ kind: 'done' }, 144],
  [{ kind: 'values', values: [undefined, undefined] }, 432],
  [{ kind: 'keys', keys: [Uint8Array.of(1)] }, 289],
  [
    { kind: 'range', revision: 1, entries: [{ key: fromText('a'), value: fromText('b'), created: 1, modified: 1 }] },
    418,
  ],
  [{ kind: 'transaction', isHeld: true, revision: 1, answers: [{ kind: 'done' }, { kind: 'done' }] }, 464],
])('response %# counts as its length, plus a fixed size for each part', (answer, bytes) => {
  const keepsLargest = (excess: number) => {
    const { sessions } = new Store()
    const filler = { kind: 'value', value: new Uint8Array(32 * MIB - 144 - bytes + excess) } as const
    const both = [filler, answer].map((each, at) => ({
      id: at + 1,
      expiresAtMs: 9,
      firstOpen: 1,
      answers: new Map([[1, each]]),
    }))
    sessions.restore(2, both)
    new SavedResponses(sessions).noteCommand(2, 1, 1)
    return sessions.find(1)?.answers.get(1) === filler
  }
  expect([keepsLargest(0), keepsLargest(1)]).toEqual([true, false])
})

test('acknowledged responses and closed sessions make room', () => {
  const { sessions, saved, save, kinds } = twoSessions()
  save(1, 1, 17 * MIB)
  save(1, 2, 17 * MIB, 2)
  expect(kinds()).toContain('1: value')
  sessions.close(1)
  saved.noteClosed(1)
  save(2, 1, 17 * MIB)
  expect(kinds()).toEqual(['2: value'])
})

test('a snapshot keeps every kind of response, the acknowledgements and the last session ID', async () => {
  const [store, copy] = [new Store(), new Store()]
  const keys = [fromText('n'), fromText('none')]
  const writes: readonly Write[] = [
    set('a', '1'),
    increment('n', 2n ** 60n + 1n),
    remove('a'),
    set('n', '1', { condition: { kind: 'absent' } }),
    {
      kind: 'batch',
      guards: [],
      transactions: [
        {
          guards: [],
          steps: [remove('a'), { kind: 'values', keys }, { kind: 'entry', key: fromText('n') }],
          otherwise: [],
        },
      ],
    },
    {
      kind: 'transaction',
      guards: [{ key: fromText('a'), condition: { kind: 'present' } }],
      steps: [],
      otherwise: [{ kind: 'values', keys }, { kind: 'revisions', keys }, increment('n', 2n ** 63n - 1n)],
    },
  ]
  const commands = writes.map(
    (write, at): Update => ({ kind: 'inSession', session: 1, serial: at + 1, firstOpen: 1, write }),
  )
  const acknowledging: Update = { kind: 'inSession', session: 1, serial: 9, firstOpen: 2, write: { kind: 'nothing' } }
  const open: Update = { kind: 'openSession' }
  for (const update of [open, open, { kind: 'closeSession', session: 2 } as const, ...commands, acknowledging])
    store.apply(1, update)
  const chunks = snapshotChunks(store)
  const expected = [...commands, open].map((update) => store.apply(1, update))
  await restore(
    copy,
    (async function* () {
      yield* chunks
    })(),
  )
  expect([...commands, open].map((update) => copy.apply(1, update))).toEqual(expected)
  expect([expected[0], expected.at(-1)].map(formatResult)).toEqual(['refused: acknowledged', '3'])
})

test.each([
  [1, 2],
  [2, 1],
])('a replica that loads the equally large sessions %i and %i from a snapshot evicts the lower ID', (...order) => {
  const { sessions } = new Store()
  const answer = { kind: 'value', value: new Uint8Array(16 * MIB) } as const
  sessions.restore(
    2,
    order.map((id) => ({ id, expiresAtMs: 9, firstOpen: 1, answers: new Map([[1, answer]]) })),
  )
  new SavedResponses(sessions).noteCommand(2, 1, 1)
  expect([1, 2].map((id) => sessions.find(id)?.answers.get(1)?.kind)).toEqual(['refused', 'value'])
})

test.each([
  ['has expired', 8],
  ['was joined again', 2],
])('the responses of a session that %s no longer count', (_, nowMs) => {
  const { sessions } = new Store()
  const join = (id: number, expiresAtMs: number, mib: number) => {
    const answers = new Map([[1, { kind: 'value', value: new Uint8Array(mib * MIB) } as const]])
    sessions.restore(id, [{ id, expiresAtMs, firstOpen: 1, answers }])
  }
  join(1, 5, 16)
  const saved = new SavedResponses(sessions)
  if (nowMs < 5) {
    join(1, 9, 0)
    saved.noteCommand(1, 1, nowMs)
  }
  join(2, 9, 17)
  saved.noteCommand(2, 1, nowMs)
  expect(sessions.find(2)?.answers.get(1)?.kind).toBe('value')
})

test('over the limit, a session that holds only small responses is closed, so its commands cannot run again', () => {
  const { sessions } = new Store()
  const withAnswers = (id: number, count: number, answer: Answer) => {
    const answers = new Map(Array.from({ length: count }, (_, at) => [at + 1, answer]))
    return { id, expiresAtMs: 9, firstOpen: 1, answers }
  }
  const large: Answer = { kind: 'value', value: new Uint8Array(140_000) }
  const others = Array.from({ length: 239 }, (_, at) => withAnswers(at + 2, 1, large))
  sessions.restore(240, [withAnswers(1, 1_000, { kind: 'done' }), ...others])
  new SavedResponses(sessions).noteCommand(2, 1, 1)
  expect([sessions.find(1), sessions.capture().length]).toEqual([undefined, 239])
})

describe('a response over 64 KiB', () => {
  const [key, value] = [new Uint8Array(1), new Uint8Array(64 * 1_024)]
  const entry = { key, value, created: 1, modified: 1 }
  const inTransaction = (answer: StepAnswer) =>
    ({ kind: 'transaction', isHeld: true, revision: 1, answers: [{ kind: 'done' }, answer] }) as const

  test.each<StepAnswer>([
    { kind: 'value', value },
    { kind: 'values', values: [undefined, value] },
    { kind: 'keys', keys: [key, value] },
    { kind: 'entry', revision: 1, entry },
    { kind: 'range', revision: 1, entries: [entry] },
    { kind: 'revisions', revisions: Array.from({ length: 4_096 }, () => 1) },
    { kind: 'refused', reason: 'reply too large' },
  ])('of the kind $kind is not saved, however it is nested', (answer) => {
    const nested: Answer[] = [answer, inTransaction(answer), { kind: 'batch', answers: [inTransaction(answer)] }]
    expect(new Set(nested.map(keptAnswerOf).map(formatResult))).toEqual(new Set(['refused: answer not kept']))
  })
})

test('a snapshot keeps each key and each response once, even if they fill several chunks', async () => {
  const [store, copy, value] = [new Store(), new Store(), new Uint8Array(140_000)]
  store.apply(1, { kind: 'openSession' })
  for (const serial of [1, 2, 3]) {
    store.apply(1, { kind: 'set', key: Uint8Array.of(serial), value })
    store.sessions.find(1)?.answers.set(serial, { kind: 'value', value })
  }
  const chunks = [...snapshotChunks(store)]
  await restore(copy, Readable.from(chunks))
  expect([copy.size, copy.sessions.find(1)?.answers.size]).toEqual([3, 3])
  expect(Math.floor(Buffer.concat(chunks).length / value.length)).toBe(6)
})
