/** The scenes on a published site. `test/figures/` tests their films, and `scene-rows.ts` lists them. */
import { join } from 'node:path'
import type { BrowserContextOptions, Locator, Page } from 'playwright-core'
import { expect, inject, test, vi } from 'vitest'
import { root } from '../../chapters/commands/files/root.ts'
import { readText } from '../../chapters/commands/files/text-file.ts'
import { gateRuns } from '../harness/exhaustive.ts'
import { violations } from './axe.ts'
import { builtSite } from './built-sites.ts'
import { contrastOf, GRAPHIC_CONTRAST_MIN } from './contrast.ts'
import { codeOf, openExample, press, replaceCode, run, visit } from './example-reader.ts'
import { inBrowser } from './in-browser.ts'
import { changeScene, findScene, lastSentenceOf, numberOf, sentenceOf } from './scene-reader.ts'
import { SCENE_ROWS, type SceneRow } from './scene-rows.ts'

vi.setConfig({ testTimeout: 180_000 })
const book = inBrowser(builtSite, []) // with the optimizer, because the page limits a run's time

const HEADER_PX = 60
const LAPTOP = { width: 1366, height: 768 }
const PHONE = { width: 390, height: 844 }
const RACE = { path: '/01-message-passing/', example: 'oversold' }
const OVERSOLD = readText(join(root, 'test/01-message-passing/programs/oversold.ts'))
const KEPT_ORDER = readText(join(root, 'test/05-raft/programs/kept-order.ts'))
const STILL = 'Ada and Grace have booked, but the theatre has only one seat.'

async function open({ path, example }: Pick<SceneRow, 'path' | 'example'>, options?: BrowserContextOptions) {
  const { page } = await book.open({ viewport: LAPTOP, ...options })
  await visit(page, book.site.address + path)
  return findScene(page, example)
}

async function heightOf(scene: Locator): Promise<number> {
  return (await scene.locator('.figure').boundingBox())?.height ?? Number.NaN
}

for (const row of SCENE_ROWS) {
  const tags = row.isExhaustive ? ['exhaustive'] : []
  test(`the scene of ${row.example} fits on a laptop, and follows ${Object.values(row.change)[0]}`, {
    tags,
  }, async () => {
    const { page, requests } = await book.openWithoutTypes()
    await page.setViewportSize(LAPTOP)
    await page.emulateMedia({ reducedMotion: 'reduce' })
    await visit(page, book.site.address + row.path)
    const scene = await findScene(page, row.example)
    expect(await sentenceOf(scene)).toContain(row.still)
    expect(await heightOf(scene)).toBeLessThan(LAPTOP.height - HEADER_PX)
    await press(scene, 'Step through it')
    expect(await sentenceOf(scene)).not.toContain(row.still)
    expect(requests.filter((url) => /example\.worker|\/probed-|\/examples-/.test(url))).toEqual([])

    const title = await scene.locator('.figure-title').innerText()
    await changeScene(scene, row)
    expect(await scene.locator('.figure-title').innerText()).not.toBe(title)
    expect(await lastSentenceOf(scene)).toContain(row.changed)
    expect(await heightOf(scene)).toBeLessThan(LAPTOP.height - HEADER_PX)
  })
}

const EACH_SCENE = [...new Map(SCENE_ROWS.map((row) => [row.example, row]))]

gateRuns().each(EACH_SCENE)(
  'on a phone, the scene of %s is legible, and has a still without scripts',
  async (_, row) => {
    const scene = await open(row, { viewport: PHONE, colorScheme: 'dark', hasTouch: true, isMobile: true })
    expect(await heightOf(scene)).toBeLessThan(PHONE.height - HEADER_PX)
    expect(await scene.page().evaluate(() => document.documentElement.scrollWidth)).toBe(PHONE.width)
    const small = await scene
      .locator('svg text')
      .evaluateAll((texts: SVGTextElement[]) =>
        texts
          .filter((text) => (text.getScreenCTM()?.a ?? 1) * Number.parseFloat(getComputedStyle(text).fontSize) < 11.95)
          .map((text) => text.textContent),
      )
    expect(small).toEqual([])
    expect(await scene.getByRole('button', { name: /^Step (?:back|forward)$/ }).count()).toBe(2)
    expect(await violations(scene.page(), { within: '.scene' })).toEqual([])

    const { page } = await book.open({ viewport: PHONE, javaScriptEnabled: false })
    await page.goto(book.site.address + row.path)
    await page.emulateMedia({ media: 'print' }) // which also opens the folds
    const still = page.locator(`[data-scene="${row.example}"]`)
    expect(await still.locator('.scene-view:visible').count()).toBe(1)
    expect(await sentenceOf(still)).toContain(row.still)
    expect(await still.getByRole('button').count()).toBe(0)
  },
)

