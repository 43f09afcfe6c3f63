/** Downloads the search index. The search dialog calls this when it opens. */
import { indexUrl } from 'virtual:search-index'
import { loadSearch, type Search } from './search-query.ts'

/** Returns a function that searches the book. */
export async function openSearch(): Promise<Search> {
  const response = await fetch(indexUrl)
  if (!response.ok) throw new Error(`the server responded with ${response.status}`)
  return loadSearch(await response.text())
}
