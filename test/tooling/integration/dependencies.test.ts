/** The book's manifest, lock file and npm settings. */
import { execFileSync } from 'node:child_process'
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { temporaryFolder } from '../../harness/temporary-folder.ts'

const root = join(import.meta.dirname, '../../..')

test('the overrides repeat the version of our ioredis', () => {
  const { dependencies, overrides } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
  const { ioredis } = dependencies
  expect(overrides).toMatchObject({ unstorage: { ioredis }, 'js-redis-server': { ioredis } })
})

interface LockEntry {
  readonly dev?: boolean
}
const locked: Readonly<Record<string, LockEntry>> = JSON.parse(
  readFileSync(join(root, 'package-lock.json'), 'utf8'),
).packages

test('the user’s legacy-peer-deps doesn’t apply to the book', () => {
  const folder = temporaryFolder('npmrc')
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const npmrc = join(folder, 'npmrc')
  writeFileSync(npmrc, 'legacy-peer-deps=true\n')
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^npm_/i.test(name)))
  const args = ['config', 'get', 'legacy-peer-deps', '--userconfig', npmrc]
  expect(execFileSync('npm', args, { cwd: root, env, encoding: 'utf8' }).trim()).toBe('false')
})

test('the type check that the pages name needs no devDependencies', () => {
  const args = ['node_modules/typescript-7/bin/tsc', '-p', 'test/tsconfig.pages.json', '--listFilesOnly']
  const files = execFileSync(process.execPath, args, { cwd: root, encoding: 'utf8' })
  const packages = [...new Set(files.match(/node_modules\/(?:@[^/]+\/)?[^/]+/g))]
  expect(packages).toContain('node_modules/vitest')
  expect(packages.filter((path) => locked[path]?.dev)).toEqual([])
})
