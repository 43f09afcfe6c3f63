/** Reading the built site: by keyboard, without scripts, and in print. */
import type { Page } from 'playwright-core'
import { describe, expect, test } from 'vitest'
import { root } from '../../chapters/commands/files/root.ts'
import { programAfter, programBefore } from '../../chapters/commands/minikv/versions/program.ts'
import { applyEdit } from '../harness/apply-edit.ts'
import { gateRuns } from '../harness/exhaustive.ts'
import { spoken } from './announcements.ts'
import { settle, WITHOUT_OPTIMIZER } from './browser.ts'
import { builtSite } from './built-sites.ts'
import { inBrowser } from './in-browser.ts'

const exercise = '/01-message-passing/1.1-channel.html'

const book = inBrowser(builtSite, WITHOUT_OPTIMIZER)

test('Back returns to the link that the reader followed inside a fold', async () => {
  const { page } = await book.open()
  await page.goto(`${book.site.address}/07-key-value-service/minikv-end.html`, { waitUntil: 'networkidle' })
  await page.getByText('The pauses that we measured, and the other limits').click()
  const link = page.locator('details.details').getByRole('link', { name: 'cluster ID' })
  await link.click()
  await page.locator('h1', { hasText: 'Replacing a node' }).waitFor()
  await page.goBack()
  await link.waitFor()
  const isOnScreen = (element: Element) => {
    const { top } = element.getBoundingClientRect()
    return top >= 0 && top < innerHeight
  }
  await expect.poll(() => link.evaluate(isOnScreen)).toBe(true)
})

test('a reader who pastes each edit of a checkpoint where its bar says gets our code', async () => {
  const { page } = await book.open({ permissions: ['clipboard-read', 'clipboard-write'] })
  await page.goto(`${book.site.address}/05-raft/minikv-election.html`, { waitUntil: 'networkidle' })
  await page.evaluate(() => document.documentElement.classList.add('writes-everything'))
  const listings = page.locator('.is-step:not(.minikv-task *)', { hasText: 'whole file after 5a.4' })
  for (const fold of await page.locator('details', { has: listings }).all()) await fold.locator('> summary').click()
  const typed = programBefore(root, '5a.4')
  for (const listing of await listings.all()) {
    const file = await listing.locator('figcaption code').innerText()
    for (const edit of await listing.locator('.edit').all()) {
      let copied = ''
      for (const button of await edit.getByRole('button').all()) {
        await button.click()
        await edit.getByRole('button', { name: 'Copied' }).waitFor()
        copied = await page.evaluate(() => navigator.clipboard.readText())
      }
      typed.set(file, applyEdit(typed.get(file) ?? '', await edit.locator('.edit-place').innerText(), copied))
    }
  }
  expect(Object.fromEntries(typed)).toEqual(Object.fromEntries(programAfter(root, '5a.4')))
  expect(await listings.locator('button.copy').count()).toBe(0)
})

test('a click on the button of a listing that scrolls sideways copies the listing', async () => {
  const { page } = await book.open({
    viewport: { width: 390, height: 844 },
    permissions: ['clipboard-read', 'clipboard-write'],
  })
  await settle(page, `${book.site.address}/01-message-passing/`)
  const button = page.locator('button.copy').first()
  const listing = button.locator('~ pre')
  expect(await listing.evaluate((pre) => pre.scrollWidth - pre.clientWidth)).toBeGreaterThan(0)
  const { x, y } = await button.evaluate((element) => {
    element.scrollIntoView({ block: 'center' })
    const { left, top, width, height } = element.getBoundingClientRect()
    return { x: left + width / 2, y: top + height / 2 }
  })
  await page.mouse.click(x, y)
  const firstLine = await listing.locator('.line').first().innerText()
  await expect.poll(() => page.evaluate(() => navigator.clipboard.readText())).toContain(firstLine)
})

