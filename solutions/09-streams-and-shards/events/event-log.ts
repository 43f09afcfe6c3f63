/**
 * The interface of a partitioned event log, for producers and consumers. Implementations store the events in memory, in
 * the store's streams, or in JetStream.
 *
 * Appends are at-least-once: a producer that gets no acknowledgement retries, so an event may be in the log twice.
 */

/**
 * Identifies an event. All duplicates of an event have the same ID. A sender's sequence numbers (`serial`) increase,
 * and the sender appends an event only when it knows that the previous one is in the log. Apart from duplicates, a
 * sender's events are therefore in sequence order.
 */
export interface EventId {
  readonly sender: string
  /** The event's sequence number among those of its sender. */
  readonly serial: number
}

/** An event as stored in a partition. */
export interface LoggedEvent extends EventId {
  /** The event's offset, which is opaque outside the log. */
  readonly at: string
  readonly event: Uint8Array
  /** The name under which older workers record this sender, if that differs. Other senders may share it. */
  readonly formerSender?: string
}

/** The offset before the first remaining event of a partition. */
export const BEGINNING = ''

export interface EventLog {
  /**
   * Appends an event to a partition, and resolves when the event is durable. If the promise rejects, the event might
   * still have been appended.
   */
  append(partition: number, id: EventId, event: Uint8Array): Promise<void>
  /** Returns the next events after an offset, oldest first, or none if there are no new ones. */
  read(partition: number, after: string): Promise<readonly LoggedEvent[]>
}
