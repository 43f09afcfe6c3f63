/** A reader does minikv's tasks in the page, under `npm start`. The keyboard's test continues the one before it. */
import type { Page } from 'playwright-core'
import { expect, test } from 'vitest'
import { root } from '../../chapters/commands/files/root.ts'
import { fingerprintOfMine } from '../../chapters/commands/minikv/progress/passes.ts'
import { programAfter } from '../../chapters/commands/minikv/versions/program.ts'
import { spoken } from './announcements.ts'
import { violations } from './axe.ts'
import { inBrowser } from './in-browser.ts'
import { openOnLaptop, press, replaceText, verdict } from './minikv-writer.ts'
import { serveSite } from './served-site.ts'
import { chooseFromMenu } from './typist.ts'

const local = inBrowser(() => serveSite())
const ELECTION = 'chapters/minikv/election.ts'
const PAGE = '/05-raft/minikv-election.html'
const solutionOf = (id: string) => programAfter(root, id).get('election.ts') ?? ''
const shows = (page: Page, text: string) => page.locator('.cm-content', { hasText: text }).waitFor()

const open = (path: string) => openOnLaptop(local, path)

/** Replaces the reader's program, and opens the checkpoint's task. */
async function startAt(id: string): Promise<void> {
  const { address } = local.site
  await fetch(`${address}/@minikv/${id}/start`, { method: 'POST', headers: { origin: address } })
}

test('a reader starts the weekend, gives a wrong answer, reloads, fixes it and continues', async () => {
  const { page, requests } = await open('/weekend.html')
  await press(page, 'Start at 5a.4')
  await page.locator('.minikv-card a').click()
  await verdict(page, /5a.4 waits for your code/)
  await page.locator('.cm-activeLine', { hasText: 'TODO 5a.4' }).waitFor()
  expect(
    requests.filter((url) => url.includes('/@editor/')),
    'reading loads no TypeScript',
  ).toEqual([])
  const stub = local.site.read(ELECTION)

  await replaceText(page, `${stub}\nconst =`)
  await verdict(page, /Waiting for valid syntax/)
  expect(local.site.read(ELECTION)).toContain('const =')
  await replaceText(page, stub.replaceAll(/throw .*/g, 'for (;;);'))
  await page.locator('.minikv-report', { hasText: 'endless loop' }).first().waitFor()
  await replaceText(page, stub.replaceAll(/throw .*/g, "throw new Error('<b>wrong</b>')"))
  await page.locator('.minikv-report', { hasText: '<b>wrong</b>' }).first().waitFor()

  await page.reload()
  await shows(page, 'wrong')
  await page.locator('.cm-content').press('Control+Home')
  await press(page, /^election\.ts:\d+$/)
  await page.locator('.cm-focused .cm-activeLine', { hasText: 'wrong' }).waitFor()
  expect(await violations(page, { within: '.minikv-workspace' })).toEqual([])

  const heard = await spoken(page)
  await replaceText(page, `// mine\n${solutionOf('5a.4')}`)
  await verdict(page, /5a.4 passes$/)
  expect(await heard()).toEqual(['Checkpoint 5a.4 passes'])
  await page.getByText('No type errors').waitFor()
  await press(page, 'Watch your cluster')
  await page.locator('[data-playground="5a.4"] .cluster-row').first().waitFor()
  for (const selector of ['.editor', '.minikv-checks header', '[data-playground="5a.4"] .playground-picture']) {
    const { y = -1, height = 0 } = (await page.locator(selector).boundingBox()) ?? {}
    expect(y >= 0 && y + height <= 768, `${selector} is on the screen`).toBe(true)
  }
  await press(page, 'Begin 5a.5')
  await verdict(page, /5a.5 (?:waits|fails)/)
  expect(await page.locator('.editor').count()).toBe(1)
}, 240_000)

