import { describe, expect, test } from 'vitest'
import { CLOSED } from '#message-passing/channel'
import { sleep } from '#message-passing/clock'
import { constant } from '#message-passing/distributions'
import { Simulation } from '#message-passing/simulation'
import type { HostProgram } from '#message-passing/simulation/host'
import { traced } from '../harness/traced.ts'
import { createSimulationFixture, runUntil } from './fixtures/simulation-fixture.ts'

/** A program that records a tick every 10 ms of its own clock, counting from 1 at each start. */
function ticker(simulation: Simulation, ticks: string[]): HostProgram<unknown> {
  return async (host) => {
    for (let count = 1; ; count++) {
      await sleep(host.clock, 10)
      ticks.push(`${count} at ${simulation.nowMs}`)
    }
  }
}

describe('a crash', () => {
  test('stops the program, and a restart runs it again with fresh state', async () => {
    const simulation = traced('simulation', Simulation, { seed: 1 })
    const ticks: string[] = []
    simulation.host('a', ticker(simulation, ticks))
    simulation.at(25, () => simulation.crash('a'))
    simulation.at(100, () => simulation.restart('a'))
    await runUntil(simulation, 120)
    expect(ticks, 'no tick may occur between 25 and 100 ms, and the count must restart at 1').toEqual([
      '1 at 10',
      '2 at 20',
      '1 at 110',
      '2 at 120',
    ])
  })

  test('cancels the host’s timers, even if the machine restarts before they are due', async () => {
    const simulation = traced('simulation', Simulation, { seed: 1 })
    const fired: string[] = []
    let starts = 0
    simulation.host('a', (host) => {
      const start = ++starts
      host.clock.schedule(50, () => fired.push(`timer of start ${start} at ${simulation.nowMs}`))
    })
    simulation.at(20, () => simulation.crash('a'))
    simulation.at(30, () => simulation.restart('a'))
    await runUntil(simulation, 200)
    expect(
      fired,
      'a timer may fire only while the machine still runs the host that set it, and a restart creates a new host',
    ).toEqual(['timer of start 2 at 80'])
  })

  test('loses messages that arrive while the machine is down, but not those that arrive after the restart', async () => {
    const { simulation, deliveries, sendAt } = createSimulationFixture(['a', 'b'], {
      link: { latencyMs: constant(20) },
    })
    sendAt(0, 'a', 'b', 'first')
    sendAt(15, 'a', 'b', 'second')
    simulation.at(10, () => simulation.crash('b'))
    simulation.at(30, () => simulation.restart('b'))
    await runUntil(simulation, 100)
    expect(deliveries, 'a crash must not affect a message in flight').toEqual(['b received second from a at 35 ms'])
  })

  test('does not stop messages that the host has already sent', async () => {
    const { simulation, deliveries, sendAt } = createSimulationFixture(['a', 'b'], {
      link: { latencyMs: constant(20) },
    })
    sendAt(0, 'a', 'b', 'last words')
    simulation.at(1, () => simulation.crash('a'))
    await runUntil(simulation, 100)
    expect(deliveries, 'a message in flight must arrive even if its sender crashes').toEqual([
      'b received last words from a at 20 ms',
    ])
  })

  test('empties the inbox', async () => {
    const simulation = traced('simulation', Simulation<string>, { seed: 1 })
    const read: string[] = []
    simulation.host('a', async (host) => {
      await sleep(host.clock, 50)
      for (let size = host.inbox.size; size > 0; size--) {
        const received = await host.inbox.receive()
        if (received !== CLOSED) read.push(received.message)
      }
    })
    simulation.at(10, () => simulation.network.send('a', 'a', 'before'))
    simulation.at(20, () => simulation.crash('a'))
    simulation.at(20, () => simulation.restart('a'))
    simulation.at(30, () => simulation.network.send('a', 'a', 'after'))
    await runUntil(simulation, 100)
    expect(read, 'messages received before the crash must be lost').toEqual(['after'])
  })

  test('keeps state created outside the program, like a disk', async () => {
    const simulation = traced('simulation', Simulation, { seed: 1 })
    const disk: number[] = []
    simulation.host('a', () => void disk.push(disk.length))
    simulation.at(10, () => simulation.crash('a'))
    simulation.at(20, () => simulation.restart('a'))
    await runUntil(simulation, 30)
    expect(disk, 'both starts must append to the same list').toEqual([0, 1])
  })

  test('does not affect other machines', async () => {
    const simulation = traced('simulation', Simulation, { seed: 1 })
    const ticks: string[] = []
    simulation.host('a', () => {})
    simulation.host('b', ticker(simulation, ticks))
    simulation.at(15, () => simulation.crash('a'))
    await runUntil(simulation, 30)
    expect(ticks, 'only a crashed, so the timers of b must keep firing').toEqual(['1 at 10', '2 at 20', '3 at 30'])
    expect(simulation.isUp('a'), 'a has crashed, so it is not up').toBe(false)
    expect(simulation.isUp('b'), 'b is still up').toBe(true)
  })

  test('of a machine that is down throws, and so does a restart of one that is up', async () => {
    const { simulation } = createSimulationFixture(['a'])
    await runUntil(simulation, 0)
    expect(() => simulation.restart('a'), 'a is up, so restart must throw a RangeError').toThrow(RangeError)
    simulation.crash('a')
    expect(() => simulation.crash('a'), 'a is already down, so crash must throw an error that names it').toThrow(
      /\ba\b/,
    )
    simulation.restart('a')
    expect(simulation.isUp('a'), 'the rejected crash must not prevent the restart').toBe(true)
  })
})

