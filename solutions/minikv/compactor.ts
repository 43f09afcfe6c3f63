/** Log compaction: decides when a snapshot should replace the log. */
import type { Log } from './log.ts'

export class Compactor<T> {
  readonly #log: Log<T>
  readonly #logBytes: number
  /** The sizes at the last attempt. After a start, the whole file counts as growth. */
  #last = { appendedBytes: 0, dataBytes: 0 }
  #running: Promise<void> | undefined

  constructor(log: Log<T>, logBytes: number) {
    this.#log = log
    this.#logBytes = logBytes
  }

  /** `dataBytes` is the store's size. `takeSnapshot` returns the log's new records. */
  async compactIfDue(dataBytes: number, takeSnapshot: () => T[]): Promise<void> {
    if (this.#running !== undefined) return // all snapshots use one temporary file
    if (!this.#isDue(dataBytes)) return
    this.#last = { appendedBytes: this.#log.appendedBytes, dataBytes }
    // A server that can't take a snapshot keeps serving, and tries again later.
    const report = (error: Error) => console.error(`minikv: no snapshot: ${error}`)
    this.#running = this.#log.replace(takeSnapshot()).catch(report)
    await this.#running
    this.#running = undefined
  }

  /** Waits for a snapshot in progress. Call it before you close or replace the log. */
  async finish(): Promise<void> {
    await this.#running
  }

  #isDue(dataBytes: number): boolean {
    const appended = this.#log.appendedBytes - this.#last.appendedBytes
    // A DEL appends a few bytes, but can make megabytes of the file useless.
    const deleted = Math.max(0, this.#last.dataBytes - dataBytes)
    // A larger snapshot takes longer to write and to send, so it has to be rarer.
    return appended + deleted >= Math.max(this.#logBytes, dataBytes / 2)
  }
}
