import { beforeEach, describe, expect, test } from 'vitest'
import type { Update, Write } from '#key-value-service/operation'
import { ANSWERS_MAX, SESSION_MS, SESSIONS_MAX } from '#key-value-service/session'
import { Store } from '#key-value-service/store'
import { ANSWER_BYTES_MAX } from '#key-value-service/store/session-answers'
import { restore, snapshotChunks } from '#key-value-service/store/snapshot'
import { Random } from '#message-passing/random'
import { expectFor } from '../harness/input.ts'
import { RecordedFixture } from './fixtures/recorded-fixture.ts'
import { formatResult, get, increment, nothing, set, transaction } from './fixtures/store-fixture.ts'

const open: Update = { kind: 'openSession' }

/** Builds a session command. The client has acknowledged all responses below `firstOpen`. */
function command(session: number, serial: number, write: Write = increment('n'), firstOpen = 1): Update {
  return { kind: 'inSession', session, serial, firstOpen, write }
}

let fixture: RecordedFixture

beforeEach(() => {
  fixture = new RecordedFixture().at(0, open)
})

/** Returns a new replica that has installed a snapshot of the fixture's store. */
async function restoredStore(): Promise<Store> {
  const store = new Store()
  await restore(
    store,
    (async function* () {
      yield* snapshotChunks(fixture.store)
    })(),
  )
  return store
}

describe('a retried command', () => {
  test('takes effect once, and returns the original response', () => {
    fixture.at(0, command(1, 1), command(1, 1), command(1, 1))
    expect(
      fixture.answers.slice(1),
      'a command of an open session must be executed once and its result cached, and a retry of its serial must get that result',
    ).toEqual(['1', '1', '1'])
    expect(
      fixture.state,
      'a command of an open session must be executed once and its result cached, and a retry of its serial must get that result',
    ).toBe('n=1')
  })

  test('returns its own response, not that of the latest command', () => {
    fixture.at(0, command(1, 1), command(1, 2), command(1, 3), command(1, 2), command(1, 1))
    expect(
      fixture.answers.slice(1),
      'a session must cache a result for each unacknowledged serial, and not only for the latest',
    ).toEqual(['1', '2', '3', '2', '1'])
  })

  test('returns its original error, even if it would succeed now', () => {
    fixture.at(0, set('n', 'text'), command(1, 1), set('n', '5'), command(1, 1))
    fixture.expectLast(
      'refused: not an integer',
      'n=5',
      'a refusal that `perform` returns must be cached like any other result',
    )
  })

  test('returns the values that the original read', () => {
    const read = transaction([get('n'), increment('n')]) as Write // a transaction is a write
    fixture.at(0, command(1, 1, read), set('n', '7'), command(1, 1, read))
    expect(fixture.lastAnswer, 'a retry must get the cached result, even if the keys have changed since').toBe(
      '[absent, 1]',
    )
  })

  test('returns a placeholder if the original response was too large to store', () => {
    const read = transaction([get('long')]) as Write // a transaction is a write
    const value = 'x'.repeat(ANSWER_BYTES_MAX)
    fixture.at(0, set('long', value), command(1, 1, read), command(1, 1, read))
    const [first, second] = fixture.answers.slice(2)
    expect(
      first === `["${value}"]`,
      'the first execution must return the whole result: only the cache gets the placeholder from keptAnswerOf',
    ).toBe(true)
    expect(second, 'the cache must hold `keptAnswerOf` the result, which is a placeholder for a large one').toBe(
      'refused: answer not kept',
    )
  })

  test('is deduplicated by a replica that was restored from a snapshot', async () => {
    fixture.at(0, command(1, 1), command(1, 2))
    const store = await restoredStore()
    expect(
      formatResult(store.apply(0, command(1, 1))),
      'a session and its cached results must be part of a snapshot, so that a restored replica gives the same results',
    ).toBe('1')
    expect(
      formatResult(store.apply(0, command(1, 3))),
      'a session and its cached results must be part of a snapshot, so that a restored replica gives the same results',
    ).toBe('3')
  })
})

