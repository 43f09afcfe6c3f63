import { expect, test } from 'vitest'
import { checkLinearizability } from '#key-value-service/checker/check-history'
import { History } from '#key-value-service/checker/history'
import { type KeyInput, type KeyOutput, keyModel } from '#key-value-service/checker/history-model'
import { Random } from '#message-passing/random'
import { show, showOnFailure } from '../harness/input.ts'
import { formatHistory } from './fixtures/history-notation.ts'

const key = 'x'

/** The limit on model steps per operation. A search that revisits positions needs millions. */
const STEPS_MAX = 200

interface Size {
  readonly clients: number
  readonly count: number
  /** The number of operations without a response. Half of them take effect. */
  readonly lost: number
  /** The number of distinct values, which are written in rotation. By default, every write has a unique value. */
  readonly values?: number
  readonly seed?: number
}

/** Generates a linearizable history of one key: each operation takes effect between its call and its response. */
function historyOf({ clients, count, lost, values = count, seed = 1 }: Size): History<KeyInput, KeyOutput> {
  const random = new Random(seed)
  const history = new History<KeyInput, KeyOutput>()
  const idle = Array.from({ length: clients }, (_, index) => `${index + 1}`)
  const due: (() => void)[] = []
  let value: string | null = null
  let begun = 0
  while (begun < count || due.length > 0) {
    const client = begun < count && random.chance(0.5) ? idle.pop() : undefined
    if (client === undefined) {
      if (due.length > 0) due.splice(random.integer(0, due.length), 1)[0]?.()
      continue
    }
    const written = random.chance(0.5) ? `${begun % values}` : undefined
    const end = history.begin(
      client,
      written === undefined ? { kind: 'get', key } : { kind: 'set', key, value: written },
    )
    const isLost = begun % Math.ceil(count / lost) === 0
    begun += 1
    due.push(() => {
      if (!isLost || random.chance(0.5)) value = written ?? value
      if (isLost) {
        idle.push(client)
        return
      }
      const output = written === undefined ? value : true
      due.push(() => {
        end({ kind: 'done', output })
        idle.push(client)
      })
    })
  }
  return history
}

/** Returns a key model that counts its steps, and throws after `stepsMax` of them. */
function countedModel(stepsMax = Infinity) {
  const count = { steps: 0 }
  const model: typeof keyModel = {
    ...keyModel,
    step: (...args) => {
      count.steps += 1
      if (count.steps > stepsMax)
        throw new Error(
          `the search took more than ${stepsMax} model steps. It must skip every position that it has searched, including those reached by unanswered operations`,
        )
      return keyModel.step(...args)
    },
  }
  return { model, count }
}

test.each<Size>([
  { clients: 4, count: 10_000, lost: 0 },
  { clients: 16, count: 5_000, lost: 0 },
  { clients: 8, count: 2_000, lost: 20 },
])('$count operations by $clients clients on one key take few steps each', (size) => {
  showOnFailure(() => `Input: a history of reads and writes that one machine has executed, with ${show(size)}`)
  const { model, count } = countedModel()
  expect(
    checkLinearizability(model, historyOf(size).operations),
    'a history that one machine executed is linearizable, so the search must backtrack until it finds the order',
  ).toEqual({ kind: 'linearizable' })
  expect(
    count.steps / size.count,
    'the search must record the positions that it visits, and skip those that it has searched (model steps per operation)',
  ).toBeLessThan(STEPS_MAX)
})

test('one stale read among 2,000 operations is found, although that takes an exhaustive search', () => {
  const { model, count } = countedModel(2_000 * STEPS_MAX)
  const { operations } = historyOf({ clients: 6, count: 2_000, lost: 0 })
  const last = operations.findLastIndex(({ input }) => input.kind === 'get')
  const stale = operations.map((operation, index) => (index === last ? { ...operation, output: '3' } : operation))
  expect(
    checkLinearizability(model, stale),
    'a read of a long overwritten value must make the history not linearizable',
  ).toMatchObject({ kind: 'not linearizable', part: key })
  expect(
    count.steps / operations.length,
    'the search must record the positions that it visits, and skip those that it has searched (model steps per operation)',
  ).toBeLessThan(STEPS_MAX)
})

test('a single machine’s history is linearizable, even with repeated values and unanswered operations', () => {
  for (let seed = 1; seed <= 400; seed++) {
    const size = { clients: 3 + (seed % 4), count: 8 + (seed % 17), lost: 1 + (seed % 6), values: 2 + (seed % 2), seed }
    const { operations } = historyOf(size)
    showOnFailure(() => formatHistory(operations))
    expect(
      checkLinearizability(keyModel, operations).kind,
      'a position may be skipped only after a visit with the same state and placed operations that had used no unanswered operation besides this one’s',
    ).toBe('linearizable')
  }
})

test('10,000 writes by 40 concurrent clients take few steps each', () => {
  const operations = historyOf({ clients: 40, count: 10_000, lost: 0 }).operations.map((operation) =>
    operation.input.kind === 'get'
      ? { ...operation, input: { kind: 'set' as const, key, value: 'again' }, output: true }
      : operation,
  )
  const { model, count } = countedModel()
  expect(
    checkLinearizability(model, operations),
    'a history that one machine executed is linearizable, so the search must backtrack until it finds the order',
  ).toEqual({
    kind: 'linearizable',
  })
  expect(
    count.steps / operations.length,
    'the search must record the positions that it visits, and skip those that it has searched (model steps per operation)',
  ).toBeLessThan(STEPS_MAX)
})

test('unanswered operations are not tried in every order', () => {
  const history = new History<KeyInput, KeyOutput>()
  for (let client = 1; client <= 9; client++) history.begin(`${client}`, { kind: 'set', key, value: `${client}` })
  for (const output of ['1', '2', '1']) history.begin('reader', { kind: 'get', key })({ kind: 'done', output })
  showOnFailure(() => formatHistory(history.operations))
  const { model } = countedModel(10_000)
  expect(
    checkLinearizability(model, history.operations),
    'an unanswered write may take effect only once',
  ).toMatchObject({
    kind: 'not linearizable',
  })
})

/** Counts the frames on the call stack. Stack sizes differ between runtimes, so waiting for an overflow is unreliable. */
function stackDepth(): number {
  const limit = Error.stackTraceLimit
  Error.stackTraceLimit = 1_000
  const { stack = '' } = new Error()
  Error.stackTraceLimit = limit
  return stack.split('\n').length
}

test('the search does not recurse once per operation, which would overflow the stack on a long history', () => {
  const history = new History<KeyInput, KeyOutput>()
  for (let n = 1; n <= 200; n++)
    history.begin('Ada', { kind: 'set', key, value: `${n}` })({ kind: 'done', output: true })
  const depths: number[] = []
  const step: typeof keyModel.step = (state, input, output) => {
    if (input.kind === 'set' && ['1', '200'].includes(input.value)) depths.push(stackDepth())
    return keyModel.step(state, input, output)
  }
  expect(
    checkLinearizability({ ...keyModel, step }, history.operations),
    'a history that one machine executed is linearizable, so the search must backtrack until it finds the order',
  ).toEqual({ kind: 'linearizable' })
  const growth = Math.max(...depths) - Math.min(...depths)
  expect(growth, 'call stack growth over 200 operations: keep the path in an array').toBeLessThan(50)
})
