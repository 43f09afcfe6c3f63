/** Knows which requests have been applied. A session is one run of one node. */
import type { Request, Snapshot } from './messages.ts'

export class Sessions {
  /** The IDs in a log from before sessions. No copy can follow a newer request. */
  readonly oldIds = new Set<string>()
  readonly #byName = new Map<string, { oldest: number; applied: Set<number> }>()

  constructor(saved: Snapshot['sessions'] = []) {
    for (const [name, oldest, applied] of saved) {
      this.#byName.set(name, { oldest, applied: new Set(applied) })
    }
  }

  snapshot(): NonNullable<Snapshot['sessions']> {
    return [...this.#byName].map(([name, its]) => [name, its.oldest, [...its.applied]])
  }

  /** Records the request, or returns false if it is a copy, or was given up. */
  admit({ id, oldest }: Request): boolean {
    if (oldest === undefined) return this.oldIds.size < this.oldIds.add(id).size
    if (this.oldIds.size > 0) this.oldIds.clear()
    const { name, number } = splitId(id)
    const session = this.#byName.get(name) ?? { oldest, applied: new Set() }
    this.#byName.set(name, session)
    session.oldest = Math.max(session.oldest, oldest)
    for (const earlier of session.applied) {
      if (earlier >= session.oldest) break
      session.applied.delete(earlier)
    }
    if (number < session.oldest || session.applied.has(number)) return false
    session.applied.add(number)
    return true
  }
}

/** Returns the session's name, and the request's number. */
export function splitId(id: string): { name: string; number: number } {
  const slash = id.indexOf('/')
  return { name: id.slice(0, slash), number: Number(id.slice(slash + 1)) }
}
