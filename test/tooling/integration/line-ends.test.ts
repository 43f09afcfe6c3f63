/** The book's tools behave the same in a checkout with CRLF line endings, which an archive or an editor may produce. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { readFence } from '../../../.vitepress/markdown/fences.ts'
import { findExercise, readBook } from '../../../chapters/commands/contents/exercises.ts'
import { filesBelow } from '../../../chapters/commands/files/files.ts'
import { helpForExercise } from '../../../chapters/commands/hint/page-help.ts'
import { readSolution } from '../../../chapters/commands/learn/solution.ts'
import { isPristine } from '../../../chapters/commands/reader-files/stub.ts'
import { resetExercise } from '../../../chapters/commands/reset.ts'
import { compareStubs } from '../../../chapters/commands/stubs.ts'
import { TemporaryClone } from '../../harness/temporary-clone.ts'

const root = join(import.meta.dirname, '../../..')
const mine = 'chapters/01-message-passing/channel.ts'
const clone = new TemporaryClone({ without: ['test'] })
for (const folder of ['chapters', 'solutions', 'docs']) {
  for (const file of filesBelow(join(clone.root, folder))) {
    const path = `${folder}/${file}`
    clone.write(path, clone.read(path).replaceAll('\n', '\r\n'))
  }
}
afterAll(() => clone[Symbol.dispose]())

const exerciseIn = (folder: string) => findExercise(readBook(folder), '1.1')

test('titles, reading paths, hints and solutions are the same', () => {
  const read = (folder: string) => {
    const book = readBook(folder).map(({ exercises }) => exercises.map(({ title, way }) => [title, way]))
    const exercise = exerciseIn(folder)
    return { book, hints: helpForExercise(folder, exercise, 'press s').hints, solution: readSolution(folder, exercise) }
  }
  expect(read(clone.root)).toEqual(read(root))
  expect(read(clone.root).hints).toHaveLength(3)
})

test.each(['quote', 'signatures'])('a page quotes the same code: %s', (kind) => {
  const quoted = (folder: string, names: string) => readFence(folder, `ts ${kind} #message-passing/channel ${names}`)
  for (const names of ['', 'Channel', 'Channel.trySend']) expect(quoted(clone.root, names)).toEqual(quoted(root, names))
})

test('every stub is up to date', () => {
  expect(compareStubs(clone.root).filter(({ state }) => state !== 'in step')).toEqual([])
})

test('a reset keeps the file’s line endings', () => {
  const exercise = exerciseIn(clone.root)
  const stub = clone.read(mine)
  for (const [lineEnd, label] of [
    ['\r\n', 'CRLF'],
    ['\n', 'LF'],
  ] as const) {
    clone.write(mine, `// my work${lineEnd}// on it${lineEnd}`)
    resetExercise(clone.root, exercise)
    expect(clone.read(mine), label).toBe(stub.replaceAll('\r\n', lineEnd))
    expect(isPristine(clone.read(mine))).toBe(true)
  }
})

test('a byte-order mark does not count as an edit', () => {
  writeFileSync(join(clone.root, mine), `\uFEFF${clone.read(mine)}`)
  expect(resetExercise(clone.root, exerciseIn(clone.root))).toEqual([
    expect.stringContaining(`${mine} is unedited: nothing to reset`),
  ])
})
