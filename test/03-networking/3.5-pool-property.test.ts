import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { NoEndpoint, PoolExhausted } from '#networking/pool/errors'
import type { Lease } from '#networking/pool/lease'
import { type Observed, settle } from '../harness/observe.ts'
import { type CaseLog, checkProperty } from '../harness/property.ts'
import { outcomeOf, PoolFixture, type TestConnection } from './fixtures/pool-servers.ts'

type Action =
  | { readonly kind: 'ask' }
  /** Aborts a call, counted backward from the latest one. */
  | { readonly kind: 'abort'; readonly wait: number }
  /** Returns the nth lent connection. */
  | { readonly kind: 'release'; readonly lease: number }
  | { readonly kind: 'discard'; readonly lease: number }
  /** Breaks the nth open connection. */
  | { readonly kind: 'break'; readonly connection: number }
  | { readonly kind: 'let'; readonly endpoint: string; readonly behaviour: 'answers' | 'refuses' | 'is silent' }
  | { readonly kind: 'pass'; readonly ms: number }

interface Scenario {
  readonly sizeMax: number
  readonly steps: readonly { readonly action: Action; readonly settles: boolean }[]
}

const action: fc.Arbitrary<Action> = fc.oneof(
  { weight: 10, arbitrary: fc.record({ kind: fc.constant('ask') }) },
  { weight: 3, arbitrary: fc.record({ kind: fc.constant('abort'), wait: fc.nat(3) }) },
  { weight: 8, arbitrary: fc.record({ kind: fc.constantFrom('release', 'release', 'discard'), lease: fc.nat(3) }) },
  { weight: 3, arbitrary: fc.record({ kind: fc.constant('break'), connection: fc.nat(3) }) },
  {
    weight: 2,
    arbitrary: fc.record({
      kind: fc.constant('let'),
      endpoint: fc.constantFrom('a', 'b'),
      behaviour: fc.constantFrom('answers', 'refuses', 'is silent'),
    }),
  },
  { weight: 8, arbitrary: fc.record({ kind: fc.constant('pass'), ms: fc.constantFrom(1, 10, 10, 25, 100) }) },
)
const scenario: fc.Arbitrary<Scenario> = fc.record({
  sizeMax: fc.integer({ min: 1, max: 4 }),
  steps: fc.array(fc.record({ action, settles: fc.boolean().map((sameTurn) => !sameTurn) }), {
    maxLength: 40,
    size: 'max',
  }),
})

test('for any acquires, releases, aborts and failures, no connection leaks and no call waits needlessly', () =>
  checkProperty(scenario, 100, async ({ sizeMax, steps }, story) => {
    story.record(`a pool of at most ${sizeMax} connections to a and b`)
    const run = new PoolRun(sizeMax, story)
    for (const { action, settles } of steps) {
      await run.act(action)
      if (settles) await run.settle()
      else story.goOnInTheSameTurn()
    }
    await run.end()
  }))

interface Call {
  readonly name: string
  readonly controller: AbortController
  readonly acquired: Observed<Lease<TestConnection>>
  isOver: boolean
}

const WAIT_MS_MAX = 100

/** Runs steps on a pool, and compares the pool's counts with the actual connections. */
class PoolRun {
  readonly #fixture: PoolFixture
  readonly #sizeMax: number
  readonly #story: CaseLog
  readonly #calls: Call[] = []

  constructor(sizeMax: number, story: CaseLog) {
    this.#sizeMax = sizeMax
    this.#story = story
    const limits = { sizeMax, waitMsMax: WAIT_MS_MAX, openMsMax: 50, lifetimeMsMax: 300, passOverMs: 60 }
    this.#fixture = new PoolFixture(limits, ['a', 'b'])
  }

