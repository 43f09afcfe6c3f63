/** Values of a given size, and the limit on a directory's size. */
import { createHash } from 'node:crypto'
import type { Lab } from '#minikv-checks/harness/lab.node'
import { diskOf } from '#minikv-checks/single/disk-faults.node'
import { DiskFile } from '#sim/disk/file'
import { walk } from '#sim/disk/tree'

/** What the limit allows for each key, besides the key and its value. */
const KEY_OVERHEAD_BYTES = 100
const SLACK_BYTES = 64 * 1024
/** A snapshot that is in progress gets this long to finish. */
const SETTLE_MS = 1_000

/** Returns a value that depends only on `label`. No encoding has to escape it, and compression saves little. */
export function noise(label: string | number, length: number): string {
  return createHash('shake256', { outputLength: length }).update(String(label)).digest('base64url').slice(0, length)
}

/** Formats a size for people, as in "1.5 MB". */
export function showSize(bytes: number): string {
  if (bytes >= 1e6) return `${(bytes / 1e6).toFixed(1)} MB`
  return bytes >= 1e3 ? `${Math.round(bytes / 1e3)} KB` : `${bytes} bytes`
}

/** Returns the size of all files of a host. */
export function directoryBytes(lab: Lab, host?: string): number {
  let total = 0
  for (const [, entry] of walk(diskOf(lab, host).tree.root)) if (entry instanceof DiskFile) total += entry.bytes.length
  return total
}

/** What the size of a directory may depend on. */
export interface Contents {
  readonly keys: number
  /** The size of all keys and values. */
  readonly dataBytes: number
  /** The value of `--log-bytes`. */
  readonly logBytes: number
}

/** Returns the size that a directory may have. */
export function limitOf({ keys, dataBytes, logBytes }: Contents): number {
  return 4 * (dataBytes + keys * KEY_OVERHEAD_BYTES) + 4 * logBytes + SLACK_BYTES
}

/** Fails unless a host's directory is within its limit, or soon gets there. `when` begins the failure's sentence. */
export async function requireSmall(lab: Lab, when: string, contents: Contents, host?: string): Promise<void> {
  const limit = limitOf(contents)
  if (await lab.until(() => directoryBytes(lab, host) <= limit, SETTLE_MS)) return
  const size = `${host === undefined ? 'the' : `${host}'s`} directory holds ${showSize(directoryBytes(lab, host))}`
  const seen = `${when}, ${size}, for ${showSize(contents.dataBytes)} of data. The limit is ${showSize(limit)}.`
  lab.fail("the directory's size depends on the data, not on the number of writes", seen)
}
