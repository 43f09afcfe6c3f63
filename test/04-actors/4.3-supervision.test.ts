import * as fc from 'fast-check'
import { afterEach, describe, expect, test } from 'vitest'
import type { ActorRef } from '#actors/actor-ref'
import { type Directive, type Strategy, Supervisor } from '#actors/supervision'
import { show } from '../harness/input.ts'
import { settle } from '../harness/observe.ts'
import { checkProperty } from '../harness/property.ts'
import { traceSetup, traceStep } from '../harness/traced.ts'
import { ActorFixture } from './fixtures/actor-fixture.ts'

afterEach(settle)

/** Disables backoff, for checks that are not about delays. */
const NO_BACKOFF = { backoffMs: 0, backoffMsMax: 0 }

/**
 * Spawns a parent whose children count their messages and fail on the message `fail`. Each actor logs when it starts.
 * `parentDirective` is the directive for a failure of the parent itself.
 */
async function open(supervision: Partial<Strategy>, names = ['a'], parentDirective: Directive = 'restart') {
  const fixture = new ActorFixture({ ...NO_BACKOFF, windowMs: 1, restartsMax: 1, decide: () => parentDirective })
  const { decide: _, ...limits } = { ...NO_BACKOFF, ...supervision }
  traceSetup(
    'parent',
    `the parent of ${names.join(', ')} supervises with ${show(limits)}, and each child counts its messages`,
  )
  const children = new Map<string, ActorRef<string>>()
  fixture.system.spawn<never>(
    'parent',
    (context) => {
      fixture.log('parent starts')
      for (const name of names) children.set(name, context.spawn(name, counter(fixture, name)))
      return () => {}
    },
    { supervision: { ...NO_BACKOFF, ...supervision } },
  )
  await settle()
  fixture.lines.length = 0
  const tell = async (name: string, ...messages: readonly string[]) => {
    traceStep(`${name} is told ${messages.join(', ')}`)
    for (const message of messages) children.get(name)?.tell(message)
    await settle()
  }
  return { fixture, tell, children }
}

function counter({ log }: ActorFixture, name: string) {
  return () => {
    let count = 0
    log(`${name} starts`)
    return (message: string) => {
      if (message === 'fail') throw new Error(`${name} has failed`)
      count += 1
      log(`${name} has counted ${count}`)
    }
  }
}

describe('directives', () => {
  test('restart: the child gets fresh state and continues with the next message', async () => {
    const { fixture, tell } = await open({ decide: () => 'restart' })
    await tell('a', 'one', 'fail', 'two')
    expect(
      fixture.lines,
      'a restart within the limit must restart the failed child, which continues with the next message',
    ).toEqual(['a has counted 1', 'a starts', 'a has counted 1'])
  })

  test('resume: the child keeps its state', async () => {
    const { fixture, tell } = await open({ decide: () => 'resume' })
    await tell('a', 'one', 'fail', 'two')
    expect(fixture.lines, '`resume` must leave the child alone, so that it keeps its state').toEqual([
      'a has counted 1',
      'a has counted 2',
    ])
  })

  test('stop: the child terminates, and its messages become dead letters', async () => {
    const { fixture, tell } = await open({ decide: () => 'stop' })
    await tell('a', 'one', 'fail', 'two')
    await tell('a', 'three')
    expect(fixture.lines, '`stop` must abandon the child, so that it handles nothing more').toEqual(['a has counted 1'])
    expect(fixture.lost, 'the messages after the failure must be dead letters').toEqual([
      'two to /parent/a: stopped',
      'three to /parent/a: stopped',
    ])
  })

  test('escalate: the parent fails, and is restarted with new children', async () => {
    const { fixture, tell } = await open({ decide: () => 'escalate' }, ['a', 'b'])
    await tell('a', 'fail')
    await tell('b', 'one')
    expect(fixture.lines, 'an escalation must fail the parent with the child’s error').toEqual([
      'parent starts',
      'a starts',
      'b starts',
      'b has counted 1',
    ])
    expect(
      fixture.failures.map(({ actor, directive }) => `${actor}: ${directive}`),
      'the failure of a must become a failure of the parent',
    ).toEqual(['/parent/a: escalate', '/parent: restart'])
  })

  test('escalate: the child handles no more messages', async () => {
    const { fixture, tell } = await open({ decide: () => 'escalate' }, ['a'], 'resume')
    await tell('a', 'fail', 'one')
    expect(fixture.lost, 'an escalation must also abandon the failed child, because the parent may resume').toEqual([
      'one to /parent/a: stopped',
    ])
  })

  test('the directive depends on the error', async () => {
    const { fixture, tell } = await open({ decide: (error) => (String(error).includes('a has') ? 'resume' : 'stop') }, [
      'a',
      'b',
    ])
    await tell('a', 'fail', 'one')
    await tell('b', 'fail', 'one')
    expect(
      fixture.lines,
      'the directive must come from calling `decide` with the error (it resumes a, and stops b)',
    ).toEqual(['a has counted 1'])
  })
})

