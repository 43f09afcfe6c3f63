/** A line-based Markdown reader that finds prose, fences, links and anchors. */

import { slugOf, splitHeading } from '../../chapters/commands/contents/headings.ts'
import type { Line } from './tree.ts'

export interface Fence {
  /** The text after the opening backticks, which begins with the language. */
  readonly info: string
  readonly lines: readonly Line[]
}

/** Returns the lines outside code fences. */
export function proseLines(text: string): readonly Line[] {
  return splitAtFences(text).prose
}

/** Returns the code fences, in order. */
export function fencesOf(text: string): readonly Fence[] {
  return splitAtFences(text).fences
}

function splitAtFences(text: string): { prose: readonly Line[]; fences: readonly Fence[] } {
  const prose: Line[] = []
  const fences: { info: string; lines: Line[] }[] = []
  let closing: string | undefined
  for (const [index, line] of text.split('\n').entries()) {
    const [, ticks, rest = ''] = /^\s*(`{3,}|~{3,})(.*)$/.exec(line) ?? []
    if (closing !== undefined) {
      if (ticks?.startsWith(closing) && rest.trim() === '') closing = undefined
      else fences.at(-1)?.lines.push({ number: index + 1, text: line })
    } else if (ticks !== undefined) {
      closing = ticks
      fences.push({ info: rest.trim(), lines: [] })
    } else {
      prose.push({ number: index + 1, text: line })
    }
  }
  return { prose, fences }
}

/** Returns the targets of the links and images in a line. */
export function linksIn(line: string): readonly string[] {
  const said = line.replace(/`[^`]*`/g, '')
  const written = [...said.matchAll(/\]\(\s*<?([^)\s>]+)>?[^)]*\)/g)]
  const tags = [...said.matchAll(/(?<![:\w-])(?:href|src)="([^"{]+)"/g)]
  return [...written, ...tags].map((match) => match[1] ?? '')
}

/** A heading, with the anchor that it declares, and those that the site and a git host derive from its title. */
export interface Heading {
  readonly line: Line
  /** The number signs. */
  readonly marks: string
  readonly title: string
  readonly id: string | undefined
  readonly siteSlug: string
  readonly gitHostSlug: string
}

/** Returns the headings outside code fences. */
export function headingsOf(text: string): readonly Heading[] {
  const [onSite, onGitHost] = [new Set<string>(), new Set<string>()]
  return proseLines(text).flatMap((line) => {
    const [, marks = '', heading] = /^(#{1,6})\s+(.+?)\s*$/.exec(line.text) ?? []
    if (heading === undefined) return []
    const { title, id } = splitHeading(heading)
    const [siteSlug, gitHostSlug] = [unused(slugOf(title), onSite), unused(gitHostSlugOf(title), onGitHost)]
    onSite.add(id ?? siteSlug)
    onGitHost.add(gitHostSlug)
    return [{ line, marks, title, id, siteSlug, gitHostSlug }]
  })
}

/** Returns a page's anchors on the site, in order: those of its headings, and each HTML element's `id`. */
export function anchorsOf(text: string): ReadonlySet<string> {
  return collectAnchors(text, ({ id, siteSlug }) => [id ?? siteSlug])
}

/** Returns the anchors that a link can rely on where a git host shows the file. */
export function gitHostAnchorsOf(text: string): ReadonlySet<string> {
  return collectAnchors(text, ({ id, gitHostSlug }) => (id === undefined ? [gitHostSlug] : []))
}

/** A component's `id` is a prop, and no anchor. */
function collectAnchors(text: string, ofHeading: (heading: Heading) => readonly string[]): ReadonlySet<string> {
  const headings = new Map(headingsOf(text).map((heading) => [heading.line.number, ofHeading(heading)]))
  return new Set(
    proseLines(text).flatMap(({ number, text: line }) => [
      ...Array.from(line.matchAll(/(?<!<[A-Z][^>]*)\bid="([^"]+)"/g), ([, id = '']) => id),
      ...(headings.get(number) ?? []),
    ]),
  )
}

/** Makes a slug unique: the second heading with the same text gets `-1`, and the third `-2`. */
function unused(slug: string, anchors: ReadonlySet<string>): string {
  if (!anchors.has(slug)) return slug
  let count = 1
  while (anchors.has(`${slug}-${count}`)) count++
  return `${slug}-${count}`
}

/** The anchor that GitHub gives to a heading. It drops the punctuation for which VitePress writes a hyphen. */
function gitHostSlugOf(heading: string): string {
  return heading
    .replace(/\[([^\]]*)\]\([^)]*\)/g, '$1')
    .replace(/(`[^`]*`)|<[^>]*>/g, '$1')
    .toLowerCase()
    .replace(/[^\p{L}\p{M}\p{N} _-]/gu, '')
    .replaceAll(' ', '-')
}
