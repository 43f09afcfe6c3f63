/** The diff that an incident's page shows as its solution. */
import { expect, test } from 'vitest'
import { linesOfCode } from '../../.vitepress/line-counts.ts'
import { readFence } from '../../.vitepress/markdown/fences.ts'
import { readFix } from '../../.vitepress/markdown/incident-fix.ts'
import { findExercise, readBook } from '../../chapters/commands/contents/exercises.ts'
import { root } from '../../chapters/commands/files/root.ts'
import { INCIDENTS } from '../../chapters/commands/progress/route.ts'

const CHANGED_LINES_MAX = 20
const SIGNS: Readonly<Record<string, string>> = { s: ' ', a: '+', r: '-' }

const book = readBook(root)
const solutions = INCIDENTS.flatMap((number) => findExercise(book, number).modules.map(({ reference }) => reference))

/** Returns the rows of the fence, each after its sign. */
function rowsOf(target: string): string[] {
  const { text = '', info = '' } = readFence(root, `diff fix ${target}`) ?? {}
  const lines = text.split('\n')
  const rows = info.replace('ts rows=', '').split('_')
  return rows.map((row) => (row === 'g' ? '⋯' : `${SIGNS[row.charAt(0)]}${lines[Number(row.slice(1))]}`))
}

test.each(solutions)('%s is a small fix, and its fence shows every changed line', (file) => {
  const changed = readFix(root, file).filter(({ kind }) => kind !== 'same')
  const rule = 'what the page doesn’t promise belongs in the hardened version'
  expect(linesOfCode(changed.map(({ text }) => text).join('\n')), rule).toBeLessThanOrEqual(CHANGED_LINES_MAX)
  const rows = rowsOf(file)
  const expected = changed.map(({ kind, text }) => `${kind === 'added' ? '+' : '-'}${text}`)
  expect(rows.filter((row) => /^[+-]./.test(row))).toEqual(expected.filter((row) => row.length > 1))
  expect(rows.join('\n')).not.toContain('@exercise')
})

test('the fence shows a changed function from its first line, and leaves the others out', () => {
  const rows = rowsOf('#message-passing/door-access.node')
  expect(rows.filter((row) => /function |⋯/.test(row)).map((row) => /function (\w+)/.exec(row)?.[1] ?? row)).toEqual([
    'startAccess',
    '⋯',
    'getStatus',
    'setStatus',
  ])
})

test('the fence rejects a module that has no faulty service', () => {
  expect(() => rowsOf('#message-passing/channel')).toThrow('there is no solutions/01-message-passing/channel.faulty.ts')
})
