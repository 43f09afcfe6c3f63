import { describe, expect, test } from 'vitest'
import { CLOSED } from '#message-passing/channel'
import { sleep } from '#message-passing/clock'
import { Simulation } from '#message-passing/simulation'
import { Trace } from '#message-passing/simulation/trace'
import { traced, traceStep } from '../harness/traced.ts'
import {
  createSimulationFixture,
  endOf,
  failureOf,
  formatFailure,
  runToEnd,
  runUntil,
} from './fixtures/simulation-fixture.ts'

describe('time', () => {
  test('advances from event to event, and each event sees its own time', async () => {
    const simulation = new Simulation({ seed: 1 })
    const times: number[] = []
    for (const atMs of [30, 10, 3_600_000]) simulation.at(atMs, () => times.push(simulation.nowMs))
    await runUntil(simulation, 4_000_000)
    expect(
      times,
      'the loop must run every due event in time order, and move the time to each event before it runs',
    ).toEqual([10, 30, 3_600_000])
  })

  test('stops at the end of the run, which includes events due exactly then', async () => {
    const simulation = traced('simulation', Simulation, { seed: 1 })
    const happened: number[] = []
    for (const atMs of [99, 100, 101]) simulation.at(atMs, () => happened.push(atMs))
    await runUntil(simulation, 100)
    expect(happened, 'a run to 100 ms must include the event at 100 ms, but not the one at 101 ms').toEqual([99, 100])
    expect(simulation.nowMs, 'a run to 100 ms must leave the time at 100 ms').toBe(100)
    await runUntil(simulation, 150)
    expect(happened, 'the next run must continue from there').toEqual([99, 100, 101])
    expect(simulation.nowMs, 'a run must end with the time at `untilMs`, even if the last event was earlier').toBe(150)
  })

  test('never goes backwards, even in a run to an earlier time', async () => {
    const simulation = traced('simulation', Simulation, { seed: 1 })
    const happened: number[] = []
    for (const atMs of [100, 120]) simulation.at(atMs, () => happened.push(atMs))
    await runUntil(simulation, 100)
    await runUntil(simulation, 40)
    expect(simulation.nowMs, 'a run to an earlier time must not move the time backwards').toBe(100)
    expect(happened, 'what is due at 120 ms is not due by 40 ms').toEqual([100])
  })

  test('does not advance during an event, and an event added for the same time runs after those already queued', async () => {
    const simulation = traced('simulation', Simulation, { seed: 1 })
    const happened: string[] = []
    simulation.at(10, () => {
      happened.push('first')
      simulation.at(10, () => happened.push('added'))
    })
    simulation.at(10, () => happened.push('second'))
    await runUntil(simulation, 10)
    expect(happened, 'simultaneous events must run in the order in which they were added').toEqual([
      'first',
      'second',
      'added',
    ])
    expect(simulation.happened, 'every event is counted').toBe(3)
  })

  test('on a host is simulation time, not real time', async () => {
    const simulation = traced('simulation', Simulation, { seed: 1 })
    const readings: number[] = []
    simulation.host('a', async (host) => {
      for (let n = 0; n < 3; n++) {
        await sleep(host.clock, 1_000)
        readings.push(host.clock.now(), host.wallClockMs())
      }
    })
    await runUntil(simulation, 5_000)
    expect(
      readings,
      'a host’s timer must be an event of the simulation, due at `nowMs` plus the delay, and promises must settle after it fires',
    ).toEqual([1_000, 1_000, 2_000, 2_000, 3_000, 3_000])
  })
})

