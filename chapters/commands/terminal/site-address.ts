/**
 * Tells the commands where `npm start` serves the book, so that they can print addresses that a terminal can open. While
 * no site is running, they also print where the page's Markdown is.
 */
import { mkdirSync, readdirSync, readFileSync, realpathSync, statSync, writeFileSync } from 'node:fs'
import { uptime } from 'node:os'
import { join, relative } from 'node:path'
import { lineOfAnchor } from '../contents/headings.ts'

/** The port that `npm start` tries first. */
export const DEFAULT_PORT = 5173

/** Each server leaves a file here. Its name is the port, and its content the process ID. */
const RECORDS = '.vitepress/cache/ports'

/** The room for a line on a screen of 80 columns, if a report indents it. */
const LINE_LENGTH_MAX = 78

/** Where the book is served, or will be once the reader starts it. */
export interface Site {
  /** Such as `http://127.0.0.1:5173`. */
  readonly origin: string
  readonly isRunning: boolean
  /** The book's folder. */
  readonly root: string
}

/** Records that this process serves the book in `root`. The record counts for as long as the process lives. */
export function recordSite(root: string, port: number): void {
  mkdirSync(join(root, RECORDS), { recursive: true })
  writeFileSync(join(root, RECORDS, String(port)), String(process.pid))
}

/** Returns a server of the book in `root`, or the default address if none is running. */
export function findSite(root: string): Site {
  const port = recordedPorts(root).find((each) => isLive(join(root, RECORDS, each)))
  return { origin: `http://127.0.0.1:${port ?? DEFAULT_PORT}`, isRunning: port !== undefined, root }
}

/** Returns the line that must accompany the address of a page such as `/start#top`, or no line if the site is running. */
export function adviceWithoutSite({ isRunning, root }: Site, path: string): readonly string[] {
  if (isRunning) return []
  const source = sourceOf(root, path)
  if (source === undefined) return ['npm start serves the book.']
  const advice = `Or read ${source}. npm start serves the book.`
  return [advice.length <= LINE_LENGTH_MAX ? advice : `Run npm start, or read ${source}`]
}

/** Returns `Read` and the address of a page, and then the place of its Markdown if the site isn't running. */
export function invitationToRead(root: string, path: string): string {
  const site = findSite(root)
  return [`Read ${site.origin}${path}`, ...adviceWithoutSite(site, path)].join('\n')
}

/** Returns a page's file, relative to the folder in which the command was typed, with the line of the path's anchor. */
function sourceOf(root: string, path: string): string | undefined {
  const [page = '', anchor] = path.split('#')
  const file = join('docs', `${page.replace(/\/$/, '/index')}.md`)
  try {
    const markdown = readFileSync(join(root, file), 'utf8')
    const line = anchor === undefined ? undefined : lineOfAnchor(markdown, anchor)
    const typedIn = realpathSync(process.env.INIT_CWD ?? process.cwd()) // npm runs a script in the book's folder
    return relative(typedIn, join(realpathSync(root), file)) + (line === undefined ? '' : `:${line}`)
  } catch {
    return undefined // a missing page must not hide the result of a check
  }
}

function recordedPorts(root: string): readonly string[] {
  try {
    return readdirSync(join(root, RECORDS)).filter((name) => /^\d+$/.test(name))
  } catch {
    return [] // the site has never run here
  }
}

function isLive(record: string): boolean {
  try {
    const bootedAtMs = Date.now() - uptime() * 1_000
    if (statSync(record).mtimeMs < bootedAtMs) return false // another process may have that ID by now
    const pid = Number(readFileSync(record, 'utf8'))
    return pid > 0 && process.kill(pid, 0) // signal 0 only tests whether the process exists
  } catch {
    return false
  }
}
