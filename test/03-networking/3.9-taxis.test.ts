import { setTimeout as sleep } from 'node:timers/promises'
import { test } from 'vitest'
import * as servers from '#networking/taxis.node'
import { expectToPass } from '../harness/incident.ts'
import {
  atFirm,
  isClose,
  loseEveryMessage,
  loseMessage,
  ONE_WAY_MS,
  REUSES,
  type TaxiFirm,
  theIncident,
} from './fixtures/taxi-firm.ts'

/** The longest pause that the checks sit through. If dispatch announces a longer timeout, they skip to its end. */
const QUIET_MS_MAX = 3_900_000
/** A gateway that sends this many messages without a booking keeps its connection busy, so the pause ends early. */
const CHATTER_MAX = 200

const run = (name: string, script: (firm: TaxiFirm) => Promise<unknown>) => expectToPass(atFirm(servers, name, script))

const bookTogether = (firm: TaxiFirm, count: number, from: string, context?: string) =>
  Promise.all(Array.from({ length: count }, () => firm.book(from, context)))

/** Books rides, waits until their connections are closed, and books again. Returns the worst times for that last step. */
async function findWorstTimesMs(count: number): Promise<readonly number[]> {
  const worstMs = new Map<number, number>()
  await run('long-pause', async (firm) => {
    let [messages, announcedMs, lastMs] = [0, 0, 0]
    let endPause = () => {}
    firm.onMessage = ({ from, type, text, connection }) => {
      const { nowMs } = firm.sim
      const seconds = /^keep-alive: timeout=(\d+)/im.exec(text)?.[1]
      if (seconds !== undefined) announcedMs = Number(seconds) * 1_000
      // The request should leave the gateway before its own FIN, or reach dispatch just after that one's.
      if (isClose(type) && !worstMs.has(connection))
        worstMs.set(connection, Math.round(nowMs - (from === 'dispatch' ? ONE_WAY_MS - 5 : 5)))
      lastMs = nowMs
      if (worstMs.size === firm.connections || ++messages > CHATTER_MAX) endPause()
      return 0
    }
    await bookTogether(firm, count, 'Station')
    if (worstMs.size < firm.connections) {
      await new Promise<void>((resolve) => {
        endPause = resolve
        setTimeout(resolve, QUIET_MS_MAX)
      })
    }
    const idleMs = firm.sim.nowMs - lastMs
    const isSkipping = idleMs > QUIET_MS_MAX / 2 && announcedMs > idleMs
    await sleep(1_000)
    let cutsNext = isSkipping
    firm.onMessage = ({ type, cut }) => {
      if (cutsNext && !isClose(type)) {
        cutsNext = false
        cut()
      }
      return 0
    }
    const skipped = `Neither server had closed the connection after an hour, so the check skipped to the moment at which dispatch does, after ${announcedMs / 1_000} s.`
    await firm.book('Airport', isSkipping ? skipped : '')
  })
  return [...new Set(worstMs.values())].slice(0, 3)
}

/** Delays dispatch's FIN until the gateway sends something, so that it doesn't help to wait before sending. */
function delayFin(firm: TaxiFirm): void {
  let release = () => {}
  firm.onMessage = ({ from, type }) => {
    if (from === 'gateway') release()
    if (from === 'gateway' || !isClose(type)) return 0
    return new Promise<void>((resolve) => {
      release = resolve
    }).then(() => sleep(ONE_WAY_MS))
  }
}

async function bookAtWorstTimes(count: number): Promise<void> {
  for (const atMs of await findWorstTimesMs(count)) {
    await run('worst-time', async (firm) => {
      await bookTogether(firm, count, 'Station')
      const pauseMs = atMs - firm.sim.nowMs
      await firm.until(atMs)
      if (count === 1) delayFin(firm)
      await bookTogether(
        firm,
        count,
        'Airport',
        pauseMs > 0 ? `It followed a pause of ${(pauseMs / 1_000).toFixed(2)} s.` : '',
      )
    })
  }
}

test('the night of the complaint', () => expectToPass(theIncident(servers)))

test('a booking comes at the worst moment for your servers', () => bookAtWorstTimes(1))

test('three bookings come together at such a moment', () => bookAtWorstTimes(3))

test('the network fails during a booking', async () => {
  for (const [sender, ending] of [
    ['dispatch', 'end'],
    ['dispatch', 'reset'],
    ['gateway', 'reset'],
  ] as const) {
    await run('network-fails', (firm) => loseMessage(firm, sender, ending))
  }
  await run('network-keeps-failing', loseEveryMessage)
})

test('dispatch hangs for a while', () =>
  run('dispatch-hangs', async (firm) => {
    await firm.book('Station')
    firm.sim.pause('dispatch')
    firm.circumstances = 'In this run, dispatch was frozen during the booking from Airport.'
    await firm.tryToBook('Airport')
    firm.sim.resume('dispatch')
    await sleep(30_000)
    await firm.book('Harbour')
  }))

test('the gateway restarts between two bookings', () =>
  run('gateway-restarts', async (firm) => {
    await firm.book('Station')
    firm.sim.restart('gateway')
    firm.circumstances = 'The gateway had restarted after the booking from Station.'
    await sleep(1_000)
    await firm.book('Airport')
  }))

test('a train arrives, and its passengers book one after another', () =>
  run('train', async (firm) => {
    for (let count = 0; count < 10; count++) await firm.book('Station').then(() => sleep(500))
    if (firm.connections > 2) firm.violate(REUSES, `The gateway opened ${firm.connections} connections.`)
  }))
