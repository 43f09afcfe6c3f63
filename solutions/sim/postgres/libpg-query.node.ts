/** Loads PostgreSQL's parser, which is WebAssembly. It is large, so that happens only if a test uses `sim.postgres`. */
import type * as LibpgQuery from 'libpg-query'
import { errorMessage } from '#message-passing/error-message'

export type { LibpgQuery }

/** Rejects with the remedy if the package is missing. */
export async function loadLibpgQuery(): Promise<typeof LibpgQuery> {
  const loaded = await import('libpg-query').catch((cause) => {
    const remedy = 'run npm ci in the book, and pack the client again if you use its package'
    throw new Error(`sim.postgres cannot load libpg-query; ${remedy} (${errorMessage(cause)})`, { cause })
  })
  const library = loaded.default ?? loaded // loaders differ in how they import CommonJS
  await library.loadModule()
  return library
}
