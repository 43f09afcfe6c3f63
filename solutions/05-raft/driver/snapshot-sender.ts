/** Reads and sends the chunks of a leader's snapshot transfers. It reads one chunk ahead, and resends after a timeout. */
import type { TransferMessage } from '#raft/core/effects'
import type { ServerId } from '#raft/core/messages'
import type { Snapshot, SnapshotStorage } from '#raft/disk/snapshot-storage'

/** The default for `pieceBytesMax`: 1 MiB. */
export const PIECE_BYTES = 1_024 * 1_024

/** How long to wait for a reply before resending a chunk. */
export const ANSWER_MS_MAX = 1_000

/** A transfer that has stalled for this long no longer delays compaction. */
const BREAK_MS_MAX = 10_000
/** A transfer that has taken this long in total no longer delays compaction. */
const TRANSFER_MS_MAX = 600_000

/** The part of `TransferOptions` that the leader needs. */
interface SenderOptions {
  readonly storage: SnapshotStorage
  readonly pieceBytesMax?: number
  now(): number
  isBehind(follower: ServerId): boolean
  send(to: ServerId, message: TransferMessage): void
  onFatal(error: unknown): void
}

/** The leader's state for a transfer to one follower. */
export interface Sending {
  readonly snapshot: Snapshot
  /** The offset of the last chunk sent. */
  readonly offset: number
  readonly sentAtMs: number
  readonly beganAtMs: number
  /**
   * The next chunk, which is read ahead while the follower handles the current
   * chunk.
   */
  readonly next?: { readonly offset: number; readonly bytes: Promise<Uint8Array> } | undefined
}

export class SnapshotSender {
  readonly #options: SenderOptions
  readonly #sending: Map<ServerId, Sending>

  /** The sender records the state of each transfer in `sending`. */
  constructor(options: SenderOptions, sending: Map<ServerId, Sending>) {
    this.#options = options
    this.#sending = sending
  }

  /** Starts a transfer, or resends a chunk that has timed out. */
  onBehind(follower: ServerId): void {
    const { storage, now } = this.#options
    const { latest } = storage
    const known = this.#sending.get(follower)
    const isWaiting = known !== undefined && now() - known.sentAtMs < ANSWER_MS_MAX
    if (latest === undefined || isWaiting) return
    const isSame = known?.snapshot === latest
    this.send(follower, isSame ? known : { snapshot: latest, offset: 0, sentAtMs: now(), beganAtMs: now() })
  }

  /** Whether a transfer is making enough progress to delay compaction. */
  get isSending(): boolean {
    const { now, isBehind } = this.#options
    return [...this.#sending].some(([follower, { sentAtMs, beganAtMs }]) => {
      const isUnderWay = now() - sentAtMs < BREAK_MS_MAX && now() - beganAtMs < TRANSFER_MS_MAX
      return isUnderWay && isBehind(follower)
    })
  }

  /** Sends the chunk that starts at `offset`. */
  send(to: ServerId, sending: Sending): void {
    const { storage, now, send, onFatal } = this.#options
    const { snapshot, offset, next } = sending
    const sent: Sending = { ...sending, sentAtMs: now(), next: undefined }
    this.#sending.set(to, sent)
    const reading = next?.offset === offset ? next.bytes : this.#read(snapshot, offset)
    reading.then(
      (bytes) => {
        const end = offset + bytes.length
        const isLast = end === snapshot.length
        const { index, term: indexTerm } = snapshot.start
        send(to, { kind: 'snapshot', index, indexTerm, offset, bytes, isLast })
        if (isLast || this.#sending.get(to) !== sent) return
        this.#sending.set(to, { ...sent, next: { offset: end, bytes: this.#read(snapshot, end) } })
      },
      (error) => {
        if (storage.latest === snapshot) onFatal(error) // a superseded snapshot may have been deleted
      },
    )
  }

  #read(snapshot: Snapshot, offset: number): Promise<Uint8Array> {
    const bytes = snapshot.read(offset, this.#options.pieceBytesMax ?? PIECE_BYTES)
    bytes.catch(() => {}) // `send` handles the error if this chunk is ever sent
    return bytes
  }
}
