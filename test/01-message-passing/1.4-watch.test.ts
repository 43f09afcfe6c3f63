import { describe, expect, test } from 'vitest'
import { ChannelClosed, CLOSED } from '#message-passing/channel'
import { Watch } from '#message-passing/watch'
import { expectImmediate, observe, outcome, settle } from '../harness/observe.ts'
import { traced } from '../harness/traced.ts'
import { describeReceive, expectResults } from './fixtures/describe-receive.ts'

describe('the value', () => {
  test('is the one that was set last', () => {
    const watch = traced('watch', Watch<string>, 'a')
    expect(watch.value, 'nothing was set yet: the initial value').toBe('a')
    watch.set('b')
    watch.set('c')
    expect(watch.value, 'set must replace the value').toBe('c')
  })

  test('is received immediately by a new watcher', async () => {
    const watch = traced('watch', Watch<string>, 'a')
    watch.set('b')
    expect(
      await expectImmediate(watch.watcher().receive(), 'there is always a value, and this watcher has seen none'),
      'a new watcher must receive the current value',
    ).toBe('b')
  })

  test('is received as the same object, not as a copy', async () => {
    const [initial, next] = [{ leader: 'a' }, { leader: 'b' }]
    const watch = traced('watch', Watch<{ leader: string }>, initial)
    const watcher = watch.watcher()
    const rule = 'a watcher must receive the value itself, not a copy'
    expect(await expectImmediate(watcher.receive(), 'the current value'), rule).toBe(initial)
    watch.set(next)
    expect(await expectImmediate(watcher.receive(), 'there is a new value'), rule).toBe(next)
  })

  test('can be anything, including undefined', async () => {
    const watch = traced('watch', Watch<number | undefined>, undefined)
    const watcher = watch.watcher()
    const first = await expectImmediate(watcher.receive(), 'undefined is a valid initial value')
    watch.set(0)
    const second = await expectImmediate(watcher.receive(), '0 is a new value: is it mistaken for "nothing"?')
    watch.set(undefined)
    const third = await expectImmediate(watcher.receive(), 'undefined is a new value')
    expect([first, second, third], 'the watcher must receive each value in order').toEqual([undefined, 0, undefined])
  })
})

describe('watching', () => {
  test('a watcher that has seen the current value waits for the next', async () => {
    const watch = traced('watch', Watch<string>, 'a')
    const watcher = watch.watcher()
    await expectImmediate(watcher.receive(), 'the current value')
    const next = observe(watcher.receive())
    await settle()
    expect(next.state, 'the watcher must not receive the same version twice').toBe('waiting')
    watch.set('b')
    await settle()
    expect(describeReceive(next), 'the waiting watcher must receive b').toBe('b')
  })

  test('every waiting watcher is notified', async () => {
    const watch = traced('watch', Watch<string>, 'a')
    const watchers = [watch.watcher(), watch.watcher(), watch.watcher()]
    for (const watcher of watchers) await expectImmediate(watcher.receive(), 'the current value')
    const waiting = watchers.map((watcher) => observe(watcher.receive()))
    await settle()
    watch.set('b')
    await settle()
    const rule = 'all three waiting watchers must get the change: does set notify them?'
    expectResults(waiting.map(describeReceive), ['b', 'b', 'b'], rule)
  })

  test('a slow watcher skips overwritten values', async () => {
    const watch = traced('watch', Watch, 0)
    const watcher = watch.watcher()
    await expectImmediate(watcher.receive(), 'the current value')
    for (const n of [1, 2, 3]) watch.set(n)
    expect(await expectImmediate(watcher.receive(), 'there is a new value'), 'only the latest value must arrive').toBe(
      3,
    )
    const next = observe(watcher.receive())
    await settle()
    expect(next.state, 'the watcher has seen the latest value, so it must wait').toBe('waiting')
  })

  test('returning to an earlier value is a change', async () => {
    const watch = traced('watch', Watch<string>, 'a')
    const watcher = watch.watcher()
    await expectImmediate(watcher.receive(), 'the current value')
    watch.set('b')
    watch.set('a')
    const next = observe(watcher.receive())
    await settle()
    expect(outcome(next), 'the watch was set twice: compare versions, not values').toBe('resolves with a')
  })

  test('setting the current value again is a change', async () => {
    const watch = traced('watch', Watch<string>, 'a')
    const watcher = watch.watcher()
    await expectImmediate(watcher.receive(), 'the current value')
    const next = observe(watcher.receive())
    await settle()
    watch.set('a')
    await settle()
    expect(outcome(next), 'every `set` must notify watchers, even with an equal value').toBe('resolves with a')
  })

  test('watchers advance independently', async () => {
    const watch = traced('watch', Watch, 0)
    const [fast, slow] = [watch.watcher(), watch.watcher()]
    const seen: unknown[] = []
    for (const n of [1, 2, 3]) {
      watch.set(n)
      seen.push(await expectImmediate(fast.receive(), 'there is a new value'))
    }
    expect(seen, 'the fast watcher must see each value').toEqual([1, 2, 3])
    expect(await expectImmediate(slow.receive(), 'it has seen nothing yet'), 'the slow watcher must get 3').toBe(3)
  })
})

