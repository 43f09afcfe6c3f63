/** Opens, edits and runs a page's examples as a reader does. */
import type { Locator, Page } from 'playwright-core'
import type { LineEdit } from '../../.vitepress/markdown/line-edits.ts'

/** Goes to a page, and waits until its buttons work. */
export async function visit(page: Page, url: string): Promise<void> {
  page.setDefaultTimeout(120_000) // the dev server compiles the editor on first use
  await page.goto(url)
  await page.waitForFunction(() => '__vue_app__' in (document.querySelector('#app') ?? {}))
}

/** Presses the button of the example with this ID, such as `'oversold-1'`, and returns the open example. */
export async function openExample(page: Page, id: string): Promise<Locator> {
  const example = page.locator(`[data-example="${id}"]`)
  await example.evaluate((element) => element.closest('details')?.setAttribute('open', ''))
  await example.locator('.example-button').click()
  await codeOf(example).waitFor()
  return example
}

/** Returns the text field of the file that is shown. */
export function codeOf(example: Locator): Locator {
  return example.locator('.cm-content:visible')
}

/** Replaces the whole text of the file that is shown. */
export async function replaceCode(example: Locator, text: string): Promise<void> {
  await codeOf(example).press('Control+a')
  await example.page().keyboard.insertText(text)
}

/** Makes the edits, last one first. Their lines must be unfolded, and near the place where the editor has opened. */
export async function makeEdits(example: Locator, edits: readonly LineEdit[]): Promise<void> {
  const { keyboard } = example.page()
  for (const { line, replacement } of edits.toReversed()) {
    await codeOf(example).locator('.cm-line', { hasText: line }).first().click({ clickCount: 3 })
    await keyboard.insertText(`${replacement.join('\n')}\n`)
  }
}

/** Presses a button of the example. */
export function press(example: Locator, name: string): Promise<void> {
  return example.getByRole('button', { name, exact: true }).click()
}

/** What an example shows below its editor. */
export interface Shown {
  /** The sentences above the output, including any error. */
  readonly status: string
  readonly output: string
}

/** Presses Run, and waits for the result. */
export async function run(example: Locator): Promise<Shown> {
  await press(example, 'Run')
  return resultOf(example)
}

/** Waits until no run is in progress. */
export function resultOf(example: Locator): Promise<Shown> {
  return example.locator('.example-output:not(.is-running)').evaluate((element) => ({
    status: element.querySelector<HTMLElement>('[role=status]')?.innerText.replace(/\s+/g, ' ').trim() ?? '',
    output: Array.from(element.querySelectorAll('.line:not(del)'), (line) => line.textContent).join(''),
  }))
}
