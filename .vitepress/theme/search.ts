/** Downloads the search index. The search dialog calls this when it opens. */
import { indexUrl } from 'virtual:search-index'
import { loadSearch, type Search } from './search-query.ts'

let opened: Search | undefined

/** Returns a function that searches the book. After a failed download, the next call tries again. */
export async function openSearch(): Promise<Search> {
  if (opened !== undefined) return opened
  const response = await fetch(indexUrl)
  if (!response.ok) throw new Error(`the server responded with ${response.status}`)
  opened = loadSearch(await response.text())
  return opened
}
