/** Exercise files that readers wrote against the last release still pass, and `npm run update` can merge them. */
import { spawnSync } from 'node:child_process'
import { cpSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { CheckRunner } from '../../../chapters/commands/exercise-runner/runner.ts'
import { readBook } from '../../../chapters/commands/exercises.ts'
import { root } from '../../../chapters/commands/root.ts'
import { functionsOf } from '../../../chapters/update/functions.ts'
import { type EditedFile, migrateBodies, type Stubs } from '../../../chapters/update/migrate-bodies.ts'
import { TemporaryClone } from '../../harness/temporary-clone.ts'
import { extractLastRelease, LAST_RELEASE } from '../../released/checkout.ts'

const modulesOf = (book: string) => readBook(book).flatMap(({ exercises }) => exercises.flatMap((each) => each.modules))
const read = (book: string, file: string) => readFileSync(join(book, file), 'utf8')
const stubsOf = (book: string): Stubs => new Map(modulesOf(book).map(({ mine }) => [mine, read(book, mine)]))

/** The release's stubs, with the bodies of the reference in all of their parts, or in every second one. */
function readersWork(release: string, step: 1 | 2): readonly EditedFile[] {
  return modulesOf(release).map(({ mine: file, reference }) => {
    const [base, solved] = [read(release, file), functionsOf(read(release, reference))]
    const parts = functionsOf(base).filter(({ part }) => part !== undefined)
    const mine = parts
      .filter((_, index) => index % step === 0)
      .reduceRight((text, { name, start, text: body }) => {
        const written = solved.find((each) => each.name === name)?.text ?? expect.fail(`${reference} lacks ${name}`)
        return text.slice(0, start) + written + text.slice(start + body.length)
      }, base)
    return { file, base, mine }
  })
}

/** The compiler's errors for the whole book, with these texts as the reader's files. */
function typeErrors(files: readonly (readonly [string, string])[]): string {
  using copy = new TemporaryClone()
  for (const folder of ['.vitepress/theme', 'test/bench'])
    cpSync(join(root, folder), join(copy.root, folder), { recursive: true })
  for (const [file, text] of files) copy.write(file, text)
  const tsc = join(root, 'node_modules/typescript-7/bin/tsc')
  const { status, stdout } = spawnSync(process.execPath, [tsc, '-p', 'chapters'], { cwd: copy.root, encoding: 'utf8' })
  return status === 0 ? '' : `exit code ${status}\n${stdout}`
}

test('finished exercises compile as they are', { timeout: 120_000 }, async (context) => {
  const release = extractLastRelease()
  if (release === undefined) return void (await context.annotate(`the git history lacks ${LAST_RELEASE}`))
  expect(typeErrors(readersWork(release, 1).map(({ file, mine }) => [file, mine]))).toBe('')
})

test('finished exercises pass the current checks as they are', { timeout: 900_000 }, async (context) => {
  const release = extractLastRelease()
  if (release === undefined) return void (await context.annotate(`the git history lacks ${LAST_RELEASE}`))
  using copy = new TemporaryClone()
  for (const { file, mine } of readersWork(release, 1)) copy.write(file, mine)
  const released = readBook(release).flatMap(({ exercises }) => exercises.map(({ number }) => number))
  const runner = new CheckRunner(copy.root)
  for (const exercise of readBook(copy.root).flatMap(({ exercises }) => exercises)) {
    if (!released.includes(exercise.number)) continue
    const { state, problem, checks } = await runner.check(exercise)
    const failure = problem ?? checks.find((check) => check.state === 'failed')?.failure
    expect.soft(state, `${exercise.number}: ${failure}`).toBe('passed')
  }
  await runner.close()
})

test.for([
  ['finished', 1],
  ['half-finished', 2],
] as const)('%s exercises are merged by an update, and compile', { timeout: 120_000 }, async ([, step], context) => {
  const release = extractLastRelease()
  if (release === undefined) return void (await context.annotate(`the git history lacks ${LAST_RELEASE}`))
  const carried = migrateBodies(readersWork(release, step), stubsOf(release), stubsOf(root))
  const conflicts = carried.filter(({ text }) => text === undefined).map(({ file }) => file)
  expect(conflicts).toEqual([])
  expect(carried.length).toBeGreaterThan(100)
  expect(typeErrors(carried.map(({ file, text = '' }) => [file, text]))).toBe('')
})
