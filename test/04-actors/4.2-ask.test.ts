import { afterEach, describe, expect, test } from 'vitest'
import type { ActorRef } from '#actors/actor-ref'
import { ask } from '#actors/ask'
import type { Recipient } from '#actors/behaviour'
import { DeadLetters } from '#actors/dead-letters'
import { Deadlines } from '#actors/deadlines'
import { observe, outcome, settle } from '../harness/observe.ts'
import { traceStep } from '../harness/traced.ts'
import { ActorFixture } from './fixtures/actor-fixture.ts'

afterEach(settle)

/** A request that gets its reply after `afterMs`, or never if that is infinite. */
interface Question {
  readonly text: string
  readonly afterMs: number
  readonly reply: Recipient<string>
}

/** Creates an actor that serves requests concurrently, and a function that sends it one. */
function open() {
  const fixture = new ActorFixture()
  const oracle: ActorRef<Question> = fixture.system.spawn('oracle', () => ({ text, afterMs, reply }) => {
    const answer = () => reply.tell(`${text}!`)
    if (afterMs === 0) answer()
    else if (afterMs < Infinity) fixture.clock.schedule(afterMs, answer)
  })
  const ask = (text: string, afterMs: number, timeoutMs: number) => {
    traceStep(
      `ask ${text} with a timeout of ${timeoutMs} ms, and ${afterMs === Infinity ? 'no reply' : `the reply ${text}! after ${afterMs} ms`}`,
    )
    return observe(oracle.ask<string>((reply) => ({ text, afterMs, reply }), timeoutMs))
  }
  return { fixture, oracle, ask }
}

/** Asks with a `question` that throws. Fails the check if `ask` throws instead of rejecting. */
function askWithThrowingQuestion(oracle: ActorRef<Question>): Promise<string> {
  const question = () => {
    throw new RangeError('there is no seat 0')
  }
  try {
    return oracle.ask<string>(question, 100)
  } catch {
    return expect.fail('`ask` threw synchronously: it must reject with the error from `question`')
  }
}

describe('a request', () => {
  test('resolves to the reply', async () => {
    const { ask } = open()
    const request = ask('a', 0, 100)
    await settle()
    expect(
      outcome(request),
      'ask must send the message that `question` builds, and the first reply must complete its promise',
    ).toBe('resolves with a!')
  })

  test('gets its own reply, even if replies arrive out of order', async () => {
    const { fixture, ask } = open()
    const request = [ask('a', 30, 100), ask('b', 10, 100), ask('c', 20, 50)]
    await fixture.clock.advance(40)
    expect(request.map(outcome), 'each request must have its own Reply, which completes only that request').toEqual([
      'resolves with a!',
      'resolves with b!',
      'resolves with c!',
    ])
  })

  test('accepts a reply that arrives before `tell` returns', async () => {
    const { clock } = new ActorFixture()
    const letters: unknown[] = []
    const prompt = { path: '/prompt', tell: (reply: Recipient<string>) => reply.tell('at once') }
    const deadLetters = new DeadLetters(({ message }) => letters.push(message))
    const request = observe(
      ask<Recipient<string>, string>(prompt, (reply) => reply, new Deadlines(clock, 100), deadLetters),
    )
    await settle()
    expect(
      letters,
      'the wait must begin before the message is sent, because the reply can arrive before `tell` returns',
    ).toEqual([])
    expect(
      outcome(request),
      'the wait must begin before the message is sent, because the reply can arrive before `tell` returns',
    ).toBe('resolves with at once')
    await settle()
    expect(
      clock.pending,
      'the wait must begin before the message is sent, and the reply must end it with `deadlines.end`, or a timer stays set',
    ).toBe(0)
  })

  test('without a reply rejects at its deadline with an error that names the actor', async () => {
    const { fixture, ask } = open()
    const request = ask('a', Infinity, 100)
    await fixture.clock.advance(99)
    expect(outcome(request), 'a request must keep waiting until its reply or its deadline').toBe('waits')
    await fixture.clock.advance(1)
    expect(
      outcome(request),
      'ask must begin a wait with `deadlines.begin` and leave it running, so that the request rejects at its deadline',
    ).toBe('rejects: NoReply')
    expect(String(request.error), 'the error must name the actor and the timeout').toContain(
      '/oracle did not reply within 100 ms',
    )
  })

  test('times out at its own deadline, independently of other requests', async () => {
    const { fixture, ask } = open()
    const request = [ask('a', Infinity, 100), ask('b', Infinity, 20), ask('c', Infinity, 60)]
    await fixture.clock.advance(60)
    expect(request.map(outcome), 'the deadlines of b and c have come, but not that of a').toEqual([
      'waits',
      'rejects: NoReply',
      'rejects: NoReply',
    ])
  })

  test('to a stopped actor also rejects at its deadline', async () => {
    const { fixture, oracle, ask } = open()
    await oracle.stop()
    const request = ask('a', 0, 100)
    await fixture.clock.advance(100)
    expect(
      outcome(request),
      'ask must begin a wait with `deadlines.begin` and leave it running, so that the request rejects at its deadline',
    ).toBe('rejects: NoReply')
  })

  test('that waits for room in a full mailbox also rejects at its deadline', async () => {
    const { system, clock } = new ActorFixture()
    const stuck = system.spawn<unknown>('stuck', () => () => new Promise(() => {}), { capacity: 1, whenFull: 'wait' })
    for (const message of ['never finishes', 'fills the mailbox']) stuck.tell(message)
    await settle()
    traceStep('ask with a timeout of 100 ms, while the actor’s mailbox stays full and makes senders wait')
    const request = observe(stuck.ask<string>((reply) => reply, 100))
    await clock.advance(100)
    expect(
      outcome(request),
      'a request must reject at its deadline, even if the promise that `tell` returned is still pending',
    ).toBe('rejects: NoReply')
  })
})

