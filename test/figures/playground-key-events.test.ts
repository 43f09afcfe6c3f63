/** The key events that explain a picture: what they say, and that they say it only if the run shows it. */
import { expect, test } from 'vitest'
import type { Fact, Line, NodeState, Run } from '#minikv-checks/playground/protocol'
import { keyEventsOf } from '../../.vitepress/theme/playground/key-events/index.ts'

function eventsOf(situation: string, lines: readonly Line[], states: readonly NodeState[], readyMs = 0) {
  const nothing = { flags: [], messages: [], cuts: [], files: [], chunks: [], notices: [] }
  const run: Run = {
    ...nothing,
    mode: 'cluster',
    nodes: ['a', 'b', 'c'],
    openMs: 0,
    readyMs,
    endMs: 900,
    lines,
    states,
  }
  return keyEventsOf(run, situation).keyEvents
}

function stateOf(atMs: number, node: string, fields: Partial<NodeState>): NodeState {
  return { atMs, node, condition: 'up', disk: 'working', ...fields }
}

function factOf(atMs: number, kind: Fact['kind'], node: string, text = ''): Line {
  return { atMs, kind: 'event', text, fact: { kind, node } }
}

function exchange(command: number, atMs: number, text: string, reply: string): readonly Line[] {
  return [
    { atMs, kind: 'command', node: 'a', command, text },
    { atMs: atMs + 50, kind: 'reply', node: 'a', command, text: reply },
  ]
}

test.each([
  ['2', 2, ['b', 'c']],
  ['1', 1, []],
  ['5', 2, []],
])('after a repair, x = %s with %i applied entries marks the nodes %j', (x, appliedIndex, marked) => {
  const states = [
    stateOf(0, 'c', { terms: [1, 1] }),
    stateOf(20, 'b', { role: 'leader', terms: [1, 2], appliedIndex: 2, values: { x: '5' } }),
    stateOf(200, 'c', { terms: [1, 2], appliedIndex, values: { x } }),
  ]
  const notes = eventsOf('log-repair', [factOf(10, 'isolated', 'c')], states, 100).flatMap(({ notes = [] }) => notes)
  expect(notes.flatMap(({ node, isWrong }) => (isWrong ? [node] : [])).sort()).toEqual(marked)
})

test('the story of a retry tells the restart and the stalled disk, if they happen', () => {
  const lines = [
    ...exchange(1, 10, 'INCR n', '(integer) 1'),
    ...exchange(2, 200, 'INCR n', '(integer) 2'),
    factOf(210, 'kill', 'b'),
    factOf(230, 'retry', 'a', 'a sends INCR n again'),
  ]
  const textOf = (...run: [readonly Line[], readonly NodeState[]]) =>
    eventsOf('retry', ...run)
      .map(({ text }) => text)
      .join(' ')
  const told = textOf([factOf(100, 'restart', 'c'), ...lines], [stateOf(220, 'a', { disk: 'stalled' })])
  expect(told).toContain('c has restarted. A second INCR n')
  expect(told).toContain('The disk of a has stalled, so a still has no result. a sends INCR n again')
  expect(textOf(lines, [])).not.toMatch(/restarted|stalled/)
})

test.each([
  [[1, 1], true],
  [[1], undefined],
])('a read that leaves the log %j is the point of its story: %s', (terms, isPoint) => {
  const states = [stateOf(0, 'a', { terms: [1] }), stateOf(20, 'a', { terms })]
  expect(eventsOf('read-index', exchange(1, 10, 'GET x', '"1"'), states)[0]?.isPoint).toBe(isPoint)
})
