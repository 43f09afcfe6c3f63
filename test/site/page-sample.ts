/** Chooses the pages that the gate opens in a browser. */
import { join } from 'node:path'
import { root } from '../../chapters/commands/files/root.ts'
import { readText } from '../../chapters/commands/files/text-file.ts'

/**
 * A component, a container, a kind of diagram, the language of a fence, or a page's layout. Figures and scenes don't
 * count, because `figure-layout.test.ts` opens all their pages.
 */
const FEATURE =
  /^<(?!\w+(?:Figure|Scene)\b)[A-Z]\w+|(?<=^:{3,} *)[a-z-]+|^```diagram \w+|^```\w+|^(?:layout|pageClass): .*/gm

/** Returns the `required` paths, and enough others to include every feature that any page uses. */
export function sampleOfPages(paths: readonly string[], required: readonly string[]): readonly string[] {
  const pages = paths.map((path) => ({ path, features: featuresOf(path) }))
  const usersOf = (feature: string) => pages.filter(({ features }) => features.includes(feature))
  const rarestFirst = [...new Set(pages.flatMap(({ features }) => features))]
    .map(usersOf)
    .sort((a, b) => a.length - b.length)
  const sample = new Set(required)
  for (const users of rarestFirst)
    if (users[0] && !users.some(({ path }) => sample.has(path))) sample.add(users[0].path)
  return [...sample]
}

/** A page's folder counts too, because it decides the page's header and navigation. */
function featuresOf(path: string): readonly string[] {
  const source = path.replace(/\/$/, '/index.html').replace(/\.html$/, '.md')
  return [path.replace(/[^/]*$/, ''), ...(readText(join(root, 'docs', source)).match(FEATURE) ?? [])]
}
