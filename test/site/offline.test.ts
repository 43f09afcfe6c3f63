/** A published site without a network. This is one test, because each new service worker downloads the whole book. */
import type { Page } from 'playwright-core'
import { expect, test } from 'vitest'
import { watch } from './browser.ts'
import { builtSite } from './built-sites.ts'
import { codeOf, openExample, run, visit } from './example-reader.ts'
import { inBrowser } from './in-browser.ts'
import { followExamples } from './redirect-examples.ts'
import { loadTypes, openEditor } from './typist.ts'

const book = inBrowser(builtSite)

test('pages, the editor, examples and redirects work offline after the first visit, and TypeScript after its first use', async () => {
  const { address } = book.site
  const { page: first } = await book.open({ serviceWorkers: 'allow' })
  await first.goto(`${address}/01-message-passing/1.1-channel.html`)
  await openEditor(first)
  expect(await cachedUrls(first)).not.toContain('/assets/editor/')

  // The worker doesn't control the tab of the first visit, whose request for TypeScript must reach it anyway.
  const { page: second, complaints } = watch(await first.context().newPage())
  await disconnect(second)
  await second.goto(`${address}/05-raft/5.1-election.html`)
  await second.getByRole('heading', { name: 'Leader election' }).waitFor()
  await openEditor(second)
  await visit(second, `${address}/04-actors/tour.html`)
  const demo = await openExample(second, 'demo-04-1')
  await codeOf(demo).press('Enter') // an edited file with `using` also needs the parser
  expect((await run(demo)).status).toBe('Same output as the original.')
  await followExamples(second, address)
  expect(await second.evaluate(async (url) => (await fetch(url)).ok, `${address}/favicon.svg?v=2`)).toBe(true)
  expect(complaints).toEqual([])
  await second.close()

  await first.context().setOffline(false)
  await loadTypes(first)
  await expect
    .poll(() => cachedUrls(first), { timeout: 120_000, interval: 1_000 })
    .toContain('deferred-files-requested')
  await disconnect(first)
  await first.goto(`${address}/05-raft/5.1-election.html`)
  await openEditor(first)
  await loadTypes(first)
}, 360_000)

/** Also empties the HTTP cache, which would hide a file that the service worker lacks. */
async function disconnect(page: Page): Promise<void> {
  await page.context().setOffline(true)
  await (await page.context().newCDPSession(page)).send('Network.clearBrowserCache')
}

/** Waits until the service worker is installed, and lists its cache. */
function cachedUrls(page: Page): Promise<string> {
  return page.evaluate(async () => {
    await navigator.serviceWorker.ready
    const [name = ''] = await caches.keys()
    return (await (await caches.open(name)).keys()).map(({ url }) => url).join('\n')
  })
}
