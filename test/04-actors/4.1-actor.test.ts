import { afterEach, describe, expect, test } from 'vitest'
import { Actor, type Work } from '#actors/actor'
import { Mailbox } from '#actors/mailbox'
import { SystemMessage } from '#actors/system-message'
import { expectFor } from '../harness/input.ts'
import { observe, settle } from '../harness/observe.ts'
import { traceCalls } from '../harness/traced.ts'
import { ActorFixture } from './fixtures/actor-fixture.ts'

afterEach(settle)

describe('one message at a time', () => {
  test('an asynchronous message finishes before the next one starts', async () => {
    const { system, clock, pause, log, lines } = open()
    const worker = traceCalls(
      'worker',
      system.spawn<string>('worker', () => async (message) => {
        log(`${message} begins`)
        await pause(10)
        log(`${message} ends`)
      }),
    )
    worker.tell('a')
    worker.tell('b')
    await clock.advance(20)
    expect(
      lines,
      'only one loop may handle messages, and when a handler returns a promise, the loop must wait for it and then continue',
    ).toEqual(['a begins', 'a ends', 'b begins', 'b ends'])
  })

  test('a thenable is awaited like a native promise', async () => {
    const { system, clock, pause, log, lines } = open()
    const query = (text: string) => ({
      // biome-ignore lint/suspicious/noThenProperty: the query objects of many database libraries are thenables
      then: (done: (rows: string) => void) => void pause(10).then(() => done(text)),
    })
    const worker = traceCalls(
      'worker',
      system.spawn<string>('worker', () => (message) => {
        log(message)
        return query(message)
      }),
    )
    worker.tell('a')
    worker.tell('b')
    await clock.advance(5)
    expect(
      lines,
      'any result with a `then` method must be awaited, and not only a native promise: use isPending',
    ).toEqual(['a'])
    await clock.advance(10)
    expect(lines, 'the loop must continue once the handler’s result has settled').toEqual(['a', 'b'])
  })

  test('no message is handled within `tell`', async () => {
    const { system, log, lines } = open()
    const listener = traceCalls(
      'listener',
      system.spawn<string>('listener', () => log),
    )
    await settle()
    listener.tell('handled')
    log('told')
    await settle()
    expect(
      lines,
      'wake must start the loop in a later microtask, after the sender’s code, and must work again after the actor has been idle',
    ).toEqual(['told', 'handled'])
  })

  test('an actor that sends itself a message finishes the current one first', async () => {
    const { system, log, lines } = open()
    const worker = traceCalls(
      'worker',
      system.spawn<number>('worker', ({ self }) => (left) => {
        log(`${left} begins`)
        if (left > 0) self.tell(left - 1)
        log(`${left} ends`)
      }),
    )
    worker.tell(1)
    await settle()
    expect(lines, 'wake must not start a second loop while the actor is awake').toEqual([
      '1 begins',
      '1 ends',
      '0 begins',
      '0 ends',
    ])
  })

  test('one sender’s messages are handled in order, however long each takes', async () => {
    const { system, clock, pause, log, lines } = open()
    const worker = traceCalls(
      'worker',
      system.spawn<number>('worker', () => async (delayMs) => {
        if (delayMs > 0) await pause(delayMs)
        log(delayMs)
      }),
    )
    for (const delayMs of [30, 0, 20, 10, 0]) worker.tell(delayMs)
    await clock.advance(100)
    expect(lines, 'each message takes as many ms as it says, and must finish before the next starts').toEqual([
      '30',
      '0',
      '20',
      '10',
      '0',
    ])
  })

  test('a synchronous handler costs no promise per message', async () => {
    const { system } = open()
    let handled = 0
    const counter = system.spawn<number>('counter', () => () => {
      handled += 1
    })
    await settle()
    for (let n = 0; n < 900; n++) counter.tell(n)
    let turns = 0
    for (; handled < 900 && turns < 5_000; turns++) await undefined
    expect(
      turns,
      'a message that completes synchronously must cost no promise or await (the microtasks for 900 messages)',
    ).toBeLessThan(100)
  })

  test('an actor with thousands of messages yields to other actors', async () => {
    const { system, log, lines } = open()
    const busy = system.spawn<number>('busy', () => (n) => n === 4_999 && log('busy is done'), { capacity: 5_000 })
    const other = system.spawn<string>('other', () => log)
    await settle()
    for (let n = 0; n < 5_000; n++) busy.tell(n)
    other.tell('the other is done')
    await settle()
    expect(
      lines,
      'after MESSAGES_A_TURN messages, the loop must yield to other actors, and continue in a later microtask',
    ).toEqual(['the other is done', 'busy is done'])
  })

  test('an actor that yields is not idle until its mailbox is empty', async () => {
    let handled = 0
    const { actor } = openActor({ receive: () => handled++, fail: () => {} })
    for (let n = 0; n < 5_000; n++) actor.tell(`message ${n}`)
    const handledWhenIdle = observe(actor.whenIdle().then(() => handled))
    await settle()
    expectFor(
      handledWhenIdle.value,
      'an actor gets 5,000 messages at once, and the check counts the handled ones when `whenIdle` resolves',
      'the actor must become idle, with #rest, when its mailbox is empty, and not when it only yields',
    ).toBe(5_000)
  })
})

