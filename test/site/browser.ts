/** Launches Chromium, and opens pages that record their errors and requests. */
import { existsSync } from 'node:fs'
import { type Browser, type BrowserContextOptions, chromium, type Page } from 'playwright-core'

const flags = [
  '--headless',
  '--no-sandbox',
  '--disable-gpu',
  '--disable-quic',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
  // Each helper process costs CPU time at its start, and for every frame or request.
  '--disable-software-rasterizer',
  '--in-process-gpu',
  '--enable-features=NetworkServiceInProcess2,CDPScreenshotNewSurface', // replaces Playwright's list, which has the second
]

/**
 * The headless shell is Chromium without its user interface. The full browser renders a toolbar and an address bar for
 * every context, which takes more CPU time than loading a page of the book.
 */
const HEADLESS_SHELL = '/usr/bin/chromium-headless-shell'

/** In a test, no page lives long enough for V8's top-tier compiler to pay off, and no core is free to collect garbage. */
export const JS_FLAGS = '--js-flags=--no-opt,--single-threaded-gc,--min-semi-space-size=16'

/** For tests that load many pages and compute little. Each page is gone before its optimized code would pay off. */
export const WITHOUT_OPTIMIZER: readonly string[] = [`${JS_FLAGS},--no-maglev`]

/** Launches the Chromium that `CHROMIUM` names, or else Debian's headless shell, or else `/usr/bin/chromium`. */
export function launchBrowser(moreFlags: readonly string[] = []): Promise<Browser> {
  const installed = existsSync(HEADLESS_SHELL) ? HEADLESS_SHELL : '/usr/bin/chromium'
  return chromium.launch({ executablePath: process.env.CHROMIUM ?? installed, args: [...flags, ...moreFlags] })
}

/** A page, with the errors and requests that it has produced so far. */
export interface WatchedPage {
  readonly page: Page
  /** Console errors and warnings, uncaught exceptions, and failed requests. */
  readonly complaints: string[]
  /** The URLs of all requests. */
  readonly requests: string[]
}

/** Opens a page in a new context, so that it shares no storage with other tests. */
export async function watchedPage(browser: Browser, options: BrowserContextOptions = {}): Promise<WatchedPage> {
  const defaults: BrowserContextOptions = { viewport: { width: 1280, height: 900 }, serviceWorkers: 'block' } // each service worker would download the whole book
  const context = await browser.newContext({ ...defaults, ...options })
  return watch(await context.newPage(), options)
}

/** Records a page's errors and requests from now on. `options` are those of its context. */
export function watch(page: Page, options: BrowserContextOptions = {}): WatchedPage {
  page.setDefaultNavigationTimeout(120_000) // npm start compiles a page on its first request
  const complaints: string[] = []
  const requests: string[] = []
  page.on('request', (request) => requests.push(request.url()))
  page.on('pageerror', (error) => complaints.push(error.message))
  page.on('requestfailed', (request) => {
    const reason = request.failure()?.errorText
    const wasAborted = reason === 'net::ERR_ABORTED' // the page was closed or reloaded before the response
    const isBlockedScript = reason === 'csp' && options.javaScriptEnabled === false // a script request while scripts are disabled
    if (!wasAborted && !isBlockedScript) complaints.push(`failed: ${request.url()}: ${reason}`)
  })
  page.on('console', (message) => {
    if (message.text().startsWith('Service Worker registration blocked')) return
    if (message.type() === 'error' || message.type() === 'warning') {
      complaints.push(`${message.text()} ${message.location().url}`)
    }
  })
  return { page, complaints, requests }
}

/** Opens a URL, and waits until the app has mounted, its requests have finished, and the browser is idle. */
export async function settle(page: Page, url: string): Promise<void> {
  await page.goto(url)
  await page.waitForLoadState('networkidle')
  const isMounted = () => '__vue_app__' in (document.querySelector('#app') ?? {})
  if (!(await page.evaluate(isMounted))) await page.waitForFunction(isMounted) // which first injects a large script
  await page.evaluate(() => new Promise((resolve) => requestIdleCallback(resolve)))
}

/** Waits until the first figure that matches is hydrated. Vue then keeps its listeners under a symbol. */
export async function figureIsLive(page: Page, selector = '.figure'): Promise<void> {
  await page.waitForFunction((wanted) => {
    const figure = document.querySelector(wanted) ?? {}
    return Object.getOwnPropertySymbols(figure).some(({ description }) => description === '_vei')
  }, selector)
}

/** Returns the page's cumulative layout shift so far. */
export function layoutShift(page: Page): Promise<number> {
  return page.evaluate(
    () =>
      new Promise((resolve) => {
        let shift = 0
        const observer = new PerformanceObserver((list) => {
          for (const entry of list.getEntries()) shift += 'value' in entry ? Number(entry.value) : 0
        })
        observer.observe({ type: 'layout-shift', buffered: true })
        requestAnimationFrame(() => requestAnimationFrame(() => resolve(shift)))
      }),
  )
}
