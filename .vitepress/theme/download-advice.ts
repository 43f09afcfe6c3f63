/** What the reader should do after a download from the book's server has failed. */
export const DOWNLOAD_ADVICE: string = import.meta.hot
  ? 'Check that npm start is still running'
  : 'Check your connection'

/** Describes an error. `fetch` and `import` reject with a `TypeError` if they can't reach the server. */
export function reasonOf(error: unknown): string {
  if (error instanceof TypeError) return `${error.message}. ${DOWNLOAD_ADVICE}, and try again.`
  return error instanceof Error ? error.message : String(error)
}
