/** minikv's playground under `npm start`, with programs of other designs, and with ours on the book's pages. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { BrowserContextOptions } from 'playwright-core'
import { expect, test } from 'vitest'
import { encodeSaved } from '../../.vitepress/theme/playground/address.ts'
import { openTask, startAt } from '../../chapters/commands/minikv/backups/start.ts'
import { next } from '../../chapters/commands/minikv/core/next.ts'
import { solve } from '../../chapters/commands/minikv/core/solve.ts'
import { findStep } from '../../chapters/commands/minikv/find-step.ts'
import { programAfter } from '../../chapters/commands/minikv/versions/program.ts'
import { violations } from './axe.ts'
import { inBrowser } from './in-browser.ts'
import { press, replaceText, verdict } from './minikv-writer.ts'
import { adoptProgram, PlaygroundReader } from './playground-reader.ts'
import { followPage, PLAYGROUND_PAGES, recordStart } from './playground-route.ts'
import { serveSite } from './served-site.ts'

const PAGES = {
  disk: '<MinikvChecks step="2b" />\n\n<MinikvPlayground step="2b" situation="power-failure" />',
  chunks: '<MinikvPlayground step="3a" situation="split-command" />',
  cluster: [
    '<MinikvPlayground step="5b" situation="cut-off-leader" />',
    '<div style="height: 2000px" />',
    '<MinikvPlayground step="5b" situation="log-repair" />',
  ].join('\n\n'),
}
const STEPS = { disk: '2b', chunks: '3a', cluster: '5b' }
const MAIN = 'chapters/minikv/main.ts'
const RUN = { timeout: 45_000 }

const local = inBrowser(() =>
  serveSite({
    prepare(root) {
      for (const [name, text] of Object.entries(PAGES))
        writeFileSync(join(root, `docs/${name}.md`), `# Test\n\n${text}\n`)
    },
  }),
)

async function open(name: keyof typeof PAGES, title: string, options: BrowserContextOptions = {}) {
  recordStart(local.site.root, findStep(STEPS[name]))
  const watched = await local.open({ viewport: { width: 1280, height: 800 }, reducedMotion: 'reduce', ...options })
  await watched.page.goto(`${local.site.address}/${name}.html`)
  return { ...watched, playground: await new PlaygroundReader(watched.page, title).reach() }
}

/** Plants a mistake in one of the reader's files, and returns the function that saves the fix. */
function plant(file: string, right: string, wrong: string): () => void {
  const text = local.site.read(file)
  expect(text).toContain(right)
  local.site.write(file, text.replace(right, wrong))
  return () => local.site.write(file, text)
}

test('an unsynced write is lost at a power failure, and survives the same failure after the fix is saved', {
  tags: 'exhaustive',
  timeout: 180_000,
}, async () => {
  adoptProgram(local.site.root, 'other-design')
  const fix = plant(MAIN, 'fs.fsyncSync(descriptor)', '')
  const { page, playground } = await open('disk', 'A power failure')
  expect(await playground.console()).toEqual(expect.arrayContaining(['> SET name Ada', 'OK']))
  expect((await playground.frame.locator('.playground-bytes .is-unsynced').allTextContents()).join('')).toContain('Ada')
  expect(await violations(page, { within: '.playground' })).toEqual([])

  await playground.press('Cut the power')
  await playground.press('Restart')
  await playground.type('GET name')
  expect((await playground.console()).at(-1)).toBe('(nil)')
  expect(await playground.text('.playground-flag')).toContain('GET name returned (nil)')

  fix()
  await playground.frame.getByText('no broken promise was found').waitFor(RUN)
  expect(await playground.console()).toContain('"Ada"')
})

test('a failed check opens in the playground, also after a reload, and ends well after the fix', {
  timeout: 180_000,
}, async () => {
  adoptProgram(local.site.root, 'other-design')
  const fix = plant(MAIN, 'fs.fsyncSync(descriptor)', '')
  const { page } = await open('disk', 'A power failure')
  await page.getByRole('button', { name: 'Run the checks' }).click()
  await page.getByRole('button', { name: 'Watch it fail' }).click({ timeout: 120_000 })
  await page.locator('.playground-flag').waitFor(RUN)
  await page.reload()
  await page.locator('.playground-flag').waitFor(RUN)
  fix()
  await new PlaygroundReader(page, 'a check’s run').frame.getByText('no broken promise was found').waitFor(RUN)
})

