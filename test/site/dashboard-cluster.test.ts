/** Tests the dashboard in a browser against real node processes. */
import { createHash } from 'node:crypto'
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { BrowserContextOptions, Page } from 'playwright-core'
import { expect, onTestFinished, test } from 'vitest'
import { clusterOptionsOf } from '#operations/local-cluster/options'
import { root } from '../../chapters/commands/files/root.ts'
import { temporaryFolder } from '../harness/temporary-folder.ts'
import { notOnWindows } from '../harness/windows.ts'
import { ClusterCommand, freePort } from '../service/cluster-command.ts'
import { inBrowser } from './in-browser.ts'

const readme = inBrowser(() => ({
  address: /The dashboard at <(.+?)>/.exec(readFileSync(join(root, 'README.md'), 'utf8'))?.[1] ?? '',
}))

/**
 * Runs `npm run kv` on free ports, and opens the README's address, whose port is shifted by the same amount. `flags`
 * gets a temporary folder.
 */
async function openCluster(flags: (folder: string) => readonly string[], options?: BrowserContextOptions) {
  const [folder, port] = [temporaryFolder('dashboard'), await freePort(4)]
  const commands: ClusterCommand[] = []
  const kv = (args: readonly string[], ...subcommand: readonly string[]) => {
    const command = new ClusterCommand(join(folder, 'data'), port, args, subcommand)
    commands.push(command)
    return command
  }
  onTestFinished(async () => {
    for (const command of commands.reverse()) await command.stop()
    rmSync(folder, { recursive: true })
  })
  const cluster = kv(flags(folder))
  await cluster.says('curl')
  const url = new URL(readme.site.address)
  url.port = String(Number(url.port) + port - clusterOptionsOf({}).port)
  const watched = await readme.open(options)
  await watched.page.goto(url.href)
  await watched.page.getByText('3 of 3 nodes responding').waitFor()
  return { ...watched, cluster, kv, url }
}

async function selectNode(page: Page, id: string) {
  await page.getByRole('button', { name: `Node ${id},` }).click()
  return page.getByRole('article', { name: `Node ${id}` })
}

async function makeLeader(page: Page, id: string): Promise<void> {
  const card = await selectNode(page, id)
  const leader = page.getByRole('button', { name: `Node ${id}, leader` })
  if (!(await leader.isVisible())) await card.getByRole('button', { name: 'Make leader' }).click()
  await leader.waitFor()
}

/** Waits until the load has confirmed and read back further writes, and checks that none is lost. */
async function expectLoadToProgress(page: Page): Promise<void> {
  const count = async (what: string) => Number((await page.locator(`#load .${what}`).textContent())?.replace(',', ''))
  const confirmed = await count('confirmed')
  await expect.poll(() => count('found')).toBeGreaterThan(confirmed + 5)
  expect(await count('lost')).toBe(0)
}

/** Removes the expected errors: requests to a dead node fail, and one that is starting sends no CORS headers. */
function forgetFailedRequests(complaints: string[]): void {
  const isExpected = (text: string) => /net::ERR_|status of 50[34]|blocked by CORS policy/.test(text)
  expect(complaints.splice(0).filter((text) => !isExpected(text))).toEqual([])
}

test('the README’s dashboard shows the new leader without a reload when its own node is killed', {
  tags: 'exhaustive',
}, async () => {
  const { page, complaints, requests, cluster, url } = await openCluster(() => [])
  await makeLeader(page, 'a')
  await page.getByText('Reading from a').waitFor()
  await page.getByRole('button', { name: 'Start load' }).click()
  await expectLoadToProgress(page)

  cluster.killNode('a')
  await page.getByText(/Reading from [bc] \(switched from a\)/).waitFor()
  await page.getByRole('button', { name: /Node [bc], leader/ }).waitFor()
  await expectLoadToProgress(page)

  await page.getByRole('button', { name: 'Node a, follower, in sync' }).waitFor()
  await makeLeader(page, 'a')
  await expectLoadToProgress(page)
  expect(
    requests.filter((request) => request === url.href),
    'the page must be loaded only once',
  ).toHaveLength(1)
  await page.close()
  forgetFailedRequests(complaints)
})