describe('a late reply', () => {
  test('becomes a dead letter', async () => {
    const { fixture, ask } = open()
    ask('a', 150, 100)
    await fixture.clock.advance(200)
    expect(
      fixture.letters.map(({ message, reason }) => `${message} ${reason}`),
      'a reply whose wait has already ended must become a dead letter with the reason too late: `deadlines.end` returns false for it',
    ).toEqual(['a! too late'])
  })

  test('is not mistaken for the reply to the next request', async () => {
    const { fixture, ask } = open()
    ask('a', 150, 100)
    await fixture.clock.advance(110)
    const next = ask('b', 80, 100)
    await fixture.clock.advance(80)
    expect(outcome(next), 'the late reply to a must not complete the request for b').toBe('resolves with b!')
  })

  test('a second reply to the same request becomes a dead letter', async () => {
    const { system, letters } = new ActorFixture()
    const eager = system.spawn<Recipient<string>>('eager', () => (reply) => {
      reply.tell('first')
      reply.tell('second')
    })
    const request = observe(eager.ask<string>((reply) => reply, 100))
    await settle()
    expect(outcome(request), 'only the first reply may complete the request').toBe('resolves with first')
    expect(
      letters.map(({ message }) => message),
      'a reply whose wait has already ended must become a dead letter with the reason too late: `deadlines.end` returns false for it',
    ).toEqual(['second'])
  })
})

describe('cleanup', () => {
  test('a completed request leaves no timer', async () => {
    const { fixture, ask } = open()
    ask('a', 0, 100)
    ask('b', 0, 200)
    await settle()
    await settle() // the timer may stay until the turn is over
    expect(fixture.clock.pending, 'a reply must end its wait with `deadlines.end`, or a timer stays set').toBe(0)
  })

  test('if `tell` throws, ask rejects immediately and leaves no timer', async () => {
    const { system, clock } = new ActorFixture()
    const full = system.spawn<Recipient<string>>('full', () => () => {}, { capacity: 1, whenFull: 'fail' })
    await settle()
    full.tell({ tell: () => undefined })
    const request = observe(full.ask<string>((reply) => reply, 100))
    await settle()
    expect(outcome(request), 'if `tell` throws, ask must reject immediately with that error').toBe(
      'rejects: MailboxFull',
    )
    expect(clock.pending, 'if `tell` throws, ask must end the wait that it began, or a timer stays set').toBe(0)
  })

  test('if `question` throws, ask rejects immediately and leaves no timer', async () => {
    const { fixture, oracle } = open()
    const request = observe(askWithThrowingQuestion(oracle))
    await settle()
    expect(outcome(request), 'if `question` throws, ask must reject immediately with that error').toBe(
      'rejects: RangeError',
    )
    await settle()
    expect(
      fixture.clock.pending,
      'if `question` throws, ask must end any wait that it began, or a timer stays set',
    ).toBe(0)
  })

  test('after `question` has thrown, later requests still complete or time out, and leave no timer', async () => {
    const { fixture, oracle, ask } = open()
    await observe(askWithThrowingQuestion(oracle))
    await settle()
    const [answered, unanswered] = [ask('a', 10, 100), ask('b', Infinity, 100)]
    await fixture.clock.advance(100)
    expect([answered, unanswered].map(outcome), 'an earlier question threw, which must not affect a and b').toEqual([
      'resolves with a!',
      'rejects: NoReply',
    ])
    ask('c', 0, 100)
    await settle()
    await settle()
    expect(fixture.clock.pending, 'every wait must begin only once, and then be ended').toBe(0)
  })
})
