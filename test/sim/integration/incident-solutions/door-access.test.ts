import { setTimeout as sleep } from 'node:timers/promises'
import { expect } from 'vitest'
import { startAccess } from '#message-passing/door-access.node'
import { inHotel } from '../../../01-message-passing/fixtures/hotel.ts'
import { involving, keepTrying, testFaults, tryOnce } from './message-faults.ts'

const EXPIRY_MS = 60_000

testFaults('locks get a saved change at once, and an unconfirmed one within a minute', {
  scenario: (endStep) =>
    inHotel(startAccess, 'faults', (hotel) => {
      const swipe = () => keepTrying('GET', 'http://access/cards/k17')
      let lastAnswer = ''
      const evening = hotel.client('desk', 0, async () => {
        expect(await swipe()).toBe('200 active')
        await endStep()
        const change = await tryOnce('PUT', 'http://access/cards/K17', 'blocked')
        await endStep()
        expect(await swipe()).toMatch(change === '200 saved' ? /^200 blocked$/ : /^200 (?:active|blocked)$/)
        await endStep()
        await sleep(EXPIRY_MS)
        lastAnswer = await swipe()
      })
      hotel.client('auditor', 0, async () => {
        await evening
        expect(lastAnswer).toBe(await tryOnce('GET', 'http://directory/cards/K17'))
      })
    }),
  at: involving('access'),
  inGate: ({ type }) => type.startsWith('PUT'),
})
