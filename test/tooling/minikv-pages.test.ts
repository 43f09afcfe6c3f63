/** How the pages show minikv's code. */
import { join } from 'node:path'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { firstLineOf } from '../../.vitepress/markdown/declarations.ts'
import { readFence } from '../../.vitepress/markdown/fences.ts'
import { readStepChange } from '../../.vitepress/markdown/minikv.ts'
import { diffLines, hunksOf } from '../../chapters/commands/minikv/diff.ts'
import { programAfter } from '../../chapters/commands/minikv/program.ts'

const root = join(import.meta.dirname, '../..')
const MARKS = { same: ' ', added: '+', removed: '-' }

function shown(before: string, after: string): readonly string[] {
  return hunksOf(diffLines(before, after)).map((hunk) => hunk.map(({ kind, text }) => MARKS[kind] + text).join('\n'))
}

const method = (name: string, body = name) => `  /**\n   * Does ${name}.\n   */\n  ${name}() {\n    ${body}\n  }\n`
const classOf = (...methods: string[]) => `class Node {\n${methods.join('\n')}}\n`

describe('a difference', () => {
  test('contains both versions, line by line', () => {
    const lines = fc.array(fc.constantFrom('', '}', '  }', 'a', 'b', '  c'), { maxLength: 12 })
    fc.assert(
      fc.property(lines, lines, (before, after) => {
        const textOf = (each: readonly string[]) => each.map((line) => `${line}\n`).join('')
        const diff = diffLines(textOf(before), textOf(after))
        const without = (kind: string, side: 'old' | 'new') =>
          diff.filter((line) => line.kind !== kind).map((line) => [line[side], line.text])
        expect(without('added', 'old')).toEqual([...before.entries()])
        expect(without('removed', 'new')).toEqual([...after.entries()])
        expect(hunksOf(diff).flat()).toEqual(
          expect.arrayContaining(diff.filter((line) => line.kind !== 'same' && line.text)),
        )
      }),
      { seed: 1, numRuns: 500 },
    )
  })

  test('marks a new method from its comment to its brace', () => {
    const diff = diffLines(classOf(method('a'), method('c')), classOf(method('a'), method('b'), method('c')))
    expect(diff.flatMap(({ kind, text }) => (kind === 'same' ? [] : [text])).join('\n')).toBe(method('b'))
  })

  test('names the class and the method of a change', () => {
    const body = (last: string) => ['one', 'two', 'three', 'four', last].join('\n    ')
    expect(shown(classOf(method('a', body('old'))), classOf(method('a', body('new'))))).toEqual([
      ' class Node {',
      '   a() {',
      '     three\n     four\n-    old\n+    new\n   }\n }',
    ])
  })
})

describe('a part of a file', () => {
  const text = `${classOf(method('a'), method('#b'))}\n/** A queue. */\nclass Queue {\n${method('a')}}\n`

  test.each([
    ['Node', 0],
    ['#b', 8],
    ['Node.a', 1],
    ['Queue', 16],
  ])('that is named %s starts at its comment, on line %i', (name, line) => {
    expect(firstLineOf(text, name)).toBe(line)
  })

  test('needs its class if two have such a member', () => {
    expect(() => firstLineOf(text, 'a')).toThrow('a is ambiguous; write Node.a or Queue.a')
  })

  test('ends where the next part starts', () => {
    const linesOf = (range: string) => readStepChange(root, ['1b', 'channel.ts', range]).hunks.flat()
    const texts = [...linesOf('..trySend'), ...linesOf('trySend..')].map((line) => line.text)
    expect(texts.filter(Boolean)).toEqual(programAfter(root, '1b').get('channel.ts')?.split('\n').filter(Boolean))
  })
})

test.each([
  ['9z main.ts', 'minikv has no step "9z"'],
  ['1a raft.ts', 'step 1a has no file "raft.ts"'],
  ['1b channel.ts trySing..', 'nothing is named trySing'],
  ['1b channel.ts trySend', 'only FROM..TO may follow'],
  ['1b channel.ts receive..Channel', 'step 1b changes nothing in receive..Channel of channel.ts'],
])('the fence "minikv %s" fails the build', (words, message) => {
  expect(() => readFence(root, `ts minikv ${words}`)).toThrow(message)
})
