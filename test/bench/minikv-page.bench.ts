/** Times a save of a task of minikv in Chromium, under `npm start`, beside the same save with the terminal's watcher. */
import { execFileSync } from 'node:child_process'
import { setTimeout as sleep } from 'node:timers/promises'
import { tasksOf } from '#minikv-checks/tasks/tasks'
import { findStep, pathOf } from '../../chapters/commands/minikv/find-step.ts'
import type { Files } from '../../chapters/commands/minikv/folder.ts'
import { programAfter } from '../../chapters/commands/minikv/versions/program.ts'
import { root } from '../../chapters/commands/root.ts'
import { launchBrowser, watchedPage } from '../site/browser.ts'
import { replaceText, verdict } from '../site/minikv-writer.ts'
import { copyProject } from '../site/project-copy.ts'
import { serveSite } from '../site/served-site.ts'
import type { Table } from './measure.ts'
import { COMMAND, secondsInWatcher, TYPING_MS } from './minikv-checks.ts'

/** Returns the tables. */
export function tables(): readonly Table[] {
  const cases = ['1b.1', '5b.5', '7c.1'].flatMap((id) =>
    Object.entries({ terminal: inTerminal, page: inPage }).map(([place, measure]) => ({
      name: `${id}, ${place}`,
      comparedWith: `${id}, terminal`,
      hasOwnProcesses: true,
      measure: () => measure(id),
    })),
  )
  const note =
    'The unsolved task has been checked once, and then our solution is saved. The page has TypeScript loaded and a playground on the screen, and saves with Ctrl+S. An automatic save comes 0.3 s after the last key.'
  return [{ title: "Time from a save to the checkpoint's own verdict", note, unit: 's', digits: 2, cases }]
}

async function inTerminal(id: string): Promise<number> {
  const copy = copyProject()
  try {
    begin(copy.root, id)
    return await secondsInWatcher(copy.root, solutionOf(id))
  } finally {
    copy.remove()
  }
}

async function inPage(id: string): Promise<number> {
  const browser = await launchBrowser()
  const site = await serveSite({ prepare: (copy) => begin(copy, id) })
  try {
    const { page } = await watchedPage(browser, { viewport: { width: 1366, height: 768 } })
    page.setDefaultTimeout(120_000)
    await page.goto(site.address + pathOf(findStep(id)))
    await verdict(page, /fails|waits/)
    await page.locator('.editor-field:not(.is-closed) .cm-content').focus()
    await page.locator('.editor-types', { hasText: 'type error' }).waitFor()
    const playground = page.locator(id === '1b.1' ? '[data-playground]' : `[data-playground="${id}"]`).first()
    await playground.scrollIntoViewIfNeeded()
    await playground.locator('.playground-progress, .playground-failure, [role="log"] p').first().waitFor()
    await sleep(TYPING_MS)
    const [text = ''] = solutionOf(id).values()
    await replaceText(page, text)
    const savedMs = performance.now()
    await page.keyboard.press('Control+s')
    await verdict(page, / pass/)
    return (performance.now() - savedMs) / 1_000
  } finally {
    await browser.close()
    await site.close()
  }
}

function begin(copy: string, id: string): void {
  for (const words of [['start', id], ['next']]) execFileSync(process.execPath, [...COMMAND, ...words], { cwd: copy })
}

function solutionOf(id: string): Files {
  return new Map([...programAfter(root, id)].filter(([name]) => tasksOf(id).some(({ file }) => file === name)))
}
