/** How a node drains its client connections at shutdown. */
import { expect, test } from 'vitest'
import { SHUTTING_DOWN } from '#key-value-service/limits/request-server'
import { ABORT_AFTER_MS } from '#key-value-service/process/drain'
import { respApi } from '#key-value-service/redis/connection'
import type { OutcomeCallback, Service } from '#key-value-service/service'
import { macrotask } from '#message-passing/macrotask'
import { VirtualClock } from '#message-passing/virtual-clock'
import { OpenConnections } from '#networking/server/open-connections'
import type { Connection, ConnectionEvents } from '#networking/transport'

/** Connects a client whose requests the test completes. It closes when the node does. */
function connected() {
  const actions: string[] = []
  const clients = new OpenConnections()
  const clock = new VirtualClock()
  const pending: OutcomeCallback[] = []
  const service: Service = {
    update: (_, settle) => pending.push(settle),
    query: (_, settle) => pending.push(settle),
    read: (_, settle) => pending.push(settle),
    status: { id: 'a', members: ['a'], role: 'leader', leader: 'a', term: 1, commitIndex: 0, appliedIndex: 0 },
  }
  const accept = respApi(service, { clock, memoryBytes: () => 0 })
  let events: ConnectionEvents | undefined
  const connection: Connection = {
    remote: 'a client',
    unsentBytes: 0,
    write: (bytes) => actions.push(new TextDecoder().decode(bytes).trim()) > 0,
    end: () => {
      actions.push('end')
      queueMicrotask(() => events?.onClose(undefined))
    },
    abort: ({ message }) => actions.push(message),
    pause: () => {},
    resume: () => {},
  }
  events = clients.track(accept)(connection)
  const send = (text: string) => events?.onBytes(new TextEncoder().encode(text))
  return {
    notes: actions,
    asked: pending,
    clock,
    send,
    answer: () => pending.shift()?.({ kind: 'done' }),
    close: () => clients.end(clock, ABORT_AFTER_MS, new Error(SHUTTING_DOWN)),
  }
}

test('pending requests get their replies before the connection closes, and later requests are not read', async () => {
  const { notes: actions, asked: pending, clock, send, answer, close } = connected()
  send('SET one 1\r\nSET two 2\r\nSET thr')
  const closed = close()
  send('ee 3\r\nSET four 4\r\n')
  answer()
  await macrotask()
  expect(actions).toEqual(['+OK'])
  answer()
  await closed
  expect(actions).toEqual(['+OK', '+OK', 'end'])
  expect(clock.pending, 'no timer is left').toBe(0)
  expect(pending, 'no other request was submitted').toEqual([])
})

test('an idle client is disconnected at once', async () => {
  const { notes: actions, close } = connected()
  await close()
  expect(actions).toEqual(['end'])
})

test('a connection whose request never completes is aborted in the end', async () => {
  const { notes: actions, clock, send, close } = connected()
  send('SET one 1\r\n')
  const closed = close()
  await clock.advance(ABORT_AFTER_MS - 1)
  expect(actions).toEqual([])
  await clock.advance(1)
  await closed
  expect(actions).toEqual(['this node is shutting down'])
})
