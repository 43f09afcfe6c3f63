/**
 * The simulator makes a program's relative paths absolute before it uses them. Node repeats a path as it was given, in errors and
 * in some results, so this module puts the program's own form back.
 */
import type { Dir } from 'node:fs'
import { join, relative, resolve } from 'node:path'
import { isPromise } from 'node:util/types'
import { isWithin } from '#sim/disk/system-calls.node'
import type { FileCall } from '#sim/host-process.node'
import { findCallback, type NodeFunction } from '#sim/intercept/patches.node'

/** The number of characters that `mkdtemp` appends. */
const SUFFIX_LENGTH = 6

/** A path as the program gave it, and as the simulator uses it. */
type Substitution = readonly [given: string, used: string]
type Restore = (path: string) => string

/** Calls `perform` with `used`, which are the arguments `given` with absolute paths. */
export function keepingRelativePaths(
  { method, style }: FileCall,
  given: readonly unknown[],
  used: readonly unknown[],
  perform: (args: readonly unknown[]) => unknown,
): unknown {
  const substitutions = used.flatMap((path, at): Substitution[] => {
    const original = given[at]
    if (typeof original !== 'string' || typeof path !== 'string') return []
    return original === path ? [] : [[original, path]]
  })
  // Node's own `realpath` reports absolute paths, and a watcher's listener must keep its identity.
  if (substitutions.length === 0 || /^realpath|watch/.test(method)) return perform(used)
  const restore: Restore = (path) => restorePath(method, path, substitutions)
  const args = method === 'cp' ? used.map((each, at) => (at === 2 ? withFilter(each, restore) : each)) : used
  const fail = (error: unknown): never => {
    throw restoreError(error, restore)
  }
  const callback = style === 'callback' ? findCallback(args) : undefined
  const complete = (error: unknown, ...results: unknown[]) =>
    callback?.(restoreError(error, restore), ...results.map((each) => restoreResult(method, each, restore)))
  try {
    if (callback !== undefined) return perform(args.with(-1, complete))
    const result = perform(args)
    if (isPromise(result)) return result.then((value) => restoreResult(method, value, restore), fail)
    return restoreResult(method, result, restore)
  } catch (error) {
    return fail(error)
  }
}

function restorePath(method: string, path: string, substitutions: readonly Substitution[]): string {
  for (const [given, used] of substitutions) {
    if (path === used) return given
    if (method === 'mkdtemp') return given + path.slice(-SUFFIX_LENGTH)
  }
  for (const [given, used] of substitutions) {
    if (isWithin(resolve(used), resolve(path))) return join(given, relative(used, path))
  }
  return path
}

function restoreResult(method: string, result: unknown, restore: Restore): unknown {
  if (result === undefined) return result
  if (method === 'mkdtemp')
    return Buffer.isBuffer(result) ? Buffer.from(restore(String(result))) : restore(String(result))
  if (method === 'readdir' && Array.isArray(result)) return result.map((entry) => restoreEntry(entry, restore))
  return method === 'opendir' ? restoreDirectory(Object(result), restore) : result
}

/** `path` is the earlier name of a `Dirent`'s `parentPath`. */
function restoreEntry(entry: unknown, restore: Restore): unknown {
  for (const key of ['parentPath', 'path']) {
    const { value } = Object.getOwnPropertyDescriptor(Object(entry), key) ?? {}
    if (typeof value === 'string') Reflect.set(Object(entry), key, restore(value))
  }
  return entry
}

function restoreDirectory(directory: Dir, restore: Restore): Dir {
  const read = directory.read.bind(directory)
  const readSync = directory.readSync.bind(directory)
  const iterate = directory[Symbol.asyncIterator].bind(directory)
  async function* entries() {
    for await (const entry of iterate()) yield restoreEntry(entry, restore)
  }
  return Object.assign(Object.defineProperty(directory, 'path', { value: restore(directory.path) }), {
    read: (callback?: NodeFunction) =>
      callback === undefined
        ? read().then((entry) => restoreEntry(entry, restore))
        : read((error, entry) => callback(error, restoreEntry(entry, restore))),
    readSync: () => restoreEntry(readSync(), restore),
    entries,
    [Symbol.asyncIterator]: entries,
  })
}

function restoreError(error: unknown, restore: Restore): unknown {
  const fields: Record<string, unknown> = Object(error)
  for (const key of ['path', 'dest']) {
    const path = fields[key]
    if (typeof path !== 'string') continue
    const restored = restore(path)
    Reflect.set(fields, key, restored)
    for (const text of ['stack', 'message']) fields[text] = String(fields[text]).replace(path, () => restored)
  }
  return error
}

/** Returns the options of `cp` with a filter that gets the program's form of both paths. */
function withFilter(options: unknown, restore: Restore): unknown {
  const { filter } = Object(options)
  if (typeof filter !== 'function') return options
  return { ...Object(options), filter: (from: string, to: string) => filter(restore(from), restore(to)) }
}
