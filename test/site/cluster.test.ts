/** Browser tests for the cluster figure: mouse, touch, keyboard and links. */
import type { BrowserContextOptions, Page } from 'playwright-core'
import { describe, expect, test } from 'vitest'
import { gateRuns } from '../harness/exhaustive.ts'
import { violations } from './axe.ts'
import { layoutShift } from './browser.ts'
import { builtFigures } from './built-sites.ts'
import {
  button,
  classesOf,
  cuts,
  draw,
  frames,
  leaders,
  picture,
  press,
  scrub,
  sentence,
  server,
  swipe,
  time,
  withLeader,
} from './cluster-reader.ts'
import { inBrowser } from './in-browser.ts'

const book = inBrowser(builtFigures)

async function open(options: BrowserContextOptions = {}, path = '/cluster.html'): Promise<Page> {
  const { page } = await book.open(options)
  await page.goto(book.site.address + path)
  await page.locator('.figure').scrollIntoViewIfNeeded()
  await expect.poll(() => page.locator('svg.cluster').count()).toBe(1) // hydration leaves one layout
  return page
}

describe('before any interaction', () => {
  gateRuns().each([390, 1280])(
    'the figure shows a static picture and a caption without scripts, at %d px',
    async (width) => {
      const { page } = await book.open({ javaScriptEnabled: false, viewport: { width, height: 900 } })
      await page.goto(`${book.site.address}/cluster.html`)
      const pictures = page.locator('svg.cluster').filter({ visible: true })
      expect(await pictures.count()).toBe(1)
      expect(await pictures.getAttribute('class')).toContain(width === 390 ? 'cluster-narrow' : 'cluster-wide')
      expect(await pictures.locator('.cluster-server').count()).toBeGreaterThanOrEqual(3)
      expect(await page.locator('.figure-sentence').textContent()).toMatch(/term \d/)
      expect(await pictures.getAttribute('aria-label')).toMatch(/term \d/)
    },
  )

  test('the figure loads near the viewport, and its worker loads on demand', { tags: 'exhaustive' }, async () => {
    const { page, requests } = await book.open()
    await page.goto(`${book.site.address}/cluster.html`, { waitUntil: 'networkidle' })
    expect(requests.filter((url) => url.includes('ClusterFigure'))).toEqual([])
    await page.locator('.figure').scrollIntoViewIfNeeded()
    await expect.poll(() => requests.filter((url) => url.includes('ClusterFigure')).length).toBeGreaterThan(0)
    await expect.poll(() => page.locator('svg.cluster').count()).toBe(1)
    expect(page.workers()).toHaveLength(0)
    await press(page, 'Play')
    await expect.poll(() => page.workers().length).toBe(1)
    expect(requests.filter((url) => /worker\.[a-z]+-/.test(url))).toEqual([]) // no planted mistake was enabled
  })

  test('the figure doesn’t play by itself, and hydration causes no layout shift', { tags: 'exhaustive' }, async () => {
    const page = await open()
    const before = await picture(page)
    const at = await time(page)
    await frames(page, 20)
    expect(await time(page)).toBe(at)
    expect(await picture(page)).toBe(before)
    expect(await layoutShift(page)).toBe(0)
  })
})

