/** Changes a challenge's helper file while its page is open under `npm start`. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { expect } from 'vitest'
import { readProgress } from '../../chapters/commands/progress/progress.ts'
import { design, solutionWith, summaryIs } from './challenge-page.ts'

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
