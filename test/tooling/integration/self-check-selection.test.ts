/** Every way to select work with plain Vitest, on code in every state. No run may pass while code that it selects is wrong. */
import { execFileSync, spawnSync } from 'node:child_process'
import { readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test } from 'vitest'
import { MINE, writeFiles } from '../../../chapters/commands/minikv/folder.ts'
import { fingerprintOfMine } from '../../../chapters/commands/minikv/progress/passes.ts'
import { programAfter } from '../../../chapters/commands/minikv/versions/program.ts'
import { fingerprintsOf, progressFile, storeOutcome } from '../../../chapters/commands/progress/progress.ts'
import { exhaustiveUnless } from '../../harness/exhaustive.ts'
import { TemporaryClone } from '../../harness/temporary-clone.ts'

const CHAPTER = 'chapters/02-serialization'
const VARINT = `${CHAPTER}/varint.ts`
/** The exercise's mistakes are in a module that the reader has added. */
const HELPER = `${CHAPTER}/my-sign.ts`
const PASS = { state: 'passed', passed: 1, failed: 0 } as const
const NONE_BEGUN = /found none/
const OURS = /our reference code/
const OWN_TEST = `import { expect, test } from 'vitest'
  import { zigzag } from '#serialization/varint'
  test('zigzag maps -1 to 1', () => expect(zigzag(-1n)).toBe(1n))`

type State = 'untouched' | 'right' | 'regressed'

interface Way {
  readonly args: readonly string[]
  readonly cwd?: string
  /** The state in which the gate tries this way. */
  readonly inGate?: State
  /** The path of a test file of the reader's. */
  readonly ownTest?: string
  /** The exit code and the output if nothing is begun. */
  readonly untouched: readonly [number, RegExp]
}

const EXERCISE_WAYS: readonly Way[] = [
  { args: ['run', 'test/02-serialization'], untouched: [0, NONE_BEGUN] },
  {
    args: ['run', '2.1-zigzag.test.ts'],
    untouched: [1, /To begin it, edit .*varint\.ts.*--project reference/s],
  },
  { args: ['run', 'varint.ts'], cwd: CHAPTER, untouched: [0, NONE_BEGUN] },
  {
    args: ['run', '2.1-zigzag'],
    cwd: MINE,
    untouched: [1, /To begin it, edit .*varint\.ts.*--project reference/s],
  },
  { args: ['run', 'my-sign'], untouched: [1, /No test files found/] },
  { args: ['run', '-t', 'Varints > zigzag'], untouched: [0, NONE_BEGUN] },
  { args: ['run', '-u'], untouched: [0, NONE_BEGUN] },
  { args: ['run', '--changed'], untouched: [0, OURS] },
  { args: ['run', '--since-last-run'], inGate: 'regressed', untouched: [0, NONE_BEGUN] },
  { args: ['related', 'varint.ts', '--run'], cwd: CHAPTER, untouched: [0, NONE_BEGUN] },
  {
    args: ['run', `${MINE}/own.test.ts`],
    inGate: 'regressed',
    ownTest: `${MINE}/own.test.ts`,
    untouched: [0, OURS],
  },
  {
    args: ['run', 'own.test.ts'],
    cwd: CHAPTER,
    inGate: 'regressed',
    ownTest: `${CHAPTER}/own.test.ts`,
    untouched: [0, OURS],
  },
  { args: ['run', 'own'], cwd: 'chapters', ownTest: `${CHAPTER}/own.test.ts`, untouched: [0, OURS] },
]

const MINIKV_WAYS: readonly Way[] = [
  { args: ['run'], untouched: [0, NONE_BEGUN] },
  { args: ['run'], cwd: MINE, inGate: 'regressed', untouched: [0, NONE_BEGUN] },
  { args: ['run', 'main.ts'], cwd: MINE, untouched: [0, NONE_BEGUN] },
  { args: ['run', '-t', 'DEL'], untouched: [0, NONE_BEGUN] },
  { args: ['run', '--changed'], untouched: [0, OURS] },
]

const clone = new TemporaryClone()
const inherited = Object.entries(process.env).filter(
  ([name]) => !/^(?:npm_|VITEST|NODE_|GIT_|FORCE_COLOR|SEED)/.test(name),
)
const env = { ...Object.fromEntries(inherited), NO_COLOR: '1' }
const git = (...args: readonly string[]) => execFileSync('git', args, { cwd: clone.root, env })

function vitest(words: readonly string[], folder = ''): { readonly status: number | null; readonly output: string } {
  const args = [join(clone.root, 'node_modules/vitest/vitest.mjs'), ...words]
  const cwd = join(clone.root, folder)
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd, env, encoding: 'utf8' })
  return { status, output: stdout + stderr }
}

