import { describe, expect, test } from 'vitest'
import { sleep } from '#message-passing/clock'
import { uniform } from '#message-passing/distributions'
import { macrotask } from '#message-passing/macrotask'
import { Simulation } from '#message-passing/simulation'
import type { Host } from '#message-passing/simulation/host'
import { applyScenario, type Scenario } from '#message-passing/simulation/scenario'
import { readJsonLines } from '#message-passing/simulation/trace'
import { unimplemented } from '../../chapters/commands/unimplemented.ts'
import { leasedLock } from '../01-message-passing/programs/leased-lock.ts'
import { firstDifference } from '../harness/simulated/determinism.ts'
import { type ExploreOptions, explore, type Failure, type SimulationSetup } from '../harness/simulated/explore.ts'
import { formatFailure } from '../harness/simulated/failure-report.ts'

const options: ExploreOptions<string> = { seeds: 20, hosts: 3, durationMs: 1_000, link: { latencyMs: uniform(1, 5) } }
const location = { command: (seed: number) => `again with ${seed}`, replay: '/replay?run=this' }

/** Returns a setup in which every host runs the same program. */
function all(program: (host: Host<string>, hosts: readonly string[]) => void | Promise<void>): SimulationSetup<string> {
  return (simulation, hosts) => {
    for (const name of hosts) simulation.host(name, (host) => program(host, hosts))
  }
}

async function reportOf(world: SimulationSetup<string>, more: Partial<ExploreOptions<string>> = {}): Promise<string> {
  const failure = await explore({ ...options, ...more }, world)
  return failure === undefined ? 'no failure' : formatFailure(failure, location)
}

describe('nondeterminism is reported with its likely cause', () => {
  test('a random number that does not come from the seed', async () => {
    const report = await reportOf(all((host) => host.send('a', `roll ${Math.random()}`)))
    expect(report).toMatch(/^two runs with seed 1 differed/)
    expect(report).toMatch(/first run: {2}.*roll 0\.\d+.*\n {2}second run: .*roll 0\.\d+/)
    expect(report).toContain('look for a date, a random number or an identifier')
    expect(report).toContain('again with 1')
  })

  test('a timestamp in a host’s state', async () => {
    expect(await reportOf(all((host) => host.state({ at: performance.now() })))).toContain('look for a date')
  })

  test('an iteration order that decides which peer receives a message first', async () => {
    const peers = ['b', 'c']
    const world = all((host) => {
      if (host.name !== 'a') return
      for (const peer of peers.reverse()) host.send(peer, 'hello')
    })
    expect(await reportOf(world)).toContain('look for a loop over an object, a set or a map')
  })

  test('the order of elements within a state', async () => {
    let members = ['x', 'y']
    const world = all((host) => {
      if (host.name === 'a') members = members.toReversed()
      host.state({ members })
    })
    expect(await reportOf(world)).toContain('The same elements appear in a different order')
  })

  test('something that waits in real time', async () => {
    let turns = 0
    const world = all(async (host) => {
      if (host.name === 'a') turns += 40
      for (let turn = 0; host.name === 'a' && turn < turns; turn++) await macrotask()
      for (let n = 0; n < 200; n++) {
        host.note(`step ${n}`)
        await sleep(host.clock, 1)
      }
    })
    expect(await reportOf(world)).toContain('look for something that waits in real time')
  })

  test('state that survives from one run to the next', async () => {
    const greeted = new Set<string>()
    const world = all((host) => {
      if (!greeted.has(host.name)) host.note('hello')
      greeted.add(host.name)
    })
    expect(await reportOf(world)).toContain('survives from one run to the next')
  })

  test.each([
    ['one byte', Uint8Array.of(1, 2), Uint8Array.of(1, 3)],
    ['the number of bytes', Uint8Array.of(1), Uint8Array.of(1, 0)],
    ['the number of elements', [1], [1, 2]],
    ['the order of properties', { a: 1, b: 1 }, { b: 1, a: 1 }],
    ['a date', new Date(1), new Date(2)],
  ])('a difference in only %s', (_, left, right) => {
    const traceOf = (state: unknown) => [{ atMs: 0, kind: 'state', host: 'a', state } as const]
    expect(firstDifference(traceOf(left), traceOf(right))).toBeDefined()
    expect(firstDifference(traceOf(left), traceOf(structuredClone(left)))).toBeUndefined()
  })

  test('only for every nth seed if twiceEvery is set', async () => {
    let runs = 0
    await explore({ ...options, twiceEvery: 5 }, () => void runs++)
    expect(runs).toBe(24)
  })
})

