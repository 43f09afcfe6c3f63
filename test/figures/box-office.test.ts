/** The first page's box office: what the checks say about right and wrong rules, and what the figures show. */
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { Random } from '#message-passing/random'
import { checkRule } from '../../.vitepress/theme/figures/box-office/check-rule.ts'
import { compileRule } from '../../.vitepress/theme/figures/box-office/compile.ts'
import { type Action, type Input, type RunEvent, START_MS } from '../../.vitepress/theme/figures/box-office/events.ts'
import { goalsIn, TURN_MS } from '../../.vitepress/theme/figures/box-office/goals.ts'
import { Office } from '../../.vitepress/theme/figures/box-office/office.ts'
import { STARTER } from '../../.vitepress/theme/figures/box-office/rule.ts'
import { CHECKS_MS, SPLIT_BRAIN, type Verdict } from '../../.vitepress/theme/figures/box-office/scenarios.ts'
import { simulate } from '../../.vitepress/theme/figures/box-office/simulate.ts'
import { captionOf, type OfficeView, openingScene, viewOf } from '../../.vitepress/theme/figures/box-office/view.ts'
import { ClusterHistory } from '../../.vitepress/theme/figures/cluster/history.ts'
import { serverNames } from '../../.vitepress/theme/figures/cluster/setups.ts'
import { root } from '../../chapters/commands/files/root.ts'
import { readText } from '../../chapters/commands/files/text-file.ts'

const SOLUTION = /```ts\n(.*?)```/s.exec(readText(join(root, 'docs/start.md')))?.[1] ?? ''
const MAJORITY = 'group.length > cluster.length / 2'
const returning = (expression: string) => `function canDecide(group, cluster) { return ${expression} }`

async function verdictsOn(text: string): Promise<readonly Verdict[]> {
  const verdicts: Verdict[] = []
  let lastMs = 0
  await checkRule(text, [], CHECKS_MS, (more, reachedMs) => {
    verdicts.push(...more)
    lastMs = reachedMs
    return true
  })
  expect(lastMs, 'the page waits until the checks reach their end').toBe(CHECKS_MS)
  return verdicts
}

async function viewAt(text: string, inputs: readonly Input[], atMs: number): Promise<OfficeView> {
  const events: RunEvent[] = []
  await simulate({ text, servers: 5 }, inputs, atMs, (more) => events.push(...more) >= 0)
  const history = new ClusterHistory(serverNames(5))
  history.add(events.filter((event) => event.kind !== 'call' && event.kind !== 'answer'))
  const ours = events.filter((event) => event.kind === 'call' || event.kind === 'answer')
  return viewOf(history.sceneAt(atMs), inputs, ours)
}

/** Plays each action for a whole turn, as the last figure does. */
async function afterTurns(text: string, actions: readonly Action[]) {
  const inputs = actions.map((action, turn) => ({ atMs: START_MS + turn * TURN_MS, action }))
  const view = await viewAt(text, inputs, START_MS + actions.length * TURN_MS)
  return { caption: captionOf(view), goals: goalsIn(view, inputs), view }
}

