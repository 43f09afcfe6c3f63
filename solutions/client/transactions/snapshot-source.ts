/** Gives each transaction its snapshot, and prepares the namespace whenever a new epoch has begun. */

import type { QuorumError } from '#client/quorum-error'
import type { Namespace, Snapshot } from '#client/transactions/namespace'
import { markOrigin, repairAfterRestore } from '#client/transactions/restore'
import type { RecordSettings } from '#client/transactions/snapshot-records'
import { hasCode } from '#client/translate-error'
import type { Random } from '#message-passing/random'
import { TransactionAborted } from '#transactions/errors'

/** A snapshot, and the error that kept it from getting a timestamp of its own, if there was one. */
export interface TakenSnapshot {
  readonly snapshot: Snapshot
  readonly refusal?: QuorumError
}

/** Takes snapshots of one namespace. */
export class SnapshotSource {
  readonly #settings: RecordSettings & { readonly migrate: boolean }
  readonly #random: Random
  /** The repair that this client has run, or is running, for the latest epoch. */
  #repair: { readonly epoch: string; readonly done: Promise<void> } | undefined
  /** The latest epoch in which all of the namespace's keys were known to exist. */
  #writableEpoch: string | undefined

  constructor(settings: RecordSettings & { readonly migrate: boolean }, random: Random) {
    this.#settings = settings
    this.#random = random
  }

  /** If the store is full or the user may not write, the snapshot can still be read. */
  async take(namespace: Namespace, isReadOnly: boolean): Promise<TakenSnapshot> {
    let epoch = await namespace.epoch()
    await this.#repairOnce(namespace, epoch)
    if (isReadOnly) return { snapshot: await namespace.latest(epoch) }
    try {
      if (epoch === '') {
        const snapshot = this.#settings.migrate ? undefined : await takeWithoutEpoch(namespace)
        if (snapshot !== undefined) return { snapshot }
        epoch = await this.#create(namespace)
      }
      await this.#makeWritable(namespace, epoch)
      return { snapshot: { epoch, startTs: await namespace.nextTimestamp(), isCounted: false } }
    } catch (refusal) {
      if (!hasCode(refusal, 'QUOTA_EXCEEDED', 'PERMISSION_DENIED')) throw refusal
      return { snapshot: await namespace.latest(epoch), refusal }
    }
  }

  /** Prepares the commit of a transaction that began in an empty namespace. Returns the epoch. */
  async prepareFirstCommit(namespace: Namespace): Promise<string> {
    let epoch = await namespace.epoch()
    if (epoch === '') {
      const { isCounted, startTs } = await namespace.latest('')
      if (isCounted && startTs > 0)
        throw new TransactionAborted('a client of version 0.1.0 has begun to use the namespace; retry the transaction')
      epoch = await this.#create(namespace)
    }
    await this.#repairOnce(namespace, epoch)
    await this.#makeWritable(namespace, epoch)
    return epoch
  }

  async #create(namespace: Namespace): Promise<string> {
    await namespace.create(`${this.#settings.wallClockMs()}.${this.#random.integer(0, 2 ** 30)}`)
    return namespace.epoch()
  }

  async #makeWritable(namespace: Namespace, epoch: string): Promise<void> {
    if (epoch !== this.#writableEpoch) await Promise.all([markOrigin(namespace), namespace.raiseHorizon(0)])
    this.#writableEpoch = epoch
  }

  /** Concurrent transactions share one scan. If it fails, for example through its caller's signal, each tries its own. */
  async #repairOnce(namespace: Namespace, epoch: string): Promise<void> {
    const shared = this.#repair
    if (shared?.epoch === epoch && (await succeeds(shared.done))) return
    this.#repair = { epoch, done: repairAfterRestore(namespace, this.#settings) }
    await this.#repair.done
  }
}

/**
 * Takes a snapshot without shutting out clients of version 0.1.0. Returns `undefined` if they can't use the namespace
 * anyway, because its migration has begun or its records have lost their counter.
 */
async function takeWithoutEpoch(namespace: Namespace): Promise<Snapshot | undefined> {
  let latest = await namespace.latest('')
  if (latest.isCounted && latest.startTs === 0) {
    const { done: isEmpty } = await namespace.loadAll().next()
    const startTs = isEmpty ? await namespace.nextUnusedTimestamp() : undefined
    if (startTs !== undefined) return { epoch: '', startTs, isCounted: false, isEmpty: true }
    latest = await namespace.latest('')
  }
  const startTs = latest.isCounted && latest.startTs > 0 ? await namespace.nextCount() : undefined
  return startTs === undefined ? undefined : { ...latest, startTs }
}

function succeeds(work: Promise<void>): Promise<boolean> {
  return work.then(
    () => true,
    () => false,
  )
}
