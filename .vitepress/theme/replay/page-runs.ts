/**
 * Stores the runs of simulated checks that failed in the browser, for the replay page. The latest run of each check is
 * kept in IndexedDB.
 */

const prefix = 'page-'
const store = 'runs'
/** The name includes the base URL, so that other copies of the book on the same host have separate databases. */
const shelf = `quorum runs ${import.meta.env.BASE_URL}`

/** Prefixes a run name such as `1.5-no-two-clients`, so that it can't collide with a run saved by the terminal. */
export function nameInPage(name: string): string {
  return `${prefix}${name}`
}

export function isFromPage(name: string): boolean {
  return name.startsWith(prefix)
}

/**
 * Stores a run. `lines` has the format of a replay file. Resolves after the commit, because ending a worker aborts its
 * open transactions. Rejects if the browser's storage is unavailable.
 */
export async function keepRun(name: string, lines: string): Promise<void> {
  await inStore('readwrite', (runs) => runs.put(lines, name))
}

/** Returns a stored run, or `undefined` if this browser has none with that name. */
export async function readRun(name: string): Promise<string | undefined> {
  const lines: unknown = await inStore('readonly', (runs) => runs.get(name))
  return typeof lines === 'string' ? lines : undefined
}

async function inStore(mode: IDBTransactionMode, ask: (runs: IDBObjectStore) => IDBRequest): Promise<unknown> {
  const opening = indexedDB.open(shelf, 1)
  opening.onupgradeneeded = () => opening.result.createObjectStore(store)
  const database = await settled(opening)
  try {
    const transaction = database.transaction(store, mode)
    const request = ask(transaction.objectStore(store))
    await new Promise((resolve, reject) => {
      transaction.oncomplete = resolve
      transaction.onabort = () => reject(transaction.error)
    })
    return request.result
  } finally {
    database.close()
  }
}

function settled<T>(request: IDBRequest<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result)
    request.onerror = () => reject(request.error)
  })
}
