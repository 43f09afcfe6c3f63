import { describe, expect, test } from 'vitest'
import { outputOf } from '../../harness/program.ts'
import { backfilled, byChance, fromDue, keptRate } from '../programs/kept-rate.ts'
import { tracedOrders, whoseOrder } from '../programs/order-book.ts'
import { slowPut, whereItWas } from '../programs/slow-put.ts'
import { inTotal, startedAgain } from '../programs/started-again.ts'
import { oneHistogram, threePercentiles } from '../programs/three-percentiles.ts'
import { twoWaits } from '../programs/two-waits.ts'

describe('the example programs print the output that the pages show', () => {
  test.each([
    ['two-waits', twoWaits],
    ['three-percentiles', threePercentiles],
    ['one-histogram', oneHistogram],
    ['kept-rate', keptRate],
    ['from-due', fromDue],
    ['by-chance', byChance],
    ['backfilled', backfilled],
    ['started-again', startedAgain],
    ['in-total', inTotal],
    ['whose-order', whoseOrder],
    ['traced-orders', tracedOrders],
    ['slow-put', slowPut],
    ['where-it-was', whereItWas],
  ])('%s', async (name, program) => {
    await expect(await outputOf(program)).toMatchFileSnapshot(`../golden/${name}.txt`)
  })
})
