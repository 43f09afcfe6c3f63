import { describe, expect, test } from 'vitest'
import { outputOf } from '../../harness/program.ts'
import { countedTwice } from '../programs/counted-twice.ts'
import { drawnAndCalculated } from '../programs/drawn-and-calculated.ts'
import { everyOrder } from '../programs/every-order.ts'
import { fiveSenders } from '../programs/five-senders.ts'
import { ignoredSignal } from '../programs/ignored-signal.ts'
import { keptPace } from '../programs/kept-pace.ts'
import { lastWriteWins } from '../programs/last-write-wins.ts'
import { lostOrders } from '../programs/lost-orders.ts'
import { moneyFromNothing } from '../programs/money-from-nothing.ts'
import { oneOfThree } from '../programs/one-of-three.ts'
import { oneOwner } from '../programs/one-owner.ts'
import { overrun } from '../programs/overrun.ts'
import { oversold } from '../programs/oversold.ts'
import { rolledBack } from '../programs/rolled-back.ts'
import { slowDashboard } from '../programs/slow-dashboard.ts'
import { starved } from '../programs/starved.ts'
import { threeClocks } from '../programs/three-clocks.ts'

describe('the example programs print the output that the pages show', () => {
  test.each([
    ['oversold', oversold],
    ['one-owner', oneOwner],
    ['overrun', overrun],
    ['kept-pace', keptPace],
    ['five-senders', fiveSenders],
    ['one-of-three', oneOfThree],
    ['slow-dashboard', slowDashboard],
    ['lost-orders', lostOrders],
    ['every-order', everyOrder],
    ['starved', starved],
    ['money-from-nothing', moneyFromNothing],
    ['rolled-back', rolledBack],
    ['ignored-signal', ignoredSignal],
    ['counted-twice', countedTwice],
    ['last-write-wins', lastWriteWins],
    ['three-clocks', threeClocks],
    ['drawn-and-calculated', drawnAndCalculated],
  ])('%s', async (name, program) => {
    await expect(await outputOf(program)).toMatchFileSnapshot(`../golden/${name}.txt`)
  })
})
