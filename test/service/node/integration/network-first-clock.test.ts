import { expect, test } from 'vitest'
import { IoFirstClock } from '#key-value-service/process/io-first-clock.node'
import type { Clock } from '#message-passing/clock'
import { RealClock } from '#message-passing/clock.node'
import type { ConnectionEvents } from '#networking/transport'
import { TcpTransport } from '#networking/transport/tcp.node'

const BLOCKED_MS = 20

function blockEventLoop(clock: Clock): void {
  for (const untilMs = clock.now() + BLOCKED_MS; clock.now() < untilMs;);
}

test('a timer that comes due while the event loop is blocked fires after pending input is read', async () => {
  expect(await orderOn(new IoFirstClock())).toEqual(['read', 'fired'])
  expect(await orderOn(new RealClock()), 'by default, Node runs timers first').toEqual(['fired', 'read'])
})

/** Returns the order of a read and a timer that both become ready while the event loop is blocked. */
async function orderOn(clock: Clock): Promise<readonly string[]> {
  const transport = new TcpTransport()
  const order: string[] = []
  const { promise: both, resolve: finish } = Promise.withResolvers<void>()
  const record = (what: string) => {
    if (order.push(what) === 2) finish()
  }
  const events: ConnectionEvents = { onBytes: () => record('read'), onClose: () => {} }
  const listener = await transport.listen({ host: '127.0.0.1', port: 0 }, () => events)
  const connection = await transport.connect(listener.address, () => events)
  connection.write(Uint8Array.of(1)) // sent at the end of this turn, before the callback below
  setImmediate(() => {
    clock.schedule(BLOCKED_MS / 2, () => record('fired'))
    blockEventLoop(clock)
  })
  await both
  connection.abort(new Error('the test is over'))
  await listener.close()
  return order
}

test('a cancelled timer never fires, even if it was already due', async () => {
  const clock = new IoFirstClock()
  let hasFired = false
  await new Promise<void>((resolve) => {
    const cancel = clock.schedule(0, () => {
      hasFired = true
    })
    new RealClock().schedule(0, () => {
      cancel()
      setImmediate(resolve)
    })
    // The timers may have started in different milliseconds. Both must be due in the same turn of the event loop.
    blockEventLoop(clock)
  })
  expect(hasFired).toBe(false)
})