function commit(): void {
  git('add', '.')
  git('-c', 'user.name=Ada', '-c', 'user.email=ada@example.com', '-c', 'commit.gpgsign=false', 'commit', '-m', 'Work')
}

beforeAll(() => {
  clone.write('.gitignore', '/*\n!/chapters\n')
  git('init', '--quiet')
  commit()
  git('branch', 'untouched')
})
beforeEach(() => {
  git('reset', '--hard', 'untouched')
  git('clean', '--force')
  rmSync(join(clone.root, progressFile), { force: true })
})
afterAll(() => clone[Symbol.dispose]())

function writeExercise(state: State): void {
  const solved = clone.read('solutions/02-serialization/bytes/varint.ts')
  const withHelper = solved.replace(/export function zigzag\(.*\n/, '$&  value *= SIGN\n')
  clone.write(VARINT, `import { SIGN } from './my-sign.ts'\n${withHelper}`)
  clone.write(HELPER, 'export const SIGN = 1n')
  if (state === 'regressed') {
    storeOutcome(clone.root, '2.1', { ...PASS, ...fingerprintsOf(clone.root, [VARINT]) }, expect.unreachable)
    commit()
  }
  if (state !== 'right') clone.edit(HELPER, '1n', '-1n')
}

/** `DEL` belongs to checkpoint 1a.2. A reader whose code regresses has passed it, and has not written 1a.3. */
function writeMinikv(state: State): void {
  writeFiles(join(clone.root, MINE), programAfter(clone.root, '1a.2'))
  if (state === 'regressed') {
    storeOutcome(clone.root, 'minikv-1a.2', { ...PASS, files: fingerprintOfMine(clone.root) }, expect.unreachable)
    commit()
  } else storeOutcome(clone.root, 'minikv-1a.1', PASS, expect.unreachable)
  if (state !== 'right') clone.edit(`${MINE}/store.ts`, '? 1n : 0n', '? 0n : 0n')
}

describe.for([
  { work: 'an exercise', ways: EXERCISE_WAYS, write: writeExercise, failure: /[✗×] zigzag/ },
  { work: 'minikv', ways: MINIKV_WAYS, write: writeMinikv, failure: /✗ .*DEL/ },
])('$work', ({ ways, write, failure }) => {
  describe.for(['untouched', 'right', 'regressed'] as const)('that is %s', (state) => {
    for (const way of ways)
      test(`vitest ${way.args.join(' ')}`, exhaustiveUnless(way.inGate === state), () => {
        if (state !== 'untouched') write(state)
        if (way.ownTest !== undefined) clone.write(way.ownTest, OWN_TEST)
        const { status, output } = vitest(way.args, way.cwd)
        const expected = {
          untouched: way.untouched,
          right: [0, /Tests +\d+ passed/],
          regressed: [1, failure],
        } as const
        expect([status, output]).toEqual([expected[state][0], expect.stringMatching(expected[state][1])])
        if (state !== 'untouched') expect(output).not.toMatch(OURS)
      })
  })
})

describe("without the book's configuration, a test of an exercise's name stops", () => {
  test('in a folder that the reader has made, and names the cache to delete', () => {
    const folder = `${CHAPTER}/my-tests`
    writeFiles(join(clone.root, folder), new Map([['own.test.ts', OWN_TEST]]))
    onTestFinished(() => rmSync(join(clone.root, folder), { recursive: true }))
    const { status, output } = vitest(['run'], folder)
    expect([status, output]).toEqual([1, expect.stringContaining(`Run npx vitest in ${clone.root},`)])
    const [, cache = ''] = /Also delete (.*?)\. This run/.exec(output) ?? []
    expect(readdirSync(cache)).toEqual(['.vite'])
  })

  test("with a configuration of the reader's, and doesn't tell them to delete the book's packages", () => {
    clone.write(`${CHAPTER}/own.test.ts`, OWN_TEST)
    clone.write('own.config.mjs', `export default { test: { include: ['${CHAPTER}/own.test.ts'] } }`)
    const { status, output } = vitest(['run', '--config', 'own.config.mjs'])
    expect([status, output]).toEqual([1, expect.stringContaining('without --config')])
    expect(output).not.toContain(`Also delete ${clone.root}`)
  })
})

test("in minikv's folder, Vitest runs the book's tests too, and leaves no node_modules there", () => {
  const { status, output } = vitest(['run', '--project', 'reference', '2.1-zigzag'], MINE)
  expect([status, output]).toEqual([0, expect.stringMatching(/Tests +\d+ passed/)])
  expect(readdirSync(join(clone.root, MINE))).not.toContain('node_modules')
})
