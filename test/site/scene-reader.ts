/** Watches and changes a page's scenes as a reader does. */
import { join } from 'node:path'
import type { Locator, Page } from 'playwright-core'
import { EXPERIMENTS } from '../../.vitepress/markdown/experiments.ts'
import { root } from '../../chapters/commands/files/root.ts'
import { readText } from '../../chapters/commands/files/text-file.ts'
import { makeEdits, openExample, replaceCode, run } from './example-reader.ts'
import type { SceneRow } from './scene-rows.ts'
import { openEditor } from './typist.ts'

/** Scrolls to the scene of this example on a server-rendered page, and waits until its buttons work. */
export async function findScene(page: Page, example: string): Promise<Locator> {
  const scene = page.locator(`[data-scene="${example}"]`)
  await scene.evaluate((element) => {
    element.closest('details')?.setAttribute('open', '')
    element.scrollIntoView({ block: 'end', behavior: 'instant' })
  })
  await scene.and(page.locator('.is-live')).waitFor()
  return scene
}

export function sentenceOf(scene: Locator): Promise<string> {
  return scene.locator('.figure-sentence').innerText()
}

/** Returns the number beside the scene's slider. */
export function numberOf(scene: Locator): Promise<string> {
  return scene.locator('.scene-knob mark').innerText()
}

/** Moves the clock to the film's end, and returns the sentence there. */
export async function lastSentenceOf(scene: Locator): Promise<string> {
  await scene.getByRole('slider', { name: 'Time', exact: true }).press('End')
  return sentenceOf(scene)
}

/** Makes the row's change, and waits until the scene has drawn its run. */
export async function changeScene(scene: Locator, { example, change }: SceneRow): Promise<void> {
  const page = scene.page()
  if ('slider' in change) {
    await scene.locator('.scene-knob input').fill(String(change.slider))
  } else if ('experiment' in change) {
    const editor = await openExample(page, `${example}-1`)
    await makeEdits(editor, EXPERIMENTS[change.experiment]?.edits ?? [])
    await run(editor)
  } else {
    await openEditor(page)
    await replaceCode(page.locator('.your-turn'), readText(join(root, change.reference)).replace(...change.replace))
  }
  await scene.getByText(/^drawn from your/).waitFor()
}
