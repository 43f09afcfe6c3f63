/** Tests the checks panel under `npm start`: how it reports failures. `dev-server.test.ts` has the way to a pass. */
// @module-tag exhaustive
import { beforeAll, describe, expect, test } from 'vitest'
import { isOptional } from '../../chapters/commands/minikv/find-step.ts'
import { CHECKPOINTS } from '../../chapters/commands/minikv/steps.ts'
import { inBrowser } from './in-browser.ts'
import { serveSite } from './served-site.ts'
import { panelSays } from './typist.ts'

const file = 'chapters/01-message-passing/channel.ts'
const path = '/01-message-passing/1.1-channel.html'

const local = inBrowser(serveSite)
let solution: string

beforeAll(() => {
  solution = local.site.read('solutions/01-message-passing/channel.ts')
})

describe('the panel', () => {
  test('explains one failure, folds the other checks, and leads to the hints', { timeout: 180_000 }, async () => {
    const { page } = await local.openWithoutTypes()
    await page.goto(local.site.address + path)
    local.site.write(file, solution.replace('this.#closed = true', ''))
    await page.locator('.checks-facts:visible', { hasText: /Look at.*in close/s }).waitFor({ timeout: 120_000 })
    expect(await page.locator('.checks-name:visible').count(), 'the other failures are folded').toBe(1)
    expect(await page.locator('.checks-passed li.failed').count()).toBeGreaterThan(1)
    await page.getByRole('button', { name: 'Go to the hints' }).click()
    expect(await page.locator(':focus').textContent()).toMatch(/^Hint 1/)
    local.site.write(file, solution)
    await panelSays(page, /^All \d+ checks pass$/)
  })

  test('reports an infinite loop, and recovers at the next save', { timeout: 180_000 }, async () => {
    const { page } = await local.open()
    await page.goto(local.site.address + path)
    local.site.write(file, solution.replace('this.#closed = true', 'for (;;);'))
    await panelSays(page, /^The checks were stopped after \d+ s$/)
    expect(await page.locator('.checks-problem').textContent()).toContain(`an infinite loop in ${file}`)
    expect(await page.locator('.checks-passed summary').textContent()).toMatch(
      /^\d+ checks passed before the run stopped$/,
    )
    expect(await page.locator('.checks-tested').textContent()).toContain('The other checks did not run.')
    local.site.write(file, solution)
    await panelSays(page, /^All \d+ checks pass$/)
  })

  test('names the file of a syntax error, and the command that restores a deleted file', {
    timeout: 180_000,
  }, async () => {
    const { page } = await local.open()
    await page.goto(local.site.address + path)
    local.site.write(file, `${solution}\nconst answer = = 42\n`)
    await page.locator('.checks-problem', { hasText: file }).waitFor()
    local.site.delete(file)
    await page.locator('.checks-problem', { hasText: 'npm run reset 1.1' }).waitFor()
    local.site.write(file, solution)
    await panelSays(page, /^All \d+ checks pass$/)
  })
})

test('the home page offers the exercise that was started last, then the next one, and a step after work on minikv', {
  timeout: 180_000,
}, async () => {
  const { page } = await local.open()
  await page.goto(local.site.address)
  const progress = (exercises: object) => local.site.write('.progress.json', JSON.stringify({ version: 1, exercises }))
  const offer = page.locator('.way-on')
  progress({ '1.1': { state: 'failed', passed: 0, failed: 9 }, '2.1': { state: 'failed', passed: 3, failed: 1 } })
  // The dev server compiles the home page and its figure on this first visit.
  await expect.poll(() => offer.textContent(), { timeout: 120_000 }).toMatch(/^Continue with 2\.1, /)
  progress({ '1.1': { state: 'failed', passed: 0, failed: 9 }, '2.1': { state: 'passed', passed: 4, failed: 0 } })
  await expect.poll(() => offer.textContent()).toMatch(/^Continue with 2\.6, /)
  local.site.write('chapters/minikv/main.ts', '// The starter has no progress.\n')
  progress({ '2.1': { state: 'failed', passed: 3, failed: 1 }, 'minikv-1a': { state: 'passed', passed: 4, failed: 0 } })
  await expect
    .poll(() => page.locator('.bar-progress').textContent())
    .toBe(`3 of ${CHECKPOINTS.filter((step) => !isOptional(step)).length} checkpointsContinue with checkpoint 1b.1`)
  expect(await offer.getAttribute('href')).toBe('/01-message-passing/minikv.html#step-1b-1')
})
