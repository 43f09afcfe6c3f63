/** The option `harsh` finds bugs that the full set misses, and passes their fixes. */
import http from 'node:http'
import net from 'node:net'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { setTimeout } from 'node:timers/promises'
import { fetchWithRetries, type Setup, type SimulateOptions, simulate } from 'quorum/sim'
import { describe, expect, test } from 'vitest'
import { gateRuns } from '../../harness/exhaustive.ts'
import { application, CALM, failureOf, inClient } from '../support.ts'

const serve = (handle: http.RequestListener) => () => http.createServer(handle).listen(80)

/** Without keep-alive, the poller waits forever for a reply that is lost. */
const polling =
  (keepAlive: boolean): Setup =>
  (sim) => {
    sim.server('db', () =>
      net.createServer((socket) => socket.on('error', () => {}).on('data', () => socket.end('rows'))).listen(7),
    )
    sim.client('poller', async () => {
      const socket = net.connect({ port: 7, host: 'db', keepAlive, keepAliveInitialDelay: 10_000 })
      socket.write('select')
      await text(socket).catch(() => {})
    })
  }

const downloading =
  (checksEnd: boolean): Setup =>
  (sim) => {
    let saved = 'all rows'
    sim.server(
      'files',
      serve((_, response) => response.end('all rows')),
    )
    sim.client('ada', async () => {
      const response = await new Promise<http.IncomingMessage | undefined>((resolve) =>
        http.get('http://files', { signal: AbortSignal.timeout(5_000) }, resolve).on('error', () => resolve(undefined)),
      )
      let body = ''
      response?.on('data', (chunk) => (body += chunk))
      response?.on('close', () => (saved = checksEnd && !response.complete ? saved : body))
    })
    sim.always('the file is whole', () => saved === 'all rows')
  }

/** The migration has two steps. Repeating the first is an error, unless the service tolerates that. */
function migrating(isIdempotent: boolean): Setup {
  const source = `const call = async (path) => (await fetch('http://db/' + path, { method: 'POST', signal: AbortSignal.timeout(2000) })).text()
    async function main() {
      if (await call('version') === 'false') {
        if (await call('alter') === 'exists' && ${!isIdempotent}) return console.error('the column exists')
        await call('record')
      }
      require('http').createServer((_, response) => response.end()).listen(80)
    }
    main().catch((error) => [console.error(error.message), process.exit(1)])`
  const entry = join(application({ 'main.js': source }), 'main.js')
  return (sim) => {
    const done = new Set<unknown>()
    sim.server(
      'db',
      serve(({ url }, response) => {
        response.end(url === '/version' ? String(done.has('/record')) : done.has(url) ? 'exists' : 'ok')
        done.add(url)
      }),
    )
    sim.process('shop', entry)
    sim.client('ada', () => fetchWithRetries('http://shop', { delayMs: 5_000, retryForMs: 20_000 }))
  }
}

const retrying =
  (retryForMs: number): Setup =>
  (sim) => {
    sim.server(
      'db',
      serve((_, response) => response.end()),
    )
    sim.client('worker', () => fetchWithRetries('http://db', { retryForMs, delayMs: 5_000 }))
  }

describe('the option harsh', { timeout: 120_000 }, () => {
  gateRuns().each<[string, RegExp, SimulateOptions['faults'], (isFixed: boolean) => Setup]>([
    ['a reply that never comes', /is stuck.*is lost, and its connection drops all packets/s, ['lost-reply'], polling],
    [
      'a power failure before a reply',
      /is stuck.*db loses power before its reply.*rows +\[LOST\]/s,
      ['crash'],
      polling,
    ],
    ['a cut inside a small message', /file is whole.*breaks off in the middle/s, ['lost-reply'], downloading],
    ['a half-done migration', /GET http:\/\/shop still failed.*the column exists/s, ['crash'], migrating],
    ['a long outage', /still failed after.*db crashes/s, ['crash'], (isFixed) => retrying(isFixed ? 300_000 : 45_000)],
  ])('finds %s, and passes the fix', async (name, report, faults, setup) => {
    const options = { seeds: 15, faults, faultMsMax: name === 'a long outage' ? undefined : 1_000, quiet: true }
    expect((await failureOf({ ...options, harsh: true }, setup(false))).message).toMatch(report)
    expect((await simulate({ ...options, harsh: true }, setup(true))).runs).toBe(15)
    expect((await simulate(options, setup(false))).runs).toBe(15)
  })

  test('respects faults and faultMsMax', async () => {
    const options = { seeds: 10, harsh: true, quiet: true }
    expect((await simulate({ ...options, faults: [] }, retrying(0))).faults).toEqual({})
    const { faults } = await simulate({ ...options, faults: ['crash'], faultMsMax: 1_000 }, retrying(45_000))
    expect(Object.keys(faults)).toEqual(['crash'])
  })
})

describe('fetchWithRetries', { timeout: 60_000 }, () => {
  test('repeats a request after a 5xx, a reset, a stalled body and no reply, but not after a 409', async () => {
    const seen: string[] = []
    const result = await inClient(
      async () => {
        const response = await fetchWithRetries('http://shop/orders', { method: 'POST', json: { seat: 12 } })
        await setTimeout(10_000)
        return [response.status, response.url, await response.text()]
      },
      (sim) => {
        seen.length = 0
        sim.server(
          'shop',
          serve(async (request, response) => {
            const attempt = seen.push(`${request.headers['content-type']} ${await text(request)}`)
            if (attempt === 1) response.writeHead(503).end()
            if (attempt === 2) response.destroy()
            if (attempt === 3) response.write('half')
            if (attempt === 5) response.writeHead(409).end('taken')
          }),
        )
      },
    )
    expect(result).toEqual([409, 'http://shop/orders', 'taken'])
    expect(seen).toEqual(Array(5).fill('application/json {"seat":12}'))
  })

  test.each<[string, string, () => Parameters<typeof fetchWithRetries>[1]]>([
    ['at attempt 3: 500 no such column', 'http://shop', () => ({ retryForMs: 2_500 })],
    ['aborted due to timeout', 'http://shop', () => ({ signal: AbortSignal.timeout(1_500) })],
    ['fetch failed', 'http://misspelt.invalid', () => ({})],
    ['Failed to parse URL', '/orders', () => ({})],
    ['cannot have body', 'http://shop', () => ({ json: 1 })],
    ['both json and body', 'http://shop', () => ({ json: 1, body: '1' })],
    ['a stream twice', 'http://shop', () => ({ method: 'PUT', body: new ReadableStream() })],
    ['timeoutMs must be an integer', 'http://shop', () => ({ timeoutMs: 0 })],
  ])('rejects with "%s" within three seconds', async (message, url, init) => {
    const failure = await failureOf({ ...CALM, timeLimitMs: 3_000, allow: ['unreached-hosts'] }, (sim) => {
      sim.server(
        'shop',
        serve((_, response) => response.writeHead(500).end('no such column')),
      )
      sim.client('ada', () => fetchWithRetries(url, init()))
    })
    expect(failure).toMatchObject({ kind: 'exception', message: expect.stringContaining(message) })
  })
})
