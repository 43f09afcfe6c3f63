import { createServer } from 'node:http'
import { Redis } from 'ioredis'
import { expect, test } from 'vitest'
import { startPlanner } from '#raft/yard.faulty.node'
import type { Violation } from '#sim/failure'
import { record } from '../../harness/incident.ts'
import { whyUnjudged } from '../../harness/run-guards.ts'
import { theIncident } from '../fixtures/warehouse.ts'

/** Runs planners that have no leader. They store a lorry as `encode` returns it, and refuse it if that is undefined. */
async function violationWith(encode: (lorry: string) => string | undefined): Promise<Violation | undefined> {
  const start = (_name: string, redisUrl: string) => {
    const redis = new Redis(redisUrl)
    createServer(async ({ url = '' }, response) => {
      const entry = encode(url.slice('/arrivals/'.length))
      if (entry === undefined) return void response.writeHead(503).end()
      await redis.rpush('arrivals', entry)
      response.end(`door ${[...new Set(await redis.lrange('arrivals', 0, -1))].indexOf(entry) + 1}`)
    }).listen(80)
  }
  return (await record(theIncident(start))).violation
}

test('the report says that the delayed write arrived, and that Redis accepted it', async () => {
  const { violation } = await record(theIncident(startPlanner))
  const arrival = /planner-a’s delayed "SET plan" still reached Redis, at [\d.]+ s, and Redis accepted it\.$/
  expect(violation).toMatchObject({ seen: expect.stringMatching(arrival) })
})

test('planners get no verdict if the stall finds no message about the lorry', async () => {
  const violation = await violationWith(btoa)
  expect(violation && whyUnjudged(violation)).toContain('planner-a tells Redis about KX-204, and none of its messages')
  expect(await violationWith((lorry) => lorry.toLowerCase())).toBeUndefined()
})

test('planners that give the lorry no door are wrong, even though the stall never began', {
  tags: 'exhaustive',
}, async () => {
  const violation = await violationWith((lorry) => (lorry === 'KX-204' ? undefined : lorry))
  expect(violation).toMatchObject({ kind: 'invariant', seen: expect.stringContaining('KX-204 had no door') })
})