test('a command is split by keyboard, text stays text, and a syntax error lasts until the next save', {
  tags: 'exhaustive',
  timeout: 180_000,
}, async () => {
  adoptProgram(local.site.root, 'other-design')
  const phone = { viewport: { width: 390, height: 844 }, colorScheme: 'dark' } as const
  const { page, playground } = await open('chunks', 'A command in pieces', phone)
  await playground.type('SET k <b>bold</b>')
  await playground.frame.getByRole('textbox').fill('GET k')
  const bytes = playground.frame.getByRole('slider', { name: 'The command’s bytes' })
  for (const key of ['ArrowRight', 'Enter']) await bytes.press(key)
  await playground.press('Send')
  const chunks = await playground.frame.locator('.playground-chunks .playground-bytes').allTextContents()
  expect(chunks.slice(-2)).toEqual(['*2', String.raw`\r\n$3\r\nGET\r\n$1\r\nk\r\n`])
  expect((await playground.console()).at(-1)).toBe('"<b>bold</b>"')
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(390)
  expect(await violations(page, { within: '.playground' })).toEqual([])

  const fix = plant(MAIN, 'const LIMIT =', 'const =')
  await playground.frame.locator('.playground-failure', { hasText: 'main.ts:9' }).waitFor(RUN)
  fix()
  await expect.poll(async () => (await playground.console()).at(-1), RUN).toBe('"<b>bold</b>"')
})

test('the reader cuts off their leader, and watches its log being repaired', {
  tags: 'exhaustive',
  timeout: 180_000,
}, async () => {
  adoptProgram(local.site.root, 'other-raft')
  const { page, playground, requests } = await open('cluster', 'A leader is cut off')
  expect(
    requests.filter((url) => url.endsWith('/@minikv-playground')),
    'only the visible one runs',
  ).toHaveLength(1)
  const frame = await playground.frame.boundingBox()
  expect(frame && frame.y + frame.height, 'the picture, its buttons and a warning fit on the screen').toBeLessThan(768)
  // This program publishes neither commands nor values, so the picture has none.
  const nodes = (await playground.board()).filter((line) => line.startsWith('Node'))
  expect(nodes).toEqual(Array(3).fill(expect.stringMatching(/^Node \w: \w+, term \d.*entry \d of term \d, committed/)))
  expect(nodes.join()).not.toMatch(/SET|no-op|x is/)

  await playground.takeOver()
  await playground.press('Cut off the leader')
  expect(await playground.text('.figure-sentence')).toMatch(/still believes that it leads/)
  const old = /(\w) is cut off/.exec((await playground.text('.figure-sentence')) ?? '')?.[1] ?? ''
  await playground.type('SET x 2')
  expect(await playground.console()).toContain(`${old}> SET x 2 no reply yet`)
  await playground.type('SET x 3')
  expect(new Set(await playground.logs()).size).toBe(2)

  await playground.press('Reconnect')
  expect(await playground.journal()).toContainEqual(expect.stringMatching(`^${old} removes its entry`))
  expect(new Set(await playground.logs()).size).toBe(1)
  expect(await violations(page, { within: '.playground' })).toEqual([])

  const [time, journal] = [await playground.text('.clock-time'), await playground.journal()]
  await page.reload()
  await (await playground.reach()).unfold()
  await expect.poll(() => playground.journal(), RUN).toEqual(journal)
  expect(await playground.text('.clock-time')).toBe(time)
})

test('a link that was saved without actions shows its run, and not the story’s', {
  tags: 'exhaustive',
  timeout: 180_000,
}, async () => {
  adoptProgram(local.site.root, 'other-raft')
  const { page, playground } = await open('cluster', 'A leader is cut off')
  await page.goto(
    `${local.site.address}/cluster.html#run=5b-cut-off-leader:${encodeSaved({ plan: {}, positionMs: 500 })}`,
  )
  await playground.frame.locator('.figure-sentence', { hasText: /leads term \d\. The logs match\.$/ }).waitFor(RUN)
  expect((await playground.board()).join()).not.toContain('cut off')
})

