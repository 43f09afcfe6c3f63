/** Tests how the editor finds positions in failure messages, where it opens a file, and which line breaks it reflows. */
import { expect, test } from 'vitest'
import { splitAtPositions } from '../../.vitepress/theme/components/failure-links.ts'
import { findSoftBreaks } from '../../.vitepress/theme/editor/comment-reflow.ts'
import { openingOffsetOf } from '../../.vitepress/theme/editor/navigation.ts'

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

test('a file of minikv opens at the current task, and never at a later checkpoint’s stub', () => {
  const later = "export function close() {\n  throw new Error('TODO 1b.10: write close in channel.ts')\n}\n"
  const task = { checkpoint: '1b.1', name: 'send' }
  const opening = (body: string) => {
    const text = `${later}export function send() {\n  ${body}\n}\n`
    return text.slice(openingOffsetOf(text, task))
  }
  expect(opening("log()\n  throw new Error('TODO 1b.1: write send in channel.ts')")).toMatch(/^throw .*1b\.1:/)
  expect(opening('return true')).toMatch(/^return true/)
  expect(openingOffsetOf(later, undefined)).toBeUndefined()
})
