/** A context that creates its signal on first access can be passed on like any other. */
import { expect, test } from 'vitest'
import { VirtualClock } from '#message-passing/virtual-clock'
import { LazyContext } from '#networking/lazy-context'
import { ServerCall } from '#networking/rpc/server-call'

test('a context creates its signal on first access, and then keeps it', () => {
  let reads = 0
  const controller = new AbortController()
  const context = new LazyContext(100, {
    get signal() {
      reads += 1
      return controller.signal
    },
  })
  expect([context.dueMs, reads]).toEqual([100, 0])
  expect(context.signal).toBe(controller.signal)
  expect(reads).toBe(1)
})

test('a copy of a context has the signal too', () => {
  const controller = new AbortController()
  const copy = { ...new LazyContext(100, controller), timeoutMs: 20 }
  expect(copy).toEqual({ dueMs: 100, signal: controller.signal, timeoutMs: 20 })
})

test("a copy of a handler's context is aborted when the client disconnects", () => {
  const call = new ServerCall(new VirtualClock(), 1, 100)
  const copy = { ...call.context }
  call.stop('the client has left')
  expect(copy.signal.reason).toBe('the client has left')
})
