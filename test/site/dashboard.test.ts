/** Tests a cluster's dashboard in a browser. Of the three nodes, b does not respond. */
import { spawn } from 'node:child_process'
import type { Page } from 'playwright-core'
import { expect, onTestFinished, test } from 'vitest'
import { json } from '#key-value-service/http/message'
import { syncHandler } from '#key-value-service/http/route'
import { processIdentity } from '#key-value-service/process/data-directory-process.node'
import type { NodeObservation, Overview, Report } from '#operations/dashboard/report'
import { gateRuns } from '../harness/exhaustive.ts'
import { notOnWindows } from '../harness/windows.ts'
import { violations } from './axe.ts'
import { peers, startNodes } from './dashboard-nodes.ts'
import { clickInQuickSuccession, slowDoubleClick } from './double-click.ts'
import { inBrowser } from './in-browser.ts'

const dashboard = inBrowser(() => startNodes(['a', 'c'], new Map(peers)))

/** Selects a node in the diagram, and returns its card. */
async function selectNode(page: Page, id: string) {
  await page.getByRole('button', { name: `Node ${id},` }).click()
  return page.getByRole('article', { name: `Node ${id}` })
}

/** Makes the page see these responsive nodes. Each has node a's report, with the fields that `changes` returns. */
async function fakeNodes(page: Page, ids: readonly string[], changes: (id: string) => Partial<Report> = () => ({})) {
  const overview: Overview = await (await fetch(`${dashboard.site.address}dashboard/cluster`)).json()
  const report = overview.nodes[0]?.report
  const nodes = ids.map((id): NodeObservation => {
    const role = id === 'a' ? 'leader' : 'follower'
    return {
      id,
      address: '',
      lag: 0,
      ...(report && { report: { ...report, id, role, connectedTo: ids, ...changes(id) } }),
    }
  })
  await page.route('**/dashboard/cluster', (route) => route.fulfill({ json: { ...overview, nodes } }))
}

gateRuns().each(['light', 'dark'] as const)(
  'the dashboard fits on a phone and passes the accessibility checks in %s mode',
  async (colorScheme) => {
    const { page } = await dashboard.open({ colorScheme, viewport: { width: 390, height: 800 } })
    await page.goto(dashboard.site.address)
    await page.getByText('a leads term 3').waitFor()
    await page.getByText('disk c, 188 ms').waitFor()
    await page.getByText('failed: no answer in 5 s').waitFor()
    const overflow = await page.evaluate(
      () => document.documentElement.scrollWidth - document.documentElement.clientWidth,
    )
    expect(overflow, 'horizontal overflow in pixels').toBe(0)
    const [top, card] = await Promise.all(['#cluster', '#card'].map((part) => page.locator(part).boundingBox()))
    const height = card && top ? card.y + card.height - top.y : Number.NaN
    expect(height, 'the diagram and the buttons must fit on one screen').toBeLessThan(800)
    const small = await page.evaluate(() =>
      [...document.querySelectorAll('body *')]
        .filter((element) => element.childElementCount === 0 && element.textContent?.trim())
        .filter((element) => Number.parseFloat(getComputedStyle(element).fontSize) < 12)
        .map((element) => element.outerHTML),
    )
    expect(small, 'text that is too small to read').toEqual([])
    expect(await violations(page)).toEqual([])
  },
)

test('a node can be disconnected and reconnected by keyboard', async () => {
  const { page } = await dashboard.open()
  await page.goto(dashboard.site.address)
  const card = page.getByRole('article', { name: 'Node a' })
  await card.getByRole('button', { name: 'Cut off' }).focus()
  await page.keyboard.press('Enter')
  await card.getByText('cut off', { exact: true }).waitFor()
  expect(await page.evaluate(() => document.activeElement?.textContent), 'the button must keep the focus').toBe(
    'Reconnect',
  )
  await page.keyboard.press('Enter')
  await card.getByText('leader', { exact: true }).waitFor()
})

test('a double click is one action, although its first click changes the button', async () => {
  const { page, requests } = await dashboard.open()
  await page.goto(dashboard.site.address)
  const reconnect = page.getByRole('button', { name: 'Reconnect' })
  await slowDoubleClick(page.getByRole('button', { name: 'Cut off', exact: true }), () => reconnect.waitFor())
  await page.waitForResponse('**/dashboard/cluster')
  expect(requests.filter((url) => url.endsWith('/playground'))).toHaveLength(1)
  await reconnect.click()
  await reconnect.waitFor({ state: 'detached' })
})

