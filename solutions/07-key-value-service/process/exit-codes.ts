/** Maps a fatal error to a one-line message and an exit code. */

import { UsageError } from '#key-value-service/address'
import { EngineFailed } from '#key-value-service/config/storage-layout'
import { DirectoryRefused, toDirectoryError } from '#key-value-service/process/data-directory-errors'
import { isDiskFull } from '#key-value-service/replica/full-disk'
import { UnreadableCommand } from '#key-value-service/replica/log-command'
import { UnsupportedFormat } from '#key-value-service/store/snapshot'
import { CertificateRefused } from '#networking/certificate'
import { ListenFailed } from '#networking/transport'
import { SnapshotCorrupt } from '#raft/disk/snapshot-file'
import { WalCorrupt, WalFailed } from '#raft/disk/wal-errors'

/** A node's exit codes. Scripts rely on them, so their meanings never change. */
export const EXIT = {
  /** A graceful shutdown. */
  stopped: 0,
  /** A bug in this program. */
  unforeseen: 1,
  /** An invalid command line or setting. */
  usage: 2,
  /** The data directory was refused. */
  directory: 3,
  /** An address is in use, or does not belong to this machine. */
  address: 4,
  /** A write to the disk failed. */
  disk: 5,
  /** The log is corrupt, or a newer release wrote it. */
  log: 6,
  /** The node's certificate was rejected, before any connection was made. */
  certificate: 7,
  /** The external store, such as etcd, is unreachable. */
  engine: 8,
} as const

/** The message to print, and the exit code. */
export interface Failure {
  readonly exitCode: number
  readonly line: string
  /** Whether the node can restart as soon as its disk has free space. */
  readonly isDiskFull: boolean
}

/** The system calls and the error codes that identify a file's error even if it has no path. */
const FILE_CALLS = ['open', 'fstat', 'fsync', 'fdatasync', 'ftruncate', 'fchmod']
const FILE_CODES = ['EIO', 'EISDIR', 'EROFS', 'EFBIG']

/** The advice for a full disk. A supervisor may restart the node automatically. */
const FREE_SPACE = 'Free some space on that disk so that the node can restart'

/** The advice for a damaged file. Each node's files differ, so the other nodes have no copy of it. */
const WITHOUT_COPY =
  'Without one, replace the node while a majority is running (docs/handbook/replacing-a-node.md), or else restore a backup (docs/handbook/disaster-recovery.md)'

/**
 * Returns the message and exit code for an error. `path` is the data directory, which is needed because the log's
 * errors contain file names relative to it.
 */
export function exitStatusOf(error: unknown, path: string): Failure {
  return { ...describeFailure(error, path), isDiskFull: isDiskFull(error) }
}

function describeFailure(error: unknown, path: string): Omit<Failure, 'isDiskFull'> {
  if (error instanceof UsageError) return { exitCode: EXIT.usage, line: error.message }
  if (error instanceof DirectoryRefused) return { exitCode: EXIT.directory, line: error.message }
  if (error instanceof CertificateRefused) return { exitCode: EXIT.certificate, line: error.message }
  if (error instanceof EngineFailed) return { exitCode: EXIT.engine, line: error.message }
  if (error instanceof ListenFailed) return { exitCode: EXIT.address, line: error.message }
  if (error instanceof WalFailed) {
    return { exitCode: EXIT.disk, line: `${path}/${error.message}. ${remedyFor(error.cause)}` }
  }
  if (error instanceof WalCorrupt) {
    const remedy = 'Restore the file from a copy that has all of its records'
    return { exitCode: EXIT.log, line: `${path}/${error.message}. ${remedy}. ${WITHOUT_COPY}` }
  }
  if (error instanceof SnapshotCorrupt) {
    const remedy = 'Restore this file from an intact copy'
    return { exitCode: EXIT.log, line: `${path}: ${error.message}. ${remedy}. ${WITHOUT_COPY}` }
  }
  if (error instanceof UnsupportedFormat) {
    return { exitCode: EXIT.log, line: `${path} was written by a newer release: ${error.message}` }
  }
  if (error instanceof UnreadableCommand) {
    return { exitCode: EXIT.log, line: `${path} has an entry that can't be read: ${error.message}` }
  }
  if (error instanceof Error && isDiskFull(error)) {
    return { exitCode: EXIT.disk, line: `${path} can't be written: ${error.message}. ${FREE_SPACE}` }
  }
  if (error instanceof Error && isFileError(error))
    return describeFailure(toDirectoryError(pathOfError(error, path), error), path)
  return { exitCode: EXIT.unforeseen, line: error instanceof Error ? (error.stack ?? error.message) : String(error) }
}

/** Sockets, pipes, name lookups and child processes have system errors too, and a restart may cure those. */
function isFileError(error: Error): boolean {
  const { syscall, code, path } = Object(error)
  if (typeof syscall !== 'string' || syscall.startsWith('spawn')) return false
  return path !== undefined || FILE_CALLS.includes(syscall) || FILE_CODES.includes(code)
}

/**
 * Returns the path to report for a system error. That is the data directory if the affected file is inside it, and
 * otherwise the file's own path.
 */
function pathOfError(error: Error, directory: string): string {
  const file = 'path' in error && typeof error.path === 'string' ? error.path : directory
  return directory !== '' && file.startsWith(directory) ? directory : file
}

/**
 * Returns the advice to show the operator after a failed write. A failed write leaves the log intact, but a disk that
 * has failed once is likely to fail again.
 */
function remedyFor(cause: unknown): string {
  if (isDiskFull(cause)) return FREE_SPACE
  return 'Check the disk before you restart the node'
}
