/** Browser tests for the outage pages: each test causes the outage and then fixes it, as a reader would. */
// @module-tag exhaustive
import { expect, test } from 'vitest'
import { figureIsLive } from './browser.ts'
import { builtSite } from './built-sites.ts'
import { inBrowser } from './in-browser.ts'
import { causeOutage } from './outage-causes.ts'

const book = inBrowser(builtSite)

/** Opens an outage's page. `press` clicks a button and waits for the expected caption. */
async function openOutage(slug: string) {
  const { page } = await book.open({ reducedMotion: 'reduce' })
  await page.goto(`${book.site.address}/outages/${slug}.html`)
  const figure = page.locator('.figure')
  await figure.scrollIntoViewIfNeeded()
  await figureIsLive(page)
  const sentence = () => figure.locator('.figure-sentence').textContent()
  return {
    page,
    sentence,
    async choose(name: string, caption: string) {
      await figure.getByRole('radio', { name }).check()
      await expect.poll(sentence).toContain(caption)
    },
    async press(name: string, caption: string | RegExp) {
      await figure.getByRole('button', { name, exact: true }).click()
      await expect.poll(sentence).toMatch(caption)
    },
  }
}

test('CircleCI, 2015: an unbounded queue keeps growing after a rush, until it is emptied and bounded', async () => {
  const { page, sentence, press, choose } = await openOutage('circleci-2015')
  await press('An hour of pushes at once', /^\d+ builds are queued\. .* the longer the queue, the longer it takes/)
  // If the queue is emptied early in the rush, the rest of the rush fills it again.
  await expect.poll(async () => Number.parseInt((await sentence()) ?? '', 10)).toBeGreaterThanOrEqual(40)
  await press('Empty the queue', 'builds were discarded')
  await choose('room for 8, and senders wait', 'Each build starts as soon as it is pushed')
  await press('An hour of pushes at once', 'pushes are held at the sender')
  await page.locator('.figure').focus()
  for (const key of ['3', 'g']) await page.keyboard.press(key)
  await expect.poll(sentence).toContain('pushes were rejected with an error')
})

test('Knight Capital, 2012: a server with the old program keeps buying, unless the flag uses a new field', async () => {
  const { page, sentence, press, choose } = await openOutage('knight-2012')
  await press('Send each server an order', 'Server 8 reads field 3 as an instruction to keep buying')
  await press('remove the new program from server 1', 'Server 8 reads')
  await press('Send each server an order', 'Servers 1 and 8 read field 3')
  await choose('field 4, never used', 'Server 8 still has the old program')
  await press('Send each server an order', 'Server 8 doesn’t know field 4, and skips it')
  await page.locator('.figure').focus()
  await page.keyboard.press('f')
  await page.keyboard.press('o')
  await expect.poll(sentence).toContain('Server 8 reads field 3')
})

test('Knight Capital, 2012: a server’s text fits its card at every width', async () => {
  const { page, press, choose } = await openOutage('knight-2012')
  await press('Send each server an order', 'Server 8 reads field 3')
  await choose('field 4, never used', 'Server 8 still has the old program')
  await press('Send each server an order', 'Server 8 doesn’t know field 4')
  const overflowing = (cards: Element[]) =>
    cards.flatMap((card) => {
      const endPx = card.getBoundingClientRect().right - Number.parseFloat(getComputedStyle(card).paddingRight)
      const sticksOut = (part: Element) => part.getBoundingClientRect().left + part.scrollWidth > endPx
      return [...card.children].filter(sticksOut).map((part) => part.textContent)
    })
  for (const width of [320, 390, 600, 768, 1024, 1280]) {
    await page.setViewportSize({ width, height: 800 })
    expect.soft(await page.locator('.flag-servers li').evaluateAll(overflowing), `at ${width} pixels`).toEqual([])
  }
})

test('OpenAI, 2023: a link restores the figure’s state', async () => {
  const { page, sentence } = await openOutage('openai-2023')
  await page.goto(`${book.site.address}/outages/openai-2023.html?cancelled=forget-0`)
  await expect.poll(sentence).toContain('4 people see another user’s titles')
})

test('DynamoDB, 2015: retries keep a service overloaded until they are paused and it has more capacity', async () => {
  const { page, sentence, press } = await openOutage('dynamodb-2015')
  await expect.poll(sentence).toContain('All 60 storage servers')
  await press('Cut the network for a moment', 'sent requests at once')
  await press('Wait', 'none of them serves its clients')
  await press('Add capacity', 'No capacity was added')
  await press('Pause requests', 'Requests are paused')
  await press('Add capacity', 'can handle 60 requests a second')
  await press('Resume requests', 'all 60 serve their clients')
  await page.locator('.figure').focus()
  await page.keyboard.press('n')
  await expect.poll(sentence).toMatch(/The network was down .* all 60 serve their clients/)
})