describe('concurrent commands', () => {
  test('all take effect, in whatever order they arrive', () => {
    fixture.at(0, command(1, 3), command(1, 1), command(1, 2))
    expect(
      fixture.state,
      'commands may arrive out of order, so a serial that is neither cached nor acknowledged must be executed',
    ).toBe('n=3')
  })

  test('in different sessions are independent', () => {
    fixture.at(0, open, command(1, 1), command(2, 1))
    expect(fixture.answers, 'each session must have its own ID, counted from 1, and its own cached results').toEqual([
      '1',
      '2',
      '1',
      '2',
    ])
  })
})

describe('an acknowledgement', () => {
  test('discards the response, and a late duplicate of the command is rejected', () => {
    fixture.at(0, command(1, 1), command(1, 2, increment('n'), 2), command(1, 1))
    fixture.expectLast(
      'refused: acknowledged',
      'n=2',
      'a serial below the session’s firstOpen must lose its cached result, and be refused without being executed',
    )
  })

  test('keeps the response to the command `firstOpen` itself', () => {
    fixture.at(0, command(1, 1), command(1, 2), command(1, 3, increment('n'), 2), command(1, 2))
    expect(
      fixture.lastAnswer,
      'an acknowledgement must drop only the results below firstOpen, and keep that of firstOpen itself',
    ).toBe('2')
  })

  test('is not undone by an older command with a lower `firstOpen`', () => {
    fixture.at(0, command(1, 1), command(1, 3, increment('n'), 2), command(1, 2, increment('n'), 1), command(1, 1))
    fixture.expectLast('refused: acknowledged', 'n=3', 'a session’s firstOpen must never decrease')
  })

  test('discards exactly the lower responses, in whatever order commands and duplicates arrive', () => {
    for (let seed = 1; seed <= 50; seed++) {
      const random = new Random(seed)
      const replica = new RecordedFixture().at(1_000, open)
      const sums = new Map<number, string>()
      let acknowledged = 1
      for (let step = 0; step < 40; step++) {
        const serial = 1 + Math.floor(step / 2) + random.integer(0, 6)
        const firstOpen = Math.max(1, serial - 1 - (seed % 4)) // a duplicate repeats the original's value
        acknowledged = Math.max(acknowledged, firstOpen)
        if (serial >= acknowledged && !sums.has(serial)) sums.set(serial, String(sums.size + 1))
        replica.at(1_000, command(1, serial, increment('n'), firstOpen))
        const expected = serial < acknowledged ? 'refused: acknowledged' : sums.get(serial)
        expect(
          replica.lastAnswer,
          'an acknowledgement must drop every cached result below firstOpen, in whatever order they were cached, and those serials must then be refused',
        ).toBe(expected)
      }
    }
  })

  test('makes room in a session that stores the maximum number of responses', () => {
    for (let serial = 1; serial <= ANSWERS_MAX; serial++) fixture.at(0, command(1, serial))
    fixture.at(0, command(1, ANSWERS_MAX + 1))
    expect(fixture.lastAnswer, 'a session that has ANSWERS_MAX cached results must refuse a new command').toBe(
      'refused: too many answers',
    )
    expect(
      fixture.at(0, command(1, 1)).lastAnswer,
      'a duplicate must get its cached result even if the session is full, so look for that result first',
    ).toBe('1')
    for (const serial of [1, 2, 3]) fixture.at(0, command(1, ANSWERS_MAX + serial, increment('n'), 4))
    const sums = [1, 2, 3].map((more) => String(ANSWERS_MAX + more))
    expect(
      fixture.answers.slice(-3),
      'a command must acknowledge results before the session is checked for room',
    ).toEqual(sums)
  })
})

