/**
 * Decides which peers may take part in Raft. A name proves nothing, since any process can be started with it. A
 * member's promises (its votes and its log entries) are in its data directory, so the directory identifies the member.
 * A server with a different directory is rejected: it has no vote, and its messages are ignored.
 *
 * Each directory gets a random ID when it is created. The binding of member to directory never changes, and is
 * persisted before it takes effect:
 *
 * - for the initial members, in the directories of all of them (see `bootstrapOrJoin`);
 * - for a server that joins, in the log, before it receives its first entry. With an empty directory, it waits until
 *   then.
 *
 * A stale copy of a directory has the right ID but lacks later promises. Peers detect such a copy by comparing its
 * state with the server's earlier messages. A message is sent only after the state that it reports is durable (see
 * `persistence`), so every disk satisfies two invariants. First, the term on the disk never decreases. Second, within
 * one term, and so under one leader, the log contains every entry that the server has acknowledged. (In a later term,
 * the log may be shorter.) A copy that violates either invariant is rejected. A stale copy cannot be detected if no
 * running server has seen the state that the copy lacks.
 */

import type { LogEvent } from '#key-value-service/log-record'
import type { HandshakeState, SharedSettings } from '#key-value-service/peers/messages'
import { layoutMismatch, settingsMismatch } from '#key-value-service/peers/shared-settings'
import { type DirectoryId, ownerOf, type StorageIdentity } from '#key-value-service/peers/storage-identity'
import type { Clock } from '#message-passing/clock'
import type { Random } from '#message-passing/random'
import {
  type Configuration,
  configurationOf,
  directoriesIn,
  type MembersChange,
  removedIn,
  serversIn,
  votersIn,
} from '#raft/core/configuration'
import type { Index, Message, ServerId, Term } from '#raft/core/messages'
import type { Saved } from '#raft/disk/storage'

/** Whether a peer is accepted, once it has identified its data directory in the handshake. */
export type HandshakeVerdict =
  | 'welcome'
  /** The peer does not take part in Raft yet. It receives only the list of the members' directory IDs. */
  | 'waits'
  /**
   * The peer is rejected. `refused` is the reason, worded so that it can follow the path of the peer's data directory
   * in a message.
   */
  | { readonly refused: string }

/** The policy that accepts or rejects peers during the handshake. */
export interface HandshakePolicy {
  /** What this server reports about itself. */
  readonly introduction: HandshakeState
  /** `settings` are the peer's, if it has announced them. */
  verify(peer: ServerId, introduction: HandshakeState, settings?: SharedSettings): HandshakeVerdict
  /** Observes a Raft message from an accepted peer. */
  noteRaft?(peer: ServerId, message: Message): void
  /** Observes a committed configuration. */
  learn?(configuration: Configuration): void
  /** Called periodically. */
  review?(): void
}

/** This server's identity and its persisted state. */
export interface PeerVerifierOptions {
  readonly id: ServerId
  /** The cluster's initial members. */
  readonly founders: readonly ServerId[]
  readonly storageIdentity: StorageIdentity
  readonly sharedSettings?: SharedSettings | undefined
  readonly onLog?: LogEvent
  readonly random: Random
  readonly clock: Clock
  readonly storage: { readonly saved: Saved | undefined }
}

/** A peer's latest incarnation (`run`), its highest term, and the highest index that it acknowledged in that term. */
interface HighWaterMark {
  run: number
  term: Term
  index: Index
}

export class PeerVerifier implements HandshakePolicy {
  readonly #options: PeerVerifierOptions
  readonly #change: (change: MembersChange) => void
  /** What this server reports about its current incarnation: the state of its log at startup. */
  readonly #start: Pick<HandshakeState, 'run' | 'term' | 'index'>
  #configuration: Configuration
  readonly #peerDirectories = new Map<ServerId, DirectoryId>()
  readonly #highWaterMarks = new Map<ServerId, HighWaterMark>()

  /** `change` proposes a membership change, which succeeds only on the leader. */
  constructor(options: PeerVerifierOptions, change: (change: MembersChange) => void) {
    this.#options = options
    this.#change = change
    this.#start = { run: newIncarnationId(options), ...endOf(options.storage.saved) }
    this.#configuration = configurationOf(options.founders)
    this.#peerDirectories.set(options.id, options.storageIdentity.directory)
  }

