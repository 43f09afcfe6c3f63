/** At 1,366 × 768, a reader sees each task's heading and its first report without scrolling. */
import type { Page } from 'playwright-core'
import { expect, test } from 'vitest'
import { TASKS, tasksOf } from '#minikv-checks/tasks/tasks'
import { anchorOf, findStep } from '../../chapters/commands/minikv/find-step.ts'
import { frames } from './cluster-reader.ts'
import { inBrowser } from './in-browser.ts'
import { openOnLaptop, verdict } from './minikv-writer.ts'
import { serveSite } from './served-site.ts'

const local = inBrowser(() => serveSite())
const checkpoints = [...new Set(TASKS.map(({ checkpoint }) => checkpoint))]

/** Starts a checkpoint with an answer that fails. */
async function startWithFailure(id: string): Promise<void> {
  const { address, read, write } = local.site
  const response = await fetch(`${address}/@minikv/${id}/start`, { method: 'POST', headers: { origin: address } })
  expect(response.status, await response.text()).toBe(200)
  // A stub gets no report until its `throw` is gone.
  for (const path of tasksOf(id).map(({ file }) => `chapters/minikv/${file}`))
    write(path, read(path).replaceAll(/throw new Error\('TODO.*/g, ''))
}

/** Opens the checkpoint's heading, and waits for the report and the pinned editor. */
async function openReport(id: string): Promise<Page> {
  const step = findStep(id)
  const { page } = await openOnLaptop(local, `/${step.page}.html#${anchorOf(step)}`)
  await verdict(page, /fails/)
  await page.locator('.is-pinned .cm-content').waitFor()
  return page
}

async function expectHeadingAtTop(page: Page, id: string): Promise<void> {
  await frames(page, 2) // the page realigns the heading before it paints
  const heading = await page.locator(`[id="${anchorOf(findStep(id))}"]`).boundingBox()
  expect(heading?.y, 'the heading stays at the top when the editor is pinned').toSatisfy((y) => y > 0 && y < 120)
}

test('a heading stays at the top while the playground above it loads', { timeout: 180_000 }, async () => {
  await startWithFailure('5b.3')
  const page = await openReport('5b.3')
  await page.waitForLoadState('networkidle')
  await expectHeadingAtTop(page, '5b.3')
})

test.each(checkpoints)('the first report of %s is in view', { tags: 'exhaustive', timeout: 180_000 }, async (id) => {
  await startWithFailure(id)
  const page = await openReport(id)
  const bottoms = await page
    .locator('.minikv-violation, .minikv-failure > .checks-actions')
    .evaluateAll((parts) => parts.map((part) => part.getBoundingClientRect().bottom))
  expect(bottoms).toHaveLength(2)
  expect(Math.max(...bottoms)).toBeLessThanOrEqual(768)
  await expectHeadingAtTop(page, id)
})
