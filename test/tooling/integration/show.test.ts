import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { TemporaryClone } from '../../harness/temporary-clone.ts'

const root = join(import.meta.dirname, '../../..')

function show(...programs: readonly string[]) {
  return showIn(root, ...programs)
}

function showIn(cwd: string, ...programs: readonly string[]) {
  const args = ['--import', 'tsx', 'test/show.ts', ...programs]
  return spawnSync(process.execPath, args, { cwd, encoding: 'utf8' })
}

test('the programs that the coverage page names exist, and print output', { tags: 'exhaustive' }, () => {
  const page = readFileSync(join(root, 'docs/coverage.md'), 'utf8')
  const programs = [...page.matchAll(/test\/show\.ts ([a-z -]+)`/g)].flatMap(([, names = '']) => names.split(' '))
  expect(programs.length).toBeGreaterThan(0)
  const { status, stdout, stderr } = show(...programs)
  expect([status, stderr]).toEqual([0, ''])
  for (const program of programs) expect(stdout).toMatch(new RegExp(`^${program}\n-+\n.+`, 'm'))
})

test('a missing or unknown program name is rejected with the list of programs', () => {
  for (const { status, stderr } of [show(), show('five-sendres')]) {
    expect(status).toBe(1)
    expect(stderr).toContain('five-senders')
  }
})

test('a program with several errors exits with one line, even if a rejection is unhandled', () => {
  using clone = new TemporaryClone({ without: ['docs'] })
  const program = `export async function unfinished(_: Program) {
    void Promise.reject(new Error('1.1a is yours to write'))
    await Promise.reject(new Error('1.1b is yours to write'))
  }`
  clone.write('test/01-message-passing/programs/unfinished.ts', program)
  const { status, stderr } = showIn(clone.root, 'unfinished')
  expect([status, stderr]).toEqual([1, '1.1a is yours to write\n'])
})
