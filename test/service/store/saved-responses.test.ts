/** The limit on the responses that all sessions store, and what a snapshot keeps of them. */
import { expect, test } from 'vitest'
import type { Update, Write } from '#key-value-service/operation'
import { Store } from '#key-value-service/store'
import { SavedResponses } from '#key-value-service/store/saved-responses'
import { restore, snapshotChunks } from '#key-value-service/store/snapshot'
import { fromText } from '../../07-key-value-service/store-bytes.ts'
import { formatResult, increment, remove, set } from '../../07-key-value-service/store-fixture.ts'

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
