import { describe, expect, test } from 'vitest'
import { ProtocolBroken } from '#networking/message-connection'
import { statusOf } from '#networking/rpc/dispatch'
import { Refusal, RpcError } from '#networking/rpc/status'
import { show } from '../harness/input.ts'
import { traceStep } from '../harness/traced.ts'
import { OneClient } from './fixtures/one-client.ts'

/** A handler that finishes each call when the check says so. */
class ManualHandler {
  readonly #waiting = new Map<string, (length: number) => void>()
  readonly length = (text: string) => new Promise<number>((resolve) => this.#waiting.set(text, resolve))

  finish(text: string): void {
    traceStep(`the handler finishes ${show(text)}`)
    this.#waiting.get(text)?.(text.length)
  }
}

describe('a call', () => {
  test("gets the handler's result as its response", async () => {
    const client = new OneClient((text) => text.length)
    client.call(1, 'four')
    client.call(2, 'seven')
    expect(
      await client.answers(),
      'the server must await the method’s result, and send it as the response to that call',
    ).toEqual(['1: 4', '2: 5'])
  })

  test('that is fast overtakes a slow one', async () => {
    const slow = new ManualHandler()
    const client = new OneClient(slow.length)
    client.call(1, 'slow')
    client.call(2, 'quick')
    slow.finish('quick')
    expect(await client.answers(), 'call 1 must not block other calls').toEqual(['2: 5'])
    slow.finish('slow')
    expect(await client.answers(), 'call 1 has now finished too').toEqual(['1: 4'])
  })

  test('of a streaming method gets its items, and then an end', async () => {
    const client = new OneClient((text) => text.length)
    client.call(1, 'two', { method: 'letters' })
    expect(await client.answers(), 'each of the three letters is an item').toEqual([
      '1: an item',
      '1: an item',
      '1: an item',
      '1: the end',
    ])
  })

  test('of an unknown method is rejected, and the next call succeeds', async () => {
    const client = new OneClient((text) => text.length)
    client.call(1, 'four', { method: 'size' })
    client.call(2, 'four')
    const [refusal = '', next] = await client.answers()
    expect(
      refusal,
      'an unknown method must fail with a Refusal of UNIMPLEMENTED, which is definite because no handler ran',
    ).toMatch(/^1: UNIMPLEMENTED, did not happen: /)
    expect(refusal, 'the message must name the method').toContain('size')
    expect(next, 'a client may be newer than its server, and must still be able to use the existing methods').toBe(
      '2: 4',
    )
  })

  test('of an inherited property name, such as "constructor", is rejected', async () => {
    const client = new OneClient((text) => text.length)
    for (const [index, method] of ['constructor', '__proto__', 'toString', ''].entries()) {
      client.call(index + 1, 'four', { method })
      const rule = `"${method}" is not a method of the contract`
      expect((await client.answers())[0], rule).toMatch(/: UNIMPLEMENTED, did not happen: /)
    }
  })

  test('with an invalid payload is rejected before the handler runs', async () => {
    const seen: string[] = []
    const client = new OneClient((text) => seen.push(text))
    client.call(1, Uint8Array.of(9, 65)) // the length says nine bytes, but only one follows
    client.call(2, 'four')
    const [refusal = ''] = await client.answers()
    expect(
      refusal,
      'a payload that cannot be decoded must fail with a Refusal of INTERNAL, which is definite because no handler ran',
    ).toMatch(/^1: INTERNAL, did not happen: /)
    const rule = 'the message must describe the problem in words'
    expect(refusal, rule).toMatch(/did not happen: \s*\S/)
    expect(refusal, rule).not.toContain('[object Object]')
    expect(seen, 'the handler must get only values of its request type').toEqual(['four'])
  })

  test('that was cancelled still gets a final response', async () => {
    const slow = new ManualHandler()
    const client = new OneClient(slow.length)
    client.call(1, 'four')
    client.dispatch.receive({ kind: 'cancel', id: 1 })
    const early = await client.answers()
    slow.finish('four')
    const rule = 'every call must get exactly one final response, even if it was cancelled'
    expect([...early, ...(await client.answers())], rule).toHaveLength(1)
  })

  test('leaves no timer behind, however it ends', async () => {
    const client = new OneClient((text, { signal }) => {
      if (signal.aborted || text === 'fail') throw new Error('it has failed')
      return text.length
    })
    for (const [index, text] of ['four', 'fail'].entries()) client.call(index + 1, text, { remainingMs: 1_000 })
    expect(await client.answers(), 'one call succeeds and one throws, and each gets a final response').toHaveLength(2)
    expect(
      client.clock.pending,
      'a call must be ended with `call.end()` however its handler finishes, which cancels its deadline timer',
    ).toBe(0)
  })
})

describe('a handler that throws', () => {
  test.each([
    [
      'synchronously',
      () => {
        throw new Error('the password is 1234')
      },
    ],
    ['later', async () => Promise.reject(new Error('the password is 1234'))],
  ] as const)('%s: the client learns that it failed, but not why', async (_, length) => {
    const client = new OneClient(length)
    client.call(1, 'four')
    const [failure = ''] = await client.answers()
    expect(
      failure,
      'a handler’s unexpected error, thrown or rejected, must be sent as an indefinite UNKNOWN, because the handler may have done part of its work',
    ).toMatch(/^1: UNKNOWN, may have happened: /)
    expect(
      failure,
      'an unexpected error’s message must not reach the client, because it may be for internal use only',
    ).not.toContain('1234')
    expect(client.log, 'the error belongs in the server’s log').toEqual(['Error: the password is 1234'])
  })

  test('a Refusal causes a definite error', async () => {
    const client = new OneClient((text) => {
      throw new Refusal('NOT_FOUND', `there is no ${text}`)
    })
    client.call(1, 'ada')
    expect(
      await client.answers(),
      'a Refusal must reach the client unchanged and definite, although it is an RpcError too',
    ).toEqual(['1: NOT_FOUND, did not happen: there is no ada'])
    expect(client.log, 'the client gets the whole error, so it is not logged').toEqual([])
  })

  test('the definite error of a nested call causes an indefinite error', async () => {
    const client = new OneClient(() => {
      // The handler has changed something, and then called an unreachable server.
      throw new RpcError('UNAVAILABLE', 'no connection to b:7000', { mayHaveHappened: false })
    })
    client.call(1, 'four')
    const rule =
      'an RpcError that is not a Refusal must keep its code and message but become indefinite, because the handler may have had other effects'
    expect(await client.answers(), rule).toEqual(['1: UNAVAILABLE, may have happened: no connection to b:7000'])
  })

  test('a value that is not an Error causes UNKNOWN too', () => {
    for (const thrown of [undefined, null, 'text', 0]) {
      expect(
        statusOf(thrown),
        `anything but an RpcError must become an indefinite UNKNOWN (the handler threw ${thrown})`,
      ).toMatchObject({ code: 'UNKNOWN', mayHaveHappened: true })
    }
  })
})

describe('an id that is used twice', () => {
  test('is a protocol violation long after its call has finished', async () => {
    const client = new OneClient((text) => text.length)
    for (let id = 1; id <= 20; id++) client.call(id, 'four')
    await client.answers()
    const rule =
      'an id that is not greater than every earlier id must throw ProtocolBroken, even if its call finished long ago'
    expect(() => client.call(7, 'again'), rule).toThrow(ProtocolBroken)
  })

  test.each(['while the first call is running', 'after the first call has finished', 'after another call in between'])(
    'is a protocol violation: %s',
    async (when) => {
      const slow = new ManualHandler()
      const client = new OneClient(slow.length)
      client.call(7, 'first')
      if (when === 'after the first call has finished') slow.finish('first')
      if (when === 'after another call in between') client.call(8, 'other')
      await client.answers()
      const rule = 'an id that equals an earlier one, including the latest, must throw ProtocolBroken'
      expect(() => client.call(7, 'second'), rule).toThrow(ProtocolBroken)
      slow.finish('second')
      expect((await client.answers()).join(), 'the second call must not run').not.toContain('7: 6')
    },
  )
})

describe('a call counts as running', () => {
  test('until its final response, whether it succeeds or fails', async () => {
    const slow = new ManualHandler()
    const client = new OneClient(slow.length)
    client.call(1, 'four')
    client.call(2, 'four', { method: 'size' })
    client.call(3, Uint8Array.of(9))
    await client.answers()
    expect(
      client.dispatch.size,
      'a call must count as running from before it starts until its final response, whether that is a result or a failure',
    ).toBe(1)
    slow.finish('four')
    await client.answers()
    expect(
      client.dispatch.size,
      'a call must count as running from before it starts until its final response, whether that is a result or a failure',
    ).toBe(0)
  })

  test('until its handler finishes, even if it was cancelled', async () => {
    const slow = new ManualHandler()
    const client = new OneClient(slow.length)
    for (let id = 1; id <= 100; id++) {
      client.call(id, `call ${id}`)
      client.dispatch.receive({ kind: 'cancel', id })
    }
    await client.answers()
    const rule =
      'a cancelled call must count as running until its handler finishes, or a client could bypass the limit by cancelling'
    expect(client.dispatch.size, rule).toBe(100)
    for (let id = 1; id <= 100; id++) slow.finish(`call ${id}`)
    await client.answers()
    expect(
      client.dispatch.size,
      'a call must count as running from before it starts until its final response, whether that is a result or a failure',
    ).toBe(0)
  })

  test('until its handler finishes, even after its deadline', async () => {
    const slow = new ManualHandler()
    const client = new OneClient(slow.length)
    client.call(1, 'four', { remainingMs: 100 })
    await client.clock.advance(200)
    const early = await client.answers()
    const rule = 'a call must count as running until its handler finishes, even after its deadline has passed'
    expect(client.dispatch.size, rule).toBe(1)
    slow.finish('four')
    const answers = [...early, ...(await client.answers())]
    expect(answers, 'every call must get exactly one final response, even after its deadline').toHaveLength(1)
    expect(client.dispatch.size, 'a call must stop counting as running once its handler has finished').toBe(0)
  })
})

test("a disconnect cancels all of the client's running calls", async () => {
  const stopped: string[] = []
  const client = new OneClient((text, { signal }) => {
    signal.addEventListener('abort', () => stopped.push(text))
    return new Promise(() => {})
  })
  client.call(1, 'one')
  client.call(2, 'two')
  await client.answers()
  client.dispatch.close()
  expect(stopped, 'every call must be recorded as running, so that close can abort its signal').toEqual(['one', 'two'])
})
