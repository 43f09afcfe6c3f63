import { describe, expect, test } from 'vitest'
import { sleep } from '#message-passing/clock'
import { Endpoints } from '#networking/endpoints'
import { NoEndpoint } from '#networking/pool/errors'
import { TracedClock, traceSetup, traceStep } from '../harness/traced.ts'

/** Endpoints, some of which are down, with a record of the connection attempts. */
class EndpointsFixture {
  readonly clock = new TracedClock()
  readonly down = new Set<string>()
  /** How long an attempt takes to fail when its endpoint is down. */
  refusingMs = 0
  readonly attempts: string[] = []
  readonly #endpoints: Endpoints<string>

  constructor(names: readonly string[], passOverMs = 1_000) {
    traceSetup('endpoints', `the endpoints are ${names.join(' ')}, and passOverMs is ${passOverMs}`)
    this.#endpoints = new Endpoints(this.clock, names, passOverMs)
  }

  /** Connects, and returns the endpoint that accepted. */
  connect(): Promise<string> {
    return this.#endpoints.connect(async (endpoint) => {
      this.attempts.push(endpoint)
      traceStep(`an attempt at ${endpoint}, which is ${this.down.has(endpoint) ? 'down' : 'up'}`)
      if (!this.down.has(endpoint)) return endpoint
      if (this.refusingMs > 0) await sleep(this.clock, this.refusingMs)
      throw new Error(`${endpoint} refuses`)
    })
  }

  async connectOften(count: number): Promise<string> {
    const connected: string[] = []
    for (let n = 0; n < count; n++) connected.push(await this.connect())
    return connected.join(' ')
  }
}

describe('round robin', () => {
  test('each endpoint is used in turn', async () => {
    expect(await new EndpointsFixture(['a', 'b', 'c']).connectOften(6), 'connect to the endpoints in order').toBe(
      'a b c a b c',
    )
  })

  test('concurrent connections go to different endpoints', async () => {
    const service = new EndpointsFixture(['a', 'b', 'c'])
    const connected = await Promise.all([service.connect(), service.connect(), service.connect()])
    expect(
      connected.join(' '),
      'the rotation must advance when an attempt starts, so that concurrent connections go to different endpoints',
    ).toBe('a b c')
  })

  test('when an endpoint is unreachable, the same call tries the next one', async () => {
    const service = new EndpointsFixture(['a', 'b', 'c'])
    service.down.add('a')
    const connected = await service.connect().catch((error: unknown) => `no connection: ${error}`)
    expect(
      connected,
      'when `open` rejects, connect must try the next endpoint. A `catch` sees a rejection only if the call is awaited inside the `try`',
    ).toBe('b')
    expect(service.attempts.join(' '), 'stop trying endpoints once a connection is open').toBe('a b')
  })

  test('an endpoint that is down is not tried for every second connection', async () => {
    const service = new EndpointsFixture(['a', 'b'])
    service.down.add('a')
    await service.connectOften(6)
    const failedAttempts = service.attempts.filter((endpoint) => endpoint === 'a').length
    expect(failedAttempts, 'an endpoint whose attempt failed must be skipped for passOverMs (the attempts at a)').toBe(
      1,
    )
  })

  test('the connections of an endpoint that is down are spread over the others', async () => {
    const service = new EndpointsFixture(['a', 'b', 'c'])
    service.down.add('a')
    expect(
      await service.connectOften(6),
      'the rotation must move past every endpoint that it tries or skips, so that the others share the connections evenly',
    ).toBe('b c b c b c')
  })

  test('a skipped endpoint is tried again after passOverMs', async () => {
    const service = new EndpointsFixture(['a', 'b'], 1_000)
    service.down.add('a')
    await service.connectOften(2)
    service.down.delete('a')
    await service.clock.advance(999)
    expect(
      await service.connectOften(2),
      'an endpoint must be skipped for exactly passOverMs, measured from the time at which its attempt failed',
    ).toBe('b b')
    await service.clock.advance(1)
    expect(
      await service.connectOften(4),
      'an endpoint must be skipped for exactly passOverMs, measured from the time at which its attempt failed',
    ).toBe('a b a b')
  })

  test('an endpoint is skipped for a time measured from the failure of its attempt', async () => {
    const service = new EndpointsFixture(['a', 'b'], 1_000)
    service.down.add('a')
    service.refusingMs = 800
    const connecting = service.connect()
    await service.clock.advance(800)
    expect(
      await connecting,
      'when `open` rejects, connect must try the next endpoint. A `catch` sees a rejection only if the call is awaited inside the `try`',
    ).toBe('b')
    service.down.delete('a')
    await service.clock.advance(999)
    expect(
      await service.connectOften(2),
      'an endpoint must be skipped for exactly passOverMs, measured from the time at which its attempt failed',
    ).toBe('b b')
    await service.clock.advance(1)
    expect(
      await service.connectOften(2),
      'an endpoint must be skipped for exactly passOverMs, measured from the time at which its attempt failed',
    ).toBe('a b')
  })

  test('a skipped endpoint is still tried when no other is reachable', async () => {
    const service = new EndpointsFixture(['a', 'b'])
    service.down.add('a')
    await service.connect()
    service.down.delete('a')
    service.down.add('b')
    const connected = await service.connect().catch((error: unknown) => `no connection: ${error}`)
    expect(connected, 'a skipped endpoint must still be tried when all the others have failed').toBe('a')
  })

  test('when no endpoint is reachable, the error contains every reason', async () => {
    const service = new EndpointsFixture(['a', 'b', 'c'])
    for (const endpoint of ['a', 'b', 'c']) service.down.add(endpoint)
    const error = await service.connect().catch((reason: unknown) => reason)
    if (!(error instanceof NoEndpoint)) expect.fail(`connect must reject with NoEndpoint, not with ${error}`)
    expect(error.errors.map(String), 'expected one reason per endpoint, in the order of the attempts').toEqual([
      'Error: a refuses',
      'Error: b refuses',
      'Error: c refuses',
    ])
  })
})
