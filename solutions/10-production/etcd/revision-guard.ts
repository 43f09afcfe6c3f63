/**
 * Detects that etcd has lost writes, as after a lost volume or a restore from an old snapshot. Its IDs may be the same
 * as before, but its revision has gone back. From then on, the guard refuses every request, because etcd would sell a
 * seat again that it has forgotten.
 *
 * A linearizable read includes every write that was committed before the read began, whichever member responds. So the
 * guard compares a read only with the revisions that it had seen before that read was sent.
 */
import type { Revision } from '#key-value-service/operation'
import { EtcdFailure, FAILED_PRECONDITION } from '#production/etcd/failure'

/** All revisions here are in etcd's numbering. */
export class RevisionGuard {
  /** The key whose read reveals the revision. It need not exist, but the node must be allowed to read it. */
  readonly key: Uint8Array
  readonly #lost = Promise.withResolvers<string>()
  #loss: string | undefined
  #reached: Revision = 0
  /** The connections over which the revision has been compared. */
  #compared = new WeakSet<object>()

  constructor(key: Uint8Array) {
    this.key = key
  }

  /** The highest revision that etcd has reported. */
  get reached(): Revision {
    return this.#reached
  }

  /** The reason why requests are refused, once etcd has lost writes. */
  get loss(): string | undefined {
    return this.#loss
  }

  /** Resolves with `loss`, when there is one. */
  get lost(): Promise<string> {
    return this.#lost.promise
  }

  /** Throws an `EtcdFailure` if etcd has lost writes. */
  throwIfLost(): void {
    if (this.#loss !== undefined) throw new EtcdFailure(FAILED_PRECONDITION, this.#loss, false)
  }

  /** Records a revision that etcd has reported. */
  note(revision: Revision): void {
    this.#reached = Math.max(this.#reached, revision)
  }

  /** Requires a new comparison on every connection. A gRPC proxy can switch servers without closing the connection. */
  forgetComparisons(): void {
    this.#compared = new WeakSet()
  }

  /**
   * Resolves when requests may use this connection, and otherwise rejects with an `EtcdFailure`. `read` performs a
   * linearizable read over that connection, and is not called again once the connection has passed.
   */
  async admit(connection: object, read: () => Promise<Revision>): Promise<void> {
    if (this.#compared.has(connection)) return
    const reached = this.#reached
    let present = await read()
    // A member that was paused can serve a stale read (https://github.com/etcd-io/etcd/issues/20418), so one is no proof.
    if (present < reached) present = await read()
    if (present < reached) {
      const loss = `etcd has lost writes: its revision went back from ${reached} to ${present}`
      const remedy = "Recover etcd's data or restore a backup, and restart the nodes"
      this.#loss ??= `${loss}. ${remedy} (docs/handbook/etcd.md#lost-writes)`
      this.#lost.resolve(this.#loss)
    }
    this.throwIfLost()
    this.note(present)
    this.#compared.add(connection)
  }
}
