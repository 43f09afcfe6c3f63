/**
 * Opens pages of the built site twice: narrow in light mode, and wide in dark mode, which then switches to light.
 * Each visit records everything that the tests in `pages.test.ts` check. It uses no locator and no `waitForFunction`,
 * for which Playwright would inject a large script into every page.
 */
import { availableParallelism } from 'node:os'
import type { Browser, Page } from 'playwright-core'
import { type AxeOptions, colourRules, preloadAxe, violations } from './axe.ts'
import { layoutShift, settle, type WatchedPage, watchedPage } from './browser.ts'
import type { BuiltSite } from './built-sites.ts'
import { pruneCode, pruneContents, pruneUnlabelled } from './prune.ts'

type ColourScheme = 'light' | 'dark'

/** A viewport width, with the colour schemes to check in order. */
export interface Appearance {
  readonly width: number
  readonly first: ColourScheme
  readonly second?: ColourScheme
  /** Whether axe checks the whole page's structure at this width. */
  readonly hasStructureChecked?: true
}

/**
 * The second scheme needs only the colour rules. A narrow page has the same colours as a wide one, so it needs no
 * second.
 */
const appearances: readonly Appearance[] = [
  { width: 390, first: 'light' },
  { width: 1280, first: 'dark', second: 'light', hasStructureChecked: true },
]

/** What was observed on one page at one width. */
export interface Visit {
  readonly path: string
  readonly appearance: Appearance
  readonly complaints: readonly string[]
  /** The requests that the page made without any interaction. */
  readonly requests: readonly string[]
  /** The horizontal overflow, in pixels. */
  readonly overflow: number
  readonly shift: number
  readonly axe: readonly string[]
  readonly links: readonly string[]
  /** The URL of the page's icon, which a browser without tabs doesn't request. */
  readonly icon: string
}

/** Visits the pages in several tabs, so that the CPUs stay busy while one page waits. */
export async function visitAll(browser: Browser, site: BuiltSite, paths: readonly string[]): Promise<readonly Visit[]> {
  const visits: Visit[] = []
  for (const appearance of appearances) {
    const left = [...paths]
    const checked = new Set<string>()
    const work = async () => {
      const tab = await watchedPage(browser, { viewport: { width: appearance.width, height: 900 } })
      await preloadAxe(tab.page)
      for (let path = left.shift(); path !== undefined; path = left.shift()) {
        visits.push({ path, ...(await visit(tab, site.address + path, appearance, checked)) })
      }
      await tab.page.context().close()
    }
    await Promise.all(Array.from({ length: availableParallelism() + 1 }, work))
  }
  return visits
}

async function visit(
  watched: WatchedPage,
  url: string,
  appearance: Appearance,
  checked: Set<string>,
): Promise<Omit<Visit, 'path'>> {
  const { page } = watched
  await page.emulateMedia({ colorScheme: appearance.first })
  watched.requests.length = 0
  await settle(page, url)
  const requests = [...watched.requests]
  const shift = await layoutShift(page)
  const seen = await page.evaluate(() => ({
    overflow: Math.max(0, document.documentElement.scrollWidth - innerWidth),
    links: Array.from(document.querySelectorAll<HTMLAnchorElement>('a[href]'), (link) => link.href),
    icon: document.querySelector<HTMLLinkElement>('link[rel~=icon]')?.href ?? 'none',
  }))
  await page.evaluate(pruneContents)
  await page.evaluate(() => {
    for (const fold of document.querySelectorAll('details')) fold.setAttribute('open', '')
  })
  const axe = await checkAccessibility(page, appearance, checked)
  return { appearance, complaints: watched.complaints.splice(0), requests, axe, ...seen, shift }
}

/**
 * The rules about a page's structure run on all of it, once. Colours and what a narrow screen changes depend on the
 * styles, which pages share, so those rules run only on the kinds of element that aren't in `checked` yet.
 */
async function checkAccessibility(
  page: Page,
  { first, second, hasStructureChecked }: Appearance,
  checked: Set<string>,
): Promise<readonly string[]> {
  const found: string[] = []
  const check = async (label: string, options: AxeOptions) => {
    for (const violation of await violations(page, options)) found.push(`${label}: ${violation}`)
  }
  await page.evaluate(pruneCode)
  if (hasStructureChecked) await check('structure', { except: colourRules })
  const fresh = (await page.evaluate(labelKinds)).flatMap((kind, index) => {
    if (checked.has(kind)) return []
    checked.add(kind)
    return [`[data-kind="${index}"]`]
  })
  if (fresh.length === 0) return found
  await page.evaluate(pruneUnlabelled)
  const within = fresh.join()
  await check(first, hasStructureChecked ? { within, rules: colourRules } : { within })
  if (second === undefined) return found
  await changeScheme(page, second)
  await check(second, { within, rules: colourRules })
  return found
}

/**
 * Returns the kinds of the visible texts, controls and scrolling boxes, and labels one element of each with its index.
 * A kind consists of the tags, classes, colours and fonts of an element and its ancestors. Each figure is its own kind.
 */
function labelKinds(): readonly string[] {
  const kinds = new Set<string>()
  const walk = (element: Element, above: string) => {
    const { color, backgroundColor, opacity, font, overflow } = getComputedStyle(element)
    const isFigure = element.matches('.figure')
    const scrolls =
      /auto|scroll/.test(overflow) &&
      (element.scrollWidth > element.clientWidth || element.scrollHeight > element.clientHeight)
    const traits = [
      element.tagName,
      element.getAttribute('class'),
      color,
      backgroundColor,
      opacity,
      font,
      scrolls,
      element.getAttribute('tabindex'),
    ]
    const kind = isFigure ? `${location.pathname} ${kinds.size}` : `${above} > ${traits}`
    const hasText = [...element.childNodes].some((node) => node instanceof Text && node.data.trim() !== '')
    const matters = isFigure || scrolls || hasText || element.matches('a, button, input, svg')
    if (matters && !kinds.has(kind) && element.checkVisibility({ visibilityProperty: true })) {
      element.setAttribute('data-kind', `${kinds.size}`)
      kinds.add(kind)
    }
    if (!isFigure) for (const child of element.children) walk(child, kind)
  }
  walk(document.body, '')
  return [...kinds]
}

/** Changes the system's colour scheme, and waits until all colour transitions have finished. */
async function changeScheme(page: Page, scheme: ColourScheme): Promise<void> {
  await page.emulateMedia({ colorScheme: scheme })
  await page.evaluate(async (isDark) => {
    for (let frames = 0; document.documentElement.classList.contains('dark') !== isDark; frames++) {
      if (frames > 1_000) throw new Error(`${location.pathname} does not follow the system's colour scheme`)
      await new Promise(requestAnimationFrame)
    }
    const timed = document.getAnimations().filter(({ timeline }) => timeline === document.timeline) // scroll-driven animations never finish
    await Promise.allSettled(timed.map((animation) => animation.finished))
  }, scheme === 'dark')
}
