import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { ChannelClosed, CLOSED } from '#message-passing/channel'
import { after } from '#message-passing/clock'
import { Oneshot } from '#message-passing/oneshot'
import { select } from '#message-passing/select'
import { VirtualClock } from '#message-passing/virtual-clock'
import { expectImmediate, type Observed, observe, outcome, settle } from '../harness/observe.ts'
import { type CaseLog, checkProperty, letter, listed } from '../harness/property.ts'
import { traced } from '../harness/traced.ts'
import { describeReceive, expectResults } from './fixtures/describe-receive.ts'

/** Returns what `call` throws. Otherwise lets promises settle, so that a stray rejection fails the current check. */
async function thrownBy(call: () => void): Promise<unknown> {
  try {
    call()
  } catch (error) {
    return error
  }
  await settle()
  return 'nothing'
}

describe('sending the message', () => {
  test('a waiting receiver gets the message', async () => {
    const reply = traced('reply', Oneshot<string>)
    const received = observe(reply.receive())
    await settle()
    expect(received.state, 'no message was sent yet').toBe('waiting')
    reply.send('42')
    await settle()
    expect(describeReceive(received), 'the waiting receiver must get the message').toBe('42')
  })

  test('the message is kept for a later receiver', async () => {
    const reply = traced('reply', Oneshot<string>)
    reply.send('42')
    await settle()
    expect(await expectImmediate(reply.receive(), 'the message was sent'), 'the message must be kept').toBe('42')
  })

  test('the message can be any value, including undefined', async () => {
    const reply = traced('reply', Oneshot<undefined>)
    reply.send(undefined)
    expect(
      await expectImmediate(reply.receive(), 'the message was sent'),
      'is undefined mistaken for "no message"?',
    ).toBe(undefined)
  })

  test('the message is received once, and later receives get CLOSED', async () => {
    const reply = traced('reply', Oneshot<string>)
    reply.send('42')
    await expectImmediate(reply.receive(), 'the message was sent')
    expect(
      await expectImmediate(
        reply.receive(),
        'send must close the oneshot, because there will never be another message',
      ),
      'the only message was already received, so the result must be CLOSED',
    ).toBe(CLOSED)
  })

  test('of two waiting receivers, the first gets the message and the second gets CLOSED', async () => {
    const reply = traced('reply', Oneshot<string>)
    const waiting = [observe(reply.receive()), observe(reply.receive())]
    await settle()
    reply.send('42')
    await settle()
    const rule = 'no second message can arrive, so the other receiver must get CLOSED'
    expectResults(waiting.map(describeReceive), ['42', 'CLOSED'], rule)
  })

  test('a second send is rejected', async () => {
    const reply = traced('reply', Oneshot<string>)
    reply.send('first')
    expect(reply.closed, 'send must close the oneshot').toBe(true)
    const second = await thrownBy(() => reply.send('second'))
    expect(second, 'a second send must throw ChannelClosed').toBeInstanceOf(ChannelClosed)
    expect(
      await expectImmediate(reply.receive(), 'the first message was sent'),
      'the rejected second message must not replace the first',
    ).toBe('first')
    const third = await thrownBy(() => reply.send('third'))
    expect(third, 'send must still throw after the first message was received').toBeInstanceOf(ChannelClosed)
    expect(
      await expectImmediate(
        reply.receive(),
        'send must close the oneshot, because there will never be another message',
      ),
      'the rejected third message must not arrive',
    ).toBe(CLOSED)
  })
})

describe('closing without a message', () => {
  test('a waiting receiver gets CLOSED', async () => {
    const reply = traced('reply', Oneshot<string>)
    expect(reply.closed, 'a new oneshot must be open').toBe(false)
    const received = observe(reply.receive())
    await settle()
    reply.close()
    await settle()
    expect(reply.closed, '`closed` must be true after close').toBe(true)
    expect(describeReceive(received), 'the receiver must not be left waiting').toBe('CLOSED')
    const thrown = await thrownBy(() => reply.send('too late'))
    expect(thrown, 'send must throw ChannelClosed after close').toBeInstanceOf(ChannelClosed)
  })

  test('later sends fail, and later receives get CLOSED', async () => {
    const reply = traced('reply', Oneshot<string>)
    reply.close()
    const thrown = await thrownBy(() => reply.send('too late'))
    expect(thrown, 'send must throw ChannelClosed once it is closed').toBeInstanceOf(ChannelClosed)
    expect(
      await expectImmediate(reply.receive(), 'a receive from a closed oneshot must not wait'),
      'it was closed without a message: CLOSED',
    ).toBe(CLOSED)
  })

  test('a message that was sent before can still be received', async () => {
    const reply = traced('reply', Oneshot<string>)
    reply.send('42')
    reply.close()
    expect(
      await expectImmediate(reply.receive(), 'the message was sent before the close'),
      'close must not discard the message',
    ).toBe('42')
  })
})

