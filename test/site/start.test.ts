/** The first page on the published site, from the home page's button to minikv's first stage. */
import type { Page, Route } from 'playwright-core'
import { expect, test } from 'vitest'
import { figureIsLive, settle } from './browser.ts'
import { builtSite } from './built-sites.ts'
import { contrastOf, GRAPHIC_CONTRAST_MIN } from './contrast.ts'
import { clickInQuickSuccession, slowDoubleClick } from './double-click.ts'
import { openExample } from './example-reader.ts'
import { announcements } from './figure-access.ts'
import { inBrowser } from './in-browser.ts'

const book = inBrowser(builtSite)

/** Cuts the network with buttons, and repairs it with one that must keep the focus. */
async function cutWithoutDragging(page: Page): Promise<void> {
  const button = (name: string) => page.getByRole('button', { name })
  for (const name of ['Repair the network', 'Cut off c', 'Cut off d']) await button(name).click()
  await expect.poll(() => page.locator('.office-customer').last().textContent()).toContain('reaches c, d')
  await button('Repair the network').press('Enter')
  await expect.poll(() => page.locator('.office-customer').last().textContent()).toContain('reaches all servers')
  await page.locator('[aria-disabled="true"]:focus', { hasText: 'Repair the network' }).waitFor()
}

test('a new reader sells a seat twice, fixes the rule, attacks it, and continues with minikv', async () => {
  const { page } = await book.open({ reducedMotion: 'reduce' })
  const figure = async (index: number) => {
    await page
      .locator('.figure, .figure-place')
      .nth(index)
      .evaluate((place) => place.scrollIntoView())
    return page.locator('.figure, .figure-place').nth(index)
  }
  const press = (name: string) => page.getByRole('button', { name }).click()
  const see = (text: string) => page.getByRole('main').getByText(text).first().waitFor()
  const hear = (text: string) => expect.poll(async () => (await announcements(page)).join('\n')).toContain(text)
  const run = async (body: string) => {
    await (await figure(1)).locator('.cm-content').click()
    await page.keyboard.press('ControlOrMeta+A')
    await page.keyboard.insertText(`function canDecide(group: string[], cluster: string[]): boolean { ${body} }`)
    await press('Run my code')
  }

  await settle(page, `${book.site.address}/`)
  await page.getByRole('link', { name: 'Start here' }).click()
  await see('Estimated: 20 minutes')
  await figure(0)
  await press('Cut the cable')
  await hear('has taken over')
  await press('Let both ask for seat 12')
  await see('Ada and Ben both have a ticket for seat 12.')

  await run('while (true) {}')
  await page.locator('.office-checks').getByRole('img', { name: 'running' }).first().waitFor()
  await see('Your code was stopped')
  await run('return group.length >= cluster.length / 2')
  await see("canDecide(['c', 'd'], ['a', 'b', 'c', 'd']) returned true")
  await hear('two groups decided')
  await run('return group.length > cluster.length / 2')
  await see('Your rule passes every check.')
  await see('Seat 12 is Ben’s, and Ada waits for an answer.')

  await settle(page, `${book.site.address}/start.html`) // the rule and its results must survive a reload
  await (await figure(1)).locator('.cm-content', { hasText: 'length > cluster.length / 2' }).waitFor()
  await see('Your rule passes every check.')
  await see('Seat 12 is Ben’s, and Ada waits for an answer.')
  const hasTakenUpRule = page.waitForEvent('worker')
  await figure(2)
  await hasTakenUpRule
  await press('Cut off the leader')
  await page.locator('.office-goals .is-reached', { hasText: 'two leaders' }).waitFor()
  await press('Both ask for seat 12')
  await see('1 seat sold, and no seat sold twice.')
  await cutWithoutDragging(page)
  const stored = await page.evaluate(() => Object.keys(localStorage).filter((key) => key.startsWith('quorum')))
  expect(
    stored.filter((key) => !key.includes('first page')),
    'the page must store nothing but its own texts',
  ).toEqual([])

  await page.locator('a[rel=next]').click()
  await see('Chapter 1, Message passing')
  await page.locator('a[rel=prev]').click()
  await page.getByText('If you have only a browser').click()
  await page.getByRole('main').getByRole('link', { name: 'The way without a clone' }).click()
  await page.getByRole('link', { name: 'Next on the way without a clone' }).click()
  await page.getByRole('heading', { name: 'A confirmed order that is lost' }).waitFor()
  await page.getByRole('link', { name: 'Next on the way without a clone' }).click()
  await page.waitForURL(/5\.1-election/)
}, 120_000)

test('on a Mac, Enter runs the code with Control or Command, and a label shows ⌘', async () => {
  const { page } = await book.open({ reducedMotion: 'reduce' })
  await page.addInitScript(`Object.defineProperty(navigator, 'platform', { value: 'MacIntel' })`)
  await settle(page, `${book.site.address}/start.html`)
  const figure = page.locator('.office-rule')
  await figure.scrollIntoViewIfNeeded()
  for (const modifier of ['Control', 'Meta']) {
    await figure.locator('.cm-content').press('Meta+a')
    await page.keyboard.insertText(`function canDecide() { throw new Error('with ${modifier}') }`)
    await page.keyboard.press(`${modifier}+Enter`)
    await figure.locator('.office-failure', { hasText: `with ${modifier}` }).waitFor()
  }
  await settle(page, `${book.site.address}/01-message-passing/`)
  expect(await (await openExample(page, 'oversold-1')).locator('footer kbd').innerText()).toBe('⌘+Enter')
})

