/** Tests how the editor finds positions in failure messages, and which line breaks it reflows. */
import { expect, test } from 'vitest'
import { splitAtPositions } from '../../.vitepress/theme/components/failure-links.ts'
import { findSoftBreaks } from '../../.vitepress/theme/editor/comment-reflow.ts'

test('a failure message is split at each source position, and no text is lost', () => {
  const message = 'a syntax error in chapters/01-a/b.ts, line 3, column 7: x\n  the check: test/01-a/1.1-b.test.ts:12'
  const pieces = splitAtPositions(message)
  expect(pieces.map(({ text }) => text).join('')).toBe(message)
  expect(pieces.flatMap(({ position }) => position ?? [])).toMatchObject([
    { path: 'chapters/01-a/b.ts', line: 3, column: 7 },
    { path: 'test/01-a/1.1-b.test.ts', line: 12 },
  ])
})

test('a comment that is too wide is reflowed by paragraph, and its lists, code and tags keep their lines', () => {
  const full = 'word '.repeat(14).trim()
  const comment = (...lines: string[]) => `/**\n${lines.map((line) => ` * ${line}`.trimEnd()).join('\n')}\n */\n`
  const text = comment(full, 'end.', '', full, `- ${full}`, '  item', '', `    ${full}`, `    ${full}`, full, '@tag')
  const reflowed = (columns: number) =>
    findSoftBreaks(text, columns).reduceRight((rest, { from, to }) => `${rest.slice(0, from)} ${rest.slice(to)}`, text)
  expect(reflowed(80)).toBe(text)
  expect(reflowed(40)).toBe(
    comment(`${full} end.`, '', full, `- ${full} item`, '', `    ${full}`, `    ${full}`, full, '@tag'),
  )
})
