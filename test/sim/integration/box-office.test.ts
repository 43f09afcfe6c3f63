/** The handbook's example application. Readers may edit it, so this test is not in the fast tier. */
import { simulate } from 'quorum/sim'
import { expect, test } from 'vitest'
import { BOX_OFFICE, boxOffice, buy } from '../box-office.ts'
import { CALM } from '../support.ts'

test('the box office sells and counts each seat once, and recognizes a repeated request', () =>
  simulate(CALM, (sim) => {
    boxOffice(BOX_OFFICE)(sim)
    sim.atEnd('only the buyer can repeat a purchase', async () => {
      const statuses: number[] = []
      for (const buyer of ['ada', 'ben', 'ada']) statuses.push(await buy('http://office-0', 12, buyer))
      expect(statuses).toEqual([201, 409, 200])
    })
  }))
