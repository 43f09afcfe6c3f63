// Exercise 4.1 is optional. The chapter's own task is in chapters/minikv/: see docs/04-actors/minikv.md.
// Read docs/04-actors/4.1-actor.md, fill in each `unimplemented` body, and run `npm run check 4.1`.
// Stub b6c6076a: `npm run reset` uses this hash to detect whether you have edited the file.

/**
 * The core of an actor: it handles one message at a time.
 *
 * A message is never handled synchronously within `tell`, even if the actor is
 * idle or sends to itself. An actor therefore never starts on one message while
 * it is in the middle of handling another.
 */
import type { Mailbox } from '#actors/mailbox'
import { SystemMessage } from '#actors/system-message'
import { EMPTY } from '#message-passing/channel'
import { Condition } from '#message-passing/condition'
import { NOT_READY, perform } from '#message-passing/operation'
import { unimplemented } from '#unimplemented'

/** An actor's message handler and error handler. */
export interface Work<M> {
  /**
   * Handles a message. If this method returns a promise, the message counts as
   * handled once the promise settles.
   */
  receive(message: M): unknown
  /** Receives the error that `receive` threw or rejected with. */
  fail(error: unknown): void
}

/**
 * Used to schedule microtasks. Node's `queueMicrotask` takes several times as
 * long as `NOW.then`.
 */
const NOW = Promise.resolve()

/**
 * After handling this many messages in a row without waiting for a promise, the
 * actor yields to other actors.
 */
const MESSAGES_A_TURN = 1_000

export class Actor<M> {
  readonly #mailbox: Mailbox<M>
  readonly #work: Work<M>
  /** Whether the actor is handling messages or is scheduled to. */
  #isAwake = false
  #changed: Condition | undefined

  constructor(mailbox: Mailbox<M>, work: Work<M>) {
    this.#mailbox = mailbox
    this.#work = work
  }

  /**
   * Sends a message. Returns a promise only if the sender must wait for space
   * in the mailbox.
   */
  tell(message: M, signal?: AbortSignal): Promise<void> | undefined {
    const room = this.#mailbox.put(message, signal)
    this.wake()
    return room
  }

  /**
   * Signals that the mailbox has a message. Unless the actor is already awake,
   * schedules it to start in a microtask, once the current code has finished.
   * This may be called a million times before the actor starts.
   *
   * @exercise 4.1c Start the actor once, however often it is woken, and never
   * synchronously.
   */
  wake(): void {
    throw unimplemented('4.1c', 'Start the actor once, however often it is woken, and never synchronously.')
  }

  /**
   * Handles messages until the mailbox is empty. Each message starts only after
   * the previous one is done, however long that takes. After `MESSAGES_A_TURN`
   * messages without a wait, yields to other actors and continues in a
   * microtask, because a virtual clock would not wait for a real timer.
   * Allocates no promise for a message that completes synchronously.
   *
   * @exercise 4.1d Handle one message at a time, without starving other actors.
   */
  #handleAll(): void {
    throw unimplemented('4.1d', 'Handle one message at a time, without starving other actors.')
  }

  /**
   * Handles one message. Never throws or rejects: errors go to `work.fail`.
   * Returns a promise only if the message is not done yet.
   *
   * @exercise 4.1e Handle the message, and report any failure without letting
   * it stop the actor.
   */
  #handle(next: M | SystemMessage): Promise<void> | undefined {
    throw unimplemented('4.1e', 'Handle the message, and report any failure without letting it stop the actor.')
  }

  /** Marks the actor as idle. */
  #rest(): void {
    this.#isAwake = false
    this.#changed?.notifyAll()
  }

  /** Resolves when the actor is idle. */
  whenIdle(): Promise<void> {
    this.#changed ??= new Condition()
    return perform(this.#changed.until(() => (this.#isAwake ? NOT_READY : undefined)))
  }
}

function ignore(): void {}

/** Whether `result` is a promise from any library (a thenable). */
function isPending(result: unknown): result is PromiseLike<unknown> {
  return typeof result === 'object' && result !== null && 'then' in result
}
