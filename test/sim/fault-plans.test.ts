/** The bounds of the random faults, as the seeds plan them for one request and its reply. */
import { expect, test } from 'vitest'
import type { SimulateOptions } from '#sim/api'
import type { Fault } from '#sim/faults/fault'
import { FaultPlanner } from '#sim/faults/plan'
import { faultSettingsOf, settingsOf } from '#sim/options'
import type { Entry } from '#sim/recording'

/** Returns the faults of each of 100 seeds. With `hasProcess`, shop is a process and bank is a fake. */
function plansOf(options: SimulateOptions, hasProcess = true): (readonly Fault[])[] {
  const recording = [
    ['ada', 'shop'],
    ['shop', 'bank'],
  ].flatMap(([from = '', to = '']): Entry[] => {
    const requests = { from, to }
    const write = { kind: 'write', atMs: 20, bytes: new Uint8Array(1) }
    const reply = { ...write, type: 'HTTP/1.1 200', flow: { from: to, to: from, requests } }
    return [Object({ ...write, type: 'POST /orders', flow: requests }), Object(reply)]
  })
  const topology = { servers: ['shop', 'bank'], processes: hasProcess ? ['shop'] : [], nodes: [], clients: ['ada'] }
  const calm = { recording, topology, originMs: 0, clientsStartMs: 10, clientsEndMs: 100 }
  const planner = new FaultPlanner(calm, faultSettingsOf(settingsOf(options), hasProcess))
  return Array.from({ length: 100 }, (_, index) => planner.plan(index + 1))
}

const distinct = (values: readonly string[]) => [...new Set(values)].sort()
const kindsOf = (faults: readonly Fault[]) => distinct(faults.map(({ kind }) => kind))

test.each([0, 1, 3])('no seed has more faults than a faultsMax of %i', (faultsMax) => {
  expect(Math.max(...plansOf({ faultsMax, harsh: true }).map(({ length }) => length))).toBe(faultsMax)
})

test('no fault is longer than faultMsMax, not even a harsh one', () => {
  expect(
    Math.max(...plansOf({ faultMsMax: 40, harsh: true }).flatMap((plan) => plan.map((each) => each.lengthMs))),
  ).toBe(40)
})

test.each(['pause', 'partition', 'lost-reply', 'crash'] as const)('a list with only %s selects that kind', (kind) => {
  expect(kindsOf(plansOf({ faults: [kind], harsh: true }).flat())).toEqual([kind])
})

test('only pauses and skews exceed eight seconds, and they then last 35 to 50 seconds', () => {
  const long = plansOf({})
    .flat()
    .filter(({ lengthMs }) => lengthMs > 8_000)
  expect(kindsOf(long)).toEqual(['pause', 'skew'])
  expect(long.filter(({ lengthMs }) => lengthMs < 35_000 || lengthMs > 50_000)).toEqual([])
})

test('only harsh seeds hit the start-up, cut a message, or have an outage of 15 to 120 seconds', () => {
  const isOutage = ({ kind, lengthMs }: Fault) => lengthMs > 8_000 && kind !== 'pause' && kind !== 'skew'
  const tests = [isOutage, (each: Fault) => each.trigger.event === 'servers start', (each: Fault) => 'cut' in each]
  const [usual, harsh] = [plansOf({}).flat(), plansOf({ harsh: true }).flat()]
  expect(tests.map((each) => [usual.some(each), harsh.some(each)])).toEqual(Array(3).fill([false, true]))
  for (const outage of harsh.filter(isOutage))
    expect(outage).toSatisfy(({ lengthMs, isSlowToHeal }) => isSlowToHeal && lengthMs >= 15_000 && lengthMs <= 120_000)
})

test('outside the full set, faults begin only while the clients would run, and delay by at most 500 ms', () => {
  const faults = plansOf({}, false).flat()
  expect(faults.filter(({ withinMs = Infinity }) => withinMs < 90 || withinMs > 180)).toEqual([])
  const delays = faults.flatMap((each) =>
    each.kind === 'delay' ? ['message' in each.trigger ? each.lengthMs : each.byMsMax] : [],
  )
  expect(Math.max(...delays)).toSatisfy((ms) => ms > 250 && ms <= 500)
})

test('in the full set, faults also begin within settleMs after the clients', () => {
  const late = plansOf({ settleMs: 700 })
    .flat()
    .filter(({ trigger }) => trigger.event === 'clients finish')
  expect(Math.max(...late.map(({ afterMs }) => afterMs))).toSatisfy((ms) => ms > 0 && ms <= 700)
})

test('about one crash in four is a power failure, and a clock jumps either way', () => {
  const crashes = plansOf({ faults: ['crash'] }).flat()
  const share = crashes.filter((each) => each.kind === 'crash' && each.isSilent).length / crashes.length
  expect(share).toBeCloseTo(0.25, 0.7)
  const skews = plansOf({ faults: ['skew'] }).flat()
  expect(distinct(skews.map((each) => `${each.kind === 'skew' && each.byMs > 0}`))).toEqual(['false', 'true'])
})

test('deploys and skew spare a fake if the test has processes', () => {
  const hosts = plansOf({ faults: ['deploy', 'skew'] })
    .flat()
    .map(({ trigger }) => {
      if ('host' in trigger) return trigger.host
      const role = trigger.message.split(/ to |: /)[trigger.party === 'from' ? 0 : 1]
      return role === 'processes' ? 'shop' : `${role}`
    })
  expect(distinct(hosts)).toEqual(['shop'])
})