describe('a message that fails', () => {
  test.each(['throws', 'rejects'])('the actor continues after a handler that %s', async (how) => {
    const { system, log, lines, failures } = open({ decide: () => 'resume' })
    const worker = traceCalls(
      'worker',
      system.spawn<string>('worker', () => (message) => {
        if (message !== 'bad') return log(message)
        if (how === 'rejects') return Promise.reject(new Error('a bad message'))
        throw new Error('a bad message')
      }),
    )
    for (const message of ['a', 'bad', 'b']) worker.tell(message)
    await settle()
    expect(
      lines,
      'a handler’s error, thrown or rejected, must go to `work.fail`, and the loop must continue with the next message',
    ).toEqual(['a', 'b'])
    expect(
      failures.map(({ error }) => String(error)),
      'a handler’s error, thrown or rejected, must be passed to `work.fail` exactly once',
    ).toEqual(['Error: a bad message'])
  })

  test.each(['throws', 'rejects'])('the actor continues after a system message that %s', async (how) => {
    const lines: string[] = []
    const { actor, mailbox } = openActor({
      receive: (message) => lines.push(`handled ${message}`),
      fail: (error) => lines.push(`failed with ${error}`),
    })
    const run = () => {
      if (how === 'rejects') return Promise.reject(new Error('a bad start'))
      throw new Error('a bad start')
    }
    mailbox.putInLine(new SystemMessage(run))
    actor.tell('a')
    await settle()
    expectFor(
      lines,
      `the mailbox has a system message whose \`run\` ${how}, and then the message a`,
      'a system message’s error must go to `work.fail` like a handler’s, and the loop must continue with the next message',
    ).toEqual(['failed with Error: a bad start', 'handled a'])
  })

  test('the supervisor gets the error exactly once', async () => {
    const { system, failures } = open({ decide: () => 'resume' })
    const worker = traceCalls(
      'worker',
      system.spawn<string>('worker', () => async () => {
        throw new Error('a bad message')
      }),
    )
    worker.tell('bad')
    await settle()
    expect(
      failures.map(({ actor, error }) => `${actor}: ${error}`),
      'a handler’s rejection must be passed to `work.fail` exactly once',
    ).toEqual(['/worker: Error: a bad message'])
  })
})

function open(...supervision: ConstructorParameters<typeof ActorFixture>) {
  const fixture = new ActorFixture(...supervision)
  const { system, clock, log, lines, failures } = fixture
  return { system, clock, log, lines, failures, pause: (durationMs: number) => fixture.pause(durationMs) }
}

/** Creates an actor outside any system, with room for 5,000 messages. */
function openActor(work: Work<string>): { actor: Actor<string>; mailbox: Mailbox<string> } {
  const mailbox = new Mailbox<string>({ path: '/worker', lose: () => undefined }, { capacity: 5_000 })
  return { actor: new Actor(mailbox, work), mailbox }
}
