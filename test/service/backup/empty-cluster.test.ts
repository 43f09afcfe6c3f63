/** A restore after a `FLUSHALL` that raced with a client's background write. */
import { randomUUID } from 'node:crypto'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { Client, SetOptions } from '#client/api'
import { DEFAULT_LEASE_MS } from '#client/leases/lease-timing'
import { SagaTimers } from '#client/sagas/saga-timers'
import { SlowTransactions } from '#client/transactions/slow-transactions'
import { VirtualClock } from '#message-passing/virtual-clock'
import { AdminRequestError } from '#operations/admin/admin-client.node'
import { ClusterRequests } from '#operations/admin/cluster-requests.node'
import { beginRestore, findKeyAfterWaiting } from '#operations/backup/empty-cluster.node'

interface Entry {
  readonly key?: string
  readonly keyBase64?: string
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
  new SlowTransactions({ client, prefix: '{bank}.eu-1:txn:', id: randomUUID(), clock, wallClockMs: () => 0 }).add()
  return clock.advance(3_000)
}

const startTimer = (isConfined: boolean) => (client: Client) =>
  new SagaTimers(client, 'order\n1', { isConfined }).start('ada:1', DEFAULT_LEASE_MS, false)

function captureErrors() {
  const printed = vi.spyOn(console, 'error').mockReturnValue()
  onTestFinished(() => printed.mockRestore())
  return printed
}

async function examine(entries: readonly Entry[]) {
  const clock = new VirtualClock()
  const printed = captureErrors()
  const ask = async (path: string) => {
    const live = entries.filter(({ expiresAtMs = Infinity }) => expiresAtMs > clock.now())
    return { json: async () => ({ keys: live.slice(0, Number(path.split('=')[1])) }) } as Response // needs no real I/O
  }
  const result = findKeyAfterWaiting(new ClusterRequests({ ask }, clock)).then((key) => ({
    found: key && Buffer.from(key).toString('latin1'),
    atMs: clock.now(),
  }))
  await clock.runUntilIdle()
  return { ...(await result), notices: printed.mock.calls.length }
}

test.each([
  ['the announcement of a slow transaction', announce, 30_000],
  ["a saga's timer", startTimer(false), 10_000],
  ["a saga's timer beside its log", startTimer(true), 10_000],
])('a restore waits until %s has expired', async (_, write, atMs) => {
  expect(await examine(await entriesWrittenBy(write))).toEqual({ found: undefined, atMs, notices: 1 })
})

test.each<[Entry[], number]>([
  [[{ key: 'session:1', expiresAtMs: 1_000 }], 0],
  [[{ key: 'saga-lease:mine' }], 0],
  [[{ key: 'job:running:00000000-0000-4000-8000-000000000000', expiresAtMs: 1_000 }], 0],
  [[{ keyBase64: '/w==', expiresAtMs: 1_000 }], 0],
  [[{ key: 'saga-lease:a', expiresAtMs: 10_000 }, { key: 'saga:a' }], 100],
])("a restore does not wait for the application's keys %j", async (entries, atMs) => {
  expect(await examine(entries)).toEqual({ found: entries.at(-1)?.key ?? '\xff', atMs, notices: 0 })
})

test('a restore stops waiting for a key that stays', async () => {
  expect(await examine([{ key: 'saga-lease:a', expiresAtMs: 1e6 }])).toMatchObject({
    found: 'saga-lease:a',
    atMs: 35_000,
  })
})

test.each<[string, number, number, Entry[], [number | string, number]]>([
  ['retries until etcd has deleted an expired key', 412, 2_500, [], [43, 2_500]],
  ['gives up if the cluster keeps refusing', 412, Infinity, [], ['refused', 35_000]],
  [
    'fails at once if the application has written a key',
    412,
    Infinity,
    [{ key: 'a' }],
    [expect.stringContaining('refused. It has the key "a"'), 0],
  ],
  ['fails at once without permission', 403, Infinity, [], ['refused', 0]],
])('the request that begins a restore %s', async (_, status, untilMs, keys, expected) => {
  const clock = new VirtualClock()
  const printed = captureErrors()
  const ask = async (path: string) => {
    if (path === '/restore' && clock.now() < untilMs) throw new AdminRequestError('refused', status)
    return { json: async () => ({ keys, revision: 43 }) } as Response // needs no real I/O
  }
  const outcome = beginRestore(new ClusterRequests({ ask }, clock), 42).catch((error) => error.message)
  const timed = outcome.then((result) => [result, clock.now()])
  await clock.runUntilIdle()
  expect(await timed).toEqual(expected)
  expect(printed, 'a notice of the wait').toHaveBeenCalledTimes(expected[1] > 0 ? 1 : 0)
})

test('the request that begins a restore has one deadline and one notice, although keys come and go', async () => {
  const clock = new VirtualClock()
  const printed = captureErrors()
  const ask = async (path: string) => {
    if (path === '/restore') throw new AdminRequestError('refused', 412)
    const keys = clock.now() === 30_000 ? [] : [{ key: 'saga-lease:a', expiresAtMs: 1e6 }]
    return { json: async () => ({ keys }) } as Response // needs no real I/O
  }
  const outcome = beginRestore(new ClusterRequests({ ask }, clock), 42).catch((error) => [error.message, clock.now()])
  await clock.runUntilIdle()
  expect(await outcome).toEqual([expect.stringContaining('"saga-lease:a"'), 35_000])
  expect(printed).toHaveBeenCalledOnce()
})
