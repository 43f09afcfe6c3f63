/**
 * The chapter 6 demo: a hundred clients that are rejected at the same time, and a service that stops responding behind
 * a circuit breaker.
 */
import { sleep } from '#message-passing/clock'
import { Random } from '#message-passing/random'
import type { CallContext } from '#networking/deadline'
import { type Backoff, exponential, fullJitter } from '#resilience/backoff'
import { type Call, CallRefused } from '#resilience/call'
import { CircuitBreaker, circuitBreaker } from '#resilience/circuit-breaker'
import { layered, timeout } from '#resilience/layers'
import { retry } from '#resilience/retry'
import { RetryBudget } from '#resilience/retry-budget'
import { TimeWindow } from '#resilience/sliding-window'
import { runIfMain } from '../commands/run-if-main.ts'
import { type DemoContext, heading, isWanted, numberWithin } from '../demo-context.ts'
import { legend, printEvent, SceneStuck, suggest } from '../demo-scenes.ts'

/** The demo's command-line flags and their defaults. */
export const flags = {
  clients: 'number of clients in part 1, from 20 to 200 (default: 100)',
  open: 'how long the circuit in part 2 stays open, from 100 to 5000 ms (default: 500)',
} as const

/** Runs each part of the demo. */
export async function demo(context: DemoContext): Promise<void> {
  const clients = numberWithin(context.options, 'clients', { usual: 100, least: 20, most: 200 })
  const openMs = numberWithin(context.options, 'open', { usual: 500, least: 100, most: 5_000 })
  if (isWanted(context)) await retryStorm(context, clients)
  await outage(context, openMs)
  suggest(context, '06-resilience', {
    'npm run chapter 6 -- --clients 140': 'two more waves of retries',
    'npm run chapter 6 -- --open 2000': 'fewer trial calls, slower recovery',
  })
}

/** The small service accepts `CALLS_MAX` calls per period of this length. */
const PERIOD_MS = 100
const CALLS_MAX = 20
/** Length of the bar that represents one call from every client. */
const MARKS = 20
const COLUMN = 22
/** How long a scene waits for its service to answer everyone, or to recover. */
const SCENE_MS_MAX = 60_000

/** Accepts a few calls in each period and rejects the rest. */
class SmallService {
  answered = 0
  /** The number of clients that have stopped retrying. */
  gaveUp = 0
  readonly #callsPerMark: number
  #calls = 0

  constructor(clients: number) {
    this.#callsPerMark = clients / MARKS
  }

