import { describe, expect, test } from 'vitest'
import { Channel, CLOSED } from '#message-passing/channel'
import { after } from '#message-passing/clock'
import { Selector } from '#message-passing/select'
import { VirtualClock } from '#message-passing/virtual-clock'
import { showOnFailure } from '../harness/input.ts'
import { expectImmediate, observe, settle } from '../harness/observe.ts'

describe('a Selector in a loop', () => {
  test('sources that are always ready are chosen equally often, however busy the first is', async () => {
    const channels = { a: filledChannel('a'), b: filledChannel('b'), c: filledChannel('c') }
    const selector = new Selector()
    const chosen: string[] = []
    for (let round = 0; round < 12; round++) {
      const { a, b, c } = channels
      const operations = { a: a.receiving(), b: b.receiving(), c: c.receiving() }
      chosen.push((await expectImmediate(selector.select(operations), 'all three have messages')).name)
    }
    for (let from = 0; from + 3 <= chosen.length; from++) {
      const window = chosen.slice(from, from + 3)
      expect(
        new Set(window).size,
        `three sources are ready, but three consecutive selects chose ${window}: try the previous winner last`,
      ).toBe(3)
    }
  })

  test('a source that is never ready does not affect fairness among the others', async () => {
    const [a, c] = [filledChannel('a'), filledChannel('c')]
    const silent = new Channel<string>(1)
    const selector = new Selector()
    const chosen: string[] = []
    for (let round = 0; round < 6; round++) {
      const operations = { a: a.receiving(), silent: silent.receiving(), c: c.receiving() }
      chosen.push((await expectImmediate(selector.select(operations), 'two of three have messages')).name)
    }
    const turns = chosen.filter((name) => name === 'a').length
    expect(turns, `a and c are always ready, so a must win three of six turns; the winners were ${chosen}`).toBe(3)
    expect(silent.trySend('first'), 'the silent channel must have room').toBe(true)
    expect(silent.tryReceive(), 'a leftover receive on the silent channel took the message').toBe('first')
  })

  test('sends get their turn too', async () => {
    const [incoming, outgoing] = [filledChannel('in'), new Channel<string>(100)]
    const selector = new Selector()
    for (let round = 0; round < 10; round++) {
      const operations = { received: incoming.receiving(), sent: outgoing.sending(`message ${round}`) }
      await expectImmediate(selector.select(operations), 'there is a message to receive, and room to send')
    }
    const received = 100 - incoming.size
    const counted = `${received} received, ${outgoing.size} sent`
    expect(received + outgoing.size, `ten selects must perform ten operations, but the result was ${counted}`).toBe(10)
    expect(counted, 'both operations were always ready, so they must alternate').toBe('5 received, 5 sent')
  })

  test('timers that are due at the same time take turns too', async () => {
    const clock = new VirtualClock()
    const selector = new Selector()
    const chosen: (string | undefined)[] = []
    showOnFailure(() => 'Input: one Selector performs four selects of { a: after(clock, 10), b: after(clock, 10) }')
    for (let round = 0; round < 4; round++) {
      const selected = observe(selector.select({ a: after(clock, 10), b: after(clock, 10) }))
      await clock.advance(10)
      if (selected.state === 'failed') throw selected.error
      chosen.push(selected.value?.name)
    }
    const rule =
      'the select must start its waits in the order of `names`, because the timer that was set first wins a tie'
    expect(chosen, rule).toEqual(['a', 'b', 'a', 'b'])
  })

  test('the sources may change from one select to the next', async () => {
    const [a, b] = [filledChannel('a'), filledChannel('b')]
    const selector = new Selector()
    await expectImmediate(selector.select({ a: a.receiving() }), 'a has messages')
    const second = await expectImmediate(
      selector.select({ b: b.receiving() }),
      'b has messages, and a is not among the operations',
    )
    const third = await expectImmediate(
      selector.select({ a: a.receiving() }),
      'a has messages, and b is not among the operations',
    )
    expect(second.name, 'b was the only operation').toBe('b')
    expect(third.name, 'a was the only operation').toBe('a')
  })

  test('each Selector keeps its own rotation', async () => {
    const [a, b] = [filledChannel('a'), filledChannel('b')]
    const [one, other] = [new Selector(), new Selector()]
    const choose = async (selector: Selector) =>
      (await expectImmediate(selector.select({ a: a.receiving(), b: b.receiving() }), 'both have messages')).name
    const chosen = [await choose(one), await choose(other), await choose(one), await choose(other)]
    expect([chosen[0], chosen[2]].sort(), 'the first Selector must choose each source once in two calls').toEqual([
      'a',
      'b',
    ])
    expect([chosen[1], chosen[3]].sort(), 'the second Selector must choose each source once in two calls').toEqual([
      'a',
      'b',
    ])
  })

  test('it merges two channels until both are closed, and loses no message', async () => {
    const [a, b] = [new Channel<number>(2), new Channel<number>(2)]
    const merged = observe(merge(a, b, 9)) // seven messages and two CLOSED results
    for (const n of [0, 1, 2, 3]) {
      a.trySend(n)
      await settle()
    }
    a.close()
    await settle()
    for (const n of [10, 11, 12]) {
      b.trySend(n)
      await settle()
    }
    b.close()
    await settle()
    if (merged.state === 'failed') throw merged.error
    expect(merged.state, 'both inputs are closed, so nothing is left to wait for').toBe('done')
    expect(merged.value, 'closing one input must not end the other').toEqual([0, 1, 2, 3, 10, 11, 12])
  })
})

test('a loop of selects with a timeout leaves no timer behind', async () => {
  const clock = new VirtualClock()
  const jobs = new Channel<number>(1)
  const selector = new Selector()
  const names: string[] = []
  const loop = async () => {
    for (let round = 0; round < 3; round++) {
      const { name } = await selector.select({ job: jobs.receiving(), idle: after(clock, 10) })
      names.push(name)
    }
  }
  const done = observe(loop())
  await clock.advance(5)
  jobs.trySend(1)
  await clock.advance(9)
  expect(names, 'the job arrived at 5 ms, so the next timeout is not due until 15 ms').toEqual(['job'])
  await clock.advance(1)
  jobs.trySend(2)
  await settle()
  expect(names, '10 ms without a job, and then a job').toEqual(['job', 'idle', 'job'])
  expect(done.state, 'the loop must end after three selects').toBe('done')
  expect(clock.pending, 'the select must withdraw a timer that loses').toBe(0)
})

/** Returns a channel that holds 100 messages. */
function filledChannel(name: string): Channel<string> {
  const channel = new Channel<string>(100)
  for (let n = 0; n < 100; n++) channel.trySend(`${name}${n}`)
  return channel
}

/** Receives from both channels until both are closed. Rejects if that takes more than `selectsMax` selects. */
async function merge(a: Channel<number>, b: Channel<number>, selectsMax: number): Promise<number[]> {
  const open = new Map([
    ['a', a],
    ['b', b],
  ])
  const selector = new Selector()
  const received: number[] = []
  for (let selects = 0; open.size > 0; selects++) {
    if (selects === selectsMax)
      throw new Error(
        `select resolved again after all ${selects} results had arrived: is NOT_READY treated as a value?`,
      )
    const operations = Object.fromEntries([...open].map(([name, channel]) => [name, channel.receiving()]))
    const { name, value } = await selector.select(operations)
    if (value === CLOSED) open.delete(name)
    else received.push(value)
  }
  return received
}
