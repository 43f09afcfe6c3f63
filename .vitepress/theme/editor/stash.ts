/** Holds the texts that could not be saved yet. They survive a reload, but end with the tab. */
import type { Unsaved, UnsavedTextStore } from './draft.ts'

/** Includes the base path, so that two copies of the book on one host use separate keys. */
const STASH_KEY_PREFIX = `quorum unsaved ${import.meta.env.BASE_URL} `

/** Uses session storage, so that a text cannot appear in another book that is later served on the same port. */
export const stash: UnsavedTextStore = {
  find(path) {
    try {
      const found = sessionStorage.getItem(STASH_KEY_PREFIX + path)
      return found === null ? undefined : (JSON.parse(found) as Unsaved) // what `put` wrote
    } catch {
      return undefined
    }
  },
  put(path, unsaved) {
    try {
      if (unsaved === undefined) sessionStorage.removeItem(STASH_KEY_PREFIX + path)
      else sessionStorage.setItem(STASH_KEY_PREFIX + path, JSON.stringify(unsaved))
      return true
    } catch {
      return false // storage is full or disabled
    }
  },
}

/** Makes the browser ask before it closes a tab that has the only copy of a text, even if its editor has closed. */
export function guardStash(): void {
  let isReloading = false
  // The page reloads itself when the dev server returns. A browser without the Navigation API asks then too.
  const navigation: EventTarget | undefined = Reflect.get(window, 'navigation')
  navigation?.addEventListener('navigate', (event) => {
    isReloading = Reflect.get(event, 'navigationType') === 'reload'
  })
  addEventListener('beforeunload', (event) => {
    const isStashed = dispatchEvent(new Event(BEFORE_LEAVING, { cancelable: true }))
    const hasOnlyCopy = stashedPaths().some((path) => !stash.find(path)?.isBackedUp)
    if (!isStashed || (hasOnlyCopy && !isReloading)) event.preventDefault()
    isReloading = false
  })
}

/** The window's event on which an open editor stashes its latest keystrokes. It cancels the event if it can't. */
export const BEFORE_LEAVING = 'quorum:before-leaving'

function stashedPaths(): readonly string[] {
  try {
    const keys = Object.keys(sessionStorage).filter((key) => key.startsWith(STASH_KEY_PREFIX))
    return keys.map((key) => key.slice(STASH_KEY_PREFIX.length))
  } catch {
    return [] // storage is disabled
  }
}