  readonly call: Call<void, void> = async () => {
    this.#calls += 1
    if (this.#calls > CALLS_MAX) throw new CallRefused('RESOURCE_EXHAUSTED', 'too many calls')
    this.answered += 1
  }

  /** Ends a period and draws it as a bar: `#` for answered calls and `.` for rejected ones. */
  endPeriod(): string {
    const marks = (calls: number) => Math.ceil(calls / this.#callsPerMark)
    const answered = Math.min(this.#calls, CALLS_MAX)
    const refused = this.#calls - answered
    this.#calls = 0
    return '#'.repeat(marks(answered)) + '.'.repeat(marks(refused))
  }
}

async function retryStorm(context: DemoContext, clients: number): Promise<void> {
  const { clock, print, seed } = context
  heading(context, `1. ${clients} clients call a service that accepts ${CALLS_MAX} calls per ${PERIOD_MS} ms`)
  legend(
    context,
    'Rejected clients retry. With backoff alone, each wait is twice the previous one.',
    'With full jitter, a client waits for a random part of that time.',
  )
  print(`${' '.repeat(13)}# answered   . rejected   (one mark is up to ${Math.ceil(clients / MARKS)} calls)`)
  print(`${' '.repeat(13)}${'backoff alone'.padEnd(COLUMN)}with full jitter`)
  const start = (backoff: Backoff) => {
    const service = new SmallService(clients)
    const random = new Random(seed)
    const budget = new RetryBudget({ callsPerRetry: 1, retriesMax: 10_000 })
    const policy = { clock, random, backoff, budget, baseMs: PERIOD_MS, attemptsMax: 100 }
    const call = retry<void, void>(policy)(service.call)
    for (let client = 0; client < clients; client++) {
      call(undefined, noDeadline()).catch(() => {
        service.gaveUp += 1
      })
    }
    return service
  }
  const services = [start(exponential), start(fullJitter)]
  for (let fromMs = 0; fromMs < SCENE_MS_MAX; fromMs += PERIOD_MS) {
    await sleep(clock, PERIOD_MS - 1)
    const [alone = '', jittered = ''] = services.map((service) => service.endPeriod())
    printEvent(context, fromMs, clipped(alone, COLUMN - 1).padEnd(COLUMN) + clipped(jittered, 2 * COLUMN))
    if (services.every(({ answered }) => answered === clients)) return
    if (services.every(({ answered, gaveUp }) => answered + gaveUp === clients)) break
    await sleep(clock, 1)
  }
  const [left, right] = services.map(({ answered }) => clients - answered)
  throw new SceneStuck(`${left} clients on the left and ${right} on the right never got an answer`)
}

/** Shortens a bar that is too long for its column. */
function clipped(bar: string, width: number): string {
  return bar.length <= width ? bar : `${bar.slice(0, width - ' and more'.length)} and more`
}

const USERS_PER_SECOND = 50
const REPORT_MS = 500
const WINDOW_MS = 500
const SILENCE = { fromMs: 1_000, untilMs: 3_000 } as const

async function outage(context: DemoContext, openMs: number): Promise<void> {
  const { clock, print } = context
  heading(context, '2. A service behind a circuit breaker is unresponsive for two seconds')
  legend(
    context,
    'A closed breaker lets calls through, an open one rejects them at once, and a half-open one',
    `lets a trial call through. Each row has the breaker’s state, and the calls of the last ${REPORT_MS} ms.`,
  )
  // The window's slices are aligned to the clock. Start on a boundary, so that the counts don't depend on part 1.
  await sleep(clock, WINDOW_MS - (clock.now() % WINDOW_MS))
  const startMs = clock.now()
  const passedMs = () => clock.now() - startMs
  const service: Call<void, void> = (_, { signal }) => {
    const isSilent = passedMs() >= SILENCE.fromMs && passedMs() < SILENCE.untilMs
    return sleep(clock, isSilent ? 60_000 : 10, signal)
  }
  const window = () => new TimeWindow(WINDOW_MS)
  const breaker = new CircuitBreaker(clock, { openMs, window })
  const call = layered([circuitBreaker(breaker), timeout(clock, 200)], service)

  let counts = { answered: 0, refused: 0, late: 0 }
  const visit = async () => {
    try {
      await call(undefined, noDeadline())
      counts.answered += 1
    } catch (error) {
      if (error instanceof CallRefused) counts.refused += 1
      else counts.late += 1
    }
  }
  for (let isClosedAgain = false; !isClosedAgain;) {
    if (passedMs() >= SCENE_MS_MAX)
      throw new SceneStuck(
        `it waited ${SCENE_MS_MAX / 1_000} seconds for the service to recover and the breaker to close`,
      )
    for (let user = 0; user < (USERS_PER_SECOND * REPORT_MS) / 1_000; user++) {
      void visit()
      await sleep(clock, 1_000 / USERS_PER_SECOND)
    }
    const { answered, refused, late } = counts
    const users = `${answered} succeeded, ${refused} rejected, ${late} timed out`
    print(`   ${`${passedMs()}`.padStart(5)} ms  ${breaker.state.kind.padEnd(10)} ${users}`)
    counts = { answered: 0, refused: 0, late: 0 }
    isClosedAgain = passedMs() > SILENCE.untilMs && breaker.state.kind === 'closed'
  }
}

/** Returns the context of a caller that waits forever. */
function noDeadline(): CallContext {
  return { dueMs: Infinity, signal: new AbortController().signal }
}

runIfMain(6, import.meta.url)
