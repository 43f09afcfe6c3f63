// @module-tag exhaustive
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

test('the programs that the coverage page names exist, and print output', () => {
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

test('a typo in a supervised actor is reported with its line, after the messages', () => {
  using clone = new TemporaryClone({ without: ['docs'] })
  const solution = readFileSync(join(root, 'solutions/04-actors/booking.ts'), 'utf8')
  const line = solution.split('\n').findIndex((text) => text.includes('bank.charge(')) + 1
  clone.write('chapters/04-actors/booking.ts', solution.replace('bank.charge(', 'bnak.charge('))
  const args = ['--import', 'tsx', '-C', 'mine-4.7', 'test/show.ts', 'many-cashiers']
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd: clone.root, encoding: 'utf8' })
  expect([status, stderr]).toEqual([1, 'bnak is not defined\n'])
  expect(stdout).toContain('← charge grace, reply: /dispatcher')
  expect(stdout).toContain(`thrown at chapters/04-actors/booking.ts:${line}\n`)
})
