/** A worker may be ended as soon as it has stored a replay, which aborts any transaction that hasn't committed. */
import { afterEach, expect, test, vi } from 'vitest'
import { macrotask } from '#message-passing/macrotask'
import { keepRun } from '../../.vitepress/theme/replay/page-runs.ts'

afterEach(() => void vi.unstubAllGlobals())

interface Transaction {
  oncomplete?(): void
  onabort?(): void
}

/** Stubs an IndexedDB whose requests succeed at once, and returns the transaction, which the test must end. */
function stubDatabase(): Transaction {
  const succeed = (result: unknown) => {
    const request: { result: unknown; onsuccess?(): void } = { result }
    queueMicrotask(() => request.onsuccess?.())
    return request
  }
  const transaction = { error: new Error('storage is full'), objectStore: () => ({ put: () => succeed('key') }) }
  vi.stubGlobal('indexedDB', { open: () => succeed({ transaction: () => transaction, close() {} }) })
  return transaction as Transaction // the code under test adds the handlers
}

test.each([
  ['oncomplete', 'stored'],
  ['onabort', 'failed'],
] as const)('storing a run waits for its transaction, and after %s it has %s', async (ending, expected) => {
  const transaction = stubDatabase()
  const outcome = keepRun('page-echo', '{}').then(
    () => 'stored',
    () => 'failed',
  )
  expect(await Promise.race([outcome, macrotask().then(() => 'waiting')])).toBe('waiting')
  transaction[ending]?.()
  expect(await outcome).toBe(expected)
})
