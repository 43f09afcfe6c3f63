import { describe, expect, test } from 'vitest'
import { constant } from '#message-passing/distributions'
import { Simulation } from '#message-passing/simulation'
import type { Host } from '#message-passing/simulation/host'
import { Trace } from '#message-passing/simulation/trace'

/** A simulation in which `a` sends and `b` records what it receives, over an ordered link with a 10 ms latency. */
function worldOfTwo() {
  const received: string[] = []
  const trace = new Trace()
  const simulation = new Simulation<string>({ seed: 1, trace, link: { latencyMs: constant(10), ordered: true } })
  let sender: Host<string> | undefined
  simulation.host('a', (host) => {
    sender = host
  })
  simulation.host('b', (host) => host.onMessage((_from, message) => received.push(message)))
  const sendAt = (atMs: number, message: string) => simulation.at(atMs, () => sender?.send('b', message))
  return { simulation, trace, received, sendAt }
}

describe('deferred messages come first', () => {
  test('a message that arrives at the time of a resume does not overtake deferred ones', async () => {
    const { simulation, received, sendAt } = worldOfTwo()
    sendAt(0, 'first')
    sendAt(40, 'second')
    simulation.at(5, () => simulation.pause('b'))
    simulation.at(50, () => simulation.resume('b'))
    await simulation.run(100)
    expect(received).toEqual(['first', 'second'])
  })

  test('a message that arrives at the time of a release does not overtake held ones', async () => {
    const { simulation, received, sendAt } = worldOfTwo()
    sendAt(0, 'first')
    sendAt(40, 'second')
    simulation.at(5, () => simulation.network.hold('a', 'b'))
    simulation.at(50, () => simulation.network.release('a', 'b'))
    await simulation.run(100)
    expect(received).toEqual(['first', 'second'])
  })
})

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
  test('a program that throws synchronously', async () => {
    const simulation = new Simulation({ seed: 1 })
    simulation.host('a', () => {
      throw new Error('no disk')
    })
    await expect(simulation.run(10)).rejects.toThrow('a failed at 0 ms: no disk')
  })

  test('an async message handler, whose promise would never be awaited', async () => {
    const simulation = new Simulation({ seed: 1 })
    simulation.host('a', (host) => host.send('b', 'hello'))
    simulation.host('b', (host) => host.onMessage(async () => {}))
    await expect(simulation.run(10)).rejects.toThrow(/b failed at 1 ms: .*async function.*host.inbox/)
  })
})

test('one direction of a partition can be repaired without the other', async () => {
  const { simulation } = worldOfTwo()
  simulation.network.partition(['a'], ['b'])
  simulation.network.repairOneWay(['a'], ['b'])
  expect(simulation.network.link('a', 'b').isCut).toBe(false)
  expect(simulation.network.link('b', 'a').isCut).toBe(true)
})