describe('cancelling a receive', () => {
  test('a cancelled receive does not swallow the message', async () => {
    const reply = traced('reply', Oneshot<string>)
    const controller = traced('controller', AbortController)
    const cancelled = observe(reply.receive(controller.signal))
    await settle()
    controller.abort('enough')
    await settle()
    expect(outcome(cancelled), 'an aborted receive rejects with the reason of its signal').toBe('rejects: enough')
    reply.send('42')
    expect(
      await expectImmediate(reply.receive(), 'the message went to a receive that was cancelled'),
      'the message must not go to a receive that was cancelled',
    ).toBe('42')
  })

  test('a receive whose signal is already aborted takes no message', async () => {
    const reply = traced('reply', Oneshot<string>)
    reply.send('42')
    const cancelled = observe(reply.receive(AbortSignal.abort('enough')))
    await settle()
    expect(outcome(cancelled), 'the signal was aborted before the call').toBe('rejects: enough')
    expect(
      await expectImmediate(reply.receive(), 'the message must still be there'),
      'the cancelled receive must not take the message',
    ).toBe('42')
  })

  test('a select that times out leaves the reply for the next receive', async () => {
    const clock = new VirtualClock()
    const reply = new Oneshot<string>()
    const selected = observe(select({ reply: reply.receiving(), timeout: after(clock, 100) }))
    await clock.advance(100)
    expect(selected.value, '100 ms have passed, and there is no reply').toEqual({ name: 'timeout' })
    reply.send('late')
    expect(
      await expectImmediate(reply.receive(), 'the late reply went to a select that had ended'),
      'the late reply must not go to a select that has ended',
    ).toBe('late')
  })
})

type Action =
  | { readonly kind: 'send' | 'close' | 'receive' }
  /** Aborts the receive with this index. */
  | { readonly kind: 'abort'; readonly receive: number }

const action: fc.Arbitrary<Action> = fc.oneof(
  { weight: 2, arbitrary: fc.record({ kind: fc.constantFrom('receive', 'receive', 'send', 'close') }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('abort'), receive: fc.nat(3) }) },
)
/** Whether the next step runs in the same turn, before any promise settles. */
const sameTurn = fc.boolean()
const steps = fc.array(fc.record({ action, sameTurn }), { maxLength: 15, size: 'max' })

test('in any sequence of sends, receives, aborts and closes, only the first message before the close arrives, once', () =>
  checkProperty(steps, 200, async (steps, log) => {
    const driver = new Driver(new Oneshot<string>(), log)
    for (const { action, sameTurn } of steps) {
      driver.act(action)
      if (sameTurn) log.goOnInTheSameTurn()
      else await settle()
    }
    driver.act({ kind: 'receive' })
    await settle()
    const first = steps.find(({ action: { kind } }) => kind === 'send' || kind === 'close')
    const expected = listed(first?.action.kind === 'send' ? ['a'] : [])
    expect(listed(driver.sent), 'only the first send may succeed, and only before close').toBe(expected)
    expect(listed(driver.arrived), 'the sent message must arrive exactly once').toBe(expected)
    expect(driver.closed, '`closed` must be true exactly after a send or a close').toBe(first !== undefined)
    if (first !== undefined) expect(listed(driver.waiting), 'no receive may wait on a closed oneshot').toBe('nothing')
  }))

/** Applies steps to a oneshot, and records the sent and received messages. */
class Driver {
  readonly sent: string[] = []
  readonly #oneshot: Oneshot<string>
  readonly #log: CaseLog
  readonly #receives: { readonly controller: AbortController; readonly seen: Observed<unknown> }[] = []
  #sends = 0

  constructor(oneshot: Oneshot<string>, log: CaseLog) {
    this.#oneshot = oneshot
    this.#log = log
  }

  get arrived(): unknown[] {
    return this.#receives.map(({ seen }) => seen.value).filter((value) => value !== undefined && value !== CLOSED)
  }

  get closed(): boolean {
    return this.#oneshot.closed
  }

  get waiting(): string[] {
    const waiting = [...this.#receives.entries()].filter(([, { seen }]) => seen.state === 'waiting')
    return waiting.map(([index]) => `receive ${index + 1}`)
  }

  act(action: Action): void {
    if (action.kind === 'abort') this.#abort(action.receive)
    else if (action.kind === 'receive') this.#receive()
    else if (action.kind === 'send') this.#send(letter(this.#sends++))
    else {
      this.#oneshot.close()
      this.#log.record('close')
    }
  }

  #abort(index: number): void {
    const receive = this.#receives[index]
    if (receive === undefined) return
    receive.controller.abort('enough')
    this.#log.record(`abort receive ${index + 1}`)
  }

  #receive(): void {
    const controller = new AbortController()
    const seen = observe(this.#oneshot.receive(controller.signal))
    this.#log.record(`receive ${this.#receives.push({ controller, seen })}`)
  }

  #send(message: string): void {
    try {
      this.#oneshot.send(message)
      this.sent.push(message)
      this.#log.record(`send ${message}`)
    } catch (error) {
      expect(error, 'a send after a send or a close must throw ChannelClosed').toBeInstanceOf(ChannelClosed)
      this.#log.record(`send ${message}: throws ChannelClosed`)
    }
  }
}
