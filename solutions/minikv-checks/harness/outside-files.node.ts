/**
 * Keeps a program from changing the real files outside its host's disk. It works on a copy, which its host keeps until the run
 * ends. **Node gets only the calls that can change no file, and whose result the copy can't have changed:** reads by path before
 * the first write, and calls on devices. Every `open` of a file goes to the copy, because any descriptor can change a mode.
 */
import fs from 'node:fs'
import { dirname, parse, sep } from 'node:path'
import { Readable } from 'node:stream'
import { attempt, ShadowDisk } from '#minikv-checks/harness/shadow-disk.node'
import { ShadowFile } from '#minikv-checks/harness/shadow-file.node'
import { flagsOf } from '#sim/disk/arguments.node'
import { DiskFile } from '#sim/disk/file'
import { FileHandle } from '#sim/disk/file-handle.node'
import { Mount } from '#sim/disk/mount.node'
import { FIRST_DESCRIPTOR, isWithin } from '#sim/disk/system-calls.node'
import { Directory } from '#sim/disk/tree'
import { type FileCall, type FileSystem, type HostProcess, outsideHosts } from '#sim/host-process.node'
import type { NodeFunction } from '#sim/intercept/patches.node'
import { callDisk, resolvePaths } from '#sim/process/files.node'
import { keepingRelativePaths, pathOf } from '#sim/process/relative-paths.node'

const { O_WRONLY, O_RDWR, O_CREAT, O_TRUNC, R_OK } = fs.constants

/** The functions that only read. Any other counts as a write, including one that a later Node adds. */
const READS = /^(?:access|exists|l?stat|statfs|openAsBlob|readdir|readlink|realpath)$/
/** The exceptions, which stay with Node: a stream calls `open` later, and the others read in ways that the copy lacks. */
const PASSED_ON = /^(?:create(?:Read|Write)Stream|glob|opendir|(?:un)?watch(?:File)?)$/
/** The functions that act on a symbolic link itself. */
const ON_LINKS = /^(?:link|unlink|rename|rm|rmdir)$/
/** These do too, unless the path ends like `link/` or `link/.`. */
const ON_BARE_LINKS = /^(?:lstat|lchmod|lchown|lutimes|readlink)$/
const DIRECTORY_ENDING = sep === '/' ? /\/\.?$/ : /[\\/]\.?$/
/** The functions whose result depends on a directory's entries. */
const LISTS = /^(?:readdir|rename|rmdir)$/
const SETS_ATTRIBUTES = /^f(?:chmod|chown|utimes)$/
/** Each disk of a process has this many descriptors, so that a descriptor tells its disk. */
const DESCRIPTORS_PER_DISK = 2 ** 25

export class OutsideFiles {
  readonly #folder: string
  /** By the root of the file system, of which Windows has several. */
  readonly #shadows = new Map<string, ShadowDisk>()
  #usesCopy = false

  /** `folder` is that of the host's own disk. */
  constructor(folder: string) {
    this.#folder = folder
  }

  /** Returns the file system for one process of the host. It passes on to `files` what the copy doesn't handle. */
  wrap(host: HostProcess, files: FileSystem): FileSystem {
    const mounts: Mount[] = []
    const mountOf = ({ disk }: ShadowDisk): Mount => {
      const known = mounts.find(({ folder }) => folder === disk.folder)
      if (known !== undefined) return known
      const mount = new Mount(host, disk, FIRST_DESCRIPTOR + (mounts.length + 1) * DESCRIPTORS_PER_DISK)
      mounts.push(mount)
      return mount
    }
    return {
      changedText: (path) => this.#changedText(path),
      call: (call, args, real) => {
        const [first] = args
        if (typeof first === 'number') {
          const mount = mounts[Math.floor((first - FIRST_DESCRIPTOR) / DESCRIPTORS_PER_DISK) - 1]
          return mount === undefined ? files.call(call, args, harmless(call, real)) : callDisk(mount, call, args)
        }
        const paths = resolvePaths(process.cwd(), call, args)
        const shadow = this.#shadowFor(call, paths, args[1])
        if (shadow === undefined) return files.call(call, args, harmless(call, real))
        const located = paths.map((path) => prepare(shadow, call, path, args))
        return keepingRelativePaths(call, args, located, (used) => callCopy(mountOf(shadow), call, used, real))
      },
    }
  }