test('two tabs and another editor agree, and Start again undoes our solution', {
  tags: 'exhaustive',
  timeout: 240_000,
}, async () => {
  await startAt('5a.4')
  local.site.write(ELECTION, `// mine\n${solutionOf('5a.4')}`)
  const { page } = await open(PAGE)
  await verdict(page, /5a.4 pass/)
  await press(page, 'Begin 5a.5')
  await verdict(page, /5a.5 (?:waits|fails)/)
  const mine = local.site.read(ELECTION)
  const { page: other } = await open(PAGE)
  await press(page, 'Use our solution')
  await verdict(other, /5a.5 pass/)
  expect(local.site.read(ELECTION)).not.toContain('// mine')
  await chooseFromMenu(page, 'Open a file')
  await press(page, 'raft.ts')
  await chooseFromMenu(page, 'Start again') // uncovers the file that it replaces
  await page.getByRole('textbox', { name: ELECTION, exact: true }).waitFor()
  await verdict(other, /5a.5 (?:waits|fails)/)
  expect(local.site.read(ELECTION)).toBe(mine)

  local.site.write(ELECTION, `// from outside\n${solutionOf('5a.5')}`)
  await shows(page, 'from outside')
  await press(other, 'Begin 5a.6')
  await verdict(page, /5a.6 (?:waits|fails)/)
  await chooseFromMenu(page, 'Open a file')
  await press(page, 'raft.ts')
  await page.getByRole('textbox', { name: 'chapters/minikv/raft.ts, read-only' }).waitFor()
  await press(page, 'election.ts')
  await page.getByRole('textbox', { name: ELECTION, exact: true }).waitFor()
})

test('a refusal to leave a checkpoint goes when its checks pass again', {
  tags: 'exhaustive',
  timeout: 120_000,
}, async () => {
  await startAt('5a.4')
  const stub = local.site.read(ELECTION)
  local.site.write(ELECTION, solutionOf('5a.4'))
  const { page, complaints } = await open(PAGE)
  await verdict(page, /5a.4 passes$/)
  await page.route('**/@minikv/5a.5/next', (route) => {
    local.site.write(ELECTION, stub.replaceAll(/throw .*/g, "throw new Error('wrong')")) // another editor saves first
    return route.continue()
  })
  await press(page, 'Begin 5a.5')
  const stay = page.getByText('You stay at checkpoint 5a.4')
  await stay.waitFor()
  await verdict(page, /5a.4 fails/)
  local.site.write(ELECTION, solutionOf('5a.4'))
  await verdict(page, /5a.4 passes$/)
  expect(await stay.count()).toBe(0)
  expect(complaints.splice(0).join()).toContain('409')
})

test('reading ahead, an outdated button, another origin and a save of a given file change nothing', async () => {
  await startAt('5a.6')
  const before = fingerprintOfMine(local.site.root)
  const { page } = await open('/05-raft/minikv-safety.html')
  await page.getByText('Your next task is 5a.6').first().waitFor()
  const { address } = local.site
  const post = async (path: string, origin = address) =>
    (await fetch(`${address}/@minikv/${path}`, { method: 'POST', headers: { origin } })).status
  for (const path of ['5a.5/solve', '5a.5/next', '5a.7/next', 'missing/resume'])
    expect(await post(path), path).toBe(409)
  for (const path of ['5a.6/solve', '1a/start', 'minikv.mine-backup/resume'])
    expect(await post(path, 'null'), path).toBe(403)
  for (const path of ['9z/next', '5a.6/reset']) expect(await post(path), path).toBe(404)
  for (const name of ['raft.ts', 'follower.ts', '.checkpoint.json']) {
    const request = { method: 'PUT', headers: { origin: address, 'if-match': 'none' }, body: '' }
    expect((await fetch(`${address}/@files/chapters/minikv/${name}`, request)).status, name).toBe(404)
  }
  expect(fingerprintOfMine(local.site.root)).toBe(before)
}, 120_000)

