/** The sending half of a simulated connection. */
import { expect, test } from 'vitest'
import { RECEIVE_WINDOW_BYTES } from '#networking/transport/receiving-half'
import { SendingHalf } from '#networking/transport/sending-half'

test('a stream that ends exactly at the edge of the window sends its end once, and nothing after it', () => {
  const half = new SendingHalf()
  half.write(new Uint8Array(RECEIVE_WINDOW_BYTES))
  half.end()
  const ends: boolean[] = []
  for (let piece = half.nextPiece(); piece !== undefined; piece = half.nextPiece()) ends.push(piece.isEnd)
  expect(ends.indexOf(true)).toBe(ends.length - 1)
})