describe('by mouse', () => {
  test('a click crashes a server at the time shown, and the others elect a new leader', async () => {
    const page = await open()
    const leader = await withLeader(page)
    await server(page, leader).click()
    await expect.poll(() => classesOf(page, leader)).toContain('is-down')
    await scrub(page, 1_400)
    await expect.poll(() => leaders(page)).toHaveLength(1)
    expect(await leaders(page)).not.toContain(leader)
    await server(page, leader).click()
    await expect.poll(() => classesOf(page, leader)).toContain('is-up')
    await scrub(page, 559)
    expect(await classesOf(page, leader)).toContain('is-leader')
  })

  test('a line across the circle partitions the network, and a button repairs it', async () => {
    const page = await open()
    await withLeader(page)
    await draw(page, [0.03, 0.36], [0.46, 0.36]) // a is above the line
    await expect.poll(() => cuts(page)).toBe(8)
    expect(await classesOf(page, 'a')).toContain('is-up') // the drag didn't count as a click
    await press(page, 'Heal the partition')
    await expect.poll(() => cuts(page)).toBe(0)
  })

  test('a click or a key drops a message, and a link preserves the drop', { tags: 'exhaustive' }, async () => {
    const page = await open()
    await press(page, 'A normal start')
    await press(page, 'Pause')
    const onTheirWay = page.locator('.cluster-flights path:not(.is-lost)')
    const lost = page.locator('.cluster-flights .is-lost')
    for (let ms = 100; ms < 400 && (await onTheirWay.count()) < 4; ms += 5) await scrub(page, ms)
    await onTheirWay.first().click()
    await expect.poll(() => lost.count()).toBe(1)
    expect(await page.locator('.cluster-latest').textContent()).toMatch(
      /^At \d+ ms: a message from \w to \w is lost\.$/,
    )
    await page.locator('.figure').focus()
    await page.keyboard.press('l')
    await expect.poll(() => lost.count()).toBe(2)
    await press(page, 'Copy link')
    await expect.poll(() => page.url()).toMatch(/(-lose-\w\w-\d+.*){2}/)
    await page.reload()
    await expect.poll(() => lost.count()).toBe(2)
  })

  test('a short line, or a line outside the circle, creates no partition', { tags: 'exhaustive' }, async () => {
    const page = await open()
    await withLeader(page)
    await draw(page, [0.2, 0.5], [0.22, 0.5])
    await draw(page, [0.01, 0.02], [0.01, 0.9])
    await server(page, 'b').click()
    await expect.poll(() => classesOf(page, 'b')).toContain('is-down')
    expect(await cuts(page)).toBe(0)
    expect(await page.locator('.cluster-time line').count()).toBe(1) // the crash is the only action
  })

  test('each preset starts playing, and its button is marked as pressed', { tags: 'exhaustive' }, async () => {
    const page = await open()
    const names = await page.getByRole('group', { name: 'Scenarios' }).getByRole('button').allTextContents()
    expect(names.length).toBeGreaterThanOrEqual(6)
    for (const name of names) {
      await press(page, name)
      expect(await button(page, name).getAttribute('aria-pressed')).toBe('true')
      await expect.poll(() => time(page)).toBeGreaterThan(5)
      expect(await time(page)).toBeLessThan(100)
    }
    await press(page, 'A split vote')
    await press(page, 'Pause')
    const seen: string[] = []
    for (let ms = 100; ms < 700; ms += 25) {
      await scrub(page, ms)
      seen.push((await sentence(page)) ?? '')
    }
    expect(seen.join()).toContain('the vote is split')
  })

  test('the timeline hides everything after the time shown', { tags: 'exhaustive' }, async () => {
    const page = await open()
    await press(page, 'A stale leader')
    await press(page, 'Pause')
    const actionMarks = page.locator('.cluster-time line')
    const leaderTerms = page.locator('.cluster-time rect')
    await expect
      .poll(async () => {
        await scrub(page, 2_000)
        return [await actionMarks.count(), await leaderTerms.count()]
      })
      .toEqual([5, 2])
    await scrub(page, 710)
    expect([await actionMarks.count(), await leaderTerms.count()]).toEqual([2, 1])
    expect(await page.locator('.cluster-latest').textContent()).toBe('At 700 ms: a and b are cut off.')
    await scrub(page, 100)
    expect([await actionMarks.count(), await leaderTerms.count()]).toEqual([0, 0])
  })

  test('changing the number of servers, the seed or the loss rate reruns the cluster', {
    tags: 'exhaustive',
  }, async () => {
    const page = await open()
    await withLeader(page)
    await press(page, 'Add a server')
    await expect.poll(() => page.locator('.cluster-server').count()).toBe(6)
    await press(page, 'Remove a server')
    await expect.poll(() => page.locator('.cluster-server').count()).toBe(5)
    const before = await picture(page)
    await press(page, 'Next seed')
    await expect.poll(() => picture(page)).not.toBe(before)
    await press(page, 'Previous seed')
    await expect.poll(() => picture(page)).toBe(before)
    await page.getByRole('slider', { name: 'Loss' }).fill('40')
    await expect.poll(() => page.getByText('40 % of messages are lost').count()).toBe(1)
  })

  test('a planted mistake ends the run with a banner that names the violated invariant', {
    tags: 'exhaustive',
  }, async () => {
    const page = await open()
    await page.getByLabel('planted mistake').selectOption('two-votes')
    await page.getByLabel('Speed').selectOption('4')
    const banner = page.getByRole('alert')
    await expect.poll(() => banner.count(), { timeout: 20_000 }).toBe(1)
    expect(await banner.textContent()).toMatch(/^Violated: .{10,}/)
    await expect.poll(() => button(page, 'Play').count()).toBe(1)
    const end = await time(page)
    await scrub(page, 4_500)
    expect(await time(page)).toBe(end)
    await scrub(page, end - 10)
    expect(await banner.count()).toBe(0)
    await page.getByLabel('planted mistake').selectOption('')
    await scrub(page, 4_500)
    await expect.poll(() => time(page)).toBe(4_500)
    await expect.poll(() => banner.count()).toBe(0)
    expect(await time(page)).toBe(4_500)
  })
})

