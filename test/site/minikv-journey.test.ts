/** A reader strays from the route and returns, under `npm start`. The tests continue one another's work. */
// @module-tag exhaustive
import type { Page } from 'playwright-core'
import { expect, test } from 'vitest'
import { root } from '../../chapters/commands/files/root.ts'
import { readPosition } from '../../chapters/commands/minikv/progress/position.ts'
import { programAfter } from '../../chapters/commands/minikv/versions/program.ts'
import { violations } from './axe.ts'
import { inBrowser } from './in-browser.ts'
import { openOnLaptop, press, replaceText, verdict } from './minikv-writer.ts'
import { serveSite } from './served-site.ts'
import { chooseFromMenu } from './typist.ts'

const local = inBrowser(() => serveSite())
const CHANNEL = 'chapters/minikv/channel.ts'
const STAGE_1 = '/01-message-passing/minikv.html'
const CONFIRM = 'Back up and replace my program'
const answerTo = (id: string) => `export const author = 'me'\n${programAfter(root, id).get('channel.ts')}`
const position = () => readPosition(local.site.root)?.checkpoint.id
const headerSays = (page: Page, text: string) => page.locator('.bar-progress', { hasText: text }).waitFor()

const open = (path: string) => openOnLaptop(local, path)

test('a reader writes two tasks of stage 1, tries the weekend, returns and continues', async () => {
  const { page } = await open(STAGE_1)
  expect(await page.locator('.for-everything:visible').count(), 'folds for the other way').toBe(0)
  for (const id of ['1b.1', '1b.2']) {
    await press(page, `Begin ${id}`)
    await verdict(page, RegExp(`${id} (?:waits|fails)`))
    await replaceText(page, answerTo(id))
    await verdict(page, RegExp(`${id} passes$`))
    await press(page, 'Continue reading')
    const after = await page.locator(`.minikv-checkpoint[data-step="${id}"] ~ :visible`).first().boundingBox()
    expect(after?.y, 'the text after the panel is at the top').toSatisfy((y) => y > 50 && y < 200)
    expect(position()).toBe(id)
  }
  await headerSays(page, '2 written, 3 given')

  await page.goto(`${local.site.address}/weekend.html`)
  await page.getByRole('button', { name: 'Start at 5a.4' }).dblclick()
  await press(page, CONFIRM)
  await page.locator('main').getByText('You are set up').waitFor()
  await page.locator('.rail-chapter', { hasText: 'Networking' }).getByText('given').waitFor()
  await page.locator('.minikv-card a').click()
  await verdict(page, /5a.4 waits/)
  expect(local.site.read(CHANNEL)).not.toContain('author')

  await page.locator('.minikv-here').getByText('Your backups (1)').click()
  await press(page, 'Resume 1b.2')
  expect(await violations(page, { within: '.minikv-here' })).toEqual([])
  await page.locator('main').getByText('2 tasks written').waitFor()

  await page.goto(`${local.site.address}${STAGE_1}`)
  const mainButton = page.locator('.minikv-checkpoint[data-step="1b.1"] .is-main')
  expect(await mainButton.innerText()).toBe('Return to your program at 1b.2')
  await mainButton.click()
  await press(page, 'Back up my program, and resume')
  await verdict(page, /1b.2 passes$/)
  await headerSays(page, '2 written, 3 given')
  expect(await mainButton.count(), 'the present program has that task').toBe(0)

  await page.goto(`${local.site.address}/02-serialization/minikv.html`)
  await press(page, 'Begin 2a.1')
  await verdict(page, /2a.1/)
  expect(local.site.read(CHANNEL)).toBe(answerTo('1b.2'))
}, 240_000)

test('a reader repeats a task, compares their attempt with ours, takes ours and undoes that', async () => {
  const { page } = await open(STAGE_1)
  await press(page, 'Start again at 1b.1')
  await press(page, CONFIRM)
  await verdict(page, /1b.1 waits/)
  const attempt = `// <b>attempt</b>\n${local.site.read(CHANNEL)}`
  const difference = page.locator('.cm-deletedLine', { hasText: '<b>attempt</b>' })
  await replaceText(page, attempt)
  await press(page, 'Compare with ours')
  await difference.waitFor()
  expect(await page.locator('.cm-deletedLine', { hasText: 'This file is yours' }).count()).toBe(0)
  expect(await violations(page, { within: '.minikv-workspace' })).toEqual([])

  await press(page, 'Use our solution')
  await verdict(page, /1b.1 pass/)
  await page.getByText('To get your code back').waitFor()
  await page.keyboard.press('Control+z')
  await verdict(page, /1b.1 waits/)
  expect(local.site.read(CHANNEL)).toBe(attempt)

  await chooseFromMenu(page, 'Earlier versions')
  await press(page, /^Compare with the version of/)
  await difference.waitFor()
  await chooseFromMenu(page, 'Earlier versions')
  await page.locator('h1').click()
  expect(await page.locator('.editor-own').count()).toBe(0)
}, 120_000)

test('a checkpoint without a task has no button, and a program of their own design shows the other folds', async () => {
  const { page } = await open('/03-networking/minikv.html')
  await page.locator('.minikv-checkpoint[data-step="3a.2"] button').first().waitFor()
  expect(await page.locator('.minikv-checkpoint[data-step="3a.4"] button').count()).toBe(0)
  expect(await page.locator('.for-everything:visible').count()).toBe(0)

  local.site.write('chapters/minikv/main.ts', 'console.log("mine")\n')
  local.site.delete('chapters/minikv/.checkpoint.json')
  await page.locator('.for-everything').first().waitFor()
  await page.locator('.minikv-checkpoint[data-step="3a.4"] .checks').waitFor()
}, 120_000)
