/** Keeps the edits of examples in the tab's session storage, so that they survive a reload and end with the tab. */

/** The text of each edited file, by path. */
export type Edits = Readonly<Record<string, string>>

/** Returns the storage key of one example on one page. The base path separates two copies of the book on one host. */
export function scratchKey(page: string, id: string): string {
  return `quorum example ${import.meta.env.BASE_URL}${page} ${id}`
}

/** Returns no edits if storage is disabled, or holds something else. */
export function loadEdits(key: string): Edits {
  try {
    const stored = Object.entries<string>(JSON.parse(sessionStorage.getItem(key) ?? '{}'))
    return Object.fromEntries(stored.filter(([, text]) => typeof text === 'string'))
  } catch {
    return {}
  }
}

/** Returns false if storage is full or disabled. */
export function saveEdits(key: string, edits: Edits): boolean {
  try {
    if (Object.keys(edits).length === 0) sessionStorage.removeItem(key)
    else sessionStorage.setItem(key, JSON.stringify(edits))
    return true
  } catch {
    return false
  }
}

/** Whether the example's editor was open when the reader last left the page. */
export function wasOpen(key: string): boolean {
  try {
    return sessionStorage.getItem(`${key} open`) !== null
  } catch {
    return false
  }
}

export function rememberOpen(key: string, isOpen: boolean): void {
  try {
    if (isOpen) sessionStorage.setItem(`${key} open`, '')
    else sessionStorage.removeItem(`${key} open`)
  } catch {
    // Storage is full or disabled, so the editor stays closed after a reload.
  }
}
