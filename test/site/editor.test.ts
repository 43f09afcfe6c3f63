/** Tests the editor under `npm start`, with the checks and the figures. `dev-server.test.ts` tests its saves. */
// @module-tag exhaustive
import type { Page } from 'playwright-core'
import { beforeAll, expect, test } from 'vitest'
import { findExercise, readBook } from '../../chapters/commands/contents/exercises.ts'
import { inBrowser } from './in-browser.ts'
import { serveSite } from './served-site.ts'
import { isInEditor, openEditor } from './typist.ts'

const file = 'chapters/01-message-passing/channel.ts'
const path = '/01-message-passing/1.1-channel.html'

const local = inBrowser(serveSite)
let stub: string
let solution: string

beforeAll(() => {
  stub = local.site.read(file)
  solution = local.site.read('solutions/01-message-passing/channel.ts')
})

test('a passing save restarts the figure on the new code, and keeps the page, the focus and the undo history', {
  timeout: 400_000,
}, async () => {
  local.site.write(file, `${solution}console.info('first') // `)
  const { page } = await local.openWithoutTypes()
  const printed: string[] = []
  page.on('console', (message) => printed.push(message.text()))
  await openExercise(page)
  await page.locator('.figure-place, .figure').scrollIntoViewIfNeeded()
  await expect.poll(() => printed, { timeout: 120_000 }).toContain('first')
  let loadCount = 0
  page.on('load', () => loadCount++)

  await page.locator('.cm-content').press('Control+End')
  await page.keyboard.insertText("\nconsole.info('second in', globalThis.constructor.name)")
  await expect.poll(() => printed, { timeout: 120_000 }).toContain('second in DedicatedWorkerGlobalScope')
  expect(loadCount).toBe(0)
  expect(await isInEditor(page)).toBe(true)
  await page.keyboard.press('Control+z')
  await expect.poll(() => local.site.read(file)).not.toContain('second in')
})

test('a figure without a worker runs each new version that passes', { timeout: 400_000 }, async () => {
  const { page } = await local.open()
  const printed: string[] = []
  page.on('console', (message) => printed.push(message.text()))
  await page.goto(`${local.site.address}/03-networking/3.1-framing.html`)
  await page.locator('.figure-place').scrollIntoViewIfNeeded()
  await page.locator('.figure').waitFor({ timeout: 120_000 })
  for (const version of ['first', 'second']) {
    for (const { mine, reference } of findExercise(readBook(local.site.root), '3.1').modules) {
      local.site.write(mine, `${local.site.read(reference)}console.info('${version}')\n`)
    }
    await expect.poll(() => printed, { timeout: 120_000 }).toContain(version)
  }
})

test('the dev server provides type errors, check sources and each check’s console output', {
  timeout: 400_000,
}, async () => {
  const broken = 'this.#closed = true\n    console.log("in close")\n    if (this.#buffer.length !== 0) return'
  local.site.write(file, stub)
  const { page } = await local.open()
  await openExercise(page)
  local.site.write(file, solution.replace('this.#closed = true', broken))
  await expect
    .poll(() => page.locator('.checks').textContent(), { timeout: 120_000, interval: 500 })
    .toContain('in close')
  await page.locator('.checks-failed .checks-output', { hasText: 'in close' }).first().waitFor()
  await page.locator('.cm-content').focus()
  await page.getByRole('button', { name: '1 type error' }).click({ timeout: 120_000 })
  await page.getByText("Property 'length' does not exist on type 'Queue<T>'.").waitFor()
  await page.getByRole('button', { name: 'Show the check’s source' }).first().click()
  const title = (await page.locator('.checks-failed summary').first().textContent())?.split(': ').at(-1) ?? ''
  await page.locator('.editor-source .cm-activeLine', { hasText: title }).waitFor()
})

test('an incident draws the reader’s own run, and leaves a design that it can’t simulate unjudged', async () => {
  const service = 'chapters/01-message-passing/door-access.node.ts'
  const faulty = local.site.read(service)
  const { page } = await local.openWithoutTypes()
  await page.goto(`${local.site.address}/01-message-passing/1.7-door-access.html`)
  await openEditor(page)
  const run = page.getByRole('figure', { name: /^Your run/ })
  const patience = { timeout: 120_000 }

  local.site.write(service, faulty.replace('`saved ', '`<b>saved</b> '))
  await run.getByText('Failed.').waitFor(patience)
  expect(await run.getByRole('listitem').last().textContent()).toContain('access replies to room: 200 active')
  expect(await run.locator('.sequence-label', { hasText: '<b>saved</b> K17' }).count()).toBe(1)

  const withChild = faulty.replace('return { cache }', "execFile('true')\n  return { cache }")
  local.site.write(service, `import { execFile } from 'node:child_process'\n${withChild}`)
  await page.locator('.checks-problem', { hasText: 'Your design may well be right' }).waitFor(patience)
  expect(await page.locator('.checks-failed').count()).toBe(0)

  local.site.write(service, local.site.read('solutions/01-message-passing/door-access.node.ts'))
  await run.getByText('Passed.').waitFor(patience)
  expect(await run.getByRole('listitem').last().textContent()).toContain('access replies to room: 200 blocked')
}, 400_000)

async function openExercise(page: Page): Promise<void> {
  await page.goto(local.site.address + path)
  await openEditor(page)
}
