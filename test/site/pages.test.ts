/** Every page of the built site, in a real browser: narrow and wide, light and dark. */
import { beforeAll, expect, test } from 'vitest'
import { gateRuns } from '../harness/exhaustive.ts'
import { WITHOUT_OPTIMIZER } from './browser.ts'
import { builtSite } from './built-sites.ts'
import { inBrowser } from './in-browser.ts'
import { sampleOfPages } from './page-sample.ts'
import { type Visit, visitAll } from './visits.ts'

/** Gzipped. It leaves room to grow, and catches a page that loads the editor or all figures up front. */
const scriptBytesMax = 200 * 1024
const shiftMax = 0.001

const book = inBrowser(builtSite, WITHOUT_OPTIMIZER)
let visits: readonly Visit[]
/** The anchors and the links in each page's HTML, by path. */
const pages = new Map<string, { readonly ids: ReadonlySet<string>; readonly links: readonly string[] }>()

beforeAll(async () => {
  for (const path of book.site.pages) {
    const url = book.site.address + path
    const html = await (await fetch(url)).text()
    const valuesOf = (pattern: RegExp) => Array.from(html.matchAll(pattern), ([, value = '']) => value)
    const links = valuesOf(/<a\b[^<>]* href="([^"]*)"/g).map((href) => new URL(href, url).href)
    pages.set(path, { ids: new Set(valuesOf(/ id="([^"]*)"/g)), links })
  }
}, 240_000)

/** Returns the links within the site that lead nowhere, each with one page that has it. */
async function deadLinks(from: readonly Pick<Visit, 'path' | 'links'>[]): Promise<readonly string[]> {
  const dead: string[] = []
  for (const [link, page] of new Map(from.flatMap(({ path, links }) => links.map((link) => [link, path] as const)))) {
    const { origin, hash } = new URL(link)
    if (origin !== new URL(book.site.address).origin) continue
    const path = book.site.pathOf(link)?.replace(/index\.html$/, '') ?? 'outside of the book'
    // The captions of minikv's listings link to text files.
    if (path.endsWith('.txt') && (await fetch(link, { method: 'HEAD' })).ok) continue
    const ids = pages.get(path)?.ids
    if (ids === undefined || (hash !== '' && !ids.has(decodeURIComponent(hash.slice(1))))) dead.push(`${page}: ${link}`)
  }
  return dead
}

/** Returns the problems that `of` finds, by page and width. Pages without problems are omitted. */
function problems(of: (visit: Visit) => readonly unknown[]): Readonly<Record<string, readonly unknown[]>> {
  const all = visits.map((visit) => [`${visit.path} at ${visit.appearance.width} pixels`, of(visit)] as const)
  return Object.fromEntries(all.filter(([, wrong]) => wrong.length > 0))
}

gateRuns().describe.for(['in', 'outside'])('every page %s the sample, narrow and wide,', (side) => {
  let paths: readonly string[]

  beforeAll(async () => {
    const sample = sampleOfPages(book.site.pages, ['/', '/glossary.html'])
    paths = book.site.pages.filter((path) => sample.includes(path) === (side === 'in'))
    visits = await visitAll(book.browser, book.site, paths)
  }, 1_800_000)

  test('was visited', () => {
    expect(paths.length).toBeGreaterThan(20)
    expect(visits).toHaveLength(2 * paths.length)
  })

  test('logs no errors or warnings', () => {
    expect(problems(({ complaints }) => complaints)).toEqual({})
  })

  test('fetches nothing from another host', () => {
    const isExternal = (url: string) => !url.startsWith(book.site.address) && !url.startsWith('data:')
    expect(problems(({ requests }) => requests.filter(isExternal))).toEqual({})
  })

  test('has no horizontal overflow', () => {
    expect(problems(({ overflow }) => (overflow === 0 ? [] : [`${overflow} pixels overflow`]))).toEqual({})
  })

  test('has no layout shift while it loads', () => {
    expect(problems(({ shift }) => (shift < shiftMax ? [] : [`moved by ${shift}`]))).toEqual({})
  })

  test('passes the accessibility checks in light and dark mode', () => {
    expect(problems(({ axe }) => axe)).toEqual({})
  })

  test('has no broken links or anchors', async () => {
    expect(await deadLinks(visits)).toEqual([])
  })

  test('names an icon that the site serves', async () => {
    expect(problems(({ icon }) => (icon.startsWith(`${book.site.address}/`) ? [] : [icon]))).toEqual({})
    for (const icon of new Set(visits.map((visit) => visit.icon))) expect((await fetch(icon)).status, icon).toBe(200)
  })

  test('downloads no large script before the reader needs it', () => {
    const urls = new Set(visits.flatMap(({ requests }) => requests).filter((url) => url.endsWith('.js')))
    const sizeOf = new Map(Array.from(urls, (url) => [url, book.site.compressedSize(url)]))
    const bytes = (requests: readonly string[]) =>
      [...new Set(requests)].reduce((sum, url) => sum + (sizeOf.get(url) ?? 0), 0)
    const sizes = visits.map(({ requests }) => bytes(requests))
    expect(Math.min(...sizes), 'nothing was fetched, so this proves nothing').toBeGreaterThan(0)
    expect(
      problems(({ requests }) =>
        bytes(requests) < scriptBytesMax ? [] : [`${bytes(requests)} of ${scriptBytesMax} bytes`],
      ),
    ).toEqual({})
  })

  if (side === 'in') {
    test('a page without figures downloads no figure code, and no search code until the search opens', () => {
      const glossary = visits.filter(({ path }) => path === '/glossary.html')
      expect(glossary).toHaveLength(2)
      expect(
        glossary.flatMap(({ requests }) => requests).filter((url) => /Figure|Sequence|worker|[Ss]earch/.test(url)),
      ).toEqual([])
    })
  }
})

test('the HTML of all pages has no broken links or anchors', async () => {
  expect(await deadLinks(Array.from(pages, ([path, { links }]) => ({ path, links })))).toEqual([])
})

test('links lead from the home page to every page for readers', () => {
  const reached = new Set(['/'])
  for (const path of reached) {
    const links = pages.get(path)?.links ?? []
    for (const link of links) reached.add(book.site.pathOf(link) ?? '/')
  }
  expect(book.site.pages.filter((path) => !reached.has(path) && path !== '/coverage.html')).toEqual([])
})
