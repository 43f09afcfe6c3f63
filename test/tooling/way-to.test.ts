/** What a checkpoint's panel offers a reader who is at another one. */
import { expect, test } from 'vitest'
import type { CoreState, MinikvState } from '../../.vitepress/dev-server/minikv-state.ts'
import { beginLabel, wayTo } from '../../.vitepress/theme/minikv/way-to.ts'

const WITH_TASK = ['2b', '3a.1', '3a.3']
const core: CoreState = {
  checkpoint: '2b',
  tasks: [{ file: 'record.ts', goal: '', name: '', startText: '', isUntouched: false }],
  own: ['record.ts'],
  fingerprints: {},
  syntaxError: undefined,
  unlikeOurs: [],
  isOutdated: false,
  changedFiles: undefined,
}
const unchecked: MinikvState = { core, results: {}, running: undefined, skippable: ['3a.1'] }
const passed: MinikvState = { ...unchecked, results: { '2b': { checks: [], isCurrent: true } } }

test.each([
  ['1b.1', { kind: 'behind', position: '2b' }],
  ['3a.1', { kind: 'open', skipped: [] }],
  ['3a.3', { kind: 'open', skipped: ['3a.1'] }],
  ['3a.4', { kind: 'ahead', nextTask: '3a.1' }],
])('after a pass of 2b, the way to %s is %j', (step, way) => {
  expect(wayTo(step, passed, WITH_TASK)).toEqual(way)
})

test('an unfinished task blocks the way', () => {
  expect(wayTo('3a.1', unchecked, WITH_TASK)).toEqual({ kind: 'ahead', nextTask: '2b' })
})

test('a button that skips tasks names them', () => {
  expect(beginLabel('4a.1', ['3b.3', '3b.4'])).toBe('Skip tasks 3b.3, 3b.4 and begin 4a.1')
})
