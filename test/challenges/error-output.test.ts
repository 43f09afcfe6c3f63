/** What a report quotes from the standard error of a node that has failed. */
import { spawnSync } from 'node:child_process'
import { expect, test } from 'vitest'
import { excerptOf } from '#challenges/processes/error-output'

function excerptOfProgram(code: string): readonly string[] {
  return excerptOf(spawnSync(process.execPath, ['--eval', code], { encoding: 'utf8' }).stderr)
}

test("a mistyped import is quoted with its message, and without Node's stack frames", () => {
  const excerpt = excerptOfProgram("import './replies.mjs'").join('\n')
  expect(excerpt).toMatch(/Cannot find module .*replies\.mjs/)
  expect(excerpt).not.toMatch(/^ +at /m)
})

test("a message is kept above a long stack trace of the program's own", () => {
  const callers = Array.from({ length: 9 }, (_, depth) => `function f${depth + 1}() { f${depth}() }`)
  const excerpt = excerptOfProgram(`console.error('Error: an earlier one')
    function f0() { throw Object.assign(new RangeError('no seats'), { seat: 12 }) }
    ${callers.join('\n')}
    f9()`)
  expect(excerpt.slice(0, 2)).toEqual(['RangeError: no seats', expect.stringContaining('at f0')])
  expect([excerpt.length, excerpt.at(-1)]).toEqual([12, `Node.js ${process.version}`])
})

test('a log without an error is quoted by its last lines, which are cut if they are long', () => {
  const lines = Array.from({ length: 20 }, (_, index) => `line ${index}`)
  expect(excerptOf([...lines, 'x'.repeat(501), ''].join('\r\n'))).toEqual([...lines.slice(-11), `${'x'.repeat(500)}…`])
})
