/** Under `npm start` the figures run the reader's modules where their checks have passed, and the page says so. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { inBrowser } from './in-browser.ts'
import { serveSite } from './served-site.ts'

const passed = { state: 'passed', passed: 30, failed: 0 }
const failed = { state: 'failed', passed: 3, failed: 1 }

const local = inBrowser(() =>
  serveSite({
    words: ['mine'],
    prepare: (root) => {
      const changedSince = { ...passed, files: '00000000' }
      const progress = { version: 1, exercises: { '1.1': passed, '1.2': failed, '1.3': changedSince } }
      writeFileSync(join(root, '.progress.json'), JSON.stringify(progress))
    },
  }),
)

test('the modules of a passed exercise are the reader’s, all others the reference’s', async () => {
  const figure = await imported('.vitepress/theme/figures/channel/world.ts')
  expect(figure).toContain('chapters/01-message-passing/channel.ts')
  expect(figure).not.toContain('solutions/01-message-passing/channel.ts')
  expect(figure).toContain('solutions/01-message-passing/clock.ts')
  const oneshot = await imported('solutions/01-message-passing/oneshot.ts')
  expect(oneshot).toContain('chapters/01-message-passing/channel.ts')
})

test('a file that was changed after its checks waits for them, and a figure keeps the text that passed', {
  tags: 'exhaustive',
}, async () => {
  const incarnation = await imported('solutions/04-actors/incarnation.ts')
  expect(incarnation).toContain('solutions/01-message-passing/task-group.ts')
  expect(incarnation).not.toContain('chapters/01-message-passing/task-group.ts')
  const file = 'chapters/01-message-passing/channel.ts'
  const text = await imported(file)
  const { page } = await local.open()
  await page.goto(`${local.site.address}/01-message-passing/1.1-channel.html`)
  local.site.write(file, 'this is no TypeScript')
  await page.locator('.checks-problem', { hasText: file }).waitFor()
  expect(await imported(file)).toBe(text)
})

test('the page names the exercises whose modules are the reader’s', { tags: 'exhaustive' }, async () => {
  const { page } = await local.open()
  await page.goto(local.site.address)
  await page.getByText('your modules: 1.1', { exact: true }).waitFor()
  await page.locator('.figure').getByText('runs your code from 1.1').waitFor()
})

/** A file of the project as the dev server hands it to a page. */
async function imported(file: string): Promise<string> {
  const response = await fetch(`${local.site.address}/@fs${join(local.site.root, file)}`, {
    headers: { accept: '*/*' },
  })
  expect(response.status).toBe(200)
  return response.text()
}