describe('the folds for writing everything', () => {
  const shown = (page: Page) => page.locator('.for-everything:visible').count()
  const election = () => `${book.site.address}/05-raft/minikv-election.html`

  test('are hidden until the reader asks for them, which also changes the time of a page', async () => {
    const { page } = await book.open()
    await settle(page, `${book.site.address}/01-message-passing/minikv.html`)
    expect(await shown(page)).toBe(0)
    expect(await page.locator('.page-time').innerText()).toMatch(/^Estimated: [\d.]+ \w+$/i)
    await page.getByRole('checkbox', { name: 'If you write everything' }).check()
    expect(await shown(page)).toBeGreaterThan(2)
    await page.goto(election())
    expect(await shown(page)).toBeGreaterThan(2)
    await page.getByRole('checkbox', { name: 'If you write everything', checked: true }).waitFor()
    expect(await page.locator('.page-time').innerText()).toMatch(/^Estimated: [\d.]+ \w+ to write everything$/i)
  })

  test('are revealed one at a time by a link, and all in print and without scripts', async () => {
    const { page } = await book.open()
    await page.goto(`${election()}#build-5a-5`)
    await page.locator('#build-5a-5').waitFor()
    await page.locator('.for-everything[open] > summary').click()
    expect(await shown(page), 'the revealed fold stays after it is closed').toBe(1)
    await page.emulateMedia({ media: 'print' })
    const all = await page.locator('.for-everything').count()
    expect(await shown(page)).toBe(all)
    const { page: still } = await book.open({ javaScriptEnabled: false })
    await still.goto(election())
    expect(await shown(still)).toBe(all)
  })
})

test('the contents mark the section that the reader has scrolled to', async () => {
  const { page } = await book.open()
  await settle(page, `${book.site.address}/05-raft/minikv-election.html`)
  for (const id of ['#step-5a-6', '#step-5a-5']) {
    await page.locator(id).evaluate((heading) => heading.scrollIntoView({ behavior: 'instant' }))
    await page.locator(`.rail-sections [aria-current][href="${id}"]`).waitFor()
  }
})

test('a link to a section inside a closed fold opens that fold, and scrolls to the section', {
  tags: 'exhaustive',
}, async () => {
  const { page } = await book.open()
  await settle(page, `${book.site.address}/replay.html`)
  await page.locator('.prose a[href$="#publish-state"]').first().click()
  const heading = page.locator('details[open] #publish-state')
  await heading.waitFor()
  await expect.poll(() => heading.evaluate((each) => Math.abs(each.getBoundingClientRect().top))).toBeLessThan(300)
  expect(await page.locator('.prose .details[open]').count()).toBe(1)
})

describe('a quiz', () => {
  test('can be answered by keyboard, explains the chosen answer, and explains all answers once it is solved', async () => {
    const { page } = await book.open()
    await page.goto(book.site.address + exercise, { waitUntil: 'networkidle' })
    const quiz = page.locator('.quiz').first()
    const reasons = quiz.locator('.quiz-why > span')
    const visible = () => reasons.evaluateAll((all) => all.filter((reason) => reason.checkVisibility()).length)
    expect(await visible()).toBe(0)
    const heard = await spoken(page)
    await quiz.getByRole('radio').last().press('ArrowDown')
    expect([await visible(), await quiz.locator(':checked').count()], 'an arrow key does not answer').toEqual([0, 0])
    await page.keyboard.press('Space')
    expect(await visible()).toBe(1)
    const right = quiz.locator('.quiz-answer.right')
    for (let n = 0; n < 5 && (await right.count()) === 0; n++) {
      await page.keyboard.press('ArrowDown')
      await page.keyboard.press('Enter')
    }
    expect(await visible()).toBe(await reasons.count())
    const explanations = await reasons.allTextContents()
    const tried = explanations.slice(0, explanations.findIndex((text) => text.startsWith('Right.')) + 1)
    expect(await heard(), 'only the chosen answers are spoken').toEqual(tried)
  })
})

