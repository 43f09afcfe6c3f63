import { setTimeout as sleep } from 'node:timers/promises'
import { Pool } from 'undici'
import { describe, expect, test } from 'vitest'
import { type Decision, post, withDeadline } from '#networking/bank-client.node'
import { APPROVED, BANK, expectRejection, expectResult, inShop, PAYMENT, settle } from './fixtures/bank-scenario.ts'
import { drip, LARGE_PAGE, lostResponse, reply, silence, type Treatment } from './fixtures/faulty-bank.ts'

function authorize(pool: Pool = new Pool(BANK), signal: AbortSignal = new AbortController().signal): Promise<Decision> {
  return post(pool, { path: '/authorize', key: 'key-1', payload: PAYMENT }, signal)
}

const stateOf = (signal?: AbortSignal) => `the signal is ${signal?.aborted ? 'aborted' : 'not aborted'}`

/** Recognizes a signal from `AbortSignal.timeout` by its reason. */
function adviceFor(signal?: AbortSignal): string {
  if (signal?.reason?.name !== 'TimeoutError') return ''
  return '. The timer inside AbortSignal.timeout can’t be cleared, so use setTimeout and an AbortController'
}

describe('post', () => {
  test('sends the payload as JSON with its idempotency key, and returns the approval', () =>
    inShop(async (bank) => {
      await expectResult(authorize(), APPROVED, 'the bank approves a POST with a JSON body and that content type')
      expect(bank.requests.length, 'post must send exactly one request').toBe(1)
      expect(bank.requests[0]?.key, 'the request’s key must be sent in the Idempotency-Key header').toBe('key-1')
      expect(bank.ledger.records.get(PAYMENT.order), 'the body must be the payload as JSON').toMatchObject(PAYMENT)
      for (const body of ['OK', '{"approved":false,"reason":"none"}']) {
        bank.script = [reply(200, body)]
        await expectResult(authorize(), APPROVED, `status 200 is an approval, whatever its body is (here ${body})`)
      }
    }))

  test('returns a refusal with the bank’s reason', () =>
    inShop(async (bank) => {
      for (const status of [402, 400, 409, 413, 422]) {
        const reason = `reason-${status}`
        bank.script = [reply(status, JSON.stringify({ reason }))]
        await expectResult(authorize(), { approved: false, reason }, `status ${status} with a reason is a refusal`)
      }
    }))

  test('rejects on a status that is no decision, and names it', () =>
    inShop(async (bank) => {
      for (const status of [503, 500, 504, 429, 408, 404, 302, 202]) {
        for (const body of ['{"reason":"try-later"}', '<html>Try later</html>']) {
          bank.script = [reply(status, body)]
          const { value } = await expectRejection(
            authorize(),
            `only 200 and the statuses in REFUSALS are decisions, so post must reject on ${status}`,
          )
          expect(
            String(value),
            `the error’s message must contain the status, whatever the body is (${body})`,
          ).toContain(String(status))
        }
      }
    }))

  test('rejects on a refusal that has no reason', () =>
    inShop(async (bank) => {
      for (const body of ['<html>Bad request</html>', '{}', '{"reason":7}', '']) {
        bank.script = [reply(400, body)]
        await expectRejection(authorize(), `status 400 with the body '${body}' is not the bank’s, so post must reject`)
      }
    }))

  test('rejects if the response is lost', () =>
    inShop(async (bank) => {
      bank.script = [lostResponse]
      await expectRejection(authorize(), 'the bank approved and its response was lost, so post must reject')
    }))

  test('frees the connection after a large body, whatever the status', () =>
    inShop(async (bank) => {
      const pool = new Pool(BANK, { connections: 1 })
      for (const status of [503, 200, 400]) {
        bank.script = [reply(status, LARGE_PAGE)]
        await settle(authorize(pool))
        const rule = `post must read the body of every response, even with status ${status}, or the connection stays occupied`
        await expectResult(authorize(pool), APPROVED, rule)
      }
    }))

  test('stops when its signal is aborted, and frees the connection', () =>
    inShop(async (bank) => {
      const pool = new Pool(BANK, { connections: 1 })
      for (const treatment of [silence, drip(402)]) {
        bank.script = [treatment]
        const rule =
          'an abort after 500 ms must end the request and make post reject, even during the body: pass the signal to undici, and let its error through'
        const { afterMs } = await expectRejection(authorize(pool, AbortSignal.timeout(500)), rule)
        expect(afterMs, rule).toBeLessThan(550)
        await expectResult(authorize(pool), APPROVED, rule)
      }
    }))

  test('gives two requests at once their own decisions', () =>
    inShop(async (bank) => {
      const slowRefusal: Treatment = async (_, response) => {
        response.writeHead(402).write('{"reason":')
        await sleep(200)
        response.end('"card-declined"}')
      }
      bank.script = [slowRefusal]
      const pool = new Pool(BANK)
      const rule =
        'a refusal’s body is still arriving when another request is approved. Each call must return the decision in its own response, so keep its state in variables inside post'
      await Promise.all([
        expectResult(authorize(pool), { approved: false, reason: 'card-declined' }, rule),
        sleep(100).then(() => expectResult(authorize(pool), APPROVED, rule)),
      ])
    }))
})

