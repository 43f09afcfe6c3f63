/** The copies of code, output and tasks that `npm run fix` writes into the pages. */
import { execFileSync } from 'node:child_process'
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { TASKS } from '#minikv-checks/tasks/tasks'
import { RATES, readingMinutesOf } from '../../.vitepress/estimates.ts'
import { bodiesToWrite, linesOfCode } from '../../.vitepress/line-counts.ts'
import { quoteExcerpt } from '../../.vitepress/markdown/minikv-quotes.ts'
import { expandTasks } from '../../.vitepress/markdown/minikv-task.ts'
import { readBook } from '../../chapters/commands/contents/exercises.ts'
import { filesBelow } from '../../chapters/commands/files/files.ts'
import { root } from '../../chapters/commands/files/root.ts'
import { readText } from '../../chapters/commands/files/text-file.ts'
import { backUpUncommitted, withCopies, writeCopies } from '../generated/page-copies.ts'
import { temporaryFolder } from '../harness/temporary-folder.ts'

const OUTPUT = '```text golden 01-message-passing/overrun.txt 1\n```\n'
const CODE = '```ts signatures #message-passing/channel Channel.trySend\n```\n'
const HINTS = ['Hint 1: where to look', 'Hint 2: what to do']
  .map((title) => `<details><summary>${title}</summary>\n\n> A hint that is a block quote.\n\nMore.\n\n</details>`)
  .join('\n\n')
const TASK = `::: task 2b record.ts\n${HINTS}\n:::\n`
const PAGE = `# Title\n\n${OUTPUT}\nProse.\n\n${CODE}\n${TASK}`

function folderWith(pages: Record<string, string | Buffer>) {
  const folder = temporaryFolder('page-copies')
  onTestFinished(() => rmSync(folder, { recursive: true }))
  for (const [name, text] of Object.entries(pages)) writeFileSync(join(folder, name), text)
  return folder
}

test('a page gets its output, its code and its task, and keeps its prose', () => {
  const page = withCopies(PAGE)
  expect(page).toContain(`\n${readText(join(root, 'test/01-message-passing/golden/overrun.txt')).split('\n')[0]}\n`)
  expect(page).toContain('trySend(')
  expect(page).toContain('> **You write `record.ts`.')
  expect(page.split('\n')).toEqual(expect.arrayContaining(PAGE.split('\n')))
})

test('a page gets the current text of a value, which does not change its estimate', () => {
  const page = 'It takes <!-- value rates.minutesPerLine -->an old text<!-- /value --> minutes.'
  expect(withCopies(page)).toBe(page.replace('an old text', String(RATES.minutesPerLine)))
  expect(readingMinutesOf(withCopies(page))).toBe(readingMinutesOf(page))
})

test('each uncommitted version of a page is backed up before its copies are replaced', () => {
  const noted = (note: string) => withCopies(PAGE).replace('trySend(', `/* ${note} */ trySend(`)
  const folder = folderWith({ 'a.md': noted('committed') })
  const git = (...args: readonly string[]) => execFileSync('git', args, { cwd: folder })
  git('init', '--quiet')
  git('add', 'a.md')
  git('-c', 'user.name=test', '-c', 'user.email=test@localhost', 'commit', '--quiet', '--message', 'Begin')
  const backups: (string | undefined)[] = []
  for (const note of ['committed', 'first', 'second']) {
    writeFileSync(join(folder, 'a.md'), noted(note))
    writeCopies(folder, (page) => backups.push(backUpUncommitted(folder, page)))
  }
  const texts = backups.map((backup) => backup && readText(join(folder, backup)))
  expect(texts).toEqual([undefined, noted('first'), noted('second')])
})

test('the site and the estimates ignore the copies', () => {
  expect(expandTasks(withCopies(TASK))).toBe(expandTasks(TASK))
  expect(readingMinutesOf(withCopies(PAGE))).toBe(readingMinutesOf(PAGE))
})

test.each([
  ['LF', (text: string) => text],
  ['CRLF and a byte-order mark', (text: string) => `\uFEFF${text.replaceAll('\n', '\r\n')}`],
])('a page with %s keeps its format, and a second run changes nothing', (_format, saved) => {
  const folder = folderWith({ 'a.md': saved(PAGE) })
  expect(writeCopies(folder)).toEqual(['a.md'])
  expect(readFileSync(join(folder, 'a.md'), 'utf8')).toBe(saved(withCopies(PAGE)))
  expect(writeCopies(folder)).toEqual([])
})

test.each([
  ['an unclosed fence', Buffer.from(PAGE.replace('```\n', '')), /b\.md:3: the fence "text golden .*" is not closed/],
  ['an unclosed last fence', Buffer.from('# Title\n```sh\nls'), /b\.md:2: the fence "sh" is not closed/],
  ['an unknown task', Buffer.from(`${CODE}::: task 2b no.ts\nHint.\n:::`), /b\.md:3: .* no task for no\.ts/],
  ['UTF-16', Buffer.from(PAGE, 'utf16le'), /b\.md is saved as UTF-16/],
  ['Windows-1252', Buffer.from(`Café\n${PAGE}`, 'latin1'), /b\.md, line 1, has a character/],
])('%s is reported with its place, and no page changes', (_problem, bytes, message) => {
  const folder = folderWith({ 'a.md': PAGE, 'b.md': bytes })
  expect(() => writeCopies(folder)).toThrow(message)
  expect(readFileSync(join(folder, 'a.md'), 'utf8')).toBe(PAGE)
  expect(readFileSync(join(folder, 'b.md'))).toEqual(bytes)
})

test('an unclosed fence is rejected, whichever blocks follow it', () => {
  const blocks = [
    '',
    'Prose.\n',
    OUTPUT,
    TASK,
    '```\nplain\n```\n',
    '  ```sh\n  ls\n  ```\n',
    `\`\`\`\`md\n${OUTPUT}\`\`\`\`\n`,
  ]
  for (const rest of blocks.flatMap((first) => blocks.map((second) => first + second))) {
    expect(withCopies(withCopies(OUTPUT + rest))).toBe(withCopies(OUTPUT + rest))
    expect(() => withCopies(OUTPUT.replace('```\n', 'Prose.\n') + rest), rest).toThrow('is not closed')
  }
})

test('no copy has the body of a function that the reader writes', () => {
  const unindented = (text: string) => text.replace(/^[> ]+/gm, '')
  const exercises = readBook(root).flatMap((chapter) => chapter.exercises)
  const answers = [
    ...exercises.flatMap((exercise) => bodiesToWrite(root, exercise)).filter((body) => linesOfCode(body) > 1),
    ...TASKS.map(({ checkpoint, file, names }) => quoteExcerpt(root, [checkpoint, file, ...names], 'whole').text),
  ].map(unindented)
  expect(answers.length).toBeGreaterThan(exercises.length + TASKS.length)
  const exposed = filesBelow(join(root, 'docs'), '.md').flatMap((page) => {
    const text = unindented(readText(join(root, 'docs', page)))
    const designs = text.match(/^\/\/ (?:solutions\/challenges\/designs|test\/alternatives)\/.*/gm) ?? []
    return [...designs, ...answers.filter((answer) => text.includes(answer))].map((answer) => `${page}: ${answer}`)
  })
  expect(exposed).toEqual([])
})
