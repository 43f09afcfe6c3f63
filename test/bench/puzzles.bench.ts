/** Times the puzzles' moves and hints in Chromium, under `npm start`. */
import type { Locator } from 'playwright-core'
import { CATALOG, type PuzzleId } from '../../.vitepress/theme/puzzles/catalog.ts'
import { PUZZLES } from '../../.vitepress/theme/puzzles/definitions/index.ts'
import { launchBrowser, watchedPage } from '../site/browser.ts'
import { reachPuzzle } from '../site/puzzle-player.ts'
import { serveSite } from '../site/served-site.ts'
import type { Measured, Table } from './measure.ts'

/** Returns the tables. */
export function tables(): readonly Table[] {
  let started: ReturnType<typeof start> | undefined
  const measure = async (id: PuzzleId): Promise<Measured> => {
    started ??= start()
    const { site, browser } = await started
    const { page } = await watchedPage(browser)
    page.setDefaultTimeout(120_000)
    await page.goto(`${site.address}/puzzles.html`)
    const puzzle = await reachPuzzle(page, id)
    const movesMs: number[] = []
    for (const move of PUZZLES[id].flawed.solution.split('-'))
      movesMs.push((await time(puzzle.locator(`[data-move="${move}"]`))).totalMs)
    // A first move that isn't the solution's leaves the hint a long search.
    await puzzle.getByRole('button', { name: 'Start over' }).click()
    await puzzle
      .locator(`[data-move]:not([data-move="${PUZZLES[id].flawed.solution.split('-')[0]}"])`)
      .last()
      .click()
    await puzzle.getByRole('button', { name: 'Hint' }).click()
    const hint = await time(puzzle.getByRole('button', { name: 'Hint' }))
    await page.context().close()
    const besides = { 'hint, ms': hint.totalMs, 'longest frame during the hint, ms': hint.frameMs }
    return { figure: Math.max(...movesMs), besides }
  }
  return [
    {
      title: 'The slowest move of a solution, and a hint',
      note: 'From the click until the frame that shows the result has been drawn.',
      unit: 'ms',
      digits: 0,
      cases: CATALOG.map(({ id }) => ({ name: id, hasOwnProcesses: true, measure: () => measure(id) })),
      async endRound() {
        const { site, browser } = (await started) ?? {}
        started = undefined
        await browser?.close()
        await site?.close()
      },
    },
  ]
}

async function start() {
  return { site: await serveSite(), browser: await launchBrowser() }
}

/** Clicks a button, and waits for the first frame in which the puzzle isn't searching. */
function time(button: Locator): Promise<{ readonly totalMs: number; readonly frameMs: number }> {
  return button.evaluate(async (element: HTMLElement) => {
    const puzzle = element.closest('.puzzle')
    const startMs = performance.now()
    let lastMs = startMs
    let frameMs = 0
    element.click()
    do {
      await new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)))
      frameMs = Math.max(frameMs, performance.now() - lastMs)
      lastMs = performance.now()
    } while (puzzle?.querySelector('.puzzle-help')?.textContent === 'Searching…')
    return { totalMs: lastMs - startMs, frameMs }
  })
}
