import { expect, test } from 'vitest'
import {
  ConnectionLimit,
  connectionLimitFor,
  REJECT_LINGER_MS,
  REJECTING_MAX,
  withConnectionLimit,
} from '#key-value-service/limits/connection-limit'
import { VirtualClock } from '#message-passing/virtual-clock'
import type { Connection, ConnectionEvents } from '#networking/transport'

function started(count: number) {
  const clock = new VirtualClock()
  const limit = new ConnectionLimit(count)
  const accept = withConnectionLimit(limit, clock, () => ({ onBytes() {}, onClose() {} }))
  /** Connects a client. */
  const connect = () => {
    const actions: string[] = []
    const connection: Connection = {
      remote: 'a client',
      unsentBytes: 0,
      write: (bytes) => actions.push(new TextDecoder().decode(bytes)) > 0,
      end: () => void actions.push('end'),
      abort: ({ message }) => void actions.push(message),
      pause() {},
      resume() {},
    }
    const events: ConnectionEvents = accept(connection)
    return { acts: actions, leave: () => events.onClose(undefined) }
  }
  return { clock, places: limit, connect }
}

test('a client above the limit gets an error and is disconnected, and a client that leaves frees its slot', () => {
  const { connect } = started(2)
  const [first, second, third] = [connect(), connect(), connect()]
  expect([first.acts, second.acts]).toEqual([[], []])
  expect(third.acts).toEqual(['-ERR max number of clients reached\r\n', 'end'])
  third.leave()
  first.leave()
  expect(connect().acts).toEqual([])
  expect(connect().acts).toHaveLength(2)
})

test('clients of all protocols share the limit', () => {
  const { places: limit, connect } = started(1)
  expect(limit.tryAcquire(), 'over HTTP').toBe(true)
  expect(connect().acts).toHaveLength(2)
  limit.release()
  expect(connect().acts).toEqual([])
})

test('a rejected client that stays connected is aborted, and excess rejected clients are aborted at once', async () => {
  const { clock, connect } = started(1)
  connect()
  const late = Array.from({ length: REJECTING_MAX + 1 }, connect)
  expect(late.at(-1)?.acts).toEqual(['1 clients are connected'])
  await clock.advance(REJECT_LINGER_MS)
  expect(late[0]?.acts.at(-1)).toBe('1 clients are connected')
})

test('a process with a low open-file limit reserves some descriptors for itself', () => {
  expect([connectionLimitFor(Infinity), connectionLimitFor(1_024), connectionLimitFor(100)]).toEqual([10_000, 924, 50])
})

test('rejected clients that have left make room for the next one to get its error', () => {
  const { clock, connect } = started(0)
  for (let count = 0; count < REJECTING_MAX; count++) connect().leave()
  expect([clock.pending, connect().acts]).toEqual([0, ['-ERR max number of clients reached\r\n', 'end']])
})
