/** Reads the headings of pages, which may end with an anchor. */

/** A git host knows only the first form, `<a id="x"></a>`. VitePress's own is `{#x}`. */
const ANCHOR = / +(?:<a id="([^"]+)"><\/a>|\{#([^\s}]+)\})$/

/** Separates a heading's text from the ID of its anchor. */
export function splitHeading(heading: string): { readonly title: string; readonly id: string | undefined } {
  const [, inHtml, inBraces] = ANCHOR.exec(heading.trim()) ?? []
  return { title: heading.trim().replace(ANCHOR, ''), id: inHtml ?? inBraces }
}

/** Returns the text of a page's first-level heading. */
export function titleOf(markdown: string): string | undefined {
  const heading = /^# (.+)$/m.exec(markdown)?.[1]
  return heading === undefined ? undefined : splitHeading(heading).title
}

/** Returns the number of the first line that has this anchor, as an element's ID or as a heading's. */
export function lineOfAnchor(markdown: string, anchor: string): number | undefined {
  const index = markdown.split('\n').findIndex((line) => line.includes(` id="${anchor}"`) || anchorOf(line) === anchor)
  return index === -1 ? undefined : index + 1
}

function anchorOf(line: string): string | undefined {
  const heading = /^#{1,6} (.+)/.exec(line)?.[1]
  if (heading === undefined) return undefined
  const { title, id } = splitHeading(heading)
  return id ?? slugOf(title)
}

/** Returns the anchor that VitePress gives to a heading without an ID. */
export function slugOf(heading: string): string {
  const text = heading
    .replace(/`([^`]*)`/g, '$1')
    .replace(/\[([^\]]*)\]\([^)]*\)/g, '$1')
    .replace(/<[^>]*>/g, '')
    .replace(/[*_]{1,2}(\S.*?\S|\S)[*_]{1,2}/g, '$1')
  return text
    .normalize('NFKD')
    .replace(/[\u0300-\u036f]/g, '')
    .replace(/[\s~`!@#$%^&*()\-_+=[\]{}|\\;:"'“”‘’<>,.?/]+/g, '-')
    .replace(/^-+|-+$/g, '')
    .replace(/^(\d)/, '_$1')
    .toLowerCase()
}
