/** How long calls take when a node falls silent, and that the search for another node spares calls to a healthy one. */
import { describe, expect, test } from 'vitest'
import type { Client } from '#client/api'
import { sleep } from '#message-passing/clock'
import { type Answer, outcomeOf, type SentRequest, scriptedClient } from './scripted-client.ts'

const SILENCE = { delayMs: 1e6 }

/** Returns a client that starts at node a. Unless `respond` says otherwise, a node responds after 1 ms. */
function setUp(leader: string | undefined, respond: (request: SentRequest) => Answer | false) {
  const client = scriptedClient(
    (request) =>
      respond(request) || { body: { session: 1, term: 2, role: request.node === leader ? 'leader' : 'follower' } },
  )
  const { clock, sent } = client
  async function durationOf(call: Promise<unknown>): Promise<number> {
    const startMs = clock.now()
    await call
    return clock.now() - startMs
  }
  function deadline(delayMs: number) {
    const controller = new AbortController()
    clock.schedule(delayMs, () => controller.abort())
    return { signal: controller.signal }
  }
  const nodesOf = (path: string) => sent.flatMap((each) => (each.path === path ? each.node : [])).join('')
  return { ...client, durationOf, deadline, nodesOf }
}

describe('a silent node', () => {
  const silentA = ({ node }: SentRequest) => node === 'a' && SILENCE

  test.each<[string, string | undefined, (kv: Client) => Promise<unknown>, string, string]>([
    ['a read', 'c', (kv) => kv.get('x'), '/keys/x', 'ac'],
    ['a read during an election', undefined, (kv) => kv.get('x'), '/keys/x', 'ab'],
    ['the first write', 'c', (kv) => kv.set('x', ''), '/sessions', 'ac'],
    ['concurrent reads, which share one search', 'c', (kv) => kv.getMany(['x', 'y', 'z']), '/cluster', 'abc'],
  ])('costs one timeout for %s', async (_, leader, call, path, nodes) => {
    const { kv, finish, durationOf, nodesOf } = setUp(leader, silentA)
    expect([await finish(durationOf(call(kv))), nodesOf(path)]).toEqual([expect.closeTo(2_200, -2), nodes])
  })

  test('gets no retry of a write, although it still reports its status', async () => {
    const { kv, finish, nodesOf } = setUp('c', (each) =>
      each.node === 'b' ? SILENCE : each.method === 'PUT' && silentA(each),
    )
    await finish(kv.set('x', ''))
    expect(nodesOf('/keys/x')).toBe('ac')
  })

  test('gets no call that starts during the search for another node', async () => {
    const { kv, clock, finish, nodesOf } = setUp('c', silentA)
    await finish(Promise.all([kv.get('x'), sleep(clock, 2_100).then(() => kv.get('y'))]))
    expect(nodesOf('/keys/y')).toBe('c')
  })

  test.each<[string, (kv: Client) => Promise<unknown>]>([
    ['the next call', (kv) => kv.get('x')],
    ['close', (kv) => kv.close()],
  ])('that has outlasted the deadline of a call does not get the request of %s', async (_, next) => {
    const { kv, finish, durationOf, deadline } = setUp('c', (each) => each.method !== 'POST' && silentA(each))
    expect(await finish(kv.set('x', '', deadline(500)).catch(() => durationOf(next(kv))))).toBe(201)
  })

  test.each(['a', 'ab'])('gets at most one attempt of a stale read (silent: %s)', async (silent) => {
    const { kv, finish, nodesOf } = setUp('c', ({ node }) => silent.includes(node) && SILENCE)
    for (let key = 0; key < 30; key++) {
      await finish(kv.get(`${key}`, { maxAgeMs: 1_000 }))
      expect(nodesOf(`/keys/${key}`)).not.toMatch(/(.).*\1/)
    }
  })

  test.each([0, 1_000])('is tried again if all others fail, with a maxAgeMs of %i', async (maxAgeMs) => {
    let attempts = 0
    const { kv, finish } = setUp(undefined, ({ node }) => (node === 'a' ? ++attempts === 1 && SILENCE : 503))
    expect(await finish(outcomeOf(kv.get('x', { maxAgeMs })))).toBe('no error')
  })
})

describe('a healthy node', () => {
  test.each<[string, Answer, number, number]>([
    ['is aborted', SILENCE, 100, 1],
    ['is refused', 503, 1, 1],
    ['times out', SILENCE, 2_000, 2],
  ])(
    'serves calls without waiting for a silent follower when another call %s',
    async (_, answer, endMs, durationMs) => {
      const { kv, clock, finish, durationOf, deadline } = setUp('a', ({ node, path }) =>
        node === 'b' ? SILENCE : path === '/keys/stuck' && answer,
      )
      void outcomeOf(kv.get('stuck', endMs === 100 ? deadline(endMs) : {}))
      await clock.advance(endMs)
      expect(await finish(durationOf(kv.get('x')))).toBe(durationMs)
    },
  )

  test('that is slow gets the whole timeout for a retry', async () => {
    let requests = 0
    const { kv, finish, nodesOf } = setUp('a', () => (++requests === 1 ? SILENCE : { delayMs: 1_999 }))
    await finish(kv.get('x'))
    expect(nodesOf('/keys/x')).toHaveLength(2)
  })

  test('that barely meets the deadlines of its calls meets them again after a lost response', async () => {
    const { kv, finish, deadline } = setUp('a', ({ path }) => (path === '/keys/lost' ? SILENCE : { delayMs: 900 }))
    const read = (key: string) => outcomeOf(kv.get(key, deadline(1_000)))
    expect(await finish(read('lost').then(read).then(read))).toBe('no error')
  })
})
