import { expect, test } from 'vitest'
import { Random } from '#message-passing/random'
import { crc32c } from '#serialization/checksum'

test('the eight-byte fast path gives the same checksum as byte-by-byte calls, at any alignment', () => {
  const random = new Random(1)
  const all = Uint8Array.from({ length: 600 }, () => random.integer(0, 255))
  for (let from = 0; from < 9; from++) {
    let sum = 7
    for (let to = from + 1; to <= all.length; to++) {
      sum = crc32c(all.subarray(to - 1, to), sum)
      expect(crc32c(all.subarray(from, to), 7), `bytes ${from} to ${to}`).toBe(sum)
    }
  }
})
