/** Tests the simulated TLS transport: the contract of every transport, and which peers it accepts. */
import { describe, expect, test } from 'vitest'
import { sleep } from '#message-passing/clock'
import { Random } from '#message-passing/random'
import { Simulation } from '#message-passing/simulation'
import type { Transport } from '#networking/transport'
import { SEGMENT_OPTIONS, type Segment } from '#networking/transport/segment'
import { SimulatedTransport } from '#networking/transport/simulated'
import { SimulatedAuthority } from '#production/simulated/authority'
import { type Credentials, EncryptedTransport } from '#production/simulated/encrypted'
import { connectTo, pair, serve, type TransportFixture } from '../../../03-networking/fixtures/transport-fixture.ts'
import { transportContractSuite } from '../../../03-networking/fixtures/transport-suite.ts'

const DURATION_MS_MAX = 60_000

const authority = new SimulatedAuthority(new Random(1))
const other = new SimulatedAuthority(new Random(2))

function credentials(name: string, signer = authority, trusts = [authority]): Credentials {
  return { shows: signer.sign({ uris: [`spiffe://blue/node/${name}`], fromMs: 0, untilMs: Infinity }), trusts }
}

type Wrap = (inner: Transport) => Transport

/** Runs a script on the client's host. `ofClient` replaces the client's encryption. */
async function play(script: (scene: TransportFixture) => Promise<void>, ofClient?: Wrap): Promise<void> {
  const simulation = new Simulation<Segment>({ seed: 1, ...SEGMENT_OPTIONS })
  const [atServer, atClient] = ['server', 'client'].map((name): Wrap => {
    const own = credentials(name)
    return (inner) => new EncryptedTransport(inner, () => own)
  })
  const servers: Transport[] = []
  const { promise: finished, resolve: finish } = Promise.withResolvers<void>()
  simulation.host('server', (host) => {
    const inner = new SimulatedTransport(host)
    servers.push(atServer?.(inner) ?? inner)
    return finished
  })
  simulation.host('client', async (host) => {
    const inner = new SimulatedTransport(host)
    const client = (ofClient ?? atClient)?.(inner) ?? inner
    const [server = client] = servers
    await script({ client, server, place: { host: 'server', port: 0 }, turn: () => sleep(host.clock, 1) })
    finish()
  })
  await simulation.runToEnd(DURATION_MS_MAX)
}

describe('with simulated encryption', { tags: 'exhaustive' }, () => transportContractSuite((script) => play(script)))

describe('each end', () => {
  test('has the certificate that the peer presented', () =>
    play(async (scene) => {
      const [asking, asked] = await pair(scene)
      expect(asking.connection.certificate?.uris).toEqual(['spiffe://blue/node/server'])
      expect(asked.connection.certificate?.uris).toEqual(['spiffe://blue/node/client'])
    }))

  test('is rejected if the peer does not trust its certificate', () =>
    play(
      async (scene) => {
        const { listener, ends } = await serve(scene)
        await expect(connectTo(scene.client, listener.address)).rejects.toThrow('the connection to server:')
        expect(ends).toEqual([])
      },
      (inner) => new EncryptedTransport(inner, () => credentials('client', other)),
    ))

  test('rejects a peer whose certificate it does not trust', () =>
    play(
      async (scene) => {
        const { listener } = await serve(scene)
        await expect(connectTo(scene.client, listener.address)).rejects.toThrow('not signed by a trusted CA')
      },
      (inner) => new EncryptedTransport(inner, () => credentials('client', authority, [other])),
    ))

  test('is rejected if it does not use encryption', () =>
    play(
      async (scene) => {
        const { listener, ends } = await serve(scene)
        const asking = await connectTo(scene.client, listener.address)
        asking.write('I am one of you')
        await asking.saw('close')
        expect(ends).toEqual([])
      },
      (inner) => inner,
    ))
})
