/** How `quorum/client` connects and watches, against nodes that follow a script. */
import { createServer } from 'node:http'
import { setTimeout } from 'node:timers/promises'
import { type Client, connect, type WatchOptions } from 'quorum/client'
import type { Sim } from 'quorum/sim'
import { describe, expect, test } from 'vitest'
import { WebSocketServer } from 'ws'
import { onceInClient } from '../harness/simulate-once.ts'
import { outcomeOf } from './scripted-client.ts'

/** How a node treats a watch: it rejects it with a status, or sends messages and closes the connection. */
type Turn = number | readonly object[]

const ended = (reason: string): Turn => [{ ended: reason, detail: reason }]
const COMPACTED = ended('compacted')
const batch = (...revisions: number[]) => ({
  revision: revisions.at(-1),
  updates: revisions.map((revision) => ({ revision, changes: [{ key: 'a', value: '' }, { key: 'b' }] })),
})

/** Runs the program with a client of two nodes, which take the turns one after another. The last turn repeats. */
function withTurns(turns: readonly Turn[], program: (kv: Client, asked: string[], sim: Sim) => Promise<void>) {
  const asked: string[] = []
  const serve = () => {
    const sockets = new WebSocketServer({ noServer: true })
    createServer((_, response) => response.end('{}'))
      .on('upgrade', (request, socket, head) => {
        const turn = turns[asked.length] ?? turns.at(-1) ?? []
        asked.push(`${request.headers.host} ${request.headers.authorization} ${request.url?.split('?')[1]}`)
        socket.on('error', () => {})
        if (typeof turn === 'number') return void socket.end(`HTTP/1.1 ${turn} No\r\ncontent-length: 0\r\n\r\n`)
        sockets.handleUpgrade(request, socket, head, (watcher) => {
          for (const message of turn) watcher.send(JSON.stringify(message))
          void setTimeout(50).then(() => watcher.close())
        })
      })
      .listen(80)
  }
  return onceInClient(
    async (sim) => program(await connect({ nodes: ['a:80', 'b:80'], token: 'secret' }), asked, sim),
    (sim) => {
      asked.length = 0
      for (const name of 'ab') sim.server(name, serve)
    },
  )
}

/** Returns the revisions that a watch delivers, up to `last`, and then its error if it fails. */
async function watchUntil(kv: Client, last: number, options: WatchOptions = { after: 0 }): Promise<unknown[]> {
  const seen: unknown[] = []
  try {
    for await (const { revision } of kv.watch('', options)) if (seen.push(revision) && revision === last) break
  } catch (error) {
    seen.push(Object(error).code)
  }
  return seen
}

