/** On the published site, figures run the reader's code once its checks pass, and the reference if that code fails. */
import type { Page } from 'playwright-core'
import { expect, test } from 'vitest'
import { gateRuns } from '../harness/exhaustive.ts'
import { builtFigures } from './built-sites.ts'
import { recorded } from './figure-reader.ts'
import { inBrowser } from './in-browser.ts'
import { storeSolutions } from './reader-solutions.ts'

const site = inBrowser(builtFigures)
const room = 'if (this.#buffer.size >= this.capacity) return false'

/** Opens a page whose storage holds the reference, changed by `edit`, as the reader's passing solutions. */
async function openWith(exercises: readonly string[], edit = (text: string) => text): Promise<Page> {
  const { page } = await site.open({ viewport: { width: 760, height: 900 } })
  await storeSolutions(page, site.site.address, exercises, edit)
  return page
}

const figure = (page: Page, title: string) => page.getByRole('figure', { name: `Figure: ${title}` })

test('the channel figure runs the reader’s channel, and says so', async () => {
  const page = await openWith(['1.1'], (text) => text.replace(room, "throw new Error('here runs what I wrote')"))
  await page.goto(`${site.site.address}/other.html`)
  const channel = figure(page, 'A channel between producers and consumers')
  await channel.getByText('your code from 1.1 failed: here runs what I wrote').waitFor()
  await recorded(page) // recorded with the reference
  const well = await openWith(['1.1'])
  await well.goto(`${site.site.address}/other.html`)
  await figure(well, 'A channel between producers and consumers').getByText('runs your code from 1.1').waitFor()
  await recorded(well)
  expect(await well.locator('.figure-trouble').count()).toBe(0)
})

test('an infinite loop is terminated, and the figure falls back to the reference', { tags: 'exhaustive' }, async () => {
  const page = await openWith(['1.1'], (text) => text.replace(room, 'while (this.#buffer.size >= this.capacity) {}'))
  await page.goto(`${site.site.address}/other.html`)
  await page
    .getByText('The reference solution runs here, because your code from 1.1 failed: it ran for 3 s without yielding.')
    .waitFor()
  await recorded(page)
  await page.getByRole('slider', { name: 'Capacity' }).fill('7')
  await expect.poll(() => page.getByText('runs your code').count()).toBe(0)
})

test('a figure runs the reader’s code when a slider moves', { tags: 'exhaustive' }, async () => {
  const page = await openWith(['8.1', '8.2'])
  await page.goto(`${site.site.address}/observability.html`)
  const pause = figure(page, 'Drag the pause')
  await pause.scrollIntoViewIfNeeded()
  await pause.getByText('runs your code from 8.1, 8.2').waitFor()
  await expect.poll(() => page.workers().length).toBe(1)
  await pause.getByRole('slider', { name: 'length of the pause' }).fill('3000')
  await pause.getByText('The server paused for 3 s.').waitFor()
})

test('a figure runs the reader’s code when a checkbox changes', { tags: 'exhaustive' }, async () => {
  const page = await openWith(['10.1'])
  await page.goto(`${site.site.address}/production.html`)
  const stranger = figure(page, 'A stranger impersonates c')
  await stranger.scrollIntoViewIfNeeded()
  await stranger.getByText('runs your code from 10.1').waitFor()
  await stranger.getByRole('checkbox', { name: 'check the peer’s identity' }).click()
  await stranger.getByText('The stranger is rejected').waitFor()
  expect(await stranger.locator('.figure-trouble').count()).toBe(0)
})

gateRuns('Shards on nodes').each([
  ['9.1', 'streams-and-shards', 'Workers and partitions', 'Add a worker', 'dan has joined'],
  ['9.1', 'streams-and-shards', 'Shards on nodes', 'Add a node', 'have to move'],
  ['10.4', 'production', 'A new release', 'Deploy release 2', 'Release 2 is rolling out'],
  ['2.4', 'formats', 'One value in three formats', 'Flip bit 4', 'Accepted, but wrong'],
  ['12.2', 'eventual-consistency', 'One partition, two designs', 'Cut the network', 'Node c is cut off'],
])('the reader’s code from %s runs in a figure on %s: %s', async (exercise, path, title, buttonName, sentence) => {
  const page = await openWith([exercise])
  await page.goto(`${site.site.address}/${path}.html`)
  const own = figure(page, title)
  await own.scrollIntoViewIfNeeded()
  await own.getByText(`runs your code from ${exercise}`).waitFor()
  await own.getByRole('button', { name: buttonName }).click()
  await own.getByText(sentence).waitFor()
  expect(page.workers()).not.toHaveLength(0)
  expect(await own.locator('.figure-trouble').count()).toBe(0)
})