test('at a checkpoint with several tasks, our solution replaces only the chosen file', async () => {
  await startAt('5b.2')
  const { page } = await open('/05-raft/minikv-replication.html')
  await press(page, 'Begin 5b.3')
  await verdict(page, /5b.3 waits/)
  expect(page.url()).toMatch(/#step-5b-3$/)
  await press(page, 'Use our solution')
  await press(page, 'Use our commit.ts')
  await page.locator('.minikv-notice', { hasText: 'commit.ts now has' }).waitFor()
  expect(local.site.read('chapters/minikv/commit.ts')).not.toContain('TODO')
  expect(local.site.read('chapters/minikv/follower.ts')).toContain('TODO')
  await press(page, 'Compare with ours')
  await page.getByText('Your commit.ts is the same as ours.').waitFor()
}, 120_000)

test('our solution is also offered for an earlier file that has a syntax error', async () => {
  await startAt('5b.3')
  const { page } = await open('/05-raft/minikv-replication.html')
  await verdict(page, /5b.3 waits/)
  const ours = local.site.read(ELECTION)
  local.site.write(ELECTION, `${ours}let = = 1\n`)
  await verdict(page, /Waiting for valid syntax/)
  await press(page, 'Use our solution')
  const offered = await page.getByRole('button', { name: /^Use our \S+\.ts$/ }).allInnerTexts()
  expect(offered).toEqual(['election', 'follower', 'indexes', 'commit'].map((name) => `Use our ${name}.ts`))
  await press(page, 'Use our election.ts')
  await page.locator('.minikv-notice', { hasText: 'election.ts now has' }).waitFor()
  expect(local.site.read(ELECTION)).toBe(ours)
}, 120_000)

test('our solution is offered for the file that the report guesses, and not for one that has our code', {
  tags: 'exhaustive',
  timeout: 120_000,
}, async () => {
  await startAt('2b')
  const { page } = await open('/02-serialization/minikv.html')
  await verdict(page, /2b waits/)
  const ours = programAfter(root, '2b')
  const mistake = `$&\nif (bytes.includes('"SET"')) return { records: [], length: 0 }`
  const record = ours.get('record.ts')?.replace(/export function recoverRecords.*/, mistake) ?? ''
  local.site.write('chapters/minikv/durable.ts', ours.get('durable.ts') ?? '')
  local.site.write('chapters/minikv/record.ts', record)
  await page.locator('.minikv-failure', { hasText: /mistake\s+is\s+in\s+record\.ts/ }).waitFor()
  await press(page, 'Use our solution')
  await page.getByRole('button', { name: 'Use our record.ts' }).waitFor()
  expect(await page.getByRole('button', { name: 'Use our durable.ts' }).count()).toBe(0)
  await press(page, 'Use our record.ts')
  await verdict(page, /2b pass/)
})

test('at 1,366 × 768, a report’s logs and its reason are in view, and the code or the report can be enlarged', {
  tags: 'exhaustive',
  timeout: 120_000,
}, async () => {
  await startAt('5b.3')
  const { page } = await open('/05-raft/minikv-repair.html')
  await press(page, 'Start at 5b.4')
  await press(page, 'Back up and replace my program')
  await verdict(page, /5b.4 fails/)
  await shows(page, 'acceptAppend')
  const boxOf = async (selector: string) => (await page.locator(selector).boundingBox()) ?? { y: NaN, height: NaN }
  await page.getByRole('rowheader', { name: 'log after' }).waitFor()
  const result = await boxOf('.minikv-violation dt:text("Why") + dd')
  expect(result.y + result.height).toBeLessThanOrEqual(768)
  for (const [part, selector] of Object.entries({ code: '.editor', report: '.minikv-checks' })) {
    await chooseFromMenu(page, `Enlarge the ${part}`)
    expect((await boxOf(selector)).height, part).toBeGreaterThan(480)
  }
})

test('the keyboard operates the menu and its dialogs, and Tab shows the way out of the code', {
  tags: 'exhaustive',
  timeout: 120_000,
}, async () => {
  const { page } = await open('/05-raft/minikv-repair.html')
  await shows(page, 'acceptAppend')
  const focusAfter = async (...keys: readonly string[]) => {
    for (const key of keys) await page.keyboard.press(key)
    return page.locator(':focus').textContent()
  }
  await page.getByRole('button', { name: 'More', exact: true }).focus()
  expect(await focusAfter('Enter')).toBe('Open a file')
  expect(await violations(page, { within: '.minikv-workspace' })).toEqual([])
  expect(await focusAfter('ArrowUp')).toBe('Earlier versions')
  expect(await focusAfter('ArrowDown', 'Enter', 'Tab')).toBe('channel.ts')
  expect(await focusAfter('Escape')).toBe('More')
  expect(await focusAfter('ArrowDown', 'Escape')).toBe('More')
  expect(await focusAfter('ArrowDown', 'Shift+Tab')).toBe('Earlier versions')
  expect(await focusAfter('Tab')).toBe('Open a file')
  expect(await focusAfter('Escape', 'Tab')).toContain('acceptAppend')
  expect(await page.getByRole('menu').count()).toBe(0)
  expect(await page.locator('.editor-hint').innerText()).toContain('Escape')
  await focusAfter('Escape', 'Tab')
  expect(await page.locator('.editor-hint, .cm-content:focus').count()).toBe(0)
})

test('the editor has the room that a short report leaves, and a failure takes it once, without hiding the cursor', {
  tags: 'exhaustive',
  timeout: 240_000,
}, async () => {
  const { read, write } = local.site
  await startAt('5a.4')
  const { page } = await open(PAGE)
  await verdict(page, /5a.4 waits/)
  await shows(page, 'TODO 5a.4')
  const code = page.locator('.is-pinned .cm-scroller')
  const lines = () => code.evaluate((box) => box.clientHeight / Number.parseFloat(getComputedStyle(box).lineHeight))
  const bottomOf = (selector: string) => page.locator(selector).evaluate((box) => box.getBoundingClientRect().bottom)
  const linesAtStart = await lines()
  expect(linesAtStart).toBeGreaterThanOrEqual(20)
  await chooseFromMenu(page, 'Enlarge the report')
  await chooseFromMenu(page, 'Enlarge the report')
  expect(await lines(), 'an enlarged report gives the room back').toBe(linesAtStart)

  const stub = read(ELECTION)
  await replaceText(page, `${stub}\nconst =`)
  await verdict(page, /Waiting for valid syntax/)
  expect(await lines(), 'a syntax error moves nothing').toBe(linesAtStart)

  await replaceText(page, stub.replaceAll(/throw .*/g, '')) // leaves the cursor on the last visible line
  await verdict(page, /5a.4 fails/)
  expect(await bottomOf('.minikv-failure > .checks-actions')).toBeLessThanOrEqual(768)
  const linesAtFailure = await lines()
  expect(linesAtFailure).toBeLessThan(linesAtStart)
  await expect.poll(() => bottomOf('.cm-activeLine')).toBeLessThanOrEqual(await bottomOf('.cm-scroller'))

  write(ELECTION, stub)
  await verdict(page, /5a.4 waits/)
  expect(await lines(), 'a shorter report moves nothing').toBeLessThanOrEqual(linesAtFailure)
})

test('a tab with unsaved text asks before it closes, and backs the text up when another tab switches', async () => {
  await startAt('1b.1')
  const { page, complaints } = await open('/01-message-passing/minikv.html')
  await page.route('**/@files/**', (route) => (route.request().method() === 'PUT' ? route.abort() : route.continue()))
  await replaceText(page, '// evening work')
  await page.getByText('your code is not saved').waitFor()
  const question = page.waitForEvent('dialog')
  await page.close({ runBeforeUnload: true })
  await (await question).dismiss()

  await startAt('1a.1')
  const notice = await page.getByText('Your last edits here').innerText()
  expect(local.site.read(/chapters[^,]+/.exec(notice)?.[0] ?? '')).toBe('// evening work')
  for (const complaint of complaints.splice(0)) expect(complaint).toMatch(/ERR_FAILED|channel\.ts/) // the aborted saves
}, 120_000)
