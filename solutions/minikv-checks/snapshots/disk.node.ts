/** Faults that are aimed at a snapshot. They know no file names or formats, so one may miss its aim. */
import type { Lab } from '#minikv-checks/harness/lab.node'
import { beforeDiskCalls, diskOf } from '#minikv-checks/single/disk-faults.node'
import { directoryBytes, showSize } from '#minikv-checks/snapshots/sizes.node'
import { DiskFile } from '#sim/disk/file'
import { walk } from '#sim/disk/tree'

/** A sync that takes at least this long appears in the story. */
const LONG_SYNC_MS = 100

/** A `change` creates, renames or removes a file. */
export type DiskCall = 'write' | 'sync' | 'change'

/** The options of `aimAtSnapshot`. */
export interface AimOptions {
  /** Other kinds of call don't count. */
  readonly only?: DiskCall
  /** Only a call that creates a file counts, as the first of most snapshots does. */
  readonly isCreation?: boolean
  /** Keeps the call out of the story. */
  readonly isQuiet?: boolean
}

/** A fault that waits for its disk call. */
export interface Aim {
  readonly hasStruck: boolean
  /** Ends the wait. Aims and `slowDownSyncs` must end in the reverse order of their starts. */
  stop(): void
}

/**
 * Calls `before` ahead of each disk call that is not a plain append to the log, or its sync, until the returned function is
 * called. The log is the file that the host writes first, unless it changes a directory before that.
 */
function beforeSnapshotCalls(lab: Lab, host: string, before: (call: DiskCall, action: string) => void): () => void {
  const { tree, folder } = diskOf(lab, host)
  const { change } = tree
  let log: string | undefined
  let bytes = directoryBytes(lab, host)
  let isRewriting = false
  const onCall = (call: 'write' | 'sync', path: string) => {
    const previousBytes = bytes
    bytes = directoryBytes(lab, host)
    if (call === 'write') log ??= path
    isRewriting ||= bytes < previousBytes
    const isAppend = path === log && !isRewriting
    if (call === 'sync') isRewriting = false
    if (!isAppend) before(call, `${call} ${path === folder ? 'the directory' : path}`)
  }
  const stop = beforeDiskCalls(lab, onCall, host)
  tree.change = (description, ...edits) => {
    log ??= ''
    const action = description
      .replace(/^the creation of/, 'create')
      .replace(/^the renaming of/, 'rename')
      .replace(/^the removal of/, 'remove')
    before('change', action)
    if (lab.program(host).isRunning) change.call(tree, description, ...edits)
  }
  return () => {
    stop()
    tree.change = change
  }
}

/**
 * Calls `strike` ahead of the host's `atCall`th disk call for snapshots, counted from 1. If `strike` ends the process,
 * the call has no effect.
 */
export function aimAtSnapshot(
  lab: Lab,
  host: string,
  atCall: number,
  strike: () => void,
  { only, isCreation, isQuiet }: AimOptions = {},
): Aim {
  let calls = 0
  const stop = beforeSnapshotCalls(lab, host, (call, action) => {
    if (isCreation && !action.startsWith('create')) return
    if ((only !== undefined && call !== only) || ++calls !== atCall) return
    if (!isQuiet) lab.note(`${host} is about to ${action}`)
    strike()
  })
  return {
    get hasStruck() {
      return calls >= atCall
    },
    stop,
  }
}

/** Reports each rename and truncation while `isEnabled` returns true, until the returned function is called. */
export function noteFileChanges(lab: Lab, host: string, isEnabled: () => boolean): () => void {
  const known = new Map<DiskFile, { readonly path: string; readonly bytes: number }>()
  return lab.afterEachEvent(() => {
    for (const [path, file] of walk(diskOf(lab, host).tree.root)) {
      if (!(file instanceof DiskFile)) continue
      const [before, bytes] = [known.get(file), file.bytes.length]
      known.set(file, { path, bytes })
      if (before === undefined || !isEnabled()) continue
      if (path !== before.path && file.links === 1) lab.note(`${host} renames ${before.path} to ${path}`)
      if (bytes < before.bytes) lab.note(`${host} truncates ${path} from ${before.bytes} to ${bytes} bytes`)
    }
  })
}

/** Makes the host's next asynchronous disk call take `durationMs` longer. */
export function hangNextCall(lab: Lab, host: string, durationMs: number): void {
  const disk = diskOf(lab, host)
  const { drawLatencyMs } = disk
  lab.noteFault(`the next disk call of ${host} takes ${durationMs / 1_000} s`)
  disk.drawLatencyMs = (kind) => {
    disk.drawLatencyMs = drawLatencyMs
    return drawLatencyMs.call(disk, kind) + durationMs
  }
}

/**
 * Makes each sync last as long as the file's unsynced bytes take at `bytesPerMs`, until the returned function is called.
 * A synchronous call takes no simulated time, so the process is paused after a long one.
 */
export function slowDownSyncs(lab: Lab, host: string, bytesPerMs: number): () => void {
  const { world } = lab
  const disk = diskOf(lab, host)
  const { beginSync, drawLatencyMs } = disk
  /** The duration of the sync that has just begun. Only an asynchronous call takes it. */
  let owedMs = 0
  const take = () => {
    const durationMs = owedMs
    owedMs = 0
    return durationMs
  }
  disk.beginSync = (entry, path) => {
    const ranges = entry instanceof DiskFile ? entry.unsyncedRanges : []
    const bytes = ranges.reduce((sum, [start, end]) => sum + end - start, 0)
    owedMs = bytes / bytesPerMs
    if (owedMs >= LONG_SYNC_MS)
      lab.note(`${host} syncs ${showSize(bytes)} of ${path}, which takes ${(owedMs / 1_000).toFixed(1)} s`)
    const finish = beginSync.call(disk, entry, path)
    return () => {
      const [blockedMs, process] = [take(), world.process(host)]
      if (blockedMs >= LONG_SYNC_MS && process !== undefined && !world.isPaused(host)) {
        world.pause(host)
        world.at(world.nowMs + blockedMs, () => world.process(host) === process && world.resume(host))
      }
      return finish()
    }
  }
  disk.drawLatencyMs = (kind) => drawLatencyMs.call(disk, kind) + (kind === 'sync' ? take() : 0)
  return () => void Object.assign(disk, { beginSync, drawLatencyMs })
}
