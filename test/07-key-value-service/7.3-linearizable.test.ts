import { describe, expect, test } from 'vitest'
import { checkLinearizability, explainVerdict } from '#key-value-service/checker/check-history'
import { History, type Operation } from '#key-value-service/checker/history'
import { type KeyInput, type KeyOutput, keyModel } from '#key-value-service/checker/history-model'
import { Random } from '#message-passing/random'
import { showOnFailure } from '../harness/input.ts'
import { formatHistory } from './fixtures/history-notation.ts'
import { hasOrder } from './fixtures/history-permutations.ts'

type KeyOperation = Operation<KeyInput, KeyOutput>

const key = 'x'
const get: KeyInput = { kind: 'get', key }
const set = (value: string): KeyInput => ({ kind: 'set', key, value })

/** Builds an operation with the given call and response times. */
function operation(calledAt: number, answeredAt: number, input: KeyInput, output?: KeyOutput): KeyOperation {
  return { client: 'Ada', input, calledAt, answeredAt, output }
}

/** Calls the checker, and shows the history if the check fails. */
function verdictOn(history: readonly KeyOperation[]) {
  showOnFailure(() => formatHistory(history))
  return checkLinearizability(keyModel, history)
}

describe('a history is linearizable', () => {
  test.each<[string, KeyOperation[]]>([
    [
      'if a read that overlaps a write returns the new value',
      [operation(0, 3, set('1'), true), operation(1, 2, get, '1')],
    ],
    [
      'if a read that overlaps a write returns the old value',
      [operation(0, 3, set('1'), true), operation(1, 2, get, null)],
    ],
    [
      'if a read that starts exactly when a write returns sees the old value',
      [operation(0, 1, set('1'), true), operation(1, 2, get, null)],
    ],
    ['if an unanswered write is never read', [operation(0, Infinity, set('1')), operation(1, 2, get, null)]],
    [
      'if an unanswered write is read much later',
      [operation(0, Infinity, set('1')), operation(1, 2, get, null), operation(3, 4, get, '1')],
    ],
    [
      'if two unanswered writes took effect in a row',
      [
        operation(0, Infinity, { kind: 'increment', key, by: 1 }),
        operation(0, Infinity, { kind: 'increment', key, by: 2 }),
        operation(1, 2, get, '3'),
      ],
    ],
  ])('%s', (_, history) => {
    const rule = history.some(({ answeredAt }) => answeredAt === Infinity)
      ? 'any number of unanswered operations, including none, may take effect before each answered one'
      : 'the search must try both orders of operations that overlap, even if one is called exactly when the other is answered'
    expect(explainVerdict(keyModel, verdictOn(history)), rule).toBe('linearizable')
  })

  test('if a write with an unknown outcome is read', () => {
    const history = new History<KeyInput, KeyOutput>()
    history.begin('Ada', set('1'))({ kind: 'perhaps done' })
    history.begin('Ben', get)({ kind: 'done', output: '1' })
    const verdict = explainVerdict(keyModel, verdictOn(history.operations))
    expect(verdict, 'an unanswered operation may take effect at any time after its call').toBe('linearizable')
  })
})

describe('a history is not linearizable', () => {
  test.each<[string, KeyOperation[]]>([
    ['if a read misses a write that returned before it', [operation(0, 1, set('1'), true), operation(2, 3, get, null)]],
    [
      'if a later read returns an older value than an earlier read',
      [operation(0, 5, set('1'), true), operation(1, 2, get, '1'), operation(3, 4, get, null)],
    ],
    ['if a read returns a value that was never written', [operation(0, 1, get, '1')]],
    [
      'if an unanswered write is read before it was called',
      [operation(0, 1, get, '1'), operation(2, Infinity, set('1'))],
    ],
    [
      'if an unanswered write would have to take effect twice',
      [
        operation(0, Infinity, { kind: 'increment', key, by: 1 }),
        operation(1, 2, get, null),
        operation(3, 4, get, '2'),
      ],
    ],
  ])('%s', (_, history) => {
    expect(
      verdictOn(history).kind,
      'an operation must come after every operation that was answered before its call, and each may take effect only once',
    ).toBe('not linearizable')
  })

  test('and the verdict contains the longest valid order and the operations that do not fit after it', () => {
    const write = operation(0, 1, set('1'), true)
    const read = operation(2, 3, get, null)
    const elsewhere = operation(0, 1, { kind: 'get', key: 'y' }, null)
    expect(
      verdictOn([elsewhere, read, write]),
      'the verdict must have the longest valid order, and the operations that do not fit after it',
    ).toEqual({
      kind: 'not linearizable',
      part: 'x',
      order: [write],
      stuck: [read],
    })
  })
})

/** Draws an operation with a plausible response, or with none. */
function randomOperation(random: Random): KeyOperation {
  const pick = <T>(...choices: readonly T[]) => choices[random.integer(0, choices.length)] as T // the index is in range
  const [input, output] = pick<readonly [KeyInput, KeyOutput]>(
    [get, pick(null, '1', '2')],
    [pick(set('1'), set('2')), true],
    [{ kind: 'increment', key, by: 1 }, pick(1, 2, 3)],
    [{ kind: 'swap', key, from: '1', value: '2' }, pick(true, false)],
  )
  const calledAt = random.integer(0, 10)
  if (random.chance(0.25)) return operation(calledAt, Infinity, input)
  return operation(calledAt, calledAt + random.integer(0, 7), input, output)
}

// Histories grow from 1 to 5 operations, so the first failure is a short one. Shrinking with fast-check instead would
// add 32 KB to the download of these checks.
test('the checker agrees with a brute-force search on small random histories', () => {
  const random = new Random(1)
  const counts = { true: 0, false: 0 }
  for (let run = 0; run < 3_000; run++) {
    const history = Array.from({ length: 1 + Math.floor(run / 600) }, () => randomOperation(random))
    const isLinearizable = hasOrder(keyModel, history)
    counts[`${isLinearizable}`] += 1
    expect(
      verdictOn(history).kind,
      'the search must backtrack through exactly the orders in which no operation precedes one that was answered before its call',
    ).toBe(isLinearizable ? 'linearizable' : 'not linearizable')
  }
  expect(Math.min(counts.true, counts.false), 'the sample must contain many histories of both kinds').toBeGreaterThan(
    300,
  )
})
