/**
 * Copies quoted code, output and tasks into the pages, for those who read them as Markdown. The site ignores those
 * copies, but shows the copied values of `page-values.ts`. `npm run fix` runs this file after the formatter, which may
 * change the quoted code.
 */
import { spawnSync } from 'node:child_process'
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { errorMessage } from '#message-passing/error-message'
import { encodingError, invalidUtf8Warning } from '#serialization/bytes/source-encoding'
import { readFence } from '../../.vitepress/markdown/fences.ts'
import { quoteExcerpt } from '../../.vitepress/markdown/minikv-quotes.ts'
import { findTask } from '../../.vitepress/markdown/minikv-task.ts'
import { COPIED_VALUE } from '../../.vitepress/markdown/portable.ts'
import type { Quoted } from '../../.vitepress/markdown/quoted.ts'
import { runMain } from '../../chapters/commands/command-line.ts'
import { TASK_WITH_COPY } from '../../chapters/commands/contents/page-hints.ts'
import { filesBelow } from '../../chapters/commands/files/files.ts'
import { root } from '../../chapters/commands/files/root.ts'
import { matchFileFormat, withLineFeeds } from '../../chapters/commands/files/text-file.ts'
import { backupFor } from '../../chapters/commands/reader-files/backup.ts'
import { valuesOf } from './page-values.ts'

/** Matches a fence up to the next line that begins with as many backticks, or else up to the end of the page. */
const FENCE = /^( *)(`{3,})([^`\n]*)$(.*?)(?:^( *\2[^\n]*)|(?!.))/gms

/** Plain Markdown shows every fold open, so what these quote isn't copied. */
const SOLUTION_FOLD =
  /^(:{3,}) details (?:The solution|Before you use this at work|Two designs|The bug and a fix).*?^\1$/gms

/** A problem in a page's Markdown. Lines count from 1. */
export class PageError extends Error {
  readonly line: number

  constructor(line: number, cause: unknown) {
    super(errorMessage(cause), { cause })
    this.line = line
  }
}

/** Returns a page with current copies. Throws a `PageError` if it leaves a fence open, or names a missing source. */
export function withCopies(markdown: string, values = valuesOf(root)): string {
  return withQuotes(markdown).replace(COPIED_VALUE, (copy, name: string) => {
    try {
      return `<!-- value ${name} -->${values(name)}<!-- /value -->`
    } catch (cause) {
      throw new PageError(markdown.slice(0, markdown.indexOf(copy)).split('\n').length, cause)
    }
  })
}

function withQuotes(markdown: string): string {
  const folds = [...markdown.matchAll(SOLUTION_FOLD)]
  const blocks = [...markdown.matchAll(FENCE), ...markdown.matchAll(TASK_WITH_COPY)].sort((a, b) => a.index - b.index)
  let result = ''
  let end = 0
  for (const block of blocks) {
    if (block.index < end) continue // a task inside a fence is only an example
    result += markdown.slice(end, block.index)
    end = block.index + block[0].length
    try {
      result += block[0].startsWith(':') ? filledTask(block) : filledFence(block, isInside(block, folds))
    } catch (cause) {
      throw new PageError(markdown.slice(0, block.index).split('\n').length, cause)
    }
  }
  return result + markdown.slice(end)
}

function isInside({ index }: RegExpExecArray, folds: readonly RegExpExecArray[]): boolean {
  return folds.some((fold) => fold.index < index && index < fold.index + fold[0].length)
}