describe('the checks', () => {
  test.each([
    ['the page’s solution', SOLUTION],
    ['a tie-breaker', returning("group.length * 2 + (group.includes('a') ? 1 : 0) > cluster.length")],
    [
      'a tie-breaker by the last server',
      returning('group.length * 2 + group.includes(cluster.at(-1)) > cluster.length'),
    ],
    ['exactly a majority, which every growing group passes', returning('group.length === (cluster.length >> 1) + 1')],
  ])('accept %s', async (_, text) => {
    expect((await verdictsOn(text)).map(({ isPassed }) => isPassed)).toEqual([true, true, true, true, true])
  })

  test.each([
    ['group.length > 0', '5 servers, with a, b cut off from c, d, e', 'sold twice'],
    ['group.length >= cluster.length / 2', '4 servers, with a, b cut off from c, d', 'sold twice'],
    ['group.length === cluster.length', '5 servers, with a, b cut off from c, d, e', 'No customer could buy'],
    ["group.includes('a')", '5 servers, of which a and d crash', 'No customer could buy'],
    ['group.length >= 3', '3 servers, with a cut off from b, c', 'No customer could buy'],
    ["group.includes('b')", '5 servers, of which b and e crash', 'No customer could buy'],
    [`${MAJORITY} && group.join('') !== 'bdfg'`, '7 servers, with a, c, e cut off from b, d, f, g', 'No customer'],
    [
      `${MAJORITY} || ['ad', 'bc'].includes(group.join('')) && cluster.length === 4`,
      '4 servers, with a, d cut off from b, c',
      'sold twice',
    ],
    [`${MAJORITY} || group.join('') === 'f'`, '6 servers, with a, b, c, d, e cut off from f', 'sold twice'],
    [
      `group.length === (cluster.length >> 1) + 1 || group.join('') === 'f'`,
      '6 servers, with a, b, c, d cut off from f, while e crashes',
      'sold twice',
    ],
    ['false', '5 servers, all healthy', 'No customer could buy'],
  ])('reject %s with %s', async (expression, title, outcome) => {
    const failed = (await verdictsOn(returning(expression))).find(({ isPassed }) => !isPassed)
    expect(failed?.scenario.title).toBe(title)
    expect(failed?.sentence).toContain(outcome)
    expect(failed?.calls).toHaveLength(outcome === 'sold twice' ? 2 : 1)
  })

  test('accept weighted votes only if any three of five servers win', {
    tags: 'exhaustive',
    timeout: 60_000,
  }, async () => {
    const accepted: string[] = []
    for (let count = 0; count < 3 ** 5; count++) {
      const weights = count.toString(3).padStart(5, '0')
      const weigh = (ids: string) => `${ids}.reduce((sum, id) => sum + Number('${weights}'['abcde'.indexOf(id)]), 0)`
      const text = returning(`cluster.length === 5 ? ${weigh('group')} > ${weigh('cluster')} / 2 : ${MAJORITY}`)
      if ((await verdictsOn(text)).every(({ isPassed }) => isPassed)) accepted.push(weights)
    }
    // With four heavy servers and a light one, any three have at least 5 of the 9 votes.
    expect(accepted).toEqual(['11111', '12222', '21222', '22122', '22212', '22221', '22222'])
  })

  test('reject a rule that sells only if the replies arrive in a lucky order', async () => {
    const rule = `cluster.length === 4 && group.includes('a') ? group.length === 2 : ${MAJORITY}`
    const failed = (await verdictsOn(returning(rule))).filter(({ isPassed }) => !isPassed)
    expect(failed).toMatchObject([
      { sentence: expect.stringContaining('luck'), calls: [expect.stringMatching(/false$/)] },
    ])
  })

  test('show the two calls that sold a seat twice, and the call that refused a sale', async () => {
    expect((await verdictsOn(returning('group.length >= cluster.length / 2')))[3]?.calls.toSorted()).toEqual([
      "canDecide(['a', 'b'], ['a', 'b', 'c', 'd']) returned true",
      "canDecide(['c', 'd'], ['a', 'b', 'c', 'd']) returned true",
    ])
    expect((await verdictsOn(returning('group.length === cluster.length')))[1]?.calls).toEqual([
      "canDecide(['c', 'd', 'e'], ['a', 'b', 'c', 'd', 'e']) returned false",
    ])
  })

  test.each([
    ['const canDecide = (a, b) => {\n  return f(a b)\n}', /^a syntax error in line 2 /],
    ['function canDecide( {', /^a syntax error in line 1 or before it: Unexpected token/],
    ['function decide() {}', /^there is no function named canDecide$/],
    [returning('group.length'), /^canDecide\(\['a'\], \[.*\]\) returned 1, but must return true or false$/],
    [returning('group.length < 2 ? false : grup'), /^canDecide\(\['a', '.'\], \[.*\]\) threw ReferenceError: grup is/],
  ])('explain why they cannot run %s', async (text, message) => {
    await expect(verdictsOn(text)).rejects.toThrow(message)
  })
})

