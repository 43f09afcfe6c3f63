import { expect, test } from 'vitest'
import type { Changes } from '#key-value-service/store/change-feed'
import { RecordedFixture } from './fixtures/recorded-fixture.ts'
import { fromText, inText } from './fixtures/store-bytes.ts'
import { countRevisions, get, guard, increment, remove, set, transaction } from './fixtures/store-fixture.ts'

const hasOne = guard('a', { kind: 'equal', value: fromText('1') })
const isFree = guard('b', { kind: 'absent' })

test('a transaction runs its steps in order, and each step sees the effects of the earlier ones', () => {
  const fixture = new RecordedFixture().at(0, transaction([set('a', '1'), get('a'), increment('a'), get('a')]))
  expect(
    fixture.lastAnswer,
    'a transaction must run its steps in order, queries and changes alike, and return each step’s result',
  ).toBe('[done, "1", 2, "2"]')
})

test('a transaction runs `steps` if every guard holds, and `otherwise` if not', () => {
  const fixture = new RecordedFixture().at(0, set('a', '1'))
  const move = transaction([set('b', '1'), remove('a')], { guards: [hasOne, isFree], otherwise: [get('b')] })
  fixture.at(0, move, move)
  expect(
    fixture.answers.slice(1),
    'a transaction must run `steps` if every guard holds and `otherwise` if not, and report which in isHeld',
  ).toEqual(['[done, 1]', 'otherwise ["1"]'])
  expect(
    fixture.state,
    'a transaction must run `steps` if every guard holds and `otherwise` if not, and report which in isHeld',
  ).toBe('b=1')
})

test('one failing guard is enough to skip the steps', () => {
  const fixture = new RecordedFixture().at(0, set('a', '1'), set('b', '1'))
  fixture.at(0, transaction([remove('a', 'b')], { guards: [hasOne, isFree] }))
  fixture.expectLast('otherwise []', 'a=1 b=1', 'the steps may run only if every guard holds')
})

test('guards are evaluated before the first step', () => {
  const fixture = new RecordedFixture().at(0, transaction([set('b', '1'), set('b', '2')], { guards: [isFree] }))
  fixture.expectLast('[done, done]', 'b=2', 'the guards must be evaluated once, before the first step')
})

test('a rejected step changes nothing, and the other steps take effect', () => {
  const fixture = new RecordedFixture().at(0, transaction([set('a', 'x'), increment('a'), increment('b')]))
  fixture.expectLast('[done, refused: not an integer, 1]', 'a=x b=1', 'every step must run, even after one is refused')
})

test('all changes of a transaction share one revision, and are reported together', () => {
  const fixture = new RecordedFixture().at(0, countRevisions, set('a', '1'))
  const received: Changes[] = []
  fixture.store.onChanges = (changes) => received.push(changes)
  const answer = fixture.store.apply(0, transaction([set('b', '1'), set('b', '2'), remove('a')]))
  const summary = received.map(({ revision, changes }) => [
    revision,
    ...changes.map(({ key, value }) => `${inText(key)}=${value === undefined ? 'gone' : inText(value)}`),
  ])
  expect(
    summary,
    'all changes of a transaction must share one revision (it ran set b "1", set b "2", delete a)',
  ).toEqual([[3, 'b=2', 'a=gone']])
  expect(
    answer.kind === 'transaction' && answer.revision,
    'a transaction’s result must have the store’s revision after its last step',
  ).toBe(3)
})