test('a planted bug breaks a rule at its moment, and after the fix is saved, the same run ends well', {
  tags: 'exhaustive',
  timeout: 180_000,
}, async () => {
  adoptProgram(local.site.root, 'other-raft')
  const fix = plant(MAIN, 'termAt(at + 1) !== entry.term', 'at >= state.log.length')
  const { playground } = await open('cluster', 'A log that needs repair')
  await playground.takeOver()
  await playground.press('Reconnect')
  expect(await playground.text('.playground-flag')).toMatch(/^Broken promise: a follower /)
  expect(new Set(await playground.logs()).size).toBe(2)
  const time = await playground.text('.clock-time')

  await playground.press('Our program')
  expect(await playground.frame.locator('.playground-flag').count()).toBe(0)
  await playground.press('Your program')
  expect(await playground.frame.locator('.playground-flag').count()).toBe(1)

  fix()
  await playground.frame.getByText('no broken promise was found').waitFor(RUN)
  expect(await playground.text('.clock-time')).toBe(time)
  await playground.frame.getByRole('slider', { name: 'Time' }).press('End')
  expect(new Set(await playground.logs()).size).toBe(1)
})

test.for(PLAYGROUND_PAGES)(
  'each playground of %s shows what its text says',
  { tags: 'exhaustive', timeout: 180_000 },
  async ([path, tags]) => {
    const { page } = await local.open({ viewport: { width: 1280, height: 900 }, reducedMotion: 'reduce' })
    await followPage(local.site, page, path, tags)
  },
)

test('a playground whose checkpoint is still to come starts with our program, and a wrong prediction is explained', {
  tags: 'exhaustive',
  timeout: 180_000,
}, async () => {
  startAt(local.site.root, findStep('7d.4'))
  const { page } = await local.open({ viewport: { width: 390, height: 844 }, reducedMotion: 'reduce' })
  await page.goto(`${local.site.address}/07-key-value-service/minikv-members.html`)
  const ahead = await new PlaygroundReader(page, 'A node is replaced').reach()
  expect(await ahead.text('.playground-whose [aria-pressed="true"]')).toBe('Our program')
  await ahead.press('Your program')
  expect(await ahead.text('.playground-progress')).toContain('is at 7d.4, and hasn’t passed the checks of 7d.5')
  expect(await violations(page, { within: '.playground' })).toEqual([])
  await ahead.press('Run our program')
  expect(await ahead.frame.locator('.playground-flag, .is-notice').count()).toBe(0)

  await page.getByRole('radio', { name: /^OK, because two of three/ }).check()
  await page.getByText('What happens, and why').click()
  expect(await page.locator('.prediction-wrong').textContent()).toMatch(/^You predicted: OK.* among the members/)
  await new PlaygroundReader(page, 'A member is removed').reach()
  expect(await violations(page, { within: '.prediction' })).toEqual([])
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(390)
})

