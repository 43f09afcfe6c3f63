/** The window and the focus after a navigation, in the built site. `dev-server.test.ts` covers `npm start`. */
import type { Page } from 'playwright-core'
import { expect, test } from 'vitest'
import { gateRuns } from '../harness/exhaustive.ts'
import { spoken } from './announcements.ts'
import { violations } from './axe.ts'
import { settle, WITHOUT_OPTIMIZER } from './browser.ts'
import { builtSite } from './built-sites.ts'
import { codeOf, openExample } from './example-reader.ts'
import { inBrowser } from './in-browser.ts'
import { expectPlaceKept, LONG_PAGES } from './keeps-place.ts'

const ELECTION = '/05-raft/minikv-election.html'

const book = inBrowser(builtSite, WITHOUT_OPTIMIZER)

const focused = (page: Page) => page.evaluate(() => document.activeElement?.id)
const scrolledPx = (page: Page) => page.evaluate(() => scrollY)
const topOf = (page: Page, selector: string) =>
  page.locator(selector).evaluate((element) => element.getBoundingClientRect().top)
const scrollTo = (page: Page, selector: string) => page.locator(selector).evaluate((each) => each.scrollIntoView())
const outline = (page: Page) => page.locator(':focus').evaluate((each) => getComputedStyle(each).outlineStyle)
const frames = (page: Page) =>
  page.evaluate(() => new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve))))

async function reload(page: Page): Promise<void> {
  await page.reload()
  await page.waitForFunction(() => '__vue_app__' in (document.querySelector('#app') ?? {}))
  await frames(page)
}

/** Lets a navigation to `url` end at the browser's error page. */
async function failToLoad(page: Page, url: string, navigate: () => Promise<unknown>): Promise<void> {
  await page.route(url, (route) => route.abort('connectionrefused'), { times: 1 })
  const errorPage = page.waitForEvent('load')
  await expect(navigate()).rejects.toThrow('ERR_CONNECTION_REFUSED')
  await errorPage
}

async function openFoldAt(page: Page, heading: string): Promise<void> {
  await page.locator(`${heading} ~ .minikv-task summary`).first().dispatchEvent('click')
  await scrollTo(page, heading)
}

gateRuns().each(LONG_PAGES)('a reload and Back keep the paragraph and the open folds of %s', async (path) => {
  const { page } = await book.open()
  await expectPlaceKept(page, book.site.address + path)
})

test('a link moves the focus to the title or the anchor, and each entry of the history keeps its own place', async () => {
  const { page } = await book.open()
  await settle(page, `${book.site.address}/05-raft/minikv.html`)
  const heard = await spoken(page)
  await page.locator('a[rel=next]').press('Enter')
  await page.locator('h1:focus', { hasText: 'Electing a leader' }).waitFor()
  expect([await scrolledPx(page), await heard()], 'a screen reader reads the focused title').toEqual([0, []])

  await page.locator('.rail-sections [href="#step-5a-5"]').press('Enter')
  await expect.poll(() => focused(page)).toBe('step-5a-5')
  expect(await outline(page), 'the keyboard’s focus is visible after a link').toBe('solid')
  await frames(page)
  await scrollTo(page, '#step-5a-6')
  await page.goBack()
  await expect.poll(() => scrolledPx(page)).toBe(0)
  await page.goBack()
  await page.locator('#step-5a-6').waitFor({ state: 'detached' })
  await page.evaluate(() => history.go(2))
  await expect.poll(() => focused(page)).toBe('step-5a-6')
  await frames(page)
  expect(await topOf(page, '#step-5a-6')).toBeCloseTo(81, -1)
  expect((await heard()).at(-1)).toContain('Electing a leader')
})

test.each([
  ['a fold’s title', '.minikv-task summary'],
  ['a listing', '.prose pre:visible'],
  ['a heading', '#step-5a-6'],
])('at a restored place that starts with %s, nothing has an outline, and Space scrolls', async (_, selector) => {
  const { page } = await book.open()
  await settle(page, book.site.address + ELECTION)
  const block = page.locator(selector).first()
  await block.evaluate((element) => scrollBy(0, element.getBoundingClientRect().top - 5))
  await reload(page)
  expect(await block.evaluate((element) => element.matches(':focus, :focus > *'))).toBe(true)
  expect(await outline(page)).toBe('none')
  const before = await scrolledPx(page)
  await page.keyboard.press('Space')
  await expect.poll(() => scrolledPx(page)).toBeGreaterThan(before + 300)
  expect(await page.locator('main details[open]').count()).toBe(0)
})

