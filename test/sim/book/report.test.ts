/** The report of a failed seed says what broke, why, and how to see it again. */
import { readFileSync } from 'node:fs'
import http from 'node:http'
import { setTimeout } from 'node:timers/promises'
import { inspect } from 'node:util'
import { Redis } from 'ioredis'
import { type Setup, simulate } from 'quorum/sim'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { openShortRun } from '../../../.vitepress/theme/replay/run.ts'
import { retry } from '../retry.ts'
import { CALM, failureOf } from '../support.ts'

/** After a lost reply, the retried `SET NX` tells the buyer that their own seat is taken. */
const shop: Setup = (sim) => {
  const refused: number[] = []
  sim.kv('db')
  sim.server('shop', () => {
    const redis = new Redis('redis://db:6379').on('error', () => {})
    const sell = async (seat = '') => ((await redis.set(seat, 'ada', 'NX')) === 'OK' ? 201 : 409)
    http
      .createServer(async ({ url }, response) => response.writeHead(await sell(url).catch(() => 503)).end())
      .listen(80)
  })
  sim.client('ada', async () => {
    for (let seat = 1; seat <= 15; seat++) {
      const { status } = await retry(() => fetch(`http://shop/seats/${seat}`, { method: 'PUT' }))
      if (status === 409) refused.push(seat)
    }
  })
  sim.atEnd('the only buyer gets every seat', () => refused.length === 0 || `seat ${refused[0]} was refused`)
}