describe('a pause', () => {
  test('defers a machine’s events, and runs them in order when it resumes', async () => {
    const simulation = traced('simulation', Simulation<string>, { seed: 1 })
    const happened: string[] = []
    simulation.host('a', (host) => {
      host.onMessage((_from, message) => happened.push(`${message} at ${host.clock.now()}`))
      host.clock.schedule(40, () => happened.push(`timer at ${host.clock.now()}`))
    })
    simulation.host('b', (host) => {
      for (const delayMs of [20, 30, 50]) host.clock.schedule(delayMs, () => host.send('a', `sent at ${delayMs}`))
    })
    simulation.at(10, () => simulation.pause('a'))
    await runUntil(simulation, 99)
    expect(happened, 'an event must not run if its machine holds it back, as a paused machine does').toEqual([])
    simulation.at(100, () => simulation.resume('a'))
    await runUntil(simulation, 200)
    const order = ['sent at 20 at 100', 'sent at 30 at 100', 'timer at 100', 'sent at 50 at 100']
    expect(happened, 'the clock kept running, so all deferred events must run at 100 ms').toEqual(order)
  })

  test('runs deferred events before those that are due at the time of the resume', async () => {
    const simulation = traced('simulation', Simulation, { seed: 1 })
    const fired: number[] = []
    simulation.at(30, () => simulation.resume('a'))
    simulation.host('a', (host) => {
      for (const delayMs of [30, 20]) host.clock.schedule(delayMs, () => fired.push(delayMs))
    })
    simulation.at(10, () => simulation.pause('a'))
    await runUntil(simulation, 100)
    expect(fired, 'the deferred 20 ms timer must fire before the 30 ms timer').toEqual([20, 30])
  })

  test('also defers an async program, and does not affect other machines', async () => {
    const simulation = traced('simulation', Simulation, { seed: 1 })
    const [paused, free]: [string[], string[]] = [[], []]
    simulation.host('a', ticker(simulation, paused))
    simulation.host('b', ticker(simulation, free))
    simulation.at(15, () => simulation.pause('a'))
    simulation.at(15, () => simulation.pause('a')) // pausing again has no effect
    simulation.at(38, () => simulation.resume('a'))
    await runUntil(simulation, 50)
    expect(paused, 'the sleep that ended during the pause must continue at 38 ms').toEqual([
      '1 at 10',
      '2 at 38',
      '3 at 48',
    ])
    expect(free, 'only a was paused').toEqual(['1 at 10', '2 at 20', '3 at 30', '4 at 40', '5 at 50'])
  })

  test('ends with a crash, which discards the deferred events', async () => {
    const { simulation, deliveries, sendAt } = createSimulationFixture(['a', 'b'])
    simulation.at(5, () => simulation.pause('b'))
    sendAt(10, 'a', 'b', 'piled up')
    simulation.at(20, () => simulation.crash('b'))
    simulation.at(30, () => simulation.restart('b'))
    sendAt(40, 'a', 'b', 'afterwards')
    await runUntil(simulation, 100)
    expect(deliveries, 'a crash must end the pause, and discard the deferred events').toEqual([
      'b received afterwards from a at 41 ms',
    ])
  })
})

