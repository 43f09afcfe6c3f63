/** Tests the channel figure's simulation, history, caption and invariant checks. */
import { describe, expect, test } from 'vitest'
import { captionAt } from '../../.vitepress/theme/figures/channel/caption.ts'
import type { ChannelEvent, Input, Problem, Setup } from '../../.vitepress/theme/figures/channel/events.ts'
import { History } from '../../.vitepress/theme/figures/channel/history.ts'
import { findViolation } from '../../.vitepress/theme/figures/channel/rules.ts'
import { simulate } from '../../.vitepress/theme/figures/channel/simulation.ts'

const busy: Setup = { seed: 1, capacity: 4, producers: 3, consumers: 2, produceMs: 900, consumeMs: 1_200 }

/** A single slow consumer, so that the buffer fills and all senders wait. */
const overrun: Setup = { ...busy, consumers: 1, consumeMs: 5_000 }

interface Run {
  readonly events: ChannelEvent[]
  readonly problem: Problem | undefined
}

async function run(setup: Setup, inputs: readonly Input[] = [], untilMs = 10_000): Promise<Run> {
  const events: ChannelEvent[] = []
  let problem: Problem | undefined
  await simulate(setup, inputs, untilMs, (more, _, trouble) => {
    events.push(...more)
    problem = trouble
    return true
  })
  return { events, problem }
}

async function historyOf(setup: Setup, inputs: readonly Input[] = []): Promise<History> {
  const history = new History()
  history.add((await run(setup, inputs)).events)
  return history
}

describe('a run of the channel figure', () => {
  test('is deterministic for the same setup and inputs', async () => {
    const inputs: Input[] = [
      { atMs: 2_000, action: { kind: 'producers', count: 5 } },
      { atMs: 4_321, action: { kind: 'cancel-send', producer: 1 } },
      { atMs: 6_000, action: { kind: 'consume', everyMs: 400 } },
    ]
    const once = await run(busy, inputs)
    expect(once.problem).toBeUndefined()
    expect(await run(busy, inputs)).toEqual(once)
  })

  test('is unchanged before the time of an added action', async () => {
    const before = await run(busy)
    const after = await run(busy, [{ atMs: 5_000, action: { kind: 'close' } }])
    const past = (events: readonly ChannelEvent[]) => events.filter((event) => event.atMs < 5_000)
    expect(past(after.events)).toEqual(past(before.events))
    expect(after.events).not.toEqual(before.events)
  })

  test('fills the buffer and then makes producers wait when consumers are slower', async () => {
    const history = await historyOf(overrun)
    expect(history.totals.at(9_000)).toMatchObject({ buffered: 4, sendersWaiting: 3, receiversWaiting: 0 })
    expect(history.totals.changes.every(({ value }) => value.sendersWaiting === 0 || value.buffered === 4)).toBe(true)
  })

  test('hands messages over directly when the capacity is 0', async () => {
    const history = await historyOf({ ...busy, capacity: 0 })
    expect(history.totals.last.received).toBeGreaterThan(5)
    expect(history.totals.changes.every(({ value }) => value.buffered === 0)).toBe(true)
  })

  test('makes receivers wait when producers are slower', async () => {
    const history = await historyOf({ ...busy, consumers: 5, consumeMs: 400 })
    expect(history.totals.at(9_000).receiversWaiting).toBeGreaterThan(0)
  })

  test('calls a closed channel drained only after its last message was received', async () => {
    const history = await historyOf(busy, [{ atMs: 5_000, action: { kind: 'close' } }])
    const closed = history.totals.changes.map(({ value }) => value).filter((totals) => totals.closed)
    expect(closed.map(({ buffered }) => buffered)).toEqual(expect.arrayContaining([1, 0]))
    for (const totals of closed)
      expect(captionAt(totals, busy.capacity)).toContain(
        totals.buffered === 0 ? 'drained' : `${totals.buffered} message`,
      )
  })

  test('ends every task when the channel is closed and drained', async () => {
    const history = await historyOf(busy, [{ atMs: 4_000, action: { kind: 'close' } }])
    const states = [...history.producers.slice(0, 3), ...history.consumers.slice(0, 2)].map((track) => track.last.is)
    expect(states).toEqual(['stopped', 'stopped', 'stopped', 'stopped', 'stopped'])
    const { sent, received } = history.totals.last
    expect(received).toBe(sent)
  })

  test('cancels one waiting send without affecting other messages', async () => {
    const history = await historyOf(overrun, [{ atMs: 9_000, action: { kind: 'cancel-send', producer: 2 } }])
    expect(history.totals.last.cancelled).toBe(1)
    const gone = history.messages.filter(({ track }) =>
      track.changes.some(({ value }) => value.at === 'gone' && value.why === 'cancelled'),
    )
    expect(gone.map((message) => message.producer)).toEqual([2])
  })

  test('ignores a cancellation if the task isn’t waiting', async () => {
    const baseline = { ...busy, producers: 1, consumers: 0, capacity: 8 }
    const inputs: Input[] = [{ atMs: 1_500, action: { kind: 'cancel-send', producer: 0 } }]
    expect(await run(baseline, inputs, 3_000)).toEqual(await run(baseline, [], 3_000))
  })

  test('adds and removes tasks', async () => {
    const history = await historyOf(busy, [
      { atMs: 3_000, action: { kind: 'producers', count: 0 } },
      { atMs: 6_000, action: { kind: 'producers', count: 1 } },
    ])
    expect(history.producers.map((track) => track.at(4_000).is)).toEqual([
      'absent',
      'absent',
      'absent',
      'absent',
      'absent',
    ])
    expect(history.producers.map((track) => track.at(8_000).is !== 'absent')).toEqual([
      true,
      false,
      false,
      false,
      false,
    ])
  })

  test('stops when its listener returns false', async () => {
    let calls = 0
    await simulate(busy, [], 60_000, () => ++calls < 3)
    expect(calls).toBe(3)
  })

  test('reports an error if the channel rejects its capacity', async () => {
    const { problem } = await run({ ...busy, capacity: -1 })
    expect(problem).toEqual({ atMs: 0, sentence: expect.stringContaining('not -1') })
  })
})

describe('the channel’s invariant check', () => {
  const baseline = { capacity: 4, size: 2, closed: false, underway: 2, sendersWaiting: 0, receiversWaiting: 0 }

  test.each([
    [{}, undefined],
    [{ size: 4, underway: 4, sendersWaiting: 2 }, undefined],
    [{ size: 0, underway: 0, receiversWaiting: 2 }, undefined],
    [{ size: 5, underway: 5 }, 'the buffer holds 5 messages, and its capacity is 4'],
    [{ underway: 3 }, 'the channel reports a size of 2 messages, but 3 were sent and not received'],
    [{ sendersWaiting: 1 }, '1 sender is waiting while the buffer holds only 2 of 4'],
    [{ receiversWaiting: 2 }, '2 receivers are waiting while the buffer holds 2 messages'],
    [
      { sendersWaiting: 1, receiversWaiting: 1 },
      '1 sender and 1 receiver are waiting: a sender and a receiver should have been paired',
    ],
    [{ closed: true, receiversWaiting: 1 }, 'the channel is closed, but 1 receiver is waiting'],
  ])('%o: %s', (change, rule) => {
    expect(findViolation({ ...baseline, ...change })).toBe(rule)
  })
})