describe('by touch', { tags: 'exhaustive' }, () => {
  test('a finger draws a line without scrolling the page', async () => {
    const page = await open({ hasTouch: true, viewport: { width: 390, height: 900 } })
    await withLeader(page)
    await page.locator('svg.cluster').scrollIntoViewIfNeeded()
    const box = await page.locator('svg.cluster').boundingBox()
    if (box === null) throw new Error('the cluster picture is not visible')
    const scrolled = await page.evaluate(() => window.scrollY)
    await swipe(page, { x: box.x + box.width / 2 - 20, y: box.y + 70 }, 160)
    await expect.poll(() => cuts(page)).toBeGreaterThan(0)
    expect(await page.evaluate(() => window.scrollY)).toBe(scrolled)
    await server(page, 'b').tap()
    await expect.poll(() => classesOf(page, 'b')).toContain('is-down')
  })
})

describe('by keyboard alone', { tags: 'exhaustive' }, () => {
  test('every action on a server has a shortcut', async () => {
    const page = await open({ reducedMotion: 'reduce' })
    const leader = await withLeader(page)
    await page.locator('.figure').focus()
    do await page.keyboard.press('ArrowDown')
    while (!(await classesOf(page, leader))?.includes('is-chosen'))
    await page.keyboard.press('p')
    await expect.poll(() => cuts(page)).toBe(8)
    await page.keyboard.press('p')
    await expect.poll(() => cuts(page)).toBe(12)
    await page.keyboard.press('n')
    await expect.poll(() => cuts(page)).toBe(0)
    const boxes = await page.locator('.cluster-box').count()
    await page.keyboard.press('c')
    await expect.poll(() => page.locator('.cluster-box').count()).toBe(boxes + 1)
    await page.keyboard.press('x')
    await expect.poll(() => classesOf(page, leader)).toContain('is-down')
    await page.keyboard.press('x')
    await expect.poll(() => classesOf(page, leader)).toContain('is-up')
    await page.keyboard.press('t')
    await expect.poll(() => classesOf(page, leader)).toContain('is-candidate')
    const at = await time(page)
    await page.keyboard.press('ArrowRight')
    await expect.poll(() => time(page)).toBeGreaterThan(at)
    await page.keyboard.press('ArrowLeft')
    await page.keyboard.press('Enter') // the selected server has the focus
    await expect.poll(() => classesOf(page, leader)).toContain('is-down')
    await page.keyboard.press('r')
    await expect.poll(() => time(page)).toBe(0)
    expect(await page.locator('.cluster-server.is-down').count()).toBe(0)
  })
})

