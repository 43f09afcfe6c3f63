/** Tests of the short message labels on the arrows of a space-time diagram. */
import { expect, test } from 'vitest'
import { fitLabel, labelOf, readJsonLines, Trace } from '#message-passing/simulation/trace'

const bytes = (text: string) => new TextEncoder().encode(text)

test.each([
  ['hello', 'hello'],
  [{ kind: 'grant', token: 3 }, 'grant 3'],
  [{ kind: 'vote', term: 2, granted: false }, 'vote 2 not granted'],
  [{ kind: 'set', key: bytes('colour'), value: bytes('blue'), condition: undefined }, 'set colour blue'],
  [{ term: 2, votes: 1 }, 'term: 2, votes: 1'],
  [{ votedFor: 'a', dueMs: 20 }, 'voted for: a, due: 20 ms'],
  [bytes('höher'), 'höher'],
  [Uint8Array.of(0, 200, 7), '3 bytes'],
  [new Uint8Array(), '0 bytes'],
  [{ votes: ['a', 'b'], lost: [] }, 'votes: a b, lost: none'],
])('%j is written as %s', (message, label) => {
  expect(labelOf(message)).toBe(label)
})

test('bytes are still labelled as text after a trace is written and read back', () => {
  const trace = new Trace()
  trace.record({ atMs: 1, kind: 'send', host: 'a', to: 'b', id: 1, message: { kind: 'put', value: bytes('blue') } })
  const read = readJsonLines(trace.toJsonLines())
  const [event] = read.ok ? read.events : []
  expect(event?.kind === 'send' && labelOf(event.message)).toBe('put blue')
})

test('a label that is too long drops its parenthesized part first', () => {
  const label = 'append hello (term 2)'
  expect([21, 20, 12, 11].map((lettersMax) => fitLabel(label, lettersMax))).toEqual([
    label,
    'append hello',
    'append hello',
    'append hel…',
  ])
})