describe('the scope', () => {
  test('one-for-one: the other children keep their state', async () => {
    const { fixture, tell } = await open({ scope: 'one-for-one' }, ['a', 'b'])
    await tell('b', 'one')
    await tell('a', 'fail')
    await tell('b', 'two')
    expect(fixture.lines, 'under one-for-one, a restart must apply only to the failed child').toEqual([
      'b has counted 1',
      'a starts',
      'b has counted 2',
    ])
  })

  test('all-for-one: all children are restarted', async () => {
    const { fixture, tell } = await open({ scope: 'all-for-one' }, ['a', 'b'])
    await tell('b', 'one')
    await tell('a', 'fail')
    await tell('b', 'two')
    expect(fixture.lines, 'under all-for-one, a restart must apply to every child of the parent').toEqual([
      'b has counted 1',
      'a starts',
      'b starts',
      'b has counted 1',
    ])
  })

  test('all-for-one: all children are stopped', async () => {
    const { fixture, tell } = await open({ scope: 'all-for-one', decide: () => 'stop' }, ['a', 'b'])
    await tell('a', 'fail')
    await tell('b', 'one')
    expect(fixture.lost, 'under all-for-one, a stop must apply to every child of the parent').toEqual([
      'one to /parent/b: stopped',
    ])
  })

  test('all-for-one: all children get the same delay, and count as one restart', async () => {
    const backoff = { restartsMax: 2, windowMs: 1_000, backoffMs: 100, backoffMsMax: 400 }
    const { fixture, tell } = await open({ ...backoff, scope: 'all-for-one' }, ['a', 'b'])
    for (const delayMs of [100, 200]) {
      await tell('a', 'fail')
      await fixture.clock.advance(delayMs)
      expect(
        fixture.lines.splice(0),
        `one failure must count as one restart, with one delay for all children: backoffMs at first, and then twice that (${delayMs} ms now)`,
      ).toEqual(['a starts', 'b starts'])
    }
  })

  test('all-for-one: an escalation terminates only the failed child', async () => {
    const { fixture, tell } = await open({ scope: 'all-for-one', decide: () => 'escalate' }, ['a', 'b'], 'resume')
    await tell('a', 'fail')
    await tell('b', 'one')
    expect(fixture.lines, 'an escalation must abandon only the failed child, whatever the scope').toEqual([
      'b has counted 1',
    ])
  })
})

describe('the restart limit', () => {
  const twiceIn100Ms = { restartsMax: 2, windowMs: 100 }

  test('a failure above the limit within the window escalates', async () => {
    const { fixture, tell } = await open(twiceIn100Ms)
    for (let failure = 0; failure < 3; failure++) await tell('a', 'fail')
    expect(
      fixture.failures.map(({ directive }) => directive),
      'a restart must become an escalation exactly when restartsMax restarts are already in the window, each recorded once',
    ).toEqual(['restart', 'restart', 'escalate', 'restart'])
  })

  test('restarts older than the window do not count', async () => {
    const { fixture, tell } = await open(twiceIn100Ms)
    for (const pauseMs of [60, 60, 60, 60]) {
      await tell('a', 'fail')
      await fixture.clock.advance(pauseMs)
    }
    expect(
      fixture.failures.map(({ directive }) => directive),
      'exactly the restarts of the last windowMs before a failure must count toward the limit (failures at 0, 60, 120 and 180 ms: never three within 100 ms)',
    ).toEqual(['restart', 'restart', 'restart', 'restart'])
  })

  test('the window slides: failures on both sides of a multiple of windowMs count together', async () => {
    const { fixture, tell } = await open(twiceIn100Ms)
    await fixture.clock.advance(80)
    for (const pauseMs of [30, 30, 30]) {
      await tell('a', 'fail')
      await fixture.clock.advance(pauseMs)
    }
    expect(
      fixture.failures.map(({ directive }) => directive),
      'exactly the restarts of the last windowMs before a failure must count toward the limit (failures at 80, 110 and 140 ms)',
    ).toContain('escalate')
  })

  test('is shared by all children', async () => {
    const { fixture, tell } = await open(twiceIn100Ms, ['a', 'b', 'c'])
    for (const name of ['a', 'b', 'c']) await tell(name, 'fail')
    expect(
      fixture.failures.map(({ directive }) => directive),
      'the restarts of all children must count toward one limit',
    ).toContain('escalate')
  })

  test('applies only to restarts, not to resume or stop', async () => {
    const decide = (error: unknown) => (String(error).includes('a has') ? 'resume' : 'stop')
    const { fixture, tell } = await open({ restartsMax: 0, decide }, ['a', 'b'])
    for (const name of ['a', 'b']) await tell(name, 'fail')
    expect(
      fixture.failures.map(({ directive }) => directive),
      'the limit must apply only if `decide` returns restart: any other directive must be returned unchanged',
    ).toEqual(['resume', 'stop'])
  })
})

