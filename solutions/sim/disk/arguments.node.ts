/** Reads the arguments of `node:fs` in all their forms, and builds its result objects. */
import fs, { constants } from 'node:fs'
import { checkedInteger, invalidType, invalidValue } from '#sim/disk/errors.node'
import { DiskFile } from '#sim/disk/file'
import type { Entry } from '#sim/disk/tree'
import { outsideHosts } from '#sim/host-process.node'

const { O_RDONLY, O_WRONLY, O_RDWR, O_CREAT, O_EXCL, O_TRUNC, O_APPEND, S_IFREG, S_IFDIR, S_IFLNK } = constants
/** Windows has no constant for it, so this is Linux's. */
const O_SYNC = constants.O_SYNC ?? 0x10_1000
const BLOCK_BYTES = 4096
/** For each kind of entry, its bits in a mode, and libuv's type of directory entry. */
const KINDS = {
  file: { mode: S_IFREG, dirent: 1 },
  directory: { mode: S_IFDIR, dirent: 2 },
  link: { mode: S_IFLNK, dirent: 3 },
}

/** The flags that make each write a sync too. */
export const SYNCED_WRITES: number = O_SYNC | (constants.O_DSYNC ?? 0)

/** The options of all functions. Each function reads those that Node documents for it. */
export interface Options {
  readonly encoding?: BufferEncoding | 'buffer' | null
  readonly flag?: unknown
  readonly mode?: unknown
  readonly flush?: boolean
  readonly signal?: AbortSignal
  readonly recursive?: boolean
  readonly force?: boolean
  readonly withFileTypes?: boolean
  readonly bigint?: boolean
  readonly throwIfNoEntry?: boolean
}

/** A string stands for the encoding. */
export function optionsOf(value: unknown): Options {
  if (!['string', 'object', 'undefined'].includes(typeof value))
    throw invalidType('options', 'a string or an object', value)
  const options: Options = typeof value === 'string' ? Object({ encoding: value }) : Object(value)
  const { encoding } = options
  if (encoding && encoding !== 'buffer' && !Buffer.isEncoding(encoding)) throw invalidValue('encoding', encoding)
  return options
}

/** Returns the bits for a string such as `a+`. The default is `r`. */
export function flagsOf(flags: unknown): number {
  if (typeof flags === 'number') return flags
  const text = flags ?? 'r'
  if (typeof text !== 'string' || !/^(?:rs?|sr|[wa]x?|x[wa]|as|sa)\+?$/.test(text)) throw invalidValue('flags', flags)
  const letters = { w: O_CREAT | O_TRUNC, a: O_CREAT | O_APPEND, x: O_EXCL, s: O_SYNC }
  const access = text.endsWith('+') ? O_RDWR : text.includes('r') ? O_RDONLY : O_WRONLY
  return Object.entries(letters).reduce((all, [letter, bits]) => (text.includes(letter) ? all | bits : all), access)
}

/** Reads a mode, which is a number or a string of octal digits. */
export function permissionsOf(mode: unknown): number {
  const number = typeof mode === 'string' && /^[0-7]+$/.test(mode) ? Number.parseInt(mode, 8) : mode
  return checkedInteger(number, 'mode', 0, 2 ** 32 - 1) & 0o7777
}

/** Anything but a number of at least 0 stands for the descriptor's own position. */
export function positionOf(position: unknown): number | undefined {
  const number = typeof position === 'bigint' ? Number(position) : position
  return typeof number === 'number' && Number.isSafeInteger(number) && number >= 0 ? number : undefined
}

/** Returns a buffer's bytes without copying them. */
export function viewOf(buffer: unknown): Uint8Array {
  if (!ArrayBuffer.isView(buffer)) throw invalidType('buffer', 'an instance of Buffer, TypedArray, or DataView', buffer)
  return new Uint8Array(buffer.buffer, buffer.byteOffset, buffer.byteLength)
}

/** Reads the buffers of `readv` or `writev`, without copying them. */
export function viewsOf(buffers: unknown): readonly Uint8Array[] {
  if (!Array.isArray(buffers)) throw invalidType('buffers', 'an array of buffers', buffers)
  return buffers.map(viewOf)
}

