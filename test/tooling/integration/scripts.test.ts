import { spawnSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, describe, expect, onTestFinished, test } from 'vitest'
import { progressFile } from '../../../chapters/commands/progress/progress.ts'
import { gateRuns } from '../../harness/exhaustive.ts'
import { TemporaryClone } from '../../harness/temporary-clone.ts'

const demo = `import { Channel } from '#message-passing/channel'
import type { DemoContext } from '../demo-context.ts'

export const flags = { capacity: 'how much the channel holds (8)' }

export async function demo({ print, seed, options }: DemoContext): Promise<void> {
  print(\`seed \${seed}, capacity \${options.capacity ?? 8}\`)
  print(\`taken: \${new Channel<number>(1).trySend(1)}\`)
}
`

describe('the scripts of the book', () => {
  const clone = new TemporaryClone({ without: ['docs', 'test'] })
  clone.write('chapters/01-message-passing/demo.ts', demo)
  afterAll(() => clone[Symbol.dispose]())

  function run(script: string, ...args: readonly string[]) {
    const { status, stdout, stderr } = spawnSync(process.execPath, ['--import', 'tsx', script, ...args], {
      cwd: clone.root,
      encoding: 'utf8',
      env: { ...process.env, NODE_OPTIONS: '', NO_COLOR: '1', FORCE_COLOR: undefined },
    })
    return { status, stdout, stderr }
  }

  function passed(...numbers: readonly string[]): void {
    const exercises = Object.fromEntries(numbers.map((number) => [number, { state: 'passed', passed: 1, failed: 0 }]))
    clone.write(progressFile, JSON.stringify({ version: 1, exercises }))
  }

  /** Empties minikv's scene, which follows a demo and is slow to load. */
  function omitScene(): void {
    clone.write('chapters/commands/minikv/demo/stage-demo.ts', 'export function stageDemo() {}')
  }

  test('npm run chapter lists the chapters and the reader’s progress', () => {
    passed('1.1', '1.2')
    const { status, stdout } = run('chapters/commands/run.ts')
    expect(status).toBe(0)
    expect(stdout).toMatch(/ 1 {2}Message passing +0 of \d+ checkpoints, 0 of 1 lesson\n +2 of \d optional exercises\n/)
    expect(stdout).toMatch(/^ +10 {2}Production /m)
  })

  test('npm run chapter counts the checkpoints of minikv, within 80 columns', { tags: 'exhaustive' }, () => {
    const main = 'chapters/minikv/main.ts'
    const starter = clone.read(main)
    onTestFinished(() => clone.write(main, starter))
    clone.write(main, '// The starter has no progress.')
    passed('minikv-5a.1', 'minikv-5a.2')
    const { stdout } = run('chapters/commands/run.ts')
    expect(stdout).toMatch(/ 5 {2}Raft +2 of \d+ checkpoints\b/)
    expect(stdout).toMatch(/10 {2}Production +0 of \d+ exercises$/m)
    expect(stdout).not.toMatch(/.{81}/)
    expect(stdout).not.toMatch(/\d optional/)
    expect(run('chapters/commands/run.ts', '--all').stdout).toMatch(/0 of \d optional exercises/)
  })

  test('npm run chapter with a number runs that demo, with its seed and flags', () => {
    const { status, stdout } = run('chapters/commands/run.ts', '1', '--seed', '5', '--capacity', '3')
    expect(stdout).toMatch(/^seed 5, capacity 3\ntaken: true\n\nOur minikv after stage 1/)
    expect(status).toBe(0)
  })

  test('--help names the demo’s own flags', { tags: 'exhaustive' }, () => {
    expect(run('chapters/commands/run.ts', '1', '--help').stdout).toMatch(/--seed +.*\n +--capacity +how much/)
  })

  const wrong: readonly (readonly [string, readonly string[], string])[] = [
    ['chapters/commands/run.ts', ['99'], 'there is no chapter 99; chapters go from 1 to 1'],
    ['chapters/commands/run.ts', ['1', 'yours'], 'unexpected argument "yours"'],
    ['chapters/commands/run.ts', ['1', '--fast'], 'has no flag --fast; valid flags: --seed, --capacity, --help'],
    ['chapters/commands/run.ts', ['--fast'], 'npm run chapter has no flag --fast; valid flags: --all, --help'],
    ['chapters/commands/run.ts', ['1', '--seed', 'x'], '--seed must be an integer from 0 to 4294967295, not x'],
    ['chapters/commands/reset.ts', ['9.9'], 'there is no exercise 9.9; there are 1.1'],
    ['chapters/commands/reset.ts', ['1.1', '9.9'], 'there is no exercise 9.9; there are 1.1'],
    ['chapters/commands/reset.ts', ['1.1', '--all'], 'npm run reset has no flag --all; valid flags: --help'],
  ]
  gateRuns().each(wrong)('%s %j exits with a one-line usage error', (script, args, message) => {
    const { status, stderr } = run(script, ...args)
    expect(stderr).toContain(message)
    expect(stderr.trim().split('\n')).toHaveLength(1)
    expect(status).toBe(1)
  })

  test('mine uses the reader’s modules whose checks passed, and lists them', () => {
    passed('1.1')
    clone.solve('solutions/01-message-passing/channel.ts')
    clone.edit('chapters/01-message-passing/channel.ts', 'this.#buffer.add(value)\n    return true', 'return false')
    const { status, stdout } = run('chapters/commands/run.ts', '1', 'mine')
    expect(stdout).toMatch(/1\.1 {2}yours +chapters\/01-message-passing\/channel\.ts/)
    expect(stdout).toContain('All other exercises run on the reference.')
    expect(stdout, 'the reader’s channel never takes a message').toContain('taken: false')
    expect(status).toBe(0)
  })

  test('mine lists the exercises that use the reference because their checks failed', () => {
    omitScene()
    const outcome = (state: string) => ({ state, passed: 1, failed: 0 })
    const exercises = { '1.1': outcome('passed'), '1.3': outcome('failed') }
    clone.write(progressFile, JSON.stringify({ version: 1, exercises }))
    const { stdout } = run('chapters/commands/run.ts', '1', 'mine')
    expect(stdout).toMatch(
      /Using the reference, because the last checks failed: 1\.3\n {2}Not started yet: 1\.2, 1\.4, /,
    )
    expect(stdout).not.toMatch(/1\.3 {2}yours/)
    expect(stdout).toContain('npm run check 1.3 shows what is left')
  })

  test('mine suggests an exercise of its own chapter before an earlier one', { tags: 'exhaustive' }, () => {
    omitScene()
    passed('2.1')
    expect(run('chapters/commands/run.ts', '2', 'mine').stdout).toContain('npm run check 2.2 shows what is left')
  })

  test('mine stays in the commands that a demo suggests', { tags: 'exhaustive' }, () => {
    omitScene()
    passed()
    const tips = [
      'Try next: npm run chapter 1 -- --seed 7   again',
      '          npm run check 1.1               your turn',
    ]
    clone.write(
      'chapters/01-message-passing/demo.ts',
      `export async function demo({ print }) { ${JSON.stringify(tips)}.forEach((tip) => print(tip)) }`,
    )
    const { stdout } = run('chapters/commands/run.ts', '1', 'mine')
    clone.write('chapters/01-message-passing/demo.ts', demo)
    expect(stdout).toContain('Try next: npm run chapter 1 mine -- --seed 7   again\n')
    expect(stdout).toContain('          npm run check 1.1                    your turn\n')
  })

  test('mine without a finished exercise runs the reference', { tags: 'exhaustive' }, () => {
    passed()
    const { status, stdout } = run('chapters/commands/run.ts', '1', 'mine')
    expect(stdout).not.toContain('yours ')
    expect(stdout).toContain('taken: true')
    expect(status).toBe(0)
  })

  test('an unimplemented part ends the demo with a one-line message', { tags: 'exhaustive' }, () => {
    run('chapters/commands/reset.ts', '1.1')
    passed('1.1')
    const { status, stderr } = run('chapters/commands/run.ts', '1', 'mine')
    expect(stderr.trim()).toMatch(
      /^Exercise 1\.1a is yours to write, in chapters\/01-message-passing\/channel\.ts: [A-Z].*\.$/,
    )
    expect(status).toBe(1)
  })

  test('a file in an unsupported encoding ends the demo with instructions', { tags: 'exhaustive' }, () => {
    passed('1.1')
    const file = 'chapters/01-message-passing/channel.ts'
    writeFileSync(join(clone.root, file), Buffer.from(`\uFEFF${clone.read(file)}`, 'utf16le'))
    const { status, stderr } = run('chapters/commands/run.ts', '1', 'mine')
    expect(stderr).toMatch(new RegExp(`^${file} is saved as UTF-16, .*: save it as UTF-8 .*\n$`))
    expect(status).toBe(1)
  })

  test('npm run reset marks the exercise as unfinished', () => {
    passed('1.1')
    const { stdout } = run('chapters/commands/reset.ts', '1.1')
    expect(stdout).toContain(join('chapters', '01-message-passing', 'channel.ts'))
    expect(run('chapters/commands/run.ts').stdout).toMatch(/ 1 {2}Message passing +0 of/)
  })
})
