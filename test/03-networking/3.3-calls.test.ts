import { describe, expect, test } from 'vitest'
import { ProtocolBroken } from '#networking/message-connection'
import { Calls } from '#networking/rpc/calls'
import type { Answer, CallId, Request } from '#networking/rpc/messages'
import { show } from '../harness/input.ts'
import { traceStep } from '../harness/traced.ts'

const NOTHING = new Uint8Array(0)

function answerOf(kind: Answer['kind'], id: CallId): Answer {
  if (kind === 'failure') return { kind, id, code: 'NOT_FOUND', mayHaveHappened: false, message: 'no such row' }
  return kind === 'end' ? { kind, id } : { kind, id, payload: NOTHING }
}

/** The calls on one connection. The check acts as the server, and the fixture records what the callers receive. */
class CallsFixture {
  /** The requests sent since `sent` was last read, such as `call 1` or `cancel 1`. */
  readonly #sent: string[] = []
  /** The responses delivered to callers, such as `ada: reply 1`. */
  readonly delivered: string[] = []
  readonly calls = new Calls((request: Request) => this.#sent.push(`${request.kind} ${request.id}`))

  get sent(): readonly string[] {
    return this.#sent.splice(0)
  }

  /** Starts a call for the caller `who`. `react` runs after each response. */
  call(who: string, react: () => void = () => {}): CallId {
    traceStep(`${who} starts a call`)
    return this.calls.start({ method: 'query', remainingMs: Infinity, payload: NOTHING }, (answer) => {
      const details = answer.kind === 'failure' ? `, ${answer.code}, ${answer.mayHaveHappened}` : ''
      this.delivered.push(`${who}: ${answer.kind} ${answer.id}${details}`)
      react()
    })
  }

  answer(kind: Answer['kind'], id: CallId): void {
    traceStep(`the server sends ${kind} ${id}`)
    this.calls.receive(answerOf(kind, id))
  }

  giveUp(id: CallId): void {
    traceStep(`giveUp(${id})`)
    this.calls.giveUp(id)
  }

  close(reason: string): void {
    traceStep(`close(${show(reason)})`)
    this.calls.close(reason)
  }
}

describe('a response', () => {
  test('reaches its own caller, in whatever order responses arrive', () => {
    const client = new CallsFixture()
    const [ada, grace, alan] = [client.call('ada'), client.call('grace'), client.call('alan')]
    for (const id of [alan, ada, grace]) client.answer('reply', id)
    expect(
      client.delivered,
      'each call must have its own id, and a response must go to the caller with that id, whatever the order of the calls',
    ).toEqual([`alan: reply ${alan}`, `ada: reply ${ada}`, `grace: reply ${grace}`])
  })

  test('is not delivered before it arrives', () => {
    const client = new CallsFixture()
    client.call('ada')
    expect(client.delivered, 'the server has not responded yet').toEqual([])
  })

  test('of kind item is followed by more, until the stream ends', () => {
    const client = new CallsFixture()
    const id = client.call('ada')
    for (const kind of ['item', 'item', 'end', 'item'] as const) client.answer(kind, id)
    const rule =
      'a call must stay in flight after an item, and end with any other response. Later responses must be dropped'
    expect(client.delivered, rule).toEqual([`ada: item ${id}`, `ada: item ${id}`, `ada: end ${id}`])
  })

  const finalKinds = ['reply', 'end', 'failure'] as const
  test.each(finalKinds)('of kind %s ends its call, and later responses to that call are dropped', (kind) => {
    const client = new CallsFixture()
    const id = client.call('ada')
    client.answer(kind, id)
    client.answer(kind, id)
    expect(
      client.delivered,
      'a final response must remove its call, so that later responses to it are dropped',
    ).toHaveLength(1)
    expect(client.calls.size, 'a final response must remove its call, so that later responses to it are dropped').toBe(
      0,
    )
  })

  test('may trigger another call synchronously', () => {
    const client = new CallsFixture()
    const id = client.call('ada', () => client.call('grace'))
    client.answer('reply', id)
    expect(client.calls.size, 'the second call is in flight').toBe(1)
  })

  test('to a call that was never made is a protocol violation', () => {
    const client = new CallsFixture()
    const id = client.call('ada')
    const rule = 'a response with an id that no call has had yet must throw ProtocolBroken'
    expect(() => client.answer('reply', id + 1), rule).toThrow(ProtocolBroken)
    expect(client.delivered, 'the response belongs to no caller').toEqual([])
  })
})

describe('an id', () => {
  test('is sent with the call', () => {
    const client = new CallsFixture()
    const ids = [client.call('ada'), client.call('grace')]
    expect(client.sent, 'start must send the call with the id that it returns').toEqual(ids.map((id) => `call ${id}`))
  })

  test('is not reused after its call has ended', () => {
    const client = new CallsFixture()
    const ids: CallId[] = []
    for (let n = 0; n < 1_000; n++) {
      const id = client.call('ada')
      ids.push(id)
      client.answer('reply', id)
    }
    expect(
      new Set(ids).size,
      'an id must never be reused, even after its call has ended, or a late response reaches the wrong caller',
    ).toBe(1_000)
  })

  test('is not reused after its call was cancelled, because a late response would reach the wrong caller', () => {
    const client = new CallsFixture()
    const ada = client.call('ada')
    client.giveUp(ada)
    client.call('grace')
    client.answer('reply', ada)
    expect(
      client.delivered,
      'an id must never be reused, even after its call has ended, or a late response reaches the wrong caller',
    ).toEqual([])
  })
})

describe('a cancelled call', () => {
  test('gets no more responses, and other calls continue', () => {
    const client = new CallsFixture()
    const [ada, grace] = [client.call('ada'), client.call('grace')]
    client.giveUp(ada)
    client.answer('reply', ada)
    client.answer('reply', grace)
    expect(client.delivered, 'giveUp must remove the call, so that a late response to it is dropped').toEqual([
      `grace: reply ${grace}`,
    ])
  })

  test('sends the server one cancel', () => {
    const client = new CallsFixture()
    const id = client.call('ada')
    client.giveUp(id)
    client.giveUp(id)
    expect(client.sent, 'giveUp must send a cancel only if the call is still in flight, and therefore once').toEqual([
      `call ${id}`,
      `cancel ${id}`,
    ])
    expect(client.calls.size, 'giveUp must remove the call, so that a late response to it is dropped').toBe(0)
  })

  test('sends no cancel if its final response has already arrived', () => {
    const client = new CallsFixture()
    const id = client.call('ada')
    client.answer('reply', id)
    client.giveUp(id)
    expect(client.sent, 'giveUp must send a cancel only if the call is still in flight, and therefore once').toEqual([
      `call ${id}`,
    ])
  })

  test('sends no cancel if its caller is handling the final response', () => {
    const client = new CallsFixture()
    const id: CallId = client.call('ada', () => client.giveUp(id))
    client.answer('reply', id)
    expect(client.sent, 'remove the call before you notify its caller').toEqual([`call ${id}`])
  })
})

describe('when the connection closes', () => {
  test('every call in flight fails with an indefinite error', () => {
    const client = new CallsFixture()
    const [ada, grace, alan] = [client.call('ada'), client.call('grace'), client.call('alan')]
    client.answer('reply', grace)
    client.delivered.length = 0
    client.close('the connection is lost')
    const rule =
      'close must fail every call in flight with UNAVAILABLE and mayHaveHappened true, because the server may have executed it'
    expect(client.delivered, rule).toEqual([
      `ada: failure ${ada}, UNAVAILABLE, true`,
      `alan: failure ${alan}, UNAVAILABLE, true`,
    ])
    expect(client.calls.size, 'close must remove each call that it fails, so that the call fails once').toBe(0)
  })

  test('each call fails once, however often close is called', () => {
    const client = new CallsFixture()
    client.call('ada')
    client.close('this side has ended')
    client.close('the other side has ended too')
    expect(client.delivered, 'close must remove each call that it fails, so that the call fails once').toHaveLength(1)
  })

  test('a call that is cancelled by the failure callback of another call gets no failure', () => {
    const client = new CallsFixture()
    client.call('ada', () => client.giveUp(grace))
    const grace = client.call('grace')
    client.close('the connection is lost')
    expect(client.delivered, 'close must skip a call that an earlier callback has cancelled').toHaveLength(1)
  })

  test('new calls are not sent, and fail with a definite error', () => {
    const client = new CallsFixture()
    client.close('the server has stopped')
    const error = { code: 'UNAVAILABLE', mayHaveHappened: false }
    expect(
      () => client.call('ada'),
      'after close, start must throw UNAVAILABLE with mayHaveHappened false, because nothing was sent',
    ).toThrow(expect.objectContaining(error))
    expect(client.sent, 'nothing may be sent on a closed connection').toEqual([])
    expect(client.calls.size, 'start must check whether the connection is closed before it records the call').toBe(0)
  })

  test('new calls are not sent, even if the reason is an empty string', () => {
    const client = new CallsFixture()
    client.close('')
    const rule = 'an error may have an empty message, so compare the reason with undefined'
    expect(() => client.call('ada'), rule).toThrow(expect.objectContaining({ mayHaveHappened: false }))
  })

  test('new calls are not sent, even from a failure callback', () => {
    const client = new CallsFixture()
    let second: unknown
    client.call('ada', () => {
      try {
        client.call('ada again')
      } catch (error) {
        second = error
      }
    })
    client.close('the connection is lost')
    expect(
      second,
      'close must mark the connection as closed before it notifies callers, so that an immediate retry throws',
    ).toMatchObject({
      mayHaveHappened: false,
    })
  })
})