describe('withDeadline', () => {
  test('settles as the work does, and never aborts its signal afterwards', () =>
    inShop(async () => {
      const error = new Error('the work failed')
      const fail = (): never => {
        throw error
      }
      const cases = [
        ['resolves', () => sleep(100, 'done'), { state: 'resolved', value: 'done' }],
        ['rejects', () => sleep(100).then(fail), { state: 'rejected', value: error }],
      ] as const
      for (const [how, work, expected] of cases) {
        const signals: AbortSignal[] = []
        const { afterMs, ...outcome } = await settle(
          withDeadline(500, (signal) => {
            signals.push(signal)
            return work()
          }),
        )
        expect(outcome, `withDeadline must settle like work that ${how} in time`).toEqual(expected)
        expect(afterMs, `withDeadline must settle as soon as the work ${how}, after 100 ms here`).toBeLessThan(150)
        await sleep(1_000)
        expect(signals.length, 'withDeadline must call the work exactly once').toBe(1)
        expect(
          stateOf(signals[0]),
          `the signal of work that ${how} in time must never be aborted: only the timer may abort it, and that timer must be cleared${adviceFor(signals[0])}`,
        ).toBe('the signal is not aborted')
      }
    }))

  test('rejects at the deadline, even if the work ignores its signal', () =>
    inShop(async () => {
      const rule =
        'withDeadline must itself reject after 500 ms, even if the work ignores its signal, so its timer must keep running until the work has settled'
      const { afterMs } = await expectRejection(
        withDeadline(500, () => sleep(5_000, 'too late')),
        rule,
      )
      expect(afterMs, rule).toBeCloseTo(500, -1)
    }))

  test('aborts the work at the deadline, and handles its late rejection', () =>
    inShop(async () => {
      let state = 'the work was never called'
      const work = async (signal: AbortSignal): Promise<never> => {
        await sleep(510)
        state = stateOf(signal)
        throw new Error('the work rejected after its deadline')
      }
      await expectRejection(withDeadline(500, work), 'the deadline passed, so withDeadline must reject')
      await sleep(100)
      const rule = 'the signal must be aborted at the deadline, or the request keeps its connection'
      expect(state, rule).toBe('the signal is aborted')
    }))

  test('gives two calls at once their own deadlines', () =>
    inShop(async () => {
      const call = async (startMs: number, workMs: number): Promise<string> => {
        await sleep(startMs)
        let signal: AbortSignal | undefined
        const { state } = await settle(
          withDeadline(500, (given) => {
            signal = given
            return sleep(workMs)
          }),
        )
        await sleep(1_000)
        return `${state}, and ${stateOf(signal)}`
      }
      const [inTime, late] = ['resolved, and the signal is not aborted', 'rejected, and the signal is aborted']
      const rule =
        'with a limit of 500 ms, each call needs its own timer and AbortController, in variables inside withDeadline'
      expect(
        await Promise.all([call(0, 300), call(100, 5_000)]),
        `${rule} (the first work takes 300 ms, and the second 5 s)`,
      ).toEqual([inTime, late])
      expect(
        await Promise.all([call(0, 5_000), call(100, 300)]),
        `${rule} (the first work takes 5 s, and the second 300 ms)`,
      ).toEqual([late, inTime])
    }))
})
