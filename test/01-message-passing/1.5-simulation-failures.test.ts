import { describe, expect, test } from 'vitest'
import { sleep } from '#message-passing/clock'
import { Simulation } from '#message-passing/simulation'
import type { HostProgram } from '#message-passing/simulation/host'
import { traced } from '../harness/traced.ts'
import { createSimulationFixture, failureOf, formatFailure, runToEnd, runUntil } from './fixtures/simulation-fixture.ts'

describe('a failing program ends the run with its host and the time', () => {
  const outOfPaper = new Error('out of paper')
  const fail = (): never => {
    throw outOfPaper
  }
  const programs: readonly (readonly [string, HostProgram<string>])[] = [
    ['at its start', fail],
    ['at its start, as an async function', async () => fail()],
    ['after an await', (host) => sleep(host.clock, 0).then(fail)],
    ['in a timer', (host) => void host.clock.schedule(0, fail)],
    ['in its message handler', (host) => host.onMessage(fail)],
  ]
  test.each(programs)('%s', async (when, program) => {
    const simulation = new Simulation<string>({ seed: 1 })
    simulation.at(7, () => simulation.host('printer', program))
    simulation.at(7, () => simulation.network.send('printer', 'printer', 'a page'))
    const atMs = when.includes('message') ? 8 : 7
    const failure = await failureOf(
      runUntil(simulation, 100),
      'the program of printer threw: the run must fail with HostFailed',
    )
    const expected = ['HOST_FAILED', `printer failed at ${atMs} ms: out of paper`]
    expect(formatFailure(failure), 'the run must fail with a HostFailed that names the host and the time').toEqual(
      expected,
    )
    expect(failure, '`host` is the name of the host that failed').toHaveProperty('host', 'printer')
    expect(failure, '`cause` is what the program threw').toHaveProperty('cause', outOfPaper)
    expect(simulation.nowMs, 'the loop must stop at the event that caused the failure').toBe(atMs)
  })

  test('at a restart between two runs, even if no event follows', async () => {
    const simulation = traced('simulation', Simulation, { seed: 1 })
    let starts = 0
    simulation.host('printer', () => {
      starts += 1
      if (starts > 1) fail()
    })
    await runUntil(simulation, 7)
    simulation.crash('printer')
    simulation.restart('printer')
    const rule = 'the program of printer threw at its restart: the next run must fail with HostFailed'
    const failure = await failureOf(runUntil(simulation, 100), rule)
    expect(formatFailure(failure), rule).toEqual(['HOST_FAILED', 'printer failed at 7 ms: out of paper'])
  })

  test('a crashed program can no longer fail the run', async () => {
    const simulation = new Simulation({ seed: 1 })
    let failLater = () => {}
    simulation.host('a', () => new Promise((_, reject) => (failLater = () => reject(new Error('too late')))))
    simulation.at(10, () => simulation.crash('a'))
    simulation.at(20, () => failLater())
    await runUntil(simulation, 100)
    expect(simulation.nowMs, 'the host crashed before the rejection, so the run must reach 100 ms').toBe(100)
  })

  test('an error thrown by an `at` callback ends the run unwrapped', async () => {
    const simulation = new Simulation({ seed: 1 })
    const broken = new Error('no such disk')
    simulation.at(10, () => {
      throw broken
    })
    const rule = 'the callback belongs to no host, so the run must fail with the original error'
    expect(await failureOf(runUntil(simulation, 100), rule), rule).toBe(broken)
  })
})

describe('a program whose host has crashed', () => {
  test('has no effect, even if outside code wakes it', async () => {
    const { simulation, deliveries } = createSimulationFixture(['b'])
    let wake = () => {}
    simulation.host('a', async (host) => {
      await new Promise<void>((woken) => {
        wake = woken
      })
      host.send('b', 'I am dead')
      host.clock.schedule(1, () => host.send('b', 'and set a timer'))
    })
    simulation.at(10, () => simulation.crash('a'))
    simulation.at(20, () => wake())
    await runUntil(simulation, 100)
    expect(deliveries, 'a machine that is down sends nothing').toEqual([])
  })

  test('has no effect, even in the callback that caused the crash', async () => {
    const { simulation, deliveries } = createSimulationFixture(['b'])
    simulation.host('a', (host) => {
      host.clock.schedule(10, () => {
        simulation.crash('a')
        host.send('b', 'I am dead')
      })
    })
    await runUntil(simulation, 100)
    expect(deliveries, 'a message sent after the crash, in the same callback, must not leave the machine').toEqual([])
  })
})

