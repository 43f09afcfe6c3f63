/** The reasons why a node refuses to start on a data directory. A refusal never modifies the directory. */

/** The machine-readable reason for a refusal. */
export type DirectoryFault =
  /** The directory belongs to another cluster or another node, or was created for other members. */
  | 'OTHER_CLUSTER'
  | 'OTHER_NODE'
  | 'OTHER_MEMBERS'
  /** The directory was created with a different number of shards or replicas. */
  | 'OTHER_SHARDS'
  /** The node has run with authentication, and was started without it. */
  | 'NEEDS_AUTHENTICATION'
  /** A newer release wrote the directory. */
  | 'NEWER_FORMAT'
  /** A file in the directory is not in the format that this program writes. */
  | 'DAMAGED'
  /** The log or `cluster.json` is missing, so the node's votes and acknowledged entries are unknown. */
  | 'LOST'
  /** The peers have recorded a different directory for this node, or this directory is an outdated copy of that one. */
  | 'STRANGER'
  /** The node was removed from the cluster. */
  | 'REMOVED'
  /** Another process holds the directory's lock. */
  | 'IN_USE'
  /** A system error: the path is a file, permissions are missing, or the disk is full or read-only. */
  | 'UNUSABLE'

/** A node cannot use a data directory. The message is a single line that starts with the path. */
export class DirectoryRefused extends Error {
  override readonly name = 'DirectoryRefused'
  readonly code: DirectoryFault
  /** The directory, or the affected file in it. */
  readonly path: string

  /**
   * The message is `path` followed by `reason`, so word `reason` to continue that sentence: `belongs to node b, not to
   * a`.
   */
  constructor(code: DirectoryFault, path: string, reason: string, options?: ErrorOptions) {
    super(`${path} ${reason}`, options)
    this.code = code
    this.path = path
  }
}

/** Descriptions of the system's error codes. */
const DESCRIPTIONS: ReadonlyMap<string, string> = new Map([
  ['EACCES', 'permission denied'],
  ['EDQUOT', 'the disk quota of this user is exhausted'],
  ['EEXIST', 'expected a directory, but found a file'],
  ['ENOENT', 'a directory cannot be created there'],
  ['ENOSPC', 'the disk is full'],
  ['ENOTDIR', 'expected a directory, but found a file'],
  ['EPERM', 'permission denied'],
  ['EROFS', 'the disk is read-only'],
])

/** Converts a system error about `path` to a `DirectoryRefused`. Returns an existing refusal unchanged. */
export function toDirectoryError(path: string, error: unknown): DirectoryRefused {
  if (error instanceof DirectoryRefused) return error
  const code = error instanceof Error && 'code' in error ? String(error.code) : ''
  const reason = DESCRIPTIONS.get(code)
  const description = reason === undefined ? String(error) : `${reason} (${code})`
  return new DirectoryRefused('UNUSABLE', path, `can't be used: ${description}`, { cause: error })
}
