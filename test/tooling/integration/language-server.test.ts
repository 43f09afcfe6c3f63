/** Tests the editor's TypeScript project on the book's real modules. */
import { join } from 'node:path'
import ts from 'typescript'
import { expect, test } from 'vitest'
import {
  packagesOf,
  readBookSources,
  readLibrary,
  readNodeLibrary,
} from '../../../.vitepress/editor-assets/contents.ts'
import type { StubFile } from '../../../.vitepress/stub-files.ts'
import { diagnostics } from '../../../.vitepress/theme/editor/typescript/features.ts'
import { Project } from '../../../.vitepress/theme/editor/typescript/project.ts'
import {
  type ExerciseModule,
  findExercise,
  readBook,
  runsInBrowser,
} from '../../../chapters/commands/contents/exercises.ts'
import { readText } from '../../../chapters/commands/files/text-file.ts'
import { taggedParts } from '../../../chapters/commands/reader-files/stub.ts'
import { gateRuns } from '../../harness/exhaustive.ts'
import { RECENT_BUILT_INS } from './recent-built-ins.ts'

const root = join(import.meta.dirname, '../../..')
const book = readBookSources(root)
const modules = readBook(root).flatMap(({ exercises }) =>
  exercises.filter(runsInBrowser).flatMap((exercise) => exercise.modules),
)

test('the sources that the editor downloads contain no exercise’s solution', () => {
  expect(book.redacted.toSorted()).toEqual(modules.map(({ reference }) => reference).sort())
  for (const path of book.redacted) {
    const parts = taggedParts(ts.createSourceFile(path, book.files[path] ?? '', ts.ScriptTarget.Latest, true))
    expect(parts.length, path).toBeGreaterThan(0)
    expect(
      parts.filter(({ body }) => body.statements.length > 0).map(({ name }) => name),
      path,
    ).toEqual([])
  }
})

test('the editor reports no error in any reference solution, but finds a planted one', {
  tags: 'exhaustive',
  timeout: 120_000,
}, () => {
  const stubs = modules.map(solvedFile)
  const project = new Project(ts, { library: readLibrary(root), book, stubs })
  const errorsIn = (path: string) => diagnostics(project, `/${path}`).map(({ message }) => `${path}: ${message}`)
  expect(stubs.flatMap(({ path }) => errorsIn(path))).toEqual([])

  const path = 'chapters/01-message-passing/select.ts'
  project.update(`/${path}`, "import { Queue } from '#message-passing/queue'\nconst size: string = new Queue().size")
  expect(errorsIn(path)).toEqual([`${path}: Type 'number' is not assignable to type 'string'.`])
})

test.each([
  ['a browser', () => readLibrary(root)],
  ['Node', () => readNodeLibrary(root, [])],
])(
  'the editor of code for %s knows recent built-ins',
  (_, read) => {
    const text = `export const recent = ${RECENT_BUILT_INS}\nexport const wrong: string = 1`
    const project = new Project(ts, {
      library: read(),
      book,
      stubs: [{ path: 'a.ts', reference: '', text, parts: [] }],
    })
    expect(diagnostics(project, '/a.ts')).toMatchObject([
      { message: "Type 'number' is not assignable to type 'string'." },
    ])
  },
  120_000,
)

gateRuns().each([
  ['3.9', "import Type from 'express'\nimport { WebSocket } from 'ws'\nnew WebSocket('')"],
  ['3.8', "import { WebSocketServer as Type } from 'ws'"],
  ['3.7', "import { Pool as Type } from 'undici'"],
  ['7.6', "import { Redis as Type } from 'ioredis'"],
])(
  'the editor of %s knows the types of Node and of its package, and not its solution',
  (number, statement) => {
    const exercise = findExercise(readBook(root), number)
    const stubs = exercise.modules.map(solvedFile)
    const library = readNodeLibrary(
      root,
      stubs.map(({ reference }) => reference),
      packagesOf(root, exercise),
    )
    const project = new Project(ts, { library, book, stubs })
    for (const { path, reference } of stubs) {
      expect(library.files[reference]).toContain('hidden: the solution')
      expect(diagnostics(project, `/${path}`)).toEqual([])
      project.update(`/${path}`, `${statement}\nexport const wrong: string[] = [Type, process.pid]`)
      const mismatch = { message: expect.stringContaining("not assignable to type 'string'") }
      expect(diagnostics(project, `/${path}`)).toMatchObject([mismatch, mismatch])
    }
  },
  120_000,
)

test('the editor gets the types of every package that the reader’s file imports', () => {
  const exercise = findExercise(readBook(root), '3.9')
  const modules = exercise.modules.map((module) => ({ ...module, mine: 'solutions/05-raft/yard.node.ts' }))
  expect(packagesOf(root, { ...exercise, modules })).toEqual(['express', 'ioredis', 'ws'])
})

function solvedFile({ mine, reference }: ExerciseModule): StubFile {
  return { path: mine, reference, text: readText(join(root, reference)), parts: [] }
}
