import { describe, expect, test } from 'vitest'
import { type Clock, sleep } from '#message-passing/clock'
import { VirtualClock } from '#message-passing/virtual-clock'
import type { CallContext } from '#networking/deadline'
import { RpcClient } from '#networking/rpc/client'
import { contract, unary } from '#networking/rpc/contract'
import { RpcServer } from '#networking/rpc/server'
import type { Address } from '#networking/transport'
import { string } from '#serialization/schema'
import { showOnFailure } from '../harness/input.ts'
import { observe, settle } from '../harness/observe.ts'
import { LocalTransport } from './fixtures/local-transport.ts'
import { OneClient } from './fixtures/one-client.ts'

const Store = contract({ find: unary(string, string) })
/** The clocks of two machines are unrelated. */
const STORE_CLOCK_AHEAD_MS = 1_000_000

/** Returns a clock that runs at the same rate, but is `byMs` ahead. */
function ahead(clock: Clock, byMs: number): Clock {
  return { now: () => clock.now() + byMs, schedule: (delayMs, wake) => clock.schedule(delayMs, wake) }
}

/** A client calls an API, which works for a while and then calls a very slow store. */
class Chain {
  readonly clock = new VirtualClock()
  readonly #transport = new LocalTransport()
  /** The events so far, with their times. */
  readonly log: string[] = []

  async start(): Promise<RpcClient<typeof Store>> {
    showOnFailure(() =>
      ['Input: the API works for 30 ms, and then calls a store that takes 1,000 ms', ...this.log].join('\n  '),
    )
    const storeClock = ahead(this.clock, STORE_CLOCK_AHEAD_MS)
    const store = await this.#serve(storeClock, async (_, { dueMs, signal }) => {
      this.#note(`the store has ${dueMs - storeClock.now()} ms`)
      return this.#work('the store', storeClock, 1_000, signal)
    })
    const client = await this.#connect(store)
    const api = await this.#serve(this.clock, async (key, context) => {
      this.#note(`the API has ${context.dueMs - this.clock.now()} ms`)
      await this.#work('the API', this.clock, 30, context.signal)
      return client.call.find(key, context)
    })
    await this.clock.advance(500)
    return this.#connect(api)
  }

  async #work(who: string, clock: Clock, durationMs: number, signal: AbortSignal): Promise<string> {
    await sleep(clock, durationMs, signal).catch((reason) => {
      this.#note(`${who} stops: ${reason.code}`)
      throw reason
    })
    return 'Ada'
  }

  #note(text: string): void {
    this.log.push(`${this.clock.now() - 500} ms: ${text}`)
  }

  async #serve(clock: Clock, find: (key: string, context: CallContext) => Promise<string>): Promise<Address> {
    const options = { transport: this.#transport, address: { host: 'here', port: 0 }, clock, onError: () => {} }
    return (await RpcServer.listen(Store, { find }, options)).address
  }

  #connect(address: Address): Promise<RpcClient<typeof Store>> {
    return RpcClient.connect(Store, { transport: this.#transport, address, clock: this.clock })
  }
}

describe('a call that makes a nested call', () => {
  test('propagates the remaining time, despite clock skew', async () => {
    const chain = new Chain()
    const client = await chain.start()
    observe(client.call.find('seat 12', { timeoutMs: 100 }))
    await chain.clock.advance(50)
    const rule = 'the API used 30 of the 100 ms, so the store has 70'
    expect(chain.log, rule).toEqual(['0 ms: the API has 100 ms', '30 ms: the store has 70 ms'])
  })

  test('ends on every server at the deadline, and leaves no timer', async () => {
    const chain = new Chain()
    const client = await chain.start()
    const outcome = observe(client.call.find('seat 12', { timeoutMs: 100 }))
    await chain.clock.advance(99)
    expect(outcome.state, 'a wait must not end before its deadline, which is 1 ms away').toBe('waiting')
    await chain.clock.advance(1)
    expect(outcome.error, 'the timeout of 100 ms has expired, while the servers were working').toMatchObject({
      code: 'DEADLINE_EXCEEDED',
      mayHaveHappened: true,
    })
    expect(chain.log.slice(2), 'the store must stop when the client stops waiting').toEqual([
      expect.stringContaining('100 ms: the store stops'),
    ])
    expect(chain.clock.pending, 'timers were left behind').toBe(0)
  })

  test('ends on every server when the client cancels it', async () => {
    const chain = new Chain()
    const client = await chain.start()
    const controller = new AbortController()
    const outcome = observe(client.call.find('seat 12', { signal: controller.signal }))
    await chain.clock.advance(50)
    const enough = new Error('enough')
    controller.abort(enough)
    await settle()
    expect(outcome.error, "a cancelled wait rejects with the signal's reason").toBe(enough)
    expect(chain.log.slice(2), 'the API must cancel its own call too').toEqual([
      expect.stringContaining('50 ms: the store stops'),
    ])
    expect(chain.clock.pending, 'timers were left behind').toBe(0)
  })

  test('leaves no timer when it succeeds', async () => {
    const chain = new Chain()
    const client = await chain.start()
    const outcome = observe(client.call.find('seat 12', { timeoutMs: 5_000 }))
    await chain.clock.advance(1_030)
    expect(outcome.value, 'the timeout is 5,000 ms, and the store has responded').toBe('Ada')
    expect(chain.clock.pending, 'timers were left behind').toBe(0)
  })
})

describe('a server whose client has gone silent', () => {
  /** Returns a handler that runs until its signal is aborted. */
  function untilStopped(codes: string[]) {
    return (_: string, { signal }: CallContext) =>
      new Promise<number>((_, reject) => {
        signal.addEventListener('abort', () => {
          codes.push(signal.reason.code)
          reject(signal.reason)
        })
      })
  }

  test('stops the work at the deadline on its own', async () => {
    const codes: string[] = []
    const client = new OneClient(untilStopped(codes))
    client.call(1, 'four', { remainingMs: 100 })
    await client.clock.advance(99)
    expect(codes, 'a wait must not end before its deadline, which is 1 ms away').toEqual([])
    await client.clock.advance(1)
    expect(codes, 'no cancel will arrive, so the server must enforce the deadline').toEqual(['DEADLINE_EXCEEDED'])
    expect(client.dispatch.size, 'a call still counts as running').toBe(0)
    expect(client.clock.pending, 'a timer was left behind').toBe(0)
  })

  test.each([0, -1, Number.NaN])('starts no work when a call arrives with %d ms left', async (remainingMs) => {
    const client: OneClient = new OneClient(() => client.log.push('begun'))
    client.call(1, 'four', { remainingMs })
    expect((await client.answers()).join(), 'no time is left, so the error must be definite').toContain(
      'DEADLINE_EXCEEDED, did not happen',
    )
    expect(client.log, 'the handler must not run').toEqual([])
  })
})

test.each([0, -5])('a call with %d ms left is not sent, and fails with a definite error', async (timeoutMs) => {
  const chain = new Chain()
  const client = await chain.start()
  const outcome = observe(client.call.find('seat 12', { timeoutMs }))
  await chain.clock.advance(50)
  expect(
    outcome.error,
    `a call with no time left must fail with a definite error, and a timeout of 0 is a timeout too (the timeout is ${timeoutMs} ms, so nothing is sent)`,
  ).toMatchObject({
    code: 'DEADLINE_EXCEEDED',
    mayHaveHappened: false,
  })
  expect(chain.log, 'no server may receive the call').toEqual([])
})
