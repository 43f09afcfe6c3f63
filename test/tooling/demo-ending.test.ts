/** What follows a chapter's demo: the calls of the reader's code, and the next step. */
import { expect, test } from 'vitest'
import { findChapter, findExercise, readBook } from '../../chapters/commands/contents/exercises.ts'
import { describeCalls } from '../../chapters/commands/demo-ending/call-counts.ts'
import { hasCodeForDemo, nextStep, type ReaderState } from '../../chapters/commands/demo-ending/next-step.ts'
import { root } from '../../chapters/commands/files/root.ts'
import { findStep } from '../../chapters/commands/minikv/find-step.ts'
import { INCIDENTS, stopAt, stopsAfter } from '../../chapters/commands/progress/route.ts'

const book = readBook(root)
const raft = findChapter(book, '5')
const SITE = { origin: 'http://book', isRunning: true, root }
const NEW_READER: ReaderState = { finished: [], begun: [], hasPassedStage: false, current: undefined, stops: [] }
const at = (id: string) => ({ current: 'minikv', stops: [stopAt(findStep(id))] })
const after = (stage: number) => ({ current: 'minikv', stops: stopsAfter(stage, {}) })
const exercises = (...numbers: readonly string[]) => numbers.map((number) => findExercise(book, number))

test.each<[string, Partial<ReaderState>, string]>([
  ['has begun nothing', {}, 'build it yourself: http://book/05-raft/'],
  ['has begun an exercise', { begun: exercises('5.3'), stops: at('5a.6').stops }, 'npm run check 5.3'],
  ['has left an exercise for minikv', { begun: exercises('5.3'), ...at('5a.6') }, '5a.6: npm run minikv'],
  ['is in its stage', { finished: exercises('5.1'), ...at('5a.6') }, '5a.6: npm run minikv'],
  ['is in an earlier stage', at('2a.1'), '2a.1: npm run minikv'],
  ['is in a later stage', { ...at('7a.1'), hasPassedStage: true }, '7a.1: npm run minikv'],
  ['has finished an exercise', { finished: exercises('5.1') }, 'http://book/05-raft/5.2-replication'],
  ['is before an optional exercise', { finished: raft.exercises.slice(0, 4) }, 'write exercise 5.6'],
  ['has finished the exercises', { finished: raft.exercises }, 'read chapter 6'],
])('after the demo of Raft, a reader who %s gets one step', (_who, state, step) => {
  expect(nextStep(book, raft, { ...NEW_READER, ...state }, SITE)).toEqual([expect.stringContaining(step)])
})

test('a demo that names a lesson also offers to skip it', () => {
  expect(nextStep(book, findChapter(book, '3'), { ...NEW_READER, ...after(3) }, SITE)).toEqual([
    'Then do lesson 3.7: http://book/03-networking/3.7-undici',
    'Or skip to checkpoint 4a.1: http://book/04-actors/minikv#step-4a-1',
  ])
})

test.for(INCIDENTS)('after the demo, which is a part of the tour, incident %s is next', (number) => {
  const { chapter } = findExercise(book, number)
  const stops = stopsAfter(chapter, {}).slice(-3)
  const state = { ...NEW_READER, current: 'minikv', stops }
  expect(nextStep(book, findChapter(book, String(chapter)), state, SITE)).toEqual([
    expect.stringContaining(`Then do incident ${number}: `),
    expect.stringContaining(`Or skip to checkpoint ${chapter + 1}a.1: `),
  ])
})

test('the challenges follow the last chapter', () => {
  const last = findChapter(book, String(book.length))
  expect(nextStep(book, last, { ...NEW_READER, finished: last.exercises }, SITE).join()).toContain('/challenges/')
})

test('mine is offered only if the demo would run some of the reader’s code', () => {
  expect(hasCodeForDemo(raft, { ...NEW_READER, finished: exercises('1.2', '5.6', '6.1') })).toBe(false)
  expect(hasCodeForDemo(raft, { ...NEW_READER, finished: exercises('5.1') })).toBe(true)
  expect(hasCodeForDemo(raft, { ...NEW_READER, hasPassedStage: true })).toBe(true)
})

test('the summary has each exercise’s most frequent calls, and names the exercises without any', () => {
  const counts = new Map([
    ['chapters/02-serialization/record.ts:9, in endAt', 1],
    ['chapters/02-serialization/record.ts:5, in encodeRecord', 473],
    ['chapters/02-serialization/checksum.ts:7, in crc32c', 1_036],
  ])
  expect(describeCalls(root, exercises('1.2', '2.6'), counts).split('\n')).toEqual([
    'Your code in this run:',
    '  2.6 Checksums and log records: 1,036 × crc32c, 473 × encodeRecord',
    '  Finished, but not called: 1.2',
  ])
})

test('the summary doesn’t claim that a file without tags was not called', () => {
  const untagged = { ...findExercise(book, '1.2'), modules: [{ specifier: '', mine: 'LICENSE', reference: '' }] }
  expect(describeCalls(root, [untagged], new Map())).toMatch(/^.*\n +Not counted, .*: 1\.2$/)
})
