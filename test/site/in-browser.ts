/**
 * The setup for a file of browser tests. `const book = inBrowser(builtSite)` provides a browser and a site for all of
 * its tests. Pages are closed after each test, and the test fails if one of them logged an error.
 */
import type { Browser, BrowserContextOptions } from 'playwright-core'
import { afterAll, afterEach, beforeAll, expect } from 'vitest'
import { JS_FLAGS, launchBrowser, type WatchedPage, watchedPage } from './browser.ts'

/** Replaces the script of the language server's worker with an empty one. */
const WITHOUT_TYPES = `window.Worker = class extends Worker {
  constructor(url, options) {
    super(String(url).includes('/typescript.worker') ? 'data:text/javascript,' : url, options)
  }
}`

interface Closable {
  close?(): Promise<void>
}

/** A site that is shared between test files has no `close`. */
interface Site extends Closable {
  readonly address: string
}

/** The browser and the site, which are available while tests run. */
export interface InBrowser<Of> {
  readonly browser: Browser
  readonly site: Of
  /** Opens a page in a new context. A test must remove the errors that it expects from `complaints`. */
  open(options?: BrowserContextOptions): Promise<WatchedPage>
  /** Like `open`, but the editor's TypeScript support never finishes loading. That saves seconds of CPU time. */
  openWithoutTypes(): Promise<WatchedPage>
}

/** Registers the hooks that start and close the browser and the site that `start` returns. */
export function inBrowser<Of extends Site>(start: () => Promise<Of> | Of, flags?: readonly string[]): InBrowser<Of> {
  const site = suiteResource(start)
  const browser = suiteResource(() => launchBrowser(flags ?? [JS_FLAGS])) // closed before the site, which waits for open connections
  const opened: WatchedPage[] = []
  afterEach(async () => {
    const pages = opened.splice(0)
    // Read the errors first, because closing a page aborts its pending requests.
    const complaints = pages.flatMap((watched) => watched.complaints)
    for (const { page } of pages) await page.context().close()
    expect(complaints, 'a page logged an error or a warning, or one of its requests failed').toEqual([])
  }, 30_000)
  const open = async (options?: BrowserContextOptions) => {
    const watched = await watchedPage(browser(), options)
    opened.push(watched)
    return watched
  }
  return {
    get browser() {
      return browser()
    },
    get site() {
      return site()
    },
    open,
    async openWithoutTypes() {
      const watched = await open()
      await watched.page.context().addInitScript(WITHOUT_TYPES)
      return watched
    },
  }
}

/** Starts a resource before the enclosing suite's tests, and closes it after them. */
function suiteResource<Resource extends Closable>(start: () => Promise<Resource> | Resource): () => Resource {
  let resource: Resource | undefined
  beforeAll(async () => {
    resource = await start()
  }, 240_000)
  afterAll(() => resource?.close?.(), 60_000)
  return () => {
    if (resource === undefined) throw new Error('the browser and the site are available only after beforeAll has run')
    return resource
  }
}
