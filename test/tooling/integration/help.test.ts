/** `npm run hint`, `npm run reset` with a checkpoint, and the keys of a lesson's watcher in a real terminal. */
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import { afterAll, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest'
import { describeHint } from '../../../chapters/commands/hint/command.ts'
import { startAt } from '../../../chapters/commands/minikv/backups/start.ts'
import { next } from '../../../chapters/commands/minikv/core/next.ts'
import { filesToRestore } from '../../../chapters/commands/minikv/core/reset.ts'
import { findStep } from '../../../chapters/commands/minikv/find-step.ts'
import { MINE } from '../../../chapters/commands/minikv/folder.ts'
import { POSITION } from '../../../chapters/commands/minikv/progress/position.ts'
import { progressFile, storeOutcome } from '../../../chapters/commands/progress/progress.ts'
import { TemporaryClone } from '../../harness/temporary-clone.ts'
import { onlyOnLinux } from '../../harness/windows.ts'
import { edit, readFolder, recordRun } from '../../minikv/core-reader.ts'

vi.setConfig({ testTimeout: 300_000 })

const BREAKER = 'chapters/06-resilience/circuit-breaker.ts'

const clone = new TemporaryClone()
const { root } = clone
const inherited = Object.entries(process.env).filter(([name]) => !/^(?:npm_|VITEST|NODE_|FORCE_COLOR|SEED)/.test(name))
const options = { cwd: root, env: { ...Object.fromEntries(inherited), NO_COLOR: '1' } }
afterAll(() => clone[Symbol.dispose]())
beforeEach(() => {
  for (const path of [MINE, progressFile]) rmSync(join(root, path), { recursive: true, force: true })
  for (const folder of [MINE, 'chapters/06-resilience', 'chapters/challenges']) clone.restore(folder)
})

const hint = (...args: readonly string[]) => stripVTControlCharacters(describeHint(root, 'npm run hint', args))
const touch = (file: string) => clone.write(file, `${clone.read(file)}export const mine = 1\n`)

function run(...words: readonly string[]) {
  const { status, stdout, stderr } = spawnSync('npm', ['run', '--silent', ...words], { ...options, encoding: 'utf8' })
  return { status, output: stdout + stderr }
}

async function beginTask(id: string): Promise<void> {
  startAt(root, findStep(id))
  await next(root)
}

describe('npm run hint', () => {
  test('prints one hint for the current lesson, and ends with the next command, or with the remaining help', () => {
    touch(BREAKER)
    const first = /^Hint 1 for lesson 6\.2: where to look\n(?!.*Hint 2).*\n\nFor the next hint, run npm run hint 2\n$/s
    expect(run('hint')).toEqual({ status: 0, output: expect.stringMatching(first) })
    expect(hint('2')).toMatch(/^Hint 2 for lesson 6\.2: what to do\n.*run npm run hint 3$/s)
    expect(hint('3')).toMatch(/\nThat was the last hint\.\nTo see the solution, press s in npm run learn 6\.2\./)
  })

  test('follows the current work to a checkpoint and to a challenge', async () => {
    expect(hint()).toMatch(/^You have no task yet.*npm run minikv next 1b\.1$/s)
    await beginTask('5b.8')
    expect(hint()).toMatch(/^Hint 1 for task 5b\.8, commit\.ts: where to look\n/)
    expect(hint('3')).toMatch(/^Hint for checkpoint 5b\.8: .*minikv compare\n.*minikv solve$/s)
    touch('chapters/challenges/kafka.ts')
    storeOutcome(root, 'kafka', { state: 'failed', passed: 0, failed: 1 }, expect.unreachable)
    expect(hint()).toMatch(/^Hint 1 for challenge kafka: /)
    expect(describeHint(root, 'npm run minikv hint', [], 'minikv')).toMatch(/task 5b\.8.*npm run minikv hint 5b\.8 2$/s)
  })

  test('gives a reader who writes everything the folds of the checkpoint that they are at', () => {
    startAt(root, findStep('6b'))
    touch(`${MINE}/main.ts`)
    expect(hint()).toMatch(/^Hint 1 for step 6b: the loop\n/)
    startAt(root, findStep('6c'))
    touch(`${MINE}/main.ts`)
    recordRun(root, 'passed', '6c')
    expect(hint(), 'at the end of a stage').toMatch(/^Hint.* for step 6c/)
  })

  test.for([
    ['1.7', /^Hint 1 for incident 1\.7: .*run npm run hint 1\.7 2$/s],
    ['1.1 2', /^Hint 2 for exercise 1\.1: .*run npm run hint 1\.1 3$/s],
    ['5a.4 2', /^Hint 2 for task 5a\.4, election\.ts: /],
    ['echo', /^Hint for challenge echo: .*The page has our designs/s],
  ] as const)('%s names other work', ([words, pattern]) => {
    expect(hint(...words.split(' '))).toMatch(pattern)
  })

  test.for([
    ['6.2 4', 'there is no hint 4; for the last one, run npm run hint 6.2 3'],
    ['0', 'hints are numbered from 1, but got "0"'],
    ['6.2 1.7', 'hints are numbered from 1, but got "1.7"'],
    ['6 2', '"6" names no work'],
    ['chapters/06-resilience', 'is a whole chapter'],
    ['xyzzy', '"xyzzy"; name a lesson or an exercise (6.2)'],
    ['6.99', 'there is no exercise 6.99'],
  ] as const)('%s is refused', ([words, message]) => {
    expect(() => hint(...words.split(' '))).toThrow(message)
  })
})

describe("the command for a task's hint", () => {
  const print = (words: string) => hint(...words.split(' ')).replace(/\s+/g, ' ')

  test.for([
    ['chapters/minikv/indexes.ts', '5b.4, indexes.ts', 'chapters/minikv/indexes.ts 2'],
    ['.\\chapters\\minikv\\indexes.ts', '5b.4, indexes.ts', 'chapters/minikv/indexes.ts 2'],
    ['chapters/minikv/commit.ts', '5b.3, commit.ts', '5b.3 6'],
    ['chapters/minikv/election.ts', '5a.7, election.ts', '5a.7 2'],
    ['chapters/minikv/raft.ts', '5b.4, follower.ts', 'chapters/minikv/follower.ts 2'],
    ['chapters/minikv/old/indexes.ts', '5b.4, follower.ts', 'chapters/minikv/follower.ts 2'],
    ['5b.3', '5b.3, follower.ts', '5b.3 2'],
  ] as const)('at 5b.4, %s gets task %s, and continues with %s', async ([name, task, words]) => {
    await beginTask('5b.4')
    expect(print(name)).toContain(`Hint 1 for task ${task}: `)
    expect(print(name).split('For the next hint, run npm run hint ')[1]).toBe(words)
    expect(print(words)).toContain(`Hint 2 for task ${task}: `)
  })

  test('still leads to the same task after an edit has made another one the first that is unwritten', async () => {
    await beginTask('5b.4')
    const [first, words = ''] = print('minikv').split('For the next hint, run npm run hint ')
    expect(first).toMatch(/^Hint 1 for task 5b\.4, follower\.ts: /)
    touch(`${MINE}/follower.ts`)
    expect(print(words)).toMatch(/^Hint 2 for task 5b\.4, follower\.ts: .*solve follower\.ts$/)
  })

  test("names the checkpoint for a fold that follows its task's hints, and for the last hint", async () => {
    await beginTask('5b.8')
    expect(print('minikv 2')).toMatch(/run npm run hint 5b\.8 3$/)
    expect(() => print('minikv 4')).toThrow('for the last one, run npm run hint 5b.8 3')
  })
})

describe('npm run reset with a checkpoint', () => {
  test('backs up each file of its tasks, and restores the text from their beginning', async () => {
    await beginTask('5b.4')
    const before = readFolder(root)
    const [follower, indexes, commit] = ['follower.ts', 'indexes.ts', 'commit.ts'].map((file) =>
      edit(root, file, (text) => `${text}// mine\n`),
    )
    expect(run('reset', '5b.4').status).toBe(0)
    expect(readFolder(root)).toEqual({
      ...before,
      'commit.ts': commit,
      'follower.ts.mine-backup': follower,
      'indexes.ts.mine-backup': indexes,
    })
  })

  test('changes nothing, not even other named work, if it is not the current one', async () => {
    await beginTask('1b.2')
    touch(BREAKER)
    touch(`${MINE}/channel.ts`)
    const before = [readFolder(root), clone.read(BREAKER)]
    const output = expect.stringMatching(
      /^You are at checkpoint 1b\.2, not at checkpoint 1b\.1, so nothing was changed/,
    )
    expect(run('reset', '6.2', '1b.1')).toEqual({ status: 1, output })
    expect([readFolder(root), clone.read(BREAKER)]).toEqual(before)
  })

  test('says why there is no task to begin again', async () => {
    const reset = (id: string) => () => filesToRestore(root, findStep(id))
    expect(reset('1b.1')).toThrow('You have no task yet')
    await beginTask('1b.2')
    expect(reset('1b')).toThrow('To begin yours again, run npm run reset 1b.2')
    await beginTask('5d')
    expect(reset('5d')).toThrow('Step 5d has no task')
    rmSync(join(root, POSITION))
    touch(`${MINE}/main.ts`)
    expect(reset('5d')).toThrow('of your own design')
  })
})

describe("a lesson's watcher", () => {
  beforeEach(() => clone.solve('solutions/06-resilience/sliding-window.ts'))

  const plant = (operator: string) =>
    clone.write(
      BREAKER,
      clone.read(BREAKER.replace('chapters', 'solutions')).replace('calls >= this', `calls ${operator} this`),
    )

  /** `after` does something, and resolves with the output that follows, once that has the pattern. */
  async function watch(rows = 24) {
    const command = `stty cols 80 rows ${rows}; exec "${process.execPath}" --import tsx chapters/commands/learn.ts 6.2`
    const terminal = spawn('script', ['-qefc', command, '/dev/null'], options)
    const closed = once(terminal, 'close')
    onTestFinished(async () => {
      terminal.stdin.write('\u0003')
      await closed
    })
    let output = ''
    terminal.stdout.setEncoding('utf8').on('data', (text) => (output += text))
    const since = (start: number) => stripVTControlCharacters(output.slice(start)).replaceAll('\r\n', '\n')
    const after = async (action: () => void, pattern: RegExp) => {
      const start = output.length
      action()
      await expect.poll(() => since(start), { timeout: 60_000 }).toMatch(pattern)
      return since(start)
    }
    await after(() => {}, /q quit/)
    return {
      after,
      press: (typed: string, pattern: RegExp) => after(() => terminal.stdin.write(typed), pattern),
      screen: () => since(0).split('\n').slice(-rows).join('\n'),
    }
  }

  test.for([
    [24, 'is left out', /^✗ .*q quit\nReset [^\n]*\n$/ms],
    [80, 'is repeated', /^✗ .*q quit\n\nHint 2 .*\nReset [^\n]*\n$/ms],
  ] as const)('in %i rows, a long hint %s below a failure', async ([rows, , pattern], context) => {
    onlyOnLinux(context, "has util-linux's script")
    plant('>')
    const { after, press, screen } = await watch(rows)
    await press('h', /Hint 1.*press h/s)
    await press('h', /Hint 2.*press h/s)
    await after(() => plant('<'), /q quit/)
    await press('x', /\(y\/n\)\n$/) // the question follows all that belongs to the report
    expect(screen()).toMatch(pattern)
  })

  test('ignores pasted text, and continues after a reset that fails', async (context) => {
    onlyOnLinux(context, "has util-linux's script")
    plant('>')
    const { after, press } = await watch()
    await press('hint', /^$/)
    expect(await after(() => plant('<'), /q quit/)).not.toContain('Hint 1')
    // Unlike a read-only file, a folder in the file's place makes the reset fail for root too.
    const path = join(root, BREAKER)
    const replaceWithFolder = () => {
      rmSync(path)
      mkdirSync(path)
    }
    await after(replaceWithFolder, /q quit/)
    await press('x', /\(y\/n\)/)
    expect(await press('y', /EISDIR/)).toMatch(/^\S+ was reset; .*^EISDIR/ms)
    rmSync(path, { recursive: true })
    await after(() => plant('>'), /q quit/)
  })
})
