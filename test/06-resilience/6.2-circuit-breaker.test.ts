import { describe, expect, test } from 'vitest'
import { BreakerFixture } from './fixtures/breaker-fixture.ts'

describe('a closed circuit', () => {
  test('admits every call', () => {
    const fixture = new BreakerFixture()
    fixture.call(...Array(100).fill('success'))
    expect(fixture.kind, 'successes must never open the circuit').toBe('closed')
  })

  test('opens when half of the calls have failed', () => {
    const fixture = new BreakerFixture()
    fixture.call('success', 'success', 'success', 'failure', 'failure')
    expect(
      fixture.kind,
      'the window must count successes and failures, including the latest, and the circuit must open exactly when failureRate is reached (two of five calls failed)',
    ).toBe('closed')
    fixture.call('failure')
    expect(
      fixture.kind,
      'the window must count successes and failures, including the latest, and the circuit must open exactly when failureRate is reached (three of six calls failed)',
    ).toBe('open')
  })

  test('stays closed until it has seen callsMin calls', () => {
    const fixture = new BreakerFixture({ callsMin: 4 })
    fixture.call('failure', 'failure', 'failure')
    expect(fixture.kind, 'the circuit may open only once the window has at least callsMin calls').toBe('closed')
    fixture.call('failure')
    expect(
      fixture.kind,
      'the circuit must open as soon as the window has callsMin calls, if too many have failed',
    ).toBe('open')
  })

  test('opens only on a failure, even if a success is the call that reaches callsMin', () => {
    const fixture = new BreakerFixture({ callsMin: 4 })
    fixture.call('failure', 'failure', 'failure', 'success')
    expect(
      fixture.kind,
      'a success must never open the circuit: settle must add it to the window, and test the tally only after a failure',
    ).toBe('closed')
    fixture.call('failure')
    expect(fixture.kind, 'the next failure must open the circuit (four of five calls failed)').toBe('open')
  })

  test('does not count a call whose outcome is unknown', () => {
    const fixture = new BreakerFixture()
    fixture.call('failure', 'failure', 'failure', 'unknown', 'unknown')
    expect(fixture.kind, 'an unknown outcome must not be added to the window').toBe('closed')
    fixture.call('unknown', 'unknown', 'unknown', 'unknown', 'unknown', 'failure')
    const rule = 'all four counted calls failed. The seven unknown outcomes must not count as successes'
    expect(fixture.kind, rule).toBe('open')
  })

  test('gives its window each outcome once, with the current time', async () => {
    const added: string[] = []
    const talliedAtMs = new Set<number>()
    const fixture = new BreakerFixture({
      window: () => ({
        add: (isFailure, nowMs) => void added.push(`add(${isFailure}, ${nowMs})`),
        tally(nowMs) {
          talliedAtMs.add(nowMs)
          return { calls: 0, failures: 0 }
        },
      }),
    })
    const slow = fixture.start()
    await fixture.clock.advance(700)
    talliedAtMs.clear()
    fixture.settle(slow, 'failure')
    fixture.call('success')
    const rule = 'settle must add each outcome to the state’s window once, and give add and tally this.#clock.now()'
    expect(added, rule).toEqual(['add(true, 700)', 'add(false, 700)'])
    expect([...talliedAtMs], rule).toEqual([700])
  })
})

describe('an open circuit', () => {
  test('rejects every call, and reports when to retry', async () => {
    const fixture = new BreakerFixture()
    fixture.call('failure', 'failure', 'failure', 'failure')
    await fixture.clock.advance(300)
    expect(
      () => fixture.admit(),
      'an open circuit must throw CallRefused with the time that remains of openMs as retryAfterMs',
    ).toThrow(expect.objectContaining({ name: 'CallRefused', mayHaveHappened: false, retryAfterMs: 700 }))
  })

  test('admits a call once openMs has elapsed', async () => {
    const fixture = new BreakerFixture()
    fixture.call('failure', 'failure', 'failure', 'failure')
    await fixture.clock.advance(999)
    expect(
      fixture.admits(),
      'an open circuit must reject calls for exactly openMs, and then admit one and return the new half-open state',
    ).toBeUndefined()
    await fixture.clock.advance(1)
    expect(
      fixture.admits()?.kind,
      'an open circuit must reject calls for exactly openMs, and then admit one and return the new half-open state',
    ).toBe('half-open')
  })

  test('stays open for exactly openMs, even if earlier calls fail meanwhile', async () => {
    const fixture = new BreakerFixture()
    const slow = fixture.start()
    fixture.call('failure', 'failure', 'failure', 'failure')
    await fixture.clock.advance(900)
    fixture.settle(slow, 'failure')
    await fixture.clock.advance(100)
    expect(
      fixture.admits()?.kind,
      'the outcome of a call that was admitted in an earlier state must be ignored, so it cannot extend the open period',
    ).toBe('half-open')
  })

  test('leaves no timer', () => {
    const fixture = new BreakerFixture()
    fixture.call('failure', 'failure', 'failure', 'failure')
    expect(fixture.clock.pending, 'pending timers: compare times in admit instead').toBe(0)
  })
})

