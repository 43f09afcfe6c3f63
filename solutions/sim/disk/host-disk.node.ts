/** `sim.disk`: what a test can do to a host's disk. */
import { dirname, resolve } from 'node:path'
import type { HostDisk } from '#sim/api'
import { flagsOf } from '#sim/disk/arguments.node'
import type { Disk } from '#sim/disk/disk'
import { DiskFile } from '#sim/disk/file'
import { isWithin, SystemCalls } from '#sim/disk/system-calls.node'
import { Directory, walk } from '#sim/disk/tree'
import { requireInteger, requireOptions, requireText, show } from '#sim/options'

/** What the handle needs from the run. */
export interface DiskOwner {
  hasStarted(): boolean
  wallMs(): number
  powerFailure(losesAll: boolean): void
}

/** Returns the test's handle. Its methods don't use `this`. */
export function createHostDisk(disk: Disk, owner: DiskOwner): HostDisk {
  const calls = new SystemCalls(disk, owner.wallMs)
  const fail = (kind: 'writes' | 'syncs', count: number, method: string) => {
    if (count !== Infinity) requireInteger(count, `the argument of ${method}`, 0)
    const which =
      count === Infinity ? `all ${kind}` : `the next ${count === 1 ? kind.slice(0, -1) : `${count} ${kind}`}`
    if (count > 0) disk.record('fault', `will fail ${which}`)
    else if (disk.failing[kind] > 0) disk.record('repair', `stops failing ${kind}`)
    disk.failing[kind] = count
  }
  return {
    get pendingSyncs() {
      return disk.pendingSyncs.size
    },
    powerFailure: (options = {}) => {
      requireOptions(options, ['loseAll'], 'powerFailure')
      const { loseAll = false } = options
      if (typeof loseAll !== 'boolean') throw new TypeError(`loseAll must be true or false, got ${show(loseAll)}`)
      owner.powerFailure(loseAll)
    },
    failWrites: (count) => fail('writes', count, 'failWrites'),
    failSyncs: (count) => fail('syncs', count, 'failSyncs'),
    delaySyncs: (byMs) => {
      if (typeof byMs !== 'number' || !(byMs >= 0))
        throw new RangeError(`the argument of delaySyncs must be a number of at least 0, got ${show(byMs)}`)
      if (byMs > 0) disk.record('fault', byMs === Infinity ? 'stalls its syncs' : `takes ${byMs} ms longer to sync`)
      else if (disk.syncDelayMs > 0) disk.record('repair', 'syncs at the usual speed')
      disk.syncDelayMs = byMs
    },
    files: () => listFiles(disk),
    read: (path) => {
      const entry = calls.find(pathOn(disk, path))
      if (entry instanceof DiskFile) return Buffer.from(entry.bytes)
      const files = listFiles(disk).join(', ') || 'none'
      throw new RangeError(`the disk of ${disk.host} has no file ${show(path)}; its files are: ${files}`)
    },
    write: (path, content) => {
      if (typeof content !== 'string' && !ArrayBuffer.isView(content))
        throw new TypeError(`the content of ${show(path)} must be a string or a Uint8Array, got ${show(content)}`)
      writeDurably(calls, pathOn(disk, path), typeof content === 'string' ? Buffer.from(content) : content)
      // A program may rightly refuse to start after this, which is an error only before any fault.
      if (owner.hasStarted()) disk.record('fault', `has its file ${path} written by the test`)
    },
  }
}

function listFiles({ tree }: Disk): string[] {
  return [...walk(tree.root)].flatMap(([path, entry]) => (entry instanceof DiskFile ? [path] : [])).sort()
}

function pathOn({ host, folder }: Disk, given: string): string {
  requireText(given, 'the path of a file')
  const path = resolve(folder, given)
  if (!isWithin(folder, path)) throw new RangeError(`${show(given)} is outside ${folder}, the disk of ${host}`)
  return path
}

function writeDurably(calls: SystemCalls, path: string, bytes: Uint8Array): void {
  const { folder, tree } = calls.disk
  if (path !== folder) calls.mkdirs(dirname(path), 0o777)
  calls.close(calls.open(path, flagsOf('w'), 0o666))
  for (let each = path; isWithin(folder, each); each = dirname(each)) {
    const entry = calls.find(each)
    if (entry instanceof Directory) tree.beginSync(entry)()
    if (!(entry instanceof DiskFile)) continue
    entry.write(0, bytes)
    entry.beginSync()()
  }
}
