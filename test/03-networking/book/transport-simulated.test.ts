/** Connections between simulated hosts: the contract of every transport, and behaviour under network faults. */
import { describe, expect, test } from 'vitest'
import { sleep } from '#message-passing/clock'
import { constant } from '#message-passing/distributions'
import { Simulation } from '#message-passing/simulation'
import { UNSENT_BYTES_MAX } from '#networking/transport'
import { RECEIVE_WINDOW_BYTES } from '#networking/transport/receiving-half'
import { SEGMENT_OPTIONS, type Segment } from '#networking/transport/segment'
import { SimulatedTransport } from '#networking/transport/simulated'
import { connectTo, pair, serve, type TransportFixture } from '../fixtures/transport-fixture.ts'
import { transportContractSuite } from '../fixtures/transport-suite.ts'

const DURATION_MS_MAX = 60_000

/** Runs a script on the client's host. The script may inject faults through the simulation. */
async function play(
  script: (scene: TransportFixture, simulation: Simulation<Segment>) => Promise<void>,
): Promise<void> {
  const simulation = new Simulation<Segment>({ seed: 1, ...SEGMENT_OPTIONS })
  const servers: SimulatedTransport[] = []
  const { promise: finished, resolve: finish } = Promise.withResolvers<void>()
  simulation.host('server', (host) => {
    servers.push(new SimulatedTransport(host))
    return finished
  })
  simulation.host('client', async (host) => {
    const client = new SimulatedTransport(host)
    const [server = client] = servers
    const turn = () => sleep(host.clock, 1)
    await script({ client, server, place: { host: 'server', port: 0 }, turn }, simulation)
    finish()
  })
  await simulation.runToEnd(DURATION_MS_MAX)
}

transportContractSuite(play)

describe('a slow reader', () => {
  const tooMuch = new Uint8Array(2 * UNSENT_BYTES_MAX)

  test('is sent more data as soon as it resumes', () =>
    play(async (scene, simulation) => {
      const [writer, reader] = await pair(scene)
      reader.connection.pause()
      writer.connection.write(tooMuch)
      for (let n = 0; n < 10; n++) await scene.turn()
      const atMs = simulation.nowMs
      reader.connection.resume()
      await reader.received(RECEIVE_WINDOW_BYTES + 1)
      expect(simulation.nowMs - atMs, 'expected one round trip').toBe(2)
    }))

  test('is sent more data even if its window update is lost', () =>
    play(async (scene, simulation) => {
      const [writer, reader] = await pair(scene)
      reader.connection.pause()
      writer.connection.write(tooMuch)
      for (let n = 0; n < 10; n++) await scene.turn()
      simulation.network.partitionOneWay(['server'], ['client'])
      reader.connection.resume()
      for (let n = 0; n < 10; n++) await scene.turn()
      simulation.network.repair()
      await reader.received(tooMuch.length)
    }))
})

test('a closed listener does not accept a connection whose handshake was in flight', () =>
  play(async (scene) => {
    const { listener, ends } = await serve(scene)
    const clientEnd = await connectTo(scene.client, listener.address) // the server learns of the connection a moment later
    await listener.close()
    await clientEnd.saw('close')
    expect([ends, clientEnd.reason?.name]).toEqual([[], 'ConnectionLost'])
  }))

test('bytes that overtake earlier ones are buffered, and need not be resent', () =>
  play(async (scene, simulation) => {
    const [clientEnd, serverEnd] = await pair(scene)
    const atMs = simulation.nowMs
    const link = simulation.network.link('client', 'server')
    link.change({ latencyMs: constant(20) })
    clientEnd.write('slow and ')
    await scene.turn()
    link.change({ latencyMs: constant(1) })
    clientEnd.write('quick')
    await serverEnd.received(14)
    expect([serverEnd.text, simulation.nowMs - atMs]).toEqual(['slow and quick', 20])
  }))

describe('a crashed machine', () => {
  test.each(['writes', 'waits'])('is eventually timed out by a peer that %s', (what) =>
    play(async (scene, simulation) => {
      const [clientEnd] = await pair(scene)
      simulation.crash('server')
      if (what === 'writes') clientEnd.write('hello?')
      await clientEnd.saw('close')
      expect(clientEnd.reason?.message).toContain('timed out')
    }),
  )

  test('cannot be connected to', () =>
    play(async (scene, simulation) => {
      const { listener } = await serve(scene)
      simulation.crash('server')
      await expect(connectTo(scene.client, listener.address)).rejects.toThrow('timed out')
    }))

  test.each(['writes', 'waits'])('that has restarted resets the old connection of a peer that %s', (what) =>
    play(async (scene, simulation) => {
      const [clientEnd] = await pair(scene)
      simulation.crash('server')
      simulation.restart('server')
      if (what === 'writes') clientEnd.write('hello?')
      await clientEnd.saw('close')
      expect(clientEnd.reason?.message).toContain('connection reset by peer')
    }),
  )
})

describe('a connection request that is duplicated long after the original', () => {
  /** Makes the client's next message arrive now, and again in 100 ms. */
  function repeatNext(simulation: Simulation<Segment>): void {
    const link = simulation.network.link('client', 'server')
    const usual = link.settings
    const latencies = [1, 100]
    const latencyMs = () => {
      if (latencies.length === 1) link.change(usual)
      return latencies.shift() ?? 1
    }
    link.change({ duplication: 1, latencyMs })
  }

  test.each(['listens', 'has stopped listening'])('neither opens nor ends a connection when the server %s', (still) =>
    play(async (scene, simulation) => {
      const { listener, ends, accepted } = await serve(scene)
      repeatNext(simulation)
      const clientEnd = await connectTo(scene.client, listener.address)
      clientEnd.write('first')
      await accepted(1)
      if (still !== 'listens') await listener.close()
      for (let n = 0; n < 200; n++) await scene.turn()
      clientEnd.write(' and second')
      for (let n = 0; n < 10; n++) await scene.turn()
      expect(ends.map(({ text }) => text)).toEqual(['first and second'])
      expect(clientEnd.log).toEqual([])
    }),
  )
})

test('an error in a handler fails its host, and ends the run', async () => {
  const run = play(async (scene) => {
    const [clientEnd, serverEnd] = await pair(scene)
    serverEnd.react = () => {
      throw new Error('a bug')
    }
    clientEnd.write('hello')
    await clientEnd.saw('close')
  })
  await expect(run).rejects.toMatchObject({
    name: 'HostFailed',
    host: 'server',
    message: expect.stringContaining('a bug'),
  })
})