test('a duplicate of the tab opens at the reader’s place, with the folds that are open', async () => {
  const { page } = await book.open()
  await settle(page, book.site.address + ELECTION)

  /** Copies what the browser copies: the entry's state and the session's storage. */
  async function duplicate(): Promise<Page> {
    await frames(page)
    const copied = await page.evaluate(() => ({ state: history.state, stored: { ...sessionStorage } }))
    const { page: copy } = await book.open()
    await copy.addInitScript(({ state, stored }) => {
      history.replaceState(state, '')
      Object.assign(sessionStorage, stored)
    }, copied)
    await settle(copy, page.url())
    return copy
  }

  await scrollTo(page, '#step-5a-6')
  expect(await topOf(await duplicate(), '#step-5a-6')).toBeCloseTo(await topOf(page, '#step-5a-6'), -1)
  await page.locator('#step-5a-6 ~ .minikv-task summary').first().dispatchEvent('click')
  expect(await (await duplicate()).locator('main details[open]').count()).toBe(1)
})

test('the place survives a reload that ends at the browser’s error page, but a new visit starts at the top', async () => {
  const { page, complaints } = await book.open()
  await settle(page, book.site.address + ELECTION)
  await scrollTo(page, '#step-5a-6')
  await failToLoad(page, page.url(), () => page.reload())
  complaints.length = 0
  for (const which of ['first', 'second']) {
    await reload(page)
    expect(await focused(page), `the ${which} reload after the error`).toBe('step-5a-6')
    expect(await topOf(page, '#step-5a-6')).toBeCloseTo(81, -1)
  }

  await page.goto('about:blank')
  await settle(page, book.site.address + ELECTION)
  expect(await scrolledPx(page)).toBe(0)
})

test('the place and the open folds survive repeated failed reloads, each time the server is down', async () => {
  const { page, complaints } = await book.open()
  const url = book.site.address + ELECTION
  await settle(page, url)
  for (const [round, step] of ['step-5a-5', 'step-5a-6'].entries()) {
    await page.keyboard.press('Shift') // the reader takes over from the restored place
    await openFoldAt(page, `#${step}`)
    await failToLoad(page, url, () => page.reload())
    await failToLoad(page, url, () => page.reload())
    complaints.length = 0
    await reload(page)
    expect([await focused(page), await page.locator('main details[open]').count()]).toEqual([step, round + 1])
  }
})

test.each([
  ['an earlier reload', reload],
  [
    'a visit before the last one',
    async (page: Page) => {
      await settle(page, await page.locator('a[rel=next]').evaluate((link: HTMLAnchorElement) => link.href))
      await page.locator('a[rel=prev]').press('Enter')
      await page.locator('#step-5a-6').waitFor()
      await frames(page)
    },
  ],
])('a new visit through the error page doesn’t get the place of %s', async (_, returnToPage) => {
  const { page, complaints } = await book.open()
  const url = book.site.address + ELECTION
  await settle(page, url)
  await openFoldAt(page, '#step-5a-6')
  await returnToPage(page)
  await page.locator('a[rel=next]').press('Enter')
  await page.locator('#step-5a-6').waitFor({ state: 'detached' })
  await failToLoad(page, url, () => page.goto(url))
  complaints.length = 0
  await reload(page)
  expect([await scrolledPx(page), await page.locator('main details[open]').count()]).toEqual([0, 0])
})

test('after a link to the anchor that the address already has, a reload stays at that anchor', {
  tags: 'exhaustive',
}, async () => {
  const { page } = await book.open()
  await settle(page, `${book.site.address}${ELECTION}#step-5a-5`)
  await scrollTo(page, '#step-5a-6')
  await page.locator('.rail-sections [href="#step-5a-5"]').press('Enter')
  await frames(page)
  await reload(page)
  expect(await topOf(page, '#step-5a-5')).toBeCloseTo(81, -1)
})

