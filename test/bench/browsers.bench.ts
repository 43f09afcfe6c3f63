/** Times what a reader waits for on the built site, in Chromium, Firefox and WebKit. */
import { readFileSync, rmSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { findExercise, readBook } from '../../chapters/commands/contents/exercises.ts'
import { root } from '../../chapters/commands/files/root.ts'
import { temporaryFolder } from '../harness/temporary-folder.ts'
import { extractRelease } from '../released/checkout.ts'
import { BASE, buildBook } from '../site/builds.ts'
import { DrivenReader, elementWith } from '../site/driven-reader.ts'
import { copyProject, type ProjectCopy } from '../site/project-copy.ts'
import { serveFolder } from '../site/static-server.ts'
import { type DrivenBrowser, launchChromium, launchFirefox, launchWebKit } from '../site/webdriver.ts'
import type { Case, Table } from './measure.ts'

const BROWSERS = { Chromium: launchChromium, Firefox: launchFirefox, WebKit: launchWebKit }
/** A reader's next move comes later than this. */
const PAUSE_MS = 1_000

/** Does something in the book at this address, and returns how long the reader waited, in ms. */
type Task = (reader: DrivenReader, address: string) => Promise<number>

const TASKS: Readonly<Record<string, Task>> = {
  'The first task': timeRule,
  'The checks of 5.1': timeChecks,
  'The example slow-office': timeExample('/04-actors/4.7-booking.html', 'slow-office-1'),
  'The demo of chapter 5': timeExample('/05-raft/tour.html', 'demo-05-1'),
}

interface Version {
  /** Follows a browser's name in the table. It is empty for the current version. */
  readonly suffix: string
  /** Resolves with the folder of the built site. */
  built(): Promise<string>
}

/** Returns the tables. The first round builds the site, unless `SITE_BUILDS` has the browser tests' build. */
export function tables(): readonly Table[] {
  return tablesOf([{ suffix: '', built: builtOnce('book', copyProject) }])
}

/** Returns the same tables, with a further row for each browser on the site of that commit. */
export function against(_root: string, commit: string): readonly Table[] {
  const extract = (): ProjectCopy => {
    const folder = extractRelease(commit, ['.vitepress', 'docs', 'test', '*.md'])
    if (folder === undefined) throw new Error(`the git history has no commit ${commit}`)
    return { root: folder, remove: () => rmSync(folder, { recursive: true, force: true }) }
  }
  return tablesOf([
    { suffix: '', built: builtOnce('book', copyProject) },
    { suffix: `, at ${commit}`, built: builtOnce(`book-${commit}`, extract) },
  ])
}

function tablesOf(versions: readonly Version[]): readonly Table[] {
  const casesOf = (task: Task): readonly Case[] =>
    Object.entries(BROWSERS).flatMap(([browser, launch]) =>
      versions.map(({ suffix, built }) => ({
        name: browser + suffix,
        hasOwnProcesses: true,
        isOfEarlierCommit: suffix !== '',
        measure: async () => measure(task, launch, await built()),
      })),
    )
  const note = 'The first run in a new browser, from its start until the page has the result.'
  return Object.entries(TASKS).map(([title, task]) => ({ title, note, unit: 'ms', digits: 0, cases: casesOf(task) }))
}

function builtOnce(name: string, makeCopy: () => ProjectCopy): () => Promise<string> {
  let built: Promise<string> | undefined
  const start = async (): Promise<string> => {
    const kept = process.env.SITE_BUILDS
    const folder = kept ? resolve(kept, name) : temporaryFolder('browsers')
    if (!kept) process.once('exit', () => rmSync(folder, { recursive: true, force: true }))
    await buildBook(folder, makeCopy)
    return folder
  }
  return () => (built ??= start())
}

async function measure(task: Task, launch: () => Promise<DrivenBrowser>, folder: string): Promise<number> {
  const server = await serveFolder(folder, BASE, '/offline.js') // the service worker would download the whole book meanwhile
  try {
    const browser = await launch()
    return await task(new DrivenReader(browser), server.address + BASE).finally(() => browser.close())
  } finally {
    await server.close()
  }
}

async function timeRule(reader: DrivenReader, address: string): Promise<number> {
  await reader.visit(`${address}/start.html`)
  await reader.scrollTo('.office-rule')
  await reader.replaceCode('function canDecide(group, cluster) { return group.length > cluster.length / 2 }')
  await sleep(PAUSE_MS)
  const status = (text: string) => elementWith('.office-run strong', text)
  return timeBetween(reader, status('Running'), status('passes every check'), () =>
    reader.click('button', 'Run my code'),
  )
}

/** The page runs the checks after each file's edit. Only the last run, on the whole solution, is timed. */
async function timeChecks(reader: DrivenReader, address: string): Promise<number> {
  await reader.visit(`${address}/05-raft/5.1-election.html`)
  await reader.scrollTo('.your-turn')
  let runMs = 0
  for (const { mine, reference } of findExercise(readBook(root), '5.1').modules) {
    await reader.click('.editor [role=tab]', mine.split('/').at(-1))
    await reader.click('.cm-activeLine', 'unimplemented')
    await reader.sees('.editor', /type error/) // TypeScript has loaded
    await sleep(PAUSE_MS)
    const isRunning = `document.querySelector('.checks.running')`
    const solution = readFileSync(join(root, reference), 'utf8')
    runMs = await timeBetween(reader, isRunning, `!${isRunning}`, () => reader.replaceCode(solution))
  }
  await reader.sees('.checks strong', /All \d+ checks pass/)
  return runMs
}

function timeExample(path: string, id: string): Task {
  return async (reader, address) => {
    const example = `[data-example="${id}"]`
    await reader.visit(address + path)
    await reader.browser.evaluate(`document.querySelector('${example}').closest('details')?.setAttribute('open', '')`)
    await reader.click(`${example} .example-button`)
    await reader.sees(`${example} .cm-line`)
    await sleep(PAUSE_MS)
    const isRunning = `document.querySelector('.example-output.is-running')`
    const runMs = await timeBetween(reader, isRunning, `!${isRunning}`, () => reader.click(`${example} .is-main`))
    await reader.sees('.example-status', 'Same output')
    return runMs
  }
}

/** Does `act`, and returns the time from when the expression `start` holds in the page until `end` does. */
async function timeBetween(
  reader: DrivenReader,
  start: string,
  end: string,
  act: () => Promise<void>,
): Promise<number> {
  await reader.browser.evaluate(`void (window.timed = new Promise((resolve) => {
    let startMs
    new MutationObserver((_changes, observer) => {
      if (startMs === undefined && ${start}) startMs = performance.now()
      if (startMs === undefined || !(${end})) return
      observer.disconnect()
      resolve(performance.now() - startMs)
    }).observe(document.body, { subtree: true, childList: true, characterData: true, attributeFilter: ['class'] })
  }))`)
  await act()
  return Number(await reader.browser.evaluate('window.timed'))
}
