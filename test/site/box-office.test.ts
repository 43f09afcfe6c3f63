import type { Browser, BrowserContextOptions, Page, Route } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import {
  BOX_OFFICE,
  type RunningBoxOffice,
  startBoxOffice,
} from '../07-key-value-service/fixtures/running-box-office.ts'
import { gateRuns } from '../harness/exhaustive.ts'
import { violations } from './axe.ts'
import { launchBrowser, watchedPage } from './browser.ts'
import { clickInQuickSuccession, slowDoubleClick } from './double-click.ts'

const PATIENCE = { timeout: 60_000 }

let browser: Browser
let boxOffice: RunningBoxOffice

beforeAll(async () => {
  browser = await launchBrowser()
  boxOffice = await startBoxOffice()
}, 120_000)
afterAll(() => Promise.all([browser?.close(), boxOffice?.stop()]))

async function open(options: BrowserContextOptions = {}, address = boxOffice.address): Promise<Page> {
  const { page } = await watchedPage(browser, { reducedMotion: 'reduce', ...options })
  onTestFinished(() => page.context().close())
  page.setDefaultTimeout(PATIENCE.timeout)
  await page.goto(address)
  await expectText(page, 'freshness', 'Live from shop east')
  return page
}

async function press(page: Page, ...names: readonly string[]): Promise<void> {
  for (const name of names) await page.getByRole('button', { name }).click()
}

async function expectText(page: Page, id: string, text: string | RegExp): Promise<void> {
  await expect.poll(() => page.locator(`#${id}`).textContent(), PATIENCE).toMatch(text)
}

async function expectMoreTickets(count: number): Promise<void> {
  const tickets = async (): Promise<number> => (await boxOffice.status()).tally.tickets
  await expect.poll(tickets, PATIENCE).toBeGreaterThanOrEqual((await tickets()) + count)
}

