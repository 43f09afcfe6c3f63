import { expect, test } from 'vitest'
import { crc32c } from '#serialization/checksum'
import { PAYLOAD_BYTES_MAX } from '#serialization/record'
import { fileOf, filled, headerOf, joined, summaryOf } from '../fixtures/log-file.ts'

test('a record above the size limit is corrupt, even if it is complete and its checksums match', () => {
  const payload = new Uint8Array(PAYLOAD_BYTES_MAX + 1).fill(1)
  const first = fileOf(filled(2))
  const file = joined(first, headerOf(payload.length, crc32c(payload)), payload)
  expect(summaryOf(file), 'encodeRecord would have rejected the second record').toBe(
    `1 records, corrupt at ${first.length}`,
  )
})
