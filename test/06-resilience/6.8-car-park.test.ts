import { setTimeout as sleep } from 'node:timers/promises'
import { test } from 'vitest'
import * as servers from '#resilience/car-park.node'
import { expectToPass, record } from '../harness/incident.ts'
import { type CarPark, inCarPark, NOTICE_MS, REPLICAS, SHARES, theIncident } from './fixtures/car-park.ts'

const WAVE_MS = 5_000
const OUTAGE_MS = { short: 40_000, long: 1_200_000 } as const
/** In an outage of this length, a pause that keeps doubling outgrows `NOTICE_MS`. */
const BACKOFF_MS = 120_000

const run = (name: string, script: (park: CarPark) => Promise<void>) => expectToPass(inCarPark(servers, name, script))

/** Sends waves of cars. Each has two of a kind, so that a balancer that takes turns gives each replica one. */
async function drive(park: CarPark, forMs: number, mustOpen: { passes: boolean; payments: boolean }): Promise<void> {
  const cars: Promise<void>[] = []
  for (let atMs = 0; atMs < forMs; atMs += WAVE_MS) {
    cars.push(park.showPass(mustOpen.passes), park.showPass(mustOpen.passes))
    await sleep(100)
    cars.push(park.pay(mustOpen.payments), park.pay(mustOpen.payments))
    await sleep(WAVE_MS - 100)
  }
  await Promise.all(cars)
}

const ALL = { passes: true, payments: true }
const ONLY_PASSES = { passes: true, payments: false }
const NONE = { passes: false, payments: false }

/** Sends visitors for `BACKOFF_MS`, and then until the broken host is tried again, so that the next pause has just begun. */
async function payUntilLongPause(park: CarPark, host: string): Promise<void> {
  const payTwice = () => Promise.all([park.pay(false), park.pay(false), sleep(WAVE_MS)])
  while (park.sim.nowMs < BACKOFF_MS) await payTwice()
  const requests = park.requests.get(host)
  while (park.requests.get(host) === requests && park.sim.nowMs < 2 * BACKOFF_MS) await payTwice()
}

/** Gives the service time to notice a recovery. Payments must then work, through both replicas. */
async function expectRecovery(park: CarPark, meanwhile: typeof ALL): Promise<void> {
  await drive(park, NOTICE_MS, meanwhile)
  park.situation += ' More than 20 s had passed since.'
  park.takers.clear()
  for (let waves = 0; waves < 4 && park.takers.size < REPLICAS.length; waves++)
    await Promise.all([park.pay(), park.pay(), park.pay(), park.pay()])
  const unused = REPLICAS.find((replica) => !park.takers.has(replica))
  if (unused !== undefined) park.violate(SHARES, `None of 16 payments went through ${unused}.`)
}

/** Breaks each replica in turn, so the first one has to be back in use when the second fails. */
function failInTurn(what: string, meanwhile: typeof ALL, fail: (park: CarPark, replica: string) => () => void) {
  return run('replica-fails', async (park) => {
    for (const replica of REPLICAS) {
      const repair = fail(park, replica)
      park.situation = `The replica ${replica} had just ${what}.`
      await drive(park, NOTICE_MS, meanwhile)
      park.situation = `The replica ${replica} had ${what} more than 20 s before.`
      await drive(park, WAVE_MS, ALL)
      repair()
      if (replica === REPLICAS[0]) await sleep(NOTICE_MS)
    }
  })
}

/** Whether the replicas watch the bank, but the balancer takes long to act on that. Only a long outage shows what it does then. */
async function isSlowToReact(): Promise<boolean> {
  let isSlow = false
  const script = async (park: CarPark) => {
    park.sim.partition('east', 'bank')
    await sleep(NOTICE_MS)
    const isWatched = park.bankCalls > 0
    await Promise.all([park.pay(false), park.pay(false), park.pay(false), park.pay(false)])
    isSlow = isWatched && park.takers.has('east')
  }
  await record(inCarPark(servers, '', script))
  return isSlow
}

test('the evening of the complaint', () => expectToPass(theIncident(servers)))

test('the bank takes almost two seconds', () =>
  run('slower', async (park) => {
    park.bank = 1_900
    await drive(park, WAVE_MS, ALL)
    await sleep(NOTICE_MS)
    await drive(park, WAVE_MS, ALL)
    await park.showNoPass()
  }))

test('the bank returns errors, and then recovers', () =>
  run('bank-refuses', async (park) => {
    park.bank = 'refuses'
    park.situation = 'The bank was returning errors.'
    await drive(park, 3 * WAVE_MS, ONLY_PASSES)
    await park.showNoPass()
    await payUntilLongPause(park, 'bank')
    park.bank = 30
    park.situation = `The bank had returned errors for ${Math.round(park.sim.nowMs / 1_000)} s, and then recovered.`
    await expectRecovery(park, ONLY_PASSES)
  }))

test('the bank is silent for a long time', async () => {
  const outageMs = (await isSlowToReact()) ? OUTAGE_MS.long : OUTAGE_MS.short
  await run('bank-hangs', async (park) => {
    park.bank = 'hangs'
    park.situation = 'The bank was not responding.'
    const crowd = Array.from({ length: 16 }, () => park.pay(false))
    await Promise.all([...crowd, drive(park, 2 * WAVE_MS, ONLY_PASSES)])
    await sleep(outageMs - park.sim.nowMs)
    park.situation = `The bank had not responded for ${outageMs / 1_000} s.`
    await drive(park, WAVE_MS, ONLY_PASSES)
  })
})

test('a replica loses its line to the bank', () =>
  failInTurn('lost its line to the bank', ONLY_PASSES, ({ sim }, replica) => {
    sim.partition(replica, 'bank')
    return () => sim.heal()
  }))

test('a replica hangs', () =>
  failInTurn('stopped responding', NONE, ({ sim }, replica) => {
    sim.pause(replica)
    return () => sim.resume(replica)
  }))

test('a replica recovers after two minutes', () =>
  run('replica-recovers', async (park) => {
    park.sim.pause('east')
    park.situation = 'The replica east was not responding.'
    await payUntilLongPause(park, 'east')
    park.sim.resume('east')
    park.situation = `The replica east had hung for ${Math.round(park.sim.nowMs / 1_000)} s, and then recovered.`
    await expectRecovery(park, NONE)
  }))
