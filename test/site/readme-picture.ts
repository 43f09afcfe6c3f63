/**
 * Generates the README's picture, `docs/readme.png`: two of minikv's playgrounds, with a log that is being repaired, and
 * a write that a power failure has lost. Run it with `npx tsx test/site/readme-picture.ts`. It needs Chromium.
 */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { findStep } from '../../chapters/commands/minikv/find-step.ts'
import { recordStart } from '../../chapters/commands/minikv/passes.ts'
import { launchBrowser, watchedPage } from './browser.ts'
import { adoptProgram, PlaygroundReader } from './playground-reader.ts'
import { type ServedSite, serveSite } from './served-site.ts'

const PAGE = `# Picture

<MinikvPlayground step="5b" situation="log-repair" />

<MinikvPlayground step="2b" situation="power-failure" />
`
const MAIN = 'chapters/minikv/main.ts'

/** Shows the moment just before the old leader reads the entries that replace its own. */
async function captureCluster(site: ServedSite, page: Page): Promise<Buffer> {
  adoptProgram(site.root, 'other-raft')
  recordStart(site.root, findStep('5c')) // the reader has passed both playgrounds' steps
  await page.goto(`${site.address}/picture.html`)
  const playground = await new PlaygroundReader(page, 'A log that needs repair').reach()
  await playground.press('Reconnect')
  await playground.frame.locator('.playground-journal p', { hasText: 'removes its' }).getByRole('button').click()
  for (let ms = 0; ms < 4; ms++) await playground.frame.getByRole('slider', { name: 'Time' }).press('ArrowLeft')
  return capture(playground)
}

/** Shows a program that never syncs, after a power failure and one more write. */
async function captureDisk(site: ServedSite, page: Page): Promise<Buffer> {
  adoptProgram(site.root, 'other-design')
  site.write(MAIN, site.read(MAIN).replace('fs.fsyncSync(descriptor)', ''))
  const playground = await new PlaygroundReader(page, 'A power failure').reach()
  for (const button of ['Cut the power', 'Restart', 'GET name', 'SET name Ada']) await playground.press(button)
  await playground.frame.locator('.playground-flag').waitFor()
  return capture(playground)
}

async function capture({ frame }: PlaygroundReader): Promise<Buffer> {
  await frame.locator(':focus').blur()
  await frame.page().mouse.move(0, 0)
  return frame.screenshot()
}

const site = await serveSite({ prepare: (root) => writeFileSync(join(root, 'docs/picture.md'), PAGE) })
const browser = await launchBrowser()
try {
  const { page } = await watchedPage(browser, { viewport: { width: 1_280, height: 1_000 }, reducedMotion: 'reduce' })
  page.setDefaultTimeout(120_000)
  const screenshots = [await captureCluster(site, page), await captureDisk(site, page)]
  const images = screenshots.map((png) => `<img src="data:image/png;base64,${png.toString('base64')}">`)
  const sheet = await browser.newPage({ viewport: { width: 1_900, height: 1_000 } })
  await sheet.setContent(`<style>
    div { display: inline-flex; align-items: center; gap: 12px; padding: 12px; background: #d8d8dc }
    img { border-radius: 10px }
  </style><div>${images.join('')}</div>`)
  await sheet.locator('div').screenshot({ path: join(import.meta.dirname, '../../docs/readme.png') })
} finally {
  await browser.close()
  await site.close()
}
