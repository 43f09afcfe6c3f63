/** Downloads the search index. The search dialog calls this when it opens. */
import { indexUrl } from 'virtual:search-index'
import { loadSearch, type Search } from './search-query.ts'

let loaded: Search | undefined

/** Returns a function that searches the book. After one download has succeeded, later calls reuse it. */
export async function openSearch(): Promise<Search> {
  loaded ??= await download()
  return loaded
}

async function download(): Promise<Search> {
  const response = await fetch(indexUrl)
  if (!response.ok) throw new Error(`the server responded with ${response.status}`)
  return loadSearch(await response.text())
}
