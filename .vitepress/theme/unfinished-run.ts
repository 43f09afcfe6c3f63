/**
 * Remembers that the reader's code is running. A worker that exhausts its memory crashes the whole tab, and a page can
 * neither measure nor limit that memory. The mark survives the crash, so the next visit doesn't start the same code.
 */
const PREFIX = `quorum unfinished run ${import.meta.env.BASE_URL} `

/** `name` is a challenge's name, an exercise's number or an example's storage key. */
export function wasUnfinished(name: string): boolean {
  try {
    return localStorage.getItem(PREFIX + name) !== null
  } catch {
    return false // storage is disabled
  }
}

/** Sets the mark before a run, or removes it afterwards. */
export function markUnfinished(name: string, isUnfinished: boolean): void {
  try {
    if (isUnfinished) localStorage.setItem(PREFIX + name, 'yes')
    else localStorage.removeItem(PREFIX + name)
  } catch {
    // Storage is full or disabled, so the code starts again after a crash.
  }
}
