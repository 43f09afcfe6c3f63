/**
 * The simulator makes a program's relative paths absolute before it uses them. Node repeats a path as it was given, in errors and
 * in some results, so this module puts the program's own form back.
 *
 * **A reported path takes the form of the argument that it comes from.** An error's `dest` and the second path of a filter come
 * from the second argument, and every other path from the first. Only the errors of `cp` don't say which of the two they mean.
 */
import type { Dir } from 'node:fs'
import { join, relative, resolve, sep } from 'node:path'
import { fileURLToPath } from 'node:url'
import { isPromise, isUint8Array } from 'node:util/types'
import { isWithin } from '#sim/disk/system-calls.node'
import type { FileCall } from '#sim/host-process.node'
import { findCallback, type NodeFunction } from '#sim/intercept/patches.node'

/** The number of characters that `mkdtemp` appends. */
const SUFFIX_LENGTH = 6
const SEPARATORS = sep === '/' ? /\/|$/g : /[\\/]|$/g

/** A path argument as the program gave it, and as the simulator uses it. */
interface Argument {
  readonly given: string
  readonly used: string
}

type Arguments = readonly [first: Argument | undefined, second: Argument | undefined]
type Restore = (path: string) => string

/** Calls `perform` with the arguments `given`, of which `paths` replace the first one or two. */
export function keepingRelativePaths(
  { method, style }: FileCall,
  given: readonly unknown[],
  paths: readonly unknown[],
  perform: (args: readonly unknown[]) => unknown,
): unknown {
  const args = [...paths, ...given.slice(paths.length)]
  if (paths.every((path, at) => path === given[at])) return perform(args)
  const both: Arguments = [argumentOf(given[0], paths[0]), argumentOf(given[1], paths[1])]
  if (method === 'cp' && typeof Object(args[2]).filter === 'function') args[2] = withFilter(Object(args[2]), both)
  const succeed = (result: unknown) => restoreResult(method, result, (path) => restorePath(method, path, both[0]))
  const fail = (error: unknown): never => {
    throw restoreError(method, error, both)
  }
  // A watcher's listener must keep its identity.
  const callback = style === 'callback' && !method.includes('watch') ? findCallback(args) : undefined
  const complete = (error: unknown, ...results: unknown[]) =>
    callback?.(restoreError(method, error, both), ...results.map(succeed))
  try {
    if (callback !== undefined) return perform(args.with(-1, complete))
    const result = perform(args)
    return isPromise(result) ? result.then(succeed, fail) : succeed(result)
  } catch (error) {
    return fail(error)
  }
}

/** Returns a string, a buffer or a file URL as a string, and undefined for anything else. */
export function pathOf(value: unknown): string | undefined {
  if (typeof value === 'string') return value
  if (isUint8Array(value)) return Buffer.from(value).toString()
  return Object(value).protocol === 'file:' ? fileURLToPath(Object(value).href) : undefined
}

function argumentOf(original: unknown, replacement: unknown): Argument | undefined {
  const used = pathOf(replacement)
  return used === undefined ? undefined : { given: pathOf(original) ?? used, used }
}

/** Derives a path from the program's argument in the way in which Node derived `path` from the simulator's. */
function restorePath(method: string, path: string, argument: Argument | undefined): string {
  if (argument === undefined || argument.given === argument.used) return path
  const { given, used } = argument
  if (method === 'mkdtemp') return given + path.slice(-SUFFIX_LENGTH)
  const route = relative(used, path)
  if (method === 'mkdir') return ancestorOf(given, route) ?? path
  if (path === used) return given
  if (method.startsWith('rm') && path.startsWith(used)) return given + path.slice(used.length)
  return join(given, route)
}

/** `mkdir` reaches a parent by cutting the path at a separator, and doesn't normalize it. */
function ancestorOf(given: string, route: string): string | undefined {
  const starts = Array.from(given.matchAll(SEPARATORS), ({ index }) => given.slice(0, index))
  return starts.find((start) => start !== '' && resolve(start) === resolve(given, route))
}

function restoreResult(method: string, result: unknown, restore: Restore): unknown {
  if (result === undefined) return result
  if (method === 'mkdtemp' || method === 'mkdir') return restoreName(result, restore)
  if (method === 'readdir' && Array.isArray(result)) return result.map((entry) => restoreEntry(entry, restore))
  return method === 'opendir' ? restoreDirectory(Object(result), restore) : result
}

