/** Runs the browser tests' runner on small test files that need no browser. */
import { spawnSync } from 'node:child_process'
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import { root } from '../../../chapters/commands/files/root.ts'
import { gateRuns } from '../../harness/exhaustive.ts'
import { temporaryFolder } from '../../harness/temporary-folder.ts'

const CONFIG = { test: { projects: [{ test: { name: 'site', globals: true, pool: 'threads' } }] } }
const PRELUDE = `import fs from 'node:fs'
const isFirst = !fs.existsSync('seen')
fs.writeFileSync('seen', '')
`
const FLAKY = "test('flaky', () => expect(isFirst).toBe(false))"

gateRuns('fails twice').for([
  ['a test that passes in the repeat', 0, ''],
  ['a test that fails twice', 1, "test('broken', () => expect.fail())"],
  ['a failed test that the repeat skips', 1, "test('skipped', ({ skip }) => (isFirst ? expect.fail() : skip()))"],
  ['a hook that fails only at first', 1, 'afterAll(() => expect(isFirst).toBe(false))'],
  [
    'a rejection that is unhandled only at first',
    1,
    "test('leaks', () => new Promise((done) => [isFirst && Promise.reject(new Error('a bug')), setImmediate(done)]))",
  ],
] as const)('the runner answers %s with the exit code %i', ([, code, source]) => {
  const cwd = temporaryFolder('repeat')
  onTestFinished(() => rmSync(cwd, { recursive: true }))
  writeFileSync(join(cwd, 'vitest.config.mjs'), `export default ${JSON.stringify(CONFIG)}`)
  writeFileSync(join(cwd, 'a.test.mjs'), `${PRELUDE}${FLAKY}\n${source}`)
  const command = [join(root, 'node_modules/tsx/dist/cli.mjs'), join(root, 'test/site/run.ts'), 'report.json']
  const { status, stdout, stderr } = spawnSync(process.execPath, command, { cwd, encoding: 'utf8' })
  expect(stdout).toContain('flaky')
  expect(status, stdout + stderr).toBe(code)
})
