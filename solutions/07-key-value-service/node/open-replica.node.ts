/**
 * Opens a replica from its directory: reads the log, waits until the replica may participate, and loads the store. A
 * process has one replica, or several with a directory each.
 */

import { randomInt } from 'node:crypto'
import { setImmediate } from 'node:timers/promises'
import { parseAddress } from '#key-value-service/address'
import { ELECTION_TIMEOUT } from '#key-value-service/limits/node-limits'
import type { LogEvent } from '#key-value-service/log-record'
import { suspendTimer } from '#key-value-service/process/machine-sleep.node'
import { bootstrapOrJoin } from '#key-value-service/replica/bootstrap'
import { decodeEntry } from '#key-value-service/replica/log-command'
import { Replica, type ReplicaOptions } from '#key-value-service/replica/replica'
import { requireVersion } from '#key-value-service/replica/required-types'
import { loadStore } from '#key-value-service/replica/snapshots'
import { Watches } from '#key-value-service/watch/watches'
import { Random } from '#message-passing/random'
import type { Address } from '#networking/transport'
import { configurationIn, isConfiguration } from '#raft/core/configuration'
import type { ServerId } from '#raft/core/messages'
import { CompactingStorage } from '#raft/disk/compacting-storage'
import type { Folders } from '#raft/disk/generation-folder'
import type { Saved } from '#raft/disk/storage'

/**
 * The maximum size of a log segment. A segment is read in one turn of the event loop. For 4 MiB, that takes less than
 * 100 ms.
 */
const SEGMENT_BYTES_MAX = 4 * 1_024 * 1_024

/** How much of the log is decoded in one turn of the event loop, which the node's other replicas share. */
const DECODED_BYTES_MAX = 256 * 1_024

type Derived = 'random' | 'storage' | 'snapshots' | 'store' | 'wallClockMs' | 'sleptMs'

/** The replica's identity, and what it needs from its process. */
export interface OpenReplicaOptions extends Omit<ReplicaOptions, Derived | 'onLog'> {
  /** The folders of the replica's log. */
  readonly folders: Folders
  readonly logBytesMin: number | undefined
  /** Whether clients can watch the replica's changes. */
  readonly isWatched: boolean
  readonly onLog: LogEvent
  /** Called at the start of each step that can take long, with a description for the operator. */
  readonly onStartupStep?: (step: string) => void
  /** Called when the disk fails or contains unreadable data. The process must then exit. */
  onFatal(error: unknown): void
}

/** A replica that has not been started yet, and the watches on its keys. */
export interface OpenReplica {
  readonly replica: Replica
  readonly watches: Watches
}

/** Resolves when the replica may participate in its Raft group. The caller then starts the replica. */
export async function openReplica(options: OpenReplicaOptions): Promise<OpenReplica> {
  const { folders, logBytesMin, isWatched, onLog, onFatal, onChanges, onStartupStep, ...rest } = options
  const { id, clock, atTurnEnd } = rest
  onStartupStep?.('reading its log')
  const storage = await CompactingStorage.open(folders, { onFatal, segmentBytesMax: SEGMENT_BYTES_MAX })
  await requireVersionsInLog(storage.saved)
  const dependencies = { storage, random: new Random(randomInt(2 ** 32)) }
  const isFounder = rest.founders?.includes(id) ?? true
  onStartupStep?.(isFounder ? 'waiting for all founding members to start' : 'waiting to be added to the cluster')
  await bootstrapOrJoin({ ...rest, ...dependencies, onLog })
  onStartupStep?.('loading its data')
  const members = new Map([...memberAddressesInLog(storage.saved), ...rest.members])
  const store = await loadStore(storage.latest, options.types)
  const watches = new Watches({ clock, revision: store.revision, hasLeader: () => replica.status.leader !== undefined })
  const onFull = () => onLog(`${id} has no disk space for a snapshot, and will retry later`, { level: 'warn' })
  const replica = new Replica({
    ...ELECTION_TIMEOUT,
    ...rest,
    ...dependencies,
    members,
    snapshots: { storage, logBytesMin, onFatal, onFull },
    store,
    wallClockMs: () => Date.now(),
    sleptMs: suspendTimer(),
    ...((isWatched || onChanges) && {
      onChanges: (changes) => {
        if (isWatched) watches.record(changes)
        onChanges?.(changes)
      },
    }),
    onLog: (...event) => atTurnEnd(() => onLog(...event)), // Deferred, because the constructor may already report events.
  })
  return { replica, watches }
}

/**
 * Rejects with `UnreadableCommand` if the log enables a command version that this release does not know. An uncommitted entry
 * counts too: a replica learns what is committed only from its group, and by then it has voted and appended to the log.
 */
async function requireVersionsInLog(saved: Saved | undefined): Promise<void> {
  let bytesInTurn = 0
  for (const { command } of saved?.log.entries ?? []) {
    if (command === undefined || isConfiguration(command)) continue
    for (const update of decodeEntry(command).updates) if (update.kind === 'allow') requireVersion(update.version)
    bytesInTurn += command.length
    if (bytesInTurn < DECODED_BYTES_MAX) continue
    bytesInTurn = 0
    await setImmediate()
  }
}

/**
 * Returns the addresses that the log records for members that joined after bootstrap. This node's settings might not
 * list those members.
 */
function memberAddressesInLog(saved: Saved | undefined): ReadonlyMap<ServerId, Address> {
  const inLog = saved?.log.entries.findLast((entry) => isConfiguration(entry.command))
  const configuration = (inLog && configurationIn(inLog)) ?? saved?.start?.configuration
  const joined = [...(configuration?.addresses ?? [])].filter(([id]) => !configuration?.retired.includes(id))
  return new Map(joined.map(([id, address]) => [id, parseAddress(address, `the member ${id}`)]))
}
