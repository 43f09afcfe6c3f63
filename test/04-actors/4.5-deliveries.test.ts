import { afterEach, describe, expect, test } from 'vitest'
import { Deliveries, type Guarantee, type Parcel } from '#actors/remote/deliveries'
import { sleep } from '#message-passing/clock'
import { show } from '../harness/input.ts'
import { settle } from '../harness/observe.ts'
import { TracedClock, traceSetup, traceStep } from '../harness/traced.ts'

afterEach(settle)

/** The round-trip time of the route. */
const ROUND_TRIP_MS = 10

/** What is lost in one attempt: the message or its acknowledgement. */
type Fault = 'message' | 'ack'

/**
 * Creates deliveries to a host that behaves like a `Link`: it drops duplicates, and rejects gaps under `exactly one
 * effect`. `faults` lists the faults of each message's first attempts.
 */
function open(guarantee: Guarantee, faults: Readonly<Record<string, readonly Fault[]>> = {}) {
  const clock = new TracedClock()
  const losses = Object.entries(faults).map(([name, each]) =>
    each === NEVER ? `, and ${name} is always lost` : `, and the attempts of ${name} lose: ${each.join(', ')}`,
  )
  traceSetup('route', `${guarantee}; a round trip takes ${ROUND_TRIP_MS} ms${losses.join('')}`)
  const left = new Map(Object.entries(faults).map(([name, each]) => [name, [...each]]))
  const sent: string[] = []
  const arrived: string[] = []
  const lost: string[] = []
  const inFlight = { now: 0, most: 0 }
  let lastSerial = 0
  const send = async ({ serial, message }: Parcel) => {
    const name = String(message)
    sent.push(name)
    inFlight.now += 1
    inFlight.most = Math.max(inFlight.most, inFlight.now)
    await sleep(clock, ROUND_TRIP_MS)
    inFlight.now -= 1
    const fault = left.get(name)?.shift()
    if (fault === 'message') throw new Error(`no acknowledgement for ${name}`)
    if (guarantee === 'exactly one effect' && serial > lastSerial + 1) throw new Error(`${name} arrived out of order`)
    if (serial > lastSerial) arrived.push(name)
    lastSerial = Math.max(lastSerial, serial)
    if (fault === 'ack') throw new Error(`no acknowledgement for ${name}`)
  }
  const lose = ({ message }: Parcel) => void lost.push(String(message))
  const deliveries = new Deliveries(clock, { send, lose }, guarantee)
  let serial = 0
  const add = (...messages: readonly string[]) => {
    traceStep(`add ${show(messages)}`)
    for (const message of messages) deliveries.add({ serial: ++serial, message, bytes: new Uint8Array() })
  }
  return { clock, sent, arrived, lost, inFlight, deliveries, add }
}

/** Faults that make every attempt fail. */
const NEVER: readonly Fault[] = Array(10_000).fill('message')

describe('a batch', () => {
  test('contains all messages added in one turn, and takes one round trip', async () => {
    const { clock, sent, deliveries, add } = open('exactly one effect')
    add('a', 'b', 'c')
    await settle()
    expect(sent, 'all messages of a batch must be sent before any acknowledgement is awaited').toEqual(['a', 'b', 'c'])
    await clock.advance(ROUND_TRIP_MS)
    expect(deliveries.isIdle, 'once the queue is empty, sending must finish and reset #isSending').toBe(true)
  })

  test('is sent only after the previous batch has settled', async () => {
    const { clock, sent, add } = open('exactly one effect')
    add('a', 'b')
    await settle()
    add('c')
    await clock.advance(ROUND_TRIP_MS - 1)
    expect(sent, 'the next batch must wait until every message of this one has settled').toEqual(['a', 'b'])
    await clock.advance(1)
    expect(sent, 'the next batch must be sent without a delay if nothing has to be resent').toEqual(['a', 'b', 'c'])
  })

  test('has a size limit, and the excess goes into the next batch', async () => {
    const { clock, sent, inFlight, add } = open('exactly one effect')
    const messages = Array.from({ length: 1_001 }, (_, index) => `m${index}`)
    add(...messages)
    await clock.advance(10 * ROUND_TRIP_MS)
    expect(inFlight.most, 'a full batch must have exactly BATCH_MAX calls in flight').toBe(1_000)
    expect(sent, 'each message must be sent once, in order').toEqual(messages)
  })
})