  /** Returns the copy that must handle a call, if one must. */
  #shadowFor({ method }: FileCall, targets: readonly unknown[], options: unknown): ShadowDisk | undefined {
    const paths = targets.filter((each) => typeof each === 'string')
    const last = paths.at(-1)
    if (last === undefined || PASSED_ON.test(method)) return undefined
    // The host's disk rejects a call that also has a path outside it, except for `copyFile`, which comes back with that path.
    if (paths.some((path) => isWithin(this.#folder, method === 'mkdtemp' ? `${path}X` : path))) return undefined
    if (method === 'open' && isWithin(last, this.#folder)) return undefined // a sync of the disk's parent
    const { root } = parse(last)
    if (root === '' || (/^(?:open|(?:read|write|append)File)$/.test(method) && isDevice(last))) return undefined
    // Even a descriptor for reading can change an attribute, which counts as a write.
    this.#usesCopy ||= !isRead(method, options) || this.#shadows.get(root)?.hasChangedAttributes() === true
    if (!this.#usesCopy && !(method === 'open' && isReadable(last))) return undefined
    const shadow = this.#shadows.get(root) ?? new ShadowDisk(root)
    this.#shadows.set(root, shadow)
    return shadow
  }

  #changedText(file: string): string | undefined {
    const place = this.#shadows.get(parse(file).root)?.locate(file, true)
    if (!(place?.entry instanceof DiskFile)) return undefined
    if (place.entry instanceof ShadowFile && place.entry.isSameAs(place.path)) return undefined
    return new TextDecoder().decode(place.entry.bytes)
  }
}

/** Copies what a call can see at a path, and returns the path without symbolic links. */
function prepare(
  shadow: ShadowDisk,
  { method }: FileCall,
  target: unknown,
  [given, options]: readonly unknown[],
): unknown {
  if (typeof target !== 'string' || !isWithin(shadow.disk.folder, target)) return target
  if (method === 'mkdtemp') return shadow.locate(`${target}X`, false).path.slice(0, -1)
  const followsLast = ON_BARE_LINKS.test(method) ? DIRECTORY_ENDING.test(pathOf(given) ?? '') : !ON_LINKS.test(method)
  const { path, entry } = shadow.locate(target, followsLast)
  if (entry instanceof Directory && LISTS.test(method)) shadow.list(entry, Boolean(Object(options).recursive))
  return path
}

/** Performs a call on the copy, which has three functions more than a simulated disk. */
function callCopy(mount: Mount, call: FileCall, args: readonly unknown[], real: NodeFunction): unknown {
  const [path, ...rest] = args
  if (call.method === 'statfs' && mount.callSync('exists', [path])) return real(closestReal(String(path)), ...rest)
  if (call.method === 'statfs') return callDisk(mount, { ...call, method: 'stat' }, args) // for its error
  if (call.method === 'openAsBlob') {
    const blob = new Blob([Object(mount.callSync('readFile', [path]))], Object(rest[0]))
    return call.style === 'sync' ? blob : Promise.resolve(blob)
  }
  const result = callDisk(mount, call, args)
  return call.method === 'open' && call.style === 'promise' ? Promise.resolve(result).then(withWebStream) : result
}

function withWebStream(handle: unknown): unknown {
  if (!(handle instanceof FileHandle)) return handle
  const readableWebStream = () => Readable.toWeb(handle.createReadStream({ autoClose: false }))
  return Object.assign(handle, { readableWebStream })
}

function closestReal(path: string): string {
  return attempt(() => fs.existsSync(path)) || dirname(path) === path ? path : closestReal(dirname(path))
}

/** Returns Node's function for a call. A real descriptor, such as a terminal's, ignores a change of its attributes. */
function harmless({ method, style }: FileCall, real: NodeFunction): NodeFunction {
  if (SETS_ATTRIBUTES.test(method))
    return (...args) => (style === 'callback' ? process.nextTick(Object(args.at(-1)), null) : undefined)
  // Node's function would get a descriptor of the copy from `openSync`, and pass that to the operating system.
  if (method === 'readFile' && style === 'sync') return (...args) => outsideHosts(() => real(...args))
  if (method !== 'open' || style !== 'promise') return real
  const ignore = async () => {}
  return async (...args) => Object.assign(Object(await real(...args)), { chmod: ignore, chown: ignore, utimes: ignore })
}

function isReadable(path: string): boolean {
  const succeeds = () => {
    fs.accessSync(path, R_OK)
    return true
  }
  return attempt(succeeds) ?? false
}

function isRead(method: string, options: unknown): boolean {
  if (method !== 'open' && method !== 'readFile') return READS.test(method)
  const flags = method === 'readFile' ? Object(options).flag : typeof options === 'function' ? 'r' : options
  const bits = attempt(() => flagsOf(flags)) ?? O_WRONLY // the copy reports invalid flags
  return (bits & (O_WRONLY | O_RDWR | O_CREAT | O_TRUNC)) === 0
}

/** Whether a path is one such as `/dev/null` or `/dev/stderr`, which stores nothing. */
function isDevice(path: string): boolean {
  const stats = attempt(() => fs.statSync(path))
  return stats !== undefined && (stats.isCharacterDevice() || stats.isFIFO() || stats.isSocket())
}