describe('between two events', () => {
  test('all promises settle, however long the chain', async () => {
    const simulation = traced('simulation', Simulation, { seed: 1 })
    const happened: string[] = []
    simulation.host('slow', async (host) => {
      await sleep(host.clock, 10)
      for (let step = 0; step < 1_000; step++) await undefined
      happened.push(`slow at ${simulation.nowMs}`)
    })
    simulation.host('quick', async (host) => {
      await sleep(host.clock, 10)
      happened.push(`quick at ${simulation.nowMs}`)
    })
    simulation.at(11, () => happened.push('next'))
    await runUntil(simulation, 20)
    expect(
      happened,
      'all promises must settle before the next event runs, which takes a `macrotask()`: awaiting a promise advances a chain by only one step',
    ).toEqual(['slow at 10', 'quick at 10', 'next'])
  })

  test('promises also settle after an event that belongs to no host', async () => {
    const simulation = traced('simulation', Simulation, { seed: 1 })
    const happened: string[] = []
    const door = deferred()
    simulation.host('a', async () => {
      await door.promise
      happened.push('a is through')
    })
    simulation.at(10, () => door.resolve())
    simulation.at(10, () => happened.push('next'))
    await runUntil(simulation, 10)
    expect(happened, 'promises must also settle after an event that has no host').toEqual(['a is through', 'next'])
  })

  test('promises also settle before the first event of the next run', async () => {
    const simulation = traced('simulation', Simulation, { seed: 1 })
    const happened: string[] = []
    const door = deferred()
    simulation.host('a', async () => {
      await door.promise
      happened.push(`a is through at ${simulation.nowMs}`)
    })
    simulation.at(20, () => happened.push('next'))
    await runUntil(simulation, 10)
    traceStep('the promise that host a awaits is resolved')
    door.resolve()
    await runUntil(simulation, 20)
    const rule = 'every promise must have settled before an event runs, even before the first event of a run'
    expect(happened, rule).toEqual(['a is through at 10', 'next'])
  })
})

describe('a program', () => {
  test('that is async can read its inbox and sleep', async () => {
    const simulation = traced('simulation', Simulation<string>, { seed: 1 })
    const log: string[] = []
    simulation.host('server', async (host) => {
      for await (const { from, message } of host.inbox) {
        await sleep(host.clock, 10)
        host.send(from, `${message}, done`)
      }
    })
    simulation.host('client', async (host) => {
      host.send('server', 'wash')
      host.send('server', 'dry')
      for (let n = 0; n < 2; n++) {
        const received = await host.inbox.receive()
        if (received !== CLOSED) log.push(`${received.message} at ${host.clock.now()}`)
      }
    })
    await runUntil(simulation, 100)
    expect(log, 'each way takes 1 ms, and the server handles the orders in turn, in 10 ms each').toEqual([
      'wash, done at 12',
      'dry, done at 22',
    ])
  })

  test('that registers a handler gets every message, and its timers fire', async () => {
    const simulation = traced('simulation', Simulation<number>, { seed: 1 })
    const log: string[] = []
    simulation.host('ping', (host) => {
      host.clock.schedule(5, () => host.send('pong', 1))
      host.onMessage((from, n) => log.push(`${from}: ${n} at ${host.clock.now()}`))
    })
    simulation.host('pong', (host) => host.onMessage((from, n) => host.send(from, n + 1)))
    await runUntil(simulation, 100)
    expect(log, 'the timer fires at 5 ms, and the round trip takes 2 ms').toEqual(['pong: 2 at 7'])
  })

  test('can cancel a timer', async () => {
    const simulation = traced('simulation', Simulation, { seed: 1 })
    let fired = false
    simulation.host('a', (host) => {
      const cancel = host.clock.schedule(10, () => {
        fired = true
      })
      host.clock.schedule(5, cancel)
    })
    await runUntil(simulation, 100)
    expect(fired, 'the function that `schedule` returns must cancel the timer').toBe(false)
  })

  test('may wait forever without failing `run`', async () => {
    const simulation = traced('simulation', Simulation, { seed: 1 })
    simulation.host('a', () => new Promise(() => {}))
    await runUntil(simulation, 100)
    expect(simulation.nowMs, 'the run must reach 100 ms without waiting for a').toBe(100)
  })
})

