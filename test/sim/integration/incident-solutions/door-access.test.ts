import { setTimeout as sleep } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { startAccess } from '#message-passing/door-access.hardened.node'
import { inHotel } from '../../../01-message-passing/fixtures/hotel.ts'
import { expectToPass } from '../../../harness/incident.ts'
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

test('as the page warns, a card that was just used is refused once its entry expires during an outage', () =>
  expectToPass(
    inHotel(startAccess, 'outage', (hotel) => {
      hotel.client('lock', 0, async () => {
        const swipe = () => tryOnce('GET', 'http://access/cards/k17')
        expect(await swipe()).toBe('200 active')
        hotel.sim.crash('directory')
        await sleep(EXPIRY_MS - 1_000)
        expect(await swipe()).toBe('200 active')
        await sleep(2_000)
        expect(await swipe()).toBe('503 unavailable')
      })
    }),
  ))
