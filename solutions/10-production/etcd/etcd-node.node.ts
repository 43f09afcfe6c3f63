/** Assembles a node that stores its keys in etcd: the etcd client, the watch on etcd, and the service for clients. */

import { randomInt } from 'node:crypto'
import { damagedSetting, findDamage } from '#key-value-service/config/damaged-value'
import type { HttpResponse } from '#key-value-service/http/message'
import { problem } from '#key-value-service/http/problem'
import type { LogEvent } from '#key-value-service/log-record'
import type { Backend } from '#key-value-service/node/extension'
import { completed, failureOf } from '#key-value-service/node/readiness'
import { fromBinaryString } from '#key-value-service/store/binary-string'
import { Watches } from '#key-value-service/watch/watches'
import type { Clock } from '#message-passing/clock'
import { Random } from '#message-passing/random'
import { authenticationKey } from '#production/etcd/authentication-key.node'
import { backupFrom } from '#production/etcd/backup'
import { EtcdClient, type EtcdClientOptions } from '#production/etcd/client.node'
import { EtcdGrpcStore } from '#production/etcd/grpc-store.node'
import { prefixEnd } from '#production/etcd/key-layout'
import { range, status } from '#production/etcd/methods.node'
import { RevisionGuard } from '#production/etcd/revision-guard'
import { RevisionOffset } from '#production/etcd/revision-offset'
import { EtcdService } from '#production/etcd/service'
import { versionWarning } from '#production/etcd/versions'
import { EtcdWatcher } from '#production/etcd/watcher.node'
import type { ServerId } from '#raft/core/messages'

/** The node's identity and dependencies. */
export interface EtcdNodeOptions extends EtcdClientOptions {
  readonly id: ServerId
  /** All nodes that serve the same keys. */
  readonly members: readonly ServerId[]
  /** The cluster's name, which prefixes all of its keys in etcd. */
  readonly cluster: string
  readonly clock: Clock
  /** Logs an event for the operator. */
  readonly log: LogEvent
}

/** The key that the readiness probe reads. It need not exist. */
const PROBE_KEY = fromBinaryString('quorum:ready')

export class EtcdNode {
  readonly #options: EtcdNodeOptions
  readonly #client: EtcdClient
  readonly #guard: RevisionGuard
  readonly #numbering = new RevisionOffset()
  readonly #etcd: EtcdGrpcStore
  readonly #prefix: Uint8Array
  /** The latest version warning for each server address. */
  readonly #warnings = new Map<string, string | undefined>()

  constructor(options: EtcdNodeOptions) {
    this.#options = options
    this.#prefix = fromBinaryString(`${options.cluster}/`)
    this.#guard = new RevisionGuard(this.#prefix)
    this.#client = new EtcdClient(options, this.#guard)
    this.#etcd = new EtcdGrpcStore(this.#client, this.#prefix, this.#numbering, Date.now)
  }

  /** Resolves when the node can serve clients. Rejects with an `EtcdFailure` if no etcd server is reachable. */
  async open(): Promise<Backend> {
    const { id, members, clock, log: tell } = this.#options
    const guard = this.#guard
    const changes = new EtcdWatcher(this.#client, this.#prefix, this.#numbering, {
      onChanges: (changed) => watches.record(changed),
      onConnected: () => {
        tell(`${id} is connected to etcd again`)
        void this.#warnOfOldVersions()
      },
      onDisconnected: (cause) => tell(`${id} cannot use etcd: ${cause}`, { level: 'warn' }),
      onRevision: (revision) => guard.note(revision),
    })
    const beginning = this.#client
      .requireOneCluster()
      .then(() => this.#checkClusterName())
      .then(() => changes.begin())
    const revision = await beginning.catch((error: unknown) => {
      this.#client.close()
      throw error
    })
    void this.#warnOfOldVersions()
    const watches = new Watches({ clock, revision, hasLeader: () => changes.status.leader !== undefined })
    // The node doesn't exit, because a supervisor would restart it, and the new process would know of no loss.
    void guard.lost.then((loss) => {
      changes.stop()
      watches.endAll('compacted') // their positions belong to a history that etcd no longer has
      tell(`${id} has stopped serving, because ${loss}`, { level: 'error' })
    })
    const service = new EtcdService({
      ...{ id, members, clock, etcd: this.#etcd, numbering: this.#numbering },
      random: new Random(randomInt(2 ** 32)),
      wallClockMs: Date.now,
      followed: () => ({ ...changes.status, notServing: guard.loss }),
    })
    return {
      service,
      feeds: {
        find: () => (guard.loss === undefined ? watches : problem('not-done', guard.loss)),
        stop: () => watches.stop(),
      },
      storeId: this.#client.clusterId,
      authenticationRecord: authenticationKey(this.#client, this.#options.cluster),
      start: async () => {},
      probe: async () => {
        if (guard.loss !== undefined) return [{ reason: guard.loss }]
        if (changes.status.leader === undefined) return [{ reason: 'this server is not connected to etcd' }]
        // The read needs a key, because etcd serves an empty transaction without asking its leader.
        const read = completed((settle) => service.read({ kind: 'exists', keys: [PROBE_KEY] }, settle))
        const reason = await failureOf(clock, 'read from etcd', read)
        return reason === undefined ? [] : [{ reason }]
      },
      spaceAlarm: () => this.#spaceAlarm(),
      hasQuorum: () => changes.status.leader !== undefined && !this.#client.isDown,
      handOver: async () => {},
      stop: async () => {
        changes.stop()
        this.#client.close()
      },
    }
  }

  /** Rejects with a `UsageError` if the cluster's name looks damaged, unless etcd has keys under that name. */
  async #checkClusterName(): Promise<void> {
    const { cluster } = this.#options
    const cause = findDamage(cluster)
    if (cause === undefined) return
    const keys = { key: this.#prefix, rangeEnd: prefixEnd(this.#prefix), limit: 1, revision: 0 }
    const { kvs } = await this.#client.call(range, { ...keys, keysOnly: true, countOnly: false })
    if (kvs.length === 0) throw damagedSetting('--cluster', cluster, cause)
  }

  /** Asks etcd whether it has raised its `NOSPACE` alarm. Unlike a test write, that adds nothing to etcd's log. */
  async #spaceAlarm(): Promise<string | undefined> {
    let isRaised = false
    const asking = this.#client.call(status, {}).then(({ errors }) => {
      isRaised = errors.some((error) => error.includes('NOSPACE'))
    })
    await failureOf(this.#options.clock, 'ask etcd', asking) // the probe reports an etcd that is unreachable
    return isRaised ? 'etcd is full, and rejects writes: free some space, and disarm its NOSPACE alarm' : undefined
  }

  /** Logs one warning for each server and outdated version. Asking every server also makes the client check its IDs. */
  async #warnOfOldVersions(): Promise<void> {
    for (const [address, version] of await this.#client.versions()) {
      const warning = versionWarning(address, version)
      if (warning !== undefined && warning !== this.#warnings.get(address))
        this.#options.log(warning, { level: 'warn' })
      this.#warnings.set(address, warning)
    }
  }

  /** Streams a backup file with all keys. */
  backup(): Promise<HttpResponse> {
    return backupFrom(this.#etcd, Date.now)
  }
}
