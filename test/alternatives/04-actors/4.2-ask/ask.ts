/**
 * An alternative ask pattern. An actor replies by sending a message, so a request carries a recipient that waits for
 * one reply.
 *
 * Each request has its own `Reply`, so a late reply becomes a dead letter and cannot complete another request.
 */
import type { Asked } from '#actors/ask'
import type { Recipient } from '#actors/behaviour'
import type { DeadLetters } from '#actors/dead-letters'
import { type Deadlines, Wait } from '#actors/deadlines'
import { NoReply } from '#actors/errors'
import type { Completion } from '#message-passing/operation'

/**
 * Sends a request and waits for the reply. `question` builds the message from the recipient of the reply. Rejects with
 * `NoReply` at the deadline, or with the error that `question` or `tell` throws.
 */
export async function ask<M, Answer>(
  to: Asked<M>,
  question: (reply: Recipient<Answer>) => M,
  deadlines: Deadlines,
  deadLetters: DeadLetters,
): Promise<Answer> {
  const settle: Partial<Completion<Answer>> = {}
  const answer = new Promise<Answer>((complete, fail) => Object.assign(settle, { complete, fail }))
  const completion = {
    complete: (value: Answer) => settle.complete?.(value),
    fail: (why: unknown) => settle.fail?.(why),
  }
  const reply = new Reply<Answer>(completion, to, deadlines, deadLetters)
  try {
    const message = question(reply)
    deadlines.begin(reply)
    void to.tell(message)
  } catch (error) {
    deadlines.end(reply)
    completion.fail(error)
  }
  return answer
}

/** A recipient that waits for one reply. */
export class Reply<Answer> extends Wait<Answer> implements Recipient<Answer> {
  readonly #asked: Asked<never>
  readonly #deadlines: Deadlines
  readonly #deadLetters: DeadLetters

  constructor(completion: Completion<Answer>, asked: Asked<never>, deadlines: Deadlines, deadLetters: DeadLetters) {
    super(completion)
    this.#asked = asked
    this.#deadlines = deadlines
    this.#deadLetters = deadLetters
  }

  /** Accepts the first reply before the deadline. Any other becomes a dead letter. */
  tell(answer: Answer): undefined {
    const isInTime = this.#deadlines.end(this)
    if (isInTime) this.completion.complete(answer)
    else this.#deadLetters.add(this.#asked.path, answer, 'too late')
  }

  /** Fails the request at its deadline. */
  expire(): void {
    this.completion.fail(new NoReply(this.#asked.path, this.#deadlines.timeoutMs))
  }
}