describe('a session', () => {
  test('that has expired rejects commands, and is not recreated by them', () => {
    fixture.at(0, command(1, 1)).at(SESSION_MS, command(1, 2), command(1, 2))
    expect(
      fixture.answers.slice(2),
      'a session must be gone exactly SESSION_MS after its last use, and its commands must then be refused, without renewing or recreating it',
    ).toEqual(['refused: no session', 'refused: no session'])
    expect(
      fixture.state,
      'a session must be gone exactly SESSION_MS after its last use, and its commands must then be refused, without renewing or recreating it',
    ).toBe('n=1')
  })

  test('that was never opened rejects commands', () => {
    expect(fixture.at(0, command(7, 1)).lastAnswer, 'a command whose session does not exist must be refused').toBe(
      'refused: no session',
    )
  })

  test('lives for an hour after its last command', () => {
    fixture.at(SESSION_MS - 1, command(1, 1)).at(2 * SESSION_MS - 2, command(1, 2))
    expect(fixture.lastAnswer, 'every command must renew its session for SESSION_MS').toBe('2')
  })

  test.each<[string, Update]>([
    ['a duplicate command', command(1, 2)],
    ['a rejected command', command(1, 1)],
  ])('lives for an hour after %s, which shows that its client is alive', (_, activity) => {
    fixture.at(0, command(1, 1), command(1, 2, increment('n'), 2))
    fixture.at(SESSION_MS - 1, activity).at(2 * SESSION_MS - 2, command(1, 3))
    expect(fixture.lastAnswer, 'a duplicate or a refused command must renew its session too').toBe('3')
  })

  test('expires by the timestamps in the log, and so at the same entry on every replica', () => {
    const late = new RecordedFixture().at(0, open, command(1, 1))
    for (const replica of [fixture.at(0, command(1, 1)), late]) {
      replica.at(SESSION_MS, nothing).at(0, command(1, 2))
      expect(replica.lastAnswer, 'the session must stay expired when the next leader’s clock is behind').toBe(
        'refused: no session',
      )
    }
  })

  test('has an ID that is never reused', () => {
    fixture.at(0, { kind: 'closeSession', session: 1 }, open).at(SESSION_MS, open)
    expect(fixture.answers, 'a session ID must never be reused, even after its session has ended').toEqual([
      '1',
      '1',
      '2',
      '3',
    ])
  })

  test('gets a new ID from a replica that was restored from a snapshot', async () => {
    fixture.at(0, open, { kind: 'closeSession', session: 2 })
    const store = await restoredStore()
    expectFor(
      formatResult(store.apply(0, open)),
      'a new replica installs a snapshot of the updates below, and then opens a session',
      'a session ID must never be reused, even by a restored replica, which has only what `restore` loads',
    ).toBe('3')
  })

  test('expires on a replica that was restored from a snapshot', async () => {
    const store = await restoredStore()
    expectFor(
      formatResult(store.apply(SESSION_MS, command(1, 1))),
      `a new replica installs a snapshot of the updates below, and gets a command of session 1 at ${SESSION_MS}`,
      'a session must be gone SESSION_MS after its last use, even on a restored replica, which has only what `restore` loads',
    ).toBe('refused: no session')
  })

  test('frees its slot when it expires, even if an older session is still in use', () => {
    for (let id = 2; id <= SESSIONS_MAX; id++) fixture.at(0, open)
    fixture.at(1, open)
    expect(fixture.lastAnswer, 'with SESSIONS_MAX live sessions, open must refuse another').toBe(
      'refused: too many sessions',
    )
    fixture.at(1, command(1, 1)).at(SESSION_MS, open, command(1, 2), command(2, 1))
    expect(
      fixture.answers.slice(-3),
      'open must first remove all expired sessions, even those opened after one that is still in use. A Map moves a key to its end only if it is deleted first',
    ).toEqual([String(SESSIONS_MAX + 1), '2', 'refused: no session'])
  })
})