describe('backoff', () => {
  test('the delay doubles with each restart in the window, up to the maximum', async () => {
    const backoff = { restartsMax: 5, windowMs: 10_000, backoffMs: 100, backoffMsMax: 300 }
    const { fixture, tell } = await open(backoff)
    const waitsMs: number[] = []
    for (let failure = 0; failure < 4; failure++) {
      const failedAtMs = fixture.clock.now()
      fixture.lines.length = 0
      await tell('a', 'fail')
      while (fixture.lines.length === 0) await fixture.clock.advance(10)
      waitsMs.push(fixture.clock.now() - failedAtMs)
    }
    expect(
      waitsMs,
      'the delay must start at backoffMs, and double with each earlier restart in the window, up to backoffMsMax',
    ).toEqual([100, 200, 300, 300])
  })

  test('the delay is reset after a window without restarts', async () => {
    const { fixture, tell } = await open({ restartsMax: 3, windowMs: 1_000, backoffMs: 100, backoffMsMax: 400 })
    for (const delayMs of [100, 200]) {
      await tell('a', 'fail')
      await fixture.clock.advance(delayMs)
    }
    await fixture.clock.advance(2_000)
    fixture.lines.length = 0
    await tell('a', 'fail')
    await fixture.clock.advance(100)
    expect(fixture.lines, 'the delay must depend only on the restarts that are still in the window').toEqual([
      'a starts',
    ])
  })

  test('messages that arrive during the delay are handled after the restart', async () => {
    const { fixture, tell } = await open({ backoffMs: 100, backoffMsMax: 100 })
    await tell('a', 'fail', 'one')
    expect(fixture.lines, 'the delay of 100 ms has not passed').toEqual([])
    await fixture.clock.advance(100)
    expect(fixture.lines, 'the delay has passed, and the message one was kept').toEqual(['a starts', 'a has counted 1'])
  })
})

test('for any restart limit and failure times, the directives and delays follow the window', () => {
  const cases = fc.record({
    restartsMax: fc.constantFrom(0, 1, 3, 40, Infinity),
    // Fractional, so that no restart is exactly one window old.
    windowMs: fc.constantFrom(2.5, 1_000.5),
    gapsMs: fc.array(fc.nat(3), { maxLength: 70, size: 'max' }),
  })
  return checkProperty(cases, 60, async ({ restartsMax, windowMs, gapsMs }, log) => {
    log.record(`at most ${restartsMax} restarts in ${windowMs} ms, with delays from 1 to 500 ms`)
    let nowMs = 0
    const clock = { now: () => nowMs, schedule: () => () => {} }
    let actual = ''
    const child = { restart: (delayMs: number) => (actual = `restart after ${delayMs} ms`), abandon: () => {} }
    const parent = { children: [child], fail: () => (actual = 'escalate') }
    const limits = { restartsMax, windowMs, backoffMs: 1, backoffMsMax: 500 }
    const supervisor = new Supervisor(clock, parent, { ...limits, scope: 'one-for-one', decide: () => 'restart' })
    const restartsAtMs: number[] = []
    for (const gapMs of gapsMs) {
      nowMs += gapMs
      actual = 'nothing'
      supervisor.carryOut(supervisor.directiveFor('failed'), child, 'failed')
      const recent = restartsAtMs.filter((atMs) => atMs > nowMs - windowMs).length
      const expected = recent < restartsMax ? `restart after ${Math.min(500, 2 ** recent)} ms` : 'escalate'
      expect(
        actual,
        `below restartsMax, the delay must be backoffMs * 2 ** restarts up to the maximum, without overflow, and at the limit every failure must escalate, because only time removes a restart from the window (a failure at ${nowMs} ms, with ${recent} restarts in the window)`,
      ).toBe(expected)
      if (recent < restartsMax) restartsAtMs.push(nowMs)
    }
  })
})
