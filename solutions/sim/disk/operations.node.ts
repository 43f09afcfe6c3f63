/**
 * The functions of `node:fs` on a simulated disk. Each is written once, as a generator that yields wherever the disk takes time.
 * `mount.node.ts` runs it to the end for a synchronous call, and waits at each `yield` for a callback or a promise. A generator
 * checks its arguments before its first `yield`, as Node does.
 */
import { constants, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import {
  direntOf,
  encodedName,
  flagsOf,
  optionsOf,
  permissionsOf,
  positionOf,
  rangeOf,
  SYNCED_WRITES,
  statsOf,
  throwIfAborted,
  toBytes,
  viewsOf,
} from '#sim/disk/arguments.node'
import { checkedInteger, fileError, invalidType, invalidValue } from '#sim/disk/errors.node'
import { DiskFile } from '#sim/disk/file'
import { FIRST_DESCRIPTOR, isWithin, type SystemCalls } from '#sim/disk/system-calls.node'
import { Directory, type Entry, walk } from '#sim/disk/tree'

/** A call in progress. It yields `access`, or the name of the file that it syncs. */
export type Steps<Result = unknown> = Generator<'access' | { readonly syncs: string }, Result, void>

/** An absolute path, or a descriptor. */
export type Target = string | number

/** The first argument has been resolved, and so has the second if it is a path. The others are as the program gave them. */
type Operation = (calls: SystemCalls, target: never, ...rest: never[]) => Steps

/** An operation that consists of one access. */
function* access<Result>(act: () => Result): Steps<Result> {
  yield 'access'
  return act()
}

function open(calls: SystemCalls, path: string, flags: unknown, mode?: unknown): Steps<number> {
  const [bits, permissions] = [flagsOf(flags), permissionsOf(mode ?? 0o666)]
  return access(() => calls.open(path, bits, permissions))
}

function* sync(calls: SystemCalls, descriptor: number, syscall: string): Steps<void> {
  const { entry, name } = calls.opened(descriptor, syscall)
  if (entry.number === 0) return // a directory above the disk's folder, whose path would differ between machines
  const finish = calls.disk.beginSync(entry, name)
  yield { syncs: name }
  if (!finish()) throw fileError('EIO', [syscall])
}

function* writeBytes(calls: SystemCalls, descriptor: number, bytes: Uint8Array, position?: number): Steps<number> {
  yield 'access'
  const length = calls.write(descriptor, bytes, position)
  if (calls.opened(descriptor, 'write').flags & SYNCED_WRITES) yield* sync(calls, descriptor, 'write')
  return length
}

function write(calls: SystemCalls, descriptor: number, data: unknown, ...rest: unknown[]): Steps<number> {
  if (typeof data !== 'string') return writeBytes(calls, descriptor, ...rangeOf(data, rest))
  return writeBytes(calls, descriptor, toBytes(data, optionsOf(rest[1])), positionOf(rest[0]))
}

function readInto(calls: SystemCalls, descriptor: number, views: readonly Uint8Array[], position?: number) {
  return access(() => {
    let length = 0
    for (const view of views.filter((each) => each.length > 0)) {
      const bytes = calls.read(descriptor, view.length, position === undefined ? undefined : position + length)
      view.set(bytes)
      length += bytes.length
    }
    return length
  })
}

/** Uses a descriptor as it is, and opens and closes a path. */
function* withFile<Result>(
  calls: SystemCalls,
  target: Target,
  [flags, mode]: readonly unknown[],
  use: (descriptor: number) => Steps<Result>,
): Steps<Result> {
  if (typeof target === 'number') return yield* use(target)
  const descriptor = yield* open(calls, target, flags, mode)
  try {
    return yield* use(descriptor)
  } finally {
    calls.close(descriptor)
  }
}

function readFile(calls: SystemCalls, target: Target, given?: unknown): Steps<Buffer | string> {
  const options = optionsOf(given)
  return withFile(calls, target, [options.flag], (descriptor) =>
    access(() => {
      throwIfAborted(options)
      const bytes = Buffer.from(calls.read(descriptor, Infinity))
      return options.encoding && options.encoding !== 'buffer' ? bytes.toString(options.encoding) : bytes
    }),
  )
}

function writeFile(calls: SystemCalls, target: Target, data: unknown, given: unknown, flag = 'w'): Steps<void> {
  const options = optionsOf(given)
  const bytes = toBytes(data, options)
  return (function* () {
    throwIfAborted(options)
    yield* withFile(calls, target, [options.flag ?? flag, options.mode], function* (descriptor) {
      for (let done = 0; done < bytes.length;) done += yield* writeBytes(calls, descriptor, bytes.subarray(done))
      if (options.flush) yield* sync(calls, descriptor, 'fsync')
    })
  })()
}

function truncate(calls: SystemCalls, target: Target, size: unknown = 0): Steps<void> {
  const length = Math.max(0, checkedInteger(size, 'len', Number.MIN_SAFE_INTEGER))
  return withFile(calls, target, ['r+'], (descriptor) => access(() => calls.truncate(descriptor, length)))
}

/** One of the two files may be on the real disk. */
function* copyFile(calls: SystemCalls, from: string, to: string, mode?: number): Steps<void> {
  const [isFromDisk, isToDisk] = [from, to].map((path) => isWithin(calls.disk.folder, path))
  const flag = (mode ?? 0) & constants.COPYFILE_EXCL ? 'wx' : 'w'
  const bytes = isFromDisk ? yield* readFile(calls, from) : readFileSync(from)
  if (!isToDisk) writeFileSync(to, bytes, { flag })
  else if (flag === 'wx' || calls.find(from) !== calls.find(to) || !isFromDisk)
    yield* writeFile(calls, to, bytes, { flag })
}

function entryOf(calls: SystemCalls, target: Target, syscall: string): Entry {
  return typeof target === 'number' ? calls.opened(target, syscall).entry : calls.lookUp(target, [syscall, target])
}

function stat(syscall: string) {
  return (calls: SystemCalls, target: Target, given?: unknown) => {
    const options = optionsOf(given)
    const mayBeMissing = options.throwIfNoEntry === false && typeof target === 'string'
    return access(() =>
      mayBeMissing && calls.find(target) === undefined ? undefined : statsOf(entryOf(calls, target, syscall), options),
    )
  }
}

/** Permissions are stored but not enforced, and owners are ignored. */
function setter(syscall: string, change: (...values: unknown[]) => Partial<Entry>) {
  return (calls: SystemCalls, target: Target, ...values: unknown[]) => {
    const fields = change(...values)
    return access(() => void Object.assign(entryOf(calls, target, syscall), fields))
  }
}

const chmod = setter('chmod', (mode) => ({ permissions: permissionsOf(mode) }))
const chown = setter('chown', () => ({}))
const utimes = setter('utime', (_, time) => {
  const modifiedMs = Math.round(Number(time) * (typeof time === 'object' ? 1 : 1000))
  if (!Number.isFinite(modifiedMs)) throw invalidType('time', 'a Date or a time in seconds', time)
  return { modifiedMs }
})

function mkdir(calls: SystemCalls, path: string, given?: unknown): Steps<string | undefined> {
  const { recursive, mode } = typeof given === 'object' ? optionsOf(given) : { recursive: false, mode: given }
  const permissions = permissionsOf(mode ?? 0o777)
  return access(() => (recursive ? calls.mkdirs(path, permissions) : void calls.mkdir(path, permissions)))
}

function mkdtemp(calls: SystemCalls, prefix: string, given?: unknown): Steps {
  const options = optionsOf(given)
  return access(() => {
    const pathOf = (number: number) => prefix + number.toString(36).padStart(6, '0')
    let number = 0
    while (calls.find(pathOf(number)) !== undefined) number++
    calls.mkdir(pathOf(number), 0o700, ['mkdtemp', `${prefix}XXXXXX`])
    return encodedName(pathOf(number), options)
  })
}

function readdir(calls: SystemCalls, path: string, given?: unknown): Steps {
  const options = optionsOf(given)
  return access(() => {
    const directory = entryOf(calls, path, 'scandir')
    if (directory instanceof DiskFile) throw fileError('ENOTDIR', ['scandir', path])
    const { walkThroughLinks } = calls.disk
    const entries = [...(options.recursive ? (walkThroughLinks?.(path) ?? walk(directory)) : directory.entries)].sort(
      ([a], [b]) => (a < b ? -1 : 1),
    )
    return entries.map(([relative, entry]) => {
      if (!options.withFileTypes) return encodedName(join(relative), options)
      const name = relative.slice(relative.lastIndexOf('/') + 1)
      return direntOf(encodedName(name, options), entry, join(path, relative, '..'))
    })
  })
}

/** Removing the disk's own folder empties it. */
function rm(calls: SystemCalls, path: string, given?: unknown): Steps<void> {
  const { force, recursive } = optionsOf(given)
  const remove = (each: string, entry: Entry) => {
    if (entry instanceof DiskFile) return calls.remove(each, 'unlink')
    for (const [name, child] of [...entry.entries]) remove(join(each, name), child)
    if (each !== calls.disk.folder) calls.remove(each, 'rmdir')
  }
  return access(() => {
    if (force && calls.find(path) === undefined) return
    const entry = entryOf(calls, path, 'lstat')
    if (entry instanceof Directory && !recursive)
      throw Object.assign(fileError('EISDIR', ['rm', path]), { code: 'ERR_FS_EISDIR' })
    remove(path, entry)
  })
}

function rmdir(calls: SystemCalls, path: string, given?: unknown): Steps<void> {
  const { recursive } = optionsOf(given)
  if (recursive !== undefined) throw invalidValue('options.recursive', recursive, 'is no longer supported')
  return access(() => calls.remove(path, 'rmdir'))
}

/** Whether a value is the descriptor of a file on a simulated disk, open or not. */
export function isSimulatedDescriptor(value: unknown): value is number {
  return typeof value === 'number' && value >= FIRST_DESCRIPTOR
}

/** By the name of Node's callback function. */
export const OPERATIONS: Readonly<Record<string, Operation>> = {
  open,
  close: (calls, descriptor: number) => access(() => calls.close(descriptor)),
  read: (calls, descriptor: number, buffer: unknown, ...rest: unknown[]) => {
    const [view, position] = rangeOf(buffer, rest)
    return readInto(calls, descriptor, [view], position)
  },
  readv: (calls, descriptor: number, buffers: unknown, position: unknown) =>
    readInto(calls, descriptor, viewsOf(buffers), positionOf(position)),
  write,
  writev: (calls, descriptor: number, buffers: unknown, position: unknown) =>
    writeBytes(calls, descriptor, Buffer.concat(viewsOf(buffers)), positionOf(position)),
  fsync: (calls, descriptor: number) => sync(calls, descriptor, 'fsync'),
  fdatasync: (calls, descriptor: number) => sync(calls, descriptor, 'fdatasync'),
  readFile,
  writeFile: (calls, target: Target, data: unknown, options: unknown) => writeFile(calls, target, data, options),
  appendFile: (calls, target: Target, data: unknown, options: unknown) => writeFile(calls, target, data, options, 'a'),
  ...{ truncate, ftruncate: truncate, copyFile, mkdir, mkdtemp, readdir, rm, rmdir },
  ...{ stat: stat('stat'), lstat: stat('lstat'), fstat: stat('fstat') },
  ...{
    chmod,
    fchmod: chmod,
    lchmod: chmod,
    chown,
    fchown: chown,
    lchown: chown,
    utimes,
    futimes: utimes,
    lutimes: utimes,
  },
  exists: (calls, path: string) => access(() => calls.find(path) !== undefined),
  access: (calls, path: string) => access(() => void entryOf(calls, path, 'access')),
  realpath: (calls, path: string, options: unknown) =>
    access(() => entryOf(calls, path, 'lstat') && encodedName(path, optionsOf(options))),
  readlink: (calls, path: string, options: unknown) =>
    access(() => {
      const entry = entryOf(calls, path, 'readlink')
      if (entry instanceof DiskFile && entry.linkTarget) return encodedName(entry.linkTarget, optionsOf(options))
      throw fileError('EINVAL', ['readlink', path])
    }),
  rename: (calls, from: string, to: string) => access(() => calls.rename(from, to)),
  link: (calls, from: string, to: string) => access(() => calls.link(from, to)),
  unlink: (calls, path: string) => access(() => calls.remove(path, 'unlink')),
}
