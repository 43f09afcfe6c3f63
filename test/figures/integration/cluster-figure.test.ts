/** Tests the cluster figure without a browser: runs, presets, planted mistakes and prerecorded frames. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { createServer, type ViteDevServer } from 'vite'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { importConditions } from '../../../.vitepress/import-conditions.ts'
import { mutatedModulesPlugin } from '../../../.vitepress/mutant-workers.ts'
import { introCaptionOf } from '../../../.vitepress/theme/figures/cluster/caption.ts'
import { ClusterHistory } from '../../../.vitepress/theme/figures/cluster/history.ts'
import { HOME, HOME_FROM_MS } from '../../../.vitepress/theme/figures/cluster/home.ts'
import { MISTAKES } from '../../../.vitepress/theme/figures/cluster/mistakes.ts'
import { OUTAGE } from '../../../.vitepress/theme/figures/cluster/outage.ts'
import { PRESETS } from '../../../.vitepress/theme/figures/cluster/presets.ts'
import type { ClusterSnapshot, ServerSnapshot } from '../../../.vitepress/theme/figures/cluster/scene.ts'
import { type Input, RUN_MS, type Setup, serverNames } from '../../../.vitepress/theme/figures/cluster/setups.ts'
import { simulate } from '../../../.vitepress/theme/figures/cluster/simulate.ts'
import { withAction } from '../../../.vitepress/theme/figures/inputs.ts'
import { enoughBetween, enoughFor } from '../../generated/cluster-frames.ts'
import { gateRuns } from '../../harness/exhaustive.ts'
import { isSettled, leadersOf, run } from '../cluster/runs.ts'
import { MUST_SHOW } from '../cluster/situations.ts'

const root = join(import.meta.dirname, '../../..')
const baseline: Setup = { seed: 5, servers: 3, lossPercent: 0, mistake: undefined }

describe('a run of the cluster figure', () => {
  const inputs: readonly Input[] = [
    { atMs: 400, action: { kind: 'command' } },
    { atMs: 600, action: { kind: 'crash', server: 'a' } },
    { atMs: 900, action: { kind: 'restart', server: 'a' } },
  ]

  test('is deterministic for the same setup and inputs', async () => {
    const lossy = { ...baseline, lossPercent: 20 }
    const once = await run(lossy, inputs)
    expect(once.trouble).toBeUndefined()
    expect((await run(lossy, inputs)).events).toEqual(once.events)
    expect((await run({ ...lossy, seed: 6 }, inputs)).events).not.toEqual(once.events)
  })

  test('is unchanged before the time of an added action', async () => {
    const before = await run(baseline, inputs, 2_000)
    const after = await run(baseline, withAction(inputs, 700, { kind: 'partition', servers: ['b'] }), 2_000)
    const past = ({ events }: typeof before) => events.filter((event) => event.atMs < 700)
    expect(past(after)).toEqual(past(before))
    expect(after.events).not.toEqual(before.events)
  })

  test('ignores actions that no longer apply', async () => {
    const twice: readonly Input[] = [300, 400].map((atMs) => ({ atMs, action: { kind: 'crash', server: 'a' } }))
    const more: readonly Input[] = [
      { atMs: 500, action: { kind: 'campaign', server: 'a' } },
      { atMs: 500, action: { kind: 'command', server: 'a' } },
      { atMs: 500, action: { kind: 'restart', server: 'b' } },
    ]
    const { events, trouble } = await run(baseline, [...twice, ...more], 1_000)
    expect(trouble).toBeUndefined()
    expect(events.filter(({ kind }) => kind === 'crash' || kind === 'restart')).toHaveLength(1)
  })

  test('drops a message in flight, so that it is never delivered', async () => {
    const { history } = await run(baseline, [], 600)
    const underWay = (atMs: number) => history.sceneAt(atMs).flights.filter(({ kind }) => kind === 'requestVote')
    let atMs = 0
    while (underWay(atMs).length < 2) atMs += 1
    const requests = underWay(atMs)
    const losses = requests.map(
      ({ from, to, message }): Input => ({ atMs, action: { kind: 'lose', from, to, message } }),
    )
    const { history: without } = await run(baseline, losses, 600)
    expect(without.sceneAt(atMs).flights).toEqual(requests.map((request) => ({ ...request, isLost: true, left: 1 })))
    expect(without.sceneAt(atMs + 18).flights).toEqual([])
    const votesFor = (scene: ClusterSnapshot) =>
      scene.servers.filter(({ votedFor }) => votedFor === requests[0]?.from).length
    expect([history, without].map((each) => votesFor(each.sceneAt(atMs + 18)))).toEqual([3, 1])
    const late = losses.map((loss) => ({ ...loss, atMs: atMs + 100 }))
    expect((await run(baseline, late, 600)).history.sceneAt(600)).toEqual(history.sceneAt(600))
  })

  test('sends a command without a target server to the leader, once there is one', async () => {
    const { history } = await run(baseline, [{ atMs: 0, action: { kind: 'command' } }], 1_000)
    expect(history.sceneAt(100).servers.every((server) => server.terms.length === 0)).toBe(true)
    expect(leadersOf(history.sceneAt(1_000))[0]).toMatchObject({ terms: [1, 1], commitIndex: 2 })
  })

  test('reports progress and errors, and stops when its listener returns false', async () => {
    const strange: Input = { atMs: 500, action: { kind: 'crash', server: 'q' } }
    expect((await run(baseline, [strange], 1_000)).trouble).toContain('unknown host q')
    const reached: number[] = []
    await simulate(baseline, [], 600, (_, reachedMs) => reached.push(reachedMs) < 2)
    expect(reached).toEqual([250, 500])
    await simulate(baseline, [], 300, (_, reachedMs) => reached.push(reachedMs) > 0)
    expect(reached).toEqual([250, 500, 250, 300])
  })

  test('produces small events that can be sent to the page', async () => {
    const busy = Array.from({ length: 50 }, (_, n): Input => ({ atMs: 300 + 100 * n, action: { kind: 'command' } }))
    const { events } = await run({ ...baseline, servers: 7, lossPercent: 10 }, busy)
    expect(structuredClone(events)).toEqual(events)
    expect(Math.max(...events.map((event) => JSON.stringify(event).length))).toBeLessThan(300)
  })
})

describe.each(PRESETS)('the preset “$label”', ({ name, setup, inputs, stillMs }) => {
  test('shows its intended behaviour, and violates no invariant', async () => {
    const played = await run(setup, inputs)
    expect(played.trouble).toBeUndefined()
    expect(played.history.sceneAt(RUN_MS).broken).toBeUndefined()
    const missing = MUST_SHOW[name]?.(played)
    expect(missing, `with seed ${setup.seed} it no longer shows: ${missing}. Search for another seed`).toBeUndefined()
    expect(stillMs).toBeLessThan(2_000)
  })
})

test('every preset has a check of its intended behaviour', () => {
  expect(Object.keys(MUST_SHOW).toSorted()).toEqual(PRESETS.map(({ name }) => name).toSorted())
})

describe('an enabled planted mistake', () => {
  let server: ViteDevServer
  beforeAll(async () => {
    server = await createServer({
      ...importConditions,
      configFile: false,
      root,
      logLevel: 'silent',
      server: { middlewareMode: true, watch: null, ws: false },
      optimizeDeps: { noDiscovery: true },
      plugins: [mutatedModulesPlugin(root)],
    })
  })
  afterAll(() => server.close())

  const VOTES_ONCE = 'a server votes at most once per term'
  const ONE_LEADER = 'there is at most one leader per term'
  const COMPLETE = 'a leader has every committed entry'
  const OWN_TERM = 'a leader counts replicas only for entries of its own term'
  const SAME_APPLIED = 'no two servers apply different entries at one index'
  const LOGS_MATCH = 'logs with the same term at an index match up to that index'
  const ON_DISK = 'a server persists its state before it sends a message'
  /** For each mistake: the violated invariant, the time, and the state of the server that the violation names. */
  const broken: Readonly<Record<string, readonly [rule: string, atMs: number, server: Partial<ServerSnapshot>]>> = {
    'two-votes': [VOTES_ONCE, 181, { id: 'a', term: 1, votedFor: 'c' }],
    'forgotten-vote': [ONE_LEADER, 157, { id: 'b', term: 1, role: 'leader' }],
    'any-log': [COMPLETE, 877, { id: 'c', term: 3, role: 'leader', terms: [1, 1, 3] }],
    'earlier-terms': [OWN_TERM, 636, { id: 'a', term: 3, role: 'leader', commitIndex: 2 }],
    'kept-conflict': [SAME_APPLIED, 1_661, { id: 'a', commitIndex: 3, terms: [1, 1, 1, 1, 1, 1] }],
    'any-term': [LOGS_MATCH, 1_640, { id: 'a', terms: [1, 1, 1, 1, 1, 1, 3] }],
    'own-end': [SAME_APPLIED, 1_658, { id: 'a', commitIndex: 6 }],
    'hasty-answer': [ON_DISK, 193, { id: 'c', terms: [1] }],
    'one-step': ['majorities of consecutive configurations overlap', 710, { id: 'a', terms: [1, 1, 1] }],
  }

  gateRuns().each(MISTAKES)(
    '$id violates an invariant in its preset, which passes without the mistake',
    async ({ id, situation }) => {
      const { setup, inputs, stillMs } = situation
      const module = await server.ssrLoadModule(
        join(root, `.vitepress/theme/figures/cluster/simulate.ts?mistake=${id}`),
      )
      const played = await run(setup, inputs, RUN_MS, module.simulate)
      expect(played.trouble, 'a violation must be recorded in the trace, not reported as a failure').toBeUndefined()
      const { broken: found, servers } = played.history.sceneAt(RUN_MS)
      const [rule, atMs, shown] = broken[id] ?? []
      expect([found?.rule, Math.round(found?.atMs ?? 0)]).toEqual([rule, atMs])
      expect(servers, `the picture must show the violating state: ${found?.seen}`).toContainEqual(
        expect.objectContaining(shown),
      )
      expect(stillMs).toBeLessThan(found?.atMs ?? 0)
      expect(played.history.sceneAt(stillMs).broken).toBeUndefined()
      expect((await run(setup, inputs)).history.sceneAt(RUN_MS).broken).toBeUndefined()
    },
  )

  test.each(MISTAKES)('$id has a worker', ({ id }) => {
    const workers = readFileSync(join(root, '.vitepress/theme/figures/cluster/workers.ts'), 'utf8')
    expect(workers).toContain(`'./cluster.worker.${id}.ts'`)
  })

  test('has a generated worker entry, and an unknown mistake is rejected', async () => {
    const entry = (id: string) => join(root, `.vitepress/theme/figures/cluster/cluster.worker.${id}.ts`)
    const found = await server.transformRequest(`${entry('any-log')}?worker_file&type=module`)
    expect(found?.code).toContain('cluster.worker.ts?mistake=any-log')
    await expect(
      server.ssrLoadModule(join(root, '.vitepress/theme/figures/cluster/simulate.ts?mistake=none')),
    ).rejects.toThrow('there is no mistake none')
  })
})

