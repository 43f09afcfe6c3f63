/** Browser tests for the channel figure's resource use and accessibility. */
import type { BrowserContextOptions, Page } from 'playwright-core'
import { describe, expect, test } from 'vitest'
import { gateRuns } from '../harness/exhaustive.ts'
import { violations } from './axe.ts'
import { builtFigures } from './built-sites.ts'
import { button, framesAsked, framesStop, goToFigure, openPage, seconds } from './figure-reader.ts'
import { inBrowser } from './in-browser.ts'

const book = inBrowser(builtFigures)

async function openFigure(options: BrowserContextOptions = {}, path = '/other.html'): Promise<Page> {
  const { page } = await openPage(book, options)
  await goToFigure(page, book.site, path)
  return page
}

describe('the channel figure', () => {
  test('is idle while off screen, and resumes when it is visible again', { tags: 'exhaustive' }, async () => {
    const page = await openFigure({}, '/')
    await button(page, 'Play').click()
    await expect.poll(() => seconds(page)).toBeGreaterThan(6.2)
    await page.evaluate(() => window.scrollTo(0, 0))
    await framesStop(page)
    await expect.poll(() => page.workers()).toHaveLength(0)
    const left = await seconds(page)
    await page.locator('.figure').scrollIntoViewIfNeeded()
    await expect.poll(() => seconds(page)).toBeGreaterThan(left)
  })

  test('neither plays by itself nor animates steps with reduced motion', { tags: 'exhaustive' }, async () => {
    const page = await openFigure({ reducedMotion: 'reduce' })
    const asked = await framesAsked(page)
    await button(page, 'Step forward').click()
    await expect.poll(() => seconds(page)).toBeGreaterThan(6)
    expect(await framesAsked(page)).toBe(asked)
  })

  gateRuns().each(['light', 'dark'] as const)('axe reports no violations in %s', async (colorScheme) => {
    const page = await openFigure({ colorScheme })
    expect(await violations(page, { within: '.figure' })).toEqual([])
  })
})
