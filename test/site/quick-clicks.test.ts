/** Quick clicks in the chapters' figures. The figures' own test site has no guard against double clicks. */
import { expect, test } from 'vitest'
import { figureIsLive, settle } from './browser.ts'
import { builtSite } from './built-sites.ts'
import { slowDoubleClick } from './double-click.ts'
import { byte } from './formats-reader.ts'
import { inBrowser } from './in-browser.ts'

const book = inBrowser(builtSite)

test('two quick clicks on a bit flip it twice, although the first changes its label', async () => {
  const { page } = await book.open({ reducedMotion: 'reduce' })
  await settle(page, `${book.site.address}/02-serialization/2.4-formats.html`)
  await byte(page, 'Compact', 4).scrollIntoViewIfNeeded()
  await figureIsLive(page, '.figure:has(.formats-bits)')
  await byte(page, 'Compact', 4).click()
  const bit = page.getByRole('button', { name: 'Flip bit 7' })
  await slowDoubleClick(bit, () => bit.getByText('1').waitFor())
  expect(await bit.innerText()).toBe('0')
})