test('a rule may be an exported constant, and cannot change the cluster through its arguments', async () => {
  const cluster = ['a', 'b']
  expect(
    (await compileRule('export const canDecide = (_: string[], all: string[]) => all.pop() === "b"'))([], cluster),
  ).toBe(true)
  expect(cluster).toEqual(['a', 'b'])
})

describe('the figures', () => {
  test('open with the state that the simulation reaches', async () => {
    const { servers } = (await viewAt(STARTER, [], START_MS)).scene
    expect(servers.map((server) => ({ ...server, waitLeft: 1 }))).toEqual(openingScene(5).servers)
  })

  test('show a second leader after the opening’s first step, and two tickets after its second', async () => {
    const inputs: Input[] = []
    const captions: string[] = []
    let atMs = START_MS
    for (const { action, durationMs } of SPLIT_BRAIN) {
      inputs.push({ atMs, action })
      atMs += durationMs
      captions.push(captionOf(await viewAt(STARTER, inputs, atMs)))
    }
    expect(captions).toEqual([
      expect.stringMatching(/^Servers a and [cde] each act as the leader\.$/),
      'Ada and Ben both have a ticket for seat 12.',
    ])
  })

  const order: Action = { kind: 'order', seat: 12 }
  const isolate: Action = { kind: 'partition', servers: ['a'] }

  test('let a leader that is cut off keep its role, but sell only if the rule is wrong', async () => {
    expect((await afterTurns(SOLUTION, [isolate, order])).goals).toEqual(['leaders'])
    expect((await afterTurns(STARTER, [isolate, order])).goals).toEqual(['leaders', 'twice'])
    const { view } = await afterTurns(SOLUTION, [isolate, order, { kind: 'repair' }])
    expect(view.leaders).toHaveLength(1)
    expect(view.customers.map(({ answer }) => answer?.owner)).toEqual(['Ben', 'Ben'])
  })

  test('stop selling after three crashes, and resume after one restart', async () => {
    const crashes = ['a', 'b', 'c'].map((server): Action => ({ kind: 'crash', server }))
    expect((await afterTurns(SOLUTION, [...crashes, order])).goals).toEqual(['stall'])
    const { caption } = await afterTurns(SOLUTION, [...crashes, order, { kind: 'restart', server: 'b' }])
    expect(caption).toContain('Seat 12 is Ada’s.')
  })
})

test('random faults make the starter sell a seat twice, but never the solution', { tags: 'exhaustive' }, async () => {
  const doubleSales = async (text: string) => {
    let count = 0
    for (let seed = 0; seed < 20; seed++) {
      const office = new Office(await compileRule(text), 5, randomInputs(new Random(seed)))
      await office.run(6_000)
      const sales = office.events.flatMap((each) =>
        each.kind === 'answer' && each.owner === each.customer ? each.seat : [],
      )
      count += sales.length - new Set(sales).size
    }
    return count
  }
  expect(await doubleSales(STARTER)).toBeGreaterThan(0)
  expect(await doubleSales(SOLUTION)).toBe(0)
})

function randomInputs(random: Random): readonly Input[] {
  const cluster = serverNames(5)
  return Array.from({ length: 40 }, (_, turn) => {
    const server = cluster[random.integer(0, 5)] ?? 'a'
    const actions: readonly Action[] = [
      { kind: 'order', seat: turn },
      { kind: 'partition', servers: cluster.filter(() => random.uniform() < 0.5) },
      { kind: 'crash', server },
      { kind: 'restart', server },
      { kind: 'restart', server },
    ]
    return { atMs: turn * 130 + random.integer(0, 130), action: actions[random.integer(0, 5)] ?? { kind: 'repair' } }
  })
}