test('quick taps on two different buttons both count', async () => {
  const { page } = await dashboard.open()
  await page.goto(dashboard.site.address)
  const node = (id: string) => page.getByRole('button', { name: `Node ${id},` })
  await clickInQuickSuccession(node('b'), node('c'))
  expect(await node('c').getAttribute('aria-pressed')).toBe('true')
})

test('an unresponsive node is marked as such, and can’t be made the leader', { tags: 'exhaustive' }, async () => {
  const { page } = await dashboard.open()
  await page.goto(dashboard.site.address)
  const card = await selectNode(page, 'b')
  await card.getByText('not responding').waitFor()
  expect(await card.getByRole('button', { name: 'Make leader' }).isDisabled()).toBe(true)
})

gateRuns('7').each([1, 3, 4, 5, 6, 7])(
  'with %i nodes on a phone, nothing covers a node or a link’s button',
  async (count) => {
    const { page } = await dashboard.open({ viewport: { width: 390, height: 1_200 } })
    await fakeNodes(page, [...'abcdefg'.slice(0, count)])
    await page.goto(dashboard.site.address)
    await page.getByRole('button', { name: 'Node a, leader, term 3' }).waitFor()
    const buttons = page.locator('#diagram button')
    expect(await buttons.count()).toBe(count + (count * (count - 1)) / 2)
    const covered = await buttons.evaluateAll((all) =>
      all.flatMap((button) => {
        const { left, top, width, height } = button.getBoundingClientRect()
        const points = [0.2, 0.8].flatMap((x) => [0.2, 0.8].map((y) => [left + x * width, top + y * height] as const))
        const isVisible = points.every(([x, y]) => button.contains(document.elementFromPoint(x, y)))
        return isVisible && left >= 0 && left + width <= innerWidth ? [] : [button.ariaLabel]
      }),
    )
    expect(covered).toEqual([])
  },
)

test('the shard map shows leaders, followers and moves, and Make leader is hidden', async () => {
  const { page } = await dashboard.open({ viewport: { width: 390, height: 800 } })
  const replica = (shard: number, role: 'leader' | 'follower', term = 2) => ({
    shard,
    role,
    term,
    commitIndex: 1,
    appliedIndex: 1,
  })
  const replicas = new Map([
    ['a', [replica(0, 'leader'), replica(1, 'leader', 1)]], // a has not learned that b leads shard 1
    ['b', [replica(0, 'follower'), replica(1, 'leader')]],
    ['c', [replica(0, 'follower')]],
  ])
  await fakeNodes(page, ['a', 'b', 'c'], (id) => ({ shards: 2, replicas: replicas.get(id) ?? [] }))
  const shards = [
    { shard: 0, nodes: ['a', 'b'], wanted: ['a', 'c'], leader: 'a', keys: 12 },
    { shard: 1, nodes: ['a', 'b'], wanted: ['b', 'c'], leader: 'a', keys: 7 },
  ]
  await page.route('**/shards', (route) => route.fulfill({ json: { shards } }))
  await page.goto(dashboard.site.address)
  const card = await selectNode(page, 'b')
  await card.getByText('holds 2 of 2, leads 1').waitFor()
  expect(await card.getByRole('button', { name: 'Make leader' }).isVisible()).toBe(false)
  const rows = await page
    .locator('#shards tbody tr')
    .evaluateAll((all) => all.map((row) => [...row.querySelectorAll('.replica')].map((cell) => cell.ariaLabel)))
  expect(rows).toEqual([
    ['leader', 'follower, moving out'],
    ['follower, moving out', 'leader'],
    ['moving in', 'moving in'],
  ])
  const moves = await page.locator('.moves li').allTextContents()
  expect(moves).toEqual(['Shard 0 is moving from b to c.', '1 shard waiting to move.'])
  expect(await violations(page)).toEqual([])
})

