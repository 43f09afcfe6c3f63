/** A lock for asynchronous tasks: they run one at a time, in the order of arrival. */

export class Lock {
  #lastTask: Promise<void> = Promise.resolve()

  /** Runs the task once the one before it has ended, in success or in failure. */
  run(task: () => Promise<void>): Promise<void> {
    this.#lastTask = this.#lastTask.then(task, task)
    return this.#lastTask
  }
}