function filledFence(fence: RegExpExecArray, isSolution: boolean): string {
  const [whole, indent = '', ticks = '', firstLine = '', , lastLine = ''] = fence
  // The body of an unclosed fence is the author's prose, which must not be overwritten.
  if (!/^`+$/.test(lastLine.trim())) {
    const which = firstLine === '' ? 'this fence, or the one before it,' : `the fence "${firstLine}"`
    throw new Error(`${which} is not closed: end it with a line of ${ticks}`)
  }
  const quoted = readFence(root, firstLine)
  if (quoted === undefined) return whole
  const copy = copyOf(quoted, isSolution)
  if (/^ *(?:```|:::)/m.test(copy)) throw new Error(`${quoted.file} has a line that would end a fence or a fold`)
  return `${ticks}${firstLine}\n${copy}\n${ticks}`.replace(/^(?=.)/gm, indent)
}

/** minikv's listings are solutions too, and the files in `chapters/` are the reader's to edit. */
function copyOf({ kind, file, text, caption, diff }: Quoted, isSolution: boolean): string {
  const pointer = `// Shown on the site, from ${file}`
  if (isSolution) return pointer
  if (kind === 'output') return text.replace(/[ \t]+$/gm, '') // editors remove such spaces from a page
  if (diff !== undefined) return `// ${file}\n${diff}`
  if (kind === 'step' || file.startsWith('chapters/')) return pointer
  return `// ${caption}\n${text}`
}

function filledTask([, opening = '', checkpoint = '', file = '']: RegExpExecArray): string {
  const { goal, names, clauses, context } = findTask(checkpoint, file)
  const paragraphs = [
    `**You write \`${file}\`. ${goal}**`,
    `\`\`\`ts\n${quoteExcerpt(root, [checkpoint, file, ...names], 'signatures').text}\n\`\`\``,
    clauses.map(({ text }) => `- ${text}`).join('\n'),
    context,
    `Check it with \`npm run minikv check ${checkpoint}\`.`,
  ]
  return `${opening}${paragraphs.join('\n\n').replace(/^.*/gm, (line) => `> ${line}`.trimEnd())}\n\n`
}

/** Updates the pages below a folder, and returns the paths of those that changed. If it throws, none has changed. */
export function writeCopies(folder: string, beforeWrite?: (page: string) => void): readonly string[] {
  const values = valuesOf(root)
  const changed = new Map<string, string>()
  for (const page of filesBelow(folder, '.md')) {
    const path = join(folder, page)
    const bytes = readFileSync(path)
    const unreadable = encodingError(path, bytes) ?? invalidUtf8Warning(path, bytes)
    if (unreadable !== undefined) throw new Error(unreadable)
    const before = withLineFeeds(String(bytes))
    try {
      const after = withCopies(before, values)
      if (after !== before) changed.set(page, matchFileFormat(String(bytes), after))
    } catch (cause) {
      throw cause instanceof PageError ? new Error(`${path}:${cause.line}: ${cause.message}`, { cause }) : cause
    }
  }
  for (const page of changed.keys()) beforeWrite?.(page)
  for (const [page, text] of changed) writeFileSync(join(folder, page), text)
  return [...changed.keys()]
}

/** Copies a file into `.mine-backups/`, unless the last commit has its text. Returns the backup's path in the book. */
export function backUpUncommitted(book: string, file: string): string | undefined {
  const committed = spawnSync('git', ['show', `HEAD:./${file}`], { cwd: book, encoding: 'utf8' })
  const text = readFileSync(join(book, file), 'utf8')
  if (committed.status === 0 && withLineFeeds(committed.stdout) === withLineFeeds(text)) return undefined
  const backup = backupFor(book, `.mine-backups/${file}`)
  mkdirSync(dirname(join(book, backup)), { recursive: true })
  copyFileSync(join(book, file), join(book, backup))
  return backup
}

if (process.argv[1] === import.meta.filename) {
  runMain(async () => {
    const written = writeCopies(join(root, 'docs'), (page) => {
      const backup = backUpUncommitted(root, `docs/${page}`) // a copy may contain a reader's notes
      if (backup !== undefined) console.log(`docs/${page} has uncommitted edits, so its old text is kept in ${backup}`)
    })
    for (const page of written) console.log(`docs/${page} written`)
    return 0
  })
}
