/** Two clicks or taps that the browser reports as a double click. */
import type { Locator } from 'playwright-core'

/** The second click comes after the page has reacted. `reacted` resolves when the first click has had its effect. */
export async function slowDoubleClick(button: Locator, reacted: () => Promise<unknown>): Promise<void> {
  const { mouse } = button.page()
  await button.click()
  await reacted()
  await mouse.down({ clickCount: 2 })
  await mouse.up({ clickCount: 2 })
}

/** Clicks two different buttons, as a browser reports quick taps on neighbours. Both must fit in the window. */
export async function clickInQuickSuccession(first: Locator, second: Locator): Promise<void> {
  const { mouse } = first.page()
  await first.click()
  await second.hover()
  await mouse.down({ clickCount: 2 })
  await mouse.up({ clickCount: 2 })
}
