/** Works out from the traffic alone which writes have reached which nodes, directly or through others, with vector clocks. */
import type { Entry, Flow } from '#sim/recording'

/** For each node, the position in the recording of its latest write that is known. */
type Clock = ReadonlyMap<string, number>

/** A node's write to a peer, with what that node knew by then. */
interface Write {
  readonly position: number
  readonly clock: Clock
}

/** For each node, its latest write that is known. */
type Knowledge = ReadonlyMap<string, Write>

/** One direction of a connection. */
interface Stream {
  writtenBytes: number
  readBytes: number
  /** The writes of which no byte has been read, oldest first. */
  readonly unread: { readonly offset: number; readonly knowledge: Knowledge }[]
}

/** It errs on one side only: any byte passes on all that its sender knew, and a restart forgets nothing. */
export class Causality {
  readonly #nodes: readonly string[]
  readonly #recording: readonly Entry[]
  readonly #knowledge = new Map<string, Knowledge>()
  readonly #streams = new Map<Flow, Stream>()
  #position = 0

  /** The run keeps adding to `recording`. */
  constructor(nodes: readonly string[], recording: readonly Entry[]) {
    this.#nodes = nodes
    this.#recording = recording
  }

  /** Returns `node`, and the nodes that one of its writes since `position` has reached, and whose later writes have reached it. */
  roundTrips(node: string, position: number): readonly string[] {
    this.#catchUp()
    const knowledge = this.#knowledge.get(node)
    return this.#nodes.filter((other) => other === node || (knowledge?.get(other)?.clock.get(node) ?? -1) >= position)
  }

  #catchUp(): void {
    for (; this.#position < this.#recording.length; this.#position++) {
      const entry = this.#recording[this.#position]
      if (entry?.kind !== 'write' && entry?.kind !== 'read') continue
      const { flow } = entry
      if (!this.#nodes.includes(flow.from) || !this.#nodes.includes(flow.to)) continue
      const stream = this.#streams.get(flow) ?? { writtenBytes: 0, readBytes: 0, unread: [] }
      this.#streams.set(flow, stream)
      if (entry.kind === 'write') this.#write(flow.from, stream, entry.bytes.length)
      else this.#read(flow.to, stream, entry.length)
    }
  }

  #write(sender: string, stream: Stream, bytes: number): void {
    const knowledge = new Map(this.#knowledge.get(sender))
    const clock = new Map<string, number>()
    for (const [node, { position }] of knowledge) clock.set(node, position)
    knowledge.set(sender, { position: this.#position, clock })
    stream.unread.push({ offset: stream.writtenBytes, knowledge })
    stream.writtenBytes += bytes
  }

  #read(receiver: string, stream: Stream, bytes: number): void {
    stream.readBytes += bytes
    let latest: Knowledge | undefined
    while ((stream.unread[0]?.offset ?? Infinity) < stream.readBytes) latest = stream.unread.shift()?.knowledge
    if (latest === undefined) return
    const knowledge = new Map(this.#knowledge.get(receiver))
    for (const [node, write] of latest)
      if (write.position > (knowledge.get(node)?.position ?? -1)) knowledge.set(node, write)
    this.#knowledge.set(receiver, knowledge)
  }
}