describe('the seat map', { timeout: 180_000 }, () => {
  test('shows a purchase by keyboard in a window of the other shop, with the name as text', async () => {
    const [ada, ben] = [await open(), await open()]
    await ben.locator('#shop').selectOption('west')
    await ada.getByLabel('Your name').fill('<b>Zoë</b>')
    for (const key of ['Shift+Tab', 'ArrowDown', 'ArrowDown', 'End', 'Enter']) await ada.keyboard.press(key)
    await expectText(ada, 'reply', 'Seat C12 is yours.')
    await press(ben, 'Row C, seat 12, sold to <b>Zoë</b>')
    await expectText(ben, 'reply', 'Seat C12 is taken.')
    expect(await ben.locator('b').count()).toBe(0)
  })

  test('asks for a name that is missing, and sends no order without it', async () => {
    const page = await open()
    for (const name of ['', '  ']) {
      await page.getByLabel('Your name').fill(name)
      await press(page, 'Row B, seat 7,')
      expect(await page.locator('#reply').innerText()).toBe('Enter your name, and then choose a seat.')
    }
    await page.getByLabel('Your name').fill('Grace')
    await press(page, 'Row B, seat 7,')
    await expectText(page, 'reply', 'Seat B7 is yours.')
  })

  gateRuns().each(['light', 'dark'] as const)(
    'fits a phone, and is accessible, in the %s theme',
    async (colorScheme) => {
      const page = await open({ colorScheme, viewport: { width: 390, height: 844 } })
      await expectText(page, 'sources', 'Running on')
      expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(390)
      expect(await violations(page)).toEqual([])
    },
  )

  test('takes a double click as one action, and reports a missing leader only until there is one', async () => {
    const page = await open()
    const restartA = page.getByRole('button', { name: 'Restart minikv a' })
    await slowDoubleClick(page.getByRole('button', { name: 'Kill minikv a' }), () => restartA.waitFor())
    await press(page, 'Kill minikv b', 'Kill minikv c')
    await expectText(page, 'process-c-state', 'down')
    expect(await restartA.count()).toBe(1)
    await press(page, 'Kill the leader')
    await expectText(page, 'refusal', 'There is no leader at the moment')
    await press(page, 'Restart minikv a', 'Restart minikv b', 'Restart minikv c')
    await expectText(page, 'refusal', /^$/)
    await press(page, 'New evening') // the next test counts the kills
    await expectText(page, 'kills', /^$/)
  })

  test('orders every seat that is clicked, four at a time, and keeps a refusal beside later successes', async () => {
    const [ada, ben] = [await open(), await open()]
    await press(ben, 'Row D, seat 1,')
    await expectText(ben, 'reply', 'Seat D1 is yours.')
    const held: Route[] = []
    await ada.route('**/orders', (route) => void held.push(route))
    const seat = (number: number) => ada.getByRole('button', { name: `Row D, seat ${number},` })
    for (const number of [1, 3, 5]) await clickInQuickSuccession(seat(number), seat(number + 1))
    expect.soft(await ada.getByRole('button', { name: 'ordered by you' }).count()).toBe(6)
    await ada.waitForResponse('**/status')
    expect(held).toHaveLength(4)

    await ada.route('**/orders', (route) => route.continue())
    await held.shift()?.continue()
    await expectText(ada, 'reply', 'Seat D1 is taken.')
    for (const route of held) await route.continue()
    await expect.poll(() => ada.locator('.seat[data-state=mine]').count(), PATIENCE).toBe(5)
    expect(await ada.locator('#reply').innerText()).toMatch(/Seat D1 is taken\..*Seat D\d is yours\./s)
  })

  test('says when it is out of date, and its tally agrees after a crowd has met kills and a slow bank', {
    tags: 'exhaustive',
  }, async () => {
    const page = await open()
    await press(page, 'Send in a crowd')
    await expectMoreTickets(2)
    await press(page, 'Kill the leader', 'Kill shop east')
    await expectText(page, 'kills', '2 kills')
    await expectText(page, 'freshness', 'Out of date: shop east is down')
    await expectMoreTickets(3)

    await page.locator('#shop').selectOption('west')
    await page.getByRole('button', { name: 'Kill minikv' }).first().click()
    await expectText(page, 'freshness', 'Out of date: shop west cannot read the store')
    await page.getByLabel('Slow the bank').click()
    await page.getByLabel('Bulkhead and circuit breaker').click()
    await page.getByRole('button', { name: 'Restart minikv' }).first().click()
    await press(page, 'Restart shop east')
    await expectText(page, 'process-east-state', 'circuit open')
    await press(page, 'Stop the crowd')
    await page.getByLabel('Slow the bank').click()
    await expectText(page, 'waiting', /^$/)
    await expectText(page, 'verdict', 'All three records agree')
    const sold = (): Promise<number> => page.locator('.seat[data-state=sold]').count()
    await expect.poll(async () => (await boxOffice.status()).tally.charges - (await sold()), PATIENCE).toBe(0)

    await press(page, 'New evening')
    await expectText(page, 'charges', /^0$/)
    await press(page, 'Row C, seat 12, free')
    await expectText(page, 'reply', 'Seat C12 is yours.')
    expect(await sold()).toBe(0)
  })

  test('resumes an order whose reply a reload has cut off, and keeps the ticket', { tags: 'exhaustive' }, async () => {
    const page = await open()
    let isFirst = true
    const sent = new Promise((resolve) =>
      page.route('**/orders', (route) => {
        if (!isFirst) return route.continue()
        isFirst = false
        return resolve(route.fetch())
      }),
    )
    await press(page, 'Row C, seat 5, free')
    await sent
    await page.reload()
    await expectText(page, 'reply', 'Seat C5 is yours.')
    await page.reload()
    await press(page, 'Row C, seat 5, yours')
    await expectText(page, 'reply', 'You already have seat C5.')
  })

  test('shows why the gateway refuses it, and buys nothing for an evening that it has not seen', {
    tags: 'exhaustive',
  }, async () => {
    const page = await open()
    await page.route('**/status', (route) => route.fulfill({ status: 403, json: { message: 'Wrong host.' } }))
    await expectText(page, 'freshness', 'status 403. Wrong host.')
    await page.request.post(`${boxOffice.address}/actions`, { data: { action: 'new-evening' } })
    await press(page, 'Row E, seat 1, free')
    await expectText(page, 'reply', 'not on sale any more')
  })

  test('marks the seats that GET and then SET sells twice', { tags: 'exhaustive' }, async () => {
    const naive = await startBoxOffice([...BOX_OFFICE, '--naive'])
    onTestFinished(() => naive.stop())
    const page = await open({}, naive.address)
    await press(page, 'Send in a crowd')
    await expectText(page, 'discrepancies', 'both have a ticket for')
    await expectText(page, 'verdict', 'The records disagree')
    expect(await page.locator('.seat[data-state=wrong]').count()).toBeGreaterThan(0)
    await naive.stop()
    await expectText(page, 'freshness', 'Out of date: the box office does not answer')
  })
})