test('a follower that truncates its log loses a write in the playground, and keeps it after the fix', {
  tags: 'exhaustive',
  timeout: 400_000,
}, async () => {
  const solution = programAfter(local.site.root, '5b.5').get('follower.ts') ?? ''
  startAt(local.site.root, findStep('5b.5'))
  await next(local.site.root)
  const { page } = await local.openWithoutTypes()
  await page.setViewportSize({ width: 1366, height: 768 })
  await page.emulateMedia({ reducedMotion: 'reduce' })
  page.setDefaultTimeout(120_000)
  const address = `${local.site.address}/05-raft/minikv-repair.html#step-5b-5`
  await page.goto(address)

  // The untouched task fails a scenario. Back closes its replay, even within the page.
  await page.evaluate(() => history.pushState({}, '', '#rule-keep-entries'))
  const replay = page.getByRole('dialog', { name: 'Replay' })
  await page.getByText('Details', { exact: true }).click()
  await page.getByRole('link', { name: 'Step through the check’s run' }).click()
  await replay.getByRole('option').first().waitFor()
  await page.goBack()
  await replay.waitFor({ state: 'hidden' })
  expect(page.url()).toBe(address)

  await replaceText(page, solution.replace('if (log.termAt(index) !== entry.term) ', ''))
  await page.locator('.minikv-harm', { hasText: 'GET x returned "old"' }).waitFor({ state: 'attached' })
  await verdict(page, /5b.5 fails/)
  expect(await page.locator('.minikv-watch').innerText()).toContain('In another run')
  await press(page, 'Watch it fail')
  const run = page.locator('.minikv-checkpoint .playground')
  const flag = run.locator('.playground-flag')
  const wrongReply = run.locator('.playground-console').getByText('"old"')
  await flag.getByText('a node drops entries only where they conflict').getByRole('button').click()
  await wrongReply.waitFor({ state: 'detached' })
  await press(page, 'Watch it fail') // returns to the harm
  for (const part of [flag.getByText('GET x returned "old"'), wrongReply, run.locator('.playground-picture')])
    expect(await part.boundingBox()).toSatisfy(({ y, height }) => y > 50 && y + height <= 768)
  expect(await flag.getByRole('link').getAttribute('href')).toContain('#rule-keep-entries')
  expect(await violations(page, { within: '.minikv-checkpoint' })).toEqual([])

  await replaceText(page, solution)
  await run.getByText('no broken promise was found').waitFor()
  await verdict(page, /5b.5 pass/)
  await run.getByText('"new"').waitFor()
  expect(await page.locator('.minikv-harm').count()).toBe(0)
  await page.reload() // a run that is opened after the fix has a verdict too
  await run.getByText('no broken promise was found').waitFor()

  // Correct code for this checkpoint still acknowledges a write that it drops.
  await press(page, 'Watch your cluster')
  const repair = page.locator('[data-playground="5b.5"] .playground')
  await repair.locator('.figure-sentence', { hasText: 'with OK, although' }).waitFor()
  await replaceText(page, `${solution}// a comment\n`)
  await repair.locator('.is-caveat', { hasText: /Your saved code.*5b\.6 repairs that/s }).waitFor()
  expect((await repair.boundingBox())?.height, 'the story and its warning fit below the header').toBeLessThan(700)
  expect(await repair.innerText()).not.toContain('no broken promise')
})

test.for([
  {
    id: '3b.4',
    file: 'pipeline.ts',
    right: 'await execute(commands)',
    wrong: 'await commands.reduce(async (all, one) => [...(await all), ...(await execute([one]))], Object([]))',
    buttons: ['Your program', 'INCR n ⏎ INCR n ⏎ INCR n'],
    shown: '.is-broken:has-text("takes 3 syncs")',
  },
  {
    id: '5a.3',
    file: 'reconnector.ts',
    right: "on('close'",
    wrong: "on('error'",
    buttons: ['Your program', 'Do it yourself', 'Restart c'],
    shown: '.is-unconfirmed',
  },
  {
    id: '6c',
    file: 'shutdown.ts',
    right: 'this.#idle.delete(socket)',
    wrong: 'void socket',
    buttons: ['Your program'],
    shown: '.is-broken:has-text("its client got no reply")',
  },
])(
  'the playground of $id confirms the right answer in green, and not a wrong one',
  { tags: 'exhaustive', timeout: 300_000 },
  async ({ id, file, right, wrong, buttons, shown }) => {
    const { root, address } = local.site
    openTask(root, findStep(id))
    solve(root)
    const { page } = await local.open({ viewport: { width: 1280, height: 900 }, reducedMotion: 'reduce' })
    const path = findStep(id).page
    await page.goto(`${address}/${path}.html`)
    await verdict(page, new RegExp(`${id} pass`))
    const tags = new Map(PLAYGROUND_PAGES).get(path) ?? []
    const index = tags.findIndex(({ step }) => step === id)
    const playground = await new PlaygroundReader(page, index).reach()
    for (const name of buttons) await playground.press(name)

    const fix = plant(`chapters/minikv/${file}`, right, wrong)
    const green = playground.frame.locator('[class="playground-verdict"]')
    await playground.frame.locator(`.playground-verdict${shown}`).waitFor(RUN)
    expect(await green.count()).toBe(0)
    fix()
    await green.waitFor({ timeout: 120_000 })
  },
)
