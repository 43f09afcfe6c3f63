import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { type Costs, costsOf, costsReport } from '../../fuzz/02-serialization/costs.ts'

/** The allowed allocation as a multiple of the input's length. The input is copied, and its text becomes a string. */
const TIMES_MAX = 4

/** The allowed factor over the saved measurement, for another version of the engine. */
const MARGIN = 2

/** A fixed allowance for the error with its message and stack, and for code that the engine compiles meanwhile. */
const CONSTANT_BYTES = 512 * 1_024

const file = join(import.meta.dirname, '../../fuzz/results/02-serialization-memory.json')
const saved = JSON.parse(readFileSync(file, 'utf8')) as Costs // `npm run fuzz 2 -- --memory --save` writes it

test('an input with a false length or count, or one long part, allocates at most four times its length plus a constant', {
  tags: 'exhaustive',
  timeout: 150_000,
}, () => {
  const costs = costsOf('lies')
  expect(costs.length, 'every hostile input must be measured').toBeGreaterThan(30)
  for (const { name, decoder, length, accepted, allocated } of costs) {
    expect(accepted, `${decoder}: ${name}: the input must be rejected`).toBe(false)
    const rule = `${decoder}: ${name}: check every length against the remaining input before you use it`
    expect(allocated, rule).toBeLessThanOrEqual(TIMES_MAX * length + CONSTANT_BYTES)
  }
})

test('an input with an invalid last byte allocates at most twice the factor that was measured for its schema', {
  tags: 'exhaustive',
  timeout: 150_000,
}, () => {
  const costs = costsOf('late')
  expect(costs.map(titleOf), 'measure again: npm run fuzz 2 -- --memory --save').toEqual(saved.late.map(titleOf))
  for (const [index, { name, decoder, length, accepted, allocated }] of costs.entries()) {
    expect(accepted, `${decoder}: ${name}: the input must be rejected`).toBe(false)
    const before = saved.late[index]
    const timesMax = before === undefined ? 0 : (MARGIN * before.allocated) / before.length
    const rule = `${decoder}: ${name}: the saved measurement is half of this limit. Is something retained or copied per item?`
    expect(allocated, rule).toBeLessThanOrEqual(timesMax * length + CONSTANT_BYTES)
  }
})

test('the pages show the memory that was measured', async () => {
  await expect(`${costsReport(saved)}\n`).toMatchFileSnapshot('../golden/hostile-memory.txt')
})

function titleOf({ name, decoder }: Costs['late'][number]): string {
  return `${decoder}: ${name}`
}
