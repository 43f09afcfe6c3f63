/** Tests where the editor opens on a published site, and the links from the checks panel into it. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Locator, Page, Route } from 'playwright-core'
import { expect, test } from 'vitest'
import { gateRuns } from '../harness/exhaustive.ts'
import { violations } from './axe.ts'
import { builtSite } from './built-sites.ts'
import { inBrowser } from './in-browser.ts'
import { chooseFromMenu, openEditor } from './typist.ts'

const CHANNEL = '/01-message-passing/1.1-channel.html'
const solution = readFileSync(join(import.meta.dirname, '../../solutions/01-message-passing/channel.ts'), 'utf8')

const book = inBrowser(builtSite)

gateRuns().each([390, 1280])(
  'at %i pixels the editor opens at part a, although it is not first in the file',
  async (width) => {
    const page = await openExercise('/09-streams-and-shards/9.3-once.html', width)
    const line = page.locator('.cm-activeLine')
    expect(await line.textContent()).toContain("throw unimplemented('9.3a'")
    await expect.poll(() => isInside(line, page.locator('.cm-scroller'))).toBe(true)
    expect(await page.locator('.cm-focused').count()).toBe(0)
  },
)

test('on a wide screen the editor is beside the text, until the reader moves it back', {
  tags: 'exhaustive',
}, async () => {
  const page = await openExercise(CHANNEL)
  const isBesideText = async () => {
    const [text, editor] = [await page.locator('#your-turn').boundingBox(), await page.locator('.editor').boundingBox()]
    return text !== null && editor !== null && editor.x >= text.x + text.width
  }
  expect(await isBesideText()).toBe(true)
  await page.getByRole('button', { name: 'Contents' }).click()
  await page.locator('.rail').waitFor()
  await page.getByRole('button', { name: 'Contents' }).click()
  await chooseFromMenu(page, 'Show inline')
  expect(await isBesideText()).toBe(false)
  await page.reload()
  await openEditor(page)
  expect(await isBesideText()).toBe(false)
})

test('without scroll anchoring, as in Safari 18.4, the text stays in place while the editor and the scenes load', async () => {
  const { page } = await book.openWithoutTypes()
  await page.setViewportSize({ width: 1440, height: 900 })
  const held = new Promise<Route>((resolve) => void page.route('**/ExerciseWorkspace*.js', resolve))
  await page.goto(`${book.site.address}/04-actors/4.7-booking.html`)
  await page.addStyleTag({ content: '* { overflow-anchor: none }' })
  const heading = page.locator('#an-actor-for-each-order')
  await heading.evaluate((element) => element.scrollIntoView())
  await page.locator('[data-scene="one-cashier"].is-live').waitFor()
  const topOfHeading = () =>
    heading.evaluate(async (element) => {
      for (let frame = 0; frame < 3; frame++) await new Promise(requestAnimationFrame) // a scene adapts to its width
      return element.getBoundingClientRect().top
    })
  const top = await topOfHeading()

  await (await held).continue()
  await page.locator('.is-pinned .cm-content').waitFor()
  expect(Math.abs((await topOfHeading()) - top), 'after the editor has docked').toBeLessThan(2)
  await page.evaluate(() => dispatchEvent(new Event('quorum:wake-figures')))
  await page.locator('[data-scene="slow-office"].is-live').waitFor()
  expect(Math.abs((await topOfHeading()) - top), 'after a scene above has loaded').toBeLessThan(2)
})

gateRuns().each([
  [1280, false],
  [390, true],
])('at %i pixels, a doc comment is reflowed: %s', async (width, isReflowed) => {
  const page = await openExercise(CHANNEL, width)
  const line = page.locator('.cm-line', { hasText: 'Sends without waiting.' })
  await expect.poll(async () => (await line.textContent())?.endsWith('waiting.')).toBe(isReflowed)
})

test('a failure links to its line and to its check, and shows that check’s console output', {
  tags: 'exhaustive',
  timeout: 180_000,
}, async () => {
  const page = await openExercise(CHANNEL)
  const failing = 'for (let line = 0; line < 150; line++) console.log("in close", line)\n    throw new Error("planted")'
  const text = solution
    .replace('this.#closed = true', failing)
    .replace('trySend(value: T): boolean {', '$& if (this.capacity === 0) console.log("in trySend");')
  await page.locator('.cm-content').press('Control+a')
  await page.keyboard.insertText(text)
  const failure = page.locator('.checks-failed details', { hasText: 'in close 0' }).first()
  await failure.getByText('The output was truncated after 100 lines.').waitFor({ timeout: 120_000 })
  expect(await page.locator('.checks-printed').textContent()).toContain('in trySend')
  expect(await violations(page, { within: '.your-turn' })).toEqual([])

  await failure.getByRole('button', { name: 'Show the check’s source' }).click()
  const title = (await failure.locator('summary').textContent())?.split(': ').at(-1) ?? ''
  await page.locator('.editor-source .cm-activeLine', { hasText: title }).waitFor()
  await failure
    .getByRole('button', { name: /channel\.ts:\d+$/ })
    .first()
    .click()
  await page.locator('.cm-focused .cm-activeLine', { hasText: 'throw new Error("planted")' }).waitFor()
})

test('the task and the checks of a published page mention no command', { tags: 'exhaustive' }, async () => {
  const page = await openExercise(CHANNEL)
  const text = (await page.locator('.prose').innerText()).split(/^(?:Your turn|Hints and solution)\b/m)[1]
  expect(text).toContain('The checks run in your browser')
  expect(text).not.toMatch(/npm |\bOpen /)
  await page.locator('#run-it + .run-it-note').waitFor()
})

test('inserting several lines at the end of a long file changes no other line', async () => {
  const page = await openExercise(CHANNEL)
  await chooseFromMenu(page, 'Show all code')
  await page.locator('.cm-content').press('Control+End')
  await page.locator('.cm-gap').first().waitFor({ state: 'attached' }) // the start of the file is not rendered
  const lastLineNumber = async () =>
    Number(await page.locator('.cm-lineNumbers .cm-gutterElement').last().textContent())
  await expect.poll(() => isInside(page.locator('.cm-activeLine'), page.locator('.cm-scroller'))).toBe(true)
  const before = await lastLineNumber()
  await page.keyboard.insertText('// one\n// two')
  await page.locator('.cm-activeLine', { hasText: '// two' }).waitFor()
  expect(await lastLineNumber()).toBe(before + 1)
})

async function openExercise(path: string, width = 1280): Promise<Page> {
  const { page } = await book.open({ viewport: { width, height: 900 } })
  await page.goto(book.site.address + path)
  await openEditor(page)
  return page
}

async function isInside(inner: Locator, outer: Locator): Promise<boolean> {
  const [box, frame] = [await inner.boundingBox(), await outer.boundingBox()]
  return box !== null && frame !== null && box.y >= frame.y && box.y + box.height <= frame.y + frame.height
}
