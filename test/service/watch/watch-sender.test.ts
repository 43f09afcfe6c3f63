/** How a watch writes to its WebSocket. */
import { EventEmitter } from 'node:events'
import { expect, test } from 'vitest'
import type { WebSocket } from 'ws'
import { WatchSender } from '#key-value-service/http/watch-sender.node'
import { ClientMemory } from '#key-value-service/limits/client-memory'
import { VirtualClock } from '#message-passing/virtual-clock'

/** A client that reads only when the test calls `read`. Each frame counts as 300,000 unread bytes. */
function slowClient() {
  const events: string[] = []
  const memory = new ClientMemory({ clock: new VirtualClock() })
  let onSent = () => {}
  const socket = Object.assign(new EventEmitter(), {
    OPEN: 1,
    readyState: 1,
    bufferedAmount: 0,
    send(text: string, { fin } = { fin: true }, done = () => {}) {
      events.push(fin ? `${text}.` : text)
      socket.bufferedAmount += 300_000
      onSent = done
    },
    close: () => events.push('closed'),
  })
  const sender = new WatchSender(socket as unknown as WebSocket, 'client', memory, () => events.push('resumed')) // it uses only these members
  const read = () => {
    socket.bufferedAmount = 0
    onSent()
  }
  return { events, memory, socket, sender, read }
}

function* twoChunks(): Generator<string, string> {
  yield 'first'
  return 'second'
}

test('a message waits for a slow client, and the watch resumes when the client has read all of it', () => {
  const { events, sender, read } = slowClient()
  expect([sender.sendChunks(twoChunks(), 10), ...events]).toEqual([false, 'first'])
  read()
  expect(events).toEqual(['first', 'second.'])
  read()
  sender.end('stopping', 'reason')
  expect(events).toEqual(['first', 'second.', 'resumed', 'reason.', 'closed'])
})

test('the reason for an end never interrupts a message, and a closed watch holds no memory', () => {
  const { events, memory, socket, sender } = slowClient()
  sender.sendChunks(twoChunks(), 10)
  expect(memory.measure().output).toBe(300_010)
  sender.end('stopping', 'reason')
  socket.emit('close')
  expect([events, memory.measure().output]).toEqual([['first', 'closed'], 0])
})

test('a large message waits while the output of the node is full, and continues when there is room', async () => {
  const { events, memory, sender } = slowClient()
  const hog = memory.open({ remote: '', outputBytes: () => memory.quarterBytes, stateBytes: () => 0, evict() {} })
  hog.update()
  expect([sender.sendChunks(twoChunks(), 20_000), ...events]).toEqual([false])
  hog.close()
  await undefined
  expect(events).toEqual(['first'])
})

test('a watcher that does not read is disconnected without a message when the memory runs out', () => {
  const { events, memory, socket, sender } = slowClient()
  Object.assign(socket, { terminate: () => events.push('terminated') })
  sender.sendChunks(twoChunks(), memory.quarterBytes)
  for (const _ of ['one', 'other'])
    memory.open({ remote: '', outputBytes: () => 0, stateBytes: () => memory.quarterBytes, evict() {} }).update()
  expect(events).toEqual(['first', 'terminated'])
})