  /** The calls that hold a connection. */
  get #borrowers(): readonly Call[] {
    return this.#calls.filter(({ acquired, isOver }) => acquired.value !== undefined && !isOver)
  }

  async act(action: Action): Promise<void> {
    const { servers, clock } = this.#fixture
    if (action.kind === 'ask') return this.#ask()
    if (action.kind === 'abort') return this.#abort(this.#calls.at(-1 - action.wait))
    if (action.kind === 'release' || action.kind === 'discard')
      return this.#giveBack(this.#borrowers[action.lease], action.kind)
    if (action.kind === 'break') {
      const connection = servers.connections.filter(({ state }) => state === 'open')[action.connection]
      if (connection === undefined) return
      this.#story.record(`${connection.name} breaks`)
      connection.state = 'broken'
    } else if (action.kind === 'let') {
      this.#story.record(`from here on ${action.endpoint} ${action.behaviour}`)
      servers.setBehaviour(action.endpoint, action.behaviour)
    } else {
      this.#story.record(`${action.ms} ms pass`)
      await clock.advance(action.ms)
    }
  }

  #ask(): void {
    const controller = new AbortController()
    const name = `call ${this.#calls.length + 1}`
    this.#story.record(`${name} requests a connection`)
    this.#calls.push({ name, controller, acquired: this.#fixture.ask(controller.signal), isOver: false })
  }

  #abort(call: Call | undefined): void {
    if (call === undefined) return
    this.#story.record(`${call.name} is aborted`)
    call.controller.abort(`${call.name} was aborted`)
  }

  #giveBack(call: Call | undefined, how: 'release' | 'discard'): void {
    if (call === undefined) return
    this.#story.record(`${call.name} ${how}s ${call.acquired.value?.connection.name}`)
    call.isOver = true
    call.acquired.value?.[how]()
  }

  /** Lets promises settle, and checks the invariants. */
  async settle(): Promise<void> {
    await settle()
    const { pool, servers } = this.#fixture
    const waiting = this.#calls.filter(({ acquired }) => acquired.state === 'waiting')
    if (servers.most > this.#sizeMax) expect.fail(`there were ${servers.most} connections at once`)
    expect(pool.size, 'pool.size must equal the actual number of connections').toBe(servers.count)
    expect(pool.waiting, 'pool.waiting must equal the actual number of waiting calls').toBe(waiting.length)
    const names = this.#borrowers.map(({ acquired }) => acquired.value?.connection.name)
    expect(new Set(names).size, `a connection is lent twice: ${names.join(', ')}`).toBe(names.length)
    expect(pool.idle + names.length, 'idle and lent connections must not exceed pool.size').toBeLessThanOrEqual(
      pool.size,
    )
    if (waiting.length > 0 && pool.idle > 0) expect.fail(`${waiting[0]?.name} is waiting although a connection is idle`)
    if (waiting.length > 0 && pool.size === 0)
      expect.fail(`${waiting[0]?.name} is waiting, but no connection is being opened`)
    for (const call of this.#calls) this.#checkOutcome(call)
  }

  /** Checks that a call has failed only for a legitimate reason. */
  #checkOutcome({ acquired: { state, error }, controller: { signal } }: Call): void {
    if (state !== 'failed' || (signal.aborted && error === signal.reason)) return
    if (!(error instanceof PoolExhausted || error instanceof NoEndpoint)) throw error
  }

  /** Releases all connections and repairs the endpoints, and checks that the pool has its full capacity again. */
  async end(): Promise<void> {
    const { pool, servers, clock } = this.#fixture
    for (const endpoint of ['a', 'b']) servers.setBehaviour(endpoint, 'answers')
    for (let round = 0; this.#calls.some(({ acquired }) => acquired.state === 'waiting') || round === 0; round++) {
      for (const call of this.#borrowers) this.#giveBack(call, 'release')
      await clock.advance(WAIT_MS_MAX)
      await this.settle()
      if (round > 2) expect.fail('a call is still waiting long after its timeout')
    }
    for (const call of this.#borrowers) this.#giveBack(call, 'release')
    await clock.advance(2 * WAIT_MS_MAX)
    const acquired = Array.from({ length: this.#sizeMax }, () => this.#fixture.ask())
    await clock.advance(WAIT_MS_MAX - 1)
    const outcomes = acquired.map(outcomeOf).join(', ')
    expect(outcomes, `at the end, ${this.#sizeMax} calls must each get a connection`).not.toMatch(/waits|rejects/)
    pool.close()
    for (const { value } of acquired) value?.release()
    expect(servers.count, 'the pool is closed and every connection was released, so none may be open').toBe(0)
    expect(clock.pending, 'timers were left behind').toBe(0)
  }
}
