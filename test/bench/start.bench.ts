/** Times `npm start` until it listens and until Chromium shows the first heading, beside an empty VitePress site. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { root } from '../../chapters/commands/files/root.ts'
import { ephemeralPort } from '../harness/ephemeral-ports.ts'
import { temporaryFolder } from '../harness/temporary-folder.ts'
import { extractRelease } from '../released/checkout.ts'
import { LAST_RELEASE } from '../released/releases.ts'
import { launchBrowser } from '../site/browser.ts'
import { copyProject } from '../site/project-copy.ts'
import type { Measured, Table } from './measure.ts'

const BOOK = ['chapters/commands/launch.mjs', '.vitepress/start.mjs']
const VITEPRESS = ['node_modules/vitepress/bin/vitepress.js', 'dev', '--host', '127.0.0.1']

/** Returns the tables. */
export function tables(): readonly Table[] {
  const cases = [
    { name: 'empty VitePress site', measure: () => secondStart(emptySite(), VITEPRESS) },
    { name: 'the book', measure: () => secondStart(copyProject().root, BOOK) },
    {
      name: 'the last release',
      async measure() {
        const release = extractRelease(LAST_RELEASE, ['.vitepress', 'docs', 'test', 'README.md'])
        return release === undefined ? { skipped: 'the git history lacks it' } : secondStart(release, BOOK)
      },
    },
  ].map((each) => ({ ...each, hasOwnProcesses: true }))
  const note = "Each site has been started once, so Vite has bundled its packages. The browser's cache is empty."
  return [{ title: 'Time from npm start to the first heading', note, unit: 's', digits: 2, cases }]
}

function emptySite(): string {
  const folder = temporaryFolder('empty-site')
  mkdirSync(join(folder, '.vitepress'))
  writeFileSync(join(folder, '.vitepress/config.mts'), 'export default {}\n')
  writeFileSync(join(folder, 'start.md'), '# Start\n')
  symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'), 'junction')
  return folder
}

/** Starts the site twice, and then removes its folder. */
async function secondStart(folder: string, args: readonly string[]): Promise<Measured> {
  try {
    await start(folder, args)
    return await start(folder, args)
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

async function start(cwd: string, args: readonly string[]): Promise<Measured> {
  const browser = await launchBrowser()
  const page = await browser.newPage()
  page.setDefaultTimeout(120_000)
  const port = await ephemeralPort()
  const startedMs = performance.now()
  const seconds = (): number => (performance.now() - startedMs) / 1_000
  const env = { ...process.env, NODE_ENV: '', NO_COLOR: '1' }
  const server = spawn(process.execPath, [...args, '--port', `${port}`], {
    cwd,
    env,
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  const ended = once(server, 'exit')
  try {
    await new Promise<void>((resolve, reject) => {
      server.stdout.on('data', (chunk) => String(chunk).includes(`:${port}/`) && resolve())
      server.once('exit', () => reject(new Error(`the server in ${cwd} ended before it listened`)))
    })
    const listening = seconds()
    await page.goto(`http://127.0.0.1:${port}/start.html`)
    await page.locator('h1').waitFor()
    return { figure: seconds(), besides: { 's until it listens': listening } }
  } finally {
    await browser.close()
    server.kill()
    await ended
  }
}
