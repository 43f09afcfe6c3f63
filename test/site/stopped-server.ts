/** Checks what the pages advise when they can't download something from the dev server. */
import type { Page } from 'playwright-core'
import { expect } from 'vitest'
import { design, openChallenge, paste, problemIs } from './challenge-page.ts'
import { openExample, run, visit } from './example-reader.ts'

const advice = { hasText: 'Check that npm start is still running' }

/** Uses the search, an example and *Next*, while their requests are refused. */
export async function expectAdviceWithoutServer(page: Page, address: string): Promise<void> {
  await page.goto(`${address}/05-raft/`, { waitUntil: 'networkidle' })
  await page.locator('a[rel=next]').waitFor()
  await page.route('**/*', (route) => route.abort('connectionrefused'))
  await page.getByRole('button', { name: 'Search' }).click()
  await page.locator('.search-none', advice).waitFor()
  await page.keyboard.press('Escape')
  await page.getByRole('button', { name: 'Edit and run' }).first().click()
  await page.locator('.example', advice).waitFor()
  await page.locator('a[rel=next]').click()
  await page.locator('.not-found', advice).waitFor()
  expect(await page.locator('main').textContent()).not.toContain('typo')
  await page.unrouteAll()
  await visit(page, `${address}/01-message-passing/`)
  await page.context().route('**/example.worker.ts*', (route) => route.abort('connectionrefused'))
  expect((await run(await openExample(page, 'oversold-1'))).status, 'after Run').toContain(advice.hasText)
}

/** Edits the echo challenge and opens a figure, while the requests for their workers are refused. */
export async function expectAdviceWithoutWorkers(page: Page, address: string): Promise<void> {
  await page.context().route('**/*.worker.ts*', (route) => route.abort('connectionrefused'))
  await openChallenge(page, address, 'echo')
  await paste(page, design('echo/direct'))
  await problemIs(page, advice.hasText)
  await page.goto(`${address}/01-message-passing/1.1-channel.html`)
  await page.locator('.figure, .figure-place').evaluate((place) => place.scrollIntoView())
  await page.locator('.figure').getByRole('alert').filter(advice).waitFor()
}
