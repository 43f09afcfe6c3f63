import { describe, expect, test } from 'vitest'
import { Simulation } from '#message-passing/simulation'
import { Trace } from '#message-passing/simulation/trace'
import { createSimulationFixture } from '../fixtures/simulation-fixture.ts'

describe('the trace', () => {
  test('keeps a message unchanged if its sender or receiver mutates it later', async () => {
    const trace = new Trace()
    const simulation = new Simulation<string[]>({ seed: 1, trace })
    simulation.host('a', (host) => {
      const entries = ['x']
      host.send('b', entries)
      entries.push('y')
    })
    simulation.host('b', (host) =>
      host.onMessage((_from, entries) => {
        entries.length = 0
      }),
    )
    await simulation.run(10)
    expect(trace.events()).toMatchObject([
      { kind: 'send', message: ['x'] },
      { kind: 'receive', message: ['x'] },
    ])
  })

  test('keeps a state unchanged if the host mutates it later', async () => {
    const trace = new Trace()
    const simulation = new Simulation({ seed: 1, trace })
    simulation.host('a', (host) => {
      const log = ['x']
      host.state({ log })
      log.push('y')
    })
    await simulation.run(10)
    expect(trace.events()).toMatchObject([{ kind: 'state', state: { log: ['x'] } }])
  })

  test('records clock drift, clock jumps and the end of a program', async () => {
    const trace = new Trace()
    const simulation = new Simulation({ seed: 1, trace })
    simulation.host('a', async () => {})
    simulation.at(5, () => simulation.drift('a', 1.1))
    simulation.at(6, () => simulation.jump('a', -300))
    await simulation.run(10)
    expect(trace.events()).toEqual([
      { atMs: 0, kind: 'end', host: 'a' },
      { atMs: 5, kind: 'drift', host: 'a', rate: 1.1 },
      { atMs: 6, kind: 'jump', host: 'a', byMs: -300 },
    ])
  })
})

describe('the run fails with the host’s name for', () => {
  test('an async message handler, whose promise would never be awaited', async () => {
    const simulation = new Simulation({ seed: 1 })
    simulation.host('a', (host) => host.send('b', 'hello'))
    simulation.host('b', (host) => host.onMessage(async () => {}))
    await expect(simulation.run(10)).rejects.toThrow(/b failed at 1 ms: .*async function.*host.inbox/)
  })
})

test('one direction of a partition can be repaired without the other', async () => {
  const { simulation } = createSimulationFixture(['a', 'b'])
  simulation.network.partition(['a'], ['b'])
  simulation.network.repairOneWay(['a'], ['b'])
  expect(simulation.network.link('a', 'b').isCut).toBe(false)
  expect(simulation.network.link('b', 'a').isCut).toBe(true)
})
