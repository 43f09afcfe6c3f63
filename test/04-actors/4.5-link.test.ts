import { describe, expect, test } from 'vitest'
import { Link } from '#actors/remote/link'
import { Refusal } from '#networking/rpc/status'
import { observe, outcome, settle } from '../harness/observe.ts'
import { traceSetup, traceStep } from '../harness/traced.ts'

/**
 * Creates a link whose messages are their own sequence numbers, and a list of those delivered. The actor's `tell`
 * returns `room`.
 */
function open(isGapless: boolean, room?: Promise<void>) {
  const arrived: string[] = []
  const actor = {
    tell: (message: string) => {
      arrived.push(message)
      return room
    },
  }
  traceSetup('link', isGapless ? 'a gapless link' : 'a link that allows gaps')
  const link = new Link<string>(actor, isGapless)
  const receive = (...serials: readonly number[]) => {
    traceStep(`messages arrive: ${serials.join(', ')}`)
    for (const serial of serials) link.receive(serial, String(serial))
  }
  return { arrived, receive, link }
}

/** Fails unless `receive` throws a `Refusal`, which tells the sender that the message had no effect. */
function expectRefusal(receive: () => void, why: string): void {
  try {
    receive()
  } catch (error) {
    if (error instanceof Refusal) return
    throw new Error(`${why}: the error must be a Refusal`, { cause: error })
  }
  expect.fail(`a gapless link must throw a Refusal for a serial that skips a number (${why})`)
}

describe('the receiving end of a link', () => {
  test('delivers each message once, however often it arrives', () => {
    const { arrived, receive } = open(false)
    receive(1, 2, 2, 1, 3, 3)
    expect(
      arrived,
      'a message must be delivered only if its serial is above that of the last delivered one, and otherwise be dropped',
    ).toEqual(['1', '2', '3'])
  })

  test('drops a message that arrives after a later one', () => {
    const { arrived, receive } = open(false)
    receive(1, 3, 2, 4)
    expect(
      arrived,
      'a message must be delivered only if its serial is above that of the last delivered one, and otherwise be dropped',
    ).toEqual(['1', '3', '4'])
  })

  test('drops every late or duplicate message after a long gap', () => {
    const { arrived, receive } = open(false)
    receive(1, 6, 3, 6, 2, 5, 4, 1, 7)
    expect(
      arrived,
      'a message must be delivered only if its serial is above that of the last delivered one, and otherwise be dropped',
    ).toEqual(['1', '6', '7'])
  })

  test('rejects a gap on a gapless link, and then accepts the missing message', () => {
    const { arrived, receive } = open(true)
    receive(1)
    expectRefusal(() => receive(3), 'message 3 arrived before 2')
    receive(2, 3)
    expect(arrived, 'a refused message must not change the last serial, so that its resend is delivered').toEqual([
      '1',
      '2',
      '3',
    ])
  })

  test('rejects every message after a gap until the gap is filled', () => {
    const { arrived, receive } = open(true)
    receive(1)
    for (const early of [5, 4, 3, 5]) expectRefusal(() => receive(early), `message ${early} arrived before 2`)
    receive(2, 1, 3, 2, 4, 5, 4)
    expect(arrived, 'each message must be delivered once, in order').toEqual(['1', '2', '3', '4', '5'])
  })

  test('accepts a resend of a message that the actor rejected', () => {
    let hasRoom = false
    const arrived: string[] = []
    const tell = (message: string): undefined => {
      if (!hasRoom) throw new Error('the mailbox is full')
      arrived.push(message)
    }
    const link = new Link<string>({ tell }, true)
    expect(() => link.receive(1, 'a'), 'the error from `tell` must reach the sender').toThrow('full')
    hasRoom = true
    link.receive(1, 'a')
    expect(
      arrived,
      'a serial may be recorded only after `tell` has accepted the message, or the resend is dropped as a duplicate',
    ).toEqual(['a'])
  })

  test('makes the sender wait while the mailbox is full', async () => {
    const room = Promise.withResolvers<void>()
    const { link } = open(true, room.promise)
    traceStep('message 1 arrives, and `tell` returns a promise, because the mailbox is full')
    const received = observe(Promise.resolve(link.receive(1, '1')))
    await settle()
    const rule = 'if `tell` returns a promise, receive must return a promise that resolves when that one does'
    expect(outcome(received), rule).toBe('waits')
    traceStep('the promise from `tell` resolves')
    room.resolve()
    await settle()
    expect(received.state, rule).toBe('done')
  })

  test('drops a duplicate of a message that still waits for room in the mailbox', async () => {
    const room = Promise.withResolvers<void>()
    const { arrived, receive } = open(true, room.promise)
    traceStep('the mailbox is full, so `tell` returns a promise')
    receive(1, 1)
    traceStep('the promise from `tell` resolves')
    room.resolve()
    await settle()
    expect(
      arrived,
      'a message must be passed to `tell` once, even if its duplicate arrives while it waits for room in the mailbox',
    ).toEqual(['1'])
  })
})
