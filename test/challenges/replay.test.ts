/** What a challenge records for the replay page, as the page reads it. */
import { expect, test } from 'vitest'
import { SimulatedStorage } from '#challenges/harness/disk'
import { runLevel } from '#challenges/harness/level'
import { ReplayTrace } from '#challenges/harness/replay'
import { broadcast } from '#challenges/levels/broadcast'
import type { Clock } from '#message-passing/clock'
import { Random } from '#message-passing/random'
import { type DiskEntry, type ReplayEvent, watchState } from '#message-passing/simulation/replay'
import { excerpt } from '#message-passing/simulation/replay-excerpt'
import { openShortRun } from '../../.vitepress/theme/replay/run.ts'
import { program, solutionOf } from './solutions.ts'

const FORGETFUL = program(`
  const seen = new Set()
  node.inspect = () => ({ seen })
  node.on('topology', () => {})
  node.on('read', () => ({ messages: [] }))
  node.on('broadcast', async ({ message }) => {
    console.log('got it')
    node.disk.set('last', 'needle')
    await node.disk.sync()
    seen.add(message)
  })`)

test('a replay starts at the cited request, and has the state, the disk and the log of each step', async () => {
  const { failure } = await runLevel(broadcast, 1, await solutionOf(FORGETFUL))
  const { landmarks, start, hosts } = openShortRun('run', failure?.replay.lines ?? '')
  expect(landmarks.map(({ type }) => type)).toEqual(['broadcast', 'broadcast_ok', 'read', 'read_ok', '(violation)'])
  const [request, reply] = landmarks
  expect(start).toBe(request?.index)
  expect(reply?.request).toBe(request)
  const nodeAt = (index = 0) => hosts.at(index).find(({ host }) => host === request?.peer)
  expect(nodeAt(request?.ends[0]?.index)).toMatchObject({
    state: [{ name: 'seen', value: '[]' }],
    disk: [{ key: 'last', value: '"needle"', unsynced: {} }],
    log: [{ text: 'got it' }],
  })
  expect(nodeAt(reply?.sent?.index)?.changes).toEqual([`seen: + ${JSON.parse(request?.detail ?? '').message}`])
  expect(nodeAt(reply?.sent?.index)?.disk).toEqual([{ key: 'last', value: '"needle"', isNew: true }])
  expect(failure?.text, 'disk writes are not log lines').not.toContain('needle')
})

test('a write during a sync stays unsynced, and a restart records the value that survived', async () => {
  const wakes: (() => void)[] = []
  const clock: Clock = {
    now: () => 0,
    schedule(_, wake) {
      wakes.push(wake)
      return () => {}
    },
  }
  const storage = new SimulatedStorage(new Random(1))
  const entries: DiskEntry[] = []
  storage.observer = (_, changed) => entries.push(...changed)
  const disk = storage.open(clock)
  disk.set('term', 1)
  const syncing = disk.sync()
  disk.set('term', 2)
  wakes[0]?.()
  await syncing
  expect(entries.at(-1)).toEqual({ key: 'term', value: '2', unsynced: { durable: '1' } })
  const recovered = storage.open(clock).get('term')
  expect(entries.at(-1)).toEqual({ key: 'term', value: `${recovered}` })
})

const states = Array.from(
  { length: 1_000 },
  (_, atMs): ReplayEvent => ({ atMs, kind: 'state', host: 'n1', state: atMs }),
)

test('an excerpt keeps the surroundings of cited events, the faults, and the state and disk from its gaps', () => {
  const events = states
    .with(5, { atMs: 5, kind: 'note', host: 'n1', text: 'writes', disk: [{ key: 'k', value: '1' }] })
    .with(100, { atMs: 100, kind: 'note', host: 'c1', text: 'wrong', cited: 'wrong' })
    .with(500, { atMs: 500, kind: 'pause', host: 'n1' })
  const kept = excerpt(events, { events: 5, characters: Infinity })
  expect(kept.map(({ topic, atMs }) => topic ?? atMs).join(' ')).toBe(
    'gap 5 gap 98 99 100 101 gap 499 500 gap 997 998 999',
  )
})

test('a trace that outgrows its limit drops events of nodes, but not of clients', () => {
  const trace = new ReplayTrace({ events: 100, characters: Infinity })
  const request: ReplayEvent = { atMs: 0, kind: 'send', host: 'c1', to: 'n1', id: 1, message: '{}' }
  for (const event of [request, ...states]) trace.record(event)
  expect(trace.events().length).toBeLessThan(130)
  expect(trace.events()[0]).toBe(request)
})

test('a state is recorded when it changes, even if it is not JSON or its function throws', () => {
  const recorded: unknown[] = []
  const state: Record<string, unknown> = { votes: new Map([['n1', new Set([1n])]]), dueMs: Infinity }
  state.self = state
  const sample = watchState(
    () => state,
    (each) => recorded.push(each),
  )
  sample()
  sample()
  watchState(
    () => {
      throw new Error('not ready')
    },
    (each) => recorded.push(each),
  )()
  expect(recorded).toEqual([
    { votes: { n1: ['1'] }, dueMs: 'Infinity', self: '(circular)' },
    { 'inspect threw': 'not ready' },
  ])
})