test('Tab stops at a figure that has not loaded, and continues to its editor', { tags: 'exhaustive' }, async () => {
  const { page } = await book.open({ reducedMotion: 'reduce' })
  await settle(page, `${book.site.address}/`)
  const held = new Promise<Route>((resolve) => void page.route('**/RuleFigure*', resolve))
  await page.getByRole('link', { name: 'Start here' }).click()
  await page.locator('#fix-it a').focus()
  await page.keyboard.press('Tab')
  await page.locator('.figure-place:focus').waitFor()
  await (await held).continue()
  await page.locator('.figure:focus .cm-content').waitFor()
})

test('the caption describes the cut only when the picture shows it', { tags: 'exhaustive' }, async () => {
  const { page } = await book.open({ reducedMotion: 'reduce', serviceWorkers: 'block' })
  const held = new Promise<Route>((resolve) => void page.context().route('**/run.worker*', resolve))
  await settle(page, `${book.site.address}/start.html`)
  const figure = page.locator('.figure').first()
  await expect
    .poll(async () => {
      await figure.press('n') // which does nothing until the figure has loaded
      return figure.locator('.office-main').innerText()
    })
    .toBe('Let both ask for seat 12')
  expect(await figure.locator('.figure-sentence').innerText()).toContain('The other four follow it.')
  await (await held).continue()
  await figure.getByText('has taken over').waitFor()
})

test('after a failing run, the rule and its replay both fit below the header', { tags: 'exhaustive' }, async () => {
  const { page } = await book.open({ reducedMotion: 'reduce', viewport: { width: 1366, height: 768 } })
  await settle(page, `${book.site.address}/start.html`)
  const figure = page.locator('.office-rule')
  await figure.scrollIntoViewIfNeeded()
  await figure.locator('.cm-content').waitFor()
  await figure.getByRole('button', { name: 'Run my code' }).click()
  await figure.getByText('Ada and Ben both have a ticket').waitFor()
  expect((await figure.boundingBox())?.height).toBeLessThan(768 - 60)
  expect((await figure.locator('.office-editor').boundingBox())?.y).toBeGreaterThanOrEqual(60)
})

test('on a phone, the summary and the verdict are in view after a run', async () => {
  const viewport = { width: 390, height: 664 }
  const { page } = await book.open({ reducedMotion: 'reduce', viewport, hasTouch: true, isMobile: true })
  await settle(page, `${book.site.address}/start.html`)
  const figure = page.locator('.office-rule')
  await figure.scrollIntoViewIfNeeded()
  await figure.locator('.cm-content').waitFor()
  await figure.getByRole('button', { name: 'Run my code' }).tap()
  await figure.getByText('Ada and Ben both have a ticket').waitFor()
  expect((await figure.locator('.office-run strong').boundingBox())?.y).toBeGreaterThanOrEqual(60)
  const verdictBottom = await figure.locator('.office-verdict').evaluate((box) => box.getBoundingClientRect().bottom)
  expect(verdictBottom).toBeLessThanOrEqual(viewport.height)
})

test('two quick clicks take two steps of a figure, although the first changes the label', async () => {
  const { page } = await book.open({ reducedMotion: 'reduce' })
  await settle(page, `${book.site.address}/start.html`)
  const button = (name: string) => page.getByRole('button', { name })
  await slowDoubleClick(button('Cut the cable'), () => button('Let both ask for seat 12').waitFor())
  await page.locator('.office-main', { hasText: 'Start over' }).waitFor()
})

test('a double click on the last step does not start over', async () => {
  const { page } = await book.open({ reducedMotion: 'reduce' })
  await settle(page, `${book.site.address}/start.html`)
  const main = page.locator('.office-main').first()
  await page.getByRole('button', { name: 'Cut the cable' }).click()
  await slowDoubleClick(main, () => main.getByText('Start over').waitFor())
  expect(await main.innerText()).toBe('Start over')
})

test.each([390, 1280])('every quick click on the attack’s buttons counts, at %i pixels', async (width) => {
  const { page } = await book.open({ reducedMotion: 'reduce', viewport: { width, height: 900 } })
  await settle(page, `${book.site.address}/start.html`)
  await page.getByText('Now change sides').evaluate((paragraph) => paragraph.scrollIntoView())
  await figureIsLive(page, '.figure:has(.office-cut)')
  const button = (name: string) => page.getByRole('button', { name })
  await clickInQuickSuccession(button('Cut off a'), button('Cut off b'))
  expect.soft(await page.locator('.office-cut [aria-pressed=true]').allInnerTexts()).toEqual(['a', 'b'])
  await slowDoubleClick(button('Both ask for seat 12').last(), () => button('Both ask for seat 13').waitFor())
  expect.soft(await button('Both ask for seat 14').count()).toBe(1)

  await button('Remove a server').click()
  await button('Remove a server').click()
  await expect.poll(() => page.locator('.office-cut [aria-pressed]').count()).toBe(3)
  const before = await button('Add a server').boundingBox()
  for (const servers of [4, 5, 6, 7]) {
    await button('Add a server').click()
    await expect.poll(() => page.locator('.office-cut [aria-pressed]').count()).toBe(servers)
    expect(await button('Add a server').boundingBox(), `the button with ${servers} servers`).toEqual(before)
  }
})

test.each(['light', 'dark'] as const)('the cables have enough contrast in the %s theme', async (colorScheme) => {
  const { page } = await book.open({ colorScheme, reducedMotion: 'reduce' })
  await settle(page, `${book.site.address}/start.html`)
  await page.getByRole('button', { name: 'Cut the cable' }).click()
  for (const cable of ['path.is-cut', 'path:not(.is-cut)']) {
    const contrast = await contrastOf(page.locator(`.office .cluster-links ${cable}`).first(), 'stroke')
    expect.soft(contrast, cable).toBeGreaterThanOrEqual(GRAPHIC_CONTRAST_MIN)
  }
})