test('GitHub, 2018: writes acknowledged by the primary alone are lost, and writes acknowledged by a majority are not', async () => {
  const { sentence, press, choose, page } = await openOutage('github-2018')
  await expect.poll(sentence).toContain('Clients write to the east coast')
  await press('Cut the network', 'The west coast loses contact with the primary, and takes over')
  await press('Write', 'A write is acknowledged but stored only on the east coast')
  await press('Write', '2 writes are acknowledged')
  await press('Restore the network', 'Clients were told that 4 and 5 were written. No read can find them.')
  await choose('two of the three have it', 'Every acknowledged write survived')
  await page.locator('.figure').focus()
  await page.keyboard.press('p')
  await expect.poll(sentence).toContain('No read can find them')
})

test('Kinesis, 2020: two more servers make all lose their shard map, unless they get it from the store', async () => {
  const { sentence, press, page } = await openOutage('kinesis-2020')
  await expect.poll(sentence).toContain('12 servers route requests')
  await press('Add a server', '13 servers route requests')
  await press('Add a server', 'None of them knows where a shard is')
  await press('Remove one', /^\d+ of 13 servers have no map/)
  await expect.poll(sentence, { timeout: 20_000 }).toContain('13 servers route requests')
  await page.locator('.figure').focus()
  for (const key of ['s', '+', '+', '+']) await page.keyboard.press(key)
  await expect.poll(sentence, { timeout: 20_000 }).toContain('16 servers get their shard map from the store')
})

test('Cloudflare, 2025: a restart rereads the bad file, and a good file takes effect only after a restart', async () => {
  const { page, sentence, press } = await openOutage('cloudflare-2025')
  await expect.poll(sentence).toContain('For each visitor')
  await press('Send a file with 240 features', 'the proxy gave up')
  await press('Send the last good file', 'no scorer is left to read it')
  await press('Restart the proxy', 'every visitor gets a page')
  await page.locator('.figure').focus()
  await page.keyboard.press('l')
  await expect.poll(sentence).toContain('the proxy gave up')
  await page.keyboard.press('c')
  await expect.poll(sentence).toContain('was rejected')
})

test('Cloudflare, 2020: every leader is deposed and writes fail until PreVote is enabled', async () => {
  const { page } = await openOutage('cloudflare-2020')
  const press = (name: RegExp) => page.getByRole('button', { name }).click()
  const leaderTerms = page.locator('.cluster-time rect')
  const leadersUpTo = async (ms: number) => {
    await page.getByRole('slider', { name: 'Time' }).fill(`${ms}`)
    return leaderTerms.count()
  }
  const status = () => page.locator('.cluster-status strong').textContent()
  expect(await status()).toBe('Writes succeed')
  await causeOutage(page, 'cloudflare-2020')
  await expect.poll(() => leadersUpTo(2_500)).toBeGreaterThanOrEqual(4)
  await press(/^Enable PreVote$/)
  await expect.poll(async () => (await leadersUpTo(4_900)) - (await leadersUpTo(2_500))).toBe(1)
  await leadersUpTo(4_900)
  await expect.poll(() => page.locator('.cluster-server.is-leader').count()).toBe(1)
  expect(await status()).toBe('Writes succeed')
})

test('Cloudflare, 2020: the fix can still be applied after the run has played to its end', async () => {
  const { page } = await openOutage('cloudflare-2020')
  const time = page.getByRole('slider', { name: 'Time' })
  await causeOutage(page, 'cloudflare-2020')
  await time.fill('5000')
  await page.getByRole('button', { name: 'Enable PreVote' }).click()
  await expect.poll(() => page.locator('.cluster-latest').textContent()).toContain('At 3500 ms: all servers restart')
  await expect.poll(() => page.locator('.cluster-status strong').textContent()).toBe('Writes succeed')
})

test('Roblox, 2021: faster machines don’t help, and the nodes report what the writes wait for', async () => {
  const { page, sentence, press } = await openOutage('roblox-2021')
  await press('Deploy a day’s changes', 'That seems to work')
  await press('Deploy a day’s changes', 'Are the disks too slow')
  await press('Move to faster machines', 'a write still takes')
  expect(await page.locator('.outage-exercise').textContent()).not.toMatch(/stream|subscri|notif/i)
  await press('Ask the nodes', 'Only the response was delayed')
  expect(await page.getByRole('button', { name: 'Turn off streaming' }).isEnabled()).toBe(true)
  await page.locator('.figure').focus()
  await page.keyboard.press('s')
  await expect.poll(sentence).toContain('no longer notifies other services')
})
