/** `npm run chapter N mine` for a reader on the route. */
import { execFileSync, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { afterAll, beforeEach, expect, onTestFinished, test } from 'vitest'
import { findChapter, findExercise, readBook } from '../../../chapters/commands/contents/exercises.ts'
import { adviceAfter } from '../../../chapters/commands/demo-ending/advice.ts'
import { readOwnWork } from '../../../chapters/commands/demo-ending/own-work.ts'
import { startAt } from '../../../chapters/commands/minikv/backups/start.ts'
import { findStep } from '../../../chapters/commands/minikv/find-step.ts'
import { MINE } from '../../../chapters/commands/minikv/folder.ts'
import { progressFile, storeOutcome } from '../../../chapters/commands/progress/progress.ts'
import { TemporaryClone } from '../../harness/temporary-clone.ts'
import { onlyOnLinux } from '../../harness/windows.ts'

const clone = new TemporaryClone({ without: ['test'] })
const { root } = clone
const book = readBook(root)
const COMMAND = ['chapters/commands/launch.mjs', 'chapters/commands/run.ts']
const env = { ...process.env, NODE_OPTIONS: '', NO_COLOR: '1', FORCE_COLOR: undefined }

afterAll(() => clone[Symbol.dispose]())
beforeEach(() => {
  for (const path of [MINE, progressFile]) rmSync(join(root, path), { recursive: true, force: true })
  clone.restore(MINE)
})

function finish(...numbers: readonly string[]): void {
  for (const number of numbers) {
    for (const { mine, reference } of findExercise(book, number).modules) {
      const stub = clone.read(mine)
      onTestFinished(() => clone.write(mine, stub))
      clone.write(mine, clone.read(reference))
    }
    storeOutcome(root, number, { state: 'passed', passed: 1, failed: 0 }, expect.unreachable)
  }
}

function outputOf(...args: readonly string[]): string {
  const { status, stdout, stderr } = spawnSync(process.execPath, [...COMMAND, ...args], {
    cwd: root,
    env,
    encoding: 'utf8',
  })
  expect(status, stderr).toBe(0)
  return stdout
}

const adviceIn = (chapter: string) => adviceAfter(root, book, findChapter(book, chapter), false).join('\n')

test('on an untouched clone, every demo names the first task and its command', () => {
  for (const { number } of book) expect(adviceIn(String(number))).toMatch(/npm run minikv next 1b\.1 .*#step-1b-1$/ms)
})

test('on an untouched clone, only the demo of Raft also offers Raft in a weekend', () => {
  const offering = book.filter(({ number }) => /Raft in a weekend: http\S+\/weekend$/.test(adviceIn(String(number))))
  expect(offering.map(({ number }) => number)).toEqual([5])
})

test('a demo offers mine as soon as the reader’s minikv can play in it', () => {
  startAt(root, findStep('5a.6'))
  expect(adviceIn('4')).toMatch(/your own minikv at work, run npm run chapter 4 mine$/)
  expect(adviceIn('5')).not.toContain('mine')
  startAt(root, findStep('5a.7'))
  expect(adviceIn('5')).toMatch(/npm run chapter 5 mine$/)
})

test.for<[string, string | undefined, readonly string[], boolean]>([
  ['has begun nothing', undefined, [], true],
  ['has done only a lesson of the route', undefined, ['3.7'], true],
  ['has done only the lesson that both paths share', undefined, ['6.2'], false],
  ['does the exercises of an earlier chapter', undefined, ['1.1'], false],
  ['has a minikv, and an exercise that the demo doesn’t call', '5a.7', ['1.1'], true],
  ['has a minikv, and an exercise that the demo calls', '5a.7', ['2.3'], false],
])('whether the demo of Raft leads with minikv for a reader who %s', ([, step, exercises, isOnRoute]) => {
  if (step !== undefined) startAt(root, findStep(step))
  finish(...exercises)
  expect(readOwnWork(root, book, findChapter(book, '5')).isOnRoute).toBe(isOnRoute)
})

test('mine leads with minikv, names the command for a lesson, and lists no exercise', { tags: 'exhaustive' }, () => {
  startAt(root, findStep('5a.1'))
  finish('4.7')
  const output = outputOf('4', 'mine')
  expect(output).toMatch(/^Your minikv at stage 4.*lesson 4\.7.*-C mine-4\.7 .*our code: npm run chapter 4\n/s)
  expect(output).not.toMatch(/exercise|^1\. /m)
})

test.for([
  ['3', '3.8', ['5']],
  ['6', '6.2', ['2']],
] as const)(
  'in chapter %s, mine plays only the scene of lesson %s',
  { tags: 'exhaustive' },
  ([chapter, lesson, scenes]) => {
    startAt(root, findStep('7a.1'))
    finish(lesson)
    const output = outputOf(chapter, 'mine')
    expect(output.match(/^\d(?=\. )/gm)).toEqual(scenes)
    expect(output).toMatch(new RegExp(`^Your minikv .*Your code in this run:\n {2}${lesson} `, 's'))
  },
)

test('a reader of the exercises gets their demo, and then their minikv', { tags: 'exhaustive' }, () => {
  startAt(root, findStep('5a.7'))
  finish('5.1')
  expect(outputOf('5', 'mine')).toMatch(/5\.1 {2}yours.*\n5\. .*Your minikv at checkpoint 5a\.6.* × /s)
})

test('an interrupt during an endless loop leaves no worker and no file', { tags: 'exhaustive' }, async (context) => {
  onlyOnLinux(context, 'lists a process’s children in this way')
  startAt(root, findStep('5a.7'))
  clone.edit(`${MINE}/election.ts`, 'node.role.votes.add(voter)', 'while (true) {}')
  const TMPDIR = join(root, 'tmp')
  mkdirSync(TMPDIR)
  const child = spawn(process.execPath, [...COMMAND, '5', 'mine'], { cwd: root, env: { ...env, TMPDIR } })
  onTestFinished(() => void child.kill())
  const exited = once(child, 'exit')
  for await (const line of createInterface({ input: child.stdout })) if (line === '1. Leader election') break
  const children = execFileSync('ps', ['-o', 'pid=,args=', '--ppid', `${child.pid}`], { encoding: 'utf8' })
  const worker = Number(/(\d+) .*minikv-worker/.exec(children)?.[1])
  child.kill('SIGINT')
  expect(await exited).toEqual([130, null])
  expect(() => process.kill(worker, 0)).toThrow('ESRCH')
  expect(readdirSync(TMPDIR).filter((name) => name.startsWith('minikv-'))).toEqual([])
})