describe('at most once', () => {
  test('an unacknowledged message is reported as lost and not resent', async () => {
    const { clock, sent, lost, add } = open('at most once', { b: ['ack'] })
    add('a', 'b', 'c')
    await clock.advance(10_000)
    expect(sent, 'under `at most once`, a failed message must not be resent, because it may have arrived').toEqual([
      'a',
      'b',
      'c',
    ])
    expect(lost, 'under `at most once`, exactly the messages whose send failed must be reported as lost').toEqual(['b'])
  })

  test('later messages are still sent', async () => {
    const { clock, arrived, add } = open('at most once', { a: ['message'] })
    add('a')
    await clock.advance(1_000)
    add('b')
    await clock.advance(1_000)
    expect(arrived, 'the loss of a must not block b').toEqual(['b'])
  })
})

describe('exactly one effect', () => {
  test('an unacknowledged message is resent until it is acknowledged', async () => {
    const { clock, sent, arrived, lost, add } = open('exactly one effect', { a: ['message', 'message', 'ack'] })
    add('a')
    await clock.advance(10_000)
    expect(
      sent,
      'under `exactly one effect`, a message must be resent until it is acknowledged, which takes four attempts here',
    ).toEqual([...'aaaa'])
    expect(arrived, 'the message must arrive once').toEqual(['a'])
    expect(lost, 'a message that will be resent must not be reported as lost').toEqual([])
  })

  test('messages rejected after a lost one are resent too, in order', async () => {
    const { clock, arrived, lost, add } = open('exactly one effect', { b: ['message'] })
    add('a', 'b', 'c', 'd')
    await clock.advance(10_000)
    expect(arrived, 'every failed message of a batch must be resent, in the original order').toEqual([
      'a',
      'b',
      'c',
      'd',
    ])
    expect(lost, 'a message that will be resent must not be reported as lost').toEqual([])
  })

  test('resent messages go before those added in the meantime', async () => {
    const { clock, sent, add } = open('exactly one effect', { a: ['message'] })
    add('a')
    await settle()
    add('b')
    await clock.advance(ROUND_TRIP_MS)
    add('c')
    await clock.advance(10_000)
    expect(sent, 'messages to resend must go to the front of the queue, before newer ones').toEqual([
      'a',
      'a',
      'b',
      'c',
    ])
  })

  test('resends to an unreachable host are delayed', async () => {
    const { clock, sent, add } = open('exactly one effect', { a: NEVER })
    add('a')
    await clock.advance(10_000)
    expect(sent.length, 'too many attempts in 10 s: wait AGAIN_MS between them').toBeLessThan(60)
    expect(sent.length, 'too few attempts in 10 s: keep retrying').toBeGreaterThan(10)
  })

  test('when the actor has stopped, all pending messages are lost and none is sent', async () => {
    for (const [afterMs, moment] of [
      [0, 'while the first batch is in flight'],
      [ROUND_TRIP_MS + 1, 'during the delay before the resend'],
    ] as const) {
      const { clock, sent, lost, deliveries, add } = open('exactly one effect', { a: NEVER })
      add('a', 'b')
      await settle()
      await clock.advance(afterMs)
      add('c')
      traceStep(`\`end\` is called ${moment}`)
      deliveries.end()
      await clock.advance(10_000)
      expect(
        lost.toSorted(),
        'once the actor has stopped, every undelivered message must be reported as lost, once, including the failed messages of the last batch',
      ).toEqual(['a', 'b', 'c'])
      expect(sent, 'nothing may be sent after `end`').toEqual(['a', 'b'])
    }
  })
})
