/** Access to the sites that `builds.ts` built for this test run. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { inject } from 'vitest'
import { movedPages } from '../../.vitepress/redirects.ts'
import type {} from './builds.ts' // declares the provided values

/** A built site that is being served. */
export interface BuiltSite {
  /** The base URL, without a trailing slash. */
  readonly address: string
  /** The path of every page, such as `'/01-message-passing/1.1-channel.html'`. Redirects are excluded. */
  readonly pages: readonly string[]
  /** Returns a URL's path within the book, or `undefined` for a URL outside it. */
  pathOf(address: string): string | undefined
  /** Returns the gzipped size of the file at a URL, in bytes. */
  compressedSize(address: string): number
}

/** Returns the built book. */
export function builtSite(): BuiltSite {
  const { address, folder } = inject('builtSite')
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' })
  const others = ['/404', ...Object.keys(movedPages)].map((path) => join(`.${path}.html`))
  const pages = names.filter((name) => name.endsWith('.html') && !others.includes(name))
  const pathOf = (url: string) =>
    url.startsWith(`${address}/`) ? new URL(url).pathname.slice(new URL(address).pathname.length) : undefined
  return {
    address,
    pathOf,
    pages: pages.sort().map((name) => `/${name.replaceAll('\\', '/').replace(/(^|\/)index\.html$/, '$1')}`),
    compressedSize: (url) => gzipSync(readFileSync(join(folder, pathOf(url) ?? ''))).length,
  }
}

/** Returns the site in `figure-page`, which has a page for each figure and one that runs checks. */
export function builtFigures(): Pick<BuiltSite, 'address'> {
  return inject('builtFigures')
}
