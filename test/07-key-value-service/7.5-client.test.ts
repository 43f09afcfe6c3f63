import { describe, expect, test } from 'vitest'
import type { NodeRequest, NodeResponse } from '#key-value-service/client/request'
import { ClientSession, leaderAmong, type Report, rememberingAttempts } from '#key-value-service/client-attempts'
import type { SessionHeader } from '#key-value-service/http/session-header'
import { Random } from '#message-passing/random'
import { RpcError } from '#networking/rpc/status'
import { type Layer, mayHaveHappened } from '#resilience/call'
import { connectionReset } from '../06-resilience/fixtures/call-fixture.ts'
import { showOnFailure } from '../harness/input.ts'
import { settle, settled } from '../harness/observe.ts'

describe('the leader', () => {
  const report = (node: string, role: Report['role'], term: number): Report => ({ node, role, term })
  const leaderIn = (reports: readonly Report[]) => {
    showOnFailure(
      () => `The reports: ${reports.map(({ node, role, term }) => `${node} is ${role} in term ${term}`).join(', ')}`,
    )
    return leaderAmong(reports)
  }

  test('is the node that reports itself as leader', () => {
    expect(
      leaderIn([report('a', 'follower', 3), report('b', 'leader', 3), report('c', 'follower', 3)]),
      'only a node that reports the role leader may be chosen, whatever the terms of the others',
    ).toBe('b')
  })

  test('is the node with the higher term if two claim the role', () => {
    expect(
      leaderIn([report('a', 'leader', 3), report('b', 'leader', 5), report('c', 'follower', 5)]),
      'of several nodes that report the role leader, the one with the highest term must be chosen',
    ).toBe('b')
    expect(
      leaderIn([report('a', 'leader', 10), report('b', 'leader', 9)]),
      'of several nodes that report the role leader, the one with the highest term must be chosen',
    ).toBe('a')
  })

  test('is still the last known leader while another node is a candidate', () => {
    const reports = [report('a', 'candidate', 6), report('b', 'leader', 5), report('c', 'follower', 6)]
    expect(
      leaderIn(reports),
      'only a node that reports the role leader may be chosen, whatever the terms of the others',
    ).toBe('b')
    expect(leaderIn(reports.toReversed()), 'the order of reports must not matter').toBe('b')
  })

  test('is unknown if no node claims the role', () => {
    expect(
      leaderIn([report('a', 'candidate', 4), report('b', 'follower', 3)]),
      'only a node that reports the role leader may be chosen, whatever the terms of the others',
    ).toBeUndefined()
  })
})

/** Returns a session whose commands finish when the test ends them. `send` may run later, so `settle` after `run`. */
function heldSession() {
  const session = new ClientSession(7)
  const headers: SessionHeader[] = []
  const run = () => {
    let end = (_: 'done' | 'failed') => {}
    const ended = session.run((header) => {
      headers.push(header)
      return new Promise<string>((resolve, reject) => {
        end = (how) => (how === 'done' ? resolve(how) : reject(new Error(how)))
      })
    })
    return { end: (how: 'done' | 'failed') => end(how), ended: ended.catch((error: Error) => error.message) }
  }
  return { run, headers }
}

describe('a session', () => {
  test('numbers its commands consecutively from 1', async () => {
    const { run, headers } = heldSession()
    for (let command = 0; command < 3; command++) run()
    await settle()
    expect(
      headers.map(({ session, serial }) => [session, serial]),
      'each command must carry the session’s ID and take the next serial, starting at 1, without waiting for earlier commands',
    ).toEqual([
      [7, 1],
      [7, 2],
      [7, 3],
    ])
  })

  test('sets `firstOpen` to the oldest unfinished command', async () => {
    const { run, headers } = heldSession()
    const [first, second] = [run(), run()]
    await settle()
    second.end('done')
    await second.ended
    run()
    await settle()
    first.end('done')
    await first.ended
    run()
    await settle()
    expect(
      headers.map(({ firstOpen }) => firstOpen),
      'firstOpen must be the lowest serial whose `send` has not settled, including the new one (1 and 2 start, 2 ends, 3 starts, 1 ends, 4 starts)',
    ).toEqual([1, 1, 1, 3])
  })

  test('tracks the oldest of many commands that succeed or fail in any order', async () => {
    const random = new Random(1)
    const { run, headers } = heldSession()
    const open = new Map<number, ReturnType<typeof run>>()
    for (let serial = 1; serial <= 120; serial++) {
      open.set(serial, run())
      await settle()
      const serials = [...open.keys()]
      expect(
        headers.at(-1),
        `firstOpen must be the numerically lowest open serial, and a command that succeeds or fails is no longer open (open: ${serials.join(', ')})`,
      ).toMatchObject({
        serial,
        firstOpen: serials[0],
      })
      for (const [each, command] of open) {
        if (!random.chance(0.25)) continue
        command.end(random.chance(0.5) ? 'done' : 'failed')
        await command.ended
        open.delete(each)
      }
    }
  })

  test('no longer counts a command as open after `send` throws synchronously', async () => {
    const session = new ClientSession(7)
    const failing = async () =>
      session.run(() => {
        throw new Error('invalid request')
      })
    expect(await settled(failing()), 'the caller must receive the error that `send` throws').toThrow('invalid request')
    const { firstOpen } = await session.run(async (header) => header)
    expect(
      firstOpen,
      'a command must stop being open even if `send` throws synchronously, so call it inside the `try` (firstOpen of command 2)',
    ).toBe(2)
  })

  test('no longer counts a failed command as open', async () => {
    const { run, headers } = heldSession()
    const failed = run()
    await settle()
    failed.end('failed')
    expect(await failed.ended, 'the caller must receive the error').toBe('failed')
    run()
    await settle()
    expect(headers[1]?.firstOpen, 'a command that fails must stop being open (firstOpen of command 2)').toBe(2)
  })
})

