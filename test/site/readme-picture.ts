/**
 * Generates the README's picture, `docs/readme.png`: the editor with a failing check, beside the dashboard of a real
 * cluster under load. Run it with `npx tsx test/site/readme-picture.ts`. It needs Chromium.
 */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Browser } from 'playwright-core'
import { ClusterCommand, freePort } from '../service/cluster-command.ts'
import { launchBrowser, watchedPage } from './browser.ts'
import { serveSite } from './served-site.ts'
import { openEditor } from './typist.ts'

const root = join(import.meta.dirname, '../..')
const HEIGHT = 960
const HTTP_PORT_OFFSET = 2_000
const MISTAKE = 'this.#buffer.size > this.capacity'
const WAIT_MS = 120_000

/** Returns a screenshot of exercise 1.1, with the solution and one mistake in the editor. */
async function captureEditor(browser: Browser): Promise<Buffer> {
  const solution = readFileSync(join(root, 'solutions/01-message-passing/channel.ts'), 'utf8')
  const mistake = solution.replace('this.#buffer.size >= this.capacity', MISTAKE)
  const site = await serveSite()
  try {
    const { page } = await watchedPage(browser, { viewport: { width: 800, height: HEIGHT }, deviceScaleFactor: 1.5 })
    await page.goto(`${site.address}/01-message-passing/1.1-channel`)
    await openEditor(page)
    site.write('chapters/01-message-passing/channel.ts', mistake)
    await page.locator('.checks-failed').first().waitFor({ timeout: WAIT_MS })
    await page.locator('.cm-content').press('Control+f')
    await page.locator('.cm-search input[name=search]').pressSequentially(MISTAKE)
    for (const key of ['Enter', 'Escape']) await page.keyboard.press(key)
    await page.locator('.cm-line', { hasText: MISTAKE }).evaluate((line) => line.scrollIntoView({ block: 'center' }))
    await page.locator('.editor').evaluate((editor) => editor.scrollIntoView({ behavior: 'instant' }))
    return await page.screenshot()
  } finally {
    await site.close()
  }
}

/** Returns a screenshot of a three-node cluster's dashboard, after its load generator has run for a while. */
async function captureDashboard(browser: Browser): Promise<Buffer> {
  const directory = mkdtempSync(join(tmpdir(), 'quorum-picture-'))
  const port = await freePort()
  const cluster = new ClusterCommand(directory, port)
  try {
    await cluster.says('Ctrl-C stops')
    const { page } = await watchedPage(browser, { viewport: { width: 1_020, height: HEIGHT }, deviceScaleFactor: 1.5 })
    await page.goto(`http://127.0.0.1:${port + HTTP_PORT_OFFSET}/`)
    await page.getByRole('button', { name: 'Start load' }).click()
    await page.locator('#load .confirmed', { hasText: /\d[,.]?\d{3}/ }).waitFor({ timeout: WAIT_MS })
    return await page.screenshot()
  } finally {
    await cluster.stop()
    rmSync(directory, { recursive: true })
  }
}

const browser = await launchBrowser()
try {
  const screenshots = [await captureEditor(browser), await captureDashboard(browser)]
  const images = screenshots.map(
    (png) => `<img height="${HEIGHT}" src="data:image/png;base64,${png.toString('base64')}">`,
  )
  const page = await browser.newPage({ viewport: { width: 1_900, height: HEIGHT + 40 } })
  await page.setContent(`<style>
    div { display: inline-flex; gap: 12px; padding: 12px; background: #d8d8dc }
    img { border-radius: 8px }
  </style><div>${images.join('')}</div>`)
  await page.locator('div').screenshot({ path: join(root, 'docs/readme.png') })
} finally {
  await browser.close()
}
