/** Types into a page's editor using only the keyboard, uses its menu, and waits for its checks. */
import type { Page } from 'playwright-core'
import ts from 'typescript'
import { taggedParts } from '../../chapters/commands/reader-files/stub.ts'

/** Scrolls to the editor, and waits until it shows the reader's file. */
export async function openEditor(page: Page): Promise<void> {
  await page.locator('.your-turn').scrollIntoViewIfNeeded()
  const firstLine = page.locator('.editor-field:not(.is-closed) .cm-line').first()
  await firstLine.waitFor({ timeout: 120_000 }) // the dev server compiles the editor on first use
}

/** Focuses the editor, and waits until TypeScript has found no error in its file. */
export async function loadTypes(page: Page): Promise<void> {
  await page.locator('.cm-content').focus()
  await page.getByText('No type errors').waitFor({ timeout: 120_000 })
}

/** Waits until the panel of an exercise's checks has this summary. */
export async function panelSays(page: Page, text: string | RegExp): Promise<void> {
  await page.locator('.checks strong').filter({ hasText: text }).waitFor({ timeout: 120_000 }) // a run is slow on a busy machine
}

/** Opens the editor's menu, and clicks an item. */
export async function chooseFromMenu(page: Page, name: string): Promise<void> {
  await page.locator('.editor').getByRole('button', { name: 'More', exact: true }).click()
  await page.getByRole('menu').getByText(name, { exact: true }).click()
}

/** Presses Tab until the editor has the focus. */
export async function tabToEditor(page: Page): Promise<void> {
  await page.locator('.cm-content').waitFor()
  for (let presses = 0; !(await isInEditor(page)); presses++) {
    if (presses > 200) throw new Error('200 presses of Tab did not focus the editor')
    await page.keyboard.press('Tab')
  }
}

/** Returns whether the editor has the focus. */
export function isInEditor(page: Page): Promise<boolean> {
  return page.evaluate(() => document.activeElement?.classList.contains('cm-content') === true)
}

/** Replaces each `unimplemented` statement with the solution's code, in source order. */
export async function writeParts(page: Page, solution: string): Promise<void> {
  const file = ts.createSourceFile('solution.ts', solution, ts.ScriptTarget.Latest, true)
  await page.keyboard.press('Control+Home')
  for (const { body } of taggedParts(file)) {
    await selectThrow(page)
    const lines = body.getText(file).slice(1, -1).trim().split('\n')
    for (const [index, line] of lines.entries()) {
      const text = line.trim() // the editor indents
      if (text.startsWith('}')) {
        await page.keyboard.press('ArrowDown') // the editor has already inserted the closing bracket
        await page.keyboard.press('End')
        await page.keyboard.type(text.slice(1))
        continue
      }
      if (index > 0) await page.keyboard.press('Enter')
      // only the last character can trigger the editor, so the rest is inserted at once, which is much faster
      const last = text.length - 1
      await page.keyboard.insertText(text.slice(0, last))
      await page.keyboard.type(text.slice(last))
      await page.keyboard.press('Escape') // closes the completion list, which would take Enter and the arrow keys
    }
  }
}

/** Finds the next `throw unimplemented(…)` with the search, and selects all of it. */
async function selectThrow(page: Page): Promise<void> {
  await page.keyboard.press('Control+f')
  await page.locator('.cm-search input[name=search]').waitFor()
  await page.keyboard.insertText('throw unimplemented')
  await page.keyboard.type('(')
  await page.keyboard.press('Enter')
  await page.keyboard.press('Escape')
  await page.keyboard.press('ArrowLeft')
  await page.keyboard.press('Control+i') // the word at the cursor
  await page.keyboard.press('Control+i') // the enclosing statement
}
