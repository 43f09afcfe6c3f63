/** Released URLs lead to their content in a browser, on a static host under a base path. */
import { describe, expect, test } from 'vitest'
import { redirectFor } from '../../.vitepress/redirects.ts'
import { releasedPages } from '../released/urls.ts'
import { WITHOUT_OPTIMIZER } from './browser.ts'
import { builtSite } from './built-sites.ts'
import { inBrowser } from './in-browser.ts'
import { examples, followExamples } from './redirect-examples.ts'

describe('on a static host', () => {
  const book = inBrowser(builtSite, WITHOUT_OPTIMIZER)

  test('every released URL is served, and every released anchor is in the HTML that it leads to', async () => {
    const missing: string[] = []
    const htmlByPath = new Map<string, string>()
    for (const { path, anchors } of releasedPages()) {
      if (!(await fetch(book.site.address + path, { method: 'HEAD' })).ok) missing.push(path)
      for (const anchor of anchors) {
        const [target = '', id] = (redirectFor(path, `#${anchor}`) ?? `${path}#${anchor}`).split('#')
        const html = htmlByPath.get(target) ?? (await (await fetch(book.site.address + target)).text())
        htmlByPath.set(target, html)
        if (id !== undefined && !html.includes(` id="${id}"`)) missing.push(`${path}#${anchor}`)
      }
    }
    expect(missing).toEqual([])
  })

  test('moved pages and sections redirect, and Back skips the old URL', async () => {
    const { page } = await book.open()
    await followExamples(page, book.site.address)
    await page.goBack()
    expect(page.url()).toBe(book.site.address + examples.at(-2)?.[1])
  })

  test('a URL without .html redirects from the 404 page', async () => {
    const { page, complaints } = await book.open()
    await followExamples(page, book.site.address, '')
    expect(complaints.splice(0).filter((complaint) => !complaint.includes('404'))).toEqual([])
  })

  test('a moved section redirects when only the anchor in the address bar changes', async () => {
    const { page } = await book.open()
    await page.goto(`${book.site.address}/05-raft/in-production.html`, { waitUntil: 'networkidle' })
    await page.evaluate(() => location.assign('#coming-from-rust'))
    await page.waitForURL(`${book.site.address}/rust.html#_5-raft`)
  })

  test('without scripts, a moved page links to its new URL', async () => {
    const { page } = await book.open({ javaScriptEnabled: false })
    await page.goto(book.site.address + examples[0][0])
    await page.getByRole('link', { name: 'a new address' }).click()
    await page.waitForURL(book.site.address + examples[0][1])
  })
})
