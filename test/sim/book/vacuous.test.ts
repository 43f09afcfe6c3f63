/** A simulation that tested nothing fails, and one that passes says what it tested. */
import http from 'node:http'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { Redis } from 'ioredis'
import { type Allowance, type Setup, type Sim, simulate } from 'quorum/sim'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { application, CALM, failureOf } from '../support.ts'

const get = (url: string) =>
  fetch(url)
    .then((response) => response.text())
    .catch(() => undefined)

function shop(sim: Sim, answer = async (): Promise<string | undefined> => 'ok', url = 'http://shop'): void {
  sim.server('shop', () =>
    http
      .createServer(async (_, response) => {
        const text = await answer()
        response.writeHead(text === undefined ? 503 : 200).end(text)
      })
      .listen(80),
  )
  sim.client('ada', () => get(url))
}

const sending =
  (command: string, ...args: string[]): Setup =>
  (sim) => {
    sim.kv('db', { nodes: 1 })
    sim.client('ada', () => new Redis('db:6379').call(command, ...args).catch(() => {}))
  }

describe('a simulation', { timeout: 60_000 }, () => {
  test.each<[string, Allowance, Setup]>([
    [
      'ada never reached shop:80',
      'unreached-hosts',
      (sim) => [sim.server('shop', () => {}), sim.client('ada', () => get('http://shop'))],
    ],
    ['shop listens on port 80', 'unreached-hosts', (sim) => shop(sim, undefined, 'http://shop:3000')],
    ['localhost is ada itself', 'unreached-hosts', (sim) => shop(sim, undefined, 'http://localhost')],
    [
      'shop never reached bank.invalid:80',
      'unreached-hosts',
      (sim) => [shop(sim, () => get('http://bank.invalid')), sim.server('bank', () => http.createServer().listen(80))],
    ],
    [
      'shop never reached bank:80',
      'unreached-hosts',
      (sim) => [shop(sim, () => get('http://bank')), sim.server('bank', () => {})],
    ],
    ['sim.at(200) did not run', 'skipped-faults', (sim) => [shop(sim), sim.at(200, () => sim.restart('shop'))]],
    [
      'ada sent EVAL, which the simulated store does not support',
      'unsupported-commands',
      sending('EVAL', 'return 1', '0'),
    ],
  ])('fails with "%s", unless it allows %s', async (message, allowance, setup) => {
    expect(await failureOf(CALM, setup)).toMatchObject({ kind: 'vacuous', message: expect.stringContaining(message) })
    expect((await simulate({ ...CALM, allow: [allowance] }, setup)).runs).toBe(1)
  })

  test.each<[string, number, Setup]>([
    ["a library's probe", 0, sending('CLUSTER', 'SLOTS')],
    [
      'a missing log store',
      1,
      (sim) => [sim.kv('db', { nodes: 1 }), shop(sim, () => get('http://logs.invalid:9200').then(() => 'ok'))],
    ],
    ['a second, different server', 0, (sim) => [shop(sim), sim.server('bank', () => import('node:http'))]],
    ['a skipped repair', 0, (sim) => [shop(sim), sim.at(2_000, () => sim.heal())]],
    ['a server that the test has crashed', 0, (sim) => [shop(sim), sim.at(1, () => sim.crash('shop'))]],
    ['a provider that it leaves out, to get a 503', 2, (sim) => shop(sim, () => get('http://bank.invalid'))],
    ['a missing optional host', 1, (sim) => shop(sim, () => get('http://metrics.invalid').then(() => 'ok'))],
  ])('passes despite %s, with %i warnings', async (_, warnings, setup) => {
    expect((await simulate(CALM, setup)).warnings).toHaveLength(warnings)
  })

  test('fails if its first run changes what all later runs do', async () => {
    const selling =
      (replies = ['sold']): Setup =>
      (sim) =>
        shop(sim, async () => replies.pop() ?? 'sold out')
    expect((await failureOf(CALM, selling())).message).toContain('Only the first run differs')
    expect((await simulate({ ...CALM, allow: ['warm-up'] }, selling())).runs).toBe(1)
  })

  test('reports a violation in its first run, even if it allows a warm-up', async () => {
    const replies = ['sold twice']
    const { invariant } = await failureOf({ ...CALM, allow: ['warm-up'] }, (sim) => {
      let reply: string | undefined
      shop(sim, async () => {
        reply = replies.pop()
        return reply ?? 'sold out'
      })
      sim.atEnd('no seat is sold twice', () => reply === undefined)
    })
    expect(invariant).toBe('no seat is sold twice')
  })

  test('fails if a process answers only with server errors', async () => {
    const source = "require('http').createServer((_, response) => response.writeHead(500).end()).listen(80)"
    const entry = join(application({ 'main.js': source }), 'main.js')
    const setup: Setup = (sim) => [sim.process('shop', entry), sim.client('ada', () => get('http://shop'))]
    expect(await failureOf(CALM, setup)).toMatchObject({ kind: 'vacuous', invariant: 'a request succeeds' })
    expect((await simulate({ ...CALM, allow: ['unreached-hosts'] }, setup)).runs).toBe(1)
  })

  /** A process whose health check always works. `reply` is an expression for the status of any other request. */
  function healthy(reply: string, start = ''): Setup {
    const source = `${start}; require('http').createServer(({ url }, response) =>
      response.writeHead(url === '/health' ? 200 : ${reply}).end()).listen(80)`
    const entry = join(application({ 'main.js': source }), 'main.js')
    return (sim) => {
      sim.process('shop', entry, { env: { SEED: sim.seed } })
      sim.server('bank', () => http.createServer().listen(80))
      sim.client('ada', async () => {
        for (const path of ['health', 'orders/ada', 'orders/ben']) await get(`http://shop/${path}`)
        sim.restart('shop')
      })
    }
  }
  const connect = (port: number, host: string) => `require('net').connect(${port}, '${host}').on('error', () => {})`

  test.each([
    ['GET /orders/ada succeeds on shop', '503', ''],
    ['GET /orders/ben succeeds on shop', "url.endsWith('ada') ? 200 : 500", ''],
    ['shop reaches db.invalid:5432', '202', connect(5432, 'db.invalid')],
    ['shop reaches bank:81', '202', connect(81, 'bank')],
    ['shop reaches mail.invalid:25', '500', connect(25, 'mail.invalid')],
  ])('fails unless %s, although its health check succeeds', async (invariant, reply, start) => {
    const setup = healthy(reply, start)
    expect(await failureOf(CALM, setup)).toMatchObject({ kind: 'vacuous', invariant })
    expect((await simulate({ ...CALM, allow: ['unreached-hosts'] }, setup)).runs).toBe(1)
  })

  test.each([
    ['sheds one request', 1, "url.endsWith('ada') ? 200 : 503"],
    ['fails only in some runs', 0, "process.env.SEED === '1' ? 200 : 500"],
    ['lacks one record', 0, "url.endsWith('ada') ? 200 : 404"],
    ['rejects every request', 2, '401'],
    ['finds every request invalid', 2, '422'],
    ['fails, or reports a conflict', 2, "process.env.SEED === '1' ? 409 : 500"],
  ])('passes with a route that %s, with %i warnings', async (_, warnings, reply) => {
    expect((await simulate(CALM, healthy(reply))).warnings).toHaveLength(warnings)
  })

  test('fails if a server looks for the declared store at another address', async () => {
    const { invariant } = await failureOf(CALM, (sim) => {
      sim.kv('db', { nodes: 1 })
      shop(sim, () => get('http://db.invalid:8380').then(() => 'ok'))
    })
    expect(invariant).toBe('shop reaches db.invalid:8380')
  })

  test('replays a seed only if its scripted fault happens in that seed', async () => {
    const setup: Setup = (sim) => {
      shop(sim)
      sim.client('ben', () => setTimeout(sim.seed === 2 ? 50 : 500))
      sim.at(200, () => sim.crash('shop'))
    }
    expect((await simulate({ ...CALM, seed: 1 }, setup)).faults).toEqual({ crash: 1 })
    expect(await failureOf({ ...CALM, seed: 2 }, setup)).toMatchObject({ kind: 'vacuous', seed: 2 })
  })

  test('warns of a worker whose entry file starts nothing', async () => {
    const entry = join(application({ 'main.js': 'exports.start = () => {}' }), 'main.js')
    const { warnings } = await simulate(CALM, (sim) => [shop(sim), sim.process('mailer', entry)])
    expect(warnings).toEqual([expect.stringContaining('mailer neither listened nor connected')])
  })

  const listen = (port: number) => http.createServer().listen(port)

  test.each<[string, Setup]>([
    [
      'east, west share their modules',
      (sim) => [sim.server('east', () => listen(80)), sim.server('west', () => listen(81))],
    ],
    [
      'web-1, web-2 share their modules',
      (sim) => [sim.server('web-1', () => listen(80)), sim.server('web-2', () => {})],
    ],
    ['the modules that web imports keep their state', (sim) => sim.server('web', () => import('../retry.ts'))],
  ])('warns that %s, unless it allows that', async (text, servers) => {
    const setup: Setup = (sim) => [shop(sim), servers(sim)]
    expect((await simulate(CALM, setup)).warnings).toEqual([expect.stringMatching(`${text}.*sim.process`)])
    expect((await simulate({ ...CALM, allow: ['shared-modules'] }, setup)).warnings).toEqual([])
  })

  test('holds its clients back until a slow process listens', async () => {
    const source = "setTimeout(() => require('http').createServer((_, response) => response.end()).listen(80), 5000)"
    const entry = join(application({ 'main.js': source }), 'main.js')
    const { answered } = await simulate(CALM, (sim) => [
      sim.process('shop', entry),
      sim.client('ada', () => fetch('http://shop')),
    ])
    expect(answered).toEqual({ shop: 1 })
  })

  test('needs one run in which a condition of sim.sometimes holds, and prints its summary', async () => {
    const setup: Setup = (sim) => {
      shop(sim)
      sim.client('operator', () => setTimeout(100).then(() => sim.restart('shop')))
      sim.sometimes('it is early in run 2', () => sim.seed === 2 && sim.nowMs < 50)
    }
    expect(await failureOf(CALM, setup)).toMatchObject({ kind: 'vacuous', invariant: 'it is early in run 2' })
    const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
    onTestFinished(() => write.mockRestore())
    await simulate({ ...CALM, seeds: 3, quiet: false }, setup)
    expect(write).toHaveBeenLastCalledWith(`quorum/sim: 3 runs passed
  faults that hit:    crash 3
  requests answered:  shop 3
  sometimes:          it is early in run 2 (1 run)
`)
  })
})
