/** Turns the bytes that nodes sent each other into messages that a person can read. */
import { type Frame, findFrames } from '#minikv-checks/inspection/framing'
import type { Entry, Flow } from '#sim/recording'

/** A message between two nodes. Its times are those of the recording. */
export interface PeerMessage {
  readonly from: string
  readonly to: string
  readonly sentMs: number
  /** When the receiving program read its last byte, if it did. */
  readonly readMs: number | undefined
  /** Whether the connection closed before that. */
  readonly isLost: boolean
  /** One abridged line without control characters, such as `{type:vote from:b term:2}`. */
  readonly text: string
  /** The parsed message, if it is JSON inside any framing. */
  readonly json: unknown
  /** The message's `type` field or the like, or else its first word. */
  readonly type: string
  /** The connection's direction, and the indexes in the recording of the write and of the read. */
  readonly flow: Flow
  readonly sentPosition: number
  readonly readPosition: number | undefined
}

/** What a program wrote to one connection in one instant. */
interface Burst {
  readonly atMs: number
  readonly writes: { readonly bytes: Uint8Array; readonly position: number }[]
}

interface Stream {
  readonly bursts: Burst[]
  /** `total` counts the bytes up to the end of this read. */
  readonly reads: { readonly atMs: number; readonly position: number; readonly total: number }[]
  isClosed: boolean
}

/** Returns the messages between `nodes`, in the order in which they were sent, without keepalives. */
export function peerMessages(recording: readonly Entry[], nodes: readonly string[]): PeerMessage[] {
  const streams = new Map<Flow, Stream>()
  for (const [position, entry] of recording.entries()) {
    if (!('flow' in entry) || !nodes.includes(entry.flow.from) || !nodes.includes(entry.flow.to)) continue
    const stream = streams.get(entry.flow) ?? { bursts: [], reads: [], isClosed: false }
    streams.set(entry.flow, stream)
    const { atMs } = entry
    if (entry.kind === 'close') stream.isClosed = true
    else if (entry.kind === 'write') {
      if (stream.bursts.at(-1)?.atMs !== atMs) stream.bursts.push({ atMs, writes: [] })
      stream.bursts.at(-1)?.writes.push({ bytes: entry.bytes, position })
    } else if (!stream.isClosed)
      stream.reads.push({ atMs, position, total: (stream.reads.at(-1)?.total ?? 0) + entry.length })
  }
  return [...streams]
    .flatMap(([flow, stream]) => messagesOf(flow, stream))
    .sort((one, other) => one.sentPosition - other.sentPosition)
}

function messagesOf(flow: Flow, { bursts, reads, isClosed }: Stream): PeerMessage[] {
  const messages: PeerMessage[] = []
  let [offset, nextRead] = [0, 0]
  const add = ({ end, ...content }: Frame, sentMs: number, sentPosition: number) => {
    while ((reads[nextRead]?.total ?? Infinity) < offset + end) nextRead++
    const read = reads[nextRead]
    const fate = { readMs: read?.atMs, readPosition: read?.position, isLost: read === undefined && isClosed }
    messages.push({ from: flow.from, to: flow.to, flow, sentMs, sentPosition, ...fate, ...content })
  }
  for (const { atMs, writes } of bursts) {
    const bytes = new Uint8Array(writes.reduce((sum, write) => sum + write.bytes.length, 0))
    const ends: number[] = []
    for (const write of writes) {
      bytes.set(write.bytes, ends.at(-1) ?? 0)
      ends.push((ends.at(-1) ?? 0) + write.bytes.length)
    }
    let write = 0
    for (const frame of findFrames(bytes)) {
      while ((ends[write] ?? Infinity) < frame.end) write++
      add(frame, atMs, writes[write]?.position ?? 0)
    }
    offset += bytes.length
  }
  return messages
}
