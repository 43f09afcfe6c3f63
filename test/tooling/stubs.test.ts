import fs, { existsSync, lstatSync, mkdirSync, renameSync, rmSync, symlinkSync, utimesSync } from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { findExercise, readBook } from '../../chapters/commands/contents/exercises.ts'
import { isPristine, makeStub, readStub } from '../../chapters/commands/reader-files/stub.ts'
import { resetExercise } from '../../chapters/commands/reset.ts'
import { compareStubs } from '../../chapters/commands/stubs.ts'
import { TemporaryClone } from '../harness/temporary-clone.ts'

const root = join(import.meta.dirname, '../..')
const exercise = findExercise(readBook(root), '1.1')
const [channel] = exercise.modules
if (channel === undefined) throw new Error('exercise 1.1 has no module')

const stubOf = (source: string) => makeStub(exercise, channel, source)

/** A reader's own work never counts as stale, because an edited stub no longer matches its fingerprint. */
test('every unedited stub matches the one that its solution generates', () => {
  const behind = compareStubs(root).filter(({ state }) => state === 'stale' || state === 'missing')
  const remedy = 'regenerate them with npm run stubs, or as a reader restore one with npm run reset'
  expect(
    behind.map(({ file, state }) => `${file} is ${state}`),
    remedy,
  ).toEqual([])
})

describe('making a stub', () => {
  test('a tagged body is replaced, and everything else is unchanged', () => {
    const stub = stubOf(`/** Adds. */
import { one } from '#message-passing/one'

/**
 * @exercise 1.1a Add one.
 */
export async function add(n: number): Promise<number> {
  return n + one
}

const untouched = () => 1 // as it was
`)
    expect(stub).toContain(
      `import { one } from '#message-passing/one'\nimport { unimplemented } from '#unimplemented'\n`,
    )
    expect(stub).toContain(
      `Promise<number> {\n  throw unimplemented('1.1a', 'Add one.')\n}\n\nconst untouched = () => 1 // as it was`,
    )
  })

  test('methods, getters, setters and generators can be tagged', () => {
    const stub = stubOf(`class Box {
  /** @exercise 1.1a Get. */
  get value(): number { return 1 }
  /** @exercise 1.1b Set. */
  set value(n: number) {}
  /** @exercise 1.1c Walk. */
  async *walk(): AsyncGenerator<number> { yield 1 }
}
`)
    for (const part of ['a', 'b', 'c']) expect(stub).toContain(`    throw unimplemented('1.1${part}', `)
  })

  test('a sentence may contain an apostrophe, and may span two lines', () => {
    const stub = stubOf(`/** @exercise 1.1a Take the sender's
 *  message. */
function take(): void {}
`)
    expect(stub).toContain(`throw unimplemented('1.1a', "Take the sender's message.")`)
  })

  const misplaced: readonly (readonly [string, string])[] = [
    ['function f(): void {}', 'no function has an @exercise tag'],
    ['/** @exercise 1.1a Do. */\nconst f = () => {}', 'no function has'],
    ['/** @exercise 1.1a Do. */\nfunction f() {}', 'f needs an explicit return type'],
    ['/** @exercise 1.2a Do. */\nfunction f(): void {}', 'f is tagged 1.2a, but the file belongs to 1.1'],
    ['/** @exercise 1.1 Do. */\nfunction f(): void {}', 'f needs a tag like "@exercise 1.1a'],
    [
      '/** @exercise 1.1a Do. */\nfunction f(): void {}\n/** @exercise 1.1b Do. */\nconst g = 1',
      '2 @exercise tags, but 1',
    ],
  ]
  test.each(misplaced)('a misplaced tag is rejected: %j', (source, message) => {
    expect(() => stubOf(source)).toThrow(message)
  })

  test('an edit changes the fingerprint, but CRLF line endings do not', () => {
    const stub = stubOf('/** @exercise 1.1a Do. */\nfunction f(): void {}\n')
    expect(isPristine(stub)).toBe(true)
    expect(isPristine(stub.replaceAll('\n', '\r\n'))).toBe(true)
    expect(isPristine(stub.replace('throw', 'return'))).toBe(false)
    expect(isPristine('function f() {}')).toBe(false)
  })
})

