import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { Mailbox, type MailboxOptions } from '#actors/mailbox'
import { SystemMessage } from '#actors/system-message'
import { EMPTY } from '#message-passing/channel'
import { show } from '../harness/input.ts'
import { expectImmediate, observe, outcome, settle } from '../harness/observe.ts'
import { checkProperty, letter, listed } from '../harness/property.ts'
import { traceCalls, traceSetup } from '../harness/traced.ts'

/** Creates a mailbox and a list of its dead letters. */
function newMailbox(options: MailboxOptions, isTraced = true) {
  const lost: string[] = []
  const owner = {
    path: '/orders',
    lose: (message: string, reason: string): undefined => {
      lost.push(`${message}: ${reason}`)
    },
  }
  const mailbox = new Mailbox<string>(owner, options)
  if (!isTraced) return { mailbox, lost }
  traceSetup('mailbox', `a mailbox with ${show(options)}`)
  return { mailbox: traceCalls('mailbox', mailbox), lost }
}

/** Takes messages until the mailbox is empty. */
function takeAll(mailbox: Mailbox<string>): readonly string[] {
  const taken: string[] = []
  for (let next = mailbox.take(); next !== EMPTY; next = mailbox.take()) {
    if (taken.length > 1_000)
      expect.fail(`\`take\` keeps returning ${String(next)} instead of EMPTY, so the actor would never become idle`)
    taken.push(next instanceof SystemMessage ? 'a system message' : next)
  }
  return taken
}

describe('a mailbox with room', () => {
  test('messages are taken in FIFO order', () => {
    const { mailbox } = newMailbox({ capacity: 3 })
    for (const message of ['a', 'b', 'c']) mailbox.put(message)
    expect(takeAll(mailbox), 'the oldest message comes first').toEqual(['a', 'b', 'c'])
    expect(mailbox.take(), 'take must return EMPTY when no message is left').toBe(EMPTY)
  })

  test('any value can be a message, including undefined and null', () => {
    const mailbox = new Mailbox<unknown>({ path: '/orders', lose: () => undefined })
    const messages = [undefined, null, 0, '', false]
    for (const message of messages) mailbox.put(message)
    expect(
      messages.map(() => mailbox.take()),
      'only EMPTY and CLOSED mean that there is no message',
    ).toEqual(messages)
  })

  test('put returns no promise', () => {
    const { mailbox } = newMailbox({ capacity: 1 })
    expect(mailbox.put('a'), 'put may return a promise only if the sender has to wait').toBeUndefined()
  })

  test('an urgent system message is taken before all queued messages', () => {
    const { mailbox } = newMailbox({ capacity: 3 })
    for (const message of ['a', 'b', 'c']) mailbox.put(message)
    mailbox.putFirst(new SystemMessage(() => {}))
    expect(takeAll(mailbox), 'take must return urgent system messages before any queued message').toEqual([
      'a system message',
      'a',
      'b',
      'c',
    ])
  })

  test('after close, new messages become dead letters and queued ones are kept', () => {
    const { mailbox, lost } = newMailbox({ capacity: 3 })
    mailbox.put('a')
    mailbox.close()
    mailbox.put('b')
    expect(
      lost,
      'a message that is put into a closed mailbox must become a dead letter, with the reason stopped',
    ).toEqual(['b: stopped'])
    expect(takeAll(mailbox), 'a closed mailbox must still return its queued messages, and then EMPTY').toEqual(['a'])
  })
})

