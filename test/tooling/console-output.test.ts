/** Tests how the console output of a run is attributed to checks, ordered and limited. */
import { expect, test } from 'vitest'
import { ConsoleOutput, OUTPUT_LINES_MAX } from '../../chapters/commands/exercise-runner/console-output.ts'

test('a failing check’s output comes first, however much the passing checks printed before it', () => {
  const output = new ConsoleOutput()
  output.add(undefined, 'loading')
  for (let line = 0; line < 1_000; line++) output.add('passes', `${line}`)
  output.add('fails', 'one\ntwo\n')
  const listed = output.list([
    { name: 'passes', state: 'passed' },
    { name: 'fails', state: 'failed' },
  ])
  expect(listed.map(({ check }) => check)).toEqual(['fails', undefined, 'passes'])
  expect(listed[0]).toEqual({ check: 'fails', lines: ['one', 'two'], isCut: false })
})

test('output is marked as cut only when a line was dropped', () => {
  const output = new ConsoleOutput()
  output.add('check', 'line\n'.repeat(OUTPUT_LINES_MAX))
  expect(output.isCut('check')).toBe(false)
  output.add('check', 'one more')
  expect(output.list([])).toEqual([{ check: 'check', lines: Array(OUTPUT_LINES_MAX).fill('line'), isCut: true }])
})
