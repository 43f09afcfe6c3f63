/** Checks what a visitor gets from a link to an outage page: the link's preview, and the first screen. */
import { basename } from 'node:path'
import type { Page } from 'playwright-core'
import { expect } from 'vitest'
import { readOutages } from '../../.vitepress/outages.ts'
import { root } from '../../chapters/commands/files/root.ts'
import { gateRuns } from '../harness/exhaustive.ts'
import { builtSite } from './built-sites.ts'
import { inBrowser } from './in-browser.ts'
import { causeOutage } from './outage-causes.ts'

const book = inBrowser(builtSite)
const slugs = readOutages(root).map(({ link }) => basename(link))

// The gate's other browser tests operate the figures of the remaining outages.
gateRuns('circleci', 'knight', 'cloudflare-2025', 'github', 'roblox', 'kinesis', 'crowdstrike').each(slugs)(
  '%s fits on the first screen, and names a preview image that visitors don’t download',
  async (slug) => {
    const { page, requests } = await book.open({ viewport: { width: 1_280, height: 800 }, reducedMotion: 'reduce' })
    await page.goto(`${book.site.address}/outages/${slug}.html`)
    expect(await page.locator('.outage-exercise > p > strong').allTextContents()).toEqual(['Cause it.', 'Fix it.'])
    expect(await belowFirstScreen(page)).toEqual([])
    await causeOutage(page, slug)
    expect(await belowFirstScreen(page)).toEqual([])

    const image = new URL((await page.locator('meta[property="og:image"]').getAttribute('content')) ?? '')
    expect(image.origin).toBe('https://book.example')
    expect((await fetch(new URL(image.pathname, book.site.address))).status).toBe(200)
    expect(await page.locator('meta[name="twitter:card"]').getAttribute('content')).toBe('summary_large_image')
    const offlineWorker = await (await fetch(`${book.site.address}/offline.js`)).text()
    expect(offlineWorker).toContain(`${slug}.html`)
    expect([offlineWorker, ...requests].filter((text) => text.includes(basename(image.pathname)))).toEqual([])
  },
)

/** Returns the text of each instruction, picture, caption and control that a reader would have to scroll to. */
function belowFirstScreen(page: Page): Promise<readonly string[]> {
  return page
    .locator('.outage-exercise > p, .figure-picture, .figure-sentence, .figure-actions, .figure-precautions, .clock')
    .evaluateAll((elements) =>
      elements
        .filter((element) => element.getBoundingClientRect().bottom + scrollY > innerHeight)
        .map((element) => element.textContent ?? ''),
    )
}
