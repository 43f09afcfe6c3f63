/**
 * Builds the book and the figures' test site once for all browser tests, and serves both during the run. The book is
 * served under a base path, as published sites often are. `SITE_BUILDS` names a folder that keeps the builds for later
 * runs.
 */
import { execFile } from 'node:child_process'
import { existsSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { promisify } from 'node:util'
import type { TestProject } from 'vitest/node'
import { V8_FLAGS } from '../harness/v8-flags.ts'
import { copyFigurePage, copyProject, type ProjectCopy } from './project-copy.ts'
import { serveFolder } from './static-server.ts'

declare module 'vitest' {
  interface ProvidedContext {
    /** The URL of the book, and the folder with its files. */
    builtSite: { readonly address: string; readonly folder: string }
    builtFigures: { readonly address: string; readonly folder: string }
  }
}

/** The path under which the book is served. */
export const BASE = '/shelf/quorum'
const launcher = join(import.meta.dirname, '../../chapters/commands/launch.mjs')

/** Vitest's global setup. Returns the teardown function. */
export async function setup(project: TestProject): Promise<() => Promise<void>> {
  const kept = process.env.SITE_BUILDS
  const folder = kept ? resolve(kept) : mkdtempSync(join(tmpdir(), 'quorum-builds-'))
  const [site, figures] = await buildSites(folder)
  const servers = await Promise.all([serveFolder(site, BASE), serveFolder(figures)])
  const [siteServer, figureServer] = servers
  project.provide('builtSite', { address: siteServer.address + BASE, folder: site })
  project.provide('builtFigures', { address: figureServer.address, folder: figures })
  return async () => {
    await Promise.all(servers.map((server) => server.close()))
    if (!kept) rmSync(folder, { recursive: true, force: true })
  }
}

/** Builds both sites into subfolders of `folder`, and returns those. */
export async function buildSites(folder: string): Promise<readonly [site: string, figures: string]> {
  const [site, figures] = [join(folder, 'book'), join(folder, 'figures')]
  await Promise.all([buildBook(site), build(copyFigurePage, figures)])
  return [site, figures]
}

/** Builds the book, to be served under `BASE`. */
export function buildBook(folder: string, makeCopy = copyProject): Promise<void> {
  return build(makeCopy, folder, '--base', `${BASE}/`, '--origin', 'https://book.example')
}

/** Builds a copy as `npm run site` does, unless the folder has a build. Rejects with VitePress's output. */
export async function build(makeCopy: () => ProjectCopy, folder: string, ...flags: readonly string[]): Promise<void> {
  if (existsSync(join(folder, 'hashmap.json'))) return // VitePress writes it after the pages
  const { root, remove } = makeCopy()
  const args = [
    ...V8_FLAGS,
    launcher,
    'node_modules/vitepress/bin/vitepress.js',
    'build',
    root,
    '--outDir',
    folder,
    ...flags,
  ]
  await promisify(execFile)(process.execPath, args, { cwd: root, env: { ...process.env, VITEST: '' } }).finally(remove)
}
