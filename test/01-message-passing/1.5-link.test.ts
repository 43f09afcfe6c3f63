import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { constant, type Distribution, uniform } from '#message-passing/distributions'
import { type Fate, Link, type LinkSettings, PERFECT_LINK } from '#message-passing/link'
import { Random } from '#message-passing/random'
import { show } from '../harness/input.ts'
import { checkProperty } from '../harness/property.ts'
import { traceCalls, traceSetup } from '../harness/traced.ts'
import { hitRule, hitShare } from './fixtures/goodness-of-fit.ts'

function linkWith(settings: Partial<LinkSettings>, seed = 1): Link {
  return new Link({ ...PERFECT_LINK, ...settings }, new Random(seed))
}

/** Like `linkWith`, but a failure shows the settings and the calls. `latenciesMs` scripts the latency. */
function tracedLink({
  latenciesMs,
  ...settings
}: Partial<LinkSettings> & { readonly latenciesMs?: readonly number[] }): Link {
  traceSetup('link', `a link with ${show(latenciesMs === undefined ? settings : { latenciesMs, ...settings })}`)
  return traceCalls(
    'link',
    linkWith(latenciesMs === undefined ? settings : { ...settings, latencyMs: script(latenciesMs) }),
  )
}

/** A distribution that returns these values in order, and then repeats the last one. */
function script(values: readonly number[]): Distribution {
  let drawn = 0
  return () => values[Math.min(drawn++, values.length - 1)] ?? 0
}

/** Sends `messages` one-byte messages at `nowMs`, and returns how many the link accepts. */
function accepted(link: Link, nowMs: number, messages: number): number {
  return Array.from({ length: messages }, () => link.fate(nowMs, 1)).filter((fate) => fate !== 'queue full').length
}

/** Sends `messages` one-byte messages at 0 ms, and returns their fates. */
function fatesOf(link: Link, messages: number): readonly Fate[] {
  return Array.from({ length: messages }, () => link.fate(0, 1))
}

describe('latency', () => {
  test('a message arrives one latency after it is sent', () => {
    const link = tracedLink({ latenciesMs: [30, 5] })
    expect(
      link.fate(100, 1),
      'fate must return the arrival time, which is `nowMs` plus the latency if the bandwidth is infinite',
    ).toBe(130)
    expect(link.fate(200, 1), 'each message must get a new latency sample').toBe(205)
  })

  test('a negative latency sample counts as 0', () => {
    expect(
      linkWith({ latencyMs: constant(-5) }).fate(100, 1),
      'a negative latency sample must count as 0, because nothing arrives before it was sent',
    ).toBe(100)
  })

  test('on an unordered link, the second of two simultaneous messages arrives first half of the time', () => {
    const link = linkWith({ latencyMs: uniform(0, 100) })
    const pairs = 2_000
    let overtaken = 0
    for (let pair = 0; pair < pairs; pair++) {
      const sentAtMs = pair * 1_000
      const [first, second] = [link.fate(sentAtMs, 1), link.fate(sentAtMs, 1)]
      if (Number(first) > Number(second)) overtaken++
    }
    expect(
      overtaken,
      'a message may be held back behind earlier ones only if the link is `ordered` (the number of reordered pairs)',
    ).toBeGreaterThan(0)
    const rule = hitRule(`${overtaken} of ${pairs} pairs were reordered`, 0.5)
    expect(hitShare(overtaken, pairs, 0.5), rule).toBeLessThan(1)
  })

  test('on an ordered link a message is delayed only until the earlier ones arrive', () => {
    const link = tracedLink({ latenciesMs: [50, 10, 80, 20], ordered: true })
    const arrivals = [link.fate(0, 1), link.fate(1, 1), link.fate(2, 1), link.fate(90, 1)]
    expect(arrivals, 'each must arrive after its own latency, or with the previous message if that is later').toEqual([
      50, 50, 82, 110,
    ])
  })

  test('on an ordered link a message waits for all earlier messages, not only the previous one', () => {
    const link = tracedLink({ latenciesMs: [50, 10, 5], ordered: true })
    const arrivals = [link.fate(0, 1), link.fate(1, 1), link.fate(2, 1)]
    expect(
      arrivals,
      'an ordered link must remember the latest arrival time that it has returned, and return no earlier one',
    ).toEqual([50, 50, 50])
  })
})

describe('loss', () => {
  test.each([
    [0, 0],
    [1, 1_000],
  ])('with a probability of %d, %i of 1,000 messages are lost', (loss, expected) => {
    const lost = fatesOf(linkWith({ loss }), 1_000).filter((fate) => fate === 'lost')
    expect(lost.length, `a probability of ${loss}: ${expected} of 1,000 must be lost`).toBe(expected)
  })

  test('the loss rate matches the configured probability', () => {
    for (const loss of [0.05, 0.5, 0.9]) {
      const lost = fatesOf(linkWith({ loss }, 7), 5_000).filter((fate) => fate === 'lost').length
      expect(hitShare(lost, 5_000, loss), hitRule(`${lost} of 5,000 messages were lost`, loss)).toBeLessThan(1)
    }
  })

  test('lost messages do not delay the others', () => {
    const fates = fatesOf(linkWith({ loss: 0.5, latencyMs: constant(3) }), 100)
    expect(new Set(fates), 'half are lost, and the other half must arrive at 3 ms').toEqual(new Set(['lost', 3]))
  })
})

