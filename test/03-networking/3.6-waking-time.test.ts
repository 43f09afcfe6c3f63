import { describe, expect, test } from 'vitest'
import type { CancelTimer, Clock } from '#message-passing/clock'
import { uniform } from '#message-passing/distributions'
import { VirtualClock } from '#message-passing/virtual-clock'
import { FailureDetector } from '#networking/failure-detector'
import { WakingTime } from '#networking/waking-time'
import { show } from '../harness/input.ts'
import { simulated } from '../harness/simulated.ts'
import { traceSetup, traceStep } from '../harness/traced.ts'

const SAMPLING = { lookEveryMs: 50, passesMsMax: 100 }

/** The clock of a process that can be paused. During a pause, time advances but no timer fires. */
class PausableClock implements Clock {
  readonly #clock = new VirtualClock()
  #pausedMs = 0

  now(): number {
    return this.#clock.now() + this.#pausedMs
  }

  schedule(delayMs: number, wake: () => void): CancelTimer {
    return this.#clock.schedule(delayMs, wake)
  }

  get pending(): number {
    return this.#clock.pending
  }

  constructor() {
    traceSetup('clock', `a pause-aware clock with ${show(SAMPLING)}`)
  }

  run(durationMs: number): Promise<void> {
    traceStep(`the process runs for ${durationMs} ms`)
    return this.#clock.advance(durationMs)
  }

  pauseFor(durationMs: number): void {
    traceStep(`the process is paused for ${durationMs} ms`)
    this.#pausedMs += durationMs
  }
}

describe('a pause-aware clock', () => {
  test('advances with the underlying clock while the process runs', async () => {
    const clock = new PausableClock()
    const time = new WakingTime(clock, SAMPLING)
    const seen: number[] = []
    for (const durationMs of [0, 30, 30, 1_000]) {
      await clock.run(durationMs)
      seen.push(time.now())
    }
    expect(seen, 'now must return the time counted so far, plus the time since the last sample').toEqual([
      0, 30, 60, 1_060,
    ])
  })

  test('counts at most passesMsMax of a pause', async () => {
    const clock = new PausableClock()
    const time = new WakingTime(clock, SAMPLING)
    await clock.run(1_000)
    clock.pauseFor(60_000)
    expect(time.now(), 'now must count at most passesMsMax of the time since the last sample').toBe(1_100)
    await clock.run(1_000)
    expect(time.now(), 'the clock must continue from there').toBeLessThanOrEqual(2_100)
    expect(time.now(), 'the process has run for 2,000 ms in all').toBeGreaterThanOrEqual(2_000)
  })

  test('loses no time when its timer fires slightly late', async () => {
    const clock = new PausableClock()
    const time = new WakingTime(clock, SAMPLING)
    for (let sample = 0; sample < 10; sample++) {
      clock.pauseFor(20) // every timer is 20 ms late, as on a busy machine
      await clock.run(50)
    }
    expect(time.now(), 'up to passesMsMax must count between two samples, even if that exceeds lookEveryMs').toBe(700)
  })

  test('never goes backward', async () => {
    const clock = new PausableClock()
    const time = new WakingTime(clock, SAMPLING)
    let last = time.now()
    for (let step = 0; step < 500; step++) {
      if (step % 37 === 0) clock.pauseFor(step * 10)
      await clock.run(7)
      if (time.now() < last) expect.fail(`the time was ${last} ms, and is now ${time.now()} ms`)
      last = time.now()
    }
  })

  test('leaves no timer behind', async () => {
    const clock = new PausableClock()
    {
      using time = new WakingTime(clock, SAMPLING)
      await clock.run(500)
      expect(time.now(), 'the process has run for 500 ms').toBe(500)
    }
    expect(clock.pending, 'the block has ended, and a timer would keep the process alive').toBe(0)
  })
})

test('an observer that was paused does not suspect a running server', () =>
  simulated<'here'>(
    {
      hosts: [1, 3],
      durationMs: 5_000,
      faults: { pause: 3 },
      seeds: 20,
      link: { latencyMs: uniform(1, 20), ordered: true },
    },
    (simulation, observers) => {
      const suspected = new Set<string>()
      simulation.rules.never('a running server is suspected', () => {
        const [observer] = suspected
        return observer !== undefined && `${observer} has a phi above 8`
      })
      simulation.host('server', (host) => {
        const beat = () => {
          for (const observer of observers) host.send(observer, 'here')
          host.clock.schedule(100, beat)
        }
        beat()
      })
      for (const observer of observers) {
        simulation.host(observer, (host) => {
          const time = new WakingTime(host.clock, SAMPLING)
          const detector = new FailureDetector(time.now(), { intervalMs: 100 })
          host.onMessage(() => detector.heartbeat(time.now()))
          const poll = () => {
            if (detector.phi(time.now()) > 8) suspected.add(observer)
            host.clock.schedule(25, poll)
          }
          poll()
        })
      }
    },
  ))