describe('a failure report', { timeout: 60_000 }, () => {
  test('has the invariant, the fewest faults, both attempts of the request, and a replay', async () => {
    const failure = await failureOf({}, shop)
    const { message, seed, replayFile = '' } = failure
    const seat = /seat (\d+) was refused/.exec(message)?.[1]
    expect(message).toContain(`seed ${seed} violates the invariant "the only buyer gets every seat"`)
    expect(failure.faults).toHaveLength(1)
    expect(message).toContain(failure.faults[0])
    const set = `shop → db-\\d +SET /seats/${seat} ada NX`
    expect(message).toMatch(
      new RegExp(`${set}.*${set}.*nil  \\(to SET /seats/${seat}\\).*409  \\(to PUT /seats/${seat}\\)`, 's'),
    )
    expect(message).toMatch(/\[(?:LOST|NO REPLY)\]/)
    expect(message).toMatch(/^\[(?:LOST|NO REPLY)\] +The /m)
    expect(message).toMatch(/the seed has \d, and the failure needs 1/)
    expect(message).toContain('After a fix, run all seeds again.')
    expect(message).toContain(`SIM_SEED=${seed}`)
    expect(message).toMatch(/npx vitest run \S+report.test.ts/)

    const withoutPaths = (text: string) => text.split('The whole timeline')[0]
    expect(withoutPaths((await failureOf({ seed }, shop)).message)).toBe(withoutPaths(message))
    vi.stubEnv('SIM_SEED', `${seed}`)
    onTestFinished(() => void vi.unstubAllEnvs())
    expect(withoutPaths((await failureOf({ seeds: 1 }, shop)).message)).toBe(withoutPaths(message))

    expect(readFileSync(replayFile.replace(/jsonl$/, 'txt'), 'utf8')).toContain('PUT /seats/1\n')
    expect(openShortRun('run', readFileSync(replayFile, 'utf8'))).toMatchObject({
      rule: failure.invariant,
      seed: `${seed}`,
    })
  })

  test('has a replay with a server’s state, which a crash erases, and with the cluster’s leader', async () => {
    const { replayFile = '' } = await failureOf(CALM, (sim) => {
      expect(() => sim.inspect(() => 0)).toThrow('outside a host')
      sim.kv('db', { nodes: 1 })
      sim.server('shop', async () => {
        const sold = new Set<number>()
        sim.inspect(() => ({ sold }))
        await new Redis('redis://db:6379').set('seat', 'ada')
        sold.add(12)
      })
      sim.at(500, () => sim.crash('shop'))
      sim.always('the run is short', () => sim.nowMs < 600)
    })
    const { hosts, start } = openShortRun('run', readFileSync(replayFile, 'utf8'))
    expect(hosts.stateAt('shop', start - 1)).toEqual({ sold: [12] })
    expect(hosts.at(start)).toMatchObject([
      { host: 'shop', condition: 'down', state: [] },
      { host: 'db-1', state: [{ value: 'leader in term 1' }, {}] },
    ])
    expect(hosts.stateAt('db-1', start)).toEqual({ role: 'leader in term 1', keys: { seat: 'ada' } })
  })

  test('stops at the event that breaks an invariant, and shows scripted faults, notes and console output', async () => {
    const failure = await failureOf(CALM, (sim) => {
      let leaders = 0
      sim.server('worker', () => console.log('leader number %d\u001b[2J', ++leaders))
      sim.client('ada', () =>
        setTimeout(100)
          .then(() => sim.note('still waiting'))
          .then(() => setTimeout(1_000)),
      )
      sim.at(200, () => sim.partition('worker'))
      sim.at(300, () => sim.restart('worker'))
      sim.always('there is one leader', () => leaders <= 1 || `there are ${leaders}`)
    })
    expect(failure.message.split('\n\nReplay')[0]).toBe(`seed 1 violates the invariant "there is one leader"
  At 300.0 ms: there are 2

It needs no random fault.

Timeline:
      0.0 ms  worker  logs: leader number 1\\x1b[2J
    101.0 ms  ada     still waiting
    200.0 ms  *** worker cannot reach ada
    300.0 ms  *** worker crashes
    300.0 ms  *** worker restarts
    300.0 ms  worker  logs: leader number 2\\x1b[2J`)
  })

  test('shows attempts to reach a host that is down, and ends a fault when the timeline does', async () => {
    const failure = await failureOf({ faults: ['crash'], faultsMax: 1, faultMsMax: 60_000 }, (sim) => {
      let failures = 0
      sim.server('shop', () => http.createServer((_, response) => response.end()).listen(80))
      sim.client('ada', async () => {
        for (let request = 0; request < 40 && failures < 2; request++) {
          await fetch('http://shop', { signal: AbortSignal.timeout(30) }).catch(() => failures++)
          await setTimeout(5)
        }
      })
      sim.atEnd('at most one request fails', () => failures < 2)
    })
    expect(failure.message).toMatch(/ada +cannot connect to shop:80(?:: ECONNREFUSED| yet: the host has no power)/)
    const summary = /restarts at (\d+) ms, when the clients finish/.exec(failure.message)?.[1]
    const timeline = /([\d.]+) ms +\*\*\* shop restarts/.exec(failure.message)?.[1]
    expect(Math.abs(Number(summary) - Number(timeline))).toBeLessThan(0.6)
  })

  test('is not followed by its fields and its cause when Node prints the error', async () => {
    const cause = new Error('out of seats')
    const failure = await failureOf(CALM, (sim) => sim.client('ada', () => Promise.reject(cause)))
    expect(failure.cause).toBe(cause)
    const printed = inspect(failure, { customInspect: false }) // as for an uncaught error
    expect(printed.match(/out of seats/g)).toHaveLength(1)
    expect(printed).not.toMatch(/replayFile|createFailure/)
  })

  test('says so if its files cannot be written', async () => {
    const failure = await failureOf({ ...CALM, replayFolder: import.meta.filename }, (sim) => {
      sim.client('ada', () => {})
      sim.atEnd('an assertion may be returned', () => expect(1).toBe(1))
      sim.atEnd('the assertion holds', () => expect(1).toBe(2))
    })
    expect([failure.kind, failure.replayFile]).toEqual(['invariant', undefined])
    expect(failure.message).toMatch(/expected 1 to be 2.*The run could not be saved: EEXIST/s)
  })

  test('is not needed if the faults that cause the bug are switched off', { tags: 'exhaustive' }, async () => {
    await expect(simulate({ seeds: 5, faults: ['delay'], quiet: true }, shop)).resolves.toMatchObject({ warnings: [] })
  })
})