test('nodes on an external store are drawn around it, without links to each other', {
  tags: 'exhaustive',
}, async () => {
  const { page } = await dashboard.open()
  await fakeNodes(page, ['a', 'b', 'c'], () => ({ role: 'follower', leader: 'etcd' }))
  await page.goto(dashboard.site.address)
  await page.locator('#diagram').getByText('etcd').waitFor()
  expect(await page.getByRole('button', { name: /link|Make leader/ }).count()).toBe(0)
})

test('a node that has stopped serving is labelled so', { tags: 'exhaustive' }, async () => {
  const { page } = await dashboard.open()
  await fakeNodes(page, ['a', 'b', 'c'], () => ({ role: 'follower', leader: null, notServing: 'etcd has lost writes' }))
  await page.goto(dashboard.site.address)
  await page.getByRole('button', { name: 'Node c, not serving' }).waitFor()
})

test('a link between two nodes can be cut and restored by keyboard', { tags: 'exhaustive' }, async () => {
  const { page } = await dashboard.open()
  await page.goto(dashboard.site.address)
  await page.getByRole('button', { name: 'Node c,' }).focus()
  await page.keyboard.press('Tab')
  const focused = page.locator(':focus')
  expect([await focused.getAttribute('aria-label'), await focused.isDisabled()]).toEqual(['Cut link a – b', true]) // b is down
  await page.keyboard.press('ArrowRight')
  await page.keyboard.press('Enter')
  await page.getByRole('button', { name: 'Restore link a – c' }).waitFor()
  await page.keyboard.press('Space')
  await page.getByRole('button', { name: 'Cut link a – c' }).waitFor()
  await page.getByText('a – c was restored').waitFor()
})

test('charts and events survive a reload, and appear on another node’s page', { tags: 'exhaustive' }, async () => {
  const { page } = await dashboard.open()
  const seenAt = async (address: string) => {
    await page.goto('about:blank') // otherwise the next response could belong to the previous page
    const [response] = await Promise.all([page.waitForResponse('**/dashboard/cluster'), page.goto(address)])
    const { moments }: Overview = await response.json()
    return moments
  }
  const [first] = await seenAt(dashboard.site.address)
  await page.getByRole('article', { name: 'Node a' }).getByRole('button', { name: 'Cut off' }).click()
  await page.getByText('a was cut off').first().waitFor()
  for (const address of [dashboard.site.address, dashboard.site.other]) {
    expect(await seenAt(address), 'the charts must keep their first sample').toContainEqual(first)
    await page.getByText('a was cut off').first().waitFor()
  }
  await page.getByRole('article', { name: 'Node a' }).getByRole('button', { name: 'Reconnect' }).click()
  await page.getByText('a was reconnected').first().waitFor()
})

test('the load counts acknowledged and found writes, continues on another node’s page, and reports a lost write', async () => {
  const { page } = await dashboard.open()
  await page.goto(`${dashboard.site.address}#load=else.${Date.now()}.3.0-1-2.writes`) // the link is not from a node's page, so the load must not start
  await page.getByRole('button', { name: 'Start load' }).click()
  const count = async (what: string) => Number((await page.locator(`#load .${what}`).textContent())?.replace(',', ''))
  await expect.poll(() => count('found')).toBeGreaterThan(5)
  await page.getByRole('button', { name: 'Stop load' }).click()
  const confirmed = await count('confirmed')
  await selectNode(page, 'c')
  await page.getByRole('link', { name: 'Open c’s dashboard' }).click()
  await page.waitForURL(dashboard.site.other)
  await expect.poll(() => count('found')).toBeGreaterThanOrEqual(confirmed)
  expect(await count('lost')).toBe(0)
  await page.evaluate(async () => {
    const { keys } = await (await fetch('/keys?prefix=load:&limit=1')).json()
    await fetch(`/keys/${keys[0].key}`, { method: 'DELETE' })
  })
  await page.getByText(/Not found through .: load:....:00000/).waitFor()
  expect(await count('lost')).toBe(1)
})

test.each([
  ['it is cut off', 'a', { isCut: true }, 'which is cut off, so the load waits.'],
  ['its links are cut', 'a', { cutFrom: ['b', 'c'], connectedTo: [] }, 'whose links are all cut.'],
  ['its link to the leader is cut', 'b', { cutFrom: ['b'], connectedTo: ['c'] }, 'whose link to the leader is cut.'],
])('the load says that it writes through the page’s node if %s', async (_, leader, cut, reason) => {
  const { page } = await dashboard.open()
  await fakeNodes(page, ['a', 'b', 'c'], (id) => ({
    role: id === leader ? 'leader' : 'follower',
    ...(id === 'a' && cut),
  }))
  await page.goto(dashboard.site.address)
  await page.getByRole('button', { name: 'Start load' }).click()
  expect(await page.locator('#load .next').innerText()).toContain(`The page writes through a, ${reason}`)
})

