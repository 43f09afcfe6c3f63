/** `npm run check` as a reader runs it: type errors, console output, and the selection of checks by name. */
import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, rmSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeEach, describe, expect, test } from 'vitest'
import { findExercise, readBook } from '../../../chapters/commands/contents/exercises.ts'
import { checkTypes } from '../../../chapters/commands/exercise-runner/type-errors.ts'
import { root } from '../../../chapters/commands/files/root.ts'
import { progressFile } from '../../../chapters/commands/progress/progress.ts'
import { TemporaryClone } from '../../harness/temporary-clone.ts'
import { RECENT_BUILT_INS } from './recent-built-ins.ts'

const mine = 'chapters/01-message-passing/channel.ts'
const checks = `import { describe, expect, test } from 'vitest'
import { Channel } from '#message-passing/channel'

describe('sending', () => {
  test('a channel (of capacity 1) accepts a message', () => expect(new Channel(1).trySend('first')).toBe(true))
})

describe('closing', () => {
  test('a channel is closed afterwards', () => {
    const channel = new Channel(1)
    channel.close()
    expect(channel.closed).toBe(true)
  })
})
`

const clone = new TemporaryClone({ without: ['docs'] })
for (const file of findExercise(readBook(clone.root), '1.1').checks) rmSync(join(clone.root, file))
clone.write('test/01-message-passing/1.1-small.test.ts', checks)
afterAll(() => clone[Symbol.dispose]())
beforeEach(() => {
  clone.solve('solutions/01-message-passing/channel.ts')
  rmSync(join(clone.root, progressFile), { force: true })
})

function check(...args: readonly string[]) {
  const env = { ...process.env, NODE_OPTIONS: '', NO_COLOR: '1', FORCE_COLOR: undefined }
  const command = ['chapters/commands/launch.mjs', 'chapters/commands/check.ts', ...args]
  return spawnSync(process.execPath, command, { cwd: clone.root, encoding: 'utf8', env })
}

describe('npm run check', { timeout: 120_000 }, () => {
  test('shows a type error above the checks, and the exercise still passes', () => {
    clone.edit(mine, 'this.#closed = true', 'const count: number = "text"\nthis.#closed = true')
    const line = clone.read(mine).split('const count')[0]?.split('\n').length
    const { status, stdout } = check('1.1', '--list')
    expect(stdout).toMatch(/✓ sending: .*\n +✓ closing: /)
    const [aboveChecks] = stdout.split('✓')
    expect(aboveChecks).toContain(`Type error at ${mine}:${line}:11\n      Type 'string' is not assignable to type`)
    expect(stdout).toContain('Your code has 1 type error')
    expect(status).toBe(0)
    expect(JSON.parse(clone.read(progressFile)).exercises['1.1'].state).toBe('passed')
  })

  test('says that the file must export a class that lacks `export`, and finds no type error in new built-ins', () => {
    clone.edit(mine, 'export class Channel<', `export const recent = ${RECENT_BUILT_INS}\nclass Channel<`)
    const line = clone.read(mine).split('\nclass Channel<')[0]?.split('\n').length ?? 0
    const { status, stdout } = check('1.1')
    expect(stdout).toContain(`${mine} must export Channel.`)
    expect(stdout).toContain(`${mine}:${line + 1}`)
    expect(stdout).not.toMatch(/Type error|Types were not checked/)
    expect(status).toBe(1)
  })

  test('shows the output of a failed check before that of a passing one, and says what it has cut', {
    tags: 'exhaustive',
  }, () => {
    clone.edit(mine, 'this.#closed = true', 'console.log("closing", this.#buffer)')
    clone.edit(
      mine,
      'trySend(value: T): boolean {',
      'trySend(value: T): boolean { for (let n = 0; n < 500; n++) console.log(n)',
    )
    expect(check('1.1').stdout).toMatch(
      /Console output:\n +✗ closing: .*\n +closing Queue \[\]\n +✓ sending: .*\n(?: +\d+\n){20} +… cut after 20 lines\n/,
    )
    expect(check('1.1', '-t', 'sending').stdout).toMatch(/ 99\n +… cut after 100 lines\n/)
  })

  test('with -t runs only the matching check, and does not record progress', { tags: 'exhaustive' }, () => {
    clone.edit(mine, 'this.#closed = true', 'for (;;);')
    const { status, stdout } = check('1.1', '-t', 'Sending: a channel (of')
    expect(stdout).toContain('1 check passed')
    expect(stdout).not.toContain('closing')
    expect(status).toBe(0)
    expect(existsSync(join(clone.root, progressFile))).toBe(false)
  })

  test.each([
    [['1.1', '-t', 'no such name'], 'no check of exercise 1.1 has "no such name" in its name'],
    [['1', '-t', 'closing'], '-t needs a single exercise, such as 1.1'],
    [['README.md', '--inspect'], 'README.md does not belong to an exercise'],
    [['1.1', '--inspect-port', '0.0.0.0:9229'], '--inspect-port must be an integer from 0 to 65535'],
  ])('rejects %j', { tags: 'exhaustive' }, (args, message) => {
    const { status, stdout, stderr } = check(...args)
    expect(stdout + stderr).toContain(message)
    expect(status).toBe(1)
  })
})