describe('a half-open circuit', () => {
  test.each([1, 3])('with probesMax %i admits exactly that many calls', async (probesMax) => {
    const fixture = new BreakerFixture({ probesMax })
    await fixture.openAndWait()
    const admitted = Array.from({ length: 20 }, () => fixture.admits()).filter((state) => state !== undefined)
    expect(
      admitted,
      'a half-open circuit must admit exactly probesMax calls, including the one that made it half-open',
    ).toHaveLength(probesMax)
  })

  test('admits only probesMax calls after a long time without any', async () => {
    const fixture = new BreakerFixture({ probesMax: 1 })
    await fixture.openAndWait()
    await fixture.clock.advance(5_000)
    fixture.start()
    expect(
      fixture.admits() === undefined ? 'rejected' : 'admitted',
      'a half-open state must admit only probesMax calls, and lasts for openMs from now, not from the previous untilMs (the second call)',
    ).toBe('rejected')
  })

  test('closes when all probes have succeeded', async () => {
    const fixture = new BreakerFixture({ probesMax: 2 })
    await fixture.openAndWait()
    fixture.call('success')
    expect(fixture.kind, 'the circuit must stay half-open until probesMax probes have succeeded').toBe('half-open')
    fixture.call('success')
    expect(
      fixture.kind,
      'each successful probe must be settled and counted, and the circuit must close once probesMax of them have succeeded',
    ).toBe('closed')
  })

  test('counts each of two probes that are in flight together', async () => {
    const fixture = new BreakerFixture({ probesMax: 2 })
    await fixture.openAndWait()
    const [first, second] = [fixture.start(), fixture.start()]
    fixture.settle(first, 'success')
    expect(
      fixture.kind,
      'the circuit must stay half-open until probesMax probes have succeeded, and not only been admitted',
    ).toBe('half-open')
    fixture.settle(second, 'success')
    expect(
      fixture.kind,
      'both successes must count, so counting a probe or a success must not replace the state object that admitted the other probe',
    ).toBe('closed')
  })

  test('rejects a further call with CallRefused', async () => {
    const fixture = new BreakerFixture()
    await fixture.openAndWait()
    fixture.start()
    expect(
      () => fixture.admit(),
      "a half-open circuit that has admitted all its probes must throw CallRefused, as `refusal('half-open', 0)` creates it",
    ).toThrow(expect.objectContaining({ name: 'CallRefused', retryAfterMs: 0 }))
  })

  test('admits no further probe in place of one that has succeeded', async () => {
    const fixture = new BreakerFixture({ probesMax: 2 })
    await fixture.openAndWait()
    fixture.call('success')
    fixture.start()
    expect(
      fixture.admits() === undefined ? 'rejected' : 'admitted',
      'a half-open circuit must admit only probesMax probes in all, so a success must not free its slot (the third call)',
    ).toBe('rejected')
  })

  test('opens again for openMs when a probe fails', async () => {
    const fixture = new BreakerFixture({ probesMax: 2 })
    await fixture.openAndWait()
    fixture.call('success')
    const slow = fixture.start()
    await fixture.clock.advance(400)
    fixture.settle(slow, 'failure')
    expect(fixture.kind, 'any failed probe must open the circuit again').toBe('open')
    await fixture.clock.advance(999)
    expect(
      fixture.admits(),
      'a failed probe must open the circuit for openMs from the time of its failure',
    ).toBeUndefined()
    await fixture.clock.advance(1)
    expect(
      fixture.admits()?.kind,
      'an open circuit must reject calls for exactly openMs, and then admit one and return the new half-open state',
    ).toBe('half-open')
  })

  test('admits another probe if a probe’s outcome is unknown', async () => {
    const fixture = new BreakerFixture()
    await fixture.openAndWait()
    fixture.call('unknown')
    expect(
      fixture.admits()?.kind,
      'a probe whose outcome is unknown must free its slot, and leave the circuit half-open',
    ).toBe('half-open')
  })

  test('frees exactly one slot for an unknown outcome, however many calls it has rejected', async () => {
    const fixture = new BreakerFixture({ probesMax: 2 })
    await fixture.openAndWait()
    const [first, second] = [fixture.start(), fixture.start()]
    fixture.admits()
    fixture.settle(first, 'unknown')
    const third = fixture.start()
    expect(
      fixture.admits() === undefined ? 'rejected' : 'admitted',
      'an unknown outcome must free only its own slot, because the other probe is still in flight',
    ).toBe('rejected')
    const rule = 'an unknown outcome is no success, and must not replace the state: two successes close this circuit'
    fixture.settle(second, 'success')
    expect(fixture.kind, rule).toBe('half-open')
    fixture.settle(third, 'success')
    expect(fixture.kind, rule).toBe('closed')
  })

  test('counts a slow probe as long as no call has replaced the state', async () => {
    const fixture = new BreakerFixture()
    await fixture.openAndWait()
    const slow = fixture.start()
    await fixture.clock.advance(1_500)
    fixture.settle(slow, 'success')
    const rule = 'an outcome must count while the state that admitted its call is the current one, even after untilMs'
    expect(fixture.kind, rule).toBe('closed')
  })

  test('admits a new probe if a probe never finishes', async () => {
    const fixture = new BreakerFixture({ openMs: 600 })
    await fixture.openAndWait()
    fixture.start() // this probe is never settled
    await fixture.clock.advance(599)
    expect(
      fixture.admits() === undefined ? 'rejected' : 'admitted',
      'a half-open state must last for openMs from the call that created it',
    ).toBe('rejected')
    await fixture.clock.advance(1)
    expect(
      fixture.admits()?.kind,
      'a half-open circuit must admit new probes exactly openMs after it began, because a probe may never finish',
    ).toBe('half-open')
  })

  test('starts without successes when it replaces an expired state', async () => {
    const fixture = new BreakerFixture({ probesMax: 2 })
    await fixture.openAndWait()
    fixture.call('success')
    await fixture.clock.advance(1_000)
    fixture.call('success')
    const rule = 'an expired half-open state must be replaced by one with 0 successes, even if it has a free slot'
    expect(fixture.kind, rule).toBe('half-open')
  })

  test('counts the probes of two breakers separately', async () => {
    const [one, other] = [new BreakerFixture({ probesMax: 2 }), new BreakerFixture({ probesMax: 2 })]
    for (const each of [one, other]) await each.openAndWait()
    const rule =
      'each of two breakers admits its own two probes, and closes when both have succeeded, so keep the counts in `this.#state`, and none at the top level of the module'
    const probes = [one, other, one, other].map((fixture) => ({ fixture, admitted: fixture.admits() }))
    expect(probes.filter(({ admitted }) => admitted !== undefined).length, rule).toBe(4)
    const kinds = probes.map(({ fixture, admitted }) => {
      if (admitted !== undefined) fixture.settle(admitted, 'success')
      return fixture.kind
    })
    expect(kinds, `${rule} (each breaker’s state after its probe)`).toEqual([
      'half-open',
      'half-open',
      'closed',
      'closed',
    ])
  })
})

