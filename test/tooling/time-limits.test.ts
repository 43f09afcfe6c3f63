/** The CPU time limit of a check applies to each of its cases, so that a slow machine does not fail correct code. */
import { performance } from 'node:perf_hooks'
import * as fc from 'fast-check'
import { afterEach, beforeEach, expect, type TestContext, test, vi } from 'vitest'
import { withTimeLimits } from '../../chapters/commands/exercise-runner/time-limits.ts'
import { checkProperty } from '../harness/property.ts'
import { simulated } from '../harness/simulated.ts'

let cpuMs = 0
let poll = () => {}

beforeEach(() => {
  vi.stubGlobal('setInterval', (callback: () => void) => {
    poll = callback
  })
  vi.spyOn(process, 'cpuUsage').mockImplementation(() => ({ user: cpuMs * 1_000, system: 0 }))
})

afterEach(() => {
  vi.unstubAllGlobals()
  vi.restoreAllMocks()
})

async function compute(ms: number): Promise<void> {
  cpuMs += ms
  poll()
}

function limited(context: TestContext, run: () => Promise<void>): Promise<void> {
  return withTimeLimits(context, run, { idleMsMax: Infinity, workMsMax: 5_000 }, () => {})
}

test('each run of a simulation has the whole limit', async (context) => {
  const run = () => simulated({ hosts: 1, durationMs: 1, seeds: 5, faults: {} }, () => compute(4_000))
  await expect(limited(context, run)).resolves.toBeUndefined()
})

test('each case of a property has the whole limit', async (context) => {
  await expect(limited(context, () => checkProperty(fc.nat(), 10, () => compute(4_000)))).resolves.toBeUndefined()
})

test('a single case that exceeds the limit fails the check', async (context) => {
  await expect(limited(context, () => checkProperty(fc.nat(), 1, () => compute(6_000)))).rejects.toThrow('within 6 s')
})

test('cases stop restarting the limit after two minutes', async (context) => {
  await expect(limited(context, () => checkProperty(fc.nat(), 32, () => compute(4_000)))).rejects.toThrow(
    'within 128 s',
  )
})

test('a pause of the process does not count as waiting, but a second of short idle times does', async (context) => {
  const idleFor = (idle: number) => {
    vi.spyOn(performance, 'eventLoopUtilization').mockReturnValue({ idle, active: 0, utilization: 0 })
    poll()
  }
  const limits = { idleMsMax: 1_000, workMsMax: Infinity }
  const paused = async () => {
    idleFor(3_600_000)
    await Promise.resolve()
  }
  await expect(withTimeLimits(context, paused, limits, () => {})).resolves.toBeUndefined()
  const stuck = () => {
    for (let polls = 0; polls < 21; polls++) idleFor(50)
    return new Promise(() => {})
  }
  await expect(withTimeLimits(context, stuck, limits, () => {})).rejects.toThrow('a promise never settles')
})