const request: NodeRequest = { method: 'PUT', path: '/keys/x' }
const response: NodeResponse = { status: 204, headers: {}, body: new Uint8Array(0) }
const context = { dueMs: Infinity, signal: new AbortController().signal }

/** Makes up to three attempts, without a delay. */
const threeTimes: Layer<NodeRequest, NodeResponse> =
  (next) =>
  async (...args) => {
    for (let attempt = 1; attempt < 3; attempt++) {
      try {
        return await next(...args)
      } catch {}
    }
    return next(...args)
  }

/** The ways in which an attempt can end. */
const ENDINGS = {
  answer: 'responds with 204',
  certain: 'did not take effect',
  uncertain: 'may have taken effect',
  reset: 'fails with a socket’s plain Error, for which `mayHaveHappened(error)` is true',
}
type Ending = keyof typeof ENDINGS

const reset = connectionReset()

async function endAttempt(ending: Ending = 'certain'): Promise<NodeResponse> {
  await settle()
  if (ending === 'answer') return response
  if (ending === 'reset') throw reset
  throw new RpcError('UNAVAILABLE', ending, { mayHaveHappened: ending === 'uncertain' })
}

/** Returns the outcome that the caller sees. Rethrows an unexpected error, which is a bug in the code under test. */
async function describeOutcome(call: Promise<NodeResponse>): Promise<string> {
  try {
    return String((await call).status)
  } catch (error) {
    if (!(error instanceof RpcError || error === reset)) throw error
    return mayHaveHappened(error) ? 'perhaps done' : 'not done'
  }
}

/** Makes a call whose attempts end as listed, and returns its outcome. */
function outcomeOf(...attempts: readonly Ending[]): Promise<string> {
  const left = [...attempts]
  showOnFailure(() => attempts.map((each, n) => `Attempt ${n + 1} ${ENDINGS[each]}.`).join('\n'))
  const call = rememberingAttempts(threeTimes)(() => endAttempt(left.shift()))
  return describeOutcome(call(request, context))
}

/** Returns the outcome of a call, after whose first attempt another call runs through the same layer. */
function outcomeAround(first: Ending, ofOtherCall: Ending): Promise<string> {
  showOnFailure(() =>
    [
      `Attempt 1 ${ENDINGS[first]}.`,
      `Another call then makes three attempts, each of which ${ENDINGS[ofOtherCall]}.`,
      `Attempts 2 and 3 of the first call ${ENDINGS.certain}.`,
    ].join('\n'),
  )
  const other: NodeRequest = { method: 'PUT', path: '/keys/y' }
  let attempts = 0
  const call = rememberingAttempts(threeTimes)(async ({ path }) => {
    if (path === other.path) return endAttempt(ofOtherCall)
    attempts += 1
    if (attempts === 2) await settled(call(other, { ...context }))
    return endAttempt(attempts === 1 ? first : 'certain')
  })
  return describeOutcome(call(request, context))
}

describe('a retried call', () => {
  test('returns the response of the attempt that succeeded', async () => {
    expect(
      await outcomeOf('uncertain', 'certain', 'answer'),
      'a successful attempt must return its response, whatever happened to earlier ones',
    ).toBe('204')
  })

  test('definitely failed if every attempt definitely failed', async () => {
    expect(
      await outcomeOf('certain', 'certain', 'certain'),
      'if no attempt may have taken effect, the error must stay definite',
    ).toBe('not done')
  })

  test('may have taken effect if any attempt may have, not only the last', async () => {
    const rule =
      'once any awaited attempt may have taken effect, the call’s error must be indefinite, whatever later attempts report'
    for (const uncertain of ['uncertain', 'reset'] as const) {
      expect(await outcomeOf(uncertain, 'certain', 'certain'), rule).toBe('perhaps done')
      expect(await outcomeOf('certain', uncertain, 'certain'), rule).toBe('perhaps done')
      expect(await outcomeOf('certain', 'certain', uncertain), rule).toBe('perhaps done')
    }
  })

  test('is not affected by a call that runs between two of its attempts', async () => {
    const rule = 'each call must keep its own record of attempts, which another call can neither clear nor add to'
    expect(await outcomeAround('uncertain', 'certain'), rule).toBe('perhaps done')
    expect(await outcomeAround('certain', 'uncertain'), rule).toBe('not done')
  })

  test('is not affected by the attempts of an earlier call', async () => {
    let isCertain = false
    const call = rememberingAttempts(threeTimes)(async () => {
      throw new RpcError('UNAVAILABLE', 'lost', { mayHaveHappened: !isCertain })
    })
    expect(
      await settled(call(request, context)),
      'once any awaited attempt may have taken effect, the call’s error must be indefinite, whatever later attempts report',
    ).toThrow(
      expect.objectContaining({
        mayHaveHappened: true,
      }),
    )
    isCertain = true
    expect(
      await settled(call(request, context)),
      'each call must keep its own record of attempts, so that an earlier call cannot make its error indefinite',
    ).toThrow(
      expect.objectContaining({
        mayHaveHappened: false,
      }),
    )
  })
})
