/** The replay as a debugger: where it starts, its filters, its navigation, and what it says a step changed. */
import { readFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { shallowRef } from 'vue'
import { Random } from '#message-passing/random'
import { Simulation } from '#message-passing/simulation'
import type { ReplayEvent } from '#message-passing/simulation/replay'
import { replayLines } from '#message-passing/simulation/replay-excerpt'
import { Trace } from '#message-passing/simulation/trace'
import { Cluster } from '#raft/simulated/cluster'
import { changesOf } from '../../../.vitepress/theme/replay/changes.ts'
import { causalPast, type Filter, filterRows, NO_FILTER } from '../../../.vitepress/theme/replay/filter.ts'
import { useNavigation } from '../../../.vitepress/theme/replay/navigation.ts'
import { lanesOf, pictureOf } from '../../../.vitepress/theme/replay/picture.ts'
import type { Row } from '../../../.vitepress/theme/replay/rows.ts'
import { openRun, openShortRun } from '../../../.vitepress/theme/replay/run.ts'
import { readFile } from '../../../.vitepress/theme/replay/source.ts'
import { longTrace } from '../../site/long-trace.ts'

const pace = { pause: () => Promise.resolve() }
const put = { type: 'put', key: 1, msg_id: 12 }
const events: readonly ReplayEvent[] = [
  { atMs: 0, kind: 'cut', host: 'n1', to: 'n3' },
  { atMs: 0, kind: 'cut', host: 'n3', to: 'n1' },
  { atMs: 2, kind: 'send', host: 'n1', to: 'n2', id: 1, message: { ...put, inWords: 'put' } },
  { atMs: 3, kind: 'send', host: 'n1', to: 'n3', id: 2, message: { type: 'get', key: 12 } },
  { atMs: 4, kind: 'lose', host: 'n1', to: 'n3', id: 2, why: 'cut' },
  { atMs: 5, kind: 'receive', host: 'n2', from: 'n1', id: 1, message: { ...put, inWords: 'put' } },
  { atMs: 6, kind: 'note', host: 'n2', text: 'wrong', cited: 'wrong', disk: [{ key: 'k', value: '7' }] },
  { atMs: 7, kind: 'broken', rule: 'a rule', seen: 'not so' },
]
const run = openShortRun('a run', replayLines(events, {}))

test.each<[Partial<Filter>, number[]]>([
  [{ text: '1' }, [2, 5]],
  [{ text: '12' }, [3, 4]],
  [{ text: '"key":12 -LOST' }, [3]],
  [{ text: '.*[' }, []],
  [{ hosts: ['n2', 'n3'] }, [4, 5]],
  [{ types: ['put'], hosts: ['n1'] }, [2]],
])('the filter %j keeps the events %j, and the landmarks', (filter, kept) => {
  expect(filterRows(run.rows, { ...NO_FILTER, ...filter }).map(({ index }) => index)).toEqual([0, ...kept, 6, 7])
})

test('a filter for a key keeps the disk writes of that key', () => {
  const writes = ['1', '12'].map(
    (key): ReplayEvent => ({ atMs: 0, kind: 'note', host: 'n1', text: 'writes', disk: [{ key, value: '7' }] }),
  )
  const { rows } = openShortRun('writes', replayLines(writes, {}))
  expect(filterRows(rows, { ...NO_FILTER, text: 'key:1' })).toEqual([rows[0]])
})

test('the causal past of every event is the transitive closure of program order and messages', () => {
  const { rows } = openShortRun('a run', longTrace(150))
  const pasts = new Map<Row | undefined, readonly number[]>()
  for (const row of rows.slice(0, -1)) {
    const before = rows.findLast(({ host, index }) => host === row.host && index < row.index)
    const past = [...new Set([...(pasts.get(before) ?? []), ...(pasts.get(row.sent) ?? []), row.index])].sort(
      (a, b) => a - b,
    )
    pasts.set(row, past)
    expect(
      causalPast(rows, row).map(({ index }) => index),
      row.sentence,
    ).toEqual(past)
  }
})

test('navigation starts at the cited event, steps within the filters, and lifts one that hides its target', () => {
  const { row, rows, step, go, previous, counterpart, togglePast, filter } = useNavigation(shallowRef(run))
  expect(row.value?.index).toBe(6)
  expect(previous.value?.sentence).toBe('links cut: n1 | n3')
  togglePast()
  expect(rows.value.map(({ index }) => index)).toEqual([0, 2, 5, 6])
  step(-2)
  expect([row.value?.index, counterpart.value?.index]).toEqual([2, 5])
  go(run.rows.at(-1))
  expect([row.value?.index, filter.value]).toEqual([7, NO_FILTER])
})

test.each([
  [{ next: { n2: 4, n3: 4 } }, { next: { n2: 5, n3: 4 } }, 'next.n2: 4 → 5'],
  [{ log: [1, 1, 2] }, { log: [1, 1, 1, 3] }, 'log: − 2 + 1, 3'],
  [{ clock: [1, 2] }, { clock: [2, 1] }, 'clock: [1,2] → [2,1]'],
  [{ seen: [1, 2] }, { seen: ['…', 2, 3] }, 'seen: + 3'],
  [{ vote: 'n1' }, {}, 'vote: n1 → nothing'],
  [1, '1', '1 → "1"'],
])('the change from %j to %j reads “%s”', (before, after, text) => {
  expect(changesOf(before, after)).toEqual([text])
})

test('the replay of a Raft run shows a vote as unsynced until it is durable', async () => {
  const trace = new Trace()
  await new Cluster(new Simulation({ seed: 5, trace }), ['a', 'b', 'c']).simulation.run(500)
  const recorded = trace.events()
  const { rows, hosts } = openShortRun('a run', replayLines(recorded, {}))
  const voted = rows.find(({ label }) => label.includes('writes votedFor'))
  const voteAt = (index = 0) =>
    hosts
      .at(index)
      .find(({ host }) => host === voted?.host)
      ?.disk.find(({ key }) => key === 'votedFor')
  expect(voteAt(voted?.index)).toMatchObject({ value: voted?.host, unsynced: { durable: 'nobody' } })
  expect(hosts.at(voted?.index ?? 0).flatMap(({ changes }) => changes)).toContain('disk term: 0 → 1')
  expect(voteAt(recorded.length)).toEqual({ key: 'votedFor', value: voted?.host, isNew: false })
})

describe('a file', () => {
  const released = readFileSync(new URL('../../released/replay-0.2.0.jsonl', import.meta.url), 'utf8')
  const windows = `\ufeff${released.replaceAll('\n', '\r\n')}`

  test.each([
    ['as it was saved', Buffer.from(released)],
    ['with a BOM and CRLF', Buffer.from(windows)],
    ['in UTF-16', Buffer.from(windows, 'utf16le')],
  ])('of version 0.2.0 opens at its first fault, %s', async (_, bytes) => {
    const read = await readFile(new File([bytes], 'old.jsonl'))
    const opened = read.ok ? await openRun('old', read.text, pace) : read
    if (!opened.ok) throw new Error(opened.sentence)
    const { rows, start } = opened.run
    expect(rows.find(({ index }) => index === start)?.role).toBe('fault')
    expect(rows.filter(({ role }) => role === 'message').length).toBe(
      released.match(/"kind":"(send|receive|lose)"/g)?.length,
    )
  })

  test('with a damaged field is either drawn or rejected with its line number', async () => {
    const random = new Random(1)
    const pick = <T>(list: readonly T[]) => list[random.integer(0, list.length)]
    const fields = [...new Set(events.flatMap(Object.keys))]
    for (let round = 0; round < 500; round++) {
      const [target, damage] = [
        pick(events),
        { [`${pick(fields)}`]: pick([undefined, null, -1, '', 'state', [null], {}]) },
      ]
      const opened = await openRun(
        'a run',
        replayLines(
          events.map((each) => (each === target ? { ...each, ...damage } : each)),
          {},
        ),
        pace,
      )
      if (!opened.ok) expect(opened.sentence).toMatch(/\(line \d\)/)
      else
        expect(
          pictureOf(opened.run, opened.run.rows, lanesOf(opened.run, opened.run.rows, 400), 0, 9).rows,
        ).not.toEqual([])
    }
  })
})
