/**
 * The receiving end of the link from one sender to one actor.
 *
 * A message may arrive twice, because the sender resends any message that is
 * not acknowledged. A message may also arrive late, on a connection that the
 * sender has abandoned. To detect both cases, the sender gives each message a
 * sequence number, and the receiving end remembers the sequence number of the
 * last message that it delivered.
 */
import type { Recipient } from '#actors/behaviour'
import { Refusal } from '#networking/rpc/status'

export class Link<M> {
  readonly #actor: Recipient<M>
  readonly #isGapless: boolean
  #lastSerial = 0

  /**
   * If `isGapless` is true, the link rejects a message until the previous
   * message has been delivered.
   */
  constructor(actor: Recipient<M>, isGapless: boolean) {
    this.#actor = actor
    this.#isGapless = isGapless
  }

  /**
   * Delivers a message to the actor, unless it was already delivered. `serial`
   * is the sender's sequence number, starting at 1. Throws a `Refusal` with
   * FAILED_PRECONDITION for a message that arrives too early. If the actor does
   * not accept the message, throws what `tell` throws, and the message will be
   * resent. If `tell` returns a promise, the sender must wait: the result is
   * then a promise that resolves when the one from `tell` does.
   *
   *     arrives      1    3          2          3          3
   *     gapless      1    refused    2          3          dropped
   *     otherwise    1    3          dropped    dropped    dropped
   *
   * @exercise 4.5a Deliver each message at most once, and in the order in which
   * they were sent.
   */
  receive(serial: number, message: M): Promise<void> | undefined {
    if (serial <= this.#lastSerial) return undefined
    const isNext = serial === this.#lastSerial + 1
    if (this.#isGapless && !isNext) {
      throw new Refusal('FAILED_PRECONDITION', `message ${serial} arrived before message ${this.#lastSerial + 1}`)
    }
    const room = this.#actor.tell(message)
    this.#lastSerial = serial
    return room
  }
}
