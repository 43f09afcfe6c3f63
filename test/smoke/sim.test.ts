/** Runs `quorum/sim` on the bug in the README, and on its fix. */
import { Redis } from 'ioredis'
import { type Setup, simulate } from 'quorum/sim'
import { expect, test } from 'vitest'
import { failureOf } from '../sim/support.ts'

const shop =
  (maxRetriesPerRequest: number): Setup =>
  (sim) => {
    sim.kv('db')
    sim.client('shop', async () => {
      const redis = new Redis('db:6379', { maxRetriesPerRequest }).on('error', () => {})
      for (let ticket = 1; ticket <= 10; ticket++) await redis.incr('sold').catch(() => {})
    })
    sim.atEnd('no ticket is counted twice', async () => Number(await new Redis('db:6379').get('sold')) <= 10)
  }

test('the simulator finds a repeated INCR, and passes the same seed without retries', async () => {
  const { message, seed } = await failureOf({ seeds: 100 }, shop(20))
  expect(message).toContain('no ticket is counted twice')
  await simulate({ seed }, shop(0))
}, 60_000)
