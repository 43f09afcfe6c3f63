/** Downloads the search index. The search dialog calls this when it opens. */
import { indexUrl } from 'virtual:search-index'
import { loadSearch, type Search } from './search-query.ts'

class SearchIndex {
  #loaded: Search | undefined

  /** Returns a function that searches the book. After one download has succeeded, later calls reuse it. */
  async open(): Promise<Search> {
    this.#loaded ??= await download()
    return this.#loaded
  }
}

/** The page's index, which outlives the search dialog. */
export const searchIndex: SearchIndex = new SearchIndex()

async function download(): Promise<Search> {
  const response = await fetch(indexUrl)
  if (!response.ok) throw new Error(`the server responded with ${response.status}`)
  return loadSearch(await response.text())
}