  get introduction(): HandshakeState {
    const { storageIdentity, founders } = this.#options
    const { directory, directories } = storageIdentity
    return { directory, hasBegun: true, ...this.#start, directories, founders }
  }

  verify(peer: ServerId, introduction: HandshakeState, settings?: SharedSettings): HandshakeVerdict {
    const refused =
      this.#checkDirectory(peer, introduction) ??
      (this.#isForeign(introduction) ? 'belongs to another cluster with the same name' : undefined) ??
      founderMismatch(this.#options.founders, introduction) ??
      this.#checkSettings(peer, introduction, settings)
    if (refused !== undefined) return { refused }
    const { directory, hasBegun, run, term } = introduction
    this.#peerDirectories.set(peer, directory)
    this.review()
    if (!hasBegun) return 'waits'
    const before = this.#highWaterMarks.get(peer)
    if (before?.run !== run) {
      // Don't use the peer's last index as the high-water mark. Its last entries may be from an earlier term, and this
      // term's leader may overwrite any entry that the peer has not acknowledged in this term.
      this.#highWaterMarks.set(peer, { run, term, index: before?.term === term ? before.index : 0 })
    }
    return 'welcome'
  }

  /**
   * Rejects only a peer that has not begun. Two members can differ if an older release admitted one of them. Neither
   * knows which one is wrong, and if they rejected each other, one wrong member could stop the whole cluster.
   */
  #checkSettings(
    peer: ServerId,
    { hasBegun }: HandshakeState,
    settings: SharedSettings | undefined,
  ): string | undefined {
    const { id, sharedSettings, onLog } = this.#options
    if (!hasBegun) return settingsMismatch(settings, [id, sharedSettings])
    const difference = layoutMismatch(settings, [id, sharedSettings])
    const remedy =
      settings?.shards === sharedSettings?.shards
        ? 'stop the node with the wrong value, and correct copies in its cluster.json and its settings'
        : 'replace the node with the wrong value'
    if (difference !== undefined)
      onLog?.(`${peer} has ${difference}: ${remedy}, or data can be lost`, { level: 'warn' })
    return undefined
  }

  #checkDirectory(peer: ServerId, { directory, hasBegun, run, term, index }: HandshakeState): string | undefined {
    const { directories } = this.#options.storageIdentity
    if (this.#configuration.retired.includes(peer)) return undefined // it receives `removed` instead
    const owner =
      this.#options.storageIdentity.directory === directory ? this.#options.id : ownerOf(directory, directories)
    if (owner !== undefined && owner !== peer) return `is a copy of the directory of ${owner}: ${peer} needs its own`
    const remedy = `If the data is lost, remove ${peer} and add a node with a new name`
    const known = directories.get(peer)
    const isOther =
      known === undefined ? !hasBegun && votersIn(this.#configuration).includes(peer) : known !== directory
    if (isOther && !hasBegun) {
      return `is empty, but ${peer} had data before: check that its disk is mounted. ${remedy}`
    }
    if (isOther) return `is not the directory that ${peer} has in this cluster: use the original directory. ${remedy}`
    const mark = this.#highWaterMarks.get(peer)
    if (mark === undefined || mark.run === run) return undefined
    const isOlder = term < mark.term || (term === mark.term && index < mark.index)
    if (!isOlder) return undefined
    return `is an older copy: ${peer} has acknowledged more since, or another process uses a copy. Restore the latest state. ${remedy}`
  }

  /**
   * Whether the peer has recorded a different directory ID for some member than this server has. That means that a
   * second cluster was bootstrapped under the same name. A server that bootstrapped alone cannot tell which cluster is
   * the intended one, so it returns `false` and leaves the decision to the peer.
   */
  #isForeign({ directories }: HandshakeState): boolean {
    const own = this.#options.storageIdentity.directories
    const isOther = ([id, directory]: readonly [ServerId, DirectoryId]) => (own.get(id) ?? directory) !== directory
    return own.size > 1 && [...directories].some(isOther)
  }

  noteRaft(peer: ServerId, message: Message): void {
    const mark = this.#highWaterMarks.get(peer)
    if (mark === undefined || message.term < mark.term) return
    if (message.term > mark.term) {
      mark.term = message.term
      mark.index = 0
    }
    if (message.kind === 'appended' && message.matchIndex > mark.index) mark.index = message.matchIndex
  }

  learn(configuration: Configuration): void {
    const { storageIdentity } = this.#options
    this.#configuration = configuration
    const known = new Map([...storageIdentity.directories, ...directoriesIn(configuration)])
    for (const id of removedIn(configuration)) known.delete(id)
    const isSame =
      known.size === storageIdentity.directories.size &&
      [...known.keys()].every((id) => storageIdentity.directories.has(id))
    if (!isSame) void storageIdentity.write(known) // no need to wait: the log already has the bindings
  }

  /**
   * Proposes to record the directory ID that a member has reported, for each member that has no recorded ID yet. Such a
   * member is either joining or has been upgraded from an earlier release. Only the leader makes these proposals.
   */
  review(): void {
    const { directories } = this.#options.storageIdentity
    const unknown = serversIn(this.#configuration).flatMap((id) => {
      const directory = directories.has(id) ? undefined : this.#peerDirectories.get(id)
      return directory === undefined ? [] : [[id, directory] as const]
    })
    if (unknown.length > 0) this.#change({ kind: 'bind', directories: new Map(unknown) })
  }
}

/**
 * Returns the reason to reject a peer that has an empty data directory and was started with a different list of
 * founders. Such a peer would disagree with this server about which servers form a majority.
 */
export function founderMismatch(
  founders: readonly ServerId[],
  { hasBegun, founders: peerFounders }: HandshakeState,
): string | undefined {
  const [own, other] = [founders, peerFounders].map((ids) => ids.toSorted().join(','))
  if (hasBegun || own === other) return undefined
  return `is configured with the founders ${other}, but this cluster has ${own}: pass --founders ${own}`
}

/** Returns a random ID that distinguishes this start of the server from all others. */
export function newIncarnationId({ random, clock }: Pick<PeerVerifierOptions, 'random' | 'clock'>): number {
  return random.fork(`run at ${clock.now()}`).integer(0, 2 ** 52)
}

/** Returns the persisted term and the index of the last persisted entry. */
function endOf(saved: Saved | undefined): Pick<HandshakeState, 'term' | 'index'> {
  return { term: saved?.term ?? 0, index: (saved?.start?.index ?? 0) + (saved?.log.entries.length ?? 0) }
}
