/** Tests the linearizability checker on appends whose responses do not reveal their order. */
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { checkLinearizability } from '#key-value-service/checker/check-history'
import { History, type Operation } from '#key-value-service/checker/history'
import { type KeyInput, type KeyOutput, keyModel } from '#key-value-service/checker/history-model'
import { Random } from '#message-passing/random'
import { checkProperty } from '../../harness/property.ts'
import { hasOrder } from '../fixtures/history-permutations.ts'

type KeyOperation = Operation<KeyInput, KeyOutput>

const key = 'x'
const get: KeyInput = { kind: 'get', key }

/** Eight clients append to one key, read it and sometimes set it. An append's response carries no value. */
function appendHistory(count: number): readonly KeyOperation[] {
  const random = new Random(3)
  const history = new History<KeyInput, KeyOutput>()
  const idle = Array.from({ length: 8 }, (_, index) => `${index + 1}`)
  const due: (() => void)[] = []
  let value = ''
  for (let begun = 0; begun < count || due.length > 0;) {
    const client = begun < count && random.chance(0.5) ? idle.pop() : undefined
    if (client === undefined) {
      if (due.length > 0) due.splice(random.integer(0, due.length), 1)[0]?.()
      continue
    }
    const kind = random.chance(0.5) ? 'get' : random.chance(0.9) ? 'append' : 'set'
    const input: KeyInput = kind === 'get' ? get : { kind, key, value: `${begun} ` }
    const end = history.begin(client, input)
    begun += 1
    due.push(() => {
      if (input.kind === 'append') value += input.value
      if (input.kind === 'set') value = input.value
      const output = { get: value || null, append: undefined, set: true }[kind]
      due.push(() => {
        end({ kind: 'done', output: output as KeyOutput }) // `undefined` is a response without a value
        idle.push(client)
      })
    })
  }
  return history.operations
}

/** Returns the verdict. Throws if the search takes more than `stepsMax` model steps per operation. */
function verdictWithin(stepsMax: number, operations: readonly KeyOperation[]): string {
  let steps = 0
  const step: typeof keyModel.step = (...args) => {
    steps += 1
    if (steps > stepsMax * operations.length) throw new Error(`more than ${stepsMax} steps per operation`)
    return keyModel.step(...args)
  }
  return checkLinearizability({ ...keyModel, step }, operations).kind
}

test('the order of appends is found in few steps, although only reads reveal it', () => {
  expect(verdictWithin(200, appendHistory(230))).toBe('linearizable')
})

test('a stale read among appends is found in few steps, although no order explains it', () => {
  const operations = appendHistory(230)
  const [first, last] = [operations.find(isRead), operations.findLast(isRead)]
  const stale = operations.map((operation) => (operation === last ? { ...last, output: first?.output } : operation))
  expect(verdictWithin(200, stale)).toBe('not linearizable')
})

function isRead({ input, output }: KeyOperation): boolean {
  return input.kind === 'get' && output !== null
}

const exchanges: fc.Arbitrary<readonly [KeyInput, KeyOutput | undefined]> = fc.oneof(
  fc.tuple(fc.constant(get), fc.constantFrom(null, '', '1', '11', '12', '21', '2')),
  fc.tuple(
    fc.constantFrom<KeyInput>({ kind: 'set', key, value: '1' }, { kind: 'set', key, value: '' }),
    fc.constant(true),
  ),
  fc.tuple(
    fc.constantFrom('', '1', '2').map((value): KeyInput => ({ kind: 'append', key, value })),
    fc.constantFrom(undefined, undefined, 1, 2),
  ),
  fc.tuple(fc.constant<KeyInput>({ kind: 'delete', key }), fc.boolean()),
  fc.tuple(fc.constant<KeyInput>({ kind: 'swap', key, from: '1', value: '2' }), fc.boolean()),
)
const operations = fc
  .tuple(fc.nat(9), fc.oneof({ weight: 5, arbitrary: fc.nat(6) }, fc.constant(Infinity)), exchanges)
  .map(([calledAt, duration, [input, output]]): KeyOperation => {
    return {
      client: 'Ada',
      input,
      calledAt,
      answeredAt: calledAt + duration,
      output: duration < Infinity ? output : undefined,
    }
  })

test('the checker agrees with a brute-force search on small histories with appends', async () => {
  const counts = { true: 0, false: 0 }
  await checkProperty(fc.array(operations, { maxLength: 5 }), 3_000, async (history, log) => {
    for (const { input, output, calledAt, answeredAt } of history) {
      log.record(`${calledAt} to ${answeredAt}: ${keyModel.describe(input, output)}`)
    }
    const isLinearizable = hasOrder(keyModel, history)
    counts[`${isLinearizable}`] += 1
    expect(checkLinearizability(keyModel, history).kind === 'linearizable', 'linearizable').toBe(isLinearizable)
  })
  expect(Math.min(counts.true, counts.false), 'the sample must contain many histories of both kinds').toBeGreaterThan(
    300,
  )
})
