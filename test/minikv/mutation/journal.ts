/** Records by name, in a file that only grows, so that an interrupted command loses at most its last record. */
import { appendFileSync, existsSync, readFileSync } from 'node:fs'

export class Journal<T> {
  readonly #file: string
  readonly #records = new Map<string, T>()

  constructor(file: string) {
    this.#file = file
    const lines = existsSync(file) ? readFileSync(file, 'utf8').split('\n') : []
    for (const line of lines) {
      try {
        this.#records.set(...(JSON.parse(line) as [string, T])) // `set` wrote it
      } catch {} // an empty or torn line
    }
  }

  get(name: string): T | undefined {
    return this.#records.get(name) ?? undefined
  }

  /** Without a record, it forgets the name. */
  set(name: string, record?: T): void {
    appendFileSync(this.#file, `\n${JSON.stringify([name, record])}`)
    if (record === undefined) this.#records.delete(name)
    else this.#records.set(name, record)
  }
}
