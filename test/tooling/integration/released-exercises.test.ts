/** Exercise files that readers wrote against the last release still pass, and `npm run update` can merge them. */
import { spawnSync } from 'node:child_process'
import { cpSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import ts from 'typescript'
import { afterAll, describe, expect, test } from 'vitest'
import { readBook } from '../../../chapters/commands/contents/exercises.ts'
import { root } from '../../../chapters/commands/files/root.ts'
import { noticeOf } from '../../../chapters/commands/reader-files/fingerprint.ts'
import { functionsOf } from '../../../chapters/update/functions.ts'
import { type EditedFile, migrateBodies, type Stubs } from '../../../chapters/update/migrate-bodies.ts'
import { MutantWorker } from '../../harness/mutant-worker.ts'
import { TemporaryClone } from '../../harness/temporary-clone.ts'
import { sharedRelease } from '../../released/checkout.ts'
import { LAST_RELEASE } from '../../released/releases.ts'

const modulesOf = (book: string) => readBook(book).flatMap(({ exercises }) => exercises.flatMap((each) => each.modules))
const read = (book: string, file: string) => readFileSync(join(book, file), 'utf8')
const stubsOf = (book: string): Stubs => new Map(modulesOf(book).map(({ mine }) => [mine, read(book, mine)]))

/**
 * The release's stubs, with the bodies of the reference in all of their parts, or in every second one. An incident has
 * no parts, so a finished one is the release's solution below the stub's notice.
 */
function readersWork(release: string, step: 1 | 2): readonly EditedFile[] {
  return modulesOf(release).map(({ mine: file, reference }) => {
    const [base, solved] = [read(release, file), functionsOf(read(release, reference))]
    const parts = functionsOf(base).filter(({ part }) => part !== undefined)
    if (parts.length === 0 && step === 1) return { file, base, mine: noticeOf(base) + read(release, reference) }
    const mine = parts
      .filter((_, index) => index % step === 0)
      .reduceRight((text, { name, start, text: body }) => {
        const written = solved.find((each) => each.name === name)?.text ?? expect.fail(`${reference} lacks ${name}`)
        return text.slice(0, start) + written + text.slice(start + body.length)
      }, base)
    return { file, base, mine }
  })
}

/** Earlier results of `typeErrors`. Often no stub has changed between two releases. */
const compiled = new Map<string, string>()

/** The compiler's errors for the whole book, or for `include` in `chapters/`, with these texts as the reader's files. */
function typeErrors(files: ReadonlyMap<string, string>, include?: readonly string[]): string {
  const texts = [...files].sort().join()
  const known = compiled.get(`${undefined} ${texts}`) ?? compiled.get(`${include} ${texts}`)
  if (known !== undefined) return known
  using copy = new TemporaryClone()
  for (const folder of ['.vitepress/theme', 'test/bench'])
    cpSync(join(root, folder), join(copy.root, folder), { recursive: true })
  for (const [file, text] of files) copy.write(file, text)
  copy.write('chapters/selected.json', JSON.stringify({ extends: './tsconfig.json', include }))
  const tsc = join(root, 'node_modules/typescript-7/bin/tsc')
  const { status, stdout } = spawnSync(process.execPath, [tsc, '-p', 'chapters/selected.json'], {
    cwd: copy.root,
    encoding: 'utf8',
  })
  const errors = status === 0 ? '' : `exit code ${status}\n${stdout}`
  compiled.set(`${include} ${texts}`, errors)
  return errors
}

const worker = new MutantWorker()
afterAll(() => worker.close())
const exercises = readBook(root).flatMap((chapter) => chapter.exercises)

/** Identifies the code that these texts run, without comments and types. */
function codeOf(texts: readonly string[]): string {
  const compilerOptions = { removeComments: true, target: ts.ScriptTarget.ESNext }
  return texts.map((text) => ts.transpileModule(text, { compilerOptions }).outputText).join()
}

/** The code that has been checked. Other tests check the reference. */
const checked = new Set(exercises.map(({ modules }) => codeOf(modules.map(({ reference }) => read(root, reference)))))

async function expectToPass(files: ReadonlyMap<string, string>): Promise<void> {
  for (const exercise of exercises) {
    const texts = exercise.modules.map(
      ({ mine, reference }) => [reference, files.get(mine) ?? read(root, reference)] as const,
    )
    const code = codeOf(texts.map(([, text]) => text))
    if (checked.has(code)) continue
    checked.add(code)
    const { state, problem, checks } = await worker.check('reader', exercise, Object.fromEntries(texts))
    const failure = problem ?? checks.find((check) => check.state === 'failed')?.failure
    expect.soft(state, `${exercise.number}: ${failure}`).toBe('passed')
  }
}

describe('exercises of the last release', { timeout: 900_000 }, () => {
  const release = sharedRelease(LAST_RELEASE)

  test('compile and pass the current checks as they are, if they are finished', async (context) => {
    if (release === undefined) return context.skip(`the git history lacks ${LAST_RELEASE}`)
    const files = new Map(readersWork(release, 1).map(({ file, mine }) => [file, mine]))
    expect(typeErrors(files)).toBe('')
    await expectToPass(files)
  })

  test.for([
    ['finished', 1],
    ['half-finished', 2],
  ] as const)(
    'are merged by an update and still work, if they are %s',
    { tags: 'exhaustive' },
    async ([, step], context) => {
      if (release === undefined) return context.skip(`the git history lacks ${LAST_RELEASE}`)
      const carried = migrateBodies(readersWork(release, step), stubsOf(release), stubsOf(root))
      const conflicts = carried.filter(({ text }) => text === undefined).map(({ file }) => file)
      expect(conflicts).toEqual([])
      expect(carried.length).toBeGreaterThan(100)
      const files = new Map(carried.map(({ file, text = '' }) => [file, text]))
      expect(typeErrors(files, ['??-*/*.ts'])).toBe('')
      if (step === 1) await expectToPass(files)
    },
  )
})
