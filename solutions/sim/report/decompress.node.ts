/** Decodes the body of an HTTP message that has a `Content-Encoding`. */
import { brotliDecompressSync, constants, unzipSync } from 'node:zlib'

const BODY_BYTES_MAX = 1_024 * 1_024

/** Returns the body unchanged if it is damaged or too large, or if the encoding is unknown. A stream may be unfinished. */
export function decompress(body: Uint8Array, encoding: string): Uint8Array {
  const maxOutputLength = BODY_BYTES_MAX
  try {
    if (encoding === 'br')
      return brotliDecompressSync(body, { maxOutputLength, finishFlush: constants.BROTLI_OPERATION_FLUSH })
    if (/^(?:(?:x-)?gzip|deflate)$/.test(encoding))
      return unzipSync(body, { maxOutputLength, finishFlush: constants.Z_SYNC_FLUSH })
  } catch {
    // the report shows its length and checksum
  }
  return body
}
