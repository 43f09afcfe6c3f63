/** Splits the bytes of a connection into messages that a developer recognizes: Redis commands, HTTP requests, or plain text. */
import { isOpening } from '#sim/postgres/wire'
import { type Decompress, decodeHttp } from '#sim/report/http'
import { type Message, type Messages, printable } from '#sim/report/message'
import { decodePostgres } from '#sim/report/postgres'
import { decodeRedis } from '#sim/report/redis'
import type { Scripts } from '#sim/report/redis-text'

/** What one side of a connection wrote, write by write. */
type Writes = readonly Uint8Array[]

/** Recognizes the protocol by the client's first bytes. Bytes that don't follow it are shown as they were written. */
export function decodeConnection(
  requests: Writes,
  responses: Writes,
  scripts?: Scripts,
  decompress?: Decompress,
): Messages {
  const opening = printable(requests[0]?.subarray(0, 16) ?? new Uint8Array(), true)
  try {
    if (isOpening(requests[0] ?? new Uint8Array())) return decodePostgres(requests, responses)
    if (/^\*\d/.test(opening)) return decodeRedis(requests, responses, scripts)
    if (/^[A-Z-]{3,11} (?:\/|\*|http)/.test(opening)) return decodeHttp(requests, responses, decompress)
  } catch {
    // not that protocol after all
  }
  return { requests: decodeRaw(requests), responses: decodeRaw(responses) }
}

function decodeRaw(writes: Writes): readonly Message[] {
  let end = 0
  return writes.map((bytes) => {
    end += bytes.length
    return { start: end - bytes.length, end, text: printable(bytes) }
  })
}