test('a scene waits until it is asked, and plays and steps by keyboard', { tags: 'exhaustive' }, async () => {
  const scene = await open(RACE)
  const { keyboard } = scene.page()
  expect(await scene.evaluate((element) => element.getAnimations({ subtree: true }).length)).toBe(0)
  expect(await scene.getByRole('listitem').last().textContent()).toBe(STILL)
  await scene.getByRole('button', { name: 'Watch it happen' }).press('Enter')
  await scene.locator('.figure-sentence').getByText('Ada’s task reads').waitFor()
  await keyboard.press('Space')
  await keyboard.press('Tab')
  await keyboard.press('Home')
  await keyboard.press('ArrowRight')
  await keyboard.press('ArrowRight')
  await scene.page().locator('.announcer').getByText('Ada’s payment goes to the bank').waitFor()
  expect(await scene.locator('.scene-line').innerText()).toMatch(/^await sleep/)
})

test('a slider shows its outcome at once, and no sentence moves the controls', async () => {
  const scene = await open({ path: '/05-raft/', example: 'lost-order' })
  const time = scene.getByRole('slider', { name: 'Time', exact: true })
  const heights = new Set<number>()
  for (let ms = Number(await time.getAttribute('max')); ms >= 0; ms -= 1_000) {
    await time.fill(String(ms))
    heights.add(await heightOf(scene))
  }
  expect(heights.size).toBe(1)

  await scene.locator('.scene-knob input').fill('2')
  await scene.getByText('drawn from your edit').waitFor()
  expect(await sentenceOf(scene)).toBe('Every confirmed order is on a running server.')
  expect(await scene.locator('.scene-action').innerText()).toBe('Watch it happen')
})

async function followLinkAndGoBack(page: Page): Promise<void> {
  await page.locator('a[rel=next]').click()
  await page.locator('[data-scene="kept-order"]').waitFor({ state: 'detached' })
  await page.goBack()
}

test.each([
  ['a reload', (page: Page) => page.reload()],
  ['a link and Back', followLinkAndGoBack],
])('after %s, the slider, the picture and the closed example keep the slider’s number', async (_, leaveAndReturn) => {
  const scene = await open({ path: '/05-raft/', example: 'kept-order' }, { reducedMotion: 'reduce' })
  const page = scene.page()
  await scene.locator('.scene-knob input').fill('0')
  await scene.getByText('drawn from your edit').waitFor()
  const outcome = await sentenceOf(scene)
  await leaveAndReturn(page)
  await page.getByRole('button', { name: 'Open your edits' }).waitFor()
  await page.evaluate(() => dispatchEvent(new Event('beforeprint'))) // after Back, the scene is an empty placeholder
  await findScene(page, 'kept-order')
  expect(await numberOf(scene)).toBe('1')
  await scene.getByText('drawn from your edit').waitFor()
  expect(await sentenceOf(scene)).toBe(outcome)
  expect(await page.locator('.example .cm-editor').count()).toBe(0)
  expect(await codeOf(await openExample(page, 'kept-order-1')).innerText()).toContain('MACHINES_NEEDED = 1')
})

test('after a crash, the slider has the number of the recording that the scene shows', async () => {
  const scene = await open({ path: '/05-raft/', example: 'kept-order' }, { reducedMotion: 'reduce' })
  const page = scene.page()
  await page.evaluate(() => {
    Storage.prototype.removeItem = () => {} // leaves the mark of an unfinished run, as a crash does
  })
  await scene.locator('.scene-knob input').fill('0')
  await scene.getByText('drawn from your edit').waitFor()
  await page.reload()
  await findScene(page, 'kept-order')
  expect([await numberOf(scene), await scene.getByText('drawn from your edit').count()]).toEqual(['2', 0])
  await scene.locator('.scene-knob input').fill('2')
  await scene.getByText('drawn from your edit').waitFor()
  expect(await numberOf(scene)).toBe('3')
})

test('a slider follows a typed number, which the scene draws once the editor is closed', async () => {
  const scene = await open({ path: '/05-raft/', example: 'kept-order' }, { reducedMotion: 'reduce' })
  const example = await openExample(scene.page(), 'kept-order-1')
  await replaceCode(example, KEPT_ORDER.replace('MACHINES_NEEDED = 2', 'MACHINES_NEEDED = 3'))
  expect(await numberOf(scene)).toBe('3')
  await press(example, 'Reset')
  expect(await numberOf(scene)).toBe('2')
  await press(example, 'Undo reset')
  await press(example, 'Close')
  await scene.getByText('drawn from your edit').waitFor()
  expect(await numberOf(scene)).toBe('3')
})

