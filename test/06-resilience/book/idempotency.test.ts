/** Tests what our `Answers` does beyond the checks of 6.7, which a reader's copy of an earlier solution must pass. */
import { expect, test, vi } from 'vitest'
import { VirtualClock } from '#message-passing/virtual-clock'
import { Answers } from '#resilience/idempotency'
import { definite } from '../fixtures/call-fixture.ts'

/** Returns a function that sends the same request again and again, to work that throws only the first time. */
function payThrowingOnce(error: Error): () => Promise<string> {
  const answers = new Answers<string>(new VirtualClock())
  const work = vi.fn(async () => 'paid').mockThrowOnce(error)
  return () => answers.once('order 1', 'pay 30', work)
}

test('a plain error that the work throws synchronously becomes a rejection, which a retry gets too', async () => {
  const error = new Error('a bug')
  const pay = payThrowingOnce(error)
  await expect(pay()).rejects.toBe(error)
  await expect(pay()).rejects.toBe(error)
})

test('a definite error that the work throws synchronously lets a retry run the work', async () => {
  const error = definite()
  const pay = payThrowingOnce(error)
  await expect(pay()).rejects.toBe(error)
  await expect(pay()).resolves.toBe('paid')
})
