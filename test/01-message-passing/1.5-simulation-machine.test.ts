import { describe, expect, test } from 'vitest'
import { Machine } from '#message-passing/machine'
import { Random } from '#message-passing/random'
import { INBOX_MESSAGES_MAX, type World } from '#message-passing/simulation/host'
import { Trace } from '#message-passing/simulation/trace'
import { createSimulationFixture, runUntil } from './fixtures/simulation-fixture.ts'

/** A world with no timers and a network that drops every message. */
const emptyWorld: World<number> = {
  nowMs: 0,
  trace: undefined,
  network: { send: () => {} },
  schedule: () => () => {},
}

function startedMachine(): Machine<number> {
  const machine = new Machine<number>('a', () => {}, emptyWorld, new Random(1))
  machine.start((error) => {
    throw error
  })
  return machine
}

describe('Machine.deliver', () => {
  test('returns undefined on success, and otherwise the reason for the failure', () => {
    const machine = startedMachine()
    expect(machine.deliver('b', 1), 'the host is up and has room, so deliver must return undefined').toBe(undefined)
    machine.crash()
    expect(machine.deliver('b', 2), 'the machine has crashed, so deliver must return down').toBe('down')
  })

  test('reports a full inbox', () => {
    const machine = startedMachine()
    let delivered = 0
    while (delivered < INBOX_MESSAGES_MAX && machine.deliver('b', delivered) === undefined) delivered++
    expect(delivered, 'deliver must succeed until the inbox is full').toBe(INBOX_MESSAGES_MAX)
    expect(
      machine.deliver('b', delivered),
      'if Host.deliver returns false, deliver must return the reason inbox full',
    ).toBe('inbox full')
  })

  test('does not record a delivered message as lost in the trace', async () => {
    const trace = new Trace()
    const { simulation, sendAt } = createSimulationFixture(['a', 'b'], { trace })
    sendAt(0, 'a', 'b', 'one', 'two')
    await runUntil(simulation, 10)
    const kinds = trace.events().map((event) => event.kind)
    expect(kinds, 'both messages must be traced as received: is the result of Host.deliver inverted?').toEqual([
      'send',
      'send',
      'receive',
      'receive',
    ])
  })
})
