/** Browser tests for the replay page: runs from the local site, opened files, and a run of 100,000 events. */
// @module-tag exhaustive
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { BrowserContextOptions, Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { uniform } from '#message-passing/distributions'
import type { RuleBroken } from '#message-passing/simulation/invariants'
import { Trace, type TraceEvent } from '#message-passing/simulation/trace'
import { simulate } from '../../.vitepress/theme/figures/cluster/simulate.ts'
import { leasedLock } from '../01-message-passing/programs/leased-lock.ts'
import { explore } from '../harness/simulated/explore.ts'
import { violations } from './axe.ts'
import type { WatchedPage } from './browser.ts'
import { classesOf } from './cluster-reader.ts'
import { inBrowser } from './in-browser.ts'
import { longTrace } from './long-trace.ts'
import { serveSite } from './served-site.ts'

const long = longTrace(100_000)
const files = mkdtempSync(join(tmpdir(), 'quorum-run-'))

const local = inBrowser(serveSite)

beforeAll(() => {
  mkdirSync(join(local.site.root, '.data/replays'), { recursive: true })
  local.site.write('.data/replays/5.2-no-two-leaders.jsonl', longTrace(400))
  local.site.write('.data/replays/long.jsonl', long)
  local.site.write('.data/replays/cut-off.jsonl', long.slice(0, 5_000))
  local.site.write('.data/replays/of-tomorrow.jsonl', longTrace(20).replace('"trace":1', '"trace":2'))
})

afterAll(() => rmSync(files, { recursive: true, force: true }))

async function open(query = '', options: BrowserContextOptions = {}): Promise<Page> {
  return (await openWatched(query, options)).page
}

async function openWatched(query: string, options: BrowserContextOptions = {}): Promise<WatchedPage> {
  const watched = await local.open(options)
  await watched.page.goto(`${local.site.address}/replay.html${query}`)
  await watched.page.locator('.replay-list').first().waitFor()
  return watched
}

const sentence = (page: Page) => page.locator('.figure-sentence').textContent()
const shown = (page: Page) => page.getByLabel('Event shown').textContent()
const press = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click()
const trouble = (page: Page) => page.getByRole('alert').textContent()

describe('the replay page', () => {
  test('starts with an example, at its first fault, beside collapsed chapters', async () => {
    const page = await open()
    expect(await page.locator('.figure-title').textContent()).toBe('An example')
    expect(await sentence(page)).toContain('server is paused')
    expect(await page.locator('.rail-pages').count()).toBe(0)
  })

  test('shows at least twelve rows at 1440 × 900, without scrolling', async () => {
    const page = await open('?run=5.2-no-two-leaders', { viewport: { width: 1440, height: 900 } })
    await page.locator('.replay-rule').waitFor()
    expect((await page.locator('.replay-list').boundingBox())?.y).toBeLessThan(900 - 12 * 24)
  })

  test('lists the runs of failed checks, and shows the selected one', async () => {
    const page = await open()
    const list = page.getByLabel('Runs of failed checks')
    await expect.poll(() => list.locator('option').count()).toBe(5)
    await list.selectOption('5.2-no-two-leaders.jsonl')
    await expect.poll(() => page.locator('.figure-title').textContent()).toBe('5.2-no-two-leaders')
    expect(await page.locator('.replay-rule').textContent()).toBe('no two leaders in one term')
    expect(await page.locator('.replay-again code').textContent()).toBe('npm run check 5.2 -- --seed 11')
  })

  test('opens the shrunk run that exploration finds for a faulty lock', async () => {
    const link = { latencyMs: uniform(5, 20) }
    const failure = await explore<string>({ hosts: [3, 5], durationMs: 2_000, link, faults: { pause: 2 } }, leasedLock)
    if (failure?.kind !== 'broken') throw new Error('exploration found no violation in the leased lock')
    const { rule, seen } = failure.error as RuleBroken // a failure of this kind holds a RuleBroken
    local.site.write('.data/replays/lock.jsonl', failure.trace.toJsonLines({ rule, seen, ...failure.scenario }))
    const page = await open('?run=lock')
    await expect.poll(() => page.locator('.replay-rule').textContent()).toBe('no two clients hold the lock at once')
    expect(await sentence(page)).toContain('is paused')
    await press(page, 'To the violation')
    expect(await sentence(page)).toContain('invariant violated')
  })

  test('shows each host’s state, and jumps to a clicked event', async () => {
    const page = await open('?run=5.2-no-two-leaders')
    await expect.poll(() => shown(page)).toBe('400 of 400')
    await page.getByRole('slider', { name: 'Event' }).fill('2')
    expect(await page.locator('.replay-host.is-acting').textContent()).toContain('follower')
    await page.getByRole('listbox').getByRole('option').nth(1).click()
    expect(await shown(page)).toBe('2 of 400')
  })

  test('filters by host and by type', async () => {
    const page = await open()
    await page.getByText('Hosts: all').click()
    await page.getByRole('checkbox', { name: 'server' }).check()
    await page.getByText('Types: all').click()
    await page.getByRole('checkbox', { name: 'done' }).check()
    expect(new Set(await page.locator('.is-send .replay-label, .is-receive .replay-label').allTextContents())).toEqual(
      new Set(['to client: done']),
    )
  })

  test('can be navigated by keyboard alone', async () => {
    const page = await open('?run=5.2-no-two-leaders')
    await expect.poll(() => shown(page)).toBe('400 of 400')
    await page.locator('.figure').focus()
    const after = async (key: string) => {
      await page.keyboard.press(key)
      return shown(page)
    }
    expect(await after('ArrowLeft')).toBe('399 of 400')
    expect(await after('PageUp')).toBe('379 of 400')
    expect(await after('Home')).toBe('1 of 400')
    expect(await after('ArrowRight')).toBe('2 of 400')
    expect(await after('c')).toBe('2 of 2')
    expect(await after('m')).toBe('1 of 2')
    expect(await after('b')).toBe('400 of 400')
    await page.keyboard.type('fappend entry:7\n')
    expect(await after('Home')).toBe('1 of 3')
    expect(await after('x')).toBe('19 of 400')
    expect(await after('n')).toBe('400 of 400')
  })
})

/** Returns a trace with an election, a crash of the leader, and an artificial violation. */
async function raftRun(): Promise<string> {
  const trace = new Trace()
  const setup = { seed: 5, servers: 5, lossPercent: 0, mistake: undefined }
  const add = (events: readonly TraceEvent[]) => {
    for (const event of events) trace.record(event)
    return true
  }
  await simulate(setup, [{ atMs: 500, action: { kind: 'crash', server: 'a' } }], 600, add)
  trace.record({ atMs: 600, kind: 'broken', rule: 'no server crashes', seen: 'a is down' })
  return trace.toJsonLines({ rule: 'no server crashes', seed: 5 })
}

test('the replay of a Raft run shows the cluster at the cursor’s event', async () => {
  local.site.write('.data/replays/5.1-one-leader.jsonl', await raftRun())
  onTestFinished(() => local.site.delete('.data/replays/5.1-one-leader.jsonl'))
  const page = await open('?run=5.1-one-leader')
  await expect.poll(() => page.locator('svg.cluster').isVisible(), { timeout: 30_000 }).toBe(true)
  await expect.poll(() => classesOf(page, 'a')).toContain('is-down')
  expect(await page.locator('svg.cluster').getAttribute('aria-label')).toContain('a: down')
  await page.getByRole('listbox', { name: 'Events' }).press('Home')
  await expect.poll(() => classesOf(page, 'a')).toContain('is-up')
  expect(await page.locator('.cluster-server[role=button]').count()).toBe(0) // a replay is read-only
})

test('the replay of a non-Raft run neither shows nor loads the cluster picture', async () => {
  const { page, requests } = await openWatched('?run=5.2-no-two-leaders')
  await expect.poll(() => page.locator('.figure-title').textContent()).toBe('5.2-no-two-leaders')
  expect(await page.locator('svg.cluster').count()).toBe(0)
  expect(requests.filter((url) => url.includes('Cluster'))).toEqual([])
})

describe('a file', () => {
  test('can be opened from disk, and then has the focus', async () => {
    const file = join(files, 'mine.jsonl')
    writeFileSync(file, longTrace(50))
    const page = await open()
    await page.getByLabel('Open a file').setInputFiles(file)
    await expect.poll(() => page.locator('.figure-title').textContent()).toBe('mine')
    expect(await shown(page)).toBe('50 of 50')
    await page.keyboard.press('Home')
    expect(await shown(page)).toBe('1 of 50')
  })

  test('can be dropped onto the picture', async () => {
    const page = await open()
    const transfer = await page.evaluateHandle((text) => {
      const dropped = new DataTransfer()
      dropped.items.add(new File([text], 'dropped.jsonl'))
      return dropped
    }, longTrace(30))
    await page.locator('.replay-list').dispatchEvent('drop', { dataTransfer: transfer })
    await expect.poll(() => page.locator('.figure-title').textContent()).toBe('dropped')
  })

  test('that is truncated, unsupported or missing gives an error message, and the current run stays', async () => {
    const page = await open('?run=cut-off')
    await expect.poll(() => trouble(page)).toMatch(/cut-off can't be opened: .*truncated/)
    await page.getByLabel('Runs of failed checks').selectOption('of-tomorrow.jsonl')
    await expect.poll(() => trouble(page)).toContain('unsupported trace format version 2; expected 1')
    expect(await page.locator('.figure-title').textContent()).toBe('An example')
    const gone = await openWatched('?run=gone')
    await expect.poll(() => trouble(gone.page)).toContain('There is no run named gone.jsonl')
    expect(gone.complaints.splice(0).join()).toContain('404')
    const strange = await open('?run=../../package.json')
    await expect.poll(() => trouble(strange)).toContain('is not a valid run name')
  })
})

describe('a run of 100,000 events', () => {
  test('is parsed without blocking the page, and only its visible part is drawn', async () => {
    const page = await open()
    await page.evaluate(() => {
      const { port1, port2 } = new MessageChannel()
      port1.onmessage = () => {
        const isReading = document.querySelector('.replay-reading') !== null
        if (isReading) Reflect.set(window, 'turns', (Reflect.get(window, 'turns') ?? 0) + 1)
        port2.postMessage(null)
      }
      port2.postMessage(null)
    })
    await page.getByLabel('Runs of failed checks').selectOption('long.jsonl')
    await expect.poll(() => shown(page), { timeout: 30_000 }).toBe('1,501 of 100,000')
    expect(await page.evaluate(() => Reflect.get(window, 'turns'))).toBeGreaterThan(80)
    for (const index of ['0', '51234', '99999']) {
      await page.getByRole('slider', { name: 'Event' }).fill(index)
      expect(await page.locator('.replay-list *').count()).toBeLessThan(300)
    }
    await page.locator('.figure').focus()
    for (let n = 0; n < 20; n++) await page.keyboard.press('ArrowLeft')
    expect(await shown(page)).toBe('99,980 of 100,000')
  }, 60_000)
})

describe('accessibility', () => {
  test.each(['light', 'dark'] as const)('axe reports no violations in %s', async (colorScheme) => {
    for (const width of [390, 1280]) {
      const page = await open('?run=5.2-no-two-leaders', { colorScheme, viewport: { width, height: 900 } })
      await expect.poll(() => shown(page)).toBe('400 of 400')
      expect(await violations(page)).toEqual([])
      expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(width)
    }
  })
})
