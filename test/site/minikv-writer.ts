/** Does minikv's tasks in a page, as a reader does. */
import type { Page } from 'playwright-core'
import type { WatchedPage } from './browser.ts'
import type { InBrowser } from './in-browser.ts'
import type { ServedSite } from './served-site.ts'

/** Opens a page at 1,366 × 768, where the editor is beside the text. */
export async function openOnLaptop(local: InBrowser<ServedSite>, path: string): Promise<WatchedPage> {
  const watched = await local.open({ viewport: { width: 1366, height: 768 }, reducedMotion: 'reduce' })
  watched.page.setDefaultTimeout(90_000)
  await watched.page.goto(local.site.address + path)
  return watched
}

/** Waits until the verdict of the reader's checkpoint matches. After a timeout, the error has what the panel shows. */
export async function verdict(page: Page, pattern: RegExp): Promise<void> {
  try {
    await page.waitForFunction(
      (source) => RegExp(source).test(document.querySelector('.minikv-workspace .checks strong')?.textContent ?? ''),
      pattern.source,
      { polling: 20 },
    )
  } catch (cause) {
    const shown = await page.locator('.minikv-workspace .checks').allInnerTexts()
    throw new Error(`no verdict matches ${pattern}; the workspace's panel shows ${JSON.stringify(shown)}`, { cause })
  }
}

/** Replaces the text of the file that the editor shows. */
export async function replaceText(page: Page, text: string): Promise<void> {
  await page.locator('.editor-field:not(.is-closed) .cm-content').press('Control+a')
  await page.keyboard.insertText(text)
}

/** Clicks the button with this name. */
export function press(page: Page, name: string | RegExp): Promise<void> {
  return page.getByRole('button', { name, exact: true }).first().click()
}
