import { expect, test } from 'vitest'
import { DEFAULT_SETTINGS } from '#challenges/harness/settings'
import type { Operation } from '#challenges/harness/workload'
import {
  CONSISTENCY_MODELS,
  type ConsistencyModel,
  checkTransactions,
  consistencyModelOf,
} from '#challenges/workloads/txn/check'
import type { MicroOperation, WriteType } from '#challenges/workloads/txn/transaction'
import { registerWorkload } from '#challenges/workloads/txn/workload'
import { Random } from '#message-passing/random'
import { type Call, historyOf, permutations, respectsRealTime } from './histories.ts'

function txn(steps: readonly MicroOperation[]): Call {
  const asked = steps.map(([type, key, value]) => [type, key, type === 'r' ? null : value])
  return { request: { type: 'txn', txn: asked }, reply: { txn: steps } }
}

/**
 * Parses transactions such as `x+1 y=12 | x=`: append or write 1 to x and read [1, 2] from y, then read nothing from x.
 * Transactions that `|` separates are concurrent, and `;` separates them in time. `!` aborts one, and `?` times out.
 */
function parse(text: string, writeType: WriteType): Call[] {
  return text.split(';').flatMap((group, round) =>
    group.split('|').map((one, index) => {
      const steps = [...one.matchAll(/([a-z])([+=])(\d*)/g)].map(([, name = '', sign, digits = '']): MicroOperation => {
        const key = 'xyzw'.indexOf(name) + 1
        if (sign === '+') return [writeType, key, Number(digits)]
        return ['r', key, digits === '' ? null : writeType === 'w' ? Number(digits) : [...digits].map(Number)]
      })
      const outcome = one.includes('!') ? { reply: 30 } : one.includes('?') ? { reply: undefined } : {}
      return { ...txn(steps), ...outcome, span: [100 * round + index, 100 * round + 50 + index] as const }
    }),
  )
}

/** Returns the weakest model that rejects the history, and the anomaly. Every stronger model must reject it too. */
function verdictOn(text: string, writeType: WriteType): string {
  const history = historyOf(parse(text, writeType))
  const seen = CONSISTENCY_MODELS.map((model) => checkTransactions(history, writeType, model)?.seen)
  const weakest = seen.findIndex((each) => each !== undefined)
  if (weakest === -1) return 'valid'
  expect(seen.slice(weakest)).not.toContain(undefined)
  return `${CONSISTENCY_MODELS[weakest]} ${seen[weakest]?.match(/\(([^():]+)[^()]*\)$/)?.[1]}`
}

test.each([
  ['x+1 x=1 x+2; x=12 y= y+3 | x=12', 'valid'],
  ['x+1 ?; x=; x+2; x=21', 'valid'],
  ['x+1 !; x+2 ?; x=', 'valid'],
  ['x=7', 'read-uncommitted garbage read'],
  ['x+1; x=11', 'read-uncommitted duplicate elements'],
  ['x+1 y+3 | x+2 y+4; x=12 y=43', 'read-uncommitted G0'],
  ['x+1 !; x=1', 'read-committed G1a'],
  ['x+1 x+2 | x=1', 'read-committed G1b'],
  ['x+1 y=2 | y+2 x=1', 'read-committed G1c'],
  ['x=1 x+1', 'read-committed internal'],
  ['x+1 | x+2; x=12 | x=21', 'read-committed incompatible order'],
  ['x+1 x=', 'snapshot-isolation internal'],
  ['x= x=1 | x+1', 'snapshot-isolation internal'],
  ['x= x+1 | x= x+2; x=12', 'snapshot-isolation lost update'],
  ['x+1 y+2 | x= y=2; x=1', 'snapshot-isolation G-single'],
  ['x+1 y+2 ?; x= y=2', 'snapshot-isolation G-single'],
  ['x+1 | y+2 | x=1 y= | x= y=2', 'snapshot-isolation G-nonadjacent'],
  ['x= y+1 | y= x+2', 'serializable G2-item'],
  ['x+1; x+2; x=21', 'strict-serializable G0-realtime'],
  ['x=1; x+1', 'strict-serializable G1c-realtime'],
  ['x+1; y+2; y+3; x=', 'strict-serializable G-single-realtime'],
])('the lists in %s get the verdict %s', (text, verdict) => {
  expect(verdictOn(text, 'append')).toBe(verdict)
})