/** Encodes a string, in UTF-8 by default. A buffer is not copied. */
export function toBytes(data: unknown, { encoding }: Options): Uint8Array {
  if (typeof data === 'string') return Buffer.from(data, encoding && encoding !== 'buffer' ? encoding : 'utf8')
  if (ArrayBuffer.isView(data)) return viewOf(data)
  throw invalidType('data', 'of type string or an instance of Buffer, TypedArray, or DataView', data)
}

/** Reads `buffer, offset, length, position` or `buffer, options`. Returns that part of the buffer, and the file position. */
export function rangeOf(buffer: unknown, rest: readonly unknown[]): readonly [Uint8Array, number | undefined] {
  const view = viewOf(buffer)
  const [first, second, third] = rest
  const given =
    typeof first === 'object' && first !== null ? Object(first) : { offset: first, length: second, position: third }
  const offset = checkedInteger(given.offset ?? 0, 'offset', 0, view.length)
  const length = checkedInteger(given.length ?? view.length - offset, 'length', 0, view.length - offset)
  return [view.subarray(offset, offset + length), positionOf(given.position)]
}

/** Throws Node's `AbortError`, with the signal's reason as its cause. */
export function throwIfAborted({ signal }: Options): void {
  if (!signal?.aborted) return
  const error = new Error('The operation was aborted', { cause: signal.reason })
  throw Object.assign(error, { name: 'AbortError', code: 'ABORT_ERR' })
}

/** Returns a file name in the encoding that the caller has asked for. */
export function encodedName(name: string, { encoding }: Options): string | Buffer {
  return encoding === 'buffer' ? Buffer.from(name) : Buffer.from(name).toString(encoding ?? 'utf8')
}

/** Returns an instance of Node's own class, for `readdir` with `withFileTypes`. */
export function direntOf(name: string | Buffer, entry: Entry, parentPath: string): fs.Dirent {
  return Reflect.construct(fs.Dirent, [name, KINDS[kindOf(entry)].dirent, parentPath])
}

/** The times of access and of change equal the time of modification. */
export function statsOf(entry: Entry, { bigint }: Options): fs.Stats | fs.BigIntStats {
  const isFile = entry instanceof DiskFile
  const size = isFile ? entry.size : BLOCK_BYTES
  const fields: Record<string, number | bigint | Date> = {}
  const numbers = {
    ...{ dev: 0, mode: KINDS[kindOf(entry)].mode | entry.permissions, nlink: isFile ? entry.links : 2, rdev: 0 },
    ...{ uid: process.getuid?.() ?? 0, gid: process.getgid?.() ?? 0, ino: entry.number },
    ...{ size, blksize: BLOCK_BYTES, blocks: Math.ceil(size / BLOCK_BYTES) * (BLOCK_BYTES / 512) },
  }
  for (const [name, value] of Object.entries(numbers)) fields[name] = bigint ? BigInt(value) : value
  for (const name of ['atime', 'mtime', 'ctime', 'birthtime']) {
    const ms = name === 'birthtime' ? entry.createdMs : entry.modifiedMs
    fields[name] = new Date(ms)
    Object.defineProperty(fields, `${name}Instant`, { get: () => Temporal.Instant.fromEpochMilliseconds(ms) })
    fields[`${name}Ms`] = bigint ? BigInt(ms) : ms
    if (bigint) fields[`${name}Ns`] = BigInt(ms) * 1_000_000n
  }
  // Node doesn't export the class of `BigIntStats`.
  const prototype = bigint
    ? Object.getPrototypeOf(outsideHosts(() => fs.statSync(process.execPath, { bigint })))
    : fs.Stats.prototype
  return Object.setPrototypeOf(fields, prototype)
}

function kindOf(entry: Entry): keyof typeof KINDS {
  if (!(entry instanceof DiskFile)) return 'directory'
  return entry.linkTarget === undefined ? 'file' : 'link'
}
