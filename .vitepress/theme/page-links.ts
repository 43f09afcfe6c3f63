/** The recommended route, the weekend and the short path, and the links that lead from a page to the previous and the next one. */
import { findStep, isOptional, pageOf } from '../../chapters/commands/minikv/find-step.ts'
import { CHECKPOINTS, type Step } from '../../chapters/commands/minikv/steps.ts'
import type { ReadingPathRole } from '../../chapters/commands/reading-path.ts'

/** A page in the navigation. */
export interface PageEntry {
  readonly title: string
  /** The path without an extension, such as `'/01-message-passing/1.1-channel'`. */
  readonly link: string
  /** On an exercise's page, the exercise's number, such as `'1.1'`. */
  readonly exercise?: string
  /** On an exercise's page, whether the page and the exercise are on the main reading path. */
  readonly way?: ReadingPathRole
  /** On a challenge's page, the challenge's name, such as `'broadcast'`. */
  readonly challenge?: string
}

/** The links in a page's footer. */
export interface PageLinks {
  readonly previous: PageEntry | undefined
  /** The last page links to the first, so that every page has a next page. */
  readonly next: PageEntry | undefined
  /** The side paths between this page and the next one. */
  readonly aside: readonly PageEntry[]
}

/** The page that finishes the route. It has no checkpoints: the reader runs their finished minikv, and compares it. */
export const ROUTE_END = '/07-key-value-service/minikv-end'

/** The pages of the recommended route, in order. A stage explains all that it needs, so no chapter's opening precedes it. */
export const ROUTE: readonly string[] = [
  '/start',
  ...pagesOf(CHECKPOINTS.filter((step) => !isOptional(step))),
  ROUTE_END,
  ...pagesOf(CHECKPOINTS.filter(isOptional)),
]

function pagesOf(steps: readonly Step[]): ReadonlySet<string> {
  return new Set(steps.map((step) => `/${pageOf(step)}`))
}

/** The page from which a reader joins the route at Raft, with our code. */
export const WEEKEND_PAGE = '/weekend'

/** The checkpoint at which that reader joins. */
export const WEEKEND_START: Step = findStep('5a.4')

/** The pages of Raft in a weekend, in order. They end with stage 5. */
export const WEEKEND: readonly string[] = [
  '/start',
  WEEKEND_PAGE,
  ...ROUTE.slice(ROUTE.indexOf(`/${pageOf(WEEKEND_START)}`)).filter((link) => link.startsWith('/05-raft/')),
]

/** Returns the checkpoints of minikv that a page describes. Only a stage has any. */
export function stepsOn(page: PageEntry | undefined): readonly Step[] {
  return CHECKPOINTS.filter((step) => `/${pageOf(step)}` === page?.link)
}

/** Whether the page belongs to a stage of minikv. `ROUTE_END` belongs to the last stage. */
export function isStage(page: PageEntry | undefined): boolean {
  return page?.link === ROUTE_END || stepsOn(page).length > 0
}

/**
 * Returns the links of the page at `index`. A page of the route links to its neighbours there. Any other page skips the
 * stages, so that a reader who does the exercises stays with them. The route's last page leads to its chapter's opening,
 * which introduces the full service. For -1, a page outside the reading order, the next page is the first.
 */
export function pageLinksAt(order: readonly PageEntry[], index: number): PageLinks {
  if (index < 0) return { previous: undefined, next: order[0], aside: [] }
  const route = order[index]?.link === WEEKEND_PAGE ? WEEKEND : ROUTE
  const place = route.indexOf(order[index]?.link ?? '')
  const onRoute = (offset: number) => (place < 0 ? undefined : order.find(({ link }) => link === route[place + offset]))
  const isOnMainPath = (entry: PageEntry) => entry.way !== 'side' && !isStage(entry) && entry.link !== WEEKEND_PAGE
  const preceding = order.slice(0, index).findLast(isOnMainPath)
  if (order[index]?.link === ROUTE.at(-1)) return { previous: onRoute(-1), next: preceding, aside: [] }
  const following = order.slice(index + 1)
  const next = onRoute(1) ?? following.find(isOnMainPath)
  const skipped = next === undefined ? following : following.slice(0, following.indexOf(next))
  return {
    previous: onRoute(-1) ?? preceding,
    next: next ?? order[0],
    aside: onRoute(1) === undefined ? skipped.filter(({ way }) => way === 'side') : [],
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
  '/handbook/local-cluster',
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