describe('the first failure', () => {
  const faults = { pause: 2, drift: 2, loss: 2, jump: 2 }
  const lock: ExploreOptions<string> = { ...options, seeds: 200, hosts: [3, 5], durationMs: 2_000, faults }

  function broken(failure: Failure | undefined): Extract<Failure, { readonly kind: 'broken' }> {
    if (failure?.kind !== 'broken')
      throw new Error(`expected an invariant violation, but got: ${failure?.kind ?? 'no failure'}`)
    return failure
  }

  test('is shrunk to a minimal scenario, and its seed reproduces it', async () => {
    const failure = broken(await explore(lock, leasedLock))
    expect(failure.scenario.faults.map(({ kind }) => kind)).toContain('pause')
    for (const fault of failure.scenario.faults) {
      const faults = failure.scenario.faults.filter((other) => other !== fault)
      expect(await breaksRule({ ...failure.scenario, faults }), `without ${fault.kind} it holds`).toBe(false)
    }
    expect(failure.scenario.hosts.length).toBeLessThanOrEqual(failure.found.hosts.length)
    expect(failure.scenario.durationMs).toBeLessThan(failure.found.durationMs)
    const again = broken(await explore({ ...lock, seeds: [failure.scenario.seed] }, leasedLock))
    expect(again.scenario).toEqual(failure.scenario)
    expect(again.trace.hash()).toBe(failure.trace.hash())
  })

  /** Whether two clients hold the lock at once in exactly this scenario. */
  async function breaksRule(scenario: Scenario): Promise<boolean> {
    const simulation = new Simulation<string>({ seed: scenario.seed, link: { latencyMs: uniform(1, 5) } })
    leasedLock(simulation, scenario.hosts)
    applyScenario(simulation, scenario)
    return simulation.run(scenario.durationMs).then(
      () => false,
      () => true,
    )
  }

  test('has a readable trace that ends with the violated invariant', async () => {
    const { trace } = broken(await explore(lock, leasedLock))
    const read = readJsonLines(trace.toJsonLines())
    expect(read.ok && read.events.at(-1)).toMatchObject({
      kind: 'broken',
      rule: 'no two clients hold the lock at once',
    })
  })

  test('of a program names the host and the error, and shrinking preserves that error', async () => {
    const world = all(async (host) => {
      await sleep(host.clock, 700)
      if (host.wallClockMs() !== host.clock.now()) throw new Error('my clock is wrong')
    })
    const report = await reportOf(world, { faults: { jump: 1, crash: 2 } })
    expect(report).toMatch(/^no program fails\n {2}but [abc] failed at 700 ms: my clock is wrong\n/)
    expect(report.match(/^ {2}at \d+ ms .*$/gm)).toEqual([expect.stringMatching(/the wall clock of [abc] jumps/)])
  })

  test('says so if it needs no faults', async () => {
    const world: SimulationSetup<string> = (simulation, hosts) => {
      for (const name of hosts) simulation.host(name, (host) => void host.clock.schedule(100, () => {}))
      simulation.rules.eventually('it rains', 100, () => 'the sun shines')
    }
    const report = await reportOf(world, { faults: { crash: 2 } })
    expect(report).toMatch(/^it rains\n {2}but at 100 ms: the sun shines\n/)
    expect(report).toContain('\n  no faults\n')
  })

  test('of a scripted run says so, and gives the number of events', async () => {
    const world: SimulationSetup<string> = async (simulation, hosts) => {
      for (const name of hosts) simulation.host(name, (host) => void host.clock.schedule(100, () => {}))
      await simulation.run(200)
      throw new Error('the script failed')
    }
    const report = await reportOf(world, { durationMs: 1, shrinkRunsMax: 0 })
    expect(report).toMatch(/^the script failed\n\nSeed 1 fails after 6 events\. The check scripts this run itself\.\n/)
  })

  test('is not shrunk if it comes from an unimplemented part', async () => {
    const world = all(() => {
      throw unimplemented('1.5c', 'Step while an event is due.')
    })
    await expect(explore(options, world)).rejects.toMatchObject({ code: 'UNIMPLEMENTED', exercise: '1.5c' })
  })
})