describe('a full mailbox', () => {
  test('`wait`: senders wait for room, and their messages stay in order', async () => {
    const { mailbox } = newMailbox({ capacity: 1, whenFull: 'wait' })
    mailbox.put('a')
    const [second, third] = [mailbox.put('b'), mailbox.put('c')].map((sent) => observe(Promise.resolve(sent)))
    await settle()
    expect(
      [second, third].map((sent) => sent && outcome(sent)),
      'under `wait`, put must return a promise that stays pending until there is room',
    ).toEqual(['waits', 'waits'])
    expect(mailbox.take(), 'a is the oldest message').toBe('a')
    await settle()
    expect(
      [second, third].map((sent) => sent && outcome(sent)),
      'each freed slot must complete the put that has waited longest',
    ).toEqual(['resolves', 'waits'])
    expect(takeAll(mailbox), 'the waiting senders keep their order').toEqual(['b', 'c'])
  })

  test('`wait`: a cancelled put sends nothing', async () => {
    const { mailbox } = newMailbox({ capacity: 1, whenFull: 'wait' })
    const controller = new AbortController()
    mailbox.put('a')
    const sent = observe(Promise.resolve(mailbox.put('b', controller.signal)))
    controller.abort('enough')
    await settle()
    expect(outcome(sent), 'under `wait`, put must pass its signal on, so that an abort cancels the put').toBe(
      'rejects: enough',
    )
    expect(takeAll(mailbox), 'under `wait`, put must pass its signal on, so that an abort cancels the put').toEqual([
      'a',
    ])
  })

  test('`wait`: closing the mailbox releases a waiting sender, and its message becomes a dead letter', async () => {
    const { mailbox, lost } = newMailbox({ capacity: 1, whenFull: 'wait' })
    mailbox.put('a')
    const sent = Promise.resolve(mailbox.put('b'))
    mailbox.close()
    await expectImmediate(sent, 'close must release the waiting sender')
    expect(lost, 'b was still waiting at the close, so it is a dead letter').toEqual(['b: stopped'])
  })

  test('`drop newest`: the new message becomes a dead letter', () => {
    const { mailbox, lost } = newMailbox({ capacity: 2, whenFull: 'drop newest' })
    for (const message of ['a', 'b', 'c']) expect(mailbox.put(message), 'put must not wait').toBeUndefined()
    expect(
      lost,
      '`drop newest` must keep the queue, and make the new message a dead letter with the reason mailbox full',
    ).toEqual(['c: mailbox full'])
    expect(
      takeAll(mailbox),
      '`drop newest` must keep the queue, and make the new message a dead letter with the reason mailbox full',
    ).toEqual(['a', 'b'])
  })

  test('`drop oldest`: the oldest message becomes a dead letter', () => {
    const { mailbox, lost } = newMailbox({ capacity: 2, whenFull: 'drop oldest' })
    for (const message of ['a', 'b', 'c']) expect(mailbox.put(message), 'put must not wait').toBeUndefined()
    expect(lost, '`drop oldest` must make the oldest message a dead letter, and then queue the new one').toEqual([
      'a: mailbox full',
    ])
    expect(
      takeAll(mailbox),
      '`drop oldest` must make the oldest message a dead letter, and then queue the new one',
    ).toEqual(['b', 'c'])
  })

  test('`drop oldest`: the new message is queued even if a waiting system message takes the freed slot', async () => {
    const { mailbox, lost } = newMailbox({ capacity: 1, whenFull: 'drop oldest' })
    mailbox.put('a')
    mailbox.putInLine(new SystemMessage(() => {}))
    mailbox.put('b')
    await settle()
    expect(lost, 'only a may be dropped').toEqual(['a: mailbox full'])
    expect(
      takeAll(mailbox),
      'after dropping the oldest message, put must start over, because a waiting system message may have taken the freed slot',
    ).toEqual(['a system message', 'b'])
  })

  test('`fail`: put throws an error that names the actor, and queued messages are kept', () => {
    const { mailbox, lost } = newMailbox({ capacity: 2, whenFull: 'fail' })
    mailbox.put('a')
    mailbox.put('b')
    expect(() => mailbox.put('c'), 'under `fail`, put must throw MailboxFull with the actor’s path').toThrow(
      'the mailbox of /orders is full',
    )
    expect(lost, 'the sender got an error, so c must not be a dead letter').toEqual([])
    expect(takeAll(mailbox), 'the queued messages are kept').toEqual(['a', 'b'])
  })
})

test('in any sequence of puts and takes, each message is taken once and in order, or becomes a dead letter', async () => {
  const policies = fc.constantFrom('wait' as const, 'drop newest' as const, 'drop oldest' as const)
  const steps = fc.array(fc.constantFrom('put', 'put', 'take'), { maxLength: 40 })
  const cases = fc.record({ capacity: fc.integer({ min: 1, max: 4 }), whenFull: policies, steps })
  await checkProperty(cases, 200, async ({ capacity, whenFull, steps }, story) => {
    const { mailbox, lost } = newMailbox({ capacity, whenFull }, false)
    const taken: unknown[] = []
    let put = 0
    story.record(`a mailbox of capacity ${capacity} with the policy "${whenFull}"`)
    for (const step of steps) {
      if (step === 'put') mailbox.put(letter(put++))
      else taken.push(...[mailbox.take()].filter((each) => each !== EMPTY))
      story.record(step === 'put' ? `put ${letter(put - 1)}` : `take: so far ${listed(taken)}`)
    }
    taken.push(...takeAll(mailbox))
    const lostMessages = lost.map((each) => each.replace(/:.*/, ''))
    const all = Array.from({ length: put }, (_, index) => letter(index))
    const expected = all.filter((message) => !lostMessages.includes(message))
    expect(taken, `dead letters: ${listed(lostMessages)}; all others must be taken in order`).toEqual(expected)
    if (whenFull === 'wait') expect(lost, 'the policy `wait` must lose nothing').toEqual([])
  })
})
