/** A restore after a `FLUSHALL` that raced with a client's background write. */
import { randomUUID } from 'node:crypto'
import { expect, onTestFinished, test, vi } from 'vitest'
import { VirtualClock } from '#message-passing/virtual-clock'
import { ClusterRequests } from '#operations/admin/cluster-requests.node'
import { hasLastingKeys } from '#operations/backup/empty-cluster.node'
import type { Client, SetOptions } from '#production/client/api'
import { SlowTransactions } from '#transactions/cluster/slow-transactions'
import { DEFAULT_LEASE_MS } from '#transactions/lease-timing'
import { SagaTimers } from '#transactions/saga-timers'

interface Entry {
  readonly key?: string
  readonly expiresAtMs?: number | undefined
}

async function entriesWrittenBy(write: (client: Client) => Promise<unknown>): Promise<Entry[]> {
  const entries: Entry[] = []
  const set = async (key: string, _: string, { ttlMs }: SetOptions) => entries.push({ key, expiresAtMs: ttlMs })
  await write({ set, get: async () => ({}) } as unknown as Client) // the writers use nothing else
  return entries
}

function announce(client: Client): Promise<void> {
  const clock = new VirtualClock()
  new SlowTransactions({ client, prefix: 'bank:', id: randomUUID(), clock, wallClockMs: () => 0 }).add()
  return clock.advance(3_000)
}

const startTimer = (isConfined: boolean) => (client: Client) =>
  new SagaTimers(client, 'order\n1', { isConfined }).start('ada:1', DEFAULT_LEASE_MS, false)

async function examine(entries: readonly Entry[]) {
  const clock = new VirtualClock()
  const printed = vi.spyOn(console, 'error').mockReturnValue()
  onTestFinished(() => printed.mockRestore())
  const ask = async (path: string) => {
    const live = entries.filter(({ expiresAtMs = Infinity }) => expiresAtMs > clock.now())
    return { json: async () => ({ keys: live.slice(0, Number(path.split('=')[1])) }) } as Response // needs no real I/O
  }
  const result = hasLastingKeys(new ClusterRequests({ ask }, clock)).then((hasKeys) => ({ hasKeys, atMs: clock.now() }))
  await clock.runUntilIdle()
  return { ...(await result), notices: printed.mock.calls.length }
}

test.each([
  ['the announcement of a slow transaction', announce, 30_000],
  ["a saga's timer", startTimer(false), 10_000],
  ["a saga's timer beside its log", startTimer(true), 10_000],
])('a restore waits until %s has expired', async (_, write, atMs) => {
  expect(await examine(await entriesWrittenBy(write))).toEqual({ hasKeys: false, atMs, notices: 1 })
})

test.each<[Entry[], number]>([
  [[{ key: 'session:1', expiresAtMs: 1_000 }], 0],
  [[{ key: 'saga-lease:mine' }], 0],
  [[{ expiresAtMs: 1_000 }], 0], // a binary key
  [[{ key: 'saga-lease:a', expiresAtMs: 10_000 }, { key: 'saga:a' }], 100],
])("a restore does not wait for the application's keys %j", async (entries, atMs) => {
  expect(await examine(entries)).toEqual({ hasKeys: true, atMs, notices: 0 })
})

test('a restore stops waiting for a key that stays', async () => {
  expect(await examine([{ key: 'saga-lease:a', expiresAtMs: 1e6 }])).toMatchObject({ hasKeys: true, atMs: 35_000 })
})