describe('clock drift and jumps', () => {
  test('a fast clock reads ahead, and its timers fire sooner', async () => {
    const simulation = traced('simulation', Simulation, { seed: 1 })
    const readings: string[] = []
    simulation.at(0, () => simulation.drift('a', 2))
    simulation.host('a', async (host) => {
      await sleep(host.clock, 100)
      readings.push(`${host.clock.now()} by its clock, ${simulation.nowMs} in simulation time`)
    })
    await runUntil(simulation, 1_000)
    expect(readings, 'at twice the rate, a 100 ms sleep takes 50 ms of simulation time').toEqual([
      '100 by its clock, 50 in simulation time',
    ])
  })

  test('a rate change does not make the clock jump or move existing timers', async () => {
    const simulation = traced('simulation', Simulation, { seed: 1 })
    const readings: number[][] = []
    simulation.host('a', (host) => {
      const read = () => readings.push([simulation.nowMs, host.clock.now(), host.wallClockMs()])
      host.clock.schedule(300, read)
      simulation.at(100, read)
      simulation.at(200, read)
    })
    simulation.at(100, () => simulation.drift('a', 0.5))
    await runUntil(simulation, 1_000)
    expect(
      readings,
      'simulation time, clock, wall clock: the rate halves at 100 ms, and the timer stays at 300 ms',
    ).toEqual([
      [100, 100, 100],
      [200, 150, 150],
      [300, 200, 200],
    ])
  })

  test('a jump moves the wall clock, but not the clock that timers use', async () => {
    const simulation = traced('simulation', Simulation, { seed: 1 })
    const readings: number[][] = []
    simulation.host('a', async (host) => {
      for (let n = 0; n < 3; n++) {
        await sleep(host.clock, 100)
        readings.push([host.clock.now(), host.wallClockMs()])
      }
    })
    simulation.at(150, () => simulation.jump('a', 5_000))
    simulation.at(250, () => simulation.jump('a', -5_050))
    await runUntil(simulation, 1_000)
    expect(readings, 'clock, wall clock: the jumps of 5,000 and -5,050 ms move the wall clock only').toEqual([
      [100, 100],
      [200, 5_200],
      [300, 250],
    ])
  })

  test('a crash does not reset the clocks', async () => {
    const simulation = traced('simulation', Simulation, { seed: 1 })
    const readings: number[][] = []
    simulation.host('a', (host) => void readings.push([host.clock.now(), host.wallClockMs()]))
    simulation.at(100, () => {
      simulation.jump('a', 7)
      simulation.crash('a')
    })
    simulation.at(200, () => simulation.restart('a'))
    await runUntil(simulation, 300)
    expect(
      readings,
      'clock, wall clock at both starts: they must keep running through the crash, and keep the 7 ms jump',
    ).toEqual([
      [0, 0],
      [200, 207],
    ])
  })
})
