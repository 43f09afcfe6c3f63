/** At 1,366 × 768, a reader sees each task's heading and its first report without scrolling. */
// @module-tag exhaustive
import { expect, test } from 'vitest'
import { TASKS, tasksOf } from '#minikv-checks/tasks/tasks'
import { anchorOf, findStep } from '../../chapters/commands/minikv/find-step.ts'
import { inBrowser } from './in-browser.ts'
import { openOnLaptop, verdict } from './minikv-writer.ts'
import { serveSite } from './served-site.ts'

const local = inBrowser(() => serveSite())
const checkpoints = [...new Set(TASKS.map(({ checkpoint }) => checkpoint))]

test.each(checkpoints)('the first report of %s is in view', { timeout: 180_000 }, async (id) => {
  const { address, read, write } = local.site
  await fetch(`${address}/@minikv/${id}/start`, { method: 'POST', headers: { origin: address } })
  // A stub gets no report until its `throw` is gone.
  for (const path of tasksOf(id).map(({ file }) => `chapters/minikv/${file}`))
    write(path, read(path).replaceAll(/throw new Error\('TODO.*/g, ''))
  const step = findStep(id)
  const { page } = await openOnLaptop(local, `/${step.page}.html#${anchorOf(step)}`)
  await verdict(page, /fails/)
  await page.locator('.is-pinned .cm-content').waitFor()
  const bottoms = await page
    .locator('.minikv-violation, .minikv-failure > .checks-actions')
    .evaluateAll((parts) => parts.map((part) => part.getBoundingClientRect().bottom))
  expect(bottoms).toHaveLength(2)
  expect(Math.max(...bottoms)).toBeLessThanOrEqual(768)
  const heading = await page.locator(`[id="${anchorOf(step)}"]`).boundingBox()
  expect(heading?.y, 'the heading stays at the top when the editor is pinned').toSatisfy((y) => y > 0 && y < 120)
})
