import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { VirtualClock } from '#message-passing/virtual-clock'
import { configurationOf } from '#raft/core/configuration'
import type { MessageOf } from '#raft/core/messages'
import { Pacing, SUSPEND_MS } from '#raft/driver/pacing'

const PAUSE_MS = 5

/** Sets up pacing for a, the leader of term 2. Its followers have replied in alphabetical order. */
function leaderOf(
  followers: readonly string[],
  configuration = configurationOf(['a', ...followers]),
  entriesMax = 100,
) {
  const clock = new VirtualClock()
  const sent = new Map<string, MessageOf<'append'>[]>(followers.map((id) => [id, []]))
  const send = (to: string, append: MessageOf<'append'>) => sent.get(to)?.push(append)
  const pacing = new Pacing({ state: { id: 'a', configuration }, clock, pauseMs: PAUSE_MS, entriesMax, send })
  const acknowledge = (from: string, matchIndex: number, term = 2) =>
    pacing.onAppended(from, { kind: 'appended', term, matchIndex })
  for (const id of followers) acknowledge(id, 0)
  let last = 0
  /** Sends each follower one append with `count` entries. */
  const append = (count = 1, term = 2) => {
    const entries = Array.from({ length: count }, (_, at) => ({ term, command: Uint8Array.of(last + at + 1) }))
    const message = { kind: 'append', term, prevIndex: last, prevTerm: 2, entries, commitIndex: last } as const
    last += count
    for (const id of followers) pacing.send(id, message)
  }
  /** Returns the entries of each append that was sent to a follower. */
  const sentTo = (id: string) => sent.get(id)?.map(({ entries }) => entries.map(({ command }) => command?.[0]))
  return { clock, pacing, sent, acknowledge, append, sentTo }
}

test('a follower that the majority does not need gets the entries of each pause as one append', async () => {
  const { clock, append, sentTo, sent } = leaderOf(['b', 'c'])
  for (let count = 0; count < 4; count++) append()
  expect(sentTo('b')).toEqual([[1], [2], [3], [4]])
  expect(sentTo('c')).toEqual([[1]])
  await clock.advance(PAUSE_MS)
  expect(sentTo('c')).toEqual([[1], [2, 3, 4]])
  expect(sent.get('c')?.[1]).toMatchObject({ prevIndex: 1, commitIndex: 3 })
})

test('a lightly loaded leader delays nothing', async () => {
  const { clock, append, sentTo } = leaderOf(['b', 'c'])
  append()
  await clock.advance(PAUSE_MS)
  append()
  expect(sentTo('c')).toEqual([[1], [2]])
})

test('a silent follower swaps roles with the spare follower as soon as the spare one replies', () => {
  const { append, acknowledge, sentTo } = leaderOf(['b', 'c'])
  append()
  append()
  acknowledge('c', 1)
  expect(sentTo('c')).toEqual([[1], [2]])
  for (let count = 0; count < 3; count++) append()
  expect(sentTo('c')).toEqual([[1], [2], [3], [4], [5]])
  expect(sentTo('b')).toEqual([[1], [2], [3]])
})

test.each([
  ['two followers in a cluster of five', configurationOf(['a', 'b', 'c', 'd', 'e']), ['b', 'c']],
  ['learners do not count', { ...configurationOf(['a', 'c', 'd']), learners: ['b', 'e'] }, ['b', 'c']],
  [
    'both majorities during joint consensus',
    { ...configurationOf(['a', 'd', 'e']), formerVoters: ['a', 'b', 'c'] },
    ['b', 'c', 'd'],
  ],
])('followers that the majority needs are never delayed: %s', (_, configuration, prompt) => {
  const followers = ['b', 'c', 'd', 'e']
  const { append, sentTo } = leaderOf(followers, configuration)
  append()
  append()
  expect(followers.filter((id) => sentTo(id)?.length === 2)).toEqual(prompt)
})

test('a heartbeat is not delayed, and does not overtake earlier entries', () => {
  const { append, sentTo } = leaderOf(['b', 'c'])
  for (const count of [1, 1, 0]) append(count)
  expect(sentTo('c')).toEqual([[1], [2], []])
})

test('after `suspend`, a follower is not delayed for a while', async () => {
  const { clock, pacing, append, sentTo } = leaderOf(['b', 'c'])
  append()
  append()
  pacing.suspend('c')
  append()
  expect(sentTo('c')).toEqual([[1], [2], [3]])
  await clock.advance(SUSPEND_MS)
  append()
  append()
  expect(sentTo('c')).toEqual([[1], [2], [3], [4]])
})

test('in a new term, no follower is spare until others have replied in that term', () => {
  const { append, acknowledge, sentTo } = leaderOf(['b', 'c'])
  append(1, 4)
  append(1, 4)
  acknowledge('c', 2, 4)
  acknowledge('b', 9, 2)
  append(1, 4)
  append(1, 4)
  expect(sentTo('c')).toEqual([[1], [2], [3], [4]])
  expect(sentTo('b')).toEqual([[1], [2], [3], [4]])
})

test('a stopped server sends nothing more', async () => {
  const { clock, pacing, append, sentTo } = leaderOf(['b', 'c'])
  append()
  append()
  pacing.reset()
  await clock.advance(PAUSE_MS)
  expect(sentTo('c')).toEqual([[1]])
})

test('for any replies, each follower is sent every entry once, in order, within one pause', async () => {
  const followers = ['b', 'c', 'd', 'e']
  const step = fc.record({
    count: fc.nat(3),
    from: fc.constantFrom(...followers),
    lacks: fc.nat(3),
    ms: fc.nat(PAUSE_MS),
  })
  await fc.assert(
    fc.asyncProperty(fc.array(step, { maxLength: 60 }), async (steps) => {
      const { clock, append, acknowledge, sentTo, sent } = leaderOf(followers, undefined, 4)
      const all: number[] = []
      for (const { count, from, lacks, ms } of steps) {
        append(count)
        for (let at = 0; at < count; at++) all.push(all.length + 1)
        acknowledge(from, Math.max(0, (sentTo(from)?.flat().length ?? 0) - lacks))
        await clock.advance(ms)
      }
      await clock.advance(PAUSE_MS)
      for (const id of followers) {
        expect(sentTo(id)?.flat()).toEqual(all)
        for (const { prevIndex, entries } of sent.get(id) ?? []) {
          expect(entries.length).toBeLessThanOrEqual(4)
          expect(entries[0]?.command?.[0] ?? prevIndex + 1).toBe(prevIndex + 1)
        }
      }
    }),
  )
})
