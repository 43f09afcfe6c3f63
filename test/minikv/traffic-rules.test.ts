/** The rules that compare the nodes' traffic and stores, on runs that are written out by hand. */
import { describe, expect, test } from 'vitest'
import type { Call } from '#minikv-checks/harness/call'
import { AppliedStates } from '#minikv-checks/inspection/applied-states'
import { Causality } from '#minikv-checks/inspection/causality'
import { CountingRule } from '#minikv-checks/inspection/counting-rule'
import { readState } from '#minikv-checks/inspection/node-state'
import { ReadRule } from '#minikv-checks/inspection/read-rule'
import type { Entry, Flow } from '#sim/recording'

const NODES = [...'abcd']

/** In `traffic`, `a>b` writes a byte, `b<a` reads one, and `|` marks the position that is returned. */
function record(traffic: string): { causality: Causality; position: number } {
  const flows = new Map<string, Flow>()
  const recording: Entry[] = []
  let position = 0
  for (const [one = '', sign, other = ''] of traffic.split(' ')) {
    if (one === '|') {
      position = recording.length
      continue
    }
    const [from, to] = sign === '>' ? [one, other] : [other, one]
    const flow = flows.get(from + to) ?? { from, to, requests: undefined }
    flows.set(from + to, flow)
    if (sign === '>') recording.push({ atMs: 0, kind: 'write', flow, bytes: new Uint8Array(1) })
    else recording.push({ atMs: 0, kind: 'read', flow, length: 1 })
  }
  return { causality: new Causality(NODES, recording), position }
}

describe('a GET at a', () => {
  /** With `members`, a change has been made, and all nodes have published its result. */
  function complaintAbout(traffic: string, members?: string, pending?: string): string | undefined {
    const { causality, position } = record(traffic)
    const call = (command: string, text?: string): Call => ({
      host: 'a',
      command: command.split(' '),
      isQuiet: false,
      sentMs: 0,
      sentPosition: position,
      reply: text === undefined ? undefined : { text, atMs: 0, position: -1 },
    })
    const calls = [call('GET x', '"1"')]
    if (members !== undefined) calls.push(call('MEMBER REMOVE x', 'OK'))
    if (pending !== undefined) calls.push(call(pending))
    const state = readState({ members: members ? [...members] : undefined }, NODES)
    const history = NODES.map((node) => ({ node, state, atMs: 0, position: -1, isStart: false }))
    return new ReadRule(causality, [...'abc']).check({ calls, history })?.suspicion.seen
  }

  test.for([
    ['a round trip that begins after it', '| a>b b<a b>a a<b'],
    ['a round trip through the leader', '| a>b b<a b>c c<b c>b b<c b>a a<b', 'abcd'],
    ['no traffic, if a is the only member', '|', 'a'],
    ['no traffic, if a may be the only member by now', '|', 'ab', 'MEMBER REMOVE b'],
    ['no traffic, if the members have changed and are not published', '|', ''],
  ])('may be answered after %s', ([, traffic = '', members, pending]) => {
    expect(complaintAbout(traffic, members, pending)).toBeUndefined()
  })

  test.for([
    ['the reply to an earlier message', 'a>b | b<a b>a a<b', 'No node had replied'],
    ['the earlier of two replies', 'a>b b<a b>a | a>b b<a b>a a<b', 'No node had replied'],
    ["a learner's reply", '| a>d d<a d>a a<d', 'Only the members count, which are a, b, c'],
    ['one reply among four members', '| a>b b<a b>a a<b', 'Only b had replied', 'abcd'],
    ['no traffic, if the only member is another node', '|', 'No node had replied', 'b'],
  ])('must not be answered after %s', ([, traffic = '', complaint, members]) => {
    expect(complaintAbout(traffic, members)).toContain(complaint)
  })
})

test.for([
  ['| a>b b<a b>a a<b', 'abc', undefined],
  ['a>b | b<a b>a a<b', 'abc', 'no node can have replied'],
  ['| a>d d<a d>a a<d', 'abc', 'only d can have replied'],
  ['| a>b b<a b>a a<b', 'bcd', 'is not one of them itself'],
] as const)('after %s, a win among the members %s causes the complaint %s', ([traffic, members, complaint]) => {
  const { causality, position } = record(traffic)
  const rule = new CountingRule(causality)
  const stateOf = (role: string, term: number) => readState({ role, term, members: [...members] }, NODES)
  const turn = { node: 'a', before: stateOf('follower', 1), now: stateOf('leader', 2) }
  rule.note(turn, position)
  expect(rule.check(turn)?.seen).toEqual(complaint && expect.stringContaining(complaint))
})

describe('two applied states', () => {
  function differenceOf(first: object, second: object, appliedIndex = 1): string | undefined {
    const [states, state] = [new AppliedStates(), readState({ log: [1, 1] }, NODES)]
    const compare = (node: string, published: object) => {
      const sample = states.sample(node, states, published, state)
      return sample && states.compare(node, 0, sample, state)?.seen
    }
    compare('a', { appliedIndex: 1, appliedState: first })
    return compare('b', { appliedIndex, appliedState: second })
  }

  test('may have their keys in another order, or differ at another index', () => {
    expect(differenceOf({ ids: new Set('pq'), n: 1n }, { n: 1n, ids: new Set('qp') })).toBeUndefined()
    expect(differenceOf({ n: 1 }, { n: 2 }, 2)).toBeUndefined()
  })

  test('are reported with the first value that differs', () => {
    const withData = (data: object) => ({ data: new Map(Object.entries(data)) })
    expect(differenceOf(withData({ x: '1', y: '2' }), withData({ x: '1' }))).toContain(
      `b's appliedState.data.y is missing, but at a it was "2"`,
    )
  })

  test('are not compared if they are circular', () => {
    const circular: Record<string, unknown> = { n: 1 }
    circular.self = circular
    expect(differenceOf(circular, { n: 2 })).toBeUndefined()
  })
})
