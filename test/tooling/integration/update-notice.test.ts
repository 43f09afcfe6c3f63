/** The notice at the top of a stub may change between releases. An update must not take that for a change of code. */
import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import { expect, onTestFinished, test } from 'vitest'
import { type ExerciseModule, readBook } from '../../../chapters/commands/contents/exercises.ts'
import { root } from '../../../chapters/commands/files/root.ts'
import { writeFiles } from '../../../chapters/commands/minikv/folder.ts'
import { isEdited, readExerciseFiles } from '../../../chapters/commands/progress/work-files.ts'
import { noticeOf, withoutNotice } from '../../../chapters/commands/reader-files/fingerprint.ts'
import { functionsOf } from '../../../chapters/update/functions.ts'
import { migrateBodies } from '../../../chapters/update/migrate-bodies.ts'
import { updateToCommit } from '../../../chapters/update/take.ts'
import { gateRuns } from '../../harness/exhaustive.ts'
import { sharedRelease } from '../../released/checkout.ts'
import { RELEASES } from '../../released/releases.ts'

const read = (book: string, file: string) => readFileSync(join(book, file), 'utf8')

/** Puts the solution's bodies into the first `count` parts of a stub. */
function solve(stub: string, solution: string, count: number): string {
  const solved = functionsOf(solution)
  const parts = functionsOf(stub).filter(({ part }) => part !== undefined)
  return parts.slice(0, count).reduceRight((text, { name, start, text: body }) => {
    const written = solved.find((each) => each.name === name)?.text ?? expect.fail(`no solution for ${name}`)
    return text.slice(0, start) + written + text.slice(start + body.length)
  }, stub)
}

const withTabs = (text: string) => text.replace(/^(?: {2})+/gm, (spaces) => '\t'.repeat(spaces.length / 2))

/** What a reader has done to an exercise. */
const READERS: Readonly<Record<string, (stub: string, solution: string) => string>> = {
  '5.1': (stub) => stub,
  '5.2': (stub) => withTabs(stub),
  '1.1': (stub, solution) => solve(stub, solution, 1),
  '3.1': (stub, solution) => solve(stub, solution, Infinity),
  '6.1': (stub, solution) => withTabs(solve(stub, solution, Infinity)).replaceAll('\n', '\r\n'),
  '7.2': (stub, solution) => solve(stub, solution, 1).replace(/^.*/, '// My own first line.'),
}
const BEGUN = ['1.1', '3.1', '6.1', '7.2']

function modulesOf(book: string): readonly (ExerciseModule & { readonly number: string })[] {
  const exercises = readBook(book).flatMap((chapter) => chapter.exercises)
  const chosen = exercises.filter(({ number }) => number in READERS)
  return chosen.flatMap(({ number, modules }) => modules.map((module) => ({ ...module, number })))
}

/** Returns a repository that has checked out those exercises of the release. The tag `newer` has them as they are now. */
function cloneOf(release: string) {
  const folder = mkdtempSync(join(tmpdir(), 'quorum-notice-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  const git = (...args: readonly string[]) => execFileSync('git', args, { cwd: folder, encoding: 'utf8' }).trim()
  const commit = () => [git('add', '--all'), git('commit', '--quiet', '--allow-empty', '--message', 'Save')]
  git('init', '--quiet', '--template=')
  const settings = { 'user.name': 'reader', 'user.email': 'reader@example.org', 'core.autocrlf': 'false' }
  for (const setting of Object.entries(settings)) git('config', ...setting)
  for (const book of [release, root]) {
    const modules = modulesOf(book)
    const imports = modules.map(({ specifier, number, mine, reference }) => [
      specifier,
      { [`mine-${number}`]: `./${mine}`, default: `./${reference}` },
    ])
    const files = modules.flatMap(({ mine, reference }) => [mine, reference])
    writeFiles(folder, new Map(files.map((file) => [file, read(book, file)])))
    writeFiles(folder, new Map([['package.json', JSON.stringify({ imports: Object.fromEntries(imports) })]]))
    commit()
  }
  git('tag', 'newer')
  git('reset', '--quiet', '--hard', 'HEAD~')
  return { folder, git, commit }
}

const LAST_TWO = RELEASES.slice(0, 2).map(({ commit }) => commit)

gateRuns().describe.each(LAST_TWO)('an update from the release %s', { timeout: 120_000 }, (version) => {
  test.for(['committed', 'uncommitted'])('leaves %s work as it is, and begins no exercise', (state, context) => {
    const release = sharedRelease(version) ?? context.skip(`the git history lacks ${version}`)
    const { folder, git, commit } = cloneOf(release)
    const modules = modulesOf(release).map((module) => ({
      ...module,
      text: READERS[module.number]?.(read(release, module.mine), read(release, module.reference)) ?? '',
    }))
    writeFiles(folder, new Map(modules.map(({ mine, text }) => [mine, text])))
    if (state === 'committed') commit()

    const report = stripVTControlCharacters(updateToCommit(folder, git('rev-parse', 'newer')))

    expect(report).toMatch(/^If one of your exercises [^:]*\n\nYou have the newer version\.$/)
    expect(git('status', '--porcelain')).not.toContain('mine-backup')
    if (state === 'committed') expect(git('status', '--porcelain')).toBe('')
    for (const { number, mine, text } of modules)
      expect(read(folder, mine)).toBe(BEGUN.includes(number) ? text : noticeOf(read(root, mine)) + withoutNotice(text))
    const begun = readExerciseFiles(folder).filter((each) => isEdited(folder, each))
    expect(begun.map(({ number }) => number).sort()).toEqual(BEGUN)
  })
})

test.for([
  ['an older notice', '// Exercise 1.1. Implement it.\n// Read docs/a.md.\n// Stub 00000001: old.\n'],
  ['a part of it', '// Stub 00000001: old.\n'],
] as const)('a file with %s takes a later change of the code without a conflict', ([, notice]) => {
  const code = (step: number, body: string) =>
    `\nconst step = ${step}\n\n/** @exercise 1.1a Count. */\nexport function count(): number {\n  ${body}\n}\n`
  const stub = (step: number) =>
    `// Exercise 1.1 is optional.\n// Read docs/a.md first.\n// Stub 0000000${step}: new.\n${code(step, "throw unimplemented('1.1a', 'Count.')")}`
  const work = { file: 'a.ts', base: stub(2), mine: notice + code(2, 'return step') }
  const [migrated] = migrateBodies([work], new Map([['a.ts', stub(2)]]), new Map([['a.ts', stub(3)]]))
  expect(migrated?.text).toContain(`// Stub 00000003: new.\n${code(3, 'return step')}`)
})
