/** A double click whose second click comes after the page has reacted to the first. */
import type { Locator } from 'playwright-core'

/** `reacted` resolves when the first click has had its effect. */
export async function slowDoubleClick(button: Locator, reacted: () => Promise<unknown>): Promise<void> {
  const { mouse } = button.page()
  await button.click()
  await reacted()
  await mouse.down({ clickCount: 2 })
  await mouse.up({ clickCount: 2 })
}