describe('a host that never lets time advance', () => {
  test('aborts the run with an error that names it', async () => {
    const simulation = new Simulation({ seed: 1, eventsAtOnceMax: 100 })
    simulation.host('patient', (host) => sleep(host.clock, 50))
    simulation.host('restless', async (host) => {
      await sleep(host.clock, 5)
      for (;;) await sleep(host.clock, 0)
    })
    const rule = 'restless sleeps 0 ms in a loop: pass every event to #moveTo, which aborts the run after 100'
    const failure = await failureOf(runUntil(simulation, 100), rule)
    expect(formatFailure(failure), rule).toEqual(['RUN_STUCK', expect.stringMatching(/100 events.* 5 ms.*restless/)])
  })

  test('is not confused with one that has repeated bursts of events', async () => {
    const simulation = new Simulation({ seed: 1, eventsAtOnceMax: 100 })
    simulation.host('busy', async (host) => {
      for (let n = 0; n < 5; n++) {
        for (let wait = 0; wait < 60; wait++) await sleep(host.clock, 0)
        await sleep(host.clock, 1)
      }
    })
    await runToEnd(simulation, 100)
    expect(simulation.nowMs, 'each burst of 60 events is below the limit of 100, so the run must finish').toBe(5)
  })
})

describe('an invalid argument is rejected with an error that names it', () => {
  const cases: readonly (readonly [string, (simulation: Simulation<string>) => void, string])[] = [
    ['crashing an unknown host', (simulation) => simulation.crash('x'), 'x'],
    ['pausing an unknown host', (simulation) => simulation.pause('x'), 'x'],
    ['a link to an unknown host', (simulation) => simulation.network.link('a', 'x'), 'x'],
    ['partitioning an unknown host', (simulation) => simulation.network.partition(['x'], ['a']), 'x'],
    ['a duplicate host name', (simulation) => simulation.host('a', () => {}), 'a'],
    ['an event in the past', (simulation) => simulation.at(4, () => {}), '4'],
    ['an event at time NaN', (simulation) => simulation.at(Number.NaN, () => {}), 'NaN'],
    ['a clock rate of 0', (simulation) => simulation.drift('a', 0), '0'],
    ['a negative clock rate', (simulation) => simulation.drift('a', -1), '-1'],
    ['a clock jump of NaN', (simulation) => simulation.jump('a', Number.NaN), 'NaN'],
  ]
  test.each(cases)('%s', async (_name, call, named) => {
    const { simulation } = createSimulationFixture(['a', 'b'])
    await runUntil(simulation, 5)
    const attempt = () => call(simulation)
    expect(attempt, 'the call must throw a RangeError synchronously').toThrow(RangeError)
    expect(attempt, `the error must name ${named}`).toThrow(new RegExp(`(^|[^\\w.])${named}\\b`))
  })

  const programs: readonly (readonly [string, HostProgram<string>, RegExp])[] = [
    ['a message to an unknown host', (host) => host.send('x', 'hello'), /\bx\b.*\bprinter\b/],
    ['a negative delay', (host) => void host.clock.schedule(-5, () => {}), /-5/],
    ['an infinite sleep', (host) => sleep(host.clock, Infinity), /Infinity/],
    ['a delay of NaN', (host) => void host.clock.schedule(Number.NaN, () => {}), /NaN/],
  ]
  test.each(programs)('a program requests %s', async (_name, program, named) => {
    const simulation = new Simulation<string>({ seed: 1 })
    simulation.host('printer', program)
    const rule = 'the run must fail with an error that names the host and the invalid argument'
    const failure = await failureOf(runUntil(simulation, 10), rule)
    expect(formatFailure(failure), rule).toEqual(['HOST_FAILED', expect.stringMatching(named)])
    expect(failure, 'the `cause` must be the RangeError').toHaveProperty('cause', expect.any(RangeError))
  })
})
