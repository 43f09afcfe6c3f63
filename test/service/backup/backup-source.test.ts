/** A shard that cannot supply a complete and consistent snapshot fails the backup. */
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { expect, test, vi } from 'vitest'
import type { Replica } from '#key-value-service/replica/replica'
import type { ObservedMachine } from '#key-value-service/replica/state-machine'
import type { OutcomeCallback } from '#key-value-service/service'
import { Store } from '#key-value-service/store'
import { localSource, remoteSource } from '#streams-and-shards/sharding/backup-source'

/** A leader whose log ends at index 5 of term 2. */
function leader(overrides: object = {}) {
  const capture = () => [Uint8Array.of(1)]
  const machine: ObservedMachine = {
    appliedTerm: 2,
    appliedIndex: 5,
    observers: new Set(),
    store: new Store(),
    capture,
  }
  const log = { end: { term: 2, index: 5 }, resume: () => true, cancel: vi.fn() }
  const parts = { observed: () => machine, writePause: { begin: () => log }, ...overrides }
  const source = localSource(() => parts as unknown as Replica) // the source uses nothing else
  const coordinator = new AbortController()
  const takeSnapshot = async (nextTerm = 2) => {
    const paused = await source.pause(0, coordinator.signal)
    for (const observe of machine.observers) observe({ term: nextTerm, index: 6 })
    return paused.resume()
  }
  return { source, log, coordinator, takeSnapshot }
}

test('a snapshot counts only if the pause held, and the same leader wrote the next entry', async () => {
  const { log, takeSnapshot } = leader()
  await expect(takeSnapshot(3)).rejects.toThrow('its leader has changed')
  log.resume = () => false
  await expect(takeSnapshot()).rejects.toThrow('took over 1000 ms to pause')
})

test('a coordinator that leaves ends the pause, and its released snapshot cannot pass for complete', async () => {
  const { log, coordinator, takeSnapshot } = leader()
  const snapshot = await takeSnapshot()
  coordinator.abort()
  expect(log.cancel).toHaveBeenCalledOnce()
  await expect(buffer(Readable.from(snapshot.chunks()))).rejects.toThrow('its snapshot was released')
})

test('a shard that has moved or lost its leader refuses a backup', async () => {
  const read = (_: unknown, settle: OutcomeCallback) => settle({ kind: 'not done', reason: 'no majority' })
  const { source, takeSnapshot } = leader({ read, status: {}, writePause: { begin() {} } })
  await expect(takeSnapshot()).rejects.toThrow('its leader has changed')
  await expect(source.leaderOf(0)).rejects.toThrow('no majority')
  await expect(localSource(() => undefined).leaderOf(3)).rejects.toThrow('cannot back up shard 3: it has moved')
})

test('a backup fails if another node does not pause, or reports that its pause did not hold', async () => {
  const items = [{ id: 1, revision: 5 }]
  const call = { pause: () => Readable.from(items.splice(0)), resume: async () => false }
  const source = remoteSource(call as unknown as Parameters<typeof remoteSource>[0]) // it calls nothing else
  const pause = () => source.pause(0, new AbortController().signal)
  await expect((await pause()).resume()).rejects.toThrow('took over 1000 ms to pause')
  await expect(pause()).rejects.toThrow('its leader did not pause')
})