describe('with scripts disabled', () => {
  const options = { javaScriptEnabled: false }

  test('a page shows its text, code, collapsed sections, figure and Next link', async () => {
    const { page } = await book.open(options)
    await page.goto(book.site.address + exercise)
    expect(await page.locator('h1').textContent()).toContain('Bounded channels')
    expect(await page.locator('.quoted pre').first().textContent()).toContain('sensor')
    expect(await page.locator('svg.channel').count()).toBeGreaterThan(0)
    await page.getByText('The solution').click()
    expect(await page.getByText('A receiver waits only while the buffer is empty').isVisible()).toBe(true)
    expect(await page.locator('.checks').textContent()).toContain('The checks run in your browser')
    expect(await page.locator('a[rel=next]').isVisible()).toBe(true)
  })

  test('the answers of a quiz are in a collapsed block below it', { tags: 'exhaustive' }, async () => {
    const { page } = await book.open(options)
    await page.goto(book.site.address + exercise)
    await page.locator('.quiz-still > summary').click()
    expect(await page.locator('.quiz-still').textContent()).toContain('Right.')
  })

  test('the table of contents is above the text on a narrow screen', { tags: 'exhaustive' }, async () => {
    const { page } = await book.open({ ...options, viewport: { width: 390, height: 844 } })
    await page.goto(book.site.address + exercise)
    expect(await page.locator('#rail').isVisible()).toBe(true)
  })
})

test('on a narrow screen the table of contents opens and closes by keyboard, and links to a section and to a page', async () => {
  const { page } = await book.open({ viewport: { width: 390, height: 844 } })
  await settle(page, book.site.address + exercise)
  const rail = page.locator('#rail')
  expect(await rail.isVisible()).toBe(false)
  await page.getByRole('button', { name: 'Contents' }).press('Enter')
  await rail.waitFor()
  await rail.getByRole('link', { name: 'Message passing' }).press('Escape')
  await rail.waitFor({ state: 'hidden' })
  await page.getByRole('button', { name: 'Contents' }).press('Enter')
  await rail.getByRole('link', { name: 'How a send waits' }).press('Enter')
  await page.locator('.prose :focus', { hasText: 'How a send waits' }).waitFor() // the focus moves in a later frame
  await rail.waitFor({ state: 'hidden' })
  await page.getByRole('button', { name: 'Contents' }).press('Enter')
  await rail.waitFor() // `press` doesn't wait, and the drawer can't take the focus until its transition has begun
  await rail.locator('summary', { hasText: 'Reference' }).press('Enter')
  await rail.getByRole('link', { name: 'Glossary' }).press('Enter')
  await page.waitForURL(/glossary/)
  await rail.waitFor({ state: 'hidden' })
})

test('the contents link the design notes by title, expand only the current chapter, and show no Markdown', {
  tags: 'exhaustive',
}, async () => {
  const { page } = await book.open()
  await page.goto(book.site.address)
  expect(await page.locator('.design-notes a').count()).toBe(12)
  await page.locator('summary', { hasText: 'Design notes' }).click()
  await page.getByRole('link', { name: 'Why Raft and not Paxos' }).click()
  await page.locator('#rail').getByRole('link', { name: 'Design note: Why Raft and not Paxos' }).waitFor()
  expect(await page.locator('.rail-pages').count()).toBe(1)
  await page.goto(`${book.site.address}/glossary.html`)
  expect(await page.locator('.rail-pages').count()).toBe(0)
  expect(await page.locator('#rail').textContent()).not.toContain('`')
})

describe('program output', () => {
  const pages = ['/01-message-passing/', '/02-serialization/2.5-evolution.html', '/08-observability/']

  gateRuns().each([390, 1280])(
    'is fully visible at %i pixels, or states its length and scrolls by keyboard',
    async (width) => {
      const { page } = await book.open({ viewport: { width, height: 800 } })
      for (const path of pages) {
        await page.goto(book.site.address + path)
        const cut = await page.locator('.printed').evaluateAll((all) => {
          const isCut = (pre: Element | null) => pre !== null && pre.scrollHeight > pre.clientHeight + 1
          return all.filter((each) => isCut(each.querySelector('pre'))).map((each) => each.textContent ?? '')
        })
        for (const text of cut)
          expect(text, `${path} truncates an output without saying so`).toMatch(/\d+ lines, scroll/)
      }
      const long = page.locator('.printed.is-long pre').first()
      await long.focus()
      await page.keyboard.press('PageDown')
      await expect.poll(() => long.evaluate((pre) => pre.scrollTop)).toBeGreaterThan(0)
    },
  )

  test('keeps its first column in view when the others are scrolled, on a phone', { tags: 'exhaustive' }, async () => {
    const { page } = await book.open({ viewport: { width: 390, height: 800 } })
    await page.goto(`${book.site.address}/02-serialization/in-production.html`)
    const lefts = await page.locator('.printed pre').evaluateAll((all) =>
      all.flatMap((pre) => {
        pre.scrollLeft = 30
        const first = pre.querySelector('.first')
        return first === null || pre.scrollLeft === 0 ? [] : [first.getBoundingClientRect().left]
      }),
    )
    expect(lefts.length, 'no table was scrolled, so this proves nothing').toBeGreaterThan(0)
    expect(new Set(lefts)).toEqual(new Set([0]))
  })

  test('is captioned as a measurement if it depends on the machine', { tags: 'exhaustive' }, async () => {
    const { page } = await book.open()
    await page.goto(`${book.site.address}/02-serialization/in-production.html`)
    const captions = await page.locator('.printed figcaption').allTextContents()
    // The two outputs under "Protobuf in practice" come from tests.
    const others = captions.filter((caption) => !caption.startsWith('measured by npm run'))
    expect(others).toEqual(Array(2).fill(expect.stringContaining('output, checked by a test')))
  })
})