describe('npm run reset', () => {
  test('backs up the reader’s file under a new name each time', () => {
    using clone = new TemporaryClone({ without: ['docs', 'test'] })
    for (const backup of [`${channel.mine}.mine-backup`, `${channel.mine}.mine-backup-2`]) {
      clone.write(channel.mine, `// mine ${backup}`)
      expect(resetExercise(clone.root, exercise)).toEqual([
        `${channel.mine} was reset; your version is kept as ${backup}`,
      ])
      expect(clone.read(backup)).toBe(`// mine ${backup}`)
      expect(isPristine(clone.read(channel.mine))).toBe(true)
    }
  })

  test('names the backup after a run that was interrupted before or after it wrote the stub', () => {
    using clone = new TemporaryClone({ without: ['docs', 'test'] })
    clone.write(`${channel.mine}.mine-backup`, '// mine')
    const stub = readStub(clone.root, exercise, channel)
    for (const left of ['', stub.slice(0, 512), stub]) {
      clone.write(channel.mine, left)
      const outcome = left === stub ? 'is unedited: nothing to reset' : 'was reset'
      expect(resetExercise(clone.root, exercise)).toEqual([
        `${channel.mine} ${outcome}; its latest backup is ${channel.mine}.mine-backup`,
      ])
    }
  })

  test('names the latest backup after the reader has deleted an earlier one', () => {
    using clone = new TemporaryClone({ without: ['docs', 'test'] })
    const [first, second] = [`${channel.mine}.mine-backup`, `${channel.mine}.mine-backup-2`]
    clone.write(second, '// older')
    utimesSync(join(clone.root, second), 1, 1)
    clone.write(channel.mine, '')
    expect(resetExercise(clone.root, exercise)).toEqual([`${channel.mine} was reset; its latest backup is ${second}`])
    clone.write(channel.mine, '// newer')
    resetExercise(clone.root, exercise)
    expect(resetExercise(clone.root, exercise)).toEqual([
      `${channel.mine} is unedited: nothing to reset; its latest backup is ${first}`,
    ])
  })

  test('backs up a stub with a note in any line of its notice, but not an earlier version of the stub', () => {
    using clone = new TemporaryClone({ without: ['docs', 'test'] })
    clone.write(channel.mine, stubOf('/** @exercise 1.1a Do. */\nfunction f(): void {}\n'))
    expect(resetExercise(clone.root, exercise)).toEqual([`${channel.mine} was reset`])
    const lines = readStub(clone.root, exercise, channel).split('\n')
    for (const at of [0, 1, 2]) {
      const text = lines.with(at, `${lines[at]} My note.`).join('\n')
      clone.write(channel.mine, text)
      const [line = ''] = resetExercise(clone.root, exercise)
      const [, backup = channel.mine] = line.split('your version is kept as ')
      expect(clone.read(backup), `line ${at + 1}`).toBe(text)
    }
  })

  test("names the first file's backup if the second file can't be reset", () => {
    using clone = new TemporaryClone({ without: ['docs', 'test'] })
    const lesson = findExercise(readBook(root), '6.2')
    const [first = '', second = ''] = lesson.modules.map(({ mine }) => mine)
    clone.write(first, '// mine')
    rmSync(join(clone.root, second))
    mkdirSync(join(clone.root, second))
    expect(() => resetExercise(clone.root, lesson)).toThrow(
      `${first} was reset; your version is kept as ${first}.mine-backup\nEISDIR`,
    )
  })

  test('changes nothing if another reset has taken the name of its backup in the meantime', () => {
    using clone = new TemporaryClone({ without: ['docs', 'test'] })
    const backup = `${channel.mine}.mine-backup`
    clone.write(channel.mine, '// mine')
    const { copyFileSync } = fs
    const copy = vi.spyOn(fs, 'copyFileSync').mockImplementation((...args) => {
      clone.write(backup, '// from the other reset')
      copyFileSync(...args)
    })
    syncBuiltinESMExports()
    onTestFinished(() => {
      copy.mockRestore()
      syncBuiltinESMExports()
    })
    expect(() => resetExercise(clone.root, exercise)).toThrow("can't be reset, and was not changed: EEXIST")
    expect([clone.read(channel.mine), clone.read(backup)]).toEqual(['// mine', '// from the other reset'])
  })

  test('chooses another name for its backup if a dangling symlink has the first', () => {
    using clone = new TemporaryClone({ without: ['docs', 'test'] })
    clone.write(channel.mine, '// mine')
    symlinkSync(join(clone.root, 'deleted.ts'), join(clone.root, `${channel.mine}.mine-backup`))
    resetExercise(clone.root, exercise)
    expect(clone.read(`${channel.mine}.mine-backup-2`)).toBe('// mine')
  })

  test('keeps a symlink, and resets its target', () => {
    using clone = new TemporaryClone({ without: ['docs', 'test'] })
    const path = join(clone.root, channel.mine)
    renameSync(path, join(clone.root, 'elsewhere.ts'))
    clone.write('elsewhere.ts', '// mine')
    symlinkSync(join(clone.root, 'elsewhere.ts'), path)
    resetExercise(clone.root, exercise)
    expect(lstatSync(path).isSymbolicLink()).toBe(true)
    expect(isPristine(clone.read('elsewhere.ts'))).toBe(true)
    expect(clone.read(`${channel.mine}.mine-backup`)).toBe('// mine')
  })

  test('restores a deleted file, and leaves an unedited one alone', () => {
    using clone = new TemporaryClone({ without: ['docs', 'test'] })
    rmSync(join(clone.root, channel.mine))
    expect(resetExercise(clone.root, exercise)).toEqual([`${channel.mine} was reset`])
    expect(resetExercise(clone.root, exercise)).toEqual([`${channel.mine} is unedited: nothing to reset`])
    expect(existsSync(join(clone.root, `${channel.mine}.mine-backup`))).toBe(false)
  })
})
