/** A copy of the project in a temporary folder, for tests that write into it. The installed packages are shared. */
import { cpSync, mkdirSync, mkdtempSync, readdirSync, realpathSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

const root = join(import.meta.dirname, '../..')
const excluded = new Set(['node_modules', '.git', '.progress.json', '.data', '.mine-backups', '.ci'])
const excludedFromSite = new Set(['cache', 'dist', '.temp'])

/** A temporary copy, which the test must remove. */
export interface ProjectCopy {
  readonly root: string
  remove(): void
}

/** Copies the project without its git history, build output and the reader's progress. */
export function copyProject(): ProjectCopy {
  const copy = realpathSync(mkdtempSync(join(tmpdir(), 'quorum-site-')))
  for (const name of readdirSync(root)) {
    if (excluded.has(name)) continue
    const site = join(root, '.vitepress')
    cpSync(join(root, name), join(copy, name), {
      recursive: true,
      filter: (from) => !(from.startsWith(site) && excludedFromSite.has(from.slice(site.length + 1))),
    })
  }
  symlinkSync(realpathSync(join(root, 'node_modules')), join(copy, 'node_modules'), 'dir')
  return { root: copy, remove: () => rmSync(copy, { recursive: true, force: true }) }
}

/** Copies the figures' test site, because VitePress writes into its source folder. The same depth keeps imports valid. */
export function copyFigurePage(): ProjectCopy {
  const cache = join(root, '.vitepress/cache')
  mkdirSync(cache, { recursive: true })
  const copy = mkdtempSync(join(cache, 'figure-'))
  cpSync(join(import.meta.dirname, 'figure-page'), copy, { recursive: true })
  return { root: copy, remove: () => rmSync(copy, { recursive: true, force: true }) }
}