describe('the order of the checks', () => {
  test('a message that is lost does not occupy the link, and takes no room in its queue', () => {
    const link = tracedLink({ bytesPerMs: 1, queueBytesMax: 10, loss: 1, latenciesMs: [0] })
    expect(link.fate(0, 8), 'every message is lost').toBe('lost')
    link.change({ loss: 0 })
    expect(link.fate(0, 10), 'a lost message must use no queue space or time: 10 bytes fit, and take 10 ms').toBe(10)
  })

  test('loss is decided before the queue is checked', () => {
    const link = tracedLink({ bytesPerMs: 1, queueBytesMax: 10, latenciesMs: [0] })
    expect(
      link.fate(0, 10),
      'a message must be accepted if the queued bytes plus its own are at most `queueBytesMax`, and takes bytes / bytesPerMs to transmit',
    ).toBe(10)
    link.change({ loss: 1 })
    expect(link.fate(0, 5), 'the message must be lost: draw for loss before you check the queue').toBe('lost')
  })

  test('a cut takes precedence over loss and a full queue', () => {
    const link = tracedLink({ bytesPerMs: 1, queueBytesMax: 10, loss: 1 })
    link.cut()
    expect(link.fate(0, 50), 'a cut link must report cut, whatever its other settings').toBe('cut')
  })
})

describe('a cut link', () => {
  test('loses every message until it is repaired', () => {
    const link = tracedLink({})
    expect(link.isCut, 'a new link is not cut').toBe(false)
    expect(link.fate(0, 1), 'a new link has a latency of 1 ms').toBe(1)
    link.cut()
    expect(link.isCut, '`isCut` must be true after cut').toBe(true)
    for (const nowMs of [5, 6]) expect(link.fate(nowMs, 1), 'a cut link carries nothing').toBe('cut')
    link.repair()
    expect(link.isCut, '`isCut` must be false after repair').toBe(false)
    expect(link.fate(9, 1), 'a repaired link must deliver again').toBe(10)
  })

  test('keeps its settings', () => {
    const link = tracedLink({ latenciesMs: [40] })
    link.cut()
    link.change({ loss: 0 })
    link.repair()
    expect(link.fate(0, 1), 'the latency of 40 ms must be what it was before the cut').toBe(40)
  })
})

