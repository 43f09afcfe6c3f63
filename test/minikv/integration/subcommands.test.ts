/** The subcommands of `npm run minikv` that the pages list, in the order in which a reader may use them. */
import { spawnSync } from 'node:child_process'
import { expect, onTestFinished, test } from 'vitest'
import { TemporaryClone } from '../../harness/temporary-clone.ts'

test('start, compare and check use the step that they are given, and export the last one that passes', () => {
  const clone = new TemporaryClone({ without: ['docs', 'test'] })
  onTestFinished(() => clone[Symbol.dispose]())
  clone.restore('LICENSE')
  const env = { ...process.env, NODE_OPTIONS: '', NO_COLOR: '1', FORCE_COLOR: undefined, INIT_CWD: undefined }
  for (const [words, expected] of [
    ['start 2a', 'before step 2a'],
    ['compare 1b', 'Your program is the same.'],
    ['check 1b', 'Step 1b passes'],
    ['export my-minikv', 'with the checks up to step 1b'],
  ] as const) {
    const args = ['chapters/commands/launch.mjs', 'chapters/commands/minikv.ts', ...words.split(' ')]
    const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd: clone.root, env, encoding: 'utf8' })
    expect([status, stdout], `${words}\n${stderr}`).toEqual([0, expect.stringContaining(expected)])
  }
  expect(clone.read('my-minikv/src/main.ts')).toBe(clone.read('chapters/minikv/main.ts'))
  expect(clone.read('my-minikv/README.md')).toMatch(/\| 1b .* passed \|\n\| 2a .* to do \|/)
}, 120_000)
