/** The setting `--max-memory`: how to parse it, and its default. */
import { UsageError } from '#key-value-service/address'

const MIB = 1_024 ** 2

/** The minimum of `--max-memory`. A smaller value is almost certainly a number whose unit was forgotten. */
const MAX_MEMORY_BYTES_MIN = MIB

/**
 * Matches a size with an optional unit. It accepts the units of `redis.conf`, where `m` is 10^6 and `mb` is 2^20, and
 * also the binary units of Kubernetes and the IEC, such as `Mi` and `MiB`.
 */
const SIZE = /^(\d{1,16})(?:([kmgt])(b|i|ib)?|b)?$/i

/** Returns the size in bytes, where 0 means no limit. Throws a `UsageError` if the text is not a valid size. */
export function parseMaxMemory(text: string): number {
  const [, digits, prefix, binary] = SIZE.exec(text) ?? []
  const exponent = prefix === undefined ? 0 : 'kmgt'.indexOf(prefix.toLowerCase()) + 1
  const bytes = Number(digits) * (binary === undefined ? 1_000 : 1_024) ** exponent
  if (Number.isSafeInteger(bytes) && (bytes === 0 || bytes >= MAX_MEMORY_BYTES_MIN)) return bytes
  throw new UsageError(
    `--max-memory must be a size of at least 1mb, such as 512mb or 2gb, or 0 for no limit; got ${JSON.stringify(text)}`,
  )
}

/** The limits under which a process runs, in bytes. `Infinity` stands for no limit. */
export interface MemoryLimits {
  /** Physical memory, or the cgroup's limit if that is lower. All nodes on the machine share it. */
  readonly sharedBytes: number
  /**
   * The memory that the resource limits (`ulimit -d` and `-v`) allow this process. It is not shared with other nodes.
   */
  readonly processBytes: number
  /** The limit of the JavaScript heap, which holds stream entries and TTLs. */
  readonly heapBytes: number
}

/** What competes for that memory. */
export interface MemoryUsers {
  /** The number of nodes on this machine, including this one. */
  readonly nodeCount: number
  /** The number of shards. This node might hold a replica of every shard. */
  readonly shardCount: number
  /**
   * The memory that each replica needs even if it stores little: its log since the last snapshot, and its watch
   * history.
   */
  readonly replicaBytes: number
}

/** Reserved for Node.js itself, the program and the largest requests. */
const RUNTIME_BYTES = 416 * MIB

/** The memory rule of releases before 0.3.0. A cluster can keep the higher default quota that it got from them. */
export const EARLIER_RULE = { runtimeBytes: 160 * MIB, peakFactor: 4 }

/**
 * Peak memory as a multiple of the stored data. The factor allows for the store, a log that grows as large
 * as the store before compaction, a second store while a follower installs a snapshot, and garbage that has not been
 * collected yet.
 */
const PEAK_FACTOR = 5

/**
 * The smallest fraction of the available memory that the default quota gets. It applies when the amounts reserved for
 * the runtime and the replicas leave little or nothing for data.
 */
const SMALLEST_SHARE = 1 / 16

/** The memory rule: returns how much memory a node with this quota needs, apart from its connections. */
export function requiredMemory(quotaBytes: number, { shardCount, replicaBytes }: MemoryUsers): number {
  return PEAK_FACTOR * quotaBytes + RUNTIME_BYTES + shardCount * replicaBytes
}

/** Returns how much memory one node may use. */
export function availableMemory(limits: MemoryLimits, { nodeCount }: MemoryUsers): number {
  return Math.min(limits.sharedBytes / nodeCount, limits.processBytes)
}

/** Returns the default of `--max-memory`, rounded down to a multiple of 1 MiB. */
export function defaultMaxMemory(
  limits: MemoryLimits,
  users: MemoryUsers,
  { runtimeBytes, peakFactor } = { runtimeBytes: RUNTIME_BYTES, peakFactor: PEAK_FACTOR },
): number {
  const available = availableMemory(limits, users)
  const forData = (available - runtimeBytes - users.shardCount * users.replicaBytes) / peakFactor
  const bytes = Math.min(Math.max(forData, available * SMALLEST_SHARE), limits.heapBytes / 2)
  return Math.max(MAX_MEMORY_BYTES_MIN, Math.floor(bytes / MIB) * MIB)
}

/** Returns the memory that Linux's resource limits allow, given the text of `/proc/self/limits` and `/proc/self/status`. */
export function resourceLimitBytes(limits: string, status: string): number {
  const softLimit = (name: string) => Number(new RegExp(`^Max ${name} +(\\d+)`, 'm').exec(limits)?.[1] ?? Infinity)
  // V8 reserves a lot of address space that it never uses. That space still counts against the limit, so subtract it.
  const reservedBytes = 1_024 * Number(/^VmSize:\s+(\d+) kB/m.exec(status)?.[1] ?? 0)
  return Math.min(softLimit('data size'), softLimit('address space') - reservedBytes)
}
