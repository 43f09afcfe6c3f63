/** The search dialog of the built site. `dev-server.test.ts` covers an index that is late or missing. */
import type { Page } from 'playwright-core'
import { describe, expect, test } from 'vitest'
import { settle, WITHOUT_OPTIMIZER } from './browser.ts'
import { builtSite } from './built-sites.ts'
import { inBrowser } from './in-browser.ts'

const book = inBrowser(builtSite, WITHOUT_OPTIMIZER)

describe('the search', () => {
  async function searchFor(query: string): Promise<Page> {
    const { page } = await book.open()
    await settle(page, `${book.site.address}/glossary.html`)
    await page.getByRole('button', { name: 'Search' }).click()
    await page.getByRole('searchbox').fill(query)
    await page.locator('.search-results li').first().waitFor()
    return page
  }

  test('opens with a slash, finds a term, and opens the result by keyboard', async () => {
    const { page, requests } = await book.open()
    await page.goto(book.site.address, { waitUntil: 'networkidle' })
    await expect
      .poll(async () => {
        await page.keyboard.press('/') // the key handler may not be installed yet
        return page.getByRole('searchbox').count()
      })
      .toBe(1)
    await page.getByRole('searchbox').fill('rendezvous')
    await page.locator('.search-results li').first().waitFor()
    expect(await page.locator('.search-results').textContent()).toContain('Rendezvous')
    await page.keyboard.press('ArrowDown')
    await page.keyboard.press('Enter')
    await page.waitForURL(/rendezvous|1\.1-channel/)
    expect(await page.locator('dialog.search').count()).toBe(0)
    expect(requests.every((url) => url.startsWith(book.site.address))).toBe(true)
  })

  test('leaves Enter to an input method that is composing a word', async () => {
    const { page } = await book.open()
    await page.goto(book.site.address, { waitUntil: 'networkidle' })
    await page.getByRole('button', { name: 'Search' }).click()
    await page.getByRole('searchbox').fill('circuit')
    await page.locator('.search-results li').first().waitFor()
    await page.getByRole('searchbox').dispatchEvent('keydown', { key: 'Enter', isComposing: true })
    expect(await page.locator('dialog.search').count()).toBe(1)
  })

  test('keeps what is typed while its scripts are still on their way', async () => {
    const { page } = await book.open()
    await page.goto(`${book.site.address}/glossary.html`, { waitUntil: 'networkidle' })
    await page.route('**/*.js', () => {}) // never answered
    await page.getByRole('button', { name: 'Search' }).click()
    await page.keyboard.type('idempotency key')
    expect(await page.getByRole('searchbox').inputValue()).toBe('idempotency key')
  })

  test('stays open when a selection is dragged past its edge, and closes at a click beside it', async () => {
    const page = await searchFor('circuit')
    const { x = 0, y = 0 } = (await page.getByRole('searchbox').boundingBox()) ?? {}
    await page.mouse.move(x + 200, y + 20)
    await page.mouse.down()
    await page.mouse.move(x - 50, y + 20, { steps: 5 })
    await page.mouse.up()
    expect(await page.locator('dialog.search').count()).toBe(1)
    await page.keyboard.type('quorum')
    expect(await page.getByRole('searchbox').inputValue()).toBe('quorum')
    await page.mouse.click(x - 50, y + 20)
    await page.locator('dialog.search').waitFor({ state: 'detached' })
  })

  test('edits the query with the keys that are typed at a result', async () => {
    const page = await searchFor('circuits')
    for (const key of ['ArrowDown', 'Backspace', 'ArrowDown', 'Space', 'ArrowDown', 'b']) await page.keyboard.press(key)
    expect(await page.getByRole('searchbox').inputValue()).toBe('circuit b')
  })

  test('keeps the focus on a result at a shortcut, such as the one that copies', async () => {
    const page = await searchFor('circuits')
    for (const key of ['ArrowDown', 'Control+c']) await page.keyboard.press(key)
    expect(await page.locator('.search-results a:focus').count()).toBe(1)
  })

  test('reports that nothing matches, and closes with Escape', { tags: 'exhaustive' }, async () => {
    const { page } = await book.open()
    await page.goto(`${book.site.address}/glossary.html`, { waitUntil: 'networkidle' })
    await page.getByRole('button', { name: 'Search' }).click()
    await page.getByRole('searchbox').fill('zebrafish')
    await page.getByText('Nothing in the book matches').waitFor()
    await page.keyboard.press('Escape')
    await page.locator('dialog.search').waitFor({ state: 'detached' })
  })
})