describe('a link', () => {
  test('that was copied opens the same run at the same time', async () => {
    const page = await open({ permissions: ['clipboard-read', 'clipboard-write'] })
    const leader = await withLeader(page)
    await server(page, leader).click()
    await expect.poll(() => classesOf(page, leader)).toContain('is-down')
    await scrub(page, 731)
    await press(page, 'Copy link')
    await expect.poll(() => page.getByText('copied').count()).toBe(1)
    const address = await page.evaluate(() => navigator.clipboard.readText())
    expect(address).toBe(page.url())
    expect(address).toContain('at-731')
    const before = await picture(page)
    await page.goto('about:blank')
    await page.goto(address) // no scrolling needed: the link points to the heading above the figure
    await expect.poll(() => time(page)).toBe(731)
    await expect.poll(() => picture(page)).toBe(before)
  })

  test('that is invalid shows an error message', { tags: 'exhaustive' }, async () => {
    const page = await open({}, '/cluster.html?cluster=five-servers#a-cluster-to-break')
    expect(await page.getByRole('alert').textContent()).toContain("This link can't be opened")
  })
})

describe('accessibility', { tags: 'exhaustive' }, () => {
  test.each(['light', 'dark'] as const)('axe reports no violations in %s', async (colorScheme) => {
    for (const path of ['/cluster.html', '/cluster-home.html']) {
      const page = await open({ colorScheme }, path)
      await server(page, 'b').click()
      expect(await violations(page, { within: '.figure' }), path).toEqual([])
    }
  })

  test('the figure fits the width of a phone, even with seven servers', async () => {
    const page = await open({ viewport: { width: 390, height: 900 } })
    await press(page, 'More')
    for (let count = 5; count < 7; count++) await press(page, 'Add a server')
    await expect.poll(() => page.locator('.cluster-server').count()).toBe(7)
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(390)
  })
})

describe('on the home page', () => {
  test('the figure replicates one command by itself, and then waits for the reader to stop the leader', async () => {
    const page = await open({}, '/cluster-home.html')
    expect(await leaders(page)).toEqual(['b'])
    const captions: string[] = []
    await expect
      .poll(
        async () => {
          const now = (await sentence(page)) ?? ''
          if (captions.at(-1) !== now) captions.push(now)
          return now
        },
        { timeout: 30_000 },
      )
      .toBe('Click b, the leader, to stop it.')
    expect(captions.join(' ')).toContain('which it replicates to the others.')
    expect(page.workers()).toHaveLength(0)
    const [leader = ''] = await leaders(page)
    await server(page, leader).click()
    await expect.poll(() => classesOf(page, leader)).toContain('is-down')
    await expect.poll(async () => (await leaders(page)).length, { timeout: 30_000 }).toBe(1)
    expect(await leaders(page)).not.toContain(leader)
    await press(page, `Restart ${leader}`)
    await expect.poll(() => classesOf(page, leader)).toContain('is-up')
  })

  test('the introduction is skipped with reduced motion, and stops when the reader interacts', {
    tags: 'exhaustive',
  }, async () => {
    const reduced = await open({ reducedMotion: 'reduce' }, '/cluster-home.html')
    expect(await sentence(reduced)).toBe('Click b, the leader, to stop it.')
    const still = await picture(reduced)
    await frames(reduced, 20)
    expect(await picture(reduced)).toBe(still)
    const page = await open({}, '/cluster-home.html')
    // The worker's times are more exact than the prerecorded ones, which can move a message by a tenth of a pixel.
    await page.route('**/cluster.worker*', () => {})
    await press(page, 'Pause')
    const paused = await picture(page)
    await page.evaluate(() => window.scrollTo(0, document.body.scrollHeight))
    await frames(page, 20)
    expect(await picture(page)).toBe(paused)
  })

  test('without scripts, the picture shows the state after the election', { tags: 'exhaustive' }, async () => {
    const { page } = await book.open({ javaScriptEnabled: false })
    await page.goto(`${book.site.address}/cluster-home.html`)
    const pictures = page.locator('svg.cluster').filter({ visible: true })
    expect(await pictures.count()).toBe(1)
    expect(await pictures.locator('.is-leader').count()).toBe(1)
    expect(await page.locator('.figure-sentence').filter({ visible: true }).allTextContents()).toEqual([
      'b leads term 1. All logs match, and all 2 entries are committed.',
    ])
  })
})
