/** A line that begins with a block element, such as a page's lead, is raw HTML, in which Markdown is not rendered. */
import { page } from './book.ts'
import { proseLines } from './markdown.ts'
import type { Rule, Violation } from './rule.ts'

const BLOCK_START = /^<(?:p|div|summary|figcaption)[ >]/
const MARKDOWN = /`[^`]+`|\*+\w[^*]*\*+|\[[^\]]+\]\([^)]+\)/

export const noMarkdownInHtml: Rule = {
  name: 'a paragraph in HTML contains no Markdown',
  check: (tree) =>
    tree.matching(page).flatMap((path) =>
      proseLines(tree.text(path)).flatMap(({ number, text }): readonly Violation[] => {
        const markdown = BLOCK_START.test(text) ? MARKDOWN.exec(text)?.[0] : undefined
        if (markdown === undefined) return []
        const problem = `${markdown} is inside HTML, so the page shows its markup`
        return [{ file: path, line: number, problem, instead: 'use <code>, <em>, <strong> or <a>' }]
      }),
    ),
  bad: ['`race`', '**race**', '[race](/b)'].map((markdown) => ({
    files: { 'docs/a.md': `\n<p class="lead">Use ${markdown}.</p>` },
    at: 'docs/a.md:2',
  })),
  good: [{ 'docs/a.md': '<p class="lead">Use <code>race</code>.</p>\n\n<kbd>Esc</kbd> ends `race`.' }],
}
