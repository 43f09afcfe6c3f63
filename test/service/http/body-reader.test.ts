/** The limits on the size and the memory of request bodies. */
import { IncomingMessage } from 'node:http'
import { Socket } from 'node:net'
import { beforeEach, expect, onTestFinished, test } from 'vitest'
import { BodyReader } from '#key-value-service/http/body-reader.node'
import { AdmissionController } from '#key-value-service/limits/admission-control'
import { virtualTimeouts } from './virtual-timeouts.ts'

const BYTES_MAX = 100_000
let uploads: AdmissionController

beforeEach(() => {
  uploads = new AdmissionController(BYTES_MAX)
})

/** Starts to read a body, which is chunked if it has no length. `events` has `continue`, and a length or a refusal. */
function upload(length?: number) {
  const request = new IncomingMessage(new Socket())
  request.headers = length === undefined ? { 'transfer-encoding': 'chunked' } : { 'content-length': `${length}` }
  onTestFinished(() => void request.emit('close')) // cancels the reader's timer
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
  expect([events, uploads.bytes]).toEqual([expected, 0])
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
  expect([events, uploads.bytes]).toEqual([['continue'], 0])
})

test('a client that disconnects while its body waits takes no memory afterwards', () => {
  const first = upload()
  first.send(1)
  const { request, events } = upload(65_537)
  request.destroyed = true
  first.free()
  expect([events, uploads.bytes]).toEqual([[], 0])
})

test('a body has 30 s to arrive, however steadily its client sends', async () => {
  const clock = virtualTimeouts()
  const [prompt, slow] = [upload(5), upload(5)]
  await clock.advance(29_999)
  prompt.send(5)
  slow.request.emit('data', Buffer.alloc(4))
  await clock.advance(1)
  slow.send(1)
  expect([prompt.events, slow.events]).toEqual([
    ['continue', 5],
    ['continue', 'too slow'],
  ])
})