function restoreName(name: unknown, restore: Restore): string | Buffer {
  return Buffer.isBuffer(name) ? Buffer.from(restore(String(name))) : restore(String(name))
}

function restoreEntry(entry: unknown, restore: Restore): unknown {
  const { parentPath } = Object(entry)
  if (parentPath !== undefined) Object(entry).parentPath = restoreName(parentPath, restore)
  return entry
}

function restoreDirectory(directory: Dir, restore: Restore): Dir {
  const read = directory.read.bind(directory)
  const readSync = directory.readSync.bind(directory)
  const iterate = directory[Symbol.asyncIterator].bind(directory)
  async function* entries() {
    for await (const entry of iterate()) yield restoreEntry(entry, restore)
  }
  return Object.assign(Object.defineProperty(directory, 'path', { value: restoreName(directory.path, restore) }), {
    read: (callback?: NodeFunction) =>
      callback === undefined
        ? read().then((entry) => restoreEntry(entry, restore))
        : read((error, entry) => callback(error, restoreEntry(entry, restore))),
    readSync: () => restoreEntry(readSync(), restore),
    entries,
    [Symbol.asyncIterator]: entries,
  })
}

function restoreError(method: string, error: unknown, [first, second]: Arguments): unknown {
  const fields: Record<string, unknown> = Object(error)
  const { path, dest, syscall, code } = fields
  // The errors of `cpSync` have their paths only in the message.
  if (path === undefined && String(code).startsWith('ERR_FS_') && first !== undefined && second !== undefined)
    return restoreMessage(fields, new Map([first, second].map(({ used, given }) => [used, given])))
  // Unless it calls the system's function, `realpath` makes its argument absolute itself.
  if (typeof path !== 'string' || (method === 'realpath' && syscall !== 'realpath')) return error
  const origin = method === 'cp' && dest === undefined ? closestTo(path, [first, second]) : first
  const givenPath = path === origin?.used ? origin.given : restorePath(method, path, origin)
  Reflect.set(fields, 'path', givenPath)
  if (fields.filename === path) fields.filename = givenPath
  const replacements = new Map([[path, givenPath]])
  if (typeof dest === 'string') {
    Reflect.set(fields, 'dest', restorePath(method, dest, second))
    replacements.set(`${path}' -> '${dest}`, `${givenPath}' -> '${fields.dest}`)
  } else if (method === 'cp' && origin !== undefined) {
    // The message may also name the same file on the other side.
    const other = (origin === first ? second : first) ?? origin
    const counterpart = path === origin.used ? other.used : join(other.used, relative(origin.used, path))
    replacements.set(counterpart, restorePath(method, counterpart, other))
  }
  return restoreMessage(fields, replacements)
}

function restoreMessage(error: Record<string, unknown>, replacements: ReadonlyMap<string, string>): unknown {
  const longestFirst = [...replacements].sort(([a], [b]) => b.length - a.length)
  const { message, stack } = error
  const restored = replaceEach(String(message), longestFirst)
  Reflect.set(error, 'message', restored)
  Reflect.set(
    error,
    'stack',
    String(stack).replace(String(message), () => restored),
  )
  return error
}

/** No replacement applies to the result of an earlier one. */
function replaceEach(text: string, [first, ...rest]: readonly (readonly [string, string])[]): string {
  if (first === undefined) return text
  const [before, after] = first
  return text
    .split(before)
    .map((part) => replaceEach(part, rest))
    .join(after)
}

/** Returns the deeper of the arguments of `cp` that contain a path. Any other path is a parent of the destination. */
function closestTo(path: string, [source, destination]: Arguments): Argument | undefined {
  const depthOf = (argument: Argument | undefined) =>
    argument && isWithin(resolve(argument.used), resolve(path)) ? resolve(argument.used).length : 0
  return depthOf(source) > depthOf(destination) ? source : destination
}

/** Returns the options of `cp` with a filter that gets the program's form of both paths. */
function withFilter(options: { readonly filter: NodeFunction }, [source, destination]: Arguments): object {
  const filter = (from: string, to: string) =>
    options.filter(restorePath('cp', from, source), restorePath('cp', to, destination))
  return { ...options, filter }
}