test('code reaches both edges of a phone, and the page is no wider', { tags: 'exhaustive' }, async () => {
  const { page } = await book.open({ viewport: { width: 390, height: 844 } })
  await page.goto(book.site.address + exercise)
  const edges = await page
    .locator('.prose > div > :is(.quoted, .printed)')
    .evaluateAll((all) => all.map((each) => [each.getBoundingClientRect().left, each.getBoundingClientRect().right]))
  expect(edges.length).toBeGreaterThan(2)
  expect(edges.filter(([left, right]) => left !== 0 || right !== 390)).toEqual([])
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(390)
})

test('the switch toggles dark mode, and the choice survives a reload', async () => {
  const { page } = await book.open({ colorScheme: 'light' })
  await page.goto(book.site.address, { waitUntil: 'networkidle' })
  const paper = () => page.evaluate(() => getComputedStyle(document.documentElement).backgroundColor)
  const light = await paper()
  await page.getByRole('switch', { name: 'Dark mode' }).click()
  const dark = await paper()
  expect(dark).not.toBe(light)
  await page.reload()
  expect(await paper()).toBe(dark)
})

test('an unknown URL shows the 404 page, which links to the home page', async () => {
  const { page, complaints } = await book.open({ viewport: { width: 390, height: 800 } })
  await page.goto(`${book.site.address}/nowhere.html`, { waitUntil: 'networkidle' })
  expect(complaints.splice(0).join()).toContain('404')
  expect(await page.locator('h1').textContent()).toContain('Page not found')
  expect(await page.getByRole('button', { name: 'Contents' }).count(), 'it has no contents to open').toBe(0)
  await page.getByRole('link', { name: 'Go to the contents' }).click()
  await page.getByRole('heading', { name: 'Quorum' }).waitFor()
})

test('in print, the navigation is hidden and no line of code is cut off', async () => {
  const { page } = await book.open()
  await page.goto(book.site.address + exercise, { waitUntil: 'networkidle' })
  await page.emulateMedia({ media: 'print' })
  expect(
    await page
      .locator('.bar, .rail, .page-footer')
      .evaluateAll((all) => all.filter((each) => each.checkVisibility()).length),
  ).toBe(0)
  const cut = await page
    .locator('pre')
    .evaluateAll((all) => all.filter((pre) => pre.scrollWidth > pre.clientWidth + 1).length)
  expect(cut).toBe(0)
  expect((await page.pdf()).length).toBeGreaterThan(10_000)
})

test('print uses the light colours, even in dark mode', { tags: 'exhaustive' }, async () => {
  const { page } = await book.open({ colorScheme: 'light' })
  await page.goto(book.site.address + exercise, { waitUntil: 'networkidle' })
  await page.emulateMedia({ media: 'print' })
  const colours = () =>
    page
      .locator('html, .prose p > code, .prose pre, .prose a, figcaption, .figure')
      .evaluateAll((all) => all.map((each) => [getComputedStyle(each).color, getComputedStyle(each).backgroundColor]))
  const light = await colours()
  await page.evaluate(() => document.documentElement.classList.add('dark'))
  expect(await colours()).toEqual(light)
})
