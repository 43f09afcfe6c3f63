/** Runs `npm test` and `npm run test:book` in a copy of the book that has one test in each tier. */
import { execFileSync, spawnSync } from 'node:child_process'
import { afterAll, expect, test } from 'vitest'
import { TemporaryClone } from '../../harness/temporary-clone.ts'

const [passing, failing] = ['test/smoke/sums.test.ts', 'test/tooling/sums.test.ts']
const projects = [{ test: { name: 'reference', include: [passing] } }, { test: { name: 'book', include: [failing] } }]
const testOf = (sum: number) =>
  `import { expect, test } from 'vitest'\ntest('sums', () => expect([1 + 1]).toEqual([${sum}]))`

const clone = new TemporaryClone({ without: ['docs'] })
afterAll(() => clone[Symbol.dispose]())
clone.write(
  'vitest.config.ts',
  `export default ${JSON.stringify({ test: { projects, tags: [{ name: 'exhaustive' }] } })}`,
)
clone.write(passing, `${testOf(2)}\ntest('stores', ({ skip }) => skip('etcd is missing'))`)
clone.write(failing, testOf(3))
clone.write('chapters/empty.ts', '')
clone.write('biome.json', JSON.stringify({ files: { includes: ['chapters/empty.ts'] }, formatter: { enabled: false } }))
clone.write('tsconfig.json', JSON.stringify({ compilerOptions: { noEmit: true }, files: ['chapters/empty.ts'] }))
clone.write('chapters/tsconfig.json', JSON.stringify({ extends: '../tsconfig.json' }))

function run(...flags: string[]) {
  return spawnSync(process.execPath, ['chapters/commands/launch.mjs', '--author', 'test/all.ts', ...flags], {
    cwd: clone.root,
    env: { ...process.env, NODE_OPTIONS: '', CI: 'true', NO_COLOR: undefined, FORCE_COLOR: undefined },
    encoding: 'utf8',
  })
}

test('npm test reports each folder and why tests were skipped, and runs neither lint nor type checks', () => {
  const { stdout, status } = run()
  expect(stdout).toContain('Running: tests\n  ✓ test/smoke (1 of 1 files)\n      skipped: etcd is missing\n')
  const lines = stdout.trim().split('\n')
  for (const line of [lines[0], lines.at(-1)])
    expect(line).toMatch(/our reference code\. To check yours: npx vitest run/)
  expect(status).toBe(0)
}, 120_000)

test('a failed test is reported without colour codes in a pipe, even under CI', () => {
  const { stdout, stderr, status } = run('--book')
  expect(stdout + stderr).not.toContain('\x1b')
  expect(stdout).toContain('✓ style')
  expect(stdout).toContain(`✗ ${failing} (1 of 1 files)`)
  expect(stdout).toContain('expected [ 2 ] to deeply equal [ 3 ]')
  expect(stdout).toContain('Failed: tests\n')
  expect(status).toBe(1)
}, 120_000)

const git = (...args: string[]) => execFileSync('git', args, { cwd: clone.root })

function commit() {
  git('init', '--quiet')
  git('add', '.')
  git('-c', 'user.name=Ada', '-c', 'user.email=ada@example.com', 'commit', '--quiet', '--message', 'Start')
}

test('--changed runs the exhaustive tests of a changed test file, and names the flag for those of changed code', {
  tags: 'exhaustive',
  timeout: 120_000,
}, () => {
  const slow = "import '../../chapters/empty.ts'\ntest('is slow', { tags: 'exhaustive' }, () => expect.fail('it ran'))"
  clone.write(passing, `${testOf(2)}\n${slow}`)
  commit()
  clone.write('chapters/empty.ts', 'export {}\n')
  expect(run('--changed')).toMatchObject({ status: 0, stdout: expect.stringContaining('with --suite exhaustive') })
  commit()
  clone.write(passing, `${testOf(2)}\n${slow}\n`)
  const { stdout, status } = run('--changed')
  expect([status, stdout]).toEqual([1, expect.stringMatching(/it ran.*Failed: exhaustive tests\n$/s)])
})

test('a change of hundreds of tests starts no command that is too long for Windows', {
  tags: 'exhaustive',
  timeout: 120_000,
}, () => {
  const limit = "if (JSON.stringify(args).length > 32_767) throw new Error('ENAMETOOLONG')"
  clone.edit(
    'test/all.ts',
    "import { spawn } from 'node:child_process'",
    `import * as real from 'node:child_process'
    function spawn(program, args, options) { ${limit}; return real.spawn(program, args, options) }`,
  )
  commit()
  for (let count = 0; count < 400; count++) clone.write(`test/smoke/${'long'.repeat(20)}-${count}.test.ts`, '')
  clone.write(passing, testOf(2))
  const { stdout, stderr, status } = run('--changed')
  expect(stdout + stderr).toContain('✓ test/smoke (1 of 1 files)')
  expect(status).toBe(0)
})