describe('an outcome from an earlier state', () => {
  test('a success from before the circuit opened doesn’t close it', async () => {
    const fixture = new BreakerFixture()
    const slow = fixture.start()
    await fixture.openAndWait()
    fixture.start()
    fixture.settle(slow, 'success')
    expect(
      fixture.kind,
      'the outcome of a call that was admitted in an earlier state must be ignored: it is not a probe',
    ).toBe('half-open')
  })

  test('a failure from before the circuit opened doesn’t open it again', async () => {
    const fixture = new BreakerFixture()
    const slow = fixture.start()
    await fixture.openAndWait()
    const probe = fixture.start()
    fixture.settle(slow, 'failure')
    expect(
      fixture.kind,
      'the outcome of a call that was admitted in an earlier state must be ignored: it is not a probe',
    ).toBe('half-open')
    fixture.settle(probe, 'success')
    expect(
      fixture.kind,
      'each successful probe must be settled and counted, and the circuit must close once probesMax of them have succeeded',
    ).toBe('closed')
  })

  test('a circuit that closes again starts with an empty window', async () => {
    const fixture = new BreakerFixture()
    const slow = Array.from({ length: 10 }, () => fixture.start())
    await fixture.openAndWait()
    fixture.call('success')
    for (const admitted of slow) fixture.settle(admitted, 'failure')
    const rule =
      'a call from an earlier closed period must not count: an outcome belongs only to the very state object that admitted it, and not to any of that kind'
    expect(fixture.kind, rule).toBe('closed')
    fixture.call('success', 'success', 'failure')
    expect(
      fixture.kind,
      'a circuit that closes must start with an empty window, which counts neither the probe nor any earlier call',
    ).toBe('closed')
  })

  test.each(['success', 'failure', 'unknown'] as const)('the %s of an expired probe is ignored', async (outcome) => {
    const fixture = new BreakerFixture()
    await fixture.openAndWait()
    const expired = fixture.start()
    await fixture.clock.advance(1_000)
    fixture.start()
    fixture.settle(expired, outcome)
    const rule =
      'an expired half-open state must be replaced by a new object, and an outcome counts only in the very object that admitted its call'
    expect(fixture.kind, rule).toBe('half-open')
    expect(fixture.admits() === undefined ? 'rejected' : 'admitted', rule).toBe('rejected')
  })
})
