/** The addresses that the commands print. */
import { mkdirSync, rmSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs'
import { dirname, join, sep } from 'node:path'
import { afterEach, expect, onTestFinished, test, vi } from 'vitest'
import { pageOfRun } from '../../.vitepress/dev-server/run-links.ts'
import { pathOfExercise, readBook } from '../../chapters/commands/contents/exercises.ts'
import { root } from '../../chapters/commands/files/root.ts'
import { DEBUGGING } from '../../chapters/commands/minikv/checking/print.ts'
import { pathOf } from '../../chapters/commands/minikv/find-step.ts'
import { CHECKPOINTS } from '../../chapters/commands/minikv/steps.ts'
import {
  adviceWithoutSite,
  findSite,
  invitationToRead,
  recordSite,
} from '../../chapters/commands/terminal/site-address.ts'
import { temporaryFolder } from '../harness/temporary-folder.ts'

const NO_SITE = { origin: 'http://127.0.0.1:5173', isRunning: false }
/** Larger than any process ID. */
const NO_PROCESS = String(2 ** 31 - 2)

function emptyBook(): string {
  const book = temporaryFolder('site-address')
  onTestFinished(() => rmSync(book, { recursive: true }))
  return book
}

function bookWith(page: string, markdown: string): string {
  const book = emptyBook()
  mkdirSync(dirname(join(book, 'docs', page)), { recursive: true })
  writeFileSync(join(book, 'docs', page), markdown)
  vi.stubEnv('INIT_CWD', book)
  return book
}

/** Returns the line that follows a page's address, with `/` in its path on every platform. */
function adviceOn(book: string, path: string): string {
  return adviceWithoutSite({ ...NO_SITE, root: book }, path)
    .join('')
    .replaceAll(sep, '/')
}

afterEach(() => vi.unstubAllEnvs())

test('an address has the port of the running site, and without a site it comes with the file of the page', () => {
  const book = bookWith('start.md', '# Start')
  expect(invitationToRead(book, '/start')).toBe(
    `Read http://127.0.0.1:5173/start\nOr read ${join('docs', 'start.md')}. npm start serves the book.`,
  )
  recordSite(book, 8080)
  expect(invitationToRead(book, '/start')).toBe('Read http://127.0.0.1:8080/start')
})

test.each([
  ['step-1', ':3'],
  ['rule', ':4'],
  ['the-log-file', ':5'],
  ['own', ':6'],
  ['unknown', ''],
])('the anchor %s becomes the line "%s", also in a page with CRLF', (anchor, line) => {
  const headings = ['# A', '## Ten <a id="step-10"></a>', '## One <a id="step-1"></a>']
  const page = [...headings, '<span id="rule"></span>Text', '### The `log` file', '## Other {#own}', '']
  const book = bookWith('01-a/index.md', page.join('\r\n'))
  expect(adviceOn(book, `/01-a/#${anchor}`)).toBe(`Or read docs/01-a/index.md${line}. npm start serves the book.`)
})

test('the file of a page opens from the folder in which the command was typed, even if the book is behind a link', () => {
  const book = bookWith('start.md', '# Start')
  const link = join(emptyBook(), 'link')
  symlinkSync(book, link, 'junction')
  mkdirSync(join(book, 'chapters/minikv'), { recursive: true })
  vi.stubEnv('INIT_CWD', join(book, 'chapters/minikv'))
  expect(adviceOn(link, '/start#start')).toContain(' ../../docs/start.md:1. ')
})

test('a page that the reader has deleted is not offered', () => {
  expect(adviceOn(emptyBook(), '/start')).toBe('npm start serves the book.')
})

test("every checkpoint has a line and every lesson a file, which fit in 80 columns from minikv's folder", () => {
  vi.stubEnv('INIT_CWD', join(root, 'chapters/minikv'))
  const steps = [...CHECKPOINTS.map(pathOf), DEBUGGING].map((path) => adviceOn(root, path))
  const lessons = readBook(root).flatMap(({ exercises }) =>
    exercises.map((each) => adviceOn(root, pathOfExercise(each))),
  )
  expect(steps.filter((line) => !/\.md:\d/.test(line) || line.length > 80)).toEqual([])
  expect(lessons.filter((line) => !line.includes('.md') || `  ${line}`.length > 80)).toEqual([])
})

test.each([NO_PROCESS, '', '0', '-1', 'text'])('a record with the process ID %j hides no running site', (content) => {
  const book = emptyBook()
  recordSite(book, 8080)
  writeFileSync(join(book, '.vitepress/cache/ports/8080'), content)
  expect(findSite(book)).toMatchObject(NO_SITE)
  recordSite(book, 8081)
  expect(findSite(book).origin).toBe('http://127.0.0.1:8081')
})

test('a record from before the machine started does not count', () => {
  const book = emptyBook()
  recordSite(book, 8080)
  utimesSync(join(book, '.vitepress/cache/ports/8080'), 1, 1)
  expect(findSite(book)).toMatchObject(NO_SITE)
})

test('the address of every checkpoint fits in 80 columns, on any port', () => {
  const book = emptyBook()
  recordSite(book, 65_535)
  const lines = CHECKPOINTS.map((step) => invitationToRead(book, pathOf(step)))
  expect(lines.filter((line) => line.length > 80)).toEqual([])
})

test('a run opens in its checkpoint’s playground if that can repeat it, and otherwise in the replay', () => {
  const [book, name] = [emptyBook(), 'minikv-5b.4-a-gap-seed-1']
  expect(pageOfRun(book, name)).toBe(`/replay.html?run=${name}`)
  mkdirSync(join(book, '.data/replays'), { recursive: true })
  writeFileSync(join(book, '.data/replays', `${name}.run.json`), '{}')
  expect(pageOfRun(book, name)).toBe(`/05-raft/minikv-repair.html?check=${name}`)
})
