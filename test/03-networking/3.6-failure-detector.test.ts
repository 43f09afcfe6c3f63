import { describe, expect, test } from 'vitest'
import { FailureDetector, type HeartbeatOptions } from '#networking/failure-detector'
import { show, showOnFailure } from '../harness/input.ts'
import { traced } from '../harness/traced.ts'
import recorded from './golden/recorded-heartbeats.json' with { type: 'json' }

/** A detector, and the time of its server's last heartbeat. */
class MonitoredServer {
  readonly detector: FailureDetector
  nowMs = 0
  readonly #intervalsMs: number[] = []
  readonly #options: Partial<HeartbeatOptions>

  constructor(options: Partial<HeartbeatOptions> = {}) {
    this.#options = options
    this.detector = new FailureDetector(0, { intervalMs: 100, ...options })
  }

  /** Delivers heartbeats with these intervals between them. */
  heartbeats(...intervalsMs: readonly number[]): this {
    for (const intervalMs of intervalsMs) {
      this.nowMs += intervalMs
      this.#intervalsMs.push(intervalMs)
      this.detector.heartbeat(this.nowMs)
    }
    return this
  }

  phiAfter(silenceMs: number): number {
    showOnFailure(
      () =>
        `Input: a detector with ${show(this.#options)}, and heartbeats at intervals of ${show(this.#intervalsMs)} ms`,
    )
    return this.detector.phi(this.nowMs + silenceMs)
  }
}

/** Returns a detector whose window contains exactly these intervals. */
function after(...intervalsMs: readonly number[]): MonitoredServer {
  return new MonitoredServer({ windowSize: intervalsMs.length, deviationMsMin: 1 }).heartbeats(...intervalsMs)
}

describe('phi', () => {
  // The mean is 100 ms and the standard deviation is 10 ms. So 120 ms is two deviations above the mean, for which a
  // table of the normal distribution gives 2.275%.
  test.each([
    [90, 0.84134],
    [100, 0.5],
    [110, 0.15866],
    [120, 0.02275],
    [130, 0.0013499],
    [150, 2.8665e-7],
  ])('after intervals of 90 and 110 ms, a silence of %d ms has a probability of %d', (silenceMs, probability) => {
    const server = after(90, 110, 90, 110)
    expect(
      10 ** -server.phiAfter(silenceMs),
      'phi must be -log10 of the normal tail probability at (silence - mean) / standard deviation, over only the last windowSize intervals, with the variance divided by their count',
    ).toBeCloseTo(probability, 5)
    expect(
      server.phiAfter(silenceMs),
      'phi must be -log10 of the normal tail probability at (silence - mean) / standard deviation, over only the last windowSize intervals, with the variance divided by their count',
    ).toBeCloseTo(-Math.log10(probability), 3)
  })

  test('grows with the silence', () => {
    const server = after(80, 95, 130, 90, 105)
    let last = 0
    for (let silenceMs = 0; silenceMs <= 2_000; silenceMs++) {
      const phi = server.phiAfter(silenceMs)
      if (!(phi >= last)) expect.fail(`phi is ${last} after ${silenceMs - 1} ms, and ${phi} after ${silenceMs} ms`)
      last = phi
    }
    expect(last, 'phi must keep growing with the time since the last heartbeat').toBeGreaterThan(100)
  })

  test('drops when a heartbeat arrives', () => {
    const server = after(90, 110, 90, 110)
    expect(server.phiAfter(500), 'phi must keep growing with the time since the last heartbeat').toBeGreaterThan(8)
    server.heartbeats(500)
    expect(server.phiAfter(0), 'every heartbeat must restart the silence, even one that ends an outage').toBeLessThan(
      0.1,
    )
  })

  test('is higher for the same silence on a network with regular intervals', () => {
    const punctual = after(99, 101, 99, 101).phiAfter(200)
    const unsteady = after(20, 180, 50, 150).phiAfter(200)
    expect(
      punctual,
      'phi must measure the silence in standard deviations of the recorded intervals (the silence is 200 ms, and all intervals were within 1 ms of 100)',
    ).toBeGreaterThan(8)
    expect(
      unsteady,
      'phi must measure the silence in standard deviations of the recorded intervals (the silence is 200 ms, and an interval of 180 ms was normal)',
    ).toBeLessThan(2)
  })

  test('is still finite after a year of silence', () => {
    const server = after(100, 100, 100, 100)
    const yearMs = 365 * 86_400_000
    expect(
      server.phiAfter(yearMs),
      'phi must stay finite and keep growing, so the deviation must be at least deviationMsMin, and the probability must not underflow to 0',
    ).toBeGreaterThan(server.phiAfter(yearMs / 2))
    expect(
      server.phiAfter(yearMs),
      'phi must stay finite and keep growing, so the deviation must be at least deviationMsMin, and the probability must not underflow to 0',
    ).toBeLessThan(Infinity)
  })

  test("does not change the detector's state", () => {
    const server = after(90, 110, 90, 110)
    const first = server.phiAfter(120)
    server.phiAfter(100_000)
    expect(server.phiAfter(120), 'phi must not change the detector’s state').toBe(first)
  })
})

describe('the first heartbeats', () => {
  test('a server that never sends a heartbeat is suspected', () => {
    const detector = traced('detector', FailureDetector, 5_000, { intervalMs: 100 })
    expect(
      detector.phi(5_050),
      'before the first heartbeat, the silence must be measured from the detector’s creation, against the initial intervals (the first heartbeat is not due yet)',
    ).toBeLessThan(1)
    expect(
      detector.phi(6_000),
      'before the first heartbeat, the silence must be measured from the detector’s creation, against the initial intervals (ten heartbeats should have arrived)',
    ).toBeGreaterThan(8)
  })

  test('one heartbeat is not enough to assume regular intervals', () => {
    const detector = traced('detector', FailureDetector, 0, { intervalMs: 100 })
    detector.heartbeat(100)
    expect(
      detector.phi(250),
      'the initial intervals must stay in the window until it is full (only one interval was observed, and the next is 50% longer)',
    ).toBeLessThan(8)
    expect(detector.phi(1_100), 'ten heartbeats should have arrived').toBeGreaterThan(8)
  })
})