describe('a watch', () => {
  test.each<[string, Turn[], unknown[]]>([
    ['passes a node that has lost its history, each time', [COMPACTED, [batch(1)], COMPACTED, [batch(2)]], [1, 2]],
    ['passes nodes that are not ready', [503, 500, ended('behind'), [batch(1, 2)]], [1, 2]],
    [
      'waits for a node that is behind, although the other has no history',
      [COMPACTED, ended('behind'), COMPACTED, [batch(2)]],
      [2],
    ],
    ['fails once every node has lost its history', [COMPACTED, COMPACTED, [batch(2)]], ['WATCH_INTERRUPTED']],
    ['fails if one node is down and the other has no history', [COMPACTED, 503, COMPACTED, 503], ['WATCH_INTERRUPTED']],
    ['fails if it is ahead of the cluster', [ended('ahead'), [batch(2)]], ['WATCH_INTERRUPTED']],
    ['fails at a wrong token', [401, [batch(2)]], ['WATCH_INTERRUPTED']],
    ['fails at a missing permission', [403, [batch(2)]], ['WATCH_INTERRUPTED']],
    ['fails at an invalid request', [400, [batch(2)]], ['WATCH_INTERRUPTED']],
    ['fails at a revoked permission', [ended('not allowed'), [batch(2)]], ['WATCH_INTERRUPTED']],
  ])('%s', (_, turns, seen) => withTurns(turns, async (kv) => expect(await watchUntil(kv, 2)).toEqual(seen)))

  test('sends its token, and resumes at the next node after the last revision that it has received', () =>
    withTurns([[batch(1, 2)], [{ revision: 5, updates: [] }], [batch(6)]], async (kv, asked) => {
      expect(await watchUntil(kv, 6)).toEqual([1, 2, 6])
      const requests = ['a 0', 'b 2', 'a 5'].map((each) => each.replace(' ', ' Bearer secret prefix=&after='))
      expect(asked.map((each) => each.replace(':80', ''))).toEqual(requests)
    }))

  test('connects only when its loop starts, and says why the nodes have ended it', () =>
    withTurns([ended('not allowed'), COMPACTED], async (kv, asked) => {
      const events = kv.watch('')
      await setTimeout(100)
      expect(asked).toEqual([])
      await expect(events.next()).rejects.toThrow('not allowed')
      await expect(kv.watch('').next()).rejects.toThrow('compacted')
    }))

  test('closes its connection when its loop is left', () => {
    let watchers = new Set<unknown>()
    const serve = () => {
      const sockets = new WebSocketServer({ server: createServer((_, response) => response.end('{}')).listen(80) })
      watchers = sockets.on('connection', (watcher) => watcher.send(JSON.stringify(batch(1)))).clients
    }
    return onceInClient(
      async () => {
        expect([await watchUntil(await connect({ nodes: ['a:80'] }), 1), watchers.size]).toEqual([[1], 1])
        await setTimeout(100)
        expect(watchers.size).toBe(0)
      },
      (sim) => sim.server('a', serve),
    )
  })

  test('keeps its connection after a burst, for as long as pings or changes arrive', () => {
    const serve = () => {
      const sockets = new WebSocketServer({ server: createServer((_, response) => response.end('{}')).listen(80) })
      sockets.once('connection', async (watcher, { socket }) => {
        socket.cork()
        for (let revision = 1; revision <= 20; revision++) watcher.send(JSON.stringify(batch(revision)))
        socket.uncork()
        await setTimeout(9_000)
        watcher.ping()
        for (const revision of [21, 22]) watcher.send(await setTimeout(9_000, JSON.stringify(batch(revision))))
      })
    }
    return onceInClient(
      async () => expect((await watchUntil(await connect({ nodes: ['a:80'] }), 22)).at(-1)).toBe(22),
      (sim) => sim.server('a', serve),
    )
  })

  test('leaves a node that is silent for ten seconds', () =>
    withTurns([[batch(1, 2)]], async (kv, _, sim) => {
      sim.pause('a')
      expect([await watchUntil(kv, 2), sim.nowMs]).toEqual([[1, 2], expect.closeTo(10_000, -3)])
    }))

  test('leaves a node that falls silent after it has accepted the watch', () =>
    withTurns([[batch(1)], [batch(2)]], async (kv, _, sim) => {
      const events = kv.watch('', { signal: AbortSignal.timeout(11_000) })
      await events.next()
      sim.pause('a')
      expect((await events.next()).value?.revision).toBe(2)
    }))

  test.each(['an abort', 'a close'])('ends at once at %s, although its node is silent', (how) =>
    withTurns([[batch(1)]], async (kv, _, sim) => {
      const controller = new AbortController()
      const events = kv.watch('', { signal: controller.signal, retryMs: Infinity })
      await events.next()
      sim.pause('a')
      void setTimeout(100).then(() => (how === 'a close' ? kv.close() : controller.abort()))
      expect([(await events.next()).done, sim.nowMs < 1_000]).toEqual([true, true])
    }),
  )

  test('loses no change of a burst that overflows its buffer', () => {
    const revisions = Array.from({ length: 40 }, (_, index) => index + 1)
    return withTurns([revisions.map((each) => batch(each)), 403], async (kv) => {
      const events = kv.watch('', { after: 0 })
      for (const revision of revisions) {
        expect((await events.next()).value?.revision).toBe(revision)
        if (revision === 1) await setTimeout(20)
      }
    })
  })

  test('tries every node, even with a retryMs of 0', () =>
    withTurns([[batch(1)], 503, [batch(2)]], async (kv) => {
      expect(await watchUntil(kv, 2, { retryMs: 0 })).toEqual([1, 2])
    }))

  test('gives up after 30 seconds, not counting the time in which its loop was busy', () =>
    withTurns([[batch(1)], 503], async (kv, _, sim) => {
      const events = kv.watch('')
      await events.next()
      await setTimeout(40_000)
      for (const name of 'ab') sim.pause(name)
      const startMs = sim.nowMs
      expect(await outcomeOf(events.next())).toBe('UNAVAILABLE false')
      expect(sim.nowMs - startMs).toSatisfy((ms) => ms >= 30_000 && ms < 31_000)
    }))

  test('tells an empty value from a deletion, and delivers nothing after an abort', () =>
    withTurns([[batch(1, 2)]], async (kv) => {
      const controller = new AbortController()
      const events = kv.watch('', { signal: controller.signal })
      expect((await events.next()).value?.changes.map(({ value }) => value)).toEqual(['', undefined])
      controller.abort()
      expect((await events.next()).done).toBe(true)
    }))
})