test('the cluster figure’s prerecorded frames show the same as the whole run', async () => {
  for (const { setup, inputs, stillMs } of [...PRESETS, OUTAGE]) {
    const { events, history } = await run(setup, inputs, 2_000)
    const enough = enoughFor(events, stillMs)
    const still = new ClusterHistory(serverNames(setup.servers))
    still.add(enough)
    expect(shownIn(still.sceneAt(stillMs))).toEqual(shownIn(history.sceneAt(stillMs)))
  }
})

test('the home page starts with a leader and no empty log, and plays a command and its commit', async () => {
  const { events, history } = await run(HOME.setup, HOME.inputs, 1_000)
  const enough = enoughBetween(events, HOME_FROM_MS, HOME.stillMs)
  const played = new ClusterHistory(serverNames(HOME.setup.servers))
  played.add(enough)
  const told = new Set<string>()
  for (let ms = HOME_FROM_MS; ms <= HOME.stillMs; ms += 1) {
    expect(shownIn(played.sceneAt(ms))).toEqual(shownIn(history.sceneAt(ms)))
    told.add(introCaptionOf(played.sceneAt(ms)))
  }
  expect([...told]).toEqual([
    'The servers have elected b as their leader.',
    'A client sends b a command, which it replicates to the others.',
    'A majority has the command: it is committed, and can’t be lost.',
  ])
  expect(played.sceneAt(HOME_FROM_MS).servers.map(({ terms }) => terms)).toEqual([[1], [1], [1]])
  expect(isSettled(played.sceneAt(HOME.stillMs))).toBe(true)
})

/** Returns a snapshot without flight IDs and lost messages, which depend on the earlier part of the trace. */
function shownIn(scene: ClusterSnapshot): unknown {
  const flights = scene.flights.filter((flight) => !flight.isLost).map(({ id, ...flight }) => flight)
  return { ...scene, flights, cuts: new Set(scene.cuts) }
}