test('after a switch, the page resumes its first node, cuts a link by a click on its line, and switches again', {
  tags: 'exhaustive',
}, async (context) => {
  notOnWindows(context, 'has no signal that pauses a process')
  const { page, complaints } = await openCluster(() => ['--playground'])
  const card = await selectNode(page, 'a')
  await card.getByRole('button', { name: 'Pause' }).click()
  await card.getByRole('button', { name: 'Resume' }).click()
  await page.getByRole('button', { name: /Node a, (follower|leader)/ }).waitFor()
  const [, source = ''] = /Reading from ([bc])/.exec((await page.locator('#source').textContent()) ?? '') ?? []

  await makeLeader(page, 'b')
  await page.getByRole('button', { name: 'Start load' }).click()
  const clickLine = async () => {
    const { x = 0, y = 0, width = 0, height = 0 } = (await page.locator('.wire').first().boundingBox()) ?? {}
    await page.mouse.click(x + 0.35 * width, y + 0.35 * height) // on a – b, beside the link's button
  }
  await clickLine()
  await page.getByRole('img', { name: 'Links: a – b is cut', exact: true }).waitFor()
  await page.getByRole('button', { name: /Node a, \w+, \d+ behind/ }).waitFor()
  expect(await page.locator('#notice').textContent()).toBe('')
  await clickLine()
  await page.getByRole('img', { name: 'Links: all up' }).waitFor()
  await page.getByRole('button', { name: 'Node a, follower, in sync' }).waitFor()

  await (await selectNode(page, source)).getByRole('button', { name: 'Kill' }).click()
  await page.getByText(`(switched from ${source})`).waitFor()
  await page.getByText(`${source} restarted`).waitFor()
  await expectLoadToProgress(page)
  await page.close()
  forgetFailedRequests(complaints)
})

test('Fill disk is listed in the events, although the node exits at its next write', async () => {
  const { page, complaints } = await openCluster(() => ['--playground'])
  await page.getByRole('button', { name: 'Start load' }).click()
  await expectLoadToProgress(page)
  await (await selectNode(page, 'a')).getByRole('button', { name: 'Fill disk' }).click() // the page's own node
  await page.getByText('a has exited').first().waitFor()
  expect(await page.locator('#events').innerText()).toContain('a has a full disk for five seconds')
  await page.close()
  forgetFailedRequests(complaints)
})

test('the shard map follows the moves to a node that joins', { tags: 'exhaustive' }, async () => {
  const { page, kv } = await openCluster(() => ['--shards=8'])
  await page.getByText('No shard is moving.').waitFor()
  // A step of a move can be shorter than the interval at which a locator checks the page, so record every text.
  const shown = await page.locator('.moves').evaluateHandle((list) => {
    const texts: string[] = []
    new MutationObserver(() => texts.push(list.textContent ?? '')).observe(list, { childList: true })
    return texts
  })
  const row = page.getByRole('row').filter({ has: page.getByRole('rowheader', { name: 'd', exact: true }) })
  await Promise.all([
    kv([], 'add-node').says('d has caught up'),
    row.getByRole('img', { name: 'moving in' }).first().waitFor(),
  ])
  await page.getByText('No shard is moving.').waitFor()
  expect(await row.getByRole('img', { name: /^(leader|follower)$/ }).count(), '24 replicas on four nodes').toBe(6)
  const texts = (await shown.jsonValue()).join('\n')
  expect(texts).toMatch(/Shard \d (is moving from [abc] to d|has been copied, and is leaving [abc])\./)
})

test('with users, the page sends no login to another node, and links to that node’s page', async () => {
  const token = 'a-token-for-this-test'
  const withOperator = (folder: string) => {
    const file = join(folder, 'operator.sha256')
    writeFileSync(file, createHash('sha256').update(token).digest('hex'))
    return [`--operator=${file}`]
  }
  const httpCredentials = { username: 'operator', password: token }
  const { page, complaints, cluster } = await openCluster(withOperator, { httpCredentials })
  cluster.killNode('a')
  await page.getByText('each of the other nodes needs its own login. Try b’s dashboard, c’s dashboard.').waitFor()
  await page.getByText('Reading from a', { exact: true }).waitFor()
  expect(await page.locator('#notice').isVisible()).toBe(false)
  await page.close()
  complaints.splice(0, Infinity, ...complaints.filter((text) => !text.includes('status of 401')))
  forgetFailedRequests(complaints)
})
