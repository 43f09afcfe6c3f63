import { describe, expect, test } from 'vitest'
import { DisconnectedNode, UsedUp } from '#actors/typestate'
import { settled } from '../harness/observe.ts'
import { traceCalls, traceSetup } from '../harness/traced.ts'

/** Creates a node and a log of the events on its wires. The first `failures` attempts to connect fail. */
function open(failures = 0) {
  const events: string[] = []
  let opened = 0
  const node = new DisconnectedNode(async () => {
    opened += 1
    const name = `wire ${opened}`
    if (opened <= failures) throw new Error('connection refused')
    events.push(`${name} opened`)
    return { send: (text) => events.push(`${name}: ${text}`), close: () => events.push(`${name} closed`) }
  })
  traceSetup('node', failures === 0 ? 'a disconnected node' : 'a disconnected node whose connection is refused')
  return { node: traceCalls('node', node), events }
}

describe('a node', () => {
  test('that is connected sends messages', async () => {
    const { node, events } = open()
    const connected = await node.connect()
    connected.sendMessage('one')
    expect(
      () => connected.sendMessage('two'),
      'sendMessage must not consume the node, which stays connected',
    ).not.toThrow()
    expect(events, 'connect must open one wire, and sendMessage must send on it').toEqual([
      'wire 1 opened',
      'wire 1: one',
      'wire 1: two',
    ])
  })

  test('that was disconnected can reconnect', async () => {
    const { node, events } = open()
    const again = (await node.connect()).disconnect()
    const connected = await again.connect()
    connected.sendMessage('one')
    expect(events, 'disconnect must close the wire, and return a new node that can connect again').toEqual([
      'wire 1 opened',
      'wire 1 closed',
      'wire 2 opened',
      'wire 2: one',
    ])
  })

  test('rejects when its connection can’t be opened', async () => {
    const { node, events } = open(1)
    expect(await settled(node.connect()), 'open rejects, so connect must reject with the same error').toThrow(
      'connection refused',
    )
    expect(events, 'no wire was opened').toEqual([])
  })
})

describe('a consumed object', () => {
  test('cannot connect again, even while the first connect is pending', async () => {
    const { node, events } = open()
    const first = node.connect()
    expect(
      await settled(node.connect()),
      'connect must consume the node before it opens a wire, so that a second call rejects and opens none',
    ).toThrow(UsedUp)
    await first
    expect(
      events,
      'connect must consume the node before it opens a wire, so that a second call rejects and opens none',
    ).toEqual(['wire 1 opened'])
  })

  test('cannot send after disconnect', async () => {
    const { node, events } = open()
    const connected = await node.connect()
    connected.disconnect()
    expect(
      () => connected.sendMessage('one'),
      "disconnect must consume the node with `take('disconnect')`, so that any later use throws",
    ).toThrow('this connected node was used up by disconnect')
    expect(events, 'nothing may be sent after disconnect').toEqual(['wire 1 opened', 'wire 1 closed'])
  })

  test('cannot disconnect twice', async () => {
    const { node, events } = open()
    const connected = await node.connect()
    connected.disconnect()
    expect(
      () => connected.disconnect(),
      "disconnect must consume the node with `take('disconnect')`, so that any later use throws",
    ).toThrow(UsedUp)
    expect(events, 'the wire must be closed only once').toEqual(['wire 1 opened', 'wire 1 closed'])
  })
})