describe('the window of intervals', () => {
  test('keeps only the latest intervals', () => {
    const server = new MonitoredServer({ windowSize: 4, deviationMsMin: 1 }).heartbeats(300, 500, 300, 500, 300)
    server.heartbeats(90, 110, 90, 110)
    expect(
      server.phiAfter(120),
      'the window must hold exactly the last windowSize intervals, so each new one replaces the oldest',
    ).toBeCloseTo(1.643, 3)
    server.heartbeats(90, 110)
    expect(
      server.phiAfter(120),
      'the window must hold exactly the last windowSize intervals, so each new one replaces the oldest',
    ).toBeCloseTo(1.643, 3)
  })

  test('does not record an outage as a normal interval', () => {
    const server = new MonitoredServer({ windowSize: 10, outageMs: 1_000 }).heartbeats(...repeated(10, 100))
    server.heartbeats(60_000, 100) // the server was down for a minute
    expect(
      server.phiAfter(500),
      'an interval above outageMs must not be recorded, or phi stays low during the next silence',
    ).toBeGreaterThan(8)
  })

  test.each([
    ['exactly outageMs', 1_000],
    ['0 ms', 0],
  ])('records an interval of %s', (_, intervalMs) => {
    const server = new MonitoredServer({ windowSize: 2, outageMs: 1_000 }).heartbeats(100, 100, intervalMs)
    const rule = `only an interval above outageMs is left out, so the mean is that of 100 and ${intervalMs} ms`
    expect(server.phiAfter((100 + intervalMs) / 2), rule).toBeCloseTo(Math.log10(2), 3)
  })

  test('a server that returns after an outage is no longer suspected', () => {
    const server = new MonitoredServer({ outageMs: 1_000 }).heartbeats(100, 100, 60_000)
    expect(server.phiAfter(100), 'every heartbeat must restart the silence, even one that ends an outage').toBeLessThan(
      1,
    )
  })

  test('adapts to a network that becomes slower', () => {
    const server = new MonitoredServer({ windowSize: 20, outageMs: 1_000 }).heartbeats(...repeated(20, 100))
    expect(server.phiAfter(400), 'phi after a silence of 400 ms, four times the usual interval').toBeGreaterThan(8)
    server.heartbeats(...repeated(10, 400, 10))
    expect(server.phiAfter(400), 'every second interval is now 400 ms').toBeLessThan(2)
  })
})

describe('unusual intervals', () => {
  test('after perfectly regular heartbeats, a slightly late one is not a failure', () => {
    const server = new MonitoredServer({ windowSize: 50, deviationMsMin: 10 }).heartbeats(...repeated(50, 100))
    expect(
      server.phiAfter(100),
      'the standard deviation must be the greater of the measured one and deviationMsMin',
    ).toBeCloseTo(0.301, 3)
    expect(
      server.phiAfter(110),
      'the standard deviation must be the greater of the measured one and deviationMsMin',
    ).toBeCloseTo(0.8, 2)
  })

  test('equal intervals that have a fraction leave phi finite', () => {
    const rule =
      'phi must be finite, and log10(2) for a silence of the mean interval, even if rounding makes a variance of 0 negative'
    for (const intervalMs of [33.3, 99.9, 100.1, 100.3, 100.7]) {
      for (const count of [3, 10, 50]) {
        const server = after(...repeated(count, intervalMs))
        expect(server.phiAfter(intervalMs), rule).toBeCloseTo(Math.log10(2), 3)
      }
    }
  })

  test('one lost heartbeat is not a failure, but three are', () => {
    const server = new MonitoredServer().heartbeats(...repeated(50, 100))
    expect(server.phiAfter(200), 'the heartbeat after the lost one is due').toBeLessThan(5)
    expect(server.phiAfter(400), 'three heartbeats are missing, and the fourth is due').toBeGreaterThan(8)
  })

  test('heartbeats that arrive at the same moment leave phi finite', () => {
    const server = after(0, 0, 0, 0)
    for (const silenceMs of [0, 1, 10, 1_000]) {
      expect(
        Number.isFinite(server.phiAfter(silenceMs)),
        `phi must be finite, but is ${server.phiAfter(silenceMs)} after ${silenceMs} ms`,
      ).toBe(true)
    }
    expect(server.phiAfter(1_000), 'phi after 1,000 ms must exceed phi after 10 ms').toBeGreaterThan(
      server.phiAfter(10),
    )
  })
})

describe('with heartbeats recorded on a busy machine', () => {
  test('the server is not suspected while they arrive, but is soon after the last one', () => {
    const server = new MonitoredServer({ intervalMs: 50 })
    for (const intervalMs of recorded.intervalsMs) {
      const phi = server.phiAfter(intervalMs)
      if (!(phi < 8)) expect.fail(`phi is ${phi} after ${intervalMs} ms, although the server is running`)
      server.heartbeats(intervalMs)
    }
    expect(server.phiAfter(150), 'three heartbeats are missing').toBeGreaterThan(8)
  })
})

/** Returns these intervals, repeated `times` times. */
function repeated(times: number, ...intervalsMs: readonly number[]): readonly number[] {
  return Array.from({ length: times }, () => intervalsMs).flat()
}
