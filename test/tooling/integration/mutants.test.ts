import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { findChapter, readBook } from '../../../chapters/commands/contents/exercises.ts'
import type { Mutant } from '../../../chapters/commands/exercise-runner/mutant.ts'
import { readAlternatives } from '../../alternatives.ts'
import { checksFor, loadMutants, mutate } from '../../harness/run-mutant.ts'
import { TemporaryClone } from '../../harness/temporary-clone.ts'

const root = join(import.meta.dirname, '../../..')
const chapter = findChapter(readBook(root), '1')
const file = 'solutions/01-message-passing/channel.ts'

function mutant(find: string, replace: string): Mutant {
  return { name: 'does it wrong', file, find, replace, caughtBy: 'something' }
}

test('a mistake’s replacement is inserted literally', () => {
  expect(mutate(mutant('b', '$&$1'), 'abc')).toBe('a$&$1c')
})

test('a text that occurs zero times or twice is rejected', () => {
  expect(() => mutate(mutant('x', ''), 'abc')).toThrow(`${file} contains "x" 0 times instead of once`)
  expect(() => mutate(mutant('b', ''), 'abcb')).toThrow('contains "b" 2 times instead of once')
})

test('the text of each planted mistake occurs exactly once in the reference', async () => {
  for (const each of readBook(root)) {
    for (const planted of await loadMutants(each)) mutate(planted, readFileSync(join(root, planted.file), 'utf8'))
  }
})

test('a mistake in an exercise’s module must be caught by that exercise’s own checks', () => {
  expect(checksFor(chapter, file).number).toBe('1.1')
})

test('a mistake in a provided module may be caught by any test of its chapter', () => {
  const { checks, modules } = checksFor(chapter, 'solutions/01-message-passing/queue.ts')
  expect(modules).toEqual([])
  for (const exercise of chapter.exercises) expect(checks).toEqual(expect.arrayContaining([...exercise.checks]))
})

test('every alternative replaces files of at least one exercise', () => {
  for (const each of readBook(root)) {
    for (const { name, substitutes, exercises } of readAlternatives(root, each)) {
      expect(exercises.length, name).toBeGreaterThan(0)
      expect(Object.keys(substitutes).length, name).toBeGreaterThan(0)
    }
  }
})

test('an alternative with a file that belongs to no exercise is rejected', { tags: 'exhaustive' }, () => {
  using clone = new TemporaryClone({ without: ['docs'] })
  clone.write('test/alternatives/01-message-passing/1.1-channel/chanel.ts', '')
  expect(() => readAlternatives(clone.root, chapter)).toThrow(
    'the alternative 1.1-channel contains chanel.ts, but chapters/01-message-passing/chanel.ts is not an exercise file',
  )
})