test.each([
  ['x+1 x+2 x=2; x=2 x+3; x=3', 'valid'],
  ['x+1 y+3 | x+2 y+4; x=1 y=4', 'valid'], // as in Maelstrom, blind writes reveal no order
  ['x+1 x=2 x+3 | x+2', 'read-uncommitted G0'],
  ['x=1 x+2 y+3 | y=3 y+4 x+1', 'read-uncommitted G0'],
  ['x+1 !; x=1', 'read-committed G1a'],
  ['x+1 x+2 | x=1', 'read-committed G1b'],
  ['x+1 y=2 | y+2 x=1', 'read-committed G1c'],
  ['x+1 | x+2 x=1', 'snapshot-isolation internal'],
  ['x+1; x=1 x+2 | x=1 x+3', 'snapshot-isolation lost update'],
  ['x+1 y+2 | x= y=2', 'snapshot-isolation G-single'],
  ['x= y+1 | y= x+2', 'serializable G2-item'],
  ['x+1; x=1 x+2; x=1', 'strict-serializable G-single-realtime'],
])('the registers in %s get the verdict %s', (text, verdict) => {
  expect(verdictOn(text, 'w')).toBe(verdict)
})

test('a cycle is explained in one sentence, without the transactions that only link it in time', () => {
  expect(checkTransactions(historyOf(parse('x+1; y+2; x=', 'append')), 'append', 'strict-serializable')?.seen).toBe(
    'no order fits T1 (n1, 0 ms) and T2 (n1, 200 ms): T2 read null from key 1 and so missed the 1 that T1 appended; T1 was over before T2 began (G-single-realtime: stale read or lost write)',
  )
})

test.each([
  [[]],
  [[null]],
  [[['r', 1]]],
  [[['r', '1', null]]],
  [[['r', 1, 5]]],
  [
    [
      ['r', 1, null],
      ['r', 1, null],
    ],
  ],
])('the reply %j to one read of a list is malformed', (steps) => {
  const history = historyOf([{ ...txn([['r', 1, null]]), reply: { txn: steps } }])
  expect(checkTransactions(history, 'append', 'read-uncommitted')?.rule).toMatch(/a reply repeats the transaction/)
})

test('the strongest listed model counts, and a wrong option is named', () => {
  expect(consistencyModelOf('serializable, read-committed')).toBe('serializable')
  expect(() => consistencyModelOf('serializable,causal')).toThrow(/unknown consistency model "causal"/)
  const settings = { ...DEFAULT_SETTINGS, options: { 'key-count': 0 } }
  expect(() => registerWorkload(settings, ['n1'], new Random(1))).toThrow('key-count must be a positive integer, not 0')
})

test('a cycle through 12,000 transactions is found without exhausting the stack', { tags: 'exhaustive' }, () => {
  const calls = Array.from({ length: 12_000 }, (_, key) => txn([['append', key, 1]]))
  const history = historyOf([...calls, txn([['r', 0, null]])])
  expect(checkTransactions(history, 'append', 'strict-serializable')?.operations).toHaveLength(2)
})

/** Executes steps on `lists`, and returns them with the results of their reads. */
function execute(lists: Map<number, unknown[]>, steps: readonly MicroOperation[]): MicroOperation[] {
  return steps.map(([type, key, value]) => {
    if (type !== 'r') lists.set(key, [...(lists.get(key) ?? []), value])
    return [type, key, type === 'r' ? (lists.get(key) ?? null) : value]
  })
}

function isSerialOrder(order: readonly Operation[]): boolean {
  const lists = new Map<number, unknown[]>()
  return order.every(({ reply }) => {
    const steps = reply?.txn as MicroOperation[] // `txn` built the reply
    return JSON.stringify(execute(lists, steps)) === JSON.stringify(steps)
  })
}

/** Interleaves the steps of four transactions without any isolation, and then reads both keys. */
function interleaved(random: Random): Call[] {
  const lists = new Map<number, unknown[]>()
  const done: MicroOperation[][] = [[], [], [], []]
  let current = 0
  for (let value = 1; value <= 7; value++) {
    if (random.chance(0.7)) current = random.integer(0, done.length)
    done[current]?.push(...execute(lists, [[random.chance(0.5) ? 'r' : 'append', random.integer(0, 2), value]]))
  }
  const calls = done.map((steps, index): Call => {
    const start = 10 * random.integer(0, 4) + index
    return { ...txn(steps), span: [start, start + 5 + 10 * random.integer(0, 5)] }
  })
  return [
    ...calls,
    {
      ...txn(
        execute(
          lists,
          [0, 1].map((key) => ['r', key, null]),
        ),
      ),
      span: [200, 205],
    },
  ]
}

test('the verdict on random interleavings is that of trying every serial order', () => {
  const counts = new Map<string, number>()
  for (let seed = 1; seed <= 300; seed++) {
    const history = historyOf(interleaved(new Random(seed)))
    const orders = permutations(history.operations).filter(isSerialOrder)
    const accepts = (model: ConsistencyModel): boolean => checkTransactions(history, 'append', model) === undefined
    const expected = [orders.length > 0, orders.some(respectsRealTime)]
    expect([accepts('serializable'), accepts('strict-serializable')], `seed ${seed}`).toEqual(expected)
    counts.set(String(expected), (counts.get(String(expected)) ?? 0) + 1)
  }
  expect([...counts.values()].filter((count) => count > 25)).toHaveLength(3)
})
