/** Plays a puzzle in a page, for the browser tests and the benchmark. */
import type { Locator, Page } from 'playwright-core'

/** Scrolls to a puzzle, and returns it once its buttons work. */
export async function reachPuzzle(page: Page, id: string): Promise<Locator> {
  await page.waitForFunction((selector) => {
    const place = document.querySelector(selector)
    place?.scrollIntoView({ behavior: 'instant' })
    // Vue keeps the listeners of a hydrated element under this symbol.
    const symbols = Object.getOwnPropertySymbols(place?.querySelector('[data-move]') ?? {})
    return symbols.some(({ description }) => description === '_vei')
  }, `#puzzle-${id}`)
  return page.locator(`#puzzle-${id} .puzzle`)
}

/** Presses the buttons of moves such as `wa-sab`. */
export async function playMoves(
  puzzle: Locator,
  moves: string,
  how: 'click' | 'tap' | 'keyboard' = 'click',
): Promise<void> {
  for (const move of moves.split('-')) {
    const button = puzzle.locator(`[data-move="${move}"]`)
    await (how === 'keyboard' ? button.press('Enter') : button[how]())
  }
}