test('connect needs one node that accepts it, and otherwise says why each has failed', () =>
  onceInClient(
    async (sim) => {
      const attempt = async (names: string, options = {}) => {
        const startMs = sim.nowMs
        const outcome = await outcomeOf(connect({ nodes: names.split(' ').map((name) => `${name}:80`), ...options }))
        return `${outcome} after ${Math.round((sim.nowMs - startMs) / 1_000)} s`
      }
      expect(await attempt('silent strict foreign node')).toBe('no error after 0 s')
      expect(await attempt('foreign strict')).toBe('UNAUTHENTICATED false after 0 s')
      expect(await attempt('silent')).toBe('UNAVAILABLE false after 10 s')
      expect(await attempt('silent', { signal: AbortSignal.timeout(1_000) })).toBe('ABORTED false after 1 s')
      for (const wrong of [{ tsl: {} }, { timeoutMs: 0 }, { credentials: 7 }, { signal: {} }])
        expect(await attempt('node', wrong)).toBe('INVALID_ARGUMENT false after 0 s')
      const failing = connect({ nodes: ['silent:80', 'foreign:80'], timeoutMs: 100 })
      await expect(failing).rejects.toThrow(/silent:80.*; http:\/\/foreign:80: .* not a Quorum node/)
    },
    (sim) => {
      for (const [name, status] of Object.entries({ silent: 0, strict: 401, foreign: 404, node: 200 }))
        sim.server(name, () => createServer((_, response) => status && response.writeHead(status).end()).listen(80))
    },
  ))

test('a client starts at the node that accepted it, fails over to another, and closes all connections', () => {
  const open = new Set<unknown>()
  const serve = (name: string) =>
    createServer((_, response) => response.end(name))
      .on('connection', (socket) => open.add(socket.on('close', () => open.delete(socket))))
      .listen(80)
  return onceInClient(
    async (sim) => {
      sim.pause('a')
      const kv = await connect({ nodes: ['a:80', 'b:80'] })
      sim.resume('a')
      expect((await kv.get('x'))?.value).toBe('b')
      sim.pause('b')
      const startMs = sim.nowMs
      expect([(await kv.get('x'))?.value, sim.nowMs - startMs]).toEqual(['a', expect.closeTo(2_230, -2)])
      sim.resume('b')
      await kv.close()
      await setTimeout(100)
      expect(open.size).toBe(0)
    },
    (sim) => {
      for (const name of 'ab') sim.server(name, () => serve(name))
    },
  )
})

test('a connect that is aborted closes its connections', () =>
  onceInClient(async () => {
    const closed: unknown[] = []
    createServer(({ socket, url }) => socket.on('close', () => closed.push(url))).listen(80)
    await outcomeOf(connect({ nodes: ['ada:80'], signal: AbortSignal.timeout(100) }))
    await setTimeout(100)
    expect(closed).toEqual(['/cluster'])
  }))
