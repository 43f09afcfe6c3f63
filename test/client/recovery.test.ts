/** A client under steady traffic, before and after an outage, at any latency below the timeout of an attempt. */
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { KeyValueClient } from '#key-value-service/client/client'
import { ATTEMPT_TIMEOUT_MS } from '#key-value-service/client/leader-router'
import type { SendRequest } from '#key-value-service/client/request'
import { sleep } from '#message-passing/clock'
import { Random } from '#message-passing/random'
import { VirtualClock } from '#message-passing/virtual-clock'
import { RpcError } from '#networking/rpc/status'

const KEY = new Uint8Array(1)
const CALLS = {
  read: (client: KeyValueClient) => client.get(KEY),
  'stale read': (client: KeyValueClient) => client.get(KEY, { ageMsMax: 5_000 }),
  write: (client: KeyValueClient) => client.set(KEY, KEY),
}
/** The outage begins once the client has opened its session. */
const OUTAGE = { startMs: 4_000, endMs: 7_000 }
/** A call that starts this long after the outage must need only one request. */
const RECOVERY_MS = 8_000

const isOutage = (nowMs: number): boolean => nowMs >= OUTAGE.startMs && nowMs < OUTAGE.endMs

interface Network {
  readonly nodes: readonly string[]
  readonly latencyMs: number
  /** What a node does with a request while it is down. */
  readonly failure: 'refuses' | 'is silent'
  readonly seed: number
}

function setUp({ nodes, latencyMs, failure, seed }: Network, isDown: (nowMs: number) => boolean) {
  const clock = new VirtualClock()
  const ask: SendRequest = async (node, _, { signal }) => {
    const isLost = isDown(clock.now())
    if (isLost && failure === 'refuses') throw new RpcError('UNAVAILABLE', 'refused', { mayHaveHappened: false })
    await sleep(clock, isLost ? 1e6 : latencyMs, signal)
    const body = JSON.stringify({ session: 1, term: 1, role: node === nodes.at(-1) ? 'leader' : 'follower' })
    return { status: 200, headers: { etag: '"1"' }, body: new TextEncoder().encode(body) }
  }
  return { clock, client: new KeyValueClient({ clock, random: new Random(seed), nodes, ask }) }
}

const cases = fc.record({
  latencyMs: fc.oneof(
    fc.constantFrom(1, 201, 251, ATTEMPT_TIMEOUT_MS - 1),
    fc.integer({ min: 1, max: ATTEMPT_TIMEOUT_MS - 1 }),
  ),
  failure: fc.constantFrom('refuses', 'is silent'),
  call: fc.constantFrom('read', 'stale read', 'write'),
  intervalMs: fc.constantFrom(100, 400),
  seed: fc.nat(),
})

test.each(['a', 'abc'])('a client of the nodes %s recovers from an outage, whatever their latency', (names) =>
  fc.assert(
    fc.asyncProperty(cases, async ({ call, intervalMs, ...network }) => {
      const { clock, client } = setUp({ ...network, nodes: [...names] }, isOutage)
      void CALLS[call](client)
      await clock.advance(OUTAGE.startMs)
      const durationsMs: Promise<unknown>[] = []
      while (clock.now() < OUTAGE.endMs + RECOVERY_MS + 1_000) {
        const startMs = clock.now()
        const durationMs = CALLS[call](client).then(() => Math.round(clock.now() - startMs), String)
        if (startMs >= OUTAGE.endMs + RECOVERY_MS) durationsMs.push(durationMs)
        await clock.advance(intervalMs)
      }
      await clock.runUntilIdle()
      expect(new Set(await Promise.all(durationsMs))).toEqual(new Set([network.latencyMs]))
    }),
    { seed: 1, numRuns: Number(process.env.SEEDS ?? 12), endOnFailure: true },
  ),
)

test('no probe of a silent node outlasts the last call by more than a search for the leader', async () => {
  const { clock, client } = setUp({ nodes: ['a'], latencyMs: 1, failure: 'is silent', seed: 1 }, () => true)
  const reads = Promise.allSettled(Array.from({ length: 20 }, () => client.get(KEY)))
  await clock.runUntilIdle()
  await reads
  expect(clock.now()).toBeLessThanOrEqual(10_200)
})
