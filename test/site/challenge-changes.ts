/** Changes a challenge's files from outside the page, under `npm start`. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { expect } from 'vitest'
import { readProgress } from '../../chapters/commands/progress/progress.ts'
import { recordChallenge } from '../../chapters/commands/progress/record-challenge.ts'
import { starterOf } from '../../chapters/commands/reader-files/starters.ts'
import { resetChallenge } from '../../chapters/commands/reset.ts'
import { design, solutionWith, summaryIs } from './challenge-page.ts'
import type { ServedSite } from './served-site.ts'

/** Breaks and repairs the helper from which a passing solution to `echo` re-exports `start`. */
export async function expectLevelsToFollowImport(page: Page, root: string, helper: string): Promise<void> {
  writeFileSync(join(root, helper), solutionWith("node.on('echo', () => ({ echo: 'wrong' }))"))
  await page.getByRole('button', { name: 'Run again' }).click()
  await expect.poll(() => readProgress(root).echo, { timeout: 60_000 }).toMatchObject({ levels: [] })
  writeFileSync(join(root, helper), design('echo/direct'))
  await page.getByRole('button', { name: 'Run from here' }).click() // level 1 failed with the other helper
  await summaryIs(page, /^All \d+ levels pass$/)
  await page.locator('.page-standing .dot.passed').waitFor()
}

/** Records a pass of `echo`, breaks its file, and resets the challenge at the end. */
export async function expectPassToFollowFile(page: Page, site: ServedSite): Promise<void> {
  const starter = starterOf('echo')
  const text = design('echo/direct')
  site.write(starter.mine, text)
  const verdicts = [1, 2].map((level) => ({ level, isPassed: true }))
  recordChallenge(site.root, { name: 'echo', levelCount: 2, text, verdicts })
  const levelsOfEcho = () => page.locator('.challenge-list .page-standing').first().innerText()
  await page.goto(`${site.address}/challenges/`)
  await page.locator('.bar-count', { hasText: /^1 of/ }).waitFor()
  expect(await levelsOfEcho()).toBe('2 of 2')

  site.write(starter.mine, `${text}throw new Error('broken')\n`)
  await page.reload()
  await page.locator('.bar-count', { hasText: /^0 of/ }).waitFor()
  expect(await levelsOfEcho()).toBe('0 of 2')
  expect(readProgress(site.root).echo?.state).toBe('passed')
  resetChallenge(site.root, starter)
}