test('the place stays while the layout above it changes, until something else scrolls the page', async () => {
  const { page } = await book.open()
  const grow = async (px: number) => {
    await page.locator('h1').evaluate((title, padding) => title.style.setProperty('padding-top', `${padding}px`), px)
    await frames(page)
  }
  await settle(page, book.site.address + ELECTION)
  await scrollTo(page, '#step-5a-6')
  await reload(page)
  await page.waitForLoadState('networkidle')
  await page.addStyleTag({ content: '* { overflow-anchor: none }' }) // as in Safari 18.4
  const top = await topOf(page, '#step-5a-6')
  await grow(300)
  expect(await topOf(page, '#step-5a-6')).toBeCloseTo(top, -1)

  await page.evaluate(() => scrollBy(0, 20)) // as a scrollbar does, without an input event
  await frames(page)
  const scrolled = await scrolledPx(page)
  await grow(350)
  expect(await scrolledPx(page)).toBe(scrolled)
})

test('a reload keeps the place while an edited example reopens, and its scene moves below the editor', async () => {
  const { page } = await book.open({ viewport: { width: 390, height: 800 } })
  await settle(page, `${book.site.address}/01-message-passing/`)
  const example = await openExample(page, 'oversold-1')
  const scene = example.locator('figure').first()
  const below = '[data-example="oversold-1"] ~ p >> nth=0'
  await codeOf(example).press('Enter')
  await scene.evaluate((figure) => scrollBy(0, figure.getBoundingClientRect().top + 350))
  await frames(page)
  const top = await topOf(page, below)
  await reload(page)
  await scene.waitFor()
  await page.waitForLoadState('networkidle')
  expect(await topOf(page, below)).toBeCloseTo(top, -1)
})

gateRuns().each([
  ['names text that the page no longer has', 'text.replaceAll(/"text":"/g, "$&old ")'],
  ['is missing', 'undefined'],
  ['is cut off', 'text.slice(0, 30)'],
  ['has the wrong shape', `'{"version":1,"marks":[null],"openFolds":7}'`],
  ['has another version', `text.replace('"version":1', '"version":0')`],
])('a page opens at its top if the saved place %s', async (_, damaged) => {
  const { page } = await book.open()
  await settle(page, book.site.address + ELECTION)
  await scrollTo(page, '#step-5a-6')
  await page.addInitScript(`for (const [name, text] of Object.entries(sessionStorage)) {
    const damaged = ${damaged}
    if (damaged === undefined) sessionStorage.removeItem(name)
    else sessionStorage.setItem(name, damaged)
  }`)
  await reload(page)
  expect(await scrolledPx(page)).toBe(0)
})

test('on a phone, Tab stays out of the text behind the contents, and Escape returns to their button', async () => {
  const { page } = await book.open({ viewport: { width: 390, height: 844 } })
  await settle(page, book.site.address + ELECTION)
  expect(await violations(page, { within: '.page-head', rules: ['target-size'] })).toEqual([])
  const button = page.getByRole('button', { name: 'Contents' })
  await button.press('Enter')
  const last = page.locator('#rail summary').last()
  await last.waitFor()
  await last.press('Tab')
  expect(await page.locator('main :focus').count()).toBe(0)
  await last.press('Escape')
  await page.locator('.rail-button[aria-expanded=false]:focus').waitFor()

  await button.press('Enter')
  await page.locator('#rail [aria-current=page]').click()
  await page.locator('h1:focus').waitFor()

  await button.press('Enter')
  await page.setViewportSize({ width: 1280, height: 844 })
  await page.locator('main:not([inert])').waitFor()
})

test.each([
  ['a quiz', '/01-message-passing/minikv.html', '.quiz input', ':checked'],
  ['a prediction', '/02-serialization/minikv.html', '.prediction .quiz input', ':checked'],
  ['evidence', '/01-message-passing/1.7-door-access.html', '.sequence-step[role=button]', '[aria-pressed=true]'],
])('the answer to %s is still chosen after a link and Back', async (_, path, selector, chosenState) => {
  const { page } = await book.open({ reducedMotion: 'reduce' })
  await settle(page, book.site.address + path)
  const answers = page.locator(selector)
  const chosen = () =>
    answers.evaluateAll((all, state) => all.flatMap((each, index) => (each.matches(state) ? [index] : [])), chosenState)
  await expect.poll(() => answers.nth(1).press('Space').then(chosen)).toEqual([1])
  const title = await page.locator('h1').innerText()
  await page.locator('a[rel=next]').click()
  await expect.poll(() => page.locator('h1').innerText()).not.toBe(title)
  expect(await chosen(), 'the next page has its own answers').toEqual([])
  await page.goBack()
  await expect.poll(chosen).toEqual([1])
})