describe('running to the end', () => {
  test('stops as soon as every async program has ended', async () => {
    const simulation = traced('simulation', Simulation, { seed: 1 })
    simulation.host('a', (host) => sleep(host.clock, 30))
    simulation.host('b', (host) => sleep(host.clock, 70))
    simulation.host('handler', () => {})
    simulation.at(500, () => {})
    await runToEnd(simulation, 1_000)
    expect(simulation.nowMs, 'b ends last, so the run must stop at 70 ms, before the event at 500 ms').toBe(70)
  })

  test('names the hosts that are still waiting when no events are left', async () => {
    const { simulation } = createSimulationFixture(['listener'])
    simulation.host('done', async () => {})
    simulation.host('waiter', async (host) => void (await host.inbox.receive()))
    const failure = await failureOf(
      runToEnd(simulation, 1_000),
      'waiter waits forever, so the run must fail and name it',
    )
    expect(formatFailure(failure), 'the error must name waiter').toEqual([
      'RUN_STUCK',
      expect.stringContaining('waiter'),
    ])
    expect(String(failure), 'the error must not name hosts that are not waiting').not.toMatch(/done|listener/)
  })

  test('names the hosts that have not ended in time', async () => {
    const simulation = traced('simulation', Simulation, { seed: 1 })
    simulation.host('slow', (host) => sleep(host.clock, 5_000))
    const failure = await failureOf(
      runToEnd(simulation, 1_000),
      'slow sleeps until 5,000 ms: the run must fail and name it',
    )
    expect(formatFailure(failure), 'the error must name slow').toEqual(['RUN_STUCK', expect.stringContaining('slow')])
  })

  test('does not wait for a host that has crashed', async () => {
    const simulation = traced('simulation', Simulation, { seed: 1 })
    simulation.host('a', (host) => sleep(host.clock, 5_000))
    simulation.at(10, () => simulation.crash('a'))
    await runToEnd(simulation, 1_000)
    expect(simulation.nowMs, 'a crashed at 10 ms, so the run must end then').toBe(10)
  })
})

describe('invariants', () => {
  test('are checked after every event, so even a brief violation is found', async () => {
    const trace = new Trace()
    const simulation = traced('simulation', Simulation, { seed: 1, trace })
    let lights = 1
    simulation.rules.always('one light is on', () => lights === 1 || `${lights} are on`)
    simulation.at(10, () => lights++)
    simulation.at(10, () => lights--)
    const rule = 'two lights were on between the two events at 10 ms: check the invariants after every event'
    const failure = await failureOf(runUntil(simulation, 100), rule)
    expect(formatFailure(failure), rule).toEqual(['RULE_BROKEN', 'one light is on', 'but at 10 ms: 2 are on'])
    expect(trace.events().at(-1), 'the trace must end with the violation').toEqual({
      atMs: 10,
      kind: 'broken',
      rule: 'one light is on',
      seen: '2 are on',
    })
  })

  test('are also checked after each event of a host whose program is not async', async () => {
    const simulation = traced('simulation', Simulation, { seed: 1 })
    let lights = 1
    simulation.rules.always('one light is on', () => lights === 1 || `${lights} are on`)
    simulation.host('switch', (host) => {
      host.clock.schedule(10, () => lights++)
      host.clock.schedule(20, () => lights--)
    })
    const rule =
      'the timers of a synchronous host left two lights on from 10 to 20 ms: check the invariants after every event, even if no promise has to settle'
    const failure = await failureOf(runUntil(simulation, 100), rule)
    expect(formatFailure(failure), rule).toEqual(['RULE_BROKEN', 'one light is on', 'but at 10 ms: 2 are on'])
  })

  test('are checked only after promises have settled', async () => {
    const simulation = traced('simulation', Simulation, { seed: 1 })
    let [here, there] = [10, 0]
    simulation.rules.always('the total balance never changes', () => here + there === 10 || `it is ${here + there}`)
    simulation.host('bank', async (host) => {
      host.clock.schedule(10, async () => {
        here -= 5
        await undefined
        there += 5
      })
    })
    const rule = 'an invariant was checked in the middle of an event: let all promises settle first'
    expect(await endOf(runUntil(simulation, 100)), rule).toEqual(['finished'])
    expect([here, there], 'the transfer of 5 must have completed').toEqual([5, 5])
  })

  test('are checked again at the end of the run, even if no event is due then', async () => {
    const simulation = traced('simulation', Simulation, { seed: 1 })
    simulation.rules.eventually('a leader is elected', 80, () => 'no candidate')
    simulation.at(10, () => {})
    await runUntil(simulation, 79)
    const rule = 'the invariant is due at 80 ms, when there is no event: check once more after advancing to the end'
    const failure = await failureOf(runUntil(simulation, 80), rule)
    expect(formatFailure(failure), rule).toEqual(['RULE_BROKEN', 'a leader is elected', 'but at 80 ms: no candidate'])
  })
})

function deferred(): { readonly promise: Promise<void>; resolve(): void } {
  let resolve = () => {}
  const promise = new Promise<void>((open) => {
    resolve = open
  })
  return { promise, resolve: () => resolve() }
}