describe('closing', () => {
  test('a watcher receives the last value, if it has not seen it, and then CLOSED', async () => {
    const watch = traced('watch', Watch<string>, 'a')
    const watcher = watch.watcher()
    await expectImmediate(watcher.receive(), 'the current value')
    watch.set('b')
    watch.close()
    const received = [
      await expectImmediate(watcher.receive(), 'the last value'),
      await expectImmediate(watcher.receive(), 'the watch is closed'),
    ]
    expect(received, 'a watcher must get CLOSED only after it has seen the latest value').toEqual(['b', CLOSED])
  })

  test('waiting watchers receive CLOSED', async () => {
    const watch = traced('watch', Watch<string>, 'a')
    const watchers = [watch.watcher(), watch.watcher()]
    for (const watcher of watchers) await expectImmediate(watcher.receive(), 'the current value')
    const waiting = watchers.map((watcher) => observe(watcher.receive()))
    await settle()
    watch.close()
    await settle()
    const rule = 'close must notify waiting watchers, or they wait forever'
    expectResults(waiting.map(describeReceive), ['CLOSED', 'CLOSED'], rule)
  })

  test('a watcher created after the close receives the last value, and then CLOSED', async () => {
    const watch = traced('watch', Watch<string>, 'a')
    watch.close()
    const watcher = watch.watcher()
    const received = [
      await expectImmediate(watcher.receive(), 'the last value'),
      await expectImmediate(watcher.receive(), 'the watch is closed'),
    ]
    expect(received, 'a watcher of a closed watch must get the last value, and then CLOSED').toEqual(['a', CLOSED])
  })

  test('set throws and leaves the value unchanged', () => {
    const watch = traced('watch', Watch<string>, 'a')
    watch.close()
    expect(watch.closed, '`closed` must be true after close').toBe(true)
    expect(() => watch.set('b'), 'set must throw ChannelClosed once the watch is closed').toThrow(ChannelClosed)
    expect(watch.value, 'set must check whether the watch is closed before it changes the value').toBe('a')
  })

  test('a loop over the changes ends when the watch is closed', async () => {
    const watch = traced('watch', Watch<string>, 'a')
    const values: string[] = []
    const consume = async () => {
      for await (const value of watch.watcher()) values.push(value)
    }
    const consumed = observe(consume())
    await settle()
    watch.set('b')
    await settle()
    watch.close()
    await settle()
    expect(values, 'the loop receives the current value and each change').toEqual(['a', 'b'])
    expect(consumed.state, 'the loop must end').toBe('done')
  })
})