describe('mine', { timeout: 120_000 }, () => {
  function run(script: string, ...args: readonly string[]) {
    const env = { ...process.env, NODE_OPTIONS: '', NO_COLOR: '1', FORCE_COLOR: undefined }
    const command = ['chapters/commands/launch.mjs', `chapters/commands/${script}.ts`, ...args]
    return spawnSync(process.execPath, command, { cwd: clone.root, encoding: 'utf8', env })
  }

  test('runs a solved file that was never checked, and stops when an edit breaks it', { tags: 'exhaustive' }, () => {
    clone.write('chapters/01-message-passing/demo.ts', 'export async function demo() {}')
    clone.write('chapters/commands/minikv/demo/stage-demo.ts', 'export function stageDemo() {}') // the scene after a demo is slow to load
    expect(run('run', '1', 'mine').stdout).toMatch(/✓ 1\.1 .*1\.1 {2}yours/s)
    clone.edit(mine, 'this.#closed = true', '')
    const { stdout } = run('run', '1', 'mine')
    expect(stdout).toContain('Using the reference, because the last checks failed: 1.1')
    expect(stdout).not.toContain('yours')
  })

  test('is not dropped silently by a command that ignores it', { tags: 'exhaustive' }, () => {
    expect(run('kv', 'mine', 'init').stderr).toContain('init writes a program with the reference, not your code')
  })
})

describe('the type check', { tags: 'exhaustive', timeout: 120_000 }, () => {
  const exercise = findExercise(readBook(clone.root), '1.1')

  test('covers the reader’s helper files, but not the files of other exercises', async () => {
    clone.write('chapters/01-message-passing/help.ts', 'export const size: number = [].size\r\n')
    clone.write('chapters/01-message-passing/oneshot.ts', 'export const other: number = "text"\n')
    clone.write(mine, `import './help.ts'\nimport '#message-passing/oneshot'\n${clone.read(mine)}`)
    expect(await checkTypes(clone.root, exercise)).toMatchObject({
      errors: [{ file: 'chapters/01-message-passing/help.ts', line: 1, source: 'export const size: number = [].size' }],
    })
  })

  test('says why it did not run if the compiler is missing or fails', async () => {
    using bare = new TemporaryClone({ without: ['docs', 'test', 'solutions'] })
    const packages = join(bare.root, 'node_modules')
    rmSync(packages)
    expect(await checkTypes(bare.root, exercise)).toEqual({
      errors: [],
      unavailable: 'the package typescript-7 is missing; npm ci installs it',
    })
    mkdirSync(join(packages, 'typescript-7/bin'), { recursive: true })
    symlinkSync(join(root, 'node_modules/@types'), join(packages, '@types'), 'junction')
    bare.write('node_modules/typescript-7/package.json', '{}')
    bare.write('node_modules/typescript-7/bin/tsc', 'throw new Error("this platform is unsupported")')
    expect(await checkTypes(bare.root, exercise)).toEqual({ errors: [], unavailable: 'this platform is unsupported' })
  })
})
