/** The limits on the size, the memory and the time of request bodies. */
import { IncomingMessage } from 'node:http'
import { Socket } from 'node:net'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { BodyReader } from '#key-value-service/http/body-reader.node'
import { AdmissionController } from '#key-value-service/limits/admission-control'

const BYTES_MAX = 100_000
let uploads: AdmissionController

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  uploads = new AdmissionController(BYTES_MAX)
})
afterEach(() => void vi.useRealTimers())

/** Starts to read a body, which is chunked if it has no length. `events` has `continue`, and a length or a refusal. */
function upload(length?: number) {
  const request = new IncomingMessage(new Socket())
  request.headers = length === undefined ? { 'transfer-encoding': 'chunked' } : { 'content-length': `${length}` }
  const events: (string | number)[] = []
  let free = () => {}
  new BodyReader(uploads).read(
    request,
    BYTES_MAX,
    () => events.push('continue'),
    (body, release) => {
      events.push(typeof body === 'string' ? body : body.length)
      free = release
    },
  )
  const send = (...lengths: readonly number[]) => {
    for (const each of lengths) request.emit('data', Buffer.alloc(each))
    request.emit('end')
    request.emit('close')
  }
  return { request, events, send, free: () => free() }
}

test.each([
  [BYTES_MAX, [BYTES_MAX - 1, 1], ['continue', BYTES_MAX]],
  [BYTES_MAX + 1, [], ['too long']],
  [undefined, [BYTES_MAX - 1, 1], ['continue', BYTES_MAX]],
  [undefined, [BYTES_MAX, 1, 1], ['continue', 'too long']],
])('a body with the length %s and the chunks %j leads to %j, and returns its memory', (length, chunks, expected) => {
  const { events, send, free } = upload(length)
  send(...chunks)
  free()
  expect([events, uploads.bytes, vi.getTimerCount()]).toEqual([expected, 0, 0])
})

test('a body over 64 KiB waits until an earlier request has its response, and a smaller one does not', () => {
  const first = upload()
  first.send(1)
  const [large, small] = [upload(65_537), upload(65_536)]
  expect([large.events, small.events]).toEqual([[], ['continue']])
  first.free()
  expect(large.events).toEqual(['continue'])
})

test('a client that disconnects during its body returns its memory, and the request has no effect', () => {
  const { request, events } = upload(5)
  request.emit('data', Buffer.alloc(4))
  request.emit('close')
  expect([events, uploads.bytes, vi.getTimerCount()]).toEqual([['continue'], 0, 0])
})

test('a body must arrive within 30 seconds', () => {
  const { events, send } = upload(5)
  vi.advanceTimersByTime(29_999)
  expect(events).toEqual(['continue'])
  vi.advanceTimersByTime(1)
  send(5)
  expect(events).toEqual(['continue', 'too slow'])
})
