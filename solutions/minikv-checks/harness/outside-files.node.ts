/**
 * Keeps a program from changing the real files outside its host's disk. It reads them directly until its first write there.
 * From then on, it works on a copy, which its host keeps until the run ends.
 */
import fs from 'node:fs'
import { parse } from 'node:path'
import { attempt, ShadowDisk } from '#minikv-checks/harness/shadow-disk.node'
import { flagsOf } from '#sim/disk/arguments.node'
import { Mount } from '#sim/disk/mount.node'
import { FIRST_DESCRIPTOR, isWithin } from '#sim/disk/system-calls.node'
import { type FileCall, type FileSystem, type HostProcess, outsideHosts } from '#sim/host-process.node'
import { callDisk, resolvePaths } from '#sim/process/files.node'

const { O_WRONLY, O_RDWR, O_CREAT, O_TRUNC } = fs.constants

/** The functions that only read. Any other counts as a write, including one that a later Node adds. */
const READS = /^(?:access|exists|l?stat|readdir|readlink|realpath)$/
/** The functions that stay with Node: a stream calls `open` later, and the others read in ways that a simulated disk lacks. */
const PASSED_ON = /^(?:create(?:Read|Write)Stream|glob|openAsBlob|opendir|statfs|(?:un)?watch(?:File)?)$/
/** Each disk of a process has this many descriptors, so that a descriptor tells its disk. */
const DESCRIPTORS_PER_DISK = 2 ** 25

export class OutsideFiles {
  readonly #folder: string
  /** By the root of the file system, of which Windows has several. */
  readonly #shadows = new Map<string, ShadowDisk>()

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
      call: (call, args, real) => {
        const [first] = args
        if (typeof first === 'number') {
          const mount = mounts[Math.floor((first - FIRST_DESCRIPTOR) / DESCRIPTORS_PER_DISK) - 1]
          return mount === undefined ? files.call(call, args, real) : callDisk(mount, call, args)
        }
        const paths = resolvePaths(process.cwd(), call, args)
        const shadow = this.#prepareShadow(call, paths, args[1])
        if (shadow === undefined) return files.call(call, args, real)
        return callDisk(mountOf(shadow), call, [...paths, ...args.slice(paths.length)])
      },
    }
  }

  /** Returns the copy that must handle a call, if one must. */
  #prepareShadow({ method }: FileCall, targets: readonly unknown[], options: unknown): ShadowDisk | undefined {
    const paths = targets.filter((each) => typeof each === 'string')
    const last = paths.at(-1)
    if (last === undefined || PASSED_ON.test(method)) return undefined
    // The host's disk rejects a call that also has a path outside it, except for `copyFile`, which comes back with that path.
    if (paths.some((path) => isWithin(this.#folder, path))) return undefined
    if (method === 'open' && isWithin(last, this.#folder)) return undefined // a sync of the disk's parent
    const { root } = parse(last)
    if (root === '' || (!this.#shadows.has(root) && isRead(method, options))) return undefined
    if (/^(?:open|(?:read|write|append)File)$/.test(method) && isDevice(last)) return undefined
    const shadow = this.#shadows.get(root) ?? new ShadowDisk(root)
    this.#shadows.set(root, shadow)
    const isRecursive = method === 'readdir' && Boolean(Object(options).recursive)
    for (const path of paths) if (isWithin(root, path)) shadow.prepare(path, isRecursive)
    return shadow
  }
}

function isRead(method: string, options: unknown): boolean {
  if (method !== 'open' && method !== 'readFile') return READS.test(method)
  const flags = method === 'readFile' ? Object(options).flag : typeof options === 'function' ? 'r' : options
  const bits = attempt(() => flagsOf(flags)) ?? O_WRONLY // the copy reports invalid flags
  return (bits & (O_WRONLY | O_RDWR | O_CREAT | O_TRUNC)) === 0
}

/** Whether a path is one such as `/dev/null` or `/dev/stderr`, which stores nothing. */
function isDevice(path: string): boolean {
  const stats = outsideHosts(() => attempt(() => fs.statSync(path)))
  return stats !== undefined && (stats.isCharacterDevice() || stats.isFIFO() || stats.isSocket())
}