describe('bandwidth', () => {
  test('a message takes size / bandwidth to transmit, plus the latency', () => {
    const link = tracedLink({ bytesPerMs: 10, latenciesMs: [5] })
    expect(
      link.fate(100, 200),
      'a message must arrive after its transmission time, bytes / bytesPerMs, plus the latency',
    ).toBe(125)
  })

  test('a message is transmitted after the earlier ones', () => {
    const link = tracedLink({ bytesPerMs: 10, latenciesMs: [5] })
    const arrivals = [link.fate(0, 100), link.fate(0, 100), link.fate(4, 10)]
    expect(
      arrivals,
      'a transmission must start when the previous one ends, and the latency does not occupy the link (the transmissions must end at 10, 20 and 21 ms)',
    ).toEqual([15, 25, 26])
  })

  test('an idle link does not accumulate bandwidth', () => {
    const link = tracedLink({ bytesPerMs: 10, latenciesMs: [0] })
    link.fate(0, 100)
    expect(link.fate(1_000, 100), 'the link is idle, so transmission must start at 1,000 ms').toBe(1_010)
  })

  test('the next message is transmitted while the previous one is in flight', () => {
    const link = tracedLink({ bytesPerMs: 10, latenciesMs: [1_000] })
    expect(
      [link.fate(0, 10), link.fate(1, 10)],
      'latency must not occupy the link: each transmission takes only 1 ms',
    ).toEqual([1_001, 1_002])
  })

  test('a message that does not fit in the queue is dropped and takes no space', () => {
    const link = tracedLink({ bytesPerMs: 1, queueBytesMax: 25, latenciesMs: [0] })
    expect(
      [link.fate(0, 10), link.fate(0, 10)],
      'a message must be accepted if the queued bytes plus its own are at most `queueBytesMax`, and takes bytes / bytesPerMs to transmit',
    ).toEqual([10, 20])
    expect(
      link.fate(0, 10),
      'a message fits only if its bytes plus those not yet transmitted are at most `queueBytesMax` (30 bytes do not fit into 25)',
    ).toBe('queue full')
    expect(link.fate(0, 5), 'a dropped message must take no space, so 5 more bytes fit exactly').toBe(25)
    expect(
      link.fate(4, 5),
      'a message fits only if its bytes plus those not yet transmitted are at most `queueBytesMax` (21 bytes are queued at 4 ms, so 5 more do not fit)',
    ).toBe('queue full')
    expect(
      link.fate(10, 10),
      'a message fits only if its bytes plus those not yet transmitted are at most `queueBytesMax` (15 bytes are queued at 10 ms, so 10 more fit)',
    ).toBe(35)
  })

  test.each([1, 3, 0.1, 0.3, 7, 1.7, 12.5])(
    'at %d bytes per ms the queue fills exactly to its capacity',
    (bytesPerMs) => {
      const wholeMs = [1, 2, 10].find((ms) => Number.isInteger(bytesPerMs * ms)) ?? 0
      const leftBytes = bytesPerMs * wholeMs
      for (let queueBytesMax = 26; queueBytesMax <= 60; queueBytesMax++) {
        const link = linkWith({ bytesPerMs, queueBytesMax, latencyMs: constant(0) })
        const filled = `a queue for ${queueBytesMax} bytes, filled byte by byte`
        const rounding = 'is there a floating-point error? Round to whole bytes'
        expect(accepted(link, 0, queueBytesMax), `${filled}: all of them fit; ${rounding}`).toBe(queueBytesMax)
        expect(link.fate(0, 1), `${filled}: one byte more does not fit`).toBe('queue full')
        const later = `${filled}: after ${wholeMs} ms ${leftBytes} bytes have been transmitted`
        expect(accepted(link, wholeMs, leftBytes), `${later}, and as many fit again; ${rounding}`).toBe(leftBytes)
        expect(link.fate(wholeMs, 1), `${later}, so one more does not fit`).toBe('queue full')
      }
    },
  )

  test('a link changed to infinite bandwidth has no queue and drops nothing', () => {
    const link = tracedLink({ bytesPerMs: 1, queueBytesMax: 10, latenciesMs: [0] })
    expect(
      link.fate(0, 10),
      'a message must be accepted if the queued bytes plus its own are at most `queueBytesMax`, and takes bytes / bytesPerMs to transmit',
    ).toBe(10)
    link.change({ bytesPerMs: Infinity })
    const fate = link.fate(5, 5)
    expect(
      Number.isFinite(fate),
      `with infinite bandwidth, no bytes are queued (the result was ${fate}: 5 ms · Infinity is Infinity, and 0 · Infinity is NaN)`,
    ).toBe(true)
  })

  test('for any sequence of sends, a message is dropped exactly when it does not fit in the queue', () => {
    const sends = fc.array(fc.record({ gapMs: fc.nat(8), bytes: fc.integer({ min: 1, max: 20 }) }), { maxLength: 40 })
    const cases = fc.tuple(fc.constantFrom(1, 2, 4), fc.integer({ min: 1, max: 40 }), sends)
    return checkProperty(cases, 100, async ([bytesPerMs, queueBytesMax, sends], log) => {
      log.record(`a link has ${bytesPerMs} bytes per ms, a queue of ${queueBytesMax} bytes and a latency of 8 ms`)
      const link = linkWith({ bytesPerMs, queueBytesMax, latencyMs: constant(8) })
      let nowMs = 0
      let queuedBytes = 0
      for (const { gapMs, bytes } of sends) {
        nowMs += gapMs
        queuedBytes = Math.max(0, queuedBytes - gapMs * bytesPerMs)
        const fits = queuedBytes + bytes <= queueBytesMax
        log.record(`link.fate(${nowMs}, ${bytes}), with ${queuedBytes} bytes in the queue`)
        if (fits) queuedBytes += bytes
        const rule = 'a message that fits in the queue is transmitted after the queued bytes, and any other is dropped'
        expect(link.fate(nowMs, bytes), rule).toBe(fits ? nowMs + queuedBytes / bytesPerMs + 8 : 'queue full')
      }
    })
  })
})

describe('changing the settings', () => {
  test('affects only later messages and the named settings', () => {
    const link = tracedLink({ latenciesMs: [10] })
    expect(link.fate(0, 1), 'sent at 0 ms, with a latency of 10 ms').toBe(10)
    link.change({ latencyMs: constant(70) })
    expect(link.fate(0, 1), 'the latency is 70 ms from now on').toBe(70)
    link.change({ loss: 1 })
    expect(link.fate(0, 1), 'from now on every message is lost').toBe('lost')
    link.change({ loss: 0 })
    expect(link.fate(0, 1), 'the latency was not changed, so it must still be 70 ms').toBe(70)
  })

  test('randomness comes from the given `Random`, so the same seed loses the same messages', () => {
    const fates = (seed: number) => fatesOf(linkWith({ loss: 0.3, latencyMs: uniform(0, 50) }, seed), 50)
    expect(fates(3), 'two links with the same seed differ: do they use another source of randomness?').toEqual(fates(3))
    expect(fates(3), 'the seed has no effect: is the given `Random` used?').not.toEqual(fates(4))
  })
})
