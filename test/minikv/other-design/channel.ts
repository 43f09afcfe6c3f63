/** A channel that hands a message directly to a waiting receiver. */
export class Channel<T> {
  readonly #capacity: number
  /** The first `capacity` items are the buffer, and the others belong to waiting senders. */
  readonly #items: { message: T; admit: () => void }[] = []
  #receiver: ((messages: T[]) => void) | undefined

  constructor(capacity: number) {
    this.#capacity = capacity
  }

  trySend(message: T): boolean {
    if (this.#items.length >= this.#capacity) return false
    void this.send(message)
    return true
  }

  send(message: T): Promise<void> {
    return new Promise((admit) => {
      if (this.#items.length < this.#capacity) admit()
      if (this.#receiver === undefined) this.#items.push({ message, admit })
      this.#receiver?.([message])
      this.#receiver = undefined
    })
  }

  receive(): Promise<T[]> {
    return new Promise((resolve) => {
      if (this.#items.length === 0) this.#receiver = resolve
      else resolve(this.#items.splice(0, this.#capacity).map(({ message }) => message))
      for (const { admit } of this.#items.slice(0, this.#capacity)) admit()
    })
  }
}
