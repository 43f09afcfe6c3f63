/**
 * Reads the `--operator` file, which a node uses to verify the operator's token. The file contains only the token's
 * SHA-256 digest, so the token cannot be recovered from the file.
 */
import { readFileSync } from 'node:fs'
import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js'
import { UsageError } from '#key-value-service/address'
import { errorMessage } from '#message-passing/error-message'

/** A valid operator file is short, so any bytes beyond this limit are ignored. */
const BYTES_MAX = 10_000

/**
 * Returns the digests in a file, one per line. The file name that `sha256sum` prints after a digest is ignored. Throws
 * a `UsageError` if the file is invalid. The error never quotes the content, which may be the token itself.
 */
export function readOperatorDigests(path: string): readonly string[] {
  const text = legacyHookDecode(read(path))
  const lines = text.split(/\r?\n/).filter((line) => line.trim() !== '')
  const digests = lines.flatMap((line) => /^\s*\\?([0-9a-f]{64})(?:\s|$)/i.exec(line)?.[1]?.toLowerCase() ?? [])
  if (digests.length > 0 && digests.length === lines.length) return digests
  throw new UsageError(
    `--operator ${path} is ${lines.length === 0 ? 'empty' : 'invalid'}: it must contain the SHA-256 of a token, as 64 hexadecimal digits`,
  )
}

function read(path: string): Uint8Array {
  try {
    return readFileSync(path).subarray(0, BYTES_MAX)
  } catch (error) {
    throw new UsageError(`cannot read --operator ${path}: ${errorMessage(error)}`)
  }
}
