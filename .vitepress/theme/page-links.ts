/** A page's links: the previous and next pages on the main reading path, and the side paths that start here. */
import type { PageEntry } from '../navigation.ts'

/** The links in a page's footer. */
export interface PageLinks {
  readonly previous: PageEntry | undefined
  /** The last page links to the first, so that every page has a next page. */
  readonly next: PageEntry | undefined
  /** The side paths between this page and the next one. */
  readonly aside: readonly PageEntry[]
}

/** Returns the links of the page at `index`. For -1, a page outside the reading order, the next page is the first. */
export function pageLinksAt(order: readonly PageEntry[], index: number): PageLinks {
  if (index < 0) return { previous: undefined, next: order[0], aside: [] }
  const isOnMainPath = (entry: PageEntry) => entry.way !== 'side'
  const following = order.slice(index + 1)
  const nextOnMainPath = following.findIndex(isOnMainPath)
  return {
    previous: order.slice(0, index).findLast(isOnMainPath),
    next: following[nextOnMainPath] ?? order[0],
    aside: nextOnMainPath < 0 ? following : following.slice(0, nextOnMainPath),
  }
}

/** The pages of the short path, in order. `docs/short-path.md` describes the steps. */
export const SHORT_PATH: readonly string[] = [
  '/short-path',
  '/05-raft/',
  '/05-raft/5.1-election',
  '/01-message-passing/1.5-simulation',
  '/05-raft/5.2-replication',
  '/05-raft/5.3-commit',
  '/05-raft/5.4-persistence',
  '/07-key-value-service/',
  '/07-key-value-service/7.1-store',
  '/07-key-value-service/7.2-session',
  '/short-path-end',
]

/** The exercises that a reader writes on the short path. They only read its other pages. */
export const SHORT_PATH_EXERCISES: readonly string[] = ['5.1', '5.2', '5.3', '7.1', '7.2']

/** Returns the page after `page` on the short path, if `page` is on that path. */
export function nextOnShortPath(order: readonly PageEntry[], page: PageEntry | undefined): PageEntry | undefined {
  const index = SHORT_PATH.indexOf(page?.link ?? '')
  return index < 0 ? undefined : order.find(({ link }) => link === SHORT_PATH[index + 1])
}