test('Show the original resets the slider’s number, however it was set, and keeps the other edits', async () => {
  const scene = await open({ path: '/05-raft/', example: 'kept-order' }, { reducedMotion: 'reduce' })
  const page = scene.page()
  const button = page.locator('[data-example="kept-order-1"] .example-button')
  const slideAndReturn = async () => {
    await scene.locator('.scene-knob input').fill('0')
    await scene.getByText('drawn from your edit').waitFor()
    expect.soft(await button.textContent()).toBe('Open your edits')
    await press(scene, 'Show the original')
  }
  const storedTexts = () => page.evaluate(() => Object.values(sessionStorage).join())
  const typeAndRun = async (text: string) => {
    const example = await openExample(page, 'kept-order-1')
    await replaceCode(example, text)
    await run(example)
    await press(example, 'Close')
  }
  await slideAndReturn()
  expect(await button.textContent()).toBe('Edit and run')
  expect(await storedTexts()).not.toContain('MACHINES_NEEDED')

  await typeAndRun(`${KEPT_ORDER}// mine`)
  await slideAndReturn()
  expect(await button.textContent()).toBe('Open your edits')
  expect(await storedTexts()).toMatch(/MACHINES_NEEDED = 2.*\/\/ mine/)

  await typeAndRun(`${KEPT_ORDER.replace('MACHINES_NEEDED = 2', 'MACHINES_NEEDED = 1')}// mine too`)
  await press(scene, 'Show the original')
  expect(await storedTexts()).toMatch(/MACHINES_NEEDED = 2.*\/\/ mine too/)
  expect(await numberOf(scene)).toBe('2')
})

test('the cluster of the Raft opening fits below the header, with all its controls', {
  tags: 'exhaustive',
}, async () => {
  const { page } = await book.open({ viewport: LAPTOP })
  await visit(page, `${book.site.address}/05-raft/`)
  expect((await page.locator('.cluster-full').boundingBox())?.height).toBeLessThanOrEqual(LAPTOP.height - HEADER_PX)
})

test.each(['light', 'dark'] as const)('rejected calls have enough contrast in the %s theme', async (colorScheme) => {
  const scene = await open({ path: '/06-resilience/6.2-circuit-breaker.html', example: 'spared' }, { colorScheme })
  const dots = scene.locator('.breaker-outcomes path.is-rejected').first()
  expect(await contrastOf(dots, 'fill')).toBeGreaterThanOrEqual(GRAPHIC_CONTRAST_MIN)
})

test('with dark forced colours, the number beside a slider is visible', { tags: 'exhaustive' }, async () => {
  const scene = await open(
    { path: '/05-raft/', example: 'lost-order' },
    { colorScheme: 'dark', forcedColors: 'active' },
  )
  const pictureOf = async (digits: string) => {
    await scene.locator('mark').evaluate((mark, text) => mark.replaceChildren(text), digits)
    return scene.locator('mark').screenshot()
  }
  expect((await pictureOf('11')).equals(await pictureOf('88'))).toBe(false)
})

gateRuns().each([
  ['a syntax error', 'seatsLeft -= 1', 'const = 1', 'oversold.ts, line 10: Syntax error', false],
  ['an exception', 'seatsLeft -= 1', "throw new Error('<b>no</b>')", 'line 10: Error: <b>no</b>', true],
  ['an endless loop', 'seatsLeft -= 1', 'while (true) {}', 'Look for an endless loop', true],
  ['an endless loop of reads', 'seatsLeft -= 1', 'while (seatsLeft > 0) {}', 'Look for an endless loop', false],
  ['a renamed variable', 'seatsLeft', 'free', 'lacks one of these variables', false],
  [
    '200 customers',
    "[book('Ada'), book('Grace')]",
    "[...Array(200).keys()].map((n) => book('c' + n))",
    'has 200',
    false,
  ],
  ['printed HTML', ': booked', ': <img src=x>', 'found neither for Ada and Grace', true],
])('after %s, a scene draws what happened or says why it can’t', async (_, old, text, sentence, isDrawn) => {
  const scene = await open(RACE, { reducedMotion: 'reduce' })
  const example = await openExample(scene.page(), 'oversold-1')
  await replaceCode(example, OVERSOLD.replaceAll(old, text))
  await run(example)
  expect(await sentenceOf(scene)).toContain(sentence)
  expect(await scene.locator('.scene-picture').isVisible()).toBe(isDrawn)
  expect(await scene.locator('img, b, .is-seat:visible').count()).toBe(0)
  await press(example, 'Close')
  expect(await sentenceOf(scene)).toContain(sentence)
  await press(scene, 'Show the original')
  expect(await sentenceOf(scene)).toBe(STILL)
})

test('every scene of the site has a row, and its example one button', () => {
  const found = book.site.pages.flatMap((path) => {
    const html = readText(join(inject('builtSite').folder, path.replace(/\/$/, '/index.html')))
    return Array.from(html.matchAll(/data-scene="([^"]+)"/g), ([, example]) => {
      expect(html.split(`data-example="${example}-`), `the buttons of ${example}`).toHaveLength(2)
      return `${path} ${example}`
    })
  })
  expect(new Set(found)).toEqual(new Set(SCENE_ROWS.map(({ path, example }) => `${path} ${example}`)))
})