test('the load says that no majority is left if one of three nodes is down and another is cut off', async () => {
  const { page } = await dashboard.open()
  const overview: Overview = await (await fetch(`${dashboard.site.address}dashboard/cluster`)).json()
  const nodes = overview.nodes.map(({ report, ...node }) => ({
    ...node,
    report: report && { ...report, role: 'follower', isCut: node.id === 'c' },
  }))
  await page.route('**/dashboard/cluster', (route) => route.fulfill({ json: { ...overview, nodes } }))
  await page.goto(dashboard.site.address)
  await page.getByRole('button', { name: 'Start load' }).click()
  expect(await page.locator('#load .next').innerText()).toContain('No majority is left')
  await page.getByRole('button', { name: 'Stop load' }).click()
  await expect
    .poll(() => page.locator('#load .next').innerText())
    .toMatch(/^No majority is left, .* can't be read back/)
})

test('the load no longer says that it reads writes back once its five minutes are over', async () => {
  const { page } = await dashboard.open()
  await page.goto(dashboard.site.address)
  await page.getByRole('button', { name: 'Start load' }).click()
  await page.getByRole('button', { name: 'Stop load' }).click()
  const advice = () => page.locator('#load .next').innerText()
  await expect.poll(advice).toContain('read back repeatedly')
  await page.clock.setSystemTime(Date.now() + 301_000)
  await expect.poll(advice).toBe('Start the load again to write new keys.')
})

test('the button beside the load kills the leader', { tags: 'exhaustive' }, async () => {
  const { address, close } = await startNodes(['a', 'b', 'c'], new Map())
  onTestFinished(close)
  const { page } = await dashboard.open()
  const requests: unknown[] = []
  await page.route('**/playground', (route) => {
    requests.push(route.request().postDataJSON())
    return route.fulfill({ status: 204 }) // a real kill would end the test, because all nodes run in its process
  })
  await page.goto(address)
  await page.getByRole('button', { name: 'Start load' }).click()
  await page.getByRole('button', { name: 'Kill the leader' }).click()
  await expect.poll(() => requests).toEqual([{ node: 'a', act: 'kill' }])
})

test('a write without a response is reported as having an unknown outcome, and is retried', {
  tags: 'exhaustive',
}, async () => {
  const { page, complaints } = await dashboard.open()
  await page.goto(dashboard.site.address)
  await page.route('**/keys/load*', (route) => route.fulfill({ status: 504, json: { applied: 'unknown' } }))
  await page.getByRole('button', { name: 'Start load' }).click()
  await page.getByText('writes may or may not have taken effect').waitFor()
  expect(await page.locator('#load .confirmed').textContent()).toBe('0')
  await page.unroute('**/keys/load*')
  await page.getByText('The slowest write took').waitFor()
  expect(complaints.splice(0).every((text) => text.includes('504'))).toBe(true)
})

test('a paused node can be resumed from the page of a node that has never been in contact with it', {
  tags: 'exhaustive',
}, async (context) => {
  notOnWindows(context, 'has no signal that pauses a process')
  const child = spawn(process.execPath, ['--eval', 'setTimeout(() => {}, 60_000)'])
  onTestFinished(() => void child.kill('SIGKILL'))
  const pid = child.pid ?? 0
  child.kill('SIGSTOP')
  const processes = [{ id: 'b', pid, process: await processIdentity(pid) }]
  const remembered = syncHandler(() => json({ moments: [], events: [], processes }))
  const { address, close } = await startNodes(['a', 'c'], new Map(peers), {
    '/dashboard/remembered': { GET: remembered },
  })
  onTestFinished(close)
  const { page } = await dashboard.open()
  await page.goto(address)
  const card = await selectNode(page, 'b')
  await card.getByText('paused', { exact: true }).waitFor()
  await card.getByRole('button', { name: 'Resume' }).click()
  await card.getByText('not responding').waitFor()
})
