/** Determines this node's memory limit from its settings and from the machine. */
import { readFileSync } from 'node:fs'
import { totalmem } from 'node:os'
import { getHeapStatistics, setFlagsFromString } from 'node:v8'
import {
  availableMemory,
  defaultMaxMemory,
  EARLIER_RULE,
  type MemoryLimits,
  requiredMemory,
  resourceLimitBytes,
} from '#key-value-service/config/max-memory'
import { isPublicAddress, type NodeConfig } from '#key-value-service/config/node-config'
import { LOG_BYTES_MIN } from '#key-value-service/replica/snapshots'
import { HISTORY_BYTES_MAX } from '#key-value-service/watch-history'

/** A node's limits for its data, in bytes. Both equal `--max-memory` if that was given, where 0 means no limit. */
export interface MemoryPlan {
  /** The default that follows from the memory rule. */
  readonly preferredBytes: number
  /** The highest quota that the node accepts from a cluster that relies on it. */
  readonly maxMemoryBytes: number
  /** Returns how much memory the node lacks for this quota, by the memory rule. */
  shortfall(quotaBytes: number): number
}

/** Derives the limits from the settings, and from the memory that the process may use now. */
export function planMemory(options: NodeConfig): MemoryPlan {
  const { maxMemoryBytes, id, members, shards = 1, logBytesMin = LOG_BYTES_MIN } = options
  const ownHost = members.get(id)?.host
  const local = [...members.values()].filter((address) => address.host === ownHost || !isPublicAddress(address))
  const users = { nodeCount: local.length, shardCount: shards, replicaBytes: logBytesMin + HISTORY_BYTES_MAX }
  const limits = readMemoryLimits()
  return {
    preferredBytes: maxMemoryBytes ?? defaultMaxMemory(limits, users),
    maxMemoryBytes: maxMemoryBytes ?? defaultMaxMemory(limits, users, EARLIER_RULE),
    shortfall: (quotaBytes) => Math.max(0, requiredMemory(quotaBytes, users) - availableMemory(limits, users)),
  }
}

/**
 * Makes V8 collect a large heap whenever it has grown by 30%. By default, garbage may grow to three times the live data.
 * The program sets this flag itself, because an upgrade doesn't replace a systemd unit or a start script.
 */
export function limitHeapGrowth(): void {
  const isGiven = process.execArgv.some((flag) => /^--heap.growing.percent/.test(flag))
  if (!isGiven) setFlagsFromString('--heap-growing-percent=30')
}

function readMemoryLimits(): MemoryLimits {
  return {
    // without a cgroup limit, `constrainedMemory` returns 0 or a huge number
    sharedBytes: Math.min(totalmem(), process.constrainedMemory() || Infinity),
    processBytes: resourceLimitBytes(readProcFile('limits'), readProcFile('status')),
    heapBytes: getHeapStatistics().heap_size_limit,
  }
}

/** Reads a file in `/proc`. Returns an empty string on systems without `/proc`. */
function readProcFile(name: string): string {
  try {
    return readFileSync(`/proc/self/${name}`, 'utf8')
  } catch {
    return ''
  }
}
