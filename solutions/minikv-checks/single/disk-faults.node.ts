/** Faults that are aimed at what the program does with its disk. */
import type { Lab } from '#minikv-checks/harness/lab.node'
import type { Disk } from '#sim/disk/disk'
import { DiskFile } from '#sim/disk/file'

/** How a process is ended. After `power failure`, the seed decides what remains of the unsynced bytes. */
export type Crash = 'kill' | 'power failure' | 'total loss'

/** The contents of all files, by path. */
export type Files = ReadonlyMap<string, Buffer>

/** Ends the program's process. */
export function crash(lab: Lab, how: Crash): void {
  if (how === 'kill') lab.program().kill()
  else lab.program().powerFailure({ loseAll: how === 'total loss' })
}

/** Returns the inside of a host's disk. By default, that is the first host. */
export function diskOf(lab: Lab, host?: string): Disk {
  const disk = lab.world.disks.get(lab.program(host).name)
  if (disk === undefined) throw new Error('the program has no disk')
  return disk
}

/**
 * Calls `before` ahead of each write and each sync, until the returned function is called. If `before` ends the process, the call
 * has no effect. Unlike a timer, this can strike between two synchronous calls.
 */
export function beforeDiskCalls(
  lab: Lab,
  before: (call: 'write' | 'sync', path: string) => void,
  host?: string,
): () => void {
  const [disk, program] = [diskOf(lab, host), lab.program(host)]
  const { admitWrite, beginSync } = disk
  const survives = (call: 'write' | 'sync', path: string) => {
    before(call, path)
    return program.isRunning
  }
  disk.admitWrite = (...args) => (survives('write', args[0]) ? admitWrite.apply(disk, args) : undefined)
  disk.beginSync = (...args) => (survives('sync', args[1]) ? beginSync.apply(disk, args) : () => false)
  return () => void Object.assign(disk, { admitWrite, beginSync })
}

/** Whether a write or a sync has failed on the host's disk in this run. */
export function hasDiskFailed({ world }: Lab, host: string): boolean {
  return world.recording.some(
    (entry) => entry.kind === 'note' && entry.host === host && /^(?:fails to|writes only) /.test(entry.text),
  )
}

/** Makes the next write stop one byte short, and the one after it fail. Earlier records of a batch then reach the file whole. */
export function runOutOfSpace(lab: Lab): void {
  const disk = diskOf(lab)
  const { admitWrite } = disk
  disk.admitWrite = (path, length) => {
    disk.admitWrite = admitWrite
    disk.note(`writes only ${length - 1} of ${length} bytes to ${path}: the disk is full`)
    lab.program().disk.failWrites(1)
    return Math.max(0, length - 1)
  }
}

/** Makes the next sync fail after it has saved the bytes. An error doesn't say how far a sync got. */
export function failSyncAfterSaving(lab: Lab): void {
  const disk = diskOf(lab)
  const { beginSync } = disk
  disk.beginSync = (...args) => {
    disk.beginSync = beginSync
    const finish = beginSync.apply(disk, args)
    return () => {
      if (finish()) disk.note('gets EIO from that sync, although the bytes are saved')
      return false
    }
  }
}

/** Makes the next sync of a file fail as on Linux: its bytes stay readable, and later syncs succeed without saving them. */
export function failSyncKeepingCache(lab: Lab): void {
  const disk = diskOf(lab)
  const { beginSync } = disk
  disk.beginSync = (entry, path) => {
    if (!(entry instanceof DiskFile)) return beginSync.call(disk, entry, path)
    disk.beginSync = beginSync
    return () => {
      entry.abandonUnsynced()
      lab.noteFault(`the sync of ${path} fails; its bytes stay only in the cache`)
      return false
    }
  }
}

/** Makes opening, reading and writing take up to `durationMs`, so that commands arrive during them. */
export function slowDownAccess(lab: Lab, durationMs: number): void {
  const disk = diskOf(lab)
  const { drawLatencyMs } = disk
  const random = lab.world.random.fork('slow disk')
  disk.drawLatencyMs = (kind) =>
    drawLatencyMs.call(disk, kind) + (kind === 'access' ? random.uniform() * durationMs : 0)
}

/** Returns a copy of the program's files. */
export function readFiles(lab: Lab): Files {
  const { disk } = lab.program()
  return new Map(disk.files().map((path) => [path, Buffer.from(disk.read(path))]))
}

/** Replaces a file. The caller says in the story what that stands for. */
export function replaceFile(lab: Lab, path: string, bytes: Uint8Array): void {
  const { length } = lab.world.recording
  lab.program().disk.write(path, bytes)
  lab.world.recording.length = length
}
