/** Edge cases of exercise 10.4, and property tests against a list of the steps that the page allows. */
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { canSpare, type NodeView, next, rotation } from '#production/rollout'
import { checkProperty } from '../harness/property.ts'
import { formatNode, nextFor, node } from './fixtures/node-views.ts'

test('a rollout is not done while a single node with the new release is not ready', () => {
  for (const votesIn of [['cluster'], []]) {
    const nodesWith = (state: NodeView['state']) => [
      ...['a', 'b', 'c'].map((id) => node(id, { runs: '2' })),
      node('d', { runs: '2', state, votesIn }),
    ]
    const role = votesIn.length === 0 ? 'a learner' : 'a voter'
    expect(nextFor(nodesWith('starting'), '2'), `d is ${role}, and is starting`).toEqual({ kind: 'wait', id: 'd' })
    expect(nextFor(nodesWith('broken'), '2').kind, `d is ${role}, and is broken`).toBe('stop')
  }
})

test('a broken node comes first even if it is still listed as a leader', () => {
  const nodes = [node('a'), node('b', { state: 'broken', leads: ['cluster'] }), node('c'), node('d'), node('e')]
  expect(nextFor(nodes, '2'), 'b is broken').toEqual({ kind: 'change', id: 'b' })
})

test('nodes are ordered by the number of logs that they lead, even beyond nine', () => {
  const votesIn = Array.from({ length: 33 }, (_, n) => `${n}`)
  const leads = [votesIn.slice(0, 10), votesIn.slice(10, 19), votesIn.slice(19)]
  const nodes = ['a', 'b', 'c'].map((id, n) => node(id, { votesIn, leads: leads[n] ?? [] }))
  expect(nextFor(nodes, '2'), 'a leads 10 logs, b 9, and c 14').toEqual({ kind: 'change', id: 'b' })
})

const LOGS = ['1', '10', '2']
const anyNode = fc.record({
  runs: fc.constantFrom('1', '1', '2', '2', '3', '2.1'),
  state: fc.constantFrom<NodeView['state']>('ready', 'ready', 'ready', 'ready', 'ready', 'ready', 'broken', 'starting'),
  votesIn: fc.oneof(fc.constant(LOGS), fc.subarray(LOGS)),
})

/** Generates a cluster of up to nine nodes, in which a log has at most one leader. */
const anyCluster = fc
  .tuple(fc.array(anyNode, { minLength: 1, maxLength: 9 }), fc.tuple(fc.nat(8), fc.nat(8), fc.nat(8)))
  .map(([nodes, leaders]) =>
    nodes.map((each, n): NodeView => {
      const leads = each.votesIn.filter((log) => (leaders[LOGS.indexOf(log)] ?? 0) % nodes.length === n)
      return { id: `n${(4 * n + 5) % 9}`, ...each, leads }
    }),
  )

/** The results that `canSpare` may give. Both are allowed if only a log without this node lacks a majority. */
function verdictsFor(nodes: readonly NodeView[], away: NodeView): readonly boolean[] {
  const lacking = LOGS.filter((log) => {
    const voters = nodes.filter(({ votesIn }) => votesIn.includes(log))
    const missing = voters.filter((each) => each === away || each.state !== 'ready')
    return voters.length > 0 && 2 * missing.length >= voters.length
  })
  if (lacking.length === 0) return [true]
  return lacking.some((log) => away.votesIn.includes(log)) ? [false] : [true, false]
}

/** The steps that `next` may return for the release 2, such as `stop n3` for a reason that names n3. */
function allowedSteps(nodes: readonly NodeView[]): readonly string[] {
  const blocking = nodes.flatMap(({ id, runs, state }) => {
    if (state === 'starting') return [`wait ${id}`]
    return state === 'broken' && runs === '2' ? [`stop ${id}`] : []
  })
  if (blocking.length > 0) return blocking
  const old = nodes.filter(({ runs }) => runs !== '2')
  if (old.length === 0) return ['done']
  const broken = old.filter(({ state }) => state === 'broken')
  const fewest = Math.min(...old.map(({ leads }) => leads.length))
  const candidates = broken.length > 0 ? broken : old.filter(({ leads }) => leads.length === fewest)
  return candidates.flatMap((each) =>
    verdictsFor(nodes, each).map((isSafe) => `${isSafe ? 'change' : 'stop'} ${each.id}`),
  )
}

test('canSpare agrees with a count of the ready voters in any cluster', () =>
  checkProperty(anyCluster, 300, async (nodes, story) => {
    for (const each of nodes) story.record(formatNode(each))
    for (const away of nodes) {
      const found = canSpare(nodes, away)
      if (!verdictsFor(nodes, away).includes(found)) expect.fail(`canSpare must not return ${found} for ${away.id}`)
    }
  }))

test('`next` returns one of the allowed steps for any cluster', () =>
  checkProperty(anyCluster, 800, async (nodes, story) => {
    for (const each of nodes) story.record(formatNode(each))
    story.record('release 2 is wanted')
    const given = [...nodes]
    const step = next(given, '2')
    if (given.some((each, n) => each !== nodes[n])) expect.fail('`nodes` must not be modified')
    const named = step.kind === 'stop' ? (step.reason.match(/n\d/g) ?? []) : 'id' in step ? [step.id] : ['']
    const allowed = allowedSteps(nodes)
    if (!named.some((id) => allowed.includes(`${step.kind} ${id}`.trim())))
      expect.fail(`next returned ${JSON.stringify(step)}, but must return: ${allowed.join(', or ')}`)
  }))

test('`rotation` uses exactly the two CAs that it is given', () => {
  for (const [from = '', to = ''] of ['ca-1 ca-10', 'z a', 'new old'].map((pair) => pair.split(' '))) {
    const steps = rotation(from, to).map(({ trusts, shows }) => ({ trusts: trusts.toSorted(), shows }))
    const both = [from, to].sort()
    expect(steps, `the rotation from ${from} to ${to}`).toEqual([
      { trusts: both, shows: from },
      { trusts: both, shows: to },
      { trusts: [to], shows: to },
    ])
  }
})
